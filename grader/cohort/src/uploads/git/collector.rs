//! Collects the repositories of a roster, several at a time.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};
use std::thread;

use jiff::Timestamp;

use super::store::{Clock, Visit};
use super::{Address, Store};
use crate::class::lock_file;
use crate::uploads::roster_files::{read_addresses, read_addresses_by};
use crate::{Class, CohortError};

/// The most repositories that are fetched at once. OpenSSH starts to refuse logins at 10.
const MAX_PARALLEL: usize = 8;
const LOCK: &str = ".collection.lock";

/// Collects each repository at most once in a run.
pub struct Collector<'a> {
    /// The folder of the store and the public address of each repository that was collected.
    collected: BTreeSet<(PathBuf, String)>,
    /// Gets the number of repositories before they are collected.
    announce: &'a dyn Fn(usize),
    pub(crate) clock: Clock<'a>,
}

impl<'a> Collector<'a> {
    /// Creates a collector that calls `announce` with the number of repositories that it starts on.
    pub fn new(announce: &'a dyn Fn(usize)) -> Self {
        let collected = BTreeSet::new();
        Self {
            collected,
            announce,
            clock: &Timestamp::now,
        }
    }

    /// Returns whether the class or the term in `dir` has collected repositories before.
    pub fn has_collected(dir: &Path) -> bool {
        let stores = [Store::inside(dir), Store::of_class(dir)];
        stores.into_iter().flatten().any(|store| store.dir.is_dir())
    }

    /// Collects the repositories of the list of students at `list` for the term in `dir`. An
    /// assignment's `pattern` gives the addresses in place of the list's own.
    ///
    /// # Errors
    ///
    /// Fails if the list is invalid, if git is missing, or if the store cannot be written. A fetch
    /// that fails is only recorded.
    pub fn collect_term(
        &mut self,
        dir: &Path,
        list: &Path,
        pattern: Option<&str>,
    ) -> Result<(), CohortError> {
        let addresses = read_addresses_by(list, pattern)?;
        self.collect(&Store::inside(dir)?, addresses, Some(list))
    }

    /// Collects the repositories in the roster of `class`. The class stores no passwords, so they
    /// come from `roster`, the roster's file.
    ///
    /// # Errors
    ///
    /// Fails like [`Self::collect_term`].
    pub fn collect_class(
        &mut self,
        class: &Class,
        roster: Option<&Path>,
    ) -> Result<(), CohortError> {
        let mut written = match roster {
            Some(path) => read_addresses(path)?,
            None => BTreeMap::new(),
        };

        let mut repositories = class.state.list_repositories();
        for student in &class.state.removed {
            repositories.remove(&student.id);
        }

        let mut addresses = BTreeMap::new();
        for public in BTreeSet::from_iter(repositories.into_values().flatten()) {
            let address = written.remove(&public).or_else(|| Address::parse(&public));
            addresses.extend(address.map(|address| (public, address)));
        }
        self.collect(&Store::of_class(&class.dir)?, addresses, roster)
    }

    /// Collects those `addresses` that this run has not collected into `store` yet. A relative path
    /// starts in the folder of `roster`.
    fn collect(
        &mut self,
        store: &Store,
        mut addresses: BTreeMap<String, Address>,
        roster: Option<&Path>,
    ) -> Result<(), CohortError> {
        addresses.retain(|public, _| self.collected.insert((store.dir.clone(), public.clone())));
        if addresses.is_empty() {
            return Ok(());
        }
        (self.announce)(addresses.len());

        let roster = roster.map(fs_err::canonicalize).transpose()?;
        let folder = roster
            .as_deref()
            .and_then(Path::parent)
            .unwrap_or(Path::new("."));

        let _lock = lock_file(&store.dir, LOCK, || ())?;
        let mut log = store.read_log()?;
        let clock = self.clock;
        let results = visit_all(addresses.into_values().collect(), |address| {
            let earlier = log.repositories.get(&address.public).cloned();
            store.collect(address, folder, &earlier.unwrap_or_default(), clock)
        });

        // The times of the other repositories are worth keeping even after an error.
        let mut outcome = Ok(());
        for (address, result) in results {
            match result {
                Ok(visit) => drop(log.repositories.insert(address, visit)),
                Err(error) => outcome = outcome.and(Err(error)),
            }
        }
        store.write_log(&log)?;
        outcome
    }
}

/// Calls `visit` for each of `addresses` on several threads. Returns each public address with its
/// result.
fn visit_all(
    addresses: Vec<Address>,
    visit: impl Fn(&Address) -> Result<Visit, CohortError> + Sync,
) -> Vec<(String, Result<Visit, CohortError>)> {
    let waiting = Mutex::new(addresses);
    let take_next = || waiting.lock().unwrap_or_else(PoisonError::into_inner).pop();
    let work = || {
        let mut results = Vec::new();
        while let Some(address) = take_next() {
            let result = visit(&address);
            results.push((address.public, result));
        }
        results
    };

    thread::scope(|scope| {
        let threads = Vec::from_iter((0..MAX_PARALLEL).map(|_| scope.spawn(work)));
        let join = |thread: thread::ScopedJoinHandle<'_, Vec<_>>| {
            thread.join().expect("collecting does not panic")
        };
        threads.into_iter().flat_map(join).collect()
    })
}
