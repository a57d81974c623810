//! Writes everything that is derived from a recorded state.

use std::collections::{BTreeMap, BTreeSet};
use std::io;

use super::StudentId;
use super::{Attention, AttentionList, Class, CohortError, Concern, Row, Status, Student, export};
use crate::disk::layout::APPLIED_RUBRICS;
use crate::disk::ledger::{Ledger, Writer, describe_copy};
use crate::disk::storage;
use crate::scoring::entry::{Entry, Scorer, stream};
use crate::scoring::review;
use moulinette_course::catalog::Catalog;
use moulinette_model::command_line;
use moulinette_model::language::Language;
use moulinette_model::locale;
use moulinette_report::class::ClassPage;
use moulinette_report::figures::Figures;

pub(crate) mod grades;
mod heading;
pub(crate) mod page;
pub(crate) mod spreadsheet;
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
    pub attention: AttentionList<'a>,
}

/// Scores the class with the rubrics of `catalog`, and replaces its outputs: each student's
/// scorecard and report, `grades.csv`, the class page and the copies of the applied rubrics.
///
/// `notes` are remarks on this run, for the attention list. `export` has the CSV files from the LMS
/// that this run will fill in with grades, so that conflicts with these files can be listed.
/// `untouched` has the paths of the files in `applied-rubrics/` to leave as they are.
pub(super) fn publish<'a>(
    class: &'a Class,
    catalog: &Catalog,
    notes: &[Attention],
    export: Option<&export::Review>,
    untouched: &[String],
) -> Result<Published<'a>, CohortError> {
    // The class has now stored the options `--course` and `--rubrics`, so commands that messages
    // advise need not repeat them.
    command_line::update_context(|context| context.is_stored_in_class = true);

    // The writer first keeps a copy of each output that the instructor has edited.
    let scorer = Scorer::new(class, catalog)?;
    let writer = begin_writing(class, untouched)?;

    let mut rows = Vec::new();
    let mut class_page = ClassPage::default();

    // The first closure runs in parallel, and the second gets its results in order. Scorecards are
    // large, so each is written and added to the class page at once, and only its row is kept.
    stream(
        &class.state.students,
        |student| write_student(&scorer, &writer, student),
        |written| -> Result<(), CohortError> {
            let entry = written?;
            page::add(&mut class_page, &scorer, &entry);
            rows.push(entry.row);
            Ok(())
        },
    )?;

    // Flag the students whose mark cannot be exported, for example because a teacher gave another
    // grade in the LMS.
    add_conflicts_with_lms(class, export, &mut rows)?;

    let mut all_notes = notes.to_vec();

    // Tell the instructor about each file of theirs that was copied before being replaced.
    for (file, copy) in &writer.backups {
        all_notes.push(Attention::new(Concern::Ignored, describe_copy(file, copy)));
    }
    let attention = review::list(&scorer, &rows, &all_notes);

    // Write the files that describe the whole class.
    let figures = class_page.figures.clone();
    let zone = &catalog.rules.time_zone;
    let grades = grades::render(&rows, &class.exercises(), zone)?;
    writer.write(GRADES, &grades)?;
    if class.grade_files().contains(&SPREADSHEET) {
        let render = || spreadsheet::render(&rows, &class.exercises(), zone);
        writer.write(SPREADSHEET, &locale::with(class.state.language, render)?)?;
    }
    writer.write(
        PAGE,
        page::render(class, class_page, &attention)?.as_bytes(),
    )?;
    for (name, text) in class.state.rubrics.files() {
        let file = format!("{APPLIED_RUBRICS}/{name}");
        if !untouched.contains(&file) {
            writer.write(&file, text.as_bytes())?;
        }
    }
    writer.set_state(class.state.revision.number, 0);
    writer.finish()?;

    Ok(Published {
        class,
        rows,
        figures,
        attention,
    })
}

/// The contents of the [`Class::grade_files`], by their names.
pub(super) type GradeFiles = BTreeMap<&'static str, Vec<u8>>;

