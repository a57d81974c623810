//! The CSV export of a Canvas gradebook.

use std::io;

use super::recipients::{self, Table};
use super::{Filled, Withheld};
use crate::Row;
use crate::roster::canvas_assignment;
use crate::sheet::{self, Sheet, is_one_of};

/// A gradebook, reduced to the columns that identify students and one assignment.
///
/// Importing the other assignments would undo any grading done since the download.
#[derive(Debug)]
pub struct Gradebook {
    table: Table,
    maximum: f64,
    decimal_separator: &'static str,
}

impl Gradebook {
    /// Reads an exported gradebook. `assignment` is a title or ID, needed if there are several.
    /// The error gives the problem and its remedy.
    pub fn parse(bytes: &[u8], assignment: Option<&str>) -> Result<Self, String> {
        let mut sheet = Sheet::parse(bytes)?;
        let starts_right =
            sheet.column(&["Student"]) == Some(0) && sheet.column(&["ID"]) == Some(1);
        let section = sheet.column(&["Section"]).filter(|_| starts_right);
        let section = section
            .ok_or("it lacks the column `Student`, `ID` or `Section`; use \"Export\" in the Canvas gradebook")?;
        let column = section + select(&sheet.header[section..], assignment)?;
        let points = sheet
            .lines
            .iter()
            .find(|line| is_one_of(&line[0], &["Points Possible"]));
        let points = points.map_or("", |line| &line[column]);
        let maximum = sheet::number(points).filter(|maximum| *maximum > 0.0);
        let maximum = maximum.ok_or(
            "the assignment has no `Points Possible`; set them in Canvas and export again",
        )?;
        let decimal_separator = if points.rfind(',') > points.rfind('.') {
            ","
        } else {
            "."
        };
        sheet.select(&Vec::from_iter((0..=section).chain([column])));
        Ok(Self {
            table: Table::new(sheet)?,
            maximum,
            decimal_separator,
        })
    }

    /// Enters the marks, scaled to the points possible. Excused students stay excused.
    pub fn fill(&self, rows: &[Row<'_>], allowed: &[Withheld]) -> io::Result<Filled> {
        let (mut filled, mut recipients) = (
            self.table.sheet.clone(),
            self.table.recipients(rows, allowed),
        );
        let grade = filled.header.len() - 1;
        for (recipient, position) in recipients.rows.iter_mut().zip(&self.table.positions) {
            let cell = &mut filled.lines[*position][grade];
            if is_one_of(cell, &["EX"]) {
                *recipient = Err("the student is excused".to_owned());
            } else if let Ok(
                row @ Row {
                    mark: Some(mark), ..
                },
            ) = &*recipient
            {
                *cell = recipients::scale(row, *mark, self.maximum)
                    .replace('.', self.decimal_separator);
            }
        }
        recipients.finish(&self.table, filled, Vec::new())
    }
}

/// Returns the index of the wanted assignment, whose heading has the form `Title (id)`.
fn select(header: &[String], wanted: Option<&str>) -> Result<usize, String> {
    let (mut all, mut matching) = (Vec::new(), Vec::new());
    for (index, heading) in header.iter().enumerate() {
        if let Some((title, id)) = canvas_assignment(heading) {
            all.push(heading.as_str());
            if wanted.is_none_or(|wanted| is_one_of(wanted, &[heading, title, id])) {
                matching.push(index);
            }
        }
    }
    match matching[..] {
        [index] => Ok(index),
        _ if all.is_empty() => {
            Err("it has no assignment; publish one in Canvas and export again".to_owned())
        }
        _ => Err(format!(
            "choose one of `{}` with `--canvas-column`",
            all.join("`, `")
        )),
    }
}
