//! Sends a report as a feedback file, without touching a grade, a comment or an attempt.
//!
//! Moodle has no call for that. `mod_assign_save_grade` with the grade -2 stores the feedback, and
//! then drops the invalid grade before it reaches the gradebook or reopens an attempt. The grade -1
//! and the grading form both erase grades and use up attempts. This is not documented, so every
//! write is read back.
//!
//! The name of a report holds the digest of its contents. Moodle's own list of files therefore
//! shows which report a student has, and which files are a teacher's, even after a crash.

use std::io;
use std::path::{Path, PathBuf};

use crate::answers::{self, File, Grade, GradeItem};
use crate::record::{Given, Grades, RELEASED, Record};
use crate::{Connection, SyncError, memory};
use moulinette_cohort::Stamp;

/// The invalid grade that makes Moodle store only the feedback.
const NO_GRADE: &str = "-2";

/// How often a report is prepared again because a teacher has changed the feedback meanwhile.
const MAX_TRIES: usize = 3;

/// A report that is ready to be sent.
pub(crate) struct Report<'a> {
    pub(crate) user: u64,
    /// The upload that the report is about, or `None` for a mark that was given without an upload.
    pub(crate) stamp: Option<&'a Stamp>,
    /// Moodle's number of the attempt that gets the report.
    pub(crate) attempt: u32,
    pub(crate) html: &'a str,
    /// The student's state in a workflow that is turned off. Moodle replaces the state anyway.
    pub(crate) workflow_state: &'a str,
    /// The directory of the class.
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
pub(crate) const LARGE_FILE: &str = "a teacher's feedback file is larger than the assignment's \"Maximum \
    submission size\", so Moodle might drop that file; raise the limit";
const NO_FILES: &str = "the feedback type \"Feedback files\" is turned off";

/// A feedback file that a person gave.
pub(crate) struct TeachersFile {
    file: File,
    contents: Vec<u8>,
}

/// The files that will replace the feedback files of one attempt. Moodle has them in a draft area.
struct Draft<'a> {
    attempt: u32,
    /// The ID of the draft area.
    item: u64,
    /// The name of the report's file.
    name: &'a str,
    /// The teacher's files, which are in the draft area too.
    kept: Vec<TeachersFile>,
}

/// Makes `report` the student's only report on its attempt, and keeps all other feedback.
pub(crate) fn send(
    moodle: &mut Connection,
    grades: &mut Grades,
    report: &Report<'_>,
) -> Result<Delivery, SyncError> {
    let name = name_report(report.html.as_bytes());
    let attempt = report.attempt;
    let mut record = Record::read_status(moodle, grades, report.user)?;

    for _ in 0..MAX_TRIES {
        if let Some(obstacle) = find_obstacle(moodle, &record, report) {
            return Ok(obstacle);
        }

        let given = record.given(attempt);
        if given.has_file(&name) {
            return Ok(Delivery::Done {
                is_new: false,
                grade: record.grade(attempt).cloned(),
            });
        }

        let Some(draft) = upload_draft(moodle, &name, report.html, attempt, &given)? else {
            return Ok(Delivery::Withheld(LARGE_FILE));
        };

        // Read everything that the write depends on, the student's own record last.
        let entry = read_settings_and_entry(moodle, grades, &record, attempt)?;
        record = Record::read(moodle, grades, report.user)?;
        if let Some(reason) = find_gradebook_obstacle(moodle, &record, &entry, attempt) {
            return Ok(Delivery::Withheld(reason));
        }

        let has_same_files = record.given(attempt).files == given.files;
        if has_same_files && find_obstacle(moodle, &record, report).is_none() {
            return save_and_read_back(moodle, grades, report, &record, &entry, &draft);
        }
    }

    let problem = "the feedback in Moodle keeps changing";
    Err(SyncError::Answer(problem.to_owned()))
}

