//! Recognises the code that the starter supplied.

use std::collections::{BTreeMap, BTreeSet};

use super::files::outline_files;
use crate::context::Context;
use crate::reference;
use moulinette_course::translation::Translation;
use moulinette_model::language::Language;
use moulinette_submission::cfg::Cfg;
use moulinette_submission::outline::{Definition, Fragment, FragmentKind, Outline};
use moulinette_submission::student_manifest::StudentManifest;

/// The code of a starter, including its translations. Code is recognised whichever file the student
/// has moved it to.
#[derive(Debug, Default)]
pub(super) struct Starter {
    /// The number of the starter's fragments with each key. A fragment is a small piece of code,
    /// such as a statement or a signature. Its key is its text and enclosing definition, without
    /// layout and parameter names.
    pub(super) counts: BTreeMap<String, usize>,
    /// The `rust-version` in the starter's manifest; may be empty.
    pub(super) rust_version: String,
    /// The tokens of each of the starter's fragments, including parameter names. A submitted
    /// fragment that is not in this set is new or changed.
    exact: BTreeSet<String>,
    /// The paths of the starter's definitions, and the names of its traits.
    names: BTreeSet<String>,
    /// The names of the starter's structs, enums and unions.
    types: BTreeSet<String>,
    /// The text of each file of the starter, in each human language that the starter is translated
    /// into.
    texts: Vec<String>,
    /// Every line of `texts`.
    lines: BTreeSet<String>,
}

impl Starter {
    /// Reads the starter of an exercise, so that lints can tell supplied code from the student's
    /// code. Code that `cfg` disables is ignored. The result is empty if the exercise has no
    /// starter.
    pub(super) fn read(context: &Context, cfg: &Cfg) -> Self {
        let course = &context.env.course;
        let sources = reference::starter(course, &context.package);

        let mut starter = Self::default();

        // Take the manifest's `rust-version` from the environment variables that cargo would set.
        for (name, value) in StudentManifest::read(&sources).environment("") {
            if name == "CARGO_PKG_RUST_VERSION" {
                starter.rust_version = value;
            }
        }
        let mut files = BTreeMap::new();
        for (path, (text, _)) in outline_files(&sources, cfg) {
            files.insert(path, text);
        }

        // `add_version` records the code of the starter in one human language, here the original.
        starter.add_version(files.values().map(ToString::to_string).collect(), cfg);

        // `init` adds the course's tests to the starter, so their layout is not the student's.
        let with_secrets = false;
        let tests = context.package.suite.test_code(with_secrets);
        starter.lines.extend(tests.lines().map(str::to_owned));
        starter.texts.push(tests);

        // A student may have started from a starter that was translated into another human
        // language.
        for language in Language::ALL {
            // An invalid translation is skipped, since the command `verify` reports it.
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

    /// Records the code of the starter in one human language. `texts` has the text of each file.
    fn add_version(&mut self, texts: Vec<String>, cfg: &Cfg) {
        let mut counts: BTreeMap<String, usize> = BTreeMap::new();
        for text in &texts {
            let outline = Outline::read(text, cfg);
            self.names
                .extend(outline.definitions.iter().map(Definition::path));
            self.names.extend(outline.traits);
            self.types
                .extend(outline.types.into_iter().map(|declared| declared.name));
            self.lines.extend(text.lines().map(str::to_owned));

            for fragment in outline.fragments {
                *counts.entry(fragment.key).or_default() += 1;
                self.exact.insert(fragment.exact);
            }
        }

        self.counts.extend(counts);
        self.texts.extend(texts);
    }

    /// Returns whether the starter has a definition with this path, or a trait with this name.
    pub(super) fn declares(&self, name: &str) -> bool {
        self.names.contains(name)
    }

    /// Returns whether the starter has a struct, an enum or a union with this name.
    pub(super) fn has_type(&self, name: &str) -> bool {
        self.types.contains(name)
    }

    /// Returns whether a fragment of a submission counts as work on the exercise: new code, or a
    /// changed signature of one of the starter's functions. Attributes, imports and placeholders
    /// such as `todo!()` do not count.
    pub(super) fn is_work(&self, fragment: &Fragment) -> bool {
        let is_new = !self.exact.contains(&fragment.exact);
        match fragment.kind {
            FragmentKind::Attribute | FragmentKind::Import | FragmentKind::Placeholder => false,
            FragmentKind::Signature => is_new && self.declares(&fragment.scope),
            FragmentKind::Code => is_new,
        }
    }

    /// Returns whether the starter has exactly this line, including its white space.
    pub(super) fn has_line(&self, line: &str) -> bool {
        self.lines.contains(line)
    }

    /// Returns whether a file of the starter contains exactly this `passage`, including its white
    /// space.
    pub(super) fn has_text(&self, passage: &str) -> bool {
        self.texts.iter().any(|text| text.contains(passage))
    }
}
