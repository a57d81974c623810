//! Merges newly adopted settings into an exercise.toml that the instructor has edited.
//!
//! A key follows the adoption unless the instructor has changed it. A list that both have changed
//! gets the additions and removals of both. Comments and layout stay.

use std::collections::{BTreeMap, BTreeSet};

use toml::{Table, Value};
use toml_edit::{DocumentMut, Item, TableLike};

use super::AdoptError;

/// One key, or one table, in three versions.
struct Versions<'a, T> {
    recorded: Option<&'a T>,
    own: Option<&'a T>,
    adopted: Option<&'a T>,
}

/// Returns the instructor's `own` file with the changes from the `recorded` settings to the
/// `adopted` ones. Without a record, every key but `entry` counts as the instructor's.
pub(super) fn merge(
    recorded: Option<&Table>,
    own: &[u8],
    adopted: &[u8],
) -> Result<Vec<u8>, AdoptError> {
    let own_table = parse(own)?;
    let mut only_entry = own_table.clone();
    only_entry.retain(|key, _| key == "entry");

    let mut document: DocumentMut = String::from_utf8_lossy(own).parse().map_err(invalid)?;
    let tables = Versions {
        recorded: recorded.or(Some(&only_entry)),
        own: Some(&own_table),
        adopted: Some(&parse(adopted)?),
    };
    merge_table(tables, document.as_table_mut())?;
    Ok(document.to_string().into_bytes())
}

fn merge_table(tables: Versions<'_, Table>, output: &mut dyn TableLike) -> Result<(), AdoptError> {
    let adopted_tables = tables.recorded.into_iter().chain(tables.adopted);
    let keys: BTreeSet<&String> = adopted_tables.flat_map(Table::keys).collect();

    for key in keys {
        let values = Versions {
            recorded: tables.recorded.and_then(|table| table.get(key)),
            own: tables.own.and_then(|table| table.get(key)),
            adopted: tables.adopted.and_then(|table| table.get(key)),
        };
        if values.adopted == values.recorded || values.adopted == values.own {
            continue;
        }

        if let Some(subtables) = values.all(Value::as_table) {
            if !output.contains_key(key) {
                output.insert(key, toml_edit::table());
            }
            if let Some(subtable) = output.get_mut(key).and_then(Item::as_table_like_mut) {
                merge_table(subtables, subtable)?;
            }
        } else if values.own == values.recorded {
            set(output, key, values.adopted)?;
        } else if let Some(lists) = values.all(Value::as_array)
            // A missing `kinds` stands for all kinds, not for none.
            && key != "kinds"
        {
            set(output, key, Some(&Value::Array(merge_list(lists))))?;
        }
    }
    Ok(())
}

impl<'a> Versions<'a, Value> {
    /// Converts each version that exists, unless one has another type.
    fn all<T>(&self, convert: fn(&Value) -> Option<&T>) -> Option<Versions<'a, T>> {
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

/// Sets or removes a key. A key that stays keeps its comments.
fn set(table: &mut dyn TableLike, key: &str, value: Option<&Value>) -> Result<(), AdoptError> {
    let Some(value) = value else {
        table.remove(key);
        return Ok(());
    };

    let mut new: toml_edit::Value = value.to_string().parse().map_err(invalid)?;
    if let Some(old) = table.get_mut(key).and_then(Item::as_value_mut) {
        *new.decor_mut() = old.decor().clone();
        *old = new;
    } else {
        table.insert(key, Item::Value(new));
    }
    Ok(())
}

/// Removes the settings that name hidden checks, need a judge or declare lints.
pub(super) fn without_hidden_checks(bytes: &[u8]) -> Result<Vec<u8>, AdoptError> {
    let mut table = parse(bytes)?;
    for key in ["budget", "invariant", "core", "lint"] {
        table.remove(key);
    }
    Ok(table.to_string().into_bytes())
}

/// Returns the keys, such as `limits.threads`, in which two files differ, with their values in the
/// second.
pub(super) fn differences(
    first: &[u8],
    second: &[u8],
) -> Result<BTreeMap<String, Option<Value>>, AdoptError> {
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

pub(super) fn parse(bytes: &[u8]) -> Result<Table, AdoptError> {
    toml::from_slice(bytes).map_err(invalid)
}

fn invalid(error: impl std::error::Error) -> AdoptError {
    AdoptError::Input(format!("exercise.toml is invalid: {error}"))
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
