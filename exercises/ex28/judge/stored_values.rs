//! The properties of a database's reads and writes.

use std::collections::{BTreeMap, BTreeSet};

use ex28_protocol::{Response, Script, Step};
use judge::{Case, Violation, ensure};

use crate::judge::{READ, WRITE};

/// A model of a database, which follows the results that a script has seen.
#[derive(Default)]
struct Database<'c> {
    /// The value of each key's last successful write.
    values: BTreeMap<&'c str, &'c str>,
    /// The key and the value of each failed write.
    failed_writes: BTreeSet<(&'c str, &'c str)>,
    is_write_point_enabled: bool,
    is_read_point_enabled: bool,
    /// The setting of each point in the registry that the next database will own.
    next_registry: BTreeMap<&'c str, bool>,
}

impl<'c> Database<'c> {
    /// Records the effect of a step that has given this response.
    fn apply(&mut self, step: &'c Step, response: &Response) {
        match (step, response) {
            (Step::cfg { name, enabled }, _) => {
                self.next_registry.insert(name, *enabled);
            }
            (Step::new_database {}, _) => {
                *self = Self {
                    is_write_point_enabled: self.next_registry.get(WRITE) == Some(&true),
                    is_read_point_enabled: self.next_registry.get(READ) == Some(&true),
                    ..Self::default()
                };
            }
            (Step::enable_fail { name }, _) => self.switch(name, true),
            (Step::disable_fail { name }, _) => self.switch(name, false),
            (Step::write { key, value }, Response::write(Ok(()))) => {
                self.values.insert(key, value);
            }
            (Step::write { key, value }, Response::write(Err(_))) => {
                self.failed_writes.insert((key, value));
            }
            _ => {}
        }
    }

    fn switch(&mut self, point: &str, is_enabled: bool) {
        if point == WRITE {
            self.is_write_point_enabled = is_enabled;
        } else {
            self.is_read_point_enabled = is_enabled;
        }
    }

    /// Checks the `result` of reading a key that was never written. Any result passes, except the
    /// value of a failed write. An empty value is no such evidence, since it is a usual default.
    fn check_read_of_missing_key(
        &self,
        at: usize,
        key: &str,
        result: &Result<String, String>,
    ) -> Result<(), Violation> {
        if let Ok(value) = result {
            let is_from_failed_write = !value.is_empty() && self.failed_writes.contains(&(key, value.as_str()));
            let expected = "anything but the value of the failed write";
            ensure!(
                !is_from_failed_write,
                Violation::new(at, expected, format!("{result:?}"))
            );
        }
        Ok(())
    }

    /// Checks that reading `key` gives the last successful write, or an error that a fail point may
    /// explain. Any other error is a design's way to report that the key is missing.
    fn check_read(&self, at: usize, key: &str, result: &Result<String, String>) -> Result<(), Violation> {
        let Some(stored) = self.values.get(key) else {
            return self.check_read_of_missing_key(at, key, result);
        };

        let is_allowed = match result {
            Ok(value) => value == stored,
            Err(point) => self.is_write_point_enabled || self.is_read_point_enabled || point == WRITE,
        };
        ensure!(
            is_allowed,
            Violation::new(
                at,
                format!("{stored:?}, the last successful write"),
                format!("{result:?}")
            )
        );
        Ok(())
    }
}

/// Compares reads with the writes that the submission accepted. A write may always fail, and must
/// fail while `db_write_fail` is enabled.
pub fn follows_successful_writes(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut database = Database::default();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (_, Response::write(Ok(()))) if database.is_write_point_enabled => {
                return Err(Violation::new(
                    at,
                    format!("an error, because {WRITE} is enabled"),
                    "Ok(())",
                ));
            }
            (Step::read { key }, Response::read(result)) => database.check_read(at, key, result)?,
            _ => {}
        }
        database.apply(step, response);
    }
    Ok(())
}

/// Requires the reference's results, except where the reference reads a key that was never written.
pub fn matches_where_specified(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut database = Database::default();
    for (at, step, response) in case.steps() {
        let expected = &case.expected()[at];
        let reference_reads_a_value = matches!(expected, Response::read(Ok(_)));

        match (step, response) {
            (Step::read { key }, Response::read(result))
                if reference_reads_a_value && !database.values.contains_key(key.as_str()) =>
            {
                database.check_read_of_missing_key(at, key, result)?;
            }
            _ => ensure!(response == expected, case.wrong_response(at)),
        }
        database.apply(step, expected);
    }
    Ok(())
}
