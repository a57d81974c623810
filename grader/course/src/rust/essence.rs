//! The *essence* of a Rust file: the text that is left without its comments and its layout.
//!
//! Two files with the same essence behave alike, unless code [reads its own source](reads_source).

use std::ops::Range;

use proc_macro2::Delimiter;

use super::tokens::{AttributeStyle, Kind, Tokens, with_lexer, words};

/// The attributes that are known not to read the doc comments of their item.
const PLAIN_ATTRIBUTES: [&str; 24] = [
    "allow",
    "async_trait",
    "cfg",
    "default",
    "deny",
    "derive",
    "doc",
    "error",
    "expect",
    "forbid",
    "from",
    "ignore",
    "inline",
    "macro_export",
    "must_use",
    "non_exhaustive",
    "path",
    "repr",
    "serde",
    "should_panic",
    "source",
    "test",
    "tokio",
    "warn",
];

/// The words of a `derive` that is known not to read doc comments. Others may: clap makes its help
/// from them.
const PLAIN_DERIVES: [&str; 15] = [
    "Clone",
    "Copy",
    "Debug",
    "Default",
    "Deserialize",
    "Eq",
    "Error",
    "Hash",
    "Ord",
    "PartialEq",
    "PartialOrd",
    "Serialize",
    "derive",
    "serde",
    "thiserror",
];

/// The words with which the body of a function can affect the code around it.
const GLOBAL_WORDS: [&str; 4] = ["export_name", "impl", "macro_export", "no_mangle"];

/// The essence of a file, with its test functions set apart.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Parts {
    /// The code that every test may depend on.
    pub shared: String,
    /// The name and the code of each test function that affects no other code.
    pub tests: Vec<(String, String)>,
}

/// Returns the essence of `text`. It still shows which items have documentation, since a warning
/// depends on that. A text that cannot be split into tokens is its own essence.
pub fn of(text: &str) -> String {
    split(text, &|_| false).shared
}

/// Like [`of`], but sets apart the test functions with a name that `is_uncalled`.
pub fn split(text: &str, is_uncalled: &(dyn Fn(&str) -> bool + Sync)) -> Parts {
    with_lexer(|| {
        let tokens = Tokens::read(text);
        let mut parts = Parts::default();
        if tokens.is_empty() {
            parts.shared = text.to_owned();
            return parts;
        }

        let keeps_docs = may_read_docs(&tokens);
        let mut start = 0;
        let mut at = 0;
        while at < tokens.len() {
            let attributes = tokens.attributes(at, AttributeStyle::Outer);
            let is_test = attributes
                .list
                .iter()
                .any(|it| is_test_attribute(&tokens, it.name));

            match find_function(&tokens, attributes.end) {
                Some((name, end)) if is_test && is_uncalled(name) => {
                    parts.shared += &write(&tokens, start..at, keeps_docs);
                    let code = write(&tokens, at..end, keeps_docs);
                    parts.tests.push((name.to_owned(), code));
                    (start, at) = (end, end);
                }
                _ => at = attributes.end.max(at + 1),
            }
        }
        parts.shared += &write(&tokens, start..at, keeps_docs);
        parts
    })
}

/// Returns whether the code `text` may notice a comment in any file: it names a source file or the
/// folder of sources, or asks for a line number.
pub fn reads_source(text: &str) -> bool {
    let is_suspect = |word| matches!(word, "rs" | "src" | "line" | "column" | "caller");
    if !words(text).any(is_suspect) {
        return false;
    }

    with_lexer(|| {
        let tokens = Tokens::read(text);
        (0..tokens.len()).any(|at| match tokens.kind(at) {
            Some(Kind::Literal(literal)) => {
                let is_doc = at >= 2 && tokens.word(at - 2) == Some("doc");
                let is_path = literal.ends_with(".rs\"") || words(literal).any(|it| it == "src");
                is_path && !is_doc
            }
            Some(Kind::Word { name, .. }) => match &**name {
                "line" | "column" => tokens.macro_arguments(at).is_some(),
                "Location" => tokens.separator(at + 1) && tokens.word(at + 3) == Some("caller"),
                _ => false,
            },
            _ => false,
        })
    })
}

/// Returns whether the attribute whose name is at `name` is `test` or `tokio::test`.
fn is_test_attribute(tokens: &Tokens, name: usize) -> bool {
    match tokens.word(name) {
        Some("tokio") => tokens.word(name + 3) == Some("test"),
        word => word == Some("test"),
    }
}

/// If a function starts at `start` and has none of the [`GLOBAL_WORDS`], returns its name and the
/// index after its body.
fn find_function(tokens: &Tokens, start: usize) -> Option<(&str, usize)> {
    let keyword = start + usize::from(tokens.keyword(start) == Some("async"));
    if tokens.keyword(keyword) != Some("fn") {
        return None;
    }

    let mut body = keyword;
    while !tokens.is_item_body(body) {
        if tokens.is_end(body) {
            return None;
        }
        body = tokens.after(body);
    }

    let end = tokens.after(body);
    let mut inner_words = (body..end).filter_map(|at| tokens.word(at));
    let is_local = !inner_words.any(|word| GLOBAL_WORDS.contains(&word));
    is_local.then_some((tokens.word(keyword + 1)?, end))
}

