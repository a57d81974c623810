//! Reads the doc comments of test functions. The compiler decides which functions are tests.

use std::collections::BTreeMap;

use syn::{Item, ItemFn};

use super::{Header, line_of, parse};
use crate::rust::cfg::is_test_function;
use crate::rust::item_path::join;
use crate::rust::module_tree::Module;

/// The position, doc comment and test attribute of one function, as read from the source code.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Documented {
    /// The 1-based line of the function's name.
    pub(crate) line: u32,
    /// The requirements and the summary in the function's doc comment. Either may be empty.
    pub(crate) header: Header,
    /// Whether the function has an attribute such as `#[test]`, `#[tokio::test]` or `#[rstest]`.
    pub(crate) looks_like_test: bool,
}

/// A function that returns the text of a file by its path in the crate.
type ReadFile<'a> = &'a dyn Fn(&str) -> Option<String>;

/// Returns the functions of the crate whose root file is `root`, by their path in the crate, such
/// as `list::tests::pops`.
///
/// Functions that macros generate are left out. A file that is missing or invalid counts as empty.
pub fn functions(root: &str, read_file: ReadFile<'_>) -> BTreeMap<String, Documented> {
    let parse_file = |file: &str| Some(parse(file, &read_file(file)?).ok()?.items);

    let mut functions = BTreeMap::new();
    let mut pending = Vec::from_iter(Module::root(root, &parse_file));
    while let Some(module) = pending.pop() {
        for item in &module.items {
            if let Item::Fn(function) = item {
                let path = join(&module.path, &function.sig.ident.to_string());
                functions.insert(path, describe(function));
            }
        }
        pending.extend(module.submodules(&parse_file));
    }
    functions
}

fn describe(function: &ItemFn) -> Documented {
    Documented {
        line: line_of(function.sig.ident.span()),
        header: Header::optional(&function.attrs),
        looks_like_test: is_test_function(&function.attrs),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn headers_are_optional_and_are_found_in_modules() {
        let text = |path: &str| {
            Some(String::from(match path {
                "tests/a.rs" => {
                    "/// R1, R3: every tick\n/// counts.\nfn tick() {}\nmod inner { mod file; #[path = \"x.rs\"] mod moved; fn plain() {} }"
                }
                "tests/inner/file/mod.rs" => "\n/// Note: no requirement.\nfn deep() {}",
                "tests/inner/x.rs" => "/// R2: found.\nfn far() {}",
                _ => return None,
            }))
        };
        let found = functions("tests/a.rs", &text);
        let shown = found.iter().map(|(path, Documented { line, header, .. })| {
            format!("{path}:{line} {:?} {}", header.requirements, header.summary)
        });
        let expected = [
            "inner::file::deep:3 [] Note: no requirement.",
            "inner::moved::far:2 [\"R2\"] found.",
            "inner::plain:4 [] ",
            "tick:3 [\"R1\", \"R3\"] every tick counts.",
        ];

        assert_eq!(shown.collect::<Vec<_>>(), expected);
    }
}
