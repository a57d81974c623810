//! Finds work in a git repository that is newer than the files which are checked out.
//!
//! A student may have written the repository's settings, and settings can name programs. So git
//! runs on a repository of our own, which borrows only the objects and the references.

use std::collections::BTreeMap;
use std::os::unix::fs::{DirBuilderExt, symlink};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};
use std::{env, io};

use fs_err as fs;
use walkdir::WalkDir;

use crate::uploads::found::NewerBranches;
use crate::uploads::git::Git;
use moulinette_host::workdir::Workdir;
use moulinette_model::clutter;
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::ExerciseId;
use moulinette_submission::archive::{self, Budget, Selection};

/// The number of folders that may lie above a repository in an upload.
const MAX_DEPTH: usize = 2;
/// The most branches of one repository that are compared, the newest first.
const MAX_BRANCHES: &str = "--count=20";
/// The time that all calls of git on one repository may take.
const TIME_LIMIT: Duration = Duration::from_secs(60);
/// The mode with which git lists a submodule.
const SUBMODULE_MODE: &str = "160000";
/// The entries of a git folder that hold its history.
const HISTORY: [&str; 4] = ["objects", "refs", "packed-refs", "shallow"];

/// A repository in an upload.
struct Repository {
    /// The path of the work tree, relative to the upload.
    folder: PathBuf,
    git_dir: PathBuf,
    is_bare: bool,
}

/// Runs git on the history of one repository.
struct History {
    scratch: Workdir,
    deadline: Instant,
    /// Whether the files of a commit are checked out.
    has_checkout: bool,
}

/// Returns the `exercises` that have newer work on another branch of the repository in `upload`.
/// `folders` has the path in the upload of each exercise that was found.
///
/// A detached `HEAD` has no such work, since the instructor has chosen its commit.
///
/// # Errors
///
/// Fails if git is missing, or cannot read the repository within the time limit.
pub(super) fn find_newer(
    upload: &Path,
    exercises: &BTreeMap<ExerciseId, Exercise>,
    folders: &BTreeMap<ExerciseId, String>,
) -> io::Result<NewerBranches> {
    match find_repository(upload) {
        Some(repository) => compare_branches(&repository, exercises, folders),
        None => find_newer_in_archives(upload, exercises, folders),
    }
}

/// Returns the path of a submodule that is not checked out in the repository in `upload`. A student
/// who commits a folder with a repository of its own makes such a submodule, and pushes no file.
///
/// # Errors
///
/// Fails like [`find_newer`].
pub(super) fn find_empty_submodule(upload: &Path) -> io::Result<Option<String>> {
    let Some(repository) = find_repository(upload) else {
        return Ok(None);
    };
    let head = fs::read(repository.git_dir.join("HEAD"))?;
    let history = History::borrow(&repository, &head)?;
    if !history.has_checkout {
        return Ok(None);
    }

    let work_tree = upload.join(&repository.folder);
    let folders = history.git(&["ls-tree", "-r", "-d", "-z", "HEAD"])?;
    for line in folders.split('\0') {
        if let Some((description, path)) = line.split_once('\t')
            && description.starts_with(SUBMODULE_MODE)
            && !work_tree.join(path).join(".git").exists()
        {
            return Ok(Some(path.to_owned()));
        }
    }
    Ok(None)
}

/// Like [`find_newer`], for the repositories in the archives at the top of `upload`.
fn find_newer_in_archives(
    upload: &Path,
    exercises: &BTreeMap<ExerciseId, Exercise>,
    folders: &BTreeMap<ExerciseId, String>,
) -> io::Result<NewerBranches> {
    let mut newer = NewerBranches::new();
    let mut budget = Budget::default();
    for entry in WalkDir::new(upload)
        .min_depth(1)
        .max_depth(1)
        .sort_by_file_name()
    {
        let entry = entry?;
        if !entry.file_type().is_file() || !archive::is_archive(entry.path()) {
            continue;
        }

        // The paths in `folders` treat an archive as a folder of the same name.
        let scratch = Workdir::create(&env::temp_dir())?;
        let destination = scratch.path().join(entry.file_name());
        std::fs::DirBuilder::new()
            .mode(0o700)
            .create(&destination)?;
        let extracted =
            archive::extract_selection(entry.path(), &destination, Selection::History, &mut budget);

        if let Some(repository) = find_repository(scratch.path()) {
            extracted.map_err(io::Error::other)?;
            newer.extend(compare_branches(&repository, exercises, folders)?);
        }
    }
    Ok(newer)
}

