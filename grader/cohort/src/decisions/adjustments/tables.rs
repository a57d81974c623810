//! Lists and edits the tables of `adjustments.toml`. The rest of the file stays as it is.

use std::path::Path;

use jiff::tz::TimeZone;
use jiff::{Timestamp, civil};
use serde::{Deserialize, Serialize};
use toml_edit::{Datetime, Decor, DocumentMut, Item, RawString, Table, Value};

use super::{AdjustmentsError, read_file};
use crate::decisions::marking::RequestError;
use crate::disk::layout::ADJUSTMENTS;
use crate::disk::storage;
use crate::{CohortError, class};

/// The lock that keeps two pages from writing the instructor's decisions at once.
pub(crate) const LOCK: &str = ".adjustments.lock";

/// The name of a table of `adjustments.toml`.
#[derive(
    Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, derive_more::Display,
)]
#[serde(rename_all = "lowercase")]
#[display(rename_all = "lowercase")]
pub(crate) enum Kind {
    #[default]
    Adjustment,
    Choice,
    Excuse,
    Extension,
}

/// One table of `adjustments.toml`, with the keys that the manual describes. It is validated only as
/// a part of the file.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Decision {
    pub(crate) kind: Kind,
    pub(crate) student: Option<String>,
    pub(crate) team: Option<String>,
    pub(crate) exercise: Option<String>,
    pub(crate) attempt: Option<usize>,
    pub(crate) upload: Option<String>,
    pub(crate) points: Option<f64>,
    pub(crate) mark: Option<f64>,
    pub(crate) days: Option<usize>,
    pub(crate) due: Option<String>,
    pub(crate) submitted_at: Option<String>,
    pub(crate) reason: Option<String>,
}

/// Adds, changes or removes one table. A table is named by its contents, so an edit can be repeated
/// without harm, and never hits another table after the file has changed.
#[derive(Debug, Clone, Deserialize)]
pub(crate) struct Edit {
    pub(crate) old: Option<Decision>,
    pub(crate) new: Option<Decision>,
}

impl Decision {
    fn read(kind: Kind, table: &Table) -> Self {
        let text = |key| match table.get(key)?.as_value()? {
            Value::Datetime(time) => Some(time.value().to_string()),
            other => other.as_str().map(str::to_owned),
        };
        let count = |key| usize::try_from(table.get(key)?.as_integer()?).ok();
        let number = |key| {
            let item = table.get(key)?;
            item.as_float().or(item.as_integer().map(|it| it as f64))
        };

        Self {
            kind,
            student: text("student"),
            team: text("team"),
            exercise: text("exercise"),
            attempt: count("attempt"),
            upload: text("upload"),
            points: number("points"),
            mark: number("mark"),
            days: count("days"),
            due: text("due"),
            submitted_at: text("submitted_at"),
            reason: text("reason"),
        }
    }

