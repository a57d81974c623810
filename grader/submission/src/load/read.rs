//! Reads the folder of one exercise, within limits.
//!
//! Only the compiler knows which files a crate consists of, because macros can declare modules.
//! This module loads a superset: every file whose name occurs in a file that is already loaded.
//! Apart from the entry file, a file that cannot be loaded matters only if the build needs it.
//!
//! A file is also loaded under each name that the code writes in another case, so `mod clock;` finds
//! `Clock.rs`.

use std::cell::OnceCell;
use std::collections::HashSet;
use std::path::{Path, PathBuf};
use std::{fs, io};

use crate::file::{
    FileError, decode, decode_manifest, normalize_code, normalize_text, read_inside,
};
use crate::locate::LoadError;
use crate::sources::{Sources, file_name, note, words};
use crate::student_manifest::{self, StudentManifest};
use crate::targets::{self, PROGRAMS_FOLDER, Targets};
use crate::{is_host_fault, modules};
use moulinette_course::manifest::BUILD_SCRIPT;
use moulinette_course::rust::module_files::other_module_file;
use moulinette_model::clutter;
use moulinette_model::exercise::Exercise;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_model::verdict::{Finding, NO_ENTRY_FILE};

mod spellings;

use spellings::Spellings;

/// The result of reading one exercise.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum LoadOutcome {
    /// The files were read.
    Received(Sources),
    /// The exercise cannot be graded, for these reasons.
    Malformed(Vec<Finding>),
}

/// Limits on the files loaded for one exercise.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LoadLimits {
    /// The maximum number of files.
    pub files: usize,
    /// The maximum size of one file, in bytes.
    pub file_bytes: u64,
    /// The maximum size of all files together, in bytes.
    pub total_bytes: u64,
    /// The maximum nesting of folders below `src/`.
    pub depth: usize,
}

impl LoadLimits {
    /// Returns the reason to give for a file that is skipped because the exercise has too many
    /// files or bytes.
    pub(super) fn describe_excess(&self) -> Message {
        msg!(
            "files-large-exercise",
            files = self.files.to_string(),
            kib = (self.total_bytes / 1024).to_string()
        )
    }
}

impl Default for LoadLimits {
    fn default() -> Self {
        Self {
            files: 200,
            file_bytes: 1 << 20,
            total_bytes: 8 << 20,
            depth: 8,
        }
    }
}

/// Maximum number of directory entries listed for one exercise.
const MAX_ENTRIES: usize = 50_000;

/// Number of parent folders searched for a workspace manifest.
const WORKSPACE_LEVELS: usize = 3;

/// Maximum number of Rust files that are named when the entry file is missing.
const MAX_SUGGESTED: usize = 10;

