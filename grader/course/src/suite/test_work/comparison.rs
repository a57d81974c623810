//! Compares the items of one target with the starter's, and finds the tests and the tasks.

use std::collections::{BTreeMap, BTreeSet};

use super::Texts;
use super::entry::{Entry, Owner, Reader, ancestors};
use super::mentions::Mentions;
use crate::file_path::is_in_secret_folder;
use crate::rust::cfg::Cfg;
use crate::rust::module_files::other_module_file;
use crate::rust::tokens::words;
use crate::rust::{items, modules};

/// The words that mark a macro of a testing library, as in `parameterized_test::create!`.
const LIBRARY_WORDS: [&str; 7] = [
    "datatest",
    "proptest",
    "quickcheck",
    "rstest",
    "speculate",
    "test",
    "tests",
];

/// The Rust files of both versions of a crate.
pub(super) struct Comparison<'a> {
    pub(super) reference: Texts,
    pub(super) starter: Texts,
    pub(super) cfg: &'a Cfg,
    /// Tells whether a setting publishes the reference's file at a path.
    pub(super) is_published: &'a (dyn Fn(&str) -> bool + Sync),
    /// The result of [`classify_macros`] for the reference.
    pub(super) macros: BTreeMap<String, bool>,
}

impl Comparison<'_> {
    /// Returns the entries of the reference's target with the root file `root`. Tests and tasks
    /// have their owners, and all other entries are the student's so far.
    pub(super) fn compare(&self, root: &str, is_integration_test: bool) -> Vec<Entry> {
        let (mut entries, given) = self.read(root, is_integration_test);
        for entry in &mut entries {
            entry.is_changed =
                (is_integration_test || entry.is_test_code) && !self.is_given(entry, &given);
        }

        // A mention of one of these names is about the starter's own item.
        let mut known = BTreeSet::new();
        for entry in entries
            .iter()
            .filter(|it| !it.is_changed && it.is_definition())
        {
            known.extend(entry.names.iter().cloned());
        }

        for index in 0..entries.len() {
            let entry = &entries[index];
            if !is_integration_test && !entry.is_test_code {
                continue;
            }

            // A file that the starter lacks is compared with the file that declares it.
            let outer = ancestors(&entries, index)
                .into_iter()
                .map(|it| &entries[it]);
            let shown = [entry]
                .into_iter()
                .chain(outer)
                .find_map(|it| self.in_starter(&it.file));
            let is_new_file = self.in_starter(&entry.file).is_none();
            let is_secret = is_new_file && is_in_secret_folder(&entry.file);
            let is_fixed = is_integration_test
                && (shown.is_none() || is_secret || (self.is_published)(&entry.file));

            // A new file of an integration test is published or kept private as a whole.
            let mut names = entry.names.clone();
            if is_integration_test && is_new_file && entry.is_definition() {
                names.extend(entry.module.rsplit("::").next().map(str::to_owned));
            }

            let is_task = || {
                let is_asked_for =
                    |file: &String| self.asks_for(entry, &(&names - &known), file, &given);
                versions(entry, &given).next().is_some() || shown.is_some_and(is_asked_for)
            };
            if is_fixed || self.is_test(entry) {
                entries[index].owner = Owner::Course;
            } else if entry.is_changed && entry.is_definition() && is_task() {
                entries[index].owner = Owner::Task;
            }
            entries[index].names = names;
        }
        entries
    }

    /// Returns the entries of the reference's target, and those of the starter's.
    fn read(&self, root: &str, is_integration_test: bool) -> (Vec<Entry>, Vec<Entry>) {
        // An integration test may also declare files of the library, which are not divided here.
        let folder = root.split('/').next().unwrap_or_default();
        let [solved, shown] = [&self.reference, &self.starter].map(|texts| {
            let mut modules = modules::read(texts, root, self.cfg);
            modules.retain(|it| !is_integration_test || it.file.starts_with(folder));
            modules
        });
        let [reference, mut starter] = [false, true].map(|is_starter| {
            let mut reader = Reader {
                texts: if is_starter {
                    &self.starter
                } else {
                    &self.reference
                },
                modules: if is_starter { &shown } else { &solved },
                is_starter,
                cfg: self.cfg,
                is_integration_test,
                entries: Vec::new(),
            };
            reader.add_file(root, "", None);
            reader
        });

        // The starter may not declare all its modules yet.
        for module in &solved {
            if let Some(file) = self.in_starter(&module.file)
                && starter.entries.iter().all(|entry| entry.file != *file)
            {
                starter.add_file(file, &module.path, None);
            }
        }
        (reference.entries, starter.entries)
    }

    /// Returns the path of the starter's version of the reference's `file`.
    pub(super) fn in_starter(&self, file: &str) -> Option<&String> {
        let moved = || self.starter.get_key_value(&other_module_file(file)?);
        Some(self.starter.get_key_value(file).or_else(moved)?.0)
    }

    /// Returns whether the starter, whose entries are `given`, has the code of `entry`.
    fn is_given(&self, entry: &Entry, given: &[Entry]) -> bool {
        let has_same_code = |other: &Entry| other.mentions.code == entry.mentions.code;
        if let Some(import) = &entry.import {
            let glob = format!("{}::*", import.parent());
            let is_in_glob = |other: &Entry| other.mentions.code == glob && !import.is_renamed;
            return given.iter().any(|it| has_same_code(it) || is_in_glob(it));
        }
        if entry.is_container() || versions(entry, given).next().is_some() {
            return versions(entry, given).any(has_same_code);
        }

        // The item may have moved, be commented out, or be in a file with unbalanced brackets.
        let has_text = |file| squeeze(&self.starter[file]).contains(&squeeze(&entry.mentions.code));
        given.iter().any(has_same_code) || self.in_starter(&entry.file).is_some_and(has_text)
    }

    /// Returns whether the starter's `file` asks students to write `entry`, which has one of these
    /// `names` and which the starter lacks.
    fn asks_for(
        &self,
        entry: &Entry,
        names: &BTreeSet<String>,
        file: &str,
        given: &[Entry],
    ) -> bool {
        let text = &self.starter[file];
        let mut in_file = given.iter().filter(|it| it.file == file);
        let is_test_method = entry.is_member && entry.is_test_code && entry.item.is_test;
        if entry.is_member && !is_test_method {
            return false;
        }

        // Most new test code is a helper, so a word in a sentence is not enough.
        if entry.is_test_code {
            let name = &entry.item.name;
            let is_quoted = [format!("`{name}`"), format!("fn {name}(")]
                .iter()
                .any(|it| text.contains(it));
            let is_used = if is_test_method {
                in_file.any(|it| it.is_test_code && it.mentions.words.contains(name))
            } else {
                in_file.any(|it| it.mentions.items.contains(name))
            };
            let is_shadowing = given
                .iter()
                .any(|it| !it.is_test_code && it.names.contains(name));
            return names.contains(name) && !is_shadowing && (is_quoted || is_used);
        }

        // A test file without tests is handed out only to be filled in.
        let is_blank =
            file == entry.file && entry.parent.is_none() && !in_file.any(|it| self.is_test(it));
        is_blank || words(text).any(|word| names.contains(word))
    }

    /// Returns whether `entry` is a test function, or a macro or macro call that generates tests.
    fn is_test(&self, entry: &Entry) -> bool {
        let item = &entry.item;
        if item.keyword == "macro_rules" {
            return self.macros.get(&item.name) == Some(&true);
        }
        if !item.is_macro_call() {
            return item.is_test_function;
        }
        if entry.mentions.has_test_attribute {
            return true;
        }

        // A call of another crate's macro is published with its arguments. So a new call outside
        // test code needs evidence of a test.
        let mut parts = words(&item.label).flat_map(|segment| segment.split('_'));
        let is_of_library = parts.any(|word| LIBRARY_WORDS.contains(&word));
        let is_harmless = entry.names.is_empty() && (entry.is_test_code || !entry.is_changed);

        let name = words(&item.label).last().unwrap_or_default();
        self.macros
            .get(name)
            .copied()
            .unwrap_or(is_of_library || is_harmless)
    }
}

