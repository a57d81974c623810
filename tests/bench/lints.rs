//! Compares the time that lints add to a grading with `cargo clippy` on the same crate.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::process::Command;

use clap::Args;

use crate::clock::{self, Usage};
use crate::new_course::row;
use crate::program::Measured;
use crate::table::median;
use crate::{Result, busy, print_table};

const LINTS: &str = r#"
[[lint]]
id = "clippy"
clippy = ["all", "unwrap_used"]

[[lint]]
id = "format"
rustfmt = true

[[lint]]
id = "own-sort"
forbid = ["slice::sort", "slice::sort_unstable"]
"#;

#[derive(Args)]
pub struct Lints {
    /// Number of changed submissions
    #[arg(long, default_value_t = 15)]
    runs: usize,
    /// Number of functions to add to the example of `new course`, of ten lines each
    #[arg(long, default_value_t = 20)]
    functions: usize,
    #[command(flatten)]
    measured: Measured,
}

impl Lints {
    /// Measures and prints.
    pub fn run(&self) -> Result<()> {
        let program = self.measured.prepare()?;
        let home = tempfile::tempdir_in(crate::work()?)?;
        fs::set_permissions(&home, Permissions::from_mode(0o755))?;
        let run = |arguments: &str| -> Result<Usage> {
            let mut command = program.command(&Vec::from_iter(arguments.split(' ')));
            Ok(clock::run(command.current_dir(&home))?.0)
        };

        run("new course plain")?;
        run("new course linted")?;
        let settings = home.path().join("linted/rubrics/course.toml");
        fs::write(&settings, fs::read_to_string(&settings)? + LINTS)?;
        run("init work --course linted")?;

        eprintln!("load {}", busy());
        let mut rounds = Vec::new();
        for version in 0..=self.runs {
            self.submit(home.path(), version)?;
            let cargo = run_cargo_clippy(home.path())?;
            let plain = run("grade work --course plain --quiet --no-cache --fail-under 100")?;
            let linted = run("grade work --course linted --quiet --no-cache --fail-under 100")?;
            rounds.push((cargo, plain, linted));
        }

        // The first round has built the kits and checked the references.
        let medians = |part: fn(&Usage) -> f64| {
            let mut theirs = Vec::new();
            let mut added = Vec::new();
            for (cargo, plain, linted) in &rounds[1..] {
                theirs.push(part(cargo));
                added.push(part(linted) - part(plain));
            }
            [median(theirs), median(added)]
        };
        Ok(print_table(&format!(
            "time that three lints add, against `cargo clippy`\n{}{}",
            row("wall s", medians(|used| used.wall), Some(1.0)),
            row("cpu s", medians(|used| used.cpu), Some(1.0)),
        ))?)
    }

    /// Writes a version of the solution that has no findings and has never been compiled.
    fn submit(&self, home: &Path, version: usize) -> Result<()> {
        let mut text = fs::read_to_string(home.join("plain/reference/example/src/lib.rs"))?;
        let limit = version + 1;
        for number in 0..self.functions {
            text += &format!(
                "
/// Counts some values.
pub fn count_{number}(values: &[u32]) -> usize {{
    let mut seen = std::collections::BTreeSet::new();
    for value in values.iter().filter(|value| **value > {limit}) {{
        seen.insert(value.to_string());
    }}
    seen.len()
}}
"
            );
        }
        Ok(fs::write(home.join("work/example/src/lib.rs"), text)?)
    }
}

/// Runs clippy without incremental state, which a grader could not share between students.
fn run_cargo_clippy(home: &Path) -> Result<Usage> {
    // Rustup would install the release that this file names. Only the first round has it.
    let _ = fs::remove_file(home.join("work/rust-toolchain.toml"));

    let mut cargo = Command::new("cargo");
    cargo.args(["clippy", "--quiet", "--target-dir", "target"]);
    cargo.current_dir(home.join("work"));
    Ok(clock::run(cargo.env("CARGO_INCREMENTAL", "0"))?.0)
}
