//! Stops long commands at several moments, and checks that they end soon and lose nothing.

use std::time::Duration;
use std::{fs, thread};

use nix::sys::signal::Signal;

use super::class_input::SEED;
use super::session::{EXERCISES, Session, select};
use super::{class, class_input};
use crate::{Result, clock, print_table};

/// The most seconds from a signal to the end of the command.
const MAX_DELAY: f64 = 2.0;

/// The moments of the signals, as shares of the time of a whole run.
const MOMENTS: [f64; 6] = [0.02, 0.2, 0.4, 0.6, 0.8, 0.95];

/// Prints the longest delay of each command. Fails if a command is too slow to stop, or if its
/// repetition gives another result than an undisturbed run.
pub fn time_stops(session: &mut Session<'_>) -> Result<()> {
    let grade_class = class::prepare(session, session.scale(100))?;
    stop_and_repeat(session, &grade_class, "class/grades.csv", || {
        remove(session, "class")
    })?;

    // Each run gets the class as it was before the edit.
    fs::rename(session.path("class"), session.path("graded"))?;
    class_input::change_scale(session)?;
    stop_and_repeat(session, "rescore class --apply", "class/grades.csv", || {
        remove(session, "class")?;
        let mut copy = std::process::Command::new("cp");
        copy.args(["-a", "graded", "class"]);
        clock::run(copy.current_dir(session.path(""))).map(drop)
    })?;

    // The other commands would refuse to pass over the edited rubrics.
    remove(session, "rubrics")?;

    let selection = select(&EXERCISES);
    let regrade = format!("cohort samples -o of-samples --regrade perfect {SEED} {selection}");
    stop_and_repeat(session, &regrade, "of-samples/grades.csv", || Ok(()))?;

    let handout = format!("handout handout --public-only --archive handout.tar.gz {selection}");
    session.run(&handout)?;
    stop_and_repeat(session, &handout, "handout/handout.json", || {
        remove(session, "handout")
    })
}

/// Runs the command with these `arguments` once undisturbed, and then stops and repeats it at each
/// of the [`MOMENTS`]. `reset` is called before each of these trials. The file `result` must always
/// end up the same.
fn stop_and_repeat(
    session: &Session<'_>,
    arguments: &str,
    result: &str,
    reset: impl Fn() -> Result<()>,
) -> Result<()> {
    reset()?;
    let whole = session.run(arguments)?.wall;
    let expected = fs::read(session.path(result))?;

    let mut longest = 0.0_f64;
    let signals = [Signal::SIGINT, Signal::SIGTERM].into_iter().cycle();
    for (moment, signal) in MOMENTS.into_iter().zip(signals) {
        reset()?;
        let (_, output) = clock::measure_while(&mut session.command(arguments), |running| {
            thread::sleep(Duration::from_secs_f64(whole * moment));
            longest = longest.max(running.stop(signal)?);
            Ok(())
        })?;

        if !output.status.success() {
            session.run(arguments)?;
        }
        if fs::read(session.path(result))? != expected {
            return Err(format!("`{result}` differs after {signal} at {moment} of a run").into());
        }
    }

    let name = arguments.split(' ').next().unwrap_or_default();
    print_table(&format!(
        "{name}: a run takes {whole:.1} s, and ends at most {longest:.2} s after a signal\n"
    ))?;
    if longest > MAX_DELAY {
        return Err(format!("`{name}` must end within {MAX_DELAY} s").into());
    }
    Ok(())
}

fn remove(session: &Session<'_>, folder: &str) -> Result<()> {
    if session.path(folder).exists() {
        fs::remove_dir_all(session.path(folder))?;
    }
    Ok(())
}
