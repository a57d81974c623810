//! Tests the judge's channel guards against the stand-in runner of `support/stand_in.rs`.

#![expect(clippy::unwrap_used, reason = "these are tests")]

use std::process::{Command, Stdio};

use judge::wire::{Bound, Budget, Event, Request, Status};
use judge::{Launcher, Timeouts};

const TOY: &str = env!("CARGO_BIN_EXE_toy");
const TIMEOUTS: Timeouts = Timeouts {
    cpu_ms: 2000,
    idle_ms: 600,
};

fn stand_in(fault: &str) -> Launcher {
    Launcher::new([TOY, "stand-in", fault].map(str::to_owned).into(), None)
}

fn run_judge(request: &Request) -> Status {
    let mut judge = Command::new(TOY)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    serde_json::to_writer(judge.stdin.take().unwrap(), request).unwrap();
    let output = judge.wait_with_output().unwrap();
    assert!(
        output.status.success(),
        "a faulty runner must not make the judge fail"
    );
    match serde_json::Deserializer::from_slice(&output.stdout)
        .into_iter()
        .next()
    {
        Some(Ok(Event::Check { verdict, .. } | Event::Budget { verdict, .. })) => verdict,
        other => panic!("{other:?}"),
    }
}

fn check(fault: &str) -> Status {
    run_judge(&Request::Check {
        launcher: stand_in(fault),
        checks: vec!["sums".to_owned()],
        seed: 1,
        shrinks: false,
        needs: Default::default(),
        timeouts: TIMEOUTS,
    })
}

fn measure(fault: &str) -> Status {
    let budget = Budget {
        id: "sum".to_owned(),
        workload: "sum".to_owned(),
        bound: Bound::Time {
            size: 4096,
            limit: 10.0,
        },
    };
    run_judge(&Request::Measure {
        candidate: stand_in(fault),
        baseline: stand_in("none"),
        budgets: vec![budget],
        timeouts: TIMEOUTS,
    })
}

#[test]
fn valid_frames_pass_however_they_are_split() {
    for fault in ["none", "fragmented"] {
        assert_eq!(
            [check(fault), measure(fault)],
            [Status::Passed; 2],
            "{fault}"
        );
    }
}

#[test]
fn invalid_frames_and_closed_channels_are_crashes() {
    for fault in [
        "oversized",
        "wrong-token",
        "replayed",
        "flooded",
        "closed",
        "exits",
    ] {
        assert_eq!(
            [check(fault), measure(fault)],
            [Status::Crashed; 2],
            "{fault}"
        );
    }
}

#[test]
fn replies_must_match_the_script() {
    for fault in [
        "reordered",
        "wrong-script",
        "missing-answer",
        "extra-answer",
    ] {
        assert_eq!(check(fault), Status::Crashed, "{fault}");
    }
}

#[test]
fn incomplete_frames_do_not_extend_the_timeout() {
    for fault in ["partial", "slow", "late"] {
        assert_eq!(
            [check(fault), measure(fault)],
            [Status::TimedOut; 2],
            "{fault}"
        );
    }
}

#[test]
fn a_faked_measurement_fails_the_checksum() {
    assert_eq!(measure("skips-work"), Status::Failed);
}
