//! Finds the functions whose whole body is a placeholder: `todo!()` or `unimplemented!()`.

use std::collections::{BTreeMap, BTreeSet};

use super::cfg::Cfg;
use super::item_path::join;
use super::items::{self, Item};
use super::tokens::{Tokens, with_lexer};

/// Returns the functions of a crate that are placeholders, as `Type::method` or `function`. `files`
/// has the text of each Rust file by its path.
///
/// A name that is defined several times counts only if every definition is a placeholder, because a
/// crate may still hold an unused file of its starter.
pub fn find(files: &BTreeMap<String, String>) -> BTreeSet<String> {
    with_lexer(|| {
        let mut definitions = BTreeMap::new();
        for text in files.values() {
            let items = items::of_tokens(&Tokens::read(text), Cfg::host());
            add_definitions(text, &items, "", &mut definitions);
        }

        definitions.retain(|_, is_placeholder| *is_placeholder);
        definitions.into_keys().collect()
    })
}

/// Records for each function among `items` whether all definitions of its name are placeholders.
/// `owner` is the type that `items` belong to, or is empty.
fn add_definitions(
    text: &str,
    items: &[Item],
    owner: &str,
    definitions: &mut BTreeMap<String, bool>,
) {
    for item in items.iter().filter(|item| !item.is_test) {
        let inner_owner = item.owner_name().unwrap_or_default();
        add_definitions(text, &item.children, inner_owner, definitions);

        if item.keyword == "fn"
            && let Some(body) = item.body.clone()
        {
            let name = join(owner, &item.name);
            *definitions.entry(name).or_insert(true) &= is_placeholder(&Tokens::read(&text[body]));
        }
    }
}

/// Returns whether the block `body` does nothing but reach a placeholder. Starters first discard
/// their unused arguments, and may end with unreachable code that gives an `impl Trait` its type.
fn is_placeholder(body: &Tokens) -> bool {
    let mut at = 1;
    while let Some(next) = skip_discard(body, at) {
        at = next;
    }

    if matches!(body.word(at), Some("std" | "core")) && body.separator(at + 1) {
        at += 3;
    }
    matches!(body.word(at), Some("todo" | "unimplemented")) && body.punct(at + 1, '!')
}

/// Returns the token after the statement at `start`, if the statement is `let _ = ..;` or `drop(..);`
/// and cannot return.
fn skip_discard(body: &Tokens, start: usize) -> Option<usize> {
    let is_discard = matches!(
        (body.word(start), body.word(start + 1)),
        (Some("let"), Some("_")) | (Some("drop"), _)
    );
    if !is_discard {
        return None;
    }

    let end = body.siblings(start).find(|&at| body.punct(at, ';'))?;
    let may_return =
        |at| body.word(at) == Some("return") || body.punct(at, '?') || body.punct(at, '!');
    (!(start..end).any(may_return)).then_some(end + 1)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn names(text: &str) -> Vec<String> {
        Vec::from_iter(find(&[("src/lib.rs".to_owned(), text.to_owned())].into()))
    }

    #[test]
    fn only_a_whole_body_is_a_placeholder() {
        for (body, expected) in [
            ("todo!()", true),
            ("/* later */ std::unimplemented!(\"{n}\");", true),
            ("let _: u8 = n.into(); drop((a, b)); todo!()", true),
            ("todo!(); std::iter::empty()", true),
            ("", false),
            ("if n == 0 { todo!() }", false),
            ("self.clear(); todo!()", false),
            ("let _ = self.get(n)?; todo!()", false),
            ("panic!(\"not yet implemented\")", false),
        ] {
            let found = names(&format!("impl<T> Log<T> {{ fn cut() {{ {body} }} }}"));
            assert_eq!(found == ["Log::cut"], expected, "{body}");
        }
    }

    #[test]
    fn written_definition_outweighs_a_placeholder_unless_it_is_test_code() {
        assert!(names("fn f() { todo!() } mod new { fn f() {} }").is_empty());
        assert_eq!(
            names("fn f() { todo!() } #[cfg(test)] mod own { fn f() {} }"),
            ["f"]
        );
    }
}
