//! Measures how precisely the string literals of some code name a file.
//!
//! A literal never proves that a file is used. When a use was observed, the literals tell whether
//! the tests or the solution chose the file.

use std::path::Path;

use wildmatch::WildMatch;

use moulinette_submission::tokens::{Kind, Tokens, with_lexer};

/// The top-level folders that every Cargo package has. A literal that names such a folder does not
/// name the files in the folder.
const COMMON_FOLDERS: [&str; 2] = ["src", "tests"];

/// The string literals of a solution or of its tests, read as file paths.
#[derive(Clone)]
pub(super) struct Paths {
    /// The path components of each literal. A placeholder of a format string is replaced by `*`.
    patterns: Vec<Vec<String>>,
    /// Whether the code mentions `fs` or `fs_err`, and so may open files itself.
    pub(super) uses_file_system: bool,
}

impl Paths {
    /// Collects the string literals in the Rust source `texts`, each as a possible path of a file.
    /// Comments are ignored.
    pub(super) fn of<'t>(texts: impl IntoIterator<Item = &'t String>) -> Self {
        let texts: Vec<&String> = texts.into_iter().collect();
        with_lexer(|| {
            let mut paths = Self {
                patterns: Vec::new(),
                uses_file_system: false,
            };
            for text in &texts {
                paths.add(&Tokens::read(text));
            }
            paths.patterns.sort();
            paths.patterns.dedup();
            paths
        })
    }

    /// Adds the string literals among the `tokens` of one file.
    fn add(&mut self, tokens: &Tokens) {
        for at in 0..tokens.len() {
            self.uses_file_system |= matches!(tokens.word(at), Some("fs" | "fs_err"));

            if let Some(Kind::Literal(literal)) = tokens.kind(at)
                && let Some((_, rest)) = literal.split_once('"')
                && let Some((contents, _)) = rest.rsplit_once('"')
            {
                self.patterns.push(components(contents));
            }
        }
    }

    /// Returns a copy of these string literals, without the literals that name the file `path` but
    /// lack its extension. The caller uses the literals to decide whether the tests or the solution
    /// chose to open the file.
    ///
    /// Each element of `self.patterns` is one literal, split at `/`, with `*` for a format
    /// placeholder.
    ///
    /// For example, `in/one` is dropped for the path `in/one.answer`, because other code must have
    /// added the extension. If any literal supplies the extension, all literals are kept.
    pub(super) fn without_stem_of(&self, path: &str) -> Self {
        let mut kept = self.clone();
        let (folder, name) = path.rsplit_once('/').unwrap_or(("", path));
        let Some((stem, extension)) = name.rsplit_once('.') else {
            return kept;
        };

        // A literal supplies the extension if it ends like `one.answer`, `.answer` or `answer`.
        let ending = format!(".{extension}");
        let gives_extension = |last: &String| {
            let is_name = last.ends_with(&ending) && WildMatch::new(last).matches(name);
            is_name || *last == extension || *last == ending
        };
        let mut last_parts = self.patterns.iter().filter_map(|pattern| pattern.last());
        if last_parts.any(gives_extension) {
            return kept;
        }

        // The stem is the file's name without its extension. In `one/one.answer`, the folder has
        // that name too. A literal that names the folder does not count as ending with the stem.
        let ends_with_stem = |pattern: &Vec<String>| {
            let is_folder = Path::new(folder).ends_with(pattern.join("/"));
            pattern.last().is_some_and(|last| last == stem) && !is_folder
        };
        if !self.patterns.iter().any(ends_with_stem) {
            return kept;
        }

        // Drop the literals that end with the stem. A placeholder at the end, as in `in/{name}`, is
        // assumed to stand for the stem too.
        kept.patterns.retain(|pattern| {
            let ends_with_placeholder = pattern.last().is_some_and(|last| last == "*");
            !ends_with_stem(pattern) && !ends_with_placeholder
        });
        kept
    }

    /// Returns whether the code names the file at `path`, or a folder that it is in.
    pub(super) fn names(&self, path: &str) -> bool {
        self.precision(path) > 0
    }

    /// Returns how many characters of `path` the string literals spell out. For each component of
    /// the path, the literal that spells out the most counts. A format placeholder in a literal
    /// matches text, but does not spell it out.
    ///
    /// If both the tests and the solution name a file, the side with the higher number is assumed
    /// to have chosen the file.
    ///
    /// Returns 0 if no literal names the first folder of the path, since a file's name alone does
    /// not lead to the file. A leading `src` or `tests`, which every crate has, is ignored.
    pub(super) fn precision(&self, path: &str) -> usize {
        let names: Vec<&str> = path.split('/').collect();
        // For each component of the path, find the most characters that any literal spells out. A
        // literal may match any run of consecutive components.
        let mut best = vec![0; names.len()];
        for pattern in self.patterns.iter().filter(|pattern| !pattern.is_empty()) {
            for (start, window) in names.windows(pattern.len()).enumerate() {
                let pairs = pattern.iter().zip(window);
                let counts: Option<Vec<usize>> =
                    pairs.map(|(part, name)| spelled_out(part, name)).collect();
                let Some(counts) = counts else {
                    continue;
                };

                for (best_count, count) in best[start..].iter_mut().zip(counts) {
                    *best_count = count.max(*best_count);
                }
            }
        }

        let is_in_common_folder = names.len() > 1 && COMMON_FOLDERS.contains(&names[0]);
        let first = usize::from(is_in_common_folder);
        if best[first] == 0 {
            return 0;
        }
        best[first..].iter().sum()
    }
}

