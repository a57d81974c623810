//! Finds the items in calls of other crates' macros, such as the functions in `proptest! { .. }`.
//!
//! These macros treat each item separately, so one item can be removed from a call. An error in the
//! code that the macro adds points to the whole call, though. Such a call is first split, and the
//! next round's error then points to a call with one item:
//!
//! ```text
//! proptest! { #![config] fn a(..) {..} fn b(..) {..} }
//! proptest! { #![config] fn a(..) {..} } proptest! { #![config] fn b(..) {..} } proptest! { #![config] }
//! ```

use std::ops::Range;

use proc_macro2::TokenTree;
use syn::ItemMacro;

use crate::partial::token_text::{last_segment, one_line, words};
use moulinette_course::source_edit::bytes;

/// The macros of other crates that treat each function or static in their arguments separately.
const BLOCKS: [&str; 6] = [
    "lazy_static",
    "paste",
    "prop_compose",
    "proptest",
    "quickcheck",
    "thread_local",
];

/// The number of tokens in an inner attribute: `#`, `!` and `[..]`.
const INNER_ATTRIBUTE_TOKENS: usize = 3;

/// The contents of a call of one of the [`BLOCKS`].
#[derive(Debug, Default)]
pub(super) struct Block {
    pub(super) items: Vec<BlockItem>,
    /// The text that ends this macro call and starts another call of the same macro with the same
    /// settings. Inserting the text between two items splits the call in two. Empty if the call is
    /// never split.
    pub(super) divider: String,
}

/// A function or static in a [`Block`].
#[derive(Debug)]
pub(super) struct BlockItem {
    /// The item's name. Empty if the name is no plain identifier, as with `[<..>]` in `paste!`.
    pub(super) name: String,
    pub(super) whole: Range<usize>,
    pub(super) is_test: bool,
}

impl Block {
    /// Finds the functions and statics in the arguments of a macro `call` such as `proptest! { ..
    /// }`, so that each can be disabled on its own. `text` is the source of the call's file. The
    /// result is empty unless the macro is among the [`BLOCKS`], which are known to treat each item
    /// separately.
    pub(super) fn of(call: &ItemMacro, text: &str) -> Self {
        let name = last_segment(&call.mac.path);
        if !BLOCKS.contains(&name.as_str()) {
            return Self::default();
        }

        // The items may follow settings, such as `#![proptest_config(..)]`. These are an inner
        // attribute, which is recognized by its second token.
        let tokens = Vec::from_iter(call.mac.tokens.clone());
        let has_settings = words(&tokens).get(1).is_some_and(|word| word == "!");
        let settings_length = if has_settings {
            INNER_ATTRIBUTE_TOKENS
        } else {
            0
        };
        let Some((settings, item_tokens)) = tokens.split_at_checked(settings_length) else {
            return Self::default();
        };

        let mut items = split_items(item_tokens, text);
        if name == "quickcheck" {
            // This macro adds `#[test]` itself.
            for item in &mut items {
                item.is_test = true;
            }
        }

        // An error in the code that these two macros generate points to the whole call, and not to
        // one item. Such a call may therefore have to be split into several calls. `divider` is the
        // text to insert between two items, such as `} proptest! {`. Other macros need none.
        let divider = match name.as_str() {
            "proptest" | "quickcheck" => divider(call, settings, text),
            _ => String::new(),
        };
        Self { items, divider }
    }
}

/// Returns the text that ends the macro `call` and starts another call of the same macro, such as
/// `} proptest ! {#![config]`. `settings` is the call's inner attribute, if any, and `text` is the
/// source of the call's file.
fn divider(call: &ItemMacro, settings: &[TokenTree], text: &str) -> String {
    let delimiters = call.mac.delimiter.span();
    let open_bytes = delimiters.open().byte_range();

    let close = &text[delimiters.close().byte_range()];
    let semicolon = if call.semi_token.is_some() { ";" } else { "" };
    let attributes_and_name = &text[bytes(call).start..open_bytes.start];
    let head = one_line(attributes_and_name.parse().unwrap_or_default());
    let open = &text[open_bytes];
    let settings = one_line(settings.iter().cloned().collect());

    format!("{close}{semicolon} {head}{open}{settings}")
}

/// Splits `tokens`, the arguments of a macro such as `proptest!`, into functions and statics,
/// including those in nested modules. `text` is the source of the file.
///
/// Such macros have a syntax of their own, so an item is simply taken to end with `;` or with a
/// body in braces.
fn split_items(tokens: &[TokenTree], text: &str) -> Vec<BlockItem> {
    // `words` has the text of each token. A whole group in braces is the single word `{`.
    let words = words(tokens);
    let mut items = Vec::new();
    let mut start = 0;

    for (end, last) in tokens.iter().enumerate() {
        let item_words = &words[start..=end];
        let ends_with_braces = words[end] == "{";
        // In `static S: T = T { .. };` the braces are not a body.
        let ends_with_body = ends_with_braces && !contains(item_words, "=");

        if let TokenTree::Group(body) = last
            && ends_with_braces
            && contains(item_words, "mod")
        {
            items.extend(split_items(&Vec::from_iter(body.stream()), text));
            start = end + 1;
        } else if ends_with_body || words[end] == ";" || end + 1 == tokens.len() {
            let whole = tokens[start].span().byte_range().start..last.span().byte_range().end;

            // This matches `#[test]`, and also attributes such as `#[tokio::test]`.
            let has_test_attribute = text[whole.clone()].replace(' ', "").contains("test]");
            items.push(BlockItem {
                name: item_name(item_words).to_owned(),
                whole,
                is_test: has_test_attribute,
            });
            start = end + 1;
        }
    }
    items
}

fn contains(words: &[String], wanted: &str) -> bool {
    words.iter().any(|word| word == wanted)
}

/// Returns the name of the function or static whose tokens are `words`: the word after `fn`,
/// `static` or `static ref`. The result is empty if there is no such word, or if `paste!` builds
/// the name from `[<..>]`.
fn item_name(words: &[String]) -> &str {
    let mut follows_keyword = false;
    for word in words {
        match word.as_str() {
            "fn" | "static" | "ref" => follows_keyword = true,
            "[" if follows_keyword => return "",
            name if follows_keyword => return name,
            _ => {}
        }
    }
    ""
}
