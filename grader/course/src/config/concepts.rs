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
        source.require_unique("topic.*.code", file.topic.iter().map(|topic| &topic.code));

        let mut concepts = Concepts::new();
        for (index, topic) in file.topic.into_iter().enumerate() {
            let path = format!("topic.{index}");
            source.require_text(&format!("{path}.title"), &topic.title);
            validate_unchecked(&topic, &path, source);
            concepts.extend(list_concepts(topic, &path, source));
        }
        Some(concepts)
    })
}

/// Requires each key in a topic's table `unchecked` to name one of the topic's concepts, and to
/// have a reason as its value. That table lists the concepts that no check tests.
fn validate_unchecked(topic: &Topic, topic_path: &str, source: &mut Source<'_>) {
    for (letter, reason) in &topic.unchecked {
        let path = format!("{topic_path}.unchecked.{letter}");
        source.require_line(&path, reason);
        if !topic.concepts.contains_key(letter) {
            source.report(
                &path,
                format!("unknown concept `{letter}`"),
                "add it to `concepts`, or remove this line",
            );
        }
    }
}

/// Validates the concepts of a topic, and returns them by their full code, such as `5.4.4.k`.
fn list_concepts(topic: Topic, topic_path: &str, source: &mut Source<'_>) -> Concepts {
    let mut concepts = Concepts::new();
    for (letter, title) in topic.concepts {
        let path = format!("{topic_path}.concepts.{letter}");
        let code = format!("{}.{letter}", topic.code);
        require_code(source, &path, &code);
        source.require_text(&path, &title);

        let concept = Concept {
            title,
            topic: topic.title.clone(),
            unchecked: topic.unchecked.get(&letter).cloned(),
        };
        concepts.insert(code, concept);
    }
    concepts
}

/// Requires a well-formed concept code.
fn require_code(source: &mut Source<'_>, path: &str, code: &str) {
    let is_valid = code.contains('.') && code.split('.').all(is_word);
    if !is_valid {
        source.report(
            path,
            format!("invalid concept code `{code}`"),
            "write a topic, a dot and a key, as in `5.4.4.k` or `sets.hashing`",
        );
    }
}

fn is_word(part: &str) -> bool {
    !part.is_empty() && part.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'-')
}
