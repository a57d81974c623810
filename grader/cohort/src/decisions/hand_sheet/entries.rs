//! Turns the cells of `hand-marks.csv` into the entries of a marker.

use std::collections::BTreeMap;

use super::owners::team_owner;
use super::{Cell, CellKind, HandSheet, Row};
use crate::class::judgement::with_attempt;
use crate::class::marker_files::entry::{Action, Entry, History, MarkerName, Remark, SheetOrigin};
use crate::disk::storage;
use crate::uploads::work::UNKNOWN_UPLOAD;
use crate::{ClassState, Student};

/// The points or the comment in one cell, in the form in which two sheets are compared.
#[derive(Debug, Clone)]
pub(crate) struct Value {
    /// The cell's text. It names the row's attempt only if the number makes the cell count for
    /// other work than it otherwise would, as in `12 for attempt 2`.
    pub(crate) text: String,
    /// The row's attempt, if the row has one that `text` does not name.
    pub(crate) attempt: Option<usize>,
}

/// An attempt number that changes no mark makes no difference.
impl PartialEq for Value {
    fn eq(&self, other: &Self) -> bool {
        self.text == other.text
    }
}

impl HandSheet {
    /// Returns the sheet's entries about `student`, and the mistakes in the rows that concern them.
    ///
    /// A member of a team gets the entries of the team's rows, and then those of their own rows.
    /// Their own points for a criterion replace the team's points.
    pub(crate) fn history(&self, state: &ClassState, student: &Student) -> History {
        let own_rows = self.rows_of(student.id.as_str());
        let Some(team) = team_owner(student) else {
            return self.team_history(state, student);
        };

        let is_replaced = |cell: &Cell| {
            let has_own_points = |row: &Row| row.points_cell(&cell.criterion).is_some();
            cell.has_points() && own_rows.iter().any(has_own_points)
        };
        let mut history = History::default();
        for row in self.rows_of(&team) {
            let cells = row.filled_cells.iter().filter(|cell| !is_replaced(cell));
            self.add_entries(row, cells, state, student, &mut history);
        }
        for row in own_rows {
            self.add_entries(row, row.filled_cells.iter(), state, student, &mut history);
        }
        history
    }

    /// Returns the sheet's entries about the team of `student`, without the rows of single members.
    /// For a student without a team, returns the entries of their own rows.
    pub(crate) fn team_history(&self, state: &ClassState, student: &Student) -> History {
        let owner = team_owner(student).unwrap_or_else(|| student.id.to_string());

        let mut history = History::default();
        for row in self.rows_of(&owner) {
            self.add_entries(row, row.filled_cells.iter(), state, student, &mut history);
        }
        history
    }

    /// Returns the values that the sheet gives, by the name of their column and owner, such as
    /// `ada ex00/design` or `team red ex00/design comment`. An owner has a value for each row.
    ///
    /// The values do not depend on the order of the rows, or on how owners and numbers are spelled.
    pub(crate) fn values(&self, state: &ClassState) -> BTreeMap<String, Vec<Value>> {
        let mut values: BTreeMap<String, Vec<Value>> = BTreeMap::new();
        for row in self.rows().filter(|row| row.has_known_owner) {
            for cell in &row.filled_cells {
                let mut key = format!("{} {}", row.owner, cell.criterion);
                if !cell.has_points() {
                    key += " comment";
                }

                let value = match row.attempt {
                    Some(number) if row.is_moved_by_attempt(cell, state) => Value {
                        text: format!("{} for attempt {number}", cell.text),
                        attempt: None,
                    },
                    attempt => Value {
                        text: cell.text.clone(),
                        attempt,
                    },
                };
                values.entry(key).or_default().push(value);
            }
        }
        values
    }

    /// Adds an entry about `student` to `history` for each of `cells`, which are in `row`. A row
    /// with mistakes adds only their descriptions.
    fn add_entries<'a>(
        &self,
        row: &Row,
        cells: impl Iterator<Item = &'a Cell>,
        state: &ClassState,
        student: &Student,
        history: &mut History,
    ) {
        if row.mistakes.is_empty() {
            let entries = cells.map(|cell| self.to_entry(row, cell, state, student));
            history.entries.extend(entries);
        } else {
            history.problems.extend(row.describe_mistakes());
        }
    }

    /// Returns `cell`, a filled cell in `row` of the sheet, as an entry about `student`: the
    /// entry that a marker would have saved on the marking page in order to give the same value.
    fn to_entry(&self, row: &Row, cell: &Cell, state: &ClassState, student: &Student) -> Entry {
        // An entry for an unknown upload never counts.
        let name = row.decision_name(cell);
        let mut versions = state.judged_versions(&name, row.attempt, student);
        if versions.is_empty() {
            versions.push(UNKNOWN_UPLOAD.to_owned());
        }
        let version = versions.remove(0);

        // Other markers overrule or dismiss an entry by its ID. So the ID does not depend on the
        // row's number, which changes when the sheet is sorted.
        let id = storage::digest(format!("{name} {version}").as_bytes());
        let action = cell.to_action(&id, state, &name);

        let origin = SheetOrigin {
            row: row.number,
            attempt: row.attempt,
            is_for_one_member: team_owner(student).is_some_and(|team| team != row.owner),
            is_one_of_several: self.rows_of(&row.owner).len() > 1,
            other_versions: versions,
        };
        let exercise = &cell.criterion.exercise;
        Entry {
            sheet_origin: Some(origin),
            ..Entry::new(&MarkerName::of_sheet(), &id, &version, exercise, action)
        }
    }
}

impl Row {
    /// Returns whether the attempt number in this row points `cell` at a different version of the
    /// work than the version that the cell was first filled in for.
    fn is_moved_by_attempt(&self, cell: &Cell, state: &ClassState) -> bool {
        let name = self.decision_name(cell);
        let versions_of = |name: &str| state.judgements.get(name).map(|it| &it.versions);
        versions_of(&with_attempt(&name, self.attempt)) != versions_of(&name)
    }
}

impl Cell {
    /// Returns the action that gives the points or the comment in this cell of the sheet. `id` is
    /// the ID of the entry that will hold the action. `decision_name` is the key of the cell's
    /// judgement in `state`.
    fn to_action(&self, id: &str, state: &ClassState, decision_name: &str) -> Action {
        let criterion = self.criterion.id.clone();
        match self.kind {
            CellKind::Points {
                points,
                stated_maximum,
            } => {
                // The points are out of the maximum in the column's heading, or else the maximum
                // that was recorded when the cell first appeared, or else the rubric's current
                // maximum.
                let judgement = state.judgements.get(decision_name);
                let recorded_maximum = judgement.and_then(|judgement| judgement.maximum);
                let marked_maximum = stated_maximum.or(recorded_maximum);
                Action::Points {
                    criterion,
                    start: points,
                    maximum: marked_maximum.unwrap_or(self.criterion.maximum),
                }
            }
            CellKind::Comment => Action::Comment(Remark {
                comment: id.to_owned(),
                criterion: Some(criterion),
                text: self.text.clone(),
                ..Remark::default()
            }),
        }
    }
}
