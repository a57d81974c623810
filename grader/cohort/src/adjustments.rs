//! The instructor's decisions in `adjustments.toml`, and the attempts that they apply to.
//!
//! Each adjustment and each choice of an attempt has a [judgement](crate::judgement). A `mark` is for
//! the upload that counted when it was written, and `points` are for all that the student had then.

use std::path::Path;

use super::judgement::{Judgement, NO_UPLOAD, Recorder, View};
use super::layout::ADJUSTMENTS;
use super::{Attention, Class, ClassState, CohortError, Concern, Student, work};
use moulinette_course::catalog::Invalid;
use moulinette_course::config::{self, Member};
use moulinette_model::adjustment::{Adjustment, Change, Choice, Decisions};
use moulinette_model::scale::Scale;

mod conversion;

pub(super) use conversion::follow_conversions;

/// The reason why `adjustments.toml` cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum AdjustmentsError {
    #[error("{ADJUSTMENTS} is not UTF-8; save it in that encoding")]
    NotUtf8,
    #[error(transparent)]
    Invalid(Invalid),
}

/// Parses the text of `adjustments.toml` that the state holds, and validates it against the
/// students and exercises of the class. `scale` is the mark for full points.
pub(super) fn parse(class: &Class, scale: Scale) -> Result<Decisions, CohortError> {
    parse_state(&class.dir, &class.state, scale)
}

fn parse_state(dir: &Path, state: &ClassState, scale: Scale) -> Result<Decisions, CohortError> {
    if state.adjustments.is_empty() {
        return Ok(Decisions::default());
    }

    let mut members = Vec::new();
    for student in state.everyone() {
        members.push(Member {
            id: student.id.as_str(),
            team: &student.team,
            attempts: student.attempts.len(),
        });
    }

    let exercises = Vec::from_iter(state.settings.exercises.keys().cloned());
    let path = dir.join(ADJUSTMENTS);
    config::adjustments(
        &path.to_string_lossy(),
        &state.adjustments,
        &members,
        &exercises,
        scale,
    )
    .map_err(|problems| AdjustmentsError::Invalid(Invalid(problems)).into())
}

/// Gives each new adjustment and choice a judgement of the work that `view` shows.
pub(super) fn record(decisions: &Decisions, view: View<'_>, recorder: &mut Recorder<'_>) {
    let scale = view.now.rubrics.scale();
    for student in view.now.everyone() {
        if let Some(&Choice::Attempt(number)) = decisions.choices.get(student.id.as_str()) {
            let key = view.chosen(student, number).unwrap_or(NO_UPLOAD);
            recorder.record_number(&name_choice(student), ADJUSTMENTS, number, key);
        }

        for adjustment in adjustments_of(student, decisions) {
            let name = identify(student, adjustment);
            if let Some(number) = adjustment.attempt {
                let key = view.numbered(student, number).unwrap_or(NO_UPLOAD);
                recorder.record_number(&name, ADJUSTMENTS, number, key);
                continue;
            }

            let mut judgement = Judgement::of(ADJUSTMENTS, view.counted(student));
            judgement.maximum = Some(scale.maximum());
            if !matches!(adjustment.change, Change::Set(_)) {
                let others = view.attempts(student).into_iter();
                judgement.uploads.extend(others.map(str::to_owned));
                judgement.uploads.sort();
                judgement.uploads.dedup();
            }

            // For somebody who joins a team, its adjustments are not new decisions.
            if view.has_joined_team(student) {
                let mut members = view.members(&student.team).into_iter();
                let of_team = members.find_map(|it| recorder.earlier(&identify(it, adjustment)));
                judgement = of_team.cloned().unwrap_or(judgement);
            }
            recorder.record(name, judgement);
        }
    }
}

/// Returns the instructor's choice for `student`, unless it names an attempt whose number has
/// passed to another upload.
pub(super) fn choice(
    state: &ClassState,
    decisions: &Decisions,
    student: &Student,
) -> Option<Choice> {
    let choice = *decisions.choices.get(student.id.as_str())?;
    if let Choice::Attempt(number) = choice {
        state.named_upload(&name_choice(student), student, number)?;
    }
    Some(choice)
}

