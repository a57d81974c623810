//! Writes out the other branches and tags of a git repository in an upload.
//!
//! A student may have written the repository's settings, and settings can name programs. So git
//! runs on a repository of our own, which borrows only the objects and the references.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::DirBuilder;
use std::os::unix::fs::{DirBuilderExt, symlink};
use std::path::{Path, PathBuf};
use std::time::Duration;
use std::{env, io};

use fs_err as fs;
use walkdir::WalkDir;

use crate::uploads::found::NAME_SEPARATOR;
use crate::uploads::git::{self, Git, REPORT_BRANCH};
use moulinette_host::workdir::Workdir;
use moulinette_model::clutter;
use moulinette_submission::archive::{self, Budget, Selection};

/// The number of folders that may lie above a repository in an upload.
const MAX_DEPTH: usize = 2;
/// The time that one call of git may take.
const TIME_LIMIT: Duration = Duration::from_secs(60);
/// The mode with which git lists a submodule.
const SUBMODULE_MODE: &str = "160000";
/// The entries of a git folder that hold its history.
const HISTORY: [&str; 5] = ["objects", "refs", "packed-refs", "reftable", "shallow"];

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
    /// The hash of the commit whose files are checked out, if there is one.
    checkout: Option<String>,
}

/// Calls `visit` for each commit that a branch or a tag of the repository in `upload` has, and that is
/// not checked out. `visit` gets their names, and a folder in which the commit stands for the upload.
///
/// A detached `HEAD` has no such commits, since the instructor has chosen that commit.
///
/// # Errors
///
/// Fails if git is missing, if a commit cannot be read within the limits, or if `visit` fails.
pub(super) fn visit_others(
    upload: &Path,
    visit: &mut dyn FnMut(String, &Path) -> io::Result<()>,
) -> io::Result<()> {
    if let Some(repository) = find_repository(upload) {
        return repository.visit_others(upload, visit);
    }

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

        let scratch = Workdir::create(&env::temp_dir())?;
        let destination = scratch.path().join(entry.file_name());
        DirBuilder::new().mode(0o700).create(&destination)?;
        let extracted =
            archive::extract_selection(entry.path(), &destination, Selection::History, &mut budget);

        if let Some(repository) = find_repository(scratch.path()) {
            extracted.map_err(io::Error::other)?;
            repository.visit_others(upload, visit)?;
        }
    }
    Ok(())
}

/// Returns the path of a submodule that is not checked out in the repository in `upload`. Committing
/// a folder with a repository of its own makes such a submodule, and none of its files is pushed.
///
/// # Errors
///
/// Fails if git is missing, or cannot read the repository within the time limit.
pub(super) fn find_empty_submodule(upload: &Path) -> io::Result<Option<String>> {
    let Some(repository) = find_repository(upload) else {
        return Ok(None);
    };
    let history = History::borrow(&repository)?;
    if history.checkout.is_none() {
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
    /// Works like [`visit_others`] for this repository, which is in `upload`.
    fn visit_others(
        &self,
        upload: &Path,
        visit: &mut dyn FnMut(String, &Path) -> io::Result<()>,
    ) -> io::Result<()> {
        let history = History::borrow(self)?;
        if history.is_detached()? {
            return Ok(());
        }

        // The name of a folder can say which exercise it has.
        let name = self.folder.file_name().or(upload.file_name());
        for (hash, names) in history.list_others()? {
            let scratch = Workdir::create(&env::temp_dir())?;
            let folder = scratch.path().join(name.unwrap_or("repository".as_ref()));
            DirBuilder::new().mode(0o700).create(&folder)?;

            git::export(history.scratch.path(), &hash, &folder).map_err(io::Error::other)?;
            visit(Vec::from_iter(names).join(NAME_SEPARATOR), &folder)?;
        }
        Ok(())
    }

    /// Returns the only settings that git needs to read the repository in `git_dir`: its formats. Git
    /// runs in the empty folder `scratch`.
    fn describe_formats(git_dir: &Path, scratch: &Path) -> String {
        let mut settings = "[core]\nrepositoryformatversion = 1\n[extensions]\n".to_owned();
        if git_dir.join("reftable").is_dir() {
            settings += "refstorage = reftable\n";
        }

        // Git fails if the key is absent.
        let file = git_dir.join("config").display().to_string();
        let arguments = [
            "config",
            "--no-includes",
            "--file",
            &file,
            "extensions.objectformat",
        ];
        let format = Git::local(scratch).read(&arguments, TIME_LIMIT);
        if format.is_ok_and(|format| format.trim() == "sha256") {
            settings += "objectformat = sha256\n";
        }
        settings
    }
}

impl History {
    /// Creates a repository with settings of our own that has the history of `repository`.
    fn borrow(repository: &Repository) -> io::Result<Self> {
        let scratch = Workdir::create(&env::temp_dir())?;
        let git_dir = fs::canonicalize(&repository.git_dir)?;
        let settings = Repository::describe_formats(&git_dir, scratch.path());
        fs::write(scratch.path().join("config"), settings)?;
        fs::write(scratch.path().join("HEAD"), fs::read(git_dir.join("HEAD"))?)?;

        for name in HISTORY {
            if git_dir.join(name).exists() {
                symlink(git_dir.join(name), scratch.path().join(name))?;
            }
        }
        // A copy of a repository may have lost its empty folders.
        fs::create_dir_all(scratch.path().join("refs"))?;

        let mut history = Self {
            scratch,
            checkout: None,
        };
        // `git clone --no-checkout` writes no index.
        if !repository.is_bare && git_dir.join("index").exists() {
            let commit = history.git(&["rev-list", "--ignore-missing", "-1", "HEAD", "--"])?;
            history.checkout = commit.lines().next().map(str::to_owned);
        }
        Ok(history)
    }

    fn is_detached(&self) -> io::Result<bool> {
        if self.checkout.is_none() {
            return Ok(false);
        }
        let name = self.git(&["rev-parse", "--symbolic-full-name", "HEAD"])?;
        Ok(name.trim() == "HEAD")
    }

    /// Returns the names of the branches and tags by their commits, without the commit that is checked
    /// out.
    fn list_others(&self) -> io::Result<BTreeMap<String, BTreeSet<String>>> {
        // An annotated tag has its commit in the fields with a star.
        let format = "--format=%(symref) %(refname:short) %(objecttype) %(objectname) %(*objecttype) %(*objectname)";
        let listing = self.git(&[
            "for-each-ref",
            format,
            "refs/heads",
            "refs/remotes",
            "refs/tags",
        ])?;

        let mut names: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
        for line in listing.lines() {
            let words = Vec::from_iter(line.split(' '));
            let (["", name, "commit", hash, ..] | ["", name, _, _, "commit", hash]) = words[..]
            else {
                continue;
            };

            let has_reports = name.rsplit('/').next() == Some(REPORT_BRANCH);
            if !has_reports && self.checkout.as_deref() != Some(hash) {
                names
                    .entry(hash.to_owned())
                    .or_default()
                    .insert(name.to_owned());
            }
        }
        Ok(names)
    }

    /// Runs git with `arguments`, and returns its output.
    fn git(&self, arguments: &[&str]) -> io::Result<String> {
        let output = Git::local(self.scratch.path()).read(arguments, TIME_LIMIT);
        output.map_err(io::Error::other)
    }
}

#[cfg(test)]
mod tests;
