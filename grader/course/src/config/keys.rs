//! Tells from the schemas where a misplaced key belongs.
//!
//! TOML puts a key into the last table above the key, so a key that is appended to a file often
//! ends up in the wrong table.

use schemars::JsonSchema;
use schemars::generate::SchemaSettings;
use serde_json::Value;
use toml::de::DeValue;

use super::file_schemas;
use moulinette_model::ids::ExerciseId;

/// The remedy for a budget's limit outside `[budget_limits]`.
pub(super) const BUDGET_LIMIT_ADVICE: &str =
    "the limit of a budget belongs in the rubric, in `[budget_limits]`";

/// The remedy for a malformed entry of `[timeouts]`.
const TIMEOUTS_ADVICE: &str =
    "write an entry such as `default = { cpu_ms = 250, wait_ms = 1000, sleep_ms = 0 }`";

/// Returns the JSON schema of `F`, with every subschema written out in place of a reference.
pub(super) fn schema<F: JsonSchema>() -> Value {
    let settings = SchemaSettings::default().with(|settings| settings.inline_subschemas = true);
    settings
        .into_generator()
        .into_root_schema_for::<F>()
        .to_value()
}

/// If the key at the byte `offset` of `document` belongs in another table or another file, returns
/// advice that names the right place. `own_schema` is the schema of `document`.
pub(crate) fn advise(document: &DeValue<'_>, own_schema: &Value, offset: usize) -> Option<String> {
    let (key, table_schema) = undeclared_key(document, own_schema, offset)?;
    if key == "limit" {
        return Some(BUDGET_LIMIT_ADVICE.to_owned());
    }

    if *table_schema == own_schema["properties"]["timeouts"] {
        return Some(TIMEOUTS_ADVICE.to_owned());
    }

    // In `[penalties]`, `cap` means the cap of a penalty. Elsewhere it means `critical_cap`.
    let fits_subtable = table_schema != own_schema && !places(table_schema, "", key).is_empty();
    if !fits_subtable && let Some(full_key) = complete(key, own_schema) {
        return Some(format!(
            "write `{full_key}` at the top, above the first table"
        ));
    }

    let own_places = places(own_schema, "", key);
    if !own_places.is_empty() {
        return Some(format!("`{key}` belongs {}", own_places.join(" or ")));
    }

    let mut elsewhere = Vec::new();
    for (file, schema) in file_schemas() {
        let other_places = places(&schema, "", key);
        if is_table(&schema["properties"][key]) {
            // At the top of a file, a table would take the keys below it.
            elsewhere.push(format!("at the end of {file}"));
        } else if !other_places.is_empty() {
            elsewhere.push(format!("in {file}, {}", other_places.join(" or ")));
        }
    }
    if !elsewhere.is_empty() {
        return Some(format!("`{key}` belongs {}", elsewhere.join(", or ")));
    }

    // The keys of `[weights]` are the IDs of exercises, which no schema lists.
    let is_exercise = key
        .parse::<ExerciseId>()
        .is_ok_and(|id| id.number().is_some());
    let has_weights = own_schema["properties"].get("weights").is_some();
    (is_exercise && has_weights)
        .then(|| "the weight of an exercise belongs below a line `[weights]`".to_owned())
}

/// Returns whether `schema` describes a table, or an array of tables.
fn is_table(schema: &Value) -> bool {
    schema.get("items").unwrap_or(schema)["type"] == "object"
}

/// Returns the top-level key of `schema` whose last words are `key`.
fn complete<'s>(key: &str, schema: &'s Value) -> Option<&'s String> {
    let ending = format!("_{key}");
    let mut names = schema["properties"].as_object()?.keys();
    names.find(|name| name.ends_with(&ending))
}

/// Searches the TOML `value` for the key-value pair at the byte `offset`. Returns the pair's key
/// and the schema of its table, if that schema does not allow the key.
fn undeclared_key<'a>(
    value: &'a DeValue<'_>,
    schema: &'a Value,
    offset: usize,
) -> Option<(&'a str, &'a Value)> {
    if let DeValue::Array(items) = value {
        return items
            .iter()
            .find_map(|item| undeclared_key(item.get_ref(), &schema["items"], offset));
    }

    for (key, child) in value.as_table()? {
        let name: &str = key.get_ref();
        if let Some(child_schema) = schema["properties"].get(name) {
            if let Some(nested) = undeclared_key(child.get_ref(), child_schema, offset) {
                return Some(nested);
            }
        } else if key.span().contains(&offset) || child.span().contains(&offset) {
            return Some((name, schema));
        }
    }
    None
}

/// Returns a description, such as "in `[late]`", of each table that allows `key`. The search starts
/// at the table `path`, whose schema is `schema`.
fn places(schema: &Value, path: &str, key: &str) -> Vec<String> {
    let (table, place) = match schema.get("items") {
        Some(item) => (item, format!("in `[[{path}]]`")),
        None if path.is_empty() => (schema, "at the top, above the first table".to_owned()),
        None => (schema, format!("in `[{path}]`")),
    };
    let Some(properties) = table["properties"].as_object() else {
        return Vec::new();
    };
    if properties.contains_key(key) {
        return vec![place];
    }

    let mut below = Vec::new();
    for (name, child) in properties {
        let child_path = format!("{path}.{name}");
        below.extend(places(child, child_path.trim_start_matches('.'), key));
    }
    below
}
