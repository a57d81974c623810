//! The `--cfg` options and variables of a course's `.cargo/config.toml`, and its limit on threads.

use std::process::Command;

use moulinette_host::isolation::has;
use sandbox::testing::lacks;

use super::{Example, Graded, MANIFEST, course};
use crate::support::{finish, in_process, run};

const CONFIG: &str = "
build.rustflags = ['--cfg', 'simulated', '-Copt-level=1']
env.ROUNDS = '3'
env.INPUT = { value = 'done/lists/tests/input.txt', relative = true }
";

const SOLUTION: &str = r#"
/// ```
/// assert_eq!(lists::mode(), "simulated");
/// ```
pub fn mode() -> &'static str { if cfg!(simulated) { simulator::MODE } else { "real" } }
pub fn rounds() -> &'static str { env!("ROUNDS") }
"#;

const SIMULATOR: &str = r#"
pub const MODE: &str = if cfg!(simulated) { "simulated" } else { "real" };
pub const ROUNDS: &str = env!("ROUNDS");
"#;

const TESTS: &str = r#"
#[cfg(simulated)]
#[test]
fn mode() { assert_eq!(lists::mode(), "simulated"); }
#[test]
fn variables() {
    assert_eq!([lists::rounds(), simulator::ROUNDS, &std::env::var("ROUNDS").unwrap()], ["3"; 3]);
    assert_eq!(std::fs::read(std::env::var("INPUT").unwrap()).unwrap(), b"input");
}"#;

/// Adopts `start` and `done` as the course `adopted`, and returns the summary.
fn adopt(example: &Example) -> String {
    run(
        example.path(),
        "new course adopted --starters start --solutions done",
    )
    .expect(0)
    .stdout
}

fn grade_library(example: &Example, library: &str) -> Graded {
    example.write("work/lists", &[("src/lib.rs", library)]);
    Graded(
        run(example.path(), "grade work --course adopted --format json")
            .expect(0)
            .json(),
    )
}

#[test]
#[ignore = "runs cargo several times"]
fn options_and_variables_apply_to_all_code_and_to_the_students_cargo() {
    let example = course("", &[]);
    let manifest = format!(
        "{MANIFEST}[target.'cfg(simulated)'.dependencies]\nsimulator.path = '../../simulator'"
    );
    example.write(
        "",
        &[
            (".cargo/config.toml", CONFIG),
            (
                "simulator/Cargo.toml",
                "package = { name = 'simulator', edition = '2021' }",
            ),
            ("simulator/src/lib.rs", SIMULATOR),
            ("start/lists/Cargo.toml", &manifest),
            ("start/lists/src/lib.rs", ""),
            ("done/lists/Cargo.toml", &manifest),
            ("done/lists/src/lib.rs", SOLUTION),
            ("done/lists/tests/all.rs", TESTS),
            ("done/lists/tests/input.txt", "input"),
        ],
    );

    let summary = adopt(&example);
    for part in [
        "lists: 3 tests",
        r#"cargo.cfg = ["simulated"]"#,
        "`-Copt-level=1`",
    ] {
        assert!(summary.contains(part), "{summary}");
    }
    std::fs::remove_dir_all(example.path().join(".cargo")).unwrap();
    run(example.path(), "verify --course adopted").expect(0);

    run(example.path(), "init work --course adopted").expect(0);
    example.write("work/lists", &[("src/lib.rs", SOLUTION)]);
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["test", "--offline", "--target-dir=../../target"]);
    cargo.current_dir(example.path().join("work/lists"));
    cargo
        .env_remove("RUSTFLAGS")
        .env_remove("CARGO_ENCODED_RUSTFLAGS");
    finish(cargo).expect(0);

    let own_config = "build.rustflags = ['--cfg=own']\nenv.ROUNDS = '1'";
    example.write("work/lists", &[(".cargo/config.toml", own_config)]);
    grade_library(&example, &SOLUTION.replace("cfg!(simulated)", "cfg!(own)"))
        .assert_verdicts("mode=failed doc::mode::1=failed variables=passed");

    let forbidden =
        format!("{SOLUTION}#[cfg(simulated)] pub fn stop() {{ std::process::abort() }}");
    let card = grade_library(&example, &forbidden).0.to_string();
    assert!(card.contains("std::process"), "{card}");
}

#[test]
fn an_adopted_exercise_allows_threads_and_names_its_limit() {
    let example = course("", &[]);
    example.write(
        "",
        &[
            ("start/lists/Cargo.toml", MANIFEST),
            ("start/lists/src/lib.rs", ""),
            ("done/lists/Cargo.toml", MANIFEST),
            ("done/lists/src/lib.rs", "pub fn work() {}"),
            (
                "done/lists/tests/all.rs",
                "#[test] fn work() { lists::work() }",
            ),
            ("work/lists/Cargo.toml", MANIFEST),
        ],
    );
    adopt(&example);
    let library = "pub fn work() {
        let barrier = std::sync::Barrier::new(200);
        std::thread::scope(|scope| for _ in 0..200 { scope.spawn(|| barrier.wait()); });
    }";

    grade_library(&example, library).assert_verdicts("work=passed");

    // These threads pile up like short ones on a busy host, but each ends without the others.
    let passing = "pub fn work() {
        let pause = || std::thread::sleep(std::time::Duration::from_millis(300));
        std::thread::scope(|scope| for _ in 0..1000 { scope.spawn(pause); });
    }";

    // Where the limit on tasks is only approximate, the threads' stacks fill the memory first.
    let sandbox = in_process::sandbox();
    let has_exact_limit = has(&sandbox, "user") || has(&sandbox, "namespaces");
    if !lacks("namespaces", has_exact_limit) {
        grade_library(&example, passing).assert_verdicts("work=passed");
    }

    // Without a limit on tasks, the memory for their stacks runs out instead.
    let graded = grade_library(&example, &library.replace("200", "1000"));
    let detail = graded.detail("work");
    assert!(
        detail.contains("threads") && !detail.contains("deadlock"),
        "{detail}"
    );
}
