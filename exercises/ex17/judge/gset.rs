//! Checks of `GSet`. The statement determines every response.

use std::ops::Range;

use ex17_protocol::{Script, Slot, Step, steps::*};
use judge::replicas::histories::illustrated;
use judge::replicas::traffic::{REPLICAS, some};
use judge::replicas::{self, Replicas};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};
use proptest::{prelude::*, sample::select};

use crate::judge::bursts::check_gset_elements;
use crate::judge::{MANY, READER, WRITER};

/// The number of elements that both large sets have.
const SHARED: u32 = 70;

const VALUES: [&str; 3] = ["x", "X", "y"];
const GSET: Replicas<Script> = Replicas {
    copy: gset_copy,
    merge: gset_merge,
    look: |c| VALUES.map(|value| gset_contains(c, value.into())).to_vec(),
};

fn value() -> impl Strategy<Value = String> {
    select(VALUES.to_vec()).prop_map(str::to_owned)
}

fn adding(sets: Range<Slot>) -> impl Strategy<Value = Step> {
    (sets, value()).prop_map(|(c, value)| gset_add(c, value))
}

fn query(sets: Range<Slot>) -> impl Strategy<Value = Step> {
    (sets, value()).prop_map(|(c, value)| gset_contains(c, value))
}

/// R5: a set contains what was added to it, and nothing else.
pub fn a_gset_contains_what_was_added(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(96)
        .forall(some(prop_oneof![adding(0..2), query(0..2)]), matches_reference)
}

/// R5: `iter` and `len` count each value once, however often it was added or merged.
pub fn a_gset_lists_each_value_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let read = prop_oneof![(0..2_u8).prop_map(gset_values), (0..2_u8).prop_map(gset_len)];
    property
        .cases(96)
        .forall(some(prop_oneof![adding(0..2), read]), matches_reference)
        .and_then(|| {
            let script = [
                gset_add_many(WRITER, MANY),
                gset_add_many(READER, SHARED),
                gset_add(READER, "x".into()),
                gset_merge(READER, WRITER),
                gset_len(READER),
                gset_values(READER),
            ];
            property.every(shrink::never([&script]), matches_reference)
        })
}

/// R5: a merged `GSet` contains the elements of both sets.
pub fn gset_merge_is_union(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = some(prop_oneof![2 => GSET.among(REPLICAS, adding(REPLICAS)), 1 => query(REPLICAS)]);
    let large = [
        gset_add_many(WRITER, MANY),
        gset_add_many(READER, SHARED),
        gset_merge(READER, WRITER),
        gset_count(READER, MANY),
    ];
    property
        .cases(128)
        .forall(script, illustrated(GSET, matches_reference))
        .and_then(|| property.every(shrink::never([&large]), matches_reference))
        .and_then(|| check_gset_elements(property))
}

/// R18: the merge of two `GSet` is commutative, associative and idempotent.
pub fn gset_merge_obeys_the_laws(property: &mut PropertyRunner<Script>) -> Verdict {
    replicas::laws(property.cases(16), &GSET, some(GSET.among(REPLICAS, adding(REPLICAS))))
}

/// R18: `GSet` replicas that have observed each other's additions have the same values.
pub fn gsets_converge(property: &mut PropertyRunner<Script>) -> Verdict {
    replicas::converges(property.cases(16), &GSET, |count| {
        some(GSET.among(0..count, adding(0..count)))
    })
}
