//! Tells from the schemas where a misplaced key belongs.
//!
//! TOML puts a key into the last table above it, so one that is appended to a file often goes astray.

use schemars::JsonSchema;
use schemars::generate::SchemaSettings;
use serde_json::Value;
use toml::de::DeValue;

use super::{CourseFile, RubricFile};
use moulinette_model::exercise::Exercise;

/// Returns the schema of `F`, without references.
pub fn schema<F: JsonSchema>() -> Value {
    let settings = SchemaSettings::default().with(|settings| settings.inline_subschemas = true);
    settings
        .into_generator()
        .into_root_schema_for::<F>()
        .to_value()
}

/// Says where the key at byte `offset` belongs, if that is another table or another file.
pub fn advise(document: &DeValue<'_>, own: &Value, offset: usize) -> Option<String> {
    let key = undeclared_key(document, own, offset)?;
    let within =
        |schema: &Value| Some(places(schema, "", key).join(" or ")).filter(|text| !text.is_empty());
    let place = within(own).or_else(|| {
        let files = [
            ("course.toml", schema::<CourseFile>()),
            ("the rubric of an exercise", schema::<RubricFile>()),
            ("exercise.toml", schema::<Exercise>()),
        ];
        let mut files = files.iter();
        files.find_map(|(file, schema)| Some(format!("in {file}, {}", within(schema)?)))
    })?;
    Some(format!("`{key}` belongs {place}"))
}

/// Returns the key of the entry at byte `offset`, unless its table declares it.
fn undeclared_key<'d>(value: &'d DeValue<'_>, schema: &Value, offset: usize) -> Option<&'d str> {
    match value {
        DeValue::Array(items) => items
            .iter()
            .find_map(|item| undeclared_key(item.get_ref(), &schema["items"], offset)),
        DeValue::Table(table) => table.iter().find_map(|(key, value)| {
            let name: &str = key.get_ref();
            match schema["properties"].get(name) {
                Some(schema) => undeclared_key(value.get_ref(), schema, offset),
                None => {
                    (key.span().contains(&offset) || value.span().contains(&offset)).then_some(name)
                }
            }
        }),
        _ => None,
    }
}

/// Describes the tables at or below `path` that declare `key`.
fn places(schema: &Value, path: &str, key: &str) -> Vec<String> {
    let (table, place) = match schema.get("items") {
        Some(item) => (item, format!("in `[[{path}]]`")),
        None if path.is_empty() => (schema, "at the top, above the first table".to_owned()),
        None => (schema, format!("in `[{path}]`")),
    };
    if table["properties"].get(key).is_some() {
        return vec![place];
    }
    let children = table["properties"].as_object().into_iter().flatten();
    let below = children
        .map(|(name, child)| places(child, format!("{path}.{name}").trim_start_matches('.'), key));
    below.flatten().collect()
}
