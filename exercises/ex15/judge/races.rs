//! Concurrent calls to the manager.

use ex15_protocol::{Algorithm, Op, Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use runner::schedule::Schedule;

use crate::judge::model::present_ids;
use crate::judge::ownership::{last_member_leaves, ownership_queries, shards_follow_the_members};
use crate::judge::{LOCAL, LONG_SILENCE};

/// The member that is suspected before each race, so that one more check makes it unreachable.
const SUSPECT: u64 = 1;
// Nodes whose first heartbeat is part of a race.
const NEWCOMER: u64 = 2;
const OTHER_NEWCOMER: u64 = 3;

/// The state of the local node before a race.
#[derive(Clone, Copy, PartialEq, Eq)]
enum LocalNode {
    Joined,
    /// Saves the connection to the seed in each of the many runs of a race.
    NotJoined,
}

/// Returns a script that races two calls while [`SUSPECT`] is suspected, and then makes `queries`.
fn race_script(local_node: LocalNode, first: Op, second: Op, queries: &[Step]) -> Vec<Step> {
    // Few shards and heartbeats keep the runs short.
    const SHARDS: u16 = 2;
    const BEATS: u8 = 5;

    let mut script = vec![manager(LOCAL, SHARDS, Algorithm::Bully)];
    if local_node == LocalNode::Joined {
        script.push(join());
    }
    script.extend([beat_regularly(vec![SUSPECT], BEATS), pass(LONG_SILENCE), check()]);

    script.push(race(first, second, Schedule::default()));
    script.extend_from_slice(queries);
    script
}

/// R11, R12: after concurrent calls, each shard belongs to one present member, and no heartbeat or
/// `leave` is lost.
pub fn concurrent_calls_leave_each_shard_one_owner(property: &mut PropertyRunner<Script>) -> Verdict {
    // A panic when no member is left does no harm, so such a manager always keeps a member.
    let may_become_empty = property.returns(&last_member_leaves());
    let local_node = if may_become_empty {
        LocalNode::NotJoined
    } else {
        LocalNode::Joined
    };

    let queries = ownership_queries();
    let mut scripts = vec![
        race_script(local_node, Op::Beat(NEWCOMER), Op::Check, &queries),
        race_script(local_node, Op::Beat(SUSPECT), Op::Check, &queries),
        race_script(local_node, Op::Beat(NEWCOMER), Op::Beat(OTHER_NEWCOMER), &queries),
        race_script(local_node, Op::Beat(NEWCOMER), Op::Beat(NEWCOMER), &queries),
        race_script(LocalNode::Joined, Op::Beat(NEWCOMER), Op::Leave, &queries),
    ];
    if may_become_empty {
        scripts.push(race_script(LocalNode::Joined, Op::Check, Op::Leave, &queries));
    }

    property.races(scripts, shards_follow_concurrent_calls)
}

/// The property [`shards_follow_the_members`], whose violations are attributed to concurrency.
fn shards_follow_concurrent_calls(case: &Case<'_, Script>) -> Result<(), Violation> {
    let rule = "R11: after concurrent calls, the states and the shards are those of some order of the calls.";
    shards_follow_the_members(case).map_err(|violation| violation.rule(rule))
}

/// The property that a subscriber sees the members that `members` has just shown as present, and
/// that [`NEWCOMER`] is among them.
fn publishes_the_present_members(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut present = Vec::new();
    for (at, _, response) in case.steps() {
        match response {
            Response::members(members) => present = present_ids(members),
            Response::read_receiver(notification) => {
                let is_right = notification.members == present && present.contains(&NEWCOMER);
                let expected = format!("the present members {present:?}, with node {NEWCOMER} among them");
                ensure!(
                    is_right,
                    Violation::new(at, expected, format!("{:?}", notification.members))
                );
            }
            _ => {}
        }
    }
    Ok(())
}

/// R11, R15: after concurrent calls, subscribers see the present members.
pub fn concurrent_calls_publish_the_present_members(property: &mut PropertyRunner<Script>) -> Verdict {
    let queries = [members(), read_receiver(0)];
    let scripts = vec![
        race_script(
            LocalNode::NotJoined,
            Op::Beat(NEWCOMER),
            Op::Beat(OTHER_NEWCOMER),
            &queries,
        ),
        race_script(LocalNode::NotJoined, Op::Beat(NEWCOMER), Op::Check, &queries),
    ];
    property.races(scripts, publishes_the_present_members)
}
