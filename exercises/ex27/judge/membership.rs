//! Checks of membership changes and of quorums before, during and after them.

use ex27_protocol::{Change, Response, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, assuming, matches_reference, shrink};
use proptest::{
    collection::vec,
    prelude::*,
    sample::{select, subsequence},
};

use crate::judge::agree;

/// Server IDs, some of which collide when truncated.
const SERVERS: &[u64] = &[1, 2, 3, 4, 65, 257, (1 << 32) + 1, u64::MAX];

/// Returns the valid change for `server`, and the resulting configuration.
pub fn toggle(servers: &[u64], server: u64) -> (Change, Vec<u64>) {
    if servers.contains(&server) {
        (
            Change::Remove(server),
            servers.iter().copied().filter(|other| *other != server).collect(),
        )
    } else {
        (Change::Add(server), [servers, &[server]].concat())
    }
}

/// Returns whether only absent servers are added, and only present ones but the last are removed.
fn is_valid(steps: &[&Step]) -> bool {
    let (mut now, mut next) = (vec![1, 2, 3], None);
    steps.iter().all(|step| match step {
        Step::new_members { servers } => {
            (now, next) = (servers.clone(), None);
            !now.is_empty()
        }
        Step::change { change } => {
            let (Change::Add(server) | Change::Remove(server)) = change;
            let (valid, changed) = toggle(&now, *server);
            valid == *change && !next.get_or_insert(changed).is_empty()
        }
        Step::commit_change {} => {
            if let Some(next) = next.take() {
                now = next;
            }
            true
        }
        _ => true,
    })
}

/// Generates changes and commits, each followed by `questions` about the current servers.
pub fn changes(questions: fn(&[u64]) -> Vec<Step>) -> impl Strategy<Value = Vec<Step>> {
    let events = vec(prop::option::weighted(0.6, select(SERVERS)), 1..16);
    (subsequence(SERVERS, 1..8), events).prop_map(move |(mut now, events)| {
        let (mut script, mut next) = (vec![new_members(now.clone())], None);
        for event in events {
            match event.map(|server| toggle(&now, server)) {
                Some((_, changed)) if changed.is_empty() => continue,
                Some((valid, changed)) => {
                    script.push(change(valid));
                    next.get_or_insert(changed);
                }
                None => {
                    script.push(commit_change());
                    now = next.take().unwrap_or(now);
                }
            }
            script.extend(questions(&now));
        }
        script
    })
}

/// Asks about sets just below and above a majority of `servers`, with and without non-members.
pub fn near_majority(servers: &[u64]) -> Vec<Step> {
    let others: Vec<u64> = SERVERS
        .iter()
        .copied()
        .filter(|server| !servers.contains(server))
        .collect();
    let half = servers.len() / 2;
    [&servers[..half], &servers[..=half], &servers[half..]]
        .into_iter()
        .flat_map(|set| [quorum(set.to_vec()), quorum([set, &others].concat())])
        .collect()
}

/// Returns scripts that ask about every set in small clusters, and near the majority in large ones.
pub fn small_and_large_quorums() -> Vec<Vec<Step>> {
    let set = |bits: u8| -> Vec<u64> { (1..=5).filter(|server| bits >> (server - 1) & 1 == 1).collect() };
    let questions: Vec<Step> = (0..32).map(set).map(quorum).collect();
    let mut scripts = Vec::new();
    for servers in (1..16).map(set) {
        scripts.push([vec![new_members(servers.clone())], questions.clone()].concat());
        for (valid, _) in (1..=5)
            .map(|server| toggle(&servers, server))
            .filter(|(_, next)| !next.is_empty())
        {
            scripts.push([vec![new_members(servers.clone()), change(valid)], questions.clone()].concat());
        }
    }
    // More servers than a set of 64 bits holds, and a majority that 8 bits cannot count.
    for size in [70, 601] {
        let servers: Vec<u64> = (1..=size).collect();
        scripts.push(
            [
                vec![new_members(servers.clone()), change(Change::Add(size + 1))],
                near_majority(&servers),
            ]
            .concat(),
        );
    }
    scripts
}

/// R15: a quorum is a majority of the current servers and, during a change, also of the next ones.
pub fn joint_quorum_needs_old_and_new_majorities(property: &mut PropertyRunner<Script>) -> Verdict {
    let predicate = assuming(
        is_valid,
        agree(|seen| matches!(seen, Response::quorum(_)).then(|| seen.clone())),
    );
    property
        .every(small_and_large_quorums(), &predicate)
        .and_then(|| property.cases(48).forall(changes(near_majority), &predicate))
}

/// R14: only one change is in progress at a time, and it takes effect when it is committed.
pub fn membership_changes_apply_one_at_a_time(property: &mut PropertyRunner<Script>) -> Verdict {
    let predicate = assuming(is_valid, matches_reference);
    let growth = (4..300)
        .flat_map(|server| [change(Change::Add(server)), commit_change()])
        .chain([config()]);
    property
        .forall(changes(|_| vec![joint(), config()]), &predicate)
        .and_then(|| {
            property.every(
                shrink::by_steps([[new_members(vec![1, 2, 3])].into_iter().chain(growth).collect()]),
                &predicate,
            )
        })
}

/// R14: a change that would leave no server is refused and has no effect.
pub fn removing_the_last_server_is_rejected(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(shrink::never([last_server_removals()]), matches_reference)
}

/// Returns a script that tries to remove the only server, before and after other changes.
pub fn last_server_removals() -> Vec<Step> {
    let mut script = vec![new_members(vec![1])];
    for server in 1..3 {
        let removal = [change(Change::Remove(server)), joint(), commit_change(), config()];
        script.extend(removal.clone());
        script.extend([
            change(Change::Remove(server)),
            change(Change::Add(server + 1)),
            commit_change(),
        ]);
        script.extend(removal);
    }
    script
}
