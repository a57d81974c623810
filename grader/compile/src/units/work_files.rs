//! Joins the student's code in the files of an integration test with the course's tests.
//!
//! The course's version of a [work file](moulinette_course::suite::test_work) is compiled, so a
//! student cannot remove or disable a test. Its placeholder becomes an `include!` of the student's
//! file, from which the tests are blanked. With the alias `h`:
//!
//! ```text
//! tests/a.h_0.rs      include!("a.h_1_h.rs"); #[test] fn doubles() { .. }
//! tests/a.h_1_h.rs    fn double(n: u8) -> u8 { 2 * n }
//! ```
//!
//! The compiler does not let included code replace a macro such as `assert_eq!`.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use super::item_layout::{anonymize_names, bound_names};
use moulinette_course::rust::item_path::join;
use moulinette_course::rust::source_edit::{Patch, blank, patch};
use moulinette_course::suite::test_work::PLACEHOLDER;
use moulinette_submission::cfg::Cfg;
use moulinette_submission::modules::{self, Item, Module};
use moulinette_submission::sources::words;
use moulinette_submission::tokens::{Tokens, with_lexer};

/// Source texts by path.
type Files = BTreeMap<String, String>;

/// The inputs for building one integration test that has work files.
pub(crate) struct WorkMerge<'a> {
    /// The course's Rust files.
    pub(crate) course: &'a Files,
    /// The submission's Rust files.
    pub(crate) submitted: &'a Files,
    /// The paths of the work files.
    pub(crate) work_files: &'a BTreeSet<String>,
    /// The path of the program's root file.
    pub(crate) entry: &'a str,
    /// The conditions that `#[cfg]` sees, without `test`.
    pub(crate) cfg: &'a Cfg,
    /// The name under which tests import the submission's library.
    pub(crate) library_name: &'a str,
    /// The name under which the harness is imported.
    pub(crate) alias: &'a str,
    /// The folder that the merged sources will be written to.
    pub(crate) root: &'a Path,
}

/// The sources of an integration test with the student's code in it.
pub(crate) struct MergedWork {
    /// The student's files without their tests, with their line numbers unchanged.
    pub(crate) submitted: Files,
    /// The course's files.
    pub(crate) course: Files,
    /// The path of the root file among `course`.
    pub(crate) entry: String,
}

/// One of the course's items in a module that has a placeholder, with the text to compile for it.
struct Rewritten<'a> {
    item: &'a Item,
    text: String,
}

/// Returns whether `file`, a path in a compiled test program, holds the student's code of a work
/// file. `alias` is the name under which the harness is imported.
pub fn is_submitted_work(file: &str, alias: &str) -> bool {
    file.ends_with(&format!("_{alias}.rs"))
}

/// Returns the offset at which each of the `patches` starts.
fn starts_of(patches: &[Patch]) -> BTreeSet<usize> {
    patches.iter().map(|(bytes, _)| bytes.start).collect()
}

