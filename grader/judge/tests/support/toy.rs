//! A test program: the judge of a toy protocol without arguments, and its runner with arguments.

use std::hint::black_box;
use std::process::ExitCode;
use std::time::Duration;

use judge::{
    Case, Check, Progress, PropertyRunner, Verdict, Violation, matches_reference, shrink,
    with_suffix,
};
use nix::time::{ClockId, clock_gettime};
use proptest::{collection::vec, prelude::*};

mod faults;
mod stand_in;

use faults::{Fault, inject};

runner::protocol! {
    /// A sum.
    pub trait Sums {
        /// Adds.
        fn add(n: u8, note: String) -> u64 => "sum.add({n}, {note:?})";
        /// Adds, but wrongly beyond 100.
        fn add_carelessly(n: u8) -> u64 => "sum.add_carelessly({n})";
        /// Injects a fault.
        fn spoil(how: Fault) => "sum.spoil({how:?});";
        /// Missing from the submission.
        fn forgotten() => "sum.forgotten();";
    }
}

/// The correct implementation.
#[derive(Default)]
struct Reference {
    sum: u64,
}

impl Sums for Reference {
    fn add(&mut self, n: u8, _: String) -> u64 {
        self.sum += u64::from(n);
        self.sum
    }
    fn add_carelessly(&mut self, n: u8) -> u64 {
        runner::trace::message("client", "sum", n);
        self.sum += u64::from(n);
        self.sum
    }
    fn spoil(&mut self, _: Fault) {
        // A reference may print; that must not corrupt the judge's events.
        println!("no event");
    }
    fn forgotten(&mut self) {}
}

/// The faulty implementation.
#[derive(Default)]
struct Submission {
    sum: u64,
}

impl Drop for Submission {
    fn drop(&mut self) {
        if faults::SLEEPS_IN_DROP.get() {
            inject(Fault::Sleep);
        }
    }
}

impl Sums for Submission {
    fn add(&mut self, n: u8, _: String) -> u64 {
        self.sum += u64::from(n);
        self.sum
    }
    fn add_carelessly(&mut self, n: u8) -> u64 {
        runner::trace::message("client", "sum", n);
        self.sum += u64::from(n);
        if runner::trace::is_on() {
            match std::env::var("WHEN_TRACED").as_deref() {
                Ok("differ") => return self.sum,
                Ok("exit") => std::process::exit(1),
                Ok("flood") => (0..runner::trace::MAX_EVENTS).for_each(runner::trace::note),
                _ => {}
            }
        }

        // A stall that hides the bug.
        if self.sum > 100 && faults::remove_fuse() {
            inject(Fault::Stall);
            return self.sum;
        }
        self.sum.min(100)
    }
    fn spoil(&mut self, how: Fault) {
        inject(how);
    }
    fn forgotten(&mut self) {
        runner::unavailable("no method named `forgotten` [E0599]")
    }
}

/// Generates additions with an occasional fault.
fn scripts(how: Fault) -> impl Strategy<Value = Vec<Step>> {
    let add = (any::<u8>(), "[a-z]{0,6}").prop_map(|(n, note)| steps::add(n, note));
    vec(prop_oneof![40 => add, 1 => Just(steps::spoil(how))], 1..16)
}

/// R1: sums are right.
fn sums(property: &mut PropertyRunner<'_, Script>) -> Verdict {
    property.forall(
        vec(
            (any::<u8>(), "[a-z]{0,6}").prop_map(|(n, note)| steps::add(n, note)),
            1..16,
        ),
        matches_reference,
    )
}

/// R1: sums above 100 are right.
fn careless_sums(property: &mut PropertyRunner<'_, Script>) -> Verdict {
    property.forall(
        vec((any::<u8>()).prop_map(steps::add_carelessly), 1..16),
        matches_reference,
    )
}

/// R1: a property that does not use the reference.
fn no_sum_stays(property: &mut PropertyRunner<'_, Script>) -> Verdict {
    let ending = [steps::add_carelessly(1), steps::add_carelessly(1)];
    property.forall(
        with_suffix(
            vec((any::<u8>()).prop_map(steps::add_carelessly), 0..16),
            &ending,
        ),
        |case: &Case<'_, Script>| {
            let sums: Vec<_> = case
                .steps()
                .map(|(at, _, response)| (at, response))
                .collect();
            match sums.as_slice() {
                [.., (_, before), (at, after)] if before == after => Err(Violation::new(
                    *at,
                    "adding 1 changes the sum",
                    "the same sum",
                )),
                _ => Ok(()),
            }
        },
    )
}

/// R1: a property that panics on wrong responses.
fn a_property_that_panics(property: &mut PropertyRunner<'_, Script>) -> Verdict {
    property.forall(
        vec((any::<u8>()).prop_map(steps::add_carelessly), 1..16),
        |case: &Case<'_, Script>| {
            let total = case.steps().map(|(_, _, response)| response).next_back();
            let due: u64 = case
                .steps()
                .map(|(_, step, _)| {
                    if let Step::add_carelessly { n } = step {
                        u64::from(*n)
                    } else {
                        0
                    }
                })
                .sum();
            assert_eq!(total, Some(&Response::add_carelessly(due)));
            Ok(())
        },
    )
}

