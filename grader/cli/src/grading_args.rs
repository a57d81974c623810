//! The options of `sync` and `rescore` for grading uploads.

use std::path::Path;

use clap::{Args, ValueEnum, value_parser};

use crate::cohort::HostArgs;
use crate::{CliError, Common, SandboxArg};
use moulinette_course::Course;
use moulinette_engine::grade::Grader;
use moulinette_model::advise;
use moulinette_model::command_line::CommandLine;

/// The options for grading the uploads of a class that may be synced.
#[derive(Debug, Clone, Copy, Args)]
pub(super) struct GradingArgs {
    /// Number of parallel jobs [default: the number of CPUs]
    #[arg(long, short, value_name = "N", value_parser = value_parser!(u16).range(1..))]
    jobs: Option<u16>,
    /// How to isolate submissions [default: strict for a synced class, else auto]
    #[arg(long, value_name = "MODE")]
    sandbox: Option<SandboxArg>,
}

impl GradingArgs {
    /// Fills in the default of `--sandbox`. Anybody in the course can upload to a synced class.
    pub(super) fn host(self, is_synced: bool) -> HostArgs {
        let default = if is_synced {
            SandboxArg::Strict
        } else {
            SandboxArg::Auto
        };
        HostArgs {
            jobs: self.jobs,
            sandbox: self.sandbox.unwrap_or(default),
        }
    }

    /// Creates the grader of a synced class.
    pub(super) fn grader(
        self,
        course: Course,
        seed: u64,
        common: &Common,
    ) -> Result<Grader, CliError> {
        let is_synced = true;
        self.host(is_synced).grader(course, seed, common)
    }

    /// Returns the command that previews the edits of the course for the class or folder `dir`.
    pub(super) fn advise_rescore(self, dir: &Path) -> CommandLine {
        let command = advise!("rescore {}", dir.display());
        match self.sandbox.and_then(|mode| mode.to_possible_value()) {
            Some(mode) => command.option("--sandbox", mode.get_name()),
            None => command,
        }
    }
}
