//! Merges newly adopted settings into an exercise.toml that the instructor has edited.
//!
//! A key gets its newly adopted value, unless the instructor has changed that key. If both have
//! changed a list, the list gets the additions and the removals of both. The file keeps its
//! comments and layout.

use std::collections::{BTreeMap, BTreeSet};

use toml::{Table, Value};
use toml_edit::{DocumentMut, Item, TableLike};

use crate::adopt::error::ExistingError;

/// The three sides of a merge of one TOML value or table: what the last adoption wrote, what the
/// instructor's file has now, and what this adoption has generated. `None` means that the key is
/// absent on that side.
struct Versions<'a, T> {
    /// The value that the last adoption wrote.
    recorded: Option<&'a T>,
    /// The value that the course has now, which the instructor may have edited.
    own: Option<&'a T>,
    /// The value that this adoption has generated.
    adopted: Option<&'a T>,
}

/// Does a three-way merge of an exercise.toml, and returns the new text. `own` is the file that the
/// course has now, `recorded` holds the settings that the last adoption wrote, and `adopted` is the
/// file that this adoption has generated.
///
/// Without recorded settings, every key of `own` counts as the instructor's choice, except `entry`,
/// the path of the crate's root file.
pub(super) fn merge(
    recorded: Option<&Table>,
    own: &[u8],
    adopted: &[u8],
) -> Result<Vec<u8>, ExistingError> {
    let own_table = parse(own)?;
    let mut only_entry = own_table.clone();
    only_entry.retain(|key, _| key == "entry");

    let mut document: DocumentMut = String::from_utf8_lossy(own).parse().map_err(cannot_edit)?;
    let tables = Versions {
        recorded: recorded.or(Some(&only_entry)),
        own: Some(&own_table),
        adopted: Some(&parse(adopted)?),
    };
    merge_table(tables, document.as_table_mut())?;
    Ok(document.to_string().into_bytes())
}

/// Does a three-way merge of one table of exercise.toml, by editing `output`, the table in the
/// instructor's file.
///
/// `tables` has three sides: `recorded` is the table that the last adoption wrote, `adopted` is the
/// table that this adoption has generated, and `own` is the instructor's present table. Each change
/// from `recorded` to `adopted` is applied, unless the instructor has changed the same key.
fn merge_table(
    tables: Versions<'_, Table>,
    output: &mut dyn TableLike,
) -> Result<(), ExistingError> {
    // Visit only the keys that the last adoption or this adoption has generated. Any other key is
    // the instructor's, and is never touched.
    let adopted_tables = tables.recorded.into_iter().chain(tables.adopted);
    let keys: BTreeSet<&String> = adopted_tables.flat_map(Table::keys).collect();

    for key in keys {
        let values = Versions {
            recorded: tables.recorded.and_then(|table| table.get(key)),
            own: tables.own.and_then(|table| table.get(key)),
            adopted: tables.adopted.and_then(|table| table.get(key)),
        };
        let has_nothing_to_apply =
            values.adopted == values.recorded || values.adopted == values.own;
        if has_nothing_to_apply {
            continue;
        }

        // A subtable is merged key by key, if each side has a table here or nothing.
        if let Some(subtables) = values.convert(Value::as_table) {
            if !output.contains_key(key) {
                output.insert(key, toml_edit::table());
            }
            if let Some(subtable) = output.get_mut(key).and_then(Item::as_table_like_mut) {
                merge_table(subtables, subtable)?;
            }
            continue;
        }

        let is_edited = values.own != values.recorded;
        if !is_edited {
            set(output, key, values.adopted)?;
            continue;
        }

        // Both sides have changed the value, so the instructor's value stays, except that lists are
        // merged. The list `kinds`, of the kinds of tests to grade, cannot be merged, because a
        // missing `kinds` stands for all kinds.
        if key != "kinds"
            && let Some(lists) = values.convert(Value::as_array)
        {
            set(output, key, Some(&Value::Array(merge_list(lists))))?;
        }
    }
    Ok(())
}

impl<'a> Versions<'a, Value> {
    /// Converts all three values to one type, such as a table or a list. A missing value stays
    /// missing. Returns `None` if any value has another type.
    fn convert<T>(&self, convert: fn(&Value) -> Option<&T>) -> Option<Versions<'a, T>> {
        let convert_version = |version: Option<&'a Value>| match version {
            Some(value) => convert(value).map(Some),
            None => Some(None),
        };
        Some(Versions {
            recorded: convert_version(self.recorded)?,
            own: convert_version(self.own)?,
            adopted: convert_version(self.adopted)?,
        })
    }
}

