//! Writes the directory of a term: `grades.csv`, the page and the statements.

use std::collections::BTreeSet;
use std::fs::DirBuilder;
use std::io;
use std::os::unix::fs::DirBuilderExt;
use std::path::{self, Component, Path, PathBuf};

use super::error::OutputDirError;
use super::{Term, TermError, Totals};
use crate::disk::layout::STATE_FILE;
use crate::disk::ledger::{Writer, describe_copy};
use crate::outputs::{GRADES, PAGE};
use crate::outputs::{grades, page};
use crate::scoring::entry;
use crate::{Attention, CohortError, Concern, Row, Student, escape_cell};
use moulinette_model::locale;
use moulinette_model::points::Points;
use moulinette_model::term::{Category, Statement, Work};
use moulinette_report::class::term::TermPage;
use moulinette_report::{class, statement};

/// The headings of `grades.csv` before those of the assignments.
const LEADING_HEADINGS: [&str; 8] = [
    "id", "name", "email", "section", "status", "mark", "letter", "passed",
];
/// The headings of `grades.csv` after those of the assignments.
const TRAILING_HEADINGS: [&str; 5] = [
    "dropped",
    "excused",
    "free_late_days_used",
    "attention",
    "notes",
];

impl Term {
    /// Writes the outputs of the term into `dir`: `grades.csv`, the HTML page and each student's
    /// statement. If the instructor had edited an earlier output, keeps a copy of that file and
    /// adds a remark to `totals`.
    ///
    /// # Errors
    ///
    /// Fails without writing if `dir` is a class directory or lies in one.
    pub fn publish(&self, totals: &mut Totals<'_>, dir: &Path) -> Result<(), CohortError> {
        create_output_dir(dir).map_err(|source| TermError::OutputDir {
            dir: dir.to_owned(),
            source,
        })?;

        // The writer needs all paths in advance, to back up the files that the instructor has
        // edited.
        let mut planned = BTreeSet::from([GRADES, PAGE].map(str::to_owned));
        for row in &totals.rows {
            planned.insert(row.student.statement_path());
        }
        let writer = Writer::begin(dir, planned, |_, _| false)?.without_sync();
        for (file, copy) in &writer.backups {
            let note = Attention::new(Concern::Ignored, describe_copy(file, copy));
            totals.attention.insert(note, Vec::new());
        }

        self.write_statements(totals, &writer)?;
        writer.write(GRADES, &self.render_grades(totals)?)?;
        writer.write(PAGE, self.render_page(totals).as_bytes())?;
        Ok(writer.finish()?)
    }

    /// Renders and writes each student's statement, on several threads if there are many.
    fn write_statements(&self, totals: &Totals<'_>, writer: &Writer) -> io::Result<()> {
        let students: Vec<_> = totals.rows.iter().zip(&totals.statements).collect();
        let write_statement = |(row, marks): &(&Row<'_>, &Statement)| {
            let html = locale::with(self.language, || {
                statement::render(&row.student.label(), marks, &self.rules)
            });
            writer.write(&row.student.statement_path(), html.as_bytes())
        };
        entry::stream(&students, write_statement, |result| result)
    }

    fn render_grades(&self, totals: &Totals<'_>) -> io::Result<Vec<u8>> {
        let mut headings = Vec::from(LEADING_HEADINGS.map(str::to_owned));
        for part in self.parts() {
            headings.push(assignment_heading(&part.name));
        }
        let categories = &self.rules.term.categories;
        for category in categories {
            headings.push(escape_cell(&format!("{} (mean)", category.name)));
        }
        headings.extend(TRAILING_HEADINGS.map(str::to_owned));

        let mut csv = grades::writer();
        csv.write_record(headings)?;
        for (row, statement) in totals.rows.iter().zip(&totals.statements) {
            let cells = grade_cells(row, statement, categories);
            csv.write_record(cells.iter().map(|cell| escape_cell(cell)))?;
        }
        csv.into_inner().map_err(csv::IntoInnerError::into_error)
    }

