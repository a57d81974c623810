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
    /// Creates an empty database. Its fail points start disabled.
    #[must_use]
    pub fn new(mut registry: FailPointRegistry) -> Self {
        registry.cfg(WRITE, false);
        registry.cfg(READ, false);
        Self {
            registry,
            values: RwLock::default(),
        }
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

    /// Enables a fail point.
    pub fn enable_fail(&mut self, name: &str) {
        self.registry.cfg(name, true);
    }

    /// Disables a fail point.
    pub fn disable_fail(&mut self, name: &str) {
        self.registry.cfg(name, false);
    }
}
