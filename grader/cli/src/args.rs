//! The list of commands. The arguments of each one are defined in its own module.

use clap::{CommandFactory, Parser, Subcommand};

use crate::current_course::Usage;
use crate::{
    Common, catalog, cohort, explain, grade, handout, help, history, init, kit, list, mark, new,
    output, replay, report, rescore, rubric, sample, schema, session, similarity, sync, verify,
    watch,
};

/// Help is wrapped at this width on a wider terminal.
const MAX_HELP_COLUMNS: usize = 110;

/// The grader of a distributed-systems course, which can grade other Rust courses too.
///
/// Exit status: 0 success, 1 a gate like --fail-under failed or `verify` found problems, 2 invalid
/// arguments, 3 invalid course or rubric, 70 grading failed or was stopped and no mark was given.
#[derive(Debug, Parser)]
#[command(name = "moulinette", version = handout::version(), max_term_width = MAX_HELP_COLUMNS)]
pub struct Cli {
    #[command(subcommand)]
    pub(crate) command: Command,
    #[command(flatten)]
    pub(crate) common: Common,
}

#[derive(Debug, Subcommand)]
pub(crate) enum Command {
    /// Grade a submission: a folder with one or more exercises
    Grade(grade::GradeArgs),
    /// Grade an exercise again whenever it is saved
    Watch(watch::WatchArgs),
    /// Grade a whole class: a folder of submissions, or the download of an LMS
    Cohort(cohort::CohortArgs),
    /// Fetch uploads from Moodle, grade them, and send back reports and grades
    Sync(sync::SyncArgs),
    /// Grade one task of a Slurm job array (used by `cohort`)
    #[command(hide = true)]
    CohortTask(cohort::TaskArgs),
    /// Show the details of the last grading, with hints, for an exercise or a check
    Explain(explain::ExplainArgs),
    /// Run a failed check again on the current sources, or write it as a test
    Replay(replay::ReplayArgs),
    /// Render a stored scorecard in any format, without grading again
    Report(report::ReportArgs),
    /// Rank the similar submissions of a graded class (needs copydetect)
    Similarity(similarity::SimilarityArgs),
    /// Check that references, templates, mutants and samples get their expected results
    Verify(verify::VerifyArgs),
    /// List the exercises and assignments
    List(list::ListArgs),
    /// Show the statement of an exercise, or the rules for submissions
    #[command(mut_arg("positional", |arg| arg.help("The exercises, by ID, number or title")))]
    Show(catalog::ShowArgs),
    /// Settle a class's open questions and mark its code in a browser
    Mark(mark::MarkArgs),
    /// Preview or apply edits of rubrics, adjustments or a synced course
    Rescore(rescore::RescoreArgs),
    /// List the changes to the marks of a class, or return to an earlier state
    History(history::HistoryArgs),
    /// Export, validate or show rubrics
    Rubric {
        #[command(subcommand)]
        action: rubric::RubricAction,
    },
    /// Create a course repository with starter crates, or add exercises to one
    Init(init::InitArgs),
    /// Start a course of your own, adopt one that uses `cargo test`, or add an exercise
    New {
        #[command(subcommand)]
        action: new::NewAction,
    },
    /// Manage the kit: prebuilt crates, judges and baselines
    Kit {
        #[command(subcommand)]
        action: kit::KitAction,
    },
    /// Write a copy of the grader and the course without solutions, for students and CI
    Handout(handout::HandoutArgs),
    /// Convert sample submissions between patches and crates
    #[command(hide = true)]
    Sample {
        #[command(subcommand)]
        action: sample::SampleAction,
    },
    /// Print the JSON Schema of a file format
    Schema {
        /// The file format
        kind: schema::Kind,
    },
    /// Check the toolchain, the sandbox and the cache on this host
    Doctor,
    /// Print a shell completion script
    Completions {
        /// The shell to generate it for
        shell: clap_complete::Shell,
    },
}

impl Command {
    /// Returns what the command does with the course around the current folder, or `None` if the
    /// command never selects that course.
    pub(crate) fn use_of_current_course(&self) -> Option<Usage> {
        match self {
            Self::List(_) | Self::Show(catalog::ShowArgs { policy: false, .. }) => {
                Some(Usage::Display)
            }
            Self::Init(_) => Some(Usage::Install),
            Self::Rubric { .. }
            | Self::Verify(_)
            | Self::Sample { .. }
            | Self::Handout(_)
            | Self::Kit { .. } => Some(Usage::Author),
            _ => None,
        }
    }

    /// Returns whether the command applies the rubrics of `--rubrics`, or else those of the course.
    /// `grade` and the commands on a class look for other rubrics themselves.
    pub(crate) fn applies_rubrics(&self) -> bool {
        matches!(
            self,
            Self::Watch(_)
                | Self::List(_)
                | Self::Show(catalog::ShowArgs { policy: false, .. })
                | Self::Init(_)
                | Self::Handout(_)
                | Self::Verify(_)
                | Self::Rubric {
                    action: rubric::RubricAction::Check { dir: None }
                        | rubric::RubricAction::Show(_)
                }
        )
    }

    /// Returns whether the result of the command is a mark, or the marks of a class.
    pub(crate) fn gives_marks(&self) -> bool {
        matches!(
            self,
            Self::Grade(_)
                | Self::Cohort(_)
                | Self::CohortTask(_)
                | Self::Rescore(_)
                | Self::Sync(_)
        )
    }

    /// Returns whether a kill could leave the terminal in a special mode, or unfinished files that no
    /// later run removes.
    pub(crate) fn must_stop_by_itself(&self) -> bool {
        matches!(
            self,
            Self::Watch(_) | Self::Init(_) | Self::New { .. } | Self::Handout(_)
        )
    }

    /// Returns whether the command prints only English. Such a command must also use English for
    /// the messages that it shares with the translated reports.
    pub(crate) fn is_untranslated(&self) -> bool {
        matches!(
            self,
            Self::Cohort(_)
                | Self::CohortTask(_)
                | Self::Sync(_)
                | Self::Mark(_)
                | Self::Rescore(_)
                | Self::History(_)
                | Self::Verify(_)
                | Self::Kit { .. }
                | Self::Handout(_)
        )
    }
}

/// Returns the definition of the command line, with its help laid out for the terminal.
pub fn command() -> clap::Command {
    lay_out(Cli::command())
}

/// Lays out the help of `program` for the terminal, in the current language.
pub(crate) fn lay_out(program: clap::Command) -> clap::Command {
    let width = output::width().map_or(100, |width| width.min(MAX_HELP_COLUMNS));
    help::lay_out_program(program, session::handout_root().is_some(), width)
}
