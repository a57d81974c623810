//! The replies of `handle_data` (R4).

use crate::judge::updates::{mixed_members, updates_without_conflicts};
use crate::judge::{MODES, PORT};
use ex22_protocol::{Mode, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*};

/// R4: `handle_data` merges a `Push` and replies `Ack`.
pub fn push_is_merged_and_acknowledged(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![updates_without_conflicts().prop_map(push), Just(members())];
    let reply_depends_on_mode = MODES.map(|mode| vec![node(mode, 1), push(mixed_members(4)), members()]);

    property
        .cases(16)
        .forall(vec(step, 1..6), matches_reference)
        .and_then(|| property.every(reply_depends_on_mode, matches_reference))
}

/// R4: `handle_data` answers a `Pull` with all members.
pub fn pull_returns_all_members(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![updates_without_conflicts().prop_map(receive), Just(pull())];

    let fixed = MODES.map(reply_omits_the_node_itself);

    property
        .cases(48)
        .forall(vec(step, 1..6), matches_reference)
        .and_then(|| property.every(fixed, matches_reference))
}

/// Returns a script that looks for the node in its own reply to a `Pull`: once it is announced,
/// and when it knows other members.
fn reply_omits_the_node_itself(mode: Mode) -> Vec<Step> {
    vec![
        node(mode, 1),
        announce(PORT),
        pull_has_own(),
        receive(mixed_members(4)),
        pull(),
        pull_has_own(),
    ]
}

/// R4: `handle_data` merges a `PushPull`, then replies with a `Push` of all members that the sender
/// lacks.
pub fn push_pull_is_merged_and_returns_all_members(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        2 => updates_without_conflicts().prop_map(receive),
        3 => updates_without_conflicts().prop_map(push_pull),
        1 => Just(members()),
    ];

    let reply_depends_on_mode =
        MODES.map(|mode| vec![node(mode, 1), push_pull(mixed_members(4)), push_pull(Vec::new())]);

    property
        .cases(48)
        .forall(vec(step, 1..6), matches_reference)
        .and_then(|| property.every(reply_depends_on_mode, matches_reference))
}

/// R4: `handle_data` accepts an `Ack`, and keeps its members.
pub fn ack_changes_no_member(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every([vec![receive(mixed_members(4)), ack(), members()]], matches_reference)
}
