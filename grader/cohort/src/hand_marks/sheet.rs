//! Reads and extends the text of `hand-marks.csv`, in any dialect that a spreadsheet saves.

use std::collections::{BTreeMap, BTreeSet};
use std::io;

use super::{HandSheet, Line, Manual};
use crate::matching::spellings::{fold, is_placeholder};
use crate::sheet::{Sheet, normalize};
use crate::{Student, safe_cell};
use moulinette_model::points::Points;

/// Excel needs the byte order mark to read UTF-8.
const NEW_SHEET: &str = "\u{feff}id,team,name,attempt\n";

/// The meaning of a column about a criterion.
#[derive(Debug, PartialEq)]
enum Kind {
    /// With the maximum that the heading states, if any.
    Points(Option<Points>),
    Comment,
}

/// Splits `ex00/design (max 20)` or `ex00/design comment` into the criterion's name and the kind.
fn parse_heading(heading: &str) -> Option<(String, Kind)> {
    let heading = Some(normalize(heading)).filter(|heading| heading.contains('/'))?;
    if let Some(name) = heading.strip_suffix(" comment") {
        return Some((name.to_owned(), Kind::Comment));
    }
    Some(
        match heading
            .strip_suffix(')')
            .and_then(|rest| rest.split_once(" (max "))
        {
            Some((name, maximum)) => (name.to_owned(), Kind::Points(parse_points(maximum))),
            None => (heading, Kind::Points(None)),
        },
    )
}

/// Parses digits with up to two decimals after a point or a comma.
fn parse_points(text: &str) -> Option<Points> {
    let (whole, decimals) = text.split_once(['.', ',']).unwrap_or((text, ""));
    let is_plain = decimals.len() <= 2
        && whole
            .bytes()
            .chain(decimals.bytes())
            .all(|byte| byte.is_ascii_digit());
    let number = format!("{whole}.{decimals}")
        .parse()
        .ok()
        .filter(|_| is_plain)?;
    Points::new(number).ok()
}

/// Returns the columns of the points and of the comment for `criterion`.
fn columns(sheet: &Sheet, criterion: &Manual) -> [Option<usize>; 2] {
    let name = criterion.to_string();
    [false, true].map(|is_comment| {
        let mut headings = sheet.header.iter().map(|heading| parse_heading(heading));
        headings.position(|it| {
            it.is_some_and(|it| it.0 == name && (it.1 == Kind::Comment) == is_comment)
        })
    })
}

fn is_filled(sheet: &Sheet, column: usize) -> bool {
    sheet
        .lines
        .iter()
        .any(|line| !line[column].trim().is_empty())
}

/// Returns the key of the row of the student's team, if they have one.
pub(super) fn team_key(student: &Student) -> Option<String> {
    (!is_placeholder(&student.team)).then(|| format!("team {}", student.team))
}

/// Returns the key of a row as it is written, or `None` if the row names nobody.
fn row_key(sheet: &Sheet, line: &[String]) -> Option<String> {
    match [sheet.cell(line, &["id"]), sheet.cell(line, &["team"])] {
        ["", ""] => None,
        ["", team] => Some(format!("team {team}")),
        [id, _] => Some(id.to_owned()),
    }
}

/// Returns the key and the number of attempts of each student and team, by the ways to write the key.
fn owners(students: &[&Student]) -> BTreeMap<String, (String, usize)> {
    let (mut exact, mut aliases) = (BTreeMap::new(), BTreeMap::new());
    for student in students {
        let team = team_key(student).map(|_| ("team ", student.team.as_str()));
        for (prefix, name) in [("", student.id.as_str())].into_iter().chain(team) {
            let key = format!("{prefix}{name}");
            let attempts = exact.entry(key.clone()).or_insert(0);
            *attempts = student.attempts.len().max(*attempts);
            // Spreadsheets drop the leading zeros of a number.
            let alias = name
                .parse::<u128>()
                .map_or_else(|_| safe_cell(name), |it| it.to_string());
            let owner = aliases
                .entry(format!("{prefix}{alias}"))
                .or_insert(Some(key.clone()));
            owner.take_if(|owner| *owner != key);
        }
    }
    aliases.extend(exact.keys().map(|key| (key.clone(), Some(key.clone()))));
    let resolve =
        |(alias, key): (String, Option<String>)| key.map(|key| (alias, (key.clone(), exact[&key])));
    aliases.into_iter().filter_map(resolve).collect()
}

/// Returns the text that stands for `student` in the column `name`.
fn shown_name(student: &Student) -> &str {
    if student.name.is_empty() {
        student.id.as_str()
    } else {
        &student.name
    }
}

