//! Reads marks that were given outside moulinette, such as those of an exam, from CSV files.

use std::path::{Path, PathBuf};

use jiff::tz::TimeZone;

use super::error::ExternalError;
use super::people::Person;
use crate::roster::{self, Line, RosterError};
use crate::sheet::{self, Sheet, is_one_of};
use crate::{Attention, Concern, Student, matching};
use moulinette_model::points::Points;
use moulinette_model::rules::CourseRules;
use moulinette_model::scale::Scale;
use moulinette_model::term::{External, TermEntry, Work};
use moulinette_report::class::term::TermAssignment;

/// The marks of all students for one `[[term.external]]`.
pub(super) struct ExternalMarks {
    pub part: TermAssignment,
    /// An element for each person of the term.
    work: Vec<Result<Work, NoMark>>,
}

/// The reason why a file gives a student no mark. It follows the name of the file.
#[derive(Debug, Clone, thiserror::Error)]
enum NoMark {
    #[error("has no row for this student; add one, with a mark, `absent` or `excused`")]
    NoRow,
    #[error("has no row that is certainly this student's; leave one, with their `id`")]
    DoubtfulRow,
    #[error("has more cells than headings in line {line}; put quotes around a decimal comma")]
    ExtraCells { line: u64 },
    #[error("has an empty cell for this student; write a mark, `absent` or `excused`")]
    Empty,
    #[error(
        "has `{text}` in line {line}; write a number from 0 to {out_of} with at most two decimals, `absent` or `excused`"
    )]
    Invalid {
        text: String,
        line: u64,
        out_of: Scale,
    },
}

/// A CSV file whose rows are matched with the people of the term.
struct MarkFile<'a> {
    path: &'a Path,
    sheet: Sheet,
    /// For each person, the index of their line in the sheet.
    positions: Vec<Result<usize, NoMark>>,
}

/// Returns whether `path` is meant as a file of marks, and not as a class directory.
pub(super) fn is_file(path: &Path) -> bool {
    let has_extension = path.extension().is_some_and(|extension| extension == "csv");
    path.is_file() || (has_extension && !path.is_dir())
}

/// Returns the external marks of `rules` that the files at `paths` have. Adds the rows that are
/// nobody's to `notes`.
///
/// Fails if a file has none of these marks, or if two files or columns have the same.
pub(super) fn read(
    paths: &[&PathBuf],
    rules: &CourseRules,
    people: &[Person],
    notes: &mut Vec<Attention>,
) -> Result<Vec<ExternalMarks>, ExternalError> {
    let declared = &rules.term.external;

    let mut files = Vec::new();
    for path in paths {
        let file = MarkFile::open(path, people, notes)?;
        if declared
            .iter()
            .all(|it| file.column(it, declared).is_none())
        {
            return Err(lacks_marks(path, declared));
        }
        files.push(file);
    }

    let mut all_marks = Vec::new();
    for external in declared {
        let mut columns = files
            .iter()
            .filter_map(|file| Some((file, file.column(external, declared)?)));
        let Some((file, column)) = columns.next() else {
            continue;
        };
        if let Some((other, _)) = columns.next() {
            return Err(ExternalError::InTwoFiles {
                first: file.path.to_owned(),
                second: other.path.to_owned(),
                name: external.name.clone(),
            });
        }
        file.require_unique_heading(column)?;
        all_marks.push(file.marks(external, column, rules.scale));
    }
    Ok(all_marks)
}

fn lacks_marks(path: &Path, declared: &[External]) -> ExternalError {
    let path = path.to_owned();
    if declared.is_empty() {
        return ExternalError::NoneDeclared { path };
    }
    let declared = declared
        .iter()
        .map(|external| external.name.clone())
        .collect();
    ExternalError::NoDeclaredColumn { path, declared }
}

impl<'a> MarkFile<'a> {
    fn open(
        path: &'a Path,
        people: &[Person],
        notes: &mut Vec<Attention>,
    ) -> Result<Self, ExternalError> {
        let bytes = fs_err::read(path).map_err(ExternalError::Unreadable)?;
        let invalid = |source: RosterError| ExternalError::Invalid {
            path: path.to_owned(),
            source,
        };
        let sheet = Sheet::parse_leniently(&bytes).map_err(|error| invalid(error.into()))?;

        let mut sheet_indices = Vec::new();
        let mut lines = Vec::new();
        for (index, line) in roster::parse_each_line(&sheet, &TimeZone::UTC).map_err(invalid)? {
            match line {
                Ok(line) => {
                    sheet_indices.push(index);
                    lines.push(line);
                }
                Err(error) => {
                    let text = format!("a row of `{}` is left out: {error}", path.display());
                    notes.push(Attention::new(Concern::Unmatched, text));
                }
            }
        }

        let owners = match_people(people, &lines);
        for (index, line) in lines.iter().enumerate() {
            if !owners.iter().flatten().any(|&owned| owned == index) {
                let text = format!(
                    "the row of {} in `{}` is left out, because it fits no student of the classes with certainty",
                    line.student.label(),
                    path.display()
                );
                notes.push(Attention::new(Concern::Unmatched, text));
            }
        }

        let positions = owners
            .into_iter()
            .map(|line| Ok(sheet_indices[line?]))
            .collect();
        Ok(Self {
            path,
            sheet,
            positions,
        })
    }

