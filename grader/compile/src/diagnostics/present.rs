//! Converts compiler messages to the errors and findings of a scorecard.

use std::path::Path;

use super::excerpt::{own_file, trim, without_directory};
use super::{Level, Message, Span, plain};
use moulinette_model::locale::msg;
use moulinette_model::message;
use moulinette_model::run_results::CompileError;
use moulinette_model::verdict::{Finding, FindingKind, UNUSED_VALUE};

/// Maximum number of errors shown. Later errors often follow from the first ones.
pub const MAX_SHOWN_ERRORS: usize = 8;

/// Maximum number of errors that are read from one compiler call.
const MAX_ERRORS: usize = 256;

/// Maximum number of findings of each kind.
const MAX_FINDINGS: usize = 200;

/// Maximum length of a warning's text, and of its advice, in characters.
const MAX_FINDING_CHARS: usize = 400;

/// The compiler's message for a crate without documentation, which has no code of its own.
const UNDOCUMENTED_CRATE: &str = "missing documentation for the crate";

/// The start of the label at the `.await` across which a future holds a value that is not `Send`.
/// That error has no code.
const AWAIT_LABEL: &str = "await occurs here";

/// The code of the error that a type has two methods with one name.
const DUPLICATE_METHOD: &str = "E0592";

/// The phrases of a `help:` line that only silences its warning.
const SILENCING_PHRASES: [&str; 3] = ["let _ =", "#[allow(", "underscore"];

/// Returns the errors among the compiler's `messages`, with their source excerpts. Paths
/// are made relative to `directory`, which holds the student's files.
pub fn errors(messages: &[Message], directory: &Path) -> Vec<CompileError> {
    messages
        .iter()
        .filter(|message| message.is_error())
        .take(MAX_ERRORS)
        .map(|error| compile_error(error, directory))
        .collect()
}

/// Converts a compiler error for the scorecard. An error outside the student's files gets an empty
/// file name and line 0.
fn compile_error(error: &Message, directory: &Path) -> CompileError {
    let (file, line, _column) = own_location(error, directory).unwrap_or_default();
    CompileError {
        file,
        line,
        code: error.code.clone(),
        message: without_directory(&error.text, directory),
        rendered: trim(&error.rendered, directory),
        origin: find_origin(error, directory),
        ..CompileError::default()
    }
}

/// Returns the value of [`CompileError::origin`].
fn find_origin(error: &Message, directory: &Path) -> Option<(String, usize)> {
    // A future that is not `Send` is reported where it is spawned, but the fault is at the `.await`
    // of a note.
    let notes = error.related.iter();
    let awaits = notes.filter(|span| span.label.starts_with(AWAIT_LABEL));

    // Of two methods with one name in different `impl` blocks, the first is the primary span.
    let is_duplicate = error.code == DUPLICATE_METHOD;
    let own = error.spans.iter().filter(|it| it.primary || is_duplicate);

    locate_last(awaits, directory).or_else(|| locate_last(own, directory))
}

/// Returns the file and the offset of the last of `spans`, if that span is in the student's files.
/// An error about two places, such as a use after a move, is at the later place.
fn locate_last<'s>(
    spans: impl Iterator<Item = &'s Span>,
    directory: &Path,
) -> Option<(String, usize)> {
    let outermost = spans.filter_map(|span| span.places().last());
    let place = outermost.max_by_key(|place| place.bytes.start)?;
    Some((own_file(place.file, directory)?, place.bytes.start))
}

/// Returns the warnings in the student's own files. Paths are relative to `directory`.
pub fn findings(messages: &[Message], directory: &Path) -> Vec<Finding> {
    let mut findings: Vec<_> = messages
        .iter()
        .filter(|message| message.level == Level::Warning)
        .filter_map(|message| finding(message, directory))
        .collect();

    findings.sort();
    findings.dedup();

    // Each kind has its own penalty, and so its own limit. With a single limit, further warnings
    // could push out the findings about missing documentation.
    let kinds = findings.chunk_by(|first, second| first.kind == second.kind);
    kinds
        .flat_map(|of_kind| of_kind.iter().take(MAX_FINDINGS).cloned())
        .collect()
}

