//! Checks that merging obeys its laws and that replicas converge.
//!
//! Each check appends the same steps to every generated script: it merges copies of the states in
//! different orders, then reads the results, which must be equal.

use std::ops::Range;

use proptest::strategy::Strategy;
use runner::Protocol;

use super::{COPIES, Replicas, Slot};
use crate::property::{Case, PropertyRunner, Verdict, Violation, with_suffix};

/// An operation on slots, the numbered places that hold replicas or copies of their states.
#[derive(Debug, Clone, Copy)]
enum Move {
    /// Copies the state in the first slot into the second slot.
    Save(Slot, Slot),
    /// Merges the state in the second slot into the first slot.
    Merge(Slot, Slot),
}
use Move::{Merge, Save};

// The slots in which a law builds its two results, and a state on the way to one of them.
const ONE: Slot = COPIES;
const OTHER: Slot = COPIES + 1;
const INTERMEDIATE: Slot = COPIES + 2;

/// A law of merging: operations on the states a, b and c (in slots 0 to 2), after which two slots
/// must hold equal states.
struct Law {
    rule: &'static str,
    moves: &'static [Move],
    equal_slots: [Slot; 2],
}

const LAWS: &[Law] = &[
    Law {
        rule: "Merging is commutative: merging b into a gives the same state as merging a into b.",
        moves: &[Save(0, ONE), Merge(ONE, 1), Save(1, OTHER), Merge(OTHER, 0)],
        equal_slots: [ONE, OTHER],
    },
    Law {
        rule: "The order of delivery does not matter: merging b and then c equals merging c and then b.",
        moves: &[
            Save(0, ONE),
            Merge(ONE, 1),
            Merge(ONE, 2),
            Save(0, OTHER),
            Merge(OTHER, 2),
            Merge(OTHER, 1),
        ],
        equal_slots: [ONE, OTHER],
    },
    Law {
        rule: "Merging is associative: merge(merge(a, b), c) equals merge(a, merge(b, c)).",
        moves: &[
            Save(0, ONE),
            Merge(ONE, 1),
            Merge(ONE, 2),
            Save(1, INTERMEDIATE),
            Merge(INTERMEDIATE, 2),
            Save(0, OTHER),
            Merge(OTHER, INTERMEDIATE),
        ],
        equal_slots: [ONE, OTHER],
    },
    Law {
        rule: "Merging is idempotent: merging a state with itself changes nothing.",
        moves: &[Save(0, ONE), Merge(ONE, 0)],
        equal_slots: [0, ONE],
    },
    Law {
        rule: "A state that is delivered twice changes nothing the second time.",
        moves: &[
            Save(0, ONE),
            Merge(ONE, 1),
            Save(ONE, OTHER),
            Merge(OTHER, 1),
        ],
        equal_slots: [ONE, OTHER],
    },
    Law {
        rule: "Merging an old state into a state that already includes it changes nothing.",
        moves: &[
            Save(0, ONE),
            Merge(ONE, 1),
            Save(ONE, OTHER),
            Merge(OTHER, 0),
        ],
        equal_slots: [ONE, OTHER],
    },
];

/// Checks that merging is commutative, associative and idempotent. `growth` generates the steps
/// that build the states of replicas 0 to 2, to which the laws are applied. Each law is checked on
/// the configured number of scripts.
pub fn laws<L: Protocol>(
    runner: &mut PropertyRunner<'_, L>,
    replicas: &Replicas<L>,
    growth: impl Strategy<Value = Vec<L::Step>>,
) -> Verdict {
    for law in LAWS {
        let verdict = check_equal(
            runner,
            replicas,
            &growth,
            law.moves,
            &law.equal_slots,
            law.rule,
        );
        if verdict != Verdict::Passed {
            return verdict;
        }
    }
    Verdict::Passed
}

