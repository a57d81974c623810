//! Drops the start of a long run from its diagram.

use std::collections::HashSet;

use super::{Event, SpaceTime, Step};

/// The most steps and events, counted together, that a diagram shows. A longer diagram loses its
/// start.
pub(super) const MAX_ITEMS: usize = 300;

/// Keeps the last [`MAX_ITEMS`] steps and events, and the earlier events that are still in effect.
pub(super) fn truncate(diagram: &mut SpaceTime) {
    let items: usize = diagram.steps.iter().map(|step| 1 + step.events.len()).sum();
    let surplus = items.saturating_sub(MAX_ITEMS);

    let omitted = remove_first_items(&mut diagram.steps, surplus);
    diagram.truncated = surplus > 0;
    diagram.earlier = select_lasting(omitted, &diagram.steps);
}

/// Removes the first `count` items from `steps`, where each step and each event is one item, and
/// returns the removed events. A step is removed only after all its events.
fn remove_first_items(steps: &mut Vec<Step>, mut count: usize) -> Vec<Event> {
    let mut omitted = Vec::new();
    let mut removed_steps = 0;
    for step in steps.iter_mut() {
        if count <= step.events.len() {
            omitted.extend(step.events.drain(..count));
            break;
        }
        count -= 1 + step.events.len();
        omitted.append(&mut step.events);
        removed_steps += 1;
    }
    steps.drain(..removed_steps);
    omitted
}

/// Selects the events that still matter after the start of a diagram was cut off. `omitted` holds
/// the events that were cut off, and `kept` the remaining steps.
///
/// Returns, in order, the sending of each message that arrives or is lost in `kept`, each node's
/// last state and last crash or restart, and the last partition or healing of the network.
fn select_lasting(omitted: Vec<Event>, kept: &[Step]) -> Vec<Event> {
    let mut in_flight = HashSet::new();
    for event in kept.iter().flat_map(|step| &step.events) {
        if let Event::Deliver { id } | Event::Lose { id } = event {
            in_flight.insert(*id);
        }
    }

    // Going backwards, the first event of each kind is the one that is still in effect.
    let mut nodes_with_state = HashSet::new();
    let mut nodes_with_status = HashSet::new();
    let mut has_network_event = false;
    let mut lasting = Vec::new();
    for event in omitted.into_iter().rev() {
        let is_lasting = match &event {
            Event::Send { id, .. } => in_flight.contains(id),
            Event::State { node, .. } => nodes_with_state.insert(*node),
            Event::Crash { node } | Event::Restart { node } => nodes_with_status.insert(*node),
            Event::Partition { .. } | Event::Heal if !has_network_event => {
                has_network_event = true;
                true
            }
            _ => false,
        };
        if is_lasting {
            lasting.push(event);
        }
    }
    lasting.reverse();
    lasting
}
