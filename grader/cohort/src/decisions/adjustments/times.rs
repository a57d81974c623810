//! Gives attempts the submission times that a `[[choice]]` has for them.

use super::parse;
use crate::class::judgement::Recorder;
use crate::decisions::target_uploads::View;
use crate::{Class, ClassState, CohortError, Student};
use moulinette_model::adjustment::{ChosenTime, Decisions};
use moulinette_model::scale::Scale;

/// Records in `recorder` which work each time that was chosen for `student` is for.
pub(super) fn record(
    student: &Student,
    decisions: &Decisions,
    view: View<'_>,
    recorder: &mut Recorder<'_>,
) {
    for chosen in decisions
        .times
        .get(student.id.as_str())
        .into_iter()
        .flatten()
    {
        let name = name_time(student, chosen);
        match chosen.attempt {
            Some(number) => {
                let versions = Vec::from_iter(view.chosen_version(student, number));
                recorder.record_attempt(&name, number, versions);
            }
            None => drop(recorder.record(name, vec![view.counted_version(student)], None)),
        }
    }
}

/// Sets the chosen times in the attempts of `class`. `scale` is the mark for full points.
///
/// # Errors
///
/// Fails if the adjustments are invalid.
pub(crate) fn give(class: &mut Class, scale: Scale) -> Result<(), CohortError> {
    let decisions = parse(class, scale)?;
    let state = &mut class.state;

    for (id, times) in &decisions.times {
        let Ok(index) = state.position(id, "") else {
            continue;
        };
        for chosen in times {
            let Some(place) = find_attempt(state, &state.students[index], chosen) else {
                continue;
            };

            let student = &mut state.students[index];
            let attempt = &mut student.attempts[place];
            attempt.corrected_time = attempt.corrected_time.max(attempt.submitted_at);
            attempt.submitted_at = Some(chosen.time);
            attempt.has_chosen_time = true;

            // The later submission was this attempt.
            student
                .later_submission
                .take_if(|time| *time <= chosen.time);
        }
    }
    state.select_attempts();
    Ok(())
}

/// Returns the index of the attempt that `chosen` is for, unless the student no longer has that work.
fn find_attempt(state: &ClassState, student: &Student, chosen: &ChosenTime) -> Option<usize> {
    let versions = state.judged_versions(&name_time(student, chosen), chosen.attempt, student);
    if let Some(number) = chosen.attempt {
        return (!versions.is_empty()).then_some(number - 1);
    }

    student.attempts.iter().rposition(|attempt| {
        let upload = state.upload_of(attempt);
        versions.iter().any(|version| upload.has_version(version))
    })
}

/// Returns the name under which the class records the judgement of a chosen time.
fn name_time(student: &Student, chosen: &ChosenTime) -> String {
    format!("{} time {}", student.id, chosen.time)
}
