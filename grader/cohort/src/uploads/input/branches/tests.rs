//! Compares the branches of real repositories.

use std::process::Command;

use std::cell::Cell;

use tempfile::TempDir;

use super::*;
use crate::model_test::slips::runs::{STARTER, course};
use crate::{Found, Input};
use moulinette_course::catalog::Catalog;

/// An upload with a repository, whose branch `main` has the starters of `alpha` and `gamma`.
struct Upload {
    folder: TempDir,
    commits: Cell<u32>,
}

impl Upload {
    fn new() -> Self {
        Self::with_options("--quiet")
    }

    fn with_options(options: &str) -> Self {
        let upload = Self {
            folder: tempfile::tempdir().unwrap(),
            commits: Cell::new(0),
        };
        upload.git(&format!("init -b main {options}"));
        upload.commit("alpha/src/lib.rs", STARTER);
        upload.commit("gamma/src/lib.rs", "starter");
        upload
    }

    fn git(&self, arguments: &str) {
        let date = format!("2024-01-01T12:{:02}:00Z", self.commits.get());
        let output = Command::new("git")
            .args([
                "-c",
                "user.name=Example",
                "-c",
                "user.email=ada@example.org",
            ])
            .args(arguments.split(' '))
            .env("GIT_CONFIG_GLOBAL", "/dev/null")
            .env("GIT_COMMITTER_DATE", date)
            .current_dir(self.folder.path())
            .output()
            .unwrap();
        assert!(output.status.success(), "{output:?}");
    }

    fn commit(&self, file: &str, text: &str) {
        let path = self.folder.path().join(file);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
        self.commits.set(self.commits.get() + 1);
        self.git("add -A");
        self.git("commit --allow-empty -m Example");
    }

    fn commit_on_branch(&self, file: &str) {
        self.git("checkout -b week-1");
        self.commit(file, "work");
        self.git("checkout main");
    }

    /// Returns the names of the branches with other work, if the upload is the folder `inner`.
    fn list_others(&self, inner: &str) -> Vec<String> {
        let catalog = Catalog::read(&course(""), &[]).unwrap();
        let folder = self.folder.path().join(inner);
        let input = Input::of_one_upload(&folder, Found::default(), BTreeMap::new());

        let known = &catalog.rules.exercises;
        let loaded = input
            .load(&input.uploads[0], &catalog.exercises(), known)
            .unwrap();
        assert_eq!(loaded.last().unwrap().0.notes, []);
        loaded
            .into_iter()
            .filter_map(|(found, _)| found.branch)
            .collect()
    }
}

#[test]
fn only_other_code_of_a_graded_exercise_counts() {
    for (file, expected) in [
        ("alpha/src/lib.rs", &["week-1"][..]),
        ("beta/src/lib.rs", &["week-1"]),
        ("gamma/src/lib.rs", &[]),
        ("alpha/README.md", &[]),
    ] {
        let upload = Upload::new();
        upload.commit_on_branch(file);
        upload.commit("README.md", "Example");

        assert_eq!(upload.list_others(""), expected, "{file}");
    }
}

#[test]
fn a_branch_that_is_merged_squashed_or_passed_over_does_not_count() {
    let steps: [fn(&Upload); 3] = [
        |upload| upload.git("merge week-1"),
        |upload| upload.commit("alpha/src/lib.rs", "work"),
        |upload| upload.git("checkout --detach main"),
    ];
    for (index, step) in steps.into_iter().enumerate() {
        let upload = Upload::new();
        upload.commit_on_branch("alpha/src/lib.rs");
        step(&upload);

        assert_eq!(upload.list_others(""), [""; 0], "step {index}");
    }
}

#[test]
fn neither_a_later_commit_nor_many_branches_hide_work() {
    let upload = Upload::new();
    upload.commit_on_branch("alpha/src/lib.rs");
    upload.git("tag --annotate --message=Example v1 week-1");
    for number in 0..25 {
        upload.commit("alpha/src/lib.rs", "later work");
        upload.git(&format!("branch old-{number}"));
    }

    assert_eq!(upload.list_others(""), ["v1, week-1"]);
}

#[test]
fn a_repository_with_sha_256_is_compared() {
    let upload = Upload::with_options("--object-format=sha256");
    upload.commit_on_branch("alpha/src/lib.rs");

    assert_eq!(upload.list_others(""), ["week-1"]);
}

#[test]
fn a_reftable_is_compared() {
    // Git knows this format from version 2.45 on.
    let help = Command::new("git").args(["init", "-h"]).output().unwrap();
    if !String::from_utf8_lossy(&help.stdout).contains("ref-format") {
        return;
    }

    let upload = Upload::with_options("--ref-format=reftable");
    upload.commit_on_branch("alpha/src/lib.rs");
    assert_eq!(upload.list_others(""), ["week-1"]);

    upload.git("checkout --detach main");
    assert_eq!(upload.list_others(""), [""; 0]);
}

#[test]
fn a_clone_has_the_branches_of_its_origin() {
    let upload = Upload::new();
    upload.commit_on_branch("alpha/src/lib.rs");
    upload.git("clone . clone");
    upload.git("clone --no-checkout . empty");
    upload.git("clone --bare . wrapped/bare.git");
    upload.git("symbolic-ref HEAD refs/heads/master");
    upload.git("clone . unborn");

    for inner in ["clone", "empty", "wrapped", "unborn"] {
        let names = upload.list_others(inner);
        assert!(
            matches!(&names[..], [name] if name.ends_with("week-1")),
            "{inner}: {names:?}"
        );
    }
}

#[test]
fn the_settings_of_the_repository_are_not_read() {
    let upload = Upload::new();
    upload.commit_on_branch("alpha/src/lib.rs");
    fs::write(upload.folder.path().join(".git/config"), "[no setting").unwrap();

    assert_eq!(upload.list_others(""), ["week-1"]);
}

#[test]
fn a_repository_in_an_archive_is_compared() {
    let upload = Upload::new();
    upload.commit_on_branch("alpha/src/lib.rs");
    upload.git("clone . clone");
    fs::create_dir(upload.folder.path().join("packed")).unwrap();
    let status = Command::new("tar")
        .args(["-czf", "packed/work.tar.gz", "clone"])
        .current_dir(upload.folder.path())
        .status();
    assert!(status.unwrap().success());

    assert_eq!(upload.list_others("packed"), ["origin/week-1"]);
}

#[test]
fn a_committed_repository_is_found_in_a_clone() {
    let upload = Upload::new();
    upload.git("clone . beta");
    upload.commit("README.md", "Example");
    upload.git("clone . clone");

    let find = |inner| find_empty_submodule(&upload.folder.path().join(inner)).unwrap();
    assert_eq!(find(""), None);
    assert_eq!(find("clone").as_deref(), Some("beta"));
}
