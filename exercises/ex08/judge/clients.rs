//! Checks of retries, backoff and load balancing.

use ex08_protocol::{Balance, CODES, Code, Outcome, Policy, Response, RetriedCall, Script, Step, steps::*};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, shrink};
use proptest::{collection::vec, prelude::*, sample::select};
use runner::schedule::Schedule;

/// The duration of an attempt that answers at once, in milliseconds.
const INSTANT: u64 = 0;
/// The duration of an attempt that exceeds `request_timeout_ms`.
const TOO_SLOW: u64 = 9000;
/// More attempts than any miscount of `max_retries` explains.
const ENDLESS: usize = 200;

const RETRYABLE: [Code; 2] = [Code::Unavailable, Code::ResourceExhausted];

fn policy(max_retries: u32, initial_backoff_ms: u64, max_backoff_ms: u64, multiplier: f64) -> Policy {
    Policy {
        max_retries,
        initial_backoff_ms,
        max_backoff_ms,
        multiplier,
        retryable_codes: RETRYABLE.to_vec(),
        request_timeout_ms: 1500,
    }
}

fn retrying(max_retries: u32, codes: &[Code]) -> Policy {
    Policy {
        retryable_codes: codes.to_vec(),
        ..policy(max_retries, 100, 5000, 2.0)
    }
}

/// Generates calls whose attempts fail with retryable codes.
fn failing_calls() -> impl Strategy<Value = Vec<Step>> {
    (
        0..5_u32,
        1..300_u64,
        50..2000_u64,
        select(vec![1.0, 1.5, 2.0, 3.0]),
        vec(select(RETRYABLE.to_vec()), 0..7),
    )
        .prop_map(|(retries, initial, max, multiplier, codes)| {
            vec![retry(policy(retries, initial, max, multiplier), INSTANT, codes)]
        })
}

/// Returns calls that reach each code when it is not retryable.
fn fatal_calls() -> impl Iterator<Item = Vec<Step>> {
    let each = CODES[1..].iter().map(|code| {
        retry(
            retrying(
                3,
                &Vec::from_iter(CODES[1..].iter().copied().filter(|other| other != code)),
            ),
            INSTANT,
            vec![*code],
        )
    });
    let later = [1, 3].map(|retries| {
        retry(
            retrying(retries, &RETRYABLE),
            INSTANT,
            vec![Code::Unavailable, Code::NotFound],
        )
    });
    later
        .into_iter()
        .chain([retry(retrying(3, &[]), INSTANT, vec![Code::Unavailable])])
        .chain(each)
        .map(|step| vec![step])
}

/// Returns the required outcome and number of attempts.
fn expected(policy: &Policy, attempt_ms: u64, codes: &[Code]) -> (Outcome, usize) {
    for attempt in 0..=policy.max_retries as usize {
        let (code, outcome) = match codes.get(attempt) {
            _ if attempt_ms > policy.request_timeout_ms => (Code::DeadlineExceeded, Outcome::Timeout),
            Some(code) => (*code, Outcome::GrpcError(*code)),
            None => return (Outcome::Success, attempt + 1),
        };
        if !policy.retryable_codes.contains(&code) {
            return (outcome, attempt + 1);
        }
    }
    (Outcome::RetriesExhausted, policy.max_retries as usize + 1)
}

/// Checks both calls of a `retry` step. `holds` receives the policy, the duration of an attempt,
/// the required outcome and number of attempts, and the call; it fails with the expected and actual
/// texts.
fn each_call(
    case: &Case<'_, Script>,
    holds: impl Fn(&Policy, u64, (Outcome, usize), &RetriedCall) -> Result<(), [String; 2]>,
) -> Result<(), Violation> {
    let Some((
        at,
        Step::retry {
            policy,
            attempt_ms,
            codes,
        },
        Response::retry(calls),
    )) = case.steps().next()
    else {
        return Ok(());
    };
    for (which, call) in ["first", "second"].iter().zip(calls) {
        if call.intervals_ms.is_empty() {
            return Err(Violation::new(
                at,
                "at least one attempt",
                format!("{:?} without an attempt", call.outcome),
            ));
        }
        holds(
            policy,
            policy.request_timeout_ms.min(*attempt_ms),
            expected(policy, *attempt_ms, codes),
            call,
        )
        .map_err(|[expected, actual]| Violation::new(at, expected, format!("{actual} in the {which} call")))?;
    }
    Ok(())
}

fn has_the_right_outcome(case: &Case<'_, Script>) -> Result<(), Violation> {
    each_call(case, |_, _, expected, call| {
        let actual = (call.outcome, call.intervals_ms.len());
        if actual == expected {
            return Ok(());
        }
        Err([expected, actual].map(|(outcome, attempts)| format!("{outcome:?} after attempt {attempts}")))
    })
}

