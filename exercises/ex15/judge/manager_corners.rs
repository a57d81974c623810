//! The corners of a `ClusterManager`: unusual IDs and settings, many members, and repeated calls.

use ex15_protocol::{Node, Response, Script, State, Step, steps::*};
use judge::generators::sizes;
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};

use crate::judge::LONG_SILENCE;
use crate::judge::corners::{MANY, VERY_FEW, check_corners, first_ids, unusual_ids};
use crate::judge::detector_corners::unusual_intervals;
use crate::judge::members::{
    BEATS, LOCAL, USUAL_INTERVAL_MS, interval_is_cut, member_corners, publishes_live_members, silence_and_return,
    trusts_exactly_the_live_members, usual_manager,
};

/// An ID above any that a manager may make up for its seed.
const HIGHEST: u64 = u64::MAX - 1000;

/// The times that the local node joins and leaves.
const JOINS: usize = 2;

/// The most members that share the shards: the local node, one sender, and perhaps the seed.
const MOST_OWNERS: u32 = 3;

/// Each member must get an even share, divided by this (R10).
const SHARE_TOLERANCE: u32 = 4;

/// R6: `check_members_at` is right with any ID and `heartbeat_interval`, with many members, and for a
/// member that returns again and again.
pub fn check_members_handles_many_members_and_outages(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = Vec::from_iter(unusual_intervals().map(|interval_ms| interval_is_cut(interval_ms, BEATS)));
    for ids in unusual_ids() {
        scripts.push(silence_and_return(ids[1], vec![ids[0], ids[2]], BEATS, 1));
    }

    let newcomers_are_suspected = vec![usual_manager(LOCAL), beat_regularly(first_ids(VERY_FEW), 1), check()];
    scripts.push(newcomers_are_suspected);

    property
        .corners(|property| property.every(scripts, trusts_exactly_the_live_members))
        .and_then(|| member_corners(property, BEATS, trusts_exactly_the_live_members))
}

/// R7: each subscriber is told of each of many members, and of each `join` and `leave`.
pub fn subscribers_handle_many_members_and_repeated_joins(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = Vec::new();
    for ids in unusual_ids() {
        let mut script = vec![usual_manager(ids[1]), subscribe()];
        script.extend([beat_regularly(vec![ids[2]], 1), notified()]);
        script.extend([beat_regularly(vec![ids[0]], 1), notified()]);
        scripts.push(script);
    }

    let mut return_is_not_published = vec![usual_manager(LOCAL), beat_regularly(vec![1], BEATS), pass(LONG_SILENCE)];
    return_is_not_published.extend([check(), check(), beat_regularly(vec![1], 1), published()]);
    scripts.push(return_is_not_published);

    let list_is_cut = |count| vec![usual_manager(LOCAL), beat_regularly(first_ids(count), 1), published()];

    let mut second_join_is_ignored = vec![usual_manager(LOCAL)];
    for _ in 0..JOINS {
        second_join_is_ignored.extend([join(), members(), published()]);
        second_join_is_ignored.extend([leave(), members(), published()]);
        second_join_is_ignored.extend([beat_regularly(vec![1], 1), check(), published()]);
    }

    check_corners(property, &scripts, |case| {
        publishes_live_members(case)?;
        notifies_of_new_members(case)
    })
    .and_then(|| property.sizes(VERY_FEW, list_is_cut, publishes_live_members))
    .and_then(|| check_corners(property, &[second_join_is_ignored], follows_joins_and_leaves))
}

/// The property that each subscriber is notified, and sees the sender of the last heartbeat, who is new.
fn notifies_of_new_members(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut newcomers: &[u64] = &[];
    for (at, step, response) in case.steps() {
        if let Step::beat_regularly { ids, .. } = step {
            newcomers = ids;
        }

        let Response::notified(views) = response else { continue };
        for id in newcomers {
            let all_know = views
                .iter()
                .all(|(was_notified, ids)| *was_notified && ids.contains(&Node(*id)));
            ensure!(
                all_know,
                Violation::new(
                    at,
                    format!("a notification and a list with n{id} for each subscriber"),
                    format!("{views:?}")
                )
            );
        }
    }
    Ok(())
}

