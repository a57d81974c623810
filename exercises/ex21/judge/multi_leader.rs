//! Multi-leader writes and replication.

use ex21_protocol::{Resolver, Script, Slot, Step};
use judge::{BURST, PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::generators::{after, any_key};
use crate::judge::multi_leader_model::{replicates_like_reference, require_replication, write_to_unknown_leader};
use crate::judge::scripts::*;
use crate::judge::{TIME_PASSES, check_fixed, check_generated};

/// Generates a write of a new value to one of the first `leaders` leaders, which need not exist.
fn new_write(leaders: u16) -> impl Strategy<Value = Step> {
    (0..leaders, any_key()).prop_map(|(leader, key)| put_at(leader, key))
}

/// Generates a write of one of only two values, to one of the first three leaders.
fn repeated_write() -> impl Strategy<Value = Step> {
    (0..3_u16, select(vec!["a", "b"])).prop_map(|(leader, value)| with_value(put_at(leader, KEY), value))
}

/// Returns steps that replicate, and then look at the data of every leader.
fn replicate_and_observe() -> Vec<Step> {
    vec![
        replicate(),
        leader_copies(KEY),
        leader_copies(OTHER_KEY),
        leader_sizes(),
    ]
}

/// R10: the leaders are those that were added, each in its region.
pub fn leaders_are_listed_with_their_regions(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![(0..5_u16).prop_map(add_leader), Just(leader_regions())];
    let generated = after(vec![multi_leader(Resolver::LastWrite, 1)], steps, 6);

    check_generated(property.cases(16), generated, &[], matches_reference)
}

/// R10: until `replicate`, only the named leader has a write, and an unknown leader gives
/// `NoLeader`.
pub fn write_stays_on_its_leader_until_replicate(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![new_write(4), any_key().prop_map(leader_copies)];
    let generated = after(vec![multi_leader(Resolver::LastWrite, 3)], steps, 12);

    let write_goes_to_a_similar_id = for_similar_names(|leader, similar| {
        vec![
            multi_leader(Resolver::LastWrite, 0),
            add_leader(leader),
            put_at(similar, KEY),
            add_leader(similar),
            leader_copies(KEY),
            put_at(similar, KEY),
            add_leader(2),
            leader_copies(KEY),
        ]
    });
    let write_merges_or_replicates = vec![
        multi_leader(Resolver::Union, 5),
        put_at(0, KEY),
        put_at(0, KEY),
        put_at(4, KEY),
        leader_copies(KEY),
        put_keys_at(WRAPS_U8),
        leader_sizes(),
    ];
    let fixed = [write_goes_to_a_similar_id, vec![write_merges_or_replicates]].concat();

    check_generated(property.cases(64), generated, &[], matches_reference)
        .and_then(|| check_fixed(property, fixed, matches_reference))
}

/// R11, R12: after `replicate`, all leaders, including new ones, hold the last write of every key.
pub fn leaders_agree_on_the_last_write(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        4 => new_write(3),
        2 => new_write(5),
        4 => repeated_write(),
        2 => Just(replicate()),
        1 => (3..=4_u16).prop_map(add_leader),
    ];
    let generated = after(vec![multi_leader(Resolver::LastWrite, 3)], steps, 12);

    let large_change_list_is_truncated = [
        multi_leader(Resolver::LastWrite, 2),
        put_keys_at(BURST),
        add_leader(2),
        replicate(),
        leader_sizes(),
    ];

    let verdict = property.tolerating_panics(&[write_to_unknown_leader()], |property| {
        check_generated(
            property.cases(64),
            generated,
            &replicate_and_observe(),
            replicates_like_reference,
        )
        .and_then(|| check_fixed(property, unreplicated_writes(), replicates_like_reference))
    });
    verdict
        .and_then(|| require_replication(property))
        .and_then(|| property.burst(&large_change_list_is_truncated, replicates_like_reference))
}

