//! Tests of the timeouts that one check has below the exercise's limits.

#![expect(clippy::unwrap_used, reason = "these are tests")]

use judge::Timeouts;
use judge::wire::{Event, Request, Status};

#[expect(dead_code, reason = "other tests use the rest")]
#[path = "support/client.rs"]
mod client;

/// Runs the check `name` under its own timeouts, and returns the verdict.
fn check(name: &str, cpu_ms: u64, idle_ms: u64) -> Status {
    let mut request = client::request(client::launcher(""), &[name]);
    if let Request::Check {
        needs, timeouts, ..
    } = &mut request
    {
        *timeouts = Timeouts::default();
        needs.entry(name.to_owned()).or_default().timeouts = Some(Timeouts { cpu_ms, idle_ms });
    }

    match client::ask(&request).remove(0) {
        Event::Check { verdict, .. } => verdict,
        other => panic!("{other:?}"),
    }
}

#[test]
fn a_script_has_the_timeouts_of_its_check() {
    assert_eq!(check("uses_480_ms_of_cpu", 2000, 5000), Status::Passed);
    assert_eq!(check("uses_480_ms_of_cpu", 10, 5000), Status::TimedOut);
}

#[test]
fn a_burst_keeps_the_full_limits() {
    // A burst that reached a timeout would pass, because its panic comes last.
    assert_eq!(check("dawdles_in_a_burst", 10, 5000), Status::Failed);
}

#[test]
fn the_polls_of_a_driver_are_no_hang() {
    assert_eq!(check("polls", 2000, 250), Status::Passed);
    assert_eq!(check("dozes", 2000, 250), Status::TimedOut);
}
