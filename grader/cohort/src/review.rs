//! Collects the things in a scored class that need the instructor's attention.

use std::collections::BTreeMap;

use jiff::Timestamp;

use super::entry::{Entry, Marker};
use super::{Attempt, Attention, Concern, Platform, Row, Status, Student, Upload, attempts};
use moulinette_model::adjustment::Choice;
use moulinette_model::points::Points;
use moulinette_model::rules::AttemptRule;
use moulinette_model::scorecard::{ExerciseScore, State};
use moulinette_model::verdict::MISPLACED_ENTRY;

/// The list of what needs attention, most urgent first, with the students that each entry concerns.
/// An entry without students concerns the whole class.
pub type AttentionList<'a> = BTreeMap<Attention, Vec<&'a Student>>;

/// Completes the `attention` of a scored student.
pub(super) fn review(marker: &Marker<'_>, entry: &mut Entry<'_>) {
    let (student, manifest) = (entry.row.student, &marker.class.manifest);
    let mut found = student.attention.clone();
    let is_doubtful = found.iter().any(|item| item.concern == Concern::Doubtful);
    let concern = match entry.row.status {
        Status::Graded | Status::Excused => None,
        Status::Absent => (!is_doubtful).then_some(Concern::Absent),
        Status::Provisional => Some(Concern::Provisional),
        Status::Empty => Some(Concern::Empty),
        Status::Pending => Some(Concern::Pending),
        Status::Awaiting => Some(Concern::Awaiting),
        Status::Failed => Some(Concern::Failed),
        Status::Conflict => Some(Concern::Conflict),
    };
    found.extend(concern.map(|concern| Attention::new(concern, &entry.row.reason)));
    let exercises = entry.card.iter().flat_map(|card| &card.exercises);
    found.extend(exercises.filter_map(review_files));
    if let Some(number) = entry.row.attempt.filter(|_| entry.card.is_some()) {
        found.extend(review_choice(marker, student, number));
        found.extend(review_time(marker, student, number));
    }
    found.extend(
        review_section(marker, student)
            .filter(|_| entry.row.attempt.is_some() && !student.unmatched),
    );
    let shown = entry
        .card
        .as_ref()
        .and_then(|card| card.before_due.as_ref());
    if let Some(time) = shown.and_then(|card| card.withheld_until.as_ref()) {
        let text =
            format!("the report leaves out hidden checks; run `rescore --apply` after {time}");
        found.push(Attention::new(Concern::Withheld, text));
    }
    if manifest.unlisted.contains(&student.id) {
        let text = "missing from the latest roster, and kept; `--remove ID` takes a student out of the class";
        found.push(Attention::new(Concern::Roster, text));
    }
    entry.row.attention.extend(found);
    entry.row.attention.sort();
    entry.row.attention.dedup();
}

/// Groups the entries of `rows`, and adds those about the whole class and the `notes` on this run.
pub(super) fn list<'a>(
    marker: &Marker<'_>,
    rows: &[Row<'a>],
    notes: &[Attention],
) -> AttentionList<'a> {
    let (manifest, mut ignored) = (&marker.class.manifest, Vec::new());
    if !manifest.ignored.is_empty() {
        ignored.push(format!(
            "these entries are not uploads: {}; to grade a loose file, move it to STUDENT/EXERCISE/src/lib.rs",
            manifest.ignored.join(", ")
        ));
    }
    let mut students = manifest.students.iter();
    if !has_due_date(marker)
        && students.any(|student| student.extension_days > 0 || student.due.is_some())
    {
        ignored.push("extensions have no effect, because course.toml sets no due date".to_owned());
    }
    for student in &manifest.removed {
        let is_listed = manifest.roster.is_some()
            && !student.unmatched
            && !manifest.unlisted.contains(&student.id);
        let mut uploads = student
            .attempts
            .iter()
            .map(|attempt| &manifest.uploads[attempt.upload]);
        if is_listed || uploads.any(|upload| upload.is_current) {
            let id = &student.id;
            ignored.push(format!(
                "{id} was removed, but is in the latest download or roster; `--reinstate {id}` undoes that"
            ));
        }
    }
    let ignored = ignored
        .into_iter()
        .map(|text| Attention::new(Concern::Ignored, text));
    let warnings = manifest.roster.iter().flat_map(|roster| &roster.warnings);
    let general = ignored.chain(warnings.map(|text| Attention::new(Concern::Roster, text)));
    let mut list: AttentionList<'a> = general
        .chain(notes.iter().cloned())
        .map(|item| (item, Vec::new()))
        .collect();
    if manifest.platform == Platform::Classroom50 {
        let text = "the submission times of Classroom 50 are commit dates, which students can set; `submitted_at` in \
                    a roster replaces them";
        list.insert(Attention::new(Concern::Time, text), Vec::new());
    }
    for row in rows {
        for item in &row.attention {
            list.entry(item.clone()).or_default().push(row.student);
        }
    }
    list
}

