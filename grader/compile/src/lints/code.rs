//! The files of a submission, and which parts of them the student wrote.

use std::collections::BTreeMap;
use std::ops::Range;

use super::files::outline_files;
use super::starter::Starter;
use crate::context::Context;
use moulinette_model::lint::LintFinding;
use moulinette_model::message::Message;
use moulinette_submission::cfg::Cfg;
use moulinette_submission::outline::{FragmentKind, Outline};
use moulinette_submission::policy::Admitted;

/// The source files of a submission, together with the starter that they are compared with.
pub(super) struct Code {
    /// The files that may be code, by path. Some of these files may not be part of any crate.
    pub(super) files: BTreeMap<String, File>,
    pub(super) starter: Starter,
}

/// One file of a submission.
pub(super) struct File {
    pub(super) text: String,
    pub(super) outline: Outline,
    /// For each fragment of the outline, whether the starter supplied it. A fragment is a small
    /// piece of code, such as a statement or a signature.
    is_supplied: Vec<bool>,
    /// The offset at which each line starts.
    line_starts: Vec<usize>,
}

impl Code {
    /// Reads the files of a submission, and finds the parts that the starter supplied. Code that
    /// `cfg` disables is ignored.
    pub(super) fn read(context: &Context, admitted: &Admitted, cfg: &Cfg) -> Self {
        let starter = Starter::read(context, cfg);

        // If the starter has a statement once, only one copy in the submission counts as supplied.
        let mut unmatched = starter.counts.clone();
        let mut files = BTreeMap::new();
        for (path, (text, outline)) in outline_files(admitted.sources(), cfg) {
            files.insert(path.to_owned(), File::new(text, outline, &mut unmatched));
        }
        Self { files, starter }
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
        let position = |offset| file.map_or((1, 1), |file| file.position(offset));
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

impl File {
    /// Creates a file, and determines which of its fragments are copies of the starter's code.
    ///
    /// `unmatched` counts, by comparison key, the starter's fragments that have no copy in the
    /// submission yet. Each copy in this file lowers the count of its key by one.
    fn new(text: &str, outline: Outline, unmatched: &mut BTreeMap<String, usize>) -> Self {
        let mut is_supplied = Vec::new();
        for fragment in &outline.fragments {
            match unmatched.get_mut(&fragment.key) {
                Some(count) if *count > 0 => {
                    *count -= 1;
                    is_supplied.push(true);
                }
                _ => is_supplied.push(false),
            }
        }

        let mut line_starts = vec![0];
        line_starts.extend(text.match_indices('\n').map(|(offset, _)| offset + 1));
        Self {
            text: text.to_owned(),
            outline,
            is_supplied,
            line_starts,
        }
    }

    /// Returns whether the starter supplied all the code at `bytes`.
    pub(super) fn is_supplied(&self, bytes: &Range<usize>) -> bool {
        let supplied = &self.is_supplied[self.fragments_at(bytes)];
        !supplied.is_empty() && !supplied.contains(&false)
    }

    /// Returns whether `bytes` start with a signature that the starter supplied.
    pub(super) fn has_supplied_signature(&self, bytes: &Range<usize>) -> bool {
        self.fragments_at(bytes).next().is_some_and(|first| {
            self.outline.fragments[first].kind == FragmentKind::Signature && self.is_supplied[first]
        })
    }

    /// Returns the indices of the fragments that overlap `bytes`.
    fn fragments_at(&self, bytes: &Range<usize>) -> Range<usize> {
        let fragments = &self.outline.fragments;
        let first = fragments.partition_point(|fragment| fragment.bytes.end <= bytes.start);
        let end = fragments.partition_point(|fragment| fragment.bytes.start < bytes.end);
        first..end.max(first)
    }

    /// Returns the line and the column of the byte at `offset`. Both count from 1.
    pub(super) fn position(&self, offset: usize) -> (u32, u32) {
        let offset = self.text.floor_char_boundary(offset);
        let line = self.line_starts.partition_point(|start| *start <= offset);
        let line_start = self.line_starts[line - 1];
        let column = self.text[line_start..offset].chars().count() + 1;
        (line as u32, column as u32)
    }

    /// Returns the byte range of the line `number`, without its line break. Lines count from 1. For
    /// a line beyond the end of the file, the range is empty.
    pub(super) fn line(&self, number: usize) -> Range<usize> {
        let length = self.text.len();
        let start = self.line_starts.get(number.saturating_sub(1));
        let end = self.line_starts.get(number.max(1)).map(|next| next - 1);
        start.copied().unwrap_or(length)..end.unwrap_or(length)
    }
}
