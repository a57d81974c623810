//! Parses `rubrics/concepts.toml`.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::Deserialize;

use super::source::{Source, parse};
use crate::diagnostic::Diagnostic;
use moulinette_model::concepts::{Concept, Concepts};
use moulinette_model::language::Text;

#[derive(Deserialize, JsonSchema)]
struct ConceptsFile {
    #[serde(default)]
    topic: Vec<Topic>,
}

#[derive(Deserialize, JsonSchema)]
struct Topic {
    code: String,
    title: Text,
    concepts: BTreeMap<String, Text>,
    #[serde(default)]
    unchecked: BTreeMap<String, String>,
}

/// Parses the concepts of the course.
pub fn concepts(path: &str, text: &str) -> Result<Concepts, Vec<Diagnostic>> {
    parse(path, text, |file: ConceptsFile, source| {
        let mut concepts = Concepts::new();
        source.require_unique("topic.*.code", file.topic.iter().map(|topic| &topic.code));
        for (index, topic) in file.topic.into_iter().enumerate() {
            source.require_text(&format!("topic.{index}.title"), &topic.title);
            for (letter, reason) in &topic.unchecked {
                let path = format!("topic.{index}.unchecked.{letter}");
                source.require_line(&path, reason);
                if !topic.concepts.contains_key(letter) {
                    source.report(
                        &path,
                        format!("unknown concept `{letter}`"),
                        "add it to `concepts`, or remove this line",
                    );
                }
            }
            for (letter, title) in topic.concepts {
                let path = format!("topic.{index}.concepts.{letter}");
                let code = format!("{}.{letter}", topic.code);
                require_code(source, &path, &code);
                source.require_text(&path, &title);
                let unchecked = topic.unchecked.get(&letter).cloned();
                concepts.insert(
                    code,
                    Concept {
                        title,
                        topic: topic.title.clone(),
                        unchecked,
                    },
                );
            }
        }
        Some(concepts)
    })
}

/// Requires a well-formed concept code.
pub(super) fn require_code(source: &mut Source<'_>, path: &str, code: &str) {
    let is_word = |part: &str| {
        !part.is_empty() && part.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'-')
    };
    if !code.contains('.') || !code.split('.').all(is_word) {
        source.report(
            path,
            format!("invalid concept code `{code}`"),
            "write a topic, a dot and a key, as in `5.4.4.k` or `sets.hashing`",
        );
    }
}