/// The property that the local node is an active member after a successful `join`, and not after
/// `leave`. The statement leaves open whether `join` succeeds with the driver's seed.
fn follows_joins_and_leaves(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut is_member = None;
    for (at, _, response) in case.steps() {
        let (is_listed, actual) = match response {
            Response::join(has_joined) => {
                is_member = has_joined.then_some(true);
                continue;
            }
            Response::leave(has_left) => {
                is_member = (*has_left || is_member == Some(true)).then_some(false);
                continue;
            }
            Response::members(members) => (members.contains(&(Node(LOCAL), State::Trusted)), format!("{members:?}")),
            // A check may suspect a local node that sends no heartbeats, but must not bring it back.
            Response::check(members) if is_member == Some(false) => {
                (members.contains(&(Node(LOCAL), State::Trusted)), format!("{members:?}"))
            }
            Response::published(ids) => (ids.contains(&Node(LOCAL)), format!("{ids:?}")),
            _ => continue,
        };

        let expected = match is_member {
            Some(true) if !is_listed => format!("n{LOCAL} is an active member"),
            Some(false) if is_listed => format!("n{LOCAL} is no active member"),
            _ => continue,
        };
        return Err(Violation::new(at, expected, actual));
    }
    Ok(())
}

/// R8: the manager's election and shards are right with any ID, with many members or shards, and in a
/// second election.
pub fn manager_handles_second_elections_and_many_shards(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = Vec::new();
    for ids in unusual_ids() {
        scripts.push(vec![
            usual_manager(ids[1]),
            beat_regularly(vec![ids[0], ids[2]], 1),
            trigger_election(),
        ]);
    }
    for count in sizes(VERY_FEW) {
        scripts.push(vec![
            usual_manager(u64::from(count)),
            beat_regularly((0..u64::from(count)).chain([LOCAL]).collect(), 1),
            trigger_election(),
        ]);
    }

    let first_victory_is_kept = vec![
        manager(HIGHEST, USUAL_INTERVAL_MS, MANY.into()),
        join(),
        beat_regularly(vec![0], 1),
        trigger_election(),
        my_shards(),
        trigger_election(),
        my_shards(),
        beat_regularly(vec![0, HIGHEST + 1], 1),
        trigger_election(),
    ];
    scripts.push(first_victory_is_kept);

    check_corners(property, &scripts, leads_only_as_the_highest)
}

/// The property that the local node leads exactly if it is the highest member, and then holds a part
/// of the shards.
fn leads_only_as_the_highest(case: &Case<'_, Script>) -> Result<(), Violation> {
    let Some((_, &Step::manager { id, num_shards, .. }, _)) = case.steps().next() else {
        return Ok(());
    };

    let mut highest = id;
    let mut is_leader = false;
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::beat_regularly { ids, .. }, _) => highest = ids.iter().copied().fold(highest, u64::max),
            (_, Response::trigger_election(leader)) => {
                is_leader = *leader == Some(Node(id));
                let expected = if highest == id {
                    format!("Some(n{id})")
                } else {
                    format!("Some(n{highest}) or None")
                };
                ensure!(
                    is_leader == (highest == id),
                    Violation::new(at, expected, format!("{leader:?}"))
                );
            }
            (_, Response::my_shards(shards)) if is_leader => require_part(at, shards, num_shards)?,
            _ => {}
        }
    }
    Ok(())
}

/// Requires that the sorted `shards` are a part of `total` shards, as one of two or three members has it.
fn require_part(at: usize, shards: &[u32], total: u32) -> Result<(), Violation> {
    let least = total / MOST_OWNERS / SHARE_TOLERANCE;
    let most = total - least;

    let are_distinct = shards.is_sorted_by(|left, right| left < right);
    let are_valid = are_distinct && shards.iter().all(|shard| *shard < total);
    let has_fair_size = (least..=most).contains(&(shards.len() as u32));

    let expected = format!("{least} to {most} distinct shards below {total}");
    ensure!(
        are_valid && has_fair_size,
        Violation::new(at, expected, format!("{shards:?}"))
    );
    Ok(())
}
