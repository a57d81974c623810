//! Creates or extends a student's course repository.
//!
//! ```text
//! Cargo.toml, Cargo.lock     a workspace, locked to the versions that the grader uses
//! rust-toolchain.toml        the grader's compiler
//! exNN/                      starter crate, statement and public tests
//! .devcontainer/             a Linux environment for other systems
//! .moulinette/               settings, scripts that install the handout and grade, and path crates
//! ```
//!
//! A later run updates each file of an exercise that the student has not edited, and adds new unit
//! tests to the edited ones. Outside the exercises, it updates only the lockfile and the settings,
//! and adds its missing lines to `.gitignore` and `.gitattributes`.

use std::collections::BTreeMap;
use std::io::{self, Write};
use std::path::Path;

use clap::ValueEnum;
use fs_err as fs;

use crate::leaks::{self, Leaks};
use moulinette_course::Course;
use moulinette_course::catalog::{Catalog, Package};
use moulinette_course::starters::portable_manifest::PortableManifest;
use moulinette_course::starters::portable_manifest::SolutionCrate;
use moulinette_course::starters::translation::TranslationError;
use moulinette_host::toolchain::pinned;
use moulinette_model::ids::ExerciseId;
use moulinette_model::language::Language;
use moulinette_model::lint::Tool;
use moulinette_model::locale::{self, tr};

mod course_files;
mod deadlines;
mod doctests;
pub(crate) mod lints;
pub mod lockfile;
pub mod settings;
mod starter;
mod templates;
mod ungraded_tests;
mod unit_tests;
mod workspace;

use course_files::{CourseFiles, Record};
pub(crate) use workspace::locate;

/// The pattern in a workspace's `members` that matches the folders of all numbered exercises, such
/// as `ex07`.
const NUMBERED_FOLDERS_GLOB: &str = "ex[0-9][0-9]";

/// The folder name that stands for the shared workspace, at the repository's root, in
/// [`Summary::workspaces`].
const SHARED_WORKSPACE: &str = "";

/// The contents of files, by path in the repository.
type Files = BTreeMap<String, Vec<u8>>;

/// A continuous integration service.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Ci {
    /// GitHub Actions.
    Github,
    /// GitLab CI/CD.
    Gitlab,
}

/// The result of [`write()`].
#[derive(Debug, Default)]
pub struct Summary {
    /// The number of new files.
    pub written: usize,
    /// The number of existing files that were left unchanged.
    pub kept: usize,
    /// The paths of the unedited files that were replaced, because the course has changed them.
    pub updated: Vec<String>,
    /// The paths of the edited files to which the course's new unit tests were added.
    pub extended: Vec<String>,
    /// The paths of the unedited files that were removed, because the course no longer has them.
    pub removed: Vec<String>,
    /// Problems with existing files, which the user should resolve.
    pub warnings: Vec<String>,
    /// The exercises of each workspace, by the workspace's folder. The shared workspace at the root
    /// has the empty folder name.
    pub workspaces: BTreeMap<String, Vec<ExerciseId>>,
}