/// Reads the [`Class::grade_files`]. Returns `None` if one of them is missing or was edited.
pub(super) fn read_unedited_grades(class: &Class) -> io::Result<Option<GradeFiles>> {
    let ledger = Ledger::read(&class.dir);

    let mut files = GradeFiles::new();
    for file in class.grade_files() {
        let bytes = storage::read(&class.dir.join(file))?.unwrap_or_default();
        if !ledger.is_unedited(file, &storage::digest(&bytes)) {
            return Ok(None);
        }
        files.insert(file, bytes);
    }
    Ok(Some(files))
}

/// Replaces the scorecards and the reports of the students with these `ids`, and writes
/// `old_grades` with their new lines. The class page then lacks `page_lacks` changes.
///
/// Returns `false` if the outputs of the whole class must be written instead, because `old_grades`
/// lacks a line or a column.
pub(super) fn publish_students(
    class: &Class,
    catalog: &Catalog,
    old_grades: &GradeFiles,
    ids: &BTreeSet<StudentId>,
    page_lacks: usize,
) -> Result<bool, CohortError> {
    let mut students = Vec::from_iter(&class.state.students);
    students.retain(|student| ids.contains(&student.id));
    let mut planned = BTreeSet::from_iter(class.grade_files().into_iter().map(str::to_owned));
    for student in &students {
        planned.insert(student.scorecard_path());
        planned.insert(student.report_path());
    }

    let scorer = Scorer::new(class, catalog)?;
    let is_untouched = |file: &str| !planned.contains(file);
    let writer = Writer::begin_except(&class.dir, planned.clone(), |_, _| false, is_untouched)?;

    let mut rows = Vec::new();
    for student in students {
        rows.push(write_student(&scorer, &writer, student)?.row);
    }
    add_conflicts_with_lms(class, None, &mut rows)?;

    let zone = &catalog.rules.time_zone;
    let new_lines = grades::render(&rows, &class.exercises(), zone)?;
    let Some(new_grades) = grades::replace_lines(&old_grades[GRADES], &new_lines) else {
        return Ok(false);
    };
    if let Some(old) = old_grades.get(SPREADSHEET) {
        let replace = || spreadsheet::replace_lines(old, &rows, &class.exercises(), zone);
        let Some(new) = locale::with(class.state.language, replace) else {
            return Ok(false);
        };
        writer.write(SPREADSHEET, &new)?;
    }
    writer.write(GRADES, &new_grades)?;

    writer.set_state(class.state.revision.number, page_lacks);
    writer.finish()?;
    Ok(true)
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

/// Returns a writer that is prepared for all the outputs of `class`, except the `untouched` files.
fn begin_writing(class: &Class, untouched: &[String]) -> io::Result<Writer> {
    let state = &class.state;

    let mut planned = BTreeSet::from_iter(class.grade_files().into_iter().map(str::to_owned));
    planned.insert(PAGE.to_owned());
    for student in &state.students {
        if let Some(outcome) = state.marks.get(&student.id)
            && (outcome.status.has_mark() || outcome.status == Status::Awaiting)
        {
            planned.insert(student.scorecard_path());
            planned.insert(student.report_path());
        }
    }
    for (name, _) in state.rubrics.files() {
        planned.insert(format!("{APPLIED_RUBRICS}/{name}"));
    }

    // An edit in `applied-rubrics/` needs no copy if the real rubric has the same edit.
    let is_applied_rubric = |file: &str, bytes: &[u8]| match file.split_once('/') {
        Some((APPLIED_RUBRICS, name)) => state.rubrics.text(name).as_bytes() == bytes,
        _ => false,
    };
    let is_untouched = |file: &str| untouched.iter().any(|it| it == file);
    Writer::begin_except(&class.dir, planned, is_applied_rubric, is_untouched)
}

/// Scores `student`, and writes their scorecard and their report.
fn write_student<'a>(
    scorer: &Scorer<'_>,
    writer: &Writer,
    student: &'a Student,
) -> Result<Entry<'a>, CohortError> {
    let class = scorer.class;
    let entry = review::score(scorer, student)?;

    if let Some(card) = &entry.card {
        let json = serde_json::to_vec(card).map_err(io::Error::from)?;
        writer.write(&student.scorecard_path(), &json)?;
        let html = class.render_report(card, &[student], &scorer.catalog.rules);
        writer.write(&student.report_path(), html.as_bytes())?;
    }
    Ok(entry)
}
