//! Tests of the timeouts that one check has below the exercise's limits.

#![expect(clippy::unwrap_used, reason = "these are tests")]

use judge::wire::{Event, Needs, Request, Status};
use judge::{Hang, HangReport, Launcher, StoredScript, Timeouts};

#[expect(dead_code, reason = "other tests use the rest")]
#[path = "support/client.rs"]
mod client;

/// Returns the needs that give the check `name` timeouts of its own.
fn own_timeouts(name: &str, cpu_ms: u64, idle_ms: u64) -> Needs {
    let mut needs = Needs::default();
    needs.entry(name.to_owned()).or_default().timeouts = Some(Timeouts { cpu_ms, idle_ms });
    needs
}

/// Runs the check `name` under its own timeouts, and returns the verdict.
fn check(name: &str, cpu_ms: u64, idle_ms: u64) -> Status {
    let mut request = client::request(client::launcher(""), &[name]);
    if let Request::Check {
        needs, timeouts, ..
    } = &mut request
    {
        *timeouts = Timeouts::default();
        *needs = own_timeouts(name, cpu_ms, idle_ms);
    }
    ask_for_verdict(&request)
}

fn ask_for_verdict(request: &Request) -> Status {
    let events = client::ask(request);
    match events[..] {
        [.., Event::Check { verdict, .. }, Event::Done] => verdict,
        _ => panic!("{events:?}"),
    }
}

#[test]
fn a_script_has_the_timeouts_of_its_check() {
    assert_eq!(check("uses_480_ms_of_cpu", 2000, 5000), Status::Passed);
    assert_eq!(check("uses_480_ms_of_cpu", 10, 5000), Status::TimedOut);
}

#[test]
fn a_hang_in_drop_is_not_blamed_on_the_last_call() {
    let events = client::ask(&client::request(client::launcher(""), &["sleeps_in_drop"]));
    let Event::Check {
        counterexample: Some(example),
        ..
    } = &events[0]
    else {
        panic!("{events:?}")
    };

    let blamed = example.lines.last().unwrap();
    assert!(blamed.call.starts_with("drop("), "{example}");
    assert_eq!(example.reason.call, blamed.call);
    assert!(
        blamed
            .actual
            .contains("600 ms, with a thread in `thread::sleep`"),
        "{example}"
    );
}

#[test]
fn a_burst_keeps_the_full_limits() {
    // The panic comes last, so the check's own timeout would give another verdict.
    assert_eq!(check("dawdles_in_a_burst", 10, 5000), Status::Failed);
}

#[test]
fn a_replayed_burst_keeps_the_full_limits() {
    let name = "dawdles_in_a_burst";
    let steps = r#"[{"spoil":{"how":"Dawdle"}},{"spoil":{"how":"Panic"}}]"#.to_owned();
    let request = Request::Replay {
        launcher: Launcher::new(client::launcher(""), None),
        reference: None,
        cases: vec![(name.to_owned(), StoredScript { part: 0, steps })],
        needs: own_timeouts(name, 10, 5000),
        timeouts: Timeouts::default(),
        detailed: true,
    };

    assert_eq!(ask_for_verdict(&request), Status::Failed);
}

#[test]
fn the_polls_of_a_driver_are_no_hang() {
    assert_eq!(check("polls", 2000, 250), Status::Passed);
    assert_eq!(check("dozes", 2000, 250), Status::TimedOut);
}

#[test]
fn a_hang_names_the_prints_or_sleeps_of_its_own_call_only() {
    let limits = client::TIMEOUTS;
    let plain_loop = HangReport::new(Hang::Busy, limits, false);

    for (name, hang) in [
        ("keeps_printing", HangReport::of_discarded_prints(limits)),
        ("keeps_sleeping", HangReport::of_paused_sleeps(limits)),
        ("prints_then_loops", plain_loop),
    ] {
        let events = client::ask(&client::request(client::launcher(""), &[name]));
        let Event::Check { detail, .. } = &events[0] else {
            panic!("{events:?}")
        };
        assert!(detail.ends_with(&hang.to_string()), "{name}: {detail}");
    }
}
