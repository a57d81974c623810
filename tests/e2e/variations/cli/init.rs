//! `moulinette init` as a course repository. `.ci/platforms` runs the generated workflows.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use std::process::Command;

use crate::support::{Outcome, Site, assert_contains, command, finish, names, repository, scratch};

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
        (file, text)
    });
    let second_week = ["--assignment", "foundations", "--ci", "gitlab"];
    for (arguments, graded) in [(&second_week[..], "'foundations'"), (&[], "'operations'")] {
        assert_eq!(init(root, arguments).expect(0).stderr, "");
        assert_locked(root);
        assert!(read(root, "Cargo.lock").contains("name = \"ex26\""));
        for (file, text) in &edited {
            assert_eq!(read(root, file), text.replace("'sample'", graded));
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

/// A term whose assignments are not listed in the order of their release.
const TERM: &str = r#"
[[assignment]]
name = "week-2"
exercises = ["second"]
release = 2024-01-29T08:00:00Z

[[assignment]]
name = "week-1"
exercises = ["first"]
release = 2024-01-22T08:00:00Z

[[assignment]]
name = "exam"
exercises = ["first"]
release = 2999-01-01T08:00:00Z

[[assignment]]
name = "revision"
exercises = ["first", "second"]
"#;

#[test]
fn the_gate_moves_on_to_the_newest_released_assignment() {
    let site = Site::new();
    site.run("new course course -e first").expect(0);
    site.run("new exercise second --course course").expect(0);
    let rules = site.read("course/rubrics/course.toml") + TERM;
    site.write("course/rubrics/course.toml", rules);

    // Each step has the arguments, the assignment that CI then grades, and whether `init` says so.
    for (arguments, graded, is_announced) in [
        ("work", "", false),
        ("work --assignment week-1", "week-1", false),
        ("work first", "week-1", false),
        ("work", "week-2", true),
        ("work", "week-2", false),
        ("work first", "week-2", false),
        ("work --assignment week-1", "week-1", false),
        ("work second", "week-2", true),
    ] {
        let outcome = site.run(&format!("init {arguments} --course course"));
        let printed = outcome.expect(0).stdout;

        let settings = site.read("work/.moulinette/settings.sh");
        assert_contains(&settings, &format!("\nASSIGNMENT='{graded}'\n"));
        let announcement = format!("CI now grades the assignment `{graded}`");
        assert_eq!(printed.contains(&announcement), is_announced, "{printed}");
    }
}

/// Runs a shell script in `site`, in which git converts line ends as it does on Windows.
fn run_git_script(site: &Site, script: &str) {
    let settings = "[core]\nautocrlf = true\n[user]\nname = Example\nemail = ada@example.org\n";
    site.write("gitconfig", settings);

    let mut shell = Command::new("sh");
    shell.args(["-ec", script]).current_dir(site.path(""));
    shell.env("GIT_CONFIG_GLOBAL", site.path("gitconfig"));
    finish(shell).expect(0);
}

#[test]
fn git_keeps_the_line_ends_of_data_and_init_repairs_converted_ones() {
    let site = Site::new();
    let converting = "* text=auto eol=lf\n";
    let data = [("dos.txt", "one\r\ntwo\r\n"), ("unix.txt", "one\ntwo\n")];
    let assert_exact = |folder: &str| {
        for (name, text) in data {
            assert_eq!(site.read(&format!("{folder}/first/{name}")), text);
        }
    };
    let commit_and_clone = |folder: &str, clone: &str| {
        let commit = "git init -q; git add -A; git commit -qm Example";
        let script = format!("cd {folder}; {commit}; git clone -q . ../{clone}");
        run_git_script(&site, &script);
    };

    site.write("course/.gitattributes", converting);
    site.run("new course course -e first").expect(0);
    for (name, text) in data {
        site.write(&format!("course/templates/first/{name}"), text);
    }
    commit_and_clone("course", "course-clone");
    assert_exact("course-clone/templates");

    site.run("init new --course course").expect(0);
    commit_and_clone("new", "new-clone");
    assert_exact("new-clone");
    assert!(!site.read("new-clone/.moulinette/grade.sh").contains('\r'));

    // Git does not read a file again that is older than its index.
    site.run("init old --course course").expect(0);
    site.write("old/.gitattributes", converting);
    run_git_script(&site, "touch -t 202401010000 old/first/dos.txt");
    commit_and_clone("old", "old-clone");
    assert_eq!(site.read("old-clone/first/dos.txt"), "one\ntwo\n");

    for folder in ["old", "old-clone"] {
        site.run(&format!("init {folder} --course course"))
            .expect(0);
        let repaired = format!("{folder}-repaired");
        commit_and_clone(folder, &repaired);
        assert_exact(&repaired);
    }
}

#[test]
fn the_dev_container_mounts_only_the_repository_and_the_handout() {
    let site = Site::new();
    site.run("init work ex26").expect(0);
    let container = site.json("work/.devcontainer/devcontainer.json");
    let run = |key: &str| {
        let mut shell = Command::new("sh");
        shell.args(["-c", container[key].as_str().unwrap()]);
        shell.current_dir(site.path("work"));
        finish(shell).expect(0).stdout
    };

    let workspace = container["workspaceMount"].as_str().unwrap();
    assert!(workspace.starts_with("source=${localWorkspaceFolder},"));
    let handout = "${localWorkspaceFolder}/../moulinette-handout:/workspaces/moulinette-handout:ro";
    assert_eq!(
        container["runArgs"],
        serde_json::json!(["--volume", handout])
    );

    // The container starts without a handout, and again once the handout's folder exists.
    for _ in 0..2 {
        run("initializeCommand");
        assert!(site.path("moulinette-handout").is_dir());
        assert_contains(&run("postCreateCommand"), "unpack the handout");
    }
}
