//! Checks of one backup in the commit phase: which requests it executes, and when.

use ex24_protocol::{Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, shrink};
use proptest::{collection::vec, prelude::*, sample::subsequence};

use crate::judge::backup::follow;
use crate::judge::hotstuff::matches_on_steps;
use crate::judge::progress::About;
use crate::judge::refusals::tolerating_invalid_messages;
use crate::judge::votes::{after_pre_prepare, ballot};

/// R6: `on_commit` returns `true` once, when `2f + 1` replicas including this one have committed a
/// prepared request.
pub fn on_commit_returns_true_once_at_the_quorum(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..3_u8).prop_flat_map(|faults| {
        let others: Vec<u64> = (0..3 * u64::from(faults) + 1).filter(|from| *from != 1).collect();
        let enough = 2 * usize::from(faults);
        subsequence(others.clone(), enough..=others.len())
            .prop_shuffle()
            .prop_map(move |from| [prepared(faults), committing(&from)].concat())
    });
    let verdict = property.cases(64).forall(script, |case| {
        let mut executed = 0;
        follow(case, |model, step, seen| {
            let (Step::commit { ballot }, Response::commit(executes)) = (step, seen) else {
                return Ok(());
            };
            let is_due = model.is_prepared(1)
                && model.committed.contains(&1)
                && (ballot.seq, model.proposals.get(&1)) == (1, Some(&ballot.request_id))
                && model.completes_quorum(ballot);
            executed += usize::from(*executes);
            match executes {
                false if is_due => Err(Violation::wrong_value(model.at, true, false)),
                true if executed > 1 => Err(Violation::wrong_value(model.at, false, true)),
                _ => Ok(()),
            }
        })
    });
    // Number 2 is committed first, which executes nothing yet.
    let rounds = [2, 1, 3].into_iter().flat_map(|seq| {
        let by = |from| ballot(0, seq, seq as u8, from);
        [
            pre_prepare(0, seq, seq as u8, seq as u8),
            prepare(by(2)),
            prepare(by(3)),
            commit(by(0)),
            commit(by(2)),
            commit(by(3)),
        ]
    });
    let verdict = verdict.and_then(|| {
        property.every(shrink::never([rounds.collect::<Vec<_>>()]), |case| {
            matches_on_steps(case, |_, step| matches!(step, Step::commit { .. }))
        })
    });
    property.require_progress(verdict, About::Executions.progress())
}

/// R6, R18: execution needs `Commit` messages from `2f + 1` distinct group members for the same
/// digest and view.
pub fn execution_needs_a_quorum_of_commits(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = mixed_commits().prop_map(|steps| [steps, vec![executed()]].concat());
    let verdict = tolerating_invalid_messages(property, |property| {
        property.cases(192).forall(scripts, executes_only_committed)
    });
    property.require_progress(verdict, About::Logs.progress())
}

/// Generates commits for a prepared request, many of which do not count.
fn mixed_commits() -> impl Strategy<Value = Vec<Step>> {
    let odd = prop_oneof![
        3 => (Just(0_u64), 1..3_u8, 0..4_u64),
        1 => (Just(1_u64), Just(1_u8), 0..4_u64),
        2 => (Just(0_u64), Just(1_u8), 4..9_u64),
        2 => (Just(0_u64), 2..5_u8, 0..4_u64),
    ];
    vec(odd, 1..8).prop_map(|ballots| {
        let commits = ballots
            .iter()
            .map(|(view, request_id, from)| commit(ballot(*view, 1, *request_id, *from)));
        prepared(1).into_iter().chain(commits).collect()
    })
}

/// R6: `on_commit` returns `false` until `2f + 1` distinct group members have sent a `Commit` for
/// the same digest and view.
pub fn on_commit_returns_false_below_the_quorum(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = property.cases(128).forall(mixed_commits(), |case| {
        follow(case, |model, step, seen| {
            let (Step::commit { ballot }, Response::commit(true)) = (step, seen) else {
                return Ok(());
            };
            if !model.is_prepared(1) {
                // `unprepared_request_is_never_executed` covers this case.
                return Ok(());
            }
            let counts = ballot.view == 0 && (ballot.seq, ballot.request_id) == (1, 1) && ballot.from < 4;
            let ballots = model.commits(1, 1);
            if ballots < model.quorum() && !(counts && model.completes_quorum(ballot)) {
                return Err(Violation::new(
                    model.at,
                    format!("false: this vote and the {ballots} counted so far are no quorum"),
                    "true",
                ));
            }
            Ok(())
        })
    });
    property.require_progress(verdict, About::Executions.progress())
}

