//! Tests of the code scan.

use super::*;
use crate::fixtures::{exercise, sources};
use moulinette_model::exercise::Module;

mod harmless;

fn findings(code: &str, exercise: &Exercise) -> Vec<Finding> {
    let Admission::Admitted(admitted) = scan(sources("", code), exercise) else {
        panic!("refused")
    };
    admitted.scan_code(
        &["src/lib.rs".to_owned()],
        &Cfg::new("x86_64-unknown-linux-gnu", &["on"], true),
    )
}

fn rules_of(code: &str) -> Vec<String> {
    findings(code, &exercise())
        .into_iter()
        .map(|finding| finding.rule)
        .collect()
}

#[test]
fn repeated_uses_are_one_finding_unless_the_exercise_allows_them() {
    let code = "fn f() {\n  let é = std::fs::read(a);\n  std::fs::read(b) }";
    let mut exercise = exercise();
    let found = findings(code, &exercise);

    assert_eq!((found.len(), found[0].line, found[0].column), (1, 2, 11));
    assert!(found[0].message.text.ends_with("(also on line 3)"));

    exercise.allows.push(Module::StdFs);
    assert_eq!(findings(code, &exercise), []);
}

#[test]
fn restricted_items_are_found_through_imports() {
    for (code, rule) in [
        ("fn f() { ::std::process::exit(1) }", "processes"),
        (
            "fn f() { p::abort() } use std::{io::{self}, process::{self as p}};",
            "processes",
        ),
        ("use std::process::*; fn f() { exit(1) }", "processes"),
        ("use std::*; fn f() { fs::read(x) }", "files"),
        ("use {tokio::fs::File};", "files"),
        ("use std::net; struct S(net::TcpStream);", "network"),
        ("fn f() { m!(std::panic::take_hook()) }", "panic-hook"),
        (
            "#[cfg(all(unix, feature = \"on\", not(test)))] use std::fs;",
            "files",
        ),
        (
            "cfg_select! { windows => {} _ => { use std::fs; } }",
            "files",
        ),
        ("#[unsafe(no_mangle)] fn f() {}", "unsafe-code"),
    ] {
        assert_eq!(rules_of(code), [rule], "{code}");
    }
}

#[test]
fn unsafe_code_in_an_exported_macro_is_refused_unless_allowed() {
    let mut allowing = exercise();
    allowing.allows.push(Module::Unsafe);

    for body in [
        "unsafe { f() }",
        "#[cfg(test)] unsafe { f() }",
        "#[no_mangle] fn f() {}",
    ] {
        let definition = format!("#[doc(hidden)] macro_rules! m {{ () => {{ {body} }} }}");
        let exported = format!("#[macro_export] {definition}");
        assert_eq!(rules_of(&exported), ["unsafe-code"], "{body}");
        assert_eq!(findings(&exported, &allowing), []);
        assert_eq!(findings(&definition, &exercise()), []);
        assert_eq!(
            findings(&format!("#[cfg(test)] {exported}"), &exercise()),
            []
        );
    }

    let variable = "#[macro_export] macro_rules! m { () => { let export_name = \"unsafe\"; } }";
    assert_eq!(findings(variable, &exercise()), []);
}

#[test]
fn disabled_code_is_ignored_and_the_code_after_it_is_not() {
    for code in [
        "#[cfg(windows)] pub fn f<A, B>() -> R<A, B> where A: X, B: Y { OFF } ON",
        "#[unsafe(no_mangle)] #[cfg(feature = \"off\")] fn f() { OFF } ON",
        "#[cfg_attr(unix, cfg(false))] impl S { OFF } ON",
        "#[cfg_attr(windows, unsafe(no_mangle))] fn f() { ON }",
        "#[test] fn f() { OFF } #[tokio::test(start_paused = true)] async fn g() { OFF } ON",
        "mod m { #![cfg(test)] fn f() {} OFF } ON",
        "fn f() { #[cfg(not(unix))] let x = |a, b| OFF; ON }",
        "fn f() { #[cfg(target_os = \"macos\")] if a { OFF } else { OFF } ON }",
        "struct S { #[cfg(test)] a: Map<u8, OFF>, b: ON }",
        "match x { #[cfg(any())] S { a } => OFF, _ => ON }",
        "m! { #[cfg(custom)] fn f() { OFF } ON }",
        "cfg_select! { windows => { OFF } unix => { ON } _ => { OFF } }",
    ] {
        let code = code
            .replace("OFF", "std::fs::File")
            .replace("ON", "std::net::TcpStream");
        assert_eq!(rules_of(&code), ["network"], "{code}");
    }
}

#[test]
fn a_procedural_macro_is_refused_with_its_line() {
    let admission = scan(sources("[lib]\nproc-macro = true", ""), &exercise());
    assert!(matches!(admission, Admission::Refused(findings) if findings[0].line == 4));
}
