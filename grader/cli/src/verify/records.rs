//! Compares an exercise with the record of its last successful verification, and updates the record.

use std::path::Path;

use crate::{CliError, Common, output};
use moulinette_authoring::verify::record::Record;
use moulinette_course::Origin;
use moulinette_course::catalog::Package;
use moulinette_engine::grade::Grader;
use moulinette_host::toolchain::pinned;
use moulinette_model::ids::ExerciseId;

/// The stored record of an exercise, and the record of its current state.
pub(super) struct Records<'a> {
    root: &'a Path,
    id: &'a ExerciseId,
    stored: Option<Record>,
    current: Record,
}

impl<'a> Records<'a> {
    /// Returns `None` if the course has no directory.
    pub(super) fn read(grader: &'a Grader, package: &'a Package) -> Option<Self> {
        let course = &grader.env.course;
        let Origin::Directory(root) = course.origin() else {
            return None;
        };

        let id = &package.exercise.id;
        let rust_release = pinned::release(grader.env.toolchain.version());
        Some(Self {
            root,
            id,
            stored: Record::read(root, id),
            current: Record::new(course, package, rust_release),
        })
    }

    /// Returns whether the exercise was found valid in its current state.
    pub(super) fn is_verified(&self) -> bool {
        self.stored.as_ref() == Some(&self.current)
    }

    /// Returns a line with the inputs that have changed, if any are known. A failed check cannot
    /// tell which file has the mistake.
    pub(super) fn describe_changes(&self) -> Option<String> {
        let list = self.current.changes_since(self.stored.as_ref()?).join(", ");
        (!list.is_empty()).then(|| format!("changed since {} was last valid: {list}", self.id))
    }

    /// Stores the result of a full verification. A failure to write is only a warning.
    pub(super) fn update(&self, is_valid: bool, common: &Common) -> Result<(), CliError> {
        let path = Record::path(self.id);
        let (action, result) = match (is_valid, self.is_verified()) {
            (true, false) => ("wrote", self.current.write(self.root, self.id)),
            // The record would hide this failure from `--changed`.
            (false, true) => ("removed", fs_err::remove_file(self.root.join(&path))),
            (true, true) | (false, false) => return Ok(()),
        };

        match result {
            Ok(()) => output::print(&format!("{action} {path}"))?,
            Err(error) => output::warn(&format!("the result was not recorded: {error}"), common),
        }
        Ok(())
    }
}
