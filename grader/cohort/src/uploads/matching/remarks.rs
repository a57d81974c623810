//! Tells the instructor about doubtful uploads, and about uploads that Moodle contradicts.

use std::cmp::Ordering;
use std::collections::BTreeMap;

use super::decision::Doubt;
use super::ownership::UploadSet;
use super::{Authorship, NO_UPLOAD};
use crate::uploads::attempts;
use crate::uploads::roster::Line;
use crate::uploads::worksheet_wording::Stage;
use crate::{Platform, Remark, RemarkKind, Student, Upload};
use moulinette_model::locale::msg;
use moulinette_model::message::Message;

/// The most students that one message names.
const MAX_NAMED: usize = 5;

/// Returns the remark on an `upload` that could not be assigned to any student of the roster, and
/// gives the same remark to the students whose work it may be. `authorship` has the upload's
/// author, with the indices of the roster's `lines` that the author may fit. `students` has an
/// element for each line.
///
/// If only one student or team fits, but not exactly, the upload is also recorded as the
/// suggested value of their `upload` cell.
pub(super) fn suggest_owners(
    upload: &Upload,
    authorship: &Authorship<'_>,
    lines: &[Line],
    students: &mut [Student],
) -> Remark {
    let name = &upload.name;
    let decision = &authorship.decision;

    // Take the lines that the author fits, except those whose `upload` cell says `none`.
    let mut possible_owners = decision.fitting_lines.clone();
    possible_owners.retain(|&index| lines[index].upload != NO_UPLOAD);
    if possible_owners.is_empty() {
        let text = msg!("remark-no-owner", name = name.as_str());
        return Remark::new(RemarkKind::Unmatched, text);
    }

    let ids = list_ids(&possible_owners, students);
    let reason = match decision.outcome {
        // The match was certain, so only the `upload` column can have prevented it.
        Ok(_) => msg!("remark-other-uploads"),
        Err(doubt) => doubt.describe(),
    };
    let text = msg!(
        "remark-possible-owner",
        name = name.as_str(),
        ids = ids,
        reason = reason
    );
    let remark = Remark::new(RemarkKind::Unmatched, text);

    let has_single_owner = decision.outcome == Err(Doubt::Inexact);
    for index in possible_owners {
        students[index].attention.push(remark.clone());
        if has_single_owner && lines[index].upload.is_empty() {
            students[index].suggestion.insert(name.clone());
        }
    }
    remark
}

/// Lists the IDs of the students at `indices`, as in `ada, bob, cy, di, eve, 2 more`.
fn list_ids(indices: &[usize], students: &[Student]) -> Message {
    let mut ids = Vec::new();
    for &index in indices.iter().take(MAX_NAMED) {
        ids.push(students[index].id.to_string());
    }

    let ids = ids.join(", ");
    if indices.len() <= MAX_NAMED {
        return Message::from(ids);
    }
    let count = indices.len() - MAX_NAMED;
    msg!("remark-more-ids", ids = ids, count = count.to_string())
}

/// Completes the value that is suggested to the instructor for the student's `upload` cell in the
/// roster. That cell must name all of a student's uploads, so this adds `own`, the uploads that are
/// certainly the student's. Does nothing if there is no suggestion.
pub(super) fn complete_suggestion(student: &mut Student, own: &UploadSet, uploads: &[Upload]) {
    if student.suggestion.is_empty() {
        return;
    }
    for &index in own {
        student.suggestion.insert(uploads[index].name.clone());
    }
}

/// Compares the student's status in Moodle's worksheet with their uploads. `line` is the student's
/// line in the roster, `own` has the uploads under the student's name, and `uploads` are all uploads
/// of the class. Returns a remark if the status and the uploads disagree,
/// or if the upload is unsubmitted or was reopened.
pub(super) fn check_moodle_status(
    line: &Line,
    student: &Student,
    own: &UploadSet,
    uploads: &[Upload],
) -> Option<Remark> {
    // The stage is Moodle's status of the student's latest attempt. Only a worksheet gives a stage.
    let stage = line.moodle.as_ref()?.stage;

    let is_from_moodle = |index: &usize| uploads[*index].found.platform == Platform::Moodle;
    let last_upload = student.attempts.last().map(|attempt| attempt.upload);
    let has_work_from_moodle = last_upload.as_ref().is_some_and(is_from_moodle);

    // In an individual assignment, Moodle shows no submission for the partner who did not upload.
    let has_uploaded = own.last().is_some_and(is_from_moodle);

    let remark = match stage {
        Stage::Unsubmitted if has_work_from_moodle || student.attempts.is_empty() => {
            Remark::new(RemarkKind::Unsubmitted, msg!("remark-draft"))
        }
        Stage::Reopened => Remark::new(RemarkKind::Attempts, msg!("remark-reopened")),
        Stage::Submitted if seems_absent(line, student) => {
            Remark::new(RemarkKind::Conflict, msg!("remark-lost-upload"))
        }
        Stage::Missing if has_uploaded => {
            Remark::new(RemarkKind::Conflict, msg!("remark-unsubmitted"))
        }
        _ => return None,
    };
    Some(remark)
}

