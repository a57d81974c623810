//! Compares clocks with the causal order of generated message histories.

use std::collections::{BTreeMap, BTreeSet};

use ex00_protocol::{Response, Script, Slot, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, option, prelude::*, sample::Index};

use crate::judge::CASES;
use crate::judge::causality::NAMES;

/// Slot `STAMPS + e` holds the timestamp of event `e`, which is also its message. Slot `p` holds
/// the clock of process `p`.
const STAMPS: Slot = 100;

/// R8: between two clocks, `happened_before` is true exactly when a chain of events and messages
/// joins them.
pub fn happened_before_follows_the_causal_history(property: &mut PropertyRunner<Script>) -> Verdict {
    property.cases(CASES).forall(history(happened_before), reachability)
}

/// R8: `is_concurrent_with` is true exactly when no chain of events and messages joins the two
/// clocks, in either direction.
pub fn is_concurrent_with_follows_the_causal_history(property: &mut PropertyRunner<Script>) -> Verdict {
    property.cases(CASES).forall(history(is_concurrent_with), reachability)
}

/// Returns the name of a process. The names are those that the critical checks use before their
/// bursts: in a table of names that all clocks share, a new one would come after thousands.
fn name(process: Slot) -> String {
    let [plain, _] = NAMES;
    plain[usize::from(process) % plain.len()].to_owned()
}

/// Generates a history of two to eight processes, then runs `query` on each pair of timestamps. An
/// event is local, or receives the message of an earlier event.
fn history(query: fn(Slot, Slot) -> Step) -> impl Strategy<Value = Vec<Step>> {
    let events = (2..=8_u8).prop_flat_map(|processes| vec((0..processes, option::of(any::<Index>())), 2..16));
    events.prop_map(move |events| {
        let mut script = Vec::new();
        let mut stamps = Vec::new();
        for ((process, message), stamp) in events.into_iter().zip(STAMPS..) {
            script.push(match message {
                Some(message) if !stamps.is_empty() => merge(process, *message.get(&stamps), name(process)),
                _ => tick(process, name(process)),
            });
            script.push(clone_to(process, stamp));
            stamps.push(stamp);
        }
        script.extend(stamps.iter().flat_map(|a| stamps.iter().map(|b| query(*a, *b))));
        script
    })
}

/// The causal past of a clock, as the step indices of its events.
type Past = BTreeSet<usize>;

/// Returns whether a step fits a history: processes tick only themselves, and stamps never change.
fn fits_a_history(step: &Step) -> bool {
    match step {
        Step::tick { c, node } | Step::merge { c, node, .. } => usize::from(*c) < NAMES[0].len() && *node == name(*c),
        Step::clone_to { c, copy } => *c < STAMPS && STAMPS <= *copy,
        _ => true,
    }
}

/// Checks each query against the causal pasts of the two clocks.
fn reachability(case: &Case<'_, Script>) -> Result<(), Violation> {
    if !case.steps().all(|(_, step, _)| fits_a_history(step)) {
        return Ok(());
    }
    let mut pasts = BTreeMap::<Slot, Past>::new();
    let past = |pasts: &BTreeMap<Slot, Past>, slot: &Slot| pasts.get(slot).cloned().unwrap_or_default();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::tick { c, .. }, _) => {
                pasts.entry(*c).or_default().insert(at);
            }
            (Step::merge { c, other, .. }, _) => {
                let received = past(&pasts, other);
                pasts.entry(*c).or_default().extend(received.into_iter().chain([at]));
            }
            (Step::clone_to { c, copy }, _) => {
                let own = past(&pasts, c);
                pasts.insert(*copy, own);
            }
            (Step::happened_before { c, other }, Response::happened_before(answer)) => {
                let (earlier, later) = (past(&pasts, c), past(&pasts, other));
                let truth = earlier.is_subset(&later) && earlier != later;
                agree(at, *answer, truth)?;
            }
            (Step::is_concurrent_with { c, other }, Response::is_concurrent_with(answer)) => {
                let (left, right) = (past(&pasts, c), past(&pasts, other));
                let truth = !left.is_subset(&right) && !right.is_subset(&left);
                agree(at, *answer, truth)?;
            }
            _ => {}
        }
    }
    Ok(())
}

fn agree(at: usize, answer: bool, truth: bool) -> Result<(), Violation> {
    if answer == truth {
        return Ok(());
    }
    Err(Violation::wrong_value(at, truth, answer))
}
