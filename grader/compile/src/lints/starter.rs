//! Recognises the code that the starter supplied.

use std::collections::{BTreeMap, BTreeSet};

use super::builds::text_of;
use crate::context::Context;
use crate::reference;
use moulinette_course::starters::published_starters;
use moulinette_course::starters::translation::Translation;
use moulinette_model::language::Language;
use moulinette_submission::cfg::Cfg;
use moulinette_submission::fragments::{Fragment, FragmentKind, SplitFile};
use moulinette_submission::sources::{Sources, words};
use moulinette_submission::student_manifest::{self, StudentManifest};

/// The code of all *versions* of a starter: the current one, those that were published earlier, and
/// their translations. Code is recognised whichever file the student has moved it to.
#[derive(Default)]
pub(super) struct Starter {
    /// The highest number of fragments with each key that a version has. A fragment is a small
    /// piece of code, such as a statement or a signature. Its key is its text and enclosing
    /// definition, without layout and parameter names.
    pub(super) counts: BTreeMap<String, usize>,
    /// For each version, the keys of the fragments that are neither tests nor attributes.
    pub(super) keys_by_version: Vec<Vec<String>>,
    /// The manifests, of which the first is the current one.
    pub(super) manifests: Vec<StudentManifest>,
    /// The tokens of each of the starter's fragments, including parameter names. A submitted
    /// fragment that is not in this set is new or changed.
    exact: BTreeSet<String>,
    /// The highest number of definitions with each path that a version has.
    definitions: BTreeMap<String, usize>,
    /// The names of the starter's structs, enums and unions.
    types: BTreeSet<String>,
    /// The text of each file.
    texts: Vec<String>,
    /// Every line of `texts`.
    lines: BTreeSet<String>,
}

impl Starter {
    /// Reads the starter of an exercise, so that lints can tell supplied code from the student's
    /// code. Its Rust files are code, and so are its files with a path in `compiled`. The result is
    /// empty if the exercise has no starter.
    pub(super) fn read(context: &Context, compiled: &BTreeSet<&str>, cfg: &Cfg) -> Self {
        let course = &context.env.course;
        let id = &context.package.exercise.id;
        let current = reference::starter(course, &context.package);

        // The current version also has the assets that the submission compiles as code.
        let mut starter = Self::default();
        let mut files = current.files.clone();
        for path in compiled {
            if let Some(text) = text_of(&current, path) {
                files.insert((*path).to_owned(), text.to_owned());
            }
        }
        starter.manifests.push(StudentManifest::read(&current));

        // Students may have begun with an earlier version, whose code and allowances stay free.
        let mut versions = vec![files];
        for mut files in published_starters::earlier(course, id) {
            starter.manifests.push(StudentManifest::read(&Sources {
                manifest: files.remove(student_manifest::FILE),
                workspace: course.text(student_manifest::FILE).map(Into::into),
                ..Sources::default()
            }));
            versions.push(files);
        }

        // An invalid translation is skipped, since the command `verify` reports it.
        let translations = Language::ALL.map(|it| Translation::read(course, id.as_str(), it));
        for files in &versions {
            starter.add_version(files.values().cloned().collect(), cfg);

            for translation in translations.iter().flatten() {
                if translation.entries().next().is_some() {
                    let texts = files.iter().map(|(path, it)| translation.apply(path, it));
                    starter.add_version(texts.collect(), cfg);
                }
            }
        }

        // `init` adds the course's tests to the starter, so their layout is not the student's.
        let with_secrets = false;
        let tests = context.package.suite.test_code(with_secrets);
        starter.lines.extend(tests.lines().map(str::to_owned));
        starter.texts.push(tests);
        starter
    }

    /// Records one version of the starter. `texts` has the text of each file.
    fn add_version(&mut self, texts: Vec<String>, cfg: &Cfg) {
        let mut counts: BTreeMap<String, usize> = BTreeMap::new();
        let mut definitions: BTreeMap<String, usize> = BTreeMap::new();
        let mut keys = Vec::new();
        for text in &texts {
            let outline = SplitFile::read(text, cfg);
            for definition in outline.definitions.iter().filter(|it| it.is_enabled) {
                *definitions.entry(definition.path()).or_default() += 1;
            }
            self.types.extend(outline.types);
            self.lines.extend(text.lines().map(str::to_owned));

            for fragment in outline.fragments {
                if fragment.is_enabled && fragment.kind != FragmentKind::Attribute {
                    keys.push(fragment.key.clone());
                }
                *counts.entry(fragment.key).or_default() += 1;
                self.exact.insert(fragment.exact);
            }
        }

        // A student has one version, so take the highest count and not the sum.
        raise(&mut self.counts, counts);
        raise(&mut self.definitions, definitions);
        self.keys_by_version.push(keys);
        self.texts.extend(texts);
    }

    /// Returns the `rust-version` in the current manifest, which may be empty.
    pub(super) fn rust_version(&self) -> String {
        let variables = self
            .manifests
            .iter()
            .take(1)
            .flat_map(|it| it.environment(""));
        let mut versions = variables.filter(|(name, _)| *name == "CARGO_PKG_RUST_VERSION");
        versions.next().map(|(_, value)| value).unwrap_or_default()
    }

    /// Returns the lints and groups of clippy that the code names, as in an `#[allow]`.
    pub(super) fn named_lints(&self) -> impl Iterator<Item = &str> {
        let after_prefixes = self
            .texts
            .iter()
            .flat_map(|it| it.split("clippy::").skip(1));
        after_prefixes.filter_map(|rest| words(rest).next())
    }

    /// Returns the number of the starter's definitions with this `path`, such as `List::push`.
    pub(super) fn count_definitions(&self, path: &str) -> usize {
        self.definitions.get(path).copied().unwrap_or(0)
    }

    /// Returns whether the starter has a struct, an enum or a union with this name.
    pub(super) fn has_type(&self, name: &str) -> bool {
        self.types.contains(name)
    }

    /// Returns whether a fragment of a submission counts as work on the exercise: new code, or a
    /// changed signature of one of the starter's functions. Tests, attributes, imports and
    /// placeholders such as `todo!()` do not count.
    pub(super) fn is_work(&self, fragment: &Fragment) -> bool {
        let is_new = fragment.is_enabled && !self.exact.contains(&fragment.exact);
        match fragment.kind {
            FragmentKind::Attribute | FragmentKind::Import | FragmentKind::Placeholder => false,
            FragmentKind::Signature => is_new && self.count_definitions(&fragment.scope) > 0,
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

/// Raises each of the `highest` counts to the count of the same key in `counts`.
fn raise(highest: &mut BTreeMap<String, usize>, counts: BTreeMap<String, usize>) {
    for (key, count) in counts {
        let known = highest.entry(key).or_default();
        *known = count.max(*known);
    }
}
