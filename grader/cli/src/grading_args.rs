//! The options of `sync` and `rescore` for grading uploads.

use std::path::Path;

use clap::{Args, value_parser};

use crate::cohort::HostArgs;
use crate::{CliError, Common, SandboxArg};
use moulinette_course::Course;
use moulinette_engine::grade::Grader;
use moulinette_model::advise;
use moulinette_model::command_line::CommandLine;

/// The options for grading the uploads of a class that may be synced.
#[derive(Debug, Clone, Copy, Default, Args)]
pub(super) struct GradingArgs {
    /// Number of parallel jobs [default: the number of CPUs]
    #[arg(long, short, value_name = "N", value_parser = value_parser!(u16).range(1..))]
    jobs: Option<u16>,
    /// How to isolate submissions [default: strict for a synced class, else as in `cohort`]
    #[arg(long, value_name = "MODE")]
    sandbox: Option<SandboxArg>,
}

impl GradingArgs {
    /// Returns the options as `cohort` has them.
    pub(super) fn host(self) -> HostArgs {
        HostArgs {
            jobs: self.jobs,
            sandbox: self.sandbox,
        }
    }

    /// Creates the grader of a synced class.
    pub(super) fn grader(
        self,
        course: Course,
        seed: u64,
        common: &Common,
    ) -> Result<Grader, CliError> {
        self.host().for_synced_class().grader(course, seed, common)
    }

    /// Returns the command that previews the edits of the course for the class or folder `dir`.
    pub(super) fn advise_rescore(self, dir: &Path) -> CommandLine {
        let command = advise!("rescore {}", dir.display());
        match self.sandbox {
            Some(mode) => command.option("--sandbox", mode.name()),
            None => command,
        }
    }
}
