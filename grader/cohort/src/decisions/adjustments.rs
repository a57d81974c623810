//! The instructor's decisions in `adjustments.toml`, and the attempts that they apply to.
//!
//! Each adjustment, and each choice of an attempt, has a [judgement](crate::class::judgement). A
//! `mark` is for the upload that counted when the adjustment was written. `points` are for all
//! attempts that the student had then. Like a hand mark, an adjustment also applies to any other
//! upload with the same text files.

use std::path::{Path, PathBuf};

use jiff::tz::TimeZone;

use super::target_uploads::{View, name_work};
use crate::class::judgement::{Judgements, Recorder, with_attempt};
use crate::class::work_comparison::WorkComparer;
use crate::disk::layout::ADJUSTMENTS;
use crate::disk::storage;
use crate::uploads::work::NO_UPLOAD;
use crate::{Class, ClassState, CohortError, Remark, RemarkKind, Student};
use moulinette_course::catalog::Invalid;
use moulinette_course::config::{self, Member};
use moulinette_model::adjustment::{Adjustment, Change, Decisions};
use moulinette_model::locale::{msg, tr};
use moulinette_model::message::Message;
use moulinette_model::scale::Scale;

mod conversion;
mod extensions;
mod near_misses;
pub(crate) mod tables;
mod teachers_grade;
mod times;
mod waiting;

pub(crate) use extensions::grant as grant_extensions;
pub(crate) use times::give as give_chosen_times;
pub(crate) use waiting::without_edits_for;

/// The reason why `adjustments.toml` cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum AdjustmentsError {
    #[error("{ADJUSTMENTS} is not UTF-8; save it in that encoding")]
    NotUtf8,
    #[error(
        "`{found}` would be ignored; move its contents to `{expected}` if they are for this class, \
         and otherwise rename the file"
    )]
    NearMiss { found: PathBuf, expected: PathBuf },
    #[error(
        "a synced class takes its due dates from Moodle; grant the extension there, and remove it \
         from {ADJUSTMENTS}"
    )]
    SyncedExtension,
    #[error("{}", tr!("marking-outdated-decision"))]
    Changed,
    #[error(transparent)]
    Invalid(Invalid),
}

/// Reads the text of `adjustments.toml` in the class in `dir`. A missing file counts as empty.
/// Fails if another file seems to be meant as this file.
pub(crate) fn read_file(dir: &Path) -> Result<String, CohortError> {
    if let Some(found) = near_misses::find(dir)? {
        let expected = dir.join(ADJUSTMENTS);
        return Err(AdjustmentsError::NearMiss { found, expected }.into());
    }

    let bytes = storage::read(&dir.join(ADJUSTMENTS))?.unwrap_or_default();
    String::from_utf8(bytes).map_err(|_| AdjustmentsError::NotUtf8.into())
}

/// Parses the copy of `adjustments.toml` in the state of `class`, and validates it against the
/// students and exercises of the class. `scale` is the mark for full points.
pub(crate) fn parse(class: &Class, scale: Scale) -> Result<Decisions, CohortError> {
    parse_state(&class.dir, &class.state, scale)
}

fn parse_state(dir: &Path, state: &ClassState, scale: Scale) -> Result<Decisions, CohortError> {
    if state.adjustments.is_empty() {
        return Ok(Decisions::default());
    }
    let zone = state.time_zone();
    parse_for(dir, state, &list_members(state), scale, Some(&zone))
}

fn list_members(state: &ClassState) -> Vec<Member<'_>> {
    let mut members = Vec::new();
    for student in state.everyone() {
        members.push(Member {
            id: student.id.as_str(),
            team: &student.team,
            attempts: student.attempts.len(),
        });
    }
    members
}

