//! The person from whom a request comes.

use serde::Serialize;

use moulinette_cohort::decisions::marking::MarkerName;

/// The marker whose token a request carries.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Marker {
    /// The name under which the marker's points and comments are saved.
    pub(crate) name: MarkerName,
    pub(crate) role: Role,
}

/// Decides which calls a marker may make.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Role {
    /// The person who started the server, and who can therefore change any file of the class.
    Instructor,
    /// A person with a personal link, who can only mark.
    Assistant,
}
