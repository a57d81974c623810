//! Small courses in the styles of ordinary cargo projects.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::sync::{Mutex, MutexGuard, PoisonError};

use serde_json::Value;
use tempfile::TempDir;

use crate::support::{Outcome, command, grade, run, scratch};

pub mod adoption;
mod advice;
mod cargo_config;
mod checks;
mod classes;
mod corrections;
mod course_text;
mod crates;
mod doctests;
mod extra_crates;
mod gate;
mod general_crates;
pub mod handouts;
mod integration;
mod interface;
mod interim;
mod layouts;
mod lazy;
mod leaks;
pub mod mutants;
mod output;
mod path_crates;
mod programs;
mod projects;
mod randomness;
mod reasons;
mod restructuring;
mod sample_marks;
mod secrets;
mod settings;
mod skipped;
mod toolchains;
mod units;
mod walk;
mod weeks;
mod work_files;

/// Files by relative path.
pub type Files<'a> = &'a [(&'a str, &'a str)];

/// The manifest of the crate `lists`.
pub const MANIFEST: &str = "[package]\nname = 'lists'\nversion = '0.1.0'\nedition = '2024'\n";
/// A rubric of `lists` with one criterion for all checks.
pub const RUBRIC: &str = "exercise = 'lists'\n[[criterion]]\nid = 'tests'\ntitle = 'Tests'\npoints = 100\nchecks = ['*']\n";

/// Keeps apart the tests that start very many threads, and those that run very many controls. Without
/// namespaces, all gradings of a user share a limit on threads, and a starved control gives no mark.
pub fn reserve_threads() -> MutexGuard<'static, ()> {
    static THREADS: Mutex<()> = Mutex::new(());
    THREADS.lock().unwrap_or_else(PoisonError::into_inner)
}

/// A folder with a course of one exercise, `lists`, in `course/`.
pub struct Example(TempDir);

/// Writes a course of one exercise into a new folder. `settings` are further lines of the
/// exercise.toml, and `reference` are the files of `reference/lists`, with a default manifest.
/// The starter has an empty root file.
pub fn course(settings: &str, reference: Files<'_>) -> Example {
    let example = Example(scratch());
    let has_library = reference.iter().any(|(path, _)| *path == "src/lib.rs");
    let entry = if has_library {
        "src/lib.rs"
    } else {
        "src/main.rs"
    };
    let exercise = format!(
        "id = 'lists'\ntitle = 'Lists'\nsummary = 'An example'\nentry = '{entry}'\n{settings}"
    );
    let files = [
        (
            "rubrics/course.toml",
            "pass_mark = 50\nlanguages = ['en']\nletter = [{ letter = 'A', from = 0 }]\n[penalties]\nwarning = { each = 0, cap = 0 }\nmissing_docs = { each = 0, cap = 0 }\n",
        ),
        ("rubrics/lists.toml", RUBRIC),
        ("exercises/lists/exercise.toml", &exercise),
        ("exercises/lists/statement.md", "# Lists\n\n{{points}}\n"),
        ("reference/lists/Cargo.toml", MANIFEST),
        ("templates/lists/Cargo.toml", MANIFEST),
        (&format!("templates/lists/{entry}"), ""),
    ];
    example.write("course", &files);
    example.write("course/reference/lists", reference);
    example
}

impl Example {
    /// Returns the folder.
    pub fn path(&self) -> &Path {
        self.0.path()
    }

    /// Writes `files` below `folder`.
    pub fn write(&self, folder: &str, files: Files<'_>) {
        for (path, text) in files {
            let path = self.path().join(folder).join(path);
            fs::create_dir_all(path.parent().expect("it is in a folder"))
                .expect("the folder is writable");
            fs::write(path, text).expect("the file is writable");
        }
    }

    /// Writes the default rubric with the `limits` of budgets, written as `NAME=LIMIT` with spaces
    /// between. Returns the rubric.
    pub fn set_limits(&self, limits: &str) -> String {
        let mut rubric = format!("{RUBRIC}[budget_limits]\n");
        for (name, limit) in limits
            .split_whitespace()
            .filter_map(|it| it.split_once('='))
        {
            rubric += &format!("'budget/{name}' = {limit}\n");
        }
        self.write("course/rubrics", &[("lists.toml", &rubric)]);
        rubric
    }

    /// Returns the text of a file in the folder.
    pub fn text(&self, path: &str) -> String {
        fs::read_to_string(self.path().join(path)).expect("the file was written")
    }

    /// Runs the program in the folder, on the course. `arguments` are separated by spaces.
    pub fn run(&self, arguments: &str) -> Outcome {
        run(self.path(), &format!("{arguments} --course course"))
    }

    /// Writes a submission of `files`, with a default manifest, to `student/lists` and grades it.
    pub fn submit(&self, files: Files<'_>) -> Graded {
        // There is none the first time.
        let _ = fs::remove_dir_all(self.path().join("student"));
        self.write("student/lists", &[("Cargo.toml", MANIFEST)]);
        self.write("student/lists", files);
        self.card("student")
    }

    /// Grades a submission in the folder. `arguments` are its path and any options.
    pub fn card(&self, arguments: &str) -> Graded {
        let mut program = command();
        program.current_dir(self.path());

        let (submission, options) = arguments.split_once(' ').unwrap_or((arguments, ""));
        let grading = grade(Path::new(submission), options).option("--course", "course");
        Graded(grading.with_program(program).card())
    }
}

/// The scorecard of a submission to an [`Example`].
pub struct Graded(pub Value);

impl Graded {
    /// Returns the verdict and the detail of each check, by its ID without `spec/`.
    pub fn checks(&self) -> BTreeMap<&str, (&str, &str)> {
        let checks = self.0["exercises"][0]["checks"]
            .as_array()
            .into_iter()
            .flatten();
        checks
            .map(|check| {
                let id = check["id"].as_str().unwrap_or_default();
                let verdict = check["verdict"].as_str().unwrap_or_default();
                let detail = check["detail"].as_str().unwrap_or_default();
                (id.trim_start_matches("spec/"), (verdict, detail))
            })
            .collect()
    }

    /// Asserts that there are exactly these checks, written as `NAME=VERDICT` with spaces between.
    #[track_caller]
    pub fn assert_verdicts(&self, expected: &str) {
        let actual: BTreeMap<_, _> = self
            .checks()
            .into_iter()
            .map(|(id, (verdict, _))| (id, verdict))
            .collect();
        let expected: BTreeMap<_, _> = expected
            .split_whitespace()
            .filter_map(|it| it.split_once('='))
            .collect();
        assert_eq!(actual, expected, "{:#}", self.0["exercises"][0]);
    }

    /// Returns the check with this ID.
    pub fn check(&self, id: &str) -> &Value {
        let checks = self.0["exercises"][0]["checks"].as_array();
        let mut checks = checks.into_iter().flatten();
        checks
            .find(|check| check["id"] == id)
            .expect("it is listed")
    }

    /// Returns the detail of a check.
    pub fn detail(&self, name: &str) -> &str {
        self.checks()[name].1
    }
}
