//! Turns a problem package of a programming contest into a crate that can be adopted.
//!
//! The format is that of Kattis and DOMjudge, in the versions `legacy` and `2023-07`. See
//! <https://www.kattis.com/problem-package-format/>. The crate has the accepted Rust solution as
//! its program, and the test data as its cases.

use std::path::{Path, PathBuf};

use fs_err as fs;
use tempfile::TempDir;

use super::error::{CrateError, ProblemError};
use super::file_tree::{read_files, relative, walk};
use super::{AdoptError, Files};
use crate::names::list_some;
use moulinette_model::comparison::CaseSettings;

mod data;
mod flags;
mod metadata;
#[cfg(test)]
mod tests;
mod time_limit;

pub(super) use metadata::Limits;
use metadata::Metadata;

/// The extensions of a package in an archive. Both are zip files.
const ARCHIVE_EXTENSIONS: [&str; 2] = ["zip", "kpp"];

/// The memory limit of a package that states none, in MiB.
pub(super) const DEFAULT_MEMORY_MIB: u64 = 1024;

/// The places of a statement in Markdown, in order of preference.
const STATEMENTS: [&str; 4] = [
    "statement/problem.en.md",
    "statement/problem.md",
    "problem_statement/problem.en.md",
    "problem_statement/problem.md",
];

/// The path of a solution in its package, and the solution's files by path in a crate.
type Solution = (String, Files);

/// A problem package that was converted to a crate.
#[derive(Debug)]
pub(super) struct Problem {
    /// The temporary folder of the crate.
    pub(super) folder: TempDir,
    pub(super) title: Option<String>,
    /// The statement, if the package has one in Markdown.
    pub(super) statement: Option<Vec<u8>>,
    /// The comparison that all cases share.
    pub(super) comparison: CaseSettings,
    pub(super) limits: Limits,
    /// The `checks.rs` whose function `accept` replaces the package's own output validator.
    pub(super) checks: Option<Vec<u8>>,
    /// The accepted solutions in Rust other than the reference.
    other_solutions: Vec<Solution>,
    /// The lines of the summary that say what was taken from the package, and what was not.
    pub(super) remarks: Vec<String>,
}

/// Returns whether `path` is a problem package: a folder, or an archive of a folder.
pub(super) fn is_package(path: &Path) -> bool {
    if path.is_dir() {
        return has_metadata(path) && !path.join("Cargo.toml").exists();
    }

    let extension = path.extension().unwrap_or_default();
    if ARCHIVE_EXTENSIONS.iter().any(|known| extension == *known)
        && let Ok(file) = fs::File::open(path)
        && let Ok(archive) = zip::ZipArchive::new(file)
    {
        return archive.file_names().flatten().any(|entry| {
            let name = entry.split_once('/').map_or(&*entry, |(_, inside)| inside);
            metadata::FILES.contains(&name)
        });
    }
    false
}

fn has_metadata(folder: &Path) -> bool {
    let mut files = metadata::FILES.iter();
    files.any(|name| folder.join(name).is_file())
}

/// Returns the problem packages at or below `root`, in order of name.
pub(super) fn find_packages(root: &Path) -> Result<Vec<PathBuf>, AdoptError> {
    let is_searched = |entry: &walkdir::DirEntry| !entry.path().parent().is_some_and(has_metadata);

    let mut packages = Vec::new();
    for entry in walk(root, is_searched) {
        let path = entry?.into_path();
        if is_package(&path) {
            packages.push(path);
        }
    }
    Ok(packages)
}

/// Returns the path of a package without the extension of an archive.
pub(super) fn without_extension(package: &Path) -> PathBuf {
    if package.is_dir() {
        package.to_owned()
    } else {
        package.with_extension("")
    }
}

impl Problem {
    /// Converts the problem `package`.
    ///
    /// # Errors
    ///
    /// Fails if the package is invalid, has no accepted Rust solution, or judges submissions in a
    /// way that cases cannot.
    pub(super) fn read(package: &Path) -> Result<Self, AdoptError> {
        let stem = without_extension(package);
        let name = stem.file_name().unwrap_or_default().to_string_lossy();
        if package.is_dir() {
            return Self::read_folder(package, &name);
        }

        let unpacked = tempfile::tempdir()?;
        zip::ZipArchive::new(fs::File::open(package)?)
            .and_then(|mut archive| archive.extract(unpacked.path()))
            .map_err(|error| ProblemError::invalid(&name, error))?;

        let folders = find_packages(unpacked.path())?;
        let folder = folders.first().map_or(unpacked.path(), PathBuf::as_path);
        Self::read_folder(folder, &name)
    }

