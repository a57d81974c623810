//! Matches the items of two versions of a test file, such as the course's and a student's.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use moulinette_course::item_path::join;
use moulinette_course::test_work::PLACEHOLDER;
use moulinette_submission::cfg::Cfg;
use moulinette_submission::modules::{self, Item, Module};
use moulinette_submission::tokens::{Tokens, with_lexer};

/// The most characters of a type's name that are compared.
const MAX_NAME_CHARS: usize = 128;

/// Returns whether `item` marks the place of the student's code.
pub(super) fn is_placeholder(item: &Item) -> bool {
    PLACEHOLDER.strip_suffix("!();") == Some(&item.keyword)
}

/// Returns the paths of the `modules` that have a test function, directly or in a submodule.
pub(super) fn find_tested_modules(modules: &[Module]) -> BTreeSet<&str> {
    let mut paths = BTreeSet::new();
    for module in modules {
        let mut path = module.path.as_str();
        let has_tests = module.items.iter().any(|item| item.is_test_function);
        while has_tests && paths.insert(path) {
            path = path.rsplit_once("::").map_or("", |(parent, _)| parent);
        }
    }
    paths
}

/// Returns whether an `item` of `module` is a test function, or a test module that has one.
/// `tested` is the result of [`find_tested_modules`] for the crate.
pub(super) fn holds_tests(item: &Item, module: &Module, tested: &BTreeSet<&str>) -> bool {
    if item.keyword != "mod" || !item.is_test {
        return item.is_test_function;
    }
    tested.contains(join(&module.path, &item.name).as_str())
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

    // Each member repeats the name, so its length is limited.
    Some((type_name?.chars().take(MAX_NAME_CHARS).collect(), body))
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
