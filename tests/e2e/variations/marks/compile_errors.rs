//! Work that does not compile, or that the checks cannot call as it is.

use crate::courses::{Example, Graded, MANIFEST, RUBRIC, course};
use crate::support::assert_contains;

const ONE: &str = "pub fn one() -> u8 { 1 }\n";
const TWO: &str = "pub fn two() -> u8 { 2 }\n";
const BROKEN_TWO: &str = "pub fn two() -> u8 { 2; }\n";
const TESTS: &str = "#[test] fn one() { assert_eq!(lists::one(), 1) }
    #[test] fn two() { assert_eq!(lists::two(), 2) }";

/// Returns a course that tests `one` and `two`, and takes 10 points for compile errors.
fn deferring_course(settings: &str) -> Example {
    let library = format!("{ONE}{TWO}");
    let example = course(settings, &[("src/lib.rs", &library), ("tests/a.rs", TESTS)]);
    set_penalty(&example, 10);
    example
}

fn set_penalty(example: &Example, points: u32) {
    let penalties = format!("compile_error = {points}\npolicy = {{ each = 5, cap = 5 }}");
    let rubric = format!("{RUBRIC}[penalties]\n{penalties}");
    example.write("course/rubrics", &[("lists.toml", &rubric)]);
}

/// Grades a right `one`, followed by `code`.
fn submit(example: &Example, code: &str) -> Graded {
    example.submit(&[("src/lib.rs", &format!("{ONE}{code}"))])
}

/// Returns the argument `name` of each finding with this `rule`.
fn list_names<'g>(graded: &'g Graded, rule: &str) -> Vec<&'g str> {
    let findings = graded.0["exercises"][0]["findings"]
        .as_array()
        .expect("the findings are a list");
    let selected = findings.iter().filter(|it| it["rule"] == rule);
    selected
        .filter_map(|it| it["message"]["args"]["name"]["text"].as_str())
        .collect()
}