/// Returns scripts with last writes that a faulty `replicate` does not give to every leader.
fn unreplicated_writes() -> Vec<Vec<Step>> {
    let cluster = multi_leader(Resolver::LastWrite, 2);
    let mut scripts = unusual_writes(&[cluster], |key| put_at(1, key), &[replicate()], leader_copies);

    for after_first_write in [vec![replicate()], vec![]] {
        scripts.push(repeated_value_loses(0, 1, &after_first_write));
        scripts.push(repeated_value_loses(1, 0, &after_first_write));
    }

    let new_leader_gets_only_recent_changes = vec![
        multi_leader(Resolver::LastWrite, 1),
        put_keys_at(MANY_KEYS),
        replicate(),
        add_leader(1),
        replicate(),
        leader_sizes(),
    ];
    scripts.push(new_leader_gets_only_recent_changes);
    scripts
}

/// Returns a script in which `leader` writes the same value before and after two writes of `rival`.
/// The repeated value must win, although the rival has written as often.
fn repeated_value_loses(leader: Slot, rival: Slot, after_first_write: &[Step]) -> Vec<Step> {
    let repeated = || with_value(put_at(leader, KEY), "a");

    let mut script = vec![multi_leader(Resolver::LastWrite, 2), repeated()];
    script.extend_from_slice(after_first_write);
    script.extend([put_at(rival, KEY), put_at(rival, KEY), repeated()]);
    script.extend([replicate(), leader_copies(KEY)]);
    script
}

/// R11, R13: after `replicate`, all leaders hold the merge of each leader's last write of a key.
pub fn conflicting_writes_are_merged(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = after(vec![multi_leader(Resolver::Union, 3)], new_write(3), 8);

    let mut merges_at_most_16_writes = vec![multi_leader(Resolver::Union, MANY_NODES)];
    merges_at_most_16_writes.extend((0..MANY_NODES).map(|leader| put_at(leader, KEY)));
    merges_at_most_16_writes.extend(replicate_and_observe());

    check_generated(
        property.cases(64),
        generated,
        &replicate_and_observe(),
        replicates_like_reference,
    )
    .and_then(|| check_fixed(property, [merges_at_most_16_writes], replicates_like_reference))
    .and_then(|| require_replication(property))
}

/// R11: `replicate` merges only the writes made since the previous replication, one per leader.
pub fn replicate_merges_only_concurrent_writes(property: &mut PropertyRunner<Script>) -> Verdict {
    let without_conflicts = vec(new_write(3), 2..6).prop_map(|writes| {
        let mut script = vec![multi_leader(Resolver::Union, 3)];
        for write in writes {
            script.extend([write, replicate()]);
        }
        script
    });

    // A later write would hide a wrong merge, so each replication is observed.
    let round = prop_oneof![
        3 => new_write(4).prop_map(|write| vec![write]),
        3 => repeated_write().prop_map(|write| vec![write]),
        2 => Just(replicate_and_observe()),
        1 => Just(vec![add_leader(3)]),
    ];
    let with_conflicts =
        vec(round, 1..20).prop_map(|rounds| [vec![multi_leader(Resolver::Sum, 3)], rounds.concat()].concat());

    let first_write_of_a_new_leader_is_merged = vec![
        multi_leader(Resolver::Sum, 1),
        put_at(0, KEY),
        replicate(),
        add_leader(1),
        put_at(1, KEY),
        replicate(),
        leader_copies(KEY),
    ];

    let ending = replicate_and_observe();
    let verdict = property.tolerating_panics(&[write_to_unknown_leader()], |property| {
        property.epilogue(TIME_PASSES);
        check_generated(
            property.cases(24),
            without_conflicts,
            &ending,
            replicates_like_reference,
        )
        .and_then(|| check_generated(property.cases(64), with_conflicts, &ending, replicates_like_reference))
        .and_then(|| {
            check_fixed(
                property,
                [first_write_of_a_new_leader_is_merged],
                replicates_like_reference,
            )
        })
    });
    verdict.and_then(|| require_replication(property))
}
