//! Reads marks that were given outside moulinette, such as those of an exam, from CSV files.

use std::path::{Path, PathBuf};

use jiff::tz::TimeZone;

use super::error::ExternalError;
use super::people::Person;
use crate::disk::sheet::{self, Sheet, is_one_of};
use crate::uploads::matching;
use crate::uploads::roster::{self, Line, RosterError};
use crate::{Attention, Concern, Student};
use moulinette_model::points::Points;
use moulinette_model::rules::CourseRules;
use moulinette_model::scale::Scale;
use moulinette_model::term::{External, TermEntry, Work};
use moulinette_report::class::term::TermAssignment;

/// The marks of all students for one `[[term.external]]`.
pub(super) struct ExternalMarks {
    pub(super) part: TermAssignment,
    /// For each person of the term, the mark or the reason why the file gives no mark.
    work: Vec<Result<Work, NoMark>>,
}

/// The reason why a file gives a student no mark. Each message continues a sentence that starts
/// with the name of the file.
#[derive(Debug, Clone, thiserror::Error)]
enum NoMark {
    #[error("has no row for this student; add one, with a mark, `absent` or `excused`")]
    NoRow,
    #[error(
        "has no row for this student, but the row of {label} fits nobody; give each row the `id` or the `email` that the class's grades.csv has"
    )]
    UnmatchedRow { label: String },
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
    /// For each person of the term, the index of their line in `sheet`, or the reason why they have
    /// no line.
    positions: Vec<Result<usize, NoMark>>,
}

/// Returns whether `path` is meant as a file of marks, and not as a class directory.
pub(super) fn is_file(path: &Path) -> bool {
    let has_extension = path.extension().is_some_and(|extension| extension == "csv");
    path.is_file() || (has_extension && !path.is_dir())
}

/// Reads the external marks, such as those of an exam, from the CSV files at `paths`. Each
/// `[[term.external]]` in `rules` declares one column of marks. The result has an element for each
/// declared column that some file has. Adds a remark to `notes` for each row that belongs to none
/// of `people`, the students of the term.
///
/// Fails if a file has none of the declared marks, or if the same marks are in two files or
/// columns.
pub(super) fn read(
    paths: &[&PathBuf],
    rules: &CourseRules,
    people: &[Person],
    notes: &mut Vec<Attention>,
) -> Result<Vec<ExternalMarks>, ExternalError> {
    let declared = &rules.term.external;

    // Every file must contribute some marks. Otherwise a misspelt heading would go unnoticed.
    let mut files = Vec::new();
    for path in paths {
        let file = MarkFile::open(path, people, notes)?;
        let has_marks = declared
            .iter()
            .any(|external| file.column(external, declared).is_some());
        if !has_marks {
            return Err(lacks_marks(path, declared));
        }
        files.push(file);
    }

    let mut all_marks = Vec::new();
    for external in declared {
        if let Some((file, column)) = find_column(&files, external, declared)? {
            file.require_unique_heading(column)?;
            all_marks.push(file.marks(external, column, rules.scale));
        }
    }
    Ok(all_marks)
}

