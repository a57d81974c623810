//! Translates the common errors that clap finds in a command line.

use std::error::Error as _;
use std::num::ParseIntError;

use clap::Error;
use clap::error::{ContextKind, ContextValue, ErrorKind};

use super::translation::format;
use moulinette_model::locale::{self, Language, tr};

/// Returns the message of `error` in the current language, without the prefix `error:`. Returns
/// `None` if clap's own English message applies.
pub(crate) fn translate(error: &Error) -> Option<String> {
    if locale::current() == Language::English {
        return None;
    }

    let mut paragraphs = vec![describe_problem(error)?];
    for kind in [
        ContextKind::SuggestedSubcommand,
        ContextKind::SuggestedArg,
        ContextKind::SuggestedValue,
    ] {
        // clap puts the best of several suggestions last.
        let suggestion = match error.get(kind) {
            Some(ContextValue::Strings(suggestions)) => suggestions.last(),
            Some(ContextValue::String(suggestion)) => Some(suggestion),
            _ => None,
        };
        paragraphs.extend(suggestion.map(|it| format("clap-suggestion", &[("suggestion", it)])));
    }

    if let Some((_, usage)) = read(error, ContextKind::Usage).split_once(": ") {
        paragraphs.push(format!("{} {usage}", tr!("help-usage")));
    }
    paragraphs.push(format("clap-see-help", &[]));
    Some(paragraphs.join("\n\n"))
}

/// Says what is wrong, or returns `None` for a rare kind of error.
fn describe_problem(error: &Error) -> Option<String> {
    let command = read(error, ContextKind::InvalidSubcommand);
    let argument = read(error, ContextKind::InvalidArg);
    let value = read(error, ContextKind::InvalidValue);
    let other = read(error, ContextKind::PriorArg);

    let id = match error.kind() {
        ErrorKind::InvalidSubcommand => "clap-unknown-command",
        ErrorKind::MissingSubcommand => "clap-missing-command",
        ErrorKind::UnknownArgument => "clap-unknown-argument",
        ErrorKind::MissingRequiredArgument => "clap-missing-argument",
        ErrorKind::InvalidValue if value.is_empty() => "clap-missing-value",
        ErrorKind::InvalidValue | ErrorKind::ValueValidation => "clap-invalid-value",
        ErrorKind::ArgumentConflict if other == argument => "clap-repeated-argument",
        ErrorKind::ArgumentConflict => "clap-conflict",
        _ => return None,
    };
    let variables = [
        ("command", command.as_str()),
        ("argument", &argument),
        ("value", &value),
        ("other", &other),
    ];
    let mut problem = format(id, &variables);

    let values = read(error, ContextKind::ValidValue);
    if !values.is_empty() {
        problem += &format!(" {}", format("clap-values", &[("values", &values)]));
    }

    let reason = match error.source() {
        None => return Some(problem),
        Some(source) if source.is::<ParseIntError>() => format("clap-no-integer", &[]),
        Some(source) => source.to_string(),
    };
    Some(tr!("labelled", label = problem, text = reason))
}

/// Returns one detail of `error` as text, which is empty if the error lacks that detail.
fn read(error: &Error, kind: ContextKind) -> String {
    error.get(kind).map(ToString::to_string).unwrap_or_default()
}
