//! Reports *misplaced* files: files that are not graded but may hold the student's solution, such
//! as `src/lib (1).rs`.
//!
//! Names say little, so a file is reported if it defines the same items as a graded file. Another
//! Cargo package may hold other coursework, so that package is searched only if the graded files
//! equal the starter. The result is a note for the student and the instructor, and changes no mark.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::env;
use std::fs::DirBuilder;
use std::os::unix::fs::DirBuilderExt;
use std::path::Path;

use walkdir::{DirEntry, WalkDir};

use super::read::{LoadLimits, LoadOutcome};
use crate::archive::{self, Budget};
use crate::file::{normalize_code, read_inside};
use crate::locate::{Folder, Layout, item_name, package_name};
use crate::sources::{Sources, file_name, note, words};
use crate::student_manifest::StudentManifest;
use crate::targets::Targets;
use moulinette_host::workdir::Workdir;
use moulinette_model::clutter;
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_model::verdict::MISPLACED_ENTRY;

/// Maximum number of files that are reported for one exercise.
const MAX_REPORTED: usize = 5;
/// Maximum number of directory entries that are listed below one folder.
const MAX_ENTRIES: usize = 5_000;
/// Folders whose files are not expected to be part of the library.
const OTHER_TARGETS: [&str; 4] = ["benches", "bin", "examples", "tests"];

/// The texts of files, by path. A file that is an archive has an empty text.
type Files = BTreeMap<String, String>;

/// Searches one upload for files that are not graded but may hold the student's solution, such as
/// `src/lib (1).rs`.
pub(super) struct Search<'a> {
    /// The Rust files outside all exercises and Cargo packages, by their path in the upload.
    in_plain_folders: Files,
    /// The Rust files of the Cargo packages that hold no exercise, by their path in the upload.
    in_other_packages: Files,
    limits: &'a LoadLimits,
    /// The remaining size limits for extracting the archives that are found inside exercise
    /// folders.
    budget: RefCell<Budget>,
}

impl<'a> Search<'a> {
    /// Prepares the search of one upload, by reading the Rust files that belong to no exercise.
    /// `layout` says which folders of the upload hold the exercises of `course`.
    pub(super) fn new(
        layout: &Layout,
        course: &BTreeMap<ExerciseId, Exercise>,
        limits: &'a LoadLimits,
    ) -> Self {
        let mut other_packages = BTreeSet::new();
        for folder in &layout.unassigned {
            if folder.label.is_none() && package_name(&folder.path).is_some() {
                other_packages.insert(Path::new(&folder.name));
            }
        }
        let is_in_other_package = |folder: &Folder| {
            let mut ancestors = Path::new(&folder.name).ancestors();
            ancestors.any(|outer| other_packages.contains(outer))
        };

        // The subfolders of an exercise that was found by its `folder` setting have no label.
        let is_in_exercise = |folder: &Folder| {
            let mut exercises = layout.exercises.values().flatten();
            exercises.any(|it| it.depth > 0 && Path::new(&folder.name).starts_with(&it.name))
        };

        // A checkout of the course may come with the course's own solutions.
        let is_checkout = layout.exercises.iter().any(|(id, folders)| {
            let path = course[id].folder.as_ref().filter(|path| path.contains('/'));
            path.is_some_and(|path| Path::new(&folders[0].name).ends_with(path))
        });
        let is_published = |folder: &Folder| {
            let is_solution = |name: &str| matches!(name, "solution" | "solutions");
            is_checkout && is_in_other_package(folder) && folder.name.split('/').any(is_solution)
        };

        let (package_folders, plain_folders): (Vec<&Folder>, Vec<&Folder>) = layout
            .unassigned
            .iter()
            .filter(|folder| !is_in_exercise(folder) && !is_published(folder))
            .partition(|folder| is_in_other_package(folder));
        let read_folders = |folders: Vec<&Folder>| -> Files {
            folders
                .into_iter()
                .flat_map(|folder| read_loose_files(folder, limits))
                .take(limits.files)
                .collect()
        };

        Self {
            in_plain_folders: read_folders(plain_folders),
            in_other_packages: read_folders(package_folders),
            limits,
            budget: RefCell::default(),
        }
    }