/// Returns the keys of the rows in which each folded name may stand. A student's name fits their
/// team's row, and the team's list of names fits each member's.
fn rows_by_name(students: &[&Student]) -> BTreeMap<String, BTreeSet<String>> {
    let mut teams: BTreeMap<String, (String, Vec<String>)> = BTreeMap::new();
    let mut rows: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for student in students.iter().filter(|student| !student.unmatched) {
        let (name, id) = (fold(shown_name(student)), student.id.to_string());
        if let Some(team) = team_key(student) {
            let (names, members) = teams.entry(team).or_default();
            names.push_str(&name);
            members.push(id.clone());
        }
        rows.entry(name)
            .or_default()
            .extend(team_key(student).into_iter().chain([id]));
    }
    for (team, (names, members)) in teams {
        rows.entry(names)
            .or_default()
            .extend(members.into_iter().chain([team]));
    }
    rows.remove("");
    rows
}

/// Returns whether these adjacent cells look like one number that was split at its decimal comma.
fn is_split_number(whole: &str, decimals: &str) -> bool {
    let is_digits = |text: &str| !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
    is_digits(whole) && is_digits(decimals) && decimals.len() <= 2
}

/// Parses the sheet, which may be empty. Each problem names its row and column, and a remedy.
pub(super) fn parse(
    text: &str,
    criteria: Vec<Manual>,
    students: &[&Student],
) -> Result<HandSheet, Vec<String>> {
    let mut result = HandSheet {
        criteria,
        ..HandSheet::default()
    };
    if text.is_empty() {
        return Ok(result);
    }
    let sheet = Sheet::parse_strictly(text).map_err(|problem| vec![problem.to_string()])?;
    let Some(id_column) = sheet.column(&["id"]).or(sheet.column(&["team"])) else {
        return Err(vec![
            "row 1: no column is headed `id` or `team`; restore the headings".to_owned(),
        ]);
    };
    let mut problems = Vec::new();
    let mut report = |row: usize, column: usize, text: String| {
        let heading = sheet.header[column].trim();
        problems.push(format!(
            "row {row}, column {} (`{heading}`): {text}",
            letters(column)
        ));
    };
    let used = Vec::from_iter(
        result
            .criteria
            .iter()
            .map(|criterion| columns(&sheet, criterion)),
    );
    for column in (0..sheet.header.len()).filter(|column| is_filled(&sheet, *column)) {
        let Some((name, kind)) = parse_heading(&sheet.header[column]) else {
            continue;
        };
        let Some(at) = result.criteria.iter().position(|it| it.to_string() == name) else {
            result.unused.push(sheet.header[column].clone());
            continue;
        };
        let maximum = result.criteria[at].maximum;
        if !used[at].contains(&Some(column)) {
            report(
                1,
                column,
                "an earlier column has this meaning; keep one".to_owned(),
            );
        } else if matches!(kind, Kind::Points(Some(stated)) if stated != maximum) {
            let text = format!(
                "the rubric now gives {maximum} points; convert these, and write `(max {maximum})`"
            );
            report(1, column, text);
        }
    }
    let (owners, rows_by_name) = (owners(students), rows_by_name(students));
    for (row, line) in (2..).zip(&sheet.lines) {
        let cell = |column: Option<usize>| column.map_or("", |column| line[column].trim());
        let is_team = sheet.cell(line, &["id"]).is_empty();
        let key_column = sheet
            .column(&["team"])
            .filter(|_| is_team)
            .unwrap_or(id_column);
        let key = row_key(&sheet, line).unwrap_or_default();
        let Some((owner, attempts)) = owners.get(&key) else {
            if used
                .iter()
                .flatten()
                .any(|column| !cell(*column).is_empty())
            {
                let text = format!(
                    "the class has no `{key}`; write an `id` or a `team` from grades.csv, as text"
                );
                report(row, key_column, text);
            }
            continue;
        };
        if let Some(column) = sheet.column(&["name"])
            && rows_by_name
                .get(&fold(&line[column]))
                .is_some_and(|rows| !rows.contains(owner))
        {
            let text = format!(
                "`{}` is the name of someone other than `{owner}`; if only some columns were sorted, undo that, or \
                 else correct the name",
                line[column].trim()
            );
            report(row, column, text);
        }
        let mut cells = Vec::new();
        for (Manual { maximum, .. }, &[column, comment]) in result.criteria.iter().zip(&used) {
            let is_adjacent = sheet.delimiter == b',' && column.map(|column| column + 1) == comment;
            let (text, comment) = (cell(column), cell(comment).to_owned());
            if let Some(column) = column.filter(|_| is_adjacent && is_split_number(text, &comment))
            {
                let remedy = format!("write `{text}.{comment}`, or put words in the comment");
                report(
                    row,
                    column,
                    format!(
                        "`{text},{comment}` gives {text} points and the comment `{comment}`; {remedy}"
                    ),
                );
            }
            let points = parse_points(text).filter(|points| points <= maximum);
            if let Some(column) = column.filter(|_| points.is_none() && !text.is_empty()) {
                let remedy =
                    format!("write a number from 0 to {maximum} with at most two decimals");
                report(
                    row,
                    column,
                    format!("invalid points `{text}` for `{owner}`; {remedy}"),
                );
            }
            cells.push((points, comment));
        }
        let column = sheet.column(&["attempt"]);
        let attempt = cell(column)
            .parse()
            .ok()
            .filter(|number| (1..=*attempts).contains(number));
        if let Some(at) = column.filter(|_| attempt.is_none() && !cell(column).is_empty()) {
            let text = format!(
                "`{owner}` has no attempt `{}`; empty the cell, or see grades.csv",
                cell(column)
            );
            report(row, at, text);
        }
        if let Some(earlier) = result.lines.insert(
            owner.clone(),
            Line {
                row,
                attempt,
                cells,
            },
        ) {
            report(
                row,
                key_column,
                format!("`{owner}` is in row {} too; keep one", earlier.row),
            );
        }
    }
    if problems.is_empty() {
        Ok(result)
    } else {
        Err(problems)
    }
}

