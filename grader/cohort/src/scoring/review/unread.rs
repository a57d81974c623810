//! Finds evidence that a student has work which was not read.
//!
//! Such evidence is a doubt only for an exercise that has lost points. Most evidence also needs a
//! *gap*: an exercise that is missing, cannot be read, or is still the starter.

use std::collections::{BTreeMap, BTreeSet};

use super::questions::{Alternative, Finding};
use crate::scoring::entry::Scorer;
use crate::uploads::attempts;
use crate::{Attempt, Class, CohortError, Remark, RemarkKind, Row, Status, Student, Upload};
use moulinette_course::catalog::Catalog;
use moulinette_model::adjustment::Choice;
use moulinette_model::attempts::AttemptRule;
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_model::points::Points;
use moulinette_model::text::list_first;
use moulinette_model::verdict::{AMBIGUOUS_FILE, MISPLACED_ENTRY, UNPLACED_FILE};
use moulinette_score::scorecard::{ExerciseScore, Scorecard, State};
use moulinette_submission::load::{
    LoadOutcome, Submission, is_about_closed_work, is_about_ungraded_work,
};

/// The most files that one remark names.
const MAX_NAMED: usize = 5;

/// For each exercise of an upload that is no gap, the paths of the student's own Rust files.
type OwnFiles = BTreeMap<ExerciseId, BTreeSet<String>>;

/// Returns the remarks on work that may be missing from `card`, the scorecard of attempt `number`,
/// which counts in `row`.
pub(super) fn review(
    scorer: &Scorer<'_>,
    row: &Row<'_>,
    card: &Scorecard,
    number: usize,
) -> Result<Vec<Remark>, CohortError> {
    let Scorer { class, catalog, .. } = scorer;
    let student = row.student;
    let choice = scorer.choice(student);
    let mut remarks = Vec::new();

    // Another attempt may have the work that would make it the best.
    let has_lost_points = !list_imperfect(card).is_empty() || row.days_late > 0;
    if choice == Choice::Rule(AttemptRule::Best) && has_lost_points {
        let mut others = scorer.list_contenders(student)?;
        others.retain(|&other| other != number);
        for other in others {
            if let Some(other_card) = scorer.mark_given_attempt(student, other)?.card {
                let upload = class.state.upload_of(student.attempt(other));
                let on_other = review_upload(class, catalog, upload, &other_card)?;
                remarks.extend(on_other.into_iter().filter(|it| it.concern.is_doubt()));
            }
        }
    }

    let upload = class.state.upload_of(student.attempt(number));
    remarks.extend(review_upload(class, catalog, upload, card)?);

    // The status `empty` already gives the notes on the upload as its reason.
    if row.status == Status::Empty {
        remarks.retain(|remark| remark.concern.is_doubt());
    }
    Ok(remarks)
}

/// Returns a doubt for each exercise that has lost points in `card`, the scorecard of attempt `number`,
/// and lacks work that an earlier attempt had.
pub(super) fn review_dropped_work(
    scorer: &Scorer<'_>,
    row: &Row<'_>,
    card: &Scorecard,
    number: usize,
) -> Result<Vec<Finding>, CohortError> {
    let Scorer { class, catalog, .. } = scorer;
    let student = row.student;
    let mut findings = Vec::new();

    // An instructor who chooses an attempt knows what it lacks.
    let imperfect = list_imperfect(card);
    if scorer.choice(student) == Choice::Attempt(number) || imperfect.is_empty() {
        return Ok(findings);
    }

    let others = (1..=student.attempts.len())
        .filter(|&other| other != number && !student.attempt(other).is_aside);
    let mut alternatives = Vec::from_iter(others.map(Alternative::Attempt));
    alternatives.push(Alternative::UnreadWork);

    for (id, text) in list_dropped_work(class, catalog, student, student.attempt(number))? {
        if imperfect.iter().any(|exercise| exercise.id == id) {
            let text = msg!("remark-dropped-work", problem = text);
            findings.push(Finding::new(RemarkKind::Unread, text, alternatives.clone()));
        }
    }
    Ok(findings)
}