    /// Returns the column of `external`, which is one of the `declared` marks. It may be headed
    /// `mark` if there are no others, or if the file is named after it.
    fn column(&self, external: &External, declared: &[External]) -> Option<usize> {
        let is_named_after_it = self.path.file_stem() == Some(external.name.as_ref());
        let is_unambiguous = declared.len() == 1 || is_named_after_it;
        let general_column = self.sheet.column(&["mark"]).filter(|_| is_unambiguous);
        self.sheet.column(&[&external.name]).or(general_column)
    }

    fn require_unique_heading(&self, column: usize) -> Result<(), ExternalError> {
        let heading = self.sheet.header[column].trim();
        let later = &self.sheet.header[column + 1..];
        if later.iter().any(|other| is_one_of(other, &[heading])) {
            return Err(ExternalError::RepeatedColumn {
                path: self.path.to_owned(),
                heading: heading.to_owned(),
            });
        }
        Ok(())
    }

    fn marks(&self, external: &External, column: usize, scale: Scale) -> ExternalMarks {
        let parse = |position| self.parse_cell(position, column, external.out_of, scale);
        ExternalMarks {
            part: TermAssignment {
                name: external.name.clone(),
                due: None,
                category: external.category.clone().unwrap_or_default(),
                weight: external.weight,
                source: self.path.display().to_string(),
                state: None,
            },
            work: self
                .positions
                .iter()
                .map(|position| parse(position.clone()?))
                .collect(),
        }
    }

    /// Converts a cell with a mark out of `out_of` to the course's `scale`.
    fn parse_cell(
        &self,
        position: usize,
        column: usize,
        out_of: Scale,
        scale: Scale,
    ) -> Result<Work, NoMark> {
        let line = self.sheet.line_numbers[position];
        if self.sheet.cut_lines.contains(&position) {
            return Err(NoMark::ExtraCells { line });
        }

        let text = self.sheet.lines[position][column].trim();
        if text.is_empty() {
            return Err(NoMark::Empty);
        }
        if is_one_of(text, &["absent"]) {
            return Ok(Work::Missing);
        }
        if is_one_of(text, &["excused", "EX"]) {
            return Ok(Work::Excused(String::new()));
        }

        // `sheet::number` skips the separators of thousands, and so would read `1 5` as 15.
        let is_one_number = text.matches(|c: char| !c.is_ascii_digit()).count() <= 1
            && !text.contains(char::is_whitespace);
        let points = sheet::number(text).and_then(|number| Points::new(number).ok());
        match points {
            Some(given) if is_one_number && given <= out_of.maximum() => Ok(Work::External {
                given,
                out_of,
                mark: scale.mark(&out_of.percent(given)),
            }),
            _ => Err(NoMark::Invalid {
                text: text.to_owned(),
                line,
                out_of,
            }),
        }
    }
}

/// Returns, for each of `people`, the index of the one of `lines` that is theirs and nobody else's.
fn match_people(people: &[Person], lines: &[Line]) -> Vec<Result<usize, NoMark>> {
    // A row may give the `id` that the term's grades.csv shows.
    let mut students = Vec::new();
    for person in people {
        let mut student = person.student.clone();
        student.identifiers.push(student.id.to_string());
        student.on_roster = true;
        students.push(student);
    }

    let students: Vec<&Student> = students.iter().collect();
    let matches = matching::find_lines(&students, lines);
    let mut claims = vec![0; lines.len()];
    for &line in matches.iter().flatten().flatten() {
        claims[line] += 1;
    }

    let mut owners = Vec::new();
    for matched in &matches {
        owners.push(match matched.as_deref() {
            Ok(&[line]) if claims[line] == 1 => Ok(line),
            Err(failure) if failure.possible_lines.is_empty() => Err(NoMark::NoRow),
            _ => Err(NoMark::DoubtfulRow),
        });
    }
    owners
}

impl ExternalMarks {
    /// Returns the entry of the person with this index, and adds a remark to `attention` if their
    /// mark is missing or pending.
    pub fn entry(&self, person: usize, attention: &mut Vec<Attention>) -> TermEntry {
        let TermAssignment { name, source, .. } = &self.part;
        let work = match &self.work[person] {
            Ok(work) => work.clone(),
            Err(reason) => {
                let text = format!("{name}: `{source}` {reason}");
                attention.push(Attention::new(Concern::Pending, text));
                Work::Pending
            }
        };
        if work == Work::Missing {
            let text = format!("{name}: absent, which counts as 0");
            attention.push(Attention::new(Concern::Absent, text));
        }

        TermEntry {
            assignment: name.clone(),
            category: self.part.category.clone(),
            weight: self.part.weight,
            due: None,
            work,
            is_dropped: false,
        }
    }
}
