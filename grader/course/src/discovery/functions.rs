//! Reads the doc comments of test functions. The compiler decides which functions are tests.

use std::collections::BTreeMap;

use syn::{Attribute, Item, ItemFn, ItemMod};

use super::{Header, line_of, parse};

/// A function and the start of its doc comment.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Documented {
    /// The 1-based line of its name.
    pub line: u32,
    /// Its requirements and summary. Either may be empty.
    pub header: Header,
    /// Whether it has an attribute such as `#[test]`, `#[tokio::test]` or `#[rstest]`.
    pub looks_like_test: bool,
}

/// A function that returns the text of a file by its path in the crate.
type ReadFile<'a> = &'a dyn Fn(&str) -> Option<String>;

/// A module whose items are not visited yet.
struct Module {
    /// The start of the paths of its items, such as `list::iter::`. Empty for the root.
    prefix: String,
    /// The folder of its submodules' files.
    folder: String,
    items: Vec<Item>,
}

/// Returns the functions of the crate whose root file is `root`, by path.
///
/// Functions that macros generate, and modules with a `path` attribute, are left out.
pub fn functions(root: &str, read_file: ReadFile<'_>) -> BTreeMap<String, Documented> {
    let root_folder = root.rsplit_once('/').map_or(".", |(folder, _)| folder);
    let mut pending = vec![Module {
        prefix: String::new(),
        folder: root_folder.to_owned(),
        items: read_items(root, read_file).unwrap_or_default(),
    }];

    let mut functions = BTreeMap::new();
    while let Some(Module {
        prefix,
        folder,
        items,
    }) = pending.pop()
    {
        for item in items {
            match item {
                Item::Fn(function) => {
                    let path = format!("{prefix}{}", function.sig.ident);
                    functions.insert(path, describe(&function));
                }
                Item::Mod(declaration) => {
                    pending.push(open_submodule(declaration, &prefix, &folder, read_file));
                }
                _ => {}
            }
        }
    }
    functions
}

/// Returns the items of a file, unless it is missing or invalid.
fn read_items(file: &str, read_file: ReadFile<'_>) -> Option<Vec<Item>> {
    let text = read_file(file)?;
    Some(parse(file, &text).ok()?.items)
}

/// Returns the module that a `mod` item declares. It is empty if its file is missing or invalid.
fn open_submodule(
    declaration: ItemMod,
    parent_prefix: &str,
    parent_folder: &str,
    read_file: ReadFile<'_>,
) -> Module {
    let name = declaration.ident;
    let folder = format!("{parent_folder}/{name}");
    let items = match declaration.content {
        Some((_, inline)) => inline,
        None => read_items(&format!("{folder}.rs"), read_file)
            .or_else(|| read_items(&format!("{folder}/mod.rs"), read_file))
            .unwrap_or_default(),
    };

    Module {
        prefix: format!("{parent_prefix}{name}::"),
        folder,
        items,
    }
}

fn describe(function: &ItemFn) -> Documented {
    Documented {
        line: line_of(function.sig.ident.span()),
        header: Header::optional(&function.attrs),
        looks_like_test: function.attrs.iter().any(is_named_like_test),
    }
}

fn is_named_like_test(attribute: &Attribute) -> bool {
    let name = attribute.path().segments.last();
    name.is_some_and(|name| name.ident.to_string().ends_with("test"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn headers_are_optional_and_are_found_in_modules() {
        let text = |path: &str| {
            Some(String::from(match path {
                "tests/a.rs" => {
                    "/// R1, R3: every tick\n/// counts.\nfn tick() {}\nmod inner { mod file; fn plain() {} }"
                }
                "tests/inner/file/mod.rs" => "\n/// Note: no requirement.\nfn deep() {}",
                _ => return None,
            }))
        };
        let found = functions("tests/a.rs", &text);
        let shown = found.iter().map(|(path, Documented { line, header, .. })| {
            format!("{path}:{line} {:?} {}", header.requirements, header.summary)
        });
        let expected = [
            "inner::file::deep:3 [] Note: no requirement.",
            "inner::plain:4 [] ",
            "tick:3 [\"R1\", \"R3\"] every tick counts.",
        ];

        assert_eq!(shown.collect::<Vec<_>>(), expected);
    }
}
