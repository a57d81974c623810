//! Recognises the placeholders of a statement.

use moulinette_model::exercise::Requirement;
use moulinette_model::locale::tr;

/// The meaning of one line of a statement.
pub(super) enum Line<'a> {
    /// A line without a placeholder.
    Text,
    /// `{{requirements}}`, with the requirements that the placeholder selects.
    Requirements(&'a [Requirement]),
    /// `{{points}}`, with the title of the row that states the cap.
    Points(String),
    /// `{{invariants}}`.
    Invariants,
    /// `{{stages}}`.
    Stages,
    /// `{{completion}}`.
    Completion,
    /// An unknown placeholder, or an invalid range of requirements.
    Invalid,
}

impl<'a> Line<'a> {
    /// Classifies a `line` of a statement as plain text or as a placeholder such as `{{points}}`.
    /// `all` holds the requirements of the exercise.
    pub(super) fn parse(line: &str, all: &'a [Requirement]) -> Self {
        let Some(opened) = line.trim_end().strip_prefix("{{") else {
            return Self::Text;
        };
        let Some(placeholder) = opened.strip_suffix("}}") else {
            return Self::Text;
        };

        let words: Vec<&str> = placeholder.split_whitespace().collect();
        match words.as_slice() {
            ["invariants"] => Self::Invariants,
            ["stages"] => Self::Stages,
            ["completion"] => Self::Completion,
            ["points"] => Self::Points(tr!("cap-row")),
            ["points", title @ ..] => Self::Points(title.join(" ")),
            ["requirements"] => Self::Requirements(all),
            ["requirements", range] => match select_range(range, all) {
                Some(selected) => Self::Requirements(selected),
                None => Self::Invalid,
            },
            _ => Self::Invalid,
        }
    }
}

/// Returns whether the Markdown `source` of a statement has a placeholder that inserts
/// requirements, such as `{{requirements R1}}`. `all` are the requirements of the exercise.
pub(super) fn places_requirements(source: &str, all: &[Requirement]) -> bool {
    source
        .lines()
        .any(|line| matches!(Line::parse(line, all), Line::Requirements(_)))
}

/// Returns the requirements that a `range` such as `R3-R7` or `R3` selects from `all`. Returns
/// `None` if an ID is unknown, or if the range runs backwards.
fn select_range<'a>(range: &str, all: &'a [Requirement]) -> Option<&'a [Requirement]> {
    let (first_id, last_id) = range.split_once('-').unwrap_or((range, range));
    let first = all
        .iter()
        .position(|requirement| requirement.id == first_id)?;
    let last = all
        .iter()
        .position(|requirement| requirement.id == last_id)?;
    if first > last {
        return None;
    }
    Some(&all[first..=last])
}
