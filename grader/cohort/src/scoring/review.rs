//! Collects the things in a scored class that need the instructor's attention.

use std::collections::{BTreeMap, BTreeSet};

use jiff::RoundMode;

use super::entry::{Entry, Scorer};
use crate::grading::extra_crates::ask_about_crates;
use crate::{Attention, Class, ClassState, Concern, Platform, Row, Status, Student};
use moulinette_course::catalog::Catalog;
use moulinette_model::advise;
use moulinette_model::dates;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_model::points::Points;
use moulinette_model::verdict::{
    BROKEN_PROGRAM, CHANGED_SIGNATURE, MISPLACED_ENTRY, UNCHANGED_STARTER, UNPLACED_FILE, Verdict,
};
use moulinette_score::scorecard::{ExerciseScore, Scorecard, State};
use moulinette_submission::load::is_about_ungraded_work;

mod attempt;
mod missing_attempts;

/// The list of things that need attention, most urgent first. Each item has the students that it
/// concerns. An item without students concerns the whole class.
pub type AttentionList<'a> = BTreeMap<Attention, Vec<&'a Student>>;

/// Collects everything about one scored student that the instructor should look at. `entry` has the
/// student's row of grades and scorecard. The remarks are added to the row's `attention`, sorted by
/// urgency.
pub(crate) fn review(scorer: &Scorer<'_>, entry: &mut Entry<'_>) {
    entry.row.wrong_penalty = find_wrong_penalty(&entry.row, scorer.catalog);

    let row = &entry.row;
    let student = row.student;

    let mut items = student.attention.clone();
    items.extend(review_status(row));
    items.extend(review_early_files(row));
    items.extend(review_penalty(row));

    if let Some(card) = &entry.card {
        // Report refused or misplaced files, public signatures that differ from the starter's, and
        // hidden checks that the report leaves out until the due date.
        items.extend(card.exercises.iter().filter_map(review_files));
        items.extend(card.exercises.iter().filter_map(review_signatures));
        items.extend(card.exercises.iter().filter_map(review_compilation));
        items.extend(ask_about_crates(card));
        items.extend(review_upload(row, card));
        items.extend(review_withholding(scorer.class, card));
        if let Some(number) = row.attempt {
            let choice = scorer.choice(student);
            items.extend(missing_attempts::review(
                &scorer.class.state,
                student,
                number,
                choice,
            ));
            items.extend(attempt::review_choice(scorer, student, number));
            items.extend(attempt::review_time(scorer, student, number));
        }
    }

    if scorer.class.state.unlisted.contains(&student.id) {
        let text = msg!("remark-unlisted");
        items.push(Attention::new(Concern::Roster, text));
    }

    // Report a teammate who is missing from the latest roster.
    items.extend(review_team(&scorer.class.state, student));

    entry.row.attention.extend(items);
    entry.row.attention.sort();
    entry.row.attention.dedup();
}

/// Returns the list of things that need attention: the remarks on the whole class, the `notes` on
/// this run, and the remarks in `rows`. Students with the same remark share one item.
pub(crate) fn list<'a>(
    scorer: &Scorer<'_>,
    rows: &[Row<'a>],
    notes: &[Attention],
) -> AttentionList<'a> {
    let mut list = AttentionList::new();
    for item in review_class(&scorer.class.state, scorer.catalog) {
        list.insert(item, Vec::new());
    }
    for note in notes {
        list.insert(note.clone(), Vec::new());
    }

    for row in rows {
        for item in &row.attention {
            list.entry(item.clone()).or_default().push(row.student);
        }
    }
    list
}

/// Returns the exercises that a student has handed in, in the attempt that counts. `entry` has the
/// student's scorecard.
pub(crate) fn submitted_exercises(entry: &Entry<'_>) -> Vec<ExerciseId> {
    let scores = entry.card.iter().flat_map(|card| &card.exercises);
    scores
        .filter(|score| score.state != State::Missing)
        .map(|score| score.id.clone())
        .collect()
}

