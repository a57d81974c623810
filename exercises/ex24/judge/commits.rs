//! One backup in the third phase: when it executes, and what.

use ex24_protocol::{Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict};
use proptest::{collection::vec, prelude::*, sample::subsequence};

use crate::judge::backup::follow;
use crate::judge::silence::{About, unless_silent};
use crate::judge::votes::{after_pre_prepare, voice};

/// R6: a prepared request is executed as soon as `2f + 1` replicas have committed it, the backup itself among them, and `on_commit` says so.
pub fn a_quorum_of_commits_executes(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..3_u8).prop_flat_map(|faults| {
        let others: Vec<u64> = (0..3 * u64::from(faults) + 1).filter(|from| *from != 1).collect();
        let enough = 2 * usize::from(faults);
        subsequence(others.clone(), enough..=others.len())
            .prop_shuffle()
            .prop_map(move |from| [prepared(faults), committing(&from)].concat())
    });
    let verdict = property.cases(64).forall(script, |case| {
        let mut executed = 0;
        follow(case, |books, step, seen| {
            let (Step::commit { voice }, Response::commit(executes)) = (step, seen) else {
                return Ok(());
            };
            let is_due = books.is_prepared(1)
                && books.committed.contains(&1)
                && (voice.seq, books.proposals.get(&1)) == (1, Some(&voice.word))
                && books.is_last(voice);
            executed += usize::from(*executes);
            match executes {
                false if is_due => Err(format!("{} replicas have committed it", books.quorum())),
                true if executed > 1 => Err("it has been executed before".to_owned()),
                _ => Ok(()),
            }
        })
    });
    unless_silent(property, About::Executions, verdict)
}

/// R6: voices for another digest or view, of strangers, or of the same replica again do not make a quorum.
pub fn fewer_commits_do_not(property: &mut PropertyRunner<Script>) -> Verdict {
    let odd = prop_oneof![
        3 => (Just(0_u64), 1..3_u8, 0..4_u64),
        1 => (Just(1_u64), Just(1_u8), 0..4_u64),
        2 => (Just(0_u64), Just(1_u8), 4..9_u64),
        2 => (Just(0_u64), 2..5_u8, 0..4_u64),
    ];
    let script = vec(odd, 1..8).prop_map(|voices| {
        let commits = voices
            .iter()
            .map(|(view, word, from)| commit(voice(*view, 1, *word, *from)));
        prepared(1).into_iter().chain(commits).collect()
    });
    let verdict = property.cases(192).forall(script, |case| {
        follow(case, |books, step, seen| {
            let (Step::commit { voice }, Response::commit(true)) = (step, seen) else {
                return Ok(());
            };
            if !books.is_prepared(1) {
                // That is for another check.
                return Ok(());
            }
            // What comes now may be the last that was missing.
            let counts = voice.view == 0 && (voice.seq, voice.word) == (1, 1) && voice.from < 4;
            let voices = books.commits(1, 1);
            if voices + usize::from(counts) < books.quorum() {
                return Err(format!(
                    "it executes, and at most {} replicas have committed that request",
                    voices + usize::from(counts)
                ));
            }
            Ok(())
        })
    });
    unless_silent(property, About::Executions, verdict)
}

/// R6, R18: without a pre-prepare, or without a quorum that prepared it, no number of commits executes a request.
pub fn what_was_not_prepared_is_not_executed(property: &mut PropertyRunner<Script>) -> Verdict {
    let commits = vec(prop_oneof![0..4_u64, Just(0), Just(2), Just(3)], 3..8);
    let script = (any::<bool>(), commits).prop_map(|(has_request, from)| {
        let first = if has_request {
            after_pre_prepare(1, &[], 1)
        } else {
            vec![backup(1)]
        };
        [first, committing(&from), vec![executed()]].concat()
    });
    let verdict = property.cases(64).forall(script, |case| {
        follow(case, |books, _, seen| {
            let executes = match seen {
                Response::commit(executes) => *executes,
                Response::executed(log) => !log.is_empty(),
                _ => false,
            };
            if executes && !books.is_prepared(1) {
                return Err("it executes a request that was never prepared".to_owned());
            }
            Ok(())
        })
    });
    unless_silent(property, About::Logs, verdict)
}

/// R6, R18: requests are executed in the order of their numbers, without gaps, once each.
pub fn requests_are_executed_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let numbers = Just(vec![1_u64, 2, 3, 4]).prop_shuffle();
    let script = |numbers: Vec<u64>| {
        let one = |seq: &u64| {
            let word = *seq as u8 + 10;
            let prepares = [0, 1, 2, 3].map(|from| prepare(voice(0, *seq, word, from)));
            let commits = [0, 1, 2, 3].map(|from| commit(voice(0, *seq, word, from)));
            let first = [pre_prepare(0, *seq, word, word)];
            let all = first.into_iter().chain(prepares).chain(commits);
            all.chain([executed()]).collect::<Vec<Step>>()
        };
        numbers.iter().flat_map(one).collect::<Vec<Step>>()
    };
    let predicate = |case: &Case<'_, Script>| {
        follow(case, |books, _, seen| {
            let Response::executed(log) = seen else { return Ok(()) };
            // All that it was told of is committed, but for what a shorter counterexample lacks.
            let is_committed = |seq: &u64| {
                let word = books.proposals.get(seq);
                word.is_some_and(|word| books.is_prepared(*seq) && books.commits(*seq, *word) >= books.quorum())
            };
            let right: Vec<(u64, u8)> = (1..)
                .take_while(is_committed)
                .map(|seq| (seq, books.proposals[&seq]))
                .collect();
            (*log == right)
                .then_some(())
                .ok_or_else(|| format!("what can be executed is {right:?}"))
        })
    };
    let verdict = property.cases(24).forall(numbers.prop_map(script), predicate);
    // Number 1 comes last and releases a backlog. A longer one is slow for designs that scan a log.
    let backlog = script((2..=17).chain([1]).collect());
    verdict.and_then(|| property.every(vec![backlog], predicate))
}

/// A backup that has prepared request 1 as number 1, whatever it counts.
fn prepared(faults: u8) -> Vec<Step> {
    let all: Vec<u64> = (0..3 * u64::from(faults) + 1).collect();
    after_pre_prepare(faults, &all, 1)
}

fn committing(from: &[u64]) -> Vec<Step> {
    from.iter().map(|from| commit(voice(0, 1, 1, *from))).collect()
}
