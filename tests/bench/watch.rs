//! Compares `watch` with an incremental `cargo test --test spec` after an edit to one function.
//!
//! Both work on a faulty sample in a starter crate. `watch` is timed from the save until it has
//! answered the public tests and the counterexamples of its previous run.

use std::io::{BufRead, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdout, Command, Stdio};
use std::time::Instant;
use std::{env, fs};

use clap::Args;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;

use crate::program::Measured;
use crate::stage::Stage;
use crate::table::median;
use crate::{Result, clock, print_table};

const TARGET: f64 = 1.5;

/// The exercise, its sample, the file and function to edit, and a fault to put at its start.
const CASES: [(&str, &str, &str, &str, &str); 3] = [
    (
        "ex00",
        "merge-forgets-local-tick",
        "lib.rs",
        "fn merge(",
        "",
    ),
    (
        "ex02",
        "commits-old-terms-by-counting",
        "lib.rs",
        "fn handle_append_entries(",
        "",
    ),
    // With `keeps-no-history`, both sides would mostly wait for a test's timeout.
    (
        "ex09",
        "perfect",
        "registry.rs",
        "fn compact(",
        "let revision = revision.min(1);",
    ),
];

#[derive(Args)]
pub struct Watch {
    /// Number of edits after the warm-up
    #[arg(long, default_value_t = 7)]
    runs: usize,
    /// The exercises to measure [default: all three]
    #[arg(long = "exercise", value_parser = CASES.map(|case| case.0))]
    exercises: Vec<String>,
    #[command(flatten)]
    measured: Measured,
    /// The target directory of `cargo test`, which is kept [default: a folder in TMPDIR]
    #[arg(long)]
    target_dir: Option<PathBuf>,
}

impl Watch {
    /// Measures and prints.
    pub fn run(&self) -> Result<()> {
        let stage = Stage::write(&crate::work()?, &CASES.map(|case| case.0.to_owned()))?;
        let program = self.measured.prepare()?;
        let target = std::path::absolute(
            self.target_dir
                .clone()
                .unwrap_or(stage.work.join("watch-target")),
        )?;
        // Each side has its own repository, so that they never work at the same time.
        let scratch = tempfile::tempdir_in(&stage.work)?;
        let tested = scratch.path().join("cargo");
        let watched = scratch.path().join("watch");
        for repository in [&tested, &watched] {
            clock::run(
                program
                    .command(&["init"])
                    .arg(repository)
                    .args(&stage.exercises),
            )?;
        }
        print_table("      cargo test    watch  whole run  ratio\n")?;
        for (id, sample, file, function, fault) in CASES {
            if !self.exercises.is_empty() && !self.exercises.iter().any(|wanted| wanted == id) {
                continue;
            }
            for repository in [&tested, &watched] {
                stage.copy(
                    &format!("tests/submissions/{id}/{sample}/src"),
                    &repository.join(id).join("src"),
                )?;
            }
            let file = Path::new(id).join("src").join(file);
            let source = fs::read_to_string(tested.join(&file))?;
            let start = source
                .find(function)
                .ok_or("the sample lacks the function to edit")?;
            let (head, body) =
                source.split_at(start + source[start..].find('{').ok_or("it has no body")? + 1);

            let body = format!("{fault}{body}");
            for repository in [&tested, &watched] {
                fs::write(repository.join(&file), format!("{head}{body}"))?;
            }
            cargo_test(&tested.join(id), &target)?;
            let mut watcher =
                Watcher::start(program.command(&["watch", "--lang", "en"]).arg(&watched))?;
            watcher.wait_for("Waiting")?;
            let mut rounds = Vec::new();
            for round in 1..=self.runs {
                // Each edit adds a line, which also moves all the code below it.
                let edited = format!(
                    "{head}{}{body}",
                    "\n        std::hint::black_box(1);".repeat(round)
                );
                fs::write(tested.join(&file), &edited)?;
                let cargo = cargo_test(&tested.join(id), &target)?;
                let saved = Instant::now();
                fs::write(watched.join(&file), &edited)?;
                watcher.wait_for("Earlier counterexamples")?;
                let first = saved.elapsed().as_secs_f64();
                watcher.wait_for("Waiting")?;
                rounds.push([cargo, first, saved.elapsed().as_secs_f64(), first / cargo]);
            }
            let [cargo, first, whole, ratio] =
                std::array::from_fn(|at| median(rounds.iter().map(|round| round[at]).collect()));
            let verdict = if ratio <= TARGET { "met" } else { "NOT MET" };
            print_table(&format!(
                "{id}{cargo:10.2} s{first:7.2} s{whole:9.2} s{ratio:7.2} (<= {TARGET})  {verdict}, load {}\n",
                crate::busy()
            ))?;
        }
        Ok(())
    }
}

/// Runs the public tests, some of which fail, and returns the elapsed seconds.
fn cargo_test(package: &Path, target: &Path) -> Result<f64> {
    let mut cargo = Command::new(env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    cargo
        .args(["test", "--test", "spec", "--target-dir"])
        .arg(target)
        .current_dir(package);
    let started = Instant::now();
    let output = cargo
        .env("CARGO_INCREMENTAL", "1")
        .env("RUST_BACKTRACE", "0")
        .output()?;
    if !String::from_utf8_lossy(&output.stdout).contains("test result:") {
        return Err(format!(
            "cargo ran no tests:\n{}",
            String::from_utf8_lossy(&output.stderr)
        )
        .into());
    }
    Ok(started.elapsed().as_secs_f64())
}

/// A running `moulinette watch`, which is stopped on drop.
struct Watcher(Child, BufReader<ChildStdout>);

impl Watcher {
    fn start(command: &mut Command) -> Result<Self> {
        let mut child = command
            .env("COLUMNS", "200")
            .stdout(Stdio::piped())
            .spawn()?;
        let output = child.stdout.take().ok_or("standard output is piped")?;
        Ok(Self(child, BufReader::new(output)))
    }

    /// Reads up to a line that contains `text`. Fails if the run ends first.
    fn wait_for(&mut self, text: &str) -> Result<()> {
        let mut seen = String::new();
        while !seen.contains(text) {
            if seen.contains("Waiting") || self.1.read_line(&mut seen)? == 0 {
                return Err(format!("`watch` did not print `{text}`:\n{seen}").into());
            }
        }
        Ok(())
    }
}

impl Drop for Watcher {
    fn drop(&mut self) {
        let _ = kill(Pid::from_raw(self.0.id().cast_signed()), Signal::SIGTERM);
        let _ = self.0.wait();
    }
}
