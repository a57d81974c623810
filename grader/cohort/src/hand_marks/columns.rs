//! Finds the columns of `hand-marks.csv` that belong to a criterion, and reads points.

use super::ManualCriterion;
use crate::sheet::{Sheet, normalize};
use moulinette_model::points::Points;

/// The heading of a column about a criterion.
pub(super) struct Heading {
    /// The criterion's name, such as `ex00/design`.
    pub criterion: String,
    pub kind: Kind,
}

/// The contents of a column about a criterion.
pub(super) enum Kind {
    Points { stated_maximum: Option<Points> },
    Comment,
}

impl Heading {
    /// Parses `ex00/design`, `ex00/design (max 20)` or `ex00/design comment`. A heading without a
    /// slash is about no criterion.
    pub fn parse(text: &str) -> Option<Self> {
        let heading = normalize(text);
        if !heading.contains('/') {
            return None;
        }

        if let Some(criterion) = heading.strip_suffix(" comment") {
            return Some(Self {
                criterion: criterion.to_owned(),
                kind: Kind::Comment,
            });
        }

        if let Some(unclosed) = heading.strip_suffix(')')
            && let Some((criterion, maximum)) = unclosed.split_once(" (max ")
        {
            let stated_maximum = parse_points(maximum);
            return Some(Self {
                criterion: criterion.to_owned(),
                kind: Kind::Points { stated_maximum },
            });
        }

        Some(Self {
            criterion: heading,
            kind: Kind::Points {
                stated_maximum: None,
            },
        })
    }
}

/// The positions of the two columns of a criterion, as far as the sheet has them.
#[derive(Clone, Copy, Default)]
pub(super) struct Columns {
    pub points: Option<usize>,
    pub comment: Option<usize>,
}

impl Columns {
    /// Finds the first column of each kind for `criterion`.
    pub fn find(sheet: &Sheet, criterion: &ManualCriterion) -> Self {
        let name = criterion.to_string();

        let mut columns = Self::default();
        for (column, text) in sheet.header.iter().enumerate() {
            if let Some(heading) = Heading::parse(text)
                && heading.criterion == name
            {
                match heading.kind {
                    Kind::Points { .. } => columns.points.get_or_insert(column),
                    Kind::Comment => columns.comment.get_or_insert(column),
                };
            }
        }
        columns
    }

    pub fn contains(self, column: usize) -> bool {
        self.points == Some(column) || self.comment == Some(column)
    }
}

/// Finds the column `name`. Also returns the state of the class that its heading gives, as in
/// `name (state 3)`.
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

/// Parses digits with up to two decimals after a point or a comma.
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
