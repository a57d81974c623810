//! Writes everything that is derived from stored results.

use std::collections::BTreeSet;
use std::io;
use std::path::PathBuf;

use fs_err as fs;

use super::{Class, CohortError, Entry, Row, Student, grades, page};
use crate::course::catalog::Catalog;
use crate::report::class::ClassPage;

/// Scores the class with the rubrics of `catalog`, writes all outputs, and returns the grades.
pub fn write_outputs<'a>(class: &'a Class, catalog: &Catalog) -> Result<Vec<Row<'a>>, CohortError> {
    let adjustments = class.adjustments()?;
    let mut rows = Vec::new();
    let mut overview = ClassPage::default();
    class.stream(
        |student| {
            write_student(
                class,
                catalog,
                class.entry(student, catalog).adjust(&adjustments, &catalog.rules),
            )
        },
        |entry| {
            let entry = entry?;
            page::add(&mut overview, &entry);
            rows.push(entry.row);
            io::Result::Ok(())
        },
    )?;
    remove_stale(class, &rows)?;
    class.write("grades.csv", &grades::render(&rows, &class.exercises())?)?;
    page::write(class, &overview)?;
    Ok(rows)
}

impl Student {
    /// Returns the path of the instructor's scorecard, relative to the class directory.
    pub fn scorecard_path(&self) -> String {
        format!("scorecards/{}.json", self.id)
    }

    /// Returns the path of the student's report, relative to the class directory.
    pub fn report_path(&self) -> String {
        format!("reports/{}.html", self.id)
    }
}

fn write_student<'a>(class: &Class, catalog: &Catalog, entry: Entry<'a>) -> io::Result<Entry<'a>> {
    if let Some(card) = &entry.card {
        let student = entry.row.student;
        class.write(student.scorecard_path(), &serde_json::to_vec(card)?)?;
        let html = class.render_report(card, &[student], &catalog.rules);
        class.write(student.report_path(), html.as_bytes())?;
    }
    Ok(entry)
}

/// Removes the files of students who no longer have a mark, and those left by a killed run.
fn remove_stale(class: &Class, rows: &[Row<'_>]) -> io::Result<()> {
    let marked = rows.iter().filter(|row| row.mark.is_some());
    let current = marked.flat_map(|row| [row.student.scorecard_path(), row.student.report_path()]);
    let current: BTreeSet<PathBuf> = current.map(|path| class.dir.join(path)).collect();
    for (folder, extension) in [("scorecards", ".json"), ("reports", ".html")] {
        for file in fs::read_dir(class.dir.join(folder)).into_iter().flatten().flatten() {
            let name = file.file_name().to_string_lossy().into_owned();
            if (name.ends_with(extension) || name.starts_with(".tmp")) && !current.contains(&file.path()) {
                fs::remove_file(file.path())?;
            }
        }
    }
    Ok(())
}
