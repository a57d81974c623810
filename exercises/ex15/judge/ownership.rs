//! Each shard has one owner that is present, however unbalanced the loads are. Also checks
//! concurrent calls to the manager.

use ex15_protocol::{Algorithm, Move, Op, Response, Script, State, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*, sample::select, sample::subsequence};
use runner::schedule::Schedule;

use crate::judge::fixed;
use crate::judge::members::{others, with_model};
use crate::judge::shards::{is_set_up, is_valid_node_list, some_nodes};
use crate::judge::{BEATS, LOCAL, LONG_SILENCE, LONGER_SILENCE, SHARDS};

fn has_given_owners(case: &Case<'_, Script>) -> Result<(), Violation> {
    let steps: Vec<_> = case.steps().filter(|_| is_set_up(case)).collect();
    for (at, _, response) in &steps {
        if let Response::owners_without_nodes(owners) = response
            && !owners.is_empty()
        {
            return Err(
                Violation::new(*at, "no owners, because no node is given", format!("{owners:?}"))
                    .rule("R7: after `assign` with an empty list, no shard has an owner."),
            );
        }
    }
    for two in steps.windows(2) {
        let [(_, step, _), (at, _, Response::existing_owners(owners))] = two else {
            continue;
        };
        let (nodes, rule) = match step {
            Step::assign { ids, .. } if is_valid_node_list(ids) => {
                (ids, "R7: `assign` gives each shard to a given node.")
            }
            Step::rebalance { ids, .. } if is_valid_node_list(ids) => {
                (ids, "R8: `rebalance` leaves each shard with a given node.")
            }
            _ => continue,
        };
        let is_given = |owner: &Option<u64>| owner.is_some_and(|owner| nodes.contains(&owner));
        if let Some((shard, owner)) = owners.iter().enumerate().find(|(_, owner)| !is_given(owner)) {
            let expected = format!("the owners of all shards are among the nodes {nodes:?}");
            return Err(Violation::new(*at, expected, format!("shard {shard} has the owner {owner:?}")).rule(rule));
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
                let violation = Violation::new(*at, expected, format!("{reported:?}"));
                return Err(violation.rule("R8: `rebalance` returns the shards that changed owner."));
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

/// Half the time between two heartbeats of `beat_regularly`, in milliseconds.
const HALF_AN_INTERVAL: u32 = 500;

/// The rule of the manager's shards.
const ONE_PRESENT_OWNER: &str = "R12: each shard belongs to exactly one present member.";

fn is_present(state: State) -> bool {
    matches!(state, State::Joining | State::Healthy | State::Suspected)
}

fn lists_as_present(members: &[(u64, State)], id: u64) -> bool {
    members.iter().any(|(other, state)| *other == id && is_present(*state))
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
        let needs_owner = members.iter().any(|(_, state)| *state == State::Healthy);
        for shard in 0..u32::from(*shards) {
            let holders = spread.iter().filter(|(_, shards)| shards.contains(&shard));
            let holders: Vec<u64> = holders.map(|(id, _)| *id).collect();
            let is_right = match holders[..] {
                [] => !needs_owner,
                [one] => lists_as_present(members, one),
                _ => false,
            };
            if !is_right {
                let expected = format!("shard {shard} belongs to one present member of {members:?}");
                return Err(Violation::new(*at, expected, format!("it belongs to {holders:?}")).rule(ONE_PRESENT_OWNER));
            }
            if own.contains(&shard) != (holders == [*local]) {
                let expected = format!("the shards that `members` gives to node {local}, in {spread:?}");
                return Err(Violation::new(*last, expected, format!("{own:?}")).rule(ONE_PRESENT_OWNER));
            }
        }
    }
    Ok(())
}

/// The property that the local node is present from `join` to `leave`.
fn keeps_the_local_node(case: &Case<'_, Script>) -> Result<(), Violation> {
    let Some((_, Step::manager { id: local, .. }, _)) = case.steps().next() else {
        return Ok(());
    };
    let mut has_joined = false;
    for (at, _, response) in case.steps() {
        match response {
            Response::join(is_ok) => has_joined |= is_ok,
            Response::leave(_) => has_joined = false,
            Response::members(members) if has_joined && !lists_as_present(members, *local) => {
                let expected = format!("node {local} is present, because it has joined");
                let violation = Violation::new(at, expected, format!("{members:?}"));
                return Err(
                    violation.rule("R9: the local node is a member from `join` to `leave`, and is never suspected.")
                );
            }
            _ => {}
        }
    }
    Ok(())
}

/// Returns a script in which the only member leaves, so that no node is left for the shards.
fn last_member_leaves() -> Vec<Step> {
    vec![manager(LOCAL, SHARDS, Algorithm::Bully), join(), leave()]
}

/// Returns a script in which `ids` send `beats` heartbeats, are checked between two, and then all
/// fall silent but the last.
fn steady_then_silent(shards: u16, ids: Vec<u64>, beats: u8) -> Vec<Step> {
    let last = ids[ids.len() - 1..].to_vec();
    let mut script = vec![manager(LOCAL, shards, Algorithm::Bully), join()];
    script.extend([beat_regularly(ids, beats), pass(HALF_AN_INTERVAL)]);
    script.extend(repeated_checks());
    script.extend(observe());

    script.extend([pass(LONG_SILENCE), beat_regularly(last, 1)]);
    script.extend(repeated_checks());
    script.extend(observe());
    script
}

/// Returns enough checks to evict a silent member. Two must do, but a slower manager does no harm.
fn repeated_checks() -> [Step; 4] {
    [check(), check(), check(), check()]
}

/// R12, R10, R9: each shard belongs to one present member. A node that has left or stays silent
/// loses its shards, and one that has joined or has just been heard stays present.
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
            script.extend(repeated_checks());
            script.extend(leaves.then(leave));
            script.extend(observe());

            // The silent nodes return and fall silent again. No check brings back a node that has left.
            script.extend([
                beat_regularly(vec![1, 2, 6, 7], BEATS),
                pass(LONGER_SILENCE),
                beat_regularly(responsive, 1),
            ]);
            script.extend(repeated_checks());
            script.extend(observe());
            script
        });
    let evicts_the_absent = with_model(|model, _, seen, _| {
        let Response::spread(spread) = seen else { return Ok(()) };
        let (present, local) = (model.present(), (model.has_joined != Some(false)).then_some(model.id));
        let mut holders = spread.iter().filter(|(_, shards)| !shards.is_empty());
        match holders.find(|(id, _)| !present.contains(id) && local != Some(*id)) {
            Some((id, _)) => Err(format!("node {id} holds no shard, because it has left or stays silent")),
            None => Ok(()),
        }
    });
    let keeps_the_living = with_model(|model, _, seen, _| {
        let Response::members(members) = seen else {
            return Ok(());
        };
        let mut alive = model.others.iter().filter(|(_, heard)| heard.state == State::Healthy);
        match alive.find(|(id, _)| !lists_as_present(members, **id)) {
            Some((id, _)) => Err(format!("node {id} is present, because it has just been heard")),
            None => Ok(()),
        }
    });
    let is_consistent = |case: &Case<'_, Script>| has_present_owners(case).and_then(|()| keeps_the_local_node(case));
    let follows_the_heartbeats = |case: &Case<'_, Script>| {
        keeps_the_living(case)
            .map_err(|violation| violation.rule("R10: a member that is heard in time stays present."))?;
        evicts_the_absent(case).map_err(|violation| violation.rule(ONE_PRESENT_OWNER))?;
        is_consistent(case)
    };

    let many_members = (LOCAL + 1..).take(fixed::PAST_U8.into()).collect();
    let long_history = steady_then_silent(fixed::PAST_U8, fixed::EXTREME_IDS.to_vec(), u8::MAX);
    let large_cluster = steady_then_silent(SHARDS, many_members, BEATS);
    let leaves_twice = vec![
        manager(LOCAL, SHARDS, Algorithm::Bully),
        join(),
        beat(1),
        leave(),
        leave(),
    ];
    property
        .tolerating_panics(&[last_member_leaves(), leaves_twice], |property| {
            property
                .cases(32)
                .forall(histories, is_consistent)
                .and_then(|| property.cases(12).forall(outages, follows_the_heartbeats))
        })
        .and_then(|| fixed::run(property, vec![long_history], &follows_the_heartbeats))
        .and_then(|| property.burst(&large_cluster, follows_the_heartbeats))
}

