//! Progress events. The phases emit them and the command line displays them; no phase prints.

use std::path::PathBuf;
use std::time::Duration;

use crate::ids::ExerciseId;
use crate::points::Points;

/// An event that shows the progress of grading or of the command `verify`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Event {
    /// Work on several exercises has begun. Each ends with [`Self::Graded`] or [`Self::Prepared`].
    Planned {
        /// The number of exercises.
        exercises: usize,
    },
    /// The kit of an exercise with hidden checks is missing, and is built when its turn comes.
    KitQueued {
        /// The exercise.
        exercise: ExerciseId,
    },
    /// Building an exercise's kit has started.
    KitStarted {
        /// The exercise.
        exercise: ExerciseId,
        /// The number of Cargo packages to build, dependencies included.
        packages: usize,
        /// Whether the build only adds general crates to a finished kit.
        adds_crates: bool,
    },
    /// One Cargo package of the kit has been compiled, or was up to date.
    KitCompiled {
        /// The exercise.
        exercise: ExerciseId,
        /// The name of the Cargo package.
        package: String,
        /// The number of packages so far.
        done: usize,
        /// The number of all packages.
        total: usize,
    },
    /// A file of the kit is damaged and will be rebuilt.
    KitDamaged {
        /// The exercise.
        exercise: ExerciseId,
        /// The damaged file.
        file: PathBuf,
    },
    /// The kit of an exercise is complete.
    KitFinished {
        /// The exercise.
        exercise: ExerciseId,
    },
    /// Grading of an exercise entered a phase.
    Entered {
        /// The exercise.
        exercise: ExerciseId,
        /// The phase's name: `build`, `checks`, `budgets`.
        phase: &'static str,
    },
    /// The command `verify` has finished one more of its tasks for an exercise, such as checking a
    /// mutant.
    Verified {
        /// The exercise.
        exercise: ExerciseId,
        /// The number of finished tasks.
        done: usize,
        /// The number of all tasks.
        total: usize,
    },
    /// An exercise is graded.
    Graded {
        /// The exercise.
        exercise: ExerciseId,
        /// Whether the exercise's results came from the cache.
        cached: bool,
        /// The time since the exercise's first job started.
        time: Duration,
        /// The mark, if the observer [shows marks](Observer::shows_marks) and no result is withheld.
        mark: Option<Mark>,
    },
    /// Everything that grading an exercise needs has been built ahead.
    Prepared {
        /// The exercise.
        exercise: ExerciseId,
    },
    /// No work is running, so the command may print its results.
    Idle,
}

/// The mark of one exercise.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Mark {
    /// The mark, or the lower bound of a provisional mark.
    pub points: Points,
    /// The upper bound of a provisional mark.
    pub at_most: Option<Points>,
    /// The maximum of the course's scale.
    pub out_of: Points,
}

/// Receives progress events, possibly from several threads.
pub trait Observer: Send + Sync {
    /// Handles one event.
    fn on(&self, event: Event);

    /// Returns whether [`Event::Graded`] should have a mark, which takes time to compute.
    fn shows_marks(&self) -> bool {
        false
    }
}

/// Ignores all events.
pub struct Silent;

impl Observer for Silent {
    fn on(&self, _: Event) {}
}
