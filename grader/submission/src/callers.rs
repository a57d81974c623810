//! Finds the functions whose calls may execute a given line.
//!
//! A function counts as a caller of every function whose name is in its code. Types are not
//! resolved, so the result may have too many callers, and must not decide a verdict.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use super::cfg::Cfg;
use super::fragments::SplitFile;
use super::tokens::{Tokens, with_lexer};
use moulinette_model::text::plain;

// These limits keep a hostile crate from inflating its scorecard.
const MAX_CALLERS: usize = 64;
const MAX_NAME_CHARS: usize = 100;

/// The functions and macros of a crate, with the names that each of them uses.
pub struct CallGraph {
    functions: Vec<Function>,
    /// The indices of the functions whose code has a word, by word.
    users: BTreeMap<String, BTreeSet<usize>>,
}

struct Function {
    name: String,
    /// The name as `Type::method` or `function`.
    path: String,
    file: String,
    /// The lines, from 1.
    lines: Range<usize>,
}

impl CallGraph {
    /// Reads the Rust `files` of a crate, given by path. Tests are left out.
    pub fn read(files: &BTreeMap<String, String>) -> Self {
        with_lexer(|| {
            let mut graph = Self {
                functions: Vec::new(),
                users: BTreeMap::new(),
            };
            for (file, text) in files {
                graph.add_file(file, text);
            }
            graph
        })
    }

    fn add_file(&mut self, file: &str, text: &str) {
        let line_ends = Vec::from_iter(text.match_indices('\n').map(|(offset, _)| offset));
        let line_of = |offset| line_ends.partition_point(|end| *end < offset) + 1;

        let definitions = SplitFile::read(text, Cfg::host()).definitions;
        for definition in definitions.into_iter().filter(|it| it.is_enabled) {
            let tokens = Tokens::read(&text[definition.bytes.clone()]);

            // The first two tokens are the keyword and the definition's own name.
            for word in (2..tokens.len()).filter_map(|at| tokens.word(at)) {
                let users = self.users.entry(word.to_owned()).or_default();
                users.insert(self.functions.len());
            }

            self.functions.push(Function {
                path: plain(&definition.path(), MAX_NAME_CHARS),
                name: definition.name,
                file: file.to_owned(),
                lines: line_of(definition.bytes.start)..line_of(definition.bytes.end) + 1,
            });
        }
    }

    /// Returns the function that contains `line` of `file`, with its direct and indirect callers.
    /// The list is empty if no function contains the line, or if there are very many callers.
    pub fn list_functions_reaching(&self, file: &str, line: u32) -> Vec<String> {
        let has_line = |it: &Function| it.file == file && it.lines.contains(&(line as usize));
        let mut pending = Vec::from_iter(self.functions.iter().position(has_line));

        let mut reached = BTreeSet::new();
        while let Some(index) = pending.pop() {
            if reached.insert(index) {
                let callers = self.users.get(&self.functions[index].name);
                pending.extend(callers.into_iter().flatten());
            }
            if reached.len() > MAX_CALLERS {
                return Vec::new();
            }
        }

        let functions = reached.into_iter().map(|index| &self.functions[index]);
        functions.map(|it| it.path.clone()).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_is_reached_through_helpers_in_other_files() {
        let library = "impl A { pub fn run(&self) { announce(); } }
            impl B { pub fn run(&self) { /* send() */ } }
            fn announce() { net::send(); announce(); }";
        let net = "use std::io;\npub fn send() {\n    flush();\n}";
        let files = [("lib.rs", library), ("net.rs", net)];
        let graph = CallGraph::read(&files.map(|(a, b)| (a.to_owned(), b.to_owned())).into());

        let reaching = |file, line| graph.list_functions_reaching(file, line);
        assert_eq!(reaching("net.rs", 3), ["A::run", "announce", "send"]);
        assert_eq!(reaching("lib.rs", 1), ["A::run"]);
        assert!(reaching("net.rs", 1).is_empty());
    }
}