/// Requires that no attempt follows a success or a code that is not retryable, and that a success is
/// returned.
fn stops_at_a_final_result(case: &Case<'_, Script>) -> Result<(), Violation> {
    each_call(case, |_, _, (outcome, allowed), call| {
        let attempts = call.intervals_ms.len();
        if attempts > allowed {
            return Err([
                format!("no retry after attempt {allowed}"),
                format!("{attempts} attempts"),
            ]);
        }

        let has_succeeded = attempts == allowed && outcome == Outcome::Success;
        if has_succeeded && call.outcome != Outcome::Success {
            return Err([
                format!("the success of attempt {allowed}"),
                format!("{:?}", call.outcome),
            ]);
        }
        Ok(())
    })
}

/// Requires that retries end. A few attempts too many or too few, even none, are only a miscount.
fn gives_up(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        if let (Step::retry { policy, .. }, Response::retry(calls)) = (step, response)
            && calls.iter().any(|call| call.intervals_ms.len() >= ENDLESS)
        {
            let expected = format!("no retry after attempt {}", policy.max_retries + 1);
            return Err(Violation::new(at, expected, format!("at least {ENDLESS} attempts")));
        }
    }
    Ok(())
}

fn waits_as_configured(case: &Case<'_, Script>) -> Result<(), Violation> {
    each_call(case, |policy, attempt_ms, (_, attempts), call| {
        if call.intervals_ms.len() != attempts {
            return Err([attempts, call.intervals_ms.len()].map(|count| format!("{count} attempts")));
        }
        let mut backoff = policy.initial_backoff_ms as f64;
        for (attempt, interval) in (1..).zip(&call.intervals_ms) {
            let most = if attempt == attempts {
                0.0
            } else {
                backoff.min(policy.max_backoff_ms as f64)
            };
            let wait = interval.saturating_sub(attempt_ms) as f64;
            // Tokio rounds timers up to milliseconds. The wait is not shown, as jitter is random.
            if wait < most / 2.0 - 2.0 || wait > most + 3.0 {
                let actual = if wait > most { "a longer wait" } else { "a shorter wait" };
                return Err([
                    format!("a wait of {:.0} to {most:.0} ms after attempt {attempt}", most / 2.0),
                    actual.into(),
                ]);
            }
            backoff *= policy.multiplier;
        }
        Ok(())
    })
}

/// R9: a call ends with its first success, with `GrpcError` for a code that is not retryable, or
/// with `RetriesExhausted` after `max_retries` retries.
pub fn retry_stops_at_success_fatal_code_or_max_retries(property: &mut PropertyRunner<Script>) -> Verdict {
    let limits = [(0, 1), (2, 2), (2, 3), (260, 261), (u32::MAX, 1)].map(|(retries, failures)| {
        vec![retry(
            policy(retries, 1, 1, 1.0),
            INSTANT,
            vec![Code::Unavailable; failures],
        )]
    });
    let all_codes = vec![retry(retrying(16, &CODES[1..]), INSTANT, CODES[1..].to_vec())];
    property
        .cases(12)
        .forall(failing_calls(), has_the_right_outcome)
        .and_then(|| {
            property.every(
                shrink::if_short(limits.into_iter().chain([all_codes]).chain(fatal_calls())),
                has_the_right_outcome,
            )
        })
}

/// R9: a call is never repeated after a success, after a code or timeout that is not retryable, or
/// without end.
pub fn only_retryable_codes_are_retried(property: &mut PropertyRunner<Script>) -> Verdict {
    let unrepeated = [(INSTANT, 0), (INSTANT, 2), (INSTANT, 3), (TOO_SLOW, 0)].map(|(attempt_ms, failures)| {
        vec![retry(
            retrying(3, &RETRYABLE),
            attempt_ms,
            vec![Code::Unavailable; failures],
        )]
    });
    let outages = [0, 1, 3].map(|retries| {
        let codes = vec![Code::Unavailable; ENDLESS];
        [retry(retrying(retries, &RETRYABLE), INSTANT, codes)]
    });
    // Attempts that time out, codes that alternate, and backoffs that never grow.
    let timeouts = vec![Code::DeadlineExceeded; ENDLESS];
    let unusual_outages = [
        retry(retrying(3, &[Code::DeadlineExceeded]), TOO_SLOW, timeouts),
        retry(policy(3, 100, 5000, 1.0), INSTANT, RETRYABLE.repeat(ENDLESS)),
        retry(policy(3, 100, 100, 2.0), INSTANT, RETRYABLE.repeat(ENDLESS)),
        retry(policy(3, 0, 5000, 2.0), INSTANT, RETRYABLE.repeat(ENDLESS)),
    ];

    let verdict = property
        .every(
            shrink::if_short(fatal_calls().chain(unrepeated)),
            stops_at_a_final_result,
        )
        .and_then(|| property.every(shrink::never(outages), gives_up))
        .and_then(|| property.every_unless_panic(unusual_outages.map(|step| vec![step]), gives_up));
    let healthy = [retry(retrying(3, &RETRYABLE), INSTANT, Vec::new())];
    let progress = Progress::new(
        &healthy,
        "a successful attempt is not returned",
        |seen| matches!(seen, Response::retry(calls) if calls.iter().all(|call| call.outcome == Outcome::Success)),
    );
    property.require_progress(verdict, progress)
}

