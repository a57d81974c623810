//! Collects work from the git repositories that a roster names.
//!
//! A *collection* fetches a repository into a [`Store`], which the classes of a term share. Git keeps
//! no time of a push, so the store records the tips of the branches and tags. A class then
//! [selects](crate::update::commits) the commits that become attempts.
//!
//! A repository is untrusted. It is fetched into a bare repository of our own, and nothing is checked
//! out: files are read as objects, so no hook, filter, attribute, submodule or link has any effect.

mod address;
mod ancestry;
mod collector;
mod command;
mod files;
mod history;
mod store;

pub(crate) use address::Address;
pub(crate) use ancestry::{Ancestry, has_commit};
pub use collector::Collector;
pub(crate) use command::{Git, GitError};
pub(crate) use files::export;
pub(crate) use history::{Collection, Commit, History};
pub(crate) use store::{Log, Store};

/// The branch of a student's repository that gets the reports. It never counts as work.
pub(crate) const REPORT_BRANCH: &str = "moulinette-reports";
