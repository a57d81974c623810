//! Goes a student's way: runs `init`, and then `cargo test` before and after the work is done.
//!
//! The tests, their data and the path crates come only from what `init` wrote. So cargo agrees with
//! the grader only if students get all that they need.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;

use super::Problem;
use super::warnings::Warning;
use crate::names::list_some;
use crate::repository::{self, RepositoryError, lockfile};
use crate::unknown_items::UnknownItems;
use crate::{unknown_items, written};
use moulinette_compile::kit::KitError;
use moulinette_compile::kit::cargo_test::{CargoTest, CratePlace};
use moulinette_compile::reference;
use moulinette_course::catalog::{Catalog, Package, can_read_comments};
use moulinette_course::manifest::Manifest;
use moulinette_course::rust::essence;
use moulinette_course::{Course, hash_file};
use moulinette_engine::grade::Grader;
use moulinette_engine::run::RunError;
use moulinette_engine::run::result_cache::Key;
use moulinette_host::scheduler::Phase;
use moulinette_model::ids::CheckKind;
use moulinette_model::rules::CourseRules;

mod comparison;
mod documentation;
mod work;

/// The contents of files, by path in the student's repository.
type Files = BTreeMap<String, Vec<u8>>;

/// The state of the exercise in the student's repository.
#[derive(Debug, Clone, Copy)]
enum Progress {
    /// Only the earlier labs are solved. The tests must compile.
    NotStarted,
    /// The solution's work is put in. The tests must agree with the public checks.
    Solved,
}

/// Returns a message for each way in which a student's `cargo test` differs from the public checks.
/// The reference must have passed all checks.
pub(super) async fn differences(
    grader: &Grader,
    package: &Package,
    rules: &CourseRules,
) -> Result<Vec<String>, RunError> {
    run_cargo(grader, package, rules, Progress::Solved).await
}

/// Returns a problem if cargo cannot compile the tests that `init` writes without extensions. Only
/// the starter of a [specified](Package::is_specified) exercise must have the whole API.
pub(super) async fn check_starter(
    grader: &Grader,
    package: &Package,
    rules: &CourseRules,
) -> Result<Option<Problem>, RunError> {
    // The command reports an exercise that has only extensions.
    let mut required = package.clone();
    if !package.is_specified() || required.drop_extensions(&grader.env.course).is_err() {
        return Ok(None);
    }

    let errors = run_cargo(grader, &required, rules, Progress::NotStarted).await?;
    Ok(errors.first().map(|error| {
        let message = format!(
            "`cargo test` does not compile after `init`: {error}; add the item to the starter, or \
             use the item only inside the tests of extensions"
        );
        Problem::new(format!("templates/{}", package.exercise.id), message)
    }))
}

/// Returns a warning if extensions count, and cargo cannot compile their tests with the starter.
pub(super) async fn warn_of_extension_tests(
    grader: &Grader,
    package: &Package,
    rules: &CourseRules,
) -> Result<Option<Warning>, RunError> {
    if !rules.extensions || !package.is_specified() {
        return Ok(None);
    }

    let errors = run_cargo(grader, package, rules, Progress::NotStarted).await?;
    let message =
        "with extensions, `cargo test` does not compile after `init`; add the item to the starter";
    let warning = Warning::new("starter", "extensions", message);
    Ok(errors.first().map(|error| warning.with_detail(error)))
}

/// Runs `init` and `cargo test`, and returns a message for each fault. The result is cached only if
/// there is no fault.
async fn run_cargo(
    grader: &Grader,
    package: &Package,
    rules: &CourseRules,
    progress: Progress,
) -> Result<Vec<String>, RunError> {
    let course = &grader.env.course;
    let mut files = match run_init(course, package, rules) {
        Ok(files) => files,
        Err(RepositoryError::Io(error)) => return Err(KitError::from(error).into()),
        Err(error) => return Ok(vec![format!("`init` fails: {error}")]),
    };
    match progress {
        Progress::NotStarted => work::solve_earlier_labs(&mut files, course, package),
        Progress::Solved => work::put_in(&mut files, course, package),
    }

    let key = cache_key(grader, package, &files, progress);
    if let Some(cache) = &grader.cache
        && let Some(messages) = cache.get_value(key)
    {
        return Ok(messages);
    }

    let env = Arc::clone(&grader.env);
    let package = package.clone();
    let job = move || {
        let cargo = env.kit.cargo_test(&env.course, &package, &env.toolchain)?;
        let place = write_repository(&cargo, &env.course, &package, &files)?;
        match progress {
            Progress::NotStarted => cargo.compile_tests(&place).map(Vec::from_iter),
            Progress::Solved => comparison::differences(&cargo, &place, &env.course, &package),
        }
    };
    let queue = grader.env.scheduler.queue();
    let messages = queue.run_now(Phase::Kit, job).await?;

    if let Some(cache) = &grader.cache
        && messages.is_empty()
    {
        cache.insert_value(key, &messages);
    }
    Ok(messages)
}

