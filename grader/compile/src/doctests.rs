//! Turns the examples that rustdoc finds in the reference into tests of generated programs.
//!
//! Examples share a program, one module each, unless they need to be a crate's root. Each keeps its
//! `fn main`, and gets a test that calls it, in effect:
//!
//! ```text
//! fn main() { assert_eq!(demo::double(1), 2); }
//! #[test] fn doctest() -> impl Termination { main() }
//! ```

use std::path::Path;
use std::process::{Command, Stdio};

use super::diagnostics::Message;
use moulinette_course::suite::Target;
use moulinette_course::suite::extracted::{Example, Expectation};
use moulinette_host::toolchain::Toolchain;

mod rustdoc_output;

pub use rustdoc_output::parse;

/// The name of the test function that is added to each example.
pub const TEST: &str = "doctest";

/// The stack size of a main thread on Linux, in bytes. rustdoc runs an example on a main thread,
/// whereas the thread of a test has only a quarter of this size.
const MAIN_STACK_BYTES: usize = 8 << 20;

/// The errors for a name that is missing or private. See the Rust error codes index.
const UNRESOLVED: &[&str] = &[
    "E0026", "E0405", "E0407", "E0412", "E0422", "E0423", "E0425", "E0432", "E0433", "E0437",
    "E0438", "E0451", "E0531", "E0532", "E0559", "E0560", "E0574", "E0576", "E0599", "E0603",
    "E0609", "E0616", "E0624",
];

/// Returns the rustdoc command that prints the doctests of `library`, in the format that [`parse`]
/// reads. `root` is the folder of the library's package.
pub(crate) fn listing_command(toolchain: &Toolchain, library: &Target, root: &Path) -> Command {
    let mut command = Command::new(toolchain.trusted_rustc().with_file_name("rustdoc"));
    command
        .args(["-Zunstable-options", "--output-format=doctest"])
        .args(["--cap-lints=allow", "--crate-name", &library.crate_name()])
        .args(["--edition", &library.edition, &library.path])
        // This allows the unstable output format. The parser checks the format's version.
        .env("RUSTC_BOOTSTRAP", "1")
        .current_dir(root)
        .stdin(Stdio::null());
    command
}

/// Returns `false` only if the Rust file `text` certainly has no example.
pub(crate) fn may_have_examples(text: &str) -> bool {
    let signs = ["```", "~~~", "/**", "/*!", "doc =", "doc="];
    signs.iter().any(|sign| text.contains(sign)) || text.lines().any(has_indented_documentation)
}

/// Returns whether `line` has a doc comment that Markdown may take for an indented code block.
fn has_indented_documentation(line: &str) -> bool {
    let Some((_, comment)) = line.split_once("///").or(line.split_once("//!")) else {
        return false;
    };
    comment.contains("    ") || comment.contains('\t')
}

/// Returns the path of an example's file in the generated crate, such as `doc/List.push.1.rs`.
/// Compiler errors and panics show this path.
pub fn file(example: &Example) -> String {
    let stem = example.name.trim_start_matches("doc::").replace("::", ".");
    format!("doc/{stem}.rs")
}

/// Returns the code of a `#[test]` function with this `body` and these further `attributes`.
/// `alias` is the name under which the program imports the harness.
pub fn test_function(attributes: &str, body: &str, alias: &str) -> String {
    // The only further attribute is `#[should_panic]`, whose test must return `()`.
    let output = if attributes.is_empty() {
        format!("-> impl ::{alias}::std::process::Termination")
    } else {
        String::new()
    };
    format!("#[::{alias}::std::prelude::v1::test] {attributes} fn {TEST}() {output} {{ {body} }}\n")
}

/// Returns a test whose verdict is `not_compiled`, with `reason` as its message.
pub(crate) fn unavailable_test(reason: &str, alias: &str) -> String {
    let body = format!("::{alias}::unavailable({reason:?}) as ()");
    test_function("", &body, alias)
}

/// Returns the code of an example that must compile, followed by its test function.
///
/// `alias` is the name under which the program imports the harness crate. The generated code
/// reaches the standard library through that crate's re-export of `std`.
pub(crate) fn runnable(example: &Example, alias: &str) -> String {
    let std = format!("::{alias}::std");
    let exit_code = call_main(&std);
    let test = match example.expects {
        Expectation::ShouldPanic => {
            // An error that `main` returns must count as a panic too.
            let body = format!("{std}::assert_eq!({exit_code}, {std}::process::ExitCode::SUCCESS)");
            test_function("#[should_panic]", &body, alias)
        }
        Expectation::NoRun => {
            // This makes the compiler generate the code of `main`, without running it.
            let body = format!("{std}::hint::black_box(main as fn() -> _);");
            test_function("", &body, alias)
        }
        Expectation::Success | Expectation::CompileFail => test_function("", &exit_code, alias),
    };

    // rustdoc compiles examples without `--test`, so their own test code must be disabled. An empty
    // `any()` is always false.
    let never = "#[cfg(any())]";
    let code = example
        .code
        .replace("#[cfg(test)]", never)
        .replace("#[test]", never);
    format!("{code}\n{test}")
}

/// Returns an expression that calls an example's `main` on a thread with a large stack, and gives
/// its `ExitCode`. `std` is the path of the standard library.
///
/// The thread takes the test's name, by which the harness recognises the test's own panics. If the
/// thread cannot be started, the process aborts, because a panic would satisfy `should_panic`.
fn call_main(std: &str) -> String {
    format!(
        "{std}::thread::Builder::new()
            .name({std}::format!(\"{{}}\", {std}::thread::current().name().unwrap_or_default()))
            .stack_size({MAIN_STACK_BYTES})
            .spawn(|| {std}::process::Termination::report(main()))
            .unwrap_or_else(|_| {std}::process::abort())
            .join()
            .unwrap_or_else(|payload| {std}::panic::resume_unwind(payload))"
    )
}

/// Returns the byte offset in `file` that an error points to, directly or through macro calls.
pub(crate) fn offset_in(error: &Message, file: &str) -> Option<usize> {
    for span in error.spans_by_weight().into_iter().flatten() {
        if let Some(place) = span.places().find(|place| place.file == file) {
            return Some(place.bytes.start);
        }
    }
    None
}

/// Returns whether an error says that a name is missing or private.
pub fn is_unresolved(error: &Message) -> bool {
    let has_unresolved_code = UNRESOLVED.contains(&error.code.as_str());
    // E0599 also reports a method that exists, but not for these generic arguments.
    let is_about_bounds = error.text.contains("trait bounds");
    (has_unresolved_code && !is_about_bounds) || error.text.starts_with("cannot find ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn indented_examples_are_noticed() {
        assert!(may_have_examples("/// Text.\n///\n///     f();\nfn f() {}"));
        assert!(!may_have_examples(
            "/// Text.\nfn f() {\n    // A comment.\n}"
        ));
    }
}
