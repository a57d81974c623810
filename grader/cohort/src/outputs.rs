//! Writes everything that is derived from a recorded state.
//!
//! A [`Draft`] has the students' parts, most of which come from their stored [`summary`].

use std::collections::BTreeSet;
use std::io;

use super::{Class, CohortError, Remark, RemarkKind, RemarkList, Row, export};
use crate::disk::layout::APPLIED_RUBRICS;
use crate::disk::ledger::{Writer, describe_copy};
use crate::scoring::review;
use draft::Draft;
use moulinette_course::catalog::Catalog;
use moulinette_model::language::Language;
use moulinette_model::locale;
use moulinette_report::figures::Figures;

pub(crate) mod draft;
pub(crate) mod grades;
mod heading;
pub(crate) mod lookup;
pub(crate) mod page;
pub(crate) mod pushed_reports;
pub(crate) mod spreadsheet;
pub(crate) mod summary;
pub(crate) mod sync_reports;

pub(super) const GRADES: &str = "grades.csv";
pub(super) const SPREADSHEET: &str = "grades.ods";
pub(super) const PAGE: &str = "index.html";

/// A class whose outputs are up to date.
pub struct Published<'a> {
    /// The class whose outputs were written.
    pub class: &'a Class,
    /// The lines of `grades.csv`.
    pub rows: Vec<Row<'a>>,
    /// The figures that the class page shows.
    pub figures: Figures,
    /// The things that need attention.
    pub attention: RemarkList<'a>,
}

/// Replaces the outputs of `class` from `draft` and the detached `rows`: each student's scorecard and
/// report, `grades.csv`, the class page and the copies of the applied rubrics.
///
/// `notes` are remarks on this run, for the attention list. `export` has the CSV files from the LMS
/// that this run will fill in with grades, so that conflicts with these files can be listed.
/// `untouched` has the paths of the files in `applied-rubrics/` to leave as they are.
pub(super) fn publish<'a>(
    class: &'a Class,
    catalog: &Catalog,
    rows: Vec<Row<'static>>,
    draft: Draft,
    notes: &[Remark],
    export: Option<&export::Review>,
    untouched: &[String],
) -> Result<Published<'a>, CohortError> {
    // The writer first keeps a copy of each output that the instructor has edited.
    let writer = begin_writing(class, &draft, untouched)?;
    for (file, digest) in &draft.staged {
        writer.install(&draft.staging, file, digest)?;
    }

    let lines = rows.into_iter().zip(&class.state.students);
    let mut rows = Vec::from_iter(lines.map(|(row, student)| row.attach(student)));

    // Flag the students whose mark cannot be exported, for example because a teacher gave another
    // grade in the LMS.
    add_conflicts_with_lms(class, export, &mut rows)?;

    let mut all_notes = notes.to_vec();

    // Tell the instructor about each file of theirs that was copied before being replaced.
    for (file, copy) in &writer.backups {
        all_notes.push(Remark::new(RemarkKind::Ignored, describe_copy(file, copy)));
    }
    let attention = review::list(class, catalog, &rows, &all_notes);

    // Write the files that describe the whole class.
    let figures = draft.page.figures.clone();
    let zone = &catalog.rules.time_zone;
    let grades = grades::render(&rows, &class.exercises(), zone)?;
    writer.write(GRADES, &grades)?;
    if class.grade_files().contains(&SPREADSHEET) {
        let render = || spreadsheet::render(&rows, &class.exercises(), zone);
        writer.write(SPREADSHEET, &locale::with(class.state.language, render)?)?;
    }
    writer.write(
        PAGE,
        page::render(class, catalog, draft.page, &attention)?.as_bytes(),
    )?;
    for (name, text) in class.state.rubrics.files() {
        let file = format!("{APPLIED_RUBRICS}/{name}");
        if !untouched.contains(&file) {
            writer.write(&file, text.as_bytes())?;
        }
    }
    writer.set_state(class.state.revision.number);
    writer.finish()?;

    Ok(Published {
        class,
        rows,
        figures,
        attention,
    })
}

impl Class {
    /// Returns the files of the class that have everybody's marks. The numbers of `grades.csv` are
    /// English, so a class in another language also gets a spreadsheet.
    pub fn grade_files(&self) -> Vec<&'static str> {
        match self.state.language {
            Language::English => vec![GRADES],
            Language::French => vec![GRADES, SPREADSHEET],
        }
    }
}

/// Adds a remark to each of `rows` whose mark conflicts with a grade or an attempt in the LMS. The
/// conflicts come from the LMS's CSV files in `export`, and from the history of earlier exports.
fn add_conflicts_with_lms(
    class: &Class,
    export: Option<&export::Review>,
    rows: &mut [Row<'_>],
) -> Result<(), CohortError> {
    let mut conflicts = match export {
        Some(review) => review.remarks(rows),
        None => Vec::new(),
    };
    for dispute in export::read_disputes(&class.dir, export)? {
        conflicts.extend(dispute.review(rows));
    }
    conflicts.sort();
    conflicts.dedup();

    for (index, remark) in conflicts {
        rows[index].attention.push(remark);
        rows[index].attention.sort();
    }
    Ok(())
}

/// Returns a writer that is prepared for all the outputs of `class`, except the `untouched` files and
/// those that `draft` has found current.
fn begin_writing(class: &Class, draft: &Draft, untouched: &[String]) -> io::Result<Writer> {
    let state = &class.state;

    let mut planned = BTreeSet::from_iter(class.grade_files().into_iter().map(str::to_owned));
    planned.insert(PAGE.to_owned());
    planned.extend(draft.staged.keys().cloned());
    for (name, _) in state.rubrics.files() {
        planned.insert(format!("{APPLIED_RUBRICS}/{name}"));
    }

    // An edit in `applied-rubrics/` needs no copy if the real rubric has the same edit.
    let is_applied_rubric = |file: &str, bytes: &[u8]| match file.split_once('/') {
        Some((APPLIED_RUBRICS, name)) => state.rubrics.text(name).as_bytes() == bytes,
        _ => false,
    };
    let is_untouched =
        |file: &str| draft.current.contains(file) || untouched.iter().any(|it| it == file);
    Writer::begin_except(&class.dir, planned, is_applied_rubric, is_untouched)
}
