//! Checks of a single k-bucket. A script that creates no bucket uses a bucket of size [`K`].

use ex14_protocol::{
    Contact, FIRST_SIMILAR, Id, K, MANY_ADDRESSES, NO_ADDRESSES, Response, Script, Step, addresses, node_id, steps::*,
};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};
use std::collections::BTreeSet;
use std::ops::Range;

/// R3: a bucket keeps every contact until it is full, and never holds more than `k`.
pub fn bucket_holds_at_most_k_contacts(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (1..8_u16, 0..12_u16).prop_map(|(capacity, count)| fill_bucket(capacity, 0..count));

    // The contacts include some with similar IDs, and are two more than the bucket holds.
    let first = FIRST_SIMILAR - 6;
    let capacity_is_limited = [21, 257].map(|capacity| fill_bucket(capacity, first..first + capacity + 2));

    property
        .cases(96)
        .forall(scripts, has_the_right_size)
        .and_then(|| property.every(shrink::if_short(capacity_is_limited), has_the_right_size))
}

/// Returns a script that adds `nodes` to a new bucket, asks each time whether the bucket is full,
/// and finally lists the contacts.
fn fill_bucket(capacity: u16, nodes: Range<u16>) -> Vec<Step> {
    let mut script = vec![bucket(capacity), bucket_full()];
    for node in nodes {
        script.extend([bucket_add(node_id(node), 1), bucket_full()]);
    }
    script.push(bucket_nodes());
    script
}

/// Checks `is_full` and the number of contacts against the number of different IDs added.
fn has_the_right_size(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut capacity = K;
    let mut added = BTreeSet::new();
    for (at, step, response) in case.steps() {
        let size = added.len().min(capacity);
        match (step, response) {
            (Step::bucket { k }, _) => {
                capacity = usize::from(*k);
                added.clear();
            }
            (Step::bucket_add { id, .. }, _) => {
                added.insert(*id);
            }
            (_, Response::bucket_full(is_full)) if *is_full != (size == capacity) => {
                return Err(Violation::wrong_value(at, !is_full, is_full));
            }
            (_, Response::bucket_nodes(contacts)) if contacts.len() != size => {
                return Err(Violation::new(at, format!("{size} contacts"), contacts.len()));
            }
            _ => {}
        }
    }
    Ok(())
}

/// Generates the addition of one of the first `node_count` nodes, with any of a few address sets.
fn additions(node_count: u16) -> impl Strategy<Value = Step> {
    (0..node_count, 0..9_u8).prop_map(|(node, address_set)| bucket_add(node_id(node), address_set))
}

/// R3: adding a contact again leaves one entry, with the new addresses.
pub fn bucket_updates_a_known_contact(property: &mut PropertyRunner<Script>) -> Verdict {
    const CAPACITY: u16 = 5;

    let scripts = vec(additions(CAPACITY), 1..16)
        .prop_map(|additions| [vec![bucket(CAPACITY)], additions, vec![bucket_nodes(), bucket_full()]].concat());

    let mut addresses_are_merged_or_limited = Vec::new();
    for address_set in [1, MANY_ADDRESSES, NO_ADDRESSES, 2] {
        addresses_are_merged_or_limited.extend([bucket_add(node_id(0), address_set), bucket_nodes()]);
    }

    let mut full_bucket_ignores_known_contacts = Vec::new();
    for address_set in [1, 2] {
        for node in (FIRST_SIMILAR..).take(K) {
            full_bucket_ignores_known_contacts.push(bucket_add(node_id(node), address_set));
        }
    }
    full_bucket_ignores_known_contacts.push(bucket_nodes());

    let fixed = [addresses_are_merged_or_limited, full_bucket_ignores_known_contacts];
    property
        .cases(128)
        .forall(scripts, matches_reference)
        .and_then(|| property.every(shrink::if_short(fixed), matches_reference))
}

/// R3: a newcomer to a full bucket is discarded or replaces the least recently seen contact.
pub fn full_bucket_evicts_only_the_least_recently_seen(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (1..6_u16, vec(additions(10), 1..24)).prop_map(|(capacity, additions)| {
        let mut script = vec![bucket(capacity)];
        for addition in additions {
            script.extend([addition, bucket_nodes()]);
        }
        script
    });
    property.cases(128).forall(scripts, follows_an_eviction_policy)
}

/// Checks that each listing of the bucket can result from the choices that R3 allows.
fn follows_an_eviction_policy(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut bucket = PossibleContents::new(K);
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::bucket { k }, _) => bucket = PossibleContents::new(usize::from(*k)),
            (Step::bucket_add { id, address_set }, _) => bucket.add(&Contact {
                id: *id,
                addresses: addresses(*address_set),
            }),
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
    possibilities: BTreeSet<Vec<Contact>>,
}

impl PossibleContents {
    fn new(capacity: usize) -> Self {
        Self {
            capacity,
            possibilities: BTreeSet::from([Vec::new()]),
        }
    }

    /// Adds `contact` to each possibility. A newcomer to a full bucket gives two possibilities.
    fn add(&mut self, contact: &Contact) {
        for mut contents in std::mem::take(&mut self.possibilities) {
            contents.retain(|known| known.id != contact.id);

            let has_no_room = contents.len() >= self.capacity;
            if has_no_room {
                // Either the newcomer is discarded, or the oldest contact is evicted.
                self.possibilities.insert(contents.clone());
            }

            contents.push(contact.clone());
            if has_no_room {
                contents.remove(0);
            }
            self.possibilities.insert(contents);
        }
    }

    /// Keeps the possibilities that match `listed`, the result of step `at`. Fails if none matches.
    fn observe(&mut self, at: usize, listed: &[Contact]) -> Result<(), Violation> {
        let matches = |contents: &Vec<Contact>| {
            contents.len() == listed.len() && contents.iter().all(|contact| listed.contains(contact))
        };
        if !self.possibilities.iter().any(matches) {
            return Err(self.explain_mismatch(at, listed));
        }

        self.possibilities.retain(matches);
        Ok(())
    }

    /// Returns the violation for an impossible listing. It shows addresses only if the IDs are
    /// right.
    fn explain_mismatch(&self, at: usize, listed: &[Contact]) -> Violation {
        let listed_ids = ids_of(listed);
        if let Some(contents) = self
            .possibilities
            .iter()
            .find(|contents| ids_of(contents) == listed_ids)
        {
            let violation = Violation::new(at, format!("{contents:?} in any order"), format!("{listed:?}"));
            return violation.rule("A bucket has one entry per ID, with the addresses added last.");
        }

        let possible_ids: Vec<_> = self.possibilities.iter().map(|contents| ids_of(contents)).collect();
        Violation::new(at, format!("one of {possible_ids:?}"), format!("{listed_ids:?}"))
    }
}

fn ids_of(contacts: &[Contact]) -> BTreeSet<Id> {
    contacts.iter().map(|contact| contact.id).collect()
}
