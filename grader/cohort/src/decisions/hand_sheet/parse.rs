//! Reads and validates the text of `hand-marks.csv`, in any dialect that a spreadsheet saves.

use super::columns::{Columns, Heading, find_names, is_filled, is_split_number, parse_points};
use super::owners::{Owners, TEAM_PREFIX, parse_whole_number};
use super::problem::{Mistake, Problem};
use super::{Cell, CellKind, HandSheet, Row};
use crate::Student;
use crate::decisions::manual_criterion::ManualCriterion;
use crate::disk::sheet::Sheet;

/// The number of the row of headings in a spreadsheet.
const HEADER_ROW: usize = 1;

/// Parses the `text` of `hand-marks.csv`, which may be empty. `criteria` are the manual criteria of
/// the class, and `students` are the students whom rows may be for.
///
/// Fails if the headings or the layout are wrong. A mistake in a row is kept with that row.
pub(super) fn parse(
    text: &str,
    criteria: Vec<ManualCriterion>,
    students: &[&Student],
) -> Result<HandSheet, Vec<Problem>> {
    let mut parsed = HandSheet::default();
    if text.is_empty() {
        parsed.criteria = criteria;
        return Ok(parsed);
    }

    let sheet = Sheet::parse_strictly(text).map_err(|error| vec![Problem::Unreadable(error)])?;
    let reader = Reader::new(&sheet, &criteria, students)?;

    parsed.unused_columns = reader.check_headings()?;

    // A heading such as `name (state 3)` says which state of the class this copy of the sheet was
    // written for.
    parsed.state_number = find_names(&sheet).and_then(|(_, state_number)| state_number);

    // Rows are numbered as a spreadsheet shows them.
    for (number, texts) in (HEADER_ROW + 1..).zip(&sheet.lines) {
        let mut row = reader.read_row(number, texts);
        if row.has_known_owner {
            parsed.owners_with_rows.insert(row.owner.clone());
        }
        if row.filled_cells.is_empty() {
            continue;
        }

        // An owner may have one row for each attempt. A second row for the same attempt is a
        // mistake.
        let rows_of_owner = parsed.filled_rows.entry(row.owner.clone()).or_default();
        reader.check_repetition(&mut row, texts, rows_of_owner);
        rows_of_owner.push(row);

        // The order of the rows in the file must not matter.
        rows_of_owner.sort_by_key(|row| row.attempt);
    }

    parsed.criteria = criteria;
    Ok(parsed)
}

/// Reads the rows of a sheet whose columns have been found.
struct Reader<'a> {
    sheet: &'a Sheet,
    /// Each manual criterion with its columns.
    criteria: Vec<(&'a ManualCriterion, Columns)>,
    owners: Owners,
    /// The column `id`, or else the column `team`.
    first_owner_column: usize,
    team_column: Option<usize>,
    name_column: Option<usize>,
    attempt_column: Option<usize>,
}

impl<'a> Reader<'a> {
    /// Finds the columns of `sheet`. Fails if no column says whom the rows are for.
    fn new(
        sheet: &'a Sheet,
        criteria: &'a [ManualCriterion],
        students: &[&Student],
    ) -> Result<Self, Vec<Problem>> {
        let team_column = sheet.column(&["team"]);
        let Some(first_owner_column) = sheet.column(&["id"]).or(team_column) else {
            return Err(vec![Problem::NoOwnerColumn]);
        };

        let with_columns = |criterion| (criterion, Columns::find(sheet, criterion));
        Ok(Self {
            sheet,
            criteria: criteria.iter().map(with_columns).collect(),
            owners: Owners::of(students),
            first_owner_column,
            team_column,
            name_column: find_names(sheet).map(|(column, _)| column),
            attempt_column: sheet.column(&["attempt"]),
        })
    }

