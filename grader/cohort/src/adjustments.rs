//! The instructor's decisions in `adjustments.toml`, and the attempts that they apply to.
//!
//! A mark given by hand is a judgement of one piece of work. It applies to the upload that counted
//! when it was first seen, and to later ones with the same sources. Points apply to every attempt.

use std::collections::BTreeMap;

use super::{Attention, Class, CohortError, Concern, Manifest, Student};
use moulinette_course::catalog::Invalid;
use moulinette_course::config::{self, Member};
use moulinette_model::adjustment::{Adjustment, Change, Decisions};
use moulinette_model::ids::ExerciseId;
use moulinette_model::scale::Scale;
use moulinette_submission::load::LoadOutcome;

pub(super) const ADJUSTMENTS: &str = "adjustments.toml";
/// Stands for the key of an upload where a student has none.
pub(super) const NO_UPLOAD: &str = "none";

/// Parses and validates the adjustments that the manifest holds.
pub(super) fn parse(class: &Class, scale: Scale) -> Result<Decisions, CohortError> {
    let manifest = &class.manifest;
    if manifest.adjustments.is_empty() {
        return Ok(Decisions::default());
    }
    let students = manifest.students.iter().chain(&manifest.removed);
    let members = students.map(|student| Member {
        id: student.id.as_str(),
        team: &student.team,
        attempts: student.attempts.len(),
    });
    let (path, members) = (class.dir.join(ADJUSTMENTS), Vec::from_iter(members));
    config::adjustments(
        &path.to_string_lossy(),
        &manifest.adjustments,
        &members,
        &class.exercises(),
        scale,
    )
    .map_err(|problems| CohortError::Input(Invalid(problems).to_string()))
}

/// Ties each new adjustment to the upload of the student's recorded mark, or else to their last one.
pub(super) fn bind(class: &mut Class, scale: Scale) -> Result<(), CohortError> {
    let (decisions, manifest) = (parse(class, scale)?, &mut class.manifest);
    let mut bound = BTreeMap::new();
    for student in manifest.students.iter().chain(&manifest.removed) {
        let id = student.id.as_str();
        let Some(adjustments) = decisions.adjustments.get(id) else {
            continue;
        };
        for adjustment in adjustments
            .iter()
            .filter(|adjustment| adjustment.attempt.is_none())
        {
            let name = name(id, adjustment);
            let upload = manifest.adjusted_uploads.get(&name).map(String::as_str);
            bound.extend(
                upload
                    .or(judged_upload(manifest, student))
                    .map(|key| (name, key.to_owned())),
            );
        }
    }
    manifest.adjusted_uploads = bound;
    Ok(())
}

/// Returns the key of the upload that a new judgement is about, or `None` if that cannot be read.
pub(super) fn judged_upload<'a>(manifest: &'a Manifest, student: &'a Student) -> Option<&'a str> {
    let recorded = manifest
        .marks
        .get(&student.id)
        .map(|outcome| outcome.upload.as_str());
    let last = student
        .upload
        .as_ref()
        .map_or(NO_UPLOAD, |upload| &upload.key);
    recorded
        .into_iter()
        .chain([last])
        .find(|key| !key.is_empty())
}

/// Returns the adjustments that apply to the student's upload with this `key`, and reports those
/// that were made for other work without saying so.
pub(super) fn select(
    class: &Class,
    decisions: &Decisions,
    student: &Student,
    key: &str,
) -> Result<(Vec<Adjustment>, Vec<Attention>), CohortError> {
    let (manifest, id) = (&class.manifest, student.id.as_str());
    let keys = Vec::from_iter(
        student
            .attempts
            .iter()
            .map(|attempt| &manifest.uploads[attempt.upload].key),
    );
    let (mut applied, mut attention) = (Vec::new(), Vec::new());
    for adjustment in decisions.adjustments.get(id).into_iter().flatten() {
        let made_for = match adjustment.attempt {
            Some(number) => keys.get(number - 1).copied(),
            None => manifest.adjusted_uploads.get(&name(id, adjustment)),
        };
        let Some(made_for) = made_for.filter(|made_for| *made_for != key) else {
            applied.push(adjustment.clone());
            continue;
        };
        if is_same_work(class, adjustment.exercise.as_ref(), [made_for, key])? {
            applied.push(adjustment.clone());
        } else if adjustment.attempt.is_none() {
            let is_mark = matches!(adjustment.change, Change::Set(_));
            applied.extend((!is_mark).then(|| adjustment.clone()));
            let number = keys.iter().rposition(|key| *key == made_for);
            let other = if made_for == NO_UPLOAD {
                "an absentee"
            } else {
                "another upload"
            };
            let text = format!(
                "the manual adjustment ({}) was made for {}, and {}; add `attempt = N` to it in {ADJUSTMENTS} to say \
                 which attempt it is for",
                describe(adjustment),
                number.map_or(other.to_owned(), |at| format!("attempt {}", at + 1)),
                if is_mark {
                    "does not apply to the one that counts"
                } else {
                    "now applies to the attempt that counts"
                },
            );
            attention.push(Attention::new(Concern::Adjustment, text));
        }
    }
    Ok((applied, attention))
}

/// Returns whether two uploads have the same sources for `exercise`, or else for all exercises.
pub(super) fn is_same_work(
    class: &Class,
    exercise: Option<&ExerciseId>,
    keys: [&str; 2],
) -> Result<bool, CohortError> {
    let digests = |key: &str| -> Result<Vec<_>, CohortError> {
        if key == NO_UPLOAD {
            return Ok(Vec::new());
        }
        let mut exercises = class.submission(key)?.exercises;
        exercises.retain(|id, _| exercise.is_none_or(|adjusted| adjusted == id));
        let digest = |(id, outcome)| match outcome {
            LoadOutcome::Received(sources) => (id, sources.digest()),
            // The sources were not kept, so only the whole upload can be compared.
            LoadOutcome::Malformed(_) => (id, blake3::hash(key.as_bytes())),
        };
        Ok(exercises.into_iter().map(digest).collect())
    };
    Ok(keys[0] == keys[1] || digests(keys[0])? == digests(keys[1])?)
}

/// Identifies an adjustment. Another mark is another judgement; another reason is not.
fn name(student: &str, adjustment: &Adjustment) -> String {
    format!("{student} {}", describe(adjustment))
}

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
