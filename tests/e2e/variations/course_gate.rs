//! `.ci/gate` builds the program exactly when the cache lacks the program of the current inputs.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::PathBuf;
use std::process::Command;

use tempfile::TempDir;

use crate::support::{Outcome, assert_contains, finish, repository, scratch};

/// One file of each kind that the program is built from.
const INPUTS: [&str; 10] = [
    ".cargo/config.toml",
    "Cargo.lock",
    "Cargo.toml",
    "POLICY.md",
    "docs/policy.fr.md",
    "docs/students.fr.md",
    "docs/students.md",
    "grader/cli/src/lib.rs",
    "grader/model/src/locale/fr.ftl",
    "rust-toolchain.toml",
];

/// Stands in for cargo. It counts the builds, and names the files of `$READS` as its inputs.
const CARGO: &str = r#"#!/bin/sh
echo >>builds
mkdir -p target/course-ci/debug
cp /bin/true target/course-ci/debug/moulinette
echo "moulinette: $PWD/grader/cli/../../POLICY.md $READS" >target/course-ci/debug/moulinette.d
"#;

const RUSTC: &str = "#!/bin/sh\necho rustc 1.95.0 $COMMIT\n";

/// Stands in for `.ci/verify-course`.
const VERIFY: &str = "printf '%s would be verified\\n' ${STALE-}; exit ${STATUS-0}\n";

/// A checkout with the real script, and with stand-ins for all that the script starts.
struct Checkout(TempDir);

impl Checkout {
    fn new() -> Self {
        let checkout = Self(scratch());
        let script = fs::read_to_string(repository().join(".ci/gate")).expect("the script exists");
        checkout.append(".ci/gate", &script);
        checkout.append(".ci/verify-course", VERIFY);
        checkout.append("builds", "");

        for (path, text) in [("bin/cargo", CARGO), ("bin/rustc", RUSTC)] {
            checkout.append(path, text);
            let executable = fs::Permissions::from_mode(0o755);
            fs::set_permissions(checkout.path(path), executable).expect("the file is ours");
        }
        for input in INPUTS {
            checkout.append(input, "first\n");
        }
        checkout
    }

    fn path(&self, path: &str) -> PathBuf {
        self.0.path().join(path)
    }

    /// Appends `text` to a file with a shell, since a file that this process has open for writing
    /// cannot be executed while another test forks.
    fn append(&self, path: &str, text: &str) {
        let mut shell = Command::new("sh");
        let script = r#"mkdir -p "$(dirname "$0")" && printf %s "$1" >>"$0""#;
        shell.args(["-c", script]).arg(self.path(path)).arg(text);
        finish(shell).expect(0);
    }

    fn run(&self, argument: &str, variables: &[(&str, &str)]) -> Outcome {
        let mut bash = Command::new("bash");
        bash.arg(self.path(".ci/gate")).arg(argument).env_clear();
        bash.env(
            "PATH",
            format!("{}:/usr/bin:/bin", self.path("bin").display()),
        );
        bash.envs(variables.iter().copied());
        finish(bash)
    }

    fn key(&self, variables: &[(&str, &str)]) -> String {
        self.run("key", variables).expect(0).stdout
    }

    /// Asks for the program, and returns whether the script has built the program.
    fn builds(&self) -> bool {
        let count = || fs::read(self.path("builds")).expect("it exists").len();
        let before = count();
        self.run("program", &[]).expect(0);
        count() > before
    }
}

#[test]
fn each_input_changes_the_key_and_is_built() {
    let checkout = Checkout::new();
    assert!(checkout.builds());

    for path in INPUTS.into_iter().chain([".ci/gate", "grader/new.rs"]) {
        let key = checkout.key(&[]);
        checkout.append(path, "# An edit.\n");

        assert_ne!(checkout.key(&[]), key, "{path}");
        assert!(checkout.builds(), "{path}");
    }

    let key = checkout.key(&[]);
    for name in [
        "COMMIT",
        "RUSTC_WRAPPER",
        "RUSTFLAGS",
        "CARGO_BUILD_TARGET",
        "CARGO_PROFILE_DEV_OPT_LEVEL",
    ] {
        assert_ne!(checkout.key(&[(name, "1")]), key, "{name}");
    }

    fs::rename(
        checkout.path("grader/new.rs"),
        checkout.path("grader/newer.rs"),
    )
    .unwrap();
    assert_ne!(checkout.key(&[]), key);
}

#[test]
fn an_edit_of_the_course_builds_nothing() {
    let checkout = Checkout::new();
    assert!(checkout.builds());

    for path in [
        "docs/grading.md",
        "exercises/ex00/judge.rs",
        "reference/ex00/src/lib.rs",
        "rubrics/ex00.toml",
        "templates/ex00/src/lib.rs",
        "tests/submissions/ex00/perfect/expected.toml",
    ] {
        checkout.append(path, "# An edit.\n");
        assert!(!checkout.builds(), "{path}");
    }
}

#[test]
fn a_damaged_cache_is_built_again() {
    let checkout = Checkout::new();
    assert!(checkout.builds());

    for path in ["target/program/moulinette", "target/program/stamp"] {
        checkout.append(path, "damage");
        assert!(checkout.builds(), "{path}");

        fs::remove_file(checkout.path(path)).unwrap();
        assert!(checkout.builds(), "{path}");
        assert!(!checkout.builds(), "{path}");
    }
}

#[test]
fn a_program_with_an_unknown_input_is_not_cached() {
    let checkout = Checkout::new();

    let refusal = checkout.run("program", &[("READS", r"docs/a\ page.md")]);

    assert_contains(&refusal.expect(70).stderr, "built from docs/a page.md;");
    assert!(!checkout.path("target/program").exists());
}

#[test]
fn shards_start_only_for_an_exercise_that_needs_verification() {
    let checkout = Checkout::new();
    for number in 0..10 {
        checkout.append(&format!("exercises/ex0{number}/exercise.toml"), "");
    }
    let plan = |stale| checkout.run("plan", &[("STALE", stale)]).expect(0).stdout;

    assert_eq!(plan(""), "[]\n");
    assert_eq!(plan("ex03 ex06 ex09"), "[1,4]\n");
    assert_eq!(
        checkout.run("plan", &[("STATUS", "3")]).expect(3).stdout,
        ""
    );
}
