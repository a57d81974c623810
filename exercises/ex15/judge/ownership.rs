//! The critical check of the manager's shards: each shard has one owner that is present, however
//! unbalanced the loads are.

mod invariants;

use ex15_protocol::{Algorithm, Script, Step, steps::*};
use invariants::CHECKS_TO_EVICT;
pub use invariants::shards_follow_the_members;
use judge::{Epilogue, PropertyRunner, Verdict};
use proptest::sample::{select, subsequence};
use proptest::{collection::vec, prelude::*};

use crate::judge::histories::{bully_manager, other_members};
use crate::judge::{
    BEATS, EXTREME_IDS, LOCAL, LONG_SILENCE, LONGER_SILENCE, PAST_U8, SHARDS, check_fixed, with_queries,
};

/// Half the time between two heartbeats of `beat_regularly`, in milliseconds.
const HALF_AN_INTERVAL: u32 = 500;
/// A silence that is long even for a member that has had several outages, in milliseconds.
const FINAL_SILENCE: u32 = 10 * LONGER_SILENCE;

/// A few members on both sides of the local node.
const FEW_MEMBERS: [u64; 4] = [1, 2, 6, 7];

/// After each history, all members fall silent for good, and the manager checks them.
const ALL_FALL_SILENT: Epilogue<Step> = Epilogue {
    pass_time: |_| [vec![pass(FINAL_SILENCE)], repeated_checks()].concat(),
    is_query: |step| ownership_queries().contains(step),
};

/// Returns the queries that show the members and their shards, in the order that the invariants
/// expect.
pub fn ownership_queries() -> [Step; 3] {
    [members(), member_shards(), my_shards()]
}

/// Returns enough checks to evict a silent member.
fn repeated_checks() -> Vec<Step> {
    vec![check(); CHECKS_TO_EVICT]
}

/// Returns a script in which the only member leaves, so that no node is left for the shards.
pub fn last_member_leaves() -> Vec<Step> {
    vec![bully_manager(), join(), leave()]
}

/// Returns the events that are not core operations, as far as the submission has them.
///
/// The script's clock can overtake the real clock, so `check_now` may meet a heartbeat in the
/// future. A panic on such a heartbeat does no harm, and only removes the event.
fn optional_events(property: &mut PropertyRunner<Script>) -> Vec<Vec<Step>> {
    let future_heartbeats = vec![
        bully_manager(),
        join(),
        pass(LONG_SILENCE),
        beat_regularly(vec![1], BEATS),
    ];

    let mut events = Vec::new();
    for event in [vec![check_now(), check_now()], vec![subscribe(0)]] {
        let probe = [future_heartbeats.clone(), event.clone()].concat();
        if property.returns(&probe) {
            events.push(event);
        }
    }
    events
}

/// Generates any heartbeats, silences, checks, joins and leaves, with queries after each event. The
/// `optional_events` occur too.
fn histories(optional_events: Vec<Vec<Step>>) -> impl Strategy<Value = Vec<Step>> {
    // `select` needs at least one event, even if the submission has no optional ones.
    let mut check_or_optional = vec![vec![check()]];
    check_or_optional.extend(optional_events);

    let event = prop_oneof![
        2 => select(&FEW_MEMBERS).prop_map(|id| vec![beat(id)]),
        2 => other_members(1).prop_map(|ids| vec![beat_regularly(ids, BEATS)]),
        2 => Just(vec![leave()]),
        2 => Just(vec![join()]),
        2 => select(&[LONG_SILENCE, LONGER_SILENCE]).prop_map(|millis| vec![pass(millis), check()]),
        1 => Just(vec![check()]),
        3 => select(check_or_optional),
    ];

    (1..20_u16, other_members(0), vec(event, 2..9)).prop_map(|(shard_count, heard_before_join, events)| {
        let mut script = vec![manager(LOCAL, shard_count, Algorithm::Bully)];
        script.extend([beat_regularly(heard_before_join, BEATS), join()]);
        script.extend(ownership_queries());

        script.extend(with_queries(events, &ownership_queries()));
        script
    })
}

/// Generates two outages of the same members, which return in between. The local node may leave
/// after the first outage.
fn repeated_outages() -> impl Strategy<Value = Vec<Step>> {
    let survivors = subsequence(FEW_MEMBERS.to_vec(), 0..FEW_MEMBERS.len());

    (survivors, any::<bool>()).prop_map(|(survivors, leaves)| {
        let mut script = vec![bully_manager(), join()];
        script.extend(outage_except(&survivors, LONG_SILENCE));
        script.extend(leaves.then(leave));
        script.extend(ownership_queries());

        script.extend(outage_except(&survivors, LONGER_SILENCE));
        script.extend(ownership_queries());
        script
    })
}

/// Returns regular heartbeats of [`FEW_MEMBERS`], a silence after which only the `survivors` are
/// heard, and enough checks to evict the other members.
fn outage_except(survivors: &[u64], silence_ms: u32) -> Vec<Step> {
    let mut steps = vec![beat_regularly(FEW_MEMBERS.to_vec(), BEATS), pass(silence_ms)];
    steps.push(beat_regularly(survivors.to_vec(), 1));
    steps.extend(repeated_checks());
    steps
}

/// Returns a script in which the members `ids` send `beats` heartbeats each, and are checked before
/// the next heartbeat is due. Then all members but the last fall silent.
fn steady_then_silent(shard_count: u16, ids: &[u64], beats: u8) -> Vec<Step> {
    let mut script = vec![manager(LOCAL, shard_count, Algorithm::Bully), join()];
    script.extend([beat_regularly(ids.to_vec(), beats), pass(HALF_AN_INTERVAL)]);
    script.extend(repeated_checks());
    script.extend(ownership_queries());

    let survivor = ids[ids.len() - 1];
    script.extend([pass(LONG_SILENCE), beat_regularly(vec![survivor], 1)]);
    script.extend(repeated_checks());
    script.extend(ownership_queries());
    script
}

/// R12, R10, R9: each shard belongs to one present member. A node that has left or stays silent
/// loses its shards, and one that has joined or has just been heard stays present.
pub fn each_shard_has_one_present_member(property: &mut PropertyRunner<Script>) -> Verdict {
    let histories = histories(optional_events(property));

    let leaves_twice = vec![bully_manager(), join(), beat(1), leave(), leave()];
    let verdict = property.tolerating_panics(&[last_member_leaves(), leaves_twice], |property| {
        let verdict = property.cases(12).forall(repeated_outages(), shards_follow_the_members);

        property.epilogue(ALL_FALL_SILENT);
        verdict.and_then(|| property.cases(32).forall(histories, shards_follow_the_members))
    });

    let many_members = Vec::from_iter((LOCAL + 1..).take(PAST_U8.into()));
    let ids_or_counts_are_narrowed = steady_then_silent(PAST_U8, &EXTREME_IDS, u8::MAX);
    let member_table_is_bounded = steady_then_silent(SHARDS, &many_members, BEATS);

    verdict
        .and_then(|| check_fixed(property, &[ids_or_counts_are_narrowed], shards_follow_the_members))
        .and_then(|| property.burst(&member_table_is_bounded, shards_follow_the_members))
}
