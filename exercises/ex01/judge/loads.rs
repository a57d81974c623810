//! Checks that each node's share of the keys follows its weight.

use ex01_protocol::{Keys, NodeNumber, Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::prelude::*;

use crate::judge::model::queries;
use crate::judge::{ONE_COPY, RING, ring};

/// Rings with one heavy node, three different weights, and four equal weights.
const MEMBERSHIPS: [&[NodeNumber]; 3] = [&[0, 2], &[0, 1, 2], &[0, 3, 6, 9]];

/// R8: a node's share of the keys is close to its share of the total weight.
pub fn loads_are_proportional_to_weights(property: &mut PropertyRunner<Script>) -> Verdict {
    const VIRTUAL_NODES: u16 = 512;
    const KEYS: u16 = 8000;

    let mut script = Vec::new();
    for (slot, members) in (RING..).zip(MEMBERSHIPS) {
        script.extend(ring(slot, VIRTUAL_NODES, ONE_COPY, members));
        script.push(count_owners(slot, Keys::First(KEYS)));
    }
    property.cases(1).forall(Just(script), shares_follow_weights)
}

/// Requires that each member's shares of the keys and of the weight agree within [`tolerance`].
fn shares_follow_weights(case: &Case<'_, Script>) -> Result<(), Violation> {
    for query in queries(case) {
        let (
            &Step::count_owners {
                keys: Keys::First(keys),
                ..
            },
            Response::count_owners(counts),
        ) = (query.step, query.response)
        else {
            continue;
        };
        let tolerance = tolerance(query.ring.point_count(), keys);

        for member in query.ring.nodes() {
            let held = counts.get(&member.id).copied().unwrap_or_default();
            let share = held as f64 / f64::from(keys);
            let due_share = f64::from(member.weight) / f64::from(query.ring.total_weight());

            if (share - due_share).abs() > tolerance {
                let expected = format!("a share of {due_share:.3} ± {tolerance:.3} for {:?}", member.id);
                let actual = format!("{share:.3} ({held} of {keys} keys)");
                return Err(Violation::new(query.at, expected, actual));
            }
        }
    }
    Ok(())
}

/// Returns the allowed difference between a node's share of the keys and of the weight, for any
/// labelling of virtual nodes.
///
/// Digests of distinct labels act as independent uniform positions. With `M` points, the total arc
/// length of a node with `m` of them follows Beta(m, M - m), which is sub-Gaussian with variance
/// proxy `1 / (4 (M + 1))` (Marchal and Arbel 2017). It deviates by `t` from `m / M` with a
/// probability below `2 exp(-2 (M + 1) t^2)`. The fraction of `K` keys on these arcs deviates by
/// `u` from their length with a probability below `2 exp(-2 K u^2)` (Hoeffding). The check has nine
/// shares, hence 18 such events. Allowing each `2 exp(-24.4)`, or 5e-11, keeps false alarms below
/// 1e-9.
fn tolerance(points: usize, keys: u16) -> f64 {
    const EXPONENT: f64 = 24.4;

    let arc_deviation = (EXPONENT / (2.0 * (points as f64 + 1.0))).sqrt();
    let key_deviation = (EXPONENT / (2.0 * f64::from(keys))).sqrt();
    arc_deviation + key_deviation
}
