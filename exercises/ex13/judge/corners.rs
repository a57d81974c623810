//! Checks of unusual IDs, keys, values, sizes and faults. The critical checks run the same helpers.

use ex13_protocol::{LEADER, Op, Response, Script, Step, StoredVote, steps::*};
use judge::generators::{Alphabet, boundary_values, texts};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink};

use crate::judge::clients::{keys_are_confused, redirects_or_forwards};
use crate::judge::generators::{binary_value, get_a, joint, query_after_each, set_a, set_op};
use crate::judge::in_cluster::serves_requests;
use crate::judge::log::each_kind;
use crate::judge::metrics::check_idle_cluster;
use crate::judge::model::{keeps_data, keeps_state, reaches_the_connected_voters};
use crate::judge::snapshots::{FETCHED, transfer_after};
use crate::judge::state_machine::{SOURCE, TARGET, matches_except_apply, responds_to_each_entry};
use crate::judge::{LONG_KEY, LONG_VALUE, Property, check_each_response};

/// The largest number of entries or keys.
const MANY: u16 = 1025;

/// The largest term, index or ID. Neither `u32` nor `f64` holds it.
const LARGE: u64 = (1 << 53) + 1;

/// IDs in no order, which are equal once they are cut to 6, 8 or 32 bits. The first node leads first.
const UNUSUAL_IDS: [u64; 5] = [0, 1 << 32, 256, LARGE, 64];

/// Returns keys that an inexact comparison or a text encoding would confuse.
fn unusual_keys() -> Vec<String> {
    let mut keys = texts(Alphabet::Any, LONG_KEY);
    keys.extend(["", "a\0", "/a", "a/", "__a"].map(String::from));
    keys
}

/// Returns a value of `length` bytes, in which every byte occurs if there is room.
fn value_of_length(length: usize) -> Vec<u8> {
    (0..=u8::MAX).rev().cycle().take(length).collect()
}

/// R4, R5: the storage keeps any terms, IDs and indices, and changes many entries at once.
pub fn storage_handles_unusual_ids_and_sizes(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut index_is_cut = Vec::new();
    for gap in [255, 1 << 16, 1 << 32, LARGE] {
        index_is_cut.extend([
            purge_beyond(gap),
            append(1, 1, each_kind()),
            truncate(1),
            ends(),
            read(0, 2 * LARGE),
        ]);
    }

    let mut excluded_end_is_read = vec![start_at_zero(), read_before(None, 0), append(1, 1, each_kind())];
    for (from, to) in [(0, 0), (2, 2), (0, 1), (3, 9), (9, 9)] {
        excluded_end_is_read.extend([read_before(Some(from), to), read_before(None, to)]);
    }

    let own_entries_are_changed = vec![
        start_at_zero(),
        append_to_log(1, each_kind()),
        append_to_log(LARGE, each_kind()),
    ];
    let large_purge_is_cut = |count| {
        vec![
            append(1, 1, vec![Op::Blank; usize::from(count) + 2]),
            purge(count),
            ends(),
            read_with_reader(0),
        ]
    };

    let scripts = [index_is_cut, excluded_end_is_read, own_entries_are_changed];
    property
        .corners(|property| property.every(scripts, matches_reference))
        .and_then(|| property.sizes(MANY, large_purge_is_cut, matches_reference))
        .and_then(|| log_corners(property))
        .and_then(|| vote_corners(property, matches_reference))
}

/// Helper: checks a log with large terms and IDs, unusual entries, and many entries.
pub fn log_corners(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut id_is_cut = vec![start_at_zero()];
    for number in boundary_values(0..=LARGE) {
        id_is_cut.extend([append(number, number, vec![Op::Blank]), ends()]);
    }
    id_is_cut.push(read_with_reader(0));

    let mut writes = Vec::from_iter(unusual_keys().into_iter().map(|key| Op::Set(key, Vec::new())));
    writes.push(Op::Set("a".into(), value_of_length(MANY.into())));
    let entry_is_changed = vec![start_at_zero(), append(1, 1, writes), read_with_reader(0)];

    let long_range_is_cut = |count| {
        vec![
            start_at_zero(),
            append(1, 1, vec![Op::Blank; usize::from(count) + 1]),
            read_with_reader(0),
            truncate(count),
            append(2, 1, each_kind()),
            ends(),
            read_with_reader(0),
        ]
    };

    property
        .corners(|property| property.every([id_is_cut, entry_is_changed], matches_reference))
        .and_then(|| property.sizes(MANY, long_range_is_cut, matches_reference))
}