/// A failure to write a repository.
#[derive(Debug, thiserror::Error)]
pub enum RepositoryError {
    /// The translation of a starter is invalid.
    #[error(transparent)]
    Translation(#[from] TranslationError),
    /// A starter depends on part of a solution.
    #[error(transparent)]
    Solution(#[from] SolutionCrate),
    /// A file that students get contains text from a solution.
    #[error(transparent)]
    Leaks(#[from] Leaks),
    /// A file cannot be written.
    #[error(transparent)]
    Io(#[from] io::Error),
}

/// The `members` and `exclude` lists for a new manifest of the shared workspace.
struct WorkspaceLists {
    members: Vec<String>,
    exclude: Vec<String>,
}

/// Writes the missing files of a student's repository into `root`, and updates the files that the
/// course has corrected. Does not write the lockfile. `rust` is the compiler's release, such as
/// `1.95.0`, and `ci` is the CI service to write a configuration for.
pub fn write(
    root: &Path,
    course: &Course,
    catalog: &Catalog,
    rust: &str,
    ci: Option<Ci>,
) -> Result<Summary, RepositoryError> {
    // Fail if a file for students contains text from a solution. A repository has no generated
    // code, so the search needs no kit.
    let without_kits = catalog.packages.values().map(|package| (package, None));
    leaks::require_none(course, without_kits)?;

    write_without_search(root, course, catalog, rust, ci)
}

/// Like [`write()`], but does not search the files for the solution.
pub(crate) fn write_without_search(
    root: &Path,
    course: &Course,
    catalog: &Catalog,
    rust: &str,
    ci: Option<Ci>,
) -> Result<Summary, RepositoryError> {
    let mut writer = Writer {
        root,
        summary: Summary::default(),
    };

    // Write the exercises, and then work out the `members` and `exclude` lists of the workspace at
    // the root.
    let folders = writer.write_starters(course, catalog)?;
    let lists = writer.join_workspaces(folders)?;

    // The templates use `exNN` as an example of an exercise's folder. That fits only if all IDs are
    // numbered, such as `ex07`.
    let is_numbered = catalog.packages.keys().all(|id| id.number().is_some());
    let example_folder = if is_numbered { "exNN" } else { "NAME" };
    let members = toml::Value::from(lists.members).to_string();
    let exclude = toml::Value::from(lists.exclude).to_string();
    let tools = Tool::needed_by(catalog.packages.values().flat_map(Package::lints));
    let components = lints::components_line(&tools);

    // Each pair is a text in the templates of the repository's files, and its replacement.
    let placeholders = [
        ("@RUST@", rust),
        ("@COMPONENTS@\n", &components),
        ("@LANG@", locale::current().code()),
        ("@PLATFORM@", templates::PLATFORM_OPTION),
        ("@MEMBERS@", &members),
        ("@EXCLUDE@", &exclude),
        ("exNN", example_folder),
    ];
    writer.write_templates(ci, &placeholders)?;
    deadlines::update_readme(root, catalog)?;

    Ok(writer.summary)
}

/// Returns the exercises of `course` that have a folder in the repository at `root`, although
/// `init` has not written them. A student who has only cargo copies such folders from a handout.
pub fn find_copied_exercises(root: &Path, course: &Course) -> Vec<ExerciseId> {
    let record = Record::read(root);
    let names = course.entries("exercises");
    let ids = names.iter().filter_map(|name| name.parse().ok());
    ids.filter(|id: &ExerciseId| root.join(id.as_str()).is_dir() && !record.has(id))
        .collect()
}

/// Returns the Rust release that a repository pins for the compiler whose `rustc -vV` prints
/// `version`. If that release is unknown or not stable, returns the oldest supported release.
pub fn rust_release(version: &str) -> &str {
    let release = pinned::release(version);
    let is_stable = !release.is_empty() && !release.contains('-');
    if is_stable {
        release
    } else {
        env!("CARGO_PKG_RUST_VERSION")
    }
}

/// Lets the dev container of the repository at `root` run on the computer's own architecture. That
/// suits a course with a handout for each architecture.
pub fn use_native_container(root: &Path) -> io::Result<()> {
    let path = root.join(templates::DOCKERFILE);
    let text = fs::read_to_string(&path)?;
    if text.contains(templates::PLATFORM_OPTION) {
        fs::write(path, text.replace(templates::PLATFORM_OPTION, ""))?;
    }
    Ok(())
}

/// A repository being written.
struct Writer<'a> {
    root: &'a Path,
    summary: Summary,
}

impl Writer<'_> {
    /// Writes or updates the files of each exercise of `catalog` in the student's repository.
    /// Returns the folder of each exercise.
    fn write_starters<'c>(
        &mut self,
        course: &Course,
        catalog: &'c Catalog,
    ) -> Result<BTreeMap<&'c ExerciseId, String>, RepositoryError> {
        let record = Record::read(self.root);
        let mut files = CourseFiles::default();

        // 1. Find the folder of each exercise, and choose the exercises to write.
        let mut folders = BTreeMap::new();
        let mut manifests = BTreeMap::new();
        for (id, package) in &catalog.packages {
            // If the student has renamed the exercise's folder, use the renamed folder. A new
            // starter in `exNN` would be graded instead of the student's work.
            if let Some(renamed) = starter::find_renamed(self.root, catalog, id) {
                self.warn(tr!("init-renamed", exercise = id, folder = renamed));
                files.rename(id, &renamed);
                folders.insert(id, renamed);

                // A folder that `init` did not write may be anything, so it is left alone.
                if !record.has(id) {
                    continue;
                }
            } else {
                folders.insert(id, id.to_string());
            }

            // If an exercise is divided into weeks, the student may already have the tests of a
            // later assignment. Writing an earlier week's files would remove those tests.
            if let Some(later) = find_later_assignment(&record, catalog, package) {
                let exercise = id.as_str();
                self.warn(tr!("init-later", exercise = exercise, assignment = later));
                continue;
            }

            // Note which assignments' tests the student gets now, so that a later run can make the
            // same check.
            files.set_assignments(id, package.parts.keys().cloned().collect());
            manifests.insert(id, starter::manifest(course, package));
        }

        // 2. A starter that cannot join the shared workspace gets a `[workspace]` table of its own.
        workspace::separate(self.root, course, &mut manifests);

        // 3. Make the files of each exercise, and bring the repository's files up to date.
        for (id, mut manifest) in manifests {
            // An existing crate stays inside or outside the shared workspace, as it is now.
            workspace::keep_membership(&self.root.join(&folders[id]), &mut manifest);
            add_in_all_languages(&mut files, course, &catalog.packages[id], &manifest)?;
        }
        self.update_files(&files, record)?;

        for package in catalog.packages.values() {
            self.write_earlier_starters(course, catalog, package)?;
        }
        Ok(folders)
    }

