//! `moulinette init` as a course repository. `.ci/platforms` runs the generated workflows.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use std::process::Command;

use crate::support::{Outcome, command, finish, names, repository, scratch};

fn init(root: &Path, arguments: &[&str]) -> Outcome {
    let mut command = command();
    command.arg("init").arg(root).args(arguments);
    finish(command)
}

fn read(root: &Path, file: &str) -> String {
    fs::read_to_string(root.join(file)).expect("the file exists")
}

/// Asserts that cargo accepts the lockfile as it is, and that it has only the course's versions.
fn assert_locked(root: &Path) {
    let mut cargo = Command::new(env!("CARGO"));
    cargo
        .args(["tree", "--workspace", "--locked", "--manifest-path"])
        .arg(root.join("Cargo.toml"));
    finish(cargo).expect(0);
    let checksums = |root| -> BTreeSet<String> {
        read(root, "Cargo.lock")
            .lines()
            .filter(|line| line.starts_with("checksum"))
            .map(String::from)
            .collect()
    };
    assert_eq!(&checksums(root) - &checksums(repository()), BTreeSet::new());
}

#[test]
#[ignore = "slow"]
fn later_assignments_extend_the_lockfile_and_keep_all_work() {
    let work = scratch();
    let root = work.path();
    init(
        root,
        &[
            "--assignment",
            "sample",
            "--ci",
            "gitlab",
            "--handout-url",
            "https://example.org/h.tgz",
        ],
    )
    .expect(0);
    assert_locked(root);
    let edited = [
        "Cargo.toml",
        "ex00/Cargo.toml",
        "ex00/src/lib.rs",
        ".gitlab-ci.yml",
        ".moulinette/settings.sh",
    ]
    .map(|file| {
        let text = read(root, file) + "# edited\n";
        fs::write(root.join(file), &text).unwrap();
        (file, text.replace("'sample'", "'foundations'"))
    });
    for arguments in [&["--assignment", "foundations", "--ci", "gitlab"][..], &[]] {
        assert_eq!(init(root, arguments).expect(0).stderr, "");
        assert_locked(root);
        assert!(read(root, "Cargo.lock").contains("name = \"ex26\""));
        for (file, text) in &edited {
            assert_eq!(read(root, file), *text);
        }
    }
}

#[test]
fn a_renamed_exercise_gets_no_second_starter() {
    let work = scratch();
    init(work.path(), &["ex00"]).expect(0);
    fs::rename(work.path().join("ex00"), work.path().join("clocks")).unwrap();
    assert!(
        init(work.path(), &["ex00", "ex26"])
            .expect(0)
            .stderr
            .contains("already in `clocks`")
    );
    assert!(!work.path().join("ex00").exists());
}

#[test]
fn without_cargo_the_lockfile_is_completed_later() {
    let work = scratch();
    let mut command = command();
    command
        .arg("init")
        .arg(work.path())
        .arg("ex00")
        .env("PATH", work.path());
    assert!(
        finish(command)
            .expect(0)
            .stderr
            .contains("cargo update --workspace")
    );
    init(work.path(), &["ex00"]).expect(0);
    assert_locked(work.path());
}

#[test]
fn a_workflow_needs_an_address_which_is_stored_verbatim() {
    let work = scratch();
    assert!(
        init(work.path(), &["--ci", "github"])
            .expect(2)
            .stderr
            .contains("--handout-url")
    );
    assert!(names(work.path()).is_empty());
    let url = "https://example.org/l'archive.tgz?a=$HOME&b";
    init(
        work.path(),
        &["ex26", "--ci", "github", "--handout-url", url],
    )
    .expect(0);
    let mut bash = Command::new("bash");
    bash.args([
        "-c",
        r#". .moulinette/settings.sh; printf %s "$HANDOUT_URL""#,
    ])
    .current_dir(work.path());
    assert_eq!(finish(bash).expect(0).stdout, url);
}

#[test]
fn the_dev_container_is_native_only_with_a_handout_for_each_architecture() {
    let work = scratch();
    let dockerfile = || read(work.path(), ".devcontainer/Dockerfile");

    init(work.path(), &["ex26"]).expect(0);
    assert!(dockerfile().starts_with("FROM --platform=linux/"));

    let url = "https://example.org/{arch}.tgz";
    init(work.path(), &["ex26", "--handout-url", url]).expect(0);
    assert!(dockerfile().starts_with("FROM rust:"));
}