    /// Adds a finding to `outcome` for each file that is not graded but looks like another copy of
    /// a graded file, such as `src/lib (1).rs`. The student may have put the solution there by
    /// mistake.
    ///
    /// `outcome` is the result of reading `exercise` from `folder`.
    pub(super) fn annotate(
        &self,
        mut outcome: LoadOutcome,
        folder: &Folder,
        exercise: &Exercise,
    ) -> LoadOutcome {
        let LoadOutcome::Received(sources) = &mut outcome else {
            return outcome;
        };
        let targets = Targets::find(sources, &StudentManifest::read(sources), exercise);

        let Some(entry) = &targets.graded_root else {
            return outcome;
        };

        let graded_texts = find_modules(sources, &targets);
        let mut reported = 0;

        // A program would resemble the program of every other package, since both define `main`.
        let is_program = graded_texts.get(entry).is_some_and(|it| defines_main(it));
        let is_starter = is_untouched_starter(&graded_texts, exercise);
        let with_other_packages = !is_program && is_starter;

        // The candidates are the Rust files and archives in the folder, and the Rust files outside
        // all exercises. Graded files and the crate's data files are skipped.
        for (path, text) in self.read_candidates(folder, with_other_packages) {
            if graded_texts.contains_key(&path) || sources.assets.contains_key(&path) {
                continue;
            }

            // The starter may have archives, and further programs such as a generator of inputs.
            let is_archive = text.is_empty();
            if exercise.starter.files.contains_key(&path) && (is_archive || defines_main(&text)) {
                continue;
            }

            // Find the graded file that the candidate resembles.
            let on_disk = folder.path.join(&path);
            let original = if is_archive {
                match self.read_archive(&on_disk) {
                    Some(files) => files
                        .iter()
                        .find_map(|(path, text)| find_original(path, text, &graded_texts, entry)),
                    // An archive that cannot be opened may have the work, if nothing else has.
                    None => is_starter.then_some(entry.as_str()),
                }
            } else {
                find_original(&path, &text, &graded_texts, entry)
            };
            let Some(original) = original else {
                continue;
            };

            let message = advise_move(&path, original);
            sources.findings.push(note(MISPLACED_ENTRY, &path, message));
            reported += 1;
            if reported == MAX_REPORTED {
                break;
            }
        }
        outcome
    }

    /// Returns the Rust files in the archive at `path`, unless it cannot be extracted.
    fn read_archive(&self, path: &Path) -> Option<Files> {
        let scratch = Workdir::create(&env::temp_dir()).ok()?;
        let folder = scratch.path().join("archive");
        DirBuilder::new().mode(0o700).create(&folder).ok()?;
        archive::extract(path, &folder, &mut self.budget.borrow_mut()).ok()?;

        let files = read_files(&folder, self.limits.depth, None, self.limits);
        Some(files.take(self.limits.files).collect())
    }

    /// Returns the path and the text of each Rust file or archive in `folder`, followed by the Rust
    /// files outside all exercises. All paths are relative to `folder`, so the paths of the outside
    /// files start with `../`.
    fn read_candidates(&self, folder: &Folder, with_other_packages: bool) -> Vec<(String, String)> {
        let only_package = package_name(&folder.path).filter(|_| !with_other_packages);
        let inside = read_files(&folder.path, self.limits.depth, only_package, self.limits);
        let mut candidates = Vec::from_iter(inside.take(self.limits.files));

        // If the upload itself is the exercise, nothing is outside it.
        if folder.depth == 0 {
            return candidates;
        }

        let mut outside = Vec::from_iter(&self.in_plain_folders);
        if with_other_packages {
            outside.extend(&self.in_other_packages);
        }

        let to_upload = "../".repeat(folder.depth);
        for (path, text) in outside {
            candidates.push((format!("{to_upload}{path}"), text.clone()));
        }
        candidates
    }
}

/// Returns the advice for the ungraded file at `path`, which resembles the graded file `original`.
fn advise_move(path: &str, original: &str) -> Message {
    // A file of another crate may need the other modules of that crate.
    if let Some((other_crate, _)) = path.rsplit_once("/src/")
        && original.starts_with("src/")
    {
        let folder = format!("{other_crate}/src");
        return msg!(
            "files-misplaced-crate",
            path = path,
            entry = original,
            folder = folder
        );
    }
    msg!("files-misplaced-entry", path = path, entry = original)
}

