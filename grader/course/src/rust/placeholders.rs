//! Finds the functions whose whole body is a placeholder: `todo!()` or `unimplemented!()`.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use moulinette_model::reason::Location;
use moulinette_model::run_results::UnwrittenFunction;
use moulinette_model::text::plain;

use super::cfg::Cfg;
use super::item_path::join;
use super::items::{self, Item};
use super::tokens::{Tokens, has_any_word, with_lexer};

/// The words that may stand before a placeholder, as in `return Ok(std::todo!())`.
const WRAPPERS: [&str; 5] = ["return", "Ok", "Some", "std", "core"];

// These limits keep a hostile crate from inflating its scorecard.
const MAX_LOCATED: usize = 500;
const MAX_NAME_CHARS: usize = 100;

/// One definition of a function, outside test code.
struct Definition {
    /// The name with the type, and then the name with the trait, if there is a trait.
    names: Vec<String>,
    /// The lines of the placeholders in the body.
    placeholders: Vec<Location>,
    /// Whether the body is nothing but a placeholder.
    is_stub: bool,
    /// Whether the function is `pub`, or belongs to a trait.
    is_public: bool,
}

/// Returns the functions of a crate that are placeholders, as `Type::method` or `function`. The
/// method of a trait is also listed as `Trait::method`. `files` has the text of each Rust file.
///
/// A name that is defined several times counts only if every definition is a placeholder, because a
/// crate may still hold an unused file of its starter. A crate with its own macro `todo` or
/// `unimplemented` has no placeholders.
pub fn find(files: &BTreeMap<String, String>) -> BTreeSet<String> {
    let mut unwritten = BTreeSet::new();
    let mut written = BTreeSet::new();
    for definition in list_definitions(files) {
        if definition.is_stub {
            unwritten.extend(definition.names);
        } else {
            written.extend(definition.names);
        }
    }
    &unwritten - &written
}

/// Returns the public functions of `files` whose body is more than a placeholder, as `Type::method`
/// or `function`.
pub fn find_written(files: &BTreeMap<String, String>) -> BTreeSet<String> {
    let definitions = read_definitions(files).into_iter();
    let written = definitions.filter(|it| it.is_public && !it.is_stub);
    written.map(|it| it.names[0].clone()).collect()
}

/// Returns the placeholders in the functions of `files`, in the order of the source.
pub fn locate(files: &BTreeMap<String, String>) -> Vec<UnwrittenFunction> {
    let mut functions = Vec::new();
    for definition in list_definitions(files) {
        for location in definition.placeholders {
            let name = plain(&definition.names[0], MAX_NAME_CHARS);
            functions.push(UnwrittenFunction {
                name,
                location,
                is_partial: !definition.is_stub,
            });
        }
    }
    functions.truncate(MAX_LOCATED);
    functions
}

/// Returns the definitions in `files`, or none if the crate cannot have a placeholder.
fn list_definitions(files: &BTreeMap<String, String>) -> Vec<Definition> {
    let names_macro = |text: &String| has_any_word(text, &["todo", "unimplemented"]);
    if !files.values().any(names_macro) {
        return Vec::new();
    }
    read_definitions(files)
}

/// Returns the definitions in `files`, or none if the crate redefines a placeholder's macro.
fn read_definitions(files: &BTreeMap<String, String>) -> Vec<Definition> {
    with_lexer(|| {
        let mut definitions = Vec::new();
        for (file, text) in files {
            let tokens = Tokens::read(text);
            if redefines_macro(&tokens) {
                return Vec::new();
            }

            let mut calls = BTreeMap::new();
            for at in (0..tokens.len()).filter(|&at| is_macro_call(&tokens, at)) {
                let file = file.clone();
                let (line, _) = tokens.position(at);
                calls.insert(tokens.bytes(at).start, Location { file, line });
            }

            let items = items::of_tokens(&tokens, Cfg::host());
            add_definitions(text, &calls, &items, &[""], &mut definitions);
        }
        definitions
    })
}

/// Adds the functions among `items`. `calls` has the calls of both macros in `text`, by offset.
/// `owners` has the type and the trait that `items` belong to, or an empty name.
fn add_definitions(
    text: &str,
    calls: &BTreeMap<usize, Location>,
    items: &[Item],
    owners: &[&str],
    definitions: &mut Vec<Definition>,
) {
    let has_trait = owners.len() > 1;
    for item in items.iter().filter(|item| !item.is_test) {
        let mut inner_owners = vec![item.owner_name().unwrap_or_default()];
        inner_owners.extend(item.trait_name.as_deref());
        add_definitions(text, calls, &item.children, &inner_owners, definitions);

        if item.keyword == "fn"
            && let Some(bytes) = item.body.clone()
        {
            let body = &text[bytes.clone()];
            let is_stub = is_placeholder(&Tokens::read(body)) || is_placeholder_iterator(body);
            let locations = calls.range(bytes).map(|(_, location)| location.clone());
            definitions.push(Definition {
                names: owners.iter().map(|owner| join(owner, &item.name)).collect(),
                placeholders: locations.collect(),
                is_stub,
                is_public: item.visibility == "pub" || has_trait,
            });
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

fn is_macro_call(tokens: &Tokens, at: usize) -> bool {
    is_macro_name(tokens, at) && tokens.punct(at + 1, '!')
}

/// Returns whether the block `body` does nothing but reach a placeholder. Starters first discard
/// their unused arguments, and may end with unreachable code that gives an `impl Trait` its type.
fn is_placeholder(body: &Tokens) -> bool {
    let mut at = 0;
    while let Some(next) = skip_discard(body, at).or_else(|| skip_wrapper(body, at)) {
        at = next;
    }

    let arguments = at + 2;
    is_macro_call(body, at) && !may_return(body, arguments..body.after(arguments))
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
    fn placeholder_in_a_branch_is_located_as_partial() {
        let code = "impl Store for Disk { fn cut() { if full() { todo!() } } }
            impl Store for Log { fn cut() {
                unimplemented!() } }";
        let found = locate(&[("src/lib.rs".to_owned(), code.to_owned())].into());

        let lines = Vec::from_iter(
            found
                .iter()
                .map(|it| (&*it.name, it.location.line, it.is_partial)),
        );
        assert_eq!(lines, [("Disk::cut", 1, true), ("Log::cut", 3, false)]);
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
