//! Key-value documents with last-writer-wins semantics per key.
//!
//! As in the Automerge library, a write supersedes the writes it has observed, and all replicas
//! pick the same winner among concurrent writes.

mod value;

use std::cmp::Ordering;
use std::collections::HashMap;

pub use value::Value;

/// A document that can be merged with other replicas.
///
/// Each key has a logical clock that every write increments, so a write wins over all writes it has
/// observed. Wall-clock timestamps cannot guarantee this because of clock skew. Ties go to the
/// larger value, so replicas agree without needing IDs.
#[derive(Clone, Debug, Default)]
pub struct Automerge {
    data: HashMap<String, (u64, Value)>,
}

impl Automerge {
    /// An empty document.
    ///
    /// ```
    /// assert!(ex17::automerge::Automerge::new().get("name").is_none());
    /// ```
    pub fn new() -> Self {
        Self::default()
    }

    /// Writes a value under a key.
    ///
    /// ```
    /// use ex17::automerge::{Automerge, Value};
    ///
    /// let mut document = Automerge::new();
    /// document.put("age", Value::Int(30));
    /// document.put("age", Value::Int(31));
    /// assert!(matches!(document.get("age"), Some(Value::Int(31))));
    /// ```
    pub fn put(&mut self, key: &str, value: Value) {
        self.write(key, value);
    }

    fn write(&mut self, key: &str, value: Value) {
        let number = self.data.get(key).map_or(0, |(number, _)| *number) + 1;
        self.data.insert(key.to_owned(), (number, value));
    }

    /// The value under a key.
    ///
    /// ```
    /// use ex17::automerge::{Automerge, Value};
    ///
    /// let mut document = Automerge::new();
    /// document.put("done", Value::Bool(true));
    /// assert!(matches!(document.get("done"), Some(Value::Bool(true))));
    /// ```
    pub fn get(&self, key: &str) -> Option<&Value> {
        self.read(key)
    }

    fn read(&self, key: &str) -> Option<&Value> {
        self.data.get(key).map(|(_, value)| value)
    }

    /// Merges `other` into this document, keeping the latest write for each key.
    ///
    /// ```
    /// use ex17::automerge::{Automerge, Value};
    ///
    /// let (mut one, mut two) = (Automerge::new(), Automerge::new());
    /// one.put("a", Value::Int(1));
    /// two.put("b", Value::Int(2));
    /// one.merge(&two);
    /// assert!(one.get("a").is_some() && one.get("b").is_some());
    /// ```
    pub fn merge(&mut self, other: &Self) {
        for (key, (number, value)) in &other.data {
            let wins = self.data.get(key).is_none_or(|(mine, present)| {
                let order = mine.cmp(number).then_with(|| present.compare(value));
                order == Ordering::Less
            });
            if wins {
                self.data.insert(key.clone(), (*number, value.clone()));
            }
        }
    }
}

/// A document that commits each write automatically.
#[derive(Clone, Debug, Default)]
pub struct AutoCommit {
    document: Automerge,
}

impl AutoCommit {
    /// Creates an empty document.
    ///
    /// ```
    /// assert_eq!(ex17::automerge::AutoCommit::new().keys().count(), 0);
    /// ```
    pub fn new() -> Self {
        Self::default()
    }

    /// Creates an empty document for an actor. The name is unused, because an `AutoCommit` is never
    /// merged.
    ///
    /// ```
    /// assert_eq!(ex17::automerge::AutoCommit::with_actor("paris").keys().count(), 0);
    /// ```
    pub fn with_actor(_actor: &str) -> Self {
        Self::new()
    }

    /// Writes and commits a value. Never fails, because the document is in memory.
    ///
    /// ```
    /// use ex17::automerge::{AutoCommit, Value};
    ///
    /// let mut document = AutoCommit::new();
    /// document.put("name", Value::String("Alice".to_string()))?;
    /// assert!(matches!(document.get("name"), Some(Value::String(name)) if name == "Alice"));
    /// # Ok::<(), String>(())
    /// ```
    pub fn put(&mut self, key: &str, value: Value) -> Result<(), String> {
        self.document.write(key, value);
        Ok(())
    }

    /// The value under a key.
    ///
    /// ```
    /// assert!(ex17::automerge::AutoCommit::new().get("name").is_none());
    /// ```
    pub fn get(&self, key: &str) -> Option<&Value> {
        self.document.read(key)
    }

    /// Iterates over the keys in arbitrary order.
    ///
    /// ```
    /// use ex17::automerge::{AutoCommit, Value};
    ///
    /// let mut document = AutoCommit::new();
    /// document.put("age", Value::Int(30))?;
    /// assert_eq!(document.keys().collect::<Vec<_>>(), ["age"]);
    /// # Ok::<(), String>(())
    /// ```
    pub fn keys(&self) -> impl Iterator<Item = &String> {
        self.document.data.keys()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn number(document: &Automerge) -> i64 {
        match document.get("x") {
            Some(Value::Int(number)) => *number,
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn concurrent_writes_have_one_winner() {
        let (mut a, mut b) = (Automerge::new(), Automerge::new());
        a.put("x", Value::Int(1));
        b.put("x", Value::Int(2));
        let old = a.clone();
        a.merge(&b);
        b.merge(&old);
        assert_eq!((number(&a), number(&b)), (2, 2));
    }

    #[test]
    fn a_write_wins_over_what_it_has_seen() {
        let (mut a, mut b) = (Automerge::new(), Automerge::new());
        (0..9).for_each(|value| b.put("x", Value::Int(value)));
        a.merge(&b);
        a.put("x", Value::Int(-1));
        b.merge(&a);
        assert_eq!(number(&b), -1);
    }
}
