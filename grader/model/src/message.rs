//! Text that is stored in English, and that reports can show in other languages.

use std::cmp::Ordering;
use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A sentence for the reader. Other programs need only its `text`; IDs and arguments may change.
// It implements `Error` so that an `io::Error` can carry it.
#[derive(Debug, Clone, Default, Serialize, Deserialize, JsonSchema, thiserror::Error)]
#[error("{text}")]
pub struct Message {
    /// The whole text, in English.
    pub text: String,
    /// The ID by which reports translate the message. Absent for literal text, such as the
    /// compiler's.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub id: Option<String>,
    /// The values of the message's variables, by name.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub args: BTreeMap<String, Message>,
}

impl Message {
    /// Joins the English texts of `messages`.
    pub fn join(messages: &[Self], separator: &str) -> String {
        let texts: Vec<&str> = messages
            .iter()
            .map(|message| message.text.as_str())
            .collect();
        texts.join(separator)
    }

    /// Returns this message with a space in place of each line break and its indentation.
    #[must_use]
    pub fn on_one_line(self) -> Self {
        let lines = self.text.lines().map(str::trim).filter(|it| !it.is_empty());
        let args = self.args.into_iter();
        Self {
            text: Vec::from_iter(lines).join(" "),
            id: self.id,
            args: args.map(|(name, it)| (name, it.on_one_line())).collect(),
        }
    }
}

/// Only the English text is compared, so that a message stays the same when another release stores
/// it with another ID, or with none.
impl Ord for Message {
    fn cmp(&self, other: &Self) -> Ordering {
        self.text.cmp(&other.text)
    }
}

impl PartialOrd for Message {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for Message {
    fn eq(&self, other: &Self) -> bool {
        self.text == other.text
    }
}

impl Eq for Message {}

impl From<String> for Message {
    /// Returns literal text, which is the same in every language.
    fn from(text: String) -> Self {
        Self {
            text,
            id: None,
            args: BTreeMap::new(),
        }
    }
}

impl From<&str> for Message {
    fn from(text: &str) -> Self {
        Self::from(text.to_owned())
    }
}
