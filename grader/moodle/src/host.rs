//! The services that an exchange with Moodle needs from the program around it.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use crate::SyncError;
use moulinette_cohort::{Class, Upload};
use moulinette_course::Course;
use moulinette_course::catalog::Catalog;

/// Receives one line of text for each event.
pub type Log<'a> = &'a dyn Fn(&str);

/// The course, the grader and the clock of this machine.
pub trait Host {
    /// Returns the course with its present rubrics, which a class may not have applied yet.
    fn course(&self) -> &Course;

    /// Returns the exercises of `class`, with the rubrics that the class has recorded.
    fn catalog(&mut self, class: &Class) -> Result<Arc<Catalog>, SyncError>;

    /// Grades `uploads`, and stores their results in `class`.
    fn grade(
        &mut self,
        class: &Class,
        uploads: &[&Upload],
        catalog: &Arc<Catalog>,
    ) -> Result<(), SyncError>;

    /// Waits for `duration`. Fails with [`io::ErrorKind::Interrupted`] once the user wants to stop.
    fn sleep(&mut self, duration: Duration) -> io::Result<()>;
}
