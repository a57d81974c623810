//! Documents: named values, where the last write to a name wins.

use std::collections::HashMap;
use std::iter;

/// A value in a document.
#[derive(Clone, Debug)]
pub enum Value {
    /// Null, which differs from the absence of a value.
    Null,
    /// True or false.
    Bool(bool),
    /// An integer.
    Int(i64),
    /// A floating-point number.
    Float(f64),
    /// A string.
    String(String),
    /// An ordered list of values.
    List(Vec<Value>),
    /// Values by name.
    Map(HashMap<String, Value>),
}

/// A document that commits each write on behalf of an actor (R15).
#[derive(Clone, Debug, Default)]
pub struct AutoCommit {
    // Your choice.
}

impl AutoCommit {
    /// Creates an empty document (R15).
    pub fn new() -> Self {
        todo!()
    }

    /// Creates an empty document for an actor (R15).
    pub fn with_actor(actor: &str) -> Self {
        todo!("with_actor {actor}")
    }

    /// Writes a value under a key (R15).
    pub fn put(&mut self, key: &str, value: Value) -> Result<(), String> {
        todo!("put {key} {value:?}")
    }

    /// Returns the last value written under a key (R15).
    pub fn get(&self, key: &str) -> Option<&Value> {
        todo!("get {key}")
    }

    /// Returns the written keys, each once (R15).
    #[allow(unreachable_code)]
    pub fn keys(&self) -> impl Iterator<Item = &String> {
        todo!();
        iter::empty()
    }
}

/// A document that can be merged (R16).
#[derive(Clone, Debug, Default)]
pub struct Automerge {
    // Your choice.
}

impl Automerge {
    /// Creates an empty document (R16).
    pub fn new() -> Self {
        todo!()
    }

    /// Writes a value under a key (R16).
    pub fn put(&mut self, key: &str, value: Value) {
        todo!("put {key} {value:?}")
    }

    /// Returns the last value written under a key (R16).
    pub fn get(&self, key: &str) -> Option<&Value> {
        todo!("get {key}")
    }

    /// Merges the other document's writes (R16).
    pub fn merge(&mut self, other: &Self) {
        todo!("merge {other:?}")
    }
}
