//! Histories of writes and merges that apply to several replicated types. The changed replica is
//! read after every operation, so that a later one cannot hide a wrong state.

use std::ops::Range;

use proptest::prelude::*;
use runner::Protocol;

use super::traffic::MESSAGES;
use super::{Replicas, Slot};
use crate::generators::swarm;
use crate::property::{Case, PropertyRunner, Verdict, Violation};

/// An operation in a history of writes and merges. Each `Slot` is the number of a replica, or of a
/// copy of its state.
#[derive(Debug, Clone, Copy)]
enum Op {
    /// The replica writes the key with the index 0 or 1.
    Write(Slot, usize),
    /// The replica in the `Slot` removes a key. The `usize` is the key's index, 0 or 1.
    Remove(Slot, usize),
    /// Merges the second slot into the first.
    Merge(Slot, Slot),
    /// Copies the first slot into the second.
    Save(Slot, Slot),
}
use Op::{Merge, Remove, Save, Write};

/// The slot that holds an old copy of a replica's state, which stands for a delayed message.
pub const OLD: Slot = MESSAGES.start;

/// Two distinct keys. As elements of generic collections, they have the same hash.
pub const KEYS: [&str; 2] = ["x", "X"];

/// The number of random histories in a check.
const RANDOM_CASES: u32 = 16;

/// The highest number of a replica that writes in [`many_writers`]. The replicas from 1 to this
/// number write concurrently.
const LAST_WRITER: Slot = 34;

/// A function that builds a step which writes or removes a key. It takes a replica, the key's index
/// and a number that is unique within the script.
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

/// The histories of writes and merges on which one exercise's replicas are checked. Replicas are
/// numbered by *slots*. The histories use the slots 0 to 34, the slots in `similar`, and the slots
/// in [`MESSAGES`].
#[derive(Debug, Clone)]
pub struct Histories {
    /// The numbers of the replicas whose names differ little. The first two replicas are paired,
    /// then the next two, and so on.
    pub similar: Range<Slot>,
}

impl Histories {
    /// Checks the property `predicate` on fixed histories, then on long random histories. A
    /// *history* is a sequence of writes, removals, copies and merges on replicas, which
    /// `steps.script` turns into a script.
    ///
    /// `replicas`, `write` and `remove` build the exercise's own steps for the operations of a
    /// history. `property` runs the scripts. The random histories run only if the fixed histories
    /// pass.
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

/// The functions that build an exercise's own steps for the operations on replicas.
struct Steps<L: Protocol> {
    write: Writer<L>,
    remove: Writer<L>,
    copy: fn(Slot, Slot) -> L::Step,
    merge: fn(Slot, Slot) -> L::Step,
    look: fn(Slot) -> Vec<L::Step>,
}

impl<L: Protocol> Steps<L> {
    /// Translates `history`, a list of operations on replicas, to a script that reads the changed
    /// replica after each operation.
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

/// Returns a property that checks `predicate`, and attaches a space-time diagram of the replicas to
/// each violation.
pub fn illustrated<L: Protocol>(
    replicas: Replicas<L>,
    predicate: Property<L>,
) -> impl Fn(&Case<'_, L>) -> Result<(), Violation> {
    move |case| predicate(case).map_err(|violation| replicas.illustrate(case, violation))
}

/// Returns the histories of writes and merges that every check runs: [`FIXED`], conflicts within
/// each pair of the replicas `similar`, whose names differ little, and conflicts among many
/// replicas.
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

/// Generates a random history of operations on four replicas. The history has eight phases, each of
/// which uses its own subset of the kinds of operation.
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
