//! Tests of the edits around ungraded tests.

use super::*;

const STARTER: &str = "pub trait Shape { fn area(&self); } pub trait Extra { fn more(&self); }";

/// Returns the integration test `code` without the comments that the edit adds. The tests whose
/// names start with `extra` are ungraded.
fn disable_extras(code: &str) -> String {
    let path = "tests/spec.rs";
    let texts = Texts::from([
        (path.to_owned(), code.to_owned()),
        ("src/lib.rs".to_owned(), STARTER.to_owned()),
    ]);
    let modules = modules::read(&texts, path, Cfg::host());

    let items = modules.iter().flat_map(|module| &module.items);
    let extras = items.filter(|it| it.is_test_function && it.name.starts_with("extra"));
    let editor = Editor {
        texts: &texts,
        api: Api::read("lab", &texts),
        ungraded: extras.map(|it| (path.to_owned(), it.bytes.start)).collect(),
    };
    let program = Program {
        modules,
        is_integration_test: true,
    };

    let edited = &editor.edit(&[program])[path];
    let comment = format!(" // {}", tr!("extension-not-graded"));
    edited
        .replace(&comment, "")
        .replace("#![allow(unused)]\n", "")
}

#[test]
fn imports_and_helpers_move_into_the_ungraded_tests_that_alone_use_them() {
    let code = "\
use lab::{Basic, Log, deep::{Entry, Key}};
use lab::Extra as _;

fn shared() -> Basic { Basic(Key) }

struct Fixture(Log);

impl Fixture {
    fn first(&self) -> Entry { self.0.first() }
}

#[test]
fn basic() { shared(); } // No Log here.

#[test]
fn extra() {
    Fixture(shared().into());
}

#[test]
fn extra_method() {
    shared().more();
}
";
    let expected = "\
use lab::Basic;
use lab::deep::Key;

fn shared() -> Basic { Basic(Key) }

#[test]
fn basic() { shared(); } // No Log here.

#[cfg(false)]
#[test]
fn extra() {
    use lab::Log;
    use lab::deep::Entry;

    struct Fixture(Log);

    impl Fixture {
        fn first(&self) -> Entry { self.0.first() }
    }

    Fixture(shared().into());
}

#[cfg(false)]
#[test]
fn extra_method() {
    use lab::Extra as _;

    shared().more();
}
";
    assert_eq!(disable_extras(code), expected);
}

#[test]
fn whatever_other_code_may_use_stays() {
    for code in [
        "use lab::Shape; #[test] fn basic() { a.area() } #[test] fn extra() { Shape::area(a) }",
        "use std::io::Write; #[test] fn basic() { a.flush() } #[test] fn extra() { Write::flush }",
        "const N: u8 = 1; #[test] fn basic() { panic!(\"{N}\") } #[test] fn extra() { N }",
        "use lab::Log; mod inner { use super::Log; } #[test] fn extra() { Log }",
        "use lab::Log; fn unused(_: Log) {} #[test] fn extra() { Log }",
        "pub use lab::Log; pub fn log() {} #[test] fn extra() { log(Log) }",
        "use lab::deep; use deep::Key; #[test] fn extra() { deep::Log }",
        "use lab::*; #[test] fn extra() { 2 * Log }",
    ] {
        let expected = code.replace("#[test] fn extra", "#[cfg(false)]\n #[test] fn extra");
        assert_eq!(disable_extras(code), expected);
    }
}

#[test]
fn a_moved_literal_keeps_its_value() {
    let code = "const TEXT: &str = \"a\nb\";\n#[test]\nfn extra() { TEXT; }";
    assert!(disable_extras(code).contains("extra() {\n    const TEXT: &str = \"a\nb\";\n"));
}
