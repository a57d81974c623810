//! Checks of group sizes and quorums.

use ex24_protocol::{Script, steps::*};
use judge::generators::boundary_values;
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

/// R2, R3: the number of faults, the quorum and the primary are right in a group of one replica, and
/// in very large groups.
pub fn quorums_handle_any_number_of_replicas(property: &mut PropertyRunner<Script>) -> Verdict {
    /// A replica may allocate something for each member.
    const MOST_CREATED: u32 = 70_000;

    let mut steps = Vec::from_iter(boundary_values(1..=u32::MAX).into_iter().map(max_faults));
    steps.extend(boundary_values(0..=(u32::MAX - 1) / 3).into_iter().map(minimum_nodes));
    for number in boundary_values(0..=MOST_CREATED) {
        let total = 3 * number + 1;
        steps.extend([quorum(total), is_primary(0, total), is_primary(number.into(), total)]);
    }
    property.corners(|property| property.every([steps], matches_reference))
}
