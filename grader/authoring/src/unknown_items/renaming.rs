//! Renames items of a solution, guided by the compiler's errors.
//!
//! At first, every occurrence of a name is renamed. An occurrence may mean something else, such as
//! the `len` of a slice. The compiler then reports its line, and it gets its old name back.

use std::collections::{BTreeMap, BTreeSet};
use std::mem;

use super::definitions;
use moulinette_course::rust::source_edit::patch;
use moulinette_model::run_results::CompileError;
use moulinette_submission::sources::{Sources, words};
use moulinette_submission::tokens::{Kind, Tokens, with_lexer};

/// The text that is appended to a name. It suits names in any letter case.
const SUFFIX: &str = "7x7";

/// A solution, and the occurrences of names to change in it.
pub(super) struct Renaming {
    solution: Sources,
    occurrences: Vec<Occurrence>,
}

/// One occurrence of a name in the solution.
struct Occurrence {
    name: String,
    file: String,
    /// The line, from 1.
    line: u32,
    /// The byte offset after the name.
    end: usize,
    is_definition: bool,
    /// Whether the name follows `.` or `::`. Only then can it belong to another crate.
    is_member: bool,
    /// Whether the name follows `mod`.
    is_module: bool,
}

impl Renaming {
    /// Plans to rename every occurrence of `names` in `solution`.
    pub(super) fn new(solution: Sources, names: &BTreeSet<String>) -> Self {
        let mut occurrences = Vec::new();
        for (file, code) in &solution.files {
            let definitions = definitions::find(code);
            for (name, start) in find_names(code, names) {
                let before = code[..start].trim_end();
                occurrences.push(Occurrence {
                    file: file.clone(),
                    line: code[..start].matches('\n').count() as u32 + 1,
                    end: start + name.len(),
                    is_definition: definitions.iter().any(|it| it.offset == start),
                    is_member: before.ends_with('.') || before.ends_with("::"),
                    is_module: before.ends_with("mod"),
                    name,
                });
            }
        }
        Self {
            solution,
            occurrences,
        }
    }

    /// Returns the renamed solution.
    pub(super) fn apply(&self) -> Sources {
        let mut renamed = self.solution.clone();
        for (file, code) in &mut renamed.files {
            let mut patches = Vec::new();
            for Occurrence { end, .. } in self.occurrences.iter().filter(|it| it.file == *file) {
                patches.push((*end..*end, SUFFIX.to_owned()));
            }
            *code = patch(code, patches);
        }

        renamed.files = self.move_files(mem::take(&mut renamed.files));
        renamed.assets = self.move_files(mem::take(&mut renamed.assets));
        renamed
    }

    /// Moves the files of renamed modules.
    fn move_files<T>(&self, files: BTreeMap<String, T>) -> BTreeMap<String, T> {
        let mut moved = BTreeMap::new();
        for (mut path, contents) in files {
            for Occurrence { name, .. } in self.occurrences.iter().filter(|it| it.is_module) {
                if path.starts_with("src/") {
                    path = path.replace(&format!("/{name}/"), &format!("/{name}{SUFFIX}/"));
                    path = path.replace(&format!("/{name}.rs"), &format!("/{name}{SUFFIX}.rs"));
                }
            }
            moved.insert(path, contents);
        }
        moved
    }

    /// Takes back the changes that have caused the compiler's `errors`. Returns whether there was
    /// any such change.
    pub(super) fn correct(&mut self, errors: &[CompileError]) -> bool {
        let count = self.occurrences.len();
        for error in errors {
            let file = error.file.replace(SUFFIX, "");
            let is_on_line = |it: &Occurrence| it.file == file && it.line == error.line;

            for name in words(&error.message).filter_map(|word| word.strip_suffix(SUFFIX)) {
                let is_suspect =
                    |it: &Occurrence| is_on_line(it) && it.name == name && !it.is_definition;

                // If the line has the name both after `.` or `::` and alone, only the first kind
                // can belong to another crate. So only that kind gets its old name back.
                let has_member = self
                    .occurrences
                    .iter()
                    .any(|it| is_suspect(it) && it.is_member);
                self.occurrences
                    .retain(|it| !is_suspect(it) || (has_member && !it.is_member));
            }
        }
        if self.occurrences.len() < count {
            return true;
        }

        // No single occurrence is at fault, so give up the names that the errors mention.
        for error in errors {
            let message = error.message.replace(SUFFIX, "");
            let mentioned: BTreeSet<&str> = words(&message).collect();
            self.occurrences
                .retain(|it| !mentioned.contains(it.name.as_str()));
        }
        self.occurrences.len() < count
    }
}

/// Returns each of `names` in `code` with its byte offset. Arguments such as `{name}` in a format
/// string are included.
fn find_names(code: &str, names: &BTreeSet<String>) -> Vec<(String, usize)> {
    let mut found = with_lexer(|| {
        let tokens = Tokens::read(code);
        let mut found = Vec::new();
        for at in 0..tokens.len() {
            let bytes = tokens.span(at).byte_range();
            let text = &code[bytes.clone()];
            if names.contains(text) && tokens.word(at).is_some() {
                found.push((text.to_owned(), bytes.start));
            }

            // A format string names a variable without a token of its own.
            let is_string =
                matches!(tokens.kind(at), Some(Kind::Literal(_))) && text.ends_with('"');
            for (brace, _) in text.match_indices('{').filter(|_| is_string) {
                let argument = text[brace + 1..].split(['}', ':']).next();
                if let Some(name) = argument.filter(|name| names.contains(*name)) {
                    found.push((name.to_owned(), bytes.start + brace + 1));
                }
            }
        }
        found
    });
    found.dedup();
    found
}