/// Reads from `folder` the manifest of one exercise, and the files that the exercise's library and
/// programs may need.
///
/// # Errors
///
/// Fails if the host cannot read one of these files. A problem with the upload itself is a
/// [`LoadOutcome::Malformed`].
pub(super) fn exercise(
    folder: &Path,
    exercise: &Exercise,
    limits: &LoadLimits,
) -> Result<LoadOutcome, LoadError> {
    if folder.is_symlink() {
        let message = msg!("files-linked-folder");
        return Ok(LoadOutcome::Malformed(vec![note("symlink", "", message)]));
    }

    let mut reader = Reader::new(folder, limits);
    if let Err(error) = reader.load_manifests() {
        let finding = report_unreadable_manifest(error.into_message());

        return reader.finish(|_| LoadOutcome::Malformed(vec![finding]));
    }

    if let Ok(script) = reader.read_file(&reader.find_in_any_case(BUILD_SCRIPT)) {
        note_build_script(&mut reader.sources, &script, exercise);
    }

    // The candidates are the paths at which a library or a program may have its root file. All are
    // loaded, and the first that can be read is chosen.
    let manifest = StudentManifest::read(&reader.sources);
    let mut candidates = targets::candidates(&manifest, exercise);
    reader.load_existing(&candidates);

    let mut targets = Targets::find(&reader.sources, &manifest, exercise);

    // An exercise's only program may have any name, so look for it in `src/bin` too.
    if targets.programs.is_empty() && targets::is_single_program(exercise) {
        candidates.extend(reader.list_programs());
        reader.load_existing(&candidates);
        targets = Targets::find(&reader.sources, &manifest, exercise);
    }

    // A root file may have another case too, as `src/Lib.rs` has.
    if targets.graded_root.is_none() || targets.programs.len() < exercise.programs.len() {
        for path in &candidates {
            reader.spellings.add_path(path);
        }
        reader.load_named_files(&targets);
        targets = Targets::find(&reader.sources, &manifest, exercise);
    }

    // A library must not be graded in place of a program that is there but cannot be read.
    let is_program_unreadable = targets::entry_program(exercise).is_some()
        && targets.programs.is_empty()
        && candidates
            .iter()
            .any(|path| reader.sources.skipped.contains_key(path));

    if targets.graded_root.is_none() || is_program_unreadable {
        let finding = reader.explain_missing_entry(&candidates, &exercise.entry);
        return reader.finish(|_| LoadOutcome::Malformed(vec![finding]));
    }

    // Load every file whose name occurs in the loaded code, and the files of which tests see the
    // submission's own copy, such as data that students edit.
    reader.load_existing(&exercise.tests.work_files);
    for path in &exercise.tests.work_files {
        reader.add_words(modules::parent(path));
    }
    reader.load_named_files(&targets);
    reader.load_existing(&exercise.tests.own_files);

    // These files are never compiled, but an edit of them explains a failed build.
    let proto_paths = exercise.fixed_proto_files().map(|(path, _)| path.clone());
    reader.load_existing(&Vec::from_iter(proto_paths));
    reader.finish(LoadOutcome::Received)
}

/// Records in `sources` that their build `script` is not run, unless it is the starter's script.
pub(super) fn note_build_script(sources: &mut Sources, script: &[u8], exercise: &Exercise) {
    let to_text = |bytes: &[u8]| normalize_text(&String::from_utf8_lossy(bytes));
    let original = exercise.starter.files.get(BUILD_SCRIPT);
    if original.is_none_or(|original| to_text(original) != to_text(script)) {
        let reason = msg!("files-build-script");
        sources.skipped.insert(BUILD_SCRIPT.to_owned(), reason);
    }
}

/// Returns the finding that refuses an exercise whose Cargo.toml cannot be read. Building without
/// the manifest would overlook any mistake in it.
pub(super) fn report_unreadable_manifest(reason: Message) -> Finding {
    let message = msg!("files-unreadable-manifest", reason = reason);
    note("unreadable", student_manifest::FILE, message)
}

/// Returns the folder and the manifest of the closest workspace above `folder`.
pub(super) fn find_workspace<'f>(
    folder: &'f Path,
    limits: &LoadLimits,
) -> Option<(&'f Path, String)> {
    let mut parents = folder.ancestors().skip(1).take(WORKSPACE_LEVELS);
    parents.find_map(|parent| {
        let bytes = read_inside(parent, student_manifest::FILE, limits.file_bytes).ok()?;
        let text = String::from_utf8_lossy(&bytes).into_owned();
        student_manifest::is_workspace(&text).then_some((parent, text))
    })
}

/// A file or folder that was found in an exercise's folder.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Listed {
    /// The path by which the code finds the entry, relative to the exercise's folder.
    path: String,
    /// The real path, which differs from `path` at most in case.
    on_disk: String,
    is_dir: bool,
}

/// The state of reading one exercise.
struct Reader<'a> {
    /// Canonical path of the exercise folder.
    folder: PathBuf,
    limits: &'a LoadLimits,
    sources: Sources,
    /// The words in the loaded files. Any word may be the name of a module, such as `list` for
    /// `list.rs`.
    words: HashSet<String>,
    /// The words on the source lines that contain a string literal. Any of these words may be part
    /// of the path of an included file.
    quoted_words: HashSet<String>,
    spellings: Spellings,
    loaded_bytes: u64,
    listed_entries: usize,
    /// The first read that failed because of the host.
    fault: OnceCell<LoadError>,
}

