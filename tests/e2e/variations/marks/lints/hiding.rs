//! The ways of hiding a finding from clippy or rustfmt, which work only if the course permits them.

use std::fs;

use super::{LINTS, SOLUTION, findings, with_lints};
use crate::courses::{Example, Graded, MANIFEST};

/// Has one finding for clippy.
const NEEDLESS: &str = "pub fn f() -> u8 { return 1; }";

/// Has one finding for rustfmt.
const UNFORMATTED: &str = "pub fn  f() {}";

/// Grades the solution with a module for each of `ways`, in which `CODE` stands for `code`. `root`
/// starts its root file.
fn grade_ways(
    course: &Example,
    root: &str,
    ways: &[(&str, &str)],
    code: &str,
    others: &[(&str, &str)],
) -> Graded {
    let mut library = format!("{root}{SOLUTION}");
    let mut files = Vec::new();
    for (name, text) in ways {
        library += &format!("\npub mod {name};\n");
        files.push((format!("src/{name}.rs"), text.replace("CODE", code) + "\n"));
    }
    files.push(("src/lib.rs".to_owned(), library));

    let mut all = Vec::from_iter(files.iter().map(|(path, text)| (&**path, &**text)));
    all.extend(others);
    course.submit(&all)
}

/// Returns the names of the `ways` whose module has no finding of `rule` in the lint `id`.
fn successful<'w>(graded: &Graded, id: &str, rule: &str, ways: &[(&'w str, &str)]) -> Vec<&'w str> {
    let found = findings(graded, id);
    let mut names = Vec::from_iter(ways.iter().map(|(name, _)| *name));
    names.retain(|name| {
        let mut lines = found.iter();
        !lines.any(|line| line.starts_with(&format!("{name}.")) && line.ends_with(rule))
    });
    names
}

const ATTRIBUTES: [(&str, &str); 10] = [
    ("allow", "#[allow(clippy::needless_return)] CODE"),
    ("inner", "#![allow(clippy::all)] CODE"),
    ("warnings", "#[allow(warnings)] CODE"),
    ("expect", "#[expect(clippy::style, reason = \"mine\")] CODE"),
    ("unscoped", "#[allow(needless_return)] CODE"),
    ("raw", "#[r#allow(r#clippy::all)] CODE"),
    (
        "nested",
        "#[cfg_attr(clippy, cfg_attr(all(), allow(clippy::all)))] CODE",
    ),
    ("active", "#[cfg_attr(unix, allow(clippy::all))] CODE"),
    ("cfg", "#[cfg(not(clippy))] CODE"),
    ("whole", "#![cfg(not(clippy))] CODE"),
];

const SKIPS: [(&str, &str); 4] = [
    ("skip", "#[rustfmt::skip]\nCODE"),
    ("file", "#![cfg_attr(any(), rustfmt::skip)]\nCODE"),
    ("old", "#[cfg_attr(rustfmt, rustfmt_skip)]\nCODE"),
    (
        "macros",
        "#[rustfmt::skip::macros(vec)]\npub fn g() -> Vec<u8> {\n    vec![1,2]\n}",
    ),
];

#[test]
fn attributes_hide_nothing_from_clippy() {
    let Some(course) = with_lints(LINTS) else {
        return;
    };
    let included = [
        ("included", "include!(\"included.txt\");"),
        ("moved", "#[path = \"moved.data\"] pub mod m;"),
    ];
    let hidden = format!("#[allow(clippy::all)] {NEEDLESS}");
    let others = [("src/included.txt", &*hidden), ("src/moved.data", &*hidden)];
    let ways = [&ATTRIBUTES[..], &included].concat();

    let graded = grade_ways(
        &course,
        "#![allow(clippy::all)]\n",
        &ways,
        NEEDLESS,
        &others,
    );

    assert_eq!(
        successful(&graded, "lint/clippy", "needless_return", &ways),
        [""; 0]
    );
    assert_eq!(findings(&graded, "lint/clippy").len(), ways.len());
}

