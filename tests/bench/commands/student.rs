//! Times the commands of a student.

use std::fs;
use std::time::Instant;

use nix::sys::signal::Signal;

use super::session::{EXERCISES, Session, Size, select};
use crate::Result;
use crate::clock::{self, Usage};

/// The start of the line with which `watch` gives its first result.
const FIRST_RESULT: &str = "Public tests:";
/// The start of the line with which `watch` ends a run.
const END_OF_RUN: &str = "Waiting for you";

const FORMATS: [&str; 8] = [
    "terminal",
    "json",
    "markdown",
    "html",
    "junit",
    "github",
    "gradescope",
    "classroom50",
];

/// Times the commands whose cost depends on the length of one exercise's code.
pub fn time_submission(session: &mut Session<'_>) -> Result<()> {
    session.write_sample("work", "ex00", "merge-forgets-local-tick")?;
    pad(session, session.scale(1000))?;
    session.run("grade work ex00")?;

    session.edit("work", "ex00")?;
    session.time("grade, after one edit", "grade work ex00")?;

    // The check fails again, and the status says so.
    let (usage, _) = clock::measure(&mut session.command("replay ex00"))?;
    session.record("replay", usage);

    let (usage, _) = watch(session, "ex00", || session.edit("work", "ex00"), 1)?;
    session.record("watch, with one save", usage);
    Ok(())
}

/// Times the commands whose cost depends on the number of exercises.
pub fn time_exercises(session: &mut Session<'_>) -> Result<()> {
    let exercises = match session.size {
        Size::Usual => EXERCISES.map(str::to_owned).into(),
        Size::Large => session.course.entries("reference"),
    };
    let exercises = Vec::from_iter(exercises.iter().filter(|id| id.starts_with("ex")));
    let selection = select(&exercises);

    session.run(&format!("kit build {selection}"))?;
    session.time("init", &format!("init starters {selection}"))?;
    session.time("grade, untouched starters", "grade starters --no-cache")?;

    for id in &exercises {
        session.write_sample("work", id, "half-finished")?;
    }
    let grade = format!("grade work {selection}");
    session.time("grade, half-finished", &format!("{grade} --no-cache"))?;
    session.time("grade, cached", &grade)?;
    session.time("explain", "explain")?;

    let mut slowest = Usage::default();
    for format in FORMATS {
        let usage = session.run(&format!("report scorecard.json --format {format}"))?;
        if usage.cpu > slowest.cpu {
            slowest = usage;
        }
    }
    session.record("report, slowest format", slowest);

    session.time("show", &format!("show --checks {selection}"))?;
    if session.size == Size::Usual {
        session.time("list", "list")?;
        session.time("doctor", "doctor")?;
        session.time("completions", "completions bash")?;
    }
    Ok(())
}

/// Watches the exercise `id` in the folder `work`, and calls `save` after each of the first `saves`
/// runs. Returns the usage of the command, and the seconds from each save to its first result.
pub fn watch(
    session: &Session<'_>,
    id: &str,
    mut save: impl FnMut() -> Result<()>,
    saves: usize,
) -> Result<(Usage, Vec<f64>)> {
    let mut command = session.command(&format!("watch work {id}"));
    let mut delays = Vec::new();

    let (usage, _) = clock::measure_while(&mut command, |running| {
        running.wait_for(END_OF_RUN)?;
        for _ in 0..saves {
            save()?;
            let start = Instant::now();
            running.wait_for(FIRST_RESULT)?;
            delays.push(start.elapsed().as_secs_f64());
            running.wait_for(END_OF_RUN)?;
        }
        running.stop(Signal::SIGINT).map(drop)
    })?;
    Ok((usage, delays))
}

/// Adds functions to ex00 in the folder `work`, until its code has this number of `lines`.
fn pad(session: &Session<'_>, lines: usize) -> Result<()> {
    let mut present = 0;
    for entry in fs::read_dir(session.path("work/ex00/src"))? {
        present += fs::read_to_string(entry?.path())?.lines().count();
    }

    let mut padding = String::new();
    for number in 0..lines.saturating_sub(present) / write_function(0).lines().count() {
        padding += &write_function(number);
    }
    session.append("work/ex00/src/lib.rs", &padding)
}

fn write_function(number: usize) -> String {
    format!(
        "
/// Returns the lengths of the words above {number}, in order.
pub fn lengths_above_{number}(text: &str) -> Vec<usize> {{
    let mut lengths = Vec::new();
    for word in text.split(' ') {{
        if word.len() > {number} {{
            lengths.push(word.len());
        }}
    }}
    lengths.sort_unstable();
    lengths
}}
"
    )
}