/// Checks that replicas that received the same writes are equal, in any delivery order. Runs with
/// 2, 3 and 6 replicas. `growth(count)` generates writes and merges on the replicas `0..count`.
pub fn converges<L: Protocol, S: Strategy<Value = Vec<L::Step>>>(
    runner: &mut PropertyRunner<'_, L>,
    replicas: &Replicas<L>,
    growth: impl Fn(Slot) -> S,
) -> Verdict {
    let rule = "Replicas that have received the same writes give the same answers.";
    for count in [2, 3, 6] {
        let slots: Vec<Slot> = (0..count).collect();
        let moves = deliveries(count);
        let verdict = check_equal(runner, replicas, growth(count), &moves, &slots, rule);
        if verdict != Verdict::Passed {
            return verdict;
        }
    }
    Verdict::Passed
}

/// Returns the copies and merges that deliver the state of each of `count` replicas to every other
/// replica, in a different order for each receiver.
fn deliveries(count: Slot) -> Vec<Move> {
    // All states are sent before any is received.
    let mut moves: Vec<Move> = (0..count).map(|from| Save(from, COPIES + from)).collect();

    for into in 0..count {
        // Even replicas go upwards from their own number, and odd ones downwards.
        for turn in 0..count {
            let distance = if into % 2 == 0 {
                turn
            } else {
                count - 1 - turn
            };
            let from = (into + distance) % count;
            if from != into {
                moves.push(Merge(into, COPIES + from));
            }
        }
    }
    moves
}

/// Checks that all `slots` hold equal states at the end of each script. A slot is a numbered place
/// for a replica or for a copy of its state.
///
/// Each script consists of random steps from `growth`, followed by the copies and merges in
/// `moves`. `replicas` builds the exercise's own steps for copying, merging and reading (`look`). A
/// violation quotes `rule`.
fn check_equal<L: Protocol>(
    runner: &mut PropertyRunner<'_, L>,
    replicas: &Replicas<L>,
    growth: impl Strategy<Value = Vec<L::Step>>,
    moves: &[Move],
    slots: &[Slot],
    rule: &str,
) -> Verdict {
    // Every script ends with this suffix: the moves, then a read of each slot.
    let mut suffix: Vec<L::Step> = Vec::new();
    for step in moves {
        suffix.push(match *step {
            Save(from, to) => (replicas.copy)(from, to),
            Merge(into, from) => (replicas.merge)(into, from),
        });
    }

    // Reading a slot may take several steps. Remember their range within the suffix.
    let mut reads = Vec::new();
    for slot in slots {
        let start = suffix.len();
        suffix.extend((replicas.look)(*slot));
        reads.push(start..suffix.len());
    }

    runner.forall(with_suffix(growth, &suffix), |case| {
        compare_reads(case, &suffix, &reads, rule)
            .map_err(|violation| replicas.illustrate(case, violation))
    })
}

/// Checks that reading each slot (a replica or a copy of its state) gave the same responses as
/// reading the first slot.
///
/// `case` is a script with the submission's responses. The script ends with `suffix`, apart from
/// dropped calls. For each slot, `reads` has the range of steps within `suffix` which read the slot.
/// A violation quotes `rule`.
fn compare_reads<L: Protocol>(
    case: &Case<'_, L>,
    suffix: &[L::Step],
    reads: &[Range<usize>],
    rule: &str,
) -> Result<(), Violation> {
    // Find the index and the response of each step of the suffix that has run.
    let mut results = vec![None; suffix.len()];
    let mut steps = case.steps().rev().peekable();
    for (offset, wanted) in suffix.iter().enumerate().rev() {
        results[offset] = steps.next_if(|(_, step, _)| *step == wanted);
    }

    for read in reads {
        for (offset, first_offset) in read.clone().zip(reads[0].clone()) {
            let (Some((step, _, response)), Some((_, _, first_response))) =
                (results[offset], results[first_offset])
            else {
                continue;
            };
            if response != first_response {
                let expected = format!(
                    "{}, as on the replica that was read first",
                    L::show(first_response)
                );
                return Err(Violation::new(step, expected, L::show(response)).rule(rule));
            }
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn every_state_reaches_every_replica_once() {
        for count in [2, 3, 6] {
            let mut pairs = BTreeSet::new();
            for step in deliveries(count) {
                if let Merge(into, from) = step {
                    assert!(
                        pairs.insert((into, from - COPIES)),
                        "{into} hears twice of {from}"
                    );
                }
            }
            assert_eq!(pairs.len(), usize::from(count) * usize::from(count - 1));
        }
    }
}