/// Puts the report `html` for `attempt` into a new draft area. The draft will replace all feedback
/// files, so the teacher's files in `given` go along.
///
/// Returns `None` if a teacher's file may be above the course's limit, as a manager's files can be.
/// Moodle would silently drop such a file.
fn upload_draft<'a>(
    moodle: &Connection,
    name: &'a str,
    html: &str,
    attempt: u32,
    given: &Given,
) -> Result<Option<Draft<'a>>, SyncError> {
    let kept = download_teachers_files(moodle, given)?;
    let safe_size = moodle.settings.safe_file_size();
    if kept.iter().any(|kept| kept.file.filesize > safe_size) {
        return Ok(None);
    }

    let client = &moodle.client;
    let item = client.upload(0, "/", name, html.as_bytes())?;
    for TeachersFile { file, contents } in &kept {
        client.upload(item, &file.filepath, &file.filename, contents)?;
    }
    Ok(Some(Draft {
        attempt,
        item,
        name,
        kept,
    }))
}

/// Reads the settings and the grades again, and returns the gradebook's entry for the student of
/// `record`. Fails if a rubric would make a report on `attempt` do damage.
fn read_settings_and_entry(
    moodle: &mut Connection,
    grades: &mut Grades,
    record: &Record,
    attempt: u32,
) -> Result<GradeItem, SyncError> {
    moodle.refresh()?;
    grades.refresh(moodle)?;
    let entry = moodle.read_entry(record.user)?;

    // A rubric cannot erase a locked grade, and a locked column would be mistaken for a rubric.
    if entry.is_locked() {
        return Ok(entry);
    }

    // Under a rubric, a report erases the grade and can open an attempt. Looking for a rubric takes
    // two requests, so look only if one of these can happen.
    if may_have_grade(moodle, grades, record, attempt) || moodle.settings.reopens_after(attempt) {
        moodle.refuse_rubric()?;
    }
    Ok(entry)
}

/// Returns whether `attempt` of the student of `record` may have a grade.
fn may_have_grade(moodle: &Connection, grades: &Grades, record: &Record, attempt: u32) -> bool {
    let listed = grades.get(record.user, attempt);
    if listed.and_then(Grade::number).is_some() {
        return true;
    }

    // Moodle's list of grades lacks earlier attempts, and students who joined a group after its
    // upload.
    let has_earlier_attempts = record.latest_attempt() > 0;
    has_earlier_attempts || moodle.settings.has_groups()
}

/// Returns the reason why the student's `entry` in the gradebook rules out a report on `attempt`.
fn find_gradebook_obstacle(
    moodle: &Connection,
    record: &Record,
    entry: &GradeItem,
    attempt: u32,
) -> Option<&'static str> {
    // Under a lock Moodle ignores the invalid grade, and saves the present grade again.
    let would_reopen = attempt == record.latest_attempt() && moodle.settings.reopens_after(attempt);
    if entry.is_locked() && would_reopen {
        return Some(LOCKED);
    }
    (entry.gradeishidden == Some(true)).then_some(HIDDEN)
}

/// Saves `draft` as the feedback, and checks that nothing else has changed. `before` and `entry` are
/// the student's record and entry in the gradebook just before.
fn save_and_read_back(
    moodle: &Connection,
    grades: &mut Grades,
    report: &Report<'_>,
    before: &Record,
    entry: &GradeItem,
    draft: &Draft<'_>,
) -> Result<Delivery, SyncError> {
    let attempt = draft.attempt;
    let old_feedback = before.given(attempt);

    // A teacher's feedback stays on disk until it has been read back.
    let stem = format!("kept/feedback-{}-{attempt}", report.user);
    let copy = keep_copy(&report.dir.join(stem), &old_feedback.comment, &draft.kept)?;
    save(moodle, before, attempt, draft.item, report)?;
    let after = Record::read(moodle, grades, report.user)?;

    // Under a lock Moodle may save the gradebook's grade, which is no damage.
    if !entry.is_locked()
        && let Some(problem) = find_damage(moodle, before, &after, attempt)
    {
        return Err(memory::record_damage(report.dir, problem));
    }

    let new_feedback = after.given(attempt);
    if let Some(copy) = copy {
        require_teachers_feedback(&old_feedback, &new_feedback, &draft.kept, &copy)?;
        fs_err::remove_dir_all(&copy)?;
    }
    if !new_feedback.has_file(draft.name) {
        let problem = "Moodle did not keep the report; check the course's maximum upload size";
        return Err(SyncError::Answer(problem.to_owned()));
    }

    Ok(Delivery::Done {
        is_new: true,
        grade: after.grade(attempt).cloned(),
    })
}

