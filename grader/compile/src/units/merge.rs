//! Replaces the unit tests of a submission with those of the course.
//!
//! The course's code stays in files of its own, which the submission's modules `include!`. Their
//! names contain the alias of the harness, so no submitted file can take their place.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use super::extract::{item_of, texts};
use crate::macros::{self, Macros};
use moulinette_course::extracted::{Position, TestItem, UnitTests};
use moulinette_course::source_edit::{Patch, blank, patch};
use moulinette_submission::cfg::Cfg;
use moulinette_submission::modules::{self, Item, Module};
use moulinette_submission::tokens::{Kind, Tokens, with_lexer};

/// Source texts by path.
type Files = BTreeMap<String, String>;

/// The inputs of a merge.
pub struct Merge<'a> {
    /// The course's tests.
    pub tests: &'a UnitTests,
    /// The submission's Rust files.
    pub files: &'a Files,
    /// The root of the submission's crate.
    pub entry: &'a str,
    /// The configuration, without `test`.
    pub cfg: &'a Cfg,
    /// The name under which the harness is imported.
    pub alias: &'a str,
    /// The folder that the result will be written to.
    pub root: &'a Path,
}

/// The sources of a program of unit tests.
#[derive(Debug, PartialEq, Eq)]
pub struct Merged {
    /// The submission's files, with their line numbers unchanged.
    pub submitted: Files,
    /// The files with the course's code.
    pub course: Files,
}

impl Merge<'_> {
    /// Merges the sources. With `keep_helpers`, the submission's `#[cfg(test)]` items stay, unless
    /// they are tests or the course has them too.
    pub fn apply(&self, keep_helpers: bool) -> Merged {
        let Self { tests, alias, .. } = *self;
        let (used, own) = (
            Macros::of(texts(tests).map(|(_, text)| text)),
            Macros::of(self.files.values()),
        );
        let standard = used.standard(&tests.tested_macros);
        let shadowed = &standard & &(&own.defined | &own.imported);
        let prepare = |text: &str| {
            let locate = |text: String, file: &String| {
                let path = self.root.join(self.course_file(
                    file,
                    0,
                    self.files.get(file) == tests.modules.get(file),
                ));
                text.replace(&format!("\"$crate/{file}\""), &format!("{path:?}"))
            };
            tests
                .modules
                .keys()
                .fold(macros::qualify(text, &standard, alias), locate)
        };
        let mut course: Files = tests
            .modules
            .iter()
            .map(|(file, text)| {
                (
                    self.course_file(file, 0, self.files.get(file) == Some(text)),
                    prepare(text),
                )
            })
            .collect();
        let mut patches: BTreeMap<String, Vec<Patch>> = BTreeMap::new();
        for module in modules::read(self.files, self.entry, self.cfg)
            .iter()
            .filter(|module| !module.is_test)
        {
            let text = &self.files[&module.file];
            let ours: Vec<_> = tests
                .items
                .iter()
                .filter(|item| item.module == module.path)
                .collect();
            let at = |position| {
                ours.iter()
                    .copied()
                    .filter(move |item| item.position == position)
            };
            let (replaced, kept): (Vec<_>, Vec<_>) = module
                .items
                .iter()
                .partition(|item| is_replaced(item, text, &ours, keep_helpers));
            let taken = &bound_names(&kept, text) - &used.called;
            let mut include = |position, before: &str| {
                let items: Vec<_> = at(position).collect();
                let Some(first) = items.first() else {
                    return String::new();
                };
                let (code, is_same) = lay_out(&items, module, text, &taken);
                let file = self.course_file(&first.file, course.len() + 1, is_same);
                let call = format!("::{alias}::std::include!({:?}); ", self.root.join(&file));
                course.insert(file, format!("{before}{}\n", prepare(&code)));
                call
            };
            let start = include(Position::Start, "");
            let mut end = include(Position::End, &macros::restore(shadowed.iter(), alias));
            if !ours.is_empty() {
                end += &format!("#[::{alias}::std::prelude::v1::test] fn {alias}() {{}} ");
            }
            if module.path.is_empty() {
                end += &format!("extern crate {alias};");
            }
            end.extend(at(Position::ExternCrate).map(|item| format!("\n{}", item.text)));
            // The last line of a file may be a comment.
            let newline = if module.body.end == text.len() {
                "\n"
            } else {
                ""
            };
            let patches = patches.entry(module.file.clone()).or_default();
            let mut start = Some(start);
            for item in replaced {
                let before = start
                    .take_if(|_| item.bytes.start == module.body.start)
                    .unwrap_or_default();
                patches.push((
                    item.bytes.clone(),
                    before + &blank(&text[item.bytes.clone()]),
                ));
            }
            let before = start
                .take_if(|_| module.body.is_empty())
                .unwrap_or_default();
            patches.extend(start.map(|start| (module.body.start..module.body.start, start)));
            patches.push((
                module.body.end..module.body.end,
                format!("{newline}{before}{end}"),
            ));
        }
        // The other macros that the tests call come from the tests themselves or from other crates.
        let clashing: BTreeSet<_> =
            &(&(&used.called & &own.defined) - &standard) - &tests.tested_macros;
        let edit = |(file, text): (&String, &String)| {
            let text = patch(text, patches.remove(file).unwrap_or_default());
            (file.clone(), macros::rename(&text, &clashing, alias))
        };
        Merged {
            submitted: self.files.iter().map(edit).collect(),
            course,
        }
    }

    /// Returns the path for the course's code from `file`. It is in the same folder, for the sake
    /// of `include_str!`. Messages show it as `file` if the submission has the same code on the
    /// same lines, and otherwise as `NAME.course.rs`.
    fn course_file(&self, file: &str, number: usize, is_same: bool) -> String {
        let mark = if is_same { "" } else { ".course" };
        format!(
            "{}.{}_{number}{mark}.rs",
            file.trim_end_matches(".rs"),
            self.alias
        )
    }
}

