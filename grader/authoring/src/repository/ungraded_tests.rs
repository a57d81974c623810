//! Keeps cargo from compiling the tests of extensions that do not count.
//!
//! With only `#[ignore]`, a student would need an extension's API to run any test of the same file.
//! For the same reason, the imports and helpers that serve only such tests move into these tests.
//! Deleting a test's `#[cfg(false)]` then brings back all that the test needs.

use std::collections::{BTreeMap, BTreeSet};

use super::Files;
use super::unit_tests::Texts;
use moulinette_course::catalog::Package;
use moulinette_course::rust::cfg::Cfg;
use moulinette_course::rust::imports::Import;
use moulinette_course::rust::items::{self, Item};
use moulinette_course::rust::modules::{self, Module};
use moulinette_course::rust::source_edit::{Patch, patch};
use moulinette_course::rust::tokens::{Tokens, with_lexer, words};
use moulinette_course::suite::listing::TargetKind;
use moulinette_model::locale::tr;

#[cfg(test)]
mod tests;

/// The kinds of items that mean the same inside a function, and that code can use only by name.
const HELPER_KEYWORDS: [&str; 7] = [
    "const",
    "enum",
    "fn",
    "macro_rules",
    "static",
    "struct",
    "type",
];

const INDENTATION: &str = "    ";

type Names = BTreeSet<String>;

/// The file and the offset of an item.
type Place = (String, usize);

/// Disables the ungraded tests of `package` in its `files`.
pub(super) fn disable(files: &mut Files, package: &Package) {
    let folder = format!("{}/", package.exercise.id);
    let mut texts = Texts::new();
    for (path, bytes) in &*files {
        if let Ok(text) = str::from_utf8(bytes) {
            texts.insert(path[folder.len()..].to_owned(), text.to_owned());
        }
    }

    let (programs, ungraded) = read_programs(&texts, package);
    if ungraded.is_empty() {
        return;
    }

    let editor = Editor {
        texts: &texts,
        api: Api::read(&package.suite.crate_name, &texts),
        ungraded,
    };
    for (path, text) in editor.edit(&programs) {
        files.insert(format!("{folder}{path}"), text.into_bytes());
    }
}

/// The code of one test program.
struct Program {
    modules: Vec<Module>,
    /// Whether all modules are test code. Otherwise some are the student's.
    is_integration_test: bool,
}

/// Returns the test programs in `texts`, and the test functions that count in no program.
fn read_programs(texts: &Texts, package: &Package) -> (Vec<Program>, BTreeSet<Place>) {
    let suite = &package.suite;
    let mut programs = Vec::new();
    let mut graded = BTreeSet::new();
    let mut ungraded = BTreeSet::new();
    for (index, listed) in suite.listing.programs.iter().enumerate() {
        let Some(target) = suite.target(listed) else {
            continue;
        };

        let modules = modules::read(texts, &target.path, &suite.cfg());
        for test in suite.tests.iter().filter(|it| it.program == Some(index)) {
            let place = locate_test(&modules, &test.name.replace("r#", ""));
            if package.checks.iter().any(|check| check.id == test.id) {
                graded.extend(place);
            } else {
                ungraded.extend(place);
            }
        }

        programs.push(Program {
            modules,
            is_integration_test: target.kind == TargetKind::Test,
        });
    }
    (programs, &ungraded - &graded)
}

/// Returns the place of the test function with this `path`, such as `tests::pops`.
fn locate_test(modules: &[Module], path: &str) -> Option<Place> {
    let (parent, name) = path.rsplit_once("::").unwrap_or(("", path));
    let module = modules.iter().find(|it| it.path == parent)?;

    let mut items = items::walk(&module.items);
    let (function, _) = items.find(|(it, _)| it.is_test_function && it.name == name)?;
    Some((module.file.clone(), function.bytes.start))
}

/// The facts about the starter that decide whether code needs an import.
struct Api {
    crate_name: String,
    /// The members of each trait. A call of a method needs the trait's import without naming it.
    trait_members: BTreeMap<String, Names>,
}

impl Api {
    fn read(crate_name: &str, texts: &Texts) -> Self {
        let mut trait_members = BTreeMap::<String, Names>::new();
        for (_, text) in texts.iter().filter(|(path, _)| path.ends_with(".rs")) {
            let items = items::read(text, Cfg::host());
            for (item, _) in items::walk(&items).filter(|(it, _)| it.keyword == "trait") {
                let members = item.children.iter().map(|member| member.name.clone());
                let known = trait_members.entry(item.name.clone()).or_default();
                known.extend(members);
            }
        }

        Self {
            crate_name: crate_name.to_owned(),
            trait_members,
        }
    }

