//! Turns the examples that rustdoc finds in the reference into tests of generated programs.
//!
//! Examples share a program, one module each, unless they need to be a crate's root.

use std::collections::{BTreeMap, BTreeSet};

use serde::Deserialize;

use super::diagnostics::Message;
use moulinette_course::extracted::{Example, Expectation};
use moulinette_course::listing::{Listed, TargetKind};
use moulinette_course::suite::Target;
use moulinette_submission::sources::words;

/// The version of `rustdoc --output-format=doctest` that is understood.
const FORMAT_VERSION: u64 = 2;

/// The name of the test function that is added to each example.
pub const TEST: &str = "doctest";

/// Code with one of these words behaves differently inside a module.
const ROOT_ONLY: &str = "macro_use macro_export global_allocator no_mangle no_std no_implicit_prelude feature \
    recursion_limit type_name type_name_of_val module_path";

/// The errors for a name that is missing or private. See the Rust error codes index.
const UNRESOLVED: &str = "E0026 E0405 E0407 E0412 E0422 E0423 E0425 E0432 E0433 E0437 E0438 E0451 E0531 E0532 \
    E0559 E0560 E0574 E0576 E0599 E0603 E0609 E0616 E0624";

#[derive(Deserialize)]
struct Extracted {
    name: String,
    doctest_attributes: Attributes,
    original_code: String,
    /// Absent if the example has a syntax error.
    doctest_code: Option<Code>,
}

#[derive(Deserialize)]
struct Attributes {
    should_panic: bool,
    no_run: bool,
    compile_fail: bool,
    test_harness: bool,
    standalone_crate: bool,
    ignore: Ignore,
    edition: Option<String>,
}

#[derive(Deserialize)]
enum Ignore {
    None,
    All,
    /// On targets whose name contains one of these.
    Some(Vec<String>),
}

#[derive(Deserialize)]
struct Code {
    crate_level: String,
    code: String,
    wrapper: Option<Wrapper>,
}

#[derive(Deserialize)]
struct Wrapper {
    before: String,
    after: String,
}

/// Returns `false` only if the Rust file `text` certainly has no example.
pub fn may_have_examples(text: &str) -> bool {
    let signs = ["```", "~~~", "/**", "/*!", "doc =", "doc="];
    let is_indented = |line: &str| {
        let comment = line.split_once("///").or_else(|| line.split_once("//!"));
        comment.is_some_and(|(_, comment)| comment.contains("    ") || comment.contains('\t'))
    };
    signs.iter().any(|sign| text.contains(sign)) || text.lines().any(is_indented)
}

/// Parses rustdoc's output for `library`, and returns the programs. `host` is the target's name.
///
/// # Errors
/// Fails on another version of the format, and on an example that cannot be graded.
pub fn parse(json: &[u8], library: &Target, host: &str) -> Result<Vec<Listed>, String> {
    let unreadable = |error| format!("cannot read rustdoc's list of examples: {error}");
    let mut output: serde_json::Value = serde_json::from_slice(json).map_err(unreadable)?;
    let version = &output["format_version"];
    if version.as_u64() != Some(FORMAT_VERSION) {
        return Err(format!(
            "rustdoc lists examples in format {version}, and only {FORMAT_VERSION} is supported"
        ));
    }
    let found: Vec<Extracted> =
        serde_json::from_value(output["doctests"].take()).map_err(unreadable)?;
    let mut ordinals = BTreeMap::new();
    let mut programs = BTreeMap::new();
    for (index, found) in found.into_iter().enumerate() {
        let attributes = &found.doctest_attributes;
        if attributes.test_harness {
            return Err(format!(
                "the example `{}` has `test_harness`; move its tests to `tests/`",
                found.name
            ));
        }
        let item = item(&found.name);
        let ordinal = ordinals
            .entry(item.clone())
            .and_modify(|count| *count += 1)
            .or_insert(1);
        let (edition, code) = (
            attributes.edition.as_ref().unwrap_or(&library.edition),
            found.program(),
        );
        let expects = match attributes {
            Attributes {
                compile_fail: true, ..
            } => Expectation::CompileFail,
            Attributes { no_run: true, .. } => Expectation::NoRun,
            Attributes {
                should_panic: true, ..
            } => Expectation::ShouldPanic,
            _ => Expectation::Success,
        };
        // A `compile_fail` example is compiled apart. The program only reports the result.
        let is_root = expects != Expectation::CompileFail
            && (attributes.standalone_crate || edition == "2015" || needs_root(&code));
        let test = if is_root {
            TEST.to_owned()
        } else {
            format!("example_{index:04}::{TEST}")
        };
        let listed = programs
            .entry((is_root.then_some(index), edition.clone()))
            .or_insert_with(|| Listed {
                kind: TargetKind::Doc,
                target: library.name.clone(),
                ..Listed::default()
            });
        let is_ignored = match &attributes.ignore {
            Ignore::None => false,
            Ignore::All => true,
            Ignore::Some(targets) => targets.iter().any(|target| host.contains(target)),
        };
        listed.ignored.extend(is_ignored.then(|| test.clone()));
        listed.tests.push(test.clone());
        listed.examples.push(Example {
            name: format!("doc::{item}::{ordinal}"),
            test,
            rustdoc_name: found.name.clone(),
            edition: edition.clone(),
            expects,
            unresolved: BTreeSet::new(),
            code,
        });
    }
    Ok(programs.into_values().collect())
}

