//! Gives the solution's code the doctests of the file that `init` wrote, in place of its own.

use std::ops::Range;

use moulinette_course::rust::source_edit::patch;
use moulinette_submission::tokens::{Tokens, with_lexer};

/// A comment with one of these texts may hold an example. The last one starts an indented block.
const SIGNS_OF_EXAMPLES: [&str; 4] = ["```", "~~~", "include_str!", "     "];

/// The keywords before the name of a documented item.
const KEYWORDS: [&str; 6] = ["enum", "fn", "mod", "struct", "trait", "type"];

/// The doc comments or `#[doc = ..]` attributes of one item.
struct Documentation {
    /// The byte ranges of the comments and attributes.
    pieces: Vec<Range<usize>>,
    /// The pieces in their outer form, one on each line.
    text: String,
    is_inner: bool,
    /// The name of the next item in the file.
    subject: String,
}

/// Returns `code` without the examples that `given` lacks, and with the examples that only `given`
/// has. A doctest does not depend on its place, so each added one documents an empty module.
pub(super) fn with_examples_of(code: &str, given: &str) -> String {
    let of_code = find_examples(code);
    let of_given = find_examples(given);
    let is_among =
        |all: &[Documentation], one: &Documentation| all.iter().any(|other| other.text == one.text);

    // Some documentation stays, in case the crate denies `missing_docs`.
    let mut patches = Vec::new();
    for removed in of_code.iter().filter(|it| !is_among(&of_given, it)) {
        let start = if removed.is_inner { "#!" } else { "#" };
        for piece in &removed.pieces {
            patches.push((piece.clone(), format!("{start}[doc = \"Work.\"]")));
        }
    }
    let mut edited = patch(code, patches);

    let added = of_given.iter().filter(|it| !is_among(&of_code, it));
    for (index, Documentation { text, subject, .. }) in added.enumerate() {
        edited += &format!("\n#[cfg(doctest)]\n{text}mod {subject}_of_starter_{index} {{}}\n");
    }
    edited
}

/// Returns the documentation in `code` that may have examples.
fn find_examples(code: &str) -> Vec<Documentation> {
    let mut found = with_lexer(|| {
        let tokens = Tokens::read(code);
        let mut found = Vec::new();
        let mut at = 0;
        while at < tokens.len() {
            found.extend(read_documentation(code, &tokens, &mut at));
        }
        found
    });

    found.retain(|it| SIGNS_OF_EXAMPLES.iter().any(|sign| it.text.contains(sign)));
    found
}

/// Reads the documentation that starts at the token `at`, if any. Advances `at` in either case.
fn read_documentation(code: &str, tokens: &Tokens, at: &mut usize) -> Option<Documentation> {
    let is_inner = tokens.punct(*at + 1, '!');

    // The lexer turns a doc comment into an attribute.
    let mut pieces = Vec::new();
    let mut text = String::new();
    while let Some((name, end)) = tokens.attribute(*at)
        && tokens.word(name) == Some("doc")
        && tokens.punct(name + 1, '=')
        && tokens.punct(*at + 1, '!') == is_inner
    {
        let bytes = tokens.span(*at).byte_range().start..tokens.span(end - 1).byte_range().end;
        text += &to_outer(code[bytes.clone()].trim_end());
        text += "\n";
        pieces.push(bytes);
        *at = end;
    }
    if pieces.is_empty() {
        *at += 1;
        return None;
    }

    let is_keyword = |at: &usize| KEYWORDS.contains(&tokens.keyword(*at).unwrap_or_default());
    let keyword = (*at..tokens.len()).find(is_keyword).filter(|_| !is_inner);
    let subject = keyword.and_then(|keyword| tokens.word(keyword + 1));
    Some(Documentation {
        pieces,
        text,
        is_inner,
        subject: subject.unwrap_or("crate").to_owned(),
    })
}

fn to_outer(piece: &str) -> String {
    for (inner, outer) in [("//!", "///"), ("/*!", "/**"), ("#!", "#")] {
        if let Some(rest) = piece.strip_prefix(inner) {
            return format!("{outer}{rest}");
        }
    }
    piece.to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_examples_of_the_given_file_remain() {
        let shared = "/// ```\n/// both()\n/// ```\nfn a() {}\n";
        let code = format!("//! ```\n//! own()\n//! ```\n{shared}/// Help.\nfn b() {{}}");
        let given = format!("{shared}/// ```\n/// given()\n/// ```\npub fn b() {{}}");

        let edited = with_examples_of(&code, &given);

        assert!(syn::parse_file(&edited).is_ok(), "{edited}");
        assert!(edited.contains(shared) && edited.contains("/// Help."));
        assert!(edited.contains("/// given()\n/// ```\nmod b_of_starter_0"));
        assert!(!edited.contains("own()"), "{edited}");
    }
}
