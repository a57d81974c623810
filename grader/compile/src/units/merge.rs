//! Replaces the unit tests of a submission with those of the course.
//!
//! The course's code stays in files of its own, which the submission's modules `include!`. Their
//! names contain the alias of the harness, so no submitted file can take their place. With the
//! alias `h`, a submitted `src/lib.rs` changes as follows, apart from the long paths of the macros:
//!
//! ```text
//! pub fn double(x: u8) -> u8 { 2 * x }      pub fn double(x: u8) -> u8 { 2 * x }
//! #[cfg(test)]                         =>
//! mod tests { .. }
//!                                           include!("lib.h_1.rs"); #[test] fn h() {} extern crate h;
//! ```
//!
//! The empty test `h` is a sentinel. If the program lists it, the module was really compiled with the
//! course's code in it: see [`missing_module`].

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use super::extract::{item_of, macros_of, module_segments};
use super::item_layout::{bound_names, lay_out};
use super::work_files::find_tested_modules;
use crate::macros::{self, Macros};
use moulinette_course::rust::item_path::join;
use moulinette_course::rust::items;
use moulinette_course::rust::source_edit::{Patch, blank, patch};
use moulinette_course::suite::extracted::{Position, TestItem, UnitTests};
use moulinette_submission::cfg::Cfg;
use moulinette_submission::modules::{self, Item, Module};

/// Source texts by path.
type Files = BTreeMap<String, String>;

/// The inputs for replacing the unit tests of one crate of a submission with the course's unit
/// tests. This replacement is called a *merge*.
pub struct Merge<'a> {
    /// The course's unit tests.
    pub(crate) tests: &'a UnitTests,
    /// The submission's Rust files.
    pub(crate) files: &'a Files,
    /// The path of the root file of the submission's crate.
    pub(crate) entry: &'a str,
    /// The conditions that `#[cfg]` sees, without `test`.
    pub(crate) cfg: &'a Cfg,
    /// The name under which the submission's programs import the submission's library.
    pub(crate) library_name: &'a str,
    /// The name under which the harness is imported.
    pub(crate) alias: &'a str,
    /// The folder that the merged sources will be written to.
    pub(crate) root: &'a Path,
}

/// The sources of a program of unit tests: a submission with the course's unit tests in place of
/// its own.
#[derive(Debug, PartialEq, Eq)]
pub struct Merged {
    /// The submission's edited files by path, with their line numbers unchanged.
    pub(crate) submitted: Files,
    /// The files with the course's test code, by path.
    pub(crate) course: Files,
}

/// The names of the macros that must be qualified, redefined or renamed, so that a submission's
/// macros cannot replace the macros that the course's unit tests call.
struct MacroPlan {
    /// All macros that the tests call.
    called: BTreeSet<String>,
    /// The standard macros that must keep their usual meaning in the tests.
    standard: BTreeSet<String>,
    /// The macros in `standard` whose names the submission defines or imports.
    shadowed: BTreeSet<String>,
    /// The submission's macros that have the same name as a non-standard macro which the tests
    /// call, and so would shadow it. The submission's macros are renamed to prevent that.
    clashing: BTreeSet<String>,
}

/// One of the submission's modules, with the course's test items that go into that module.
struct Destination<'a> {
    module: &'a Module,
    course_items: Vec<&'a TestItem>,
    /// The names that the module already binds, which the course's items must not import again.
    taken_names: BTreeSet<String>,
}

/// The code that is added to one of the submission's modules to include the course's unit tests.
struct Additions {
    /// The text before the module's first item.
    start: String,
    /// The text after the module's last item.
    end: String,
}