/// Returns the path of the `graded` file of which an ungraded file, with this `path` and `text`,
/// may be an edited copy. `entry` is the path of the crate's root file, such as `src/lib.rs`.
///
/// A file at the top of the exercise that has the root file's name is taken for a copy of the root
/// file. So is any file but a build script, if both files define `main`. Any other file must
/// define at least half of the public items of a graded file. An exact copy of a graded file yields
/// `None`.
fn find_original<'a>(path: &str, text: &str, graded: &'a Files, entry: &'a str) -> Option<&'a str> {
    if graded.values().any(|other| other == text) {
        return None;
    }

    let is_at_top = !path.contains('/');
    let is_named_like_entry = entry
        .to_lowercase()
        .ends_with(&format!("/{}", path.to_lowercase()));
    if is_at_top && is_named_like_entry {
        return Some(entry);
    }

    // A program need not have a public item.
    let is_build_script = file_name(path) == "build.rs";
    let is_program = graded.get(entry).is_some_and(|text| defines_main(text));
    if is_program && defines_main(text) && !is_build_script {
        return Some(entry);
    }

    let defined: BTreeSet<&str> = text.lines().filter_map(item_name).collect();
    for (graded_path, graded_text) in graded {
        let public_lines = graded_text.lines().filter(|line| line.starts_with("pub "));
        let public: BTreeSet<&str> = public_lines.filter_map(item_name).collect();

        let shared = public.intersection(&defined).count();
        if !public.is_empty() && 2 * shared >= public.len() {
            return Some(graded_path);
        }
    }
    None
}

/// Returns whether each `graded` file has the same code as the starter's file of that path.
pub fn is_untouched_starter(graded: &Files, exercise: &Exercise) -> bool {
    graded.iter().all(|(path, text)| {
        let Some(bytes) = exercise.starter.files.get(path) else {
            return false;
        };
        code_lines(text).eq(code_lines(&String::from_utf8_lossy(bytes)))
    })
}

/// Returns the trimmed part of each line before any `//`, unless that part is empty. A translated
/// starter has the same such lines as the original.
fn code_lines(text: &str) -> impl Iterator<Item = &str> {
    text.lines()
        .filter_map(|line| line.split("//").next())
        .map(str::trim)
        .filter(|code| !code.is_empty())
}

fn defines_main(text: &str) -> bool {
    text.lines().any(|line| item_name(line) == Some("main"))
}

/// Returns the files of `sources` that may be compiled, and so graded: the root files of the
/// `targets`, and each file that such a file declares as a module or includes, directly or
/// indirectly.
///
/// The search looks only at words, so that it also finds the modules that macros declare, and works
/// on invalid code. It may find too many files.
fn find_modules(sources: &Sources, targets: &Targets) -> Files {
    let mut unused = sources.files.clone();
    let mut newly_used: Files = unused
        .extract_if(.., |path, _| targets.roots().any(|root| root == path))
        .collect();
    let root_folders: Vec<&Path> = targets
        .roots()
        .filter_map(|root| Path::new(root).parent())
        .collect();

    // Each round reads the files that the previous round has found.
    let mut used = Files::new();
    let mut declared = BTreeSet::new();
    while !newly_used.is_empty() {
        let texts: Vec<&str> = newly_used.values().map(String::as_str).collect();
        // Without the prefix of raw identifiers, `mod r#type;` matches the file `type.rs`.
        let code = texts.join("\n").replace("r#", "");
        declared.extend(declared_modules(&code).into_iter().map(str::to_owned));
        // A macro that contains `mod $name` can declare any module.
        let may_declare_any = code.contains("mod $");
        used.append(&mut newly_used);

        // Take each file that the code declares or quotes. For `src/a/b.rs`, that means that both
        // `mod a` and `mod b` occur, or that a string ends with `b.rs`, as in an `include!` or a
        // `#[path]`.
        newly_used.extend(unused.extract_if(.., |path, _| {
            let mut roots = root_folders.iter();
            let is_module = roots.any(|root| is_declared(path, root, &declared));
            may_declare_any || is_module || is_quoted(path, &code)
        }));
    }
    used
}

