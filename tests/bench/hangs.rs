//! Compares how quickly two builds of the grader handle submissions that hang.
//!
//! Each submission is a reference solution with one statement inserted into a central function.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use clap::Args;
use moulinette::course::Course;
use serde_json::Value;

use crate::clock::{self, Usage};
use crate::{Result, print_table, stage};

/// An exercise, a source file, and the function that receives the fault.
pub const SITES: [(&str, &str, &str); 3] = [
    ("ex00", "src/clock.rs", "pub fn tick("),
    ("ex02", "src/election.rs", "pub fn on_election_timeout("),
    ("ex09", "src/registry.rs", "pub async fn put("),
];

/// A fault's name, its code, and the target speedup over commit 669fae8.
pub const FAULTS: [(&str, &str, f64); 3] = [
    (
        "deadlock",
        "let m = std::sync::Mutex::new(0); let _a = m.lock(); let _b = m.lock();",
        20.0,
    ),
    ("lost-wake-up", "tokio::sync::Notify::new().notified().await;", 20.0),
    ("loop", "while std::hint::black_box(true) {}", 4.0),
];

#[derive(Args)]
pub struct Hangs {
    /// The moulinette program to compare with
    other: PathBuf,
    /// The other program's cache directory
    other_cache: PathBuf,
    /// The program to measure, which uses its default cache [default: the one beside this program]
    #[arg(long)]
    program: Option<PathBuf>,
    /// The exercises to measure [default: all three]
    #[arg(long = "exercise", value_parser = SITES.map(|site| site.0))]
    exercises: Vec<String>,
    /// The faults to insert [default: all]
    #[arg(long = "fault", value_parser = FAULTS.map(|fault| fault.0))]
    faults: Vec<String>,
    /// Stop the other program once the target is met, and report a lower bound without verdicts
    #[arg(long)]
    stop_early: bool,
}

impl Hangs {
    /// Prints one line per submission. Fails if the programs disagree on a verdict.
    pub fn run(&self) -> Result<()> {
        let selects = |list: &[String], name| list.is_empty() || list.iter().any(|item| item == name);
        let (course, mut differences) = (Course::embedded(), Vec::new());
        for (id, file, function) in SITES.into_iter().filter(|site| selects(&self.exercises, site.0)) {
            let directory = tempfile::tempdir()?;
            let folder = directory.path().join(id);
            let root = format!("reference/{id}/");
            for (path, bytes) in course.below(&format!("{root}src")) {
                stage::write(&folder.join(&path[root.len()..]), bytes)?;
            }
            // Grading the unchanged reference builds both kits outside the measurement.
            for mut command in self.commands(directory.path(), id)? {
                clock::run(&mut command)?;
            }
            let source = fs::read_to_string(folder.join(file))?;
            let body = source
                .find(function)
                .and_then(|start| Some(start + source[start..].find('{')? + 1));
            let (head, tail) = source.split_at(body.ok_or_else(|| format!("{root}{file} has no `{function}`"))?);
            for (fault, code, target) in FAULTS {
                if selects(&self.faults, fault) && (function.contains("async") || !code.contains(".await")) {
                    fs::write(folder.join(file), [head, code, tail].concat())?;
                    let commands = self.commands(directory.path(), id)?;
                    differences.extend(self.compare(&format!("{id} {fault}"), commands, target)?);
                }
            }
        }
        if differences.is_empty() {
            Ok(())
        } else {
            Err(format!("verdicts differ:\n{}", differences.join("\n")).into())
        }
    }

    /// Returns the grading commands of the measured program and the other program.
    fn commands(&self, submission: &Path, id: &str) -> Result<[Command; 2]> {
        let beside = std::env::current_exe()?.with_file_name("moulinette-under-test");
        let mut commands = [self.program.as_ref().unwrap_or(&beside), &self.other].map(Command::new);
        for command in &mut commands {
            command.arg("grade").arg(submission).args(["--exercise", id]);
            command.args(["--quiet", "--no-cache", "--audience=instructor", "--format=json"]);
        }
        commands[1].arg("--cache-dir").arg(&self.other_cache);
        Ok(commands)
    }

    /// Runs both commands, prints their times, and returns the verdicts that differ.
    fn compare(&self, name: &str, [mut ours, mut other]: [Command; 2], target: f64) -> Result<Vec<String>> {
        let (new, scorecard) = clock::run(&mut ours)?;
        let limit = self.stop_early.then(|| Duration::from_secs_f64(new.wall * target));
        let (old, other_scorecard) = clock::run_within(&mut other, limit)?;
        let mut differences = Vec::new();
        let (bound, compared) = if let Some(other_scorecard) = other_scorecard {
            let (now, before) = (verdicts(&scorecard)?, verdicts(&other_scorecard)?);
            for (check, was) in &before {
                let is = now.get(check).map_or("absent", String::as_str);
                if is != was {
                    differences.push(format!("{name}: {check}: was {was}, is {is}"));
                }
            }
            ("", format!("{} of {} verdicts differ", differences.len(), before.len()))
        } else {
            ("at least ", "verdicts not compared".to_owned())
        };
        let times = |used: &Usage| format!("{:.1} s (CPU {:.1} s)", used.wall, used.cpu);
        let speedup = old.wall / new.wall;
        let met = if speedup >= target { "met" } else { "NOT MET" };
        print_table(&format!(
            "{name:<18} {} against {}: {bound}{speedup:.1}x, target {target}x {met}; {compared}\n",
            times(&new),
            times(&old)
        ))?;
        Ok(differences)
    }
}

/// Returns the verdict of each check on a JSON scorecard. Fails unless some check timed out.
fn verdicts(scorecard: &[u8]) -> Result<BTreeMap<String, String>> {
    let scorecard: Value = serde_json::from_slice(scorecard)?;
    let checks = scorecard["exercises"][0]["checks"]
        .as_array()
        .ok_or("the scorecard has no checks")?;
    if !checks.iter().any(|check| check["verdict"] == "timed_out") {
        return Err("the inserted fault caused no timeout".into());
    }
    let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    Ok(checks
        .iter()
        .map(|check| (text(&check["id"]), text(&check["verdict"])))
        .collect())
}