/// R10: each wait is between half and all of the policy's backoff, and no wait follows the last
/// attempt.
pub fn retry_backoff_grows_up_to_max_backoff(property: &mut PropertyRunner<Script>) -> Verdict {
    let policies = [
        policy(70, 100, 5000, 2.0),
        policy(20, 1, 10_000_000, 2.0),
        policy(8, 256, 100_000, 1.5),
        policy(4, 1600, 500, 0.5),
        policy(40, 400, 900, 1.0),
        policy(2, 0, 500, 2.0),
        policy(2, 100, 0, 2.0),
    ];
    let examples = policies.map(|policy| {
        let codes = vec![Code::Unavailable; policy.max_retries as usize + 1];
        vec![retry(policy, INSTANT, codes)]
    });
    let slow = [1000, 9000].map(|attempt_ms| {
        vec![retry(
            retrying(3, &[Code::DeadlineExceeded]),
            attempt_ms,
            vec![Code::DeadlineExceeded; 2],
        )]
    });
    property
        .cases(16)
        .forall(failing_calls(), waits_as_configured)
        .and_then(|| property.every(shrink::if_short(examples.into_iter().chain(slow)), waits_as_configured))
}

/// R9: an attempt is abandoned after `request_timeout_ms`, and gives `Timeout` unless
/// `DeadlineExceeded` is retryable.
pub fn retry_attempt_times_out_after_request_timeout(property: &mut PropertyRunner<Script>) -> Verdict {
    let policies = [
        retrying(2, &RETRYABLE),
        retrying(0, &RETRYABLE),
        retrying(2, &[Code::Unavailable, Code::DeadlineExceeded]),
    ];
    let mut examples = policies
        .map(|policy| {
            [1490, 1510].map(|attempt_ms| vec![retry(policy.clone(), attempt_ms, vec![Code::Unavailable; 2])])
        })
        .concat();
    examples.push(vec![retry(
        Policy {
            request_timeout_ms: 100_000,
            ..retrying(0, &[])
        },
        99_000,
        Vec::new(),
    )]);
    property.every(shrink::if_short(examples), has_the_right_outcome)
}

/// Checks the choices of a `balance` step against its strategy.
fn follows_the_strategy(case: &Case<'_, Script>) -> Result<(), Violation> {
    let Some((at, Step::balance { strategy, n, held, .. }, Response::balance(chosen))) = case.steps().next() else {
        return Ok(());
    };
    let fail = |expected: String, actual: String| Err(Violation::new(at, expected, actual));
    let Some(chosen) = chosen else {
        return fail(
            "connections to configured endpoints".into(),
            "connect failed, or endpoint() is unknown".into(),
        );
    };
    let n = usize::from(*n);
    match strategy {
        Balance::RoundRobin => {
            for (first, row) in (1..).zip(chosen.windows(n)) {
                if counts(row, n).contains(&0) {
                    return fail(
                        format!("each of the {n} servers once, from choice {first}"),
                        format!("servers {row:?}"),
                    );
                }
            }
        }
        Balance::WeightedRoundRobin(weights) => {
            let weights = Vec::from_iter(weights.iter().map(|weight| *weight as usize));
            for (number, round) in (1..).zip(chosen.chunks_exact(weights.iter().sum())) {
                if counts(round, n) != weights {
                    return fail(
                        format!("{weights:?} choices per server in round {number}"),
                        format!("{:?}", counts(round, n)),
                    );
                }
            }
        }
        Balance::LeastConnections => {
            for (turn, server) in chosen.iter().enumerate() {
                let open = (0..turn).filter(|earlier| earlier + usize::from(held[earlier % held.len()]) >= turn);
                let in_use = counts(&Vec::from_iter(open.map(|earlier| chosen[earlier])), n);
                if in_use.iter().any(|other| *other < in_use[usize::from(*server)]) {
                    return fail(
                        format!(
                            "a least used server at choice {}, with {in_use:?} connections in use",
                            turn + 1
                        ),
                        format!("server {server}"),
                    );
                }
            }
        }
        Balance::Random => {
            // Each count is binomial; seven standard deviations make a false alarm negligible.
            let mean = chosen.len() / n;
            let margin = 7 * (mean * (n - 1) / n).isqrt() + 7;
            let range = format!("{} to {} times", mean - margin, mean + margin);
            if counts(chosen, n).iter().any(|count| count.abs_diff(mean) > margin) {
                return fail(
                    format!("each server is chosen {range}"),
                    "a count outside that range".into(),
                );
            }
            if chosen.windows(2).filter(|pair| pair[0] == pair[1]).count() < mean / 4 {
                return fail(
                    format!("about {mean} choices repeat the previous one"),
                    format!("fewer than {} do", mean / 4),
                );
            }
        }
    }
    Ok(())
}

