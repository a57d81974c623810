//! Finds the functions of an exercise's API, and stubs those that are not core operations.

use std::collections::BTreeSet;
use std::ops::Range;

use moulinette_course::rust::cfg::Cfg;
use moulinette_course::rust::item_path::join;
use moulinette_course::rust::items::{self, Item};
use moulinette_course::rust::tokens::words;
use moulinette_submission::load::Sources;

/// Identifies the same function in the starter and in another implementation of the crate.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct FunctionId {
    /// The function's name, as `Type::method` or `function`.
    name: String,
    /// The implemented trait, which tells `Display::fmt` from `Debug::fmt`.
    of_trait: Option<String>,
}

/// A public function, a method of a trait implementation or a provided method of a trait.
struct Function {
    id: FunctionId,
    /// The byte range of the body, braces included.
    body: Range<usize>,
    returns_impl_trait: bool,
}

impl Function {
    /// Returns the source of a body that panics, to replace the function's body. `text` is the
    /// source file that contains the function.
    fn stub(&self, text: &str) -> String {
        let todo = format!("todo!(\"`{}` is not a core operation\")", self.id.name);
        if self.returns_impl_trait {
            // Only the old body gives an `impl Trait` its type.
            let old_body = &text[self.body.clone()];
            format!("{{ if true {{ {todo} }} {old_body} }}")
        } else {
            format!("{{ {todo} }}")
        }
    }
}

/// Returns the names of the API's functions, as `Type::method` or `function`.
pub(super) fn names(sources: &Sources) -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    for text in sources.files.values() {
        for function in functions(text) {
            names.insert(function.id.name);
        }
    }
    names
}

/// Returns a copy of `sources` in which only the core operations are solved. `core` has their
/// names. Every other function that has a `todo!` in `starter` gets a body that panics.
pub(super) fn stub_outside_core(sources: &Sources, starter: &Sources, core: &[String]) -> Sources {
    let mut to_stub = BTreeSet::new();
    for text in starter.files.values() {
        for function in functions(text) {
            let is_left_to_student = text[function.body].contains("todo!");
            if is_left_to_student && !core.contains(&function.id.name) {
                to_stub.insert(function.id);
            }
        }
    }

    let mut stubbed = sources.clone();
    for text in stubbed.files.values_mut() {
        // From the end, so that an edit does not move the bodies that are still to come.
        for function in functions(text).into_iter().rev() {
            if to_stub.contains(&function.id) {
                let stub = function.stub(text);
                text.replace_range(function.body, &stub);
            }
        }
    }
    stubbed
}

/// Returns the functions of the API in one file, in order.
fn functions(text: &str) -> Vec<Function> {
    let mut functions = Vec::new();
    for (item, parent) in items::walk(&items::read(text, Cfg::host())) {
        let of_trait = parent.and_then(|block| block.trait_name.clone());
        let is_api = item.keyword == "fn" && (item.visibility == "pub" || of_trait.is_some());
        let Some(body) = item.body.clone().filter(|_| is_api) else {
            continue;
        };

        let name = join(
            parent.and_then(Item::owner_name).unwrap_or_default(),
            &item.name,
        );
        let signature = &text[item.keyword_start..body.start];
        let (_, output) = signature.split_once("->").unwrap_or_default();
        functions.push(Function {
            id: FunctionId { name, of_trait },
            body,
            returns_impl_trait: words(output).any(|word| word == "impl"),
        });
    }
    functions
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sources(text: &str) -> Sources {
        Sources {
            files: [("src/lib.rs".to_owned(), text.to_owned())].into(),
            ..Sources::default()
        }
    }

    #[test]
    fn only_the_students_functions_outside_the_core_are_stubbed() {
        let starter = "pub fn given() -> u8 { 1 }
            impl<T> Log<T> { pub fn push(&self) { TODO } pub fn len(&self) -> u8 { TODO }
                pub fn iter(&self) -> impl Iterator { TODO } }
            impl Display for Id { fn fmt(&self) { TODO } }"
            .replace("TODO", "todo!()");
        let solution = "pub fn given() -> u8 { 1 }
            mod log { impl<T> Log<T> { pub fn push(&self) { 2; } pub fn len(&self) -> u8 { 3 }
                pub fn iter(&self) -> impl Iterator { 4..5 } } }
            impl Debug for Id { fn fmt(&self) { 6; } } impl Display for Id { fn fmt(&self) { 7; } }";

        let stubbed = stub_outside_core(
            &sources(solution),
            &sources(&starter),
            &["Log::push".to_owned()],
        );

        let stub = |name: &str| format!("{{ todo!(\"`{name}` is not a core operation\") }}");
        let expected = solution
            .replace("{ 3 }", &stub("Log::len"))
            .replace(
                "{ 4..5 }",
                &format!("{{ if true {} {{ 4..5 }} }}", stub("Log::iter")),
            )
            .replace("{ 7; }", &stub("Id::fmt"));
        assert_eq!(stubbed.files["src/lib.rs"], expected);
        assert!(names(&sources(&starter)).contains("given"));
    }
}
