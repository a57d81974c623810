//! Application data propagated with a request.

use std::collections::HashMap;

/// Key-value pairs for downstream services, such as a user or tenant ID. Unlike span attributes,
/// they are not exported.
#[derive(Debug, Clone, Default)]
pub struct Baggage {
    items: HashMap<String, String>,
}

impl Baggage {
    /// Creates empty baggage.
    pub fn new() -> Self {
        Self::default()
    }

    /// Sets an item, replacing any previous value.
    ///
    /// ```
    /// use ex07::Baggage;
    ///
    /// let mut baggage = Baggage::new();
    /// baggage.set("tenant", "acme");
    /// assert_eq!(baggage.get("tenant"), Some("acme"));
    /// ```
    pub fn set(&mut self, key: impl Into<String>, value: impl Into<String>) {
        self.items.insert(key.into(), value.into());
    }

    /// The value of an item.
    pub fn get(&self, key: &str) -> Option<&str> {
        self.items.get(key).map(String::as_str)
    }

    /// Removes an item, if present.
    pub fn remove(&mut self, key: &str) {
        self.items.remove(key);
    }

    /// All items, in no particular order.
    pub fn iter(&self) -> impl Iterator<Item = (&str, &str)> {
        self.items.iter().map(|(key, value)| (key.as_str(), value.as_str()))
    }
}
