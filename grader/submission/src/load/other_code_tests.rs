//! Other code is not taken for the work: in a commit, a clone or an upload.

use std::fs;
use std::sync::Arc;

use super::*;
use crate::fixtures;
use moulinette_model::exercise::Program;

const STARTER: &str = "pub fn mean() { todo!() }\npub fn sum() { todo!() }\n";
const WORK: &str = "pub fn mean() { mine() }\npub fn sum() { todo!() }\n";
const SOLVED: &str = "pub fn mean() { done() }\npub fn sum() { done() }\n";
const BEGUN: &str = "pub fn mean() { mine() }\n";
const UNRELATED: &str = "pub fn greet() {}\n";
const PROGRAM: &str = "fn main() { hello() }\n";
const POINTER: &str = "version https://git-lfs.github.com/spec/v1\noid sha256:0123\nsize 42\n";

type Files = Vec<(String, String)>;

#[derive(Debug, Clone, Copy)]
enum Source {
    Commit,
    Clone,
    Upload,
}

const REPOSITORIES: [Source; 2] = [Source::Commit, Source::Clone];
const ALL: [Source; 3] = [Source::Commit, Source::Clone, Source::Upload];

/// Returns the files of the Cargo `package` in `folder`. It is a program if `code` has a `main`.
fn package(folder: &str, package: &str, code: &str) -> Files {
    let is_program = code.contains("fn main");
    let root = if is_program { "main.rs" } else { "lib.rs" };
    let manifest = format!("package.name = '{package}'\n");
    vec![
        (format!("{folder}/Cargo.toml"), manifest),
        (format!("{folder}/src/{root}"), code.to_owned()),
    ]
}

fn file(path: &str, text: &str) -> Files {
    vec![(path.to_owned(), text.to_owned())]
}

/// Returns the exercise `lab2`, whose starter has these `files` and the programs among them.
fn lab(files: &[Files]) -> Exercise {
    let mut exercise = fixtures::exercise();
    exercise.id = "lab2".parse().unwrap();

    let mut starter = BTreeMap::new();
    for (path, text) in files.concat() {
        let path = path.trim_start_matches("./").to_owned();
        if text.contains("fn main") {
            let name = format!("program{}", exercise.programs.len());
            let path = path.clone();
            exercise.programs.push(Program { name, path });
        }
        starter.insert(path, text.into_bytes());
    }

    if !starter.contains_key("src/lib.rs") {
        exercise.entry = "src/main.rs".to_owned();
    }
    exercise.starter.files = Arc::new(starter);
    exercise
}

fn library() -> Exercise {
    lab(&[package(".", "lab2", STARTER)])
}

fn program() -> Exercise {
    lab(&[package(".", "lab2", "fn main() {}")])
}

/// Reads `files` for `exercise`, in a course that also has `lab1`.
fn read_from(source: Source, exercise: &Exercise, files: &[Files]) -> Versions {
    let root = tempfile::tempdir().unwrap();
    let folder = root.path().join("ada");
    for (path, text) in files.concat() {
        let path = folder.join(path.trim_start_matches("./"));
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    }

    let origin = match source {
        Source::Commit => Origin::Commit,
        Source::Clone | Source::Upload => Origin::Upload,
    };
    if matches!(source, Source::Clone) {
        fs::create_dir(folder.join(".git")).unwrap();
    }

    let course = [(exercise.id.clone(), exercise.clone())].into();
    let known = ["lab1".parse().unwrap(), exercise.id.clone()];
    let limits = LoadLimits::default();
    read_versions(&folder, origin, &course, &known, &limits, &BTreeMap::new()).unwrap()
}

/// Asserts that `files` are one submission from each of the `sources`. `expected` is the graded folder
/// or `-`, followed by `?` if other code may be the work.
#[track_caller]
fn assert_reads(sources: &[Source], exercise: &Exercise, files: &[Files], expected: &str) {
    for &source in sources {
        let read = read_from(source, exercise, files);
        let [Version { submission, .. }] = &read.versions[..] else {
            panic!("{source:?} of {files:?} has several versions");
        };

        let folder = match submission.folders.get(&exercise.id) {
            Some(folder) if folder.is_empty() => ".",
            Some(folder) => folder,
            None => "-",
        };
        let has_doubt =
            submission.notes.iter().any(is_about_ungraded_work) || !read.rivals.is_empty();
        let actual = format!("{folder}{}", if has_doubt { "?" } else { "" });
        assert_eq!(actual, expected, "{source:?} of {files:?}");
    }
}

