//! Refuses to run other people's code on a host that cannot isolate it, unless `--sandbox` is given.
//!
//! The course's own code is exempt. It is recognised by its contents, since a student chooses the
//! names in an upload.

use std::collections::HashSet;
use std::env;
use std::path::{Path, PathBuf};

use sandbox::Sandbox;

use super::{CliError, Program, SandboxArg, session};
use moulinette_authoring::samples;
use moulinette_course::catalog::Catalog;
use moulinette_course::{Course, Origin, read_tree};
use moulinette_engine::grade::{GradeError, Grader};
use moulinette_model::advise;
use moulinette_model::ids::ExerciseId;
use moulinette_submission::load::{self, LoadLimits, LoadOutcome, Sources, Submission};

/// Fails if `grader` must not run the work that `load` returns. `choice` is the value of
/// `--sandbox`, and `path` is where the work came from.
///
/// `load` is called only on a host that lacks a kind of isolation.
pub(crate) fn require(
    grader: &Grader,
    choice: Option<SandboxArg>,
    path: Option<&Path>,
    load: impl FnOnce() -> Result<Vec<Sources>, CliError>,
) -> Result<(), CliError> {
    // Students run their own code with a handout, and an autograder has a container for each upload.
    if choice.is_some() || session::handout_root().is_some() {
        return Ok(());
    }
    let missing = sandbox::missing_isolation(grader.env.sandbox.layers());
    if missing.is_empty() {
        return Ok(());
    }

    let course = &grader.env.course;
    let root = find_root(course, path);
    if is_own_work(&load()?, course, root.as_deref()) {
        return Ok(());
    }
    Err(CliError::Failed(format!(
        "this host cannot isolate other people's code, so nothing was graded: {}\n\
         Apply that remedy, or use another host. If you trust the code, or if this host holds \
         nothing that the code must not reach, add `--sandbox auto` to grade with the layers that \
         `{}` lists.",
        missing.join("; "),
        advise!("doctor")
    )))
}

/// Like [`require`], for the submission at `path`. `named` are the exercises that the user named.
pub(crate) fn require_for_path(
    grader: &Grader,
    choice: Option<SandboxArg>,
    path: &Path,
    catalog: &Catalog,
    named: &[ExerciseId],
) -> Result<(), CliError> {
    require(grader, choice, Some(path), || {
        let known = &catalog.rules.exercises;
        let limits = LoadLimits::default();
        let submission = load::read(path, &catalog.exercises(), known, named, &limits);
        Ok(sources_of(submission.map_err(GradeError::from)?))
    })
}

/// Returns the sources of each exercise of `submission` that can be built.
pub(crate) fn sources_of(submission: Submission) -> Vec<Sources> {
    let mut received = Vec::new();
    for outcome in submission.exercises.into_values() {
        if let LoadOutcome::Received(sources) = outcome {
            received.push(sources);
        }
    }
    received
}

/// Returns the folder that has the samples of `course`.
///
/// The program holds no samples. For the built-in course, they are in a checkout around the current
/// folder or around `path`. That checkout must have the very same course, solutions included.
fn find_root(course: &Course, path: Option<&Path>) -> Option<PathBuf> {
    if let Origin::Directory(root) = course.origin() {
        return Some(root.clone());
    }

    let embedded = Program::current().embedded;
    let is_checkout = |it: &&Path| Course::is_in(it) && embedded.first_difference(it).is_none();
    let places = [
        env::current_dir().ok(),
        path.and_then(|it| it.canonicalize().ok()),
    ];

    let mut folders = places.iter().flatten().flat_map(|place| place.ancestors());
    folders.find(is_checkout).map(Path::to_owned)
}