/// Splits a string literal into path components, and replaces each format placeholder by `*`.
/// Leading dots and placeholders are dropped, so `{root}/../cases/{n}.txt` gives `cases` and
/// `*.txt`.
fn components(literal: &str) -> Vec<String> {
    let mut pattern = String::new();
    let mut rest = literal;
    while let Some((before, after)) = rest.split_once('{')
        && let Some((_, after)) = after.split_once('}')
    {
        pattern += before;
        pattern += "*";
        rest = after;
    }
    pattern += rest;

    let parts = pattern.split('/').filter(|part| !part.is_empty());
    let relative = parts.skip_while(|part| matches!(*part, "." | ".." | "*"));
    relative.map(str::to_owned).collect()
}

/// Returns how many characters of the file or folder `name` are spelled out by `pattern`, one path
/// component of a string literal. Returns `None` if the pattern does not match. Wildcards do not
/// count.
///
/// The pattern may leave out the extension. An extension counts as one character, and as none in a
/// pattern such as `*.txt`.
fn spelled_out(pattern: &str, name: &str) -> Option<usize> {
    let count = |text: &str| text.chars().filter(|c| !matches!(c, '*' | '?')).count();
    let stem_of = |text: &str| text.rfind('.').unwrap_or(text.len());

    if pattern == &name[..stem_of(name)] {
        return Some(count(pattern));
    }
    if !WildMatch::new(pattern).matches(name) {
        return None;
    }

    let (stem, extension) = pattern.split_at(stem_of(pattern));
    let has_both = count(stem) > 0 && !extension.is_empty();
    Some(count(stem) + usize::from(has_both))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn precision(code: &str, path: &str) -> usize {
        Paths::of([&code.to_owned()]).precision(path)
    }

    #[test]
    fn path_belongs_to_the_code_that_names_it_best() {
        // Each row has a file, the code that owns it, and the other code.
        let rows = [
            ("in/a.txt", r#"f("in/a.txt")"#, r#"f("in/{}.txt")"#),
            ("in/a.txt", r#"f("{root}/in/{n}.txt")"#, r#"f("a")"#),
            ("in/key.txt", r#"f("in").join("key.txt")"#, r#"f("in")"#),
            ("in/config.toml", r#"f("in")"#, r#"join("config.toml")"#),
            ("a.txt", r#"f("a")"#, r#"f("{}.txt")"#),
            ("key.txt", r#"f("/key.txt")"#, r#"f("key")"#),
            ("tests/in/a.txt", r#"f(r"in/*.txt")"#, r#"f("tests")"#),
        ];
        for (path, owner, other) in rows {
            assert!(precision(owner, path) > precision(other, path), "{owner}");
        }
    }

    #[test]
    fn stem_names_a_file_only_together_with_its_extension() {
        for (code, path, is_named) in [
            (r#"f("in/one")"#, "in/one.answer", false),
            (r#"f("in/{name}", "one")"#, "in/one.answer", false),
            (r#"f("in/one", "{}.txt")"#, "in/one.answer", false),
            (r#"f("in/one", "{}.txt")"#, "in/one.txt", true),
            (r#"f("in/one").with_extension("txt")"#, "in/one.txt", true),
            (r#"f("in", "one")"#, "in/one.txt", true),
            (r#"f("one")"#, "one/one.txt", true),
        ] {
            let paths = Paths::of([&code.to_owned()]).without_stem_of(path);
            assert_eq!(paths.names(path), is_named, "{code} {path}");
        }
    }

    #[test]
    fn comments_messages_and_neighbours_name_no_file() {
        let code =
            "/// Reads \"in/key.txt\".\nfn f() { g(\"in/a.txt\", \"no in/key.txt\"); } // \"in\"";
        assert_eq!(precision(code, "in/key.txt"), 0);
    }
}
