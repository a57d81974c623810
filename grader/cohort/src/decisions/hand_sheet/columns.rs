//! Finds the columns of `hand-marks.csv` that belong to a criterion, and reads points.

use crate::decisions::manual_criterion::ManualCriterion;
use crate::disk::sheet::{Sheet, normalize};
use moulinette_model::points::Points;

/// The heading of a column that has the points or the comments for a criterion.
pub(super) struct Heading {
    /// The criterion's name, such as `ex00/design`.
    pub(super) criterion: String,
    is_comment: bool,
    /// The maximum that a heading such as `ex00/design (max 20)` gives.
    stated_maximum: Option<Points>,
}

impl Heading {
    /// Parses `ex00/design`, `ex00/design (max 20)` or `ex00/design comment`. Returns `None` for a
    /// heading without a slash, which is about no criterion.
    pub(super) fn parse(text: &str) -> Option<Self> {
        let text = normalize(text);
        if !text.contains('/') {
            return None;
        }

        let mut heading = Self {
            criterion: text.clone(),
            is_comment: false,
            stated_maximum: None,
        };
        if let Some(criterion) = text.strip_suffix(" comment") {
            heading.criterion = criterion.to_owned();
            heading.is_comment = true;
        } else if let Some(unclosed) = text.strip_suffix(')')
            && let Some((criterion, maximum)) = unclosed.split_once(" (max ")
        {
            heading.criterion = criterion.to_owned();
            heading.stated_maximum = parse_points(maximum);
        }
        Some(heading)
    }
}

/// The positions of the two columns that a criterion has in the sheet, for points and for comments.
/// A position counts from 0, and is `None` if the sheet lacks the column.
#[derive(Clone, Copy, Default)]
pub(super) struct Columns {
    pub(super) points: Option<usize>,
    pub(super) comment: Option<usize>,
    /// The maximum in the heading of the column of points, if the heading gives one.
    pub(super) stated_maximum: Option<Points>,
}

impl Columns {
    /// Finds the first column of points and the first column of comments for `criterion`.
    pub(super) fn find(sheet: &Sheet, criterion: &ManualCriterion) -> Self {
        let mut columns = Self::default();
        for (column, text) in sheet.header.iter().enumerate() {
            let Some(heading) = Heading::parse(text) else {
                continue;
            };
            if heading.criterion != criterion.name {
                continue;
            }

            if heading.is_comment {
                columns.comment.get_or_insert(column);
            } else if columns.points.is_none() {
                columns.points = Some(column);
                columns.stated_maximum = heading.stated_maximum;
            }
        }
        columns
    }

    pub(super) fn contains(self, column: usize) -> bool {
        self.points == Some(column) || self.comment == Some(column)
    }
}

/// Returns the position of the column `name`. Also returns the number of the class's state, if the
/// heading gives one, as in `name (state 3)`.
pub(super) fn find_names(sheet: &Sheet) -> Option<(usize, Option<u32>)> {
    for (column, text) in sheet.header.iter().enumerate() {
        let heading = normalize(text);
        if heading == "name" {
            return Some((column, None));
        }
        if let Some(rest) = heading.strip_prefix("name (state ") {
            return Some((column, rest.trim_end_matches(')').parse().ok()));
        }
    }
    None
}

/// Returns whether any row has text in `column`.
pub(super) fn is_filled(sheet: &Sheet, column: usize) -> bool {
    sheet
        .lines
        .iter()
        .any(|line| !line[column].trim().is_empty())
}

/// Parses points that have up to two decimals, after a point or a comma.
pub(super) fn parse_points(text: &str) -> Option<Points> {
    let (whole, decimals) = text.split_once(['.', ',']).unwrap_or((text, ""));
    if !has_only_digits(whole) || !has_only_digits(decimals) || decimals.len() > 2 {
        return None;
    }

    let number = format!("{whole}.{decimals}").parse().ok()?;
    Points::new(number).ok()
}

/// Returns whether these adjacent cells look like one number that was split at its decimal comma.
pub(super) fn is_split_number(whole: &str, decimals: &str) -> bool {
    let is_whole_part = !whole.is_empty() && has_only_digits(whole);
    let is_decimal_part = matches!(decimals.len(), 1 | 2) && has_only_digits(decimals);
    is_whole_part && is_decimal_part
}

fn has_only_digits(text: &str) -> bool {
    text.bytes().all(|byte| byte.is_ascii_digit())
}
