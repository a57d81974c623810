//! Lints give the same results in a handout, in `watch` and under cargo, and none without their tools.

use std::fs::{self, Permissions};
use std::os::unix::fs::{PermissionsExt, symlink};
use std::process::Command;

use super::{LINTS, RUBRIC, SOLUTION, findings, with_lints};
use crate::courses::handouts::{handout_command, student};
use crate::courses::{Graded, course};
use crate::support::{Watcher, cache, command, finish};
use moulinette_host::toolchain::Toolchain;

/// Has one finding for each lint, one of them only with the course's rustfmt.toml.
const WORK: &str = "pub fn smallest(values: &[u8]) -> Option<u8> {
  let mut all = values.to_vec();
  all.sort();
    Some(*all.first().unwrap())
}
";

#[test]
#[ignore = "writes a handout"]
fn a_handout_watch_and_cargo_show_the_same_findings() {
    let Some(course) = with_lints(LINTS) else {
        return;
    };
    course.write(
        "course",
        &[
            ("rubrics/lists.toml", RUBRIC),
            (".rustfmt.toml", "tab_spaces = 2"),
        ],
    );
    let official = course.submit(&[("src/lib.rs", WORK)]);
    assert_eq!(findings(&official, "lint/format"), ["lib.rs:4 rustfmt"]);
    course.run("handout handout --public-only").expect(0);

    student(&course, "init work").expect(0);
    course.write("work/lists", &[("src/lib.rs", WORK)]);

    let graded = Graded(
        student(&course, "grade work --format json")
            .expect(0)
            .json(),
    );
    assert_eq!(graded.0["mark"], official.0["mark"]);
    for id in ["lint/clippy", "lint/format", "lint/own-sort"] {
        assert_eq!(findings(&graded, id), findings(&official, id));
    }

    let read = |path: &str| fs::read_to_string(course.path().join(path)).unwrap();
    assert!(read("work/lists/STATEMENT.md").contains("Do not use `slice::sort`"));
    for path in ["handout/rust-toolchain.toml", "work/rust-toolchain.toml"] {
        assert!(read(path).contains(r#"components = ["clippy", "rustfmt"]"#));
    }

    let watcher = Watcher::piped(handout_command(&course, "handout", "watch work"));
    watcher.expect(&["src/lib.rs:4:11", "+  Some(", "Waiting"]);

    // Rustup would install the release that the file names.
    fs::remove_file(course.path().join("work/rust-toolchain.toml")).unwrap();
    let cargo = |arguments: &str| {
        let mut cargo = Command::new(env!("CARGO"));
        cargo
            .args(arguments.split(' '))
            .current_dir(course.path().join("work/lists"));
        cargo.env_remove("CARGO_TARGET_DIR").env_remove("RUSTFLAGS");
        finish(cargo).stdout
    };
    let messages = cargo("clippy --offline --message-format=json");
    assert_eq!(
        messages.matches("\"compiler-message\"").count(),
        2,
        "{messages}"
    );
    assert!(messages.contains("clippy::unwrap_used") && messages.contains("slice::sort"));
    assert!(cargo("fmt --check -- --color=never").contains("\n+  Some("));
}

#[test]
fn a_missing_tool_gives_no_mark_and_only_matters_with_lints() {
    let reference = [("src/lib.rs", SOLUTION), ("tests/a.rs", super::TEST)];
    let course = course(LINTS, &reference);
    course.write("student/lists", &[("src/lib.rs", SOLUTION)]);

    // A toolchain that has only the compiler, and a command that points to it.
    let real = Toolchain::locate("rustc".as_ref(), cache()).unwrap();
    let sysroot = course.path().join("rust");
    course.write(
        "rust",
        &[(
            "bin/locate",
            &format!("#!/bin/sh\necho {}\n", sysroot.display()),
        )],
    );
    let locate = sysroot.join("bin/locate");
    fs::set_permissions(&locate, Permissions::from_mode(0o755)).unwrap();
    fs::set_permissions(course.path(), Permissions::from_mode(0o755)).unwrap();
    fs::copy(real.trusted_rustc(), sysroot.join("bin/rustc")).unwrap();
    symlink(real.root().join("lib"), sysroot.join("lib")).unwrap();

    let run = |arguments: &str| {
        let mut command = command();
        command
            .args(arguments.split(' '))
            .args(["--course", "course"]);
        command.current_dir(course.path()).env("RUSTC", &locate);
        finish(command)
    };
    let remedy = "rustup component add clippy";

    let outcome = run("grade student --format json");
    assert!(outcome.code != 0 && outcome.json()["mark"].is_null());
    assert!(outcome.stdout.contains(remedy), "{outcome:?}");
    let diagnosis = run("doctor").expect(70).stdout;
    assert!(diagnosis.contains(remedy) && diagnosis.contains("rustup component add rustfmt"));

    let settings = "id = 'lists'\ntitle = 'Lists'\nsummary = 'An example'\nentry = 'src/lib.rs'";
    course.write("course", &[("exercises/lists/exercise.toml", settings)]);
    // In the sandbox, the link to the compiler's libraries would lead nowhere.
    let outcome = run("grade student --format json --sandbox off").expect(0);
    assert_eq!(outcome.json()["mark"], 100.0);
}
