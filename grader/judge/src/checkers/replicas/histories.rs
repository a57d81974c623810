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
    pub fn check<L: Protocol>(
        &self,
        property: &mut PropertyRunner<'_, L>,
        replicas: Replicas<L>,
        [write, remove]: [Writer<L>; 2],
        predicate: Property<L>,
    ) -> Verdict {
        let Replicas { copy, merge, look } = replicas;
        let script = |ops: Vec<Op>| {
            let mut script = Vec::new();
            // Falling numbers expose merges that prefer the larger value.
            for (op, number) in ops.iter().zip((1..=ops.len() as u32).rev()) {
                let (step, changed) = match *op {
                    Write(c, key) => (write(c, key, number), c),
                    Remove(c, key) => (remove(c, key, number), c),
                    Merge(c, other) => (merge(c, other), c),
                    Save(c, message) => (copy(c, message), message),
                };
                script.push(step);
                script.extend(look(changed));
            }
            script
        };
        let predicate = illustrated(replicas, predicate);
        property
            .every(
                fixed(self.similar.clone()).into_iter().map(script),
                &predicate,
            )
            .and_then(|| {
                property
                    .cases(16)
                    .forall(random().prop_map(script), &predicate)
            })
    }
}

/// Attaches a space-time diagram to the violations of `predicate`.
pub fn illustrated<L: Protocol>(
    replicas: Replicas<L>,
    predicate: Property<L>,
) -> impl Fn(&Case<'_, L>) -> Result<(), Violation> {
    move |case| predicate(case).map_err(|violation| replicas.illustrate(case, violation))
}

fn fixed(similar: Range<Slot>) -> Vec<Vec<Op>> {
    let mut histories: Vec<_> = FIXED.iter().map(|ops| ops.to_vec()).collect();
    for a in similar.step_by(2) {
        let b = a + 1;
        let exchange = [Save(a, OLD), Merge(a, b), Merge(b, OLD)];
        // Repeated, because the wall clock may advance between the writes and avoid the tie.
        histories.push(
            [&[Write(a, 0), Write(b, 0)][..], &exchange]
                .concat()
                .repeat(4),
        );
        histories.push([&[Write(a, 0), Write(b, 1), Remove(a, 0)][..], &exchange].concat());
    }
    // Many replicas write concurrently. All but one then remove their own write.
    for survivor in [1, 34] {
        let writes = (1..35).flat_map(|c| [Write(c, 0), Merge(0, c)]);
        let removals = (1..35)
            .filter(|c| *c != survivor)
            .flat_map(|c| [Remove(c, 0), Merge(0, c)]);
        histories.push(
            writes
                .chain([Save(0, OLD)])
                .chain(removals)
                .chain([Remove(0, 0), Merge(0, OLD)])
                .collect(),
        );
    }
    histories
}

fn random() -> impl Strategy<Value = Vec<Op>> {
    let (replica, key) = (|| 0..4_u8, || 0..2_usize);
    let write = (replica(), key()).prop_map(|(c, key)| Write(c, key));
    let remove = (replica(), key()).prop_map(|(c, key)| Remove(c, key));
    let merge = (replica(), replica()).prop_map(|(c, other)| Merge(c, other));
    let save = (replica(), MESSAGES).prop_map(|(c, message)| Save(c, message));
    let deliver = (replica(), MESSAGES).prop_map(|(c, message)| Merge(c, message));
    let operations = vec![
        (3, write.boxed()),
        (2, remove.boxed()),
        (3, merge.boxed()),
        (3, prop_oneof![save, deliver].boxed()),
    ];
    // Each phase enables its own subset of the operations.
    prop::collection::vec(swarm(operations, 4..12), 8).prop_map(|phases| phases.concat())
}
