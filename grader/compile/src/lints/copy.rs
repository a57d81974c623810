//! Runs clippy on a copy of the submission in which only some attributes are in force.
//!
//! The graded builds have no `#[allow]` at all. In the copy, those of the starter can stay. Every
//! token keeps its byte offset, so the places of findings need no conversion.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use super::Linter;
use super::builds::Place;
use super::stop::Stop;
use crate::diagnostics::{self, Message};
use crate::rustc::{BuildError, CRATE, ClippyOptions, write};
use moulinette_model::lint::Tool;
use moulinette_submission::suppressions;

/// The attributes, such as `#[allow]`, that are in force in a copy.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Attributes {
    None,
    OfStarter,
    /// The student's attributes and `[lints.clippy]` apply too.
    All,
}

/// The result of running clippy on a copy.
pub(super) struct Report<'a> {
    pub(super) messages: Vec<Message>,
    /// The byte ranges of the attributes that were disabled, by path and in ascending order.
    disabled: BTreeMap<&'a str, Vec<Range<usize>>>,
}

/// The facts about a copy that was written.
#[derive(Default)]
pub(super) struct Written<'a> {
    disabled: BTreeMap<&'a str, Vec<Range<usize>>>,
    /// Whether the copy may still have suppressions that could not be disabled.
    has_suppressions: bool,
}

impl<'a> Linter<'a> {
    /// Returns clippy's messages about a copy with these `attributes`. One run serves all lints
    /// with the setting `clippy`.
    pub(super) fn check_copy(&self, attributes: Attributes) -> Result<&Report<'a>, Stop> {
        self.reports[attributes as usize].get(|| {
            let may_suppress = attributes == Attributes::All;

            let mut enabled = BTreeSet::new();
            for lint in self
                .lints
                .iter()
                .filter(|it| it.may_suppress == may_suppress)
            {
                enabled.extend(self.selected_by(lint)?);
            }
            self.run_clippy_on_copy(attributes, enabled, self.settings(Tool::Clippy))
        })
    }

    /// Runs the `enabled` lints of clippy on a copy with these `attributes`. `settings` is the text
    /// of `clippy.toml`.
    pub(super) fn run_clippy_on_copy(
        &self,
        attributes: Attributes,
        mut enabled: BTreeSet<String>,
        settings: String,
    ) -> Result<Report<'a>, Stop> {
        let written = self.write_copy(attributes)?;
        if attributes == Attributes::All {
            enabled = &enabled - &self.names()?.allowed_by(self.admitted.manifest());
        }

        // `force-warn` overrides the suppressions that the copy could not disable. It is the
        // last resort, since it also overrides the `#[allow]` in macros of other crates.
        let level = if written.has_suppressions {
            "force-warn"
        } else {
            "warn"
        };
        let flags = enabled.iter().map(|it| format!("--{level}=clippy::{it}"));
        let options = ClippyOptions {
            settings,
            flags: flags.collect(),
            rust_version: Some(self.code.starter.rust_version()),
        };

        let checked = self.builder.check_crates(self.admitted, &options)?;
        if let Some(failure) = &checked.failure {
            return Err(Stop::of_tool(failure));
        }
        Ok(Report {
            messages: checked.messages,
            disabled: written.disabled,
        })
    }

    /// Writes a copy of the submission with these `attributes` into the working directory.
    pub(super) fn write_copy(&self, attributes: Attributes) -> Result<Written<'a>, BuildError> {
        let root = self.builder.directory.join(CRATE);
        for (path, bytes) in &self.admitted.sources().assets {
            write(&root.join(path), bytes)?;
        }

        let may_suppress = attributes == Attributes::All;
        let mut texts = self.code.files.values().map(|file| file.text.contents);
        let has_macros = !may_suppress && texts.any(suppressions::has_macros);

        let mut written = Written::default();
        for (path, file) in &self.code.files {
            let is_permitted = |bytes: &Range<usize>| match attributes {
                Attributes::None => false,
                Attributes::OfStarter => file.is_supplied(bytes),
                Attributes::All => true,
            };
            let rewritten = suppressions::for_clippy(file.text.contents, has_macros, &is_permitted);

            write(&root.join(path), &rewritten.text)?;
            written.disabled.insert(path, rewritten.attributes);
            written.has_suppressions |= rewritten.may_still_suppress && !may_suppress;
        }
        Ok(written)
    }

    /// Returns the place of these `bytes` of the copy's file that the compiler calls `name`, or
    /// `None` if the file is not the student's.
    pub(super) fn locate_in_copy(&self, name: &str, bytes: &Range<usize>) -> Option<Place<'a>> {
        let path = diagnostics::own_file(name, &self.builder.directory.join(CRATE))?;
        let (path, file) = self.code.files.get_key_value(path.as_str())?;
        Some(Place {
            path,
            bytes: bytes.clone(),
            is_exact: true,
            text: file.text.contents.get(bytes.clone()).unwrap_or_default(),
        })
    }
}

impl Report<'_> {
    /// Returns whether `place` starts in an attribute that the grader has edited.
    pub(super) fn is_edited(&self, place: &Place<'_>) -> bool {
        let attributes = &self.disabled[place.path];
        let index = attributes.partition_point(|bytes| bytes.end <= place.bytes.start);
        let next = attributes.get(index);
        next.is_some_and(|bytes| bytes.contains(&place.bytes.start))
    }
}
