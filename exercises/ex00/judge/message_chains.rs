//! Checks of `happened_before` and `is_concurrent_with` on generated histories of messages.

use ex00_protocol::{Order, Response, Script, Slot, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use proptest::{collection::vec, option, prelude::*, sample::Index};

use crate::judge::CASES;
use crate::judge::histories::{FIRST_TIMESTAMP, MAX_PROCESSES, PLAIN_NAMES, query_all_pairs};
use crate::judge::model::Model;

/// R8: between two clocks, `happened_before` is true exactly when a chain of events and messages
/// joins them.
pub fn happened_before_follows_the_causal_history(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(CASES)
        .forall(histories_with(happened_before), predicates_are_exact)
}

/// R8: `is_concurrent_with` is true exactly when no chain of events and messages joins the two
/// clocks, in either direction.
pub fn is_concurrent_with_follows_the_causal_history(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(CASES)
        .forall(histories_with(is_concurrent_with), predicates_are_exact)
}

/// One event of a history.
#[derive(Debug)]
struct Event {
    /// The slot of the clock of the process that has the event.
    process: Slot,
    /// Chooses the earlier timestamp that the process receives, or is `None` for a local event.
    message: Option<Index>,
}

/// Returns the name of a process.
///
/// The critical checks use the same names before their bursts. In a submission whose clocks share
/// one table of names, a new name would come after thousands of others and make each clock large.
fn name_of(process: Slot) -> String {
    PLAIN_NAMES[usize::from(process)].to_owned()
}

/// Generates an event of one of the first `processes` processes.
fn any_event(processes: Slot) -> impl Strategy<Value = Event> {
    (0..processes, option::of(any::<Index>())).prop_map(|(process, message)| Event { process, message })
}

/// Generates histories of several processes, which end with `query` on each pair of timestamps.
fn histories_with(query: fn(Slot, Slot) -> Step) -> impl Strategy<Value = Vec<Step>> {
    let process_count = 2..=MAX_PROCESSES;
    let events = process_count.prop_flat_map(|count| vec(any_event(count), 2..16));

    events.prop_map(move |events| history_script(&events, query))
}

/// Returns the steps of `events`. After each event, the clock of its process is cloned to a new
/// timestamp. The script ends with `query` on each pair of timestamps.
fn history_script(events: &[Event], query: fn(Slot, Slot) -> Step) -> Vec<Step> {
    let mut script = Vec::new();
    let mut timestamps = Vec::new();

    for (timestamp, event) in (FIRST_TIMESTAMP..).zip(events) {
        let name = name_of(event.process);
        let step = match event.message {
            Some(choice) if !timestamps.is_empty() => merge(event.process, *choice.get(&timestamps), name),
            _ => tick(event.process, name),
        };

        script.push(step);
        script.push(clone_to(event.process, timestamp));
        timestamps.push(timestamp);
    }

    script.extend(query_all_pairs(&timestamps, query));
    script
}

/// Returns whether a step can be part of a history: a process counts only its own events, and a
/// clone goes from a process to a timestamp. Shrinking can produce other steps.
fn fits_a_history(step: &Step) -> bool {
    match step {
        Step::tick { clock, node } | Step::merge { clock, node, .. } => {
            let is_process = *clock < MAX_PROCESSES;
            is_process && *node == name_of(*clock)
        }
        Step::clone_to { clock, copy } => *clock < FIRST_TIMESTAMP && *copy >= FIRST_TIMESTAMP,
        _ => true,
    }
}

/// Requires each answer of `happened_before` and `is_concurrent_with` to agree with the true order.
/// A script that is not a history passes.
fn predicates_are_exact(case: &Case<'_, Script>) -> Result<(), Violation> {
    let is_history = case.steps().all(|(_, step, _)| fits_a_history(step));
    if !is_history {
        return Ok(());
    }

    let mut model = Model::default();
    for (at, step, response) in case.steps() {
        model.record(step, response);

        let expected = match step {
            Step::happened_before { clock, other } => model.clock_order(*clock, *other) == Order::Before,
            Step::is_concurrent_with { clock, other } => model.clock_order(*clock, *other) == Order::Concurrent,
            _ => continue,
        };
        if let Response::happened_before(actual) | Response::is_concurrent_with(actual) = response {
            ensure!(*actual == expected, Violation::wrong_value(at, expected, *actual));
        }
    }
    Ok(())
}
