//! Compares an exercise with the record of its last successful verification, and updates the record.

use std::io;
use std::path::Path;

use crate::{CliError, Common, output};
use moulinette_authoring::verify::record::Record;
use moulinette_authoring::verify::{Unchanged, Weaknesses};
use moulinette_course::catalog::Package;
use moulinette_course::{Course, Origin};
use moulinette_engine::grade::Grader;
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
        Some(Self {
            root,
            id,
            stored: Record::read(root, id),
            current: Record::new(course, package),
        })
    }

    fn fit(&self) -> bool {
        self.stored
            .as_ref()
            .is_some_and(|it| it.fits(&self.current))
    }

    /// Returns the weaknesses of `package` if it was found valid in its current state, so that no
    /// code need run.
    pub(super) fn find_verified(&self, grader: &Grader, package: &Package) -> Option<&Weaknesses> {
        let stored = self.stored.as_ref().filter(|it| it.fits(&self.current))?;

        // A record outlasts an edit of the general crates that its exercise does not use. But if
        // cargo cannot find such a crate, no kit builds, and a verification must report the cause.
        let env = &grader.env;
        let resolve = || {
            env.kit
                .can_resolve(&env.course, &package.exercise, &env.toolchain)
        };
        let can_build = stored.has_general_crates_of(&self.current) || resolve().unwrap_or(false);
        can_build.then_some(&stored.weaknesses)
    }

    /// Returns the results of the last successful verification that still hold for `course`.
    pub(super) fn find_unchanged(&self, course: &Course) -> Unchanged {
        match &self.stored {
            Some(stored) => self.current.find_unchanged(stored, course, self.id),
            None => Unchanged::default(),
        }
    }

    /// Returns the weaknesses that the exercise had when it was last valid.
    pub(super) fn earlier_weaknesses(&self) -> Option<&Weaknesses> {
        self.stored.as_ref().map(|record| &record.weaknesses)
    }

    /// Returns a line with the inputs that have changed, if any are known. A failed check cannot
    /// tell which file has the mistake.
    pub(super) fn describe_changes(&self) -> Option<String> {
        let list = self.current.changes_since(self.stored.as_ref()?).join(", ");
        (!list.is_empty()).then(|| format!("changed since {} was last valid: {list}", self.id))
    }

    /// Records that a full verification has found the exercise valid, with these `weaknesses`.
    pub(super) fn write(&self, weaknesses: &Weaknesses, common: &Common) -> Result<(), CliError> {
        let mut record = self.current.clone();
        record.weaknesses = weaknesses.clone();
        if self.stored.as_ref() == Some(&record) {
            return Ok(());
        }
        self.report("wrote", record.write(self.root, self.id), common)
    }

    /// Removes a record that fits, because the record would hide wrong results from `--changed`.
    pub(super) fn remove(&self, common: &Common) -> Result<(), CliError> {
        if !self.fit() {
            return Ok(());
        }
        let path = self.root.join(Record::path(self.id));
        self.report("removed", fs_err::remove_file(path), common)
    }

    /// Prints the `result` of an `action` on the record. A failure is only a warning.
    fn report(
        &self,
        action: &str,
        result: io::Result<()>,
        common: &Common,
    ) -> Result<(), CliError> {
        let path = Record::path(self.id);
        match result {
            Ok(()) => output::print(&format!("{action} {path}"))?,
            Err(error) => output::warn(&format!("the result was not recorded: {error}"), common),
        }
        Ok(())
    }
}