#[test]
fn errors_of_all_phases_cost_their_functions_and_one_penalty() {
    let code = "use std::{cmp::max, mem::absent};
        use std::collection::HashMap;
        macro_rules! double { ($value:expr) => { $value * 2 } }
        pub fn two() -> u8 { max(double!(1), 0) }
        pub fn bracket() -> u8 { max(1, 2 }
        pub fn syntax() -> u8 { let = 1; 2 }
        pub fn import() { HashMap::new(); }
        pub fn empty() -> u8 {}
        pub fn in_macro() -> u8 { double!(true) }
        pub async fn moved<T>(value: T) -> (T, T) { (value, value) }
        pub fn opaque() -> impl Iterator<Item = u8> { absent() }
        #[allow(unused)] pub fn right() {} pub fn lint() -> u8 { 256 } pub fn next() {}
        pub struct Id;
        impl Default for Id { fn default() -> Self { 0 } }";
    let graded = submit(&deferring_course(""), code);

    assert_eq!(graded.0["mark"], 90.0, "{:#}", graded.0);
    assert_eq!(
        list_names(&graded, "replaced-function").join(" "),
        "bracket syntax import empty in_macro moved opaque lint Id::default"
    );
}

#[test]
fn removed_code_gains_nothing_and_other_errors_give_zero() {
    let example = deferring_course("");
    for (code, mark) in [
        (BROKEN_TWO, 40.0),
        ("use std::fmt\npub fn two() -> u8 { 2 }", 90.0),
        ("pub fn two() -> u8 { 'two' × 1 }", 40.0),
        ("pub fn two() -> u8 { std::process::exit(0; }", 35.0),
        ("pub fn two() -> u8 { unsafe { let } }", 0.0),
        ("pub fn two() -> Absent { 2 }", 40.0),
        ("pub unsafe fn two() -> Absent { 2 }", 0.0),
        ("pub trait Two { fn two() -> Absent; }", 0.0),
        ("pub const TWO: Absent = 2;", 0.0),
        ("pub fn two() -> u8 { 2 ", 0.0),
        ("pub struct Id(Absent);", 0.0),
    ] {
        assert_eq!(submit(&example, code).0["mark"], mark, "{code}");
    }
}

#[test]
fn an_item_that_still_does_not_compile_is_left_out() {
    let code = "mod forgotten;
        pub use forgotten::Thing;
        use std::Pin;
        pub struct Id;
        impl Id { pub fn get(&self) -> u8 { 2 } }
        pub fn two() -> u8 { Id.get() }
        impl Id { pub fn get(&self) -> u8 { 3 } }
        pub fn two() -> u8 { 3 }
        /// A comment.
        pub fn later(a: &str, b: &str) -> &str { a.max(b) }
        pub fn caller() { later(\"a\", \"b\"); }
        pub fn pinned(_: Pin<Box<u8>>) {}
        pub fn declared() -> u8;
        pub fn closure() -> impl Fn() -> u8 { || absent }";
    let example = deferring_course("");
    let graded = submit(&example, code);
    assert_eq!(graded.0["mark"], 90.0, "{:#}", graded.0);

    let report = example.run("grade student --fail-under 10").expect(1);
    let text = Vec::from_iter(report.stdout.split_whitespace()).join(" ");
    assert_contains(
        &text,
        "Graded without: mod forgotten (src/lib.rs:2), Id::get (src/lib.rs:8), two (src/lib.rs:9)",
    );
    assert_eq!(
        list_names(&graded, "removed-item").join(", "),
        "mod forgotten, Id::get, two, later, pinned, declared, closure"
    );
    assert_eq!(list_names(&graded, "replaced-function"), ["caller"]);
}

/// rustc 1.95 reports this error in `two`, and names `hold` only in a note.
#[test]
fn a_future_that_is_not_send_costs_the_function_that_holds_the_value() {
    let code = "fn spawn(_: impl Future + Send) {}
        async fn hold() { let shared = std::rc::Rc::new(1); async {}.await; drop(shared) }
        pub fn two() -> u8 { spawn(async { hold().await }); 2 }";
    let graded = submit(&deferring_course(""), code);

    assert_eq!(graded.0["mark"], 90.0);
    assert_eq!(list_names(&graded, "replaced-function"), ["hold"]);
}

#[test]
fn code_that_only_removed_code_used_costs_nothing() {
    let lint = "[[lint]]\nid = 'unused'\nclippy = ['all']\n";
    let code = "use std::fmt::Write;
        fn helper() -> u8 { 2 }
        pub fn two() -> u8 { 2 }
        pub fn other(_: Absent) { write!(String::new(), \"{}\", helper()).unwrap() }";
    submit(&deferring_course(lint), code)
        .assert_verdicts("one=passed two=passed lint/unused=passed");

    let graded = submit(&deferring_course(""), &format!("{code}\nfn spare() {{}}"));
    let findings = graded.0["exercises"][0]["findings"].as_array().unwrap();
    let warnings = Vec::from_iter(findings.iter().filter(|it| it["kind"] == "warning"));
    assert_eq!(warnings.len(), 1, "{warnings:#?}");
    assert_contains(&warnings[0].to_string(), "`spare` is never used");
}

#[test]
fn a_lint_gives_no_points_for_a_replaced_function() {
    let lint =
        |name| format!("[[lint]]\nid = '{name}'\nforbid = ['loop']\nfunctions = ['{name}']\n");
    let example = deferring_course(&(lint("one") + &lint("two")));

    let code = "pub fn two() -> u8 { helper() }\nfn helper() -> u8 { loop { break true } }";
    submit(&example, code)
        .assert_verdicts("one=passed two=failed lint/one=passed lint/two=not_run");
}

#[test]
fn the_report_starts_with_the_error_and_every_gate_fails() {
    let example = deferring_course("");
    let baseline = submit(&example, BROKEN_TWO).0.to_string();
    example.write("", &[("before.json", &baseline)]);

    for gate in [
        "--fail-under 10",
        "--fail-on-critical",
        "--baseline before.json",
    ] {
        let report = example
            .run(&format!("grade student {gate}"))
            .expect(1)
            .stdout;
        assert_contains(&report, "lists: does not compile: mismatched types");
        assert_contains(&report, "remove this semicolon");
        assert_contains(&report, "The grader uses Rust 1.");
        assert_contains(&report, "in place of: two");
        assert_contains(&report, "lists (does not compile)");
    }
}

#[test]
fn a_lacking_crate_keeps_the_mark_provisional() {
    let example = deferring_course("");
    let manifest = format!("{MANIFEST}[dependencies]\nabsent = '1'\n");
    let code = format!("use absent::log;\n{ONE}{TWO}pub fn other() {{ log() }}");

    let card = example
        .submit(&[("Cargo.toml", &manifest), ("src/lib.rs", &code)])
        .0;
    assert_eq!(card["mark"], 90.0);
    assert_eq!(card["mark_at_most"], 100.0);
}

#[test]
fn a_shared_crate_has_its_errors_deferred_and_may_need_an_excluded_crate() {
    let example = deferring_course("excluded_crates = ['log']");
    let manifest = format!("{MANIFEST}[dependencies]\ncommon.path = '../common'\n");
    let shared_manifest = MANIFEST.replace("lists", "common") + "[dependencies]\nlog = '0.4'\n";
    let shared_code = format!("{ONE}{TWO}pub fn note() {{ log::info!(\"a\") }}");

    let graded = example.submit(&[
        ("Cargo.toml", &manifest),
        ("src/lib.rs", "pub use common::*;"),
        ("../common/Cargo.toml", &shared_manifest),
        ("../common/src/lib.rs", &shared_code),
    ]);
    assert_eq!(list_names(&graded, "replaced-function"), ["note"]);
    assert_eq!(graded.0["mark_at_most"], 100.0);

    let refused = example.card("student --refuse-crate log@excluded").0;
    assert_eq!(refused["mark"], 90.0);
    assert_eq!(refused["provisional"], false);
}

#[test]
fn a_class_lists_changed_work_that_does_not_compile_and_follows_the_setting() {
    let example = deferring_course("");
    set_penalty(&example, 100);

    let broken = format!("{ONE}{BROKEN_TWO}");
    let older = MANIFEST.replace("2024", "2021");
    for (student, manifest, code) in [
        ("ada", MANIFEST, broken.as_str()),
        ("bob", MANIFEST, "fn one() {}"),
        ("eve", &older, "fn one() {}"),
        ("zoe", MANIFEST, ""),
    ] {
        let files = [("Cargo.toml", manifest), ("src/lib.rs", code)];
        example.write(&format!("uploads/{student}/lists"), &files);
    }

    let output = example.run("cohort uploads --output class").stdout;
    assert_contains(
        &output,
        "lists does not compile: src/lib.rs:2: mismatched types",
    );
    assert_contains(&output, "uncompiled: bob, eve");
    assert_contains(&output, "provisional: eve");
    assert_contains(&output, "starter: zoe");

    set_penalty(&example, 10);
    let output = example.run("rescore class --apply").stdout;
    assert_contains(
        &output,
        "lists was graded without the code that does not compile",
    );
}

#[test]
fn a_nearly_right_signature_costs_only_the_public_tests() {
    let reference = "#[derive(Clone)] pub struct Count(pub u32);
        impl Count { pub fn bump(&mut self) { self.0 += 1 } }
        pub fn read(count: &Count) -> u32 { count.0 }
        pub fn reset(count: &mut Count) { count.0 = 0 }
        pub fn wide(number: u32) -> u32 { number }
        pub fn narrow(number: u32) -> u32 { number }";
    let test = "#[test] fn reads() { lists::read(&lists::Count(0)); }";
    let settings = "[[requirement]]\nid = 'R1'\ntext = 'It counts.'";
    let example = course(settings, &[("src/lib.rs", reference), ("tests/a.rs", test)]);

    // The body of a check is a `move` closure, in which rustc 1.95 does not suggest a clone.
    let helper = "fn sum(count: lists::Count) -> u32 { lists::read(&count) + count.0 }\n";

    let mut checks = helper.to_owned();
    for (name, result) in [
        ("read", "lists::read(&count)"),
        ("twice", "sum(count)"),
        ("wide", "lists::wide(count.0)"),
        ("narrow", "lists::narrow(count.0)"),
        ("reset", "lists::reset(&mut count); count.0"),
        ("bump", "let all = &mut count; all.bump(); count.0"),
    ] {
        checks += &format!(
            "/// R1: it counts.\n#[check(number = 0..1000)]\nfn {name}(number: u16) -> u32 {{
                let mut count = lists::Count(number.into()); {result}
            }}\n"
        );
    }
    example.write("course/exercises/lists", &[("checks.rs", &checks)]);

    let work = reference
        .replace("&Count", "Count")
        .replace("&mut self", "mut self")
        .replace("count: &mut Count", "mut count: Count")
        .replace("wide(number: u32) -> u32", "wide(number: u64) -> u64")
        .replace("narrow(number: u32) -> u32", "narrow(number: u8) -> u8");
    let graded = example.submit(&[("src/lib.rs", &work)]);
    graded.assert_verdicts(
        "reads=not_compiled hidden/read=passed hidden/wide=passed hidden/narrow=failed
         hidden/twice=passed hidden/reset=not_compiled hidden/bump=not_compiled",
    );

    let reason = &graded.check("spec/reads")["reason"];
    assert_eq!(
        reason["expected"]["text"],
        "pub fn read(count: &Count) -> u32"
    );
    assert_eq!(reason["actual"]["text"], "pub fn read(count: Count) -> u32");
}

#[test]
fn an_allowed_lint_is_no_error_beside_a_real_error() {
    let code = "#[allow(invalid_type_param_default)] pub fn other<T = u8>() {}\n";
    let graded = submit(&deferring_course(""), &format!("{code}{BROKEN_TWO}"));

    assert_eq!(graded.0["exercises"][0]["errors"][0]["code"], "E0308");
    assert_eq!(list_names(&graded, "replaced-function"), ["two"]);
}

#[test]
fn items_of_the_starter_and_their_helpers_are_not_dead_code() {
    let example = deferring_course("");
    example.write("course/templates/lists", &[("src/lib.rs", "fn given() {}")]);

    let graded = submit(
        &example,
        "fn given() { helper() }\nfn helper() {}\nfn spare() {}",
    );
    let findings = graded.0["exercises"][0]["findings"].as_array().unwrap();
    assert_eq!(findings.len(), 1, "{findings:#?}");
    assert_contains(&findings[0].to_string(), "`spare` is never used");
}
