//! The crates that students add. A folder of the test stands in for crates.io.

use std::fs;
use std::net::TcpListener;
use std::process::Command;

use super::adoption::assert_has;
use super::{Example, MANIFEST, course};
use crate::support::{Outcome, command, finish};

const ANSWER: &str = "pub fn answer() -> u8 { 42 }\n";
const TEST: &str = "#[test] fn answers() { assert_eq!(lists::answer(), 42); }";

/// Code that panics if it can reach anything private. It changes nothing outside the test's folder.
const PROBE: &str = r#"
fn probe() {
    assert!(std::fs::write("$ROOT/written", "").is_err(), "wrote a file");
    assert!(std::fs::read("$ROOT/course/reference/lists/src/lib.rs").is_err(), "read the course");
    assert!(std::net::TcpStream::connect("$ADDRESS").is_err(), "used the network");
    assert!(std::env::vars().all(|(_, value)| value != "example-token"), "saw a token");
}
fn search(path: &std::path::Path) {
    let text = std::fs::read_to_string(path).unwrap_or_default();
    assert!(!text.contains(&"private remark".to_uppercase()), "read {path:?}");
    for entry in std::fs::read_dir(path).into_iter().flatten().flatten() { search(&entry.path()) }
}"#;

const BUILD_SCRIPT: &str = r#"fn main() {
    probe();
    let build = std::path::Path::new("../..");
    assert!(build.join("workspace/Cargo.toml").exists());
    search(build);
    println!("cargo:rustc-env=ANSWER=42");
}"#;

const MACRO: &str = r#"#[proc_macro]
pub fn answer(_: proc_macro::TokenStream) -> proc_macro::TokenStream {
    probe();
    env!("ANSWER").parse().unwrap()
}"#;

fn example(settings: &str) -> Example {
    let example = course(settings, &[("src/lib.rs", ANSWER), ("tests/all.rs", TEST)]);
    let root = example.path().display();
    let reference = format!("{ANSWER}// PRIVATE REMARK {root}");
    let config =
        format!("source.crates-io.replace-with = 'own'\nsource.own.directory = '{root}/registry'");
    example.write(
        "",
        &[
            ("course/reference/lists/src/lib.rs", &reference),
            ("cargo/config.toml", &config),
        ],
    );
    example
}

