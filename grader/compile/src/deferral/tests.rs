//! Tests of the choice of what to remove.

use std::sync::LazyLock;

use super::*;
use moulinette_course::testing::built_in_catalog;

/// An exercise that forbids unsafe code.
static EXERCISE: LazyLock<Exercise> = LazyLock::new(|| {
    let (_, package) = built_in_catalog().packages.pop_first().unwrap();
    package.exercise
});

/// Plans the removals for `marked`, which has a `^` before each error of this `phase`. Returns the
/// edited text, and the phase and the part of each removal.
fn plan(marked: &str, phase: Phase) -> (String, Vec<(Phase, RemovedPart)>) {
    let text = marked.replace('^', "");
    let mut places = Vec::new();
    for (marks_before, (offset, _)) in marked.match_indices('^').enumerate() {
        places.push((offset - marks_before, phase));
    }

    let removals = plan_file("src/lib.rs", &text, places, &EXERCISE);
    let patches = removals.iter().map(|it| it.patch.clone()).collect();
    let parts = removals.into_iter().map(|it| (it.phase, it.code.part));
    (patch(&text, patches), parts.collect())
}

#[test]
fn an_error_removes_the_least_code() {
    use Phase::{Import, Other, Signature};
    let body = |name: &str| RemovedPart::Body(name.to_owned());
    let function = |name: &str| RemovedPart::Function(name.to_owned());
    let module = |name: &str| RemovedPart::Module(name.to_owned());

    #[rustfmt::skip]
    let table = [
        // The body goes first, wherever the error is.
        ("fn f() -> u8 { ^true }", "fn f() -> u8 { todo!() }", Other, body("f")),
        ("fn f() -> ^u8 {}", "fn f() -> u8 { todo!() }", Signature, body("f")),
        ("impl A { fn f() {\n^x\n} }", "impl A { fn f() { todo!() \n\n} }", Other, body("A::f")),
        ("trait T { fn f() { ^x } }", "trait T { fn f() { todo!() } }", Other, body("T::f")),
        ("fn f() -> impl Future { ^x }", "fn f() -> impl Future { async { todo!() } }", Other, body("f")),
        ("fn f(_:\nimpl Fn()) { ^x }", "fn f(_:\nimpl Fn()) { todo!() }", Other, body("f")),
        // A function goes if its error remains, or if it has no body.
        ("fn f(_: ^X) { todo!() } fn g() {}", " fn g() {}", Signature, function("f")),
        ("fn f() -> impl Fn() { ^todo!() }", "", Other, function("f")),
        ("/// F.\n#[inline]\npub fn f(_: ^X) { todo!() }", "\n\n", Signature, function("f")),
        ("impl A { fn f() {} ^fn f() { todo!() } }", "impl A { fn f() {}  }", Signature, function("A::f")),
        ("^fn f(); fn g() {}", " fn g() {}", Signature, function("f")),
        ("fn f()^\n/// G.\nfn g() { 1; }", "\n/// G.\nfn g() { 1; }", Signature, function("f")),
        ("fn f()^\npub struct A { a: u8 }", "\npub struct A { a: u8 }", Signature, function("f")),
        // A `mod` line goes, and a name of an import.
        ("^pub mod a; mod b;", " mod b;", Import, module("a")),
        ("mod a^\nmod b;", "\nmod b;", Import, module("a")),
        ("use ^a::B; use c::D;", " use c::D;", Import, RemovedPart::Import),
    ];
    for (marked, edited, phase, part) in table {
        let expected = (edited.to_owned(), vec![(phase, part)]);
        assert_eq!(plan(marked, Other), expected, "{marked}");
    }
}

#[test]
fn a_syntax_error_keeps_its_phase() {
    for marked in ["fn f(a ^u8) {}", "fn f() { let ^= 1; }", "mod a^\nmod b;"] {
        let (_, removals) = plan(marked, Phase::Syntax);
        assert_eq!(removals[0].0, Phase::Syntax, "{marked}");
    }
}

#[test]
fn other_errors_remove_nothing() {
    for marked in [
        "struct A(^X);",
        "const A: ^X = 1;",
        "^impl T for A { fn f() {} }",
        "trait T { fn f(_: ^X); }",
        "trait T { fn f(_: ^X) { todo!() } }",
        "mod a { struct A(^X); }",
        "fn f() { unsafe { ^x } }",
        "unsafe fn f(_: ^X) { todo!() }",
    ] {
        assert_eq!(plan(marked, Phase::Other).1, [], "{marked}");
    }
}
