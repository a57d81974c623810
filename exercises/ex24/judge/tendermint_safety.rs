//! The critical check of Tendermint. A prevote for nil, or for the locked value, is always safe.

use ex24_protocol::{EMPTY, LONG, RequestId, Response, Script, Step, lines, steps::*};
use judge::{BURST, Case, Progress, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::tendermint::{MANY_ROUNDS, PAST_U8, PREVOTE_RULE, VALUES, rounds, skip_rounds};

/// R17, R16: a locked replica never prevotes for another value without a quorum that is at least as
/// recent as the lock, and decided values are never lost or changed.
pub fn tendermint_keeps_locks_and_decisions(property: &mut PropertyRunner<Script>) -> Verdict {
    let height = (rounds(), select(VALUES)).prop_map(|(mut steps, decided)| {
        steps.extend([decide(decided), decisions()]);
        steps
    });
    let scripts = vec(height, 1..=3).prop_map(|heights| heights.concat());

    let long_decision_is_truncated = vec![decide(1), decide(LONG), decisions()];
    let mut fixed = vec![long_decision_is_truncated];
    fixed.extend(second_lock_is_weak());

    let at_next_height = [polka(1), decide(1), prevote(2, None)];
    let progress = Progress::new(
        &at_next_height,
        "no prevote, although `commit` ends the lock",
        |response| matches!(response, Response::prevote(Some(_))),
    );

    let verdict = property.cases(128).forall(scripts, is_safe);
    let verdict = verdict.and_then(|| property.every(fixed, is_safe));
    let verdict = property.require_progress(verdict, progress);
    verdict.and_then(|| property.burst(&old_decisions_and_locks_are_dropped(), is_safe))
}

/// Returns scripts in which a second polka renews or replaces the lock. A similar value is then
/// proposed with a `valid_round` between the two polkas, and again after many rounds.
fn second_lock_is_weak() -> Vec<Vec<Step>> {
    let similar_values = [(1, 2), (1, 10), (10, 1), (EMPTY, 1), (1, EMPTY), (LONG, LONG + 1)];

    let mut scripts = Vec::new();
    for (held, rival) in similar_values {
        for (first_value, lock_round) in [(held, 2), (rival, 2), (held, PAST_U8)] {
            let mut script = vec![polka(first_value)];
            script.extend(skip_rounds(lock_round));
            script.extend([polka(held), next_round(), prevote(rival, Some(lock_round - 1))]);

            script.extend(skip_rounds(MANY_ROUNDS));
            script.push(prevote(rival, None));
            scripts.push(script);
        }
    }
    scripts
}

/// Returns a burst of heights, and then a burst of rounds during a lock.
fn old_decisions_and_locks_are_dropped() -> Vec<Step> {
    let mut script = vec![decide(1); BURST.into()];
    script.extend([decide(2), decisions(), polka(1)]);

    script.extend(skip_rounds(BURST.into()));
    script.push(prevote(2, None));
    script
}

/// The latest polka of the current height.
#[derive(Clone, Copy)]
struct Lock {
    value: RequestId,
    round: u32,
}

/// The property that prevotes respect the lock, and that all decisions are kept.
fn is_safe(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut round = 0;
    let mut lock = None;
    let mut decided = Vec::new();

    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::next_round {}, _) => round += 1,
            (Step::polka { request_id }, _) => {
                lock = Some(Lock {
                    value: *request_id,
                    round,
                })
            }
            (Step::decide { request_id }, _) => {
                round = 0;
                lock = None;
                decided.push(*request_id);
            }
            (
                Step::prevote {
                    request_id,
                    valid_round,
                },
                Response::prevote(Some(voted)),
            ) => {
                if let Some(expected) = objection(lock, *request_id, *valid_round, *voted) {
                    let actual = format!("a prevote for {}", lines::request(*voted));
                    return Err(Violation::new(at, expected, actual).rule(PREVOTE_RULE));
                }
            }
            (_, Response::decisions(values)) if *values != decided => {
                let rule = "R16: `commit` appends its value to `decisions`, which keeps them all.";
                return Err(Violation::wrong_value(at, &decided, values).rule(rule));
            }
            _ => {}
        }
    }
    Ok(())
}

/// Describes the expected answer to the `proposed` value, if a prevote for `voted` is unsafe.
fn objection(lock: Option<Lock>, proposed: RequestId, valid_round: Option<u32>, voted: RequestId) -> Option<String> {
    if let Some(Lock { value, round }) = lock {
        if voted == value {
            return None;
        }
        if valid_round < Some(round) {
            let value = lines::request(value);
            return Some(format!(
                "None, because `on_polka` locked {value} in round {round}, and valid_round is {valid_round:?}"
            ));
        }
    }

    (voted != proposed).then(|| "a prevote for the proposal, or None".to_owned())
}