/// Helper: checks votes with the smallest and with large terms and IDs.
pub fn vote_corners(property: &mut PropertyRunner<Script>, holds: Property) -> Verdict {
    let mut vote_is_cut = vec![read_vote()];
    for term in boundary_values(0..=LARGE) {
        for (node, committed) in [(0, false), (0, true), (term + 1, false)] {
            vote_is_cut.extend([save_vote(StoredVote { term, node, committed }), read_vote()]);
        }
    }
    property.corners(|property| property.every([vote_is_cut], holds))
}

/// R6: a machine keeps any keys and values, and applies a batch of any size.
pub fn machine_handles_unusual_keys_and_sizes(property: &mut PropertyRunner<Script>) -> Verdict {
    let membership_is_cut = vec![apply(SOURCE, vec![unusual_membership()]), applied_state(SOURCE)];

    property
        .corners(|property| property.every([membership_is_cut], matches_except_apply))
        .and_then(|| machine_corners(property, keeps_state_and_responds))
}

fn keeps_state_and_responds(case: &Case<'_, Script>) -> Result<(), Violation> {
    responds_to_each_entry(case)?;
    keeps_state(case)
}

/// Returns a joint configuration with unusual IDs, many voters, and learners.
fn unusual_membership() -> Op {
    joint(&[0, 256, LARGE], &Vec::from_iter(1..=65), &[1 << 32, 1 << 33])
}

/// Returns a batch that writes each unusual key, and then deletes `a`.
fn write_unusual_keys() -> Step {
    let mut ops = Vec::new();
    for (tag, key) in (0..).zip(unusual_keys()) {
        ops.push(Op::Set(key, binary_value(tag)));
    }
    ops.extend([Op::Delete("a".into()), Op::Set("empty".into(), Vec::new())]);
    apply(SOURCE, ops)
}

fn read_unusual_keys(machine: u8) -> Vec<Step> {
    let keys = unusual_keys().into_iter().chain(["empty".to_owned()]);
    keys.map(|key| value(machine, key)).collect()
}

/// Returns a batch that writes `count` keys.
fn write_many_keys(count: u16) -> Step {
    apply(
        SOURCE,
        (0..count).map(|number| set_op(&format!("k{number}"), 1)).collect(),
    )
}

/// Reads the first and the last of `count` keys, those at the ends of their order as texts, and a
/// sample of the others.
fn read_many_keys(machine: u8, count: u16) -> Vec<Step> {
    let sample = (0..count).step_by(usize::from(count / 32 + 1));
    let numbers = sample.chain([9, 99, 999, count - 1]);
    numbers.map(|number| value(machine, format!("k{number}"))).collect()
}

/// Helper: checks a machine with unusual keys, long values and long batches.
pub fn machine_corners(property: &mut PropertyRunner<Script>, holds: Property) -> Verdict {
    let keys_are_confused = [vec![write_unusual_keys()], read_unusual_keys(SOURCE)].concat();
    let long_batch_is_cut = |count| [vec![write_many_keys(count)], read_many_keys(SOURCE, count)].concat();
    let long_value_is_cut = |length| {
        let write = Op::Set("a".into(), value_of_length(length));
        vec![apply(SOURCE, vec![write]), value(SOURCE, "a".into())]
    };

    property
        .corners(|property| property.every([keys_are_confused], holds))
        .and_then(|| property.sizes(MANY, long_batch_is_cut, holds))
        .and_then(|| property.sizes(MANY.into(), long_value_is_cut, holds))
}

