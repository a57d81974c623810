//! Turns clippy's messages into the findings of a lint with the setting `clippy`.

use std::collections::BTreeSet;
use std::slice;

use super::builds::Place;
use super::copy::Attributes;
use super::scope::Scope;
use super::stop::Stop;
use super::{Linter, suggestion};
use crate::diagnostics::{Message, Span};
use crate::rustc::{ClippyOptions, Purpose};
use moulinette_model::lint::{Lint, LintFinding, Tool};

/// The lints of clippy that judge the body of a function, although their message points to the
/// signature.
const LINTS_OF_BODIES: [&str; 4] = [
    "cognitive_complexity",
    "missing_panics_doc",
    "panic_in_result_fn",
    "too_many_lines",
];

impl<'a> Linter<'a> {
    /// Returns the names of clippy's lints that `lint` enables, with groups expanded. A lint that
    /// the manifest of a starter allows is left out.
    pub(super) fn selected_by(&self, lint: &Lint) -> Result<BTreeSet<String>, Stop> {
        let names = self.names()?;
        let mut selected = names.selected_by(lint);
        for manifest in &self.code.starter.manifests {
            selected = &selected - &names.allowed_by(manifest);
        }
        Ok(selected)
    }

    /// Returns a finding for each of clippy's messages that `lint` asks for, and that is about the
    /// student's own code in `scope`.
    pub(super) fn find_with_clippy(
        &self,
        lint: &Lint,
        scope: &Scope<'a>,
    ) -> Result<Vec<LintFinding>, Stop> {
        let selected = self.selected_by(lint)?;
        let attributes = if lint.may_suppress {
            Attributes::All
        } else {
            Attributes::OfStarter
        };
        let report = self.check_copy(attributes)?;

        let mut findings = Vec::new();
        for message in &report.messages {
            let Some((name, span)) = name_and_span(message) else {
                continue;
            };

            // The first place is the code itself, and the others are the macro calls around it.
            let places = span.places();
            let places =
                Vec::from_iter(places.flat_map(|it| self.locate_in_copy(it.file, &it.bytes)));
            if selected.contains(name)
                && self.is_charged(name, &places, scope)
                && !report.is_edited(&places[0])
            {
                findings.push(self.finding(message, &places[0]));
            }
        }

        if !lint.may_suppress {
            findings.extend(self.find_in_other_builds(&selected, scope)?);
        }
        Ok(findings)
    }

    /// Returns the findings of the `selected` lints of clippy in the code that only tests or
    /// budgets are built with, which `cargo clippy` does not see.
    fn find_in_other_builds(
        &self,
        selected: &BTreeSet<String>,
        scope: &Scope<'a>,
    ) -> Result<Vec<LintFinding>, Stop> {
        // These builds have no attributes, so a lint that the starter may allow is left out.
        let enabled = selected - &self.names()?.expand_all(self.code.starter.named_lints());
        let flags = enabled
            .iter()
            .map(|it| format!("--force-warn=clippy::{it}"));
        let options = ClippyOptions {
            settings: self.settings(Tool::Clippy),
            flags: flags.collect(),
            rust_version: Some(self.code.starter.rust_version()),
        };

        let mut findings = Vec::new();
        for (index, build) in self.graded.builds.iter().enumerate() {
            if !build.may_differ {
                continue;
            }
            let added = self.graded.added_code(index)?;
            if added.starts.is_empty() {
                continue;
            }

            for message in self.graded.run_clippy(build, &options)? {
                if let Some((name, span)) = name_and_span(&message)
                    && let Some(place) = build.locate(&span.file, &span.bytes)
                    && place.is_exact
                    && added.has_start_in(place.path, &place.bytes)
                    && self.is_charged(name, slice::from_ref(&place), scope)
                    && self.graded.counts(index, slice::from_ref(&place))?
                {
                    // A message could quote a secret file that the code includes.
                    let is_secret = build.compilation.purpose == Purpose::Tests { is_secret: true };
                    let text = if is_secret { name } else { &message.text };
                    let rule = &message.code;
                    findings.push(
                        self.code
                            .finding(place.path, &place.bytes, rule, text.into()),
                    );
                }
            }
        }
        Ok(findings)
    }

    /// Returns whether the student pays for a message of clippy's lint `name`. `places` are the
    /// student's code at the message, and the macro calls around that code.
    fn is_charged(&self, name: &str, places: &[Place<'a>], scope: &Scope<'a>) -> bool {
        if !places.iter().any(|it| scope.contains(it.path, &it.bytes)) {
            return false;
        }
        let Place { path, bytes, .. } = &places[0];
        let Some(file) = self
            .code
            .files
            .get(path)
            .filter(|_| !scope.includes_starter)
        else {
            return true;
        };

        // These lints point to a signature but judge the body, so the starter must have supplied
        // the whole function.
        if LINTS_OF_BODIES.contains(&name) {
            let function = file.outline.definition_at(bytes);
            return !file.is_supplied(function.map_or(bytes, |function| &function.bytes));
        }
        !file.is_prescribed(bytes)
    }

    /// Converts a `message` about the copy to a finding at `place`, with clippy's advice and
    /// suggested edit.
    fn finding(&self, message: &Message, place: &Place<'_>) -> LintFinding {
        let text = message.text.as_str().into();
        let mut finding = self
            .code
            .finding(place.path, &place.bytes, &message.code, text);

        if let Some(suggested) = message.suggestions.first() {
            // The suggestion is shown as a diff of one file, so keep only the edits in the
            // finding's file.
            let mut edits = Vec::new();
            for (span, replacement) in &suggested.edits {
                let edited = self.locate_in_copy(&span.file, &span.bytes);
                if edited.is_some_and(|edited| edited.path == place.path) {
                    edits.push((span.bytes.clone(), replacement.as_str()));
                }
            }
            finding.help.clone_from(&suggested.help);
            finding.suggestion = suggestion::of_edits(&self.code.files[place.path].text, edits);
        } else if let Some(help) = message.help.first() {
            // Clippy's own advice precedes its link to the lint's documentation.
            finding.help.clone_from(help);
        }
        finding
    }
}

/// Returns the name of the lint of clippy that gave `message`, and the message's main span.
fn name_and_span(message: &Message) -> Option<(&str, &Span)> {
    let name = message.code.strip_prefix("clippy::")?;
    Some((name, message.spans.iter().find(|span| span.primary)?))
}
