//! Fail points by name.

use super::point::FailPoint;
use std::collections::HashMap;

/// The fail points of a program.
#[derive(Default)]
pub struct FailPointRegistry {
    points: HashMap<String, FailPoint>,
}

impl FailPointRegistry {
    /// Creates an empty registry.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Enables or disables a point, registering it if needed. Existing handles see the change.
    pub fn cfg(&mut self, name: &str, enabled: bool) {
        let point = self.points.entry(name.to_owned()).or_default();
        point.set(enabled);
    }

    /// Returns a handle to the point, if it is registered.
    #[must_use]
    pub fn get(&self, name: &str) -> Option<FailPoint> {
        self.points.get(name).cloned()
    }
}
