//! The instructor's decisions in `adjustments.toml`, and the attempts that they apply to.
//!
//! A mark given by hand is a judgement of one piece of work. It applies to the upload that counted
//! when it was first seen, and to later ones with the same sources. Points apply to every attempt.

use std::collections::BTreeMap;

use super::layout::ADJUSTMENTS;
use super::{Attention, Class, CohortError, Concern, Manifest, Student};
use moulinette_course::catalog::Invalid;
use moulinette_course::config::{self, Member};
use moulinette_model::adjustment::{Adjustment, Change, Decisions};
use moulinette_model::ids::ExerciseId;
use moulinette_model::scale::Scale;
use moulinette_submission::load::LoadOutcome;

/// Stands for the key of an upload where a student has none.
pub(super) const NO_UPLOAD: &str = "none";

/// Parses the text of `adjustments.toml` that the manifest holds, and validates it against the
/// students and exercises of the class. `scale` is the mark for full points.
pub(super) fn parse(class: &Class, scale: Scale) -> Result<Decisions, CohortError> {
    let manifest = &class.manifest;
    if manifest.adjustments.is_empty() {
        return Ok(Decisions::default());
    }

    let mut members = Vec::new();
    for student in manifest.everyone() {
        members.push(Member {
            id: student.id.as_str(),
            team: &student.team,
            attempts: student.attempts.len(),
        });
    }

    let path = class.dir.join(ADJUSTMENTS);
    config::adjustments(
        &path.to_string_lossy(),
        &manifest.adjustments,
        &members,
        &class.exercises(),
        scale,
    )
    .map_err(|problems| CohortError::Input(Invalid(problems).to_string()))
}

/// Records the upload that each adjustment was made for, unless it names an attempt itself. A known
/// adjustment keeps its upload, and one that is gone is forgotten.
pub(super) fn bind(class: &mut Class, scale: Scale) -> Result<(), CohortError> {
    let decisions = parse(class, scale)?;
    let manifest = &class.manifest;

    let mut uploads = BTreeMap::new();
    for student in manifest.everyone() {
        for adjustment in adjustments_of(student, &decisions) {
            if adjustment.attempt.is_some() {
                continue;
            }
            let name = identify(student, adjustment);
            let known = manifest.adjusted_uploads.get(&name).map(String::as_str);
            if let Some(key) = known.or(judged_upload(manifest, student)) {
                uploads.insert(name, key.to_owned());
            }
        }
    }

    class.manifest.adjusted_uploads = uploads;
    Ok(())
}

/// Returns the key of the upload that a new judgement is about: that of the student's recorded
/// mark, or else their last one. Returns `None` if that upload could not be read.
pub(super) fn judged_upload<'a>(manifest: &'a Manifest, student: &'a Student) -> Option<&'a str> {
    if let Some(recorded) = manifest.marks.get(&student.id)
        && !recorded.upload.is_empty()
    {
        return Some(&recorded.upload);
    }

    match &student.upload {
        None => Some(NO_UPLOAD),
        Some(upload) if upload.key.is_empty() => None,
        Some(upload) => Some(&upload.key),
    }
}

/// Returns the adjustments that apply to the student's upload whose digest is `key`.
///
/// Also returns a remark for the instructor on each adjustment that was made for other work, and
/// has no `attempt` field to show that this is intended.
pub(super) fn select(
    class: &Class,
    decisions: &Decisions,
    student: &Student,
    key: &str,
) -> Result<(Vec<Adjustment>, Vec<Attention>), CohortError> {
    let mut applied = Vec::new();
    let mut attention = Vec::new();
    for adjustment in adjustments_of(student, decisions) {
        // An adjustment that is tied to no upload applies to any.
        let Some(made_for) = adjusted_upload(&class.manifest, student, adjustment) else {
            applied.push(adjustment.clone());
            continue;
        };
        if is_same_work(class, adjustment.exercise.as_ref(), made_for, key)? {
            applied.push(adjustment.clone());
            continue;
        }

        // It was made for other work. If the instructor named that attempt, skip it without a
        // remark.
        if adjustment.attempt.is_some() {
            continue;
        }

        // A mark that is set by hand judges one piece of work, so it is not carried over. Added or
        // subtracted points are.
        let consequence = if matches!(adjustment.change, Change::Set(_)) {
            "does not apply to the one that counts"
        } else {
            applied.push(adjustment.clone());
            "now applies to the attempt that counts"
        };
        let text = format!(
            "the manual adjustment ({}) was made for {}, and {consequence}; add `attempt = N` to it in \
             {ADJUSTMENTS} to say which attempt it is for",
            describe(adjustment),
            describe_upload(&class.manifest, student, made_for),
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

/// Returns the key of the upload that `adjustment` was made for, if that is known.
fn adjusted_upload<'a>(
    manifest: &'a Manifest,
    student: &Student,
    adjustment: &Adjustment,
) -> Option<&'a String> {
    match adjustment.attempt {
        Some(number) => {
            let attempt = student.attempts.get(number - 1)?;
            Some(&manifest.upload_of(attempt).key)
        }
        None => manifest
            .adjusted_uploads
            .get(&identify(student, adjustment)),
    }
}

/// Names the upload with this `key` for the instructor, as an attempt of `student` if it is one.
fn describe_upload(manifest: &Manifest, student: &Student, key: &str) -> String {
    let index = student
        .attempts
        .iter()
        .rposition(|attempt| manifest.upload_of(attempt).key == key);
    match index {
        Some(index) => format!("attempt {}", index + 1),
        None if key == NO_UPLOAD => "an absentee".to_owned(),
        None => "another upload".to_owned(),
    }
}

/// Returns whether two uploads have the same sources for `exercise`, or else for all exercises.
pub(super) fn is_same_work(
    class: &Class,
    exercise: Option<&ExerciseId>,
    key: &str,
    other_key: &str,
) -> Result<bool, CohortError> {
    if key == other_key {
        return Ok(true);
    }
    Ok(digest_sources(class, exercise, key)? == digest_sources(class, exercise, other_key)?)
}

/// Returns a digest of each exercise of the upload with this `key`, or of `only` that one.
fn digest_sources(
    class: &Class,
    only: Option<&ExerciseId>,
    key: &str,
) -> Result<Vec<(ExerciseId, blake3::Hash)>, CohortError> {
    if key == NO_UPLOAD {
        return Ok(Vec::new());
    }

    let mut digests = Vec::new();
    for (id, outcome) in class.submission(key)?.exercises {
        if only.is_some_and(|only| *only != id) {
            continue;
        }
        let digest = match outcome {
            LoadOutcome::Received(sources) => sources.digest(),
            // The sources were not kept, so only the whole upload can be compared.
            LoadOutcome::Malformed(_) => blake3::hash(key.as_bytes()),
        };
        digests.push((id, digest));
    }
    Ok(digests)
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