/// Returns a remark on each file of the student of `row` that an earlier version passed over, and that
/// may be the attempt that counts.
pub(super) fn review_passed_over(scorer: &Scorer<'_>, row: &Row<'_>) -> Vec<Remark> {
    let state = &scorer.class.state;
    let student = row.student;
    let counted = row.attempt.map(|it| state.upload_of(student.attempt(it)));

    let mut remarks = Vec::new();
    for name in state.list_passed_over_of(student) {
        let may_count = match scorer.choice(student) {
            Choice::Rule(AttemptRule::Latest) => {
                counted.is_none_or(|upload| state.passed_over[name] >= upload.oldest_download())
            }
            Choice::Rule(AttemptRule::Best) => true,
            Choice::Attempt(_) => false,
        };
        if may_count {
            let text = msg!("remark-passed-over", name = name);
            remarks.push(Remark::new(RemarkKind::Unread, text));
        }
    }
    remarks
}

/// Returns the exercises of `card` that have lost points before any deduction for lateness.
pub(super) fn list_imperfect(card: &Scorecard) -> Vec<&ExerciseScore> {
    let is_imperfect = |exercise: &&ExerciseScore| {
        let lost_by_lateness = exercise.late.as_ref().map(|late| late.lost);
        exercise
            .percentage
            .plus(lost_by_lateness.unwrap_or_default())
            < Points::FULL
    };
    card.exercises.iter().filter(is_imperfect).collect()
}

/// Returns the remarks on the parts of `upload` that were not graded. `card` is its scorecard.
pub(super) fn review_upload(
    class: &Class,
    catalog: &Catalog,
    upload: &Upload,
    card: &Scorecard,
) -> Result<Vec<Remark>, CohortError> {
    let imperfect = list_imperfect(card);
    if imperfect.is_empty() {
        return Ok(Vec::new());
    }
    let submission = class.submission(&upload.key)?;
    let own_files = list_own_files(&submission, catalog);

    let mut remarks = Vec::new();
    let mut has_gap = false;
    for exercise in imperfect {
        let is_gap = !own_files.contains_key(&exercise.id);
        has_gap |= is_gap;
        remarks.extend(review_misplaced_files(
            exercise,
            own_files.get(&exercise.id),
        ));
        remarks.extend(review_rivals(upload, &exercise.id));

        let settings = &catalog.packages[&exercise.id].exercise;
        let outcome = submission.exercises.get(&exercise.id);
        remarks.extend(outcome.and_then(|it| review_unread_files(exercise, settings, it, is_gap)));
        if let Some(LoadOutcome::Received(sources)) = outcome
            && sources.is_starter(settings)
        {
            let text = msg!("remark-starter", id = exercise.id.as_str());
            remarks.push(Remark::new(RemarkKind::Starter, text));
        }
    }

    for note in card.notes.iter().filter(|it| is_about_ungraded_work(it)) {
        let may_be_work = has_gap || is_about_closed_work(note);
        remarks.push(describe_ungraded(note.clone(), may_be_work));
    }

    // Without a gap, the upload's own note on a folder that was passed over is enough.
    for note in &upload.found.notes {
        let id = note.text.id.as_deref();
        if has_gap
            && matches!(
                id,
                Some("remark-other-sources" | "remark-submodule" | "remark-git-link")
            )
        {
            remarks.push(Remark::new(RemarkKind::Unread, note.text.clone()));
        }
    }
    Ok(remarks)
}

/// Returns the remark on something that was not graded, for the reason in `problem`. The remark is
/// a doubt if that thing `may_be_work`.
fn describe_ungraded(problem: Message, may_be_work: bool) -> Remark {
    if !may_be_work {
        return Remark::new(RemarkKind::Ignored, problem);
    }
    Remark::new(RemarkKind::Unread, msg!("remark-unread", problem = problem))
}

/// Returns a remark for each source file of `exercise` that is in a place where it was not graded.
/// `own_files` are the student's files that were graded, unless the exercise is a gap.
fn review_misplaced_files(
    exercise: &ExerciseScore,
    own_files: Option<&BTreeSet<String>>,
) -> Vec<Remark> {
    let mut remarks = Vec::new();
    for finding in &exercise.findings {
        if ![AMBIGUOUS_FILE, MISPLACED_ENTRY, UNPLACED_FILE].contains(&finding.rule.as_str()) {
            continue;
        }

        // A copy of one of the student's own files is probably a backup.
        let may_be_work = match (own_files, finding.message.args.get("entry")) {
            (Some(paths), Some(graded)) => !paths.contains(&graded.text),
            (Some(_), None) => false,
            (None, _) => true,
        };
        let label = exercise.id.as_str();
        let problem = msg!("labelled", label = label, text = finding.message.clone());
        remarks.push(describe_ungraded(problem, may_be_work));
    }
    remarks
}

