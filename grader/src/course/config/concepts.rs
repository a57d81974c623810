//! rubrics/concepts.toml.

use std::collections::BTreeMap;

use super::exercise::is_concept;
use super::reader::{Source, Table};
use crate::course::diagnostic::Diagnostic;
use crate::model::concepts::{Concept, Concepts};

/// Reads the concepts of the course.
pub fn concepts(path: &str, text: &str) -> Result<Concepts, Vec<Diagnostic>> {
    Source::read(path, text, read)
}

fn read(table: &Table<'_>) -> Option<Concepts> {
    let mut concepts = Concepts::new();
    for topic in table.tables("topic") {
        let code = topic.required("code").and_then(|value| value.line());
        topic.required("title").and_then(|value| value.line());
        let named = topic.required("concepts").and_then(|value| value.table());
        let excused = topic.optional("unchecked").and_then(|value| value.table());
        topic.finish();
        let (Some(code), Some(named)) = (code, named) else {
            continue;
        };
        let mut reasons = BTreeMap::new();
        for (letter, spot, reason) in excused.iter().flat_map(Table::entries) {
            reasons.insert(letter, (spot, reason.line()));
        }
        for (letter, spot, title) in named.entries() {
            let code = format!("{code}.{letter}");
            if !is_concept(&code) {
                spot.complain(
                    &format!("`{code}` is no concept"),
                    "name it by one or two small letters",
                );
            }
            let unchecked = reasons.remove(letter).and_then(|(_, reason)| reason);
            let title = title.line().unwrap_or_default();
            if concepts.insert(code.clone(), Concept { title, unchecked }).is_some() {
                spot.complain(&format!("`{code}` stands twice"), "give each topic once");
            }
        }
        for (spot, _) in reasons.into_values() {
            spot.complain(
                "there is no such concept",
                "name it under `concepts` first, or drop the reason",
            );
        }
    }
    Some(concepts)
}
