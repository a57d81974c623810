//! Finds the functions of an exercise's API, and replaces their bodies by placeholders.

use std::collections::BTreeSet;
use std::ops::Range;

use moulinette_course::rust::cfg::Cfg;
use moulinette_course::rust::item_path::join;
use moulinette_course::rust::items::{self, Item};
use moulinette_course::rust::tokens::words;
use moulinette_submission::load::Sources;

/// A function with a body.
struct Function {
    /// The function's name, as `Type::method` or `function`.
    name: String,
    /// The name as `Trait::method`, if the function belongs to a trait.
    name_in_trait: Option<String>,
    /// The byte range of the body, braces included.
    body: Range<usize>,
    /// Whether the function is public or belongs to a trait.
    is_api: bool,
    returns_impl_trait: bool,
}

impl Function {
    fn names(&self) -> impl Iterator<Item = &String> {
        std::iter::once(&self.name).chain(&self.name_in_trait)
    }

    /// Returns the source of a body that panics, to replace the function's body. `text` is the
    /// source file that contains the function.
    fn stub(&self, text: &str) -> String {
        let todo = format!("todo!(\"`{}` is unwritten\")", self.name);
        if self.returns_impl_trait {
            // Only the old body gives an `impl Trait` its type.
            let old_body = &text[self.body.clone()];
            format!("{{ {todo}; {old_body} }}")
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
            names.extend(function.names().cloned());
        }
    }
    names
}

/// Returns the names of the API's functions whose bodies in `changed` are not those of `original`.
/// Both crates must have the same files.
pub(super) fn changed_names(original: &Sources, changed: &Sources) -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    for (old_text, new_text) in original.files.values().zip(changed.files.values()) {
        if old_text == new_text {
            continue;
        }

        let old_functions = functions(old_text);
        for new in functions(new_text) {
            let is_same = |old: &Function| {
                old.name == new.name && old_text[old.body.clone()] == new_text[new.body.clone()]
            };
            if !old_functions.iter().any(is_same) {
                names.extend(new.names().cloned());
            }
        }
    }
    names
}

/// Returns the names of the functions that have a `todo!` in `starter`, apart from the functions
/// with a name that `is_listed`.
pub(super) fn left_to_student(
    starter: &Sources,
    is_listed: impl Fn(&String) -> bool,
) -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    for text in starter.files.values() {
        for function in functions(text) {
            let has_todo = text[function.body.clone()].contains("todo!");
            if has_todo && !function.names().any(&is_listed) {
                names.insert(function.name);
            }
        }
    }
    names
}

/// Returns a copy of `sources` in which the functions with the `unwritten` names are placeholders.
pub fn stub(sources: &Sources, unwritten: &BTreeSet<String>) -> Sources {
    let mut stubbed = sources.clone();
    for text in stubbed.files.values_mut() {
        // From the end, so that an edit does not move the bodies that are still to come.
        for function in all_functions(text).into_iter().rev() {
            if function.names().any(|name| unwritten.contains(name)) {
                let stub = function.stub(text);
                text.replace_range(function.body, &stub);
            }
        }
    }
    stubbed
}

/// Returns the functions of the API in one file, in order.
fn functions(text: &str) -> Vec<Function> {
    let mut functions = all_functions(text);
    functions.retain(|function| function.is_api);
    functions
}

/// Like [`functions`], with the private functions too.
fn all_functions(text: &str) -> Vec<Function> {
    let mut functions = Vec::new();
    for (item, parent) in items::walk(&items::read(text, Cfg::host())) {
        let of_trait = parent.and_then(|block| block.trait_name.clone());
        let is_api = item.visibility == "pub" || of_trait.is_some();
        let Some(body) = item.body.clone().filter(|_| item.keyword == "fn") else {
            continue;
        };

        let name = join(
            parent.and_then(Item::owner_name).unwrap_or_default(),
            &item.name,
        );
        let signature = &text[item.keyword_start..body.start];
        let (_, output) = signature.split_once("->").unwrap_or_default();
        functions.push(Function {
            name,
            name_in_trait: of_trait.map(|owner| join(&owner, &item.name)),
            body,
            is_api,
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
            impl Display for Id { fn fmt(&self) { 7; } }";

        let unwritten = left_to_student(&sources(&starter), |name| name == "Log::push");
        let stubbed = stub(&sources(solution), &unwritten);

        let stub = |name: &str| format!("{{ todo!(\"`{name}` is unwritten\") }}");
        let expected = solution
            .replace("{ 3 }", &stub("Log::len"))
            .replace(
                "{ 4..5 }",
                "{ todo!(\"`Log::iter` is unwritten\"); { 4..5 } }",
            )
            .replace("{ 7; }", &stub("Id::fmt"));
        assert_eq!(stubbed.files["src/lib.rs"], expected);
        assert!(names(&sources(&starter)).contains("given"));
    }
}
