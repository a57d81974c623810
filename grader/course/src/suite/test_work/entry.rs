//! Lists the items of one cargo target, in the reference or in the starter.

use std::collections::BTreeSet;

use super::Texts;
use super::mentions::Mentions;
use crate::rust::cfg::Cfg;
use crate::rust::imports::Import;
use crate::rust::item_path::join;
use crate::rust::items::{self, Item};
use crate::rust::modules::Module;

/// The party whose version of an item is compiled when a submission is graded.
///
/// If targets that share a file disagree about an item, the later variant wins.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Owner {
    /// The student's version counts, if there is one, although the item is no part of the task.
    Student,
    /// The item is a test, or serves only the tests.
    Course,
    /// The student's version counts, and writing it is the task.
    Task,
}

/// One item, one member of an `impl` without a trait, or one import of a `use` item.
#[derive(Debug)]
pub(super) struct Entry {
    pub(super) file: String,
    /// The path of the module around the item.
    pub(super) module: String,
    /// The index of the entry of the enclosing module or `impl`. `None` in the crate's root.
    pub(super) parent: Option<usize>,
    pub(super) item: Item,
    pub(super) import: Option<Import>,
    /// The description by which the entry is matched and shown, such as `fn Stack::push`.
    pub(super) label: String,
    /// The names by which other code refers to the entry.
    pub(super) names: BTreeSet<String>,
    pub(super) mentions: Mentions,
    pub(super) is_member: bool,
    /// Whether the entry is inside a test module. In a library or a program, `#[cfg(test)]` on the
    /// item counts too.
    pub(super) is_test_code: bool,
    /// Whether the starter lacks the entry, or has it with other code.
    pub(super) is_changed: bool,
    pub(super) owner: Owner,
}

impl Entry {
    /// Returns the file and the offset that identify the entry.
    pub(super) fn place(&self) -> (String, usize) {
        let bytes = self
            .import
            .as_ref()
            .map_or(&self.item.bytes, |it| &it.last_token);
        (self.file.clone(), bytes.start)
    }

    /// Returns whether the entry is a module or an `impl` whose items have entries of their own.
    pub(super) fn is_container(&self) -> bool {
        self.item.keyword == "mod" || self.item.is_inherent_impl()
    }

    /// Returns whether the entry is neither a container nor an import.
    pub(super) fn is_definition(&self) -> bool {
        !self.is_container() && self.import.is_none()
    }

    /// Returns whether the entry is code of the solution that students must not get.
    pub(super) fn is_private(&self) -> bool {
        match self.owner {
            Owner::Student => self.is_changed && self.is_definition(),
            Owner::Course => false,
            Owner::Task => true,
        }
    }
}

/// Returns the indices of the containers around the entry at `index`, the innermost first.
pub(super) fn ancestors(entries: &[Entry], index: usize) -> Vec<usize> {
    std::iter::successors(entries[index].parent, |it| entries[*it].parent).collect()
}

/// Collects the entries of one target. A container comes before its items.
pub(super) struct Reader<'a> {
    pub(super) texts: &'a Texts,
    pub(super) modules: &'a [Module],
    pub(super) cfg: &'a Cfg,
    pub(super) is_integration_test: bool,
    pub(super) is_starter: bool,
    pub(super) entries: Vec<Entry>,
}

impl Reader<'_> {
    /// Adds the items of `file`, which holds the module at the path `module`.
    pub(super) fn add_file(&mut self, file: &str, module: &str, parent: Option<usize>) {
        let text = self.texts.get(file).map_or("", String::as_str);
        for item in items::read(text, self.cfg) {
            self.add_item(&item, file, module, parent);
        }
    }

    fn add_item(&mut self, item: &Item, file: &str, module: &str, parent: Option<usize>) {
        let index = self.entries.len();
        let mut entry = self.describe(item, file, module, parent);

        if item.keyword == "use" {
            for import in &item.imports {
                self.entries.push(Entry {
                    label: format!("use {}", import.name),
                    names: [import.name.clone()].into(),
                    mentions: Mentions::read(&import.to_code()),
                    import: Some(import.clone()),
                    ..self.describe(item, file, module, parent)
                });
            }
        } else if item.keyword == "mod" {
            let path = join(module, &item.name);
            let compiled = self.modules.iter().find(|it| it.path == path);
            // In an integration test, courses also write `#[cfg(test)]` on the student's code, to
            // silence warnings.
            if self.is_integration_test {
                entry.is_test_code |=
                    item.is_test && (item.has_tests() || item.name.starts_with("test"));
            } else if let Some(compiled) = compiled {
                entry.is_test_code = compiled.is_test;
            }
            self.entries.push(entry);

            for child in &item.children {
                self.add_item(child, file, &path, Some(index));
            }
            if let Some(compiled) = compiled.filter(|_| item.body.is_none()) {
                self.add_file(&compiled.file, &path, Some(index));
            }
        } else {
            let is_member = item.is_inherent_impl();
            let parent = if is_member { Some(index) } else { parent };
            self.entries.extend(is_member.then_some(entry));

            // The ordinary code of a library is the student's anyway, and cannot use test code.
            for (label, part) in item.parts() {
                let described = self.describe(part, file, module, parent);
                let is_divided =
                    described.is_test_code || self.is_integration_test || self.is_starter;
                let code = if is_divided {
                    &self.texts[file][part.bytes.clone()]
                } else {
                    ""
                };
                self.entries.push(Entry {
                    label,
                    is_member,
                    mentions: Mentions::read(code),
                    ..described
                });
            }
        }
    }

    fn describe(&self, item: &Item, file: &str, module: &str, parent: Option<usize>) -> Entry {
        let mut defined = vec![item];
        if item.is_macro_call() {
            defined.extend(&item.children);
        }
        defined.retain(|it| it.has_name());

        let is_in_test_code = parent.is_some_and(|index| self.entries[index].is_test_code);
        Entry {
            file: file.to_owned(),
            module: module.to_owned(),
            parent,
            item: item.clone(),
            import: None,
            label: item.label.clone(),
            names: defined.iter().map(|it| it.name.clone()).collect(),
            mentions: Mentions::default(),
            is_member: false,
            is_test_code: is_in_test_code || (item.is_test && !self.is_integration_test),
            is_changed: false,
            owner: Owner::Student,
        }
    }
}
