//! Puts the limit and the measurement of a budget into plain words.

use moulinette_model::locale::{decimal, tr};
use moulinette_model::run_results::Measurement;
use moulinette_model::verdict::Verdict;

/// The factor between the two input sizes by which growth is described, unless the measured sizes
/// are closer together.
const INPUT_FACTOR: f64 = 4.0;

/// Returns whether `measurement` accounts for the `verdict` of its budget.
pub(super) fn explains(measurement: &Measurement, verdict: Verdict) -> bool {
    match verdict {
        Verdict::Passed => true,
        Verdict::Failed | Verdict::Inconclusive => measurement.high >= measurement.limit,
        _ => false,
    }
}

/// Describes the limit of a budget.
pub(super) fn expected(measurement: &Measurement) -> String {
    let Measurement { unit, limit, .. } = measurement;
    match unit.as_str() {
        "exponent" => {
            let (input, time) = growth(measurement, *limit);
            tr!("budget-growth-limit", input = input, time = time)
        }
        "ratio" => tr!("budget-time-limit", time = limit),
        "allocations" => tr!("budget-allocations-limit", count = limit),
        _ => tr!("budget-count-limit", count = limit, unit = unit),
    }
}

/// Describes the measured value of a budget.
pub(super) fn actual(measurement: &Measurement) -> String {
    let Measurement { unit, value, .. } = measurement;
    match unit.as_str() {
        "exponent" => {
            let (input, time) = growth(measurement, *value);
            tr!("budget-growth", input = input, time = time)
        }
        "ratio" => tr!("budget-time", time = round(*value)),
        "allocations" => tr!("budget-allocations", count = value),
        _ => tr!("budget-count", count = value, unit = unit),
    }
}

/// States the submission's figure, the limit and the reference's figure. A time comes with its
/// uncertainty.
pub(crate) fn figures(measurement: &Measurement) -> String {
    let limit = measurement.limit;
    let timed = |message| {
        tr!(
            message,
            value = decimal(measurement.value),
            low = decimal(measurement.low),
            high = decimal(measurement.high),
            limit = limit
        )
    };
    let figures = match measurement.unit.as_str() {
        "exponent" => timed("budget-growth-figures"),
        "ratio" => timed("budget-time-figures"),
        _ => tr!(
            "budget-count-figures",
            count = actual(measurement),
            limit = limit
        ),
    };

    let reference = match measurement.reference {
        Some(value) if measurement.is_of_time() => decimal(value),
        Some(count) => tr!("number", value = count),
        None => return figures,
    };
    tr!(
        "budget-with-reference",
        figures = figures,
        reference = reference
    )
}

/// Returns a factor by which the input grew, and the factor by which the time then grows if it is
/// proportional to the size to the power of `exponent`.
fn growth(measurement: &Measurement, exponent: f64) -> (f64, f64) {
    let input = match measurement.points.as_slice() {
        [first, .., last] => round(last.size as f64 / first.size as f64).min(INPUT_FACTOR),
        _ => INPUT_FACTOR,
    };
    (input, round(input.powf(exponent)))
}

/// Rounds a factor to one decimal.
fn round(factor: f64) -> f64 {
    (factor * 10.0).round() / 10.0
}
