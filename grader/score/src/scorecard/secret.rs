//! Lists all that a student may learn about a secret check.
//!
//! A submission runs inside a secret test, and can encode the test's input in its output, its time
//! or the resource that it exhausts. A student's scorecard is therefore built from the types of
//! this module. A field that is added to the scorecard stays out unless it is added here.

use std::collections::BTreeMap;

use super::{CheckScore, CheckTiming, ExerciseTiming, Timing, Trust};
use moulinette_model::ids::{CheckId, CheckKind, CriterionId, ExerciseId};
use moulinette_model::locale::Phrases;
use moulinette_model::run_results::{Measurement, SECRET_DETAIL};
use moulinette_model::verdict::Verdict;

/// A secret check as a student sees it. Only the verdict depends on the submission.
pub(super) struct SecretCheck {
    id: CheckId,
    requirements: Vec<String>,
    summary: String,
    summary_translations: Phrases,
    critical: bool,
    trust: Trust,
    criterion: Option<CriterionId>,
    verdict: Verdict,
}

impl SecretCheck {
    pub(super) fn of(check: &CheckScore) -> Self {
        let mut summary_translations = check.translations.clone();
        for entries in summary_translations.values_mut() {
            entries.retain(|original, _| *original == check.summary);
        }
        summary_translations.retain(|_, entries| !entries.is_empty());

        Self {
            id: check.id.clone(),
            requirements: check.requirements.clone(),
            summary: check.summary.clone(),
            summary_translations,
            critical: check.critical,
            trust: check.trust,
            criterion: check.criterion.clone(),
            verdict: check.verdict,
        }
    }
}

impl From<SecretCheck> for CheckScore {
    fn from(check: SecretCheck) -> Self {
        let has_run = !matches!(check.verdict, Verdict::NotRun);
        let detail = if has_run && !check.verdict.is_pass() {
            SECRET_DETAIL
        } else {
            ""
        };
        Self {
            requirements: check.requirements,
            summary: check.summary,
            translations: check.summary_translations,
            critical: check.critical,
            secret: true,
            trust: check.trust,
            criterion: check.criterion,
            ..Self::new(check.id, check.verdict, detail)
        }
    }
}

/// The timing of a grading with secret checks, as a student sees it. There are no durations, since
/// the time of a secret check follows from any total, and shows in the checks that run beside it.
pub(super) struct SecretTiming {
    started_at: String,
    /// The figures of the budgets, which run after all other checks.
    measurements: Vec<(ExerciseId, CheckId, Measurement)>,
}

impl SecretTiming {
    pub(super) fn of(timing: &Timing) -> Self {
        let mut measurements = Vec::new();
        for (exercise, exercise_timing) in &timing.exercises {
            for (check, check_timing) in &exercise_timing.checks {
                if check.kind() == CheckKind::Budget
                    && let Some(measurement) = &check_timing.measurement
                {
                    measurements.push((exercise.clone(), check.clone(), measurement.clone()));
                }
            }
        }

        Self {
            started_at: timing.started_at.clone(),
            measurements,
        }
    }
}

impl From<SecretTiming> for Timing {
    fn from(timing: SecretTiming) -> Self {
        let mut exercises = BTreeMap::<_, ExerciseTiming>::new();
        for (exercise, check, measurement) in timing.measurements {
            let check_timing = CheckTiming {
                measurement: Some(measurement),
                ..CheckTiming::default()
            };
            let checks = &mut exercises.entry(exercise).or_default().checks;
            checks.insert(check, check_timing);
        }

        Self {
            started_at: timing.started_at,
            exercises,
            ..Self::default()
        }
    }
}
