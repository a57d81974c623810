//! Checks of a routing table without a network.

use ex14_protocol::{Id, Response, Script, Step, node_id, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};
use std::collections::{BTreeMap, BTreeSet};

use crate::judge::{SIMILAR, any_id, branching, prefix};

pub const LOCAL: Id = Id([0x5A; 32]);

/// Generates IDs that share few or many leading bits with the local ID.
pub fn contact() -> impl Strategy<Value = Id> {
    let bits = prop_oneof![0..4_usize, 0..256_usize];
    (bits, 0..1000_u64).prop_map(|(bits, seed)| branching(LOCAL, bits, seed))
}

/// R4: `closest` gives the nearest of all contacts, nearest first, and all if there are fewer.
pub fn closest_returns_contacts_by_distance(property: &mut PropertyRunner<Script>) -> Verdict {
    // 20 contacts at most: no bucket overflows.
    let targets = vec((prop_oneof![any_id(), contact()], 0..24_u16), 1..4);
    let script = (vec(contact(), 0..20), targets).prop_map(|(contacts, targets)| {
        let adding = contacts.into_iter().map(|id| table_add(id, 1));
        let asking = targets.into_iter().map(|(target, count)| table_closest(target, count));
        [table(LOCAL, 20)]
            .into_iter()
            .chain(adding)
            .chain(asking)
            .collect::<Vec<Step>>()
    });
    let near = node_id(SIMILAR + 14);
    let examples = [
        // Distances that differ only in the last byte, and a repeated query after an addition.
        filled_table(
            20,
            (SIMILAR..SIMILAR + 10).map(node_id),
            &[table_closest(near, 4), table_add(near, 1), table_closest(near, 4)],
        ),
        filled_table(
            300,
            (0..270).map(node_id),
            &[table_closest(near, 21), table_closest(near, 1000)],
        ),
        filled_table(
            1,
            (0..256).map(|bits| branching(LOCAL, bits, 0)),
            &[table_closest(LOCAL, 3), table_closest(near, 256)],
        ),
    ];
    property
        .cases(96)
        .forall(script, matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

/// R4: the local node is never a contact, even if it is added.
pub fn routing_table_excludes_the_local_node(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = vec(contact(), 0..4).prop_map(|contacts| {
        let adding = contacts.into_iter().map(|id| table_add(id, 1));
        let own = [
            table_add(LOCAL, 1),
            table_add(branching(LOCAL, 255, 0), 1),
            table_add(LOCAL, 2),
            table_all(),
            table_closest(LOCAL, 20),
        ];
        [table(LOCAL, 20)]
            .into_iter()
            .chain(adding)
            .chain(own)
            .collect::<Vec<Step>>()
    });
    property.cases(64).forall(script, |case: &Case<'_, Script>| {
        // Shrinking must keep the step that sets the local ID.
        match case.steps().next() {
            Some((_, Step::table { .. }, _)) => matches_reference(case),
            _ => Ok(()),
        }
    })
}

/// R4: identifiers have the same bucket if and only if they share equally many leading bits with
/// the local one.
pub fn each_prefix_length_has_a_bucket(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = vec(contact(), 2..12).prop_map(|ids| {
        let asking = ids.into_iter().map(table_bucket);
        [table(LOCAL, 20)].into_iter().chain(asking).collect::<Vec<Step>>()
    });
    let examples = [[table(LOCAL, 20)]
        .into_iter()
        .chain((0..256).map(|bits| table_bucket(branching(LOCAL, bits, 0))))
        .collect()];
    property
        .cases(96)
        .forall(script, buckets_match_prefixes)
        .and_then(|| property.every(shrink::if_short(examples), buckets_match_prefixes))
}

fn buckets_match_prefixes(case: &Case<'_, Script>) -> Result<(), Violation> {
    // Shrinking must keep the step that sets the local ID. Any numbering of buckets is valid.
    let Some((_, Step::table { .. }, _)) = case.steps().next() else {
        return Ok(());
    };
    let (mut local, mut known) = (Id([0; 32]), BTreeMap::new());
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (Step::table { local: id, .. }, _) => (local, known) = (*id, BTreeMap::new()),
            (Step::table_bucket { id }, Response::table_bucket(bucket)) if *id != local => {
                let bits = prefix(&local, id);
                let clash = known
                    .iter()
                    .find(|(other, number)| (**other == bits) != (**number == *bucket));
                if let Some((other, number)) = clash {
                    let relation = if *other == bits {
                        "the same bucket"
                    } else {
                        "different buckets"
                    };
                    return Err(Violation::new(
                        at,
                        format!("{relation} for prefix lengths {bits} and {other}"),
                        format!("buckets {bucket} and {number}"),
                    ));
                }
                known.insert(bits, *bucket);
            }
            _ => {}
        }
    }
    Ok(())
}