/// Does a three-way merge of a list in exercise.toml. Returns the instructor's list, with the
/// additions and removals applied that this adoption makes to the list of the last adoption.
fn merge_list(lists: Versions<'_, Vec<Value>>) -> Vec<Value> {
    let recorded = lists.recorded.cloned().unwrap_or_default();
    let adopted = lists.adopted.cloned().unwrap_or_default();

    let mut merged = lists.own.cloned().unwrap_or_default();
    merged.retain(|item| adopted.contains(item) || !recorded.contains(item));
    for item in adopted {
        if !recorded.contains(&item) && !merged.contains(&item) {
            merged.push(item);
        }
    }
    merged
}

/// Sets `key` to `value`, or removes the key if `value` is `None`. A changed key keeps its
/// comments.
fn set(table: &mut dyn TableLike, key: &str, value: Option<&Value>) -> Result<(), ExistingError> {
    let Some(value) = value else {
        table.remove(key);
        return Ok(());
    };

    let mut new: toml_edit::Value = value.to_string().parse().map_err(cannot_edit)?;
    if let Some(old) = table.get_mut(key).and_then(Item::as_value_mut) {
        *new.decor_mut() = old.decor().clone();
        *old = new;
    } else {
        table.insert(key, Item::Value(new));
    }
    Ok(())
}

/// Returns an exercise.toml without the tables that name hidden checks, need a judge or declare
/// lints.
pub(super) fn without_hidden_checks(bytes: &[u8]) -> Result<Vec<u8>, ExistingError> {
    let mut table = parse(bytes)?;
    for key in ["budget", "invariant", "core", "lint"] {
        table.remove(key);
    }
    Ok(table.to_string().into_bytes())
}

/// Returns the keys, such as `limits.threads`, in which two texts of an exercise.toml differ. Each
/// key comes with its value in `second`, or with `None` if `second` lacks the key.
pub(super) fn differences(
    first: &[u8],
    second: &[u8],
) -> Result<BTreeMap<String, Option<Value>>, ExistingError> {
    let first = flatten(parse(first)?);
    let second = flatten(parse(second)?);

    let mut differences = BTreeMap::new();
    for key in first.keys().chain(second.keys()) {
        if first.get(key) != second.get(key) {
            differences.insert(key.clone(), second.get(key).cloned());
        }
    }
    Ok(differences)
}

/// Returns the values of a table and of its subtables, by dotted key.
fn flatten(table: Table) -> BTreeMap<String, Value> {
    let mut values = BTreeMap::new();
    for (key, value) in table {
        if let Value::Table(subtable) = value {
            for (subkey, value) in flatten(subtable) {
                values.insert(format!("{key}.{subkey}"), value);
            }
        } else {
            values.insert(key, value);
        }
    }
    values
}

pub(super) fn parse(bytes: &[u8]) -> Result<Table, ExistingError> {
    toml::from_slice(bytes).map_err(|error| ExistingError::ParseSettings(Box::new(error)))
}

fn cannot_edit(error: toml_edit::TomlError) -> ExistingError {
    ExistingError::EditSettings(Box::new(error))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn merged(recorded: Option<&str>, own: &str, adopted: &str) -> String {
        let recorded = recorded.map(|text| text.parse().expect("valid TOML"));
        let bytes = merge(recorded.as_ref(), own.as_bytes(), adopted.as_bytes());
        String::from_utf8(bytes.expect("valid TOML")).expect("a text")
    }

    #[test]
    fn changed_keys_and_comments_survive_a_merge() {
        let recorded = "title = 'a'\ngenerated = true\nallows = ['x', 'y']\n[limits]\ncpu_ms = 1\n";
        let own = "# Note\ntitle = 'a' # Short\ngenerated = true\nallows = ['x', 'y', 'own']\n\
                   [limits]\ncpu_ms = 5\n[[requirement]]\nid = 'R1'\n";
        let adopted = "title = 'b'\nallows = ['y', 'z']\n[limits]\ncpu_ms = 2\nthreads = 3\n";

        let expected = "# Note\ntitle = \"b\" # Short\nallows = [\"y\", \"own\", \"z\"]\n\
                        [limits]\ncpu_ms = 5\nthreads = 3\n[[requirement]]\nid = 'R1'\n";
        assert_eq!(merged(Some(recorded), own, adopted), expected);
    }

    #[test]
    fn a_merge_without_a_record_only_adds_and_moves_the_entry() {
        let own = "entry = 'a'\ntitle = 'own'\ntests = { kinds = ['unit'], secret = ['s'] }\n";
        let adopted = "entry = 'b'\ntitle = 'b'\nlimits.threads = 3\n\
                       [tests]\nkinds = ['doc']\ndata = ['d']\n";

        let expected = "entry = 'b'\ntitle = 'own'\nlimits.threads = 3\n\
                        [tests]\nkinds = ['unit']\nsecret = ['s']\ndata = ['d']\n";
        let actual: Table = merged(None, own, adopted).parse().expect("valid TOML");
        assert_eq!(actual, expected.parse().expect("valid TOML"));
    }
}
