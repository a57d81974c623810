//! Runs clippy once for several lints of an exercise, and selects the findings of each lint.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use super::code::File;
use super::names::Names;
use super::scope::Scope;
use super::{Linter, suggestion};
use crate::diagnostics::{self, Message, Span};
use crate::rustc::{BuildError, CRATE, Checked, ClippyOptions};
use moulinette_course::lints::{self, DISALLOWING_LINTS};
use moulinette_model::lint::{Lint, LintFinding, Tool};
use moulinette_model::locale::msg;

/// The lints of clippy that judge the body of a function, although their message points to the
/// signature.
const LINTS_OF_BODIES: [&str; 4] = [
    "cognitive_complexity",
    "missing_panics_doc",
    "panic_in_result_fn",
    "too_many_lines",
];

/// The result of one run of clippy, with the data needed to assign clippy's messages to the
/// exercise's lints.
pub(super) struct Report {
    pub(super) checked: Checked,
    /// The lints and groups of the installed clippy. Empty if only the compiler was run.
    names: Names,
    /// The Rust paths, such as `std::vec::Vec::sort`, that any of the exercise's lints forbids.
    forbidden: Vec<String>,
    /// The byte ranges of the attributes, such as `#[allow]`, that the grader disabled, by file.
    disabled: BTreeMap<String, Vec<Range<usize>>>,
}

/// A byte range in a submitted file.
struct Place<'a> {
    path: &'a str,
    file: &'a File,
    bytes: Range<usize>,
}

