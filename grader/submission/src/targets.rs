//! Finds the library and the programs of a submission.
//!
//! Students may arrange their package in any way that cargo accepts: add a library to a program,
//! move a program to `src/bin/`, or give paths in the manifest. The course only decides which
//! programs are built, and under which names its tests know them.

use std::path::Path;

use crate::sources::Sources;
use crate::student_manifest::StudentManifest;
use moulinette_model::exercise::{Exercise, Program};

const DEFAULT_LIBRARY: &str = "src/lib.rs";
const DEFAULT_PROGRAM: &str = "src/main.rs";

/// The folder in which cargo looks for further programs.
pub(crate) const PROGRAMS_FOLDER: &str = "src/bin";

/// The crates of a submission that are built. Paths are those of root files in its [`Sources`].
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Targets {
    /// The library. An exercise that consists of programs may have one too.
    pub library: Option<String>,
    /// Those of the exercise's programs that were submitted, under the course's names.
    pub programs: Vec<Program>,
    /// The file that takes the place of the exercise's entry file. Without it, nothing is graded.
    pub entry: Option<String>,
}

impl Targets {
    /// Finds the crates of `exercise` among the loaded `sources`.
    pub fn find(sources: &Sources, manifest: &StudentManifest, exercise: &Exercise) -> Self {
        let library = find_library(sources, manifest, exercise);

        let mut programs = Vec::new();
        for program in &exercise.programs {
            let mut candidates = program_candidates(manifest, program);
            if is_single_program(exercise)
                && let Some(only) = only_program(sources, manifest)
            {
                // Cargo ignores a `src/main.rs` that is left over beside the declared program.
                let position = if manifest.discovers_programs() {
                    candidates.len()
                } else {
                    0
                };
                candidates.insert(position, only);
            }

            if let Some(path) = first_loaded(candidates, sources) {
                let name = program.name.clone();
                programs.push(Program { name, path });
            }
        }

        let mut targets = Self {
            entry: library.clone(),
            library,
            programs,
        };
        if let Some(main) = entry_program(exercise)
            && let Some(path) = targets.program(&main.name)
        {
            targets.entry = Some(path.to_owned());
        }
        targets
    }

    /// Returns the root file of the program that the course calls `name`.
    pub fn program(&self, name: &str) -> Option<&str> {
        let program = self.programs.iter().find(|program| program.name == name)?;
        Some(&program.path)
    }

    /// Returns the root files of all crates.
    pub(crate) fn roots(&self) -> impl Iterator<Item = &String> {
        let programs = self.programs.iter().map(|program| &program.path);
        self.library.iter().chain(programs)
    }
}

/// Returns the files that [`Targets::find`] may choose, apart from those of unknown names in
/// [`PROGRAMS_FOLDER`].
pub(crate) fn candidates(manifest: &StudentManifest, exercise: &Exercise) -> Vec<String> {
    let mut candidates = library_candidates(manifest, exercise);
    for program in &exercise.programs {
        candidates.extend(program_candidates(manifest, program));
    }

    if is_single_program(exercise) {
        candidates.push(DEFAULT_PROGRAM.to_owned());
        candidates.extend(manifest.programs().into_iter().map(|program| program.path));
    }
    candidates
}

/// Returns the program whose root is the entry file. There is none if the exercise has a library.
pub(crate) fn entry_program(exercise: &Exercise) -> Option<&Program> {
    let mut programs = exercise.programs.iter();
    programs.find(|program| program.path == exercise.entry)
}

/// Returns whether the exercise is one program and nothing else.
pub(crate) fn is_single_program(exercise: &Exercise) -> bool {
    exercise.programs.len() == 1 && entry_program(exercise).is_some()
}

fn find_library(
    sources: &Sources,
    manifest: &StudentManifest,
    exercise: &Exercise,
) -> Option<String> {
    // A `src/lib.rs` that re-exports the entry file is the root, as it is for cargo.
    let import = format!("{}::", Path::new(&exercise.entry).file_stem()?.display());
    let default_text = sources.files.get(DEFAULT_LIBRARY);
    let is_reexported = default_text.is_some_and(|text| text.contains(&import));
    if is_reexported && entry_program(exercise).is_none() && manifest.library_path().is_none() {
        return Some(DEFAULT_LIBRARY.to_owned());
    }

    first_loaded(library_candidates(manifest, exercise), sources)
}

/// Returns the possible roots of the library, in order of preference.
fn library_candidates(manifest: &StudentManifest, exercise: &Exercise) -> Vec<String> {
    let mut candidates = Vec::from_iter(manifest.library_path());

    let is_required = entry_program(exercise).is_none();
    if is_required {
        let entry = exercise.entry.as_str();
        candidates.extend([entry, DEFAULT_LIBRARY, loose(entry), "lib.rs"].map(str::to_owned));
    } else if manifest.discovers_library() {
        candidates.push(DEFAULT_LIBRARY.to_owned());
    }
    candidates
}

