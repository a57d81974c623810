//! Compares the times, marks and verdicts of several builds on the same work.

use std::collections::BTreeMap;

use serde::Deserialize;

use crate::clock::Usage;
use crate::program::Program;
use crate::{Result, print_table};

/// The part of a scorecard that is compared. Older builds have these fields too.
#[derive(PartialEq, Deserialize)]
pub struct Results {
    mark: f64,
    exercises: Vec<Exercise>,
}

#[derive(PartialEq, Deserialize)]
struct Exercise {
    id: String,
    checks: Vec<Check>,
}

#[derive(PartialEq, Deserialize)]
struct Check {
    id: String,
    verdict: String,
}

impl Results {
    /// Reads a JSON scorecard. Fails if it has no mark.
    pub fn parse(scorecard: &[u8]) -> Result<Self> {
        Ok(serde_json::from_slice(scorecard)
            .map_err(|error| format!("cannot read a scorecard: {error}"))?)
    }

    pub fn has_verdict(&self, verdict: &str) -> bool {
        self.verdicts().into_values().any(|other| other == verdict)
    }

    /// Returns the verdicts by exercise and check.
    fn verdicts(&self) -> BTreeMap<(&str, &str), &str> {
        let checks = self.exercises.iter().flat_map(|exercise| {
            let checks = exercise.checks.iter();
            checks.map(|check| ((&*exercise.id, &*check.id), &*check.verdict))
        });
        checks.collect()
    }
}

/// Prints the last of `runs`, which `program` made, and compares it with the first. Each run has
/// the results of the same submissions, in the same order.
pub fn print_last(program: &Program, runs: &[(Usage, Vec<Results>)]) -> Result<()> {
    let ((ours, our_results), (used, results)) = runs
        .first()
        .zip(runs.last())
        .ok_or("nothing was measured")?;
    let mean = results.iter().map(|results| results.mark).sum::<f64>() / results.len() as f64;
    let mut text = format!(
        "{}: {}, {:.0} MiB, with child processes {:.0} MiB; mean mark {mean:.2}\n",
        program.path.display(),
        times(used),
        used.own_memory,
        used.memory
    );
    if runs.len() > 1 {
        text += &(ratios(ours, used) + &differences(our_results, results));
    }
    Ok(print_table(&text)?)
}

pub fn times(used: &Usage) -> String {
    format!("{:.1} s, CPU {:.1} s", used.wall, used.cpu)
}

pub fn ratios(ours: &Usage, other: &Usage) -> String {
    let wall = ours.wall / other.wall;
    let cpu = ours.cpu / other.cpu;
    format!("  the measured program takes {wall:.2} of this time and {cpu:.2} of this CPU time\n")
}

/// Counts the marks and verdicts that differ, and lists each such check.
fn differences(ours: &[Results], others: &[Results]) -> String {
    let mut marks = 0;
    let mut shared = 0;
    let mut unshared = 0;
    let mut changes = BTreeMap::<String, usize>::new();
    for (ours, other) in ours.iter().zip(others) {
        marks += usize::from(ours.mark != other.mark);
        let mut theirs = other.verdicts();
        for (key @ (exercise, check), verdict) in ours.verdicts() {
            let Some(their) = theirs.remove(&key) else {
                unshared += 1;
                continue;
            };
            shared += 1;
            if their != verdict {
                let change =
                    format!("{exercise} {check}: {their} here, {verdict} in the measured program");
                *changes.entry(change).or_default() += 1;
            }
        }
        unshared += theirs.len();
    }
    let list = String::from_iter(
        changes
            .iter()
            .map(|(change, count)| format!("  {count:>5} x {change}\n")),
    );
    format!(
        "  {marks} of {} marks and {} of {shared} verdicts differ; {unshared} more verdicts exist on one side only\n{list}",
        ours.len(),
        changes.values().sum::<usize>()
    )
}
