//! Finds the parts of tests that other crates generate: the cases of rstest and test-case, and the
//! functions in blocks such as `proptest! { .. }`.

use std::ops::Range;

use proc_macro2::{TokenStream, TokenTree};
use syn::parse::{ParseStream, Parser};
use syn::{Attribute, Expr, FnArg, ItemFn, ItemMacro, Token};

use crate::partial::macros::one_line;
use crate::partial::names::words;
use moulinette_course::source_edit::bytes;

/// Appears in a case that was disabled.
pub(in crate::partial) const MARKER: &str = "not_compiled_case";

/// The macros that treat each function or static in them separately.
const BLOCKS: [&str; 6] = [
    "lazy_static",
    "paste",
    "prop_compose",
    "proptest",
    "quickcheck",
    "thread_local",
];

/// One case of a parameterized test.
///
/// Names of cases contain their position, so a case cannot be removed. It gets the arguments of
/// another case, which have the right types, and a new name. The listed test then does not exist.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(in crate::partial) struct Case {
    /// Identifies the list that it belongs to, within its function.
    pub list: usize,
    /// Its position in the list, from 1.
    pub number: usize,
    syntax: Syntax,
    arguments: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Syntax {
    /// `#[case(..)]`.
    Rstest,
    /// `#[test_case(..)]`.
    TestCase,
    /// An element of `#[values(..)]` or `#[test_matrix(..)]`.
    Value,
}

impl Case {
    /// Returns the replacement of `text`, which is this case, given a case that compiles.
    pub fn replacement(&self, text: &str, other: &Self, stub: &str) -> String {
        let (number, arguments) = (self.number, &other.arguments);
        match self.syntax {
            Syntax::Rstest => format!("case::{MARKER}({arguments})"),
            Syntax::TestCase => {
                let path = text.split('(').next().unwrap_or_default().trim();
                format!("{path}({arguments}; \"{MARKER} {number}\")")
            }
            Syntax::Value => format!("{{ {stub}(\"{MARKER} {number}\"); {arguments} }}"),
        }
    }
}

/// Returns the last segment of an attribute's path.
pub(super) fn attribute_name(attribute: &Attribute) -> String {
    let last = attribute.path().segments.last();
    last.map(|last| last.ident.to_string()).unwrap_or_default()
}

/// Returns the cases of `function` with their byte ranges.
pub(super) fn cases(function: &ItemFn, text: &str) -> Vec<(Range<usize>, Case)> {
    let is_rstest =
        |attribute| ["rstest", "template"].contains(&attribute_name(attribute).as_str());
    let is_rstest = function.attrs.iter().any(is_rstest);
    let parameters = function.sig.inputs.iter().flat_map(|input| match input {
        FnArg::Typed(parameter) => &parameter.attrs[..],
        FnArg::Receiver(_) => &[],
    });
    let mut lists = vec![Vec::new()];
    for attribute in function.attrs.iter().chain(parameters) {
        let Ok(meta) = attribute.meta.require_list() else {
            continue;
        };
        let is_case = meta
            .path
            .segments
            .first()
            .is_some_and(|first| first.ident == "case");
        let values = |values: &mut dyn Iterator<Item = &Expr>| -> Vec<_> {
            let tokens = |value| text[bytes(value)].parse().unwrap_or_default();
            values
                .map(|value| (bytes(value), Syntax::Value, tokens(value)))
                .collect()
        };
        match attribute_name(attribute).as_str() {
            _ if is_case && is_rstest => {
                lists[0].push((bytes(meta), Syntax::Rstest, meta.tokens.clone()))
            }
            "test_case" | "case" => {
                let is_argument = |token: &TokenTree| !matches!(token, TokenTree::Punct(it) if it.as_char() == ';');
                let arguments = meta.tokens.clone().into_iter().take_while(is_argument);
                lists[0].push((bytes(meta), Syntax::TestCase, arguments.collect()));
            }
            "values" => lists.push(values(&mut expressions(&meta.tokens).iter())),
            "test_matrix" => {
                lists.extend(
                    expressions(&meta.tokens)
                        .iter()
                        .filter_map(|list| match list {
                            Expr::Array(list) => Some(values(&mut list.elems.iter())),
                            Expr::Tuple(list) => Some(values(&mut list.elems.iter())),
                            _ => None,
                        }),
                )
            }
            _ => {}
        }
    }
    let mut cases = Vec::new();
    for (list, members) in lists.into_iter().enumerate() {
        for (number, (whole, syntax, arguments)) in (1..).zip(members) {
            let case = Case {
                list,
                number,
                syntax,
                arguments: one_line(arguments),
            };
            cases.push((whole, case));
        }
    }
    cases
}

