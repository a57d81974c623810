//! Compares how quickly builds of the grader handle submissions that hang.
//!
//! Each submission is a reference solution with one statement inserted into a central function.

use std::fs;

use clap::Args;

use crate::comparison::{self, Results};
use crate::program::Compared;
use crate::stage::Stage;
use crate::{Result, clock, print_table};

/// An exercise, a source file, and the function that receives the fault.
pub const SITES: [(&str, &str, &str); 3] = [
    ("ex00", "src/clock.rs", "pub fn tick("),
    ("ex02", "src/election.rs", "pub fn on_election_timeout("),
    ("ex09", "src/registry.rs", "pub async fn put("),
];

/// A fault's name and its code.
const FAULTS: [(&str, &str); 3] = [
    (
        "deadlock",
        "let m = std::sync::Mutex::new(0); let _a = m.lock(); let _b = m.lock();",
    ),
    (
        "lost-wake-up",
        "tokio::sync::Notify::new().notified().await;",
    ),
    ("loop", "while std::hint::black_box(true) {}"),
];

#[derive(Args)]
pub struct Hangs {
    #[command(flatten)]
    programs: Compared,
    /// The exercises to measure
    #[arg(long = "exercise", value_parser = SITES.map(|site| site.0), default_values = SITES.map(|site| site.0))]
    exercises: Vec<String>,
    /// The faults to insert
    #[arg(long = "fault", value_parser = FAULTS.map(|fault| fault.0), default_values = FAULTS.map(|fault| fault.0))]
    faults: Vec<String>,
}

impl Hangs {
    /// Measures and prints.
    pub fn run(&self) -> Result<()> {
        let stage = Stage::write(&crate::work()?, &self.exercises)?;
        let programs = self.programs.prepare(&self.exercises)?;
        for (id, file, function) in SITES
            .into_iter()
            .filter(|site| self.exercises.contains(&site.0.into()))
        {
            let submission = tempfile::tempdir()?;
            let folder = submission.path().join(id);
            stage.copy(&format!("reference/{id}/src"), &folder.join("src"))?;
            let source = fs::read_to_string(folder.join(file))?;
            for (fault, code) in
                faults(function).filter(|fault| self.faults.contains(&fault.0.into()))
            {
                let edited = insert(&source, function, code)
                    .ok_or_else(|| format!("{id} has no `{function}`"))?;
                fs::write(folder.join(file), edited)?;
                print_table(&format!("{id} {fault}\n"))?;
                let mut runs = Vec::new();
                for program in &programs {
                    let mut grade = program.command(&comparison::GRADE);
                    let (used, card) =
                        clock::run(grade.arg(submission.path()).args(["--exercise", id]))?;
                    let results = Results::parse(&card)?;
                    if !results.has_verdict("timed_out") {
                        return Err("the inserted fault caused no timeout".into());
                    }
                    runs.push((used, vec![results]));
                    comparison::print_last(program, &runs)?;
                }
            }
        }
        Ok(())
    }
}

/// Returns the faults that compile in `function`.
pub fn faults(function: &str) -> impl Iterator<Item = (&'static str, &'static str)> + Clone {
    let is_async = function.contains("async");
    FAULTS
        .into_iter()
        .filter(move |fault| is_async || !fault.1.contains(".await"))
}

/// Returns `source` with `code` at the start of the body of `function`, if it has that function.
pub fn insert(source: &str, function: &str, code: &str) -> Option<String> {
    let start = source.find(function)?;
    let (head, tail) = source.split_at(start + source[start..].find('{')? + 1);
    Some([head, code, tail].concat())
}