#[test]
fn the_crate_of_another_exercise_is_never_graded() {
    let last_week = |code| [package(".", "lab1", code)];
    assert_reads(&ALL, &library(), &last_week(UNRELATED), "-");
    assert_reads(&ALL, &library(), &last_week(WORK), "-?");
    assert_reads(&ALL, &program(), &last_week(PROGRAM), "-?");

    let in_folder = |folder, code| [package(folder, "lab1", code)];
    assert_reads(&ALL, &library(), &in_folder("lab1", WORK), "-");
    assert_reads(&ALL, &library(), &in_folder("mine", WORK), "-?");
    assert_reads(&REPOSITORIES, &program(), &in_folder("week1", PROGRAM), "-");

    assert_reads(&REPOSITORIES, &library(), &[file("lab1.rs", WORK)], "-?");
    let classroom = [package(".", "lab1-ada", WORK)];
    assert_reads(&REPOSITORIES, &library(), &classroom, "-?");
}

#[test]
fn a_starter_may_keep_the_package_name_of_an_earlier_exercise() {
    let exercise = lab(&[package(".", "lab1", STARTER)]);
    assert_reads(&ALL, &exercise, &[package(".", "lab1", WORK)], ".");
}

#[test]
fn an_example_does_not_stand_in_for_a_missing_library() {
    let main = file("src/main.rs", "fn main() {}");
    let demo = file("src/demo.rs", "fn main() {}");
    let starter = package(".", "lab2", STARTER);
    let exercises = [
        library(),
        lab(&[starter.clone(), main.clone()]),
        lab(&[starter, main, demo]),
    ];

    let first = package("lecture_git", "lecture_git", PROGRAM);
    let second = package("week3/loops", "loops", PROGRAM);
    for exercise in &exercises {
        for files in [
            vec![first.clone()],
            vec![first.clone(), second.clone()],
            vec![package(".", "hello", PROGRAM)],
        ] {
            assert_reads(&REPOSITORIES, exercise, &files, "-");
            assert_reads(&[Source::Upload], exercise, &files, "-?");
        }

        let loose = [file("slides/main.rs", PROGRAM)];
        assert_reads(&REPOSITORIES, exercise, &loose, "-");
        let namesake = [package("lab2_intro", "intro", PROGRAM)];
        assert_reads(&REPOSITORIES, exercise, &namesake, "-");
    }
}

#[test]
fn code_of_a_repository_that_may_be_the_work_is_a_doubt() {
    for files in [
        package("mine", "mine", BEGUN),
        package("mine", "mine", "pub use inner::*;"),
        package("mine", "mine", POINTER),
        package("lab2_demo", "demo", WORK),
        file("mine/lib.rs.txt", WORK),
    ] {
        assert_reads(&REPOSITORIES, &library(), &[files], "-?");
    }

    for folder in ["mine", "lecture_lab2"] {
        let files = [package(folder, folder, PROGRAM)];
        assert_reads(&REPOSITORIES, &program(), &files, "-?");
    }

    // The crate of each week has the same package.
    let mut exercise = library();
    exercise.id = "second".parse().unwrap();
    exercise.folder = Some("week2/task".to_owned());
    let last_week = [package("week1/task", "lab2", WORK)];
    assert_reads(&REPOSITORIES, &exercise, &last_week, "-?");
}

#[test]
fn work_under_an_unusual_name_is_graded() {
    let lecture = package("lecture", "lecture", PROGRAM);
    let mine = package("mine", "mine", WORK);
    assert_reads(&ALL, &library(), &[mine.clone(), lecture.clone()], "mine");
    assert_reads(&ALL, &library(), &[package(".", "mine", BEGUN)], ".");
    assert_reads(&ALL, &library(), &[file("answer.rs", BEGUN)], ".");
    assert_reads(&ALL, &program(), &[package(".", "mine", PROGRAM)], ".");

    let upload = [Source::Upload];
    assert_reads(&upload, &program(), &[lecture], "lecture");
    assert_reads(&upload, &library(), &[file("lab1.rs", WORK)], ".");
    assert_reads(&upload, &library(), &[file("answer.rs", UNRELATED)], ".");
}