impl Merge<'_> {
    /// Returns the submission's modules.
    ///
    /// With `keep_helpers`, a module that is named `tests` but lacks `#[cfg(test)]` counts as
    /// library code, since it may have an `impl` or a macro that the library needs.
    pub(crate) fn modules(&self, keep_helpers: bool) -> Vec<Module> {
        let mut modules = if keep_helpers {
            modules::read_by_attributes(self.files, self.entry, self.cfg)
        } else {
            modules::read(self.files, self.entry, self.cfg)
        };
        modules::open_shared(&mut modules, &self.tests.shared);
        modules
    }

    /// Returns the submission's sources with the course's unit tests in place of the student's. The
    /// course's code goes into separate files, which the submission's modules `include!`.
    ///
    /// With `keep_helpers`, the submission keeps the imports of its test modules, and its
    /// `#[cfg(test)]` items that are neither tests nor duplicates of the course's items. Otherwise
    /// all the student's test code is removed.
    pub(crate) fn apply(&self, keep_helpers: bool) -> Merged {
        // Find the submission's macros that could replace the macros which the course's tests call.
        let macro_plan = self.plan_macros();

        // Copy the course's files that hold nothing but tests. Calls of standard macros get a full
        // path, so that the submission cannot shadow these macros.
        let mut course_files = Files::new();
        for (file, text) in &self.tests.modules {
            course_files.insert(
                self.test_module_file(file),
                self.qualify_macros_and_paths(text, &macro_plan),
            );
        }

        // For each of the submission's modules, collect the edits that replace the student's tests
        // with the course's. A patch is a byte range with its replacement.
        let mut patches: BTreeMap<String, Vec<Patch>> = BTreeMap::new();
        let modules = self.modules(keep_helpers);
        let tested = find_tested_modules(&modules);
        for module in modules.iter().filter(|module| !module.is_test) {
            let module_patches = self.merge_module(
                module,
                &modules,
                &tested,
                keep_helpers,
                &macro_plan,
                &mut course_files,
            );
            let file_patches = patches.entry(module.file.clone()).or_default();
            file_patches.extend(module_patches);
        }

        // Apply the edits, and rename the submission's macros that would shadow a macro that the
        // tests call.
        let mut submitted = Files::new();
        for (file, text) in self.files {
            let merged = patch(text, patches.remove(file).unwrap_or_default());
            let renamed = macros::rename(&merged, &macro_plan.clashing, self.alias);
            submitted.insert(file.clone(), renamed);
        }
        Merged {
            submitted,
            course: course_files,
        }
    }

    /// Finds the macros of the submission that could replace a macro which the course's tests call.
    fn plan_macros(&self) -> MacroPlan {
        let tested = &self.tests.tested_macros;
        let of_tests = macros_of(self.tests);
        let of_submission = Macros::of(self.files.values());

        let standard = of_tests.standard(tested);
        let submitted_names = &of_submission.defined | &of_submission.imported;
        let shadowed = &standard & &submitted_names;

        // The other macros that the tests call come from the tests themselves or from other crates.
        let mut clashing = &of_tests.called & &of_submission.defined;
        clashing.retain(|name| !standard.contains(name) && !tested.contains(name));

        MacroPlan {
            called: of_tests.called,
            standard,
            shadowed,
            clashing,
        }
    }

    /// Returns the edits of the submission's file that put the course's unit tests into `module`,
    /// in place of the student's tests. The course's code goes into new files, which are added to
    /// `course_files` and which the module then includes.
    ///
    /// With `keep_helpers`, the student's test-only code stays, except for tests and duplicates of
    /// the course's items. `macro_plan` names the macros that must be protected from the
    /// submission's macros.
    fn merge_module(
        &self,
        module: &Module,
        all_modules: &[Module],
        tested: &BTreeSet<&str>,
        keep_helpers: bool,
        macro_plan: &MacroPlan,
        course_files: &mut Files,
    ) -> Vec<Patch> {
        let text = &self.files[&module.file];
        let course_items: Vec<&TestItem> = self
            .tests
            .items
            .iter()
            .filter(|item| item.module == module.path)
            .collect();

        let keeps_own = keep_helpers || self.tests.shared.contains(&module.path);
        let replaced = self.find_replaced(module, &course_items, tested, keeps_own);
        let starts = BTreeSet::from_iter(replaced.iter().map(|item| item.bytes.start));
        let mut kept = Vec::from_iter(&module.items);
        kept.retain(|item| !starts.contains(&item.bytes.start));

        // The course's items must not import a name that the student's remaining items define or
        // import. The macros that the tests call are exempt: their import is needed even if an item
        // has the same name.
        let taken_names = &bound_names(&kept) - &macro_plan.called;
        let destination = Destination {
            module,
            course_items,
            taken_names,
        };

        // Generate the text to insert at the start and at the end of the module. Each text includes
        // a new file with the course's items for that position.
        let start = self.add_included_file(&destination, Position::Start, macro_plan, course_files);
        let mut end = self.add_included_file(&destination, Position::End, macro_plan, course_files);

        // Keep the imports that the student has added to a test module that is replaced.
        if keep_helpers {
            end += &self.own_imports(all_modules, &destination.course_items);
        }

        // The last additions are the `extern crate` items and the *sentinel*. The sentinel is an
        // empty test, whose presence proves that the module was compiled with the course's code.
        end += &self.closing_items(module, &destination.course_items);
        module_patches(module, text, &replaced, Additions { start, end })
    }

    /// Returns the student's test code in `module` that gives way to the `course_items`. That is
    /// all test code, or with `keep_helpers` only tests and versions of the course's items.
    /// `tested` has the paths of the modules with tests.
    fn find_replaced<'m>(
        &self,
        module: &'m Module,
        course_items: &[&TestItem],
        tested: &BTreeSet<&str>,
        keep_helpers: bool,
    ) -> Vec<&'m Item> {
        let mut of_course = BTreeSet::new();
        for item in course_items
            .iter()
            .flat_map(|it| items::read(&it.text, self.cfg))
        {
            of_course.extend(item.parts().into_iter().map(|(label, _)| label));
        }

        // An ordinary `impl` can have methods that exist only for tests.
        let mut replaced = Vec::new();
        let ordinary_code = module.items.iter().filter(|item| !item.is_test);
        for (label, part) in ordinary_code.flat_map(Item::parts) {
            if part.is_test && of_course.contains(&label) {
                replaced.push(part);
            }
        }

        let test_code = module.items.iter().filter(|item| item.is_test);
        if !keep_helpers {
            replaced.extend(test_code);
            return replaced;
        }

        for (label, part) in test_code.flat_map(Item::parts) {
            let is_test_module =
                part.keyword == "mod" && tested.contains(join(&module.path, &part.name).as_str());
            if part.has_tests() || is_test_module || of_course.contains(&label) {
                replaced.push(part);
            }
        }
        replaced
    }

    /// Prepares the course's test code for the submission's module `destination`. Takes the items,
    /// such as `mod tests`, that belong at `position`: the start or the end of that module. Writes
    /// these items to a new file in `course_files`, and returns an `include!` of that file. Returns
    /// an empty string if there are no such items.
    ///
    /// `macro_plan` names the standard macros, such as `assert_eq!`, that the submission must not
    /// be able to replace in these items.
    fn add_included_file(
        &self,
        destination: &Destination<'_>,
        position: Position,
        macro_plan: &MacroPlan,
        course_files: &mut Files,
    ) -> String {
        let Destination {
            module,
            course_items,
            taken_names,
        } = destination;
        let mut items = course_items.clone();
        items.retain(|item| item.position == position);
        let Some(first) = items.first() else {
            return String::new();
        };

        // Join the items into one text, with each item on its original line.
        let layout = lay_out(&items, module, &self.files[&module.file], taken_names);
        let code = self.qualify_macros_and_paths(&layout.code, macro_plan);

        // At the end of a module, the submission's macros are in scope. Define once more the
        // standard macros that the submission shadows, so that the tests call the real macros.
        let restored_macros = match position {
            Position::End => macros::restore(macro_plan.shadowed.iter(), self.alias),
            Position::Start | Position::ExternCrate => String::new(),
        };

        // The new file is named after the reference's file that the items came from. If the
        // submission has the same code on the same lines, messages show the file under that
        // original name. Otherwise they show it as `NAME.course.rs`.
        let unique_number = course_files.len() + 1;
        let file = self.course_file(&first.file, unique_number, layout.matches_submission);
        let path = self.root.join(&file);
        course_files.insert(file, format!("{restored_macros}{code}\n"));

        // The real `std` is reached through the harness.
        format!("::{}::std::include!({path:?}); ", self.alias)
    }

    /// Returns the code to add at the very end of the submission's `module`:
    ///
    /// - an empty sentinel test, if the module gets `course_items`
    /// - the import of the harness, if the module is the crate's root
    /// - the course's `extern crate` items
    fn closing_items(&self, module: &Module, course_items: &[&TestItem]) -> String {
        let alias = self.alias;
        let mut text = String::new();
        if !course_items.is_empty() {
            text += &format!("#[::{alias}::std::prelude::v1::test] fn {alias}() {{}} ");
        }
        if module.path.is_empty() {
            text += &format!("extern crate {alias};");
        }

        for item in course_items {
            if item.position == Position::ExternCrate {
                text += &format!("\n{}", item.text);
            }
        }
        text
    }

    /// Makes a piece of the course's code ready to compile: qualifies its calls of standard macros,
    /// and points each `#[path = "$crate/.."]` to the copy of that file.
    fn qualify_macros_and_paths(&self, code: &str, plan: &MacroPlan) -> String {
        let mut prepared = macros::qualify(code, &plan.standard, self.alias);
        for file in self.tests.modules.keys() {
            let path = self.root.join(self.test_module_file(file));
            prepared = prepared.replace(&format!("\"$crate/{file}\""), &format!("{path:?}"));
        }
        prepared
    }

    /// Returns the path for the copy of the reference's `file`, which holds nothing but tests.
    fn test_module_file(&self, file: &str) -> String {
        let matches_submission = self.files.get(file) == self.tests.modules.get(file);
        self.course_file(file, 0, matches_submission)
    }

    /// Returns the path of the file that holds the course's test code from the reference's `file`.
    /// The new file is in the same folder, so that `include_str!` finds the same data. `number`
    /// keeps the paths distinct.
    ///
    /// Messages show the new file as `file` if the submission has the same code on the same lines
    /// (`matches_submission`), and otherwise as `NAME.course.rs`.
    fn course_file(&self, file: &str, number: usize, matches_submission: bool) -> String {
        let stem = file.trim_end_matches(".rs");
        let mark = if matches_submission { "" } else { ".course" };
        format!("{stem}.{}_{number}{mark}.rs", self.alias)
    }
}

