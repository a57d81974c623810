//! Lints give points for clippy, rustfmt and forbidden items.

use std::fs;

use sandbox::testing::lacks;

use crate::courses::adoption::{adopt, write, write_crate};
use crate::courses::{Example, Graded, course};
use crate::support::{cache, scratch};
use moulinette_host::toolchain::Toolchain;
use moulinette_model::lint::Tool;

mod builds;
mod hiding;
mod hosts;
mod starters;

const LINTS: &str = "
[[lint]]
id = 'clippy'
clippy = ['all', 'unwrap_used']

[[lint]]
id = 'format'
rustfmt = true

[[lint]]
id = 'own-sort'
forbid = ['slice::sort', 'std::collections::BTreeSet', 'std::dbg', 'loop']
";

const RUBRIC: &str = "exercise = 'lists'
criterion = [
    { id = 'tests', title = 'Tests', points = 70, checks = ['*'] },
    { id = 'style', title = 'Style', points = 20, checks = ['lint/*'], per_finding = 3 },
    { id = 'own', title = 'Own work', points = 10, checks = ['lint/own-sort'] },
]
penalties.warning = { each = 1, cap = 5 }
";

/// Passes the test and all lints.
const SOLUTION: &str = "pub fn smallest(values: &[u8]) -> Option<u8> {
    values.iter().copied().min()
}
";

const TEST: &str = "#[test] fn smallest() { assert_eq!(lists::smallest(&[2, 1]), Some(1)); }";

/// Returns a course with these `lints`, or `None` if this host lacks one of the tools.
fn with_lints(lints: &str) -> Option<Example> {
    let toolchain = Toolchain::locate("rustc".as_ref(), cache()).expect("Rust is installed");
    for tool in [Tool::Clippy, Tool::Rustfmt] {
        if lacks(tool.name(), toolchain.tool_version(tool).is_ok()) {
            return None;
        }
    }

    let reference = [("src/lib.rs", SOLUTION), ("tests/a.rs", TEST)];
    Some(course(lints, &reference))
}

/// Returns the findings of a lint, each as `FILE:LINE RULE` without `src/` and `clippy::`.
fn findings(graded: &Graded, id: &str) -> Vec<String> {
    let mut lines = Vec::new();
    for finding in graded.check(id)["findings"]
        .as_array()
        .into_iter()
        .flatten()
    {
        let text = |key: &str| finding[key].as_str().unwrap_or_default();
        let file = text("file").trim_start_matches("src/");
        let rule = text("rule").trim_start_matches("clippy::");
        lines.push(format!("{file}:{} {rule}", finding["line"]));
    }
    lines
}

#[test]
fn findings_are_charged_once_and_shown_with_their_suggestions() {
    let Some(course) = with_lints(LINTS) else {
        return;
    };
    course.write("course", &[("rubrics/lists.toml", RUBRIC)]);
    let library = "pub fn smallest(values: &[u8]) -> Option<u8> {
    let mut all = values.to_vec();
    all.sort();
    let unused = 1;
    return all.first().copied();
}
pub fn  compare(a: u8) {
    a == a;
}
";

    let graded = course.submit(&[("src/lib.rs", library)]);

    let expected = [
        "lib.rs:5 needless_return",
        "lib.rs:8 eq_op",
        "lib.rs:8 no_effect",
    ];
    assert_eq!(findings(&graded, "lint/clippy"), expected);
    assert_eq!(findings(&graded, "lint/format"), ["lib.rs:7 rustfmt"]);
    let forbidden = &graded.check("lint/own-sort")["findings"][0];
    let range = ["line", "column", "end_line", "end_column"].map(|key| forbidden[key].as_u64());
    assert_eq!(range, [3, 9, 3, 13].map(Some));
    // Four findings cost 12 points, the call 10, and only one of the two warnings 1.
    assert_eq!(graded.0["mark"], 77.0);
    assert!(graded.0["tools"]["clippy"].is_string() && graded.0["tools"]["rustfmt"].is_string());

    for (format, place) in [
        ("terminal", "src/lib.rs:5:5"),
        ("html", "src/lib.rs:5:5"),
        ("markdown", "src/lib.rs:5:5"),
        ("junit", "src/lib.rs:5:5"),
        ("github", "src/lib.rs,line=5,col=5,endColumn=32"),
    ] {
        let mut report = course
            .run(&format!("grade student --format {format}"))
            .stdout;
        // The findings of three lints do not fit on one screen.
        if format == "terminal" {
            course.run("grade student --output card.json").expect(0);
            report += &course.run("explain lists --scorecard card.json").stdout;
        }

        for text in [
            place,
            "+    all.first().copied()",
            "+pub fn compare",
            "slice::sort",
        ] {
            assert!(report.contains(text), "{format} lacks `{text}`:\n{report}");
        }
    }

    let many = format!(
        "{SOLUTION}pub fn f(a: Option<u8>) {{\n{}}}\n",
        "    a.unwrap();\n".repeat(9)
    );
    assert_eq!(course.submit(&[("src/lib.rs", &many)]).0["mark"], 80.0);

    // More findings than a scorecard keeps must not cost less.
    let too_many = many.replace("    a.unwrap();\n", &"    a.unwrap();\n".repeat(56));
    assert_eq!(course.submit(&[("src/lib.rs", &too_many)]).0["mark"], 80.0);
}