/// Returns the versions of `entry` among the starter's entries, `given`.
fn versions<'g>(entry: &'g Entry, given: &'g [Entry]) -> impl Iterator<Item = &'g Entry> {
    given
        .iter()
        .filter(|it| it.label == entry.label && it.module == entry.module)
}

/// Returns `text` without the characters that commenting out and formatting can change.
fn squeeze(text: &str) -> String {
    text.replace(|it: char| it.is_whitespace() || ",/$'".contains(it), "")
}

/// Returns for the name of each `macro_rules!` in `texts` whether the macro generates tests.
pub(super) fn classify_macros(texts: &Texts) -> BTreeMap<String, bool> {
    let mut macros = BTreeMap::new();
    let mut undecided = Vec::new();
    for text in texts.values().filter(|text| text.contains("macro_rules")) {
        for (item, _) in items::walk(&items::read(text, Cfg::host())) {
            if item.keyword == "macro_rules" {
                macros.insert(item.name.clone(), false);
                undecided.push((item.name.clone(), Mentions::read(&text[item.bytes.clone()])));
            }
        }
    }

    // A macro also generates tests if it calls such a macro.
    while let Some(index) = undecided.iter().position(|(_, code)| {
        code.has_test_attribute || code.macros.iter().any(|it| macros.get(it) == Some(&true))
    }) {
        macros.insert(undecided.swap_remove(index).0, true);
    }
    macros
}
