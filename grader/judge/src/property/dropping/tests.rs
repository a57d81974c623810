//! Tests of checks on a store whose calls may panic or hang.

use proptest::strategy::Just;
use runner::schedule::{Raced, Schedule};
use runner::wire::Answer;

use super::*;
use crate::subject::Subject;
use crate::timeouts::Hang;
use crate::wire::{CheckNeeds, Operation};
use crate::{Case, InProcess, Search, State, Violation, matches_reference, with_suffix};
use Bug::*;
use steps::{count, get, put, race, remove};

runner::protocol! {
    /// A store of numbers.
    pub trait Store {
        /// Stores a number.
        fn put(number: u8) => "put({number});";
        /// Removes a number.
        fn remove(number: u8) => "remove({number});";
        /// Returns the number, if the store has it.
        fn get(number: u8) -> Option<u8> => "get({number})";
        /// Counts the numbers. This is the side function.
        fn count() -> usize => "count()";
        /// Looks a number up on two threads.
        fn race(number: u8, schedule: Schedule) -> Raced<Option<u8>> => "race({number})";
    }
    refusal = |script, _| match script.last() {
        Some(Step::remove { number }) => Some(!script.contains(&put(*number))),
        _ => None,
    };
}

/// The number that the harmful bugs concern.
const LARGE: u8 = 200;
/// A number that no script stores.
const UNKNOWN: u8 = 9;

#[derive(Debug, Clone, Copy, PartialEq)]
enum Bug {
    LosesLarge,
    AssertsThatPutWorked,
    ChangesLarge,
    UnwrapsLookups,
    CountPanics,
    CountHangs,
}

#[derive(Default)]
struct Driver {
    numbers: Vec<u8>,
    bugs: &'static [Bug],
}

impl Store for Driver {
    fn put(&mut self, number: u8) {
        if number != LARGE || !self.bugs.contains(&LosesLarge) {
            self.numbers.push(number);
        }
        assert!(self.numbers.contains(&number) || !self.bugs.contains(&AssertsThatPutWorked));
    }

    fn remove(&mut self, number: u8) {
        self.get(number);
        self.numbers.retain(|it| *it != number);
    }

    fn get(&mut self, number: u8) -> Option<u8> {
        let is_stored = self.numbers.contains(&number);
        assert!(is_stored || !self.bugs.contains(&UnwrapsLookups));

        let is_changed = number == LARGE && self.bugs.contains(&ChangesLarge);
        is_stored.then_some(number + u8::from(is_changed))
    }

    fn count(&mut self) -> usize {
        assert!(!self.bugs.contains(&CountPanics));
        self.numbers.len()
    }

    fn race(&mut self, number: u8, schedule: Schedule) -> Raced<Option<u8>> {
        let found = self.get(number);
        runner::schedule::race(schedule, move || found, move || found)
    }
}

