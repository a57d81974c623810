//! Renders a student's files and marks for the page.
//!
//! The page parses as HTML only `lines`, `results` and `html`, and shows all else as text.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use moulinette_cohort::decisions::marking::{
    CriterionMarks, Deduction, ExerciseFiles, File, FileChange, LeftOut, Marking, Marks, Work,
};
use moulinette_model::locale::translate_phrase;
use moulinette_report::{escape, markup, results};
use moulinette_score::scorecard::Scorecard;

/// The start of the path of a file that belongs to no exercise.
const OUTSIDE: &str = "../";

/// Returns the JSON with one student's files and automatic results. `key` is the digest by which
/// the page identifies the student.
pub(crate) fn work(key: &str, work: &Work) -> Value {
    let card = work.card.as_ref();
    let exercises = work.exercises.iter().map(|files| exercise(files, card));

    // Every exercise lists the same files that belong to no exercise, so take those files from the
    // first exercise.
    let outside = work
        .exercises
        .first()
        .map(|files| select_files(files, true));
    json!({
        "student": key,
        "upload": work.upload,
        "attempt": work.attempt,
        "is_unreadable": work.is_unreadable,
        "exercises": Vec::from_iter(exercises),
        "outside": outside,
    })
}

fn exercise(files: &ExerciseFiles, card: Option<&Scorecard>) -> Value {
    let score = card.and_then(|card| card.exercise(&files.exercise));
    let results = card
        .zip(score)
        .map(|(card, score)| results::render(card, score).into_string());

    json!({
        "id": files.exercise,
        "title": score.map_or(files.exercise.as_str(), |score| score.title.as_str()),
        "results": results,
        "contents": select_files(files, false),
    })
}

/// Returns the JSON for some of an exercise's files: the files outside the exercise's folder if
/// `is_outside` is set, and otherwise the files inside.
fn select_files(all: &ExerciseFiles, is_outside: bool) -> Value {
    let is_wanted = |path: &str| path.starts_with(OUTSIDE) == is_outside;
    let files = all.files.iter().filter(|it| is_wanted(&it.path));
    let left_out = all.left_out.iter().filter(|it| is_wanted(&it.path));

    let describe = |file: &LeftOut| {
        let reason = translate_phrase(&file.reason);
        json!({ "label": label(&file.path), "reason": reason })
    };
    json!({
        "files": Vec::from_iter(files.map(file)),
        "left_out": Vec::from_iter(left_out.map(describe)),
    })
}

fn label(path: &str) -> String {
    escape::line(path.strip_prefix(OUTSIDE).unwrap_or(path))
}

fn file(file: &File) -> Value {
    let lines = markup::highlight(&file.path, &file.text).into_iter();

    let mut notes = Vec::new();
    for note in &file.notes {
        notes.push(json!({
            "line": note.line,
            "kind": note.kind,
            "html": markup::prose(&note.text).into_string(),
            "excerpt": note.excerpt,
        }));
    }

    json!({
        "path": file.path,
        "label": label(&file.path),
        "is_graded": file.is_graded,
        "is_starter": file.is_starter,
        "lines": Vec::from_iter(lines.map(|line| line.into_string())),
        "notes": notes,
    })
}

/// Returns the JSON with the hand marks and comments of one student or team, and the shared
/// `deductions`. Its field `html` maps the Markdown of each comment, deduction and note to HTML.
///
/// `key` identifies the student or team on the page, and `members` has each member's marks.
/// `version` changes when the class is read again, which tells the page when to reload.
pub(crate) fn review(
    key: &str,
    version: u64,
    members: &[Marks],
    deductions: &[Deduction],
    marking: &Marking,
) -> Value {
    let mut marks = combine(members);

    for earlier in &mut marks.earlier {
        earlier.changes.iter_mut().for_each(escape_change);
    }

    let earlier_comments = marks.earlier.iter().flat_map(|earlier| &earlier.comments);
    let comments = marks.comments.iter().chain(earlier_comments);
    let mut texts = Vec::from_iter(comments.map(|comment| comment.text.as_str()));
    for deduction in deductions {
        texts.push(&deduction.text);
        texts.extend(deduction.note.as_deref());
    }
    texts.extend(
        marking
            .criteria()
            .iter()
            .filter_map(|it| it.note.as_deref()),
    );

    let mut html = BTreeMap::new();
    for text in texts {
        html.insert(text, markup::comment(text).into_string());
    }

    json!({
        "student": key,
        "version": version,
        "marks": marks,
        "deductions": deductions,
        "reported": marking.convert_for_report(&marks, deductions),
        "html": html,
    })
}

/// Combines the marks of a team's `members` into the marks that the page shows. Members differ only
/// if different attempts count for them, or if a member was marked before joining the team.
fn combine(members: &[Marks]) -> Marks {
    let mut combined = members[0].clone();
    for marks in &members[1..] {
        for (name, own) in &marks.criteria {
            let shown = combined.criteria.get_mut(name);
            add_member(shown.expect("all members have the same criteria"), own);
        }

        for problem in &marks.problems {
            if !combined.problems.contains(problem) {
                combined.problems.push(problem.clone());
            }
        }
    }
    combined
}

/// Adds one member's `own` marks for a criterion to the marks that are `shown` for the team. The
/// team gets the stage that needs the most attention, and has points only if all members have the
/// same points.
fn add_member(shown: &mut CriterionMarks, own: &CriterionMarks) {
    shown.stage = shown.stage.max(own.stage);
    if shown.points != own.points {
        shown.points = None;
    }

    for given in &own.given {
        let mut shown_points = shown.given.iter();
        if !shown_points.any(|other| other.marker == given.marker) {
            shown.given.push(given.clone());
        }
    }
}

/// Makes the invisible and bidirectional characters in the path and the diff of `change` visible.
pub(crate) fn escape_change(change: &mut FileChange) {
    change.path = label(&change.path);
    change.diff = Vec::from_iter(escape::lines(&change.diff)).join("\n");
}