/// Parses the adjustments in `state` for these `members`. Dates without an offset are in `zone`.
fn parse_for(
    dir: &Path,
    state: &ClassState,
    members: &[Member<'_>],
    scale: Scale,
    zone: Option<&TimeZone>,
) -> Result<Decisions, CohortError> {
    let exercises = Vec::from_iter(state.settings.exercises.keys().cloned());
    let path = dir.join(ADJUSTMENTS);
    let text = &state.adjustments;
    config::adjustments(
        &path.to_string_lossy(),
        text,
        members,
        &exercises,
        scale,
        zone,
    )
    .map_err(|problems| AdjustmentsError::Invalid(Invalid(problems)).into())
}

/// Returns the judgements of `class`, with a judgement added for each new adjustment and choice in
/// `adjustments.toml`. `saved` is the state of the class before this run, which the instructor
/// could have seen. `scale` is the mark for full points.
pub(crate) fn import(
    class: &Class,
    saved: &ClassState,
    scale: Scale,
) -> Result<Judgements, CohortError> {
    let decisions = parse(class, scale)?;

    // An adjustment that was only converted to a new scale keeps its old judgement.
    let mut earlier = class.state.judgements.clone();
    earlier.extend(conversion::inherit_judgements(class, saved, &decisions));

    let view = View {
        seen: saved,
        now: &class.state,
    };
    let mut recorder = Recorder::new(&earlier);
    for student in class.state.everyone() {
        if let Some(&number) = decisions.choices.get(student.id.as_str()) {
            let versions = Vec::from_iter(view.chosen_version(student, number));
            recorder.record_attempt(&name_choice(student), number, versions);

            let options = view.attempt_versions(student);
            recorder.record_attempt(&name_options(student), number, options);
        }
        times::record(student, &decisions, view, &mut recorder);
        for adjustment in adjustments_of(student, &decisions) {
            record_adjustment(student, adjustment, scale, view, &mut recorder);
        }
    }
    Ok(recorder.finish())
}

/// Records in `recorder` which work an `adjustment` of `student` is for. An adjustment that the
/// class has seen before keeps its earlier judgement.
///
/// `view` gives the versions of the uploads that the instructor could have seen. `scale` is
/// recorded too, so that a later change of the scale can be recognised.
fn record_adjustment(
    student: &Student,
    adjustment: &Adjustment,
    scale: Scale,
    view: View<'_>,
    recorder: &mut Recorder<'_>,
) {
    let name = name_adjustment(student, adjustment);

    // An adjustment with `attempt = N` is for the upload that has this number.
    if let Some(number) = adjustment.attempt {
        let versions = Vec::from_iter(view.numbered_version(student, number));
        recorder.record_attempt(&name, number, versions);
        return;
    }

    // A student who has just joined a team gets the team's adjustment too. Copy its judgement from
    // another member, so that the adjustment stays with the work that it was made for.
    if view.has_joined_team(student) {
        for member in view.members(&student.team) {
            if let Some(of_team) = recorder.earlier(&name_adjustment(member, adjustment)) {
                recorder.record(name, of_team.versions.clone(), of_team.maximum);
                return;
            }
        }
    }

    // An adjustment that sets the mark is only for the upload that counted. An adjustment that adds
    // or subtracts points is for all attempts that the student had.
    let mut versions = vec![view.counted_version(student)];
    let replaces_mark = matches!(adjustment.change, Change::Set(_));
    if !replaces_mark {
        versions.extend(view.attempt_versions(student));
        versions.sort();
        versions.dedup();
    }
    recorder.record(name, versions, Some(scale.maximum()));
}

/// Returns the attempt that a `[[choice]]` names for `student`, if any. Returns `None` if the
/// chosen attempt number now refers to another upload than the instructor meant, as after a move to
/// another team.
pub(crate) fn valid_choice(
    state: &ClassState,
    decisions: &Decisions,
    student: &Student,
) -> Option<usize> {
    let number = *decisions.choices.get(student.id.as_str())?;
    let versions = state.judged_versions(&name_choice(student), Some(number), student);
    (!versions.is_empty()).then_some(number)
}

/// Returns the versions of the attempts that `student` had when the instructor chose attempt
/// `number`. Returns `None` if no such choice is recorded.
pub(crate) fn list_options<'a>(
    state: &'a ClassState,
    student: &Student,
    number: usize,
) -> Option<&'a [String]> {
    let name = with_attempt(&name_options(student), Some(number));
    Some(&state.judgements.get(&name)?.versions)
}