fn compare_branches(
    repository: &Repository,
    exercises: &BTreeMap<ExerciseId, Exercise>,
    folders: &BTreeMap<ExerciseId, String>,
) -> io::Result<NewerBranches> {
    let head = fs::read(repository.git_dir.join("HEAD"))?;
    if !head.starts_with(b"ref:") {
        return Ok(NewerBranches::new());
    }

    let history = History::borrow(repository, &head)?;
    let branches = history.list_unmerged_branches()?;
    find_newer_on(&branches, &history, repository, exercises, folders)
}

/// Like [`find_newer`], for the `commit` of the bare repository `copy`. `branches` has the last commit
/// and the name of each branch to compare.
pub(crate) fn find_newer_than(
    commit: &str,
    copy: &Path,
    branches: &[(String, String)],
    exercises: &BTreeMap<ExerciseId, Exercise>,
    folders: &BTreeMap<ExerciseId, String>,
) -> io::Result<NewerBranches> {
    if branches.is_empty() {
        return Ok(NewerBranches::new());
    }

    let repository = Repository {
        folder: PathBuf::new(),
        git_dir: copy.to_owned(),
        is_bare: true,
    };
    let mut history = History::borrow(&repository, commit.as_bytes())?;
    history.has_checkout = true;
    find_newer_on(branches, &history, &repository, exercises, folders)
}

fn find_newer_on(
    branches: &[(String, String)],
    history: &History,
    repository: &Repository,
    exercises: &BTreeMap<ExerciseId, Exercise>,
    folders: &BTreeMap<ExerciseId, String>,
) -> io::Result<NewerBranches> {
    let mut newer = NewerBranches::new();
    for (commit, name) in branches {
        for (id, exercise) in exercises {
            let pattern = match folders.get(id) {
                Some(folder) => repository.match_sources_in(Path::new(folder)),
                None if exercises.len() == 1 => Some("*.rs".to_owned()),
                None => {
                    let folder = exercise.folder.as_deref().unwrap_or(id.as_str());
                    Some(format!(":(icase)*{}*.rs", escape(folder)))
                }
            };

            if let Some(pattern) = pattern
                && !newer.contains_key(id)
                && history.has_newer_files(commit, &pattern)?
            {
                newer.insert(id.clone(), format!("{name} ({commit:.7})"));
            }
        }
    }
    Ok(newer)
}

/// Returns the first repository in `upload`.
fn find_repository(upload: &Path) -> Option<Repository> {
    let is_git_dir = |path: &Path| {
        let is_file = |name| {
            path.join(name)
                .symlink_metadata()
                .is_ok_and(|it| it.is_file())
        };
        is_file("HEAD") && path.join("objects").is_dir()
    };

    let walk = WalkDir::new(upload)
        .max_depth(MAX_DEPTH)
        .sort_by_file_name();
    let entries = walk.into_iter().filter_entry(|entry| {
        entry.path().is_dir() && !clutter::is_hidden_or_generated(upload, entry.path())
    });
    for entry in entries.flatten() {
        let is_bare = is_git_dir(entry.path());
        let git_dir = if is_bare {
            entry.path().to_owned()
        } else {
            entry.path().join(".git")
        };

        if is_git_dir(&git_dir) {
            return Some(Repository {
                folder: entry.path().strip_prefix(upload).ok()?.to_owned(),
                git_dir,
                is_bare,
            });
        }
    }
    None
}

impl Repository {
    /// Returns git's pattern for the Rust files below `folder`, a path in the upload. Returns `None`
    /// if the folder is outside the repository.
    fn match_sources_in(&self, folder: &Path) -> Option<String> {
        let inside = folder.strip_prefix(&self.folder).ok()?;
        let pattern = Path::new(&escape(inside.to_str()?)).join("*.rs");
        Some(format!(":(top){}", pattern.display()))
    }
}

