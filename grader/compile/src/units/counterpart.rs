//! Matches the items of two versions of a test file, such as the course's and a student's.

use moulinette_course::item_path::join;
use moulinette_course::test_work::PLACEHOLDER;
use moulinette_submission::modules::{Item, Module};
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
