//! The result of a budget, and its message.

use super::stats::Interval;
use crate::wire::{Figures, Point, Status};

/// The result of a budget.
#[derive(Debug)]
pub struct Outcome {
    /// The verdict on the budget.
    pub verdict: Status,
    /// The explanation of the verdict, which is empty for a pass.
    pub detail: String,
    /// The measured numbers, if the measurement was completed.
    pub figures: Option<Figures>,
}

impl Outcome {
    /// Returns an outcome without figures.
    pub(super) fn unmeasured(verdict: Status, detail: String) -> Self {
        Self {
            verdict,
            detail,
            figures: None,
        }
    }
}

/// Returns the failure message. It omits the measured value so that it is deterministic.
pub(super) fn over_limit_message(limit: f64, unit: &str) -> String {
    format!("over the limit: at most {limit} {unit}")
}

/// Builds the outcome of a budget whose measurement was completed. `interval` is the measured value
/// with its bounds, and `samples` is the number of samples behind it. `limit` and `unit` appear in
/// the message.
pub(super) fn measured(
    verdict: Status,
    interval: Interval,
    limit: f64,
    samples: usize,
    unit: &str,
) -> Outcome {
    let detail = match verdict {
        Status::Passed => String::new(),
        Status::Failed => over_limit_message(limit, unit),
        _ => format!("too close to the limit to tell: at most {limit} {unit}"),
    };
    let figures = Figures {
        value: interval.median,
        low: interval.low,
        high: interval.high,
        samples: samples as u32,
        points: Vec::new(),
    };
    Outcome {
        verdict,
        detail,
        figures: Some(figures),
    }
}

/// Adds `points`, the measured costs that the report plots, to an outcome that has figures.
pub(super) fn with_points(
    mut outcome: Outcome,
    points: impl IntoIterator<Item = Point>,
) -> Outcome {
    if let Some(figures) = &mut outcome.figures {
        figures.points.extend(points);
    }
    outcome
}