#[test]
fn only_the_students_own_code_earns_or_costs_points() {
    let Some(course) = with_lints(LINTS) else {
        return;
    };
    let starter = "pub fn  given(values: &mut Vec<u8>) -> usize {
    values.sort();
    return values.len();
}

pub fn count(_values: &Vec<u8>) -> usize {
    panic!()
}

#[allow(clippy::needless_return)]
pub fn smallest(values: &[u8]) -> Option<u8> {
    panic!()
}
";
    course.write("course/templates/lists", &[("src/lib.rs", starter)]);
    let untouched = "smallest=failed lint/clippy=not_run lint/format=not_run lint/own-sort=not_run";
    let uncompiled = untouched
        .replace("failed", "not_run")
        .replace("not_run", "not_compiled");

    let formatted = starter.replace("fn  ", "fn ");
    let commented = format!("// Mine.\nuse std::{{fmt, io}};\n\n{formatted}");
    for (library, verdicts) in [
        (starter, untouched),
        (&commented, untouched),
        ("", &uncompiled),
        ("pub fn other() -> u8 {\n    1\n}\n", &uncompiled),
        ("pub fn smallest() -> u8 {\n    true\n}\n", &uncompiled),
    ] {
        course
            .submit(&[("src/lib.rs", library)])
            .assert_verdicts(verdicts);
    }

    // The copies of the starter's statements are the student's.
    let solved = starter
        .replace("_values", "list")
        .replacen(
            "panic!()",
            "let mut values = list.to_vec();\n    values.sort();\n    return values.len();",
            1,
        )
        .replace("panic!()", "return values.iter().copied().min();");
    let graded = course.submit(&[("src/lib.rs", &solved)]);
    assert_eq!(
        findings(&graded, "lint/clippy"),
        ["lib.rs:9 needless_return"]
    );
    assert_eq!(findings(&graded, "lint/own-sort"), ["lib.rs:8 forbid"]);
    assert_eq!(graded.check("lint/format")["verdict"], "passed");
}

