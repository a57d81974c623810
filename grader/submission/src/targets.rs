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

/// The crates of a submission that are built. Each crate is given by the path of its root file in
/// the [`Sources`].
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Targets {
    /// The root file of the library. An exercise that consists of programs may have a library too.
    pub library: Option<String>,
    /// The exercise's programs that the submission has, under the names that the course gives them.
    pub programs: Vec<Program>,
    /// The root file of the crate that the exercise is about: its library, or its main program.
    /// Another crate takes the place of a missing main program. Without a root, nothing is graded.
    pub graded_root: Option<String>,
}

impl Targets {
    /// Finds the crates of `exercise` among the loaded `sources`.
    pub(crate) fn find(sources: &Sources, manifest: &StudentManifest, exercise: &Exercise) -> Self {
        let mut programs = Vec::new();
        for program in &exercise.programs {
            if let Some(path) = find_program(sources, manifest, exercise, program) {
                let name = program.name.clone();
                programs.push(Program { name, path });
            }
        }

        let library = first_loaded(library_candidates(manifest, exercise), sources);
        let mut targets = Self {
            graded_root: library.clone(),
            library,
            programs,
        };

        // The exercise may be about a program instead of the library.
        if let Some(main) = entry_program(exercise)
            && let Some(path) = targets.program(&main.name)
        {
            targets.graded_root = Some(path.to_owned());
        }

        // A missing program must not cost the checks of the other programs.
        if entry_program(exercise).is_some() && targets.graded_root.is_none() {
            targets.graded_root = targets.programs.first().map(|program| program.path.clone());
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

/// Returns the root files that [`Targets::find`] may choose, so that the caller can load them
/// first. Files in [`PROGRAMS_FOLDER`] whose names the course does not know are not included.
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

/// Returns the program that the exercise is about, whose root file is `exercise.entry`. Returns
/// `None` if the exercise is about a library.
pub(crate) fn entry_program(exercise: &Exercise) -> Option<&Program> {
    let mut programs = exercise.programs.iter();
    programs.find(|program| program.path == exercise.entry)
}

/// Returns whether the exercise is one program and nothing else.
pub(crate) fn is_single_program(exercise: &Exercise) -> bool {
    exercise.programs.len() == 1 && entry_program(exercise).is_some()
}

/// Returns the root file that the submission has for `program`, one of the exercise's programs, or
/// `None` if the submission lacks the program.
fn find_program(
    sources: &Sources,
    manifest: &StudentManifest,
    exercise: &Exercise,
    program: &Program,
) -> Option<String> {
    let mut candidates = program_candidates(manifest, program);

    // If the exercise and the submission each have one program, its name does not matter.
    if is_single_program(exercise)
        && let Some(only) = only_program(sources, manifest)
    {
        if manifest.discovers_programs() {
            candidates.push(only);
        } else {
            // Cargo ignores a `src/main.rs` that is left over beside the declared program.
            candidates.insert(0, only);
        }
    }
    first_loaded(candidates, sources)
}

/// Returns the paths at which a submission's library may have its root file, in order of
/// preference.
fn library_candidates(manifest: &StudentManifest, exercise: &Exercise) -> Vec<String> {
    let mut candidates = Vec::from_iter(manifest.library_path());

    let is_required = entry_program(exercise).is_none();
    if is_required {
        let entry = exercise.entry.as_str();
        candidates.extend([DEFAULT_LIBRARY, entry, "lib.rs", loose(entry)].map(str::to_owned));
    } else if manifest.discovers_library() {
        candidates.push(DEFAULT_LIBRARY.to_owned());
    }
    candidates
}

/// Returns the paths at which a submission may have the root file of `program`, one of the
/// exercise's programs, in order of preference.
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

/// Returns the two files in [`PROGRAMS_FOLDER`] that cargo would build as a program with the name
/// of `program`.
pub(crate) fn paths_in_programs_folder(program: &Program) -> [String; 2] {
    let name = &program.name;
    [
        format!("{PROGRAMS_FOLDER}/{name}.rs"),
        format!("{PROGRAMS_FOLDER}/{name}/main.rs"),
    ]
}

/// If the submission has exactly one program, returns the program's root file.
fn only_program(sources: &Sources, manifest: &StudentManifest) -> Option<String> {
    let declared = manifest.programs();
    let mut roots = sources.files.keys().filter(|path| {
        let is_declared = declared.iter().any(|program| program.path == **path);
        is_declared || (manifest.discovers_programs() && is_discovered_program(path))
    });

    let first = roots.next()?;
    roots.next().is_none().then(|| first.clone())
}

/// Returns whether cargo builds the file at `path` as a program even if the manifest does not
/// declare it.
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

/// Returns the path that a file of the crate has in an upload without a `src` folder: `lib.rs` for
/// `src/lib.rs`.
fn loose(path: &str) -> &str {
    path.trim_start_matches("src/")
}

/// Returns the first of the `candidates` that is a file of `sources`.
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
    fn library_is_the_manifest_path_then_lib_rs() {
        for (manifest, lib, other, expected) in [
            ("[lib]\npath = './code/a.rs'", "", "code/a.rs", "code/a.rs"),
            ("[lib]\npath = 'src/crdt.rs'", "", "src/b.rs", "src/lib.rs"),
            ("", "pub mod crdt;", "src/crdt.rs", "src/lib.rs"),
            ("", "pub use crdt::*;", "src/crdt.rs", "src/lib.rs"),
        ] {
            let targets = find("src/crdt.rs", manifest, &[("src/lib.rs", lib), (other, "")]);
            assert_eq!(targets.library.as_deref(), Some(expected));
            assert_eq!(targets.graded_root, targets.library);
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
            assert_eq!(targets.graded_root.as_deref(), Some(path));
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
