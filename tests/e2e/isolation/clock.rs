//! Limits use monotonic clocks, so a jump of the system clock changes only the scorecard's date.

use std::fs;
use std::process::Command;

use crate::faults::{grading, mark_and_verdicts, right};
use crate::support::{accessible_dir, command, finish, scratch};

/// An `LD_PRELOAD` library that shifts the date ten years forward and back on alternate calls. It
/// uses raw system calls, so it compiles without headers.
const JUMPING: &str = r"
struct timespec { long seconds; long nanoseconds; };
long syscall(long number, ...);
#if defined(__x86_64__)
enum { CLOCK_GETTIME = 228 };
#elif defined(__aarch64__)
enum { CLOCK_GETTIME = 113 };
#endif
int clock_gettime(int clock, struct timespec *time) {
    static long asked = 0;
    int failed = (int) syscall(CLOCK_GETTIME, clock, time);
    if (!failed && clock == 0) {
        time->seconds += __sync_fetch_and_add(&asked, 1) % 2 ? -315360000L : 315360000L;
    }
    return failed;
}
";

#[test]
#[ignore = "grades many times"]
fn a_clock_that_jumps_changes_no_verdict() {
    let right = right();
    let tools = scratch();
    let source = tools.path().join("jumping.c");
    let library = tools.path().join("jumping.so");
    fs::write(&source, JUMPING).expect("written");
    let mut compiler = Command::new("cc");
    compiler
        .args(["-shared", "-fPIC", "-o"])
        .arg(&library)
        .arg(&source);
    assert!(
        compiler
            .status()
            .expect("there is a C compiler: it links")
            .success()
    );

    let year = |card: &serde_json::Value| {
        let date = card["timing"]["started_at"]
            .as_str()
            .expect("a card has a date");
        date[..4]
            .parse::<i32>()
            .expect("a date begins with its year")
    };
    let place = accessible_dir();
    let before = finish(grading(command(), place.path())).expect(0).json();
    let mut jumping = grading(command(), place.path());
    jumping.env("LD_PRELOAD", &library);
    let card = finish(jumping).expect(0).json();
    assert_eq!(mark_and_verdicts(&card), right);

    // The jump leaves out leap days, so around New Year it ends in a neighbouring year.
    let years = (year(&card) - year(&before)).abs();
    assert!((9..=11).contains(&years), "the date moved by {years} years");
}