impl<'a> Reader<'a> {
    fn new(folder: &Path, limits: &'a LoadLimits) -> Self {
        Self {
            folder: folder.canonicalize().unwrap_or_else(|_| folder.to_owned()),
            limits,
            sources: Sources::default(),
            // No code needs to mention `src/` or `mod.rs`.
            words: HashSet::from(["src".to_owned(), "mod".to_owned()]),
            quoted_words: HashSet::new(),
            spellings: Spellings::new(),
            loaded_bytes: 0,
            listed_entries: 0,
            fault: OnceCell::new(),
        }
    }

    /// Ends the reading, and returns the result of `outcome` for the loaded sources. If a read
    /// failed because of the host, returns that error, so that the submission is not blamed.
    fn finish(
        self,
        outcome: impl FnOnce(Sources) -> LoadOutcome,
    ) -> Result<LoadOutcome, LoadError> {
        match self.fault.into_inner() {
            Some(fault) => Err(fault),
            None => Ok(outcome(self.sources)),
        }
    }

    /// Records that reading `path` failed with `error`, if the host is to blame. Only the first
    /// such error is kept.
    fn record_host_fault(&self, path: &str, error: &io::Error) {
        if is_host_fault(error) {
            self.fault.get_or_init(|| LoadError::Read {
                path: self.folder.join(path),
                source: io::Error::new(error.kind(), error.to_string()),
            });
        }
    }

    /// Returns the name of the file that Windows and macOS open for `name`, at the top of the folder.
    fn find_in_any_case(&self, name: &str) -> String {
        let entries = fs::read_dir(&self.folder).into_iter().flatten();
        let names = entries.take(MAX_ENTRIES).flatten().map(|it| it.file_name());
        let similar = names.filter(|it| it.eq_ignore_ascii_case(name));

        // The exact name comes first.
        let best = similar.min_by_key(|it| (it != name, it.clone()));
        best.map_or(name.to_owned(), |it| it.display().to_string())
    }

    /// Reads a file of the exercise, and records a fault of the host.
    fn read_file(&self, path: &str) -> Result<Vec<u8>, FileError> {
        let result = read_inside(&self.folder, path, self.limits.file_bytes);
        if let Err(FileError::Io(error)) = &result {
            self.record_host_fault(path, error);
        }
        result
    }

    /// Loads the exercise's Cargo.toml, and its workspace's if that affects the build. Fails if the
    /// exercise has a Cargo.toml that cannot be read.
    fn load_manifests(&mut self) -> Result<(), FileError> {
        match self.read_file(&self.find_in_any_case(student_manifest::FILE)) {
            Ok(bytes) => {
                let manifest = decode_manifest(&bytes)?;
                self.load_workspace_and_lockfile(&manifest);
                self.sources.manifest = Some(manifest);
            }
            Err(FileError::Io(error)) if error.kind() == io::ErrorKind::NotFound => {}
            Err(error) => return Err(error),
        }
        Ok(())
    }

    /// Loads the locked releases of the crate with this `manifest`, and the manifest of its workspace
    /// if that affects the build.
    fn load_workspace_and_lockfile(&mut self, manifest: &str) {
        let mut lockfile_folder = self.folder.as_path();
        if let Some((root, workspace)) = find_workspace(&self.folder, self.limits) {
            let member = self.folder.strip_prefix(root).unwrap_or(root);
            let inherits = student_manifest::inherits(manifest);
            let is_member = inherits || student_manifest::has_member(&workspace, member);
            if is_member {
                lockfile_folder = root;
            }
            if inherits || (is_member && student_manifest::configures_members(&workspace)) {
                self.sources.workspace = Some(workspace);
            }
        }

        let file = "Cargo.lock";
        if let Ok(bytes) = read_inside(lockfile_folder, file, self.limits.file_bytes)
            && let Ok(lockfile) = toml::from_slice(&bytes)
        {
            let locked = student_manifest::read_locked(&lockfile, manifest);
            self.sources.locked = locked.unwrap_or_default();
        } else if lockfile_folder.join(file).symlink_metadata().is_ok() {
            let finding = note("lockfile", file, msg!("files-invalid-lockfile"));
            self.sources.findings.push(finding);
        }
    }