/// Returns whether there is `work`, and all its files are copies of files of the references of
/// `course`, or of the samples below `root`.
fn is_own_work(work: &[Sources], course: &Course, root: Option<&Path>) -> bool {
    let own_files = collect_own_files(course, root);
    let is_own = |sources: &Sources| {
        let texts = sources.files.values();
        let texts = texts.chain(&sources.manifest).chain(&sources.workspace);
        let assets = sources.assets.values().map(Vec::as_slice);

        let mut files = texts.map(String::as_bytes).chain(assets);
        files.all(|bytes| own_files.contains(&digest(bytes)))
    };
    !work.is_empty() && work.iter().flat_map(Sources::with_path_crates).all(is_own)
}

/// Returns the digests of the files of the references of `course`, and of the samples below `root`.
fn collect_own_files(course: &Course, root: Option<&Path>) -> HashSet<blake3::Hash> {
    let mut digests = HashSet::new();
    digests.extend(course.bytes("Cargo.toml").map(digest));
    digests.extend(course.below("reference").map(|(_, bytes)| digest(bytes)));

    let Some(root) = root else {
        return digests;
    };
    let stored = read_tree(root, &root.join(samples::FOLDER)).unwrap_or_default();
    digests.extend(stored.values().map(|bytes| digest(bytes)));

    // A sample that is stored as a patch is graded as the crate that `sample export` writes.
    let Ok(course) = course.clone().with_samples(root) else {
        return digests;
    };
    for exercise in course.entries(samples::FOLDER) {
        for name in course.entries(&format!("{}/{exercise}", samples::FOLDER)) {
            let files = samples::files(&course, &format!("{exercise}/{name}")).unwrap_or_default();
            digests.extend(files.values().map(|text| digest(text.as_bytes())));
        }
    }
    digests
}

/// Hashes a file as it is loaded from a submission, which drops the line ends and the byte order
/// mark of Windows.
fn digest(bytes: &[u8]) -> blake3::Hash {
    let Ok(text) = str::from_utf8(bytes) else {
        return blake3::hash(bytes);
    };
    let loaded = text.trim_start_matches('\u{feff}').replace("\r\n", "\n");
    blake3::hash(loaded.as_bytes())
}

#[cfg(test)]
mod tests {
    use std::fs;

    use moulinette_course::files::embedded::Blob;

    use super::*;

    const REFERENCE: &str = "pub fn sum() {}\n";
    const SAMPLE: &str = "pub fn sum() { todo!() }\n";
    const OTHER: &str = "pub fn sum() { other() }\n";

    fn work(code: &str) -> Sources {
        Sources {
            files: [("src/lib.rs".to_owned(), code.to_owned())].into(),
            ..Sources::default()
        }
    }

    #[test]
    fn only_unchanged_references_and_samples_are_the_courses_own() {
        let root = tempfile::tempdir().unwrap();
        for (path, text) in [
            ("exercises/sum/statement.md", OTHER),
            ("rubrics/course.toml", ""),
            ("reference/sum/src/lib.rs", "pub fn sum() {}\r\n"),
            ("tests/submissions/sum/empty/src/lib.rs", SAMPLE),
        ] {
            let path = root.path().join(path);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, text).unwrap();
        }
        let course = Course::read(root.path(), Blob::default()).unwrap();
        let is_own = |work: &[Sources]| is_own_work(work, &course, Some(root.path()));

        assert!(is_own(&[work(REFERENCE), work(SAMPLE)]));
        assert!(!is_own(&[work(REFERENCE), work(OTHER)]));
        assert!(!is_own(&[]));
        assert!(!is_own_work(&[work(SAMPLE)], &course, None));

        let additions: [fn(&mut Sources); 5] = [
            |it| drop(it.files.insert("src/more.rs".into(), OTHER.into())),
            |it| drop(it.assets.insert("more.txt".into(), OTHER.into())),
            |it| drop(it.path_crates.insert("more".into(), work(OTHER))),
            |it| it.manifest = Some(OTHER.into()),
            |it| it.workspace = Some(OTHER.into()),
        ];
        for add in additions {
            let mut sources = work(REFERENCE);
            add(&mut sources);
            assert!(!is_own(std::slice::from_ref(&sources)), "{sources:?}");
        }
    }
}
