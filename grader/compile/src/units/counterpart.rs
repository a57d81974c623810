//! Matches the items of two versions of a test file, such as the course's and a student's.

use std::collections::BTreeMap;
use std::ops::Range;

use moulinette_course::item_path::join;
use moulinette_course::test_work::PLACEHOLDER;
use moulinette_submission::cfg::Cfg;
use moulinette_submission::modules::{self, Item, Module};
use moulinette_submission::tokens::{Tokens, with_lexer};

/// Returns whether `item` marks the place of the student's code.
pub(super) fn is_placeholder(item: &Item) -> bool {
    PLACEHOLDER.strip_suffix("!();") == Some(&item.keyword)
}

/// Returns whether an `item` of `module` is a test function, or a test module that has one.
/// `modules` are all modules of the crate.
pub(super) fn holds_tests(item: &Item, module: &Module, modules: &[Module]) -> bool {
    if item.keyword != "mod" || !item.is_test {
        return item.is_test_function;
    }

    let prefix = join(&module.path, &item.name) + "::";
    modules
        .iter()
        .filter(|inner| format!("{}::", inner.path).starts_with(&prefix))
        .any(|inner| inner.items.iter().any(|item| item.is_test_function))
}

/// Returns a text that is the same for two versions of one `item`, which is in the file `text`.
///
/// That is the keyword and the name of a definition, the header of an `impl`, the name of a called
/// macro, or the whole of an import.
pub(super) fn identity(item: &Item, text: &str) -> String {
    let code = &text[item.bytes.clone()];
    let compared = match item.keyword.as_str() {
        "use" => from_keyword(code, "use"),
        "impl" => {
            let block = from_keyword(code, "impl");
            block.split('{').next().unwrap_or(block)
        }
        _ if item.name == "_" => code,
        keyword => return format!("{keyword} {}", item.name),
    };
    compared.replace(|it: char| it.is_whitespace() || it == ',', "")
}

/// A function or constant in an `impl` without a trait. A type can have many such blocks, so their
/// members are matched in place of the blocks.
pub(super) struct Member {
    /// The names of the type and the member, as in `Stack::push`.
    pub(super) path: String,
    /// The byte range in the file.
    pub(super) bytes: Range<usize>,
}

/// Returns the members of `item`, which is in the file `text`, under the conditions `cfg`. Returns
/// `None` unless the item is an `impl` without a trait.
pub(super) fn members(item: &Item, text: &str, cfg: &Cfg) -> Option<Vec<Member>> {
    if item.keyword != "impl" {
        return None;
    }
    let code = &text[item.bytes.clone()];
    let (type_name, body) = with_lexer(|| read_inherent_impl(&Tokens::read(code)))?;

    // The body of an `impl` has the syntax of a module.
    const ROOT: &str = "lib.rs";
    let files = BTreeMap::from([(ROOT.to_owned(), code[body.clone()].to_owned())]);
    let module = modules::read(&files, ROOT, cfg).into_iter().next()?;

    let offset = item.bytes.start + body.start;
    let to_member = |inner: Item| Member {
        path: join(&type_name, &inner.name),
        bytes: offset + inner.bytes.start..offset + inner.bytes.end,
    };
    Some(module.items.into_iter().map(to_member).collect())
}

/// Returns the name of the type of an `impl` without a trait, and the byte range between its
/// braces.
fn read_inherent_impl(tokens: &Tokens) -> Option<(String, Range<usize>)> {
    let open = tokens.siblings(0).last()?;
    let (_, close) = tokens.group(open)?;
    let body = tokens.span(open).byte_range().start + 1..tokens.span(close).byte_range().end - 1;

    // The type's name is the last word outside angle brackets.
    let mut type_name = None;
    let mut depth = 0;
    for at in tokens.siblings(0) {
        let is_arrow = at > 0 && tokens.punct(at - 1, '-');
        match tokens.word(at) {
            Some("for") if depth == 0 => return None,
            Some("where") => break,
            Some(word) if depth == 0 => type_name = Some(word),
            _ if tokens.punct(at, '<') => depth += 1,
            _ if tokens.punct(at, '>') && !is_arrow => depth -= 1,
            _ => {}
        }
    }
    Some((type_name?.to_owned(), body))
}

/// Returns the `code` of an item from its `keyword` on, without the attributes before it.
fn from_keyword<'c>(code: &'c str, keyword: &str) -> &'c str {
    let start = with_lexer(|| {
        let tokens = Tokens::read(code);
        let mut top_level = tokens.siblings(0);
        let at = top_level.find(|at| tokens.keyword(*at) == Some(keyword))?;
        Some(tokens.span(at).byte_range().start)
    });
    &code[start.unwrap_or(0)..]
}