/// Escapes the characters that have a meaning in git's patterns.
fn escape(name: &str) -> String {
    let mut escaped = String::new();
    for character in name.chars() {
        if r"*?[\".contains(character) {
            escaped.push('\\');
        }
        escaped.push(character);
    }
    escaped
}

impl History {
    /// Creates a repository without settings that has the history of `repository`. `head` has the
    /// contents of its file `HEAD`.
    fn borrow(repository: &Repository, head: &[u8]) -> io::Result<Self> {
        let scratch = Workdir::create(&env::temp_dir())?;
        let git_dir = fs::canonicalize(&repository.git_dir)?;
        fs::write(scratch.path().join("HEAD"), head)?;
        for name in HISTORY {
            if git_dir.join(name).exists() {
                symlink(git_dir.join(name), scratch.path().join(name))?;
            }
        }
        // A copy of a repository may have lost its empty folders.
        fs::create_dir_all(scratch.path().join("refs"))?;

        let mut history = Self {
            scratch,
            deadline: Instant::now() + TIME_LIMIT,
            has_checkout: false,
        };
        // `git clone --no-checkout` writes no index.
        if !repository.is_bare && git_dir.join("index").exists() {
            let commit = history.git(&["rev-list", "--ignore-missing", "-1", "HEAD", "--"])?;
            history.has_checkout = !commit.is_empty();
        }
        Ok(history)
    }

    /// Returns the last commit and the name of each branch that the checkout does not contain.
    fn list_unmerged_branches(&self) -> io::Result<Vec<(String, String)>> {
        let mut arguments = vec![
            "for-each-ref",
            // The name of a symbolic reference such as `origin/HEAD` says less than its target.
            "--format=%(if)%(symref)%(then)%(else)%(objectname) %(refname:short)%(end)",
            "--sort=-committerdate",
            MAX_BRANCHES,
        ];
        if self.has_checkout {
            arguments.push("--no-merged=HEAD");
        }
        arguments.extend(["refs/heads", "refs/remotes"]);

        let mut branches = Vec::new();
        for line in self.git(&arguments)?.lines() {
            if let Some((commit, name)) = line.split_once(' ') {
                branches.push((commit.to_owned(), name.to_owned()));
            }
        }
        Ok(branches)
    }

    /// Returns whether the branch of `commit` has changed the files that match `pattern` later than
    /// the checkout has, and has other contents in them.
    fn has_newer_files(&self, commit: &str, pattern: &str) -> io::Result<bool> {
        if !self.has_checkout {
            return Ok(self.find_last_change(commit, pattern)?.is_some());
        }

        let on_branch = self.find_last_change(&format!("HEAD..{commit}"), pattern)?;
        if on_branch.is_none() {
            return Ok(false);
        }
        let in_checkout = self.find_last_change(&format!("{commit}..HEAD"), pattern)?;
        if on_branch <= in_checkout {
            return Ok(false);
        }

        let arguments = [
            "diff-tree",
            "-r",
            "--name-only",
            "HEAD",
            commit,
            "--",
            pattern,
        ];
        Ok(!self.git(&arguments)?.is_empty())
    }

    /// Returns the time, in seconds since 1970, of the last commit in `range` that changes a file
    /// which matches `pattern`.
    fn find_last_change(&self, range: &str, pattern: &str) -> io::Result<Option<u64>> {
        let line = self.git(&["rev-list", "--timestamp", "-1", range, "--", pattern])?;
        let time = line.split(' ').next();
        Ok(time.and_then(|time| time.parse().ok()))
    }

    /// Runs git with `arguments`, and returns its output.
    fn git(&self, arguments: &[&str]) -> io::Result<String> {
        let limit = self.deadline.saturating_duration_since(Instant::now());
        let output = Git::local(self.scratch.path()).read(arguments, limit);
        output.map_err(io::Error::other)
    }
}

#[cfg(test)]
mod tests;
