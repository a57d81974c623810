//! Each shard has one owner that is present, however unbalanced the loads are. Also checks
//! concurrent calls to the manager.

use ex15_protocol::{Algorithm, Move, Op, Response, Script, State, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*, sample::select, sample::subsequence};
use runner::schedule::Schedule;

use crate::judge::fixed;
use crate::judge::members::{LOCAL, others, require, with_model};
use crate::judge::shards::{is_set_up, is_valid_node_list, some_nodes};
use crate::judge::{BEATS, LONG_SILENCE, LONGER_SILENCE, SHARDS};

fn has_given_owners(case: &Case<'_, Script>) -> Result<(), Violation> {
    let steps: Vec<_> = case.steps().filter(|_| is_set_up(case)).collect();
    for (at, _, response) in &steps {
        if let Response::owners_without_nodes(owners) = response
            && !owners.is_empty()
        {
            return Err(Violation::new(
                *at,
                "no owners, because no node is given",
                format!("{owners:?}"),
            ));
        }
    }
    for two in steps.windows(2) {
        let [(_, step, _), (at, _, Response::existing_owners(owners))] = two else {
            continue;
        };
        let nodes = match step {
            Step::assign { ids, .. } | Step::rebalance { ids, .. } if is_valid_node_list(ids) => ids,
            _ => continue,
        };
        let is_given = |owner: &Option<u64>| owner.is_some_and(|owner| nodes.contains(&owner));
        if let Some((shard, owner)) = owners.iter().enumerate().find(|(_, owner)| !is_given(owner)) {
            let expected = format!("the owners of all shards are among the nodes {nodes:?}");
            return Err(Violation::new(
                *at,
                expected,
                format!("shard {shard} has the owner {owner:?}"),
            ));
        }
    }
    for three in steps.windows(3) {
        let [
            (_, _, Response::existing_owners(before)),
            (at, _, Response::rebalance(moves)),
            (_, _, Response::existing_owners(after)),
        ] = three
        else {
            continue;
        };
        for (shard, owners) in (0..).zip(before.iter().zip(after)) {
            // A shard may be moved several times.
            let of_shard = |moved: &&Move| moved.shard == shard;
            let follow = |owner: u64, moved: &Move| if moved.from == owner { moved.to } else { owner };
            if let (Some(from), Some(to)) = owners
                && moves.iter().filter(of_shard).fold(*from, follow) != *to
            {
                let expected = format!("moves that take shard {shard} from its old owner {from} to its owner {to}");
                let reported: Vec<&Move> = moves.iter().filter(of_shard).collect();
                return Err(Violation::new(*at, expected, format!("{reported:?}")));
            }
        }
    }
    Ok(())
}

/// R7, R8: each shard belongs to one of the given nodes, and the moves that `rebalance` returns
/// bring it there.
pub fn each_shard_has_one_of_the_given_owners(property: &mut PropertyRunner<Script>) -> Verdict {
    let change = prop_oneof![
        6 => some_nodes().prop_map(|nodes| rebalance(0, nodes)),
        2 => some_nodes().prop_map(|nodes| assign(0, nodes)),
    ];
    let scripts = (1..40_u16, vec(change, 1..6)).prop_map(|(count, changes)| {
        let rounds = changes.into_iter().flat_map(|change| [change, existing_owners(0)]);
        std::iter::once(shards(0, count))
            .chain(rounds)
            .chain([owners_without_nodes(0)])
            .collect()
    });
    // A panic without shards, or at a shard that does not exist, does no harm.
    let mut fixed = [fixed::assignments(), fixed::rebalances()].concat();
    fixed.retain(|script| script[0] != shards(0, 0));
    for step in fixed.iter_mut().flatten().filter(|step| **step == owners(0)) {
        *step = existing_owners(0);
    }

    property
        .cases(96)
        .forall(scripts, has_given_owners)
        .and_then(|| fixed::run(property, fixed, &has_given_owners))
}

fn is_present(state: State) -> bool {
    matches!(state, State::Joining | State::Healthy | State::Suspected)
}

fn observe() -> [Step; 3] {
    [members(), spread(), my_shards()]
}

/// Compares the shards with the states that the manager itself reports.
fn has_present_owners(case: &Case<'_, Script>) -> Result<(), Violation> {
    let steps: Vec<_> = case.steps().collect();
    let Some((_, Step::manager { id: local, shards, .. }, _)) = steps.first() else {
        return Ok(());
    };
    for three in steps.windows(3) {
        let [
            (_, _, Response::members(members)),
            (at, _, Response::spread(spread)),
            (last, _, Response::my_shards(own)),
        ] = three
        else {
            continue;
        };
        let may_hold = |id: u64| members.iter().any(|(other, state)| *other == id && is_present(*state));
        let needs_owner = members.iter().any(|(_, state)| *state == State::Healthy);
        for shard in 0..u32::from(*shards) {
            let holders = spread.iter().filter(|(_, shards)| shards.contains(&shard));
            let holders: Vec<u64> = holders.map(|(id, _)| *id).collect();
            let is_right = match holders[..] {
                [] => !needs_owner,
                [one] => may_hold(one),
                _ => false,
            };
            if !is_right {
                let expected = format!("shard {shard} belongs to one present member of {members:?}");
                return Err(Violation::new(*at, expected, format!("it belongs to {holders:?}")));
            }
            if own.contains(&shard) != (holders == [*local]) {
                let expected = format!("the shards that `members` gives to node {local}, in {spread:?}");
                return Err(Violation::new(*last, expected, format!("{own:?}")));
            }
        }
    }
    Ok(())
}

