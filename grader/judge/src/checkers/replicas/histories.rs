//! Histories of writes and merges that apply to several replicated types. The changed replica is
//! read after every operation, so that a later one cannot hide a wrong state.

use std::ops::Range;

use proptest::prelude::*;
use runner::Protocol;

use super::traffic::MESSAGES;
use super::{Replicas, Slot};
use crate::generators::swarm;
use crate::property::{Case, PropertyRunner, Verdict, Violation};

/// An operation of a replica.
#[derive(Debug, Clone, Copy)]
enum Op {
    /// Writes key 0 or 1.
    Write(Slot, usize),
    /// Removes key 0 or 1.
    Remove(Slot, usize),
    /// Merges the second slot into the first.
    Merge(Slot, Slot),
    /// Copies the first slot into the second.
    Save(Slot, Slot),
}
use Op::{Merge, Remove, Save, Write};

/// The slot of a delayed message.
pub const OLD: Slot = MESSAGES.start;

/// Two distinct keys. As elements of generic collections, they have the same hash.
pub const KEYS: [&str; 2] = ["x", "X"];

/// The number of random histories in a check.
const RANDOM_CASES: u32 = 16;

/// The replicas 1 to this number write concurrently in [`many_writers`].
const LAST_WRITER: Slot = 34;

/// Builds a step from a replica, a key index and a number that is unique within the script.
pub type Writer<L> = fn(Slot, usize, u32) -> <L as Protocol>::Step;