/// R4, R3: each bucket holds up to `k` of the contacts of its prefix length, whatever happens to
/// the others.
pub fn full_bucket_does_not_affect_other_buckets(property: &mut PropertyRunner<Script>) -> Verdict {
    let contact = (0..4_usize, 0..1000_u64).prop_map(|(bits, seed)| branching(LOCAL, bits, seed));
    let script = (1..6_u16, vec(contact, 1..40)).prop_map(|(k, contacts)| {
        let adding = contacts.into_iter().map(|id| table_add(id, 1));
        [table(LOCAL, k)]
            .into_iter()
            .chain(adding)
            .chain([table_all()])
            .collect::<Vec<Step>>()
    });
    let examples = [
        filled_table(25, (0..64).map(node_id), &[table_all()]),
        filled_table(
            2,
            (0..24).map(|n| branching(LOCAL, 248 + n % 8, n as u64)),
            &[table_all()],
        ),
    ];
    property
        .cases(96)
        .forall(script, buckets_are_filled)
        .and_then(|| property.every(shrink::if_short(examples), buckets_are_filled))
}

fn buckets_are_filled(case: &Case<'_, Script>) -> Result<(), Violation> {
    let (mut local, mut k, mut added) = (Id([0; 32]), 20, BTreeSet::new());
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (Step::table { local: id, k: size }, _) => (local, k, added) = (*id, usize::from(*size), BTreeSet::new()),
            (Step::table_add { id, .. }, _) if *id != local => {
                added.insert(*id);
            }
            (_, Response::table_all(nodes)) => {
                let held: BTreeSet<Id> = nodes.iter().map(|(id, _)| *id).collect();
                if held.len() < nodes.len() || !held.is_subset(&added) {
                    return Err(Violation::new(
                        at,
                        "only added contacts, each once",
                        format!("{nodes:?}"),
                    ));
                }
                for bits in BTreeSet::from_iter(added.iter().map(|id| prefix(&local, id))) {
                    let of = |ids: &BTreeSet<Id>| ids.iter().filter(|id| prefix(&local, id) == bits).count();
                    let expected = of(&added).min(k);
                    if of(&held) != expected {
                        return Err(Violation::new(
                            at,
                            format!("{expected} contacts with a common prefix of {bits} bits"),
                            of(&held),
                        ));
                    }
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// R3, R4: adding a contact again replaces its addresses.
pub fn routing_table_updates_a_known_contact(property: &mut PropertyRunner<Script>) -> Verdict {
    let adding = vec(((0..4_usize, 0..3_u64), 0..9_u8), 1..20);
    let script = adding.prop_map(|adding| {
        let adding = adding.into_iter();
        let adding = adding.map(|((bits, seed), version)| table_add(branching(LOCAL, bits, seed), version));
        [table(LOCAL, 20)]
            .into_iter()
            .chain(adding)
            .chain([table_all()])
            .collect::<Vec<Step>>()
    });
    let examples = [filled_table(
        2,
        [SIMILAR, SIMILAR + 1].map(node_id),
        &[
            table_add(node_id(SIMILAR), 255),
            table_all(),
            table_add(node_id(SIMILAR + 1), 2),
            table_all(),
        ],
    )];
    property
        .cases(96)
        .forall(script, matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

/// Returns a script that fills a new table and then runs `queries`.
pub fn filled_table(k: u16, contacts: impl IntoIterator<Item = Id>, queries: &[Step]) -> Vec<Step> {
    let adds = contacts.into_iter().map(|id| table_add(id, 1));
    [table(LOCAL, k)]
        .into_iter()
        .chain(adds)
        .chain(queries.to_vec())
        .collect()
}
