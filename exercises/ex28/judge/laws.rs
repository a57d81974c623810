//! `broken_laws`, run on merges whose violations are known.

use ex28_protocol::{Law, Merge, Response, Script, Step, steps::*};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, shrink};
use std::collections::BTreeSet;

/// The number of cases in which the statement requires a frequent violation to be found.
const CASES: u32 = 200;

/// R1: `challenges` and `strategies` contain the terms that the statement lists.
pub fn challenges_and_strategies_contain_the_listed_terms(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every([vec![words()]], |case| {
        for (at, _, seen) in case.steps() {
            let Response::words((challenges, strategies)) = seen else {
                continue;
            };
            let wanted = [
                (
                    challenges,
                    "challenges",
                    ["non-determinism", "race conditions", "partial failures", "time"].as_slice(),
                ),
                (
                    strategies,
                    "strategies",
                    ["simulation", "property", "fault injection", "testcontainers"].as_slice(),
                ),
            ];
            for (found, name, words) in wanted {
                let lacks = |word: &&&str| !found.iter().any(|text| text.contains(**word));
                if let Some(word) = words.iter().find(lacks) {
                    return Err(Violation::new(
                        at,
                        format!("one of the {name} contains {word:?}, ignoring case"),
                        format!("{found:?}"),
                    ));
                }
            }
        }
        Ok(())
    })
}

/// Merges that break each of their broken laws in over a third of the cases.
const FAULTY: [Merge; 7] = [
    Merge::Sum,
    Merge::KeepOwn,
    Merge::TakeOther,
    Merge::Average,
    Merge::Difference,
    Merge::Step,
    Merge::Zero,
];

fn broken_by(kind: Merge) -> &'static [Law] {
    use Law::{Associativity, Commutativity, Idempotence, Inflation};
    match kind {
        Merge::Maximum | Merge::Union | Merge::IgnoredNote => &[],
        Merge::Sum => &[Idempotence, Inflation],
        Merge::KeepOwn | Merge::Noted => &[Commutativity],
        // These two break only the first and only the second equation of inflation.
        Merge::TakeOther => &[Commutativity, Inflation],
        Merge::Step => &[Commutativity, Associativity, Inflation],
        Merge::Average => &[Associativity, Inflation],
        Merge::Difference => &[Commutativity, Associativity, Idempotence, Inflation],
        Merge::Zero => &[Idempotence],
        Merge::RockPaperScissors => &[Associativity],
    }
}

/// Checks `accepts(found, broken)` for each merge. Shrinking is off because it would lower `cases`.
fn check(
    property: &mut PropertyRunner<Script>,
    kinds: &[Merge],
    cases: u32,
    accepts: fn(&[Law], &[Law]) -> bool,
) -> Verdict {
    kinds.iter().fold(Verdict::Passed, |verdict, kind| {
        let broken = if cases == 0 { &[] } else { broken_by(*kind) };
        verdict.and_then(|| {
            property.every(shrink::never([[laws(*kind, cases)]]), |case| {
                match case.steps().next() {
                    Some((at, _, Response::laws(found))) if !accepts(found, broken) => {
                        Err(Violation::wrong_value(at, broken, found))
                    }
                    _ => Ok(()),
                }
            })
        })
    })
}

fn finds_all(found: &[Law], broken: &[Law]) -> bool {
    broken.iter().all(|law| found.contains(law))
}

fn finds_no_other(found: &[Law], broken: &[Law]) -> bool {
    found.iter().all(|law| broken.contains(law))
}

/// Returns the requirement that some law is reported for a merge that breaks all four.
fn reports_some_law() -> Progress<'static, Script> {
    Progress::checked_by(&[laws(Merge::Difference, CASES)], |case| match case.steps().next() {
        Some((at, _, Response::laws(found))) if found.is_empty() => {
            Err(Violation::wrong_value(at, broken_by(Merge::Difference), found)
                .rule("`broken_laws` reports the violated laws."))
        }
        _ => Ok(()),
    })
}

/// R4: `broken_laws` reports no law that holds.
pub fn broken_laws_reports_no_law_that_holds(property: &mut PropertyRunner<Script>) -> Verdict {
    let kinds = [
        &[Merge::Maximum, Merge::Union, Merge::Noted, Merge::RockPaperScissors],
        &FAULTY[..],
    ]
    .concat();
    let verdict = check(property, &kinds, CASES / 2, finds_no_other)
        .and_then(|| property.every(shrink::never([[laws_of_counters(CASES / 2)]]), judge::matches_reference));
    property.require_progress(verdict, reports_some_law())
}

/// R4: `broken_laws` reports every law that fails in many of the cases, but does not report all
/// laws for every merge.
pub fn broken_laws_reports_every_violated_law(property: &mut PropertyRunner<Script>) -> Verdict {
    // Rock, paper, scissors breaks associativity only with three distinct states.
    let verdict = check(property, &FAULTY, CASES, finds_all)
        .and_then(|| check(property, &[Merge::Noted, Merge::RockPaperScissors], 256, finds_all));
    let text = "all four laws are reported for a correct merge";
    let progress = Progress::new(
        &[laws(Merge::Maximum, 20)],
        text,
        |response| matches!(response, Response::laws(found) if BTreeSet::from_iter(found).len() < 4),
    );
    property.require_progress(verdict, progress)
}

/// R4: `broken_laws` compares whole states with `==`.
pub fn broken_laws_compares_whole_states(property: &mut PropertyRunner<Script>) -> Verdict {
    check(property, &[Merge::Noted], CASES, finds_all)
        .and_then(|| check(property, &[Merge::IgnoredNote], 20, finds_no_other))
}

/// R4: `broken_laws` reports a law once, however many cases break it, and none for a correct merge.
pub fn broken_laws_reports_each_law_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = check(property, &[Merge::Difference, Merge::Step], CASES, |found, _| {
        found.is_sorted_by(|a, b| a < b)
    });
    // A constant list must not pass.
    let verdict = verdict.and_then(|| check(property, &[Merge::Maximum], 20, finds_no_other));
    property.require_progress(verdict, reports_some_law())
}

/// R4: `broken_laws` draws three states `cases` times and checks the laws on them.
pub fn broken_laws_runs_the_requested_number_of_cases(property: &mut PropertyRunner<Script>) -> Verdict {
    let draws_enough = |case: &Case<'_, Script>| match case.steps().next() {
        Some((at, Step::states_drawn { cases }, Response::states_drawn(drawn))) if *drawn < 3 * cases => Err(
            Violation::new(at, format!("at least {} states drawn", 3 * cases), drawn),
        ),
        _ => Ok(()),
    };
    // A sum breaks its laws in every case.
    check(property, &[Merge::Sum], 0, finds_no_other)
        .and_then(|| check(property, &[Merge::Sum], 1, finds_all))
        .and_then(|| property.every(shrink::never([[states_drawn(1100)]]), draws_enough))
}