/// Returns the file and the index of the column that hold the marks for `external`, or `None` if no
/// file has these marks. Fails if two files have them. `declared` lists all external marks of the
/// term.
fn find_column<'a>(
    files: &'a [MarkFile<'a>],
    external: &External,
    declared: &[External],
) -> Result<Option<(&'a MarkFile<'a>, usize)>, ExternalError> {
    let mut found: Option<(&MarkFile<'_>, usize)> = None;
    for file in files {
        let Some(column) = file.column(external, declared) else {
            continue;
        };
        if let Some((first, _)) = found {
            return Err(ExternalError::InTwoFiles {
                first: first.path.to_owned(),
                second: file.path.to_owned(),
                name: external.name.clone(),
            });
        }
        found = Some((file, column));
    }
    Ok(found)
}

/// Returns the error for a file that has none of the `declared` marks.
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
    /// Reads the CSV file of external marks at `path`, and finds the row of each of `people`, the
    /// students of the term. Adds a remark to `notes` for each row that is invalid or belongs to
    /// nobody.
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

        // The rows identify students in the same way as the lines of a roster, so the roster's
        // parser reads them.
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

        // For each person, find the index of their row in `lines`, or the reason why they have no
        // row. Then report the rows that nobody got.
        let line_by_person = match_people(people, &lines);
        let mut first_unmatched = None;
        for (index, line) in lines.iter().enumerate() {
            let has_owner = line_by_person.iter().flatten().any(|&owned| owned == index);
            if !has_owner {
                first_unmatched.get_or_insert_with(|| line.student.label());
                let text = format!(
                    "the row of {} in `{}` is left out, because it fits no student of the classes with certainty",
                    line.student.label(),
                    path.display()
                );
                notes.push(Attention::new(Concern::Unmatched, text));
            }
        }

        // Convert the indices in `lines` into positions among all rows of the file.
        let mut positions = Vec::new();
        for line in line_by_person {
            positions.push(match (line, &first_unmatched) {
                (Ok(index), _) => Ok(sheet_indices[index]),
                // The student probably has a row, under another ID.
                (Err(NoMark::NoRow), Some(label)) => Err(NoMark::UnmatchedRow {
                    label: label.clone(),
                }),
                (Err(reason), _) => Err(reason),
            });
        }
        Ok(Self {
            path,
            sheet,
            positions,
        })
    }

    /// Returns the index of the column with the marks for `external`, which is one of the
    /// `declared` marks.
    ///
    /// The column is headed with the name of `external`. The heading `mark` is accepted too, if the
    /// term has no other external marks or if the file is named after `external`.
    fn column(&self, external: &External, declared: &[External]) -> Option<usize> {
        if let Some(column) = self.sheet.column(&[&external.name]) {
            return Some(column);
        }

        let is_file_named_after_marks = self.path.file_stem() == Some(external.name.as_ref());
        if declared.len() == 1 || is_file_named_after_marks {
            return self.sheet.column(&["mark"]);
        }
        None
    }

    /// Fails if a later column has the same heading as `column`.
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

    /// Reads each person's mark for `external` from `column`, and converts it to the course's
    /// `scale`.
    fn marks(&self, external: &External, column: usize, scale: Scale) -> ExternalMarks {
        let mut work = Vec::new();
        for position in &self.positions {
            work.push(match position {
                Ok(position) => self.parse_cell(*position, column, external.out_of, scale),
                Err(reason) => Err(reason.clone()),
            });
        }

        ExternalMarks {
            part: TermAssignment {
                name: external.name.clone(),
                due: None,
                category: external.category.clone().unwrap_or_default(),
                weight: external.weight,
                source: self.path.display().to_string(),
                state_number: None,
            },
            work,
        }
    }

    /// Parses the mark in one cell of the CSV file. `position` is the index of the cell's row. The
    /// cell has `absent`, `excused`, or a number out of `out_of`, which is converted to the
    /// course's `scale`.
    fn parse_cell(
        &self,
        position: usize,
        column: usize,
        out_of: Scale,
        scale: Scale,
    ) -> Result<Work, NoMark> {
        let line = self.sheet.line_numbers[position];

        if self.sheet.lines_with_extra_cells.contains(&position) {
            return Err(NoMark::ExtraCells { line });
        }

        let text = self.sheet.lines[position][column].trim();
        if text.is_empty() {
            return Err(NoMark::Empty);
        }
        if is_one_of(text, &["absent"]) {
            return Ok(Work::Missing);
        }
        // `EX` is Canvas's word for excused.
        if is_one_of(text, &["excused", "EX"]) {
            return Ok(Work::Excused(String::new()));
        }

        // Allow one decimal separator and no spaces. `sheet::number` skips the separators of
        // thousands, and so would read `1 5` as 15.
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

/// Matches the students of a term, `people`, with the `lines` of a CSV file of marks. Returns for
/// each person the index of their line, or the reason why they have none. A person gets a line only
/// if they match no other line, and nobody else matches that line.
fn match_people(people: &[Person], lines: &[Line]) -> Vec<Result<usize, NoMark>> {
    // A row may give the `id` that the term's `grades.csv` shows. So add that ID to each student's
    // identifiers, and let the matching treat the identity as coming from a roster.
    let mut students = Vec::new();
    for person in people {
        let mut student = person.student.clone();
        student.identifiers.push(student.id.to_string());
        student.on_roster = true;
        students.push(student);
    }

    let students: Vec<&Student> = students.iter().collect();

    let matches = matching::find_lines(&students, lines);

    // Count the people who match each line.
    let mut match_counts = vec![0; lines.len()];
    for matched_lines in matches.iter().flatten() {
        for &line in matched_lines {
            match_counts[line] += 1;
        }
    }

    let mut line_by_person = Vec::new();
    for matched in &matches {
        line_by_person.push(match matched.as_deref() {
            Ok(&[line]) if match_counts[line] == 1 => Ok(line),
            Err(failure) if failure.possible_lines.is_empty() => Err(NoMark::NoRow),
            _ => Err(NoMark::DoubtfulRow),
        });
    }
    line_by_person
}

impl ExternalMarks {
    /// Returns one student's external mark as an item of their statement. `person` is the student's
    /// index among the people of the term. Adds a remark to `attention` if the student was absent
    /// or has no valid mark.
    pub(super) fn entry(&self, person: usize, attention: &mut Vec<Attention>) -> TermEntry {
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