impl WorkMerge<'_> {
    /// Returns the sources to compile.
    pub(crate) fn apply(&self) -> MergedWork {
        let course_modules = modules::read(self.course, self.entry, self.cfg);
        let own_modules = self.read_submitted_modules();
        let removals = self.find_removals(&course_modules, &own_modules);

        // A work file that the course does not declare can still be a module of the student's.
        let mut course = self.course.clone();
        course.retain(|path, _| {
            let is_declared = course_modules.iter().any(|module| module.file == *path);
            is_declared || !self.work_files.contains(path)
        });

        let mut submitted = Files::new();
        for (path, text) in self.submitted {
            if !course.contains_key(path) {
                let patches = removals.get(path.as_str()).cloned().unwrap_or_default();
                submitted.insert(path.clone(), patch(text, patches));
            }
        }

        // Move the student's code of each module into a file for the course's module to include.
        let mut rewritten: BTreeMap<&str, Vec<Rewritten<'_>>> = BTreeMap::new();
        for (index, module) in course_modules.iter().enumerate() {
            if !module.items.iter().any(is_placeholder) {
                continue;
            }

            let mut inclusion = String::new();
            let mut taken_names = BTreeSet::new();
            if let Some(own) = own_modules.iter().find(|own| own.path == module.path)
                && self.submitted.contains_key(&own.file)
            {
                let removed = &removals[own.file.as_str()];
                let file = self.renamed(&own.file, index + 1, &format!("_{}", self.alias));
                let path = self.root.join(&file);
                inclusion = format!("::{}::std::include!({path:?});", self.alias);

                submitted.remove(&own.file);
                let imports = self.own_imports(own, &own_modules, &course_modules);
                submitted.insert(file, self.code_of(own, removed) + &imports);

                let mut kept = Vec::from_iter(&own.items);
                let removed_starts = starts_of(removed);
                kept.retain(|item| !removed_starts.contains(&item.bytes.start));
                taken_names = bound_names(&kept);
            }

            let items = self.rewrite(module, &course_modules, &inclusion, &taken_names);
            rewritten.entry(&module.file).or_default().extend(items);
        }

        let mut entry = self.entry.to_owned();
        for (file, items) in rewritten {
            let aligned = self.align(file, &items);

            // Messages must not give the reference's lines as lines of the student's file.
            let mut path = file.to_owned();
            if file == self.entry {
                let mark = if aligned.is_some() { "" } else { ".course" };
                path = self.renamed(file, 0, mark);
                entry.clone_from(&path);
            }

            let patches = items.into_iter().map(|it| (it.item.bytes.clone(), it.text));
            let text = aligned.unwrap_or_else(|| patch(&self.course[file], patches.collect()));
            course.remove(file);
            course.insert(path, text);
        }

        MergedWork {
            submitted,
            course,
            entry,
        }
    }

    /// Returns the modules of the program as the student has it, with the course's version of each
    /// file that is no work file.
    fn read_submitted_modules(&self) -> Vec<Module> {
        let mut files = self.submitted.clone();
        for (path, text) in self.course {
            if !self.work_files.contains(path) {
                files.insert(path.clone(), text.clone());
            }
        }

        let mut modules = modules::read(&files, self.entry, self.cfg);
        modules.retain(|module| {
            self.work_files.contains(&module.file) || !self.course.contains_key(&module.file)
        });
        modules
    }

    /// Returns, by file, the edits that blank the tests in the student's `own_modules`, and the
    /// student's versions of the items in `course_modules`.
    fn find_removals<'m>(
        &self,
        course_modules: &[Module],
        own_modules: &'m [Module],
    ) -> BTreeMap<&'m str, Vec<Patch>> {
        let mut removals: BTreeMap<&str, Vec<Patch>> = BTreeMap::new();
        let tested = find_tested_modules(own_modules);
        for own in own_modules {
            let mut of_course = BTreeSet::new();
            for module in course_modules.iter().filter(|it| it.path == own.path) {
                for item in &module.items {
                    of_course.extend(item.parts().into_iter().map(|(key, _)| key));
                }
            }

            let text = &self.submitted[&own.file];
            let patches = removals.entry(&own.file).or_default();
            for item in &own.items {
                let is_test = holds_tests(item, own, &tested);
                for (key, Item { bytes, .. }) in item.parts() {
                    if is_test || of_course.contains(&key) {
                        patches.push((bytes.clone(), blank(&text[bytes.clone()])));
                    }
                }
            }
        }
        removals
    }

    /// Returns the items of the student's `module` on their lines, without the `removed` items.
    fn code_of(&self, module: &Module, removed: &[Patch]) -> String {
        let text = &self.submitted[&module.file];

        // A text with a lexical error has no items. The compiler is to report that error.
        if with_lexer(|| Tokens::read(text).is_empty()) {
            return text.clone();
        }

        let body = &module.body;
        let mut patches = removed.to_vec();
        patches.retain(|(bytes, _)| body.contains(&bytes.start));

        // The compiler looks for the modules of an included file beside that file.
        let removed_starts = starts_of(removed);
        for item in &module.items {
            let Some(file) = &item.file else {
                continue;
            };
            let folder = modules::parent(&module.file);
            let name = file.strip_prefix(folder).unwrap_or_default();
            let is_beside = name.trim_end_matches(".rs").trim_end_matches("/mod") == item.name;
            let is_removed = removed_starts.contains(&item.bytes.start);
            if !is_beside && !is_removed {
                let attribute = format!("#[path = {:?}] ", self.root.join(file));
                patches.push((item.bytes.start..item.bytes.start, attribute));
            }
        }

        if body.start > 0 {
            patches.push((0..body.start, blank(&text[..body.start])));
        }
        patch(&text[..body.end], patches)
    }

    /// Returns code that keeps the imports which the student has added to the test modules in
    /// `outer`, after moving code into a module or into the library, or because importing a name is
    /// the task. The imported names become visible in `outer`, where the course's tests expect
    /// them.
    fn own_imports(
        &self,
        outer: &Module,
        own_modules: &[Module],
        course_modules: &[Module],
    ) -> String {
        let mut origins = BTreeSet::from([format!("use{}::", self.library_name)]);
        for item in outer.items.iter().filter(|item| item.keyword == "mod") {
            origins.insert(format!("usecrate::{}::", item.name));
            origins.insert(format!("usesuper::{}::", item.name));
        }

        let mut imports = String::new();
        let tests = outer.items.iter().filter(|item| item.is_test);
        for path in BTreeSet::from_iter(tests.map(|item| join(&outer.path, &item.name))) {
            let Some(graded) = course_modules.iter().find(|it| it.path == path) else {
                continue;
            };
            let Some(own) = own_modules.iter().find(|it| it.path == path) else {
                continue;
            };

            // Skip a module from which the course's tests import too: the student did not add that
            // import.
            let graded_text = &self.course[&graded.file];
            let is_known = |origin: &str| {
                let mut items = graded.items.iter();
                items.any(|item| item.label.starts_with(origin))
            };

            let mut unbound = BTreeSet::from_iter(words(&graded_text[graded.body.clone()]));
            let bound = bound_names(&Vec::from_iter(&graded.items));
            unbound.retain(|name| !bound.contains(*name));

            let text = &self.submitted[&own.file];
            for import in &own.items {
                let code = &text[import.bytes.clone()];
                let compact = &import.label;
                let separators = compact.match_indices("::").take(2);
                let mut starts = separators.map(|(at, _)| &compact[..at + 2]);
                let is_added = |start: &str| origins.contains(start) && !is_known(start);

                let imported = bound_names(&[import]);
                let is_missing = imported
                    .iter()
                    .any(|name| !name.is_empty() && unbound.contains(name.as_str()));
                let is_needed_from_std = compact.starts_with("usestd::") && is_missing;
                if code.starts_with("use") && (starts.any(is_added) || is_needed_from_std) {
                    imports += &format!("pub(crate) {code}\n");
                }
            }
        }
        if imports.is_empty() {
            return imports;
        }

        // A glob import never clashes with a name that the module has already.
        let name = format!("imports_{}", self.alias);
        format!("\nmod {name} {{ {imports}}} use self::{name}::*;")
    }

    /// Returns the items of the course's `module`, with the `inclusion` of the student's code in
    /// place of the placeholder. The course does not import again a name that is in `taken_names`.
    ///
    /// An inline submodule that has a placeholder is left out, since it is rewritten by itself.
    fn rewrite<'m>(
        &self,
        module: &'m Module,
        modules: &[Module],
        inclusion: &str,
        taken_names: &BTreeSet<String>,
    ) -> Vec<Rewritten<'m>> {
        let mut rewritten = Vec::new();
        for item in &module.items {
            let path = join(&module.path, &item.name);
            let is_mixed_module = modules.iter().any(|inner| {
                let is_inline = inner.path == path && inner.file == module.file;
                is_inline && inner.items.iter().any(is_placeholder)
            });
            if item.keyword == "mod" && is_mixed_module {
                continue;
            }

            let original = &self.course[&module.file][item.bytes.clone()];
            let text = if is_placeholder(item) {
                inclusion.to_owned()
            } else if item.keyword == "use" {
                anonymize_names(original, taken_names)
            } else {
                original.to_owned()
            };
            rewritten.push(Rewritten { item, text });
        }
        rewritten
    }

    /// Returns the course's `file` with its rewritten `items` on the lines that they have in the
    /// student's file. Returns `None` if the student has changed or reordered these items.
    fn align(&self, file: &str, items: &[Rewritten<'_>]) -> Option<String> {
        let original = &self.course[file];
        let submitted = self.submitted.get(file)?;

        let mut items = Vec::from_iter(items);
        items.sort_by_key(|it| it.item.bytes.start);

        let mut aligned = String::new();
        let mut copied = 0;
        let mut searched = 0;
        for Rewritten { item, text } in items {
            // The course's file has no comments between its items.
            aligned += &original[copied..item.bytes.start].replace('\n', " ");
            copied = item.bytes.end;

            if !is_placeholder(item) && item.keyword != "use" {
                let start = searched + submitted[searched..].find(text.as_str())?;
                searched = start + text.len();

                let wanted_line = submitted[..start].matches('\n').count();
                let padding = wanted_line.checked_sub(aligned.matches('\n').count())?;
                aligned += &"\n".repeat(padding);
            }
            aligned += text;
        }
        Some(aligned + &original[copied..])
    }

    /// Returns a path for a generated file beside `file`. The alias makes the path unique. Messages
    /// drop the alias and `number`, and keep `mark`.
    fn renamed(&self, file: &str, number: usize, mark: &str) -> String {
        let stem = file.trim_end_matches(".rs");
        format!("{stem}.{}_{number}{mark}.rs", self.alias)
    }
}

/// Returns whether `item` marks the place of the student's code.
fn is_placeholder(item: &Item) -> bool {
    PLACEHOLDER.strip_suffix("!();") == Some(&item.keyword)
}

/// Returns the paths of the `modules` that have a test function, directly or in a submodule.
pub(super) fn find_tested_modules(modules: &[Module]) -> BTreeSet<&str> {
    let mut paths = BTreeSet::new();
    for module in modules {
        let mut path = module.path.as_str();
        let has_tests = module.items.iter().any(|item| item.is_test_function);
        while has_tests && paths.insert(path) {
            path = path.rsplit_once("::").map_or("", |(parent, _)| parent);
        }
    }
    paths
}

/// Returns whether an `item` of `module` is a test function, or a test module that has one.
/// `tested` is the result of [`find_tested_modules`] for the crate.
fn holds_tests(item: &Item, module: &Module, tested: &BTreeSet<&str>) -> bool {
    if item.keyword != "mod" || !item.is_test {
        return item.is_test_function;
    }
    tested.contains(join(&module.path, &item.name).as_str())
}
