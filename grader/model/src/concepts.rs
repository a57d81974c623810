//! The concepts of the course, from `rubrics/concepts.toml`.

use std::collections::BTreeMap;

use super::language::Text;

/// All concepts of the course by their codes, such as `5.4.4.k`.
pub type Concepts = BTreeMap<String, Concept>;

/// One concept that the course teaches.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Concept {
    /// The name shown to students.
    pub title: Text,
    /// The title of the concept's topic.
    pub topic: Text,
    /// The reason why no check can cover the concept. `None` for a concept that checks should
    /// cover.
    pub unchecked: Option<String>,
}
