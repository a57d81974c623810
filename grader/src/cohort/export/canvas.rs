//! The CSV export of a Canvas gradebook.

use std::io;

use super::sheet::{self, Filled, Sheet, Tally, same};
use crate::cohort::Row;

/// A gradebook, reduced to the columns that identify students and one assignment.
///
/// Importing the other assignments would undo any grading done since the download.
#[derive(Debug)]
pub struct Gradebook {
    sheet: Sheet,
    maximum: f64,
    decimal_separator: &'static str,
}

impl Gradebook {
    /// Reads an exported gradebook. `assignment` is a title or ID, needed if there are several.
    /// The error gives the problem and its remedy.
    pub fn parse(bytes: &[u8], assignment: Option<&str>) -> Result<Self, String> {
        let mut sheet = Sheet::parse(bytes)?;
        let section = sheet.column(&["ID"]).and(sheet.column(&["Section"]));
        let section = section.ok_or("it lacks the column `ID` or `Section`; use \"Export\" in the Canvas gradebook")?;
        let column = section + select(&sheet.header[section..], assignment)?;
        let points = sheet.lines.iter().find(|line| same(&line[0], "Points Possible"));
        let points = points.map_or("", |line| &line[column]);
        let maximum = sheet::number(points).filter(|maximum| *maximum > 0.0);
        let maximum = maximum.ok_or("the assignment has no `Points Possible`; set them in Canvas and export again")?;
        let decimal_separator = if points.rfind(',') > points.rfind('.') {
            ","
        } else {
            "."
        };
        for line in sheet.lines.iter_mut().chain([&mut sheet.header]) {
            line.swap(section + 1, column);
            line.truncate(section + 2);
        }
        Ok(Self {
            sheet,
            maximum,
            decimal_separator,
        })
    }

    /// Enters the marks, scaled to the points possible. Excused students stay excused.
    pub fn fill(&self, rows: &[Row<'_>]) -> io::Result<Filled> {
        let (mut filled, mut tally) = (self.sheet.clone(), Tally::default());
        let grade = filled.header.len() - 1;
        for line in &mut filled.lines {
            let [id, sis_id, login] =
                ["ID", "SIS User ID", "SIS Login ID"].map(|title| self.sheet.cell(line, &[title]));
            if id.is_empty() {
                continue;
            }
            let found = sheet::find(
                rows,
                &[
                    &|student| same(login, &student.email),
                    &|student| same(id, &student.lms_id),
                    &|student| {
                        student.lms_id.is_empty() && [sis_id, login].iter().any(|id| same(id, student.id.as_str()))
                    },
                ],
            );
            let excused = same(&line[grade], "EX").then_some("the student is excused");
            if let Some(mark) = tally.mark(&line[0], &found, excused) {
                line[grade] = sheet::scale(mark, self.maximum).replace('.', self.decimal_separator);
            }
        }
        Ok(tally.finish(rows, filled.render(None)?))
    }
}

/// Returns the index of the wanted assignment, whose heading has the form `Title (id)`.
fn select(header: &[String], wanted: Option<&str>) -> Result<usize, String> {
    let (mut all, mut matching) = (Vec::new(), Vec::new());
    for (index, heading) in header.iter().enumerate() {
        if let Some((title, id)) = heading.strip_suffix(')').and_then(|rest| rest.rsplit_once(" ("))
            && id.parse::<u64>().is_ok()
        {
            all.push(heading.as_str());
            if wanted.is_none_or(|wanted| [heading, title, id].iter().any(|name| same(name, wanted))) {
                matching.push(index);
            }
        }
    }
    match matching[..] {
        [index] => Ok(index),
        _ if all.is_empty() => Err("it has no assignment; publish one in Canvas and export again".to_owned()),
        _ => Err(format!("choose one of `{}` with `--canvas-column`", all.join("`, `"))),
    }
}
