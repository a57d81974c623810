//! The locks that let several graders build kits in one cache.
//!
//! A build waits only for the files that it writes. The locks are taken in this order:
//!
//! 1. The directory's `lock` is shared by all builds of kits. Only `kit prune` holds that lock alone.
//! 2. An exercise's lock is held while the exercise's kit is built. A second grader that needs the
//!    same kit therefore starts as soon as that kit is ready.
//! 3. A [`Target`] is locked while cargo uses it. Most exercises without a judge need no cargo.

use std::fs::File;
use std::path::PathBuf;

use fs_err as fs;

use super::{Kit, KitError, file_error};
use moulinette_course::Course;
use moulinette_host::cache;
use moulinette_model::ids::ExerciseId;

/// The name of the target directory of the exercises with a judge.
const JUDGED_TARGET: &str = "target";

/// The name of the target directory of the other exercises.
const UNJUDGED_TARGET: &str = "target-unjudged";

/// The names of both target directories.
pub(super) const TARGETS: [&str; 2] = [JUDGED_TARGET, UNJUDGED_TARGET];

/// One of cargo's target directories in the kit.
///
/// Judges take minutes to build, so exercises without a judge have a directory of their own. Little
/// is compiled twice, because the crates of an exercise with a judge get other compiler flags.
pub(super) struct Target {
    pub(super) directory: PathBuf,
}

impl Target {
    /// Waits until no other grader uses the directory. The lock lasts until the file is closed.
    pub(super) fn lock(&self) -> Result<File, KitError> {
        // The first waiting grader holds the lock `.next`. A grader that builds many kits must take
        // `.next` before each kit, and so cannot pass the waiting grader.
        let _next_in_line = lock(self.directory.with_extension("next"))?;
        lock(self.directory.with_extension("lock"))
    }
}

impl Kit {
    /// Returns the target directory in which cargo builds the crates of `exercise`.
    pub(super) fn target(&self, course: &Course, exercise: &ExerciseId) -> Target {
        let name = if course.has_judge(exercise) {
            JUDGED_TARGET
        } else {
            UNJUDGED_TARGET
        };
        Target {
            directory: self.directory.join(name),
        }
    }

    /// Creates the kit's directory, and keeps `kit prune` out of it until the file is closed.
    pub(super) fn lock_against_pruning(&self) -> Result<File, KitError> {
        fs::create_dir_all(&self.directory)?;

        let path = self.directory.join("lock");
        cache::lock_shared(&path).map_err(file_error("lock", &path))
    }

    /// Waits until no other grader builds this version of `exercise`. The lock lasts until the file
    /// is closed.
    pub(super) fn lock_exercise(
        &self,
        course: &Course,
        exercise: &ExerciseId,
    ) -> Result<File, KitError> {
        lock(self.folder(course, exercise).with_extension("lock"))
    }
}

fn lock(path: PathBuf) -> Result<File, KitError> {
    cache::lock(&path).map_err(file_error("lock", &path))
}

#[cfg(test)]
mod tests {
    use std::fs::TryLockError;
    use std::sync::Mutex;
    use std::thread;

    use super::*;

    #[test]
    fn a_waiting_build_goes_before_the_holders_next_build() {
        let kit = tempfile::tempdir().unwrap();
        let target = Target {
            directory: kit.path().join(JUDGED_TARGET),
        };
        let order = Mutex::new(Vec::new());
        let build = |name| {
            let _lock = target.lock().unwrap();
            order.lock().unwrap().push(name);
        };
        let has_waiter = || {
            let next = File::open(target.directory.with_extension("next")).unwrap();
            matches!(next.try_lock(), Err(TryLockError::WouldBlock))
        };

        let first_build = target.lock().unwrap();
        thread::scope(|scope| {
            scope.spawn(|| build("waiter"));
            while !has_waiter() {
                thread::sleep(std::time::Duration::from_millis(5));
            }

            drop(first_build);
            build("holder");
        });

        assert_eq!(*order.lock().unwrap(), ["waiter", "holder"]);
    }
}