/// R1: a property that cannot be evaluated.
fn gives_up(property: &mut PropertyRunner<'_, Script>) -> Verdict {
    property.every([vec![steps::add_carelessly(1)]], |_| {
        Err(Violation::undecided(0, "too many orders"))
    })
}

/// R1: four explicit scripts, then the default number of generated ones.
fn sums_after_examples(property: &mut PropertyRunner<'_, Script>) -> Verdict {
    let script = vec![steps::add_carelessly(1)];
    property
        .every([script.clone()], matches_reference)
        .and_then(|| property.every(shrink::never([&script]), matches_reference))
        .and_then(|| property.every(vec![script.clone(); 2], matches_reference))
        .and_then(|| sums(property))
}

/// R1: uses a missing method.
fn needs_forgotten(property: &mut PropertyRunner<'_, Script>) -> Verdict {
    property.every(
        [vec![steps::add_carelessly(1), steps::forgotten()]],
        matches_reference,
    )
}

/// R1: a vacuous property with a progress guard. The submission stops adding at 100.
fn sums_never_fall(property: &mut PropertyRunner<'_, Script>) -> Verdict {
    let verdict = property.every([vec![steps::add_carelessly(1)]], |_| Ok(()));
    let script = [steps::add_carelessly(100), steps::add_carelessly(1)];
    let progress = Progress::new(&script, "no sum is above 100", |response| {
        matches!(response, Response::add_carelessly(101..))
    });
    property.require_progress(verdict, progress)
}

/// R1: a panic under a property that has no expected values.
fn panics_freely(property: &mut PropertyRunner<'_, Script>) -> Verdict {
    property.forall(scripts(Fault::Panic), |_| Ok(()))
}

macro_rules! faults {
    ($($name:ident: $how:ident),* $(,)?) => {
        $(
            fn $name(property: &mut PropertyRunner<'_, Script>) -> Verdict {
                property.forall(scripts(Fault::$how), matches_reference)
            }
        )*
        const FAULT_CHECKS: &[Check<Script>] = &[$(Check { name: stringify!($name), run: $name }),*];
    };
}

faults! {
    panics: Panic, raves: Rave, panics_twice: PanicTwice, exits: Exit, aborts: Abort, recurses: Recurse, hoards: Hoard, loops: Loop,
    sleeps: Sleep, dozes: Doze, writes_junk: Junk, writes_blanks: Blank, announces_much: Huge, makes_noise: Noise, lingers: Linger, dawdles: Dawdle,
    locks_twice: LockTwice, misses_wake_up: LostWakeUp, aborts_once: AbortOnce, litters: Litter, fills: Fill,
    sleeps_in_drop: SleepInDrop, waits: Wait, keeps_printing: KeepPrinting, keeps_sleeping: KeepSleeping,
}

const CHECKS: &[Check<Script>] = &[
    Check {
        name: "one_careless_sum",
        run: |property| {
            let script = [steps::add_carelessly(101)];
            property.every(shrink::never([script]), matches_reference)
        },
    },
    Check {
        name: "always_stalls",
        run: |property| {
            let script = [steps::spoil(Fault::Stall), steps::add_carelessly(100)];
            property.every(shrink::never([script]), matches_reference)
        },
    },
    Check {
        name: "prints_then_loops",
        run: |property| {
            let script = [steps::spoil(Fault::Print), steps::spoil(Fault::Loop)];
            property.every(shrink::never([script]), matches_reference)
        },
    },
    Check {
        name: "sets_a_static",
        run: |property| {
            let script = [steps::spoil(Fault::SetStatic)];
            property.every(shrink::never([script]), matches_reference)
        },
    },
    Check {
        name: "uses_480_ms_of_cpu",
        run: |property| {
            let script = vec![steps::spoil(Fault::Dawdle); 8];
            property.every([script], matches_reference)
        },
    },
    Check {
        name: "polls",
        run: |property| property.every([vec![steps::spoil(Fault::Poll)]], matches_reference),
    },
    Check {
        name: "dawdles_in_a_burst",
        run: |property| {
            let script = |_| vec![steps::spoil(Fault::Dawdle), steps::spoil(Fault::Panic)];
            property.burst(1, 2, script, matches_reference)
        },
    },
    Check {
        name: "wakes_late",
        run: |property| property.every([vec![steps::spoil(Fault::LateWakeUp)]], matches_reference),
    },
    Check {
        name: "sums",
        run: sums,
    },
    Check {
        name: "careless_sums",
        run: careless_sums,
    },
    Check {
        name: "no_sum_stays",
        run: no_sum_stays,
    },
    Check {
        name: "sums_never_fall",
        run: sums_never_fall,
    },
    Check {
        name: "panics_freely",
        run: panics_freely,
    },
    Check {
        name: "a_property_that_panics",
        run: a_property_that_panics,
    },
    Check {
        name: "panics_after_a_failure",
        run: |property| match careless_sums(property) {
            Verdict::Failed(_) => panic!("cannot render"),
            verdict => verdict,
        },
    },
    Check {
        name: "gives_up",
        run: gives_up,
    },
    Check {
        name: "gives_up_then_fails",
        run: |property| gives_up(property).and_then(|| careless_sums(property)),
    },
    Check {
        name: "sums_after_examples",
        run: sums_after_examples,
    },
    Check {
        name: "needs_forgotten",
        run: needs_forgotten,
    },
];

