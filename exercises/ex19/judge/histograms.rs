//! Checks that histograms keep their values.

use crate::judge::compare;
use crate::judge::histogram_steps::values_of_a;
use crate::judge::instruments::{HANDLES_ARE_DROPPED, instrument, one_kind_replaces_the_other};
use ex19_protocol::{Script, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*, sample::select};

/// R10: `values` returns each value given to `record` under that name in that `Meter`, equal values
/// too.
pub fn histograms_keep_all_values(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        8 => (instrument(), select(&[0.0, 0.1, 1.0, 2.0])).prop_map(|((meter, name), value)| record(meter, name, value)),
        4 => instrument().prop_map(|(meter, name)| values(meter, name)),
        1 => Just(drop_handles()),
    ];

    property
        .epilogue(HANDLES_ARE_DROPPED)
        .cases(48)
        .forall(vec(step, 1..14), matches_reference)
        .and_then(|| compare(property, one_kind_replaces_the_other(values_of_a())))
}
