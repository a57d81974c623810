//! Finds the names under which code looks for a file on Windows and macOS, which ignore case.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use unicode_normalization::UnicodeNormalization;

use crate::sources::words;

/// The most spellings that are kept of one name. Each may load a file again.
const MAX_SPELLINGS: usize = 4;

/// The names of files and folders as some code writes them, by their [folded](fold) form.
pub(super) struct Spellings(HashMap<String, BTreeSet<String>>);

impl Spellings {
    pub(super) fn new() -> Self {
        let mut spellings = Self(HashMap::new());
        spellings.add("mod.rs");
        spellings
    }

    /// Adds the names that `code` declares as modules, or has in a string that may be a file's path.
    pub(super) fn add_code(&mut self, code: &str) {
        let mut previous = "";
        for word in words(code) {
            if previous == "mod" {
                self.add_module(word);
            }
            previous = word;
        }

        for line in code.lines() {
            let strings = line.split('"').skip(1).step_by(2);
            for path in strings.filter(|text| text.contains('.')) {
                self.add_path(path);
            }
        }
    }

    /// Adds every word of `files` as a module, if one of their macros declares modules.
    pub(super) fn add_modules_of_macros(&mut self, files: &BTreeMap<String, String>) {
        if files.values().any(|code| code.contains("mod $")) {
            for word in files.values().flat_map(|code| words(code)) {
                self.add_module(word);
            }
        }
    }

    fn add_module(&mut self, name: &str) {
        self.add(name);
        self.add(&format!("{name}.rs"));
    }

    /// Adds the name of each part of `path`.
    pub(super) fn add_path(&mut self, path: &str) {
        path.split('/').for_each(|name| self.add(name));
    }

    fn add(&mut self, name: &str) {
        let spellings = self.0.entry(fold(name)).or_default();
        if spellings.len() < MAX_SPELLINGS {
            spellings.insert(name.to_owned());
        }
    }

    /// Returns the names in the code that differ from `name` only in case.
    pub(super) fn list_others(&self, name: &str) -> impl Iterator<Item = &String> {
        let spellings = self.0.get(&fold(name)).into_iter().flatten();
        spellings.filter(move |it| *it != name)
    }
}

/// Returns `name` in lower case, with composed accents. macOS may store an accent as two characters.
fn fold(name: &str) -> String {
    name.to_lowercase().nfc().collect()
}