/// Returns the adjustments that apply to the student's attempt with this `number`, which counts
/// from 1. The number is `None` for an absentee.
///
/// Also returns a remark for the instructor on each decision that does not apply because it was
/// made for other work. A teacher's grade in Moodle that applies is the last adjustment.
pub(crate) fn select(
    class: &Class,
    decisions: &Decisions,
    student: &Student,
    number: Option<usize>,
) -> Result<(Vec<Adjustment>, Vec<Remark>), CohortError> {
    let selection = sort_out(class, decisions, student, number)?;
    Ok((selection.applied, selection.attention))
}

/// The adjustments of one student, as they stand for one attempt.
pub(crate) struct Selection {
    pub(crate) applied: Vec<Adjustment>,
    /// The adjustments that were made for other work, and about which the instructor must decide.
    pub(crate) lapsed: Vec<Adjustment>,
    pub(crate) attention: Vec<Remark>,
}

/// Works like [`select`], and also returns the adjustments that have lapsed.
pub(crate) fn sort_out(
    class: &Class,
    decisions: &Decisions,
    student: &Student,
    number: Option<usize>,
) -> Result<Selection, CohortError> {
    let state = &class.state;

    // An absentee may have an upload that the instructor has not accepted.
    let version = match number {
        Some(_) => state.version_of(student, number),
        None => state.last_version(student),
    };

    // A choice lapses if its number has since come to mean another upload.
    let mut attention = Vec::new();
    let has_choice = decisions.choices.contains_key(student.id.as_str());
    if has_choice && valid_choice(state, decisions, student).is_none() {
        attention.push(report_renumbered(msg!("remark-choice")));
    }

    let mut comparer = WorkComparer::new(class);
    let mut applied = Vec::new();
    let mut lapsed = Vec::new();
    for adjustment in adjustments_of(student, decisions) {
        // The adjustment applies if the given attempt has the same text files as one of these
        // versions.
        let name = name_adjustment(student, adjustment);
        let judged_versions = state.judged_versions(&name, adjustment.attempt, student);
        if comparer.is_unchanged(adjustment.exercise.as_ref(), &judged_versions, &version)? {
            applied.push(adjustment.clone());
            continue;
        }

        // The instructor may have repeated the adjustment for this attempt.
        let has_successor = adjustments_of(student, decisions).iter().any(|other| {
            let is_for_attempt = number.is_some() && other.attempt == number;
            is_for_attempt && other != adjustment && describe(other) == describe(adjustment)
        });
        if has_successor {
            continue;
        }

        // The adjustment does not apply. A number that it names may now stand for another upload.
        let description = msg!("remark-adjustment", change = describe(adjustment));
        let remark = if adjustment.attempt.is_none() {
            let work = describe_work(state, student, &judged_versions, number);
            report_other_work(description, work, number)
        } else if judged_versions.is_empty() {
            report_renumbered(description)
        } else if let (Some(named), Some(counted)) = (adjustment.attempt, number) {
            // If the best attempt counts, a penalty can also make an earlier attempt the best.
            let is_penalty = matches!(adjustment.change, Change::Subtract(_));
            let is_chosen = valid_choice(state, decisions, student) == Some(counted);
            let would_end = named < counted || (is_penalty && !is_chosen);

            if !would_end {
                continue;
            }
            report_other_attempt(description, named, counted)
        } else {
            continue;
        };

        if !state.is_accepted(Some(student), &remark) {
            lapsed.push(adjustment.clone());
        }
        attention.push(remark);
    }

    if let Some(grade) = state.teachers_grades.get(&student.id) {
        attention.push(grade.apply(class, decisions, student, &mut applied)?);
    }
    Ok(Selection {
        applied,
        lapsed,
        attention,
    })
}

