//! Gives a file of an integration test the tests of another version, and keeps its other code.
//!
//! Students get the starter's version of a [work file](moulinette_course::test_work) with the tests
//! that are graded. Adoption gives the solution's version the tests of `--tests`.

use std::collections::{BTreeMap, BTreeSet};

use super::counterpart::{holds_tests, identity, is_placeholder};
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
    let host = Version::read(code);
    let donor = Version::read(tests);

    let mut patches = Vec::new();
    if let (Some(own), Some(given)) = (host.module(""), donor.module("")) {
        collect_patches((&host, own), (&donor, given), &mut patches);
    }
    patch(&host.text, patches)
}

/// Adds to `patches` the edits that give one module of the `host` the tests of the `donor`'s.
fn collect_patches(
    (host, own): (&Version, &Module),
    (donor, given): (&Version, &Module),
    patches: &mut Vec<Patch>,
) {
    let mut unmatched = Vec::from_iter(&own.items);
    let taken: BTreeSet<String> = bound_names(&unmatched, &host.text);

    let mut macros = String::new();
    let mut additions = String::new();
    for item in given.items.iter().filter(|item| !is_placeholder(item)) {
        let code = donor.code(item);
        let wanted = identity(item, &donor.text);
        let is_counterpart = |other: &&Item| identity(other, &host.text) == wanted;

        let Some(index) = unmatched.iter().position(is_counterpart) else {
            if item.keyword == "use" {
                let imported = bound_names(&[item], &donor.text);
                let has_new_name = code.contains('*') || !imported.is_subset(&taken);
                if has_new_name {
                    macros += &format!("{}\n", anonymize_names(&code, &taken));
                }
            } else if item.defines_macros {
                macros += &format!("{code}\n\n");
            } else {
                additions += &format!("\n{code}\n");
            }
            continue;
        };

        let counterpart = unmatched.remove(index);
        let path = join(&given.path, &item.name);
        if donor.is_test(item, given) || (item.keyword == "mod" && item.name == "tests") {
            patches.push((counterpart.bytes.clone(), code));
        } else if item.keyword == "mod"
            && let (Some(own), Some(given)) = (host.module(&path), donor.module(&path))
        {
            collect_patches((host, own), (donor, given), patches);
        }
    }

    // The remaining tests are not graded, or belong to another assignment.
    for item in unmatched {
        if holds_tests(item, own, &host.modules) {
            patches.push((item.bytes.clone(), String::new()));
        }
    }

    // Of two edits that start at the same place, only one would be applied.
    let start = own.body.start;
    match patches.iter_mut().find(|(bytes, _)| bytes.start == start) {
        Some((_, replacement)) => replacement.insert_str(0, &macros),
        None if own.body.is_empty() => additions.insert_str(0, &macros),
        None => patches.push((start..start, macros)),
    }
    if !additions.is_empty() {
        patches.push((own.body.end..own.body.end, format!("\n{additions}")));
    }
}

impl Version {
    fn read(text: &str) -> Self {
        const ROOT: &str = "main.rs";
        let text = text.to_owned();
        let files = BTreeMap::from([(ROOT.to_owned(), text.clone())]);
        let modules = modules::read(&files, ROOT, &Cfg::new(&host_triple(), &[], true));
        Self { text, modules }
    }

    fn module(&self, path: &str) -> Option<&Module> {
        self.modules.iter().find(|module| module.path == path)
    }

    /// Returns the text of `item`, without placeholders.
    fn code(&self, item: &Item) -> String {
        self.text[item.bytes.clone()].replace(PLACEHOLDER, "")
    }

    /// Returns whether an `item` of `module` is a test, a test module or a macro that makes tests.
    fn is_test(&self, item: &Item, module: &Module) -> bool {
        let is_macro = item.name == "*" || item.keyword == "macro_rules";
        let makes_tests = is_macro && (item.name == "*" || self.code(item).contains("test]"));
        makes_tests || holds_tests(item, module, &self.modules)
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
}
