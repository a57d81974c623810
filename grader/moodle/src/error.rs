//! The ways in which an exchange with Moodle can fail.

use std::io;
use std::path::PathBuf;

use moulinette_cohort::CohortError;

/// A failure of `sync`. No message holds the token.
#[derive(Debug, thiserror::Error)]
pub enum SyncError {
    /// The address, the token or the assignment's settings cannot be used. The text has the remedy.
    #[error("{0}")]
    Refused(String),
    /// Moodle does not accept the token.
    #[error(
        "Moodle does not accept the token. A token lasts 12 weeks, and ends when the password \
         changes.\n{instructions}"
    )]
    InvalidToken {
        /// How to get a token.
        instructions: String,
    },
    /// A write had an effect that it must not have, so that further writes may do damage.
    #[error(
        "{problem}. Check that student in Moodle, and report this as a bug. Nothing more is sent \
         until you remove `{}`",
        file.display()
    )]
    Damage {
        /// The effect of the write.
        problem: String,
        /// The file that stops later runs.
        file: PathBuf,
    },
    /// Moodle cannot be reached, is in maintenance, or gave half an answer.
    #[error("Moodle is unavailable: {0}")]
    Unavailable(String),
    /// Moodle answered one request with an error, or with something that cannot be used.
    #[error("{0}")]
    Answer(String),
    /// The class cannot be read or written.
    #[error(transparent)]
    Class(#[from] CohortError),
    /// This process cannot grade any more, for example because the class has other checks now.
    #[error("{0}")]
    Grader(String),
    /// Some classes of a folder failed, and the other classes were served.
    #[error("{}", .0.iter().map(|(name, error)| format!("{name}: {error}")).collect::<Vec<_>>().join("\nerror: "))]
    Classes(Vec<(String, SyncError)>),
}

impl SyncError {
    /// Returns whether the user must change an option, the token or a setting.
    pub fn is_invalid_input(&self) -> bool {
        match self {
            Self::Refused(_) | Self::InvalidToken { .. } | Self::Damage { .. } => true,
            Self::Classes(errors) => errors.iter().any(|(_, error)| error.is_invalid_input()),
            Self::Class(error) => error.is_invalid_input(),
            Self::Unavailable(_) | Self::Answer(_) | Self::Grader(_) => false,
        }
    }

    /// Returns whether trying again later may help.
    pub(crate) fn may_pass(&self) -> bool {
        !self.is_invalid_input() && !matches!(self, Self::Grader(_))
    }
}

impl From<io::Error> for SyncError {
    fn from(error: io::Error) -> Self {
        Self::Class(CohortError::Host(error))
    }
}