    /// Writes the starter of each crate that `package` builds on, unless the student has the crate.
    fn write_earlier_starters(
        &mut self,
        course: &Course,
        catalog: &Catalog,
        package: &Package,
    ) -> Result<(), RepositoryError> {
        for id in package.exercise.earlier.iter().map(|it| &it.id) {
            if self.root.join(id.as_str()).exists()
                || starter::find_renamed(self.root, catalog, id).is_some()
            {
                continue;
            }

            for (path, bytes) in starter::manifest(course, package).export(course, &locate)? {
                if Path::new(&path).starts_with(id.as_str()) {
                    self.create(&path, &bytes)?;
                }
            }
        }
        Ok(())
    }

    /// Notes the Cargo workspace of each exercise in the summary: the shared workspace at the root
    /// of the repository, or the exercise's own folder if its crate is a separate workspace.
    /// `folders` has each exercise's folder in the repository.
    ///
    /// If the root already has a Cargo.toml, its `members` and `exclude` lists are extended.
    /// Returns the complete lists, for use in a new Cargo.toml.
    fn join_workspaces(
        &mut self,
        folders: BTreeMap<&ExerciseId, String>,
    ) -> io::Result<WorkspaceLists> {
        let separate = workspace::separate_folders(self.root);
        let mut members = Vec::new();

        for (id, folder) in folders {
            let is_member = !separate.contains(&folder);
            let is_renamed = folder != id.as_str();

            // The list of members covers all numbered folders, such as `ex07`, with one glob.
            let matches_glob = id.number().is_some() && !is_renamed;

            // Extend the existing manifest, if there is one. Add each member that the glob misses
            // to `members`. Add each separate workspace that the glob matches to `exclude`. A
            // folder that the student has renamed is not added: the student must list it.
            let needs_own_entry = !matches_glob && !is_renamed;
            if is_member && needs_own_entry {
                self.add_to_manifest("members", &folder)?;
            } else if !is_member && matches_glob {
                self.add_to_manifest("exclude", &folder)?;
            }

            // A new manifest lists the glob once, and every other member by name.
            let entry = if matches_glob {
                NUMBERED_FOLDERS_GLOB.to_owned()
            } else {
                folder.clone()
            };
            if is_member && !members.contains(&entry) {
                members.push(entry);
            }

            let workspace = if is_member { SHARED_WORKSPACE } else { &folder };
            let exercises = self.summary.workspaces.entry(workspace.to_owned());
            exercises.or_default().push(id.clone());
        }

        if let Some(first) = separate.first() {
            self.warn(tr!("init-separate", count = separate.len(), first = first));
        }

        // The support folder, `.moulinette`, holds path crates that must not become members.
        let mut exclude = vec![workspace::SUPPORT.to_owned()];
        exclude.extend(separate);
        Ok(WorkspaceLists { members, exclude })
    }

    /// Adds `folder` to the list `key`, which is `members` or `exclude`, in the repository's
    /// existing Cargo.toml. Does nothing if there is no such file, and warns if the file has no
    /// such list.
    fn add_to_manifest(&mut self, key: &str, folder: &str) -> io::Result<()> {
        let path = self.root.join("Cargo.toml");
        let Ok(text) = fs::read_to_string(&path) else {
            return Ok(());
        };
        let quoted = format!("{folder:?}");
        if text.contains(&quoted) {
            return Ok(());
        }

        let list_start = format!("\n{key} = [");
        if text.contains(&list_start) {
            let edited = text.replacen(&list_start, &format!("{list_start}{quoted}, "), 1);
            fs::write(path, edited)?;
        } else {
            self.warn(tr!("init-add-to-list", entry = quoted, list = key));
        }
        Ok(())
    }

