//! Adds the test code of one version of a Rust file to another version, item by item.
//!
//! The *own* version is the file to edit, and the *given* version has the tests. Code that is not
//! for tests is never changed, and no item is ever removed.

use std::collections::{BTreeMap, BTreeSet};

use moulinette_course::item_path::join;
use moulinette_course::source_edit::{Patch, patch};
use moulinette_submission::cfg::Cfg;
use moulinette_submission::modules::{self, Item, Module};
use moulinette_submission::tokens::{Kind, Tokens, with_lexer};

mod imports;
#[cfg(test)]
mod tests;

/// The declaration of the module in which `init` puts the doctests that the starter lacks.
pub(crate) const DOCTESTS_DECLARATION: &str = "#[cfg(doctest)]\nmod course_doctests;";

/// The rules for adding test code to one file.
#[derive(Debug, Clone)]
pub(crate) struct TestMerge {
    /// The conditions that `#[cfg]` sees, without `test`.
    pub(crate) cfg: Cfg,
    /// Whether the whole file is test code, like the file of a `#[cfg(test)] mod tests;`.
    pub(crate) is_test_file: bool,
    /// Whether the own version is a starter. Its outdated tests are then replaced, and it gets the
    /// inline modules that tests belong in. Any other file may have been edited on purpose.
    pub(crate) is_starter: bool,
}

impl TestMerge {
    /// Returns the text `own` with the test code of `given`.
    pub(crate) fn apply(&self, own: &str, given: &str) -> String {
        let versions = Versions {
            rules: self,
            own: File::read(own, &self.cfg),
            given: File::read(given, &self.cfg),
        };
        let mut merged = patch(own, versions.merge_module("", self.is_test_file));

        // A build with `--test` lacks this module, so the files' items do not include it.
        if given.contains(DOCTESTS_DECLARATION) && !own.contains("mod course_doctests") {
            merged = format!("{}\n\n{DOCTESTS_DECLARATION}\n", merged.trim_end());
        }
        merged
    }
}

/// One Rust file, with its top level and its inline modules.
pub(crate) struct File<'a> {
    text: &'a str,
    pub(crate) modules: Vec<Module>,
}

impl<'a> File<'a> {
    pub(crate) fn read(text: &'a str, cfg: &Cfg) -> Self {
        const ROOT: &str = "lib.rs";
        let files = BTreeMap::from([(ROOT.to_owned(), text.to_owned())]);
        let modules = modules::read(&files, ROOT, cfg);
        Self { text, modules }
    }

    fn module(&self, path: &str) -> Option<&Module> {
        self.modules.iter().find(|module| module.path == path)
    }

    fn code(&self, item: &Item) -> &'a str {
        &self.text[item.bytes.clone()]
    }
}

/// The two versions of a file.
struct Versions<'a> {
    rules: &'a TestMerge,
    own: File<'a>,
    given: File<'a>,
}