    /// Loads each of the `paths` that exists.
    fn load_existing(&mut self, paths: &[String]) {
        for path in paths {
            match self.folder.join(path).symlink_metadata() {
                Ok(_) => self.load(path, path),
                Err(error) => self.record_host_fault(path, &error),
            }
        }
    }

    /// Returns the root file of each program that cargo would find in `src/bin`. For a subfolder,
    /// the result has its `main.rs` even if that file is missing.
    fn list_programs(&mut self) -> Vec<String> {
        let folder = self.folder.join(PROGRAMS_FOLDER);
        let is_real_folder = folder.canonicalize().is_ok_and(|real| real == folder);
        if !is_real_folder {
            return Vec::new();
        }

        let mut roots = Vec::new();
        for Listed { path, is_dir, .. } in self.list(PROGRAMS_FOLDER, PROGRAMS_FOLDER) {
            if is_dir {
                roots.push(format!("{path}/main.rs"));
            } else if path.ends_with(".rs") && !file_name(&path).starts_with('.') {
                roots.push(path);
            }
        }
        roots
    }

    /// Loads every file that the crate may need, starting from the root files of the `targets`.
    /// Macros can declare modules, so this goes by words instead of parsing.
    ///
    /// A file or folder is named if the words of its name occur in the loaded code, as `mod clock;`
    /// names `clock.rs`. Loading a file adds its words, which may name further files.
    fn load_named_files(&mut self, targets: &Targets) {
        for path in targets.roots() {
            self.add_words(path);
        }

        let mut listed = self.list("", "");
        let mut visited = HashSet::new();
        loop {
            self.spellings.add_modules_of_macros(&self.sources.files);
            let mut named = Vec::from_iter(listed.iter().flat_map(|it| self.find_names(it)));
            named.retain(|it| visited.insert(it.path.clone()));
            if named.is_empty() {
                break;
            }

            for entry in named {
                let depth = entry.path.matches('/').count();
                if !entry.is_dir {
                    self.load(&entry.path, &entry.on_disk);
                } else if depth <= self.limits.depth {
                    listed.extend(self.list(&entry.path, &entry.on_disk));
                }
            }
        }
    }

    /// Returns `entry` under each path by which the loaded code may refer to it.
    fn find_names(&self, entry: &Listed) -> Vec<Listed> {
        let mut named = Vec::new();
        if self.is_named(&entry.path, entry.is_dir) {
            named.push(entry.clone());
        }

        let exists = |path: &str| self.folder.join(path).exists();
        for name in self.spellings.list_others(file_name(&entry.path)) {
            // Work from Linux may have the very file beside a leftover in another case.
            let path = format!("{}{name}", modules::parent(&entry.path));
            if !exists(&path) && !other_module_file(&path).is_some_and(|it| exists(&it)) {
                named.push(Listed {
                    path,
                    ..entry.clone()
                });
            }
        }
        named
    }

    fn add_words(&mut self, text: &str) {
        // Most words repeat, and need no copy.
        for word in words(text) {
            if !self.words.contains(word) {
                self.words.insert(word.to_owned());
            }
        }
    }

    /// Returns whether the loaded code may refer to the file or folder at `path`. That is so if
    /// every word of the file's or folder's name occurs in the code.
    ///
    /// A file that cannot be a module, such as `data.txt`, is only looked for in the lines of code
    /// that have a string literal.
    fn is_named(&self, path: &str, is_dir: bool) -> bool {
        // Deeper in the crate, the code may include a file from a folder of any name.
        let is_at_top = !path.contains('/');
        if is_at_top && clutter::is_generated(&self.folder, &self.folder.join(path)) {
            return false;
        }

        let name = file_name(path);
        let may_be_module = (is_dir || name.ends_with(".rs")) && !name.starts_with('.');
        let known = if may_be_module {
            &self.words
        } else {
            &self.quoted_words
        };
        words(name.trim_end_matches(".rs")).all(|word| known.contains(word))
    }