    /// Returns the names by which code can use `import`. The set is empty for an import of another
    /// crate, which no student can break.
    fn names_of(&self, import: &Import) -> Names {
        let mut names = Names::new();
        if ![self.crate_name.as_str(), "crate", "super"].contains(&import.root()) {
            return names;
        }

        let original_name = import.path.rsplit("::").next().unwrap_or_default();
        if let Some(members) = self.trait_members.get(original_name) {
            names.extend(members.iter().cloned());
        }
        if import.name != "_" {
            names.insert(import.name.clone());
        }
        names
    }
}

/// An import or a helper that can move into a test.
struct Support<'a> {
    /// The helper, or the `use` item that has the import.
    item: &'a Item,
    import: Option<&'a Import>,
    /// The text that a test gets.
    code: String,
    /// The names by which code uses this.
    provides: Names,
    /// The names that this uses.
    uses: Names,
}

/// Edits the files that have ungraded tests.
struct Editor<'a> {
    texts: &'a Texts,
    api: Api,
    ungraded: BTreeSet<Place>,
}

impl Editor<'_> {
    /// Returns the new text of each file that has an ungraded test.
    fn edit(&self, programs: &[Program]) -> Texts {
        // Several programs can share a file.
        let mut seen = BTreeSet::new();
        let mut patches = BTreeMap::<&String, Vec<Patch>>::new();
        for program in programs {
            for module in &program.modules {
                if seen.insert((&module.file, module.body.start)) {
                    let of_file = patches.entry(&module.file).or_default();
                    of_file.extend(self.edit_module(module, program));
                }
            }
        }
        patches.retain(|_, of_file| !of_file.is_empty());

        let mut edited = Texts::new();
        for (path, of_file) in patches {
            let mut text = patch(&self.texts[path], of_file);
            // An import of another crate may serve only the disabled tests.
            if path.starts_with("tests/") {
                text.insert_str(0, "#![allow(unused)]\n");
            }
            edited.insert(path.clone(), text);
        }
        edited
    }

    /// Returns the patches that disable the ungraded tests of `module`, and move their support.
    fn edit_module(&self, module: &Module, program: &Program) -> Vec<Patch> {
        let text = &self.texts[&module.file];
        let tests = items::walk(&module.items).map(|(item, _)| item);
        let tests = Vec::from_iter(tests.filter(|item| self.is_ungraded(module, item)));
        if tests.is_empty() {
            return Vec::new();
        }

        let mut support = Vec::new();
        if program.is_integration_test || module.is_test {
            support = self.list_support(module);
        }
        let staying = find_needed(
            &support,
            self.names_of_other_code(module, program, &support),
        );

        let mut patches = Vec::new();
        let mut moved = BTreeSet::new();
        for test in tests {
            let start = test.bytes.start;
            let indentation = indentation_at(text, start);
            let reason = tr!("extension-not-graded");
            let attribute = format!("#[cfg(false)] // {reason}\n{indentation}");
            patches.push((start..start, attribute));

            let needed = find_needed(&support, names_in(&text[test.bytes.clone()]));
            let own = &needed - &staying;
            if let Some(body) = test.body.as_ref().filter(|_| !own.is_empty()) {
                let parts = Vec::from_iter(own.iter().map(|&index| &support[index]));
                let after_brace = body.start + 1;
                patches.push((after_brace..after_brace, render(&parts, indentation)));
                moved.extend(own);
            }
        }

        let moved = Vec::from_iter(moved.into_iter().map(|index| &support[index]));
        for of_item in moved.chunk_by(|one, other| one.item.bytes == other.item.bytes) {
            patches.push(remove(text, of_item));
        }
        patches
    }

    fn is_ungraded(&self, module: &Module, item: &Item) -> bool {
        let place = (module.file.clone(), item.bytes.start);
        self.ungraded.contains(&place)
    }

    /// Returns the private imports and helpers of `module`, in the order of the file.
    fn list_support<'m>(&self, module: &'m Module) -> Vec<Support<'m>> {
        let text = &self.texts[&module.file];
        let is_helper = |item: &Item| {
            HELPER_KEYWORDS.contains(&item.keyword.as_str())
                && item.visibility.is_empty()
                && item.has_name()
                && !item.is_test_function
        };

        let mut support = Vec::new();
        for item in module.items.iter().filter(|it| it.visibility.is_empty()) {
            let attributes = &text[item.bytes.start..item.keyword_start];
            for import in &item.imports {
                support.push(Support {
                    item,
                    import: Some(import),
                    code: format!("{attributes}use {};", import.to_code()),
                    provides: self.api.names_of(import),
                    uses: Names::from([import.root().to_owned()]),
                });
            }

            // An `impl` goes wherever its type goes.
            let name = item.type_name.as_ref().unwrap_or(&item.name);
            let mut helpers = module.items.iter().filter(|it| is_helper(it));
            let is_own_impl = item.keyword == "impl" && helpers.any(|it| it.name == *name);
            if is_helper(item) || is_own_impl {
                let code = &text[item.bytes.clone()];
                support.push(Support {
                    item,
                    import: None,
                    code: code.to_owned(),
                    provides: Names::from([name.clone()]),
                    uses: names_in(code),
                });
            }
        }
        support
    }

    /// Returns the names in all code that can use the `support` of `module`, apart from the
    /// module's ungraded tests and the support that these tests use.
    fn names_of_other_code(
        &self,
        module: &Module,
        program: &Program,
        support: &[Support],
    ) -> Names {
        let text = &self.texts[&module.file];
        let mut names = Names::new();
        let mut of_ungraded = Names::new();
        for item in &module.items {
            let used = names_in(&text[item.bytes.clone()]);
            if self.is_ungraded(module, item) {
                of_ungraded.extend(used);
            } else if support.iter().all(|it| it.item.bytes != item.bytes) {
                names.extend(used);
            }
        }

        let serving_ungraded = find_needed(support, of_ungraded);
        for (index, part) in support.iter().enumerate() {
            if !serving_ungraded.contains(&index) {
                names.extend(part.uses.iter().cloned());
            }
        }

        // A submodule can use private items too.
        let prefix = format!("{}::", module.path);
        for other in &program.modules {
            let is_below = module.path.is_empty() || other.path.starts_with(&prefix);
            if is_below && other.path != module.path {
                names.extend(names_in(&self.texts[&other.file][other.body.clone()]));
            }
        }
        names
    }
}