    /// Checks the sheet's filled columns whose headings have the form `EXERCISE/CRITERION`. Returns
    /// the headings that name no manual criterion. Fails if a criterion has a second filled column
    /// of points or of comments.
    fn check_headings(&self) -> Result<Vec<String>, Vec<Problem>> {
        let mut unused = Vec::new();
        let mut problems = Vec::new();
        for (column, text) in self.sheet.header.iter().enumerate() {
            let Some(heading) = Heading::parse(text) else {
                continue;
            };
            if !is_filled(self.sheet, column) {
                continue;
            }

            // Only the first columns of points and of comments count. Any other column is a
            // duplicate.
            let mut criteria = self.criteria.iter();
            match criteria.find(|(criterion, _)| criterion.name == heading.criterion) {
                Some((_, columns)) if columns.contains(column) => {}
                Some(_) => problems.push(self.locate(HEADER_ROW, column, Mistake::DuplicateColumn)),
                None => unused.push(text.clone()),
            }
        }

        if problems.is_empty() {
            Ok(unused)
        } else {
            Err(problems)
        }
    }

    /// Reads one row of `hand-marks.csv`: its owner, its attempt, and its points and comments.
    /// `number` is the row's number in a spreadsheet, and `texts` has the text of each cell.
    /// Mistakes are collected in the returned row.
    fn read_row(&self, number: usize, texts: &[String]) -> Row {
        let (owner_column, written_owner) = self.find_written_owner(texts);
        let known_owner = self.owners.find(&written_owner);
        let mut row = Row {
            owner: known_owner.unwrap_or(&written_owner).to_owned(),
            has_known_owner: known_owner.is_some(),
            number,
            attempt: None,
            filled_cells: Vec::new(),
            mistakes: Vec::new(),
        };

        // The column `name` must not have the name of somebody other than the owner.
        if row.has_known_owner {
            self.check_name(&mut row, texts);
        } else {
            let owner = written_owner;
            self.report(&mut row, owner_column, Mistake::UnknownOwner { owner });
        }

        self.read_attempt(&mut row, texts);
        for &(criterion, columns) in &self.criteria {
            // An unquoted `17,5` would be read as 17 points and the comment `5`.
            self.check_decimal_comma(&mut row, texts, columns);
            self.read_points(&mut row, texts, criterion, columns);

            let comment = text_in(texts, columns.comment);
            if !comment.is_empty() {
                row.filled_cells.push(Cell {
                    criterion: criterion.clone(),
                    text: comment.to_owned(),
                    kind: CellKind::Comment,
                });
            }
        }
        row
    }

    /// Returns the column that says whom a row is for, and the owner as the row spells it. A row
    /// with an `id` is for that student, even if the row also has a `team`.
    fn find_written_owner(&self, texts: &[String]) -> (usize, String) {
        let id = self.sheet.cell(texts, &["id"]);
        let Some(team_column) = self.team_column.filter(|_| id.is_empty()) else {
            return (self.first_owner_column, id.to_owned());
        };

        match texts[team_column].trim() {
            "" => (team_column, String::new()),
            team => (team_column, format!("{TEAM_PREFIX}{team}")),
        }
    }

    /// Adds a mistake to `row` if its column `name` has the name of another student, which suggests
    /// that only some columns were sorted.
    fn check_name(&self, row: &mut Row, texts: &[String]) {
        let name = text_in(texts, self.name_column);
        if let Some(column) = self.name_column
            && self.owners.is_name_of_other(name, &row.owner)
        {
            let mistake = Mistake::OtherName {
                name: name.to_owned(),
                owner: row.owner.clone(),
            };
            self.report(row, column, mistake);
        }
    }

    /// Reports `row` as a duplicate if one of `earlier_rows`, the earlier rows for the same student
    /// or team, is for the same attempt.
    fn check_repetition(&self, row: &mut Row, texts: &[String], earlier_rows: &[Row]) {
        let mut earlier_rows = earlier_rows.iter();
        if let Some(earlier) = earlier_rows.find(|earlier| earlier.attempt == row.attempt)
            && row.has_known_owner
        {
            let mistake = Mistake::DuplicateRow {
                owner: row.owner.clone(),
                earlier_row: earlier.number,
            };
            let (owner_column, _) = self.find_written_owner(texts);
            self.report(row, owner_column, mistake);
        }
    }

