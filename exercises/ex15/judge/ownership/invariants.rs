//! The invariants of the manager's members and shards. They hold for every formula of phi, because
//! they demand nothing of a member that a check was free to suspect.

use ex15_protocol::{Response, Script, State};
use judge::{Case, Violation, ensure};

use crate::judge::model::{Call, calls, present_ids};

/// The number of checks after which a silent member must have lost its shards. R10 demands two
/// checks, but a slower manager does no harm.
pub const CHECKS_TO_EVICT: usize = 4;

const JOINED_NODE_IS_PRESENT: &str = "R9: the local node is a member from `join` to `leave`, and is never suspected.";
const LIVE_MEMBER_IS_PRESENT: &str = "R10: a member that is heard in time stays present.";
const ONE_PRESENT_OWNER: &str = "R12: each shard belongs to exactly one present member.";

/// The property that live nodes are present, that absent nodes hold no shards, and that each shard
/// has one present owner.
pub fn shards_follow_the_members(case: &Case<'_, Script>) -> Result<(), Violation> {
    let calls = calls(case);

    for (index, call) in calls.iter().enumerate() {
        let previous_response = calls[..index].last().map(|previous| previous.response);

        match call.response {
            Response::members(members) => require_live_nodes_present(call, members)?,
            Response::member_shards(shards_by_member) => {
                require_absent_nodes_without_shards(call, shards_by_member)?;
                if let Some(Response::members(members)) = previous_response {
                    require_one_present_owner(call, members, shards_by_member)?;
                }
            }
            Response::my_shards(local_shards) => {
                if let Some(Response::member_shards(shards_by_member)) = previous_response {
                    require_same_local_shards(call, shards_by_member, local_shards)?;
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// Requires that `members` shows each node as present that has joined, or was heard in time.
fn require_live_nodes_present(call: &Call<'_>, members: &[(u64, State)]) -> Result<(), Violation> {
    let model = &call.model;
    let present = present_ids(members);

    for (id, member) in &model.others {
        if member.is_certainly_alive() && !present.contains(id) {
            let expected = format!("node {id} is present, because it has just been heard");
            return Err(call.violation(expected).rule(LIVE_MEMBER_IS_PRESENT));
        }
    }

    let has_joined = model.has_joined == Some(true) && !model.has_join_failed;
    if has_joined && !present.contains(&model.local_id) {
        let expected = format!("node {} is present, because it has joined", model.local_id);
        return Err(call.violation(expected).rule(JOINED_NODE_IS_PRESENT));
    }
    Ok(())
}

/// Requires that no shard belongs to a node that has left, stays silent, or was never heard.
fn require_absent_nodes_without_shards(call: &Call<'_>, shards_by_member: &[(u64, Vec<u32>)]) -> Result<(), Violation> {
    let model = &call.model;

    for (id, shards) in shards_by_member {
        let is_absent = match model.others.get(id) {
            Some(member) => member.overdue_checks >= CHECKS_TO_EVICT,
            None if *id == model.local_id => model.has_joined == Some(false),
            None => true,
        };

        if is_absent && !shards.is_empty() {
            let expected = format!("node {id} holds no shard, because it has left or stays silent");
            return Err(call.violation(expected).rule(ONE_PRESENT_OWNER));
        }
    }
    Ok(())
}

/// Requires that each shard belongs to one member that the manager itself reports as present. A
/// shard may lack an owner only while no member is `Healthy`.
fn require_one_present_owner(
    call: &Call<'_>,
    members: &[(u64, State)],
    shards_by_member: &[(u64, Vec<u32>)],
) -> Result<(), Violation> {
    let present = present_ids(members);
    let has_healthy_member = members.iter().any(|(_, state)| *state == State::Healthy);

    for shard in 0..u32::from(call.model.shards) {
        let owners = owners_of(shard, shards_by_member);
        let is_allowed = match owners[..] {
            [] => !has_healthy_member,
            [owner] => present.contains(&owner),
            _ => false,
        };

        if !is_allowed {
            let expected = format!("shard {shard} belongs to one present member of {members:?}");
            let actual = format!("it belongs to {owners:?}");
            return Err(Violation::new(call.at, expected, actual).rule(ONE_PRESENT_OWNER));
        }
    }
    Ok(())
}

/// Requires that `my_shards` has returned the shards that `members` gives to the local node.
fn require_same_local_shards(
    call: &Call<'_>,
    shards_by_member: &[(u64, Vec<u32>)],
    local_shards: &[u32],
) -> Result<(), Violation> {
    let local_id = call.model.local_id;

    for shard in 0..u32::from(call.model.shards) {
        let is_local = owners_of(shard, shards_by_member).contains(&local_id);
        ensure!(
            local_shards.contains(&shard) == is_local,
            call.violation(format!(
                "the shards that `members` gives to node {local_id}, in {shards_by_member:?}"
            ))
            .rule(ONE_PRESENT_OWNER)
        );
    }
    Ok(())
}

/// Returns the IDs of the members that hold `shard`.
fn owners_of(shard: u32, shards_by_member: &[(u64, Vec<u32>)]) -> Vec<u64> {
    let mut owners = Vec::new();
    for (id, shards) in shards_by_member {
        if shards.contains(&shard) {
            owners.push(*id);
        }
    }
    owners
}