impl Extracted {
    /// Returns the whole program. If possible, the example starts on its first line.
    fn program(&self) -> String {
        let Some(Code {
            crate_level,
            code,
            wrapper,
        }) = &self.doctest_code
        else {
            return format!("fn main() {{ {}\n}}", self.original_code);
        };
        let (before, after) = wrapper
            .as_ref()
            .map_or(("", ""), |it| (&it.before, &it.after));
        let head = format!("{crate_level}{before}");
        let head = if head.contains("//") {
            head
        } else {
            head.replace('\n', " ")
        };
        format!("{head}{code}{after}")
    }
}

/// Returns the documented item in a name such as `src/lib.rs - List<T>::push (line 12)`, without
/// generic arguments.
fn item(name: &str) -> String {
    let path = name
        .split_once(" - ")
        .and_then(|(_, rest)| rest.rsplit_once("(line "));
    let mut depth = 0;
    let is_kept = |c: &char| {
        depth += i32::from(*c == '<') - i32::from(*c == '>');
        depth <= 0 && (c.is_alphanumeric() || matches!(c, '_' | ':'))
    };
    let item: String = path.unwrap_or_default().0.chars().filter(is_kept).collect();
    if item.is_empty() {
        "crate".to_owned()
    } else {
        item
    }
}

fn needs_root(code: &str) -> bool {
    let renames_crate =
        |statement: &str| statement.contains("extern crate") && statement.contains(" as ");
    code.contains("crate::")
        || code.split(';').any(renames_crate)
        || words(code).any(|word| ROOT_ONLY.split(' ').any(|other| other == word))
}

/// Returns the path of an example's file in the crate. Messages name it.
pub fn file(example: &Example) -> String {
    format!(
        "doc/{}.rs",
        example.name.trim_start_matches("doc::").replace("::", ".")
    )
}

/// Returns a test function with these further attributes and this body.
pub fn test_function(attributes: &str, body: &str, alias: &str) -> String {
    let (test, output) = (
        format!("::{alias}::std::prelude::v1::test"),
        format!("::{alias}::std::process::Termination"),
    );
    let output = if attributes.is_empty() {
        format!("-> impl {output}")
    } else {
        String::new()
    };
    format!("#[{test}] {attributes} fn {TEST}() {output} {{ {body} }}\n")
}

/// Returns the code of an example that must compile, followed by its test function.
pub fn runnable(example: &Example, alias: &str) -> String {
    let std = format!("::{alias}::std");
    let (attributes, body) = match example.expects {
        Expectation::ShouldPanic => (
            "#[should_panic]",
            format!(
                "{std}::assert_eq!({std}::process::Termination::report(main()), {std}::process::ExitCode::SUCCESS)"
            ),
        ),
        Expectation::NoRun => ("", format!("{std}::hint::black_box(main as fn() -> _);")),
        Expectation::Success | Expectation::CompileFail => ("", "main()".to_owned()),
    };
    // rustdoc compiles examples without `--test`.
    let code = example.code.replace("#[cfg(test)]", "#[cfg(any())]");
    let code = code.replace("#[test]", "#[cfg(any())]");
    format!("{code}\n{}", test_function(attributes, &body, alias))
}

/// Returns the byte offset in `file` that an error points to, directly or through macro calls.
pub fn offset_in(error: &Message, file: &str) -> Option<usize> {
    let spans = error.spans_by_weight().into_iter().flatten();
    let mut places = spans.flat_map(|span| span.places());
    places.find_map(|(name, bytes, _)| (name == file).then_some(bytes.start))
}

/// Returns whether an error says that a name is missing or private.
pub fn is_unresolved(error: &Message) -> bool {
    // E0599 also reports a method that exists, but not for these generic arguments.
    UNRESOLVED.split(' ').any(|code| code == error.code) && !error.text.contains("trait bounds")
        || error.text.starts_with("cannot find ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn items_are_named_without_generics_and_lines() {
        for (name, expected) in [
            ("src/lib.rs - (line 2)", "crate"),
            ("src/a.rs - a::S<Vec<T>>::clone (line 43)", "a::S::clone"),
            ("src/lib.rs - _LIMIT (line 7)", "_LIMIT"),
        ] {
            assert_eq!(item(name), expected);
        }
    }

    #[test]
    fn indented_examples_are_noticed() {
        assert!(may_have_examples("/// Text.\n///\n///     f();\nfn f() {}"));
        assert!(!may_have_examples(
            "/// Text.\nfn f() {\n    // A comment.\n}"
        ));
    }
}
