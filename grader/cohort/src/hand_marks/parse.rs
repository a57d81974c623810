//! Reads and validates the text of `hand-marks.csv`, in any dialect that a spreadsheet saves.

use std::collections::BTreeMap;
use std::mem;

use super::columns::{
    Columns, Heading, Kind, find_names, is_filled, is_split_number, parse_points,
};
use super::owners::{Owner, Owners, row_key};
use super::problem::{Mistake, Problem};
use super::{Cells, HandSheet, Line, ManualCriterion};
use crate::Student;
use crate::sheet::{Sheet, normalize};
use moulinette_model::points::Points;

/// The number of the row of headings in a spreadsheet.
const HEADER_ROW: usize = 1;

/// Parses the sheet, which may be empty. Fails if its headings or its layout are wrong. A
/// mistake in a row stays with that row.
///
/// `criteria` are those that are marked by hand.
pub(super) fn parse(
    text: &str,
    criteria: Vec<ManualCriterion>,
    students: &[&Student],
) -> Result<HandSheet, Vec<Problem>> {
    if text.is_empty() {
        return Ok(HandSheet {
            criteria,
            ..HandSheet::default()
        });
    }
    let sheet = Sheet::parse_strictly(text).map_err(|error| vec![Problem::Unreadable(error)])?;
    let Some(key_column) = sheet.column(&["id"]).or(sheet.column(&["team"])) else {
        return Err(vec![Problem::NoKeyColumn]);
    };

    let mut reader = Reader {
        sheet: &sheet,
        criteria: &criteria,
        columns: criteria
            .iter()
            .map(|criterion| Columns::find(&sheet, criterion))
            .collect(),
        stated_maxima: vec![None; criteria.len()],
        key_column,
        names: find_names(&sheet),
        problems: Vec::new(),
    };

    let unused = reader.check_headings();
    if !reader.problems.is_empty() {
        return Err(reader.problems);
    }

    let (lines, strays) = reader.read_rows(&Owners::of(students));
    let state = reader.names.and_then(|(_, state)| state);
    let stated_maxima = reader.stated_maxima;
    Ok(HandSheet {
        criteria,
        stated_maxima,
        state,
        strays,
        lines,
        unused,
    })
}

/// Reads the cells of a sheet, and collects their problems.
struct Reader<'a> {
    sheet: &'a Sheet,
    criteria: &'a [ManualCriterion],
    /// The columns of each of the `criteria`.
    columns: Vec<Columns>,
    /// The maximum in the heading of each of the `criteria`.
    stated_maxima: Vec<Option<Points>>,
    /// The column `id`, or else `team`.
    key_column: usize,
    /// The column `name`, and the state in its heading.
    names: Option<(usize, Option<u32>)>,
    /// The problems of the headings, or of the row that is being read.
    problems: Vec<Problem>,
}

/// A row of the sheet, before it is validated.
#[derive(Clone, Copy)]
struct Row<'a> {
    /// Its number in a spreadsheet.
    number: usize,
    cells: &'a [String],
}

impl<'a> Row<'a> {
    /// Returns the trimmed text in `column`, which is empty if the sheet lacks that column.
    fn text(self, column: Option<usize>) -> &'a str {
        match column {
            Some(column) => self.cells[column].trim(),
            None => "",
        }
    }
}

