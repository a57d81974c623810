//! Runs tests on the reference, and observes which files of the package they depend on.
//!
//! inotify reports the files that are read. A test can also depend on a file without reading it, as
//! when the test lists a folder. Such files are found by running the tests again without them.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::io;
use std::path::{Path, PathBuf};

use fs_err as fs;
use inotify::{EventMask, Inotify, WatchDescriptor, WatchMask};

use super::check_run::CheckRun;
use super::job::{CheckJob, run_in_slot};
use super::{RunError, RunOptions};
use moulinette_compile::context::Context;
use moulinette_compile::programs::Programs;
use moulinette_host::permissions;
use moulinette_model::ids::CheckId;
use moulinette_model::run_results::CheckRecord;
use moulinette_model::verdict::Verdict;

/// The input for observing which of the reference's files its tests depend on: the tests to run,
/// and the files to watch. Paths are relative to the reference's folder.
pub(crate) struct Question {
    /// The public checks to run. Either all of these checks are secret, or none is.
    pub(crate) tests: Vec<CheckId>,
    /// The files that the tests may read.
    pub(crate) files: BTreeSet<String>,
    /// The subset of `files` whose path or folder appears in the code. The tests may need these
    /// files without reading them.
    pub(crate) named_in_code: BTreeSet<String>,
}

/// The files on which the reference's tests were observed to depend.
#[derive(Default)]
pub(crate) struct Reads {
    /// The files that a test reads, or fails without.
    pub(crate) files: BTreeSet<String>,
    /// Whether a test did not pass. Such a test may have stopped before it read all its files.
    pub(crate) has_failure: bool,
}

/// Runs the tests of `question` on the reference, in one job, and returns the files among the
/// question's files that the tests depend on. `programs` are the reference's test programs.
pub(crate) async fn observe(
    context: &Context,
    programs: &Programs,
    options: &RunOptions,
    question: Question,
) -> Result<Reads, RunError> {
    if question.tests.is_empty() || question.files.is_empty() {
        return Ok(Reads::default());
    }
    run_in_slot(context, programs, options, move |job| {
        answer(job, &question)
    })
    .await
}

/// Runs the reference's tests that `question` names, and returns the files among the question's
/// files that the tests depend on. A test depends on a file if it reads the file, or fails without
/// the file. This is the work of [`observe`], inside the scheduler's `job`.
fn answer(job: &CheckJob<'_>, question: &Question) -> Result<Reads, RunError> {
    // Run each test while inotify watches the files in the folders that the test can read.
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

    // A test may need a file without reading it, for example if it lists a folder. So rerun the
    // tests that passed, without the unread files whose paths appear in the code.
    let unread: Vec<&String> = question.named_in_code.difference(&watcher.read).collect();
    let mut files = find_needed(job, &passed, &unread)?;
    files.extend(watcher.read);
    Ok(Reads {
        files,
        has_failure: !failed.is_empty(),
    })
}

/// Returns the IDs of the checks that did not pass.
fn failures(records: Vec<CheckRecord>) -> Vec<CheckId> {
    let failed = records
        .into_iter()
        .filter(|record| record.verdict != Verdict::Passed);
    failed.map(|record| record.id).collect()
}

/// Returns the `files` of the reference without which one of the `tests` fails. All `tests` are
/// known to pass with these files. The tests are run again for each set of files that is removed.
///
/// Most files are not needed, so the files are removed in groups. A group is split in half only if
/// a test fails without the group.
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

        // The files that were found to be unneeded stay absent, as they will be for students.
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

/// Runs the reference's `tests` while the `absent` files are missing, and returns whether all tests
/// pass. The files are restored afterwards.
fn passes_without(
    job: &CheckJob<'_>,
    tests: &[CheckId],
    absent: &[&String],
) -> Result<bool, RunError> {
    let mut removed_contents = BTreeMap::new();
    let records = job.settle_public(tests, |testing, id| {
        for folder in testing.readable_copies(id)? {
            remove(&folder, absent, &mut removed_contents).map_err(RunError::Observe)?;
        }
        removed_contents.retain(|(folder, _), _| folder.exists());

        // A failure is expected, so mark the result as settled, which keeps the test from being
        // repeated.
        let (check_run, _) = testing.run_with_output(id)?;
        Ok(CheckRun::settled(check_run.record))
    })?;

    // Restore the files in the folders that the tests were compiled in, which are used again. The
    // folders that the tests ran in no longer exist.
    for ((folder, file), bytes) in removed_contents {
        if folder.exists() {
            permissions::write(&folder.join(file), bytes).map_err(RunError::Observe)?;
        }
    }
    Ok(failures(records).is_empty())
}

/// Removes the `files` from `folder`, and any subfolder that becomes empty. Saves the contents of
/// each file in `removed`, under the folder and the file's path.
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

/// Records with inotify which files the reference's tests read.
///
/// A file does not count if the tests change it before they read it. Such a file is an output of
/// the tests, and the reference's copy is only left over from an earlier run.
struct Watcher {
    inotify: Inotify,
    /// The path, relative to the reference's folder, of the file that each watch is on.
    watches: HashMap<WatchDescriptor, String>,
    /// The paths on disk that were ever watched.
    seen: BTreeSet<PathBuf>,
    /// The path, relative to the reference's folder, of each file that was read.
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

    /// Reads all pending events of inotify without waiting, and records the files that were read.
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
