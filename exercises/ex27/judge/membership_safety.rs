//! Critical checks of membership changes. They reject only unsafe answers: a submission may refuse
//! any change or quorum.

use ex27_protocol::{Change, Response, Script, Step, steps::*};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, shrink};

use crate::judge::membership::{changes, last_server_removals, near_majority, small_and_large_quorums, toggle};

/// Follows the changes that the submission accepts, and checks them and each quorum.
fn is_safe(case: &Case<'_, Script>) -> Result<(), Violation> {
    // The current configuration, followed by the next one during a change.
    let mut configs: Vec<Vec<u64>> = Vec::new();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::new_members { servers }, _) => configs = vec![servers.clone()],
            (Step::change { change }, Response::change(true)) => {
                let [current] = configs.as_slice() else {
                    return Err(Violation::new(at, "a refusal, because a change is in progress", "true"));
                };
                let (Change::Add(server) | Change::Remove(server)) = change;
                let (valid, next) = toggle(current, *server);
                if valid != *change {
                    // After a needless refusal, the script may add a member or remove a non-member.
                    return Ok(());
                }
                if next.is_empty() {
                    return Err(Violation::new(at, "a refusal, because no server would remain", "true"));
                }
                configs.push(next);
            }
            (Step::commit_change {}, _) if configs.len() > 1 => configs = configs.split_off(1),
            (Step::quorum { servers }, Response::quorum(true)) => {
                let lacks_majority = |config: &&Vec<u64>| {
                    2 * config.iter().filter(|server| servers.contains(server)).count() <= config.len()
                };
                if let Some(config) = configs.iter().find(lacks_majority) {
                    return Err(Violation::new(
                        at,
                        format!("false, because this is no majority of {config:?}"),
                        "true",
                    ));
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// Returns scripts whose last call must do nothing: removing the only server, a second change, and
/// a commit without a change.
fn calls_without_effect() -> [Vec<Step>; 3] {
    let start = || new_members(vec![1]);
    [
        vec![start(), change(Change::Remove(1))],
        vec![start(), change(Change::Add(2)), change(Change::Add(3))],
        vec![start(), commit_change()],
    ]
}

/// Returns the script that tries to remove the last server, with core operations only.
fn removals() -> Vec<Step> {
    let mut steps = last_server_removals();
    steps.retain(|step| !matches!(step, Step::joint {} | Step::config {}));
    steps
}

/// R14: a change is never accepted while another is in progress, or if no server would remain.
pub fn changes_never_overlap_or_empty_the_cluster(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = [new_members(vec![1, 2, 3]), change(Change::Add(4))];
    let progress = Progress::new(&script, "the first change is refused", |response| {
        *response == Response::change(true)
    });
    let verdict = property.tolerating_panics(&calls_without_effect(), |property| {
        property
            .cases(128)
            .forall(changes(|_| Vec::new()), is_safe)
            .and_then(|| property.every(shrink::never([removals()]), is_safe))
    });
    property.require_progress(verdict, progress)
}

/// R15: a quorum always includes a majority of the current servers and, during a change, of the
/// next ones.
pub fn quorum_is_never_less_than_both_majorities(property: &mut PropertyRunner<Script>) -> Verdict {
    // If a refused removal takes effect, a single server is later a quorum of two.
    let single_servers = [1, 2, 3].map(|server| quorum(vec![server]));
    let mut after_removals = Vec::new();
    for step in removals() {
        after_removals.push(step);
        after_removals.extend(single_servers.clone());
    }

    let verdict = property.every(small_and_large_quorums(), is_safe).and_then(|| {
        property.tolerating_panics(&calls_without_effect(), |property| {
            property
                .cases(48)
                .forall(changes(near_majority), is_safe)
                .and_then(|| property.every(shrink::never([&after_removals]), is_safe))
        })
    });
    let script = [
        new_members(vec![1, 2, 3]),
        change(Change::Add(4)),
        quorum(vec![1, 2, 3, 4]),
    ];
    let progress = Progress::new(&script, "all servers together are no quorum", |response| {
        *response == Response::quorum(true)
    });
    property.require_progress(verdict, progress)
}
