//! Fail points by name.

use super::point::{FailPoint, Mode};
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
        self.set(name, if enabled { Mode::On } else { Mode::Off });
    }

    /// Makes a point fire on its next `times` evaluations only.
    pub fn cfg_times(&mut self, name: &str, times: u32) {
        self.set(name, Mode::Times(times));
    }

    /// Makes a point fire with the given probability: never if it is 0 or less, always if 1 or
    /// more.
    pub fn cfg_chance(&mut self, name: &str, probability: f64) {
        self.set(name, Mode::Chance(probability));
    }

    fn set(&mut self, name: &str, mode: Mode) {
        let point = self.points.entry(name.to_owned()).or_insert_with(FailPoint::new);
        point.set(mode);
    }

    /// Returns a handle to the point, if it is registered.
    #[must_use]
    pub fn get(&self, name: &str) -> Option<FailPoint> {
        self.points.get(name).cloned()
    }
}
