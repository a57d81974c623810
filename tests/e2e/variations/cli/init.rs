//! `moulinette init` as a course repository. `.ci/platforms` runs the generated workflows.

use std::collections::BTreeSet;
use std::fs;
use std::os::unix::fs::symlink;
use std::path::Path;
use std::process::Command;

use crate::support::{
    Outcome, PROGRAM, Site, assert_contains, cache, command, finish, names, repository, scratch,
};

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

/// Returns a site with a `course` of the exercises `first` and `second`, and the assignments `term`.
fn site_with_term(term: &str) -> Site {
    let site = Site::new();
    site.run("new course course -e first").expect(0);
    site.run("new exercise second --course course").expect(0);
    let rules = site.read("course/rubrics/course.toml") + term;
    site.write("course/rubrics/course.toml", rules);
    site
}

#[test]
fn the_gate_moves_on_to_the_newest_released_assignment() {
    let site = site_with_term(TERM);

    // Each step has the arguments, the assignment that CI then grades, and whether `init` says so.
    for (arguments, graded, is_announced) in [
        ("work", "", false),
        ("work --assignment week-1", "week-1", false),
        ("work first", "week-1", false),
        ("work", "week-2", true),
        ("work", "week-2", false),
        ("work first", "week-2", false),
        ("work --assignment week-1", "week-1", true),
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

#[test]
fn the_gate_follows_a_student_who_copies_the_new_exercises() {
    let site = site_with_term(TERM);
    let init = |arguments: &str| {
        let outcome = site.run(&format!("init {arguments} --course course"));
        outcome.expect(0).stdout
    };
    init("work --assignment week-1");
    init("next");

    let bin = site.path("work/.moulinette/local/moulinette-handout/bin");
    fs::create_dir_all(&bin).unwrap();
    symlink(PROGRAM, bin.join("moulinette")).unwrap();
    let graded_by_ci = || {
        let mut script = Command::new("bash");
        script.arg(site.path("work/.moulinette/grade.sh"));
        script.args(["--course", "../course"]);
        script.env("MOULINETTE_CACHE", cache()).env_remove("RUSTC");
        finish(script).expect(1);

        let card = site.json("work/target/moulinette/scorecard.json");
        assert_eq!(card["exercises"].as_array().unwrap().len(), 1);
        card["exercises"][0]["id"].clone()
    };
    assert_eq!(graded_by_ci(), "first");

    fs::rename(site.path("next/second"), site.path("work/second")).unwrap();
    assert_eq!(graded_by_ci(), "second");

    // Anyone else who names an assignment gets that one.
    let grade = "grade work --course course --assignment week-1 --output card.json";
    site.run(grade).expect(0);
    assert_eq!(site.json("card.json")["exercises"][0]["id"], "first");

    // `init` agrees with CI, and can go back once it has taken the exercise over.
    assert_contains(&init("work first"), "grades the assignment `week-2`");
    init("work");
    let printed = init("work --assignment week-1");
    assert_contains(&printed, "grades the assignment `week-1`");
    assert_eq!(graded_by_ci(), "first");
}

#[test]
fn the_readme_loses_a_due_date_only_if_the_course_has_dropped_it() {
    let assignment = |name: &str, id: &str, due: &str| {
        format!("\n[[assignment]]\nname = '{name}'\nexercises = ['{id}']\ndue = {due}T12:00:00Z\n")
    };
    let site = site_with_term("\n[late]\n");
    let rules = site.read("course/rubrics/course.toml");
    let list_dates = |term: &str, exercises: &str| {
        site.write("course/rubrics/course.toml", format!("{rules}{term}"));
        site.run(&format!("init work --course course{exercises}"))
            .expect(0);
        let readme = site.read("work/README.md");
        let dates = readme.lines().filter(|line| line.contains("is due on"));
        Vec::from_iter(dates.map(str::to_owned))
    };

    let week_1 = assignment("week-1", "first", "2024-01-28");
    let both_weeks = week_1.clone() + &assignment("week-2", "second", "2024-02-04");
    let dates = list_dates(&both_weeks, "");
    assert_eq!(dates.len(), 2);
    assert_eq!(list_dates(&both_weeks, " second"), dates);
    assert_eq!(list_dates(&week_1, " first"), dates);

    let postponed = list_dates(&assignment("week-1", "first", "2024-01-30"), " first");
    assert_ne!(postponed[0], dates[0]);
    assert_eq!(postponed[1..], dates[1..]);

    assert_eq!(list_dates(&week_1, ""), dates[..1]);
}

#[test]
fn unreleased_exercises_are_named_in_french() {
    let site = site_with_term(&TERM.replace("2024-01-29", "2998-01-29"));
    let outcome = site.run("init work --course course --lang fr").expect(0);
    assert_contains(&outcome.stderr, "pas encore publiés : second");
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