/// Returns the adjustments that apply to the student's upload with this `key`.
///
/// Also returns a remark for the instructor on each decision that was made for other work, and has
/// no `attempt` field to show that this is intended.
pub(super) fn select(
    class: &Class,
    decisions: &Decisions,
    student: &Student,
    key: &str,
) -> Result<(Vec<Adjustment>, Vec<Attention>), CohortError> {
    let state = &class.state;

    let mut attention = Vec::new();
    let has_choice = decisions.choices.contains_key(student.id.as_str());
    if has_choice && choice(state, decisions, student).is_none() {
        attention.push(report_renumbered("the `[[choice]]`"));
    }

    let mut applied = Vec::new();
    for adjustment in adjustments_of(student, decisions) {
        let name = identify(student, adjustment);
        let exercise = adjustment.exercise.as_ref();
        let description = format!("the manual adjustment ({})", describe(adjustment));

        if let Some(number) = adjustment.attempt {
            match state.named_upload(&name, student, number) {
                Some(named) if work::is_same(class, exercise, named, key)? => {
                    applied.push(adjustment.clone());
                }
                Some(_) => {}
                None => attention.push(report_renumbered(&description)),
            }
            continue;
        }

        let judgement = match state.judgements.get(&name) {
            Some(judgement) if !judgement.covers(class, exercise, key)? => judgement,
            _ => {
                applied.push(adjustment.clone());
                continue;
            }
        };

        let text = format!(
            "{description} was made for {}, and does not apply to the work that counts; add \
             `attempt = N` to it in {ADJUSTMENTS} to say which attempt it is for",
            describe_work(state, student, judgement, key),
        );
        attention.push(Attention::new(Concern::Adjustment, text));
    }
    Ok((applied, attention))
}

fn adjustments_of<'a>(student: &Student, decisions: &'a Decisions) -> &'a [Adjustment] {
    match decisions.adjustments.get(student.id.as_str()) {
        Some(adjustments) => adjustments,
        None => &[],
    }
}

fn report_renumbered(decision: &str) -> Attention {
    let text = format!(
        "{decision} does not apply, because its `attempt` did not stand for this work when you wrote it; take it out of \
         {ADJUSTMENTS}, apply that, and write it again if you mean that work"
    );
    Attention::new(Concern::Adjustment, text)
}

/// Names the work of `judgement` for the instructor, as an attempt of `student` if it is one.
/// `counted` is the key of the upload that it does not cover.
fn describe_work(
    state: &ClassState,
    student: &Student,
    judgement: &Judgement,
    counted: &str,
) -> String {
    let upload_at = |index: usize| state.upload_of(&student.attempts[index]);
    let index = student.attempts.iter().rposition(|attempt| {
        let upload = state.upload_of(attempt);
        judgement.uploads.iter().any(|key| upload.has_key(key))
    });
    match index {
        Some(index) if upload_at(index).key == counted => {
            format!("attempt {} before the exercises changed", index + 1)
        }
        Some(index) => format!("attempt {}", index + 1),
        None if judgement.uploads == [NO_UPLOAD] => "an absentee".to_owned(),
        None => "other work".to_owned(),
    }
}

fn name_choice(student: &Student) -> String {
    format!("{} choice", student.id)
}

/// Identifies an adjustment. Another mark is another judgement; another reason is not.
fn identify(student: &Student, adjustment: &Adjustment) -> String {
    format!("{} {}", student.id, describe(adjustment))
}

/// Describes an adjustment briefly, as in `ex00 +5` or `mark 80`.
fn describe(adjustment: &Adjustment) -> String {
    let change = match adjustment.change {
        Change::Add(points) => format!("+{}", points.number()),
        Change::Subtract(points) => format!("-{}", points.number()),
        Change::Set(mark) => format!("mark {}", mark.number()),
    };
    match &adjustment.exercise {
        Some(id) => format!("{id} {change}"),
        None => change,
    }
}