/// A property of a script and its responses.
pub type Property<L> = fn(&Case<'_, L>) -> Result<(), Violation>;

#[rustfmt::skip]
const FIXED: &[&[Op]] = &[
    // Repeated and outdated deliveries.
    &[Write(0, 0), Save(0, OLD), Merge(1, 0), Write(0, 0), Merge(1, 0), Merge(1, 0), Merge(1, OLD)],
    // Each replica overwrites the other, then both write concurrently.
    &[Write(1, 0), Write(1, 0), Merge(0, 1), Write(0, 0), Merge(1, 0), Write(0, 0), Write(1, 0),
      Save(0, OLD), Merge(0, 1), Merge(1, OLD)],
    // A write is concurrent with a removal.
    &[Write(0, 0), Merge(1, 0), Remove(1, 0), Write(0, 0), Save(0, OLD), Merge(0, 1), Merge(1, OLD)],
    // A removal overtakes the write on its way to other replicas, then the key is reused.
    &[Write(0, 0), Save(0, OLD), Merge(1, 0), Remove(1, 0), Merge(2, 1), Merge(3, 2), Merge(3, OLD),
      Merge(1, OLD), Merge(0, 3), Write(0, 0), Merge(1, 0), Remove(0, 0), Merge(0, 1), Merge(1, 0)],
    // Removed writes arrive again while concurrent ones keep the key present.
    &[Write(0, 0), Write(0, 0), Save(0, OLD), Remove(0, 0), Write(1, 0), Write(1, 0), Merge(0, 1),
      Merge(0, OLD), Remove(1, 0), Merge(0, 1)],
    // Each replica removes its own write and receives the other's.
    &[Write(0, 0), Write(1, 0), Save(0, OLD), Remove(0, 0), Merge(0, 1), Remove(1, 0), Merge(1, OLD),
      Merge(0, 1), Merge(1, 0)],
];

/// The histories of one exercise. They use the slots 0 to 34, those of `similar`, and [`MESSAGES`].
#[derive(Debug, Clone)]
pub struct Histories {
    /// Slots whose names differ little. The first two are paired, then the next two, and so on.
    pub similar: Range<Slot>,
}

impl Histories {
    /// Checks `predicate` on the fixed histories, then on long random ones.
    ///
    /// `replicas`, `write` and `remove` build the exercise's own steps for the operations of a
    /// history. The random histories run only if the fixed ones pass.
    pub fn check<L: Protocol>(
        &self,
        property: &mut PropertyRunner<'_, L>,
        replicas: Replicas<L>,
        [write, remove]: [Writer<L>; 2],
        predicate: Property<L>,
    ) -> Verdict {
        let steps = Steps::<L> {
            write,
            remove,
            copy: replicas.copy,
            merge: replicas.merge,
            look: replicas.look,
        };

        // Attach a diagram of the replicas to any violation.
        let predicate = illustrated(replicas, predicate);

        let fixed_scripts = fixed(self.similar.clone())
            .into_iter()
            .map(|history| steps.script(&history));
        property.every(fixed_scripts, &predicate).and_then(|| {
            let random_scripts = random().prop_map(|history| steps.script(&history));
            property
                .cases(RANDOM_CASES)
                .forall(random_scripts, &predicate)
        })
    }
}

/// The constructors of an exercise's steps.
struct Steps<L: Protocol> {
    write: Writer<L>,
    remove: Writer<L>,
    copy: fn(Slot, Slot) -> L::Step,
    merge: fn(Slot, Slot) -> L::Step,
    look: fn(Slot) -> Vec<L::Step>,
}

impl<L: Protocol> Steps<L> {
    /// Translates `history` to a script that reads the changed slot after each operation.
    fn script(&self, history: &[Op]) -> Vec<L::Step> {
        let mut script = Vec::new();
        for (index, op) in history.iter().enumerate() {
            // Falling numbers expose merges that prefer the larger value.
            let number = (history.len() - index) as u32;
            let (step, changed_slot) = match *op {
                Write(replica, key) => ((self.write)(replica, key, number), replica),
                Remove(replica, key) => ((self.remove)(replica, key, number), replica),
                Merge(into, from) => ((self.merge)(into, from), into),
                Save(from, message) => ((self.copy)(from, message), message),
            };
            script.push(step);
            script.extend((self.look)(changed_slot));
        }
        script
    }
}

/// Attaches a space-time diagram to the violations of `predicate`.
pub fn illustrated<L: Protocol>(
    replicas: Replicas<L>,
    predicate: Property<L>,
) -> impl Fn(&Case<'_, L>) -> Result<(), Violation> {
    move |case| predicate(case).map_err(|violation| replicas.illustrate(case, violation))
}

/// Returns the histories that every check runs: [`FIXED`], conflicts within each pair of `similar`
/// slots, and conflicts among many replicas.
fn fixed(similar: Range<Slot>) -> Vec<Vec<Op>> {
    let mut histories: Vec<_> = FIXED.iter().map(|ops| ops.to_vec()).collect();

    for first in similar.step_by(2) {
        let second = first + 1;
        let exchange = [Save(first, OLD), Merge(first, second), Merge(second, OLD)];

        let mut same_key = vec![Write(first, 0), Write(second, 0)];
        same_key.extend(exchange);
        // Repeated, because the wall clock may advance between the writes and avoid the tie.
        histories.push(same_key.repeat(4));

        let mut different_keys = vec![Write(first, 0), Write(second, 1), Remove(first, 0)];
        different_keys.extend(exchange);
        histories.push(different_keys);
    }

    histories.push(many_writers(1));
    histories.push(many_writers(LAST_WRITER));
    histories
}

/// Returns a history in which many replicas write concurrently, and all but `survivor` then remove
/// their own write. Replica 0 receives everything, removes the key, and merges an old state.
fn many_writers(survivor: Slot) -> Vec<Op> {
    let mut history = Vec::new();
    for replica in 1..=LAST_WRITER {
        history.extend([Write(replica, 0), Merge(0, replica)]);
    }
    history.push(Save(0, OLD));

    for replica in 1..=LAST_WRITER {
        if replica != survivor {
            history.extend([Remove(replica, 0), Merge(0, replica)]);
        }
    }
    history.extend([Remove(0, 0), Merge(0, OLD)]);
    history
}

/// Generates a history of four replicas in eight phases.
fn random() -> impl Strategy<Value = Vec<Op>> {
    const REPLICA: Range<Slot> = 0..4;
    const KEY: Range<usize> = 0..2;

    let write = (REPLICA, KEY).prop_map(|(replica, key)| Write(replica, key));
    let remove = (REPLICA, KEY).prop_map(|(replica, key)| Remove(replica, key));
    let merge = (REPLICA, REPLICA).prop_map(|(into, from)| Merge(into, from));
    let save = (REPLICA, MESSAGES).prop_map(|(from, message)| Save(from, message));
    let deliver = (REPLICA, MESSAGES).prop_map(|(into, message)| Merge(into, message));
    let weighted_operations = vec![
        (3, write.boxed()),
        (2, remove.boxed()),
        (3, merge.boxed()),
        (3, prop_oneof![save, deliver].boxed()),
    ];

    // Each phase enables its own subset of the operations.
    let phase = swarm(weighted_operations, 4..12);
    prop::collection::vec(phase, 8).prop_map(|phases| phases.concat())
}