/// Returns a remark if a file of `exercise` was not read, because of a limit or because it is in Git
/// LFS, and the exercise may need that file. `outcome` is the result of reading the exercise.
fn review_unread_files(
    exercise: &ExerciseScore,
    settings: &Exercise,
    outcome: &LoadOutcome,
    is_gap: bool,
) -> Option<Remark> {
    let compiles = exercise.state == State::Graded && exercise.errors.is_empty();

    let mut needed = Vec::from_iter(outcome.find_work_in_lfs(settings));
    if !compiles || is_gap {
        needed.extend(outcome.find_file_past_limit());
    }
    if !compiles {
        needed.extend(outcome.list_lfs_pointers());
    }

    let &(path, reason) = needed.first()?;
    let problem = msg!(
        "remark-past-limit",
        id = exercise.id.as_str(),
        path = path,
        reason = reason.clone()
    );
    Some(describe_ungraded(problem, true))
}

/// Returns a remark if `upload` is a commit with other work on the exercise `id` in another folder.
fn review_rivals(upload: &Upload, id: &ExerciseId) -> Option<Remark> {
    let is_about_rivals = |text: &&Message| {
        let is_about_exercise = text.args.get("id").is_some_and(|it| it.text == id.as_str());
        text.id.as_deref() == Some("remark-rival-sources") && is_about_exercise
    };
    let mut texts = upload.found.notes.iter().map(|note| &note.text);
    let text = texts.find(is_about_rivals)?;
    Some(Remark::new(RemarkKind::Unread, text.clone()))
}

/// Returns each exercise in which `attempt` lacks work that an earlier attempt of `student` has,
/// with a message that names the work.
///
/// A whole crate lacks no file, since its author may have deleted the file.
pub(crate) fn list_dropped_work(
    class: &Class,
    catalog: &Catalog,
    student: &Student,
    attempt: &Attempt,
) -> Result<BTreeMap<ExerciseId, Message>, CohortError> {
    let state = &class.state;
    let mut earlier = Vec::from_iter(&student.attempts);
    earlier
        .retain(|other| !other.is_aside && attempts::order(other, attempt, &state.uploads).is_lt());

    let mut dropped = BTreeMap::new();
    if earlier.is_empty() {
        return Ok(dropped);
    }
    let submission = class.submission(&state.upload_of(attempt).key)?;
    let own_files = list_own_files(&submission, catalog);

    for other in earlier {
        let other_submission = class.submission(&state.upload_of(other).key)?;
        for (id, mut paths) in list_own_files(&other_submission, catalog) {
            if !own_files.contains_key(&id) {
                let text = msg!("note-dropped-exercise", id = id.as_str());
                dropped.insert(id, text);
            } else if let LoadOutcome::Received(sources) = &submission.exercises[&id]
                && sources.is_partial()
            {
                paths.retain(|path| !sources.files.contains_key(path));
                if !paths.is_empty() {
                    let text = describe_dropped_files(&id, &paths);
                    dropped.insert(id, text);
                }
            }
        }
    }
    Ok(dropped)
}

fn describe_dropped_files(id: &ExerciseId, paths: &BTreeSet<String>) -> Message {
    let names = paths.iter().map(|path| format!("`{path}`")).collect();
    let files = list_first(names, MAX_NAMED);
    msg!("note-dropped-files", id = id.as_str(), files = files)
}

/// Returns the exercises of `catalog` in which `submission` is more than the starter.
pub(crate) fn list_own_exercises(submission: &Submission, catalog: &Catalog) -> Vec<ExerciseId> {
    list_own_files(submission, catalog).into_keys().collect()
}

fn list_own_files(submission: &Submission, catalog: &Catalog) -> OwnFiles {
    let mut own_files = OwnFiles::new();
    for (id, package) in &catalog.packages {
        if let Some(LoadOutcome::Received(sources)) = submission.exercises.get(id)
            && !sources.is_starter(&package.exercise)
        {
            let paths = sources.list_own_files(&package.exercise);
            own_files.insert(id.clone(), paths.into_iter().map(str::to_owned).collect());
        }
    }
    own_files
}