/// R12, R10: each shard belongs to one present member. A node that has left or stays silent loses
/// its shards, and one that has just been heard stays present.
pub fn each_shard_has_one_present_member(property: &mut PropertyRunner<Script>) -> Verdict {
    let event = prop_oneof![
        2 => select(vec![1_u64, 2, 6, 7]).prop_map(|id| vec![beat(id)]),
        2 => others(1).prop_map(|ids| vec![beat_regularly(ids, BEATS)]),
        1 => Just(vec![leave()]),
        1 => Just(vec![join()]),
        2 => Just(vec![pass(LONGER_SILENCE), check()]),
        2 => Just(vec![check()]),
    ];
    let histories = (1..20_u16, vec(event, 2..10)).prop_map(|(count, events)| {
        let mut script = vec![manager(LOCAL, count, Algorithm::Bully), join()];
        for event in events {
            script.extend(event);
            script.extend(observe());
        }
        script
    });
    let outages =
        (subsequence(vec![1, 2, 6, 7], 0..4), any::<bool>()).prop_map(|(responsive, leaves): (Vec<u64>, bool)| {
            let mut script = vec![manager(LOCAL, SHARDS, Algorithm::Bully), join()];
            script.extend([
                beat_regularly(vec![1, 2, 6, 7], BEATS),
                pass(LONG_SILENCE),
                beat_regularly(responsive.clone(), 1),
            ]);
            // Two checks are enough, but a slower manager does no harm.
            script.extend([check(), check(), check(), check()]);
            script.extend(leaves.then(leave));
            script.extend(observe());

            // The silent nodes return and fall silent again. No check brings back a node that has left.
            script.extend([
                beat_regularly(vec![1, 2, 6, 7], BEATS),
                pass(LONGER_SILENCE),
                beat_regularly(responsive, 1),
            ]);
            script.extend([check(), check(), check(), check()]);
            script.extend(observe());
            script
        });
    let follows_the_heartbeats = with_model(|model, _, seen, _| match seen {
        Response::spread(spread) => {
            let (present, local) = (model.present(), (model.has_joined != Some(false)).then_some(model.id));
            let mut holders = spread.iter().filter(|(_, shards)| !shards.is_empty());
            require(
                holders.all(|(id, _)| present.contains(id) || local == Some(*id)),
                || "a node that has left or stays silent holds no shard".to_owned(),
            )
        }
        Response::members(members) => {
            let mut alive = model.others.iter().filter(|(_, heard)| heard.state == State::Healthy);
            let is_listed = |id: u64| members.iter().any(|(other, state)| *other == id && is_present(*state));
            require(alive.all(|(id, _)| is_listed(*id)), || {
                "the nodes that were just heard are present".to_owned()
            })
        }
        _ => Ok(()),
    });
    let many_shards = [
        &[manager(LOCAL, fixed::PAST_U8, Algorithm::Bully), join(), beat(1)][..],
        &observe(),
    ]
    .concat();

    property
        .cases(32)
        .forall(histories, has_present_owners)
        .and_then(|| fixed::run(property, vec![many_shards], &has_present_owners))
        .and_then(|| {
            property.cases(12).forall(outages, |case| {
                follows_the_heartbeats(case)?;
                has_present_owners(case)
            })
        })
}

/// Races two calls while node 1 is suspected, so that one more check makes it unreachable.
fn racing((a, b): (Op, Op), ending: &[Step]) -> Vec<Step> {
    let mut script = vec![manager(LOCAL, 2, Algorithm::Bully)];
    script.extend((b == Op::Leave).then(join));
    script.extend([
        beat_regularly(vec![1], 5),
        pass(LONG_SILENCE),
        check(),
        race(a, b, Schedule::default()),
    ]);
    script.extend_from_slice(ending);
    script
}

/// R11, R12: after concurrent calls, each shard belongs to one present member, and no heartbeat is
/// lost.
pub fn concurrent_calls_leave_each_shard_one_owner(property: &mut PropertyRunner<Script>) -> Verdict {
    let pairs = [
        (Op::Beat(2), Op::Check),
        (Op::Beat(1), Op::Check),
        (Op::Beat(2), Op::Beat(3)),
        (Op::Beat(2), Op::Leave),
        (Op::Check, Op::Leave),
    ];
    property.races(pairs.map(|pair| racing(pair, &observe())).to_vec(), |case| {
        let mut heard = Vec::new();
        for (at, step, seen) in case.steps() {
            if let Step::race { a, b, .. } = step {
                heard = vec![*a, *b];
            }
            let Response::members(members) = seen else { continue };
            for op in &heard {
                if let Op::Beat(id) = op
                    && !members.iter().any(|(other, state)| other == id && is_present(*state))
                {
                    let expected = format!("node {id} is present, because it has just been heard");
                    return Err(Violation::new(at, expected, format!("{members:?}")));
                }
            }
        }
        has_present_owners(case)
    })
}

/// R11, R15: after concurrent calls, subscribers see the present members.
pub fn concurrent_calls_publish_the_present_members(property: &mut PropertyRunner<Script>) -> Verdict {
    let pairs = [(Op::Beat(2), Op::Beat(3)), (Op::Beat(2), Op::Check)];
    property.races(pairs.map(|pair| racing(pair, &[members(), look(0)])).to_vec(), |case| {
        let mut present = Vec::new();
        for (at, _, seen) in case.steps() {
            match seen {
                Response::members(members) => {
                    present = members
                        .iter()
                        .filter(|(_, state)| is_present(*state))
                        .map(|(id, _)| *id)
                        .collect();
                }
                Response::look(look) if look.members != present || !present.contains(&2) => {
                    let expected = format!("the present members {present:?}, with node 2 among them");
                    return Err(Violation::new(at, expected, format!("{:?}", look.members)));
                }
                _ => {}
            }
        }
        Ok(())
    })
}