/// Returns the words that follow `mod` in `code`.
fn declared_modules(code: &str) -> BTreeSet<&str> {
    let mut names = BTreeSet::new();
    for (start, _) in code.match_indices("mod") {
        let (before, rest) = code.split_at(start);
        let is_in_word = before.ends_with(|c: char| c.is_alphanumeric() || c == '_');

        let mut following = words(rest);
        if !is_in_word && following.next() == Some("mod") {
            names.extend(following.next());
        }
    }
    names
}

/// Returns whether all modules on the way from the folder `root` to the file `path` are `declared`.
/// For `src/a/b.rs` and `src/a/b/mod.rs`, those are `a` and `b`.
fn is_declared(path: &str, root: &Path, declared: &BTreeSet<String>) -> bool {
    let module = Path::new(path.trim_end_matches(".rs").trim_end_matches("/mod"));
    let Ok(below_root) = module.strip_prefix(root) else {
        return false;
    };
    below_root
        .iter()
        .all(|part| declared.contains(&*part.to_string_lossy()))
}

/// Returns whether a string in `code` ends with the name of the file at `path`, as in an `include!`
/// or a `#[path]`.
fn is_quoted(path: &str, code: &str) -> bool {
    code.contains(&format!("{}\"", file_name(path)))
}

/// Returns the Rust files directly in `folder`, by their path in the upload.
fn read_loose_files(
    folder: &Folder,
    limits: &LoadLimits,
) -> impl Iterator<Item = (String, String)> {
    read_files(&folder.path, 1, None, limits)
        .filter(|(_, text)| !text.is_empty())
        .map(|(name, text)| {
            let path = Path::new(&folder.name).join(name);
            (path.display().to_string(), text)
        })
}

/// Returns the relative path and the text of each archive and readable Rust file at most `depth`
/// levels below `folder`, sorted by name. The text of an archive is empty.
///
/// `package` is the name of the Cargo package in `folder`. If it is given, the folders of other
/// Cargo packages are left out.
fn read_files(
    folder: &Path,
    depth: usize,
    package: Option<String>,
    limits: &LoadLimits,
) -> impl Iterator<Item = (String, String)> {
    WalkDir::new(folder)
        .follow_root_links(false)
        .max_depth(depth)
        .sort_by_file_name()
        .into_iter()
        .filter_entry(move |entry| is_searched(folder, entry, package.as_deref()))
        .take(MAX_ENTRIES)
        .flatten()
        .filter_map(move |entry| read_entry(folder, &entry, limits))
}

/// Returns whether to visit a directory entry when looking for ungraded copies of a student's
/// source files. Hidden files and build output are skipped.
/// If `package` gives the name of the student's Cargo package, the folders of other Cargo packages
/// are skipped too.
fn is_searched(root: &Path, entry: &DirEntry, package: Option<&str>) -> bool {
    if entry.depth() == 0 {
        return true;
    }

    let is_skipped = clutter::is_hidden_or_generated(root, entry.path());
    let is_other_package = entry.file_type().is_dir()
        && package.is_some_and(|own| package_name(entry.path()).is_some_and(|name| name != own));
    !is_skipped && !is_other_package
}

/// Returns the path below `folder` and the text of a directory `entry`, if the entry is a readable
/// Rust file outside the [`OTHER_TARGETS`], or an archive. The text of an archive is empty.
fn read_entry(folder: &Path, entry: &DirEntry, limits: &LoadLimits) -> Option<(String, String)> {
    let path = entry.path().strip_prefix(folder).ok()?.to_str()?;
    if !entry.file_type().is_file() || path.contains(char::is_control) {
        return None;
    }
    if archive::is_archive(entry.path()) {
        return Some((path.to_owned(), String::new()));
    }

    // `lib.rs.txt` counts too.
    let name = entry.file_name().to_str()?.to_lowercase();
    let is_rust = name.split('.').skip(1).any(|extension| extension == "rs");
    let is_of_other_target = path.split('/').any(|it| OTHER_TARGETS.contains(&it));
    if !is_rust || is_of_other_target {
        return None;
    }

    let bytes = read_inside(&folder.canonicalize().ok()?, path, limits.file_bytes).ok()?;
    let text = normalize_code(&String::from_utf8_lossy(&bytes));

    // A compressed file, such as `lib.rs.gz`, is like an archive that cannot be opened.
    if text.contains('\0') {
        return Some((path.to_owned(), String::new()));
    }
    (!text.is_empty()).then(|| (path.to_owned(), text))
}
