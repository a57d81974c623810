//! Controlled thread schedules: the scheduler in an instrumented kit, and races in reports.

use std::fs;
use std::process::Command;

use moulinette_compile::instrumentation::{COMPILER_FLAGS, LINKER_FLAG};
use moulinette_compile::kit::{JudgeBuild, Kit};
use moulinette_course::catalog::Catalog;
use moulinette_host::toolchain::Toolchain;
use moulinette_model::ids::ExerciseId;
use moulinette_model::progress::Silent;

use crate::support::{Outcome, cache, checkout, copy, finish, repository, run, scratch};

const CHECK: &str = "hidden/concurrent_creations_keep_users_unique";

/// The statement of the reference that takes the lock for a creation.
const LOCK: &str = "let mut users = self.users.write().await;";

#[test]
#[ignore = "builds the kit of ex16"]
fn scheduler_separates_racy_and_correct_designs() {
    let course = checkout();
    let id = "ex16".parse::<ExerciseId>().unwrap();
    let catalog = Catalog::read_with_extensions(course, std::slice::from_ref(&id)).unwrap();
    let toolchain = Toolchain::locate("rustc".as_ref(), cache()).unwrap();
    let kit = Kit::locate(cache(), course, &toolchain)
        .prepare(
            course,
            &catalog.packages[&id].exercise,
            JudgeBuild::Unoptimised,
            &toolchain,
            &Silent,
        )
        .unwrap();
    assert!(kit.is_instrumented);
    let out = scratch();
    let program = out.path().join("designs");
    let mut rustc = Command::new(toolchain.trusted_rustc());
    rustc
        .args(["--test", "--edition=2024", LINKER_FLAG])
        .args(COMPILER_FLAGS);
    rustc.arg(format!("-Ldependency={}", kit.dependencies.display()));
    for library in kit
        .allowed
        .iter()
        .chain(kit.judged.iter().map(|judged| &judged.runner))
    {
        rustc.arg(format!(
            "--extern={}={}",
            library.name,
            library.path.display()
        ));
    }
    rustc
        .arg(repository().join("tests/e2e/variations/races/designs.rs"))
        .arg("-o")
        .arg(&program);
    finish(rustc).expect(0);
    finish(Command::new(program)).expect(0);
}

/// A copy of the reference of ex16 that a test edits.
struct Student(tempfile::TempDir);

impl Student {
    fn new() -> Self {
        let home = scratch();
        copy(
            &repository().join("reference/ex16"),
            &home.path().join("ex16"),
        );
        let manifest = repository().join("templates/ex16/Cargo.toml");
        fs::copy(manifest, home.path().join("ex16/Cargo.toml"))
            .expect("the manifest can be copied");
        Self(home)
    }

    /// Replaces [`LOCK`] with `code`, and returns the place of its last line.
    fn replace_lock(&self, code: &str) -> String {
        let text = fs::read_to_string(repository().join("reference/ex16/src/service.rs"))
            .expect("it is readable");
        let (before, after) = text.split_once(LOCK).expect("the reference takes a lock");
        let before = format!("{before}{code}");
        fs::write(
            self.0.path().join("ex16/src/service.rs"),
            format!("{before}{after}"),
        )
        .expect("it is writable");
        format!("src/service.rs:{}", before.lines().count())
    }

    fn run(&self, arguments: &str) -> Outcome {
        run(self.0.path(), arguments)
    }
}

#[test]
#[ignore = "builds the kit of ex16"]
fn race_is_reported_with_its_line_and_replayed() {
    let student = Student::new();
    let place = student.replace_lock(
        "let mut users = self.users.write().await;
        let copy = users.clone();
        { let _unlocked = users; } users = self.users.write().await; *users = copy;",
    );
    student
        .run("grade ex16 --format json --output card.json")
        .expect(0);
    let report = student.run("report card.json").expect(0).stdout;
    let replay = format!("replay card.json --check {CHECK} ex16");
    for shown in [report, student.run(&replay).expect(1).stdout] {
        assert!(
            shown.contains(&format!("thread 1: runs until it is preempted at {place}")),
            "{shown}"
        );
        assert!(shown.contains("thread 2: runs to its end"), "{shown}");
    }

    // A second read lock waits for the other thread's write lock, which waits for the first.
    student.replace_lock(&format!(
        "drop((self.users.read().await, self.users.read().await));\n{LOCK}"
    ));
    let shown = student.run(&replay).expect(1).stdout;
    assert!(
        shown.contains("deadlock") && shown.contains("preempted at src/service.rs"),
        "{shown}"
    );

    student.replace_lock(LOCK);
    student.run(&replay).expect(0);
}
