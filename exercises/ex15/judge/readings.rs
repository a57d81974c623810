//! Reads the values of phi from a script, each with the history of its detector.
//!
//! A detector may start with estimated intervals, so values are compared only after `max_samples`
//! plus three real intervals. Windows hold at least twelve intervals.

use std::collections::BTreeMap;
use std::fmt::Display;
use std::ops::Range;

use ex15_protocol::{Response, Script, Slot, Step};
use judge::{Case, Violation};
use proptest::{collection::vec, prelude::*};

/// The fewest intervals in a window. A detector may wait for about ten before it judges.
const MIN_INTERVALS: usize = 12;
/// The most estimated intervals with which a detector may start.
const MAX_ESTIMATES: usize = 3;

/// The usual values of `max_samples`.
pub const WINDOW_SIZES: Range<u16> = 12..20;
/// Enough intervals to fill each of these windows, and to displace any estimates.
pub const ENOUGH_INTERVALS: usize = 24;
/// The intervals after which a critical check takes a rhythm as known. They fill a window of 100,
/// which is usual, and displace any estimates or outage.
pub const KNOWN_RHYTHM: usize = 120;
/// The difference up to which two values of phi count as equal.
pub const ROUNDING: f64 = 1e-3;

/// Generates intervals of about a second, in milliseconds. Their number is in the range `count`.
pub fn usual_intervals(count: Range<usize>) -> impl Strategy<Value = Vec<u32>> {
    vec(500..2000_u32, count)
}

/// The settings and the intervals of a detector.
#[derive(Clone)]
pub struct History {
    pub threshold: f64,
    max_samples: usize,
    pub intervals_ms: Vec<u32>,
}

impl History {
    /// Returns the retained intervals, once no estimate can remain among them.
    pub fn window(&self) -> Option<&[u32]> {
        let count = self.intervals_ms.len();
        if count < self.max_samples + MAX_ESTIMATES {
            return None;
        }
        Some(&self.intervals_ms[count - self.max_samples..])
    }

    /// Returns the interval in milliseconds, if all retained intervals are equal.
    pub fn constant_interval(&self) -> Option<u32> {
        let window = self.window()?;
        let is_constant = window.iter().all(|interval| *interval == window[0]);
        is_constant.then_some(window[0])
    }
}

/// The result of one call to `phi`.
pub struct Reading {
    /// The index of the step.
    pub at: usize,
    pub detector: Slot,
    pub history: History,
    pub silence_ms: u32,
    pub phi: f64,
}

/// Returns the value of `phi`, in which `None` stands for NaN. Fails if it is negative or NaN.
fn require_non_negative(at: usize, phi: Option<f64>) -> Result<f64, Violation> {
    let phi = phi.unwrap_or(f64::NAN);
    if phi >= -ROUNDING {
        Ok(phi)
    } else {
        Err(Violation::new(at, "phi >= 0", format!("{phi:.6}")).rule("`phi` is never negative or NaN."))
    }
}

/// Returns the results of `phi` in a script. Fails if a result is negative or NaN.
///
/// Returns no results if shrinking has removed the creation of a detector, or made a window too
/// small.
pub fn readings(case: &Case<'_, Script>) -> Result<Vec<Reading>, Violation> {
    let mut histories = BTreeMap::<Slot, History>::new();
    let mut readings = Vec::new();

    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::detector { samples, .. }, _) if usize::from(*samples) < MIN_INTERVALS => return Ok(Vec::new()),
            (Step::detector { slot, tenths, samples }, _) => {
                let history = History {
                    threshold: f64::from(*tenths) / 10.0,
                    max_samples: usize::from(*samples),
                    intervals_ms: Vec::new(),
                };
                histories.insert(*slot, history);
            }
            (Step::beats { slot, millis }, _) => {
                let Some(history) = histories.get_mut(slot) else {
                    return Ok(Vec::new());
                };
                history.intervals_ms.extend(millis);
            }
            (Step::phi { slot, millis }, Response::phi(phi)) => {
                let Some(history) = histories.get(slot) else {
                    return Ok(Vec::new());
                };
                readings.push(Reading {
                    at,
                    detector: *slot,
                    history: history.clone(),
                    silence_ms: *millis,
                    phi: require_non_negative(at, phi.0)?,
                });
            }
            _ => {}
        }
    }
    Ok(readings)
}

/// Returns each pair of different readings, in both orders. The pairs that a script completes first
/// come first.
pub fn ordered_pairs(readings: &[Reading]) -> Vec<(&Reading, &Reading)> {
    let mut pairs = Vec::new();
    for (index, later) in readings.iter().enumerate() {
        for earlier in &readings[..index] {
            pairs.push((earlier, later));
            pairs.push((later, earlier));
        }
    }
    pairs
}

/// Returns the violation that two readings are not in the `expected` relation. The later reading
/// counts as the wrong one.
pub fn wrong_relation(first: &Reading, second: &Reading, expected: impl Display) -> Violation {
    let actual = format!(
        "d{} gives {:.3} after {} ms; d{} gives {:.3} after {} ms",
        first.detector, first.phi, first.silence_ms, second.detector, second.phi, second.silence_ms
    );
    Violation::new(first.at.max(second.at), expected, actual)
}