/// Returns whether an adjustment sets the student's whole mark, and applies to their attempt with
/// this `number`. An adjustment that cannot be compared with that attempt does not count.
pub(crate) fn sets_mark(
    class: &Class,
    decisions: &Decisions,
    student: &Student,
    number: Option<usize>,
) -> bool {
    let sets_whole_mark = |adjustment: &Adjustment| {
        matches!(adjustment.change, Change::Set(_)) && adjustment.exercise.is_none()
    };
    let has_adjustment = adjustments_of(student, decisions)
        .iter()
        .any(sets_whole_mark);
    if !has_adjustment && !class.state.teachers_grades.contains_key(&student.id) {
        return false;
    }

    let selected = select(class, decisions, student, number);
    selected.is_ok_and(|(applied, _)| applied.iter().any(sets_whole_mark))
}

pub(crate) fn adjustments_of<'a>(student: &Student, decisions: &'a Decisions) -> &'a [Adjustment] {
    match decisions.adjustments.get(student.id.as_str()) {
        Some(adjustments) => adjustments,
        None => &[],
    }
}

/// Reports an `adjustment` that was made for other `work` than the attempt with the number
/// `counted`. An absentee has no such number.
fn report_other_work(adjustment: Message, work: Message, counted: Option<usize>) -> Remark {
    let remedy = match counted {
        Some(number) => msg!("remark-keep-adjustment", number = number.to_string()),
        None => msg!("remark-delete-adjustment"),
    };
    let text = msg!(
        "remark-adjustment-of-other-work",
        adjustment = adjustment,
        work = work,
        remedy = remedy
    );
    Remark::new(RemarkKind::Decision, text)
}

/// Reports an `adjustment` for the attempt `named`, although the attempt `counted` counts. The mark
/// waits, because a student could otherwise end a penalty by uploading again.
fn report_other_attempt(adjustment: Message, named: usize, counted: usize) -> Remark {
    let text = msg!(
        "remark-adjustment-of-other-attempt",
        adjustment = adjustment,
        named = named.to_string(),
        counted = counted.to_string()
    );
    Remark::new(RemarkKind::Decision, text)
}

fn report_renumbered(decision: Message) -> Remark {
    let text = msg!("remark-renumbered", decision = decision);
    Remark::new(RemarkKind::Decision, text)
}

/// Names the work that an adjustment was made for, such as `attempt 2`, for a message.
/// `judged_versions` has the versions of that work. `counted_number` is the number of the student's
/// attempt that counts, whose files differ from that work.
fn describe_work(
    state: &ClassState,
    student: &Student,
    judged_versions: &[String],
    counted_number: Option<usize>,
) -> Message {
    let index = student.attempts.iter().rposition(|attempt| {
        let upload = state.upload_of(attempt);
        judged_versions
            .iter()
            .any(|version| upload.has_version(version))
    });
    let number = index.map(|index| index + 1);
    name_work(number, judged_versions == [NO_UPLOAD], counted_number)
}

/// Returns the key under which the class stores the judgement of the student's `[[choice]]`, that
/// is, the record of which versions of the work the choice is for.
fn name_choice(student: &Student) -> String {
    format!("{} choice", student.id)
}

/// Returns the key under which the class stores the attempts that the student's `[[choice]]` was
/// made among.
fn name_options(student: &Student) -> String {
    format!("{} options", student.id)
}

/// Returns the name under which the class records the judgement of an adjustment, such as
/// `ada ex00 +5`. The name leaves out the reason, so rewording the reason is no new decision.
fn name_adjustment(student: &Student, adjustment: &Adjustment) -> String {
    format!("{} {}", student.id, describe(adjustment))
}

/// Describes an adjustment briefly, as in `ex00 +5` or `mark 80`.
pub(crate) fn describe(adjustment: &Adjustment) -> String {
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
