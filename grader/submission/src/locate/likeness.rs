//! Compares code that no name identifies with the starter of an exercise.
//!
//! The comparison goes by the names of packages, files and items, so it also works on code that does
//! not compile.

use std::collections::BTreeSet;
use std::path::Path;

use walkdir::{DirEntry, WalkDir};

use super::identify::{is_likely_code, package_name};
use crate::completion::is_outside_build;
use crate::file::{decode, read_inside};
use crate::sources::{file_name, words};
use crate::targets;
use moulinette_course::manifest::{self, Manifest};
use moulinette_model::clutter;
use moulinette_model::exercise::Exercise;

/// The most directory entries that are listed below one folder.
const MAX_ENTRIES: usize = 2_000;
/// The size limit of one file, in bytes.
const MAX_FILE_BYTES: u64 = 1 << 20;
/// The keywords that start the items which are compared.
const ITEM_KEYWORDS: [&str; 4] = ["fn", "struct", "enum", "trait"];
/// The names of files that any crate may have.
const COMMON_FILES: [&str; 4] = ["build.rs", "lib.rs", "main.rs", "mod.rs"];

/// How much some code is like an exercise.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Likeness {
    /// The exercise is a library, and the code has nothing of it.
    Unrelated,
    /// The code may be work on the exercise.
    Possible,
    /// The code has the starter's package name, or all items of the starter.
    Complete,
}

/// The names in the starter of an exercise.
#[derive(Default)]
pub(super) struct Outline {
    package: Option<String>,
    /// The items at the top level of the sources, except `main`.
    items: BTreeSet<String>,
    /// The names of the source files, except the [`COMMON_FILES`].
    files: BTreeSet<String>,
    /// All words of the Rust files. Tests and comments name the items that students have to add.
    words: BTreeSet<String>,
    is_library: bool,
    has_programs: bool,
}

impl Outline {
    pub(super) fn of(exercise: &Exercise) -> Self {
        let starter = &exercise.starter.files;
        let manifest_bytes = starter.get(manifest::FILE).map_or(&[][..], Vec::as_slice);
        let manifest = Manifest::parse_or_empty(manifest_bytes);
        let mut outline = Self {
            package: manifest.package_name().map(str::to_owned),
            is_library: targets::entry_program(exercise).is_none(),
            has_programs: !exercise.programs.is_empty(),
            ..Self::default()
        };

        for (path, bytes) in starter.iter().filter(|(path, _)| path.ends_with(".rs")) {
            let text = String::from_utf8_lossy(bytes);
            outline.words.extend(words(&text).map(str::to_owned));
            if is_outside_build(path, exercise) {
                continue;
            }

            let items = text.lines().filter_map(item_name);
            outline.items.extend(items.map(str::to_owned));
            outline.files.insert(file_name(path).to_owned());
        }

        outline.items.remove("main");
        outline
            .files
            .retain(|name| !COMMON_FILES.contains(&name.as_str()));
        outline
    }

    /// Returns whether the Cargo package in `folder` has the name of the starter's package.
    pub(super) fn has_package_in(&self, folder: &Path) -> bool {
        self.package.is_some() && self.package == package_name(folder)
    }
}

/// The names in the Rust files below one folder, without the Cargo packages inside that folder.
#[derive(Default)]
pub(super) struct Code {
    package: Option<String>,
    /// The items at any level.
    items: BTreeSet<String>,
    /// The public items at the top level.
    public_items: BTreeSet<String>,
    files: BTreeSet<String>,
    /// Whether the code may have further items, in a file that was not read or through `pub use`.
    may_have_more: bool,
}

impl Code {
    pub(super) fn read(folder: &Path) -> Self {
        let mut code = Self {
            package: package_name(folder),
            ..Self::default()
        };

        let root = folder.canonicalize().unwrap_or_else(|_| folder.to_owned());
        let is_own = |entry: &DirEntry| {
            let is_package = entry.depth() > 0 && entry.path().join(manifest::FILE).is_file();
            !is_package && !clutter::is_hidden_or_generated(&root, entry.path())
        };
        let mut entries = WalkDir::new(&root).into_iter().filter_entry(is_own);

        for entry in entries.by_ref().take(MAX_ENTRIES) {
            match entry {
                Ok(entry) if entry.file_type().is_dir() => {}
                Ok(entry) => code.add_file(&root, entry.path()),
                Err(_) => code.may_have_more = true,
            }
        }
        code.may_have_more |= entries.next().is_some();
        code
    }

    /// Adds the names in the file at `path`, below the canonical folder `root`, if it is Rust code.
    fn add_file(&mut self, root: &Path, path: &Path) {
        if !is_likely_code(path) {
            return;
        }

        let path = path.to_string_lossy();
        self.files.insert(file_name(&path).to_owned());

        let bytes = read_inside(root, &path, MAX_FILE_BYTES).ok();
        let Some(text) = bytes.as_ref().and_then(|bytes| decode(bytes).ok()) else {
            self.may_have_more = true;
            return;
        };

        for (keyword, name) in words(text).zip(words(text).skip(1)) {
            if ITEM_KEYWORDS.contains(&keyword) {
                self.items.insert(name.to_owned());
            }
        }
        for line in text.lines().filter(|line| line.starts_with("pub ")) {
            self.public_items.extend(item_name(line).map(str::to_owned));
            self.may_have_more |= line.starts_with("pub use ");
        }
    }

    /// Returns how much this code is like the exercise whose starter has this `outline`.
    pub(super) fn compare(&self, outline: &Outline) -> Likeness {
        let has_package = outline.package.is_some() && outline.package == self.package;
        let has_all_items = !outline.items.is_empty() && outline.items.is_subset(&self.items);
        if has_package || has_all_items {
            return Likeness::Complete;
        }

        // Tests that run a program can pass whatever the items behind the program are called.
        let may_pass_as_program = outline.has_programs && self.files.contains("lib.rs");
        let needs_known_names =
            outline.is_library && !outline.items.is_empty() && !may_pass_as_program;
        let shares_name = !self.items.is_disjoint(&outline.items)
            || !self.public_items.is_disjoint(&outline.words)
            || !self.files.is_disjoint(&outline.files);

        if needs_known_names && !shares_name && !self.may_have_more {
            Likeness::Unrelated
        } else {
            Likeness::Possible
        }
    }
}

/// Returns the name of the function, type or trait that an unindented line defines.
pub(crate) fn item_name(line: &str) -> Option<&str> {
    if !line.starts_with(char::is_alphabetic) {
        return None;
    }

    let mut words = words(line)
        .skip_while(|word| matches!(*word, "pub" | "crate" | "const" | "async" | "unsafe"));
    let keyword = words.next()?;
    words.next().filter(|_| ITEM_KEYWORDS.contains(&keyword))
}
