//! Lets a span last a while, and compares its timestamps with the moments of the calls.

use std::collections::HashMap;
use std::time::{Duration, Instant, SystemTime};

use ex07::Span;
use ex07_protocol::WrongTime;

use super::exporting::recording_tracer;

/// The pause between two timed calls.
const PAUSE: Duration = Duration::from_millis(1);
/// Only half of a pause is required, since the wall clock may drift.
const HALF_PAUSE: Duration = Duration::from_micros(500);
/// The greatest distance between a timestamp and the current time.
const MAX_CLOCK_ERROR: Duration = Duration::from_secs(60);

/// A span with two events, and readings of the clock before its start and after its end.
struct TimedSpan {
    span: Span,
    before_start: SystemTime,
    after_end: SystemTime,
}

/// Spins for [`PAUSE`].
fn pause() {
    let started = Instant::now();
    while started.elapsed() < PAUSE {
        std::hint::spin_loop();
    }
}

/// Starts a span, adds two events and ends it, with a pause between the calls. Returns
/// `None` if a dropped span is not exported.
fn time_span(is_dropped: bool) -> Option<TimedSpan> {
    let (tracer, recorder) = recording_tracer();
    let builder = tracer.span("timed");
    pause();
    let before_start = SystemTime::now();
    let mut active = builder.start();
    pause();
    active.add_event("event");
    pause();
    active.add_event_with_attrs("event", HashMap::new());
    pause();

    if !is_dropped {
        let span = active.end();
        let after_end = SystemTime::now();
        return Some(TimedSpan {
            span,
            before_start,
            after_end,
        });
    }

    drop(active);
    let after_end = SystemTime::now();
    pause();
    tracer.flush();

    let span = recorder.spans().pop()?;
    Some(TimedSpan {
        span,
        before_start,
        after_end,
    })
}

/// Returns whether `time` is close to the current time, on either side.
fn is_current(time: SystemTime) -> bool {
    let now = SystemTime::now();
    now - MAX_CLOCK_ERROR < time && time < now + MAX_CLOCK_ERROR
}

/// Times a span that a drop or `end` ends, and returns the first mistake in its timestamps.
pub(super) fn find_wrong_time(is_dropped: bool) -> Option<WrongTime> {
    let Some(timed) = time_span(is_dropped) else {
        return Some(WrongTime::NoEnd);
    };
    let start: SystemTime = timed.span.start_time;
    let Some(end) = timed.span.end_time else {
        return Some(WrongTime::NoEnd);
    };

    let mut moments = vec![start];
    moments.extend(timed.span.events.iter().map(|event| event.timestamp));
    moments.push(end);

    if !moments.iter().copied().all(is_current) {
        Some(WrongTime::NotCurrent)
    } else if start + HALF_PAUSE < timed.before_start {
        Some(WrongTime::EarlyStart)
    } else if end > timed.after_end + HALF_PAUSE {
        Some(WrongTime::LateEnd)
    } else if let Some(index) = moments.windows(2).position(|pair| pair[1] < pair[0] + HALF_PAUSE) {
        let earlier = field_name(index, moments.len());
        let later = field_name(index + 1, moments.len());
        Some(WrongTime::TooClose(earlier, later))
    } else {
        None
    }
}

/// Returns the field of a span that holds the time at `index`, among `count` times in order.
fn field_name(index: usize, count: usize) -> String {
    if index == 0 {
        "start_time".to_owned()
    } else if index + 1 == count {
        "end_time".to_owned()
    } else {
        format!("events[{}].timestamp", index - 1)
    }
}