/// A submission with these bugs.
struct Work(&'static [Bug]);

impl Subject<Script> for Work {
    fn run_all(&mut self, scripts: &[Vec<Step>]) -> Vec<Transcript<Response>> {
        let mut driver = Driver {
            numbers: Vec::new(),
            bugs: self.0,
        };

        let mut answers = Vec::new();
        for step in scripts[0].iter().cloned() {
            if step == count() && self.0.contains(&CountHangs) {
                return vec![Transcript::terminated(
                    answers,
                    Termination::Hung(Hang::Busy),
                )];
            }

            let call = std::panic::AssertUnwindSafe(|| Script::perform(&mut driver, step));
            let Ok(response) = std::panic::catch_unwind(call) else {
                answers.push(Answer::Panicked(runner::panics::Panic::default()));
                break;
            };
            answers.push(Answer::Returned(response));
        }
        vec![Transcript::completed(answers, false)]
    }
}

#[derive(Debug, Clone, Copy, PartialEq)]
enum Role {
    Critical,
    Ordinary,
    NeedsCount,
}

type Runner<'a> = PropertyRunner<'a, Script>;

fn judge(
    bugs: &'static [Bug],
    role: Role,
    check: impl FnOnce(&mut Runner<'_>) -> Verdict,
) -> Verdict {
    let needs = CheckNeeds {
        timeouts: None,
        operations: vec![Operation {
            name: "Store::count".to_owned(),
            steps: vec!["count".to_owned()],
            is_needed: role == Role::NeedsCount,
            is_placeholder: false,
        }],
        tests_invariant: role == Role::Critical,
    };

    let mut work = Work(bugs);
    let mut reference = InProcess::<Script>::new(|| Box::<Driver>::default());
    PropertyRunner::new(&mut work, &mut reference, 0, "store").run_with_needs(check, needs)
}

fn keeps_numbers(property: &mut Runner<'_>) -> Verdict {
    let script = vec![get(UNKNOWN), remove(UNKNOWN), count(), put(1), put(LARGE)];
    let suffix = [count(), get(LARGE), get(UNKNOWN)];
    property.forall(with_suffix(Just(script), &suffix), matches_reference)
}

/// Returns the script of a failed check.
fn stored_script(verdict: Verdict) -> Vec<Step> {
    let Verdict::Failed(counterexample) = verdict else {
        panic!("{verdict:?}");
    };
    counterexample.script.unwrap().decode::<Script>().unwrap()
}

#[test]
fn side_function_that_does_not_return_fails_only_its_own_checks() {
    for bugs in [&[CountPanics], &[CountHangs]] {
        assert_eq!(judge(bugs, Role::Critical, keeps_numbers), Verdict::Passed);
        assert_eq!(judge(bugs, Role::Ordinary, keeps_numbers), Verdict::Passed);
        assert_ne!(
            judge(bugs, Role::NeedsCount, keeps_numbers),
            Verdict::Passed
        );
    }
}

#[test]
fn panic_on_a_refused_call_fails_only_ordinary_checks() {
    assert_eq!(
        judge(&[UnwrapsLookups], Role::Critical, keeps_numbers),
        Verdict::Passed
    );
    assert_ne!(
        judge(&[UnwrapsLookups], Role::Ordinary, keeps_numbers),
        Verdict::Passed
    );
}

#[test]
fn dropped_calls_hide_no_harm() {
    let table: [&[Bug]; 4] = [
        &[ChangesLarge, UnwrapsLookups, CountPanics],
        &[ChangesLarge, UnwrapsLookups, CountHangs],
        &[LosesLarge, UnwrapsLookups, CountPanics],
        &[LosesLarge, AssertsThatPutWorked],
    ];

    for bugs in table {
        let script = stored_script(judge(bugs, Role::Critical, keeps_numbers));

        assert_eq!(script[0], put(LARGE), "{bugs:?}");
    }
}

#[test]
fn violation_before_a_dropped_call_stands() {
    let needs_all_steps = |case: &Case<'_, Script>| {
        matches_reference(case)?;
        crate::ensure!(
            case.steps().count() == 4,
            Violation::new(2, "a count", "none")
        );
        Ok(())
    };
    let script = [put(LARGE), get(LARGE), put(1), count()];

    let verdict = judge(&[ChangesLarge, CountPanics], Role::Critical, |property| {
        property.every(crate::shrink::never([&script]), needs_all_steps)
    });

    assert_eq!(stored_script(verdict), script[..3]);
}

#[test]
fn check_that_judged_nothing_fails() {
    let verdict = judge(&[UnwrapsLookups], Role::Critical, |property| {
        property.every([vec![put(1), get(UNKNOWN)]], matches_reference)
    });

    assert!(matches!(verdict, Verdict::Failed(_)), "{verdict:?}");
}

#[test]
fn function_that_never_returns_costs_few_runs() {
    let script = [vec![count(); 1000], vec![get(1)]].concat();

    for (bugs, most_runs) in [(&[CountPanics], MANY_PANICS + 20), (&[CountHangs], 11)] {
        let verdict = judge(bugs, Role::Ordinary, |property| {
            let verdict = property.every(vec![script.clone(); 10], matches_reference);
            assert!(property.runs() <= most_runs);
            verdict
        });

        assert_eq!(verdict, Verdict::Passed);
    }
}

#[test]
fn systematic_search_goes_on_after_a_dropped_call() {
    let search = Search {
        prefixes: vec![vec![count(), get(1)]],
        depth: 2,
        scripts: 50,
    };
    let expand = |case: &Case<'_, Script>| {
        let moves = vec![vec![count(), put(LARGE)], vec![get(LARGE)]];
        State::new(case.steps().count(), moves)
    };

    let verdict = judge(&[LosesLarge, CountPanics], Role::Critical, |property| {
        property.explore(search, expand, matches_reference)
    });

    assert_eq!(stored_script(verdict), [put(LARGE), get(LARGE)]);
}

#[test]
fn race_is_judged_without_its_dropped_calls() {
    let script = |number| vec![count(), put(LARGE), race(number, Schedule::default())];

    let verdict = judge(
        &[ChangesLarge, CountPanics, UnwrapsLookups],
        Role::Critical,
        |property| property.races(vec![script(UNKNOWN), script(LARGE)], matches_reference),
    );

    assert_eq!(stored_script(verdict), script(LARGE)[1..]);
}

#[test]
fn replay_drops_the_same_calls_as_the_search() {
    let Verdict::Failed(found) = judge(&[CountPanics], Role::NeedsCount, keeps_numbers) else {
        panic!("the function's own check must fail");
    };
    let replay = |property: &mut Runner<'_>| {
        property.start_replay(found.script.clone().unwrap(), false);
        keeps_numbers(property)
    };

    assert_eq!(
        judge(&[CountPanics], Role::Ordinary, replay),
        Verdict::Passed
    );
    assert_ne!(
        judge(&[CountPanics], Role::NeedsCount, replay),
        Verdict::Passed
    );
}

#[test]
fn panic_of_a_model_is_inconclusive() {
    let assumes_a_value = |case: &Case<'_, Script>| {
        assert!(case.steps().all(|(_, _, it)| *it != Response::get(None)));
        Ok(())
    };

    let verdict = judge(&[LosesLarge], Role::Critical, |property| {
        property.every([vec![put(LARGE), get(LARGE)]], assumes_a_value)
    });

    assert!(matches!(verdict, Verdict::Inconclusive(_)), "{verdict:?}");
}

fn keeps_numbers_at_corners(property: &mut Runner<'_>) -> Verdict {
    property.corners(keeps_numbers)
}

#[test]
fn side_function_that_fails_at_a_corner_costs_points_without_a_cap() {
    for bugs in [&[CountPanics], &[CountHangs]] {
        let verdict = |role| judge(bugs, role, keeps_numbers_at_corners);

        assert_eq!(verdict(Role::Critical), Verdict::Passed);
        assert_ne!(verdict(Role::Ordinary), Verdict::Passed);
    }
}

#[test]
fn panic_at_a_corner_hides_no_broken_invariant() {
    let verdict = |bugs| judge(bugs, Role::Critical, keeps_numbers_at_corners);

    assert_eq!(verdict(&[UnwrapsLookups]), Verdict::Passed);
    assert_ne!(verdict(&[UnwrapsLookups, ChangesLarge]), Verdict::Passed);
}
