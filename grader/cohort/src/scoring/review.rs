//! Collects the things in a scored class that need the instructor's attention.

use jiff::RoundMode;

use super::entry::{Entry, Scorer};
use crate::grading::extra_crates::ask_about_crates;
use crate::{Class, ClassState, CohortError, Platform, Remark, RemarkKind, Row, Status, Student};
use moulinette_course::catalog::Catalog;
use moulinette_model::advise;
use moulinette_model::dates;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_model::verdict::{BROKEN_PROGRAM, CHANGED_SIGNATURE, UNCHANGED_STARTER, Verdict};
use moulinette_score::scorecard::{ExerciseScore, Scorecard, State};

mod absence;
mod attempt;
mod branches;
mod classmates;
mod commits;
mod lateness;
mod listing;
mod missing_attempts;
mod questions;
mod returned;
mod time;
mod unread;

pub(crate) use classmates::{Classmates, digest_influence};
pub(crate) use listing::list;
pub use listing::{Listing, RemarkList};
use questions::Alternative;
pub(crate) use questions::{Finding, list_for_conflict, pin_attempt};
pub(crate) use time::{costs_points, find_release};
pub(crate) use unread::{list_dropped_work, list_own_exercises};

/// Scores `student`, and gives their row its remarks, sorted by urgency. A student with an open
/// question has no mark and no scorecard.
///
/// # Errors
///
/// Fails if the student's stored results or files cannot be read.
pub(crate) fn score<'s>(
    scorer: &Scorer<'_>,
    student: &'s Student,
) -> Result<Entry<'s>, CohortError> {
    let state = &scorer.class.state;
    let mut entry = scorer.mark(student)?;
    let mut findings = collect(scorer, &entry)?;

    let row = &mut entry.row;
    row.wrong_penalty = find_wrong_penalty(row, scorer.catalog);
    let accepted = findings.extract_if(.., |it| state.is_accepted(Some(student), &it.remark));
    row.accepted = accepted.map(|finding| finding.remark.concern).collect();

    questions::ask(scorer, &mut entry, findings)?;

    let row = &mut entry.row;
    row.attention.extend(review_unfinished(row));
    row.attention.sort();
    row.attention.dedup();
    Ok(entry)
}

/// Returns the remarks on one scored student that the instructor can accept, including those that
/// are accepted already. `entry` has the student's row of grades and scorecard.
pub(crate) fn collect(scorer: &Scorer<'_>, entry: &Entry<'_>) -> Result<Vec<Finding>, CohortError> {
    let state = &scorer.class.state;
    let row = &entry.row;
    let student = row.student;

    let mut items = row.attention.clone();
    items.extend(review_matching(state, row));
    items.extend(review_lack_of_work(state, row));
    items.extend(commits::review_collection(state, row));
    items.extend(unread::review_passed_over(scorer, row));
    items.extend(review_early_files(row));
    items.extend(review_penalty(row, scorer.catalog));

    let mut findings = Vec::from_iter(time::review_later_submission(scorer, student));
    if let Some(number) = row.attempt {
        findings.extend(time::review(scorer, row, number));
    }
    findings.extend(commits::review_times(scorer, row)?);
    findings.extend(branches::review(scorer, entry)?);
    findings.extend(attempt::review_rivals(scorer, entry)?);
    if let Some(card) = &entry.card {
        // Report refused files, public signatures that differ from the starter's, and hidden checks
        // that the report leaves out until the due date.
        items.extend(card.exercises.iter().filter_map(review_refusal));
        items.extend(card.exercises.iter().filter_map(review_signatures));
        items.extend(card.exercises.iter().filter_map(review_compilation));
        items.extend(lateness::review(row, card));
        items.extend(ask_about_crates(card));
        items.extend(review_withholding(scorer.class, card));
        if let Some(number) = row.attempt {
            let choice = scorer.choice(student);
            items.extend(missing_attempts::review(state, student, number, choice));
            findings.extend(attempt::review_choice(scorer, student, number));
            findings.extend(returned::review(scorer, student, number)?);
            items.extend(unread::review(scorer, row, card, number)?);
            findings.extend(unread::review_dropped_work(scorer, row, card, number)?);
        }
    }

    if state.unlisted.contains(&student.id) {
        let text = msg!("remark-unlisted");
        items.push(Remark::new(RemarkKind::Roster, text));
    }

    // Report a teammate who is missing from the latest roster.
    items.extend(review_team(scorer, student));

    // A remark that has turned out to be a doubt is listed only as such.
    let doubts = Vec::from_iter(items.iter().filter(|it| it.concern.is_doubt()).cloned());
    items.retain(|it| it.concern.is_doubt() || doubts.iter().all(|doubt| doubt.text != it.text));

    findings.extend(items.into_iter().map(|item| add_answers(scorer, row, item)));
    for Finding { remark, .. } in &mut findings {
        if remark.concern.is_doubt_on_time() && !costs_points(scorer.catalog) {
            remark.concern = RemarkKind::Time;
        }
    }
    Ok(findings)
}