/// Returns whether a macro among `tokens` may turn the text of a doc comment into code.
fn may_read_docs(tokens: &Tokens) -> bool {
    (0..tokens.len()).any(|at| {
        let Some((name, end)) = tokens.attribute(at) else {
            return false;
        };
        let mut inner_words = (name..end).filter_map(|at| tokens.word(at));

        match tokens.word(name) {
            Some("derive") => !inner_words.all(|word| PLAIN_DERIVES.contains(&word)),
            // This is the pattern of a macro, `#[doc = $text:literal]`.
            Some("doc") => tokens.kind(name + 2) == Some(&Kind::Var),
            Some(word) => !PLAIN_ATTRIBUTES.contains(&word),
            None => true,
        }
    })
}

/// Returns the tokens `code`, separated by spaces. Unless `keeps_docs` is set, each doc comment
/// becomes one mark, however many lines it has.
fn write(tokens: &Tokens, code: Range<usize>, keeps_docs: bool) -> String {
    let mut text = String::new();
    let mut at = code.start;
    while at < code.end {
        if let Some((name, end)) = tokens.attribute(at)
            && tokens.word(name) == Some("doc")
            && tokens.assigned_literal(name).is_some()
            && !keeps_docs
        {
            let mark = match tokens.attribute_style(at) {
                AttributeStyle::Outer => "/// ",
                AttributeStyle::Inner => "//! ",
            };
            if !text.ends_with(mark) {
                text += mark;
            }
            at = end;
            continue;
        }

        write_token(tokens, at, &mut text);
        at += 1;
    }
    text
}

/// Adds the token at `at` to `text`.
fn write_token(tokens: &Tokens, at: usize, text: &mut String) {
    match tokens.kind(at) {
        // A space would split an operator such as `&&`.
        Some(Kind::Punct(mark, true)) => return text.push(*mark),
        Some(Kind::Punct(mark, false)) => text.push(*mark),
        Some(Kind::Word { name, raw: false } | Kind::Literal(name)) => *text += name,
        Some(Kind::Open(Delimiter::Brace, _)) => text.push('{'),
        Some(Kind::Open(Delimiter::Bracket, _)) => text.push('['),
        Some(Kind::Open(..)) => text.push('('),
        Some(Kind::Close(_)) => text.push(')'),
        // The span of a lifetime or of a macro's parameter lacks its first character.
        kind => *text += &format!("{kind:?} {:?}", tokens.span(at).source_text()),
    }
    text.push(' ');
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn comments_and_layout_are_left_out() {
        let plain = of("/// Adds.\n#[derive(Clone)] struct A; fn f(a: u8) -> u8 { a + 1 }");
        let commented = "// Top.\n/// Sums.\n///\n/// More.\n#[derive(Clone)]\nstruct A;
            fn f(a: u8) -> u8 {\n /* one */ a + 1\n}";
        assert_eq!(of(commented), plain);
    }

    #[test]
    fn differences_that_a_check_can_see_are_kept() {
        for (first, second) in [
            ("/// A.\npub fn f() {}", "pub fn f() {}"),
            ("//! A.\nfn f() {}", "/// A.\nfn f() {}"),
            ("fn f() { a && b }", "fn f() { a & &b }"),
            ("fn f() { (1, 2) }", "fn f() { [1, 2] }"),
            ("fn f() { \"// a\" }", "fn f() { \"// b\" }"),
            ("fn f<'a>(_: &'a u8) {}", "fn f<'a>(_: &'b u8) {}"),
            (
                "macro_rules! m { ($a:tt) => { $a } }",
                "macro_rules! m { ($a:tt) => { a } }",
            ),
            (
                "/// A.\n#[derive(Parser)] struct A;",
                "/// B.\n#[derive(Parser)] struct A;",
            ),
            (
                "/// A.\n#[command] fn f() {}",
                "/// B.\n#[command] fn f() {}",
            ),
            ("#[doc(hidden)] pub fn f() {}", "/// A.\npub fn f() {}"),
            ("fn f() { \"open }", "fn g() { \"open }"),
        ] {
            assert_ne!(of(first), of(second), "{first}");
        }
    }

    #[test]
    fn only_tests_that_affect_nothing_else_are_set_apart() {
        let kept = "fn helper() {} #[test] fn called() {} #[test] fn global() { impl A {} }";
        let text = format!(
            "/// R1.\n#[test] #[should_panic] fn a() {{ 1 }} {kept} #[tokio::test] async fn b() {{}}"
        );
        let parts = split(&text, &|name| name != "called");

        assert_eq!(parts.shared, of(kept));
        let names = Vec::from_iter(parts.tests.iter().map(|(name, _)| name));
        assert_eq!(names, ["a", "b"]);
        assert!(parts.tests[0].1.contains("should_panic"));
    }

    #[test]
    fn code_that_can_see_comments_is_found() {
        for code in [
            "include_str!(\"../lib.rs\")",
            "read_dir(\"src\")",
            "line!()",
            "Location::caller()",
        ] {
            assert!(reads_source(code), "{code}");
        }
        assert!(!reads_source(
            "/// See src/lib.rs\nfn f(line: u8) { line != 0 }"
        ));
    }
}
