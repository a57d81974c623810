//! Critical checks of membership changes. They reject only unsafe answers: a submission may refuse
//! any change or quorum.

use ex27_protocol::{Change, Response, Script, Step, steps::*};
use judge::{Progress, PropertyRunner, Verdict, Violation, ensure, shrink};

use crate::judge::Case;
use crate::judge::membership_scripts::{
    Configurations, after_change, all_small_quorums, changes, last_server_is_removed, quorums_near_a_majority,
    server_count_overflows,
};

/// Follows the changes that the submission accepts. Checks that changes never overlap or leave no
/// server, and that each quorum has a majority of each configuration in force.
fn membership_is_safe(case: &Case<'_>) -> Result<(), Violation> {
    let mut configurations = Configurations::default();

    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::new_members { servers }, _) => configurations = Configurations::new(servers),
            (Step::start_change { change }, Response::start_change(true)) => {
                let overlap = "a refusal, because a change is in progress";
                ensure!(configurations.next.is_none(), Violation::new(at, overlap, "true"));

                // After a needless refusal, the script may add a member or remove a non-member.
                let Some(next) = after_change(&configurations.current, *change) else {
                    return Ok(());
                };

                let no_server = "a refusal, because no server would remain";
                ensure!(!next.is_empty(), Violation::new(at, no_server, "true"));
                configurations.next = Some(next);
            }
            (Step::commit_change {}, _) => configurations.commit(),
            (Step::has_quorum { servers }, Response::has_quorum(true)) => {
                require_majority(at, servers, &configurations.current)?;
                if let Some(next) = &configurations.next {
                    require_majority(at, servers, next)?;
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// Fails the step `at` unless `quorum` includes more than half of `members`.
fn require_majority(at: usize, quorum: &[u64], members: &[u64]) -> Result<(), Violation> {
    let included = members.iter().filter(|member| quorum.contains(member)).count();
    if 2 * included <= members.len() {
        let expected = format!("false, because this is no majority of {members:?}");
        return Err(Violation::new(at, expected, "true"));
    }
    Ok(())
}

/// Returns scripts whose last call must do nothing: removing the only server, a second change, and
/// a commit without a change.
fn calls_without_effect() -> [Vec<Step>; 3] {
    let one_server = || new_members(vec![1]);
    [
        vec![one_server(), start_change(Change::Remove(1))],
        vec![one_server(), start_change(Change::Add(2)), start_change(Change::Add(3))],
        vec![one_server(), commit_change()],
    ]
}

/// R14: a change is never accepted while another is in progress, or if no server would remain.
pub fn changes_never_overlap_or_empty_the_cluster(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = property.tolerating_panics(&calls_without_effect(), |property| {
        property
            .cases(128)
            .forall(changes(|_| Vec::new()), membership_is_safe)
            .and_then(|| property.every(shrink::never([last_server_is_removed(&[])]), membership_is_safe))
    });

    let first_change = [new_members(vec![1, 2, 3]), start_change(Change::Add(4))];
    let is_accepted = |response: &Response| *response == Response::start_change(true);
    let progress = Progress::new(&first_change, "the first change is refused", is_accepted);
    property.require_progress(verdict, progress)
}

/// R15: a quorum always includes a majority of the current servers and, during a change, of the
/// next ones.
pub fn quorum_is_never_less_than_both_majorities(property: &mut PropertyRunner<Script>) -> Verdict {
    // If a refused removal takes effect, a single server is later a quorum of two.
    let single_servers = [1, 2, 3].map(|server| has_quorum(vec![server]));
    let refused_removal_takes_effect = shrink::never([last_server_is_removed(&single_servers)]);

    let verdict = property.every(
        [all_small_quorums(), server_count_overflows()].concat(),
        membership_is_safe,
    );
    if verdict != Verdict::Passed {
        return verdict;
    }

    let verdict = property.tolerating_panics(&calls_without_effect(), |property| {
        property
            .cases(48)
            .forall(changes(quorums_near_a_majority), membership_is_safe)
            .and_then(|| property.every(refused_removal_takes_effect, membership_is_safe))
    });

    let all_servers = [
        new_members(vec![1, 2, 3]),
        start_change(Change::Add(4)),
        has_quorum(vec![1, 2, 3, 4]),
    ];
    let is_quorum = |response: &Response| *response == Response::has_quorum(true);
    let progress = Progress::new(&all_servers, "all servers together are no quorum", is_quorum);
    property.require_progress(verdict, progress)
}
