//! Validates the tables `[[lint]]` of exercise.toml and course.toml.
//!
//! Only clippy can tell whether a named lint or a forbidden path exists. That is verified later,
//! when the lints run on the reference.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::Deserialize;
use serde::de::IgnoredAny;

use super::source::{Source, parse};
use crate::diagnostic::Diagnostic;
use moulinette_model::exercise::Requirement;
use moulinette_model::ids::CheckId;
use moulinette_model::lint::{LOOP_KEYWORDS, Lint};
use moulinette_model::points::Points;

/// Validates the `[[lint]]` tables of one file, `exercise.toml` or `course.toml`. A lint may name
/// only a requirement among `requirements`, those of the same file. Problems are reported to
/// `source`, each under the dotted path of its TOML key.
pub(super) fn validate(lints: &[Lint], requirements: &[Requirement], source: &mut Source<'_>) {
    source.require_unique("lint.*.id", lints.iter().map(|lint| &lint.id));

    for (index, lint) in lints.iter().enumerate() {
        let path = format!("lint.{index}");
        if format!("lint/{}", lint.id).parse::<CheckId>().is_err() {
            let remedy = "use letters, digits, `-` and `_`";
            source.report(&format!("{path}.id"), "invalid lint ID", remedy);
        }

        if let Some(id) = &lint.requirement
            && !requirements.iter().any(|known| known.id == *id)
        {
            let remedy = "write the ID of a `[[requirement]]` in this file, or remove the key";
            source.report(
                &format!("{path}.requirement"),
                "unknown requirement",
                remedy,
            );
        }

        validate_keys(lint, &path, source);
        validate_names(lint, &path, source);
    }
}

/// Requires the `points` of the `lints` of course.toml to leave points for the rubrics' criteria.
pub(super) fn validate_points(lints: &[Lint], source: &mut Source<'_>) {
    let mut total = Points::ZERO;
    for (index, lint) in lints.iter().enumerate() {
        let Some(points) = lint.points else {
            continue;
        };

        let path = format!("lint.{index}.points");
        total = [total, points].into_iter().sum();
        if total >= Points::FULL {
            let remedy = "give the lints fewer than 100 points together";
            source.report(&path, "the lints leave no points for the exercise", remedy);
        }
        if lint.criterion_id().is_none() {
            let remedy = "use a short name of letters, digits and `-`";
            source.report(&path, "the lint's ID cannot name a criterion", remedy);
        }
    }
}

/// Reports the `points` of any of the `lints` of an exercise.toml.
pub(super) fn refuse_points(lints: &[Lint], source: &mut Source<'_>) {
    for (index, lint) in lints.iter().enumerate() {
        if lint.points.is_some() {
            let message = "only a lint in course.toml has `points`";
            let remedy = "select the lint in a criterion of the exercise's rubric";
            source.report(&format!("lint.{index}.points"), message, remedy);
        }
    }
}

/// Returns a diagnostic that points at `key`, such as `forbid.0`, in the lint `id` of a settings
/// file. `label` is the file's path to show, and `text` its contents. Returns `None` if the file
/// has no such lint.
pub(crate) fn report_in_lint(
    (label, text): (&str, &str),
    id: &str,
    key: &str,
    (message, remedy): (&str, &str),
) -> Option<Diagnostic> {
    #[derive(Deserialize, JsonSchema)]
    struct File {
        #[serde(default)]
        lint: Vec<Lint>,
        #[serde(flatten)]
        #[schemars(skip)]
        _others: BTreeMap<String, IgnoredAny>,
    }

    let reported = parse(label, text, |file: File, source| {
        if let Some(index) = file.lint.iter().position(|lint| lint.id == id) {
            source.report(&format!("lint.{index}.{key}"), message, remedy);
        }
        Some(())
    });
    reported.err()?.pop()
}

/// Requires a `[[lint]]` table to have exactly one of the keys `clippy`, `rustfmt` and `forbid`.
/// Also rejects two keys where they would have no effect: `except`, which excludes clippy lints,
/// and `may_suppress`, which lets students silence a finding with an attribute.
///
/// Problems are reported to `source` under `path`, the table's dotted key, such as `lint.0`.
fn validate_keys(lint: &Lint, path: &str, source: &mut Source<'_>) {
    let rules = [
        !lint.clippy.is_empty(),
        lint.rustfmt,
        !lint.forbid.is_empty(),
    ];
    if rules.iter().filter(|is_given| **is_given).count() != 1 {
        source.report(
            &format!("{path}.id"),
            "a lint needs exactly one of `clippy`, `rustfmt` and `forbid`",
            "write one `[[lint]]` for each, as with `clippy = [\"all\"]` or `rustfmt = true`",
        );
    }

    if !lint.except.is_empty() && lint.clippy.is_empty() {
        let message = "`except` applies only to `clippy`";
        source.report(&format!("{path}.except"), message, "remove it");
    }

    // A string in `forbid` that is not a path is a keyword, such as `while`.
    let has_keywords = lint.forbidden_paths().count() < lint.forbid.len();
    if lint.may_suppress && has_keywords {
        let message = "`may_suppress` does not work for forbidden keywords, such as `while`";
        let remedy = "remove `may_suppress`, or forbid the keywords in a lint of their own";
        source.report(&format!("{path}.may_suppress"), message, remedy);
    }
}

/// Requires the lists of a `[[lint]]` table to have no duplicates, and its forbidden paths and its
/// function names to be well-formed. `functions` names the functions to which the lint applies.
///
/// Problems are reported to `source` under `path`, the table's dotted key, such as `lint.0`.
fn validate_names(lint: &Lint, path: &str, source: &mut Source<'_>) {
    source.require_unique(&format!("{path}.clippy.*"), &lint.clippy);
    source.require_unique(&format!("{path}.except.*"), &lint.except);
    source.require_unique(&format!("{path}.forbid.*"), &lint.forbid);
    source.require_unique(&format!("{path}.functions.*"), &lint.functions);

    for (index, entry) in lint.forbid.iter().enumerate() {
        if !is_path(entry) {
            let keywords = LOOP_KEYWORDS.join("`, `");
            let remedy = format!(
                "write a path without `!`, `()` or `<>`, such as `slice::sort` or `std::println`, or one of `{keywords}`"
            );
            let message = format!("`{entry}` is not a path");
            source.report(&format!("{path}.forbid.{index}"), message, &remedy);
        }
    }

    for (index, name) in lint.functions.iter().enumerate() {
        if !is_path(name) || name.split("::").count() > 2 {
            let message = format!("`{name}` is not the name of a function");
            let remedy = "write `function` or `Type::method`, without modules";
            source.report(&format!("{path}.functions.{index}"), message, remedy);
        }
    }
}

/// Returns whether `text` consists of identifiers that are separated by `::`.
fn is_path(text: &str) -> bool {
    text.split("::").all(|segment| {
        let is_word = segment.chars().all(|c| c.is_alphanumeric() || c == '_');
        is_word && segment.starts_with(|c: char| !c.is_numeric())
    })
}
