//! Recognises the code that the starter supplied.

use std::collections::{BTreeMap, BTreeSet};

use super::code::outline_files;
use crate::context::Context;
use crate::reference;
use moulinette_course::translation::Translation;
use moulinette_model::language::Language;
use moulinette_submission::cfg::Cfg;
use moulinette_submission::outline::{Fragment, FragmentKind, Outline};
use moulinette_submission::student_manifest::StudentManifest;

/// The code of a starter, in all its languages. It does not matter which file a part is in.
#[derive(Debug, Default)]
pub(super) struct Starter {
    /// The number of fragments with each key.
    pub counts: BTreeMap<String, usize>,
    /// The `rust-version` of its manifest; may be empty.
    pub rust_version: String,
    exact: BTreeSet<String>,
    /// The paths of its definitions, and the names of its traits.
    names: BTreeSet<String>,
    types: BTreeSet<String>,
    texts: Vec<String>,
    lines: BTreeSet<String>,
}

impl Starter {
    /// Reads the starter of an exercise. It is empty if there is none.
    pub fn read(context: &Context, cfg: &Cfg) -> Self {
        let course = &context.env.course;
        let sources = reference::starter(course, &context.package);

        let mut starter = Self::default();
        for (name, value) in StudentManifest::read(&sources).environment("") {
            if name == "CARGO_PKG_RUST_VERSION" {
                starter.rust_version = value;
            }
        }
        let mut files = BTreeMap::new();
        for (path, (text, _)) in outline_files(&sources, cfg) {
            files.insert(path, text);
        }
        starter.add_version(files.values().map(ToString::to_string).collect(), cfg);

        for language in Language::ALL {
            // `verify` reports an invalid translation.
            let id = context.package.exercise.id.as_str();
            if let Ok(translation) = Translation::read(course, id, language)
                && translation.entries().next().is_some()
            {
                let texts = files
                    .iter()
                    .map(|(path, text)| translation.apply(path, text));
                starter.add_version(texts.collect(), cfg);
            }
        }
        starter
    }

    /// Adds the files of the starter in one language.
    fn add_version(&mut self, texts: Vec<String>, cfg: &Cfg) {
        let mut counts: BTreeMap<String, usize> = BTreeMap::new();
        for text in &texts {
            let outline = Outline::read(text, cfg);
            self.names
                .extend(outline.definitions.iter().map(|it| it.path()));
            self.names.extend(outline.traits);
            self.types
                .extend(outline.types.into_iter().map(|it| it.name));
            self.lines.extend(text.lines().map(str::to_owned));

            for fragment in outline.fragments {
                *counts.entry(fragment.key).or_default() += 1;
                self.exact.insert(fragment.exact);
            }
        }

        self.counts.extend(counts);
        self.texts.extend(texts);
    }

    /// Returns whether it has a definition with this path, or a trait with this name.
    pub fn declares(&self, name: &str) -> bool {
        self.names.contains(name)
    }

    /// Returns whether it has a struct, an enum or a union with this name.
    pub fn has_type(&self, name: &str) -> bool {
        self.types.contains(name)
    }

    /// Returns whether a fragment of a submission is work on the exercise. Comments, attributes,
    /// imports and new functions without a body are none.
    pub fn is_work(&self, fragment: &Fragment) -> bool {
        let is_new = !self.exact.contains(&fragment.exact);
        match fragment.kind {
            FragmentKind::Attribute | FragmentKind::Import | FragmentKind::Placeholder => false,
            FragmentKind::Signature => is_new && self.declares(&fragment.scope),
            FragmentKind::Code => is_new,
        }
    }

    /// Returns whether it has this line, with the same layout.
    pub fn has_line(&self, line: &str) -> bool {
        self.lines.contains(line)
    }

    /// Returns whether it has this text, with the same layout.
    pub fn has_text(&self, passage: &str) -> bool {
        self.texts.iter().any(|text| text.contains(passage))
    }
}
