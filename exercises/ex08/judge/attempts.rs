//! The model of `call_with_retry`, and the properties of its attempts.

use ex08_protocol::Code::{DeadlineExceeded, NoResponse};
use ex08_protocol::{Code, Outcome, Policy, Response, RetriedCall, Script, Step};
use judge::{Case, Violation, ensure};

/// More attempts than any miscount of `max_retries` explains.
pub(super) const ENDLESS: usize = 200;

/// The way in which a call ends.
#[derive(PartialEq)]
pub(super) struct Ending {
    outcome: Outcome,
    pub(super) attempts: usize,
}

impl Ending {
    /// Returns the required ending of a call whose attempts take `attempt_ms` and give `codes`.
    fn required(policy: &Policy, attempt_ms: u64, codes: &[Code]) -> Self {
        let max_attempts = policy.max_retries as usize + 1;

        for attempts in 1..=max_attempts {
            let scripted_code = codes.get(attempts - 1).copied();
            let times_out = attempt_ms > policy.request_timeout_ms || scripted_code == Some(NoResponse);
            let (code, outcome) = match scripted_code {
                _ if times_out => (DeadlineExceeded, Outcome::Timeout),
                Some(code) => (code, Outcome::GrpcError(code)),
                None => (Code::Ok, Outcome::Success),
            };

            if !policy.retryable_codes.contains(&code) {
                return Self { outcome, attempts };
            }
        }
        Self {
            outcome: Outcome::RetriesExhausted,
            attempts: max_attempts,
        }
    }
}

/// One of the two calls of a `retry` step.
pub(super) struct Call<'a> {
    /// The index of the step.
    at: usize,
    /// "first" or "second".
    ordinal: &'static str,
    pub(super) policy: &'a Policy,
    /// The time for which each attempt runs, until it answers or is abandoned.
    pub(super) attempt_ms: u64,
    pub(super) required: Ending,
    pub(super) actual: &'a RetriedCall,
}

impl Call<'_> {
    /// Returns the number of attempts that the submission made.
    pub(super) fn attempts(&self) -> usize {
        self.actual.intervals_ms.len()
    }

    /// Returns a violation that names this call.
    pub(super) fn violation(&self, expected: &str, actual: &str) -> Violation {
        Violation::new(self.at, expected, format!("{actual} in the {} call", self.ordinal))
    }
}

/// Returns the calls of the script's `retry` step. Fails if a call made no attempt.
pub(super) fn attempted_calls<'a>(case: &Case<'a, Script>) -> Result<Vec<Call<'a>>, Violation> {
    let Some((at, step, Response::retry(results))) = case.steps().next() else {
        return Ok(Vec::new());
    };
    let Step::retry {
        policy,
        attempt_ms,
        codes,
    } = step
    else {
        return Ok(Vec::new());
    };

    let mut calls = Vec::new();
    for (ordinal, actual) in ["first", "second"].into_iter().zip(results) {
        ensure!(
            !actual.intervals_ms.is_empty(),
            Violation::new(
                at,
                "at least one attempt",
                format!("{:?} without an attempt", actual.outcome)
            )
        );
        calls.push(Call {
            at,
            ordinal,
            policy,
            attempt_ms: policy.request_timeout_ms.min(*attempt_ms),
            required: Ending::required(policy, *attempt_ms, codes),
            actual,
        });
    }
    Ok(calls)
}

/// Requires exactly the outcome and the number of attempts that the statement gives.
pub(super) fn has_the_right_outcome(case: &Case<'_, Script>) -> Result<(), Violation> {
    let describe = |ending: &Ending| format!("{:?} after attempt {}", ending.outcome, ending.attempts);

    for call in attempted_calls(case)? {
        let actual = Ending {
            outcome: call.actual.outcome,
            attempts: call.attempts(),
        };
        ensure!(
            actual == call.required,
            call.violation(&describe(&call.required), &describe(&actual))
        );
    }
    Ok(())
}

/// Requires that no attempt follows a success or a code that is not retryable, and that a success
/// is returned.
pub(super) fn stops_at_a_final_result(case: &Case<'_, Script>) -> Result<(), Violation> {
    for call in attempted_calls(case)? {
        let allowed = call.required.attempts;
        let attempts = call.attempts();
        if attempts > allowed {
            let expected = format!("no retry after attempt {allowed}");
            return Err(call.violation(&expected, &format!("{attempts} attempts")));
        }

        let has_succeeded = attempts == allowed && call.required.outcome == Outcome::Success;
        let outcome = call.actual.outcome;
        if has_succeeded && outcome != Outcome::Success {
            let expected = format!("the success of attempt {allowed}");
            return Err(call.violation(&expected, &format!("{outcome:?}")));
        }
    }
    Ok(())
}

/// Requires that retries end. A few attempts too many or too few, even none, are only a miscount.
pub(super) fn gives_up(case: &Case<'_, Script>) -> Result<(), Violation> {
    let Some((at, Step::retry { policy, .. }, Response::retry(calls))) = case.steps().next() else {
        return Ok(());
    };

    let is_endless = calls.iter().any(|call| call.intervals_ms.len() >= ENDLESS);
    let expected = format!("no retry after attempt {}", policy.max_retries + 1);
    ensure!(
        !is_endless,
        Violation::new(at, expected, format!("at least {ENDLESS} attempts"))
    );
    Ok(())
}
