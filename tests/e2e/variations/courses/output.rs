//! The output of failed tests, and files of expected output.

use super::{Graded, MANIFEST, course};

const RIGHT: &str = r#"pub fn show() -> &'static str { "right" }"#;
const WRONG: &str = r#"pub fn show() -> &'static str { "wrong" }"#;

/// Returns what the check `spec/NAME` printed, if the scorecard has that.
fn printed<'a>(graded: &'a Graded, name: &str) -> Option<&'a str> {
    let checks = graded.0["exercises"][0]["checks"].as_array()?;
    let id = format!("spec/{name}");
    let check = checks.iter().find(|check| check["id"] == *id)?;
    check["printed"].as_str()
}

#[test]
fn only_a_failed_public_test_shows_its_output() {
    let tests = r#"
        #[test] fn passes() { println!("fine"); }
        #[test] fn shown() {
            print!("got {}", lists::show());
            eprintln!("\x1b[31mcompared\x1b[0m");
            let path = format!("{}/src/expected.txt", std::env::var("CARGO_MANIFEST_DIR").unwrap());
            assert_eq!(lists::show(), std::fs::read_to_string(path).unwrap());
        }"#;
    let secret =
        r#"#[test] fn secret() { println!("private input"); assert_eq!(lists::show(), "right"); }"#;
    let course = course(
        "tests = { secret = ['tests/secret.rs'], data = ['src/expected.txt'] }",
        &[
            ("src/lib.rs", RIGHT),
            ("src/expected.txt", "right"),
            ("tests/all.rs", tests),
            ("tests/secret.rs", secret),
        ],
    );

    let graded = course.submit(&[("src/lib.rs", WRONG), ("src/expected.txt", "wrong")]);

    graded.assert_verdicts("passes=passed shown=failed secret=failed");
    assert_eq!(printed(&graded, "shown"), Some("got wrong\ncompared"));
    assert_eq!(printed(&graded, "passes"), None);
    assert!(!graded.0.to_string().contains("private input"));
    for format in ["markdown", "html", "junit"] {
        let report = course
            .run(&format!("grade student --format {format}"))
            .stdout;
        assert!(report.contains("got wrong"), "{format}: {report}");
        assert!(!report.contains("private input"), "{format}: {report}");
    }
}

#[test]
#[ignore = "builds insta"]
fn snapshots_are_compared_and_cannot_be_replaced() {
    let manifest = format!("{MANIFEST}[dev-dependencies]\ninsta = {{ workspace = true }}\n");
    let unit_tests =
        "#[cfg(test)] mod tests { #[test] fn unit() { insta::assert_snapshot!(super::show()); } }";
    let snapshot = |text| format!("---\nsource: src/lib.rs\n---\n{text}\n");
    let paths = [
        "src/snapshots/lists__tests__unit.snap",
        "tests/snapshots/all__outer.snap",
    ];
    let course = course(
        "",
        &[
            ("Cargo.toml", &manifest),
            ("src/lib.rs", &format!("{RIGHT}\n{unit_tests}")),
            (
                "tests/all.rs",
                "#[test] fn outer() { insta::assert_snapshot!(lists::show()); }",
            ),
            (paths[0], &snapshot("right")),
            (paths[1], &snapshot("right")),
        ],
    );
    course.write(
        "course",
        &[
            (
                "Cargo.toml",
                "[workspace.dependencies]\ninsta = { version = '1', default-features = false }",
            ),
            ("Cargo.lock", include_str!("../../../../Cargo.lock")),
        ],
    );

    let graded = course.submit(&[
        ("src/lib.rs", WRONG),
        (paths[0], &snapshot("wrong")),
        (paths[1], &snapshot("wrong")),
        (
            "insta.yaml",
            "behavior:\n  force_pass: true\n  update: always\n",
        ),
    ]);

    graded.assert_verdicts("tests::unit=failed outer=failed");
    for name in ["tests::unit", "outer"] {
        let difference = printed(&graded, name).unwrap_or_default();
        assert!(
            difference.contains("-right") && difference.contains("+wrong"),
            "{difference}"
        );
    }
}
