//! Checks of counters.

use crate::judge::compare;
use crate::judge::instruments::{HANDLES_ARE_DROPPED, count_of_a, instrument, one_kind_replaces_the_other};
use ex19_protocol::{Script, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*};

/// R9: an instrument keeps all that was added under its name in its `Meter`, through any handle.
pub fn counters_add_up(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        8 => (instrument(), 0..100_i64).prop_map(|((meter, name), value)| add(meter, name, value)),
        4 => instrument().prop_map(|(meter, name)| count(meter, name)),
        1 => Just(drop_handles()),
    ];

    property
        .epilogue(HANDLES_ARE_DROPPED)
        .cases(48)
        .forall(vec(step, 1..14), matches_reference)
        .and_then(|| compare(property, one_kind_replaces_the_other(count_of_a())))
}
