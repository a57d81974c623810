//! Sends a report as a feedback file, without touching a grade, a comment or an attempt.
//!
//! Moodle has no call for that. `mod_assign_save_grade` with the grade -2 stores the feedback, and
//! then drops the invalid grade before it reaches the gradebook or reopens an attempt. The grade -1
//! and the grading form both erase grades and use up attempts. This is not documented, so every
//! write is read back.
//!
//! The name of a report holds the digest of its contents. Moodle's own list of files therefore
//! shows which report a student has, and which files are a teacher's, even after a crash.

use std::path::Path;

use crate::answers::{self, File, Grade};
use crate::record::{Given, Grades, RELEASED, Record};
use crate::{Connection, SyncError};
use moulinette_cohort::Stamp;

/// The invalid grade that makes Moodle store only the feedback.
const NO_GRADE: &str = "-2";

/// How often a report is prepared again because a teacher has changed the feedback meanwhile.
const MAX_TRIES: usize = 3;

/// A report that is ready to be sent.
pub(crate) struct Report<'a> {
    pub(crate) user: u64,
    /// The upload that the report is about, or `None` for the latest attempt, whatever it holds.
    pub(crate) stamp: Option<&'a Stamp>,
    pub(crate) html: &'a str,
    /// The student's state in a workflow that is turned off. Moodle replaces the state anyway.
    pub(crate) workflow_state: &'a str,
    /// The directory in which a teacher's files are kept if Moodle loses them.
    pub(crate) dir: &'a Path,
}

