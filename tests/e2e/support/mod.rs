//! Shared test helpers: the program, its cache, repository files and sample scorecards.

#![allow(
    dead_code,
    unused_imports,
    reason = "each test target uses only some of the helpers"
)]

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::ffi::OsStr;
use std::os::unix::fs::{PermissionsExt, symlink};
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::{Arc, LazyLock, Mutex, OnceLock};
use std::time::Duration;
use std::{env, fs};

use moulinette_authoring::samples;
use moulinette_course::Course;
use moulinette_course::catalog::Catalog;
use moulinette_host::cache::closed_to_others;
use moulinette_host::permissions;
use serde_json::Value;
use tempfile::TempDir;

mod embedded;
pub mod git_server;
mod grading;
pub mod in_process;
pub mod leaks;
mod marker;
mod own_files;
pub mod short_course;
mod site;
mod watcher;
mod weak_host;

pub use embedded::embedded;
pub use grading::{Grade, grade};
pub use marker::Marker;
pub use own_files::OwnFiles;
pub use site::Site;
pub use watcher::Watcher;

/// The time limit for one run of the program, including kit builds on a slow host.
const TIMEOUT: Duration = Duration::from_secs(30 * 60);

/// The program under test.
pub const PROGRAM: &str = env!("CARGO_BIN_EXE_moulinette-under-test");

/// How a call of the program ended.
#[derive(Debug, Clone)]
pub struct Outcome {
    /// The exit status.
    pub code: i32,
    /// Standard output.
    pub stdout: String,
    /// Standard error.
    pub stderr: String,
}

impl Outcome {
    /// Asserts that the exit status is `code`.
    #[track_caller]
    pub fn expect(self, code: i32) -> Self {
        assert_eq!(
            self.code, code,
            "standard error:\n{}\nstandard output:\n{}",
            self.stderr, self.stdout
        );
        self
    }

    /// Standard output as JSON.
    #[track_caller]
    pub fn json(&self) -> Value {
        serde_json::from_str(&self.stdout)
            .unwrap_or_else(|error| panic!("no JSON: {error}\n{}\n{}", self.stdout, self.stderr))
    }
}

/// Returns a command for the program that uses the shared cache and ignores the caller's settings.
pub fn command() -> Command {
    command_with_cache(cache())
}

/// Like [`command`], with another cache.
pub fn command_with_cache(cache: &Path) -> Command {
    let mut command = Command::new(PROGRAM);
    command
        .arg0("moulinette")
        .env("MOULINETTE_CACHE", cache)
        .env_remove("CLICOLOR_FORCE")
        .env_remove("NO_COLOR")
        .env_remove("RUSTC")
        .env("COLUMNS", "100")
        .env("LC_ALL", "C")
        .current_dir(working_directory());
    command
}

/// Returns a new folder outside the repository's course, which lasts as long as this thread.
///
/// The program's output depends on the `scorecard.json` in its folder, so commands share no folder.
fn working_directory() -> PathBuf {
    thread_local! {
        static FOLDERS: RefCell<Vec<TempDir>> = const { RefCell::new(Vec::new()) };
    }

    let folder = scratch();
    let path = folder.path().to_owned();
    FOLDERS.with_borrow_mut(|folders| folders.push(folder));
    path
}

/// Runs a command to its end, in the C locale unless the command sets or removes `LC_ALL`.
///
/// On a host that cannot isolate submissions, a command that grades gets `--sandbox auto`.
pub fn finish(mut command: Command) -> Outcome {
    weak_host::accept(&mut command);
    finish_as_given(command)
}

/// Like [`finish`], but adds no option.
pub fn finish_as_given(mut command: Command) -> Outcome {
    if command.get_envs().all(|(name, _)| name != "LC_ALL") {
        command.env("LC_ALL", "C");
    }
    let output = assert_cmd::Command::from_std(command)
        .timeout(TIMEOUT)
        .output()
        .expect("the program starts and ends");
    let text = |bytes| String::from_utf8(bytes).expect("the program writes UTF-8");
    Outcome {
        code: output.status.code().expect("no signal ends the program"),
        stdout: text(output.stdout),
        stderr: text(output.stderr),
    }
}

/// Runs the program with some arguments.
pub fn moulinette<A: AsRef<OsStr>>(arguments: impl IntoIterator<Item = A>) -> Outcome {
    let mut command = command();
    command.args(arguments);
    finish(command)
}

/// Runs the program in `directory`. Spaces separate the `arguments`.
pub fn run(directory: &Path, arguments: &str) -> Outcome {
    let mut command = command();
    command
        .current_dir(directory)
        .args(arguments.split_whitespace());
    finish(command)
}

/// Asserts that `text` contains `part`.
#[track_caller]
pub fn assert_contains(text: &str, part: &str) {
    assert!(text.contains(part), "no `{part}` in:\n{text}");
}

