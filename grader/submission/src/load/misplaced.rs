//! Reports files that were not graded but may hold the work, such as `src/lib (1).rs`.
//!
//! Names say little, so a file counts if it defines the same items as one that was graded. The
//! result is a note for the student and the instructor, and never changes a mark.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use walkdir::{DirEntry, WalkDir};

use super::read::{LoadLimits, LoadOutcome, read_inside};
use crate::archive;
use crate::locate::{Folder, Layout};
use crate::sources::{Sources, note, words};
use crate::student_manifest::Manifest;
use moulinette_model::exercise::Exercise;
use moulinette_model::locale::msg;
use moulinette_model::verdict::MISPLACED_ENTRY;

/// Maximum number of files that are reported for one exercise.
const MAX_REPORTED: usize = 5;
/// Maximum number of directory entries that are listed below one folder.
const MAX_ENTRIES: usize = 5_000;
/// Folders whose files are not expected to be part of the library.
const OTHER_TARGETS: [&str; 5] = ["benches", "bin", "examples", "target", "tests"];

/// The texts of files, by path. That of an archive is empty.
type Files = BTreeMap<String, String>;

/// Searches one upload for misplaced work.
pub(super) struct Search<'a> {
    /// The Rust files outside all exercises, by their path in the upload.
    outside: Files,
    limits: &'a LoadLimits,
}

impl<'a> Search<'a> {
    /// Reads the Rust files that belong to no exercise.
    pub(super) fn new(layout: &Layout, limits: &'a LoadLimits) -> Self {
        let files = layout.unassigned.iter().flat_map(|folder| {
            let files = read_files(&folder.path, 1, limits)
                .filter(|(path, _)| archive::stem(path).is_none());
            files.map(|(path, text)| {
                (
                    Path::new(&folder.name).join(path).display().to_string(),
                    text,
                )
            })
        });
        let outside = files.take(limits.files).collect();
        Self { outside, limits }
    }

    /// Adds a finding to the `outcome` of reading `folder` for each file that may hold the work.
    pub(super) fn annotate(
        &self,
        mut outcome: LoadOutcome,
        folder: &Folder,
        exercise: &Exercise,
    ) -> LoadOutcome {
        let LoadOutcome::Received(sources) = &mut outcome else {
            return outcome;
        };
        let Some(entry) = Manifest::read(sources).entry(sources, &exercise.entry) else {
            return outcome;
        };
        let graded = find_modules(sources, &entry, exercise);
        let inside =
            read_files(&folder.path, self.limits.depth, self.limits).take(self.limits.files);
        let outside = self.outside.iter().filter(|_| folder.depth > 0);
        let outside = outside.map(|(path, text)| ("../".repeat(folder.depth) + path, text.clone()));
        let unused = inside.chain(outside).filter(|(path, text)| {
            let is_copy =
                archive::stem(path).is_none() && graded.values().any(|other| other == text);
            !is_copy && !graded.contains_key(path) && !sources.assets.contains_key(path)
        });
        let notes = unused.filter_map(|(path, text)| {
            let original = find_original(&path, &text, &graded, &entry)?;
            let message = msg!(
                "files-misplaced-entry",
                path = path.as_str(),
                entry = original
            );
            Some(note(MISPLACED_ENTRY, &path, message))
        });
        let notes: Vec<_> = notes.take(MAX_REPORTED).collect();
        sources.findings.extend(notes);
        outcome
    }
}

/// Returns the graded file of which the file at `path` may be another version.
fn find_original<'a>(path: &str, text: &str, graded: &'a Files, entry: &'a str) -> Option<&'a str> {
    let is_named_like_entry = entry
        .to_lowercase()
        .ends_with(&format!("/{}", path.to_lowercase()));
    if !path.contains('/') && (is_named_like_entry || archive::stem(path).is_some()) {
        return Some(entry);
    }
    let defined = list_items(text.lines());
    let (original, _) = graded.iter().find(|(_, text)| {
        let public = list_items(text.lines().filter(|line| line.starts_with("pub ")));
        !public.is_empty() && 2 * public.intersection(&defined).count() >= public.len()
    })?;
    Some(original)
}

/// Returns the names of the functions, types and traits that unindented `lines` define.
fn list_items<'a>(lines: impl Iterator<Item = &'a str>) -> BTreeSet<&'a str> {
    let name = |line: &'a str| {
        let is_qualifier =
            |word: &&str| ["pub", "crate", "const", "async", "unsafe"].contains(word);
        let mut words = words(line).skip_while(is_qualifier);
        let is_item = ["fn", "struct", "enum", "trait"].contains(&words.next()?);
        words
            .next()
            .filter(|_| is_item && line.starts_with(char::is_alphabetic))
    };
    lines.filter_map(name).collect()
}

/// Returns the loaded files that the `entry` file and the programs declare as modules or include.
fn find_modules(sources: &Sources, entry: &str, exercise: &Exercise) -> Files {
    let root = Path::new(entry).parent().unwrap_or(Path::new(""));
    let mut unused = sources.files.clone();
    let is_root = |path: &String| path == entry || exercise.programs.contains(path);
    let mut modules: Files = unused.extract_if(.., |path, _| is_root(path)).collect();
    loop {
        let code = Vec::from_iter(modules.values().map(String::as_str)).join("\n");
        let code = code.replace("r#", "");
        let declarations = words(&code).zip(words(&code).skip(1));
        let declared: BTreeSet<_> = declarations
            .filter(|(word, _)| *word == "mod")
            .map(|(_, name)| name)
            .collect();
        let is_used = |path: &str| {
            let module = Path::new(path.trim_end_matches(".rs").trim_end_matches("/mod"));
            let is_declared = |part| declared.iter().any(|name| part == *name);
            let name = path.rsplit('/').next().unwrap_or(path);
            module.strip_prefix(root).is_ok_and(|module| module.iter().all(is_declared))
                || code.contains(&format!("{name}\""))
                // A macro can declare any module.
                || code.contains("mod $")
        };
        let found: Files = unused.extract_if(.., |path, _| is_used(path)).collect();
        if found.is_empty() {
            return modules;
        }
        modules.extend(found);
    }
}

/// Returns the archives and readable Rust files at most `depth` levels below `folder`, in order.
fn read_files(
    folder: &Path,
    depth: usize,
    limits: &LoadLimits,
) -> impl Iterator<Item = (String, String)> {
    let is_searched = |entry: &DirEntry| {
        let name = entry.file_name().to_string_lossy();
        entry.depth() == 0 || !(name.starts_with('.') || OTHER_TARGETS.contains(&&*name))
    };
    let walk = WalkDir::new(folder)
        .follow_root_links(false)
        .max_depth(depth);
    let entries = walk
        .sort_by_file_name()
        .into_iter()
        .filter_entry(is_searched);
    let files = entries
        .take(MAX_ENTRIES)
        .flatten()
        .filter(|entry| entry.file_type().is_file());
    files.filter_map(move |entry| {
        let path = entry.path().strip_prefix(folder).ok()?.to_str();
        let path = path.filter(|path| !path.contains(char::is_control))?;
        if archive::stem(path).is_some() {
            return Some((path.to_owned(), String::new()));
        }
        let name = entry.file_name().to_str()?.to_lowercase();
        name.split('.')
            .skip(1)
            .find(|extension| *extension == "rs")?;
        let bytes = read_inside(&folder.canonicalize().ok()?, path, limits.file_bytes).ok()?;
        let text = String::from_utf8_lossy(&bytes);
        Some((
            path.to_owned(),
            text.trim_start_matches('\u{feff}').replace("\r\n", "\n"),
        ))
    })
}
