//! Queries to a failure detector, and the answers that they allow. Generated silences are whole
//! hours; fixed scripts test limits in milliseconds.

use ex20_protocol::{Detector, Node, Response, Script, Step, steps::*};
use judge::{Case, Violation, ensure};
use proptest::{collection::vec, prelude::*};

/// A node must be dead once its silence is this many times the limit.
pub const MAX_DELAY_FACTOR: u64 = 10;
/// The time before a limit at which a node is last asked about.
pub const MARGIN_MS: u64 = 50;

/// The fields of a detector, with times in hours.
#[derive(Debug, Clone, Copy)]
pub struct Settings {
    pub timeout: u8,
    pub interval: u8,
    pub threshold: u8,
}

impl Settings {
    /// Returns the larger of the two limits, in hours.
    fn limit(self) -> u64 {
        let missed_heartbeats = u64::from(self.interval) * u64::from(self.threshold);
        missed_heartbeats.max(self.timeout.into())
    }

    /// Returns a query about `node` after a silence of this many hours.
    fn ask(self, node: Node, silence: u8) -> Step {
        ask_configured(self.timeout, self.interval, self.threshold, node, silence)
    }

    /// Returns a query about node 0 for each of these silences in hours.
    pub fn ask_after(self, silences: &[u8]) -> Vec<Step> {
        silences.iter().map(|silence| self.ask(0, *silence)).collect()
    }
}

/// Generates a node. Some nodes have unusual names.
fn node() -> impl Strategy<Value = Node> {
    0..10_u16
}

/// Generates a silence in hours: before `limit`, just before it, soon after it, or long after it.
fn silence_around(limit: u8) -> impl Strategy<Value = u8> {
    prop_oneof![
        4 => 0..limit,
        3 => Just(limit - 1),
        2 => limit..limit + 20,
        1 => Just(u8::MAX),
    ]
}

/// Generates a query to a new detector.
pub fn new_detector_query() -> impl Strategy<Value = Step> {
    (1..40_u8, node()).prop_flat_map(|(timeout, node)| {
        let silence = prop_oneof![3 => silence_around(timeout), 1 => Just(timeout + 1)];
        silence.prop_map(move |silence| ask_new(timeout, node, silence))
    })
}

/// Generates settings whose timeout is shorter than the time of the missed heartbeats.
pub fn short_timeouts() -> impl Strategy<Value = Settings> {
    (1..8_u8, 2..8_u8).prop_flat_map(|(interval, threshold)| {
        (1..interval * threshold).prop_map(move |timeout| Settings {
            timeout,
            interval,
            threshold,
        })
    })
}

/// Generates settings whose timeout is longer than the time of the missed heartbeats.
pub fn long_timeouts() -> impl Strategy<Value = Settings> {
    (1..4_u8, 1..4_u8, 1..30_u8).prop_map(|(interval, threshold, excess)| Settings {
        timeout: interval * threshold + excess,
        interval,
        threshold,
    })
}

/// Generates a history in which a detector gets new `settings` a few times. Under each of them, one
/// node is polled, sometimes more often than the threshold: earlier answers must not matter.
pub fn polling_history(settings: impl Strategy<Value = Settings>) -> impl Strategy<Value = Vec<Step>> {
    let phase = (settings, node()).prop_flat_map(|(settings, node)| {
        let query = silence_around(settings.limit() as u8).prop_map(move |silence| settings.ask(node, silence));
        vec(query, 1..10)
    });
    vec(phase, 1..4).prop_map(|phases| phases.concat())
}

/// Returns silences in milliseconds: two before `limit_ms`, and two from that limit on.
pub fn silences_around(limit_ms: u64) -> [u64; 4] {
    [0, limit_ms.saturating_sub(MARGIN_MS), limit_ms, limit_ms + 1000]
}

/// Returns queries around the limit of a detector whose missed heartbeats decide.
pub fn around_missed_heartbeats(interval_us: u64, threshold: u32) -> Vec<Step> {
    around_limit_of(Detector {
        timeout_us: 1000,
        interval_us,
        threshold,
    })
}

/// Returns queries around the limit of a detector whose timeout decides.
pub fn around_timeout(timeout_ms: u64) -> Vec<Step> {
    around_limit_of(Detector {
        timeout_us: timeout_ms * 1000,
        interval_us: 10_000,
        threshold: 3,
    })
}

fn around_limit_of(fields: Detector) -> Vec<Step> {
    let silences = silences_around(fields.limit_ms());
    Vec::from(silences.map(|silence_ms| ask_configured_ms(fields, silence_ms)))
}

/// The times of a query, both in the same unit.
struct Query {
    /// The larger of the detector's two limits.
    limit: u64,
    silence: u64,
    unit: &'static str,
}

impl Query {
    fn in_hours(limit: u64, silence: u8) -> Self {
        Self {
            limit,
            silence: silence.into(),
            unit: "hours",
        }
    }

    fn in_ms(limit: u64, silence: u64) -> Self {
        let unit = "ms";
        Self { limit, silence, unit }
    }

    /// Returns the times of `step`, if the step is a query.
    fn of(step: &Step) -> Option<Self> {
        match *step {
            Step::ask_new { timeout, silence, .. } => Some(Self::in_hours(timeout.into(), silence)),
            Step::ask_configured {
                timeout,
                interval,
                threshold,
                silence,
                ..
            } => {
                let settings = Settings {
                    timeout,
                    interval,
                    threshold,
                };
                Some(Self::in_hours(settings.limit(), silence))
            }
            Step::ask_new_ms { timeout_ms, silence_ms } => Some(Self::in_ms(timeout_ms, silence_ms)),
            Step::ask_configured_ms { fields, silence_ms } => Some(Self::in_ms(fields.limit_ms(), silence_ms)),
            Step::ask_ahead { timeout_ms } => Some(Self::in_ms(timeout_ms, 0)),
            _ => None,
        }
    }
}

/// Returns whether `response` says that the node is alive, or `None` if it has no such answer.
fn answer_in(response: &Response) -> Option<bool> {
    match *response {
        Response::ask_new(is_alive) | Response::ask_configured(is_alive) | Response::ask_ahead(is_alive) => {
            Some(is_alive)
        }
        Response::ask_new_ms(answer) | Response::ask_configured_ms(answer) => answer,
        _ => None,
    }
}

/// Checks that a node is alive before the limit, and dead long after it.
pub fn is_safe(case: &Case<'_, Script>) -> Result<(), Violation> {
    check_answers(case, MAX_DELAY_FACTOR)
}

/// Checks that a node is alive exactly while its heartbeat is younger than the limit.
pub fn dies_at_the_limit(case: &Case<'_, Script>) -> Result<(), Violation> {
    check_answers(case, 1)
}

/// Checks that a node is alive before the limit, and dead from `delay_factor` times the limit on.
fn check_answers(case: &Case<'_, Script>, delay_factor: u64) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let (Some(query), Some(is_alive)) = (Query::of(step), answer_in(response)) else {
            continue;
        };

        let is_dead_too_early = !is_alive && query.silence < query.limit;
        let is_alive_too_long = is_alive && query.silence >= query.limit.saturating_mul(delay_factor);

        let expected = format!("{}, because the limit is {} {}", !is_alive, query.limit, query.unit);
        ensure!(
            !is_dead_too_early && !is_alive_too_long,
            Violation::new(at, expected, is_alive)
        );
    }
    Ok(())
}
