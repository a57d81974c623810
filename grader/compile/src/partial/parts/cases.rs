//! Finds the cases of parameterized tests, as written with rstest and test-case.
//!
//! The names of cases contain their position, so removing one would rename those after it. A
//! disabled case instead gets the arguments of another case, which have the right types, and a new
//! name. The test that the course lists then does not exist, and the others keep their names:
//!
//! ```text
//! #[case(double(1), 2)]          #[case(double(1), 2)]
//! #[case(triple(1), 3)]    =>    #[case::not_compiled_case(double(1), 2)]
//! #[case(double(2), 4)]          #[case(double(2), 4)]
//! ```

use std::ops::Range;

use proc_macro2::{TokenStream, TokenTree};
use quote::ToTokens;
use syn::parse::{ParseStream, Parser};
use syn::{Attribute, Expr, FnArg, ItemFn, MetaList, Token};

use crate::partial::token_text::{first_segment, last_segment, one_line};
use moulinette_course::rust::source_edit::bytes;

/// The word that marks a disabled input of a parameterized test. The word gives the test that is
/// generated from that input another name.
pub(in crate::partial) const DISABLED_CASE: &str = "not_compiled_case";

/// One input of a parameterized test, such as a `#[case(..)]` of rstest or an element of
/// `#[values(..)]`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(in crate::partial) struct Case {
    /// The index of the list that this input belongs to, within its test function. All `#[case]`
    /// attributes form one list, and each `#[values]` forms another. The inputs of one list have
    /// the same types.
    pub(crate) list: usize,
    /// The position of this input in its list, from 1.
    pub(crate) number: usize,
    syntax: Syntax,
    /// The source text of the input's arguments, on one line.
    arguments: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Syntax {
    /// The input is an attribute `#[case(..)]` of rstest.
    Rstest,
    /// The input is an attribute `#[test_case(..)]`.
    TestCase,
    /// An element of `#[values(..)]` or `#[test_matrix(..)]`.
    Value,
}

/// An input of a parameterized test that has not been numbered yet.
struct Entry {
    whole: Range<usize>,
    syntax: Syntax,
    arguments: TokenStream,
}

impl Case {
    /// Returns the code that replaces this input of a parameterized test when the input is
    /// disabled. `text` is the input's source code.
    ///
    /// Removing the input would renumber the tests after it. So the replacement takes the arguments
    /// of `intact`, another input of the same list, and has a name that shows that it is disabled.
    ///
    /// `stub` is the path of a function that takes a message and does not return.
    pub(crate) fn replacement(&self, text: &str, intact: &Self, stub: &str) -> String {
        let number = self.number;
        let arguments = &intact.arguments;
        match self.syntax {
            Syntax::Rstest => format!("case::{DISABLED_CASE}({arguments})"),
            Syntax::TestCase => {
                let attribute_path = text.split('(').next().unwrap_or_default().trim();
                format!("{attribute_path}({arguments}; \"{DISABLED_CASE} {number}\")")
            }
            // A value cannot be named. The name of its test is made from its text.
            Syntax::Value => format!("{{ {stub}(\"{DISABLED_CASE} {number}\"); {arguments} }}"),
        }
    }
}

/// Returns the inputs of the parameterized test `function`, each with its byte range.
pub(super) fn cases(function: &ItemFn) -> Vec<(Range<usize>, Case)> {
    let mut cases = Vec::new();
    for (list, entries) in lists(function).into_iter().enumerate() {
        for (position, entry) in entries.into_iter().enumerate() {
            let case = Case {
                list,
                number: position + 1,
                syntax: entry.syntax,
                arguments: one_line(entry.arguments),
            };
            cases.push((entry.whole, case));
        }
    }
    cases
}

