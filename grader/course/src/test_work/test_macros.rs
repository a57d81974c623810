//! Decides whether a macro generates tests, without expanding it.
//!
//! A call of such a macro is published with its arguments. So a call that the solution adds or
//! changes needs evidence of a test, and is the student's work otherwise.

use std::collections::BTreeMap;

use proc_macro2::{TokenStream, TokenTree};
use syn::ItemMacro;

use super::CrateFiles;
use super::tokens::{has_test_attribute, to_text, words_and_strings};

/// The words that mark a macro of a testing library, as in `parameterized_test::create!`.
const LIBRARY_WORDS: [&str; 7] = [
    "datatest",
    "proptest",
    "quickcheck",
    "rstest",
    "speculate",
    "test",
    "tests",
];

/// Further parts of a macro's name that suggest tests. They count only for a call that the starter
/// has too, since publishing that call reveals nothing.
const LIKELY_WORDS: [&str; 4] = ["case", "check", "spec", "test"];

/// The `macro_rules!` definitions in all Rust files of a reference.
pub(super) struct TestMacros {
    /// For the name of each defined macro, whether the macro generates tests.
    defined: BTreeMap<String, bool>,
}

impl TestMacros {
    pub(super) fn read(reference: &CrateFiles<'_>) -> Self {
        let mut definitions = Vec::new();
        for (_, bytes) in reference.iter().filter(|(path, _)| path.ends_with(".rs")) {
            let code = to_text(bytes).parse().unwrap_or_default();
            collect_definitions(code, &mut definitions);
        }

        let names = definitions.iter().map(|(name, _)| (name.clone(), false));
        let mut macros = Self {
            defined: names.collect(),
        };

        // A macro also generates tests if it calls such a macro.
        while let Some(index) = definitions.iter().position(|it| macros.has_tests(&it.1)) {
            let (name, _) = definitions.swap_remove(index);
            macros.defined.insert(name, true);
        }
        macros
    }

    /// Returns whether `item` defines or calls a macro that generates tests. `is_unchanged` says
    /// whether the starter has the same item.
    pub(super) fn generates_tests(&self, item: &ItemMacro, is_unchanged: bool) -> bool {
        if self.has_tests(&item.mac.tokens) {
            return true;
        }

        let segments = item.mac.path.segments.iter();
        let path: Vec<String> = segments.map(|it| it.ident.to_string()).collect();
        let name = path.last().map_or("", String::as_str);
        if let Some(generates_tests) = self.defined.get(name) {
            return *generates_tests;
        }

        let mut words = path.iter().flat_map(|segment| segment.split('_'));
        let is_of_library = words.any(|word| LIBRARY_WORDS.contains(&word));
        let is_likely = LIKELY_WORDS.iter().any(|word| name.contains(word));
        is_of_library || (is_unchanged && is_likely)
    }

    /// Returns whether `code` has a test attribute, or calls a macro that is known to generate
    /// tests.
    fn has_tests(&self, code: &TokenStream) -> bool {
        let (words, _) = words_and_strings(code.clone());
        let text = code.to_string().replace(' ', "");
        let calls_test_macro = words.iter().any(|word| {
            self.defined.get(word) == Some(&true) && text.contains(&format!("{word}!"))
        });
        calls_test_macro || has_test_attribute(code.clone())
    }
}

/// Adds the name and the body of each `macro_rules!` in `code` to `definitions`.
fn collect_definitions(code: TokenStream, definitions: &mut Vec<(String, TokenStream)>) {
    let tokens = Vec::from_iter(code);
    for (index, token) in tokens.iter().enumerate() {
        let TokenTree::Group(body) = token else {
            continue;
        };

        if let [.., TokenTree::Ident(keyword), _, TokenTree::Ident(name)] = &tokens[..index]
            && keyword == "macro_rules"
        {
            definitions.push((name.to_string(), body.stream()));
        } else {
            collect_definitions(body.stream(), definitions);
        }
    }
}
