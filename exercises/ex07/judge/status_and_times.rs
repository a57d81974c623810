//! Checks of the status and the timestamps of spans.

use ex07_protocol::{Response, Script, WrongTime, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink};

use crate::judge::recording::status_calls;

/// R6: a span has the status that `set_status` or `set_error` gave it.
pub fn set_status_records_the_outcome(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = status_calls().map(|calls| calls.then_export(status));
    property.every(shrink::never(scripts), matches_reference)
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
            WrongTime::EarlyStart => Violation::new(at, "`start_time` is read in `start`", format!("{mistake:?}")),
            WrongTime::LateEnd => Violation::new(
                at,
                "`end_time` is read when the span ends",
                "`end_time` is after the end of the span",
            ),
            WrongTime::TooClose(earlier, later) => {
                Violation::new(at, format!("{later} >= {earlier} + 1 ms"), format!("{mistake:?}"))
            }
        });
    }
    Ok(())
}