/// Returns the inputs (cases) of a parameterized test `function`, as written with the crates rstest
/// and test-case.
///
/// The inputs are grouped into lists whose members have the same types. The first list has the
/// `#[case]` and `#[test_case]` attributes. Each `#[values]`, and each dimension of a
/// `#[test_matrix]`, is a further list.
fn lists(function: &ItemFn) -> Vec<Vec<Entry>> {
    let is_rstest = function.attrs.iter().any(is_rstest_attribute);

    let mut attribute_cases = Vec::new();
    let mut value_lists = Vec::new();
    for attribute in all_attributes(function) {
        let Ok(meta) = attribute.meta.require_list() else {
            continue;
        };

        // For rstest, look at the first segment of the path, because the last one may be the name
        // of the case, as in `#[case::empty(..)]`.
        if is_rstest && first_segment(&meta.path) == "case" {
            attribute_cases.push(Entry {
                whole: bytes(meta),
                syntax: Syntax::Rstest,
                arguments: meta.tokens.clone(),
            });
            continue;
        }
        match last_segment(&meta.path).as_str() {
            // Outside an rstest function, `#[case]` is another name for `#[test_case]`.
            "test_case" | "case" => attribute_cases.push(test_case_entry(meta)),
            "values" => value_lists.push(value_entries(&expressions(&meta.tokens))),
            "test_matrix" => value_lists.extend(matrix_dimensions(meta)),
            _ => {}
        }
    }

    let mut lists = vec![attribute_cases];
    lists.extend(value_lists);
    lists
}

fn is_rstest_attribute(attribute: &Attribute) -> bool {
    matches!(
        last_segment(attribute.path()).as_str(),
        "rstest" | "template"
    )
}

/// Returns the attributes of `function`, then those of its parameters.
fn all_attributes(function: &ItemFn) -> Vec<&Attribute> {
    let mut attributes = Vec::from_iter(&function.attrs);
    for input in &function.sig.inputs {
        if let FnArg::Typed(parameter) = input {
            attributes.extend(&parameter.attrs);
        }
    }
    attributes
}

/// Reads the test input in an attribute `#[test_case(arguments; "name")]`, without the name.
fn test_case_entry(meta: &MetaList) -> Entry {
    let mut arguments = TokenStream::new();
    for token in meta.tokens.clone() {
        if matches!(&token, TokenTree::Punct(punct) if punct.as_char() == ';') {
            break;
        }
        arguments.extend([token]);
    }

    Entry {
        whole: bytes(meta),
        syntax: Syntax::TestCase,
        arguments,
    }
}

/// Returns a list of test inputs for each array or tuple in an attribute such as `#[test_matrix([1,
/// 2], (3, 4))]`.
fn matrix_dimensions(meta: &MetaList) -> Vec<Vec<Entry>> {
    let mut dimensions = Vec::new();
    for argument in expressions(&meta.tokens) {
        match argument {
            Expr::Array(array) => dimensions.push(value_entries(&array.elems)),
            Expr::Tuple(tuple) => dimensions.push(value_entries(&tuple.elems)),
            _ => {}
        }
    }
    dimensions
}

/// Makes an input of a parameterized test from each of `values`.
fn value_entries<'e>(values: impl IntoIterator<Item = &'e Expr>) -> Vec<Entry> {
    let mut entries = Vec::new();
    for value in values {
        entries.push(Entry {
            whole: bytes(value),
            syntax: Syntax::Value,
            arguments: value.to_token_stream(),
        });
    }
    entries
}

/// Parses the comma-separated expressions at the start of `tokens`. Returns an empty list on a
/// syntax error.
fn expressions(tokens: &TokenStream) -> Vec<Expr> {
    parse_expressions.parse2(tokens.clone()).unwrap_or_default()
}

fn parse_expressions(input: ParseStream<'_>) -> syn::Result<Vec<Expr>> {
    let mut expressions = vec![input.parse()?];
    while input.parse::<Option<Token![,]>>()?.is_some() && !input.is_empty() {
        expressions.push(input.parse()?);
    }

    // Skip the rest, such as `; "name"`.
    input.parse::<TokenStream>()?;
    Ok(expressions)
}
