//! Checks of one backup in the commit phase: which requests the backup executes, and when.

use ex24_protocol::{Log, RequestId, Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, shrink};
use proptest::sample::{select, subsequence};
use proptest::{collection::vec, prelude::*};

use crate::judge::matches_on_steps;
use crate::judge::messages::{BACKUP, FIRST, FOUR, Group, Proposal, SEVEN, backup_with_prepares};
use crate::judge::model::{Rule, follow, obeys};
use crate::judge::progress;
use crate::judge::refusals::tolerating_invalid_messages;

/// Returns steps in which a backup of `group` prepares [`FIRST`] with the votes of all replicas,
/// and then takes the `next` steps.
fn after_preparing(group: Group, next: Vec<Step>) -> Vec<Step> {
    let mut script = backup_with_prepares(group, &group.members());
    script.extend(next);
    script
}

/// R6: `on_commit` returns `true` once, when `2f + 1` replicas including this one have committed a
/// prepared request.
pub fn on_commit_returns_true_once_at_the_quorum(property: &mut PropertyRunner<Script>) -> Verdict {
    let group_and_voters = select(&[FOUR, SEVEN]).prop_flat_map(|group| {
        let others = group.members_except(&[BACKUP]);
        let enough = group.quorum() - 1..=others.len();
        (Just(group), subsequence(others, enough).prop_shuffle())
    });
    let scripts = group_and_voters.prop_map(|(group, voters)| after_preparing(group, FIRST.on_commits(&voters)));

    // Number 2 is committed first, which executes nothing yet.
    let mut true_before_the_gap_is_filled = Vec::new();
    for proposal in [2, 1, 3].map(Proposal::numbered) {
        true_before_the_gap_is_filled.push(proposal.on_pre_prepare());
        true_before_the_gap_is_filled.extend(proposal.on_prepares(&[2, 3]));
        true_before_the_gap_is_filled.extend(proposal.on_commits(&[0, 2, 3]));
    }
    let commits_match = |case: &Case<'_, Script>| matches_on_steps(case, |_, step| matches!(step, Step::commit { .. }));

    let verdict = property.cases(64).forall(scripts, reports_the_execution_once);
    let verdict = verdict.and_then(|| property.every(shrink::never([true_before_the_gap_is_filled]), commits_match));
    property.require_progress(verdict, progress::on_commit_returns_true())
}

/// The property that `on_commit` returns `true` for the vote that commits [`FIRST`], and never
/// twice.
fn reports_the_execution_once(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut was_committed = false;
    let mut has_returned_true = false;

    follow(case, |model, _, response| {
        let Response::commit(executes) = *response else {
            return Ok(());
        };

        let is_due = !was_committed && model.is_committed(FIRST) && model.has_sent_commit(FIRST);
        if executes {
            ensure!(!has_returned_true, Violation::wrong_value(model.at, false, true));
        } else {
            ensure!(!is_due, Violation::wrong_value(model.at, true, false));
        }

        was_committed = model.is_committed(FIRST);
        has_returned_true |= executes;
        Ok(())
    })
}

/// Generates commits for a prepared request, many of which do not count.
fn mixed_commits() -> impl Strategy<Value = Vec<Step>> {
    let members = 0..FOUR.size();
    let non_members = FOUR.size()..FOUR.size() + 5;

    let valid = members.clone().prop_map(|voter| FIRST.vote(voter));
    let of_another_view = members.clone().prop_map(|voter| FIRST.in_view(1).vote(voter));
    let of_a_non_member = non_members.prop_map(|voter| FIRST.vote(voter));
    let for_another_request =
        (2..=4_u8, members).prop_map(|(request_id, voter)| FIRST.with_request(request_id).vote(voter));

    let vote = prop_oneof![3 => valid, 2 => of_another_view, 4 => of_a_non_member, 7 => for_another_request];
    vec(vote.prop_map(commit), 1..8).prop_map(|commits| after_preparing(FOUR, commits))
}

