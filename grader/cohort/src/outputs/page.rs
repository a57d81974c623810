//! Fills in the class page, `index.html` in the class directory.

use std::collections::BTreeSet;
use std::io;
use std::path::Path;

use jiff::Timestamp;
use maud::html;

use crate::class::term_folder;
use crate::disk::ledger::Writer;
use crate::scoring::entry::Scorer;
use crate::{Attempt, Class, ClassState, RemarkKind, RemarkList, Row, Status};
use moulinette_course::catalog::Catalog;
use moulinette_model::locale::{self, tr, translate_stored};
use moulinette_model::{advise, command_line, dates, deadlines};
use moulinette_report::class::{self, ClassPage, Results, Unmarked, layout};
use moulinette_report::markup::prose;

/// The folder of the similarity report, relative to the class directory.
pub const SIMILARITY_FOLDER: &str = "similarity";
/// The front page of the similarity report, relative to its folder.
pub(crate) const SIMILARITY_PAGE: &str = "index.html";
/// The page of a term, relative to one of its classes.
const TERM_PAGE: &str = "../index.html";

/// Adds one student to the class's HTML page. `results` come from the student's scorecard.
pub(crate) fn add(
    page: &mut ClassPage,
    scorer: &Scorer<'_>,
    row: &Row<'_>,
    results: Option<Results>,
) {
    let language = scorer.class.state.language;
    let student = row.student;
    let listed = class::Student {
        id: student.id.to_string(),
        name: student.name_or_id().to_owned(),
        report: student.report_path(),
        note: locale::with(language, || translate_stored(&row.reason)),
        unmarked: explain_lack_of_mark(row),
        is_unmatched: student.is_unmatched_author,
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
    page.add(listed, results);
    page.figures.add(row.standing());
}

/// Returns the reason why `row` has no mark, if it has none.
fn explain_lack_of_mark(row: &Row<'_>) -> Option<Unmarked> {
    let has_question = !row.answers.is_empty();
    let has_zero = row.zero_after.is_some_and(|time| Timestamp::now() > time);

    Some(match row.status {
        Status::Graded | Status::Provisional | Status::Empty => return None,
        Status::Held => Unmarked::Held(row.held_mark),
        Status::Awaiting if has_question => Unmarked::HeldAndAwaiting,
        Status::Awaiting => Unmarked::Awaiting,
        Status::Excused => Unmarked::Excused,
        Status::Absent if has_zero => Unmarked::AbsentWithZero,
        Status::Absent => Unmarked::Absent,
        Status::Pending | Status::Failed | Status::Conflict => Unmarked::Ungraded,
    })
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
    catalog: &Catalog,
    mut page: ClassPage,
    attention: &RemarkList<'_>,
) -> io::Result<String> {
    locale::with(class.state.language, || {
        // The link always has a target, so that comparing need not score the class again.
        let similarity = format!("{SIMILARITY_FOLDER}/{SIMILARITY_PAGE}");
        if !class.dir.join(&similarity).exists() {
            write_similarity_placeholder(&class.dir.join(SIMILARITY_FOLDER))?;
        }

        page.attention = list_attention(attention);
        page.assignment = name_assignment(&class.state);

        let exercises = Vec::from_iter(catalog.packages.keys());
        page.deadlines = deadlines::describe(&catalog.rules, &exercises);
        page.mark_command = advise!("mark {}", class.absolute_dir().display()).to_string();
        page.term = term_folder::find_around(&class.dir).map(|_| TERM_PAGE.to_owned());
        Ok(page.render(&similarity))
    })
}

/// Writes a page into `folder` that says how to compare the submissions. The folder's ledger
/// records the page, so that the first comparison does not take it for a file of the instructor's.
pub(crate) fn write_similarity_placeholder(folder: &Path) -> io::Result<()> {
    let command = command_line::for_other_machine(|| advise!("similarity .").to_string());
    let hint = html! {
        nav { a href="../index.html" { (tr!("class-title")) } }
        p { (prose(&tr!("similarity-placeholder", command = command))) }
    };
    let page = layout::document(&tr!("similarity-title"), &hint);

    let planned = BTreeSet::from([SIMILARITY_PAGE.to_owned()]);
    let is_untouched = |file: &str| file != SIMILARITY_PAGE;
    let writer = Writer::begin_except(folder, planned, |_, _| false, is_untouched)?;
    writer.write(SIMILARITY_PAGE, page.as_bytes())?;
    writer.finish()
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

/// Returns the list of what needs attention, in the current language.
fn list_attention(attention: &RemarkList<'_>) -> Vec<class::Attention> {
    let mut items = Vec::new();
    for (item, listing) in attention {
        let asked = listing.questions.iter().map(|(student, _)| student);
        let students = listing.students.iter().chain(asked);

        let mut answers = Vec::new();
        for (student, line) in &listing.questions {
            answers.push((student.name_or_id().to_owned(), translate_stored(line)));
        }

        items.push(class::Attention {
            kind: name_concern(item.concern),
            text: translate_stored(&item.text),
            students: students.map(|student| student.id.to_string()).collect(),
            answers,
            for_all: listing.for_all.as_ref().map(translate_stored),
        });
    }
    items
}

/// Returns the name of `concern` in the current language.
fn name_concern(concern: RemarkKind) -> String {
    tr!("class-concern", kind = concern)
}