    fn read_folder(root: &Path, name: &str) -> Result<Self, AdoptError> {
        let metadata = Metadata::read(root)?;
        let mut solutions = read_solutions(root)?;

        // Name all faults at once, so that the instructor can tell whether the work is worthwhile.
        let mut faults = Vec::new();
        if solutions.is_empty() {
            faults.push(ProblemError::NoRustSolution.to_string());
        }
        let mut checks = None;
        if let Some(program) = metadata.validator.clone() {
            match fs::read(root.join("checks.rs")) {
                Ok(bytes) => checks = Some(bytes),
                Err(_) => faults.push(ProblemError::Validator { program }.to_string()),
            }
        }
        let data = data::read(root, &metadata);
        if !faults.is_empty() {
            faults.extend(data.err().map(|error| error.to_string()));
            return Err(ProblemError::Several(faults).into());
        }

        let data = data?;
        let (solution_path, mut files) = solutions.remove(0);
        for (path, bytes) in data.cases {
            files.insert(format!("cases/{path}"), bytes);
        }
        files.insert("Cargo.toml".to_owned(), write_manifest(name).into());
        let folder = tempfile::tempdir()?;
        for (path, bytes) in &files {
            crate::written::write(folder.path(), path, bytes)?;
        }

        let mut remarks = vec![format!("a problem package, solved by `{solution_path}`")];
        remarks.extend(data.remarks);
        if metadata.limits.memory_mib.is_none() {
            remarks.push(format!(
                "the memory limit is {DEFAULT_MEMORY_MIB} MiB, since the package states none"
            ));
        }
        if metadata.is_scored {
            let remark = "not supported: the scores of its groups; each case earns the same points \
                          until you edit the rubric";
            remarks.push(remark.to_owned());
        }

        let mut statements = STATEMENTS.iter();
        let statement = statements.find_map(|path| fs::read(root.join(path)).ok());
        remarks.extend(describe_statement(statement.as_deref()));
        remarks.extend(describe_attachments(root));

        Ok(Self {
            folder,
            title: metadata.title,
            statement,
            comparison: data.comparison,
            limits: metadata.limits,
            checks,
            other_solutions: solutions,
            remarks,
        })
    }
}

/// Returns a line for the summary if students cannot read the `statement` as it is.
fn describe_statement(statement: Option<&[u8]>) -> Option<String> {
    let Some(bytes) = statement else {
        let remark = "the package has no statement in Markdown; write the task into statement.md";
        return Some(remark.to_owned());
    };

    let text = String::from_utf8_lossy(bytes);
    let is_incomplete = text.contains("{{") || text.contains("![");
    let remark =
        "not supported: images and `{{NAME}}` in a statement; replace them in statement.md";
    is_incomplete.then(|| remark.to_owned())
}

/// Returns a line for the summary if the package at `root` has attachments for the contestants.
fn describe_attachments(root: &Path) -> Option<String> {
    let folder = root.join("attachments");
    let entries = walk(&folder, |_| true).flatten();
    let files = entries.filter(|entry| entry.file_type().is_file());
    let paths = Vec::from_iter(files.map(|file| relative(file.path(), root)));
    if paths.is_empty() {
        return None;
    }

    let paths = list_some(paths);
    Some(format!(
        "not copied: {paths}; add to the starter what students need"
    ))
}

/// Reads the accepted solutions in Rust of the package at `root`, in order of name.
fn read_solutions(root: &Path) -> Result<Vec<Solution>, AdoptError> {
    let accepted = root.join("submissions/accepted");
    let is_entry = |entry: &walkdir::DirEntry| entry.depth() == 1;

    let mut solutions = Vec::new();
    for entry in walk(&accepted, is_entry).skip(1) {
        let path = entry?.into_path();

        let mut files = Files::new();
        if path.extension().is_some_and(|extension| extension == "rs") {
            files.insert("src/main.rs".to_owned(), fs::read(&path)?);
        } else if let Some(sources) = find_sources(&path) {
            for (name, bytes) in read_files(&sources)? {
                files.insert(format!("src/{name}"), bytes);
            }
        } else {
            continue;
        }
        solutions.push((relative(&path, root), files));
    }
    Ok(solutions)
}

/// Returns the folder with the `main.rs` of a `submission` that has several files.
fn find_sources(submission: &Path) -> Option<PathBuf> {
    let folders = [submission.to_owned(), submission.join("src")];
    folders.into_iter().find(|it| it.join("main.rs").is_file())
}

/// Returns the manifest for the problem `name`. Contest judges compile in release mode, so the
/// solution may rely on arithmetic that wraps.
fn write_manifest(name: &str) -> String {
    let is_forbidden = |c: char| !c.is_ascii_alphanumeric() && c != '_';
    let mut package = deunicode::deunicode(name).replace(is_forbidden, "-");
    if !package.starts_with(|c: char| c.is_ascii_alphabetic()) {
        package.insert_str(0, "problem-");
    }

    format!(
        "[package]\nname = \"{package}\"\nversion = \"0.1.0\"\nedition = \"2021\"\n\n\
         [profile.dev]\ndebug-assertions = false\noverflow-checks = false\n\n[workspace]\n"
    )
}

impl From<ProblemError> for AdoptError {
    fn from(error: ProblemError) -> Self {
        CrateError::Problem(error).into()
    }
}