impl Versions<'_> {
    /// Returns the edits of the own module `path` and of its inline submodules. `is_test_code` says
    /// whether the whole module is test code.
    fn merge_module(&self, path: &str, is_test_code: bool) -> Vec<Patch> {
        let (Some(own), Some(given)) = (self.own.module(path), self.given.module(path)) else {
            return Vec::new();
        };
        let mut own_tests = Vec::from_iter(&own.items);
        own_tests.retain(|item| is_test_code || is_test_item(item));

        let mut patches = Vec::new();
        let mut taken_names = self.bound_names(own);
        if self.rules.is_starter {
            let outdated = self.remove_outdated_imports(&own_tests, given, &mut patches);
            taken_names.retain(|name| !outdated.contains(name));
        }

        let mut at_start = Vec::new();
        let mut at_end = Vec::new();
        for item in &given.items {
            let is_test = is_test_code || is_test_item(item);
            let inner_path = join(path, &item.name);
            let is_inline = |file: &File<'_>| file.module(&inner_path).is_some();
            let is_inline_module = item.keyword == "mod" && is_inline(&self.given);

            if is_inline_module && is_inline(&self.own) {
                patches.extend(self.merge_module(&inner_path, is_test));
                continue;
            }

            let is_module_for_starter = is_inline_module && self.rules.is_starter;
            if !is_test && !is_module_for_starter {
                continue;
            }

            let code = self.given.code(item);
            if item.keyword == "use" {
                let new_imports = imports::missing(code, &taken_names);
                let place = if is_test_code {
                    &mut at_start
                } else {
                    &mut at_end
                };
                place.extend(new_imports);
            } else if let Some(counterpart) = self.find_counterpart(item, own, given, &own_tests) {
                let is_own_test = own_tests.iter().any(|it| it.bytes == counterpart.bytes);
                if is_own_test && self.is_outdated(counterpart, item) {
                    patches.push((counterpart.bytes.clone(), code.to_owned()));
                }
                own_tests.retain(|it| it.bytes != counterpart.bytes);
            } else if item.defines_macros {
                // A macro is visible only below its definition.
                at_start.push(code.to_owned());
            } else {
                at_end.push(code.to_owned());
            }
        }

        self.insert_at_start(own, &at_start, &mut patches);
        patches.extend(self.insert_at_end(own, &at_end));
        patches
    }

    /// Removes each import in `own_tests` whose name the module `given` imports from another path,
    /// as when the solution's tests use tokio's `mpsc` in place of the standard one. Returns the
    /// names of the removed imports.
    fn remove_outdated_imports(
        &self,
        own_tests: &[&Item],
        given: &Module,
        patches: &mut Vec<Patch>,
    ) -> BTreeSet<String> {
        let given_uses = given.items.iter().filter(|item| item.keyword == "use");
        let given_uses: Vec<&str> = given_uses.map(|item| self.given.code(item)).collect();

        let mut removed = BTreeSet::new();
        for item in own_tests.iter().filter(|item| item.keyword == "use") {
            let code = self.own.code(item);
            let outdated = imports::conflicting_names(code, &given_uses);
            if !outdated.is_empty() {
                let remaining = imports::missing(code, &outdated);
                patches.push((item.bytes.clone(), remaining.join(" ")));
                removed.extend(outdated);
            }
        }
        removed
    }

    /// Returns the item of the module `own` that corresponds to `item` of the module `given`.
    /// `unmatched` has the test items of `own` that correspond to no earlier item.
    fn find_counterpart<'m>(
        &self,
        item: &Item,
        own: &'m Module,
        given: &Module,
        unmatched: &[&'m Item],
    ) -> Option<&'m Item> {
        let is_alike = |other: &&Item| other.keyword == item.keyword && other.name == item.name;
        let has_name = !matches!(item.name.as_str(), "" | "_" | "*");
        if has_name {
            return own.items.iter().find(is_alike);
        }

        // An `impl` or a macro call has no name. Without an equal item, take an item of the same
        // kind that the given module lacks, since two versions of one item would clash.
        let equal = own.items.iter().find(|other| self.is_same(other, item));
        let is_extra = |other: &&Item| !given.items.iter().any(|it| self.is_same(other, it));
        equal.or_else(|| unmatched.iter().copied().filter(is_alike).find(is_extra))
    }

    /// Returns whether the test item `own` is to be replaced by `given`.
    ///
    /// A syntax error is the student's to repair. It may be all that keeps the untouched starter
    /// from getting full marks.
    fn is_outdated(&self, own: &Item, given: &Item) -> bool {
        let is_valid = || syn::parse_file(self.own.code(own)).is_ok();
        self.rules.is_starter && !self.is_same(own, given) && is_valid()
    }

    fn is_same(&self, own: &Item, given: &Item) -> bool {
        own.keyword == given.keyword
            && significant_tokens(self.own.code(own)) == significant_tokens(self.given.code(given))
    }

    /// Returns the names that the own `module` defines or imports.
    fn bound_names(&self, module: &Module) -> BTreeSet<String> {
        let mut names = BTreeSet::new();
        for item in &module.items {
            if item.keyword == "use" {
                names.extend(imports::bound_names(self.own.code(item)));
            } else if item.keyword != "macro_rules" {
                names.insert(item.name.clone());
            }
        }
        names
    }

    /// Adds the edit that inserts `items` before the first item of the own `module`.
    fn insert_at_start(&self, module: &Module, items: &[String], patches: &mut Vec<Patch>) {
        let start = module.body.start;
        let before = &self.own.text[..start];
        let line_start = before.rsplit('\n').next().unwrap_or_default();
        let indentation = indentation(module);

        // An empty module may end in a `//` comment.
        let mut text = String::new();
        if !items.is_empty() && line_start.contains("//") {
            text += "\n";
        }
        for item in items {
            text += &format!("{item}\n{indentation}");
        }

        // Of two edits with the same start, only one would be applied.
        match patches.iter_mut().find(|(bytes, _)| bytes.start == start) {
            Some((_, replacement)) => replacement.insert_str(0, &text),
            None => patches.push((start..start, text)),
        }
    }

    /// Returns the edit that inserts `items` at the end of the own `module`.
    fn insert_at_end(&self, module: &Module, items: &[String]) -> Option<Patch> {
        if items.is_empty() {
            return None;
        }
        let indentation = indentation(module);
        let before = &self.own.text[..module.body.end];

        // Start from the last code or comment, but not before the items that go to the start.
        let start = before.trim_end().len().max(module.body.start);
        let mut text = String::new();
        for item in items {
            text += &format!("\n\n{indentation}{item}");
        }
        if module.body.is_empty() {
            text = text.trim_start_matches('\n').to_owned();
            let is_at_line_start = before.is_empty() || before.ends_with('\n');
            if !is_at_line_start {
                text.insert(0, '\n');
            }
        }

        let of_closing_brace = indentation.get(INDENT.len()..).unwrap_or_default();
        text += &format!("\n{of_closing_brace}");
        Some((start..module.body.end, text))
    }
}