/// The root of the repository.
pub fn repository() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
        .parent()
        .expect("this package is a folder of it")
}

/// Returns the path of the rubric or the course.toml `name` that the tests use.
pub fn rubric_path(name: &str) -> PathBuf {
    repository().join("tests/rubrics").join(name)
}

/// Copies the rubric or the course.toml `name` that the tests use into the folder `rubrics`.
pub fn copy_rubric(name: &str, rubrics: &Path) {
    fs::create_dir_all(rubrics).expect("a folder can be made");
    fs::copy(rubric_path(name), rubrics.join(name)).expect("a file can be copied");
}

/// Returns the repository's course with its samples. The course has the tests' rubrics, unless
/// `MOULINETTE_TESTS_SHIPPED_RUBRICS` is set.
pub fn checkout() -> &'static Course {
    static COURSE: LazyLock<Course> = LazyLock::new(|| {
        let files = match env::var_os("MOULINETTE_TESTS_SHIPPED_RUBRICS") {
            Some(_) => moulinette::embedded(),
            None => embedded(),
        };
        Course::embedded(files)
            .with_samples(repository())
            .expect("the samples are readable")
    });
    &COURSE
}

/// Returns the catalog of [`checkout`], with the extensions.
pub fn catalog() -> Catalog {
    static CATALOG: LazyLock<Catalog> = LazyLock::new(|| {
        Catalog::read_with_extensions(checkout(), &[]).expect("the course is valid")
    });
    CATALOG.clone()
}

/// Returns the cache that the tests of this target share.
///
/// The target `commands` reuses the user's kits. The other targets build many kits and inject
/// faults, so they use `MOULINETTE_CACHE` if set, or else a cache in [`reachable`].
pub fn cache() -> &'static Path {
    static CACHE: LazyLock<PathBuf> = LazyLock::new(|| {
        if env!("CARGO_CRATE_NAME") == "commands" {
            return create_cache_with_users_kits();
        }

        let path = env::var_os("MOULINETTE_CACHE")
            .map_or_else(|| reachable().join("cache"), PathBuf::from);
        fs::create_dir_all(&path).expect("the cache can be made");
        path
    });
    &CACHE
}

/// Returns the folder in which the README's first command builds its kit.
pub fn users_kits() -> PathBuf {
    let given = env::var_os("MOULINETTE_CACHE").map(PathBuf::from);
    let cache = moulinette_host::cache::root(given.as_deref());
    let kits = cache.unwrap_or_else(|error| panic!("{error}")).join("kit");

    permissions::create_dir_all(&kits).expect("the cache is writable");
    kits.canonicalize().expect("the folder exists")
}

/// Creates a cache that shares only the kits with the user's cache. A grading in the user's cache
/// would replace the scorecard that the user's next `explain` reads.
fn create_cache_with_users_kits() -> PathBuf {
    let cache = reachable().join("commands-cache");
    permissions::create_dir_all(&cache).expect("the cache can be made");

    // Another test process may be using the link, so the link is replaced atomically.
    let staging = tempfile::tempdir_in(&cache).expect("the cache is writable");
    let link = staging.path().join("kit");
    symlink(users_kits(), &link).expect("a link can be made");
    fs::rename(link, cache.join("kit")).expect("the link can be moved");
    cache
}

/// Returns a directory that is accessible to the users that jobs run as.
pub fn reachable() -> PathBuf {
    let target = Path::new(env!("CARGO_TARGET_TMPDIR"));
    if nix::unistd::geteuid().is_root() && closed_to_others(target).is_some() {
        PathBuf::from("/var/cache/moulinette-tests")
    } else {
        target.to_owned()
    }
}

/// Returns the target directory for tests that run cargo on a sample. They share its dependencies.
pub fn cargo_target() -> PathBuf {
    reachable().join("cargo-target")
}

/// Creates a temporary directory.
pub fn scratch() -> TempDir {
    tempfile::Builder::new()
        .prefix("moulinette-e2e-")
        .tempdir()
        .expect("a temporary directory can be made")
}

/// Creates a directory that is accessible to the users that jobs run as.
pub fn accessible_dir() -> TempDir {
    let place = scratch();
    fs::set_permissions(place.path(), fs::Permissions::from_mode(0o755)).expect("it is ours");
    place
}

/// Returns a command that starts the program from a shell, after running `setup` there.
pub fn after_shell(setup: &str, cache: &Path) -> Command {
    let mut command = Command::new("sh");
    command.args(["-c", &format!("{setup} && exec \"$0\" \"$@\""), PROGRAM]);
    command
        .env("MOULINETTE_CACHE", cache)
        .env_remove("RUSTC")
        .current_dir(working_directory());
    command
}