    /// Returns the HTML page for the course staff.
    fn render_page(&self, totals: &Totals<'_>) -> String {
        let mut students = Vec::new();
        for (row, statement) in totals.rows.iter().zip(&totals.statements) {
            let student = class::Student {
                id: row.student.id.to_string(),
                name: row.student.name_or_id().to_owned(),
                report: row.student.statement_path(),
                note: row.reason.clone(),
                ..class::Student::default()
            };
            students.push((student, statement));
        }

        let page = TermPage {
            rules: &self.rules,
            assignments: self.parts(),
            students,
            attention: page::list_attention(&totals.attention),
        };
        page.render()
    }
}

/// Returns the heading of an assignment's column, which must differ from the fixed headings.
fn assignment_heading(name: &str) -> String {
    if LEADING_HEADINGS.contains(&name) || TRAILING_HEADINGS.contains(&name) {
        format!("{name} (assignment)")
    } else {
        escape_cell(name)
    }
}

/// Returns a student's cells of `grades.csv`, not yet escaped. They are, in order: the cells under
/// [`LEADING_HEADINGS`], the mark of each assignment, the mean of each category, and the cells
/// under [`TRAILING_HEADINGS`].
fn grade_cells(row: &Row<'_>, statement: &Statement, categories: &[Category]) -> Vec<String> {
    let mut cells = vec![
        row.student.id.to_string(),
        row.student.name.clone(),
        row.student.email.clone(),
        row.student.section.clone(),
        row.status.to_string(),
        mark_cell(row.mark),
        row.letter.clone().unwrap_or_default(),
        row.passed
            .map(|passed| passed.to_string())
            .unwrap_or_default(),
    ];

    let mut dropped = Vec::new();
    let mut excused = Vec::new();
    for entry in &statement.entries {
        cells.push(mark_cell(entry.work.mark()));
        if entry.is_dropped {
            dropped.push(entry.assignment.as_str());
        }
        if matches!(entry.work, Work::Excused(_)) {
            excused.push(entry.assignment.as_str());
        }
    }

    for category in categories {
        cells.push(mark_cell(statement.means.get(&category.name).copied()));
    }

    cells.push(dropped.join("|"));
    cells.push(excused.join("|"));
    cells.push(statement.free_days().to_string());
    cells.extend(grades::attention_cells(row));
    cells
}

fn mark_cell(mark: Option<Points>) -> String {
    match mark {
        Some(mark) => format!("{:.2}", mark.number()),
        None => String::new(),
    }
}

impl Student {
    /// Returns the path of the student's statement, relative to the directory of a term.
    pub fn statement_path(&self) -> String {
        format!("statements/{}.html", self.id)
    }
}

/// Creates the output directory `dir` of a term, readable by this user alone. Fails if `dir` is a
/// class directory or lies in one, because the outputs could overwrite files of the class.
fn create_output_dir(dir: &Path) -> Result<(), OutputDirError> {
    let absolute = path::absolute(dir)?;
    let (existing_part, new_part) =
        split_at_existing(&absolute).ok_or(OutputDirError::Unreadable)?;

    // `new/../class` would lead into a class without being seen by the check below.
    if new_part
        .components()
        .any(|part| part == Component::ParentDir)
    {
        return Err(OutputDirError::ParentOfMissingFolder);
    }
    for folder in existing_part.ancestors() {
        if folder.join(STATE_FILE).exists() {
            return Err(OutputDirError::InClass {
                class: folder.to_owned(),
            });
        }
    }

    DirBuilder::new().recursive(true).mode(0o700).create(dir)?;
    Ok(())
}

/// Splits `path` into its longest ancestor that exists, in canonical form, and the rest.
fn split_at_existing(path: &Path) -> Option<(PathBuf, &Path)> {
    for ancestor in path.ancestors() {
        if let Ok(canonical) = ancestor.canonicalize()
            && let Ok(rest) = path.strip_prefix(ancestor)
        {
            return Some((canonical, rest));
        }
    }
    None
}
