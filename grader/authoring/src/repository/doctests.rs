//! Gives a starter the graded doctests that its documentation lacks.
//!
//! The examples go into a module of their own. The solution's documentation stays private, and the
//! starter may lack the items that it describes.

use super::unit_tests::Texts;
use crate::test_merge::DOCTESTS_DECLARATION;
use moulinette_course::suite::extracted::{Example, Expectation};
use moulinette_course::suite::{Suite, Target};
use moulinette_model::locale::tr;
use moulinette_submission::modules::parent;

/// The start of the `main` that rustdoc puts around an example.
const MAIN_START: &str = "fn main() { ";

/// The start and the end of the function that rustdoc puts around an example which returns a
/// `Result`.
const FALLIBLE_WRAPPER: (&str, &str) = ("fn _inner()", "} _inner()");

/// Adds the graded doctests of `suite` that `starter`, the starter's text files, lacks.
pub(super) fn add(starter: &mut Texts, suite: &Suite) {
    let Some(library) = suite.library() else {
        return;
    };
    let mut missing = suite.public_examples();
    if missing.is_empty() {
        return;
    }

    let shown = without_spaces(&documentation(starter));
    missing.retain(|example| {
        let code = as_written(example, library);
        !shown.contains(&without_spaces(statements(&code)))
    });
    let Some(root) = starter.get_mut(&library.path) else {
        return;
    };
    if missing.is_empty() {
        return;
    }
    *root = format!("{}\n\n{DOCTESTS_DECLARATION}\n", root.trim_end());

    let mut text = format!("//! {}\n", tr!("init-doctests"));
    text += "#![allow(non_snake_case)]\n";
    for example in missing {
        text += "\n";
        text += &render(example, library);
    }
    let path = format!("{}course_doctests.rs", parent(&library.path));
    starter.insert(path, text);
}

/// Returns the lines of the `starter`'s documentation, without the blocks that rustdoc does not run
/// and without the marks of hidden lines.
fn documentation(starter: &Texts) -> String {
    let mut lines = Vec::new();
    for (path, text) in starter {
        let name = &path[parent(path).len()..];
        let inclusion = format!("{name}\")");
        if path.ends_with(".rs") {
            for line in text.lines().map(str::trim_start) {
                lines.extend(line.strip_prefix("///").or(line.strip_prefix("//!")));
            }
        } else if starter.values().any(|code| code.contains(&inclusion)) {
            lines.extend(text.lines());
        }
    }

    let mut kept = String::new();
    let mut is_run = true;
    for line in lines.into_iter().map(str::trim) {
        if line.starts_with("```") {
            is_run = !line.contains("ignore") && !line.contains("text");
        }
        if is_run && line != "#" {
            kept += line.strip_prefix("# ").unwrap_or(line);
        }
    }
    kept
}

fn without_spaces(text: &str) -> String {
    text.split_whitespace().collect()
}

/// Returns the code of `example` without the lines that rustdoc adds by itself.
fn as_written(example: &Example, library: &Target) -> String {
    let import = format!("extern crate r#{};", library.crate_name());

    let mut code = example.code.clone();
    for added in [
        "#![allow(unused)]",
        "#[allow(unused_extern_crates)]",
        &import,
    ] {
        code = code.replacen(added, "", 1);
    }
    let code = code.trim();

    // An example may also have a `main` of its own, among other items.
    let is_one_item = syn::parse_file(code).is_ok_and(|file| file.items.len() == 1);
    let body = code.strip_prefix(MAIN_START);
    match body.and_then(|body| body.strip_suffix("\n}")) {
        Some(body) if is_one_item => body.to_owned(),
        _ => code.to_owned(),
    }
}

/// Returns the part of an example's `code` that its author certainly wrote in one piece.
fn statements(code: &str) -> &str {
    let (start, end) = FALLIBLE_WRAPPER;
    let inside = |start: &str, end: &str| {
        let (_, rest) = code.split_once(start)?;
        let (_, body) = rest.split_once('{')?;
        Some(body.rsplit_once(end)?.0)
    };
    inside(start, end)
        .or_else(|| inside("fn main()", "}"))
        .unwrap_or(code)
}

/// Returns an empty module whose documentation is `example`.
fn render(example: &Example, library: &Target) -> String {
    let code = as_written(example, library);
    let fence = if code.contains("```") { "````" } else { "```" };

    let mut attributes = match example.expects {
        Expectation::Success => "rust",
        Expectation::ShouldPanic => "should_panic",
        Expectation::NoRun => "no_run",
        Expectation::CompileFail => "compile_fail",
    }
    .to_owned();
    if example.edition != library.edition {
        attributes += &format!(",edition{}", example.edition);
    }

    let mut text = format!("/// {fence}{attributes}\n");
    for line in code.lines() {
        text += format!("/// {line}").trim_end();
        text += "\n";
    }
    let name = example.name.trim_start_matches("doc::").replace("::", "_");
    text + &format!("/// {fence}\nmod {name} {{}}\n")
}