/// Returns `remark` on the student of `row`, with the other answers that its kind has.
fn add_answers(scorer: &Scorer<'_>, row: &Row<'_>, remark: Remark) -> Finding {
    let student = row.student;
    if remark.text.id.as_deref() == Some("remark-unaccepted") {
        let last = Alternative::Attempt(student.attempts.len());
        return Finding::new(remark.concern, remark.text, vec![last]);
    }

    match row.attempt.filter(|_| remark.concern.is_doubt_on_time()) {
        Some(number) => time::doubt_any_time(scorer, student, number, remark),
        None => Finding::from(remark),
    }
}

/// Returns the remarks that were made when the student of `row` was matched with the uploads.
fn review_matching(state: &ClassState, row: &Row<'_>) -> Vec<Remark> {
    let student = row.student;
    let uploads = student.attempts.iter().map(|it| state.upload_of(it));
    let unordered = Vec::from_iter(uploads.filter(|upload| upload.is_unordered_version()));

    // The order of several versions is a doubt only if their marks differ, and the status then
    // says so.
    let mut items = student.attention.clone();
    for item in &mut items {
        let is_about_order = unordered.iter().any(|it| it.found.notes.contains(item));
        if is_about_order && item.concern == RemarkKind::Conflict && row.status != Status::Conflict
        {
            item.concern = RemarkKind::Attempts;
        }
    }
    items
}

/// Returns the remarks on the class as a whole: input that had no effect, the roster's warnings,
/// and times that cannot be trusted.
pub(crate) fn review_class(state: &ClassState, catalog: &Catalog) -> Vec<Remark> {
    let mut items = Vec::from_iter(review_ignored_paths(state));

    // A class with an assignment needs no remark: if the assignment has gained exercises, this run
    // has already graded them or failed.
    let lacking = state.lacking_exercises(&catalog.rules);
    if state.assignment.is_none() && !lacking.is_empty() {
        let ids: Vec<&str> = lacking.iter().map(|id| id.as_str()).collect();
        let text = msg!("remark-new-exercises", ids = ids.join(", "));
        items.push(Remark::new(RemarkKind::Ignored, text));
    }

    let has_extensions = state.students.iter().any(Student::has_extension);
    if has_extensions && !has_due_date(catalog) {
        let text = msg!("remark-no-due-date");
        items.push(Remark::new(RemarkKind::Ignored, text));
    }

    if let Some(roster) = &state.roster {
        for warning in &roster.warnings {
            items.push(Remark::new(RemarkKind::Roster, warning.clone()));
        }
    }

    if state.platform == Platform::Classroom50 {
        let text = msg!("remark-commit-dates");
        items.push(Remark::new(RemarkKind::Time, text));
    }
    items
}

/// Returns a remark if the latest download has files or folders that belong to no upload.
fn review_ignored_paths(state: &ClassState) -> Option<Remark> {
    let ignored = &state.facts.latest_download()?.ignored;
    if ignored.is_empty() {
        return None;
    }
    let text = msg!("remark-not-uploads", text = ignored.join(", "));
    Some(Remark::new(RemarkKind::Ignored, text))
}

/// Returns a remark if the student's team has a member whom the latest roster no longer lists. The
/// student still shares that member's uploads.
fn review_team(scorer: &Scorer<'_>, student: &Student) -> Option<Remark> {
    let state = &scorer.class.state;
    if state.unlisted.contains(&student.id) {
        return None;
    }

    let mut team = scorer.classmates.team_of(student).iter();
    let former = team.find(|other| state.unlisted.contains(&other.id))?;
    let text = msg!(
        "remark-former-member",
        id = former.id.as_str(),
        text = student.team.as_str()
    );
    Some(Remark::new(RemarkKind::Roster, text))
}

/// Returns a remark if Moodle has a late submission whose files are from before the due date.
fn review_early_files(row: &Row<'_>) -> Option<Remark> {
    let may_be_on_time = row.student.has_early_files && row.days_late > 0;
    if !may_be_on_time || row.is_set_by_hand {
        return None;
    }

    let text = msg!("remark-early-files");
    Some(Remark::new(RemarkKind::Time, text))
}

/// Returns the reason why the mark of `row` must not get Moodle's own late penalty, if sending the
/// mark would bring that penalty.
fn find_wrong_penalty(row: &Row<'_>, catalog: &Catalog) -> Option<Message> {
    let late_save = row.student.moodle_penalty?.late_save?;
    row.mark?;

    let counted = row.attempt.map(|number| row.student.attempt(number));
    let problem = if counted.and_then(|attempt| attempt.submitted_at) < Some(late_save) {
        msg!("remark-penalty-by-other-date")
    } else if row.days_late == 0 && has_due_date(catalog) {
        msg!("remark-penalty-on-time")
    } else {
        return None;
    };

    // Moodle's form for extensions has no seconds.
    let next_minute = dates::round_to_minute(late_save, RoundMode::Ceil);
    let date = dates::show(next_minute, &catalog.rules.time_zone);
    Some(msg!("remark-wrong-penalty", problem = problem, date = date))
}

