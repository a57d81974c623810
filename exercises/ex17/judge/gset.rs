//! Checks of `GSet`. The statement determines every response.

use std::ops::Range;

use ex17_protocol::{Script, Slot, Step, steps::*};
use judge::replicas::histories::illustrated;
use judge::replicas::traffic::{REPLICAS, some};
use judge::replicas::{self, Replicas};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};
use proptest::{prelude::*, sample::select};

use crate::judge::bursts::check_gset_elements;
use crate::judge::{MANY, READER, TWO_REPLICAS, WRITER};

/// The number of elements that both large sets have.
const SHARED: u32 = 70;
/// The elements of generated scripts. The first two have the same hash.
const ELEMENTS: [&str; 3] = ["x", "X", "y"];

pub const GSET: Replicas<Script> = Replicas {
    copy: gset_copy,
    merge: gset_merge,
    look: |slot| ELEMENTS.map(|element| gset_contains(slot, element.into())).to_vec(),
};

/// Generates `step` for one of the sets in `slots` and one of the [`ELEMENTS`].
pub fn on_element(step: fn(Slot, String) -> Step, slots: Range<Slot>) -> impl Strategy<Value = Step> {
    (slots, select(&ELEMENTS)).prop_map(move |(slot, element)| step(slot, element.to_owned()))
}

/// Generates an addition, a merge or a message among the sets in `slots`.
fn change(slots: Range<Slot>) -> impl Strategy<Value = Step> {
    GSET.among(slots.clone(), on_element(gset_add, slots))
}

/// R5: a set contains what was added to it, and nothing else.
pub fn a_gset_contains_what_was_added(property: &mut PropertyRunner<Script>) -> Verdict {
    let add = on_element(gset_add, TWO_REPLICAS);
    let read = on_element(gset_contains, TWO_REPLICAS);
    property
        .cases(96)
        .forall(some(prop_oneof![add, read]), matches_reference)
}

/// R5: `iter` and `len` count each value once, however often it was added or merged.
pub fn a_gset_lists_each_value_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let read = prop_oneof![TWO_REPLICAS.prop_map(gset_values), TWO_REPLICAS.prop_map(gset_len)];
    let scripts = some(prop_oneof![on_element(gset_add, TWO_REPLICAS), read]);
    let merge_repeats_shared_elements = [
        gset_add_many(WRITER, MANY),
        gset_add_many(READER, SHARED),
        gset_add(READER, "x".into()),
        gset_merge(READER, WRITER),
        gset_len(READER),
        gset_values(READER),
    ];

    let verdict = property.cases(96).forall(scripts, matches_reference);
    verdict.and_then(|| property.every(shrink::never([merge_repeats_shared_elements]), matches_reference))
}

/// R5: a merged `GSet` contains the elements of both sets.
pub fn gset_merge_is_union(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = some(prop_oneof![2 => change(REPLICAS), 1 => on_element(gset_contains, REPLICAS)]);
    let large_merge_drops_elements = [
        gset_add_many(WRITER, MANY),
        gset_add_many(READER, SHARED),
        gset_merge(READER, WRITER),
        gset_count(READER, MANY),
    ];

    let verdict = property
        .cases(128)
        .forall(scripts, illustrated(GSET, matches_reference));
    verdict
        .and_then(|| property.every(shrink::never([large_merge_drops_elements]), matches_reference))
        .and_then(|| check_gset_elements(property))
}

/// R18: the merge of two `GSet` is commutative, associative and idempotent.
pub fn gset_merge_obeys_the_laws(property: &mut PropertyRunner<Script>) -> Verdict {
    replicas::laws(property.cases(16), &GSET, some(change(REPLICAS)))
}

/// R18: `GSet` replicas that have observed each other's additions have the same values.
pub fn gsets_converge(property: &mut PropertyRunner<Script>) -> Verdict {
    replicas::converges(property.cases(16), &GSET, |count| some(change(0..count)))
}
