//! The balance of the manager's shards over the present members.

use ex15_protocol::{Algorithm, Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use proptest::{collection::vec, prelude::*};

use crate::judge::histories::{life_cycle, membership_event, outage};
use crate::judge::model::{Call, determined_calls};
use crate::judge::{LOCAL, PAST_U8, check_fixed, with_queries};

/// Generates membership changes, each followed by the step `query`.
fn changes_with_query(query: Step) -> impl Strategy<Value = Vec<Step>> {
    let event = prop_oneof![2 => membership_event(), 1 => outage(2)];

    (1..40_u16, vec(event, 1..7)).prop_map(move |(shard_count, events)| {
        let mut script = vec![manager(LOCAL, shard_count, Algorithm::Bully), join(), query.clone()];
        script.extend(with_queries(events, std::slice::from_ref(&query)));
        script
    })
}

/// Returns whether a member can hold `load` shards if `shard_count` shards are balanced over
/// `member_count` members.
fn is_balanced_load(load: usize, shard_count: u16, member_count: usize) -> bool {
    let lightest = usize::from(shard_count) / member_count;
    let heaviest = usize::from(shard_count).div_ceil(member_count);
    load == lightest || load == heaviest
}

/// The property that `members` shows the shards balanced over the members that must be present.
fn balances_the_shards(case: &Case<'_, Script>) -> Result<(), Violation> {
    for call in determined_calls(case) {
        let Response::member_shards(shards_by_member) = call.response else {
            continue;
        };
        let Some(has_joined) = call.model.has_joined else {
            continue;
        };

        let mut present = call.model.present_others();
        present.extend(has_joined.then_some(call.model.local_id));
        present.sort_unstable();

        require_only_present_holders(&call, shards_by_member, &present)?;
        if !present.is_empty() {
            require_each_shard_once(&call, shards_by_member)?;
            require_balanced_loads(&call, shards_by_member, &present)?;
        }
    }
    Ok(())
}

fn require_only_present_holders(
    call: &Call<'_>,
    shards_by_member: &[(u64, Vec<u32>)],
    present: &[u64],
) -> Result<(), Violation> {
    for (id, shards) in shards_by_member {
        ensure!(
            shards.is_empty() || present.contains(id),
            call.violation(format!("only the present members {present:?} hold shards"))
        );
    }
    Ok(())
}

fn require_each_shard_once(call: &Call<'_>, shards_by_member: &[(u64, Vec<u32>)]) -> Result<(), Violation> {
    let mut held_shards = Vec::new();
    for (_, shards) in shards_by_member {
        held_shards.extend_from_slice(shards);
    }
    held_shards.sort_unstable();

    let shard_count = u32::from(call.model.shards);
    let expected = format!("each of the {shard_count} shards is held by one member");
    ensure!(held_shards == Vec::from_iter(0..shard_count), call.violation(expected));
    Ok(())
}

/// Requires that each of the `present` members holds an even share of the shards.
fn require_balanced_loads(
    call: &Call<'_>,
    shards_by_member: &[(u64, Vec<u32>)],
    present: &[u64],
) -> Result<(), Violation> {
    let shard_count = call.model.shards;
    let member_count = present.len();

    for (id, shards) in shards_by_member {
        if present.contains(id) && !is_balanced_load(shards.len(), shard_count, member_count) {
            return Err(call.violation(format!(
                "{shard_count} shards spread evenly over {member_count} members"
            )));
        }
    }
    Ok(())
}

/// R12: each shard belongs to exactly one present member, and loads differ by at most one.
pub fn shards_are_balanced_over_the_present_members(property: &mut PropertyRunner<Script>) -> Verdict {
    let three_members_with = |count| {
        vec![
            manager(0, count, Algorithm::Bully),
            join(),
            beat(1),
            beat(2),
            member_shards(),
        ]
    };

    let divides_by_zero_shards = three_members_with(0);
    let each_member_needs_a_shard = three_members_with(1);
    let shard_count_is_narrowed = three_members_with(PAST_U8);
    let some_state_change_does_not_rebalance = life_cycle(member_shards());
    let fixed = [
        divides_by_zero_shards,
        each_member_needs_a_shard,
        shard_count_is_narrowed,
        some_state_change_does_not_rebalance,
    ];

    property
        .cases(48)
        .forall(changes_with_query(member_shards()), balances_the_shards)
        .and_then(|| check_fixed(property, &fixed, balances_the_shards))
}

/// The property that `my_shards` returns an even share after `join`, and nothing after `leave`.
fn returns_the_local_share(case: &Case<'_, Script>) -> Result<(), Violation> {
    for call in determined_calls(case) {
        let Response::my_shards(local_shards) = call.response else {
            continue;
        };
        let shard_count = call.model.shards;
        let member_count = call.model.present_others().len() + 1;

        match call.model.has_joined {
            Some(true) if !is_balanced_load(local_shards.len(), shard_count, member_count) => {
                let expected = format!("an even share of {shard_count} shards among {member_count} members");
                return Err(call.violation(expected));
            }
            Some(false) if !local_shards.is_empty() => {
                return Err(call.violation(format!("[], because {} has left", call.model.local_id)));
            }
            _ => {}
        }
    }
    Ok(())
}

/// R12: `my_shards` returns the local node's balanced share, or nothing after `leave`.
pub fn my_shards_returns_the_local_share(property: &mut PropertyRunner<Script>) -> Verdict {
    let some_state_change_does_not_rebalance = life_cycle(my_shards());
    let shard_count_is_narrowed = vec![manager(0, PAST_U8, Algorithm::Bully), join(), my_shards()];
    let fixed = [some_state_change_does_not_rebalance, shard_count_is_narrowed];

    property
        .cases(48)
        .forall(changes_with_query(my_shards()), returns_the_local_share)
        .and_then(|| check_fixed(property, &fixed, returns_the_local_share))
}
