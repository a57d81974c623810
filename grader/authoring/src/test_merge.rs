//! Adds the test code of one version of a Rust file to another version, item by item.
//!
//! The *own* version is the file to edit, and the *given* version has the tests. Only tests and their
//! imports are ever replaced, since any other item that both versions have may be the student's.

use std::collections::BTreeSet;
use std::ops::Range;

use moulinette_course::rust::cfg::{Cfg, has_test_attribute};
use moulinette_course::rust::imports::Import;
use moulinette_course::rust::items::{self, Item};
use moulinette_course::rust::source_edit::{Patch, patch};
use moulinette_course::rust::tokens::compact;
use moulinette_course::suite::Suite;
use moulinette_course::suite::test_work::PLACEHOLDER;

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
        let mut merged = self.merge(own, given, false);

        // This module is no test code, since a build with `--test` lacks it.
        if given.contains(DOCTESTS_DECLARATION) && !own.contains("mod course_doctests") {
            merged = format!("{}\n\n{DOCTESTS_DECLARATION}\n", merged.trim_end());
        }
        merged
    }

    fn merge(&self, own: &str, given: &str, removes_tests: bool) -> String {
        let versions = Versions {
            own,
            given,
            is_starter: self.is_starter,
            removes_tests,
        };
        let own_items = items::read(own, &self.cfg);
        let file = Scope::new(&own_items, own.len(), 0);
        patch(
            own,
            versions.merge(&file, &items::read(given, &self.cfg), self.is_test_file),
        )
    }
}

/// Returns the text that students start with in the work file at `path`: the `starter`'s code, with
/// the tests of `suite`. Returns `None` if `path` is no work file of the suite's tests.
pub(crate) fn starter_with_tests(suite: &Suite, path: &str, starter: &[u8]) -> Option<String> {
    let tests = suite.files.get(suite.work_files.get(path)?)?;
    Some(replace_tests(
        &String::from_utf8_lossy(starter),
        &String::from_utf8_lossy(tests),
    ))
}

/// Returns `code`, the text of a file, with the tests of the file `tests` in place of its own.
/// The other items of `tests` are added if `code` lacks them.
pub(crate) fn replace_tests(code: &str, tests: &str) -> String {
    let rules = TestMerge {
        cfg: Cfg::host().clone(),
        is_test_file: true,
        is_starter: true,
    };
    rules.merge(code, &tests.replace(PLACEHOLDER, ""), true)
}

/// The top level or an inline module of the own version.
struct Scope<'a> {
    items: &'a [Item],
    /// The byte range from the first item to the closing brace or the end of the file.
    body: Range<usize>,
    /// The number of inline modules around the items.
    depth: usize,
}

impl<'a> Scope<'a> {
    fn new(items: &'a [Item], end: usize, depth: usize) -> Self {
        let start = items.first().map_or(end, |first| first.bytes.start);
        Self {
            items,
            body: start..end,
            depth,
        }
    }
}

/// The texts of the two versions of a file.
struct Versions<'a> {
    own: &'a str,
    given: &'a str,
    is_starter: bool,
    /// Whether the own version loses the tests that the given version lacks.
    removes_tests: bool,
}

