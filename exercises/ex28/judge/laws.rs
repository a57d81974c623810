//! Checks of `broken_laws`, on merges whose violations are known.

use std::collections::BTreeSet;

use ex28_protocol::{Law, Merge, Response, Script, Step, steps::*};
use judge::{Progress, PropertyRunner, Verdict, Violation, ensure, shrink};

/// The number of cases in which the statement requires a frequent violation to be found.
const CASES: u32 = 200;
/// The number of cases for a violation that may occur in only two cases out of nine.
const MORE_CASES: u32 = 256;
/// A number of cases that is enough to provoke a false alarm.
const FEW_CASES: u32 = 20;

const ALL_LAWS: [Law; 4] = [Law::Commutativity, Law::Associativity, Law::Idempotence, Law::Inflation];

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

/// Returns the laws that a merge breaks often.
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
        Merge::Difference => &ALL_LAWS,
        Merge::Zero => &[Idempotence],
        Merge::RockPaperScissors => &[Associativity],
        Merge::GrowsForRemainder(_) => &[Idempotence, Inflation],
    }
}

/// A demand on the laws that `broken_laws` reports.
#[derive(Clone, Copy)]
enum Demand {
    EveryBrokenLaw,
    OnlyBrokenLaws,
    NoLawTwice,
}

impl Demand {
    /// Returns whether the sorted `reported` laws meet the demand, given the `broken` laws.
    fn is_met(self, reported: &[Law], broken: &[Law]) -> bool {
        match self {
            Self::EveryBrokenLaw => broken.iter().all(|law| reported.contains(law)),
            Self::OnlyBrokenLaws => reported.iter().all(|law| broken.contains(law)),
            Self::NoLawTwice => reported.windows(2).all(|pair| pair[0] != pair[1]),
        }
    }
}

/// Runs `broken_laws` with `cases` cases on each of the merges `kinds`, and enforces `demand`.
fn check(property: &mut PropertyRunner<Script>, kinds: &[Merge], cases: u32, demand: Demand) -> Verdict {
    let scripts = shrink::never(kinds.iter().map(|kind| [laws(*kind, cases)]));

    property.every(scripts, |case| {
        for (at, step, response) in case.steps() {
            if let (Step::laws { kind, .. }, Response::laws(reported)) = (step, response) {
                let broken = if cases == 0 { &[] } else { broken_by(*kind) };
                ensure!(
                    demand.is_met(reported, broken),
                    Violation::wrong_value(at, broken, reported)
                );
            }
        }
        Ok(())
    })
}

/// Turns a passing `verdict` into a failure if no law is reported for a merge that breaks all four.
fn require_some_law(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    let progress = Progress::checked_by(&[laws(Merge::Difference, CASES)], |case| {
        for (at, _, response) in case.steps() {
            if let Response::laws(reported) = response {
                let violation = Violation::wrong_value(at, ALL_LAWS, reported);
                ensure!(
                    !reported.is_empty(),
                    violation.rule("`broken_laws` reports the violated laws.")
                );
            }
        }
        Ok(())
    });
    property.require_progress(verdict, progress)
}

/// R9: `broken_laws` reports no law that holds.
pub fn broken_laws_reports_no_law_that_holds(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut kinds = vec![Merge::Maximum, Merge::Union, Merge::Noted, Merge::RockPaperScissors];
    kinds.extend(FAULTY);

    let verdict = check(property, &kinds, CASES / 2, Demand::OnlyBrokenLaws);
    require_some_law(property, verdict)
}

/// R9: `broken_laws` reports every law that fails in many of the cases.
pub fn broken_laws_reports_every_violated_law(property: &mut PropertyRunner<Script>) -> Verdict {
    // Rock, paper, scissors breaks associativity only with three distinct states.
    let mut rarely_faulty = vec![Merge::Noted, Merge::RockPaperScissors];
    // A state breaks idempotence for only one remainder, so one case cannot expose all three merges.
    rarely_faulty.extend([0, 1, 2].map(Merge::GrowsForRemainder));

    let verdict = check(property, &FAULTY, CASES, Demand::EveryBrokenLaw)
        .and_then(|| check(property, &rarely_faulty, MORE_CASES, Demand::EveryBrokenLaw));

    let omits_a_law = |response: &Response| match response {
        Response::laws(reported) => BTreeSet::from_iter(reported).len() < ALL_LAWS.len(),
        _ => false,
    };
    let script = [laws(Merge::Maximum, FEW_CASES)];
    let progress = Progress::new(&script, "all four laws are reported for a correct merge", omits_a_law);
    property.require_progress(verdict, progress)
}

/// R9: `broken_laws` compares whole states with `==`.
pub fn broken_laws_compares_whole_states(property: &mut PropertyRunner<Script>) -> Verdict {
    check(property, &[Merge::Noted], CASES, Demand::EveryBrokenLaw)
        .and_then(|| check(property, &[Merge::IgnoredNote], FEW_CASES, Demand::OnlyBrokenLaws))
}

/// R9: `broken_laws` reports a law once, however many cases break it, and none for a correct merge.
pub fn broken_laws_reports_each_law_once(property: &mut PropertyRunner<Script>) -> Verdict {
    // The correct merge is there so that a constant list does not pass.
    let verdict = check(property, &[Merge::Difference, Merge::Step], CASES, Demand::NoLawTwice)
        .and_then(|| check(property, &[Merge::Maximum], FEW_CASES, Demand::OnlyBrokenLaws));
    require_some_law(property, verdict)
}

/// R9: `broken_laws` draws three states `cases` times and checks the laws on them.
pub fn broken_laws_runs_the_requested_number_of_cases(property: &mut PropertyRunner<Script>) -> Verdict {
    // A sum breaks its laws in every case, so no case shows nothing and one case shows everything.
    check(property, &[Merge::Sum], 0, Demand::OnlyBrokenLaws)
        .and_then(|| check(property, &[Merge::Sum], 1, Demand::EveryBrokenLaw))
        .and_then(|| check_states_drawn(property))
}

/// Helper: requires three states for each case, with more cases than proptest runs by default.
fn check_states_drawn(property: &mut PropertyRunner<Script>) -> Verdict {
    const MANY_CASES: u32 = 1100;
    const MIN_STATES: u32 = 3 * MANY_CASES;

    property.every(shrink::never([[states_drawn(MANY_CASES)]]), |case| {
        for (at, _, response) in case.steps() {
            if let Response::states_drawn(drawn) = response {
                ensure!(
                    *drawn >= MIN_STATES,
                    Violation::new(at, format!("at least {MIN_STATES} states drawn"), drawn)
                );
            }
        }
        Ok(())
    })
}
