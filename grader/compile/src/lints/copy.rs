//! Writes the copy of a submission that the compiler and clippy get.

use std::collections::BTreeMap;
use std::ops::Range;

use super::Linter;
use crate::rustc::{BuildError, CRATE, write};
use moulinette_submission::suppressions;

/// The code of a submission with its suppressions, such as `#[allow]`, disabled. Every token keeps
/// its byte offset, so the places of findings need no conversion.
#[derive(Default)]
pub(super) struct SourceCopy {
    /// The text of each file, by path.
    pub(super) texts: BTreeMap<String, String>,
    /// The byte ranges of the attributes that were disabled, by path.
    pub(super) disabled: BTreeMap<String, Vec<Range<usize>>>,
    /// Whether the copy may still have suppressions that could not be disabled.
    pub(super) has_suppressions: bool,
}

impl Linter<'_> {
    /// Returns the copy of the submission for clippy. If the student `may_suppress` findings, all
    /// attributes such as `#[allow]` stay in force. Otherwise, only the starter's attributes stay
    /// in force.
    pub(super) fn prepare_copy(&self, may_suppress: bool) -> SourceCopy {
        let mut files = self.code.files.values();
        let has_macros = !may_suppress && files.any(|file| suppressions::has_macros(&file.text));

        let mut copy = SourceCopy::default();
        for (path, file) in &self.code.files {
            let is_permitted = |bytes: &Range<usize>| may_suppress || file.is_supplied(bytes);
            let rewritten = suppressions::for_clippy(&file.text, has_macros, &is_permitted);

            copy.texts.insert(path.clone(), rewritten.text);
            copy.disabled.insert(path.clone(), rewritten.attributes);
            copy.has_suppressions |= rewritten.may_suppress && !may_suppress;
        }
        copy
    }

    /// Writes a copy of the submission into the working directory: its data files, and `texts` in
    /// place of its code.
    pub(super) fn write_files(&self, texts: &BTreeMap<String, String>) -> Result<(), BuildError> {
        let root = self.builder.directory.join(CRATE);
        for (path, bytes) in &self.admitted.sources().assets {
            write(&root.join(path), bytes)?;
        }
        for (path, text) in texts {
            write(&root.join(path), text)?;
        }
        Ok(())
    }
}