#[global_allocator]
static ALLOCATOR: runner::Counting = runner::Counting;

/// Adds up `size` numbers.
fn sum(size: usize) -> runner::Work {
    let numbers: Vec<u64> = (0..size as u64).collect();
    runner::work(move || black_box(&numbers).iter().sum())
}

/// Adds up `size` numbers, three times over.
fn sum_slowly(size: usize) -> runner::Work {
    let numbers: Vec<u64> = (0..size as u64).collect();
    runner::work(move || {
        (0..3)
            .map(|_| black_box(&numbers).iter().sum::<u64>())
            .fold(0, |_, sum| sum)
    })
}

/// Compares all pairs of `size` numbers, and makes three boxes.
fn pairs(size: usize) -> runner::Work {
    let numbers: Vec<u64> = (0..size as u64).collect();
    runner::work(move || {
        black_box([Box::new(1), Box::new(2), Box::new(3)]);
        let greater = |number: &u64| {
            black_box(&numbers)
                .iter()
                .filter(|other| *other > number)
                .count() as u64
        };
        numbers.iter().map(greater).sum()
    })
}

/// Returns this process's role in a measurement.
fn part() -> String {
    std::env::var("TOY").unwrap_or_default()
}

/// Returns a different result in the submission than in the baseline.
fn wrong(_: usize) -> runner::Work {
    let answer = if part() == "baseline" { 1 } else { 2 };
    runner::work(move || answer)
}

/// Never ends.
fn endless(_: usize) -> runner::Work {
    if part() == "baseline" {
        return runner::work(|| 0);
    }
    runner::work(|| {
        inject(Fault::Loop);
        0
    })
}

/// Like [`pairs`], but the submission's setup does not end above size 256.
fn slow_setup(size: usize) -> runner::Work {
    if part() != "baseline" && size > 256 {
        inject(Fault::Loop);
    }
    pairs(size)
}

/// Deadlocks during the submission's setup.
fn deadlocked(_: usize) -> runner::Work {
    if part() != "baseline" {
        inject(Fault::LockTwice);
    }
    runner::work(|| 0)
}

/// Aborts in the third call, unless the process has the role `baseline`.
fn dies(_: usize) -> runner::Work {
    let is_mortal = part() != "baseline";
    let mut calls = 0;
    runner::work(move || {
        calls += 1;
        if is_mortal && calls == 3 {
            inject(Fault::Abort);
        }
        0
    })
}

/// Takes 2 ms per call, and panics if it is called 40 times without being set up again.
fn ages(_: usize) -> runner::Work {
    let mut calls = 0;
    runner::work(move || {
        calls += 1;
        assert!(calls < 40, "too old");
        let cpu = || {
            Duration::from(
                clock_gettime(ClockId::CLOCK_PROCESS_CPUTIME_ID).expect("there is a CPU clock"),
            )
        };
        let end = cpu() + Duration::from_millis(2);
        while cpu() < end {}
        0
    })
}

runner::workloads! { sum, pairs, wrong, endless, deadlocked, dies, ages, slow_setup }

/// The workloads of a submission whose `sum` is slower than the baseline's.
const SLOWER: runner::Table = &[
    ("sum", sum_slowly),
    ("pairs", pairs),
    ("wrong", wrong),
    ("endless", endless),
];

fn main() -> ExitCode {
    if std::env::args().len() == 1 {
        let all: Vec<Check<Script>> = CHECKS
            .iter()
            .chain(FAULT_CHECKS)
            .map(|check| Check {
                name: check.name,
                run: check.run,
            })
            .collect();
        return judge::main(&all, || Box::new(Reference::default()));
    }
    if let [_, mode, fault, kind, ..] = std::env::args().collect::<Vec<_>>().as_slice()
        && mode == "stand-in"
    {
        let done = match kind.as_str() {
            "work" => stand_in::serve_work(fault, sum),
            _ => stand_in::serve_scripts::<Script>(fault, || Box::new(Submission::default())),
        };
        return ExitCode::from(u8::from(done.is_err()));
    }
    let works = if part() == "slower" {
        SLOWER
    } else {
        WORKLOADS
    };
    let scripts: fn() -> std::io::Result<()> = || serve(|| Box::new(Submission::default()));
    runner::run(&runner::Runner {
        scripts: Some(scripts),
        checks_rs: None,
        works,
    })
}
