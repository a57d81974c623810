//! Moodle's offline grading worksheet, in English or French.

use std::io;

use super::sheet::{self, Filled, Sheet, Tally, same};
use crate::cohort::matching::{fold, names_participant};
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
            let found = self.find(line, rows);
            let doubt = found.iter().find_map(|row| self.check_owner(line, row.student).err());
            if let Some(mark) = tally.mark(name, &found, locked.or(doubt.as_deref())) {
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
    ///
    /// Fails if a participant might get the report of another group.
    pub(super) fn participants<'a>(&'a self, rows: &'a [Row<'a>]) -> Result<Vec<(&'a str, &'a Row<'a>)>, String> {
        let mut pairs = Vec::new();
        for line in &self.sheet.lines {
            if let [row] = self.find(line, rows)[..] {
                self.check_owner(line, row.student)?;
                pairs.push((self.number(line), row));
            }
        }
        Ok(pairs)
    }

    /// Requires a numbered Moodle upload to be from the group of `line`, or from a listed person.
    ///
    /// The identity of `student` is no proof, since they may have got the upload by its number.
    fn check_owner(&self, line: &[String], student: &Student) -> Result<(), String> {
        let upload = student.upload.as_ref().map_or("", |upload| upload.name.as_str());
        let stem = upload.strip_suffix("_assignsubmission_file").unwrap_or_default();
        let Some((owner, number)) = stem.rsplit_once('_') else {
            return Ok(());
        };
        let is_author = |other: &[String]| {
            self.number(other) == number && names_participant(owner, &fold(self.sheet.cell(other, NAME)))
        };
        if self.is_member(line, owner)
            || same(&student.team, owner)
            || (self.sheet.lines.iter().any(|other| is_author(other)) && !self.is_group(owner))
        {
            return Ok(());
        }
        Err(format!(
            "cannot tell whether `{upload}` belongs to participant {}: it may be a group's upload, and the \
             worksheet gives them another name and group; download this assignment's submissions and \
             whole worksheet again, and run `cohort` with the worksheet as `--roster`",
            self.number(line)
        ))
    }

    /// Returns whether `name`, as written in a download, is that of the group of `line`.
    fn is_member(&self, line: &[String], name: &str) -> bool {
        let group = self.sheet.cell(line, GROUP);
        // File names lack some punctuation, so ignore it unless it tells two groups apart.
        let is_alike = |other: &str| !other.is_empty() && fold(other) == fold(name);
        let mut groups = self.sheet.lines.iter().map(|other| self.sheet.cell(other, GROUP));
        same(&group.replace('_', " "), name)
            || (!name.is_empty() && is_alike(group) && groups.all(|other| other == group || !is_alike(other)))
    }

    fn is_group(&self, name: &str) -> bool {
        self.sheet.lines.iter().any(|line| self.is_member(line, name))
    }

    fn number<'a>(&self, line: &'a [String]) -> &'a str {
        self.sheet
            .cell(line, IDENTIFIER)
            .trim_start_matches(|c: char| !c.is_ascii_digit())
    }

    fn find<'a>(&self, line: &[String], rows: &'a [Row<'a>]) -> Vec<&'a Row<'a>> {
        let [email, login, id_number] = [EMAIL, LOGIN, ID_NUMBER].map(|titles| self.sheet.cell(line, titles));
        let number = self.number(line);
        sheet::find(
            rows,
            &[
                &|student| same(email, &student.email),
                // A team's folder has the group's number, which may also be a participant's.
                &|student| same(number, &student.lms_id) && !self.is_group(&student.name),
                &|student| self.is_member(line, &student.name),
                &|student| {
                    student.lms_id.is_empty()
                        && [email, login, id_number].iter().any(|id| same(id, student.id.as_str()))
                },
            ],
        )
    }
}
