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
/// The number of characters in a hash of a SHA-256 repository.
const SHA_256_LENGTH: usize = 64;

/// Returns the present time.
pub(crate) type Clock<'a> = &'a (dyn Fn() -> Timestamp + Sync);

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
        clock: Clock<'_>,
    ) -> Result<Visit, CohortError> {
        // A collection that starts in the second of the due time lacks only what came after it.
        let start = round_to_second(clock(), RoundMode::Ceil);
        let mut history = self.read_history(&address.public)?;

        match self.fetch(address, folder, earlier.collected_at, &mut history, clock) {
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
        clock: Clock<'_>,
    ) -> Result<(), GitError> {
        let copy = self.locate_copy(&address.public);
        storage::create_folder(&copy)?;

        let url = address.public.as_str();
        let arguments = [
            "ls-remote",
            "--",
            url,
            "HEAD",
            "refs/heads/*",
            "refs/tags/*",
        ];
        let listing = Git::remote(&copy, folder, address).read(&arguments, ANSWER_LIMIT)?;
        let mut tips = Tips::parse(&listing, "HEAD", "refs/");
        if history.collections.last().is_some_and(|it| it.tips == tips) {
            return Ok(());
        }

        if let Some(hash) = tips.find_any() {
            initialize(&copy, hash, history)?;
            tips = fetch_tips(&copy, folder, address, tips.head.is_some())?;
        }
        history.collections.push(Collection {
            lacked_at,
            found_at: round_to_second(clock(), RoundMode::Floor),
            tips,
        });

        let json = serde_json::to_vec(history).map_err(io::Error::from)?;
        Ok(storage::write(&copy.join(HISTORY), &json)?)
    }
}

/// Makes `copy`, which has this `history`, a bare repository for hashes like `hash`. That also brings
/// back the empty folders that a backup has lost.
fn initialize(copy: &Path, hash: &str, history: &History) -> Result<(), GitError> {
    // Until a repository has a commit, nothing shows its format.
    let is_empty = history
        .collections
        .iter()
        .all(|it| it.tips.find_any().is_none());
    if is_empty {
        storage::remove(&copy.join("HEAD"))?;
        storage::remove(&copy.join("config"))?;
    }

    let format = match hash.len() {
        SHA_256_LENGTH => "--object-format=sha256",
        _ => "--object-format=sha1",
    };
    let arguments = ["init", "--quiet", "--bare", "--template=", format];
    Git::local(copy).run(&arguments, LOCAL_LIMIT).map(drop)
}

/// Fetches all branches and tags at `address` into `copy`, and returns their tips. A relative address
/// starts in `folder`.
fn fetch_tips(
    copy: &Path,
    folder: &Path,
    address: &Address,
    has_head: bool,
) -> Result<Tips, GitError> {
    // Each collection has references of its own, so a forced push overwrites none. A stopped run may
    // have left a lock among them, so the name is new each time.
    let place = format!("refs/collections/{}/", Timestamp::now().as_microsecond());
    let head = format!("{place}HEAD");
    let mut refspecs = vec![
        format!("refs/heads/*:{place}heads/*"),
        format!("refs/tags/*:{place}tags/*"),
    ];
    refspecs.extend(has_head.then(|| format!("HEAD:{head}")));

    let mut arguments = vec!["fetch", "--quiet", "--no-tags", "--no-recurse-submodules"];
    arguments.extend([
        "--no-write-fetch-head",
        "--update-shallow",
        "--",
        &address.public,
    ]);
    arguments.extend(refspecs.iter().map(String::as_str));
    let fetched = Git::remote(copy, folder, address).run(&arguments, FETCH_LIMIT);
    remove_unfinished_packs(copy)?;
    fetched?;

    // A push may have come between the listing and the fetch.
    let listing = Git::local(copy).read(&["show-ref", "--dereference"], LOCAL_LIMIT)?;
    Ok(Tips::parse(&listing, &head, &place))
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
