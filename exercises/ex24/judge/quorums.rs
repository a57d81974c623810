//! Checks of group sizes and quorums.

use ex24_protocol::{Script, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};

/// R2: `n` replicas tolerate the largest `f` with `3f + 1 <= n`, and `f` faults need `3f + 1`
/// replicas.
pub fn tolerating_f_faults_needs_3f_plus_1_replicas(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (1..=40).map(|count| vec![max_faults(count), minimum_nodes(count - 1)]);
    property.every(scripts, matches_reference)
}

/// R3: `quorum_size` is `2f + 1` in a group of `3f + 1` replicas.
pub fn quorum_size_is_2f_plus_1(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (1..14).map(|faults| [quorum(3 * faults + 1)]);
    property.every(shrink::never(scripts), matches_reference)
}

/// R3: in view 0, `is_primary` is true exactly for replica 0.
pub fn replica_zero_is_the_only_primary_of_view_zero(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [4, 7, 10].map(|total| Vec::from_iter((0..total).map(|id| is_primary(id.into(), total))));
    property.every(scripts, matches_reference)
}
