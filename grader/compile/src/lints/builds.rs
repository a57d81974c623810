//! Chooses the graded builds that lints look at, and finds the student's code in them.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::path::Path;

use super::alignment::Alignment;
use crate::harness;
use crate::rustc::{BuildError, Compilation, Purpose};
use moulinette_submission::sources::{Sources, normalize};
use moulinette_submission::tokens::has_any_word;

/// The words without which a file gives every build the same code. No macro can make up a word.
const CONDITIONAL_WORDS: [&str; 7] = [
    "cfg",
    "cfg_attr",
    "cfg_select",
    "macro_rules",
    "include",
    "test",
    "bench",
];

/// One crate as it was compiled for grading.
pub(super) struct Build<'a> {
    pub(super) compilation: &'a Compilation,
    /// Whether the crate may have code that the library and the programs lack, in the same files or
    /// in their place.
    pub(super) may_differ: bool,
    /// The student's files, by the names that the compiler gives them, with their submitted paths.
    files: BTreeMap<&'a str, (&'a str, Alignment<'a>)>,
}

/// A range of the student's code.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Place<'a> {
    /// The path of the submitted file.
    pub(super) path: &'a str,
    /// The bytes in the submitted file.
    pub(super) bytes: Range<usize>,
    /// Whether `bytes` are exact. In a line that the build has edited, they may be the whole line.
    pub(super) is_exact: bool,
    /// The text that was compiled.
    pub(super) text: &'a str,
}

/// Copies the `compilations` that may have code of their own into `directory`. These are the
/// library and the programs, and each other crate that is not known to have the same code.
pub(super) fn copy_distinct(
    compilations: &[Compilation],
    sources: &Sources,
    directory: &Path,
) -> Result<Vec<Compilation>, BuildError> {
    let mut ordinary_files = BTreeSet::new();
    for compilation in compilations.iter().filter(|it| it.purpose == Purpose::Code) {
        ordinary_files.extend(compilation.own_files.values());
    }

    let mut copies = Vec::new();
    for compilation in compilations {
        let mut paths = compilation.own_files.values();
        let is_distinct = compilation.purpose == Purpose::Code
            // Without files of its own, a crate was recorded for the macros of the library.
            || compilation.own_files.is_empty()
            || paths.any(|path| !ordinary_files.contains(path))
            || has_conditions(compilation, sources);
        if is_distinct {
            let root = directory.join(format!("build-{}", copies.len()));
            copies.push(compilation.copy_to(&root)?);
        }
    }
    Ok(copies)
}

/// Returns whether the student's files in `compilation` may give different builds different code.
fn has_conditions(compilation: &Compilation, sources: &Sources) -> bool {
    // The grader's own additions name the harness.
    let alias = harness::alias(sources);
    let additions = ["include", "prelude::v1::test"].map(|it| format!("{alias}::std::{it}"));

    let paths = compilation.own_files.keys();
    paths.flat_map(|path| compilation.text(path)).any(|text| {
        let own_text = text.replace(&additions[0], "").replace(&additions[1], "");
        has_any_word(&own_text, &CONDITIONAL_WORDS)
    })
}

impl<'a> Build<'a> {
    /// Describes `compilation`, which is one of `all` compilations of the submitted `sources`.
    pub(super) fn new(
        compilation: &'a Compilation,
        all: &'a [Compilation],
        sources: &'a Sources,
    ) -> Self {
        // A macro of the library brings its code into other crates. The library is the first crate.
        let mut origins = BTreeMap::new();
        for origin in all.first().into_iter().chain([compilation]) {
            for (name, path) in &origin.own_files {
                origins.insert(name.as_str(), (path.as_str(), origin));
            }
        }

        let mut files = BTreeMap::new();
        for (name, (path, origin)) in origins {
            if let Some(compiled) = origin.text(name)
                && let Some(submitted) = text_of(sources, path)
            {
                files.insert(name, (path, Alignment::new(compiled, submitted)));
            }
        }

        let is_ordinary = compilation.purpose == Purpose::Code;
        Self {
            compilation,
            may_differ: !is_ordinary && has_conditions(compilation, sources),
            files,
        }
    }

    /// Returns whether the crate also has the course's tests.
    pub(super) fn has_tests(&self) -> bool {
        matches!(self.compilation.purpose, Purpose::Tests { .. })
    }

    /// Returns whether the student's files have one of `words`, outside comments and literals.
    pub(super) fn has_any_word(&self, words: &[&str]) -> bool {
        let mut files = self.files.values();
        files.any(|(_, alignment)| has_any_word(alignment.compiled.contents, words))
    }

    /// Returns the place of these `bytes` of the file that the compiler calls `name`, or `None` if
    /// the file is not the student's.
    pub(super) fn locate(&self, name: &str, bytes: &Range<usize>) -> Option<Place<'a>> {
        let (path, alignment) = self.files.get(normalize(name)?.as_str())?;
        let text = alignment.compiled.contents.get(bytes.clone());
        let (bytes, is_exact) = alignment.to_submitted(bytes);
        Some(Place {
            path,
            bytes,
            is_exact,
            text: text.unwrap_or_default(),
        })
    }

    /// Like [`Self::locate`], for a range between two pairs of a line and a column.
    pub(super) fn locate_positions(
        &self,
        name: &str,
        positions: Range<(usize, usize)>,
    ) -> Option<Place<'a>> {
        let (_, alignment) = self.files.get(normalize(name)?.as_str())?;
        let text = &alignment.compiled;
        let bytes = text.offset(positions.start)..text.offset(positions.end);
        self.locate(name, &bytes)
    }
}

/// Returns the text of the file at `path` in `sources`, unless the file is missing or not text.
pub(super) fn text_of<'s>(sources: &'s Sources, path: &str) -> Option<&'s str> {
    match sources.files.get(path) {
        Some(text) => Some(text),
        None => str::from_utf8(sources.assets.get(path)?).ok(),
    }
}
