//! A service with two fail points.

use super::{FailPointError, FailPointRegistry};
use crate::fail_point;
use std::collections::HashMap;
use std::sync::{PoisonError, RwLock};

/// The point at which a write fails.
const WRITE: &str = "db_write_fail";
/// The point at which a read fails.
const READ: &str = "db_read_timeout";

/// A key-value store with the fail points `db_write_fail` and `db_read_timeout`.
pub struct DatabaseService {
    registry: FailPointRegistry,
    values: RwLock<HashMap<String, String>>,
}

impl DatabaseService {
    /// Creates an empty database. Its fail points start disabled unless `registry` already
    /// configures them.
    #[must_use]
    pub fn new(mut registry: FailPointRegistry) -> Self {
        for point in [WRITE, READ] {
            if registry.get(point).is_none() {
                registry.cfg(point, false);
            }
        }
        Self {
            registry,
            values: RwLock::default(),
        }
    }

    /// Returns the fail point registry.
    #[must_use]
    pub fn registry(&self) -> &FailPointRegistry {
        &self.registry
    }

    /// Writes a key.
    ///
    /// # Errors
    ///
    /// Fails without writing if `db_write_fail` fires.
    pub fn write(&self, key: &str, value: &str) -> Result<(), FailPointError> {
        fail_point!(self.registry, WRITE);
        let mut values = self.values.write().unwrap_or_else(PoisonError::into_inner);
        values.insert(key.to_owned(), value.to_owned());
        Ok(())
    }

    /// Returns the value of `key`, or an empty string if it was never written.
    ///
    /// # Errors
    ///
    /// Fails if `db_read_timeout` fires.
    pub fn read(&self, key: &str) -> Result<String, FailPointError> {
        fail_point!(self.registry, READ);
        let values = self.values.read().unwrap_or_else(PoisonError::into_inner);
        Ok(values.get(key).cloned().unwrap_or_default())
    }

    /// Enables a fail point. Unknown names are ignored, so that a typo does not register a new
    /// point.
    pub fn enable_fail(&mut self, name: &str) {
        self.turn(name, true);
    }

    /// Disables a fail point. Unknown names are ignored.
    pub fn disable_fail(&mut self, name: &str) {
        self.turn(name, false);
    }

    fn turn(&mut self, name: &str, enabled: bool) {
        if self.registry.get(name).is_some() {
            self.registry.cfg(name, enabled);
        }
    }
}