/// Returns the edits that put the course's unit tests into the submission's `module`, whose file
/// has this `text`. The edits overwrite the student's `replaced` test items with spaces, and insert
/// `additions`, the code that includes the course's tests, at both ends of the module's body. A
/// patch is a byte range with its replacement.
fn module_patches(
    module: &Module,
    text: &str,
    replaced: &[&Item],
    additions: Additions,
) -> Vec<Patch> {
    let body = &module.body;
    let mut patches: Vec<Patch> = Vec::new();
    for item in replaced {
        patches.push((item.bytes.clone(), blank(&text[item.bytes.clone()])));
    }

    // Insert `additions.start` at the start of the body. Two patches must not start at the same
    // offset, so if another patch starts there, the text is prepended to that patch instead. This
    // happens if the first item is blanked, or if the body is empty and so ends where it starts.
    let mut end = additions.end;
    let patch_at_start = patches
        .iter_mut()
        .find(|(bytes, _)| bytes.start == body.start);
    if let Some((_, blanked)) = patch_at_start {
        blanked.insert_str(0, &additions.start);
    } else if body.is_empty() {
        end.insert_str(0, &additions.start);
    } else {
        patches.push((body.start..body.start, additions.start));
    }

    // The file may end in a `//` comment, which would swallow text that is added on the same line.
    if body.end == text.len() {
        end.insert(0, '\n');
    }
    patches.push((body.end..body.end, end));
    patches
}