/// Returns a submission that is not cached yet: the reference of ex26 followed by `extra`.
pub fn fresh_submission(extra: &str) -> TempDir {
    moulinette(["kit", "build", "ex26"]).expect(0);
    let directory = scratch();
    copy(
        &repository().join("reference/ex26/src"),
        &directory.path().join("ex26/src"),
    );
    let entry = directory.path().join("ex26/src/lib.rs");
    let text = fs::read_to_string(&entry).expect("the reference has an entry file");
    fs::write(&entry, format!("{text}{extra}\n// {}\n", entry.display()))
        .expect("the copy is writable");
    directory
}

/// A sample submission of one exercise.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Sample {
    /// The exercise.
    pub exercise: String,
    /// The name of its folder, which says how it behaves.
    pub name: String,
}

impl Sample {
    /// Returns the sample `exercise/name`.
    pub fn named(exercise: &str, name: &str) -> Self {
        Self {
            exercise: exercise.to_owned(),
            name: name.to_owned(),
        }
    }

    /// Returns a folder that holds the sample as a crate. A patch is exported on first use.
    pub fn directory(&self) -> PathBuf {
        static EXPORTING: Mutex<()> = Mutex::new(());
        let name = format!("{}/{}", self.exercise, self.name);
        let stored = repository().join(samples::FOLDER).join(&name);
        if !stored.join(samples::PATCH).exists() {
            return stored;
        }
        let samples = format!("{}/{}", samples::FOLDER, self.exercise);
        let version = checkout().digest(&[&samples, "reference", "templates"]);
        let exported = reachable()
            .join("samples")
            .join(&version.to_hex()[..16])
            .join(&name);
        let _guard = EXPORTING.lock().expect("no export has failed");
        if !exported.exists() {
            let staged = exported.with_extension(std::process::id().to_string());
            samples::export(checkout(), &name, &staged).expect("the patch applies");
            // Another test process may have exported it meanwhile.
            assert!(fs::rename(&staged, &exported).is_ok() || exported.exists());
        }
        exported
    }

    /// Returns the instructor's scorecard, computed once per test run.
    pub fn card(&self) -> Arc<Value> {
        type Cards = Mutex<BTreeMap<Sample, Arc<OnceLock<Arc<Value>>>>>;
        static CARDS: Cards = Mutex::new(BTreeMap::new());
        let cell = Arc::clone(
            CARDS
                .lock()
                .expect("no panic holds it")
                .entry(self.clone())
                .or_default(),
        );
        Arc::clone(cell.get_or_init(|| Arc::new(self.fresh_card())))
    }

    /// Grades the sample without the cache, retrying up to twice if a budget is inconclusive.
    fn fresh_card(&self) -> Value {
        let fresh = || grade(self, "--no-cache --audience instructor").card();
        let mut card = fresh();
        for _ in 0..2 {
            if card["provisional"] == true {
                card = fresh();
            }
        }
        card
    }
}

/// Returns the numbered exercises in a folder of the repository.
pub fn exercises_below(folder: &str) -> Vec<String> {
    names(&repository().join(folder))
        .into_iter()
        .filter(|name| moulinette_model::ids::ExerciseId::from_folder(name).is_some())
        .collect()
}

/// The names in a directory, in order.
pub fn names(directory: &Path) -> Vec<String> {
    let entries =
        fs::read_dir(directory).unwrap_or_else(|error| panic!("{}: {error}", directory.display()));
    let mut names: Vec<String> = entries
        .map(|entry| {
            entry
                .expect("it can be listed")
                .file_name()
                .to_string_lossy()
                .into_owned()
        })
        .collect();
    names.sort();
    names
}

/// Copies a folder recursively.
pub fn copy(from: &Path, to: &Path) {
    for entry in walkdir::WalkDir::new(from).sort_by_file_name() {
        let entry = entry.expect("it can be listed");
        let target = to.join(entry.path().strip_prefix(from).expect("below it"));
        if entry.file_type().is_dir() {
            fs::create_dir_all(&target).expect("a folder can be made");
        } else {
            fs::copy(entry.path(), &target).expect("a file can be copied");
        }
    }
}

/// Maps `work` over `items` with one thread per CPU, preserving their order.
pub fn each<'t, T: Sync, R: Send>(items: &'t [T], work: impl Fn(&'t T) -> R + Sync) -> Vec<R> {
    let cores = std::thread::available_parallelism().map_or(1, std::num::NonZero::get);
    let next = Mutex::new(items.iter().enumerate());
    let done = Mutex::new(Vec::new());
    std::thread::scope(|scope| {
        for _ in 0..cores {
            scope.spawn(|| {
                loop {
                    let taken = next.lock().expect("no panic holds it").next();
                    let Some((at, item)) = taken else { break };
                    let result = work(item);
                    done.lock().expect("no panic holds it").push((at, result));
                }
            });
        }
    });
    let mut done = done.into_inner().expect("no panic holds it");
    done.sort_by_key(|(at, _)| *at);
    done.into_iter().map(|(_, result)| result).collect()
}
