//! Judges the reads of registers, maps and sets by the writes that each replica has observed.

use ex03_protocol::{Response, Step};
use judge::Violation;
use judge::replicas::traffic::plays_by_the_rules;
use judge::replicas::{Presence, Writes};

use crate::judge::Case;

/// The key under which the model of a map holds the value of a register.
const REGISTER_KEY: &str = "";

/// Returns whether a script writes only to replicas, and copies states only into messages.
/// The statement promises nothing for other scripts.
pub fn keeps_replicas_and_messages_apart(case: &Case<'_>) -> bool {
    // The slot that a step changes, and whether the step is a copy.
    let changed_slot = |step: &Step| match *step {
        Step::register_set { slot, .. }
        | Step::set_insert { slot, .. }
        | Step::set_remove { slot, .. }
        | Step::map_insert { slot, .. }
        | Step::map_remove { slot, .. } => Some((slot, false)),
        Step::register_copy { copy, .. } | Step::set_copy { copy, .. } | Step::map_copy { copy, .. } => {
            Some((copy, true))
        }
        _ => None,
    };
    plays_by_the_rules(changed_slot, case.steps().map(|(_, step, _)| step))
}

/// Checks that one order of the writes, consistent with causality, explains all reads of registers
/// or of maps.
pub fn one_order_explains_all_reads(case: &Case<'_>) -> Result<(), Violation> {
    if !keeps_replicas_and_messages_apart(case) {
        return Ok(());
    }

    let mut writes = Writes::default();
    for (at, step, response) in case.steps() {
        // After two writes of one value, a read no longer shows which write has won.
        let mut is_distinct = true;

        match (step, response) {
            (Step::register_set { slot, value }, _) => is_distinct = writes.value(at, *slot, REGISTER_KEY, *value),
            (Step::map_insert { slot, key, value }, _) => is_distinct = writes.value(at, *slot, key, *value),
            (Step::map_remove { slot, key }, _) => {
                writes.removal(at, *slot, key);
            }
            (Step::register_merge { slot, other } | Step::map_merge { slot, other }, _) => writes.merge(*slot, *other),
            (Step::register_copy { slot, copy } | Step::map_copy { slot, copy }, _) => writes.copy(*slot, *copy),
            (Step::register_get { slot }, Response::register_get(value)) => {
                writes.read(at, *slot, REGISTER_KEY, *value)?;
            }
            (Step::map_get { slot, key }, Response::map_get(value)) => writes.read(at, *slot, key, *value)?,
            _ => {}
        }

        if !is_distinct {
            break;
        }
    }
    Ok(())
}

/// Checks that each query of a set shows exactly the observed insertions that no observed removal
/// has deleted.
pub fn sets_show_unremoved_insertions(case: &Case<'_>) -> Result<(), Violation> {
    if !keeps_replicas_and_messages_apart(case) {
        return Ok(());
    }

    let mut sets = Presence::default();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::set_insert { slot, value }, _) => sets.insert(at, *slot, value),
            (Step::set_remove { slot, value }, _) => {
                sets.remove(at, *slot, value);
            }
            (Step::set_merge { slot, other }, _) => sets.merge(*slot, *other),
            (Step::set_copy { slot, copy }, _) => sets.copy(*slot, *copy),
            (Step::set_contains { slot, value }, Response::set_contains(answer)) => {
                sets.contains(at, *slot, value, *answer)?;
            }
            (Step::set_values { slot }, Response::set_values(values)) => {
                sets.all(at, *slot, values, |expected| values.iter().eq(expected.iter()))?;
            }
            (Step::set_len { slot }, Response::set_len(len)) => {
                sets.all(at, *slot, len, |expected| *len == expected.len() as u64)?;
            }
            (Step::set_is_empty { slot }, Response::set_is_empty(is_empty)) => {
                sets.all(at, *slot, is_empty, |expected| *is_empty == expected.is_empty())?;
            }
            _ => {}
        }
    }
    Ok(())
}