/// Returns the indices of the `support` that code with these `names` uses, directly or not.
fn find_needed(support: &[Support], mut names: Names) -> BTreeSet<usize> {
    let mut needed = BTreeSet::new();
    loop {
        let count = needed.len();
        for (index, part) in support.iter().enumerate() {
            if !part.provides.is_disjoint(&names) && needed.insert(index) {
                names.extend(part.uses.iter().cloned());
            }
        }
        if needed.len() == count {
            return needed;
        }
    }
}

/// Returns the identifiers in `code`, including those that a format string may capture.
fn names_in(code: &str) -> Names {
    let mut names = with_lexer(|| {
        let tokens = Tokens::read(code);
        let found = (0..tokens.len()).filter_map(|at| tokens.word(at));
        Names::from_iter(found.map(str::to_owned))
    });

    for after_brace in code.split('{').skip(1) {
        let placeholder = after_brace.split(['}', '\n', ' ']).next();
        names.extend(words(placeholder.unwrap_or_default()).map(str::to_owned));
    }
    names
}

/// Returns the spaces before the byte `start` of `text`.
fn indentation_at(text: &str, start: usize) -> &str {
    &text[text[..start].trim_end_matches(' ').len()..start]
}

/// Returns `parts` as the first lines of the body of a test that has this `indentation`.
fn render(parts: &[&Support], indentation: &str) -> String {
    let mut lines = String::new();
    let mut is_after_import = false;
    for part in parts {
        let is_import = part.import.is_some();
        let continues_imports = is_import && is_after_import;
        if !lines.is_empty() && !continues_imports {
            lines.push('\n');
        }
        is_after_import = is_import;

        lines += &format!("\n{indentation}{INDENTATION}{}", indent(&part.code));
    }
    lines + "\n"
}

/// Indents all lines of `code` but the first. Code with a literal of several lines stays as it is,
/// since the literal's value would change.
fn indent(code: &str) -> String {
    let has_long_literal = with_lexer(|| {
        let tokens = Tokens::read(code);
        let mut texts = (0..tokens.len()).map(|at| &code[tokens.bytes(at)]);
        texts.any(|text| text.contains('\n') && !text.starts_with(['(', '[', '{']))
    });
    if has_long_literal {
        return code.to_owned();
    }

    let indented = code.replace('\n', &format!("\n{INDENTATION}"));
    indented.replace(&format!("\n{INDENTATION}\n"), "\n\n")
}

/// Returns the patch that removes `moved`, which is a helper or some imports of one `use` item.
fn remove(text: &str, moved: &[&Support]) -> Patch {
    let item = moved[0].item;
    let indentation = indentation_at(text, item.bytes.start);

    let imports = Vec::from_iter(moved.iter().filter_map(|part| part.import));
    if imports.len() < item.imports.len() {
        let stays = |import: &Import| imports.iter().all(|it| it.last_token != import.last_token);
        let lines = item.select_imports(text, stays);
        return (item.bytes.clone(), lines.join(&format!("\n{indentation}")));
    }

    // A helper takes the blank line after it along.
    let most_line_ends = if imports.is_empty() { 2 } else { 1 };
    let after = &text[item.bytes.end..];
    let line_ends = after.len() - after.trim_start_matches('\n').len();
    let end = item.bytes.end + line_ends.min(most_line_ends);
    (item.bytes.start - indentation.len()..end, String::new())
}
