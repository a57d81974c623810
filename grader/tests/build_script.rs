//! The build script digests only code that can change a result.

use std::fs;
use std::path::Path;
use std::process::Command;

use tempfile::TempDir;

const CODE: &str = "fn run() {}\n\n#[cfg(test)]\nmod tests {\n    fn a() {}\n}\n";
const LOCKFILE: &str = r#"[[package]]
name = "moulinette-engine"
dependencies = [
 "moulinette-compile",
 "moulinette-score",
 "parser 1.0.0",
]

[[package]]
name = "moulinette-compile"
dependencies = [
 "moulinette-host",
]

[[package]]
name = "moulinette-host"

[[package]]
name = "moulinette-score"

[[package]]
name = "moulinette-report"
dependencies = [
 "charts",
]

[[package]]
name = "parser"
source = "registry"
dependencies = [
 "lexer",
]

[[package]]
name = "lexer"
version = "lexer-1"
source = "registry"

[[package]]
name = "charts"
version = "charts-1"
source = "registry"
"#;

/// A small repository, and the compiled build script.
struct Repository(TempDir);

impl Repository {
    fn new() -> Self {
        let repository = Self(tempfile::tempdir().expect("a temporary directory can be made"));
        for path in [
            "Cargo.toml",
            "POLICY.md",
            "docs/policy.fr.md",
            "docs/students.md",
            "docs/students.fr.md",
        ] {
            repository.write(path, "");
        }
        repository.write("Cargo.lock", LOCKFILE);
        for name in "compile engine host judge report runner score".split(' ') {
            repository.write(&format!("grader/{name}/Cargo.toml"), "");
            repository.write(&format!("grader/{name}/src/lib.rs"), CODE);
        }

        let status = Command::new("rustc")
            .args(["--edition=2024", "-o"])
            .arg(repository.0.path().join("script"))
            .arg(Path::new(env!("CARGO_MANIFEST_DIR")).join("build.rs"))
            .status();
        assert!(status.expect("rustc runs").success());
        repository
    }

    fn write(&self, path: &str, text: &str) {
        let file = self.0.path().join(path);
        fs::create_dir_all(file.parent().expect("it is in a folder")).expect("it can be made");
        fs::write(file, text).expect("it can be written");
    }

    /// Runs the script, and returns its last instruction to cargo.
    fn build(&self) -> String {
        let root = self.0.path();
        let output = Command::new(root.join("script"))
            .env("CARGO_MANIFEST_DIR", root.join("grader"))
            .env("OUT_DIR", root)
            .env("OPT_LEVEL", "0")
            .env("CARGO_CFG_TARGET_ENV", "gnu")
            .output()
            .expect("the script runs");

        let stdout = String::from_utf8_lossy(&output.stdout);
        stdout.lines().last().unwrap_or_default().to_owned()
    }

    /// Writes a file, and returns whether that changes the digest.
    fn changes_digest(&self, path: &str, text: &str) -> bool {
        let before = self.build();
        self.write(path, text);
        let after = self.build();

        assert!(after.contains("MOULINETTE_ENGINE_DIGEST="), "{after}");
        before != after
    }
}

#[test]
fn code_and_dependencies_of_the_engine_change_the_digest() {
    let repository = Repository::new();

    for (path, text) in [
        ("grader/engine/src/lib.rs", CODE.replace("run", "walk")),
        (
            "grader/host/src/lib.rs",
            format!("{CODE}\nfn late() {{}}\n"),
        ),
        ("grader/compile/src/harness.rs.in", CODE.to_owned()),
        ("grader/engine/src/new_module.rs", CODE.to_owned()),
        ("Cargo.lock", LOCKFILE.replace("lexer-1", "lexer-2")),
    ] {
        assert!(repository.changes_digest(path, &text), "{path}");
    }
}

#[test]
fn tests_and_other_code_keep_the_digest() {
    let repository = Repository::new();

    for (path, text) in [
        ("grader/engine/src/lib.rs", CODE.replace("fn a", "fn b")),
        ("grader/engine/src/run/tests.rs", CODE.to_owned()),
        ("grader/score/src/card.rs", CODE.to_owned()),
        ("grader/report/src/lib.rs", CODE.to_owned()),
        ("rubrics/course.toml", "pass_mark = 60".to_owned()),
        ("Cargo.lock", LOCKFILE.replace("charts-1", "charts-2")),
    ] {
        assert!(!repository.changes_digest(path, &text), "{path}");
    }
}

#[test]
fn a_crate_counts_as_soon_as_the_engine_depends_on_it() {
    let repository = Repository::new();
    let lockfile = LOCKFILE.replace(" \"lexer\",", " \"moulinette-report\",");
    repository.write("Cargo.lock", &lockfile);

    assert!(repository.changes_digest("grader/report/src/page.rs", CODE));
}
