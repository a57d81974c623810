//! Finds the functions whose whole body is a placeholder: `todo!()` or `unimplemented!()`.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use moulinette_model::reason::Location;

use super::cfg::Cfg;
use super::item_path::join;
use super::items::{self, Item};
use super::tokens::{Tokens, has_any_word, with_lexer};

/// The words that may stand before a placeholder, as in `return Ok(std::todo!())`.
const WRAPPERS: [&str; 5] = ["return", "Ok", "Some", "std", "core"];

/// Returns the functions of a crate that are placeholders, as `Type::method` or `function`. The
/// method of a trait is also listed as `Trait::method`. `files` has the text of each Rust file.
///
/// A name that is defined several times counts only if every definition is a placeholder, because a
/// crate may still hold an unused file of its starter. A crate with its own macro `todo` or
/// `unimplemented` has no placeholders.
pub fn find(files: &BTreeMap<String, String>) -> BTreeSet<String> {
    with_lexer(|| {
        let mut definitions = BTreeMap::new();
        for text in files.values() {
            let tokens = Tokens::read(text);
            if redefines_macro(&tokens) {
                return BTreeSet::new();
            }

            let items = items::of_tokens(&tokens, Cfg::host());
            add_definitions(text, &items, &[""], &mut definitions);
        }

        definitions.retain(|_, is_placeholder| *is_placeholder);
        definitions.into_keys().collect()
    })
}

/// A call of `todo!` or `unimplemented!`, anywhere in a function.
#[derive(Debug)]
pub struct Todo {
    /// The names of the function, as [`find`] gives them. The name with the type comes first.
    pub names: Vec<String>,
    /// The line of the call.
    pub location: Location,
}

/// Returns each [`Todo`] in `files`, which has the text of each Rust file by its path.
pub fn locate(files: &BTreeMap<String, String>) -> Vec<Todo> {
    with_lexer(|| {
        let mut todos = Vec::new();
        for (file, text) in files {
            if !has_any_word(text, &["todo", "unimplemented"]) {
                continue;
            }

            let tokens = Tokens::read(text);
            let items = items::of_tokens(&tokens, Cfg::host());
            for at in 0..tokens.len() {
                let is_call = is_macro_name(&tokens, at) && tokens.punct(at + 1, '!');
                if is_call
                    && let Some(names) = name_function_at(tokens.bytes(at).start, &items, &[""])
                {
                    let (line, _) = tokens.position(at);
                    let location = Location {
                        file: file.clone(),
                        line,
                    };
                    todos.push(Todo { names, location });
                }
            }
        }
        todos
    })
}

/// Returns the names of the function among `items` that contains the byte `offset`.
fn name_function_at(offset: usize, items: &[Item], owners: &[&str]) -> Option<Vec<String>> {
    let index = items.partition_point(|item| item.bytes.end <= offset);
    let item = items
        .get(index)
        .filter(|item| item.bytes.contains(&offset))?;
    if item.keyword == "fn" {
        return Some(owners.iter().map(|owner| join(owner, &item.name)).collect());
    }
    name_function_at(offset, &item.children, &owners_within(item))
}

/// Returns the type and the trait that the children of `item` belong to, or an empty name.
fn owners_within(item: &Item) -> Vec<&str> {
    let mut owners = vec![item.owner_name().unwrap_or_default()];
    owners.extend(item.trait_name.as_deref());
    owners
}

/// Records for each function among `items` whether all definitions of its name are placeholders.
/// `owners` has the type and the trait that `items` belong to, or an empty name.
fn add_definitions(
    text: &str,
    items: &[Item],
    owners: &[&str],
    definitions: &mut BTreeMap<String, bool>,
) {
    for item in items.iter().filter(|item| !item.is_test) {
        add_definitions(text, &item.children, &owners_within(item), definitions);

        if item.keyword == "fn"
            && let Some(body) = item.body.clone()
        {
            let body = &text[body];
            let is_stub = is_placeholder(&Tokens::read(body)) || is_placeholder_iterator(body);
            for owner in owners {
                let are_all_placeholders =
                    definitions.entry(join(owner, &item.name)).or_insert(true);
                *are_all_placeholders &= is_stub;
            }
        }
    }
}

/// Returns whether a file has `macro_rules! todo` or `as todo`, or the same with `unimplemented`.
fn redefines_macro(file: &Tokens) -> bool {
    (0..file.len()).any(|at| match file.word(at) {
        Some("macro_rules") => is_macro_name(file, at + 2),
        Some("as") => is_macro_name(file, at + 1),
        _ => false,
    })
}

fn is_macro_name(tokens: &Tokens, at: usize) -> bool {
    matches!(tokens.word(at), Some("todo" | "unimplemented"))
}

/// Returns whether the block `body` does nothing but reach a placeholder. Starters first discard
/// their unused arguments, and may end with unreachable code that gives an `impl Trait` its type.
fn is_placeholder(body: &Tokens) -> bool {
    let mut at = 0;
    while let Some(next) = skip_discard(body, at).or_else(|| skip_wrapper(body, at)) {
        at = next;
    }

    let is_macro_call = is_macro_name(body, at) && body.punct(at + 1, '!');
    let arguments = at + 2;
    is_macro_call && !may_return(body, arguments..body.after(arguments))
}

/// Returns whether `body` is the usual placeholder of a function that returns `impl Iterator`.
fn is_placeholder_iterator(body: &str) -> bool {
    let code: String = body.split_whitespace().collect();
    code.replace("std::", "") == "{iter::from_fn(||todo!())}"
}

/// Returns the next token, if the token `at` is an opening bracket, a part of `::` or a wrapper.
fn skip_wrapper(body: &Tokens, at: usize) -> Option<usize> {
    let is_wrapper = body.word(at).is_some_and(|word| WRAPPERS.contains(&word));
    let is_skipped = is_wrapper || body.group(at).is_some() || body.punct(at, ':');
    is_skipped.then_some(at + 1)
}

/// Returns the token after the statement at `start`, if the statement discards a value, like
/// `let _ = ..;` or `drop(..);`, and cannot return.
fn skip_discard(body: &Tokens, start: usize) -> Option<usize> {
    let is_discard = match body.word(start)? {
        "let" => body.word(start + 1)?.starts_with('_'),
        word => word == "_" || word == "drop",
    };
    if !is_discard {
        return None;
    }

    let end = body.siblings(start).find(|&at| body.punct(at, ';'))?;
    if may_return(body, start..end) {
        return None;
    }
    Some(end + 1)
}

/// Returns whether the tokens `code` have a `return`, a `?`, or a macro call, which can hide either.
fn may_return(body: &Tokens, mut code: Range<usize>) -> bool {
    code.any(|at| body.word(at) == Some("return") || body.punct(at, '?') || body.punct(at, '!'))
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
            ("_ = a; let _b = b; return Ok(::core::todo!());", true),
            ("iter::from_fn(|| todo!())", true),
            ("", false),
            ("return; todo!()", false),
            ("todo!(\"{}\", self.get(n)?)", false),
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
    fn method_is_also_named_by_its_trait() {
        let found = names("impl Store for Log { fn cut() { todo!() } }");

        assert_eq!(found, ["Log::cut", "Store::cut"]);
    }

    #[test]
    fn own_macro_is_no_placeholder() {
        assert!(names("macro_rules! todo { () => {} } fn f() { todo!() }").is_empty());
        assert!(names("use std::println as todo; fn f() { todo!() }").is_empty());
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
