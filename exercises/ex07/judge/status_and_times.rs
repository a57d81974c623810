//! Checks of the status and the timestamps of spans, which the statement does not fix exactly.

use ex07_protocol::{Response, Script, Status, Step, WrongTime, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::SPAN_A;
use crate::judge::generators::{long_text, one_of};
use crate::judge::recording::Calls;

/// R6: the status is `Unset` by default. `Error` replaces `Unset`, and `Ok` replaces both.
pub fn set_status_records_the_outcome(property: &mut PropertyRunner<Script>) -> Verdict {
    let message = || one_of(&["no", "never", ""]);
    let call = prop_oneof![
        2 => message().prop_map(|message| set_error(SPAN_A, message)),
        2 => message().prop_map(|message| set_status(SPAN_A, Status::Error(message))),
        2 => select(vec![set_status(SPAN_A, Status::Ok), set_status(SPAN_A, Status::Unset)]),
        1 => Just(add_event(SPAN_A, "exception".into())),
    ];
    let scripts = vec(call, 0..4).prop_map(|calls| Calls::on_span(calls).then_export(status));

    let long_message_is_truncated = Calls::on_span(vec![set_error(SPAN_A, long_text())]).then_export(status);

    property
        .cases(96)
        .forall(scripts, status_is_allowed)
        .and_then(|| property.every(shrink::never([long_message_is_truncated]), matches_reference))
}

/// Returns the precedence of a status. A status must replace any status of a lower precedence.
fn precedence(status: &Status) -> u8 {
    match status {
        Status::Unset => 0,
        Status::Error(_) => 1,
        Status::Ok => 2,
    }
}

/// Allows every status that R6 does. A call that does not raise the precedence may be ignored.
fn status_is_allowed(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut allowed: Vec<Status> = Vec::new();
    for (at, step, response) in case.steps() {
        // Shrinking may remove the start, and later steps then do nothing.
        let has_started = !allowed.is_empty();

        let given = match step {
            Step::start { .. } => Some(Status::Unset),
            Step::set_status { status, .. } if has_started => Some(status.clone()),
            Step::set_error { message, .. } if has_started => Some(Status::Error(message.clone())),
            _ => None,
        };
        if let Some(given) = given {
            allowed.retain(|earlier| *earlier != given && precedence(earlier) >= precedence(&given));
            allowed.push(given);
        }

        if has_started && let Response::status(Some(actual)) = response {
            ensure!(
                allowed.contains(actual),
                Violation::new(at, format!("one of {allowed:?}"), format!("{actual:?}"))
            );
        }
    }
    Ok(())
}

/// R6, R10: a span's timestamps are the times of `start`, of each event and of its end.
pub fn span_records_start_event_and_end_times(property: &mut PropertyRunner<Script>) -> Verdict {
    /// An attempt may fail because the system clock was adjusted.
    const ATTEMPTS: usize = 5;

    let attempts = |is_dropped| vec![vec![find_wrong_time(is_dropped)]; ATTEMPTS];
    property
        .retry(attempts(true), has_right_times)
        .and_then(|| property.retry(attempts(false), has_right_times))
}

/// Reports the first mistake that the driver has found in a span's timestamps.
fn has_right_times(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        let Response::find_wrong_time(Some(mistake)) = response else {
            continue;
        };

        return Err(match mistake {
            WrongTime::NoEnd => Violation::new(at, "an ended span with an `end_time`", "no span, or no `end_time`"),
            WrongTime::NotCurrent => Violation::new(at, "current times", "a time is off by over a minute"),
            WrongTime::EarlyStart => Violation::new(at, "`start_time` is read in `start`", "it is earlier"),
            WrongTime::LateEnd => Violation::new(at, "`end_time` is read when the span ends", "it is later"),
            WrongTime::TooClose => Violation::new(
                at,
                "start, events and end are at least 1 ms apart, like the calls",
                "they are closer, or out of order",
            ),
        });
    }
    Ok(())
}
