//! Converts compiler messages to the errors and findings of a scorecard.

use std::iter::repeat;
use std::path::Path;

use super::excerpt::{own_file, trim, without_directory};
use super::{Level, Message, plain};
use moulinette_model::run_results::CompileError;
use moulinette_model::verdict::{Finding, FindingKind};

/// Maximum number of errors shown. Later errors often follow from the first ones.
const MAX_ERRORS: usize = 8;

/// Maximum number of warnings reported.
const MAX_FINDINGS: usize = 200;

/// Maximum length of a finding, in characters.
const MAX_FINDING_CHARS: usize = 400;

/// Advice for common lints.
const REMEDIES: &[(&str, &str)] = &[
    (
        "dead_code",
        "use it, make it public if the statement asks for it, or remove it",
    ),
    ("deprecated", "use the suggested replacement"),
    (
        "missing_docs",
        "write a `///` comment above it that says what it is for",
    ),
    (
        "unreachable_code",
        "remove it, or fix the control flow before it",
    ),
    (
        "unreachable_patterns",
        "remove the arm, or move it before the one that covers it",
    ),
    (
        "unused_assignments",
        "remove the assignment, or read the value",
    ),
    ("unused_imports", "remove the import"),
    (
        "unused_must_use",
        "handle the value, or ignore it explicitly with `let _ =`",
    ),
    ("unused_mut", "remove `mut`"),
    ("unused_variables", "use it, or let its name start with `_`"),
];

/// Returns the first errors with their excerpts. Paths are relative to `directory`.
pub fn errors(messages: &[Message], directory: &Path) -> Vec<CompileError> {
    messages
        .iter()
        .filter(|message| message.is_error())
        .take(MAX_ERRORS)
        .map(|message| {
            let (file, line, _) = own_location(message, directory).unwrap_or_default();
            CompileError {
                file,
                line,
                code: message.code.clone(),
                message: without_directory(&message.text, directory),
                rendered: trim(&message.rendered, directory),
            }
        })
        .collect()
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
    findings.truncate(MAX_FINDINGS);
    findings
}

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
    let text = format!("{}: {}", message.text, remedy(message));
    Some(Finding {
        kind,
        rule: rule.to_owned(),
        file,
        line,
        column,
        message: plain(&text, MAX_FINDING_CHARS).into(),
    })
}

/// Returns our advice for the lint, or else the compiler's suggestion.
fn remedy(message: &Message) -> String {
    let known = REMEDIES.iter().find(|(lint, _)| *lint == message.code);
    match (known, message.help.first()) {
        (Some((_, remedy)), _) => (*remedy).to_owned(),
        (None, Some(help)) => help.clone(),
        (None, None) if message.code.is_empty() => "fix this warning".to_owned(),
        (None, None) => format!("see the documentation of the lint `{}`", message.code),
    }
}

/// Returns the first file, line and column of a message in the student's code. The column is 0 for
/// a macro call.
pub fn own_location(message: &Message, directory: &Path) -> Option<(String, u32, u32)> {
    let spans = message.spans_by_weight();
    spans
        .iter()
        .flatten()
        .flat_map(|span| {
            span.places()
                .zip([span.column].into_iter().chain(repeat(0)))
        })
        .find_map(|((file, _, line), column)| {
            let file = own_file(file, directory)?;
            Some((file, line, column))
        })
}