/// Returns the result for a report that `record` or the assignment's settings rule out.
fn find_obstacle(moodle: &Connection, record: &Record, report: &Report<'_>) -> Option<Delivery> {
    // The student has moved to a group with fewer attempts.
    if report.attempt > record.latest_attempt() {
        return Some(Delivery::Outdated);
    }

    // A removed upload can still get a grade, which needs its report.
    if let Some(stamp) = report.stamp
        && !record.has_upload(stamp)
        && !record.has_closed_without_upload(stamp)
    {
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

/// Returns whether `given` has a teacher's file whose size rules out a report.
pub(crate) fn has_large_teachers_file(
    moodle: &Connection,
    given: &Given,
) -> Result<bool, SyncError> {
    let mut large = given.clone();
    large
        .files
        .retain(|file| file.filesize > moodle.settings.safe_file_size());
    Ok(!download_teachers_files(moodle, &large)?.is_empty())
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

/// Describes the damage if Moodle did not drop the invalid grade. A change by another account is a
/// teacher's.
fn find_damage(
    moodle: &Connection,
    before: &Record,
    after: &Record,
    attempt: u32,
) -> Option<String> {
    let new = after.grade(attempt)?;
    if new.grader() != Some(moodle.account) {
        return None;
    }

    let old = before.grade(attempt);
    let old_number = old.map_or(-1.0, Grade::stored);
    let has_changed_grade = new.stored() != old_number;

    let was_saved = old.is_none_or(|old| old.timemodified != new.timemodified);
    let has_reopened = was_saved && after.latest_attempt() != before.latest_attempt();
    if !has_changed_grade && !has_reopened {
        return None;
    }

    Some(format!(
        "a report for the Moodle user {} changed the grade from {old_number} to {} (-1 is none), \
         and the number of attempts from {} to {}",
        before.user,
        new.stored(),
        before.latest_attempt() + 1,
        after.latest_attempt() + 1
    ))
}

/// Writes a teacher's `comment` and `files` into a folder whose path starts with `stem`. Returns
/// that folder, or `None` if there is nothing to keep.
fn keep_copy(stem: &Path, comment: &str, files: &[TeachersFile]) -> io::Result<Option<PathBuf>> {
    if comment.is_empty() && files.is_empty() {
        return Ok(None);
    }

    // An interrupted run may have left an earlier copy, which must stay.
    let mut number = 1;
    while stem.with_extension(number.to_string()).exists() {
        number += 1;
    }
    let folder = stem.with_extension(number.to_string());

    if let Err(error) = write_copy(&folder, comment, files) {
        let _ = fs_err::remove_dir_all(&folder);
        return Err(error);
    }
    Ok(Some(folder))
}

fn write_copy(folder: &Path, comment: &str, files: &[TeachersFile]) -> io::Result<()> {
    fs_err::create_dir_all(folder)?;
    fs_err::write(folder.join("comment.html"), comment)?;
    for (index, TeachersFile { file, contents }) in files.iter().enumerate() {
        // A name in Moodle can be longer than a name on disk.
        let name: String = file.filename.replace('/', "_").chars().take(60).collect();
        fs_err::write(folder.join(format!("{index}-{name}")), contents)?;
    }
    Ok(())
}

/// Fails unless the feedback `after` a report has the comment from `before`, and the `kept` files.
/// `copy` is the folder that has them too.
fn require_teachers_feedback(
    before: &Given,
    after: &Given,
    kept: &[TeachersFile],
    copy: &Path,
) -> Result<(), SyncError> {
    let is_present = |old: &File| {
        after.files.iter().any(|file| {
            let has_same_path = file.filepath == old.filepath && file.filename == old.filename;
            has_same_path && file.filesize == old.filesize
        })
    };
    if after.comment == before.comment && kept.iter().all(|kept| is_present(&kept.file)) {
        return Ok(());
    }

    Err(SyncError::Answer(format!(
        "a teacher's feedback changed while the report was sent; the earlier feedback is in `{}`",
        copy.display()
    )))
}