/// Races two calls while node 1 is suspected, so that one more check makes it unreachable.
fn racing((a, b): (Op, Op), must_join: bool, ending: &[Step]) -> Vec<Step> {
    let mut script = vec![manager(LOCAL, 2, Algorithm::Bully)];
    script.extend((must_join || b == Op::Leave).then(join));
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
    let mut pairs = vec![
        (Op::Beat(2), Op::Check),
        (Op::Beat(1), Op::Check),
        (Op::Beat(2), Op::Beat(3)),
        (Op::Beat(2), Op::Leave),
    ];
    // A panic when no member is left does no harm, so such a manager always keeps one.
    let needs_a_member = !property.returns(&last_member_leaves());
    if !needs_a_member {
        pairs.push((Op::Check, Op::Leave));
    }

    let scripts = pairs.into_iter().map(|pair| racing(pair, needs_a_member, &observe()));
    property.races(scripts.collect(), |case| {
        let mut heard = Vec::new();
        for (at, step, seen) in case.steps() {
            if let Step::race { a, b, .. } = step {
                heard = vec![*a, *b];
            }
            let Response::members(members) = seen else { continue };
            for op in &heard {
                if let Op::Beat(id) = op
                    && !lists_as_present(members, *id)
                {
                    let expected = format!("node {id} is present, because it has just been heard");
                    let violation = Violation::new(at, expected, format!("{members:?}"));
                    return Err(violation.rule("R11: concurrent calls take effect in some order."));
                }
            }
        }
        has_present_owners(case)
    })
}

/// R11, R15: after concurrent calls, subscribers see the present members.
pub fn concurrent_calls_publish_the_present_members(property: &mut PropertyRunner<Script>) -> Verdict {
    let pairs = [(Op::Beat(2), Op::Beat(3)), (Op::Beat(2), Op::Check)];
    property.races(
        pairs.map(|pair| racing(pair, false, &[members(), look(0)])).to_vec(),
        |case| {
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
        },
    )
}