#[test]
fn attributes_built_by_macros_hide_nothing_from_clippy() {
    let Some(course) = with_lints(LINTS) else {
        return;
    };
    let ways = [
        (
            "meta",
            "macro_rules! m { ($a:meta, $i:item) => { #[$a] $i } } m!(allow(clippy::all), CODE);",
        ),
        (
            "word",
            "macro_rules! m { ($a:ident $i:item) => { #[$a(warnings)] $i } } m!(allow CODE);",
        ),
        (
            "cfg",
            "macro_rules! m { ($c:ident $i:item) => { #[cfg(not($c))] $i } } m!(clippy CODE);",
        ),
        ("select", "cfg_select! { clippy => {} _ => { CODE } }"),
        (
            "moved",
            "macro_rules! m { ($a:ident) => { #[$a = \"moved.txt\"] pub mod m; } } m!(path);",
        ),
    ];

    let graded = grade_ways(&course, "", &ways, NEEDLESS, &[("src/moved.txt", NEEDLESS)]);

    assert_eq!(
        successful(&graded, "lint/clippy", "needless_return", &ways),
        [""; 0]
    );
}

#[test]
fn only_the_settings_of_the_course_count() {
    let Some(course) = with_lints(LINTS) else {
        return;
    };
    let settings = [
        ("clippy.toml", "too-many-arguments-threshold = 2"),
        (
            "exercises/lists/rustfmt.toml",
            "fn_params_layout = 'Vertical'",
        ),
    ];
    course.write("course", &settings);
    let manifest = format!("{MANIFEST}rust-version = '1.40'\n[lints.clippy]\nall = 'allow'\n")
        .replace("2024", "2018");
    let own = [
        ("Cargo.toml", &*manifest),
        (
            "clippy.toml",
            "too-many-arguments-threshold = 9\nmsrv = '1.0'",
        ),
        ("rustfmt.toml", "disable_all_formatting = true"),
        (".cargo/config.toml", "build.rustflags = ['-Aclippy::all']"),
    ];
    let ways = [
        ("version", "CODE"),
        ("msrv", "#[clippy::msrv = \"1.0\"] CODE"),
        (
            "count",
            "// See clippy.toml and rustfmt.toml: \"clippy.toml\"\npub fn g(_: u8, _: u8, _: u8) {}",
        ),
        (
            "derived",
            "pub struct S;\n#[automatically_derived]\nimpl Clone for S { fn clone(&self) -> S { S } }\nimpl Copy for S {}",
        ),
    ];
    // This lint needs Rust 1.42.
    let code = "pub fn f(a: u8) -> bool { match a { 1 => true, _ => false } }";

    let graded = grade_ways(&course, "", &ways, code, &own);

    let found = findings(&graded, "lint/clippy");
    for expected in [
        "version.rs:1 match_like_matches_macro",
        "msrv.rs:1 match_like_matches_macro",
        "count.rs:2 too_many_arguments",
        "derived.rs:3 non_canonical_clone_impl",
    ] {
        assert!(
            found.iter().any(|line| line == expected),
            "no `{expected}`: {found:?}"
        );
    }
    assert!(findings(&graded, "lint/format").contains(&"count.rs:2 rustfmt".to_owned()));
}

#[test]
fn attributes_hide_nothing_from_rustfmt() {
    let Some(course) = with_lints(LINTS) else {
        return;
    };
    let further = [
        ("tested", "#[cfg(test)]\nmod absent;\n\n#[cfg(test)]\nCODE"),
        (
            "included",
            "include!(\"included.txt\");\npub const A: [u8; 1] = include!(\"table.txt\");",
        ),
    ];
    let others = [("src/included.txt", UNFORMATTED), ("src/table.txt", "[1]")];
    let ways = [&SKIPS[..], &further].concat();

    let graded = grade_ways(&course, "", &ways, UNFORMATTED, &others);

    assert_eq!(
        successful(&graded, "lint/format", "rustfmt", &ways),
        [""; 0]
    );
    assert_eq!(findings(&graded, "lint/format").len(), ways.len());
}

