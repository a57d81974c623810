//! A student who has only the handout can start, and can add the next week.

use std::fs;
use std::path::Path;
use std::process::Command;

use tempfile::TempDir;

use crate::support::{Outcome, accessible_dir, assert_contains, cache, cargo_target, finish, run};

const PROGRAM: &str = "moulinette-handout/bin/moulinette";

/// Writes a French handout with these `options`, and unpacks it in `home` in place of any other.
fn publish(home: &Path, options: &str) {
    let common = "--public-only --lang fr --archive handout.tar.gz";
    run(home, &format!("handout written {options} {common}")).expect(0);
    shell(
        home,
        "rm -rf written moulinette-handout; tar xzf handout.tar.gz",
    )
    .expect(0);
}

/// Returns a student's folder, with the handout of ex00 and a copy of its repository in `travail`.
fn first_week() -> TempDir {
    let home = accessible_dir();
    publish(home.path(), "-e ex00");
    shell(home.path(), "cp -r moulinette-handout/repository travail").expect(0);
    home
}

/// Runs a `script` in `home`, with the locale of a container. `cargo` is the cargo of this test.
fn shell(home: &Path, script: &str) -> Outcome {
    let script = format!("cargo() {{ '{}' \"$@\"; }}\n{script}", env!("CARGO"));
    let mut shell = Command::new("sh");
    shell.args(["-ec", &script]).current_dir(home);
    shell
        .env("LC_ALL", "C.UTF-8")
        .env("MOULINETTE_CACHE", cache())
        .env("CARGO_TARGET_DIR", cargo_target())
        .env_remove("RUSTC");
    finish(shell)
}

fn read(home: &Path, file: &str) -> String {
    fs::read_to_string(home.join(file)).expect("the file exists")
}

#[test]
fn a_handout_speaks_its_language_unless_asked_for_another() {
    let home = first_week();
    let home = home.path();

    assert_contains(&read(home, "travail/ex00/STATEMENT.md"), "Objectif");
    assert_contains(&read(home, "moulinette-handout/GUIDE.md"), "Guide de l'");
    assert_contains(
        &read(home, "moulinette-handout/GUIDE.en.md"),
        "Student guide",
    );

    for (locale, option, is_french) in [
        ("", "", true),
        ("LC_ALL= LC_MESSAGES= LANG=en_US.UTF-8", "", true),
        ("LC_ALL=en_US.UTF-8", "", false),
        ("", "--lang en", false),
    ] {
        let command = format!("{locale} {PROGRAM} show ex00 {option}");
        let statement = shell(home, &command).expect(0).stdout;
        assert_eq!(statement.contains("Objectif"), is_french, "{command}");

        for (arguments, french) in [("grade -h", "Noter un rendu"), ("doctor", "intacte, dans")] {
            let command = format!("{locale} {PROGRAM} {arguments} {option}");
            let text = shell(home, &command).expect(0).stdout;
            assert_eq!(text.contains(french), is_french, "{command}");
        }
    }

    for name in ["README.md", "README.en.md"] {
        let readme = read(home, &format!("moulinette-handout/{name}"));
        assert!(readme.lines().count() <= 24, "{readme}");
        assert!(
            readme.lines().all(|it| it.chars().count() <= 80),
            "{readme}"
        );
        assert_contains(&readme, "moulinette watch");
    }
}

#[test]
fn the_repository_is_that_of_init_and_must_leave_the_handout() {
    let home = first_week();
    let home = home.path();
    shell(home, &format!("{PROGRAM} init own; diff -r own travail")).expect(0);

    let edit = "echo '// mine' >> moulinette-handout/repository/ex00/src/lib.rs";
    let grade = format!("{edit}; {PROGRAM} grade moulinette-handout/repository");
    assert_contains(&shell(home, &grade).expect(2).stderr, "sortez le dossier");

    let grade = format!("mv moulinette-handout/repository moved; {PROGRAM} grade moved");
    shell(home, &grade).expect(0);
}

#[test]
fn the_dev_container_installs_the_handout_beside_the_repository() {
    let home = first_week();
    let home = home.path();
    let container = read(home, "travail/.devcontainer/devcontainer.json");
    let container: serde_json::Value = serde_json::from_str(&container).unwrap();
    let command = container["postCreateCommand"].as_str().unwrap();
    let install = format!("export HANDOUT_DIR=$PWD/container; cd travail; {command}");

    // Windows does not keep the modes of files.
    let script = format!("chmod -x {PROGRAM}; {install}; ../container/{PROGRAM} grade .");
    assert_contains(&shell(home, &script).expect(0).stdout, "ex00");

    let script = format!("rm -r moulinette-handout; {install}");
    assert_contains(&shell(home, &script).expect(0).stdout, "extrayez l'archive");
}

#[test]
#[ignore = "makes two handouts, and runs cargo"]
fn week_2_is_added_with_or_without_the_program() {
    let home = first_week();
    let home = home.path();
    let fail_a_test = |folder: &str| {
        let outcome = shell(home, &format!("cd {folder}; cargo test --locked"));
        assert_contains(&outcome.expect(101).stdout, "not yet implemented");
    };
    fail_a_test("travail/ex00");

    let edit = "echo '// mine' >> travail/ex00/src/lib.rs; cp -r travail by-hand";
    shell(home, edit).expect(0);
    let work = read(home, "travail/ex00/src/lib.rs");
    publish(home, "-e ex00 -e ex26");

    shell(home, &format!("{PROGRAM} init travail")).expect(0);
    let copy = "cd moulinette-handout/repository; cp -r Cargo.lock ex26 ../../by-hand";
    shell(home, copy).expect(0);

    for folder in ["travail", "by-hand"] {
        assert_eq!(read(home, &format!("{folder}/ex00/src/lib.rs")), work);
        assert_contains(
            &read(home, &format!("{folder}/ex26/STATEMENT.md")),
            "Objectif",
        );
        fail_a_test(&format!("{folder}/ex26"));
    }
    shell(home, &format!("{PROGRAM} init by-hand")).expect(0);
    assert_eq!(read(home, "by-hand/ex00/src/lib.rs"), work);
}