fn counts(chosen: &[u8], servers: usize) -> Vec<usize> {
    (0..servers)
        .map(|server| chosen.iter().filter(|one| usize::from(**one) == server).count())
        .collect()
}

/// R11, R20: with `RoundRobin`, n consecutive choices select each of the n servers once.
pub fn round_robin_chooses_each_server_in_turn(property: &mut PropertyRunner<Script>) -> Verdict {
    let examples = [(1, 3), (2, 8), (3, 9), (4, 16), (6, 18), (17, 40), (7, 1100)]
        .map(|(n, count)| vec![balance(Balance::RoundRobin, n, count, vec![0, 9, 0, 2, 5])]);
    property.every(shrink::if_short(examples), follows_the_strategy)
}

/// R12: in each round of `WeightedRoundRobin`, a server is chosen as many times as its weight.
pub fn weighted_round_robin_follows_the_weights(property: &mut PropertyRunner<Script>) -> Verdict {
    let weights: [&[u32]; 9] = [
        &[3],
        &[1, 2],
        &[1, 1, 1],
        &[0, 2, 1],
        &[3, 0, 1, 0],
        &[2, 4, 6],
        &[5, 1, 1, 3, 2],
        &[130, 200, 7],
        &[1030, 1],
    ];
    let examples = weights.map(|weights| {
        let count = 3 * weights.iter().sum::<u32>() as u16;
        vec![balance(
            Balance::WeightedRoundRobin(weights.to_vec()),
            weights.len() as u8,
            count,
            vec![0, 3],
        )]
    });
    property.every(shrink::if_short(examples), follows_the_strategy)
}

/// R13: `LeastConnections` chooses a server with the fewest connections that have not been dropped.
pub fn least_connections_chooses_the_least_used_server(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (2..5_u8, 4..60_u16, vec(0..20_u8, 1..8))
        .prop_map(|(n, count, held)| vec![balance(Balance::LeastConnections, n, count, held)]);
    let examples = [
        (2, 8, vec![255, 0]),
        (3, 40, vec![9, 1, 0, 20]),
        (2, 270, vec![255]),
        (17, 40, vec![30]),
    ]
    .map(|(n, count, held)| vec![balance(Balance::LeastConnections, n, count, held)]);
    property
        .cases(6)
        .forall(script, follows_the_strategy)
        .and_then(|| property.every(shrink::if_short(examples), follows_the_strategy))
}

/// R13: `Random` chooses each server with equal probability, independently of the previous choice.
pub fn random_balancing_is_uniform_and_independent(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(
        shrink::if_short([2, 3, 7].map(|n| vec![balance(Balance::Random, n, 1000 * u16::from(n), vec![0])])),
        follows_the_strategy,
    )
}

/// R11, R20: the channel of a connection leads to the server that its `endpoint` names.
pub fn connection_leads_to_the_server_of_its_endpoint(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(shrink::by_steps([vec![spread(6)]]), |case| match case.steps().next() {
        Some((at, _, Response::spread(counts))) if counts != &[3, 3] => Err(Violation::wrong_value(at, [3, 3], counts)),
        _ => Ok(()),
    })
}

/// R11, R12, R13: two concurrent calls of `acquire` choose as two consecutive calls would.
pub fn concurrent_acquisitions_choose_different_servers(property: &mut PropertyRunner<Script>) -> Verdict {
    let strategies = [
        Balance::RoundRobin,
        Balance::LeastConnections,
        Balance::WeightedRoundRobin(vec![1, 1]),
    ];
    let scripts = strategies.map(|strategy| vec![race_acquire(strategy, Schedule::default())]);
    property.races(scripts.to_vec(), |case| match case.steps().next() {
        Some((at, step, Response::race_acquire(raced))) if !matches!(raced.results, [Some(a), Some(b)] if a != b) => {
            let rule = match step {
                Step::race_acquire {
                    strategy: Balance::LeastConnections,
                    ..
                } => "R13: concurrent calls count each other's connections.",
                _ => "R11: concurrent calls choose as consecutive calls would.",
            };
            let actual = format!("the servers {:?}", raced.results);
            Err(Violation::new(at, "one connection to each server", actual).rule(rule))
        }
        _ => Ok(()),
    })
}