    /// Writes the missing files of a student's repository that belong to no exercise, such as the
    /// README, from their templates. `placeholders` pairs each placeholder with its value. Warns
    /// about each existing file that lacks a text that must be there, such as `[workspace]` in
    /// `Cargo.toml`.
    fn write_templates(&mut self, ci: Option<Ci>, placeholders: &[(&str, &str)]) -> io::Result<()> {
        let has_members = self.summary.workspaces.contains_key(SHARED_WORKSPACE);

        for template in templates::all(ci) {
            let name = template.path;
            // Cargo rejects a workspace without members.
            if name == "Cargo.toml" && !has_members {
                continue;
            }
            let text = fill(&template.translate(), placeholders);
            self.create(name, text.as_bytes())?;
            // In both files, a later line overrides the earlier ones.
            if matches!(name, ".gitignore" | ".gitattributes") {
                self.append_missing_lines(name, &text);
            }

            let required = fill(template.required, placeholders);
            let on_disk = fs::read_to_string(self.root.join(name)).unwrap_or_default();
            if !on_disk.contains(&required) {
                self.warn(tr!("init-lacks", path = name, text = required));
            }
        }
        Ok(())
    }

    /// Appends to the file `name` the lines of `text` that the file lacks. Only warns if the file is
    /// a link or cannot be written.
    fn append_missing_lines(&mut self, name: &str, text: &str) {
        let path = self.root.join(name);
        let existing = fs::read(&path).unwrap_or_default();
        let existing = String::from_utf8_lossy(&existing);

        let mut missing: Vec<&str> = text.lines().collect();
        missing.retain(|wanted| existing.lines().all(|line| line != *wanted));
        if missing.is_empty() {
            return;
        }

        let append = || {
            let mut file = fs::OpenOptions::new().append(true).open(&path)?;
            writeln!(file, "\n{}", missing.join("\n"))
        };
        if !path.is_symlink() && append().is_ok() {
            self.summary.updated.push(name.to_owned());
        } else {
            let lines = missing.join("`, `");
            self.warn(tr!("init-add-lines", path = name, lines = lines));
        }
    }

    /// Creates the file `name` in the student's repository, and counts it in the summary. If the
    /// name is taken, even by a dangling link, the existing file is kept.
    fn create(&mut self, name: &str, bytes: &[u8]) -> io::Result<()> {
        let path = self.root.join(name);
        if let Some(parent) = path.parent() {
            fs::create_dir_all(parent)?;
        }

        let mut file = match fs::OpenOptions::new()
            .write(true)
            .create_new(true)
            .open(&path)
        {
            Ok(file) => file,
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {
                self.summary.kept += 1;
                return Ok(());
            }
            Err(error) => return Err(error),
        };

        if let Err(error) = file.write_all(bytes) {
            // The next run would keep a truncated file as the student's work.
            let _ = fs::remove_file(&path);
            return Err(error);
        }
        self.summary.written += 1;
        Ok(())
    }

    fn warn(&mut self, warning: String) {
        self.summary.warnings.push(warning);
    }
}

/// Replaces each placeholder in `template` by its value, in order.
fn fill(template: &str, placeholders: &[(&str, &str)]) -> String {
    let mut text = template.to_owned();
    for (placeholder, value) in placeholders {
        text = text.replace(placeholder, value);
    }
    text
}

/// Returns an assignment whose tests the student already has for the exercise `package`, but which
/// the `catalog` leaves out. The student has then run `init` for a later week before. `record`
/// lists what earlier runs of `init` wrote.
fn find_later_assignment<'r>(
    record: &'r Record,
    catalog: &Catalog,
    package: &Package,
) -> Option<&'r String> {
    let mut later = None;
    for name in record.assignments(&package.exercise.id) {
        if !package.parts.contains_key(name) && catalog.lacks_tests_of(name) {
            later = Some(name);
        }
    }
    later
}

/// Adds the files of an exercise to `files`, in the current language. Also adds the digests of
/// their translations, so that a student's file in another language counts as up to date.
fn add_in_all_languages(
    files: &mut CourseFiles,
    course: &Course,
    package: &Package,
    manifest: &PortableManifest,
) -> Result<(), RepositoryError> {
    let render = || starter::files(course, package, manifest.clone());
    files.add(&package.exercise.id, render()?);
    files.add_test_merges(starter::test_merges(course, package));

    for language in Language::ALL {
        if language != locale::current()
            && let Ok(translated) = locale::with(language, render)
        {
            files.add_translation(&translated);
        }
    }
    Ok(())
}