/// R7: a snapshot carries any keys, values and members, however many, also after many snapshots.
pub fn snapshots_handle_unusual_keys_and_sizes(property: &mut PropertyRunner<Script>) -> Verdict {
    let keys_are_confused = [transfer_after(write_unusual_keys()), read_unusual_keys(TARGET)].concat();

    let mut members_are_lost = transfer_after(apply(SOURCE, vec![unusual_membership()]));
    members_are_lost.push(applied_state(TARGET));

    let large_map_is_cut = |count| {
        let mut script = transfer_after(write_many_keys(count));
        script.push(applied_state(TARGET));
        script.extend(read_many_keys(TARGET, count));
        script
    };
    let long_value_is_cut = |length| {
        let write = Op::Set("a".into(), value_of_length(length));
        [
            transfer_after(apply(SOURCE, vec![write])),
            vec![value(TARGET, "a".into())],
        ]
        .concat()
    };

    // The terms and the indices of these snapshots gain a digit.
    let mut later_snapshot_is_not_kept = Vec::new();
    for round in 0..65 {
        later_snapshot_is_not_kept.extend(transfer_after(apply(SOURCE, vec![set_op("a", round); 2])));
        later_snapshot_is_not_kept.extend([SOURCE, TARGET].map(|machine| fetch_snapshot(machine, FETCHED)));
    }

    property
        .corners(|property| {
            property
                .every([keys_are_confused], keeps_state)
                .and_then(|| property.every([members_are_lost], matches_except_apply))
                .and_then(|| property.every(shrink::if_short([later_snapshot_is_not_kept]), keeps_state))
        })
        .and_then(|| property.sizes(MANY, large_map_is_cut, keeps_state))
        .and_then(|| property.sizes(LONG_VALUE, long_value_is_cut, keeps_state))
}

/// R1: `new` accepts the ID 0 and large IDs, and two nodes from `new` have their own data.
pub fn single_nodes_handle_unusual_ids(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = [lone(0, 0), lone(256, 0), lone(MANY, 0), lone_pair()];
    property.corners(|property| property.every(steps.map(|step| vec![step]), matches_reference))
}

/// R2, R3: a cluster serves any keys and values, and many concurrent clients, whatever its IDs.
pub fn cluster_handles_unusual_requests_and_ids(property: &mut PropertyRunner<Script>) -> Verdict {
    let redirect_loses_the_id = [0, LARGE].map(|leader| {
        vec![
            use_ids(vec![leader]),
            start_cluster(3),
            set_at_follower("a".into(), vec![1]),
            get_at_follower("a".into()),
        ]
    });

    request_corners(property, keeps_data_and_refuses_nothing).and_then(|| {
        property.corners(|property| property.every(shrink::never(redirect_loses_the_id), redirects_or_forwards))
    })
}

fn keeps_data_and_refuses_nothing(case: &Case<'_, Script>) -> Result<(), Violation> {
    keeps_data(case)?;
    check_each_response(
        case,
        "success, because a majority is reachable",
        |response| match response {
            Response::set(reply) | Response::get(reply) => reply.is_acknowledged(),
            Response::crowd(crowd) => crowd.refused == 0,
            _ => true,
        },
    )
}

/// Helper: checks a cluster with unusual keys, a long value, and many concurrent clients.
pub fn request_corners(property: &mut PropertyRunner<Script>, holds: Property) -> Verdict {
    let keys_are_confused = [vec![start_cluster(3)], keys_are_confused(unusual_keys())].concat();
    let long_value_is_not_replicated = vec![
        start_cluster(3),
        set("a".into(), value_of_length(LONG_VALUE)),
        isolate(LEADER),
        get_a(),
    ];
    let clients_are_mixed_up = |clients| vec![start_cluster(3), crowd(clients)];

    property
        .corners(|property| {
            property
                .every([keys_are_confused], holds)
                .and_then(|| property.every(shrink::never([long_value_is_not_replicated]), holds))
        })
        .and_then(|| property.burst(65, 257, clients_are_mixed_up, holds))
}

/// R8: a cluster of any size and IDs recovers from isolations that repeat, overlap or last long.
pub fn cluster_recovers_from_repeated_and_overlapping_faults(property: &mut PropertyRunner<Script>) -> Verdict {
    let router_holds_one_isolation = vec![cut_off(2), cut_off(3), receivers(), restore(2), receivers(), restore(3)];
    let isolations_are_counted = vec![
        cut_off(2),
        cut_off(2),
        receivers(),
        restore(2),
        restore(4),
        receivers(),
        cut_off(4),
    ];
    let ids_are_cut = vec![cut_off(3), receivers(), restore(3), cut_off(1)];

    let scripts = [
        (Vec::new(), router_holds_one_isolation),
        (Vec::new(), isolations_are_counted),
        (Vec::from(UNUSUAL_IDS), ids_are_cut),
    ]
    .map(|(ids, faults)| [vec![use_ids(ids), start_cluster(5)], faults, vec![receivers()]].concat());

    property
        .corners(|property| property.every(shrink::never(scripts), reaches_the_connected_voters))
        .and_then(|| failover_corners(property))
}

