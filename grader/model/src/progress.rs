//! Progress events. The stages emit them and the command line displays them; no stage prints.

use std::path::PathBuf;

use crate::ids::ExerciseId;

/// An event that shows the progress of grading or of the command `verify`.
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