/// One level of indentation.
pub(crate) const INDENT: &str = "    ";

/// Returns the usual indentation of the items of an inline `module`.
fn indentation(module: &Module) -> String {
    INDENT.repeat(module.path.split_terminator("::").count())
}

/// Returns whether an item exists only for tests. A `mod tests;` is recognised by its name, since
/// its file is not read.
fn is_test_item(item: &Item) -> bool {
    let is_named_like_tests = matches!(item.name.as_str(), "test" | "tests");
    item.is_test || (item.keyword == "mod" && is_named_like_tests)
}

/// Returns the tokens of a test's `code` as strings, so that the starter's and the solution's
/// copies of the test can be compared. Commas, doc comments, `#[ignore]` and `#[allow]` are left
/// out, because they do not change what a test checks.
pub(crate) fn significant_tokens(code: &str) -> Vec<String> {
    with_lexer(|| {
        let tokens = Tokens::read(code);
        let mut kept = Vec::new();
        let mut at = 0;
        while at < tokens.len() {
            // If an attribute starts here, `name` is the index of its first word, and `end` the
            // index after its `]`. The lexer turns a doc comment into `#[doc = ...]`.
            if let Some((name, end)) = tokens.attribute(at)
                && matches!(tokens.word(name), Some("doc" | "ignore" | "allow"))
            {
                at = end;
                continue;
            }

            // Only the text of a token counts. Leave out the spacing of punctuation, and the
            // position of the matching bracket, which an opening bracket stores.
            match tokens.kind(at) {
                Some(Kind::Punct(',', _)) => {}
                Some(Kind::Punct(character, _)) => kept.push(character.to_string()),
                Some(Kind::Open(delimiter, _)) => kept.push(format!("{delimiter:?}")),
                other => kept.push(format!("{other:?}")),
            }
            at += 1;
        }
        kept
    })
}
