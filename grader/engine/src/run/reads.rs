//! Runs tests on the reference, and observes which files of the package they depend on.
//!
//! inotify reports the files that are read. A test can also depend on a file without reading it, as
//! when it lists a folder. Such files are found by running the tests without them.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::io;
use std::path::{Path, PathBuf};

use fs_err as fs;
use inotify::{EventMask, Inotify, WatchDescriptor, WatchMask};

use super::check_run::CheckRun;
use super::job::{CheckJob, check_job};
use super::{RunError, RunOptions};
use moulinette_compile::context::Context;
use moulinette_compile::programs::Programs;
use moulinette_host::permissions;
use moulinette_model::ids::CheckId;
use moulinette_model::run_results::CheckRecord;
use moulinette_model::verdict::Verdict;

/// The tests to run and the files to observe, by path in the package.
pub(crate) struct Question {
    /// Public checks that are all secret, or none of which is.
    pub tests: Vec<CheckId>,
    /// The files that the tests may read.
    pub files: BTreeSet<String>,
    /// Those of them that the tests may need without reading them.
    pub named: BTreeSet<String>,
}

/// The outcome of running the tests of a [`Question`].
#[derive(Default)]
pub(crate) struct Reads {
    /// The files that a test reads, or fails without.
    pub files: BTreeSet<String>,
    /// Whether a test does not pass, and so may have stopped before reading a file.
    pub has_failure: bool,
}

/// Runs the tests of `question`, which `programs` has, in one job.
pub(crate) async fn observe(
    context: &Context,
    programs: &Programs,
    options: &RunOptions,
    question: Question,
) -> Result<Reads, RunError> {
    if question.tests.is_empty() || question.files.is_empty() {
        return Ok(Reads::default());
    }
    check_job(context, programs, options, move |job| {
        answer(job, &question)
    })
    .await
}

fn answer(job: &CheckJob<'_>, question: &Question) -> Result<Reads, RunError> {
    let mut watcher = Watcher::new().map_err(RunError::Observe)?;
    let records = job.settle_public(&question.tests, |testing, id| {
        for folder in testing.readable_copies(id)? {
            watcher
                .watch(&folder, &question.files)
                .map_err(RunError::Observe)?;
        }
        let (check_run, _) = testing.run_with_output(id)?;
        watcher.collect().map_err(RunError::Observe)?;
        Ok(check_run)
    })?;

    let failed = failures(records);
    let mut passed = question.tests.clone();
    passed.retain(|id| !failed.contains(id));

    let unread: Vec<&String> = question.named.difference(&watcher.read).collect();
    let mut files = find_needed(job, &passed, &unread)?;
    files.extend(watcher.read);
    Ok(Reads {
        files,
        has_failure: !failed.is_empty(),
    })
}

fn failures(records: Vec<CheckRecord>) -> Vec<CheckId> {
    let failed = records
        .into_iter()
        .filter(|record| record.verdict != Verdict::Passed);
    failed.map(|record| record.id).collect()
}

/// Returns those of the `files` without which one of the `tests` fails. It finds them by bisection.
fn find_needed(
    job: &CheckJob<'_>,
    tests: &[CheckId],
    files: &[&String],
) -> Result<BTreeSet<String>, RunError> {
    let mut needed = BTreeSet::new();
    let mut unneeded = Vec::new();
    let mut groups = vec![files];
    while let Some(group) = groups.pop() {
        if group.is_empty() {
            continue;
        }

        let absent = [unneeded.as_slice(), group].concat();
        if passes_without(job, tests, &absent)? {
            unneeded = absent;
        } else if let [file] = group {
            needed.insert((*file).clone());
        } else {
            let (first, second) = group.split_at(group.len() / 2);
            groups.extend([second, first]);
        }
    }
    Ok(needed)
}

/// Returns whether all `tests` pass while the `absent` files are missing.
fn passes_without(
    job: &CheckJob<'_>,
    tests: &[CheckId],
    absent: &[&String],
) -> Result<bool, RunError> {
    let mut removed = BTreeMap::new();
    let mut prepared = BTreeSet::new();
    let records = job.settle_public(tests, |testing, id| {
        for folder in testing.readable_copies(id)? {
            // A file that an earlier test has written stays.
            if prepared.insert(folder.clone()) {
                remove(&folder, absent, &mut removed).map_err(RunError::Observe)?;
            }
        }
        // A failure is expected, so it is not repeated.
        let (check_run, _) = testing.run_with_output(id)?;
        Ok(CheckRun::settled(check_run.record))
    })?;

    // The folders that the tests ran in are gone. Those that they were compiled in are used again.
    for ((folder, file), bytes) in removed {
        if folder.exists() {
            permissions::write(&folder.join(file), bytes).map_err(RunError::Observe)?;
        }
    }
    Ok(failures(records).is_empty())
}

/// Removes the `files` from `folder`, with the folders that they leave empty. Their contents are
/// added to `removed`.
fn remove(
    folder: &Path,
    files: &[&String],
    removed: &mut BTreeMap<(PathBuf, String), Vec<u8>>,
) -> io::Result<()> {
    for &file in files {
        let path = folder.join(file);
        if !path.is_file() {
            continue;
        }
        removed.insert((folder.to_owned(), file.clone()), fs::read(&path)?);
        fs::remove_file(&path)?;

        for parent in path.ancestors().skip(1) {
            if parent == folder || fs::remove_dir(parent).is_err() {
                break;
            }
        }
    }
    Ok(())
}

/// Records the files that are read before they are changed. A file that the tests write first is
/// their output, and the reference's copy is only left over from an earlier run.
struct Watcher {
    inotify: Inotify,
    /// The path in the package of each watched file.
    watches: HashMap<WatchDescriptor, String>,
    /// The paths on disk that were ever watched.
    seen: BTreeSet<PathBuf>,
    read: BTreeSet<String>,
}

impl Watcher {
    fn new() -> io::Result<Self> {
        Ok(Self {
            inotify: Inotify::init()?,
            watches: HashMap::new(),
            seen: BTreeSet::new(),
            read: BTreeSet::new(),
        })
    }

    /// Watches each of the `files` in `folder` until its first read or change.
    fn watch(&mut self, folder: &Path, files: &BTreeSet<String>) -> io::Result<()> {
        let mask = WatchMask::ACCESS | WatchMask::MODIFY | WatchMask::ONESHOT;
        for file in files {
            let path = folder.join(file);
            if self.seen.insert(path.clone()) && path.is_file() {
                let watch = self.inotify.watches().add(path, mask)?;
                self.watches.insert(watch, file.clone());
            }
        }
        Ok(())
    }

    /// Takes the events that have happened.
    fn collect(&mut self) -> io::Result<()> {
        let mut buffer = [0; 4096];
        loop {
            let events = match self.inotify.read_events(&mut buffer) {
                Ok(events) => events,
                Err(error) if error.kind() == io::ErrorKind::WouldBlock => return Ok(()),
                Err(error) => return Err(error),
            };

            for event in events {
                if event.mask.contains(EventMask::Q_OVERFLOW) {
                    return Err(io::Error::other("a test reads too many files"));
                }
                if let Some(file) = self.watches.remove(&event.wd)
                    && event.mask.contains(EventMask::ACCESS)
                {
                    self.read.insert(file);
                }
            }
        }
    }
}