/// Converts a compiler warning into a finding, and appends advice on how to fix it. Returns `None`
/// if the warning is not in the student's files, which are in `directory`.
fn finding(message: &Message, directory: &Path) -> Option<Finding> {
    let (file, line, column) = own_location(message, directory)?;

    let rule = if message.code.is_empty() {
        "warning"
    } else {
        &message.code
    };
    let kind = match rule {
        "missing_docs" => FindingKind::MissingDocs,
        _ => FindingKind::Warning,
    };

    Some(Finding {
        kind,
        rule: rule.to_owned(),
        file,
        line,
        column,
        message: describe(message),
        reached_from: Vec::new(),
    })
}

/// Returns the text of a compiler warning with advice on how to fix it: our own advice for common
/// lints, or else the compiler's first `help:` line, or else a general hint. No advice only silences
/// the warning, because the warning may point at a bug.
fn describe(warning: &Message) -> message::Message {
    let text = plain(&warning.text, MAX_FINDING_CHARS);
    let is_silencing = |help: &str| SILENCING_PHRASES.iter().any(|it| help.contains(it));
    let help = warning.help.iter().find(|help| !is_silencing(help));

    let remedy = match (warning.code.as_str(), help) {
        ("missing_docs", _) if text == UNDOCUMENTED_CRATE => return msg!("docs-of-crate"),
        ("missing_docs", _) => return msg!("docs-of-item", text = text),
        (UNUSED_VALUE, _) => return describe_unused_value(warning),
        ("dead_code", _) => msg!("remedy-dead-code"),
        ("deprecated", _) => msg!("remedy-deprecated"),
        ("unreachable_code", _) => msg!("remedy-unreachable-code"),
        ("unreachable_patterns", _) => msg!("remedy-unreachable-pattern"),
        ("unused_assignments", _) => msg!("remedy-unused-assignment"),
        ("unused_imports", _) => msg!("remedy-unused-import"),
        ("unused_mut", _) => msg!("remedy-unused-mut"),
        ("unused_variables", _) => msg!("remedy-unused-variable"),
        (_, Some(help)) => plain(help, MAX_FINDING_CHARS).into(),
        ("", None) => msg!("remedy-warning"),
        (name, None) => msg!("remedy-lint", name = name),
    };
    msg!("labelled", label = text, text = remedy)
}

/// Returns the text of a warning about a value that must be used, with the compiler's note on that
/// value, and with advice.
fn describe_unused_value(warning: &Message) -> message::Message {
    let mut text = plain(&warning.text, MAX_FINDING_CHARS);

    // Another note says where the lint is enabled.
    let is_about_lint = |note: &str| note.contains("#[warn(") || note.contains("lint level");
    if let Some(note) = warning.notes.iter().find(|note| !is_about_lint(note)) {
        text = format!("{text}: {}", plain(note, MAX_FINDING_CHARS));
    }

    if text.contains("`.await`") {
        msg!("unused-future", text = text)
    } else if text.contains("`Result`") {
        msg!("unused-result", text = text)
    } else {
        msg!("unused-value", text = text)
    }
}

/// Returns the file, line and column of the most relevant location of a compiler `message` in the
/// student's files, which are in `directory`. The column is 0 if the location is a macro call.
pub fn own_location(message: &Message, directory: &Path) -> Option<(String, u32, u32)> {
    for span in message.spans_by_weight().into_iter().flatten() {
        for (depth, place) in span.places().enumerate() {
            if let Some(file) = own_file(place.file, directory) {
                let is_macro_call = depth > 0;
                let column = if is_macro_call { 0 } else { span.column };
                return Some((file, place.line, column));
            }
        }
    }
    None
}