/// R6, R18: execution needs `Commit` messages from `2f + 1` distinct group members for the same
/// digest and view.
pub fn execution_needs_a_quorum_of_commits(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = mixed_commits().prop_map(|steps| [steps, vec![executed()]].concat());

    let verdict = tolerating_invalid_messages(property, |property| {
        property.cases(192).forall(scripts, obeys(&[Rule::Execution]))
    });
    property.require_progress(verdict, progress::backup_executes())
}

/// R6: `on_commit` returns `false` until `2f + 1` distinct group members have sent a `Commit` for
/// the same digest and view.
pub fn on_commit_returns_false_below_the_quorum(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = property.cases(128).forall(mixed_commits(), reports_no_early_execution);
    property.require_progress(verdict, progress::on_commit_returns_true())
}

/// The property that `on_commit` returns `false` while [`FIRST`] is prepared but not committed.
fn reports_no_early_execution(case: &Case<'_, Script>) -> Result<(), Violation> {
    follow(case, |model, _, response| {
        if *response == Response::commit(true) && model.is_prepared(FIRST) {
            let expected = "false: the valid votes so far are no quorum";
            ensure!(model.is_committed(FIRST), Violation::new(model.at, expected, "true"));
        }
        Ok(())
    })
}

/// R6, R18: a request that is not prepared is never executed.
pub fn unprepared_request_is_never_executed(property: &mut PropertyRunner<Script>) -> Verdict {
    let voter = prop_oneof![1 => select(FOUR.members()), 3 => select(FOUR.members_except(&[BACKUP]))];
    let scripts = (any::<bool>(), vec(voter, 3..8)).prop_map(|(knows_the_proposal, voters)| {
        let mut script = vec![backup(FOUR.faults)];
        if knows_the_proposal {
            script.push(FIRST.on_pre_prepare());
        }
        script.extend(FIRST.on_commits(&voters));
        script.push(executed());
        script
    });

    let verdict = property.cases(64).forall(scripts, obeys(&[Rule::Execution]));
    property.require_progress(verdict, progress::backup_executes())
}

/// R6, R18: requests are executed in the order of their numbers, without gaps, once each.
pub fn requests_are_executed_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = commit_out_of_order(property, obeys(&[Rule::Execution]));
    property.require_progress(verdict, progress::backup_executes())
}

/// R6, R18: committing a request also executes the later ones that were waiting for it.
pub fn filling_a_sequence_gap_executes_later_requests(property: &mut PropertyRunner<Script>) -> Verdict {
    commit_out_of_order(property, executes_all_that_is_committed)
}

fn executes_all_that_is_committed(case: &Case<'_, Script>) -> Result<(), Violation> {
    follow(case, |model, _, response| {
        if let Response::executed(log) = response {
            let expected: Log = (1..).zip(model.executable()).collect();
            ensure!(*log == expected, Violation::wrong_value(model.at, &expected, log));
        }
        Ok(())
    })
}

/// Checks `predicate` on requests that are committed in any order.
fn commit_out_of_order(
    property: &mut PropertyRunner<Script>,
    predicate: impl Fn(&Case<'_, Script>) -> Result<(), Violation>,
) -> Verdict {
    /// A longer backlog is slow for designs that scan a log.
    const BACKLOG: RequestId = 16;

    let scripts = Just(vec![1, 2, 3, 4]).prop_shuffle().prop_map(commit_each);
    let backlog_is_released_in_part = commit_each((2..=BACKLOG + 1).chain([1]).collect());

    let verdict = property.cases(24).forall(scripts, &predicate);
    verdict.and_then(|| property.every(vec![backlog_is_released_in_part], &predicate))
}

/// Returns a script in which all replicas vote for each of the sequence `numbers` in turn. The log
/// is read after each number.
fn commit_each(numbers: Vec<RequestId>) -> Vec<Step> {
    /// Keeps a request apart from its sequence number in a report.
    const REQUEST_OFFSET: RequestId = 10;

    let mut script = Vec::new();
    for number in numbers {
        let proposal = Proposal::numbered(number).with_request(number + REQUEST_OFFSET);
        script.push(proposal.on_pre_prepare());
        script.extend(proposal.on_prepares(&FOUR.members()));
        script.extend(proposal.on_commits(&FOUR.members()));
        script.push(executed());
    }
    script
}