/// The result of sending a report.
#[derive(Debug)]
pub(crate) enum Delivery {
    /// The student has the report. The grade is that of the attempt afterwards.
    Done { is_new: bool, grade: Option<Grade> },
    /// Moodle no longer has the upload for this student.
    Outdated,
    /// No report may be sent now, for this reason.
    Withheld(&'static str),
}

pub(crate) const UNRELEASED: &str = "the marking workflow hides feedback until it is released";
pub(crate) const HIDDEN: &str = "the grade is hidden in the gradebook, which hides feedback too";
const LOCKED: &str = "the grade is locked or overridden, so a report could use up an attempt";
const NO_FILES: &str = "the feedback type \"Feedback files\" is turned off";

/// A feedback file that a person gave.
pub(crate) struct TeachersFile {
    file: File,
    contents: Vec<u8>,
}

/// Makes `report` the student's only report on its attempt, and keeps all other feedback.
pub(crate) fn send(
    moodle: &mut Connection,
    grades: &mut Grades,
    report: &Report<'_>,
) -> Result<Delivery, SyncError> {
    let name = name_report(report.html.as_bytes());
    let mut record = Record::read_status(moodle, grades, report.user)?;

    for _ in 0..MAX_TRIES {
        if let Some(obstacle) = find_obstacle(moodle, &record, report) {
            return Ok(obstacle);
        }

        let attempt = report
            .stamp
            .map_or(record.latest_attempt(), |it| it.attempt);
        let given = record.given(attempt);
        if given.files.iter().any(|file| file.filename == name) {
            let grade = record.grade(attempt).cloned();
            return Ok(Delivery::Done {
                is_new: false,
                grade,
            });
        }

        // The new files replace all feedback files, so a teacher's files are uploaded again.
        let kept = download_teachers_files(moodle, &given)?;
        let mut item = moodle
            .client
            .upload(0, "/", &name, report.html.as_bytes())?;
        for TeachersFile { file, contents } in &kept {
            item = moodle
                .client
                .upload(item, &file.filepath, &file.filename, contents)?;
        }

        // Read everything that the write depends on, the student's own record last.
        moodle.refresh()?;
        let may_reopen = moodle.settings.reopens_after(attempt);
        grades.refresh(moodle)?;
        let has_grade = grades
            .get(report.user, attempt)
            .and_then(Grade::number)
            .is_some();
        let may_have_grade =
            has_grade || record.latest_attempt() > 0 || moodle.settings.has_groups();
        if may_have_grade || may_reopen {
            moodle.refuse_rubric()?;
        }
        let entry = moodle.read_entry(report.user)?;
        record = Record::read(moodle, grades, report.user)?;

        // Under a lock Moodle ignores the invalid grade, and saves the present grade again.
        if entry.is_locked() && may_reopen && attempt == record.latest_attempt() {
            return Ok(Delivery::Withheld(LOCKED));
        }
        if entry.gradeishidden == Some(true) {
            return Ok(Delivery::Withheld(HIDDEN));
        }
        let is_unchanged = record.given(attempt).files == given.files;
        if !is_unchanged || find_obstacle(moodle, &record, report).is_some() {
            continue;
        }

        save(moodle, &record, attempt, item, report)?;

        let after = Record::read(moodle, grades, report.user)?;
        if !entry.is_locked() {
            require_same_grade(moodle, &record, &after, attempt)?;
        }
        require_feedback(&record, &after, attempt, &name, &kept, report.dir)?;

        let grade = after.grade(attempt).cloned();
        return Ok(Delivery::Done {
            is_new: true,
            grade,
        });
    }
    let problem = "the feedback in Moodle keeps changing";
    Err(SyncError::Answer(problem.to_owned()))
}

/// Returns the result for a report that `record` or the assignment's settings rule out.
fn find_obstacle(moodle: &Connection, record: &Record, report: &Report<'_>) -> Option<Delivery> {
    if report.stamp.is_some_and(|stamp| !record.has_upload(stamp)) {
        return Some(Delivery::Outdated);
    }
    if !moodle.settings.takes_feedback_files() {
        return Some(Delivery::Withheld(NO_FILES));
    }

    // A teacher's feedback cannot be read then either, so a write would erase it.
    record
        .is_unreleased(moodle)
        .then_some(Delivery::Withheld(UNRELEASED))
}

/// Returns the name of the feedback file for the report with these `contents`.
fn name_report(contents: &[u8]) -> String {
    format!("report-{}.html", &blake3::hash(contents).to_hex()[..12])
}

/// Downloads the files in `given` that are no reports of ours. A report that a teacher has edited
/// no longer fits its name, and so is the teacher's.
pub(crate) fn download_teachers_files(
    moodle: &Connection,
    given: &Given,
) -> Result<Vec<TeachersFile>, SyncError> {
    let mut files = Vec::new();
    for file in &given.files {
        let contents = moodle.client.download(&file.fileurl, file.filesize)?;
        if file.filepath != "/" || file.filename != name_report(&contents) {
            let file = file.clone();
            files.push(TeachersFile { file, contents });
        }
    }
    Ok(files)
}

/// Replaces the feedback files of `attempt` with the draft area `item`.
fn save(
    moodle: &Connection,
    record: &Record,
    attempt: u32,
    item: u64,
    report: &Report<'_>,
) -> Result<(), SyncError> {
    // Moodle demands the comment and the state, and stores whatever it gets.
    let comment = answers::comment_of(record.plugins(attempt)).cloned();
    let comment = comment.unwrap_or_default();
    let state = match moodle.settings.markingworkflow {
        0 => report.workflow_state,
        _ => RELEASED,
    };

    let arguments = [
        ("assignmentid", moodle.settings.id.to_string()),
        ("userid", report.user.to_string()),
        ("grade", NO_GRADE.to_owned()),
        ("attemptnumber", attempt.to_string()),
        ("addattempt", "0".to_owned()),
        ("applytoall", "0".to_owned()),
        ("workflowstate", state.to_owned()),
        (
            "plugindata[assignfeedbackcomments_editor][text]",
            comment.text,
        ),
        (
            "plugindata[assignfeedbackcomments_editor][format]",
            comment.format.to_string(),
        ),
        ("plugindata[files_filemanager]", item.to_string()),
    ];
    moodle.client.call("mod_assign_save_grade", &arguments)
}

/// Fails if Moodle did not drop the invalid grade. A change by another account is a teacher's.
fn require_same_grade(
    moodle: &Connection,
    before: &Record,
    after: &Record,
    attempt: u32,
) -> Result<(), SyncError> {
    let Some(new) = after.grade(attempt) else {
        return Ok(());
    };
    let old = before.grade(attempt);
    let old_number = old.map_or(-1.0, Grade::stored);

    let is_by_us = u64::try_from(new.grader) == Ok(moodle.account);
    let was_saved = old.is_none_or(|old| old.timemodified != new.timemodified);
    let has_reopened = was_saved && after.latest_attempt() != before.latest_attempt();
    if !is_by_us || (new.stored() == old_number && !has_reopened) {
        return Ok(());
    }

    Err(SyncError::Damage(format!(
        "a report for the Moodle user {} changed the grade from {old_number} to {} (-1 is none), \
         and the number of attempts from {} to {}",
        before.user,
        new.stored(),
        before.latest_attempt() + 1,
        after.latest_attempt() + 1
    )))
}

/// Fails unless the attempt now has the report `name`, the `kept` files and its earlier comment.
/// What is missing is first written to a folder below `dir`.
fn require_feedback(
    before: &Record,
    after: &Record,
    attempt: u32,
    name: &str,
    kept: &[TeachersFile],
    dir: &Path,
) -> Result<(), SyncError> {
    let old_comment = before.given(attempt).comment;
    let new = after.given(attempt);
    let is_present = |old: &File| {
        let mut files = new.files.iter();
        files.any(|it| {
            (&it.filepath, &it.filename, it.filesize)
                == (&old.filepath, &old.filename, old.filesize)
        })
    };

    let is_intact = new.comment == old_comment && kept.iter().all(|it| is_present(&it.file));
    if !is_intact {
        let folder = dir
            .join(format!("kept/feedback-{}-{name}", before.user))
            .with_extension("");
        fs_err::create_dir_all(&folder)?;
        fs_err::write(folder.join("comment.html"), old_comment)?;
        for (index, TeachersFile { file, contents }) in kept.iter().enumerate() {
            let file_name = format!("{index}-{}", file.filename.replace('/', "_"));
            fs_err::write(folder.join(file_name), contents)?;
        }
        return Err(SyncError::Answer(format!(
            "a teacher's feedback changed while the report was sent; the earlier feedback is in `{}`",
            folder.display()
        )));
    }

    if !new.files.iter().any(|file| file.filename == name) {
        let problem = "Moodle did not keep the report; check the course's maximum upload size";
        return Err(SyncError::Answer(problem.to_owned()));
    }
    Ok(())
}
