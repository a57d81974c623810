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
use moulinette_course::rust::source_edit::bytes;
use moulinette_course::rust::{cfg::Cfg, items};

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
        let Some(settings) = tokens.get(..settings_length) else {
            return Self::default();
        };

        let start = bytes(call).start;
        let read = items::read(&text[bytes(call)], Cfg::host());
        let mut items = Vec::new();
        for (item, parent) in items::walk(&read) {
            let is_direct = parent.is_some_and(|it| it.keyword == "mod" || it.bytes.start == 0);
            if is_direct && item.keyword != "mod" {
                items.push(BlockItem {
                    name: item.name.replace('*', ""),
                    whole: start + item.bytes.start..start + item.bytes.end,
                    // `quickcheck!` adds `#[test]` itself.
                    is_test: item.has_tests() || name == "quickcheck",
                });
            }
        }

        // An error in the code that these two macros generate points to the whole call, and not to
        // one item. Such a call may therefore have to be split, by inserting `} proptest! {` or the
        // like.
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