/// Returns a remark if `line`, the student's line in the roster, has a submission time although the
/// student seems absent.
pub(super) fn check_time(line: &Line, student: &Student) -> Option<Remark> {
    let has_time = line.student.submitted_at.is_some() && line.moodle.is_none();
    let text = msg!("remark-time-without-upload");
    (has_time && seems_absent(line, student)).then(|| Remark::new(RemarkKind::Conflict, text))
}

/// Returns whether `student` has no upload, no unmatched upload may be theirs, and the instructor
/// has not filled in the `upload` cell of their `line`.
fn seems_absent(line: &Line, student: &Student) -> bool {
    let has_doubtful_upload = student.has_concern(RemarkKind::Unmatched);
    student.attempts.is_empty() && !has_doubtful_upload && line.upload.is_empty()
}

/// Adds a remark to each of `students` who shares their number in the LMS with another student.
pub(super) fn report_shared_numbers(students: &mut [Student]) {
    let mut by_number: BTreeMap<(u8, String), Vec<usize>> = BTreeMap::new();
    for (index, student) in students.iter().enumerate() {
        if !student.lms_id.is_empty() && !student.is_unmatched_author {
            let key = (student.lms_platform as u8, student.lms_id.clone());
            by_number.entry(key).or_default().push(index);
        }
    }

    by_number.retain(|_, indices| indices.len() > 1);
    for ((_, number), indices) in by_number {
        let ids = list_ids(&indices, students);
        let text = msg!("remark-shared-number", number = number, ids = ids);
        for index in indices {
            let remark = Remark::new(RemarkKind::Identity, text.clone());
            students[index].attention.push(remark);
        }
    }
}

/// Adds a remark to both students if the ID of one is the start of the other's email address, and
/// not of their own. That happens when only one column of a roster is sorted.
pub(super) fn report_mixed_lines(students: &mut [Student]) {
    let mailbox = |student: &Student| Some(student.email.split_once('@')?.0.to_lowercase());
    let id = |student: &Student| student.id.as_str().to_lowercase();

    let mut strangers = BTreeMap::new();
    for (index, student) in students.iter().enumerate() {
        if student.on_roster
            && let Some(name) = mailbox(student)
            && name != id(student)
        {
            strangers.insert(name, index);
        }
    }

    for index in 0..students.len() {
        let student = &students[index];
        let has_own_address = mailbox(student) == Some(id(student));
        if student.on_roster
            && !has_own_address
            && let Some(&other) = strangers.get(&id(student))
        {
            let text = msg!(
                "remark-mixed-lines",
                id = student.id.as_str(),
                other = students[other].id.as_str()
            );
            let remark = Remark::new(RemarkKind::Identity, text);
            students[index].attention.push(remark.clone());
            students[other].attention.push(remark);
        }
    }
}

/// Adds the notes on the student's uploads to the student's attention. Then sorts the attention and
/// removes duplicates. A doubt about an upload ends with the next download that has new work.
pub(super) fn add_notes_of_uploads(student: &mut Student, uploads: &[Upload]) {
    let own_uploads = Vec::from_iter(student.attempts.iter().map(|it| &uploads[it.upload]));

    for upload in &own_uploads {
        let is_newer =
            |other| attempts::order_by_download(other, upload).is_some_and(Ordering::is_gt);
        let is_last = !own_uploads.iter().copied().any(is_newer);
        let notes = upload.found.notes.iter();
        let relevant = notes.filter(|note| is_last || !note.concern.is_doubt());
        student.attention.extend(relevant.cloned());
    }
    student.attention.sort();
    student.attention.dedup();
}