/// Returns `text`, which gave `parsed`, with columns for all criteria and rows for all `students`.
pub(super) fn extend(text: &str, parsed: &HandSheet, students: &[Student]) -> io::Result<String> {
    let text = if text.is_empty() { NEW_SHEET } else { text };
    let mut sheet = Sheet::parse(text.as_bytes()).map_err(io::Error::other)?;
    let (header, count) = (sheet.header.clone(), sheet.lines.len());
    for criterion in &parsed.criteria {
        let heading = format!("{criterion} (max {})", criterion.maximum);
        let [points, comment] = columns(&sheet, criterion);
        match points {
            Some(column) if is_filled(&sheet, column) => {}
            Some(column) => sheet.header[column] = heading,
            None => drop(sheet.add_column(&heading)),
        }
        if comment.is_none() {
            sheet.add_column(&format!("{criterion} comment"));
        }
    }
    let mut rows: BTreeMap<(&str, &str), Vec<&str>> = BTreeMap::new();
    for student in students
        .iter()
        .filter(|it| !it.unmatched && parsed.lines_of(it).next().is_none())
    {
        let key =
            team_key(student).map_or(("id", student.id.as_str()), |_| ("team", &student.team));
        rows.entry(key).or_default().push(shown_name(student));
    }
    for ((title, key), names) in rows {
        let column = sheet
            .column(&[title])
            .unwrap_or_else(|| sheet.add_column(title));
        let mut line = vec![String::new(); sheet.header.len()];
        line[column] = safe_cell(key);
        if let Some(column) = sheet.column(&["name"]) {
            line[column] = safe_cell(&names.join(", "));
        }
        sheet.lines.push(line);
    }
    let render = |sheet: &Sheet| String::from_utf8(sheet.render()?).map_err(io::Error::other);
    let whole = render(&sheet)?;
    let (kept, added) = if sheet.header == header {
        sheet.lines.truncate(count);
        (text, &whole[render(&sheet)?.len()..])
    } else {
        ("", whole.as_str())
    };
    let is_joined = kept.is_empty() || added.is_empty() || kept.ends_with(['\n', '\r']);
    let added = format!("{}{added}", if is_joined { "" } else { "\n" });
    let newline = if text.contains("\r\n") { "\r\n" } else { "\n" };
    Ok(kept.to_owned() + &added.replace('\n', newline))
}

/// Returns the points and attempts in `text` by the name of their setting, such as `ada ex00/design`.
pub(crate) fn values(text: &str) -> BTreeMap<String, String> {
    let mut values = BTreeMap::new();
    let Ok(sheet) = Sheet::parse(text.as_bytes()) else {
        return values;
    };
    for (column, heading) in sheet.header.iter().enumerate() {
        let name = match parse_heading(heading) {
            Some((name, Kind::Points(_))) => name,
            _ if normalize(heading) == "attempt" => "attempt".to_owned(),
            _ => continue,
        };
        values.extend(sheet.lines.iter().filter_map(|line| {
            let value = parse_points(line[column].trim())?;
            Some((
                format!("{} {name}", row_key(&sheet, line)?),
                value.to_string(),
            ))
        }));
    }
    values
}

/// Names a column as spreadsheets do: `A` for 0, `AA` for 26.
fn letters(column: usize) -> String {
    let start = (column / 26)
        .checked_sub(1)
        .map(letters)
        .unwrap_or_default();
    format!("{start}{}", char::from(b'A' + (column % 26) as u8))
}