/// R6, R18: a request that is not prepared is never executed.
pub fn unprepared_request_is_never_executed(property: &mut PropertyRunner<Script>) -> Verdict {
    let commits = vec(prop_oneof![0..4_u64, Just(0), Just(2), Just(3)], 3..8);
    let script = (any::<bool>(), commits).prop_map(|(has_request, from)| {
        let first = if has_request {
            after_pre_prepare(1, &[], 1)
        } else {
            vec![backup(1)]
        };
        [first, committing(&from), vec![executed()]].concat()
    });
    let verdict = property.cases(64).forall(script, executes_only_committed);
    property.require_progress(verdict, About::Logs.progress())
}

/// The property that `executed` returns a prefix of the requests that are prepared and committed.
fn executes_only_committed(case: &Case<'_, Script>) -> Result<(), Violation> {
    follow(case, |model, _, seen| {
        let Response::executed(log) = seen else { return Ok(()) };
        let executable = model.executable();
        if executable.starts_with(&Vec::from_iter(log.iter().map(|entry| entry.1))) {
            return Ok(());
        }
        let expected = format!("at most the requests {executable:?}, which are prepared and committed in order");
        Err(Violation::new(model.at, expected, format!("{log:?}")))
    })
}

/// R6, R18: requests are executed in the order of their numbers, without gaps, once each.
pub fn requests_are_executed_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = commit_out_of_order(property, executes_only_committed);
    property.require_progress(verdict, About::Logs.progress())
}

/// R6, R18: committing a request also executes the later ones that were waiting for it.
pub fn filling_a_sequence_gap_executes_later_requests(property: &mut PropertyRunner<Script>) -> Verdict {
    commit_out_of_order(property, |case| {
        follow(case, |model, _, seen| {
            let Response::executed(log) = seen else { return Ok(()) };
            let right: Vec<(u64, u8)> = (1..).zip(model.executable()).collect();
            (*log == right)
                .then_some(())
                .ok_or_else(|| Violation::wrong_value(model.at, &right, log))
        })
    })
}

/// Checks `predicate` on requests that are committed in any order.
fn commit_out_of_order(
    property: &mut PropertyRunner<Script>,
    predicate: fn(&Case<'_, Script>) -> Result<(), Violation>,
) -> Verdict {
    let numbers = Just(vec![1_u64, 2, 3, 4]).prop_shuffle();
    let script = |numbers: Vec<u64>| {
        let one = |seq: &u64| {
            let request_id = *seq as u8 + 10;
            let prepares = [0, 1, 2, 3].map(|from| prepare(ballot(0, *seq, request_id, from)));
            let commits = [0, 1, 2, 3].map(|from| commit(ballot(0, *seq, request_id, from)));
            let first = [pre_prepare(0, *seq, request_id, request_id)];
            let all = first.into_iter().chain(prepares).chain(commits);
            all.chain([executed()]).collect::<Vec<Step>>()
        };
        numbers.iter().flat_map(one).collect::<Vec<Step>>()
    };
    let verdict = property.cases(24).forall(numbers.prop_map(script), predicate);
    // Number 1 comes last and releases a backlog. A longer one is slow for designs that scan a log.
    let backlog = script((2..=17).chain([1]).collect());
    verdict.and_then(|| property.every(vec![backlog], predicate))
}

/// Returns steps that prepare request 1 as sequence number 1, with the votes of all replicas.
fn prepared(faults: u8) -> Vec<Step> {
    let all: Vec<u64> = (0..3 * u64::from(faults) + 1).collect();
    after_pre_prepare(faults, &all, 1)
}

fn committing(from: &[u64]) -> Vec<Step> {
    from.iter().map(|from| commit(ballot(0, 1, 1, *from))).collect()
}