#[test]
fn a_limited_rule_covers_its_functions_and_their_helpers() {
    let lints = "[[lint]]\nid = 'own'\nforbid = ['slice::sort', 'for', 'crate::given']\nfunctions = ['smallest']";
    let Some(course) = with_lints(lints) else {
        return;
    };
    let given = "pub fn given() {}\n";
    let starter = format!("{given}pub fn allowed() {{}}\n");
    course.write("course/templates/lists", &[("src/lib.rs", &starter)]);
    course.write(
        "course/reference/lists",
        &[("src/lib.rs", &format!("{given}{SOLUTION}"))],
    );
    let library = "pub fn given() {}
pub fn allowed() { for _ in 0..1 { [1].sort(); } }
pub fn unrelated() { for _ in 0..1 { [1].sort(); } }
fn helper() { for _ in 0..1 {} }
trait Ordered { fn order(&mut self); }
impl Ordered for Vec<u8> { fn order(&mut self) { self.sort(); } }
pub struct Other;
impl Other { pub fn first(&self) { for _ in 0..1 {} } }
pub fn smallest(values: &[u8]) -> Option<u8> {
    let mut all = values.to_vec();
    allowed(); helper(); all.order();
    given();
    all.first().copied()
}";

    let graded = course.submit(&[("src/lib.rs", library)]);

    let expected = ["lib.rs:4 forbid", "lib.rs:6 forbid", "lib.rs:12 forbid"];
    assert_eq!(findings(&graded, "lint/own"), expected);

    // Only the compiler can tell that `depth` is called, and that `count` is not.
    let library = "pub struct Node;
impl Node { fn depth(&self) -> u8 { for _ in 0..1 {} 0 } }
pub fn count() { for _ in 0..1 {} }
struct Items;
impl Iterator for Items { type Item = Node; fn next(&mut self) -> Option<Node> { for _ in 0..1 {} None } }
fn inner() { [1].sort(); }
#[allow(deprecated)]
pub fn smallest(values: &[u8]) -> Option<u8> {
    let count = Items.map(|node| node.depth()).count();
    include!(\"body.txt\");
    values.iter().copied().skip(count).min()
}";
    let body = "{ for _ in 0..1 { inner(); } }";
    let graded = course.submit(&[("src/lib.rs", library), ("src/body.txt", body)]);
    let places = ["body.txt:1", "lib.rs:2", "lib.rs:5", "lib.rs:6"];
    let expected = places.map(|place| format!("{place} forbid"));
    assert_eq!(findings(&graded, "lint/own"), expected);

    let elsewhere =
        "pub fn allowed() { let _ = 1; }\npub fn smallest(_: &[u8]) -> Option<u8> { panic!() }";
    let graded = course.submit(&[("src/lib.rs", elsewhere)]);
    graded.assert_verdicts("smallest=failed lint/own=not_run");
}

#[test]
#[ignore = "grades many submissions"]
fn a_limited_rule_covers_traits_and_macros_unless_they_are_out_of_reach() {
    let lints = "[[lint]]\nid = 'own'\nforbid = ['for']\nfunctions = ['smallest']";
    let Some(course) = with_lints(lints) else {
        return;
    };
    course.write(
        "course/templates/lists",
        &[("src/lib.rs", "pub struct Given;")],
    );

    // Each line that ends with `//` has a finding.
    let traits = "pub struct Given; struct Field; struct Outer { field: Field }
struct Shown; enum Sign { Minus } use Sign::*; struct Renamed; type Alias = Renamed; pub struct Far;
impl From<u8> for Field { fn from(_: u8) -> Self { LOOP Self } } //
impl From<Field> for u8 { fn from(_: Field) -> u8 { LOOP 0 } } //
impl std::fmt::Display for Shown { fn fmt(&self, _: &mut std::fmt::Formatter) -> std::fmt::Result { LOOP Ok(()) } } //
impl std::ops::Neg for Sign { type Output = (); fn neg(self) { LOOP } } //
impl std::ops::Not for Alias { type Output = (); fn not(self) { LOOP } } //
const _: () = { impl Given { fn hidden() { LOOP } } }; //
impl From<u8> for Far { fn from(_: u8) -> Self { LOOP Self } }
impl Drop for Given { fn drop(&mut self) { LOOP } }
pub fn smallest(values: &[u8]) -> Option<u8> {
    let _: u8 = Outer { field: 1.into() }.field.into();
    Shown.to_string(); -Minus; !Renamed; Given::hidden();
    values.iter().copied().min()
}";
    let macros = "macro_rules! define { ($name:ident, $first:block) => {
    pub fn $name(values: &[u8]) -> Option<u8> { $first inner(); values.iter().copied().min() }
    pub fn other() { LOOP }
} }
fn inner() { LOOP } //
pub fn unrelated() { LOOP }
define!(smallest, { LOOP }); //";

    for library in [traits, macros] {
        let library = library.replace("LOOP", "for _ in 0..1 {}");
        let mut expected = Vec::new();
        for (index, line) in library.lines().enumerate() {
            if line.ends_with("//") {
                expected.push(format!("lib.rs:{} forbid", index + 1));
            }
        }

        let graded = course.submit(&[("src/lib.rs", &library)]);
        assert_eq!(findings(&graded, "lint/own"), expected);
    }
}