    /// Sets the attempt of `row` to the number in the column `attempt`, if there is one.
    ///
    /// A number that exceeds the owner's number of attempts is reported, but kept. The class then
    /// records that the number stood for no upload. Otherwise the row would apply to the next
    /// upload that the owner hands in.
    fn read_attempt(&self, row: &mut Row, texts: &[String]) {
        let text = text_in(texts, self.attempt_column);
        let Some(column) = self.attempt_column.filter(|_| !text.is_empty()) else {
            return;
        };

        let number = parse_whole_number(text).and_then(|number| usize::try_from(number).ok());
        row.attempt = number.filter(|&number| number > 0);

        let attempt_count = self.owners.attempt_count(&row.owner).unwrap_or(usize::MAX);
        if row.attempt.is_none_or(|number| number > attempt_count) {
            let mistake = Mistake::UnknownAttempt {
                text: text.to_owned(),
                owner: row.owner.clone(),
            };
            self.report(row, column, mistake);
        }
    }

    /// Reports points such as `17,5` that were typed without quotes, and so spill into the comment.
    fn check_decimal_comma(&self, row: &mut Row, texts: &[String], columns: Columns) {
        let Some(points_column) = columns.points else {
            return;
        };
        let can_spill = self.sheet.delimiter == b',' && columns.comment == Some(points_column + 1);

        let points = text_in(texts, columns.points);
        let comment = text_in(texts, columns.comment);
        if can_spill && is_split_number(points, comment) {
            let mistake = Mistake::SplitNumber {
                points: points.to_owned(),
                comment: comment.to_owned(),
            };
            self.report(row, points_column, mistake);
        }
    }

    /// Adds the cell with the points for `criterion` to `row`, unless the cell is empty. Adds a
    /// mistake to `row` if the points are no number, or exceed the maximum. `texts` has the text of
    /// each cell in the row, and `columns` says where the criterion's columns are.
    fn read_points(
        &self,
        row: &mut Row,
        texts: &[String],
        criterion: &ManualCriterion,
        columns: Columns,
    ) {
        let text = text_in(texts, columns.points);
        let Some(column) = columns.points.filter(|_| !text.is_empty()) else {
            return;
        };

        // A heading such as `ex00/design (max 20)` states the maximum that the points are out of.
        let number = parse_points(text);
        let maximum = columns.stated_maximum.unwrap_or(criterion.maximum);
        let points = number.filter(|&points| points <= maximum);
        if points.is_none() {
            let mistake = Mistake::InvalidPoints {
                text: text.to_owned(),
                owner: row.owner.clone(),
                maximum,
            };
            self.report(row, column, mistake);
        }

        // The number is stored in a standard form, so that `12.0` and `12` are the same decision.
        row.filled_cells.push(Cell {
            criterion: criterion.clone(),
            text: number.map_or_else(|| text.to_owned(), |number| number.to_string()),
            kind: CellKind::Points {
                points,
                stated_maximum: columns.stated_maximum,
            },
        });
    }

    fn report(&self, row: &mut Row, column: usize, mistake: Mistake) {
        row.mistakes.push(self.locate(row.number, column, mistake));
    }

    /// Returns `mistake` together with the place of its cell.
    fn locate(&self, row: usize, column: usize, mistake: Mistake) -> Problem {
        Problem::Cell {
            row,
            column,
            heading: self.sheet.header[column].trim().to_owned(),
            mistake,
        }
    }
}

/// Returns the trimmed text in `column` of a row whose cells have these `texts`. The text is empty
/// if the sheet lacks the column.
fn text_in(texts: &[String], column: Option<usize>) -> &str {
    match column {
        Some(column) => texts[column].trim(),
        None => "",
    }
}
