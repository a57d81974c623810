//! Turns the settings of a TOML file into a flat map of text, so that two versions can be compared.

use std::collections::BTreeMap;

use toml::{Table, Value};

/// The value of each setting as text, by a dotted key such as `late.floor`.
pub type Values = BTreeMap<String, String>;

/// Returns the settings in `text`. Invalid TOML has none.
pub fn read(text: &str) -> Values {
    let mut values = Values::new();
    flatten("", &text.parse().unwrap_or_default(), &mut values);
    values
}

/// Adds all values of `table` and of its nested tables to `values`, under dotted keys that start
/// with `prefix`. Titles and notes for markers are left out, because they change no mark.
pub fn flatten(prefix: &str, table: &Table, values: &mut Values) {
    for (key, value) in table {
        if key == "title" || key == "note" {
            continue;
        }
        match value {
            Value::Table(inner) => flatten(&format!("{prefix}{key}."), inner, values),
            Value::Array(items) if items.iter().all(Value::is_table) => {
                for (index, item) in items.iter().filter_map(Value::as_table).enumerate() {
                    let name = name_item(item, index);
                    flatten(&format!("{prefix}{key}.{name}."), item, values);
                }
            }
            _ => {
                values.insert(format!("{prefix}{key}"), show(value));
            }
        }
    }
}

/// Returns the key for a table in an array: its `id`, `name` or `letter`, so that reordering the
/// array is no change. A table without any of these goes by its `index`.
fn name_item(item: &Table, index: usize) -> String {
    for key in ["id", "name", "letter"] {
        if let Some(name) = item.get(key) {
            return show(name);
        }
    }
    index.to_string()
}

/// Formats a value so that `50` equals `50.0`, and a quoted date equals a bare one.
pub fn show(value: &Value) -> String {
    match value {
        Value::String(text) => text.clone(),
        Value::Float(number) => number.to_string(),
        Value::Datetime(date) => date.to_string(),
        Value::Array(items) => {
            let shown: Vec<String> = items.iter().map(show).collect();
            format!("[{}]", shown.join(", "))
        }
        value => value.to_string(),
    }
}