/// Returns a warning for each item that graded tests need and students cannot know of. The
/// reference must have passed all checks.
pub(super) async fn warn_of_unknown_items(
    grader: &Grader,
    package: &Package,
) -> Result<Vec<Warning>, RunError> {
    let course = &grader.env.course;
    let names = unknown_items::unmentioned_names(course, package);

    let items = unknown_items::find(grader, course, package, &names).await?;
    Ok(describe_unknown_items(&items))
}

/// Returns a warning for each of the `items` that graded tests need and students cannot know of.
pub(super) fn describe_unknown_items(items: &UnknownItems) -> Vec<Warning> {
    let mut warnings = Vec::new();
    for (item, tests) in items {
        let message = "neither the starter nor the statement mentions an item that tests need, so \
            complete work may fail; ask for the item, or change the tests";
        let detail = format!("needed by {}", list_some(tests));
        let warning = Warning::new("unknown-item", item, message);
        warnings.push(warning.with_detail(detail).blocking());
    }
    warnings
}

/// Returns the files that `init` writes for the exercise `package` alone.
fn run_init(
    course: &Course,
    package: &Package,
    rules: &CourseRules,
) -> Result<Files, RepositoryError> {
    let catalog = Catalog {
        packages: [(package.exercise.id.clone(), package.clone())].into(),
        rules: rules.clone(),
    };
    let folder = tempfile::tempdir()?;
    let root = folder.path();
    repository::write_without_search(root, course, &catalog, "", None)?;

    let mut files = Files::new();
    for entry in walkdir::WalkDir::new(root) {
        let entry = entry.map_err(std::io::Error::from)?;
        let path = entry.path().strip_prefix(root).unwrap_or(entry.path());

        // Cargo must use the grader's compiler, and rustup must not download another one.
        let name = entry.file_name().to_string_lossy();
        if entry.file_type().is_file() && !name.starts_with("rust-toolchain") {
            files.insert(path.display().to_string(), fs_err::read(entry.path())?);
        }
    }
    Ok(files)
}

/// Returns a key that covers the repository's `files` and the reference's verdicts on the tests.
fn cache_key(grader: &Grader, package: &Package, files: &Files, progress: Progress) -> Key {
    let course = &grader.env.course;
    let ignores_comments = !can_read_comments(course, package);

    let mut hasher = blake3::Hasher::new();
    for (path, bytes) in files {
        // A correction of the statement cannot change what cargo does.
        if path.ends_with("/STATEMENT.md") || path.ends_with("/files.lock") {
            continue;
        }
        match str::from_utf8(bytes) {
            Ok(text) if ignores_comments && path.ends_with(".rs") => {
                hash_file(&mut hasher, path, essence::of(text).as_bytes());
            }
            _ => hash_file(&mut hasher, path, bytes),
        }
    }

    let sources = reference::sources(course, package);
    let key = grader.verdict_key(package, &sources, &package.select(CheckKind::is_test));
    key.with(&format!("cargo test {progress:?} {}", hasher.finalize()))
}

/// Writes `files` and a lockfile into the folder of `cargo`, and returns the place of the exercise.
fn write_repository(
    cargo: &CargoTest<'_>,
    course: &Course,
    package: &Package,
    files: &Files,
) -> Result<CratePlace, KitError> {
    let root = cargo.root();
    for (path, bytes) in files {
        written::write(root, path, bytes)?;
    }

    let id = &package.exercise.id;
    let folder = root.join(id.as_str());
    let is_workspace = |folder: &Path| Manifest::read(folder).is_some_and(|it| it.is_workspace());
    let workspace = if is_workspace(&folder) {
        folder.clone()
    } else {
        root.to_owned()
    };

    // Cargo reports an invalid lockfile of the course when the kit is built.
    if let Ok(text) = lockfile::with_course_versions(None, course, std::slice::from_ref(id)) {
        written::write(&workspace, "Cargo.lock", text.as_bytes())?;
    }
    Ok(CratePlace { folder, workspace })
}