#[test]
fn lints_need_a_pass_that_the_starter_lacks() {
    let lints = "[[lint]]\nid = 'own'\nforbid = ['for']";
    let tests = "#[test] fn none() { assert_eq!(lists::smallest(&[]), None); }
        #[test] fn one() { assert_eq!(lists::smallest(&[7]), Some(7)); }
        #[test] fn two() { assert_eq!(lists::smallest(&[2, 1]), Some(1)); }";
    let library = |body| format!("pub fn smallest(values: &[u8]) -> Option<u8> {{ {body} }}");
    let course = course(lints, &[("src/lib.rs", SOLUTION), ("tests/a.rs", tests)]);
    course.write(
        "course/templates/lists",
        &[("src/lib.rs", &library("None"))],
    );

    for (body, verdict) in [
        ("Some(0)", "not_run"),
        ("let _ = 0; None", "not_run"),
        ("values.first().copied()", "passed"),
    ] {
        let graded = course.submit(&[("src/lib.rs", &library(body))]);
        assert_eq!(graded.check("lint/own")["verdict"], verdict, "{body}");
    }
}

#[test]
fn adoption_keeps_the_settings_of_both_tools() {
    let root = scratch();
    let root = root.path();
    write_crate(root, "start/lists", "lists", "");
    write_crate(root, "done/lists", "lists", SOLUTION);
    let files = [
        ("done/lists/tests/a.rs", TEST),
        ("done/lists/.clippy.toml", "msrv = '1.70'"),
        ("start/rustfmt.toml", "tab_spaces = 2"),
    ];
    write(root, &files);

    adopt(root, "").expect(0);

    let read = |name| fs::read_to_string(root.join("course/exercises/lists").join(name)).unwrap();
    assert_eq!(read("clippy.toml"), "msrv = '1.70'");
    assert_eq!(read("rustfmt.toml"), "tab_spaces = 2");
}

#[test]
fn names_of_nothing_are_errors_of_the_course() {
    let lints = "lint = [
        { id = 'a', forbid = ['slice::sorte', 'Vec::push', 'std::mem::swop', 'std::mem', 'f64', 'str::len'] },
        { id = 'b', clippy = ['all', 'unwrap_use', 'cargo'], functions = ['smalest'] },
        { id = 'c', rustfmt = true },
        { id = 'd', forbid = ['std::iter::Iterator', 'std::clone::Clone', 'std::ops::Mul::mul', 'u32::MAX', 'std::line'] },
        { id = 'e', clippy = ['disallowed_types'] },
    ]";
    let Some(course) = with_lints(lints) else {
        return;
    };
    course.write(
        "course",
        &[
            ("clippy.toml", "no-such-key = 1"),
            ("rustfmt.toml", "max_width = 'a'"),
        ],
    );
    course.write("student/lists", &[("src/lib.rs", SOLUTION)]);

    let outcome = course.run("grade student").expect(3);
    let checked = course.run("rubric check").expect(3);

    assert!(outcome.stdout.is_empty(), "{outcome:?}");
    assert!(
        checked
            .stderr
            .contains("exercises/lists/exercise.toml:7:38"),
        "{checked:?}"
    );
    for text in [
        "`slice::sorte` names no",
        "`Vec::push` names no",
        "`std::mem::swop` names no",
        "`std::mem` names no",
        "`u32::MAX` names no",
        "no calls of `std::line`",
        "`std::iter::Iterator` is a trait",
        "`std::clone::Clone` is a trait",
        "calls `std::ops::Mul::mul` implicitly",
        "`disallowed_types` can find nothing",
        "did you mean `unwrap_used`?",
        "the group `cargo`",
        "did you mean `smallest`?",
        "exercises/lists/exercise.toml:6:31",
        "course/clippy.toml:1:1",
        "rustfmt rejects its settings",
    ] {
        assert!(
            outcome.stderr.contains(text),
            "no `{text}`:\n{}",
            outcome.stderr
        );
    }
    assert!(!outcome.stderr.contains("`f64`") && !outcome.stderr.contains("`str::len`"));
}