/// Reports an exercise whose work was not compiled, or may have been in another file.
fn review_files(exercise: &ExerciseScore) -> Option<Attention> {
    let (id, mut findings) = (&exercise.id, exercise.findings.iter());
    if exercise.state == State::Refused {
        let reason = findings
            .next()
            .map_or("", |finding| finding.message.text.as_str());
        return Some(Attention::new(
            Concern::Refused,
            format!("{id} was not compiled: {reason}"),
        ));
    }
    let finding = findings
        .find(|finding| finding.rule == MISPLACED_ENTRY && exercise.percentage < Points::FULL)?;
    Some(Attention::new(
        Concern::Ignored,
        format!("{id}: {}", finding.message.text),
    ))
}

/// Reports a reason to doubt that attempt `number` is the one that should count.
fn review_choice(marker: &Marker<'_>, student: &Student, number: usize) -> Option<Attention> {
    let uploads = &marker.class.manifest.uploads;
    let attempt = &student.attempts[number - 1];
    let counted = &uploads[attempt.upload];
    let all = (1..)
        .zip(&student.attempts)
        .map(|(at, other)| (at, other, &uploads[other.upload]));
    let mut others = all.filter(|(.., upload)| upload.key != counted.key);
    let is_unknown = |time: &Timestamp| {
        let mut known = student
            .attempts
            .iter()
            .map(|other| uploads[other.upload].found.submitted_at);
        known.all(|known| known != Some(*time))
    };
    let text = match marker.choice(student) {
        Choice::Attempt(_) => {
            let (later, ..) = others.find(|(.., upload)| upload.download > counted.download)?;
            format!("attempt {number} counts by your choice, although attempt {later} arrived later")
        }
        Choice::Rule(AttemptRule::Best) if counted.found.unexported.iter().any(is_unknown) => {
            "the best attempt counts, but Gradescope has attempts whose files it did not export; to grade one, \
             activate it and export again"
                .to_owned()
        }
        Choice::Rule(rule) => {
            let is_back = |(_, other, upload): &(usize, &Attempt, &Upload)| {
                upload.is_current && !counted.is_current && attempts::order(other, attempt, uploads).is_lt()
            };
            let back = others.clone().find(is_back).filter(|_| rule == AttemptRule::Latest);
            if let Some((earlier, ..)) = back {
                format!(
                    "the latest download has the earlier attempt {earlier}, and attempt {number} still counts; a \
                     `[[choice]]` in adjustments.toml changes that"
                )
            } else {
                others.find(|(.., upload)| !student.team.is_empty() && upload.name != counted.name)?;
                format!(
                    "team {} has several uploads, and the {rule} counts: attempt {number} (`{}`)",
                    student.team,
                    counted.label()
                )
            }
        }
    };
    Some(Attention::new(Concern::Attempts, text))
}

/// Reports a time of attempt `number` that may give the wrong late deduction.
fn review_time(marker: &Marker<'_>, student: &Student, number: usize) -> Option<Attention> {
    let uploads = &marker.class.manifest.uploads;
    let attempt = &student.attempts[number - 1];
    let upload = &uploads[attempt.upload];
    let mut earlier = student.attempts.iter().filter(|other| {
        let other = &uploads[other.upload];
        other.download < upload.download && other.key != upload.key
    });
    let text = match attempt.submitted_at {
        None if upload.found.late => {
            "late according to the LMS, but nothing is deducted without `submitted_at`"
        }
        _ if !has_due_date(marker) => return None,
        None => {
            "no submission time, so the work counts as on time; give `submitted_at` in a roster"
        }
        time if earlier.any(|other| other.submitted_at == time) => {
            "the attempt that counts has the time of an earlier one; give a roster with its own time"
        }
        Some(_) => return None,
    };
    Some(Attention::new(Concern::Time, text))
}

/// Reports a student whose section has no due date, although others have one.
fn review_section(marker: &Marker<'_>, student: &Student) -> Option<Attention> {
    let (packages, rules) = (&marker.catalog.packages, &marker.catalog.rules);
    let mut assignments = packages.keys().filter_map(|id| rules.due_assignment(id));
    let assignment = assignments
        .find(|it| !it.sections.is_empty() && it.section_due(&student.section).is_none())?;
    let problem = match student.section.as_str() {
        "" => "no `section` in the roster".to_owned(),
        section => format!("the section `{section}` is not in course.toml"),
    };
    let known = Vec::from_iter(assignment.sections.keys().map(String::as_str)).join("`, `");
    let text = format!(
        "{problem}, so the assignment's own due date applies; its `sections` are `{known}`"
    );
    Some(Attention::new(Concern::Roster, text))
}

fn has_due_date(marker: &Marker<'_>) -> bool {
    let catalog = marker.catalog;
    catalog
        .packages
        .keys()
        .any(|id| catalog.rules.due(id).is_some())
}
