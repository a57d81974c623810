//! Checks of an echo that fails in a different way for each of a few numbers.

use runner::wire::Answer;

use super::*;
use crate::subject::{Subject, Transcript};
use crate::{InProcess, Progress, matches_reference};
use echo::{Response, Script, Step, steps::echo};

#[allow(
    dead_code,
    reason = "the macro also generates the entry point of a runner"
)]
mod echo {
    runner::protocol! {
        /// An echo.
        pub trait Echo {
            /// Returns its argument.
            fn echo(number: u8) -> u8 => "echo({number})";
        }
    }

    pub struct Correct;

    impl Echo for Correct {
        fn echo(&mut self, number: u8) -> u8 {
            number
        }
    }
}

const RIGHT: u8 = 0;
const WRONG: u8 = 1;
const PANICS: u8 = 2;
const MISSING: u8 = 3;
const BUSY: u8 = 4;
const TOO_SLOW: u8 = 5;
const IDLE: u8 = 6;
const DEADLOCKS: u8 = 7;
const OVERFLOWS: u8 = 8;
const OUT_OF_MEMORY: u8 = 9;
const OUT_OF_THREADS: u8 = 10;
const ABORTS: u8 = 11;

const LIMITS: [u8; 6] = [
    BUSY,
    TOO_SLOW,
    IDLE,
    OVERFLOWS,
    OUT_OF_MEMORY,
    OUT_OF_THREADS,
];

/// Answers scripts of one step as the constants above say.
#[derive(Default)]
struct Faulty {
    is_out_of_time: bool,
}

impl Faulty {
    fn answer(&mut self, number: u8) -> Transcript<Response> {
        let completed = |answer| Transcript::completed(vec![answer], false);
        let terminated = |termination| Transcript::terminated(Vec::new(), termination);

        self.is_out_of_time |= number == TOO_SLOW;
        match number {
            _ if self.is_out_of_time => terminated(Termination::TooSlow),
            PANICS => completed(Answer::Panicked(runner::panics::Panic::default())),
            MISSING => completed(Answer::Unavailable("no such method".to_owned())),
            BUSY => terminated(Termination::Hung(Hang::Busy)),
            IDLE => terminated(Termination::Hung(Hang::Idle)),
            DEADLOCKS => terminated(Termination::Hung(Hang::Deadlock)),
            OVERFLOWS => terminated(Termination::StackOverflow),
            OUT_OF_MEMORY => terminated(Termination::OutOfMemory),
            OUT_OF_THREADS => completed(Answer::Panicked(runner::panics::Panic {
                message: format!("{:?}", std::io::Error::from_raw_os_error(nix::libc::EAGAIN)),
                place: String::new(),
            })),
            ABORTS => terminated(Termination::Killed(nix::libc::SIGABRT)),
            _ => completed(Answer::Returned(Response::echo(RIGHT))),
        }
    }
}

impl Subject<Script> for Faulty {
    fn run_all(&mut self, scripts: &[Vec<Step>]) -> Vec<Transcript<Response>> {
        let Step::echo { number } = scripts[0][0];
        vec![self.answer(number)]
    }

    fn reset_total_time(&mut self) {
        self.is_out_of_time = false;
    }
}

type Runner<'a> = PropertyRunner<'a, Script>;

fn run<T>(check: impl FnOnce(&mut Runner<'_>) -> T) -> T {
    let mut subject = Faulty::default();
    let mut reference = InProcess::<Script>::new(|| Box::new(echo::Correct));
    let mut runner = PropertyRunner::new(&mut subject, &mut reference, 0, "echo");
    runner.shrinks(false);
    check(&mut runner)
}

fn scripts(numbers: &[u8]) -> Vec<Vec<Step>> {
    numbers.iter().map(|number| vec![echo(*number)]).collect()
}

/// Returns the numbers for which `check` passes.
fn passing(check: impl Fn(&mut Runner<'_>, u8) -> Verdict) -> Vec<u8> {
    (RIGHT..=ABORTS)
        .filter(|number| run(|runner| check(runner, *number)) == Verdict::Passed)
        .collect()
}

/// Checks a script for each of `numbers`, after a probe for each of `probes`.
fn probe_and_check(runner: &mut Runner<'_>, probes: &[u8], numbers: &[u8]) -> Verdict {
    runner.tolerating_panics(&scripts(probes), |runner| {
        runner.every(scripts(numbers), matches_reference)
    })
}

#[test]
fn a_burst_tolerates_every_limit() {
    let passed = passing(|runner, number| runner.burst(&[echo(number)], matches_reference));

    assert_eq!(passed, [&[RIGHT], &LIMITS[..]].concat());
}

#[test]
fn a_burst_that_may_block_tolerates_a_deadlock_too() {
    let passed =
        passing(|runner, number| runner.burst_that_may_block(&[echo(number)], matches_reference));

    let mut expected = [&[RIGHT, DEADLOCKS], &LIMITS[..]].concat();
    expected.sort_unstable();
    assert_eq!(passed, expected);
}

#[test]
fn a_slow_burst_does_not_affect_the_rest_of_the_check() {
    let passed = passing(|runner, number| {
        runner
            .burst(&[echo(TOO_SLOW)], matches_reference)
            .and_then(|| runner.every(scripts(&[number]), matches_reference))
    });

    assert_eq!(passed, [RIGHT]);
}

#[test]
fn the_search_goes_on_after_a_tolerated_panic() {
    let passed =
        passing(|runner, number| probe_and_check(runner, &[RIGHT, PANICS], &[PANICS, number]));

    assert_eq!(passed, [RIGHT, PANICS, OUT_OF_THREADS]);
}

#[test]
fn a_panic_is_tolerated_only_if_a_probe_panics() {
    let passed = passing(|runner, probe| probe_and_check(runner, &[probe], &[PANICS]));

    assert_eq!(passed, [PANICS, OUT_OF_THREADS]);
}

#[test]
fn a_panic_is_no_progress() {
    let verdict = run(|runner| {
        let verdict = probe_and_check(runner, &[PANICS], &[PANICS]);
        runner.require_progress(verdict, Progress::new(&[echo(PANICS)], "silence", |_| true))
    });

    assert!(matches!(verdict, Verdict::Failed(_)), "{verdict:?}");
}

#[test]
fn every_unless_panic_skips_only_panics() {
    let passed = passing(|runner, number| {
        runner.every_unless_panic(scripts(&[PANICS, number]), matches_reference)
    });

    assert_eq!(passed, [RIGHT, PANICS, OUT_OF_THREADS]);
}

#[test]
fn only_a_script_that_reaches_its_end_returns() {
    let returning: Vec<u8> = (RIGHT..=OVERFLOWS)
        .filter(|number| run(|runner| runner.returns(&[echo(*number)])))
        .collect();

    assert_eq!(returning, [RIGHT, WRONG]);
}

#[test]
fn a_replay_tolerates_the_same_faults_as_the_search() {
    let replay = |probe, number| {
        let Verdict::Failed(found) = run(|runner| probe_and_check(runner, &[RIGHT], &[number]))
        else {
            panic!("{number} must fail");
        };
        run(|runner| {
            runner.start_replay(found.script.expect("the script is stored"), false);
            let verdict = probe_and_check(runner, &[probe], &[]);
            runner.finish_replay(verdict).0
        })
    };

    assert!(matches!(replay(PANICS, WRONG), Verdict::Failed(_)));
    assert!(matches!(replay(RIGHT, PANICS), Verdict::Failed(_)));
    assert_eq!(replay(PANICS, PANICS), Verdict::Passed);
}
