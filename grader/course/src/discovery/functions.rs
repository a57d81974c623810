//! Reads the doc comments of test functions. The compiler decides which functions are tests.

use std::collections::BTreeMap;

use syn::Item;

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

/// Returns the functions of the crate whose root file is `root`, by path. `text` reads a file.
///
/// Functions that macros generate, and modules with a `path` attribute, are left out.
pub fn functions(
    root: &str,
    text: &dyn Fn(&str) -> Option<String>,
) -> BTreeMap<String, Documented> {
    let items = |file: &str| Some(parse(file, &text(file)?).ok()?.items);
    let folder = root.rsplit_once('/').map_or(".", |(folder, _)| folder);
    let mut pending = vec![(
        String::new(),
        folder.to_owned(),
        items(root).unwrap_or_default(),
    )];
    let mut found = BTreeMap::new();
    while let Some((prefix, folder, module)) = pending.pop() {
        for item in module {
            match item {
                Item::Fn(function) => {
                    let (name, header) = (&function.sig.ident, Header::optional(&function.attrs));
                    let line = line_of(name.span());
                    let mut attributes = function
                        .attrs
                        .iter()
                        .filter_map(|it| it.path().segments.last());
                    let looks_like_test =
                        attributes.any(|last| last.ident.to_string().ends_with("test"));
                    found.insert(
                        format!("{prefix}{name}"),
                        Documented {
                            line,
                            header,
                            looks_like_test,
                        },
                    );
                }
                Item::Mod(module) => {
                    let folder = format!("{folder}/{}", module.ident);
                    let in_file = || {
                        items(&format!("{folder}.rs"))
                            .or_else(|| items(&format!("{folder}/mod.rs")))
                    };
                    let content = module.content.map(|(_, items)| items).or_else(in_file);
                    pending.push((
                        format!("{prefix}{}::", module.ident),
                        folder,
                        content.unwrap_or_default(),
                    ));
                }
                _ => {}
            }
        }
    }
    found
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
