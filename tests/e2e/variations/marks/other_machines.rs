//! Work that builds on the student's machine gets its mark, or no final one.

use serde_json::json;

use crate::courses::{Example, MANIFEST, course};
use crate::support::assert_contains;

const ANSWER: &str = "pub fn answer() -> u8 { 42 }";
const WRONG: &str = "pub fn answer() -> u8 { 41 }";
const BROKEN: &str = "pub fn answer() -> u8 { true }";
const TEST: &str = "#[test] fn answers() { assert_eq!(lists::answer(), 42); }";

fn example() -> Example {
    course("", &[("src/lib.rs", ANSWER), ("tests/all.rs", TEST)])
}

#[test]
fn a_module_is_found_in_any_case_in_any_layout() {
    let example = example();
    let library = "mod util; pub use util::answer;";
    let crate_with = |root, module| [("Cargo.toml", MANIFEST), (root, library), (module, ANSWER)];
    let layouts: [&[(&str, &str)]; 6] = [
        &crate_with("src/lib.rs", "src/Util.rs"),
        &crate_with("src/lib.rs", "src/UTIL/mod.rs"),
        &crate_with("src/Lib.rs", "src/Util.rs"),
        &crate_with("Src/lib.rs", "Src/util.rs"),
        &[("src/lib.rs", library), ("src/Util.rs", ANSWER)],
        &[("lib.rs", library), ("Util.rs", ANSWER)],
    ];

    for (index, files) in layouts.into_iter().enumerate() {
        example.write(&format!("work{index}/lists"), files);

        let card = example.card(&format!("work{index}")).0;
        assert_eq!(card["mark"], 100.0, "{files:?}: {card:#}");
    }
}

#[test]
fn a_file_is_found_as_on_windows() {
    let example = example();
    let by_macro = "macro_rules! declare { ($name:ident) => { mod $name; } } declare!(util);
        pub use util::answer;";
    let by_path = r#"#[path = "parts\\util.rs"] mod util; pub use util::answer;"#;
    let by_inclusion = r#"include!(r"..\Parts\util.rs");"#;

    for (library, path) in [
        (by_macro, "src/Util.rs"),
        (by_path, "src/parts/util.rs"),
        (by_inclusion, "parts/Util.rs"),
    ] {
        let card = example.submit(&[("src/lib.rs", library), (path, ANSWER)]).0;
        assert_eq!(card["mark"], 100.0, "{library}: {card:#}");
    }

    let files = [("src/lib.rs", BROKEN), ("Build.rs", "fn main() {}")];
    assert_eq!(example.submit(&files).0["provisional"], true);
}

#[test]
fn work_waits_if_it_may_need_its_build_script() {
    let example = example();
    let included = "include!(concat!(env!(\"OUT_DIR\"), \"/answer.rs\"));";
    let conditional = "pub fn answer() -> u8 { if cfg!(right) { 42 } else { 0 } }";
    let optional = "pub fn answer() -> u8 { option_env!(\"N\").map_or(0, |_| 42) }";

    for (code, waits) in [
        (included, true),
        ("mod generated; pub use generated::answer;", true),
        (conditional, true),
        (optional, true),
        (ANSWER, false),
        // The script may overwrite these sources.
        (WRONG, true),
        (BROKEN, true),
    ] {
        let files = [("src/lib.rs", code), ("build.rs", "fn main() {}")];
        let card = example.submit(&files).0;

        assert_eq!(card["provisional"], waits, "{code}: {card:#}");
    }

    example.write("loose", &[("lib.rs", included), ("build.rs", "")]);
    let report = example.run("grade loose").expect(0).stdout;
    assert_contains(&report, "build.rs@script");

    let refusal = "grade loose --refuse-crate build.rs --format json";
    assert_eq!(example.run(refusal).expect(0).json()["provisional"], false);
}

#[test]
fn work_waits_if_rustc_calls_a_feature_unstable() {
    let example = example();
    for code in [
        "pub fn answer() -> u8 { let _: Option<!> = None; 42 }",
        "pub fn answer() -> u8 { std::intrinsics::black_box(42) }",
        "#![feature(never_type)] pub fn answer() -> u8 { 42 }",
    ] {
        let card = example.submit(&[("src/lib.rs", code)]).0;

        let requests = &card["exercises"][0]["requested_crates"];
        assert_eq!(*requests, json!(["rust@unstable"]), "{code}");
        assert_eq!(card["mark_at_most"], 100.0, "{code}");
    }

    let mistake = example.submit(&[("src/lib.rs", BROKEN)]);
    assert_eq!(mistake.0["provisional"], false);
}

#[test]
fn work_waits_if_it_may_pass_only_on_another_platform() {
    let example = example();
    for (start, code, waits) in [
        ("use std::os::windows::ffi::OsStrExt;", ANSWER, true),
        (
            "#[cfg(windows)] const A: u8 = 42;",
            "pub fn answer() -> u8 { A }",
            true,
        ),
        ("#[cfg(windows)]", ANSWER, true),
        ("#[cfg(windows)] fn pause() {}", ANSWER, false),
        ("// Not for target_os.\n", BROKEN, false),
    ] {
        let code = format!("{start} {code}");
        let card = example.submit(&[("src/lib.rs", &code)]).0;

        assert_eq!(card["provisional"], waits, "{code}: {card:#}");
    }
}
