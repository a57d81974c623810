//! Renders a student's files and marks for the page.
//!
//! The page parses as HTML only `lines`, `results` and `html`, and shows all else as text.

use std::collections::BTreeMap;

use serde::Serialize;
use serde_json::{Value, json};

use crate::roster::Member;
use moulinette_cohort::marking::{Deduction, ExerciseFiles, File, LeftOut, Marks, Work};
use moulinette_model::points::Points;
use moulinette_report::{escape, markup, results};
use moulinette_score::scorecard::Scorecard;

/// The start of the path of a file that belongs to no exercise.
const OUTSIDE: &str = "../";

/// Describes the files and the automatic results of the student with this `key`.
pub(crate) fn work(key: &str, work: &Work) -> Value {
    let card = work.card.as_ref();
    let exercises = work.exercises.iter().map(|files| exercise(files, card));

    // Every exercise lists the same files from outside.
    let outside = work
        .exercises
        .first()
        .map(|files| select_files(files, true));
    json!({
        "student": key,
        "upload": work.upload,
        "attempt": work.attempt,
        "exercises": Vec::from_iter(exercises),
        "outside": outside,
    })
}

fn exercise(files: &ExerciseFiles, card: Option<&Scorecard>) -> Value {
    let score = card.and_then(|card| card.exercise(&files.exercise));
    let results = card
        .zip(score)
        .map(|(card, score)| results::render(card, score).into_string());

    let criteria = score.iter().flat_map(|score| &score.criteria);
    let scaled_maxima = BTreeMap::from_iter(criteria.map(|it| (&it.id, it.points.possible)));

    json!({
        "id": files.exercise,
        "title": score.map_or(files.exercise.as_str(), |score| score.title.as_str()),
        "results": results,
        "scaled_maxima": scaled_maxima,
        "contents": select_files(files, false),
    })
}

/// Describes either the files outside the exercise's folder, or those in it.
fn select_files(all: &ExerciseFiles, is_outside: bool) -> Value {
    let is_wanted = |path: &str| path.starts_with(OUTSIDE) == is_outside;
    let files = all.files.iter().filter(|it| is_wanted(&it.path));
    let left_out = all.left_out.iter().filter(|it| is_wanted(&it.path));

    let describe = |file: &LeftOut| json!({ "label": label(&file.path), "reason": file.reason });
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

/// The cells of `hand-marks.csv` for one criterion.
#[derive(Serialize)]
struct SheetRow<'a> {
    /// Whether they are for only some members of a team.
    is_partial: bool,
    /// The names of those who have them, unless names are hidden.
    names: Vec<&'a str>,
    points: Option<Points>,
    comment: &'a str,
}

/// Describes the marks of the student or the team with this `key`, from those of its `members`.
/// `html` has each text of Markdown, rendered.
pub(crate) fn review(
    key: &str,
    version: u64,
    members: &[(&Member, Marks)],
    deductions: &[Deduction],
) -> Value {
    let mut marks = combine(members);
    for earlier in &mut marks.earlier {
        for change in &mut earlier.changes {
            change.path = label(&change.path);
            change.diff = escape_lines(&change.diff);
        }
    }
    let names = marks.criteria.keys();
    let sheet = BTreeMap::from_iter(names.map(|name| (name, sheet_rows(members, name))));

    let earlier_comments = marks.earlier.iter().flat_map(|earlier| &earlier.comments);
    let comments = marks.comments.iter().chain(earlier_comments);
    let mut texts = Vec::from_iter(comments.map(|comment| comment.text.as_str()));
    texts.extend(deductions.iter().map(|deduction| deduction.text.as_str()));
    texts.extend(sheet.values().flatten().map(|row| row.comment));

    let mut html = BTreeMap::new();
    for text in texts {
        html.insert(text, markup::comment(text).into_string());
    }

    json!({
        "student": key,
        "version": version,
        "marks": marks,
        "sheet": sheet,
        "deductions": deductions,
        "html": html,
    })
}

/// Returns the marks of a team. Each criterion is that of the member who needs the most attention.
fn combine(members: &[(&Member, Marks)]) -> Marks {
    let mut combined = members[0].1.clone();
    for (name, shown) in &mut combined.criteria {
        for (_, marks) in members {
            let own = &marks.criteria[name];
            if own.stage > shown.stage {
                shown.clone_from(own);
            }
        }

        let points = shown.points;
        if members
            .iter()
            .any(|(_, it)| it.criteria[name].points != points)
        {
            shown.points = None;
        }
    }
    combined
}

/// Returns the different cells that `members` have for the criterion `name`.
fn sheet_rows<'a>(members: &'a [(&Member, Marks)], name: &str) -> Vec<SheetRow<'a>> {
    let mut members_by_cells: BTreeMap<_, Vec<&Member>> = BTreeMap::new();
    for (member, marks) in members {
        let marks = &marks.criteria[name];
        if marks.sheet.is_some() || !marks.sheet_comment.is_empty() {
            let cells = (marks.sheet, marks.sheet_comment.as_str());
            members_by_cells.entry(cells).or_default().push(member);
        }
    }

    let mut rows = Vec::new();
    for ((points, comment), owners) in members_by_cells {
        rows.push(SheetRow {
            is_partial: owners.len() < members.len(),
            names: owners.iter().filter_map(|it| it.name.as_deref()).collect(),
            points,
            comment,
        });
    }
    rows
}

/// Makes invisible and bidirectional characters visible.
fn escape_lines(text: &str) -> String {
    Vec::from_iter(escape::lines(text)).join("\n")
}
