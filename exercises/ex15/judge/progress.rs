//! Guards against vacuous passes by submissions that suspect no node, assign no shard or notify no
//! subscriber.

use std::mem::discriminant;

use ex15_protocol::{Script, Step, steps::*};
use judge::{Case, Progress, Violation};

use crate::judge::histories::bully_manager;
use crate::judge::{LONG_SILENCE, THRESHOLD};

/// Requires that phi depends on the silence.
pub fn phi_changes() -> Progress<'static, Script> {
    // Irregular intervals and a wide range of silences suit any formula.
    let intervals_ms = [800, 1000, 1300].repeat(4);
    let silences_ms = [0, 500, 1000, 1500, 2000, 3000, 10_000, LONG_SILENCE];

    let mut script = vec![detector(0, THRESHOLD, 3), beats(0, intervals_ms)];
    script.extend(silences_ms.map(|silence_ms| phi(0, silence_ms)));
    some_response_changes(&script, "phi changes with the length of the silence")
}

/// Requires that `assign` changes the owners.
pub fn shards_get_owners() -> Progress<'static, Script> {
    let script = [shards(8), owners(), assign(vec![1, 2]), owners()];
    some_response_changes(&script, "assign gives the shards owners")
}

/// Requires that `rebalance` reacts to the replacement of a node.
pub fn shards_move() -> Progress<'static, Script> {
    let mut script = vec![shards(8), assign(vec![1, 2])];
    script.extend([rebalance(vec![1, 2]), owners()]);
    script.extend([rebalance(vec![2, 3]), owners()]);
    some_response_changes(&script, "shards move when node 3 replaces node 1")
}

/// Requires that a subscriber learns of new members.
pub fn subscriber_is_notified() -> Progress<'static, Script> {
    let mut script = vec![bully_manager(), subscribe(0), read_receiver(0)];
    script.extend([join(), beat(1), read_receiver(0)]);
    some_response_changes(&script, "the subscriber sees the new members")
}

/// Requires that two steps of the same kind in `script` get different responses. `expected`
/// describes that change.
fn some_response_changes(script: &[Step], expected: &'static str) -> Progress<'static, Script> {
    let last_step = script.len() - 1;

    Progress::checked_by(script, move |case| {
        if has_differing_responses(case) {
            return Ok(());
        }
        let rule = "An implementation that makes no progress fails this property.";
        Err(Violation::new(last_step, expected, "no change").rule(rule))
    })
}

/// Returns whether two steps of the same kind have got different responses.
fn has_differing_responses(case: &Case<'_, Script>) -> bool {
    for (_, _, first) in case.steps() {
        for (_, _, second) in case.steps() {
            let is_same_kind = discriminant(first) == discriminant(second);
            if is_same_kind && first != second {
                return true;
            }
        }
    }
    false
}
