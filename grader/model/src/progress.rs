//! Progress events. The stages emit them and the command line displays them; no stage prints.

use std::path::PathBuf;

use crate::ids::ExerciseId;

/// A step of grading or verification.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Event {
    /// The kit of an exercise with hidden checks is missing, and is built when its turn comes.
    KitQueued {
        /// The exercise.
        exercise: ExerciseId,
    },
    /// Building an exercise's kit has started.
    KitStarted {
        /// The exercise.
        exercise: ExerciseId,
        /// The number of packages to build, dependencies included.
        packages: usize,
    },
    /// One package of the kit is compiled (or was already).
    KitCompiled {
        /// The exercise.
        exercise: ExerciseId,
        /// The package's name.
        package: String,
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
    /// Grading of an exercise entered a stage.
    Entered {
        /// The exercise.
        exercise: ExerciseId,
        /// The stage's name: `build`, `checks`, `budgets`.
        stage: &'static str,
    },
    /// One more case of `verify` has finished.
    Verified {
        /// The exercise.
        exercise: ExerciseId,
        /// The number of finished cases.
        done: usize,
        /// The number of cases.
        total: usize,
    },
    /// An exercise is graded.
    Graded {
        /// The exercise.
        exercise: ExerciseId,
        /// Whether the exercise's results came from the cache.
        cached: bool,
    },
}

/// Receives progress events, possibly from several threads.
pub trait Observer: Send + Sync {
    /// Handles one event.
    fn on(&self, event: Event);
}

/// Ignores all events.
pub struct Silent;

impl Observer for Silent {
    fn on(&self, _: Event) {}
}
