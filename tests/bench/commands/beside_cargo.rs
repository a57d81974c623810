//! Compares `grade` and `watch` with `cargo test` in a student's repository.
//!
//! Cargo has its defaults, so it compiles incrementally. Both sides always get the same new sources.

use std::fs;
use std::process::Command;

use moulinette_course::Course;

use super::session::{EXERCISES, Session, Size, select};
use super::student;
use crate::clock::{self, Usage};
use crate::cohort::{cargo_test, replace_sources, reset_cargo_settings};
use crate::program::Program;
use crate::{Result, print_table};

/// The samples that are graded in turn, as the work of different students. Cargo must be able to
/// compile each with the starter's manifest.
const STUDENTS: [&str; 4] = ["hollow", "perfect", "hollow", "perfect"];

/// The number of saves in each exercise, of which the median counts.
const SAVES: usize = 5;

/// Prints the ratios of each program to cargo.
pub fn compare(programs: &[Program], course: &Course) -> Result<()> {
    for program in programs {
        print_table(&format!("\n{}\n", program.path.display()))?;

        let session = Session::new(program, course, Size::Usual)?;
        session.run(&format!("init work {}", select(&EXERCISES)))?;
        // Cargo then uses the same compiler as the grader.
        fs::remove_file(session.path("work/rust-toolchain.toml"))?;

        compare_full_grading(&session)?;
        compare_public_tests(&session)?;
        compare_first_results(&session)?;
    }
    Ok(())
}

/// Compares a grading with all checks, and `cargo test` in a clean folder.
fn compare_full_grading(session: &Session<'_>) -> Result<()> {
    let grade = format!("grade work --no-cache {}", select(&EXERCISES));
    take_work(session, "perfect")?;
    // A handout optimises the judges, as a class does.
    session.run(&format!("handout full {}", select(&EXERCISES)))?;
    session.run(&grade)?;

    let ours = session.run(&grade)?;
    let (cargo, _) = clock::run(&mut cargo_test(&session.path("work"), "infinity"))?;
    print_ratio("All checks, to a clean folder; CPU", ours.cpu, cargo.cpu)
}

/// Compares a `--public-only` handout, and `cargo test` in a built workspace.
fn compare_public_tests(session: &Session<'_>) -> Result<()> {
    session.run(&format!(
        "handout public --public-only {}",
        select(&EXERCISES)
    ))?;
    let handout = Program::new(
        &session.path("public/bin/moulinette"),
        &session.program.cache,
    )?;
    let grade = || {
        let mut command = handout.command(&["grade", "work", "--no-cache"]);
        clock::run(command.current_dir(session.path("")))
    };
    grade()?;

    let mut ours = Usage::default();
    let mut cargo = Usage::default();
    for sample in STUDENTS {
        take_work(session, sample)?;
        ours.add(&grade()?.0);

        let mut command = cargo_test(&session.path("work"), "infinity");
        let (usage, output) = clock::measure(&mut command)?;
        if String::from_utf8_lossy(&output.stderr).contains("error: could not compile") {
            return Err(clock::describe_failure(&command, &output).into());
        }
        cargo.add(&usage);
    }
    print_ratio(
        "Public tests, to a built workspace; CPU",
        ours.cpu,
        cargo.cpu,
    )
}

/// Compares the first result of `watch`, and `cargo test` after the same save.
fn compare_first_results(session: &Session<'_>) -> Result<()> {
    take_work(session, "perfect")?;

    let mut our_total = 0.0;
    let mut cargo_total = 0.0;
    for id in EXERCISES {
        let save = || session.edit("work", id);
        let ours = median(student::watch(session, id, save, SAVES)?.1);

        let mut command = Command::new("cargo");
        command
            .arg("test")
            .current_dir(session.path("work").join(id));
        reset_cargo_settings(&mut command);
        clock::run(&mut command)?;

        let mut delays = Vec::new();
        for _ in 0..SAVES {
            save()?;
            delays.push(clock::run(&mut command)?.0.wall);
        }

        let cargo = median(delays);
        print_ratio(&format!("  `watch` on {id}; elapsed"), ours, cargo)?;
        our_total += ours;
        cargo_total += cargo;
    }
    print_ratio("First results of `watch`; elapsed", our_total, cargo_total)
}

/// Replaces the sources in the repository `work` by the `sample` of each exercise.
fn take_work(session: &Session<'_>, sample: &str) -> Result<()> {
    for id in EXERCISES {
        session.write_sample(sample, id, sample)?;
    }
    let exercises = EXERCISES.map(str::to_owned);
    replace_sources(&session.path("work"), &session.path(sample), &exercises)
}

fn median(mut values: Vec<f64>) -> f64 {
    values.sort_by(f64::total_cmp);
    values[values.len() / 2]
}

fn print_ratio(name: &str, ours: f64, cargo: f64) -> Result<()> {
    let ratio = ours / cargo;
    Ok(print_table(&format!(
        "{name}: {ours:.2} s for cargo's {cargo:.2} s, or {ratio:.2}\n"
    ))?)
}