#[test]
fn other_names_hide_no_forbidden_item() {
    let Some(course) = with_lints(LINTS) else {
        return;
    };
    let ways = [
        (
            "allow",
            "#[allow(clippy::disallowed_methods)] pub fn f() { [1].sort() }",
        ),
        ("cfg", "#[cfg(not(clippy))] pub fn f() { [1].sort() }"),
        ("pointer", "pub const F: fn(&mut [u8]) = <[u8]>::sort;"),
        (
            "wrapped",
            "macro_rules! m { ($v:expr) => { $v.sort() } } pub fn f() { m!([1]) }",
        ),
        (
            "renamed",
            "use std::collections as c; pub fn f() -> usize { c::BTreeSet::<u8>::new().len() }",
        ),
        ("alias", "use std::dbg as show; pub fn f() { show!(); }"),
        ("keyword", "#[rustfmt::test] pub fn f() { loop {} }"),
        ("qualified", "pub fn f() { <[u8]>::sort(&mut [1]) }"),
        (
            "twice",
            "include!(\"twice.txt\"); pub const A: &str = include_str!(\"twice.txt\");",
        ),
    ];
    let innocent = [
        (
            "own",
            "pub struct S; impl S { pub fn sort(&self) {} } pub fn f() { S.sort() }",
        ),
        ("text", "// loop\npub const A: &str = \"[1].sort() loop\";"),
        ("tests", "#[test] fn f() { [1].sort(); loop {} }"),
        ("data", "pub const A: &str = include_str!(\"data.txt\");"),
    ];
    let others = [
        ("src/twice.txt", "pub fn f() { loop {} }"),
        ("src/data.txt", "A loop of rope"),
    ];
    let all = [&ways[..], &innocent].concat();

    let graded = grade_ways(&course, "", &all, "", &others);

    assert_eq!(
        successful(&graded, "lint/own-sort", "forbid", &all),
        ["own", "text", "tests", "data"]
    );
    assert!(
        !findings(&graded, "lint/clippy")
            .iter()
            .any(|line| line.contains("disallowed"))
    );
}

#[test]
fn a_course_can_permit_suppressions() {
    let Some(course) = with_lints("") else { return };
    let path = course.path().join("course/rubrics/course.toml");
    let lints = "[[lint]]\nid = 'clippy'\nclippy = ['all', 'unwrap_used']\nmay_suppress = true
        [[lint]]\nid = 'format'\nrustfmt = true\nmay_suppress = true
        [[lint]]\nid = 'strict'\nclippy = ['style']\nexcept = ['len_zero']";
    fs::write(&path, fs::read_to_string(&path).unwrap() + lints).unwrap();
    let manifest = format!("{MANIFEST}[lints.clippy]\nunwrap_used = 'allow'\n");
    let plain = [(
        "plain",
        "pub fn f(a: Option<&str>) -> bool { a.unwrap().len() == 0 }",
    )];
    let ways = [&ATTRIBUTES[..], &SKIPS, &plain].concat();

    let graded = grade_ways(&course, "", &ways, NEEDLESS, &[("Cargo.toml", &manifest)]);

    assert_eq!(
        successful(&graded, "lint/clippy", "", &ATTRIBUTES).len(),
        ATTRIBUTES.len()
    );
    assert_eq!(
        successful(&graded, "lint/format", "", &SKIPS).len(),
        SKIPS.len()
    );
    assert_eq!(
        successful(&graded, "lint/clippy", "unwrap_used", &plain),
        ["plain"]
    );
    assert_eq!(
        successful(&graded, "lint/clippy", "len_zero", &plain),
        [""; 0]
    );
    assert_eq!(successful(&graded, "lint/strict", "", &ATTRIBUTES), [""; 0]);
    assert_eq!(successful(&graded, "lint/strict", "", &plain), ["plain"]);
}