impl Reader<'_> {
    /// Checks the headings of the form `EXERCISE/CRITERION`, for the columns that have any text.
    ///
    /// Reports a column that repeats an earlier one, and reads each `(max N)`.
    /// Returns the headings that name no criterion that is marked by hand.
    fn check_headings(&mut self) -> Vec<String> {
        let mut unused = Vec::new();
        for (column, text) in self.sheet.header.iter().enumerate() {
            let Some(heading) = Heading::parse(text) else {
                continue;
            };
            if !is_filled(self.sheet, column) {
                continue;
            }
            let index = self
                .criteria
                .iter()
                .position(|criterion| criterion.to_string() == heading.criterion);
            let Some(index) = index else {
                unused.push(text.clone());
                continue;
            };

            // `self.columns` has the columns that are read for each criterion. Any other is a
            // duplicate.
            if !self.columns[index].contains(column) {
                self.report(HEADER_ROW, column, Mistake::DuplicateColumn);
            } else if let Kind::Points { stated_maximum } = heading.kind {
                self.stated_maxima[index] = stated_maximum;
            }
        }
        unused
    }

    /// Parses each row of the sheet into a `Line`. Returns the lines by the key of their owner,
    /// the student or team that they are for: a student's ID, or `team NAME`.
    ///
    /// Also returns the rows with points or comments that repeat an owner, or have none.
    fn read_rows(&mut self, owners: &Owners) -> (BTreeMap<String, Line>, Vec<Line>) {
        let mut lines: BTreeMap<String, Line> = BTreeMap::new();
        let mut strays = Vec::new();
        for (index, cells) in self.sheet.lines.iter().enumerate() {
            let row = Row {
                number: HEADER_ROW + 1 + index,
                cells,
            };
            let key_column = self.key_column_of(row);
            let key = row_key(self.sheet, cells).unwrap_or_default();
            let is_filled = self.has_points_or_comments(row);
            let Some(owner) = owners.find(&key) else {
                if is_filled {
                    let unknown = Owner {
                        key: &key,
                        attempts: usize::MAX,
                    };
                    let mut stray = self.read_row(row, unknown, owners);
                    self.report(row.number, key_column, Mistake::UnknownOwner { key });
                    stray.mistakes = mem::take(&mut self.problems);
                    strays.push(stray);
                }
                continue;
            };

            if let Some(earlier) = lines.get_mut(owner.key)
                && earlier.is_filled()
            {
                if is_filled {
                    let mistake = Mistake::DuplicateRow {
                        owner: earlier.owner.clone(),
                        earlier_row: earlier.row,
                    };
                    self.report(row.number, key_column, mistake);
                    earlier.mistakes.append(&mut self.problems);

                    let mut stray = self.read_row(row, owner, owners);
                    stray.mistakes.clear();
                    strays.push(stray);
                }
                continue;
            }
            lines.insert(owner.key.to_owned(), self.read_row(row, owner, owners));
        }
        (lines, strays)
    }

    /// Reads the row of `owner`. Mistakes count only if it has points or comments.
    fn read_row(&mut self, row: Row<'_>, owner: Owner<'_>, owners: &Owners) -> Line {
        self.check_name(row, owner, owners);
        let attempt = self.read_attempt(row, owner);
        let cells = self.read_cells(row, owner);

        let mut mistakes = mem::take(&mut self.problems);
        if !self.has_points_or_comments(row) {
            mistakes.clear();
        }
        Line {
            owner: owner.key.to_owned(),
            row: row.number,
            attempt,
            cells,
            mistakes,
        }
    }

    /// Returns the column that says whom `row` is for: `team` if the row has no `id`.
    fn key_column_of(&self, row: Row<'_>) -> usize {
        let has_id = !self.sheet.cell(row.cells, &["id"]).is_empty();
        match self.sheet.column(&["team"]) {
            Some(team_column) if !has_id => team_column,
            _ => self.key_column,
        }
    }

    fn has_points_or_comments(&self, row: Row<'_>) -> bool {
        self.columns.iter().any(|columns| {
            !row.text(columns.points).is_empty() || !row.text(columns.comment).is_empty()
        })
    }

    /// Reports the name of another student, which shows that only some columns were sorted.
    fn check_name(&mut self, row: Row<'_>, owner: Owner<'_>, owners: &Owners) {
        let Some((column, _)) = self.names else {
            return;
        };

        let name = &row.cells[column];
        if owners.is_name_of_other(name, owner) {
            let mistake = Mistake::OtherName {
                name: name.trim().to_owned(),
                owner: owner.key.to_owned(),
            };
            self.report(row.number, column, mistake);
        }
    }

    /// Returns the points and the comment that `row` has for each criterion.
    fn read_cells(&mut self, row: Row<'_>, owner: Owner<'_>) -> Vec<Cells> {
        let mut cells = Vec::new();
        for (index, criterion) in self.criteria.iter().enumerate() {
            let columns = self.columns[index];
            let maximum = self.stated_maxima[index].unwrap_or(criterion.maximum);
            self.check_decimal_comma(row, columns);
            cells.push(Cells {
                points: self.read_points(row, columns, maximum, owner),
                written: normalize_value(row.text(columns.points)),
                comment: row.text(columns.comment).to_owned(),
            });
        }
        cells
    }

    /// Reports points such as `17,5` that were typed without quotes, and so spill into the comment.
    fn check_decimal_comma(&mut self, row: Row<'_>, columns: Columns) {
        let Some(points_column) = columns.points else {
            return;
        };
        let can_spill = self.sheet.delimiter == b',' && columns.comment == Some(points_column + 1);

        let points = row.text(columns.points);
        let comment = row.text(columns.comment);
        if can_spill && is_split_number(points, comment) {
            let mistake = Mistake::SplitNumber {
                points: points.to_owned(),
                comment: comment.to_owned(),
            };
            self.report(row.number, points_column, mistake);
        }
    }

    /// Returns the points in `row`, or `None` if the cell is empty or is reported as invalid.
    fn read_points(
        &mut self,
        row: Row<'_>,
        columns: Columns,
        maximum: Points,
        owner: Owner<'_>,
    ) -> Option<Points> {
        let column = columns.points?;
        let text = row.cells[column].trim();
        if text.is_empty() {
            return None;
        }
        if let Some(points) = parse_points(text)
            && points <= maximum
        {
            return Some(points);
        }

        let mistake = Mistake::InvalidPoints {
            text: text.to_owned(),
            owner: owner.key.to_owned(),
            maximum,
        };
        self.report(row.number, column, mistake);
        None
    }

    /// Returns the attempt that `row` names, or `None` if the cell has no such number.
    ///
    /// A number that the owner lacks is reported, but returned. It may be that of an upload which
    /// they had before changing teams, and must not pass to a later one.
    fn read_attempt(&mut self, row: Row<'_>, owner: Owner<'_>) -> Option<usize> {
        let column = self.sheet.column(&["attempt"])?;
        let text = row.cells[column].trim();
        if text.is_empty() {
            return None;
        }
        let number = text.parse().ok().filter(|&number: &usize| number > 0);
        if number.is_some_and(|number| number <= owner.attempts) {
            return number;
        }

        let mistake = Mistake::UnknownAttempt {
            text: text.to_owned(),
            owner: owner.key.to_owned(),
        };
        self.report(row.number, column, mistake);
        number
    }

    fn report(&mut self, row: usize, column: usize, mistake: Mistake) {
        let heading = self.sheet.header[column].trim().to_owned();
        self.problems.push(Problem::Cell {
            row,
            column,
            heading,
            mistake,
        });
    }
}

/// Returns the filled cells of the sheet `text`, so that two versions of it can be compared. Their
/// keys are such as `ada ex00/design`, `ada ex00/design comment` and `ada attempt`.
///
/// Nothing is validated.
pub(crate) fn values(text: &str) -> BTreeMap<String, String> {
    let mut values = BTreeMap::new();
    let Ok(sheet) = Sheet::parse(text.as_bytes()) else {
        return values;
    };

    for (column, heading) in sheet.header.iter().enumerate() {
        let setting = match Heading::parse(heading) {
            Some(Heading {
                criterion,
                kind: Kind::Points { .. },
            }) => criterion,
            Some(comment) => format!("{} comment", comment.criterion),
            _ if normalize(heading) == "attempt" => "attempt".to_owned(),
            _ => continue,
        };
        for line in &sheet.lines {
            let text = line[column].trim();
            if !text.is_empty()
                && let Some(owner) = row_key(&sheet, line)
            {
                values.insert(format!("{owner} {setting}"), normalize_value(text));
            }
        }
    }
    values
}

/// Gives equal points the same text, however they were written.
fn normalize_value(text: &str) -> String {
    match parse_points(text) {
        Some(points) if !text.is_empty() => points.to_string(),
        _ => text.to_owned(),
    }
}
