//! Builds the timing block of a scorecard.

use moulinette_model::result::ExerciseResult;
use moulinette_model::run_results::{CheckRecord, MeasuredPoint, Measurement, RunResults};
use moulinette_model::scorecard::{CheckTiming, ExerciseTiming};

/// JSON cannot represent infinity, so values are clamped to this magnitude.
const MAX_MAGNITUDE: f64 = 1e12;

/// Returns the timings of one exercise.
pub fn of(result: &ExerciseResult<'_>) -> ExerciseTiming {
    let records = match &result.results {
        RunResults::Graded { checks, .. } => checks.as_slice(),
        RunResults::Missing
        | RunResults::Unfinished { .. }
        | RunResults::Refused { .. }
        | RunResults::BuildFailed { .. } => &[],
    };
    ExerciseTiming {
        wall_ms: rounded(result.wall_ms),
        cached: result.cached,
        checks: records
            .iter()
            .map(|record| (record.id.clone(), check(record)))
            .collect(),
    }
}

fn check(record: &CheckRecord) -> CheckTiming {
    let point = |point: &MeasuredPoint| MeasuredPoint {
        submission: rounded(point.submission),
        reference: rounded(point.reference),
        ..*point
    };
    CheckTiming {
        wall_ms: rounded(record.wall_ms),
        cpu_ms: rounded(record.cpu_ms),
        measurement: record.measurement.as_ref().map(|measured| Measurement {
            value: rounded(measured.value),
            low: rounded(measured.low),
            high: rounded(measured.high),
            limit: rounded(measured.limit),
            points: measured.points.iter().map(point).collect(),
            ..measured.clone()
        }),
    }
}

/// Rounds to a finite number with three decimals.
pub fn rounded(figure: f64) -> f64 {
    if figure.is_nan() {
        0.0
    } else {
        (figure.clamp(-MAX_MAGNITUDE, MAX_MAGNITUDE) * 1e3).round() / 1e3
    }
}
