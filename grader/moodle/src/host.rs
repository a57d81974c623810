//! The services that an exchange with Moodle needs from the program around it.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use crate::SyncError;
use moulinette_cohort::{Class, Upload};
use moulinette_course::catalog::Catalog;

/// Receives one line of text for each event.
pub type Log<'a> = &'a dyn Fn(&str);

/// The course, the grader and the clock of this machine.
pub trait Host {
    /// Describes the edits of the course that concern `class`, and that it has not applied yet.
    ///
    /// Fails if the folder from which `class` takes its rubrics cannot be read.
    fn list_course_edits(&self, class: &Class) -> Result<Vec<String>, SyncError>;

    /// Returns a line for the log if the course has unapplied edits that no earlier call has seen.
    fn watch_course(&self) -> Option<String>;

    /// Returns the exercises of `class` in its applied course.
    fn catalog(&self, class: &Class) -> Result<Arc<Catalog>, SyncError>;

    /// Grades `uploads`, and stores their results in `class`.
    fn grade(
        &self,
        class: &Class,
        uploads: &[&Upload],
        catalog: &Arc<Catalog>,
    ) -> Result<(), SyncError>;

    /// Updates what is derived from all classes of a folder. An unattended run calls this after each
    /// round.
    fn finish_round(&self) -> Result<(), SyncError> {
        Ok(())
    }

    /// Waits for `duration`. Fails with [`io::ErrorKind::Interrupted`] once the user wants to stop.
    fn sleep(&self, duration: Duration) -> io::Result<()>;
}
