//! The model of `MVReg`: a register shows the causally latest of the writes that it has received.

use std::collections::{BTreeMap, BTreeSet};

use ex17_protocol::{Response, Script, Slot, Step, counts_of, written_value};
use judge::{Case, Violation, ensure};

/// The clock of a write, which identifies the write: the count of each actor.
pub type Clock = BTreeMap<u64, u64>;

/// Checks that each read returns the causally latest writes that the register has received. Skips a
/// script whose clocks no real history produces, as happens during shrinking.
pub fn shows_the_latest_writes(case: &Case<'_, Script>) -> Result<(), Violation> {
    if !is_history(&all_writes(case)) {
        return Ok(());
    }

    let mut received = BTreeMap::<Slot, BTreeSet<Clock>>::new();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::mvreg_set { slot, counts }, _) => {
                let write = counts_of(counts);
                let known = received.entry(*slot).or_default();

                // Only shrinking makes a `set` with an outdated clock, whose effect is free.
                if known.iter().any(|clock| has_observed(clock, &write)) {
                    return Ok(());
                }
                known.insert(write);
            }
            (Step::mvreg_merge { slot, other }, _) => {
                let incoming = received.entry(*other).or_default().clone();
                received.entry(*slot).or_default().extend(incoming);
            }
            (Step::mvreg_copy { slot, copy }, _) => {
                let writes = received.entry(*slot).or_default().clone();
                received.insert(*copy, writes);
            }
            (Step::mvreg_read { slot }, Response::mvreg_read(shown)) => {
                let expected = latest_values(received.entry(*slot).or_default());
                ensure!(expected == *shown, Violation::wrong_value(at, &expected, shown));
            }
            _ => {}
        }
    }
    Ok(())
}

/// Returns the clock of each write in the script.
fn all_writes(case: &Case<'_, Script>) -> BTreeSet<Clock> {
    let mut writes = BTreeSet::new();
    for (_, step, _) in case.steps() {
        if let Step::mvreg_set { counts, .. } = step {
            writes.insert(counts_of(counts));
        }
    }
    writes
}

/// Returns the sorted values of the `writes` that no other of the `writes` has observed.
fn latest_values(writes: &BTreeSet<Clock>) -> Vec<String> {
    let mut values = Vec::new();
    for write in writes {
        let is_replaced = writes.iter().any(|other| other != write && has_observed(other, write));
        if !is_replaced {
            values.push(written_value(&Vec::from_iter(write.clone())));
        }
    }
    values.sort();
    values
}

/// Returns whether `clock` has at least the count of `write` for every actor.
fn has_observed(clock: &Clock, write: &Clock) -> bool {
    write.iter().all(|(actor, count)| count_of(clock, *actor) >= *count)
}

fn count_of(clock: &Clock, actor: u64) -> u64 {
    clock.get(&actor).copied().unwrap_or(0)
}

/// Returns whether a real history can produce `writes`, which requires that each has an author.
fn is_history(writes: &BTreeSet<Clock>) -> bool {
    for write in writes {
        let has_author = write.keys().any(|actor| can_be_author(*actor, write, writes));
        if !has_author {
            return false;
        }
    }
    true
}

/// Returns whether `actor` can have made `write`. A clock that has reached the author's count has
/// observed the write, so each such clock among `writes` must include the write's whole past.
fn can_be_author(actor: u64, write: &Clock, writes: &BTreeSet<Clock>) -> bool {
    for other in writes {
        let has_reached_the_count = count_of(other, actor) >= count_of(write, actor);
        if has_reached_the_count && !has_observed(other, write) {
            return false;
        }
    }
    true
}