/// Returns a remark if a wrong penalty keeps the student from getting a first grade.
fn review_penalty(row: &Row<'_>, catalog: &Catalog) -> Option<Remark> {
    if row.student.moodle_penalty?.has_grade {
        return None;
    }
    let reason = find_wrong_penalty(row, catalog)?;
    Some(Remark::new(RemarkKind::Attempts, reason))
}

/// Returns a remark if the student is absent, or has an empty upload. An absentee who may own an
/// unmatched upload already has a remark.
fn review_lack_of_work(state: &ClassState, row: &Row<'_>) -> Option<Remark> {
    let concern = match row.status {
        Status::Absent if !absence::is_unmatched(state, row.student) => RemarkKind::Absent,
        Status::Empty => RemarkKind::Empty,
        _ => return None,
    };
    Some(Remark::new(concern, row.reason.clone()))
}

/// Returns a remark with the reason why the student's mark is not complete, if it is not. Accepting
/// such a remark would give no mark.
fn review_unfinished(row: &Row<'_>) -> Option<Remark> {
    let concern = match row.status {
        Status::Graded | Status::Empty | Status::Absent | Status::Excused | Status::Held => {
            return None;
        }
        Status::Provisional => RemarkKind::Provisional,
        Status::Pending => RemarkKind::Pending,
        Status::Awaiting => RemarkKind::Awaiting,
        Status::Failed => RemarkKind::Failed,
        Status::Conflict => RemarkKind::Conflict,
    };
    Some(Remark::new(concern, row.reason.clone()))
}

/// Returns a remark if `exercise` was not compiled because it breaks the policy.
fn review_refusal(exercise: &ExerciseScore) -> Option<Remark> {
    if exercise.state != State::Refused {
        return None;
    }

    let reason = exercise.findings.first().map(|it| it.message.clone());
    let text = msg!(
        "remark-refused",
        id = exercise.id.as_str(),
        text = reason.unwrap_or_default()
    );
    Some(Remark::new(RemarkKind::Refused, text))
}

/// Returns a remark with the first error, if changed work does not compile, or if no test compiles
/// with that work.
fn review_compilation(exercise: &ExerciseScore) -> Option<Remark> {
    let find = |rule: &str| exercise.findings.iter().find(|it| it.rule == rule);
    if find(UNCHANGED_STARTER).is_some() {
        return None;
    }

    let tests = Vec::from_iter(exercise.checks.iter().filter(|it| it.id.kind().is_test()));
    let id = exercise.id.as_str();
    let mut text = if let Some(error) = exercise.errors.first() {
        let error = format!("{}:{}: {}", error.file, error.line, error.message);
        match exercise.state {
            State::Graded => msg!("remark-partly-graded", id = id, text = error),
            _ => msg!("remark-uncompiled", id = id, text = error),
        }
    } else if let Some(finding) = find(BROKEN_PROGRAM) {
        msg!(
            "remark-partly-compiled",
            id = id,
            text = finding.message.clone()
        )
    } else if tests.iter().all(|it| it.verdict == Verdict::NotCompiled) {
        msg!(
            "remark-no-test",
            id = id,
            text = tests.first()?.detail.clone()
        )
    } else {
        return None;
    };

    if let Some(request) = exercise.suspected_release() {
        text = msg!(
            "remark-later-release",
            problem = text,
            name = request.to_string()
        );
    }
    Some(Remark::new(RemarkKind::Uncompiled, text))
}

/// Returns a remark if the student has changed a public signature, so that the tests get a value of
/// a type that the student wrote. Such a type can pass any comparison, so the instructor should
/// read the code.
fn review_signatures(exercise: &ExerciseScore) -> Option<Remark> {
    let mut findings = exercise.findings.iter();
    let first = findings.find(|finding| finding.rule == CHANGED_SIGNATURE)?;

    let text = msg!(
        "remark-signature",
        id = exercise.id.as_str(),
        text = first.message.clone()
    );
    Some(Remark::new(RemarkKind::Signature, text))
}

/// Returns a remark if the student's report leaves out the hidden checks, because the work is not
/// due yet.
fn review_withholding(class: &Class, card: &Scorecard) -> Option<Remark> {
    let students_card = card.before_due.as_ref()?;
    let time = students_card.withheld_until.as_ref()?;
    let command = advise!("rescore {} --apply", class.absolute_dir().display());
    let text = msg!(
        "remark-withheld",
        command = command.to_string(),
        time = time.to_string()
    );
    Some(Remark::new(RemarkKind::Withheld, text))
}

fn has_due_date(catalog: &Catalog) -> bool {
    catalog
        .packages
        .keys()
        .any(|id| catalog.rules.due(id).is_some())
}