    /// Returns each key with its value, in the order in which they are written.
    fn list_values(&self) -> [(&'static str, Option<Value>); 11] {
        let text = |text: &Option<String>| text.as_deref().map(Value::from);
        let count = |count: Option<usize>| count.map(|it| Value::from(it as i64));
        let number = |number: Option<f64>| number?.to_string().parse().ok();
        let time = |time: &Option<String>| match time.as_deref()?.parse::<Datetime>() {
            Ok(time) => Some(Value::from(time)),
            Err(_) => text(time),
        };

        [
            ("student", text(&self.student)),
            ("team", text(&self.team)),
            ("exercise", text(&self.exercise)),
            ("attempt", count(self.attempt)),
            ("upload", text(&self.upload)),
            ("points", number(self.points)),
            ("mark", number(self.mark)),
            ("days", count(self.days)),
            ("due", time(&self.due)),
            ("submitted_at", time(&self.submitted_at)),
            ("reason", text(&self.reason)),
        ]
    }

    /// Returns the time of `due` or `submitted_at`. A time without an offset is in `zone`, and a day
    /// stands for its last minute.
    pub(crate) fn find_time(&self, zone: &TimeZone) -> Option<Timestamp> {
        let text = self.due.as_ref().or(self.submitted_at.as_ref())?;
        if let Ok(time) = text.parse() {
            return Some(time);
        }

        let mut time: civil::DateTime = text.parse().ok()?;
        if !text.contains(':') {
            time = time.date().at(23, 59, 0, 0);
        }
        zone.to_timestamp(time).ok()
    }

    /// Writes the time with the offset of `zone`, since a course need not have a time zone.
    pub(crate) fn add_offset(&mut self, zone: &TimeZone) {
        let Some(time) = self.find_time(zone) else {
            return;
        };
        for text in [&mut self.due, &mut self.submitted_at]
            .into_iter()
            .flatten()
        {
            *text = format!("{:.0}", time.display_with_offset(zone.to_offset(time)));
        }
    }

    /// Returns whether the file may have only one of this table and `other`.
    fn excludes(&self, other: &Self) -> bool {
        let subject = |it: &Self| {
            let timed_attempt = it.submitted_at.as_ref().map(|_| it.attempt);
            let owner = (it.student.clone(), it.team.clone());
            (it.kind, owner, timed_attempt, it.upload.clone())
        };
        self.kind != Kind::Adjustment && subject(self) == subject(other)
    }
}

/// Returns the tables in `text`, the contents of the file. Text that is no TOML has none.
pub(crate) fn list(text: &str) -> Vec<Decision> {
    let document: DocumentMut = text.parse().unwrap_or_default();

    let mut decisions = Vec::new();
    for kind in [
        Kind::Extension,
        Kind::Excuse,
        Kind::Choice,
        Kind::Adjustment,
    ] {
        let item = document.get(&kind.to_string()).cloned().unwrap_or_default();
        let tables = item.into_array_of_tables().unwrap_or_default();
        decisions.extend(tables.iter().map(|table| Decision::read(kind, table)));
    }
    decisions
}

/// Returns `text`, the contents of the file, after `edit`. A new table replaces a table that excludes it.
///
/// # Errors
///
/// Fails if the table to change is no longer there.
pub(crate) fn edit(text: &str, edit: &Edit) -> Result<String, RequestError> {
    let decisions = list(text);
    let is_done = edit.new.as_ref().is_some_and(|new| decisions.contains(new));
    let old = match (&edit.old, &edit.new) {
        (Some(old), _) if decisions.contains(old) => old,
        (_, Some(_)) if is_done => return Ok(text.to_owned()),
        (_, None) => return Ok(text.to_owned()),
        (Some(_), Some(_)) => return Err(RequestError::OutdatedDecision),
        (None, Some(new)) => match decisions.iter().find(|it| it.excludes(new)) {
            Some(old) => old,
            None => return Ok(append(text, new)),
        },
    };

    let mut document: DocumentMut = text.parse().unwrap_or_default();
    let item = &mut document[&old.kind.to_string()];
    let mut tables = item.clone().into_array_of_tables().unwrap_or_default();
    let is_old = |table: &Table| Decision::read(old.kind, table) == *old;
    let index = tables.iter().position(is_old);
    let index = index.ok_or(RequestError::OutdatedDecision)?;

    let mut removed = None;
    match (&edit.new, tables.get_mut(index)) {
        (Some(new), Some(table)) if new.kind == old.kind => overwrite(table, new),
        (None, _) => removed = Some(tables.remove(index)),
        _ => return Err(RequestError::OutdatedDecision),
    }
    *item = Item::ArrayOfTables(tables);

    if let Some(table) = removed {
        keep_comments(&mut document, &table);
    }
    Ok(document.to_string())
}

/// Returns `text` followed by `decision`.
pub(crate) fn append(text: &str, decision: &Decision) -> String {
    let mut table = Table::new();
    overwrite(&mut table, decision);

    let separator = match text {
        "" => "",
        _ if text.ends_with('\n') => "\n",
        _ => "\n\n",
    };
    format!("{text}{separator}[[{}]]\n{table}", decision.kind)
}

/// Gives `table` the values of `decision`. The comments of a removed key go above the table.
fn overwrite(table: &mut Table, decision: &Decision) {
    for (key, new) in decision.list_values() {
        match (table.get_mut(key).and_then(Item::as_value_mut), new) {
            (Some(old), Some(mut new)) => {
                new.decor_mut().clone_from(old.decor());
                *old = new;
            }
            (None, Some(new)) => table[key] = Item::Value(new),
            (Some(_), None) => {
                let comments = list_comments_of_key(table, key);
                let prefix = read_raw(table.decor().prefix()).to_owned();
                table.decor_mut().set_prefix(prefix + &comments);
                table.remove(key);
            }
            (None, None) => {}
        }
    }
}

/// Puts the comments of the `removed` table where that table was in `document`.
fn keep_comments(document: &mut DocumentMut, removed: &Table) {
    let mut comments = list_comments(removed.decor());
    for (key, _) in removed {
        comments += &list_comments_of_key(removed, key);
    }

    let arrays = document.iter_mut();
    let tables = arrays.filter_map(|(_, item)| item.as_array_of_tables_mut());
    let later = tables
        .flat_map(|tables| tables.iter_mut())
        .filter(|table| table.position() > removed.position());

    if let Some(next) = later.min_by_key(|table| table.position()) {
        let prefix = comments + read_raw(next.decor().prefix());
        next.decor_mut().set_prefix(prefix);
        return;
    }
    let trailing = comments + read_raw(Some(document.trailing()));
    document.set_trailing(trailing);
}

fn list_comments_of_key(table: &Table, key: &str) -> String {
    let above = table.key(key).map(|key| key.leaf_decor());
    let beside = table[key].as_value().map(Value::decor);
    above.into_iter().chain(beside).map(list_comments).collect()
}

/// Returns the comments in `decor`, each on a line of its own.
fn list_comments(decor: &Decor) -> String {
    let parts = [decor.prefix(), decor.suffix()].map(read_raw);
    let lines = parts.into_iter().flat_map(str::lines).map(str::trim);
    let comments = lines.filter(|line| !line.is_empty());
    comments.flat_map(|line| [line, "\n"]).collect()
}

fn read_raw(text: Option<&RawString>) -> &str {
    text.and_then(RawString::as_str).unwrap_or_default()
}

/// Replaces the `old` contents of the file of the class in `dir` by `new`.
///
/// # Errors
///
/// Fails if the file has other contents by now, or cannot be written.
pub(crate) fn replace_file(dir: &Path, old: &str, new: &str) -> Result<(), CohortError> {
    let _lock = class::lock_file(dir, LOCK, || {})?;
    let present = read_file(dir)?;
    if present == new {
        return Ok(());
    }
    if present != old {
        return Err(AdjustmentsError::Changed.into());
    }

    // If the file is a symbolic link, replace its target.
    let path = dir.join(ADJUSTMENTS);
    let path = path.canonicalize().unwrap_or(path);
    Ok(storage::write(&path, new.as_bytes())?)
}

#[cfg(test)]
mod tests;