/// Returns the path of the module that the unit test `test` belongs in, if the course's code was
/// not compiled into that module. Returns `None` if all is well. `tests` is the course's test code,
/// and `listed` has the tests that the compiled program lists.
///
/// The grader adds an empty sentinel test named `alias` to each module that gets the course's code,
/// and only that sentinel proves that the module has this code. Otherwise, a student's macro could
/// define a module with tests of the expected names.
pub fn missing_module<'u>(
    tests: &'u UnitTests,
    test: &str,
    listed: &BTreeSet<String>,
    alias: &str,
) -> Option<&'u str> {
    let module = match item_of(tests, test) {
        Some(item) => item.module.as_str(),
        None => "",
    };

    // The segments are taken from the test's path, which has `r#` where the program lists it.
    let depth = module_segments(module).count();
    let mut sentinel: Vec<&str> = test.split("::").take(depth).collect();
    sentinel.push(alias);

    if listed.contains(&sentinel.join("::")) {
        None
    } else {
        Some(module)
    }
}

/// Removes from a compiler or panic `message` the traces of inserting the course's unit tests.
/// `alias` is the name under which the harness is imported. With the alias `h`, the message
/// `::h::std::vec![] at src/lib.h_12.rs:3` becomes `vec![] at src/lib.rs:3`.
pub fn hide_grader_edits(message: &str, alias: &str) -> String {
    let without_macro_traces = message
        .replace(&format!("::{alias}::std::"), "")
        .replace(&format!("_{alias}"), "");

    let file_mark = format!(".{alias}_");
    let mut pieces = without_macro_traces.split(&file_mark);
    let mut cleaned = pieces.next().unwrap_or_default().to_owned();
    for after_mark in pieces {
        cleaned += after_mark.trim_start_matches(|c: char| c.is_ascii_digit());
    }
    cleaned
}
