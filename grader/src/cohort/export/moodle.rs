//! Moodle's offline grading worksheet, in English or French.

use std::io;

use super::sheet::{self, Filled, Sheet, Tally, same};
use crate::cohort::{Row, Student};
use crate::model::points::Points;

const IDENTIFIER: &[&str] = &["Identifier", "Identifiant"];
const NAME: &[&str] = &["Full name", "Nom complet"];
const EMAIL: &[&str] = &["Email address", "Adresse de courriel"];
const LOGIN: &[&str] = &["Username", "Nom d'utilisateur", "Nom d’utilisateur"];
const ID_NUMBER: &[&str] = &["ID number", "Numéro d'identification", "Numéro d’identification"];
const GROUP: &[&str] = &["Group", "Groupe"];
const GRADE: &[&str] = &["Grade", "Note"];
const MAXIMUM: &[&str] = &["Maximum grade", "Note maximale"];
const EDITABLE: &[&str] = &["Grade can be changed", "La note peut être modifiée"];
const MODIFIED: &[&str] = &["Last modified (grade)", "Dernière modification (note)"];
const COMMENTS: &[&str] = &["Feedback comments", "Feedback par commentaires"];

/// A validated grading worksheet.
#[derive(Debug)]
pub struct Worksheet {
    sheet: Sheet,
    grade: usize,
    maximum: f64,
}

impl Worksheet {
    /// Reads a downloaded worksheet. The error gives the problem and its remedy.
    pub fn parse(bytes: &[u8]) -> Result<Self, String> {
        let sheet = Sheet::parse(bytes)?;
        let require = |titles: &[&str]| {
            let remedy = "use \"Download grading worksheet\" with Moodle in English or French";
            sheet
                .column(titles)
                .ok_or_else(|| format!("it has no column `{}`; {remedy}", titles.join("` or `")))
        };
        require(IDENTIFIER)?;
        require(MODIFIED)?;
        let grade = require(GRADE)?;
        let first = sheet
            .lines
            .first()
            .ok_or("it lists nobody; clear the filters in Moodle and download it again")?;
        let maximum = sheet::number(sheet.cell(first, MAXIMUM)).filter(|maximum| *maximum > 0.0);
        let maximum = maximum.ok_or("it has no maximum grade; set the assignment's grade type to \"Point\"")?;
        Ok(Self { sheet, grade, maximum })
    }

    /// Enters the marks, scaled to the maximum grade. Other cells keep their values.
    pub fn fill(&self, rows: &[Row<'_>]) -> io::Result<Filled> {
        let (mut filled, mut tally) = (self.sheet.clone(), Tally::default());
        for line in &mut filled.lines {
            let cell = |titles| self.sheet.cell(line, titles);
            let name = cell(if cell(NAME).is_empty() { IDENTIFIER } else { NAME });
            let locked = matches!(cell(EDITABLE), "No" | "Non").then_some("it is locked in Moodle");
            if let Some(mark) = tally.mark(name, &self.find(line, rows), locked) {
                if mark > Points::FULL {
                    tally
                        .warnings
                        .push(format!("{name}: {mark} was lowered to Moodle's maximum grade"));
                }
                // Moodle reads a decimal point in every language, but a comma only in some.
                line[self.grade] = sheet::scale(mark.min(Points::FULL), self.maximum);
            }
        }
        Ok(tally.finish(rows, filled.render(filled.column(COMMENTS))?))
    }

    /// Pairs participant numbers with the students whose marks they get.
    pub(super) fn participants<'a>(&'a self, rows: &'a [Row<'a>]) -> Vec<(&'a str, &'a Row<'a>)> {
        let pairs = self
            .sheet
            .lines
            .iter()
            .filter_map(|line| match self.find(line, rows)[..] {
                [row] => Some((self.number(line), row)),
                _ => None,
            });
        pairs.collect()
    }

    fn number<'a>(&self, line: &'a [String]) -> &'a str {
        self.sheet
            .cell(line, IDENTIFIER)
            .trim_start_matches(|c: char| !c.is_ascii_digit())
    }

    fn find<'a>(&self, line: &[String], rows: &'a [Row<'a>]) -> Vec<&'a Row<'a>> {
        let [email, login, id_number] = [EMAIL, LOGIN, ID_NUMBER].map(|titles| self.sheet.cell(line, titles));
        let number = self.number(line);
        let group_of = |line| self.sheet.cell(line, GROUP).replace('_', " ");
        let group = group_of(line);
        // A team's folder has the group's number, which may also be some participant's number.
        let is_group = |student: &Student| self.sheet.lines.iter().any(|line| same(&group_of(line), &student.name));
        sheet::find(
            rows,
            &[
                &|student| same(email, &student.email),
                &|student| same(number, &student.lms_id) && !is_group(student),
                &|student| same(&group, &student.name),
                &|student| {
                    student.lms_id.is_empty()
                        && [email, login, id_number].iter().any(|id| same(id, student.id.as_str()))
                },
            ],
        )
    }
}
