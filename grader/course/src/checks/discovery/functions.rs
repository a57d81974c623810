//! Reads the doc comments of test functions. The compiler decides which functions are tests.

use std::collections::BTreeMap;

use super::Header;
use crate::rust::item_path::join;
use crate::rust::modules;
use crate::rust::source_edit::line_at;

/// The position, doc comment and test attribute of one function, as read from the source code.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Documented {
    /// The 1-based line of the function's name.
    pub(crate) line: u32,
    /// The requirements and the summary in the function's doc comment. Either may be empty.
    pub(crate) header: Header,
    /// Whether the function has an attribute such as `#[test]`, `#[tokio::test]` or `#[rstest]`.
    pub(crate) is_test: bool,
}

/// Returns the functions of the crate whose root file is `root`, by their path in the crate, such
/// as `list::tests::pops`. The paths have no `r#`.
///
/// Functions that macros generate are left out. A file that is missing or invalid counts as empty.
pub fn functions(root: &str, texts: &BTreeMap<String, String>) -> BTreeMap<String, Documented> {
    let mut functions = BTreeMap::new();
    for module in modules::read_with_disabled(texts, root) {
        let text = &texts[&module.file];
        for item in module.items.iter().filter(|item| item.keyword == "fn") {
            let attributes = item.parse(text).map(|function: syn::ItemFn| function.attrs);
            let documented = Documented {
                line: line_at(text, item.name_bytes.start) as u32,
                header: Header::optional(&attributes.unwrap_or_default()),
                is_test: item.is_test_function,
            };
            functions.insert(join(&module.path, &item.name), documented);
        }
    }
    functions
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_is_read_for_each_module_that_may_use_it() {
        let root = r#"#[path = "x.rs"] mod a; #[cfg_attr(feature = "f", path = "x.rs")] mod b;"#;
        let texts = [("lib.rs", root), ("x.rs", "fn f() {}")];
        let texts = texts.map(|(path, text)| (path.to_owned(), text.to_owned()));

        let found = functions("lib.rs", &texts.into());

        assert_eq!(Vec::from_iter(found.keys()), ["a::f", "b::f"]);
    }

    #[test]
    fn headers_are_optional_and_are_found_in_modules() {
        let root = "/// R1, R3: every tick\n/// counts.\nfn tick() {}
            #[cfg(windows)] mod inner { mod file; #[path = \"x.rs\"] mod moved; fn plain() {} }";
        let texts = [
            ("tests/a.rs", root),
            (
                "tests/inner/file/mod.rs",
                "\n/// Note: no requirement.\nfn deep() {}",
            ),
            ("tests/inner/x.rs", "/// R2: found.\nfn far() {}"),
        ];
        let texts = texts.map(|(path, text)| (path.to_owned(), text.to_owned()));

        let found = functions("tests/a.rs", &texts.into());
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
