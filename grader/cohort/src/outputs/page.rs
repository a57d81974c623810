//! Fills in the class page, `index.html` in the class directory.

use std::io;

use maud::html;

use crate::scoring::entry::{Entry, Scorer};
use crate::{Attempt, AttentionList, Class, ClassState};
use moulinette_model::{advise, command_line, dates};
use moulinette_report::class::{self, ClassPage, layout};

/// The folder of the similarity report, relative to the class directory.
pub const SIMILARITY_FOLDER: &str = "similarity";

/// Adds one student to the class's HTML page. `entry` has the student's row of grades and
/// scorecard.
pub(crate) fn add(page: &mut ClassPage, scorer: &Scorer<'_>, entry: &Entry<'_>) {
    let row = &entry.row;
    let student = row.student;
    let listed = class::Student {
        id: student.id.to_string(),
        name: student.name_or_id().to_owned(),
        report: student.report_path(),
        note: row.reason.clone(),
        team: student.team.clone(),
        days_late: row.days_late,
        mark_at_most: row.mark_at_most,
        attempts: student
            .attempts
            .iter()
            .map(|attempt| list_attempt(scorer, attempt))
            .collect(),
        counted: row.attempt,
    };
    page.add(listed, entry.card.as_ref());
}

/// Returns `attempt` as the page shows it, with its time in the course's zone.
fn list_attempt(scorer: &Scorer<'_>, attempt: &Attempt) -> class::Attempt {
    let upload = scorer.class.state.upload_of(attempt);
    let time = match attempt.submitted_at {
        Some(time) => dates::show(time, &scorer.catalog.rules.time_zone),
        None => String::new(),
    };
    class::Attempt {
        upload: upload.label(),
        time,
    }
}

/// Returns the HTML of the class page. The page links to the similarity report, so this also writes
/// a placeholder if there is no such report yet.
pub(crate) fn render(
    class: &Class,
    mut page: ClassPage,
    attention: &AttentionList<'_>,
) -> io::Result<String> {
    // The link always has a target, so that comparing need not score the class again.
    let similarity = format!("{SIMILARITY_FOLDER}/index.html");
    if !class.dir.join(&similarity).exists() {
        class.write(&similarity, similarity_placeholder().as_bytes())?;
    }

    page.attention = list_attention(attention);
    page.assignment = name_assignment(&class.state);
    Ok(page.render(&similarity))
}

fn similarity_placeholder() -> String {
    let command = command_line::for_other_machine(|| advise!("similarity .").to_string());
    let hint = html! {
        nav { a href="../index.html" { "Class results" } }
        p { "The submissions have not been compared. Run " code { (command) } " in the class directory." }
    };
    layout::document("Similarity", &hint)
}

/// Returns the name of the class's assignment, or else the list of its exercises.
fn name_assignment(state: &ClassState) -> String {
    if let Some(name) = &state.assignment {
        return name.clone();
    }
    let ids: Vec<&str> = state
        .settings
        .exercises
        .keys()
        .map(|id| id.as_str())
        .collect();
    ids.join(", ")
}

/// Returns the list of what needs attention, as a page shows it.
fn list_attention(attention: &AttentionList<'_>) -> Vec<class::Attention> {
    let mut items = Vec::new();
    for (item, students) in attention {
        items.push(class::Attention {
            kind: item.concern.to_string(),
            text: item.text.clone(),
            students: students
                .iter()
                .map(|student| student.id.to_string())
                .collect(),
        });
    }
    items
}
