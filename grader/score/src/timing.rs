//! Builds the timing block of a scorecard.

use std::collections::BTreeMap;

use crate::scorecard::{CheckTiming, ExerciseTiming, Timing};
use moulinette_model::result::{ExerciseResult, Session};
use moulinette_model::run_results::{CheckRecord, Measurement, RunResults};

/// JSON cannot represent infinity, so values are clamped to this magnitude.
const MAX_MAGNITUDE: f64 = 1e12;

/// Returns the timings of a grading and of each of its exercises, rounded.
pub(crate) fn of_session(session: &Session, results: &[&ExerciseResult<'_>]) -> Timing {
    let mut stages_ms = BTreeMap::new();
    for (phase, ms) in &session.stages_ms {
        stages_ms.insert(phase.clone(), rounded(*ms));
    }

    let mut exercises = BTreeMap::new();
    for result in results {
        exercises.insert(result.exercise.id.clone(), of_exercise(session, result));
    }

    Timing {
        started_at: session.started_at.to_string(),
        wall_ms: rounded(session.wall_ms),
        jobs: session.jobs,
        stages_ms,
        exercises,
    }
}

fn of_exercise(session: &Session, result: &ExerciseResult<'_>) -> ExerciseTiming {
    let mut checks = BTreeMap::new();
    if let RunResults::Graded {
        checks: records, ..
    } = &result.results
    {
        for record in records {
            checks.insert(record.id.clone(), of_check(record));
        }
    }

    let build_repetitions = session.build_repetitions.get(&result.exercise.id);
    ExerciseTiming {
        wall_ms: rounded(result.wall_ms),
        cached: result.cached,
        checks,
        build_repetitions: build_repetitions.cloned().unwrap_or_default(),
    }
}

fn of_check(record: &CheckRecord) -> CheckTiming {
    CheckTiming {
        wall_ms: rounded(record.wall_ms),
        cpu_ms: rounded(record.cpu_ms),
        measurement: record.measurement.clone().map(round_measurement),
        repetitions: record.repetitions.clone(),
    }
}

fn round_measurement(mut measurement: Measurement) -> Measurement {
    measurement.value = rounded(measurement.value);
    measurement.low = rounded(measurement.low);
    measurement.high = rounded(measurement.high);
    measurement.limit = rounded(measurement.limit);
    measurement.reference = measurement.reference.map(rounded);
    for point in &mut measurement.points {
        point.submission = rounded(point.submission);
        point.reference = rounded(point.reference);
    }
    measurement
}

/// Rounds to a finite number with three decimals.
fn rounded(figure: f64) -> f64 {
    if figure.is_nan() {
        0.0
    } else {
        (figure.clamp(-MAX_MAGNITUDE, MAX_MAGNITUDE) * 1e3).round() / 1e3
    }
}
