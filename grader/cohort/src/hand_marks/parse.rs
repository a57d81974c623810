//! Reads and validates the text of `hand-marks.csv`, in any dialect that a spreadsheet saves.

use std::collections::BTreeMap;

use super::columns::{Columns, Heading, Kind, is_filled, is_split_number, parse_points};
use super::owners::{Owner, Owners, row_key};
use super::problem::{Mistake, Problem};
use super::{Cells, HandSheet, Line, Manual};
use crate::Student;
use crate::sheet::{Sheet, normalize};
use moulinette_model::points::Points;

/// The number of the row of headings in a spreadsheet.
const HEADER_ROW: usize = 1;

/// Parses the sheet, which may be empty. Fails with all of its problems, in the order of their
/// rows.
///
/// `criteria` are those that are marked by hand.
pub(super) fn parse(
    text: &str,
    criteria: Vec<Manual>,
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
        key_column,
        problems: Vec::new(),
    };

    // Both steps add to `reader.problems`. `unused` has the headings of filled columns that name
    // none of the criteria.
    let unused = reader.check_headings();
    let lines = reader.read_rows(&Owners::of(students));

    if !reader.problems.is_empty() {
        return Err(reader.problems);
    }
    Ok(HandSheet {
        criteria,
        lines,
        unused,
    })
}

/// Reads the cells of a sheet, and collects their problems.
struct Reader<'a> {
    sheet: &'a Sheet,
    criteria: &'a [Manual],
    /// The columns of each of the `criteria`.
    columns: Vec<Columns>,
    /// The column `id`, or else `team`.
    key_column: usize,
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
    /// Reports a column that repeats an earlier one, or whose `(max N)` is not the criterion's
    /// maximum. Returns the headings that name no criterion that is marked by hand.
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

            let maximum = self.criteria[index].maximum;

            // `self.columns` has the columns that are read for each criterion. Any other is a
            // duplicate.
            if !self.columns[index].contains(column) {
                self.report(HEADER_ROW, column, Mistake::DuplicateColumn);
            } else if let Kind::Points {
                stated_maximum: Some(stated),
            } = heading.kind
                && stated != maximum
            {
                self.report(HEADER_ROW, column, Mistake::OtherMaximum { maximum });
            }
        }
        unused
    }

    /// Parses each row of the sheet into a `Line`. Returns the lines by the key of their owner,
    /// the student or team that they are for: a student's ID, or `team NAME`.
    ///
    /// A row for nobody in the class is skipped. It is a problem only if it has points or comments.
    fn read_rows(&mut self, owners: &Owners) -> BTreeMap<String, Line> {
        let mut lines = BTreeMap::new();
        for (index, cells) in self.sheet.lines.iter().enumerate() {
            let row = Row {
                number: HEADER_ROW + 1 + index,
                cells,
            };
            let key_column = self.key_column_of(row);
            let key = row_key(self.sheet, cells).unwrap_or_default();
            let Some(owner) = owners.find(&key) else {
                if self.has_points_or_comments(row) {
                    self.report(row.number, key_column, Mistake::UnknownOwner { key });
                }
                continue;
            };

            self.check_name(row, owner, owners);
            let line = Line {
                owner: owner.key.to_owned(),
                row: row.number,
                cells: self.read_cells(row, owner),
                attempt: self.read_attempt(row, owner),
            };

            if let Some(earlier) = lines.insert(owner.key.to_owned(), line) {
                let mistake = Mistake::DuplicateRow {
                    owner: earlier.owner,
                    earlier_row: earlier.row,
                };
                self.report(row.number, key_column, mistake);
            }
        }
        lines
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
        let Some(column) = self.sheet.column(&["name"]) else {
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
            self.check_decimal_comma(row, columns);
            cells.push(Cells {
                points: self.read_points(row, columns, criterion.maximum, owner),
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

    /// Returns the attempt that `row` names, or `None` if the cell is empty or is reported as
    /// invalid.
    fn read_attempt(&mut self, row: Row<'_>, owner: Owner<'_>) -> Option<usize> {
        let column = self.sheet.column(&["attempt"])?;
        let text = row.cells[column].trim();
        if text.is_empty() {
            return None;
        }
        if let Ok(number) = text.parse()
            && (1..=owner.attempts).contains(&number)
        {
            return Some(number);
        }

        let mistake = Mistake::UnknownAttempt {
            text: text.to_owned(),
            owner: owner.key.to_owned(),
        };
        self.report(row.number, column, mistake);
        None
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

/// Returns the numbers in the sheet `text`, so that two versions of it can be compared. Points have
/// keys such as `ada ex00/design`, and the `attempt` column has keys such as `ada attempt`.
///
/// Nothing is validated, and whatever cannot be read is left out.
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
            _ if normalize(heading) == "attempt" => "attempt".to_owned(),
            _ => continue,
        };
        for line in &sheet.lines {
            if let Some(number) = parse_points(line[column].trim())
                && let Some(owner) = row_key(&sheet, line)
            {
                values.insert(format!("{owner} {setting}"), number.to_string());
            }
        }
    }
    values
}
