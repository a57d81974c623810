//! The strings for which the numbers of a script stand.

use std::collections::BTreeMap;

/// The texts of the step `spell`, by number. Any other number stands for its decimal form.
#[derive(Clone, Default)]
pub(super) struct Spelling(BTreeMap<String, String>);

impl Spelling {
    pub(super) fn insert(&mut self, number: u8, text: String) {
        self.0.insert(number.to_string(), text);
    }

    /// Returns the string that the submission gets for `number`.
    pub(super) fn text(&self, number: &str) -> String {
        self.0.get(number).map_or(number, String::as_str).to_owned()
    }

    /// Returns the number that stands for `text`, or else `text` itself.
    pub(super) fn number(&self, text: &str) -> String {
        let entry = self.0.iter().find(|(_, spelled)| *spelled == text);
        entry.map_or(text, |(number, _)| number).to_owned()
    }
}