/// Returns a remark if the instructor probably forgot `--assignment`: the class has no assignment,
/// and all exercises that anybody `submitted` belong to one assignment. The other exercises then
/// cost every student their points.
pub(crate) fn review_forgotten_assignment(
    class: &Class,
    catalog: &Catalog,
    submitted: &BTreeSet<ExerciseId>,
) -> Option<Attention> {
    if class.state.assignment.is_some() || submitted.is_empty() {
        return None;
    }

    // Find an assignment that has all submitted exercises, and a graded exercise outside it.
    let mut assignments = catalog.rules.assignments.iter();
    let assignment = assignments
        .find(|assignment| submitted.iter().all(|id| assignment.exercises.contains(id)))?;
    let mut graded = class.state.settings.exercises.keys();
    let example = graded.find(|id| !assignment.exercises.contains(id))?;

    let name = &assignment.name;
    let text = msg!(
        "remark-forgotten-assignment",
        name = name.as_str(),
        id = example.as_str()
    );
    Some(Attention::new(Concern::Empty, text))
}

/// Returns the remarks on the class as a whole: input that had no effect, the roster's warnings,
/// and times that cannot be trusted.
fn review_class(state: &ClassState, catalog: &Catalog) -> Vec<Attention> {
    let mut items = Vec::new();

    if !state.ignored_paths.is_empty() {
        let text = msg!("remark-not-uploads", text = state.ignored_paths.join(", "));
        items.push(Attention::new(Concern::Ignored, text));
    }

    // A class with an assignment needs no remark: if the assignment has gained exercises, this run
    // has already graded them or failed.
    let lacking = state.lacking_exercises(&catalog.rules);
    if state.assignment.is_none() && !lacking.is_empty() {
        let ids: Vec<&str> = lacking.iter().map(|id| id.as_str()).collect();
        let text = msg!("remark-new-exercises", ids = ids.join(", "));
        items.push(Attention::new(Concern::Ignored, text));
    }

    let has_extensions = state
        .students
        .iter()
        .any(|student| student.extension_days > 0 || student.due.is_some());
    if has_extensions && !has_due_date(catalog) {
        let text = msg!("remark-no-due-date");
        items.push(Attention::new(Concern::Ignored, text));
    }

    for student in &state.removed {
        if is_in_latest_input(state, student) {
            let id = &student.id;
            let text = msg!("remark-removed", id = id.as_str());
            items.push(Attention::new(Concern::Ignored, text));
        }
    }

    if let Some(roster) = &state.roster {
        for warning in &roster.warnings {
            items.push(Attention::new(Concern::Roster, warning.clone()));
        }
    }

    if state.platform == Platform::Classroom50 {
        let text = msg!("remark-commit-dates");
        items.push(Attention::new(Concern::Time, text));
    }
    items
}

/// Returns whether the latest roster lists `student`, or the latest download has their work.
fn is_in_latest_input(state: &ClassState, student: &Student) -> bool {
    let is_listed = state.roster.is_some()
        && !student.is_unmatched_author
        && !state.unlisted.contains(&student.id);
    let has_current_upload = student
        .attempts
        .iter()
        .any(|attempt| state.upload_of(attempt).is_in_latest_download);
    is_listed || has_current_upload
}

/// Returns a remark if the student's team has a member whom the latest roster no longer lists. The
/// student still shares that member's uploads.
fn review_team(state: &ClassState, student: &Student) -> Option<Attention> {
    let is_listed = !state.unlisted.contains(&student.id);
    if state.unlisted.is_empty() || student.team.is_empty() || !is_listed {
        return None;
    }

    let former = state
        .students
        .iter()
        .find(|other| other.team == student.team && state.unlisted.contains(&other.id))?;
    let text = msg!(
        "remark-former-member",
        id = former.id.as_str(),
        text = student.team.as_str()
    );
    Some(Attention::new(Concern::Roster, text))
}