/// Helper: checks failovers with unusual IDs and sizes, and isolations that repeat, overlap or last long.
pub fn failover_corners(property: &mut PropertyRunner<Script>) -> Verdict {
    let failovers = |size, rounds| {
        let mut script = vec![start_cluster(size), set_a(0)];
        for round in 1..=rounds {
            script.extend([isolate(LEADER), get_a(), set_a(round)]);
        }
        script
    };
    let ids_are_cut = [
        vec![use_ids(UNUSUAL_IDS.into())],
        failovers(4, 2),
        vec![get_isolated("a".into())],
    ]
    .concat();
    let reconnection_ends_another_isolation = vec![
        start_cluster(3),
        set_a(1),
        strand_leader(),
        set_isolated("a".into(), vec![2]),
        get_a(),
    ];
    let router_gives_up_on_failovers = failovers(3, 17);
    let large_cluster_is_cut = vec![start_cluster(17), set_a(1), get_a()];
    let pair_does_not_serve = vec![start_cluster(2), set_a(1), get_a()];

    // With node 2 isolated, a write succeeds only if node 3 has caught up on more than one batch.
    let absent_node_is_given_up = vec![
        start_cluster(3),
        isolate(3),
        fill(200),
        fill(120),
        idle(17_000),
        isolate(2),
        set_a(1),
        get_a(),
    ];

    let scripts = [
        ids_are_cut,
        reconnection_ends_another_isolation,
        router_gives_up_on_failovers,
        large_cluster_is_cut,
        pair_does_not_serve,
        absent_node_is_given_up,
    ];
    property.corners(|property| property.every(shrink::never(scripts), keeps_data))
}

/// R9: `change_membership` takes any IDs in any order, repeated IDs, and nodes that were removed.
pub fn membership_handles_unusual_lists_of_voters(property: &mut PropertyRunner<Script>) -> Verdict {
    let changing = |ids: &[u64], changes: Vec<Vec<u8>>| {
        let changes = Vec::from_iter(changes.into_iter().map(change_exactly));
        let mut script = vec![use_ids(ids.into()), start_cluster(3)];
        script.extend(query_after_each(&changes, &[reported_voters()]));
        script.push(receivers());
        script
    };

    let list_is_taken_for_a_set = changing(&[], vec![vec![4, 1, 4, 2], vec![1, 1, 2]]);
    let ids_are_cut = changing(&[256, 1 << 32, 7, 0, LARGE], vec![vec![1, 2, 3, 4, 5], vec![4, 5]]);
    let removed_node_cannot_return = changing(&[], [vec![1, 2], vec![1, 2, 3]].into_iter().cycle().take(18).collect());
    let long_list_is_cut = changing(&[], vec![(1..=17).collect()]);

    let scripts = [
        list_is_taken_for_a_set,
        ids_are_cut,
        removed_node_cannot_return,
        long_list_is_cut,
    ];
    property.corners(|property| property.every(shrink::never(scripts), reaches_the_connected_voters))
}

/// R10: metrics are right without a cluster, with any IDs, after a failover, and beside a learner.
pub fn metrics_handle_unusual_ids_and_states(property: &mut PropertyRunner<Script>) -> Verdict {
    let empty_log_is_misreported = vec![new_node_metrics(0), new_node_metrics(LARGE)];
    let learner_is_a_voter = vec![start_cluster(3), add_unreachable(), voters_match_log()];
    let index_is_cut = vec![start_cluster(1), fill(u8::MAX), fill(2), last_index_matches()];

    let ids_are_cut = [
        use_ids(UNUSUAL_IDS.into()),
        start_cluster(4),
        node_metrics(),
        isolate(LEADER),
        rejoin(),
        set_a(1),
        node_metrics(),
    ];
    let agree = |case: &Case<'_, Script>| {
        let mut voters = UNUSUAL_IDS[..4].to_vec();
        voters.sort_unstable();
        for (at, _, response) in case.steps() {
            if let Response::node_metrics(nodes) = response {
                check_idle_cluster(at, nodes, &voters)?;
            }
        }
        Ok(())
    };

    let verdict = property.corners(|property| {
        property
            .every([empty_log_is_misreported], matches_reference)
            .and_then(|| property.every(shrink::never([learner_is_a_voter, index_is_cut]), metrics_match_the_log))
            .and_then(|| property.every(shrink::never([ids_are_cut]), agree))
    });
    property.require_progress(verdict, serves_requests())
}

fn metrics_match_the_log(case: &Case<'_, Script>) -> Result<(), Violation> {
    check_each_response(case, "true", |response| {
        !matches!(
            response,
            Response::voters_match_log(false) | Response::last_index_matches(false)
        )
    })
}
