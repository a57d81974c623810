//! The reasons why a lint ends without findings and without a pass.

use std::cell::OnceCell;

use sandbox::{Outcome, Resource, Termination};

use crate::diagnostics::{self, Message};
use crate::rustc::BuildError;
use moulinette_model::text::plain;
use moulinette_model::verdict::Verdict;

/// The most characters of a tool's error that a message quotes.
pub(super) const MAX_QUOTED_CHARS: usize = 300;

/// The reason why a lint could not be finished.
#[derive(Debug)]
pub(super) enum Stop {
    /// A tool could not check the code. Only the lints that need this tool are affected.
    Unchecked(Unchecked),
    /// The host or the course is at fault, so there is no mark.
    Error(Box<BuildError>),
}

/// The result of a lint whose tool could not check the code.
#[derive(Debug, Clone)]
pub(super) struct Unchecked {
    pub(super) verdict: Verdict,
    /// The limit that the tool has reached, if the verdict is `Exhausted`.
    pub(super) resource: Option<Resource>,
    pub(super) detail: String,
}

/// The result of a tool that runs at most once, when a lint first needs the result.
pub(super) struct Memo<T>(OnceCell<Result<T, Unchecked>>);

impl Stop {
    /// Returns the stop that makes a lint inconclusive for this `reason`.
    pub(super) fn undecided(reason: &str) -> Self {
        Self::Unchecked(Unchecked {
            verdict: Verdict::Inconclusive,
            resource: None,
            detail: format!("the code could not be checked: {reason}"),
        })
    }

    /// Returns the stop for a `failure` of clippy or rustfmt. The tool has failed repeatedly
    /// although the control passed, so the host is not at fault.
    pub(super) fn of_tool(failure: &Outcome) -> Self {
        let (verdict, resource) = match failure.termination {
            // The tool has more findings than can be read.
            Termination::Exhausted(Resource::Output) => {
                (Verdict::Exhausted, Some(Resource::Output))
            }
            // The code compiles, so this may be a fault of the tool.
            _ => (Verdict::Inconclusive, None),
        };

        let ending = failure.termination;
        let mut detail = format!("the code could not be checked: the tool {ending}");

        // Quote the first error that has an error code, such as `E0308`.
        let messages = diagnostics::read(&failure.stderr);
        let is_coded_error = |message: &&Message| message.is_error() && !message.code.is_empty();
        if let Some(error) = messages.iter().find(is_coded_error) {
            detail += &format!(": {}", plain(&error.text, MAX_QUOTED_CHARS));
        }

        Self::Unchecked(Unchecked {
            verdict,
            resource,
            detail,
        })
    }

    /// Returns the result for the lints that are affected, or else the error.
    pub(super) fn into_unchecked(self) -> Result<Unchecked, BuildError> {
        match self {
            Self::Unchecked(unchecked) => Ok(unchecked),
            Self::Error(error) => Err(*error),
        }
    }
}

impl From<BuildError> for Stop {
    fn from(error: BuildError) -> Self {
        Self::Error(Box::new(error))
    }
}

impl<T> Default for Memo<T> {
    fn default() -> Self {
        Self(OnceCell::new())
    }
}

impl<T> Memo<T> {
    /// Returns the result of `run`, which is called only the first time.
    pub(super) fn get(&self, run: impl FnOnce() -> Result<T, Stop>) -> Result<&T, Stop> {
        let result = match self.0.get() {
            Some(result) => result,
            None => {
                let result = match run() {
                    Ok(value) => Ok(value),
                    Err(Stop::Unchecked(unchecked)) => Err(unchecked),
                    Err(error) => return Err(error),
                };
                self.0.get_or_init(|| result)
            }
        };
        result.as_ref().map_err(|it| Stop::Unchecked(it.clone()))
    }
}
