//! Tests two rules that `cargo test` cannot judge.
//!
//! - A check gets the verdict that it would get alone.
//! - Deleting a file or a function never earns more than its stub does.

use serde_json::Value;

use crate::Result;
use crate::package::Work;
use crate::verdicts::{PASSED, find_exercise};

/// The CPU limit of each test, which is low to keep endless loops cheap.
pub const CPU_MS: i64 = 1000;

/// Each stub, and the same work without the stub.
const DELETIONS: [(Work, Work); 2] = [
    (Work::StubFunction, Work::DeletedFunction),
    (Work::StubFile, Work::DeletedFile),
];

/// Runs the program with these arguments, and fails unless it ends with one of these statuses.
type Call<'a> = &'a dyn Fn(&str, &[i32]) -> Result<String>;

/// The scorecards on which the rules are tested.
pub struct Scorecards {
    disruptive: Value,
    /// The two scorecards of each pair in [`DELETIONS`].
    deletions: Vec<[Value; 2]>,
}

impl Scorecards {
    pub fn collect(grade: impl Fn(Work) -> Result<Value>) -> Result<Self> {
        let mut deletions = Vec::new();
        for (stub, deleted) in DELETIONS {
            deletions.push([grade(stub)?, grade(deleted)?]);
        }
        Ok(Self {
            disruptive: grade(Work::Disruptive)?,
            deletions,
        })
    }

    /// Returns a message for each violation of the rules in the exercise `id`.
    pub fn find_violations(&self, call: Call<'_>, id: &str) -> Result<Vec<String>> {
        let mut problems = self.replay_each_check(call, id)?;

        for ((_, work), cards) in DELETIONS.iter().zip(&self.deletions) {
            let name = work.name();
            let [stub, deleted] = cards.each_ref().map(|card| find_exercise(card, id));
            if deleted["percentage"].as_f64() > stub["percentage"].as_f64() {
                problems.push(format!("the {name} work earns more than its stub"));
            }

            let of_stub = list_verdicts(stub);
            for (check, verdict) in list_verdicts(deleted) {
                if verdict == PASSED && !of_stub.contains(&(check, PASSED)) {
                    problems.push(format!("the {name} work passes `{check}`, unlike its stub"));
                }
            }
        }
        Ok(problems)
    }

    /// Runs each check of the disruptive work alone, and describes those that end differently.
    fn replay_each_check(&self, call: Call<'_>, id: &str) -> Result<Vec<String>> {
        let name = Work::Disruptive.name();
        let verdicts = list_verdicts(find_exercise(&self.disruptive, id));
        let has_run = verdicts
            .iter()
            .any(|(_, verdict)| !verdict.starts_with("not_"));
        if !has_run {
            return Err(format!("no check of {id} has run on the {name} work").into());
        }

        let mut problems = Vec::new();
        for (check, verdict) in verdicts {
            let arguments =
                format!("replay {name}.json {name} --course course -e {id} --check {check}");
            let status = i32::from(verdict != PASSED);
            if let Err(error) = call(&arguments, &[status]) {
                problems.push(format!("`{check}` is {verdict}, but not alone: {error}"));
            }
        }
        Ok(problems)
    }
}

/// Returns the ID and the verdict of each check in one exercise of a scorecard.
fn list_verdicts(exercise: &Value) -> Vec<(&str, &str)> {
    let checks = exercise["checks"].as_array().into_iter().flatten();
    checks
        .filter_map(|check| check["id"].as_str().zip(check["verdict"].as_str()))
        .collect()
}
