//! The folder `repositories/`, which has a bare copy and a [`History`] of each collected repository.

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};
use std::time::Duration;

use jiff::{RoundMode, Timestamp, TimestampRound, Unit};
use serde::{Deserialize, Serialize};

use super::command::GitError;
use super::history::{Collection, Tips};
use super::{Address, Git, History};
use crate::disk::storage::{self, Format, Remedy};
use crate::{CohortError, term};
use moulinette_model::message::Message;

const FOLDER: &str = "repositories";
const LOG: &str = "collections.json";
/// The file in each copy that has its [`History`].
const HISTORY: &str = "history.json";

/// The time in which a server must list a repository's branches.
const ANSWER_LIMIT: Duration = Duration::from_secs(30);
/// The time that fetching one repository may take.
const FETCH_LIMIT: Duration = Duration::from_secs(300);
/// The time that a call of git on a copy may take.
pub(super) const LOCAL_LIMIT: Duration = Duration::from_secs(60);
/// The most commits of one branch that a collection records, the newest first.
const MAX_COMMITS: &str = "--max-count=20000";

/// The repositories that a term or a single class has collected.
pub(crate) struct Store {
    /// The canonical path of the folder.
    pub(super) dir: PathBuf,
}

/// The outcome of the latest collections, by the public form of each address.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Log {
    format: Format,
    pub(crate) repositories: BTreeMap<String, Visit>,
}

/// The outcome of the latest collections of one repository.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct Visit {
    /// The start of the last collection that succeeded.
    pub(crate) collected_at: Option<Timestamp>,
    /// The reason why the last collection failed, if it did.
    pub(crate) failure: Option<Message>,
}

impl Store {
    /// Returns the store in the term or class `dir`.
    pub(super) fn inside(dir: &Path) -> io::Result<Self> {
        let dir = fs_err::canonicalize(dir)?.join(FOLDER);
        Ok(Self { dir })
    }

    /// Returns the store of the class in `dir`: that of its term, unless the class has its own.
    pub(crate) fn of_class(dir: &Path) -> io::Result<Self> {
        match term::find_around(dir) {
            Some(term) if !dir.join(FOLDER).exists() => Self::inside(&term),
            _ => Self::inside(dir),
        }
    }

    /// Returns the path of the bare copy of the repository with the public `address`.
    pub(crate) fn locate_copy(&self, address: &str) -> PathBuf {
        self.dir.join(storage::digest(address.as_bytes()))
    }

    pub(crate) fn read_log(&self) -> Result<Log, CohortError> {
        let log = storage::read_json(&self.dir.join(LOG), Remedy::CollectAgain)?;
        Ok(log.unwrap_or_default())
    }

    pub(super) fn write_log(&self, log: &Log) -> io::Result<()> {
        storage::write(&self.dir.join(LOG), &serde_json::to_vec(log)?)
    }

    pub(crate) fn read_history(&self, address: &str) -> Result<History, CohortError> {
        let path = self.locate_copy(address).join(HISTORY);
        let history = storage::read_json(&path, Remedy::CollectAgain)?;
        Ok(history.unwrap_or_default())
    }

    /// Collects the repository at `address`, which is relative to `folder` if it is a path. `earlier`
    /// is the outcome of the previous collections, and the result replaces it.
    ///
    /// # Errors
    ///
    /// Fails if the store or the host is at fault. Any other failure is part of the result.
    pub(super) fn collect(
        &self,
        address: &Address,
        folder: &Path,
        earlier: &Visit,
    ) -> Result<Visit, CohortError> {
        // A collection that starts in the second of the due time lacks only what came after it.
        let start = round_to_second(Timestamp::now(), RoundMode::Ceil);
        let mut history = self.read_history(&address.public)?;

        match self.fetch(address, folder, earlier.collected_at, &mut history) {
            Ok(()) => Ok(Visit {
                collected_at: Some(start),
                failure: None,
            }),
            Err(error) => Ok(Visit {
                collected_at: earlier.collected_at,
                failure: Some(error.describe(|text| address.hide_secrets(text))?),
            }),
        }
    }

    /// Fetches the repository if it has changed since the collection at `lacked_at`, and stores its
    /// new `history`.
    fn fetch(
        &self,
        address: &Address,
        folder: &Path,
        lacked_at: Option<Timestamp>,
        history: &mut History,
    ) -> Result<(), GitError> {
        let copy = self.locate_copy(&address.public);
        let remote = || Git::remote(&copy, folder, address);
        let local = |arguments: &[&str]| Git::local(&copy).read(arguments, LOCAL_LIMIT);
        if history.collections.is_empty() {
            storage::create_folder(&copy)?;
            local(&["init", "--quiet", "--bare", "--template="])?;
        }

        let url = address.public.as_str();
        let listing = remote().read(
            &["ls-remote", "--", url, "HEAD", "refs/heads/*"],
            ANSWER_LIMIT,
        )?;
        let listed = Tips::parse(&listing, "HEAD", "refs/heads/");
        if history
            .collections
            .last()
            .is_some_and(|it| it.tips == listed)
        {
            return Ok(());
        }

        // Each collection has references of its own, so a forced push overwrites none. A stopped run
        // may have left a lock among them, so the name is new each time.
        let place = format!("refs/collections/{}", Timestamp::now().as_microsecond());
        let head = format!("{place}/HEAD");
        let branches = format!("{place}/heads/");
        let head_refspec = format!("HEAD:{head}");
        let branch_refspec = format!("refs/heads/*:{branches}*");

        let mut arguments = vec!["fetch", "--quiet", "--no-tags", "--no-recurse-submodules"];
        arguments.extend([
            "--no-write-fetch-head",
            "--update-shallow",
            "--",
            url,
            &branch_refspec,
        ]);
        arguments.extend(listed.head.as_ref().map(|_| head_refspec.as_str()));
        if listed != Tips::default() {
            let fetched = remote().run(&arguments, FETCH_LIMIT);
            remove_unfinished_packs(&copy)?;
            fetched?;
        }
        let found_at = round_to_second(Timestamp::now(), RoundMode::Floor);

        // A push may have come between the listing and the fetch.
        let listing = local(&[
            "for-each-ref",
            "--format=%(objectname)%09%(refname)",
            &place,
        ])?;
        let tips = Tips::parse(&listing, &head, &branches);

        // A long side branch must not crowd out the default branch.
        let list = ["rev-list", "--timestamp", "--parents", MAX_COMMITS];
        let mut commits = local(&[&list[..], &[&format!("--glob={place}")]].concat())?;
        if let Some(hash) = tips.of_default_branch() {
            commits += &local(&[&list[..], &["--first-parent", hash]].concat())?;
        }

        let collection = Collection {
            lacked_at,
            found_at,
            tips,
        };
        history.add(collection, &commits);
        let json = serde_json::to_vec(history).map_err(io::Error::from)?;
        Ok(storage::write(&copy.join(HISTORY), &json)?)
    }
}

/// Removes what a fetch that was ended has left in the bare repository `copy`.
fn remove_unfinished_packs(copy: &Path) -> io::Result<()> {
    for entry in fs_err::read_dir(copy.join("objects/pack"))? {
        let entry = entry?;
        if entry.file_name().to_string_lossy().starts_with("tmp_") {
            storage::remove(&entry.path())?;
        }
    }
    Ok(())
}

fn round_to_second(time: Timestamp, mode: RoundMode) -> Timestamp {
    let rounding = TimestampRound::new().smallest(Unit::Second).mode(mode);
    time.round(rounding).unwrap_or(time)
}
