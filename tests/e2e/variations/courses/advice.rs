//! A note or an explanation appears only if its cause was observed.

use super::{Example, MANIFEST, course};

const LIBRARY: &str = "pub fn one() -> u8 { support::ONE }";
const DEPENDENCY: &str = "[dependencies]\nsupport = { path = '../../crates/support' }\n";

/// Returns a course whose exercise uses a crate of the course.
fn with_support_crate(manifest: &str) -> Example {
    let course = course(
        "",
        &[
            ("Cargo.toml", manifest),
            ("src/lib.rs", LIBRARY),
            (
                "tests/a.rs",
                "#[test] fn one() { assert_eq!(lists::one(), 1); }",
            ),
        ],
    );
    course.write("course/templates/lists", &[("Cargo.toml", manifest)]);
    course.write(
        "course/crates/support",
        &[
            ("Cargo.toml", &MANIFEST.replace("lists", "support")),
            ("src/lib.rs", "pub const ONE: u8 = 1;"),
        ],
    );
    course
}

#[test]
fn manifest_is_blamed_only_for_errors_that_it_causes() {
    let manifest = format!("{MANIFEST}{DEPENDENCY}");
    let course = with_support_crate(&manifest);

    let no_edition = manifest.replace("edition = '2024'", "");
    let unavailable = format!("{manifest}time = '0.3'");
    let not_toml = format!("{manifest}[oops");
    let other_version = format!("{MANIFEST}[dependencies]\nsupport = '9'\n");
    for (manifest, code, files) in [
        // Another version can cause an error that does not name the crate.
        (
            &other_version,
            "use support::ONE;\npub fn one() -> u16 { ONE }",
            "src/lib.rs Cargo.toml",
        ),
        (&other_version, "pub fn one() -> u8 { typo }", "src/lib.rs"),
        (
            &manifest,
            "pub fn one() -> u8 { support::TWO }",
            "src/lib.rs",
        ),
        (&no_edition, "pub fn one() -> u8 { typo }", "src/lib.rs"),
        (
            &no_edition,
            "pub async fn wait() {}",
            "Cargo.toml src/lib.rs",
        ),
        (&unavailable, "pub fn one() -> u8 { time }", "src/lib.rs"),
        (&unavailable, "pub use time::Date;", "Cargo.toml src/lib.rs"),
        (
            &manifest,
            "include!(env!(\"OUT_DIR\"));",
            "build.rs src/lib.rs",
        ),
        (&not_toml, LIBRARY, "Cargo.toml"),
    ] {
        let graded = course.submit(&[
            ("Cargo.toml", manifest),
            ("src/lib.rs", code),
            ("build.rs", "fn main() {}"),
        ]);
        let exercise = &graded.0["exercises"][0];
        let errors = exercise["errors"].as_array().into_iter().flatten();
        let blamed: Vec<&str> = errors.filter_map(|error| error["file"].as_str()).collect();

        assert_eq!(blamed.join(" "), files, "{exercise:#}");
        // The script is not blamed for an error, but may have written any source.
        let findings = exercise["findings"].to_string();
        assert!(findings.contains("build"), "{exercise:#}");
    }

    // Work that passes is not told to move, and may rename a dependency.
    let renamed = manifest.replace("support = {", "base = { package = 'support',");
    let graded = course.submit(&[
        ("Cargo.toml", &renamed),
        ("src/lib.rs", &LIBRARY.replace("support", "base")),
        ("src/old.rs", "pub fn one() -> u8 { 0 }"),
    ]);
    graded.assert_verdicts("one=passed");
    assert!(!graded.0.to_string().contains("old.rs"));
}

#[test]
fn file_without_a_place_is_named_even_with_full_marks() {
    let library = ("src/lib.rs", "pub const ONE: u8 = 1;");
    let test = "#[test] fn one() { assert_eq!(lists::ONE, 1); }";
    let example = course("", &[library, ("tests/a.rs", test)]);
    example.write("upload", &[("lib.rs", library.1), ("scratch.rs", "")]);

    let report = example.run("grade upload").expect(0).stdout;

    assert!(report.contains("100.00"), "{report}");
    assert!(report.contains("`scratch.rs` was not graded"), "{report}");
}
