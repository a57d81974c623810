//! Tests of the detector on small crates.

use std::path::Path;

use super::graph::{self, Cycle};
use super::tree::Tree;

/// Returns the cycles of a crate that is given as paths and texts. The first file is its root.
fn cycles_in(files: &[(&str, &str)]) -> Vec<Cycle> {
    let read_file = |path: &Path| {
        let (_, text) = files.iter().find(|(name, _)| path == Path::new(name))?;
        Some((*text).to_owned())
    };
    graph::cycles(&Tree::read(Path::new(files[0].0), &read_file))
}

/// Returns the modules of each cycle in a crate of one file.
fn cycles(source: &str) -> Vec<String> {
    let cycles = cycles_in(&[("lib.rs", source)]);
    cycles.iter().map(|it| it.modules.join(" ")).collect()
}

/// Returns the cycles of a crate in which `b` uses `a`. `root` and `a` are more items of the crate
/// root and of `a`.
fn cycles_with(root: &str, a: &str) -> Vec<String> {
    cycles(&format!(
        "{root}
         mod a {{ pub struct A; {a} }}
         mod b {{
             use crate::a::A;
             pub struct B;
             pub const LIMIT: u8 = 1;
             pub fn make() {{}}
             fn private() {{}}
             #[macro_export] macro_rules! shout {{ () => {{}} }}
         }}"
    ))
}

#[test]
fn every_form_of_use_closes_a_cycle() {
    for (root, a) in [
        ("", "use crate::b::B;"),
        ("", "use super::{b::{self as other}};"),
        ("", "use crate::b::*;"),
        ("", "fn f() { use crate::b::make; }"),
        ("", "fn f(_: Vec<super::b::B>) {}"),
        ("", "impl A { fn f() { self::super::b::make() } }"),
        ("", "fn f() { println!(\"{}\", crate::b::LIMIT) }"),
        ("", "fn f() { html! { p { (crate::b::LIMIT) } } }"),
        ("", "macro_rules! m { () => { $crate::b::make() } }"),
        ("", "fn f() { crate::shout!() }"),
        ("", "#[error(\"{}\", crate::b::LIMIT)] struct E;"),
        ("", "#[serde(default = \"crate::b::make\")] struct S;"),
        ("", "mod inner { use super::super::b::B; }"),
        ("pub use b::B;", "use crate::B;"),
        ("use b::B as Renamed;", "fn f(_: super::Renamed) {}"),
        ("pub use b::*;", "use crate::B;"),
        (
            "use b::make;",
            "use super::*; fn f() { let make = make(); }",
        ),
        ("", "use super::*; fn f() { b::make() }"),
        (
            "use b::*;",
            "use super::*; fn f(n: u8) { match n { LIMIT => {} _ => {} } }",
        ),
    ] {
        assert_eq!(cycles_with(root, a), ["a b"], "{root} {a}");
    }
}

#[test]
fn names_that_only_look_like_a_use_close_no_cycle() {
    for (root, a) in [
        ("", ""),
        ("", "#[cfg(test)] mod tests { use crate::b::B; }"),
        ("", "#[cfg(test)] use crate::b::B;"),
        ("", "impl A { #[cfg(test)] fn f(_: crate::b::B) {} }"),
        (
            "",
            "/// See [`crate::b::B`].\nconst C: &str = \"crate::b::B\";",
        ),
        ("", "use b::B;"),
        ("", "use ::b::B;"),
        ("pub struct B;", "use crate::B;"),
        ("use b::*;", "use super::*; fn f(make: u8) -> u8 { make }"),
        ("use b::*;", "use super::*; fn make() { make() }"),
        ("use b::*;", "use super::*; fn f() { private() }"),
        ("use b::*;", "use super::*; use other::B; fn f(_: B) {}"),
        ("use b::*;", "use super::*; m! { make: x.make; b }"),
    ] {
        assert_eq!(cycles_with(root, a), [""; 0], "{root} {a}");
    }
}

#[test]
fn a_module_and_its_descendants_may_use_each_other() {
    let source = "
        use a::x::X;
        struct Root;
        mod a {
            pub use x::*;
            pub struct A(crate::Root);
            pub mod x { use super::*; pub struct X(A, crate::Root); }
        }";

    assert_eq!(cycles(source), [""; 0]);
}

#[test]
fn subtrees_form_a_cycle() {
    let source = "
        mod a { pub struct A; mod x { use crate::b::B; } }
        mod b { pub struct B; mod y { use crate::a::A; } }";

    assert_eq!(cycles(source), ["a b"]);
}

#[test]
fn a_reexport_by_a_sibling_is_a_use_of_that_sibling() {
    let source = "
        mod a { pub struct A(crate::b::C); }
        mod b { pub use crate::c::C; use crate::a::A; }
        mod c { pub struct C; }";

    assert_eq!(cycles(source), ["a b"]);
}

#[test]
fn a_function_that_has_the_name_of_its_module_is_found() {
    let source = "
        pub use a::a;
        mod a { pub fn a() { crate::b::b() } }
        mod b { pub fn b() { crate::a() } }";

    assert_eq!(cycles(source), ["a b"]);
}

#[test]
fn each_cycle_has_only_its_own_modules() {
    let source = "
        mod a { use crate::b; }
        mod b { use crate::c; }
        mod c { use crate::{a, d}; }
        mod d { mod x { use super::y; } mod y { use super::x; } }
        mod e { use crate::a; }";

    assert_eq!(cycles(source), ["a b c", "d::x d::y"]);
}

#[test]
fn the_report_names_the_file_line_and_item_of_each_dependency() {
    let cycles = cycles_in(&[
        ("src/lib.rs", "mod a; mod b;"),
        ("src/a.rs", "pub struct A; mod x;"),
        ("src/a/x.rs", "\nuse crate::b::B;"),
        ("src/b/mod.rs", "pub struct B; #[path = \"z.rs\"] mod y;"),
        ("src/b/z.rs", "fn f() {\n\n    crate::a::A;\n}"),
    ]);

    let expected = "cycle between a, b
  a uses b
    src/a/x.rs:2: crate::b::B
  b uses a
    src/b/z.rs:3: crate::a::A
";
    assert_eq!(cycles[0].to_string(), expected);
}
