//! Builds the tests for the self-test of a toolchain. The right verdict of each test is known.
//!
//! The harness, the verdicts and the doctests rely on behaviour of libtest and rustdoc that Rust
//! does not promise to keep.

use std::collections::BTreeSet;
use std::fmt::Write;
use std::path::PathBuf;

use sandbox::Sandbox;

use super::extern_flag;
use super::self_test::{self, Reason, SelfTestError, at};
use crate::{doctests, harness};
use moulinette_course::suite::Target;
use moulinette_course::suite::extracted::{Example, Expectation};
use moulinette_course::suite::listing::TargetKind;
use moulinette_host::permissions;
use moulinette_host::toolchain::Toolchain;
use moulinette_host::workdir::Workdir;
use moulinette_model::verdict::Verdict;

/// The name under which the tests import the harness.
const ALIAS: &str = "harness";

/// A test, and the result that it must get.
#[derive(Debug)]
pub struct KnownTest {
    /// The description of the test in messages, such as `a failing test`.
    pub description: &'static str,
    /// The right verdict.
    pub verdict: Verdict,
    /// A text that the detail of the verdict must contain. The text may be empty.
    pub message: &'static str,
    source: Source,
}

/// The code of a [`KnownTest`].
#[derive(Debug)]
enum Source {
    /// A function named `known`, without its `#[test]`.
    Function(&'static str),
    /// The statements of an example in documentation.
    Example(Expectation, &'static str),
}

const TESTS: [KnownTest; 11] = [
    KnownTest {
        description: "a passing test",
        verdict: Verdict::Passed,
        message: "",
        source: Source::Function("fn known() {}"),
    },
    KnownTest {
        description: "a failing test",
        verdict: Verdict::Failed,
        message: "on purpose",
        source: Source::Function(r#"fn known() { assert_eq!(1, 2, "on purpose") }"#),
    },
    KnownTest {
        description: "a test that returns an error",
        verdict: Verdict::Failed,
        message: "",
        source: Source::Function("fn known() -> Result<(), u8> { Err(1) }"),
    },
    KnownTest {
        description: "a test that exits early",
        verdict: Verdict::Crashed,
        message: "",
        source: Source::Function("fn known() { std::process::exit(0) }"),
    },
    KnownTest {
        description: "a `should_panic` test that panics",
        verdict: Verdict::Passed,
        message: "",
        source: Source::Function(r#"#[should_panic = "red"] fn known() { panic!("red") }"#),
    },
    KnownTest {
        description: "a `should_panic` test with the wrong message",
        verdict: Verdict::Failed,
        message: "",
        source: Source::Function(r#"#[should_panic = "red"] fn known() { panic!("blue") }"#),
    },
    KnownTest {
        description: "a `should_panic` test that does not panic",
        verdict: Verdict::Failed,
        message: "",
        source: Source::Function("#[should_panic] fn known() {}"),
    },
    KnownTest {
        description: "a `should_panic` test that reaches `todo!()`",
        verdict: Verdict::Failed,
        message: "",
        source: Source::Function("#[should_panic] fn known() { todo!() }"),
    },
    KnownTest {
        description: "a passing doctest",
        verdict: Verdict::Passed,
        message: "",
        source: Source::Example(Expectation::Success, "assert_eq!(1, 1);"),
    },
    KnownTest {
        description: "a failing doctest",
        verdict: Verdict::Failed,
        message: "on purpose",
        source: Source::Example(Expectation::Success, r#"assert_eq!(1, 2, "on purpose");"#),
    },
    KnownTest {
        description: "a `should_panic` doctest that does not panic",
        verdict: Verdict::Failed,
        message: "",
        source: Source::Example(Expectation::ShouldPanic, "assert_eq!(1, 1);"),
    },
];

/// Returns the known tests, each with its path in the test program, such as `case_0::known`.
pub fn known_tests() -> impl Iterator<Item = (String, KnownTest)> {
    TESTS.into_iter().enumerate().map(|(index, test)| {
        let function = match test.source {
            Source::Function(_) => "known",
            Source::Example(..) => doctests::TEST,
        };
        (format!("{}::{function}", module(index)), test)
    })
}

/// Returns a digest of the known tests and the harness. The cache records a passed self-test under
/// this digest.
pub fn known_tests_digest() -> String {
    let sources = format!("{TESTS:?} {} {}", harness::LINKER_FLAG, harness::SOURCE);
    blake3::hash(sources.as_bytes()).to_string()
}

/// Compiles the [`known_tests`] with the harness in `workdir`, and returns the executable.
pub fn build_known_tests(
    toolchain: &Toolchain,
    sandbox: &dyn Sandbox,
    workdir: &Workdir,
) -> Result<PathBuf, SelfTestError> {
    let library = build_harness(toolchain, workdir).map_err(at("compile a library"))?;
    let listed = list_examples(toolchain, workdir).map_err(at("list doctests"))?;

    let flags = [
        "--test".into(),
        "--cap-lints=allow".into(),
        harness::LINKER_FLAG.into(),
        extern_flag(ALIAS, &library),
    ];
    let source = program(listed.as_deref());
    self_test::build(toolchain, sandbox, workdir, &source, &flags).map_err(at("compile tests"))
}

/// Compiles the harness to a place where the sandboxed compiler can read it.
fn build_harness(toolchain: &Toolchain, workdir: &Workdir) -> Result<PathBuf, Reason> {
    let built = harness::compile(toolchain, workdir.path())?;
    let readable = workdir.scratch("src")?.join(harness::LIBRARY);
    permissions::write(&readable, fs_err::read(built)?)?;
    Ok(readable)
}

/// Lets rustdoc extract the known doctests from a generated library.
///
/// Returns `None` if rustdoc is missing, fails or prints an unknown format. The toolchain is not
/// refused for that, because grading needs no rustdoc. The problem is reported when a course's
/// doctests are listed.
fn list_examples(toolchain: &Toolchain, workdir: &Workdir) -> Result<Option<Vec<Example>>, Reason> {
    let library = Target {
        kind: TargetKind::Lib,
        name: "documented".to_owned(),
        path: "documented.rs".to_owned(),
        edition: "2024".to_owned(),
        has_tests: false,
        has_doctests: true,
    };
    fs_err::write(workdir.path().join(&library.path), documented_library())?;

    let mut command = doctests::listing_command(toolchain, &library, workdir.path());
    let Ok(output) = command.output() else {
        return Ok(None);
    };
    let Ok(programs) = doctests::parse(&output.stdout, &library, toolchain.host()) else {
        return Ok(None);
    };
    let examples = programs.into_iter().flat_map(|listed| listed.examples);
    Ok(Some(examples.collect()))
}

/// Returns a library with one documented module for each example.
fn documented_library() -> String {
    let mut text = String::new();
    for (index, test) in TESTS.iter().enumerate() {
        let Source::Example(expects, code) = &test.source else {
            continue;
        };
        let attribute = match expects {
            Expectation::ShouldPanic => "should_panic",
            _ => "",
        };
        let module = module(index);
        writeln!(
            text,
            "/// ```{attribute}\n/// {code}\n/// ```\npub mod {module} {{}}"
        )
        .expect("writing to a string cannot fail");
    }
    text
}

/// Returns the source of the test program, with one module for each known test.
///
/// `listed` holds the doctests as rustdoc extracted them. If `listed` is `None`, the doctests are
/// generated here.
fn program(listed: Option<&[Example]>) -> String {
    let mut text = format!("extern crate {ALIAS};\n");
    for (index, test) in TESTS.iter().enumerate() {
        let module = module(index);
        let code = match (&test.source, listed) {
            (Source::Function(function), _) => format!("#[test] {function}"),
            (Source::Example(expects, code), None) => {
                doctests::runnable(&example(*expects, code), ALIAS)
            }
            (Source::Example(..), Some(listed)) => {
                let name = format!("doc::{module}::1");
                match listed.iter().find(|example| example.name == name) {
                    Some(example) => doctests::runnable(example, ALIAS),
                    None => doctests::unavailable_test("rustdoc did not list it", ALIAS),
                }
            }
        };
        writeln!(text, "mod {module} {{\n{code}\n}}").expect("writing to a string cannot fail");
    }
    text
}

/// Returns the example that rustdoc should extract for these `statements`.
fn example(expects: Expectation, statements: &str) -> Example {
    Example {
        name: String::new(),
        test: String::new(),
        rustdoc_name: String::new(),
        edition: String::new(),
        expects,
        unresolved: BTreeSet::new(),
        code: format!("fn main() {{ {statements} }}"),
    }
}

/// Returns the name of the module that holds the known test at `index`.
fn module(index: usize) -> String {
    format!("case_{index}")
}
