//! Checks of a single k-bucket. A script that creates no bucket uses a bucket of size [`K`].

use ex14_protocol::{Id, K, Response, Script, Step, node_id, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*};
use std::collections::BTreeSet;
use std::ops::Range;

/// R3: `KBucket::add` keeps up to `k` contacts, and `is_full` is true exactly with `k` contacts.
pub fn bucket_holds_at_most_k_contacts(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts =
        (prop_oneof![1..8_u16, 19..26_u16], 0..30_u16).prop_map(|(capacity, count)| fill_bucket(capacity, 0..count));

    property.cases(96).forall(scripts, has_the_right_size)
}

/// Returns a script that adds `nodes` to a new bucket, asks each time whether the bucket is full,
/// and finally lists the contacts.
fn fill_bucket(capacity: u16, nodes: Range<u16>) -> Vec<Step> {
    let mut script = vec![bucket(capacity), bucket_full()];
    for node in nodes {
        script.extend([bucket_add(node_id(node)), bucket_full()]);
    }
    script.push(bucket_nodes());
    script
}

/// Checks `is_full` and the number of contacts against the number of different IDs added.
pub fn has_the_right_size(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut capacity = K;
    let mut added = BTreeSet::new();
    for (at, step, response) in case.steps() {
        let size = added.len().min(capacity);
        match (step, response) {
            (Step::bucket { k }, _) => {
                capacity = usize::from(*k);
                added.clear();
            }
            (Step::bucket_add { id }, _) => {
                added.insert(*id);
            }
            (_, Response::bucket_full(is_full)) if *is_full != (size == capacity) => {
                return Err(Violation::wrong_value(at, !is_full, is_full));
            }
            (_, Response::bucket_nodes(contacts)) if contacts.len() != size => {
                return Err(Violation::new(
                    at,
                    format!("a list of length {size}"),
                    format!("{contacts:?}"),
                ));
            }
            _ => {}
        }
    }
    Ok(())
}

/// R3: `KBucket::add` keeps each contact once; a full bucket drops the newcomer or the least
/// recently seen.
pub fn full_bucket_evicts_only_the_least_recently_seen(property: &mut PropertyRunner<Script>) -> Verdict {
    let addition = (0..10_u16).prop_map(|node| bucket_add(node_id(node)));
    let scripts = (1..6_u16, vec(addition, 1..24)).prop_map(|(capacity, additions)| {
        let mut script = vec![bucket(capacity)];
        for addition in additions {
            script.extend([addition, bucket_nodes()]);
        }
        script
    });
    property.cases(128).forall(scripts, follows_an_eviction_policy)
}

/// Checks that each listing of the bucket can result from the choices that R3 allows.
pub fn follows_an_eviction_policy(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut bucket = PossibleContents::new(K);
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::bucket { k }, _) => bucket = PossibleContents::new(usize::from(*k)),
            (Step::bucket_add { id }, _) => bucket.add(*id),
            (_, Response::bucket_nodes(listed)) => bucket.observe(at, listed)?,
            _ => {}
        }
    }
    Ok(())
}

/// All contents that a bucket may have, because a full bucket may discard or accept each newcomer.
struct PossibleContents {
    capacity: usize,
    /// Each possibility lists the least recently seen contact first.
    possibilities: BTreeSet<Vec<Id>>,
}

impl PossibleContents {
    fn new(capacity: usize) -> Self {
        Self {
            capacity,
            possibilities: BTreeSet::from([Vec::new()]),
        }
    }

    /// Adds `contact` to each possibility. A newcomer to a full bucket gives two possibilities.
    fn add(&mut self, contact: Id) {
        for mut contents in std::mem::take(&mut self.possibilities) {
            contents.retain(|known| *known != contact);

            let has_no_room = contents.len() >= self.capacity;
            if has_no_room {
                // Either the newcomer is discarded, or the oldest contact is evicted.
                self.possibilities.insert(contents.clone());
            }

            contents.push(contact);
            if has_no_room {
                contents.remove(0);
            }
            self.possibilities.insert(contents);
        }
    }

    /// Keeps the possibilities that match `listed`, the result of step `at`. Fails if none matches.
    fn observe(&mut self, at: usize, listed: &[Id]) -> Result<(), Violation> {
        let matches = |contents: &Vec<Id>| {
            contents.len() == listed.len() && contents.iter().all(|contact| listed.contains(contact))
        };
        if !self.possibilities.iter().any(matches) {
            let expected = format!("one of {:?}, in any order", self.possibilities);
            return Err(Violation::new(at, expected, format!("{listed:?}")));
        }

        self.possibilities.retain(matches);
        Ok(())
    }
}
