//! Reads the output of `rustdoc --output-format=doctest`, and groups its examples into programs.

use std::collections::{BTreeMap, BTreeSet};

use serde::Deserialize;

use super::TEST;
use moulinette_course::suite::Target;
use moulinette_course::suite::extracted::{Example, Expectation};
use moulinette_course::suite::listing::{Listed, TargetKind};
use moulinette_submission::sources::words;

/// The version of the format that is understood.
const FORMAT_VERSION: u64 = 2;

/// Code with one of these words behaves differently inside a module.
const ROOT_ONLY: &[&str] = &[
    "macro_use",
    "macro_export",
    "global_allocator",
    "no_mangle",
    "no_std",
    "no_implicit_prelude",
    "feature",
    "recursion_limit",
    "type_name",
    "type_name_of_val",
    "module_path",
];

/// A reason why rustdoc's list of examples cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum ParseError {
    /// It is not the expected JSON.
    #[error("cannot read rustdoc's list of examples: {0}")]
    Unreadable(serde_json::Error),
    /// It has this other version of the format.
    #[error("rustdoc lists examples in format {0}, and only {FORMAT_VERSION} is supported")]
    UnknownFormat(serde_json::Value),
    /// The example with this name has tests of its own.
    #[error("the example `{0}` has `test_harness`; move its tests to `tests/`")]
    TestHarness(String),
}

/// One example, as rustdoc describes it.
#[derive(Deserialize)]
struct Extracted {
    /// Such as `src/lib.rs - List<T>::push (line 12)`.
    name: String,
    doctest_attributes: Attributes,
    original_code: String,
    /// Absent if the example has a syntax error.
    doctest_code: Option<Code>,
}

/// The words after the opening backticks of an example.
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

/// An example, split into the pieces of a program.
#[derive(Deserialize)]
struct Code {
    /// The attributes and `extern crate` items that come before `fn main`.
    crate_level: String,
    code: String,
    wrapper: Option<Wrapper>,
}

/// The `fn main` that rustdoc puts around an example without one.
#[derive(Deserialize)]
struct Wrapper {
    before: String,
    after: String,
}

/// Identifies the program that an example is compiled in.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct ProgramKey {
    /// The index of the example that is the crate's root. `None` for a shared program.
    root_example: Option<usize>,
    edition: String,
}

/// Parses rustdoc's output for `library`, and groups its examples into test programs. `host` is
/// the target triple, on which some examples may be ignored.
///
/// # Errors
/// Fails on another version of the format, and on an example that cannot be graded.
pub fn parse(json: &[u8], library: &Target, host: &str) -> Result<Vec<Listed>, ParseError> {
    let mut examples_per_item: BTreeMap<String, usize> = BTreeMap::new();
    let mut programs: BTreeMap<ProgramKey, Listed> = BTreeMap::new();

    for (index, extracted) in deserialize(json)?.into_iter().enumerate() {
        let attributes = &extracted.doctest_attributes;
        if attributes.test_harness {
            return Err(ParseError::TestHarness(extracted.name));
        }

        let item = documented_item(&extracted.name);
        let ordinal = examples_per_item.entry(item.clone()).or_default();
        *ordinal += 1;

        let edition = attributes.edition.as_ref().unwrap_or(&library.edition);
        let code = extracted.program();

        // An example that must be a crate's root gets a program of its own, keyed by its index. The
        // others become modules of one shared program per edition.
        let (root_example, test) = if must_be_root(attributes, edition, &code) {
            (Some(index), TEST.to_owned())
        } else {
            (None, format!("example_{index:04}::{TEST}"))
        };

        let key = ProgramKey {
            root_example,
            edition: edition.clone(),
        };
        let program = programs
            .entry(key)
            .or_insert_with(|| empty_program(library));
        if attributes.is_ignored_on(host) {
            program.ignored.push(test.clone());
        }
        program.tests.push(test.clone());
        program.examples.push(Example {
            name: format!("doc::{item}::{ordinal}"),
            test,
            rustdoc_name: extracted.name.clone(),
            edition: edition.clone(),
            expects: attributes.expectation(),
            unresolved: BTreeSet::new(),
            code,
        });
    }
    Ok(programs.into_values().collect())
}

/// Returns the examples in rustdoc's output, after checking the version of its format.
fn deserialize(json: &[u8]) -> Result<Vec<Extracted>, ParseError> {
    let mut output: serde_json::Value =
        serde_json::from_slice(json).map_err(ParseError::Unreadable)?;
    let version = &output["format_version"];
    if version.as_u64() != Some(FORMAT_VERSION) {
        return Err(ParseError::UnknownFormat(version.clone()));
    }
    serde_json::from_value(output["doctests"].take()).map_err(ParseError::Unreadable)
}

fn empty_program(library: &Target) -> Listed {
    Listed {
        kind: TargetKind::Doc,
        target: library.name.clone(),
        ..Listed::default()
    }
}

impl Attributes {
    fn expectation(&self) -> Expectation {
        if self.compile_fail {
            Expectation::CompileFail
        } else if self.no_run {
            Expectation::NoRun
        } else if self.should_panic {
            Expectation::ShouldPanic
        } else {
            Expectation::Success
        }
    }

    fn is_ignored_on(&self, host: &str) -> bool {
        match &self.ignore {
            Ignore::None => false,
            Ignore::All => true,
            Ignore::Some(targets) => targets.iter().any(|target| host.contains(target)),
        }
    }
}

impl Extracted {
    /// Returns the whole program. If possible, the example starts on its first line.
    fn program(&self) -> String {
        let Some(pieces) = &self.doctest_code else {
            return format!("fn main() {{ {}\n}}", self.original_code);
        };

        let mut head = pieces.crate_level.clone();
        let mut tail = "";
        if let Some(wrapper) = &pieces.wrapper {
            head += &wrapper.before;
            tail = &wrapper.after;
        }

        // On one line, a comment would hide the code after it.
        if !head.contains("//") {
            head = head.replace('\n', " ");
        }
        format!("{head}{}{tail}", pieces.code)
    }
}

/// Returns the item in an example's name, without generic arguments: `List::push` for
/// `src/lib.rs - List<T>::push (line 12)`. The crate's own documentation gives `crate`.
fn documented_item(name: &str) -> String {
    let (_file, after_file) = name.split_once(" - ").unwrap_or_default();
    let (path, _line) = after_file.rsplit_once("(line ").unwrap_or_default();

    let mut item = String::new();
    let mut angle_depth = 0;
    for character in path.chars() {
        let is_part_of_path = character.is_alphanumeric() || matches!(character, '_' | ':');
        match character {
            '<' => angle_depth += 1,
            '>' => angle_depth -= 1,
            _ if angle_depth <= 0 && is_part_of_path => item.push(character),
            _ => {}
        }
    }

    if item.is_empty() {
        "crate".to_owned()
    } else {
        item
    }
}

/// Returns whether an example needs a program of its own, because it would behave differently as a
/// module of a shared one.
fn must_be_root(attributes: &Attributes, edition: &str, code: &str) -> bool {
    // A `compile_fail` example is compiled apart. The program only reports the result.
    if attributes.compile_fail {
        return false;
    }

    let renames_crate = code
        .split(';')
        .any(|statement| statement.contains("extern crate") && statement.contains(" as "));
    attributes.standalone_crate
        || edition == "2015"
        || renames_crate
        || code.contains("crate::")
        || words(code).any(|word| ROOT_ONLY.contains(&word))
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
            assert_eq!(documented_item(name), expected);
        }
    }
}
