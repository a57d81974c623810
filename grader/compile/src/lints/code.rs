//! The files of a submission, and which parts of them the student wrote.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use super::builds::text_of;
use super::starter::Starter;
use super::text::Text;
use moulinette_model::lint::LintFinding;
use moulinette_model::message::Message;
use moulinette_submission::cfg::Cfg;
use moulinette_submission::fragments::{FragmentKind, SplitFile};
use moulinette_submission::sources::Sources;

/// The source files of a submission, together with the starter that they are compared with.
pub(super) struct Code<'a> {
    /// The Rust files, and the other files that were compiled as code, by path.
    pub(super) files: BTreeMap<&'a str, File<'a>>,
    /// The paths of the `files` that are part of a crate.
    pub(super) compiled: BTreeSet<&'a str>,
    pub(super) starter: Starter,
}

/// One file of a submission.
pub(super) struct File<'a> {
    pub(super) text: Text<'a>,
    pub(super) outline: SplitFile,
    /// The indices of the outline's fragments that the starter did not supply. A fragment is a
    /// small piece of code, such as a statement or a signature.
    own_fragments: Vec<usize>,
}

impl<'a> Code<'a> {
    /// Reads the Rust files of `sources` and the files in `compiled`, and finds the parts that the
    /// `starter` supplied. `cfg` has the options of the library's build.
    pub(super) fn read(
        sources: &'a Sources,
        mut compiled: BTreeSet<&'a str>,
        starter: Starter,
        cfg: &Cfg,
    ) -> Self {
        // If the starter has a statement once, only one copy in the submission counts as supplied.
        // An unused copy of a file must not use it up.
        let mut unmatched = starter.counts.clone();
        let all_paths = sources.files.keys().map(String::as_str);
        let unused = all_paths.filter(|path| !compiled.contains(path));

        let mut files = BTreeMap::new();
        for path in compiled.iter().copied().chain(unused) {
            if let Some(text) = text_of(sources, path) {
                files.insert(path, File::new(text, cfg, &mut unmatched));
            }
        }

        compiled.retain(|path| files.contains_key(path));
        Self {
            files,
            compiled,
            starter,
        }
    }

    /// Returns whether the student has removed code from every version of the starter.
    pub(super) fn lacks_part_of_starter(&self) -> bool {
        let fragments = self.files.values().flat_map(|it| &it.outline.fragments);
        let keys = BTreeSet::from_iter(fragments.map(|fragment| &fragment.key));

        let mut versions = self.starter.keys_by_version.iter();
        versions.all(|version| version.iter().any(|key| !keys.contains(key)))
    }

    /// Returns a finding without a suggestion at these `bytes` of the file `path`. `rule` names the
    /// rule that was broken, such as `forbid` or a lint of clippy.
    pub(super) fn finding(
        &self,
        path: &str,
        bytes: &Range<usize>,
        rule: &str,
        message: Message,
    ) -> LintFinding {
        let file = self.files.get(path);
        let position = |offset| file.map_or((1, 1), |file| file.text.position(offset));
        let (line, column) = position(bytes.start);
        let (end_line, end_column) = position(bytes.end);

        LintFinding {
            file: path.to_owned(),
            line,
            column,
            end_line,
            end_column,
            rule: rule.to_owned(),
            message,
            help: String::new(),
            suggestion: Vec::new(),
        }
    }
}

impl<'a> File<'a> {
    /// Creates a file, and determines which of its fragments are copies of the starter's code.
    ///
    /// `unmatched` counts, by comparison key, the starter's fragments that have no copy in the
    /// submission yet. Each copy in this file lowers the count of its key by one.
    fn new(text: &'a str, cfg: &Cfg, unmatched: &mut BTreeMap<String, usize>) -> Self {
        let outline = SplitFile::read(text, cfg);

        let mut own_fragments = Vec::new();
        for (index, fragment) in outline.fragments.iter().enumerate() {
            match unmatched.get_mut(&fragment.key) {
                Some(count) if *count > 0 => *count -= 1,
                _ => own_fragments.push(index),
            }
        }
        Self {
            text: Text::new(text),
            outline,
            own_fragments,
        }
    }

    /// Returns whether the starter supplied all the code at `bytes`.
    pub(super) fn is_supplied(&self, bytes: &Range<usize>) -> bool {
        let indices = self.fragments_at(bytes);
        let own = &self.own_fragments;
        let next_own = own.get(own.partition_point(|index| *index < indices.start));
        !indices.is_empty() && next_own.is_none_or(|index| *index >= indices.end)
    }

    /// Returns whether the starter supplied the code at `bytes`, or the signature that they start
    /// with.
    pub(super) fn is_prescribed(&self, bytes: &Range<usize>) -> bool {
        let has_supplied_signature = self.fragments_at(bytes).next().is_some_and(|first| {
            let is_signature = self.outline.fragments[first].kind == FragmentKind::Signature;
            is_signature && self.own_fragments.binary_search(&first).is_err()
        });
        has_supplied_signature || self.is_supplied(bytes)
    }

    /// Returns the indices of the fragments that overlap `bytes`.
    fn fragments_at(&self, bytes: &Range<usize>) -> Range<usize> {
        let fragments = &self.outline.fragments;
        let first = fragments.partition_point(|fragment| fragment.bytes.end <= bytes.start);
        let end = fragments.partition_point(|fragment| fragment.bytes.start < bytes.end);
        first..end.max(first)
    }
}