impl Linter<'_> {
    /// Type-checks a copy of the submission, with clippy if one of `lints` needs clippy, and
    /// otherwise with the compiler. Returns the messages and the list of compiled files, which all
    /// `lints` share.
    ///
    /// If `may_suppress` is set, the student may silence findings with `#[allow]` or in the
    /// manifest. Otherwise, the student's suppressions are disabled in the copy.
    pub(super) fn run_clippy(
        &self,
        lints: &[Lint],
        may_suppress: bool,
    ) -> Result<Report, BuildError> {
        let copy = self.prepare_copy(may_suppress);
        self.write_files(&copy.texts)?;
        let forbidden = self.forbidden_paths(lints);

        let mut names = Names::default();
        let mut options = None;
        if Tool::needed_by(lints).contains(&Tool::Clippy) {
            // `names` maps each lint or group of the installed clippy to its lints.
            names = Names::parse(&self.builder.toolchain.clippy_help()?);

            // Enable every lint of clippy that one of the exercise's lints needs.
            let mut enabled = BTreeSet::new();
            for lint in lints {
                enabled.extend(names.selected_by(lint));
            }

            // Clippy finds the uses of forbidden paths with its `disallowed_*` lints.
            if !forbidden.is_empty() {
                enabled.extend(DISALLOWING_LINTS.map(str::to_owned));
            }

            // Leave out the lints that the student's `[lints.clippy]` allows.
            if may_suppress {
                enabled = &enabled - &self.allowed_by_manifest(&names);
            }

            // `force-warn` overrides the suppressions that the copy could not disable. It is the
            // last resort, since it also overrides the `#[allow]` in macros of other crates.
            let level = if copy.has_suppressions {
                "force-warn"
            } else {
                "warn"
            };
            let flags = enabled
                .iter()
                .map(|name| format!("--{level}=clippy::{name}"));

            // `disallow` adds the forbidden paths to the text of the course's `clippy.toml`.
            options = Some(ClippyOptions {
                settings: lints::disallow(&self.settings(Tool::Clippy), &forbidden),
                flags: flags.collect(),
                rust_version: self.code.starter.rust_version.clone(),
            });
        }

        Ok(Report {
            checked: self.builder.check_crates(self.admitted, options.as_ref())?,
            names,
            forbidden,
            disabled: copy.disabled,
        })
    }

    /// Returns the text of the course's settings file for `tool`, which is empty if there is none.
    pub(super) fn settings(&self, tool: Tool) -> String {
        lints::settings(&self.context.env.course, self.builder.exercise, tool)
    }

    /// Returns the Rust paths of the items that any of the `lints` forbids, in the absolute form
    /// that clippy's settings need.
    pub(super) fn forbidden_paths(&self, lints: &[Lint]) -> Vec<String> {
        let written = lints.iter().flat_map(Lint::forbidden_paths);
        let crate_name = &self.builder.suite.crate_name;
        let paths: BTreeSet<_> = written
            .map(|path| lints::absolute_path(path, crate_name))
            .collect();
        paths.into_iter().collect()
    }

    /// Returns the names of clippy's lints that the submission's `[lints.clippy]` sets to `allow`.
    fn allowed_by_manifest(&self, names: &Names) -> BTreeSet<String> {
        let mut allowed = BTreeSet::new();
        for (name, is_allowed) in self.admitted.manifest().clippy_lints() {
            for lint in names.expand(name) {
                if is_allowed {
                    allowed.insert(lint.clone());
                } else {
                    allowed.remove(lint);
                }
            }
        }
        allowed
    }

    /// Returns a finding for each of clippy's messages in `report` that `lint` asks for, and that
    /// is about the student's own code. `scope` is the code that the lint applies to. All lints of
    /// an exercise share one run of clippy, so `report` also has messages for other lints.
    pub(super) fn select_findings(
        &self,
        lint: &Lint,
        scope: &Scope<'_>,
        report: &Report,
    ) -> Vec<LintFinding> {
        // `selected` has the names of clippy's lints that `lint` enables, with groups expanded.
        let selected = report.names.selected_by(lint);

        let mut findings = Vec::new();
        for message in &report.checked.messages {
            let Some(name) = message.code.strip_prefix("clippy::") else {
                continue;
            };
            let Some(span) = message.spans.iter().find(|span| span.primary) else {
                continue;
            };

            // Keep the places of the span that are in the submission. The first place is the code
            // itself, and the others are the macro calls around that code.
            let places = self.own_places(span);
            let Some(place) = places.first() else {
                continue;
            };
            let is_in_scope = places
                .iter()
                .any(|place| scope.contains(place.file, &place.bytes));

            // A message is excused if it is about code that the starter supplied, or about an
            // attribute that the grader edited.
            if !is_in_scope || self.is_excused(name, place, report) {
                continue;
            }

            // A message reports either the use of a forbidden path, or an ordinary lint of clippy.
            if let Some(path) = disallowed_path(name, message, &report.forbidden) {
                // A use does not count if a derive or another crate's macro generated it.
                if self.is_written(span, place) {
                    findings.extend(self.forbidden_finding(lint, path, place));
                }
            } else if selected.contains(name) {
                findings.push(self.finding(message, place));
            }
        }
        findings
    }

    /// Returns the places of `span` that are in the submission: the code itself, then the macro
    /// calls that produced the code.
    fn own_places(&self, span: &Span) -> Vec<Place<'_>> {
        let mut places = Vec::new();
        for place in span.places() {
            if let Some((path, file)) = self.own_file(place.file) {
                let bytes = place.bytes;
                places.push(Place { path, file, bytes });
            }
        }
        places
    }

    /// Returns the submitted file that the compiler calls `name`, with its path.
    pub(super) fn own_file(&self, name: &str) -> Option<(&str, &File)> {
        let path = diagnostics::own_file(name, &self.builder.directory.join(CRATE))?;
        let (path, file) = self.code.files.get_key_value(&path)?;
        Some((path, file))
    }

    /// Returns whether a message of clippy's lint `name` at `place` is about code that the student
    /// did not write.
    fn is_excused(&self, name: &str, place: &Place<'_>, report: &Report) -> bool {
        let Place { path, file, bytes } = place;
        // The finding may be about the grader's own edit of an attribute.
        let mut disabled = report.disabled[*path].iter();
        if disabled.any(|attribute| attribute.contains(&bytes.start)) {
            return true;
        }

        // These lints point to a signature but judge the body, so the starter must have supplied
        // the whole function.
        if LINTS_OF_BODIES.contains(&name) {
            let function = file.outline.definition_at(bytes);
            return file.is_supplied(function.map_or(bytes, |function| &function.bytes));
        }
        file.is_supplied(bytes) || file.has_supplied_signature(bytes)
    }

    /// Returns whether the student wrote the code at `span`, in contrast to code that a derive or a
    /// macro of another crate has generated. `place` is the first place of `span` in the
    /// submission.
    fn is_written(&self, span: &Span, place: &Place<'_>) -> bool {
        if self.own_file(&span.file).is_none() {
            return false;
        }

        // A macro that is defined in a function has no definition of its own in the outline.
        let definition = place.file.outline.definition_at(&place.bytes);
        let may_be_in_own_macro =
            definition.is_some_and(|definition| definition.mentions.contains("macro_rules"));
        span.expanded_at.is_empty() || may_be_in_own_macro
    }

    /// Returns the finding for a use of the item with the Rust path `path`, if `lint` forbids that
    /// item.
    fn forbidden_finding(&self, lint: &Lint, path: &str, place: &Place<'_>) -> Option<LintFinding> {
        let crate_name = &self.builder.suite.crate_name;
        let mut entries = lint.forbidden_paths();
        let entry =
            entries.find(|entry| is_same_item(&lints::absolute_path(entry, crate_name), path))?;

        let message = msg!("lint-forbidden", name = entry);
        Some(
            self.code
                .finding(place.path, &place.bytes, "forbid", message),
        )
    }

    /// Converts a `message` of one of clippy's own lints to a finding at `place`, with clippy's
    /// advice and suggested edit.
    fn finding(&self, message: &Message, place: &Place<'_>) -> LintFinding {
        let text = message.text.as_str().into();
        let mut finding = self
            .code
            .finding(place.path, &place.bytes, &message.code, text);

        if let Some(suggested) = &message.suggestion {
            // The suggestion is shown as a diff of one file, so keep only the edits in the
            // finding's file.
            let mut edits = Vec::new();
            for (span, replacement) in &suggested.edits {
                if self
                    .own_file(&span.file)
                    .is_some_and(|(path, _)| path == place.path)
                {
                    edits.push((span.bytes.clone(), replacement.as_str()));
                }
            }
            finding.help.clone_from(&suggested.help);
            finding.suggestion = suggestion::of_edits(place.file, edits);
        } else if let Some(help) = message.help.first() {
            // Clippy's own advice precedes its link to the lint's documentation.
            finding.help.clone_from(help);
        }
        finding
    }
}

/// Returns the path among `forbidden` whose use `message` reports. `name` is the lint of clippy
/// that gave the message.
///
/// Returns `None` for any other message, including one about a path that only the course's
/// `clippy.toml` disallows.
fn disallowed_path<'p>(name: &str, message: &Message, forbidden: &'p [String]) -> Option<&'p str> {
    if !DISALLOWING_LINTS.contains(&name) {
        return None;
    }
    let mut paths = forbidden.iter().map(String::as_str);
    paths.find(|path| message.text.contains(&format!("`{path}`")))
}

/// Returns whether two paths name the same item, where `core::`, `alloc::` and `std::` count as
/// equal. Clippy reports an item under only one of its paths.
fn is_same_item(first: &str, second: &str) -> bool {
    let in_std = |path: &str| match path.split_once("::") {
        Some(("core" | "alloc", rest)) => format!("std::{rest}"),
        _ => path.to_owned(),
    };
    in_std(first) == in_std(second)
}