    /// Returns the files and subfolders directly in `folder`, sorted, up to [`MAX_ENTRIES`]. Names
    /// that are not printable text are left out.
    ///
    /// `on_disk` is the folder's real path. All paths are relative to the exercise's folder. The
    /// limit applies to all calls together. An error ends the list, and is recorded if the host is to
    /// blame.
    fn list(&mut self, folder: &str, on_disk: &str) -> Vec<Listed> {
        let entries = match fs::read_dir(self.folder.join(on_disk)) {
            Ok(entries) => entries,
            Err(error) => {
                self.record_host_fault(folder, &error);
                return Vec::new();
            }
        };

        let mut listed = Vec::new();
        for result in entries.take(MAX_ENTRIES - self.listed_entries) {
            let entry = match result {
                Ok(entry) => entry,
                Err(error) => {
                    self.record_host_fault(folder, &error);
                    break;
                }
            };
            self.listed_entries += 1;

            if let Some(name) = entry.file_name().to_str()
                && !name.contains(char::is_control)
            {
                listed.push(Listed {
                    path: Path::new(folder).join(name).display().to_string(),
                    on_disk: Path::new(on_disk).join(name).display().to_string(),
                    is_dir: entry.file_type().is_ok_and(|kind| kind.is_dir()),
                });
            }
        }

        listed.sort();
        listed
    }

    /// Loads the file `on_disk` as `path`, unless that path is loaded already. If that fails, records
    /// the reason.
    fn load(&mut self, path: &str, on_disk: &str) {
        if self.sources.files.contains_key(path) || self.sources.assets.contains_key(path) {
            return;
        }

        if let Err(error) = self.try_load(path, on_disk)
            && self.sources.skipped.len() < self.limits.files
        {
            let reason = error.into_message();
            self.sources.skipped.insert(path.to_owned(), reason);
        }
    }

    /// Adds the file `on_disk` to the sources at `path`, as code or as an asset. The words in a Rust
    /// file are recorded too, because they may name further files to load, as in `mod clock;`.
    fn try_load(&mut self, path: &str, on_disk: &str) -> Result<(), FileError> {
        let bytes = self.read_file(on_disk)?;
        self.reserve(bytes.len() as u64)?;

        if !path.ends_with(".rs") {
            self.sources.assets.insert(path.to_owned(), bytes);
            return Ok(());
        }

        let text = normalize_code(decode(&bytes)?);
        self.add_words(&text);
        self.spellings.add_code(&text);
        for line in text.lines() {
            if line.contains('"') {
                self.quoted_words.extend(words(line).map(str::to_owned));
            }
        }

        self.sources.files.insert(path.to_owned(), text);
        Ok(())
    }

    /// Counts a file of `size` bytes towards the limits of the exercise, or refuses it.
    fn reserve(&mut self, size: u64) -> Result<(), FileError> {
        let loaded_files = self.sources.files.len() + self.sources.assets.len();
        let has_too_many = loaded_files >= self.limits.files;
        let is_too_large = self.loaded_bytes + size > self.limits.total_bytes;
        if has_too_many || is_too_large {
            return Err(FileError::Refused(self.limits.describe_excess()));
        }

        self.loaded_bytes += size;
        Ok(())
    }

    /// Returns the finding for an exercise without a crate root. If one of the possible root files,
    /// the `candidates`, could not be loaded, the finding says why. Otherwise the finding lists the
    /// Rust files that were uploaded in place of `entry`, the expected root file, such as
    /// `src/lib.rs`.
    fn explain_missing_entry(&mut self, candidates: &[String], entry: &str) -> Finding {
        for path in candidates {
            if let Some(reason) = self.sources.skipped.get(path) {
                let message = msg!("files-unreadable-entry", reason = reason.clone());
                return note("unreadable", path, message);
            }
        }

        let mut listed = self.list("", "");
        if !self.folder.join("src").is_symlink() {
            listed.extend(self.list("src", "src"));
        }
        let rust_files: Vec<String> = listed
            .into_iter()
            .map(|listed| listed.path)
            .filter(|path| path.ends_with(".rs"))
            .take(MAX_SUGGESTED)
            .collect();

        let found = if rust_files.is_empty() {
            msg!("files-no-source")
        } else {
            Message::from(rust_files.join(", "))
        };
        let message = msg!("files-no-entry", entry = entry, found = found);
        note(NO_ENTRY_FILE, entry, message)
    }
}

#[cfg(test)]
mod tests;
