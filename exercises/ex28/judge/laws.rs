//! Laws over random states: ways to merge of which it is known what they break.
//!
//! A broken law shows in a third of all cases or more, so that 200 cases miss it less often than a machine breaks.

use ex28_protocol::{Fusion, Law, Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation};

/// Enough cases to find whatever is broken.
const CASES: u32 = 200;

/// R1: the difficulties and the strategies that the statement asks for are named.
pub fn difficulties_have_names(property: &mut PropertyRunner<Script>) -> Verdict {
    property.once(vec![words()], |case| {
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
                    return Err(Violation::at(
                        at,
                        format!("none of the {name} contains \"{word}\" (in whatever case)"),
                    ));
                }
            }
        }
        Ok(())
    })
}

fn told(case: &Case<'_, Script>, law: impl Fn(&[Law], &[Law]) -> Option<String>) -> Result<(), Violation> {
    for (at, step, seen) in case.steps() {
        let (Step::laws { fusion, bound, cases }, Response::laws((found, _))) = (step, seen) else {
            continue;
        };
        // With few cases or numbers, a broken law need not show.
        if *bound >= 100
            && *cases >= CASES
            && let Some(text) = law(found, fusion.breaks())
        {
            return Err(Violation::at(at, text));
        }
    }
    Ok(())
}

fn scripts(wanted: impl Fn(&Fusion) -> bool) -> Vec<Vec<Step>> {
    let fusions = Fusion::ALL.into_iter().filter(wanted);
    fusions.map(|fusion| vec![laws(fusion, 1000, CASES)]).collect()
}

fn extra(found: &[Law], broken: &[Law]) -> Option<String> {
    let extra = found.iter().find(|law| !broken.contains(law))?;
    Some(format!("{extra:?} is said to be broken, and it holds"))
}

fn missing(found: &[Law], broken: &[Law]) -> Option<String> {
    let missing = broken.iter().find(|law| !found.contains(law))?;
    Some(format!("{missing:?} is broken, and not found in {CASES} cases"))
}

/// The verdict on what is said to be broken, if anything ever is: a difference breaks every law, almost always.
fn unless_none_is_found(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    let finds_one = |seen: &Response| matches!(seen, Response::laws((found, _)) if !found.is_empty());
    let script = [laws(Fusion::Difference, 1000, CASES)];
    let text =
        "this breaks all laws, and none is found: where no broken law is ever found, nothing can be said wrongly";
    property.require_progress(verdict, &script, text, finds_one)
}

/// R4: `broken_laws` names no law that holds: none for counters, and for a bad way to merge only what it breaks.
pub fn good_merges_break_no_law(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut all = scripts(|_| true);
    all.push(vec![laws_of_counters(CASES)]);
    let verdict = property.every(all, |case| {
        for (at, _, seen) in case.steps() {
            if let Response::laws_of_counters(found) = seen
                && !found.is_empty()
            {
                return Err(Violation::at(at, format!("counters are said to break {found:?}")));
            }
        }
        told(case, extra)
    });
    unless_none_is_found(property, verdict)
}

/// R4: `broken_laws` finds each law that a way to merge breaks.
pub fn each_broken_law_is_found(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(scripts(|fusion| *fusion != Fusion::Noted), |case| told(case, missing))
}

/// R4: `broken_laws` compares whole states: merged numbers that are equal may have notes that differ.
pub fn whole_states_are_compared(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(scripts(|fusion| *fusion == Fusion::Noted), |case| told(case, missing))
}

/// R4: `broken_laws` names a law once, however many cases break it.
pub fn a_law_is_named_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = property.every(scripts(|fusion| !fusion.breaks().is_empty()), |case| {
        for (at, _, seen) in case.steps() {
            if let Response::laws((found, true)) = seen {
                return Err(Violation::at(
                    at,
                    format!("{found:?} are broken, and some of them came twice"),
                ));
            }
        }
        Ok(())
    });
    unless_none_is_found(property, verdict)
}