/// Returns the module of the submission that `test` needs, unless the program, whose tests are
/// `listed`, proves that the course's code is in it.
///
/// Without this proof, a macro could define a module and tests of the expected names.
pub fn missing_module<'u>(
    tests: &'u UnitTests,
    test: &str,
    listed: &BTreeSet<String>,
    alias: &str,
) -> Option<&'u str> {
    let module = item_of(tests, test).map_or("", |item| &item.module);
    let depth = module
        .split("::")
        .filter(|segment| !segment.is_empty())
        .count();
    let canary: Vec<_> = test.split("::").take(depth).chain([alias]).collect();
    (!listed.contains(&canary.join("::"))).then_some(module)
}

/// Removes the traces of a merge from a message, such as the alias in file names.
pub fn clean(message: &str, alias: &str) -> String {
    let message = message
        .replace(&format!("::{alias}::std::"), "")
        .replace(&format!("_{alias}"), "");
    let mark = format!(".{alias}_");
    let mut parts = message.split(&mark);
    let first = parts.next().into_iter();
    first
        .chain(parts.map(|part| part.trim_start_matches(|c: char| c.is_ascii_digit())))
        .collect()
}

fn is_replaced(item: &Item, text: &str, ours: &[&TestItem], keep_helpers: bool) -> bool {
    let is_same = |our: &&TestItem| match &*our.name {
        "" | "_" | "*" => our.text == text[item.bytes.clone()],
        name => name == item.name,
    };
    let is_module = item.keyword == "mod";
    let holds_tests = item.is_test_function || is_module && item.name.starts_with("test");
    item.is_test && (!keep_helpers || holds_tests)
        || (item.is_test || is_module) && ours.iter().any(is_same)
}

/// Returns the names that `items` of the file `text` define or import.
fn bound_names(items: &[&Item], text: &str) -> BTreeSet<String> {
    let uses = items.iter().filter(|item| item.keyword == "use");
    let imported = imports(&String::from_iter(
        uses.map(|item| &text[item.bytes.clone()]),
    ));
    let names = imported.into_iter().map(|(name, _)| name);
    names
        .chain(items.iter().map(|item| item.name.clone()))
        .collect()
}

/// Returns the names that the `use` items in `text` import, each with the edit that imports it as `_`.
fn imports(text: &str) -> Vec<(String, Patch)> {
    with_lexer(|| {
        let tokens = Tokens::read(text);
        let leaf = |at: usize| {
            let is_last = matches!(
                tokens.kind(at + 1)?,
                Kind::Punct(',' | ';', _) | Kind::Close(_)
            );
            let (name, bytes) = (
                tokens.word(at).filter(|_| is_last)?,
                tokens.span(at).byte_range(),
            );
            let is_renamed = tokens.keyword(at - 1) == Some("as");
            let anonymous = if is_renamed {
                "_".to_owned()
            } else {
                format!("{} as _", &text[bytes.clone()])
            };
            Some((name.to_owned(), (bytes, anonymous)))
        };
        let start = tokens
            .siblings(0)
            .find(|at| tokens.keyword(*at) == Some("use"));
        (start.map_or(tokens.len(), |at| at + 1)..tokens.len())
            .filter_map(leaf)
            .collect()
    })
}

/// Joins `items`, and returns whether `module` has all of them unchanged. If so, each is on the same
/// line as in `text`, and otherwise on the same line as in the reference.
///
/// An import of a name that is `taken` by the submission becomes anonymous.
fn lay_out(
    items: &[&TestItem],
    module: &Module,
    text: &str,
    taken: &BTreeSet<String>,
) -> (String, bool) {
    let own_line = |our: &&TestItem| {
        let same = module
            .items
            .iter()
            .find(|item| text[item.bytes.clone()] == our.text)?;
        Some(text[..same.bytes.start].matches('\n').count() + 1)
    };
    let own_lines: Option<Vec<_>> = items.iter().map(own_line).collect();
    let own_lines = own_lines.filter(|lines| lines.is_sorted());
    let (mut code, mut line) = (String::new(), 1);
    for (index, item) in items.iter().enumerate() {
        let gap = own_lines
            .as_ref()
            .map_or(item.line, |lines| lines[index])
            .saturating_sub(line);
        let clashes = imports(&item.text)
            .into_iter()
            .filter(|(name, _)| item.name.is_empty() && taken.contains(name));
        code += &"\n".repeat(gap);
        code += &patch(
            &item.text,
            clashes.map(|(_, anonymous)| anonymous).collect(),
        );
        line += gap + item.text.matches('\n').count();
    }
    (code, own_lines.is_some())
}