impl Versions<'_> {
    /// Returns the edits that bring the test code among the `given` items into the module `own`.
    /// `is_test_code` says whether the whole module is test code.
    fn merge(&self, own: &Scope<'_>, given: &[Item], is_test_code: bool) -> Vec<Patch> {
        let mut patches = Vec::new();
        let taken = self.update_imports(own, given, is_test_code, &mut patches);

        let mut unmatched = Vec::from_iter(own.items);
        let mut at_start = Vec::new();
        let mut at_end = Vec::new();
        for item in given {
            let is_test = is_test_code || item.is_test;
            let is_inline_module = item.keyword == "mod" && item.body.is_some();
            let code = self.given[item.bytes.clone()].to_owned();

            if is_test && item.keyword == "use" {
                let place = if is_test_code {
                    &mut at_start
                } else {
                    &mut at_end
                };
                place.extend(item.select_imports(self.given, |it| !taken.contains(&it.binding())));
            } else if is_test && item.is_inherent_impl() {
                at_end.extend(self.select_new_members(item, own));
            } else if let Some(index) = self.find_counterpart(item, given, &unmatched) {
                let counterpart = unmatched.remove(index);
                if let Some(body) = counterpart.body.as_ref().filter(|_| is_inline_module) {
                    let inner = Scope::new(&counterpart.children, body.end - 1, own.depth + 1);
                    // Such a module may have the same tests in comments.
                    let is_blank =
                        counterpart.is_test && inner.items.iter().all(|it| it.keyword == "use");
                    if is_blank && self.removes_tests {
                        patches.push((counterpart.bytes.clone(), code));
                    } else {
                        patches.extend(self.merge(
                            &inner,
                            &item.children,
                            is_test || counterpart.is_test,
                        ));
                    }
                } else if is_test
                    && (is_test_code || counterpart.is_test)
                    && self.is_outdated(counterpart, item)
                {
                    patches.push((counterpart.bytes.clone(), code));
                }
            } else if is_test && item.defines_macros {
                // A macro is visible only below its definition.
                at_start.push(code);
            } else if is_test || (is_inline_module && self.is_starter) {
                at_end.push(code);
            }
        }

        // The remaining tests are not graded, or belong to another assignment.
        unmatched.retain(|item| self.removes_tests && item.is_test && item.has_tests());
        patches.extend(unmatched.iter().map(|it| (it.bytes.clone(), String::new())));

        self.insert_at_start(own, &at_start, &mut patches);
        patches.extend(self.insert_at_end(own, &at_end));
        patches
    }

    /// Removes from the test code of a starter each name that the `given` items import from another
    /// path, such as tokio's `mpsc` in place of the standard one. Returns the names that the module
    /// `own` still binds.
    fn update_imports(
        &self,
        own: &Scope<'_>,
        given: &[Item],
        is_test_code: bool,
        patches: &mut Vec<Patch>,
    ) -> BTreeSet<String> {
        let mut taken = BTreeSet::new();
        for item in own.items.iter().filter(|it| it.keyword != "macro_rules") {
            let is_editable =
                self.is_starter && !self.removes_tests && (is_test_code || item.is_test);
            let is_current = |import: &Import| {
                let mut namesakes = Vec::from_iter(given.iter().flat_map(|it| &it.imports));
                namesakes.retain(|other| is_editable && other.binding() == import.binding());
                namesakes.is_empty() || namesakes.iter().any(|other| other.path == import.path)
            };

            taken.insert(item.name.clone());
            taken.extend(
                item.imports
                    .iter()
                    .filter(|it| is_current(it))
                    .map(Import::binding),
            );
            if !item.imports.iter().all(is_current) {
                let remaining = item.select_imports(self.own, is_current);
                patches.push((item.bytes.clone(), remaining.join(" ")));
            }
        }
        taken
    }

    /// Returns the given `block`, an `impl` without a trait, with only the members that the module
    /// `own` lacks. Returns `None` if it lacks none.
    fn select_new_members(&self, block: &Item, own: &Scope<'_>) -> Option<String> {
        let present = BTreeSet::from_iter(own.items.iter().flat_map(Item::parts).map(|it| it.0));
        let mut members = block.parts();
        members.retain(|(label, _)| present.contains(label));
        if members.len() == block.children.len() {
            return None;
        }

        let cuts = members
            .iter()
            .map(|(_, it)| (it.bytes.clone(), String::new()));
        Some(patch(&self.given[..block.bytes.end], cuts.collect()).split_off(block.bytes.start))
    }

    /// Returns the index in `unmatched` of the own version of `item`, one of the `given` items.
    fn find_counterpart(&self, item: &Item, given: &[Item], unmatched: &[&Item]) -> Option<usize> {
        let label = |item: &Item| item.parts().pop().map(|(label, _)| label);
        let is_alike = |other: &&Item| other.label == item.label && label(other) == label(item);
        if !item.is_macro_call() {
            return unmatched.iter().position(is_alike);
        }

        // Without an equal call, take a call of the same macro that the given module lacks, since
        // two versions of one call would clash.
        let is_extra = |other: &Item| !given.iter().any(|it| self.is_same(other, it));
        let equal = unmatched.iter().position(|other| self.is_same(other, item));
        equal.or_else(|| unmatched.iter().position(|it| is_alike(it) && is_extra(it)))
    }

    /// Returns whether the item `own` is to be replaced by `given`.
    ///
    /// A syntax error is the student's to repair. It may be all that keeps the untouched starter
    /// from getting full marks.
    fn is_outdated(&self, own: &Item, given: &Item) -> bool {
        let may_have_tests = given.is_macro_call()
            || given.keyword == "mod"
            || has_test_attribute(&self.given[given.bytes.clone()]);
        let is_valid =
            || self.removes_tests || syn::parse_file(&self.own[own.bytes.clone()]).is_ok();
        self.is_starter && may_have_tests && !self.is_same(own, given) && is_valid()
    }

    fn is_same(&self, own: &Item, given: &Item) -> bool {
        own.label == given.label
            && compact(&self.own[own.bytes.clone()]) == compact(&self.given[given.bytes.clone()])
    }

    /// Adds the edit that inserts `items` before the first item of the own `module`.
    fn insert_at_start(&self, module: &Scope<'_>, items: &[String], patches: &mut Vec<Patch>) {
        let start = module.body.start;
        let before = &self.own[..start];
        let line_start = before.rsplit('\n').next().unwrap_or_default();
        let indentation = INDENT.repeat(module.depth);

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
    fn insert_at_end(&self, module: &Scope<'_>, items: &[String]) -> Option<Patch> {
        if items.is_empty() {
            return None;
        }
        let indentation = INDENT.repeat(module.depth);
        let before = &self.own[..module.body.end];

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