/// Parses the comma-separated expressions at the start of `tokens`.
fn expressions(tokens: &TokenStream) -> Vec<Expr> {
    let parser = |input: ParseStream<'_>| {
        let mut found = vec![input.parse()?];
        while input.parse::<Option<Token![,]>>()?.is_some() && !input.is_empty() {
            found.push(input.parse()?);
        }
        input.parse::<TokenStream>().map(|_| found)
    };
    parser.parse2(tokens.clone()).unwrap_or_default()
}

/// The items in a call of one of the [`BLOCKS`].
#[derive(Debug, Default)]
pub(super) struct Block {
    /// The name and byte range of each, and whether it is a test.
    pub items: Vec<(String, Range<usize>, bool)>,
    /// A text that ends the call and starts another with the same settings. May be empty.
    pub divider: String,
}

impl Block {
    /// Splits the arguments of `call`. The result is empty for other macros.
    pub fn of(call: &ItemMacro, text: &str) -> Self {
        let mut block = Self::default();
        let name = call
            .mac
            .path
            .segments
            .last()
            .map(|last| last.ident.to_string())
            .unwrap_or_default();
        let tokens = Vec::from_iter(call.mac.tokens.clone());
        let has_settings = words(&tokens).get(1).is_some_and(|word| word == "!");
        if let Some((settings, items)) = tokens.split_at_checked(if has_settings { 3 } else { 0 })
            && BLOCKS.contains(&name.as_str())
        {
            block.add_items(items, name == "quickcheck", text);
            // Errors in the code that these two add point to the whole call.
            if name == "proptest" || name == "quickcheck" {
                let span = call.mac.delimiter.span();
                let (open, close) = (span.open().byte_range(), &text[span.close().byte_range()]);
                let head = text[bytes(call).start..open.start]
                    .parse()
                    .map(one_line)
                    .unwrap_or_default();
                let (settings, end) = (
                    one_line(settings.iter().cloned().collect()),
                    call.semi_token.map_or("", |_| ";"),
                );
                block.divider = format!("{close}{end} {head}{}{settings}", &text[open]);
            }
        }
        block
    }

    fn add_items(&mut self, tokens: &[TokenTree], are_tests: bool, text: &str) {
        let (words, mut start) = (words(tokens), 0);
        for (end, last) in tokens.iter().enumerate() {
            let item = &words[start..=end];
            let has = |word: &str| item.iter().any(|other| other == word);
            if let TokenTree::Group(body) = last
                && words[end] == "{"
                && has("mod")
            {
                self.add_items(&Vec::from_iter(body.stream()), are_tests, text);
            } else if words[end] == ";"
                || end + 1 == tokens.len()
                || (words[end] == "{" && !has("="))
            {
                let is_keyword = |word: &&String| ["fn", "static", "ref"].contains(&word.as_str());
                let name = item
                    .iter()
                    .skip_while(|word| !is_keyword(word))
                    .find(|word| !is_keyword(word));
                let name = name
                    .filter(|word| *word != "[")
                    .cloned()
                    .unwrap_or_default();
                let whole = tokens[start].span().byte_range().start..last.span().byte_range().end;
                let is_test = are_tests || text[whole.clone()].replace(' ', "").contains("test]");
                self.items.push((name, whole, is_test));
            } else {
                continue;
            }
            start = end + 1;
        }
    }
}
