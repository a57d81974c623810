//! The work that needs the course, and that the program therefore does for the server.

use std::path::Path;

use serde::Deserialize;

use moulinette_cohort::decisions::marking::Marking;
use moulinette_cohort::{Proposal, Prospect};

/// The reason why a class or its course cannot be used, as the command line would print it.
pub type CommandError = Box<dyn std::error::Error + Send + Sync>;

/// A request of the instructor's page.
#[derive(Debug, Clone, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Request {
    /// Describe the class with these further decisions, which may be none.
    Preview(Proposal),
    /// Save these decisions.
    Save(Proposal),
    /// Apply all that is saved, if the class's [`Prospect::digest`] is still this one.
    Apply(String),
}

/// Opens and rescores classes. The methods may block.
pub trait Commands: Send + Sync {
    /// Reads the class in `dir`, at its first use and whenever it has changed.
    fn open(&self, dir: &Path) -> Result<Marking, CommandError>;

    /// Carries out `request` for the class in `dir`. Returns the class as it would be if all saved
    /// decisions were applied, or `None` if the request has just applied them.
    fn rescore(&self, dir: &Path, request: &Request) -> Result<Option<Prospect>, CommandError>;
}