/// Returns the possible roots of one of the course's programs, in order of preference.
fn program_candidates(manifest: &StudentManifest, program: &Program) -> Vec<String> {
    let Program { name, path } = program;

    let mut candidates = Vec::new();
    for declared in manifest.programs() {
        if declared.name == *name {
            candidates.push(declared.path);
        }
    }

    candidates.push(path.clone());
    candidates.extend(paths_in_programs_folder(program));
    if manifest.package_name() == Some(name) {
        candidates.push(DEFAULT_PROGRAM.to_owned());
    }
    candidates.push(loose(path).to_owned());
    candidates
}

/// Returns the roots in [`PROGRAMS_FOLDER`] that give a program the name of `program`.
pub(crate) fn paths_in_programs_folder(program: &Program) -> [String; 2] {
    let name = &program.name;
    [
        format!("{PROGRAMS_FOLDER}/{name}.rs"),
        format!("{PROGRAMS_FOLDER}/{name}/main.rs"),
    ]
}

/// Returns the root of the submission's program, whatever its name, if it has exactly one.
fn only_program(sources: &Sources, manifest: &StudentManifest) -> Option<String> {
    let declared = manifest.programs();
    let mut roots = sources.files.keys().filter(|path| {
        let is_declared = declared.iter().any(|program| program.path == **path);
        is_declared || (manifest.discovers_programs() && is_discovered_program(path))
    });

    let first = roots.next()?;
    roots.next().is_none().then(|| first.clone())
}

/// Returns whether cargo takes the file at `path` for a program without being told.
pub(crate) fn is_discovered_program(path: &str) -> bool {
    match Path::new(path).strip_prefix(PROGRAMS_FOLDER) {
        Ok(below) => match below.iter().count() {
            1 => true,
            2 => below.ends_with("main.rs"),
            _ => false,
        },
        Err(_) => path == DEFAULT_PROGRAM,
    }
}

/// Returns the place of a file in an upload of loose files, which has no `src` folder.
fn loose(path: &str) -> &str {
    path.trim_start_matches("src/")
}

fn first_loaded(candidates: Vec<String>, sources: &Sources) -> Option<String> {
    let mut candidates = candidates.into_iter();
    candidates.find(|path| sources.files.contains_key(path))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixtures;

    /// Finds the targets among `files`, for an exercise that is a program if its `entry` says so.
    fn find(entry: &str, manifest: &str, files: &[(&str, &str)]) -> Targets {
        let mut exercise = fixtures::exercise();
        exercise.entry = entry.to_owned();
        if entry == DEFAULT_PROGRAM {
            exercise.programs.push(Program {
                name: "tool".to_owned(),
                path: entry.to_owned(),
            });
        }

        let mut sources = fixtures::sources(manifest, "");
        sources.files.clear();
        for (path, text) in files {
            sources.files.insert((*path).into(), (*text).into());
        }
        Targets::find(&sources, &StudentManifest::read(&sources), &exercise)
    }

    #[test]
    fn library_is_the_manifest_path_then_the_entry_file_then_lib_rs() {
        for (manifest, lib, other, expected) in [
            ("[lib]\npath = './code/a.rs'", "", "code/a.rs", "code/a.rs"),
            ("[lib]\npath = 'src/crdt.rs'", "", "src/b.rs", "src/lib.rs"),
            ("", "", "src/crdt.rs", "src/crdt.rs"),
            ("", "pub use crdt::*;", "src/crdt.rs", "src/lib.rs"),
        ] {
            let targets = find("src/crdt.rs", manifest, &[("src/lib.rs", lib), (other, "")]);
            assert_eq!(targets.library.as_deref(), Some(expected));
            assert_eq!(targets.entry, targets.library);
        }
    }

    #[test]
    fn program_is_found_wherever_cargo_finds_it() {
        for (manifest, path) in [
            ("", "src/main.rs"),
            ("", "src/bin/tool.rs"),
            ("", "src/bin/tool/main.rs"),
            ("", "src/bin/other.rs"),
            ("[[bin]]\nname = 'tool'\npath = 'app/run.rs'", "app/run.rs"),
            ("[[bin]]\nname = 'mine'\npath = 'app/run.rs'", "app/run.rs"),
        ] {
            let files = [("src/lib.rs", "use domain::Name;"), (path, "")];
            let targets = find(DEFAULT_PROGRAM, manifest, &files);

            assert_eq!(targets.program("tool"), Some(path));
            assert_eq!(targets.entry.as_deref(), Some(path));
            assert_eq!(targets.library.as_deref(), Some("src/lib.rs"));
        }
    }

    #[test]
    fn main_rs_is_ignored_without_autobins() {
        let manifest = "autobins = false\n[[bin]]\nname = 'mine'\npath = 'run.rs'";
        let targets = find(
            DEFAULT_PROGRAM,
            manifest,
            &[("src/main.rs", ""), ("run.rs", "")],
        );

        assert_eq!(targets.program("tool"), Some("run.rs"));
    }

    #[test]
    fn targets_are_not_guessed() {
        let several = [("src/bin/a.rs", ""), ("src/bin/b.rs", "")];
        assert_eq!(find(DEFAULT_PROGRAM, "", &several), Targets::default());

        let files = [("src/lib.rs", ""), ("src/main.rs", "")];
        assert_eq!(
            find(DEFAULT_PROGRAM, "autolib = false", &files).library,
            None
        );
    }
}
