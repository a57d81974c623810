//! Exit statuses, and the errors that lead to them.

use std::io::ErrorKind;

use moulinette_authoring::adopt::AdoptError;
use moulinette_cohort::CohortError;
use moulinette_compile::context::PrepareError;
use moulinette_compile::kit::KitError;
use moulinette_compile::rustc::BuildError;
use moulinette_course::catalog::Invalid;
use moulinette_course::files::handout::Damaged;
use moulinette_engine::grade::GradeError;
use moulinette_engine::run::RunError;
use moulinette_model::locale::tr;
use moulinette_moodle::SyncError;
use moulinette_submission::load::LoadError;

/// The outcome of a command.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Exit {
    /// Success. A graded submission met every gate.
    Done,
    /// A submission was graded and failed a gate, or `verify` found problems.
    Below,
    /// The arguments are invalid.
    Usage,
    /// The course or a rubric is invalid; nothing was graded.
    Invalid,
    /// Grading failed or was stopped, and no mark was given.
    Failed,
}

impl Exit {
    /// Returns the exit status.
    pub(crate) fn code(self) -> u8 {
        match self {
            Self::Done => 0,
            Self::Below => 1,
            Self::Usage => 2,
            Self::Invalid => 3,
            Self::Failed => 70,
        }
    }
}

/// A failed command. Each variant has its own exit status.
#[derive(Debug)]
pub enum CliError {
    /// The arguments are invalid.
    Usage(String),
    /// The course or a rubric is invalid.
    Invalid(String),
    /// The host or the grader failed.
    Failed(String),
}

impl CliError {
    /// Returns a usage error with the message of `error`.
    pub(crate) fn usage(error: impl ToString) -> Self {
        Self::Usage(error.to_string())
    }

    /// Returns a failure of the host or the grader with the message of `error`.
    pub(crate) fn failed(error: impl ToString) -> Self {
        Self::Failed(error.to_string())
    }

    /// Returns the outcome that sets the exit status.
    pub(crate) fn exit(&self) -> Exit {
        match self {
            Self::Usage(_) => Exit::Usage,
            Self::Invalid(_) => Exit::Invalid,
            Self::Failed(_) => Exit::Failed,
        }
    }

    /// Returns the message for the user, without the prefix `error:`.
    pub(crate) fn message(&self) -> &str {
        match self {
            Self::Usage(text) | Self::Invalid(text) | Self::Failed(text) => text,
        }
    }
}

impl From<KitError> for CliError {
    fn from(error: KitError) -> Self {
        match error {
            KitError::Exercise { .. } => Self::Invalid(error.to_string()),
            _ => Self::Failed(error.to_string()),
        }
    }
}

impl From<GradeError> for CliError {
    fn from(error: GradeError) -> Self {
        match error {
            GradeError::Load(LoadError::Extract(_) | LoadError::Read { .. }) => {
                Self::Failed(error.to_string())
            }
            GradeError::Load(LoadError::Unreadable { path, source })
                if source.kind() == ErrorKind::NotFound =>
            {
                Self::Usage(tr!("submission-not-found", path = path.display()))
            }
            GradeError::Load(LoadError::Unreadable { .. })
            | GradeError::Empty { .. }
            | GradeError::AmbiguousDueDate(_)
            | GradeError::NothingReleased(_) => Self::Usage(error.to_string()),
            GradeError::Run(error) => error.into(),
        }
    }
}

impl From<CohortError> for CliError {
    fn from(error: CohortError) -> Self {
        if error.is_invalid_input() {
            Self::Usage(error.to_string())
        } else {
            Self::Failed(error.to_string())
        }
    }
}

impl From<SyncError> for CliError {
    fn from(error: SyncError) -> Self {
        if error.is_invalid_input() {
            Self::Usage(error.to_string())
        } else {
            Self::Failed(error.to_string())
        }
    }
}

impl From<RunError> for CliError {
    fn from(error: RunError) -> Self {
        match error {
            RunError::Kit(error) => error.into(),
            RunError::Reference { .. }
            | RunError::Starter { .. }
            | RunError::Check { .. }
            | RunError::Prepare(PrepareError::Build(BuildError::Lints(_))) => {
                Self::Invalid(error.to_string())
            }
            _ => Self::Failed(error.to_string()),
        }
    }
}

impl From<AdoptError> for CliError {
    fn from(error: AdoptError) -> Self {
        match error {
            AdoptError::Run(error) => error.into(),
            _ if error.is_input_fault() => Self::Usage(error.to_string()),
            _ => Self::Failed(error.to_string()),
        }
    }
}

impl From<Invalid> for CliError {
    fn from(error: Invalid) -> Self {
        Self::Invalid(error.to_string())
    }
}

impl From<Damaged> for CliError {
    fn from(error: Damaged) -> Self {
        Self::Failed(error.to_string())
    }
}
