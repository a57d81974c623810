//! Answers what the starter's version of a test file has. A starter need not be valid Rust.

use std::collections::BTreeSet;

use proc_macro2::TokenStream;
use quote::ToTokens;

use super::imports::{self, Import};
use super::tokens::{flatten, squeeze, to_text};

/// The starter's version of a file.
#[derive(Clone, Default)]
pub(super) struct StarterFile {
    /// The code, as [`flatten`] returns it. Empty if the file has a lexical error.
    code: String,
    /// The code and the comments, as [`squeeze`] returns them.
    text: String,
    /// The words of the code and the comments.
    words: BTreeSet<String>,
    /// The imports at any depth.
    imports: Vec<Import>,
}

impl StarterFile {
    pub(super) fn read(bytes: &[u8]) -> Self {
        let text = to_text(bytes);
        let tokens: TokenStream = text.parse().unwrap_or_default();
        let words = text.split(|it: char| !it.is_alphanumeric() && it != '_');
        Self {
            code: flatten(tokens.clone()),
            text: squeeze(&text),
            words: words.map(str::to_owned).collect(),
            imports: imports::find_all(tokens),
        }
    }

    /// Returns a file that mentions the same words, but has no code.
    pub(super) fn without_code(&self) -> Self {
        Self {
            words: self.words.clone(),
            ..Self::default()
        }
    }

    /// Returns whether the code or a comment has this `word`.
    pub(super) fn mentions(&self, word: &str) -> bool {
        self.words.contains(word)
    }

    /// Returns whether the file has this `item`, even in a comment.
    pub(super) fn has_item(&self, item: &impl ToTokens) -> bool {
        let code = flatten(item.to_token_stream());

        // Squeezing also hides a change inside a string, so it serves only to search the comments.
        let squeezed = squeeze(&code);
        let is_commented_out =
            self.text.contains(&squeezed) && !squeeze(&self.code).contains(&squeezed);
        self.code.contains(&code) || is_commented_out
    }

    /// Returns whether the file has this `import`, by its name or through a glob.
    pub(super) fn has_import(&self, import: &Import) -> bool {
        self.imports.iter().any(|own| {
            let is_in_glob = own.is_glob() && own.parents() == import.parents();
            own == import || (is_in_glob && !import.is_renamed())
        })
    }
}
