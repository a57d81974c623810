//! Sends requests to the toy judge, as the grader would.

use std::io::Write;
use std::process::{Command, Output, Stdio};

use judge::wire::{Event, Request, Status};
use judge::{Launcher, Timeouts};

const TOY: &str = env!("CARGO_BIN_EXE_toy");
pub const TIMEOUTS: Timeouts = Timeouts {
    cpu_ms: 300,
    idle_ms: 600,
};

/// Returns a command that runs the shell code `before`, then the toy runner.
pub fn launcher(before: &str) -> Vec<String> {
    let script = format!("{before} exec \"$0\" \"$@\" 3<&0 4>&1 </dev/null >/dev/null");
    ["sh", "-c", &script, TOY].map(str::to_owned).to_vec()
}

/// Returns a request to run `checks` with shrinking.
pub fn request(launcher: Vec<String>, checks: &[&str]) -> Request {
    Request::Check {
        launcher: Launcher::new(launcher, None),
        checks: checks.iter().map(ToString::to_string).collect(),
        seed: 1,
        shrinks: true,
        needs: Default::default(),
        timeouts: TIMEOUTS,
    }
}

pub fn run_judge(request: &Request) -> Output {
    let mut judge = Command::new(TOY)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    judge
        .stdin
        .take()
        .unwrap()
        .write_all(&serde_json::to_vec(request).unwrap())
        .unwrap();
    judge.wait_with_output().unwrap()
}

/// Runs the judge and returns its events.
pub fn ask(request: &Request) -> Vec<Event> {
    let output = run_judge(request);
    assert!(
        output.status.success(),
        "{}",
        String::from_utf8_lossy(&output.stderr)
    );
    let text = String::from_utf8(output.stdout).unwrap();
    text.lines()
        .map(|line| serde_json::from_str(line).unwrap())
        .collect()
}

/// Runs a check whose work can exceed [`TIMEOUTS`] on a slow host.
pub fn assert_passes_within_default_limits(check: &str) {
    let mut request = request(launcher(""), &[check]);
    if let Request::Check { timeouts, .. } = &mut request {
        *timeouts = Timeouts::default();
    }

    let events = ask(&request);
    let Event::Check { verdict, .. } = &events[0] else {
        panic!("{events:?}");
    };
    assert_eq!(*verdict, Status::Passed, "{events:?}");
}