#[test]
fn a_published_solution_is_no_attempt() {
    for folder in [
        "solutions/lab2",
        "correction",
        "lab2-solution",
        "Corrigé/week2/lab2",
        "reference/lab2",
    ] {
        let solution = package(folder, "lab2", SOLVED);
        for (own, expected) in [
            (package("lab2", "lab2", WORK), "lab2"),
            (package("work/labs/lab2", "lab2", WORK), "work/labs/lab2"),
            (package(".", "lab2", WORK), "."),
            (package(".", "mine", WORK), "."),
            (file("lab2/lib.rs", WORK), "lab2"),
            // The student may have written the solution.
            (package("lab2", "lab2", STARTER), "lab2?"),
        ] {
            let files = [own, solution.clone()];
            assert_reads(&ALL, &library(), &files, expected);
        }

        let alone = [solution];
        assert_reads(&REPOSITORIES, &library(), &alone, "-?");
        assert_reads(&[Source::Upload], &library(), &alone, folder);
    }

    // The folders of an upload may be successive versions.
    let apart = [
        package("first/lab2", "lab2", WORK),
        package("second/solution/lab2", "lab2", SOLVED),
    ];
    assert_reads(&REPOSITORIES, &library(), &apart, "first/lab2");
    let upload = read_from(Source::Upload, &library(), &apart);
    assert_eq!(upload.versions.len(), 2);
}

#[test]
fn the_names_of_the_course_and_of_modules_suggest_no_solution() {
    let mut exercise = library();
    exercise.folder = Some("solutions/lab2".to_owned());
    let files = [package("solutions/lab2", "lab2", WORK)];
    assert_reads(&ALL, &exercise, &files, "solutions/lab2");

    let module = file("src/solution/mod.rs", BEGUN);
    let files = [package(".", "mine", STARTER), module];
    assert_reads(&ALL, &library(), &files, ".");
}

#[test]
fn a_commit_is_one_submission_whatever_its_copies() {
    let own = package("lab2", "lab2", WORK);
    for (folder, code, expected) in [
        ("lab2-old", SOLVED, "lab2"),
        ("upstream/lab2", STARTER, "lab2"),
        ("lab2-final", WORK, "lab2"),
        ("lab2-final", SOLVED, "lab2?"),
    ] {
        let files = [own.clone(), package(folder, "lab2", code)];
        assert_reads(&[Source::Commit], &library(), &files, expected);
    }

    let tie = [
        package("a/lab2", "lab2", WORK),
        package("b/lab2", "lab2", SOLVED),
    ];
    let read = read_from(Source::Commit, &library(), &tie);
    let outcomes = Vec::from_iter(read.versions[0].submission.exercises.values());
    assert!(matches!(outcomes[..], [LoadOutcome::Malformed(_)]));
    assert_eq!((read.versions.len(), read.rivals.len()), (1, 1));
}

#[test]
fn an_earlier_lab_is_the_students_own_and_not_the_published_one() {
    let mut earlier = lab(&[package(".", "lab1", "")]);
    earlier.id = "lab1".parse().unwrap();
    let mut exercise = library();
    exercise.earlier.push(earlier);

    let files = [
        file("lab2/src/lib.rs", WORK),
        package("lab1", "lab1", BEGUN),
        package("solutions/lab1", "lab1", SOLVED),
    ];
    for source in ALL {
        let read = read_from(source, &exercise, &files);
        let outcome = &read.versions[0].submission.exercises[&exercise.id];
        let LoadOutcome::Received(sources) = outcome else {
            panic!("{outcome:?}");
        };
        assert_eq!(sources.path_crates["lab1"].files["src/lib.rs"], BEGUN);
    }
}

#[test]
fn a_pointer_of_git_lfs_is_work_that_was_not_read() {
    let mut exercise = library();
    exercise.tests.own_files.push("answers.txt".to_owned());

    let with_code = |code| package("lab2", "lab2", code);
    let manifest = "package.name = 'lab2'\ndependencies.common.path = '../common'";
    for (files, expected) in [
        (vec![with_code(POINTER)], Some("src/lib.rs")),
        (vec![file("lab2/lib.rs", POINTER)], Some("src/lib.rs")),
        (
            vec![with_code("mod sums;"), file("lab2/src/sums.rs", POINTER)],
            Some("src/sums.rs"),
        ),
        (
            vec![with_code(WORK), file("lab2/Cargo.toml", POINTER)],
            Some("Cargo.toml"),
        ),
        (
            vec![with_code(WORK), file("lab2/answers.txt", POINTER)],
            Some("answers.txt"),
        ),
        (
            vec![
                with_code(WORK),
                file("lab2/Cargo.toml", manifest),
                package("common", "common", POINTER),
            ],
            Some("common/src/lib.rs"),
        ),
        (
            vec![with_code("// \"plot.png\""), file("lab2/plot.png", POINTER)],
            None,
        ),
    ] {
        let read = read_from(Source::Commit, &exercise, &files);
        let outcome = &read.versions[0].submission.exercises[&exercise.id];

        let path = outcome.find_work_in_lfs(&exercise).map(|(path, _)| path);
        assert_eq!(path, expected, "{outcome:?}");
    }
}