#[test]
fn bans_in_the_settings_of_clippy_must_match_something() {
    let Some(course) = with_lints("lint = [{ id = 'a', clippy = ['all'] }]") else {
        return;
    };
    let settings = "disallowed-methods = [
        'slice::sorte',
        { path = 'absent::item', allow-invalid = true },
    ]";
    course.write("course", &[("clippy.toml", settings)]);

    let errors = course.run("rubric check").expect(3).stderr;

    assert!(errors.contains("`slice::sorte` names no"), "{errors}");
    assert!(errors.contains("course/clippy.toml:2:"), "{errors}");
    assert!(!errors.contains("`absent::item`"), "{errors}");
}

#[test]
fn verify_requires_the_reference_to_pass_its_lints() {
    let accepted = "[accepted_warnings]\n'lazy-work/full-marks' = 'There is only one test.'\n\
        'unknown-item/*' = 'The starter is empty.'";
    let Some(course) = with_lints(&format!("{LINTS}\n{accepted}")) else {
        return;
    };
    course.run("verify").expect(0);

    course.write(
        "course/reference/lists",
        &[("src/lib.rs", &SOLUTION.replace("fn ", "fn  "))],
    );

    let outcome = course.run("verify").expect(1);
    let printed = outcome.stdout + &outcome.stderr;
    assert!(printed.contains("`lint/format` is failed"), "{printed}");
    assert_eq!(course.submit(&[("src/lib.rs", SOLUTION)]).0["mark"], 100.0);
}

#[test]
fn a_new_lint_in_course_toml_leaves_the_course_valid() {
    let has_tools = with_lints("").is_some();
    if !has_tools {
        return;
    }
    let course = crate::courses::mutants::course_with_samples();
    let rules = "pass_mark = 50\nletter = [{ letter = 'A', from = 0 }]\n[[lint]]\nid = 'format'\nrustfmt = true";
    course.write("course/rubrics", &[("course.toml", rules)]);

    let report = course.run("verify").expect(0).stdout;

    assert!(report.contains("reference/lint/format"), "{report}");
}

#[test]
fn rubric_check_shows_the_shares_and_warns_of_lints_under_star() {
    let example = course(LINTS, &[("src/lib.rs", SOLUTION), ("tests/all.rs", TEST)]);
    let shares = || {
        let shown = example.run("rubric show").expect(0).stdout;
        let row = shown.lines().rfind(|line| line.starts_with("  lists "));
        Vec::from_iter(row.unwrap().split_whitespace()).join(" ")
    };

    let checked = example.run("rubric check").expect(0);
    assert_eq!(shares(), "lists 25.0 - - 75.0 -");
    assert!(
        checked.stderr.contains("`*` gives lints 75.0 %"),
        "{}",
        checked.stderr
    );

    let by_hand = "{ id = 'design', title = 'Design', points = 25, manual = true },\n]";
    let rubric = RUBRIC.replace("\n]", by_hand);
    example.write("course/rubrics", &[("lists.toml", &rubric)]);
    let checked = example.run("rubric check").expect(0);
    assert_eq!(shares(), "lists 56.0 - - 24.0 20.0");
    assert!(
        !checked.stderr.contains("gives lints"),
        "{}",
        checked.stderr
    );
}

#[test]
fn a_critical_ban_counts_the_loops_of_a_starter_that_must_be_rewritten() {
    let lints = "lint = [{ id = 'own', forbid = ['for'], include_starter = true }]";
    let Some(course) = with_lints(lints) else {
        return;
    };
    let starter = SOLUTION.replace("    values", "    for _ in values {}\n    values");
    let rubric = "exercise = 'lists'\ncritical = ['lint/own']\ncritical_cap = 10
        criterion = [{ id = 'all', title = 'All', points = 100, checks = ['*'] }]
        penalties.missing_docs = { each = 1, cap = 5 }";
    course.write(
        "course",
        &[
            ("templates/lists/src/lib.rs", &starter),
            ("rubrics/lists.toml", rubric),
        ],
    );
    course.write("student/lists", &[("src/lib.rs", &starter)]);

    let card = course.run("grade student --format json").expect(0).json();

    let exercise = &card["exercises"][0];
    assert_eq!(exercise["cap"]["checks"][0], "lint/own", "{exercise}");
    assert!(
        exercise["findings"].to_string().contains("`//!`"),
        "{exercise}"
    );
}
