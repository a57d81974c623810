//! Writes the directory of a term: `grades.csv`, the page and the statements.

use std::collections::BTreeSet;
use std::fs::DirBuilder;
use std::io;
use std::os::unix::fs::DirBuilderExt;
use std::path::{self, Component, Path};

use super::{Term, Totals};
use crate::class::MANIFEST;
use crate::ledger::{Writer, describe_copy};
use crate::outputs::{GRADES, PAGE};
use crate::{Attention, CohortError, Concern, Row, Student, entry, grades, page, safe_cell};
use moulinette_model::locale;
use moulinette_model::points::Points;
use moulinette_model::term::{Statement, TermEntry, Work};
use moulinette_report::class::term::{TermAssignment, TermPage};
use moulinette_report::{class, statement};

impl Term {
    /// Replaces the outputs in `dir`. Adds the files of the instructor's that were in the way to the
    /// attention of `totals`.
    ///
    /// # Errors
    ///
    /// Fails without writing if `dir` is a class directory or lies in one.
    pub fn publish(&self, totals: &mut Totals<'_>, dir: &Path) -> Result<(), CohortError> {
        create(dir)?;
        let mut planned = BTreeSet::from([GRADES, PAGE].map(str::to_owned));
        planned.extend(totals.rows.iter().map(|row| row.student.statement_path()));
        let writer = Writer::begin(dir, planned, |_, _| false)?.without_sync();
        for (file, copy) in &writer.kept {
            let note = Attention::new(Concern::Kept, describe_copy(file, copy));
            totals.attention.insert(note, Vec::new());
        }
        let lines = Vec::from_iter(totals.rows.iter().zip(&totals.statements));
        let write = |(row, marks): &(&Row<'_>, &Statement)| {
            let html = locale::with(self.language, || {
                statement::render(&row.student.label(), marks, &self.rules)
            });
            writer.write(&row.student.statement_path(), html.as_bytes())
        };
        entry::stream(&lines, write, |written| written)?;
        writer.write(GRADES, &self.render_grades(totals)?)?;
        writer.write(PAGE, self.render_page(totals).as_bytes())?;
        Ok(writer.finish()?)
    }

    fn render_grades(&self, totals: &Totals<'_>) -> io::Result<Vec<u8>> {
        let mut csv = grades::writer();
        let first = Vec::from_iter("id name email section status mark letter passed".split(' '));
        let last = Vec::from_iter("dropped excused free_late_days_used attention notes".split(' '));
        let names = self
            .assignments
            .iter()
            .map(|graded| match graded.name.as_str() {
                name if first.contains(&name) || last.contains(&name) => {
                    format!("{name} (assignment)")
                }
                name => safe_cell(name),
            });
        let names = Vec::from_iter(names);
        csv.write_record(
            [
                &first[..],
                &Vec::from_iter(names.iter().map(String::as_str)),
                &last,
            ]
            .concat(),
        )?;
        let number = |mark: Option<Points>| {
            mark.map(|mark| format!("{:.2}", mark.number()))
                .unwrap_or_default()
        };
        for (row, statement) in totals.rows.iter().zip(&totals.statements) {
            let list = |select: fn(&TermEntry) -> bool| {
                let entries = statement.entries.iter().filter(|entry| select(entry));
                Vec::from_iter(entries.map(|entry| entry.assignment.as_str())).join("|")
            };
            let mut cells = vec![
                row.student.id.to_string(),
                row.student.name.clone(),
                row.student.email.clone(),
                row.student.section.clone(),
                row.status.to_string(),
                number(row.mark),
                row.letter.clone().unwrap_or_default(),
                row.passed
                    .map(|passed| passed.to_string())
                    .unwrap_or_default(),
            ];
            cells.extend(
                statement
                    .entries
                    .iter()
                    .map(|entry| number(entry.work.mark())),
            );
            cells.extend([
                list(|entry| entry.is_dropped),
                list(|entry| matches!(entry.work, Work::Excused(_))),
                statement.free_days().to_string(),
            ]);
            cells.extend(grades::attention_cells(row));
            csv.write_record(cells.iter().map(|cell| safe_cell(cell)))?;
        }
        csv.into_inner().map_err(csv::IntoInnerError::into_error)
    }

    fn render_page(&self, totals: &Totals<'_>) -> String {
        let assignments = self.assignments.iter().map(|graded| TermAssignment {
            name: graded.name.clone(),
            due: graded.due(),
            class: graded.class.dir.display().to_string(),
            state: graded.class.manifest.revision.number,
        });
        let students = totals.rows.iter().map(|row| class::Student {
            id: row.student.id.to_string(),
            name: page::display_name(row.student),
            report: row.student.statement_path(),
            note: row.reason.clone(),
            ..class::Student::default()
        });
        let page = TermPage {
            rules: &self.rules,
            assignments: assignments.collect(),
            students: students.zip(&totals.statements).collect(),
            attention: page::list_attention(&totals.attention),
        };
        page.render()
    }
}

impl Student {
    /// Returns the path of the student's statement, relative to the directory of a term.
    pub fn statement_path(&self) -> String {
        format!("statements/{}.html", self.id)
    }
}

/// Creates `dir` for this user alone, unless that would change a class.
fn create(dir: &Path) -> Result<(), CohortError> {
    let unusable = |reason: String| {
        CohortError::Input(format!(
            "cannot use `{}`: {reason}; give another `--output`",
            dir.display()
        ))
    };
    let absolute = path::absolute(dir).map_err(|error| unusable(error.to_string()))?;
    let (existing, new) = absolute
        .ancestors()
        .find_map(|folder| {
            Some((
                folder.canonicalize().ok()?,
                absolute.strip_prefix(folder).ok()?,
            ))
        })
        .ok_or_else(|| unusable("none of its folders can be read".to_owned()))?;
    if new.components().any(|part| part == Component::ParentDir) {
        return Err(unusable(
            "`..` follows a folder that does not exist".to_owned(),
        ));
    }
    if let Some(class) = existing
        .ancestors()
        .find(|folder| folder.join(MANIFEST).exists())
    {
        return Err(unusable(format!(
            "it would change the class in `{}`",
            class.display()
        )));
    }
    let created = DirBuilder::new().recursive(true).mode(0o700).create(dir);
    created.map_err(|error| unusable(error.to_string()))
}