/// Returns a remark if Moodle has a late submission whose files are from before the due date.
fn review_early_files(row: &Row<'_>) -> Option<Attention> {
    let may_be_on_time = row.student.has_early_files && row.days_late > 0;
    if !may_be_on_time || row.is_set_by_hand {
        return None;
    }

    let text = msg!("remark-early-files");
    Some(Attention::new(Concern::Time, text))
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
fn review_penalty(row: &Row<'_>) -> Option<Attention> {
    if row.student.moodle_penalty?.has_grade {
        return None;
    }
    Some(Attention::new(
        Concern::Attempts,
        row.wrong_penalty.clone()?,
    ))
}

/// Returns a remark with the reason for the student's status, unless the status is `graded` or
/// `excused`. An absentee who may own an unmatched upload already has a remark.
fn review_status(row: &Row<'_>) -> Option<Attention> {
    let may_have_upload = row.student.has_concern(Concern::Unmatched);
    let concern = match row.status {
        Status::Graded | Status::Excused => return None,
        Status::Absent if may_have_upload => return None,
        Status::Absent => Concern::Absent,
        Status::Provisional => Concern::Provisional,
        Status::Empty => Concern::Empty,
        Status::Pending => Concern::Pending,
        Status::Awaiting => Concern::Awaiting,
        Status::Failed => Concern::Failed,
        Status::Conflict => Concern::Conflict,
    };
    Some(Attention::new(concern, row.reason.clone()))
}

/// Returns a remark for the instructor if `exercise` was not compiled because it breaks the policy.
/// Also returns a remark if the exercise lost points, and the upload has a source file in a place
/// where it was not graded.
fn review_files(exercise: &ExerciseScore) -> Option<Attention> {
    let id = &exercise.id;
    if exercise.state == State::Refused {
        let reason = exercise
            .findings
            .first()
            .map(|finding| finding.message.clone());
        return Some(Attention::new(
            Concern::Refused,
            msg!(
                "remark-refused",
                id = id.as_str(),
                text = reason.unwrap_or_default()
            ),
        ));
    }

    if exercise.percentage >= Points::FULL {
        return None;
    }

    // These findings report a source file that is not at the path that is graded. The lost points
    // may then come from grading the wrong file.
    let misplaced = exercise
        .findings
        .iter()
        .find(|finding| [MISPLACED_ENTRY, UNPLACED_FILE].contains(&finding.rule.as_str()))?;
    Some(Attention::new(
        Concern::Ignored,
        msg!(
            "labelled",
            label = id.as_str(),
            text = misplaced.message.clone()
        ),
    ))
}

/// Returns a remark with the first error, if changed work does not compile, or if no test compiles
/// with that work.
fn review_compilation(exercise: &ExerciseScore) -> Option<Attention> {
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
    Some(Attention::new(Concern::Uncompiled, text))
}

/// Returns a remark for each note of `card` about work that may not have been graded, if the
/// student lost points. The status `empty` already gives these notes as its reason.
fn review_upload(row: &Row<'_>, card: &Scorecard) -> Vec<Attention> {
    let has_lost_points = card.exercises.iter().any(|it| it.percentage < Points::FULL);
    if !has_lost_points || row.status == Status::Empty {
        return Vec::new();
    }

    card.notes
        .iter()
        .filter(|note| is_about_ungraded_work(note))
        .map(|note| Attention::new(Concern::Ignored, note.clone()))
        .collect()
}

/// Returns a remark if the student has changed a public signature, so that the tests get a value of
/// a type that the student wrote. Such a type can pass any comparison, so the instructor should
/// read the code.
fn review_signatures(exercise: &ExerciseScore) -> Option<Attention> {
    let mut findings = exercise.findings.iter();
    let first = findings.find(|finding| finding.rule == CHANGED_SIGNATURE)?;

    let text = msg!(
        "remark-signature",
        id = exercise.id.as_str(),
        text = first.message.clone()
    );
    Some(Attention::new(Concern::Signature, text))
}

/// Returns a remark if the student's report leaves out the hidden checks, because the work is not
/// due yet.
fn review_withholding(class: &Class, card: &Scorecard) -> Option<Attention> {
    let students_card = card.before_due.as_ref()?;
    let time = students_card.withheld_until.as_ref()?;
    let command = advise!("rescore {} --apply", class.dir.display());
    let text = msg!(
        "remark-withheld",
        command = command.to_string(),
        time = time.to_string()
    );
    Some(Attention::new(Concern::Withheld, text))
}

fn has_due_date(catalog: &Catalog) -> bool {
    catalog
        .packages
        .keys()
        .any(|id| catalog.rules.due(id).is_some())
}
