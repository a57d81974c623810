//! Gives a file of an integration test the tests of another version, and keeps its other code.
//!
//! Students get the starter's version of a [work file](moulinette_course::test_work) with the tests
//! that are graded. Adoption gives the solution's version the tests of `--tests`.
//!
//! Tests are replaced and removed here, and the helpers of the new tests come with them. So this is
//! never done to a file that a student has edited.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::slice;

use super::counterpart::{find_tested_modules, holds_tests, identity, is_placeholder, members};
use super::item_layout::{anonymize_names, bound_names};
use moulinette_course::item_path::join;
use moulinette_course::source_edit::{Patch, patch};
use moulinette_course::suite::Suite;
use moulinette_course::test_work::PLACEHOLDER;
use moulinette_submission::cfg::{Cfg, host_triple};
use moulinette_submission::modules::{self, Item, Module};

/// One version of a file, with its inline modules.
struct Version {
    text: String,
    modules: Vec<Module>,
    cfg: Cfg,
}

/// Returns the text that students start with in the work file at `path`: the `starter`'s code, with
/// the tests of `suite`. Returns `None` if `path` is no work file of the suite's tests.
pub fn starter_with_tests(suite: &Suite, path: &str, starter: &[u8]) -> Option<String> {
    if !suite.work_files.contains(path) {
        return None;
    }
    let tests = String::from_utf8_lossy(suite.files.get(path)?);
    Some(replace_tests(&String::from_utf8_lossy(starter), &tests))
}

/// Returns `code`, the text of a file, with the tests of the file `tests` in place of its own.
/// The other items of `tests` are added if `code` lacks them.
pub fn replace_tests(code: &str, tests: &str) -> String {
    let versions = Versions {
        code: Version::read(code),
        tests: Version::read(tests),
    };

    let mut patches = Vec::new();
    versions.collect_patches("", &mut patches);
    patch(code, patches)
}

/// The two versions of a file.
struct Versions {
    /// The version to edit.
    code: Version,
    /// The version that has the new tests.
    tests: Version,
}

impl Versions {
    /// Adds to `patches` the edits that replace the tests of the module at `path`.
    fn collect_patches(&self, path: &str, patches: &mut Vec<Patch>) {
        let Self { code, tests } = self;
        let (Some(code_module), Some(tests_module)) = (code.module(path), tests.module(path))
        else {
            return;
        };

        let mut unmatched = Vec::from_iter(&code_module.items);
        let taken = bound_names(&unmatched, &code.text);
        let present_members = code.members(&code_module.items);

        let mut at_start = String::new();
        let mut at_end = String::new();
        for item in tests_module.items.iter().filter(|it| !is_placeholder(it)) {
            let text = tests.text_of(item);

            let new_members = tests.members(slice::from_ref(item));
            if !new_members.is_empty() {
                if new_members.is_disjoint(&present_members) {
                    at_end += &format!("\n{text}\n");
                }
                continue;
            }

            let wanted = identity(item, &tests.text);
            let is_counterpart = |other: &&Item| identity(other, &code.text) == wanted;
            let Some(index) = unmatched.iter().position(is_counterpart) else {
                if item.keyword == "use" {
                    let imported = bound_names(&[item], &tests.text);
                    let has_new_name = text.contains('*') || !imported.is_subset(&taken);
                    if has_new_name {
                        at_start += &format!("{}\n", anonymize_names(&text, &taken));
                    }
                } else if item.defines_macros {
                    at_start += &format!("{text}\n\n");
                } else {
                    at_end += &format!("\n{text}\n");
                }
                continue;
            };

            let counterpart = unmatched.remove(index);
            let is_module = item.keyword == "mod";
            if tests.is_test(item, tests_module) || (is_module && item.name == "tests") {
                patches.push((counterpart.bytes.clone(), text));
            } else if is_module {
                self.collect_patches(&join(path, &item.name), patches);
            }
        }

        // The remaining tests are not graded, or belong to another assignment.
        let tested = find_tested_modules(&code.modules);
        for item in unmatched {
            if holds_tests(item, code_module, &tested) {
                patches.push((item.bytes.clone(), String::new()));
            }
        }

        // Of two edits that start at the same place, only one would be applied.
        let Range { start, end } = code_module.body;
        match patches.iter_mut().find(|(bytes, _)| bytes.start == start) {
            Some((_, replacement)) => replacement.insert_str(0, &at_start),
            None if start == end => at_end.insert_str(0, &at_start),
            None => patches.push((start..start, at_start)),
        }
        if !at_end.is_empty() {
            patches.push((end..end, format!("\n{at_end}")));
        }
    }
}

impl Version {
    fn read(text: &str) -> Self {
        const ROOT: &str = "main.rs";
        let text = text.to_owned();
        let files = BTreeMap::from([(ROOT.to_owned(), text.clone())]);
        let cfg = Cfg::new(&host_triple(), &[], true);
        let modules = modules::read(&files, ROOT, &cfg);
        Self { text, modules, cfg }
    }

    /// Returns the paths of the [`members`] of these `items`.
    fn members(&self, items: &[Item]) -> BTreeSet<String> {
        let blocks = items
            .iter()
            .filter_map(|it| members(it, &self.text, &self.cfg));
        blocks.flatten().map(|member| member.path).collect()
    }

    fn module(&self, path: &str) -> Option<&Module> {
        self.modules.iter().find(|module| module.path == path)
    }

    /// Returns the text of `item`, without placeholders.
    fn text_of(&self, item: &Item) -> String {
        self.text[item.bytes.clone()].replace(PLACEHOLDER, "")
    }

    /// Returns whether an `item` of `module` is a test, a test module or a macro that makes tests.
    fn is_test(&self, item: &Item, module: &Module) -> bool {
        let is_macro = item.name == "*" || item.keyword == "macro_rules";
        let makes_tests = is_macro && (item.name == "*" || self.text_of(item).contains("test]"));
        makes_tests || holds_tests(item, module, &find_tested_modules(&self.modules))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tests_are_replaced_and_the_other_code_stays() {
        let starter = "// Write it.\nuse a::B;\nfn double() { todo!() }\n#[test] fn old() {}\n\
            #[cfg(test)] mod tests { /* #[test] fn t() {} */ }\n";
        let tests = format!(
            "use a::{{B, C}}; {PLACEHOLDER} #[cfg(test)] mod tests {{ #[test] fn t() {{}} }}\n\
            #[test] fn new() {{}}"
        );

        let replaced = replace_tests(starter, &tests);

        let expected = "// Write it.\nuse a::{B as _, C};\nuse a::B;\nfn double() { todo!() }\n\n\
            #[cfg(test)] mod tests { #[test] fn t() {} }\n\n\n#[test] fn new() {}\n";
        assert_eq!(replaced, expected);
        assert_eq!(replace_tests(&replaced, &tests), replaced);
    }

    #[test]
    fn a_method_is_added_only_if_no_impl_of_its_type_has_it() {
        let starter = "impl<F: Fn() -> u8> A<F> where F: Copy { fn a() {} fn b() {} }";
        let tests = "impl<G> A<G> { fn a() {} } impl<G> A<G> { fn b() {} } impl B { fn a() {} }";

        let expected = format!("{starter}\n\nimpl B {{ fn a() {{}} }}\n");
        assert_eq!(replace_tests(starter, tests), expected);
    }
}