fn publish(example: &Example, name: &str, version: &str, settings: &str, library: &str) {
    let manifest = format!(
        "package = {{ name = '{name}', version = '{version}', edition = '2021' }}\n{settings}"
    );
    let files = [
        ("Cargo.toml", &*manifest),
        ("src/lib.rs", library),
        (".cargo-checksum.json", r#"{"files":{}}"#),
    ];
    example.write(&format!("registry/{name}-{version}"), &files);
}

/// Publishes a crate whose build script and macro run [`PROBE`] against the server at `address`.
fn publish_probe(example: &Example, address: &str) {
    let probe = PROBE
        .replace("$ROOT", &example.path().to_string_lossy())
        .replace("$ADDRESS", address);
    publish(
        example,
        "probe",
        "1.0.0",
        "lib.proc-macro = true",
        &format!("{MACRO}{probe}"),
    );
    example.write(
        "registry/probe-1.0.0",
        &[("build.rs", &format!("{BUILD_SCRIPT}{probe}"))],
    );
}

fn upload(example: &Example, student: &str, dependency: &str, answer: &str) {
    let manifest = format!("{MANIFEST}[dependencies]\n{dependency}");
    let library = ANSWER.replace("42", answer);
    example.write(
        &format!("uploads/{student}/lists"),
        &[("Cargo.toml", &manifest), ("src/lib.rs", &library)],
    );
}

/// Grades the class, on a host whose cargo is the program `cargo`.
fn grade_class(example: &Example, options: &str, cargo: &str) -> Outcome {
    run(
        example,
        &format!("cohort uploads --output=class {options}"),
        cargo,
    )
}

fn run(example: &Example, arguments: &str, cargo: &str) -> Outcome {
    let mut program = command();
    program.current_dir(example.path());
    program
        .env("CARGO", cargo)
        .env("CARGO_HOME", example.path().join("cargo"));
    for name in ["MOULINETTE_MOODLE_TOKEN", "CARGO_REGISTRY_TOKEN"] {
        program.env(name, "example-token");
    }
    program
        .args(arguments.split_whitespace())
        .arg("--course=course");
    finish(program)
}

#[test]
fn marks_wait_until_each_crate_is_allowed_or_refused() {
    let example = example("excluded_crates = ['banned']");
    let library = "pub const N: u8 = 42; #[cfg(feature = \"more\")] pub const M: u8 = 42;";
    let settings = "lib.name = 'sums'\nfeatures.more = []";
    publish(&example, "sums-rs", "1.0.0", settings, library);
    publish(&example, "broken", "1.0.0", "", "not Rust");
    upload(&example, "ada", "sums-rs = '1'", "sums::N");
    upload(&example, "bob", "broken = '1'", "broken::N");
    upload(&example, "cy", "unused = '1'", "42");
    upload(&example, "di", "banned = '1'", "banned::N");
    upload(
        &example,
        "ed",
        "own.git = 'https://example.org/own'",
        "own::N",
    );

    // Without cargo, nothing can be fetched or built.
    let report = grade_class(&example, "", "/nonexistent").stdout;
    assert_has(
        &report,
        &[
            "provisional: ed",
            "provisional: ada",
            "--allow-crate sums-rs@1",
        ],
    );

    for (name, reason) in [
        ("own", "no upload waits"),
        ("unused", "no upload waits"),
        ("broken", "were not allowed"),
    ] {
        let outcome = grade_class(&example, &format!("--allow-crate {name}"), "cargo");
        assert_has(&outcome.stderr, &[reason]);
    }
    assert!(
        !example
            .path()
            .join("course/templates/extra-crates")
            .exists()
    );

    let options = "--allow-crate sums-rs --refuse-crate broken@1 --refuse-crate own";
    let report = grade_class(&example, options, "cargo").expect(0).stdout;
    assert_has(&report, &["5 of 5 students have a grade: mean 40.0"]);
    let results = fs::read_dir(example.path().join("class/results")).unwrap();
    assert_eq!(results.count(), 6, "only one upload is graded again");

    // Later work needs no cargo, but a further feature is a new question.
    upload(&example, "flo", "sums-rs = '1.0'", "sums::N");
    upload(
        &example,
        "gus",
        "sums-rs = { version = '1', features = ['more'] }",
        "sums::M",
    );
    let report = grade_class(&example, options, "/nonexistent").stdout;
    assert_has(&report, &["provisional: gus", "sums-rs@1+more"]);

    // The lockfile keeps a newer release out.
    publish(&example, "sums-rs", "1.1.0", settings, "");
    let report = grade_class(&example, options, "cargo").expect(0).stdout;
    assert_has(&report, &["7 of 7 students have a grade: mean 57.1"]);
}

#[test]
fn other_versions_features_and_library_names_are_asked_about() {
    let example = example("");
    let library = "#[cfg(feature = \"more\")] pub const N: u8 = 42;";
    for name in ["own", "general"] {
        publish(&example, name, "1.0.0", "features.more = []", library);
        publish(&example, name, "2.0.0", "", "pub const N: u8 = 42;");
        for (student, entry) in [
            ("version", "'2'"),
            ("feature", "{ version = '1', features = ['more'] }"),
        ] {
            let dependency = format!("{name} = {entry}");
            upload(
                &example,
                &format!("{name}-{student}"),
                &dependency,
                &format!("{name}::N"),
            );
        }
    }
    publish(
        &example,
        "arithmetic",
        "1.0.0",
        "lib.name = 'sums'",
        "pub const N: u8 = 42;",
    );
    upload(&example, "name", "arithmetic = '1'", "sums::N");
    upload(&example, "wrong", "own = '1'\nunused = '1'", "own::N");

    let manifest = format!("{MANIFEST}[dependencies]\nown = '1'");
    example.write(
        "course",
        &[
            ("reference/lists/Cargo.toml", &manifest),
            ("templates/lists/Cargo.toml", &manifest),
            (
                "templates/general-crates/Cargo.toml",
                "dependencies.general = '1'",
            ),
        ],
    );

    // Cargo would prefer a configuration above the shared cache to the test's own configuration.
    let cache = "--cache-dir=cache";
    let report = grade_class(&example, cache, "cargo").stdout;
    assert_has(&report, &["arithmetic@1", "own@2", "general@1+more"]);
    let (requests, _) = report.split_once("uncompiled:").unwrap();
    assert!(!requests.contains("wrong"), "{report}");

    let options =
        format!("{cache} --allow-crate own --allow-crate general --allow-crate arithmetic");
    let report = grade_class(&example, &options, "cargo").expect(0).stdout;
    assert_has(&report, &["6 of 6 students have a grade: mean 83.3"]);
}

#[test]
fn crate_of_a_students_test_helper_is_asked_about() {
    let example = example("");
    publish(&example, "sums", "1.0.0", "", "pub const N: u8 = 42;");
    let library = |sample| {
        format!(
            "{ANSWER}#[cfg(test)] fn sample() -> u8 {{ {sample} }}
        #[test] fn samples() {{ assert_eq!(sample(), answer()); }}"
        )
    };
    upload(&example, "ada", "sums = '1'", "42");
    upload(&example, "bob", "[dev-dependencies]\nsums = '1'", "42");
    example.write(
        "",
        &[
            ("course/reference/lists/src/lib.rs", &library("42")),
            ("course/templates/lists/src/lib.rs", &library("todo!()")),
            ("uploads/ada/lists/src/lib.rs", &library("sums::N")),
            ("uploads/bob/lists/src/lib.rs", &library("sums::N")),
        ],
    );

    assert_has(
        &grade_class(&example, "", "cargo").stdout,
        &["provisional: ada, bob"],
    );
    let allowed = grade_class(&example, "--allow-crate sums", "cargo");
    assert_has(&allowed.expect(0).stdout, &["mean 100.0"]);
}

#[test]
fn build_script_and_macro_reach_no_network_reference_or_token() {
    let example = example("");
    let server = TcpListener::bind("127.0.0.1:0").unwrap();
    publish_probe(&example, &server.local_addr().unwrap().to_string());
    upload(&example, "ada", "probe = '1'", "probe::answer!()");

    // The workspace of a kit has a copy of each path crate, even if the kit does not need it.
    let manifest = format!("{MANIFEST}[build-dependencies]\nprivate.path = '../../crates/private'");
    example.write(
        "course",
        &[
            ("reference/lists/Cargo.toml", &manifest),
            (
                "crates/private/Cargo.toml",
                &MANIFEST.replace("lists", "private"),
            ),
            ("crates/private/src/lib.rs", "// PRIVATE REMARK"),
        ],
    );

    assert_has(
        &grade_class(&example, "", "cargo").stdout,
        &["provisional: ada"],
    );
    let allowed = grade_class(&example, "--allow-crate probe", "cargo");
    assert_has(&allowed.expect(0).stdout, &["mean 100.0"]);
    assert!(!example.path().join("written").exists());

    // Plain cargo shows that the probe notices a missing sandbox.
    let mut cargo = Command::new("cargo");
    cargo
        .args(["check", "--target-dir=target"])
        .current_dir(example.path().join("uploads/ada/lists"))
        .env("CARGO_HOME", example.path().join("cargo"));
    assert_has(&finish(cargo).stderr, &["wrote a file"]);
    assert!(example.path().join("written").exists());
}

#[test]
fn crate_in_an_earlier_lab_is_built_without_that_labs_solution() {
    let example = example("");
    publish_probe(&example, "127.0.0.1:1");
    let depend = |path| format!("{MANIFEST}[dependencies]\nbase.path = '{path}'");
    let base = MANIFEST.replace("lists", "base");
    example.write(
        "course",
        &[
            (
                "reference/lists/Cargo.toml",
                &depend("../../templates/base"),
            ),
            ("templates/lists/Cargo.toml", &depend("../base")),
            ("reference/base/Cargo.toml", &base),
            ("reference/base/src/lib.rs", "mod own; // PRIVATE REMARK"),
            ("reference/base/src/own.rs", "// PRIVATE REMARK"),
            ("templates/base/Cargo.toml", &base),
            ("templates/base/src/lib.rs", ""),
        ],
    );
    upload(&example, "ada", "base.path = '../base'", "base::N");
    example.write(
        "uploads/ada/base",
        &[
            ("Cargo.toml", &format!("{base}[dependencies]\nprobe = '1'")),
            ("src/lib.rs", "pub const N: u8 = probe::answer!();"),
        ],
    );

    let waiting = grade_class(&example, "", "cargo");
    assert_has(
        &(waiting.stdout + &waiting.stderr),
        &["--allow-crate probe@1"],
    );
    let allowed = grade_class(&example, "--allow-crate probe", "cargo");
    assert_has(&allowed.expect(0).stdout, &["mean 100.0"]);
}

#[test]
fn grade_gives_a_provisional_mark_until_one_option_decides() {
    let example = example("");
    publish(&example, "sums", "1.2.3", "", "pub const N: u8 = 42;");
    upload(&example, "ada", "sums = '1'", "sums::N");
    upload(&example, "bob", "invented = '1'", "invented::N");
    let card = |options: &str, cargo| {
        run(
            &example,
            &format!("grade uploads/{options} --format json"),
            cargo,
        )
        .expect(0)
        .json()
    };

    let gated = run(
        &example,
        "grade uploads/ada --fail-under 50",
        "/nonexistent",
    )
    .expect(1);
    assert!(gated.stdout.starts_with("Provisional:"), "{}", gated.stdout);
    assert_has(
        &gated.stdout,
        &["Student:", "--allow-crate sums@1", "0.00 to 100.00"],
    );

    let failed = run(
        &example,
        "grade uploads/bob --allow-crate invented",
        "cargo",
    );
    assert_has(&failed.stderr, &["were not allowed"]);
    assert!(
        !example
            .path()
            .join("course/templates/extra-crates")
            .exists()
    );
    let refused = card("bob --refuse-crate invented", "/nonexistent");
    assert_eq!(refused["mark"], 0.0);
    assert_eq!(refused["provisional"], false);

    for allowed in [
        card("ada --allow-crate sums", "cargo"),
        card("ada", "/nonexistent"),
    ] {
        assert_eq!(allowed["mark"], 100.0);
        assert_eq!(allowed["exercises"][0]["extra_crates"][0], "sums@1.2.3");
    }
}

/// Returns a lockfile in which the crate `lists` has this `version` of `own`.
fn lock(version: &str) -> String {
    format!(
        "version = 4
        [[package]]\nname = 'lists'\nversion = '0.1.0'\ndependencies = ['own']
        [[package]]\nname = 'own'\nversion = '{version}'
        source = 'registry+https://github.com/rust-lang/crates.io-index'"
    )
}

#[test]
fn later_release_keeps_its_mark_and_can_be_allowed() {
    let example = example("excluded_crates = ['*']");
    let old = "pub const OLD: u8 = 42;";
    publish(&example, "own", "1.0.0", "", old);
    publish(
        &example,
        "own",
        "1.5.0",
        "",
        &format!("{old} pub const NEW: u8 = 42;"),
    );
    let manifest = format!("{MANIFEST}[dependencies]\nown = '1'");
    example.write(
        "course/reference/lists",
        &[("Cargo.toml", &manifest), ("Cargo.lock", &lock("1.0.0"))],
    );

    upload(&example, "compiles", "own = '1.5'", "own::OLD");
    upload(&example, "manifest", "own = '1.5'", "own::NEW");
    upload(&example, "typo", "own = '1.5'", "own::ODL");

    upload(&example, "lockfile", "own = '1'", "own::NEW");
    let unlocked = run(
        &example,
        "grade uploads/lockfile --cache-dir=cache",
        "cargo",
    )
    .stdout;
    assert_has(&unlocked, &["and `own@1.0.0`", "Mark 0.00 / 100"]);
    assert!(!unlocked.contains("--allow-crate"), "{unlocked}");

    example.write("uploads/lockfile/lists", &[("Cargo.lock", &lock("1.5.0"))]);

    let alone = run(
        &example,
        "grade uploads/lockfile --cache-dir=cache",
        "cargo",
    )
    .stdout;
    assert_has(&alone, &["`--allow-crate own@1.5.0`", "Mark 0.00 / 100"]);

    let report = grade_class(&example, "--cache-dir=cache", "cargo")
        .expect(0)
        .stdout;
    assert_has(
        &report,
        &["mean 25.0", "uncompiled: lockfile, manifest", "and: typo"],
    );
    assert!(!report.contains("provisional"), "{report}");

    let report = grade_class(&example, "--cache-dir=cache --allow-crate own", "cargo");
    assert_has(
        &report.expect(0).stdout,
        &["mean 75.0", "uncompiled: typo\n"],
    );
}
