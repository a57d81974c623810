//! Finds the functions of an exercise's API, and stubs those that are not core operations.

use std::collections::BTreeSet;
use std::ops::Range;

use syn::{Block, ImplItem, Item, ItemImpl, ItemTrait, Signature, TraitItem, Type};

use super::api::is_public;
use super::outline;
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
    /// Describes the function with this `signature` and `body`. For a method, `owner` is the name
    /// of the type or trait that has the method, and `of_trait` is the trait that the `impl` block
    /// implements, if any.
    fn new(
        owner: Option<&str>,
        of_trait: Option<&str>,
        signature: &Signature,
        body: &Block,
    ) -> Self {
        let name = match owner {
            Some(owner) => format!("{owner}::{}", signature.ident),
            None => signature.ident.to_string(),
        };
        Self {
            id: FunctionId {
                name,
                of_trait: of_trait.map(str::to_owned),
            },
            body: outline::byte_range(body),
            returns_impl_trait: outline::returns_impl_trait(signature),
        }
    }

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
pub(super) fn stub_others(sources: &Sources, starter: &Sources, core: &[String]) -> Sources {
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

/// Returns the functions of the API in one file, in order. A file with a syntax error has none, and
/// the compiler reports that error.
fn functions(text: &str) -> Vec<Function> {
    match syn::parse_file(text) {
        Ok(file) => functions_of_items(&file.items),
        Err(_) => Vec::new(),
    }
}

fn functions_of_items(items: &[Item]) -> Vec<Function> {
    let mut functions = Vec::new();
    for item in items {
        match item {
            Item::Fn(function) if is_public(&function.vis) => {
                functions.push(Function::new(None, None, &function.sig, &function.block));
            }
            Item::Mod(module) => {
                if let Some((_, inner_items)) = &module.content {
                    functions.extend(functions_of_items(inner_items));
                }
            }
            Item::Impl(block) => functions.extend(methods_of_impl(block)),
            Item::Trait(definition) => functions.extend(provided_methods(definition)),
            _ => {}
        }
    }
    functions
}

/// Returns the public methods of an `impl` block, or all its methods if the block implements a
/// trait.
fn methods_of_impl(block: &ItemImpl) -> Vec<Function> {
    let Type::Path(self_type) = &*block.self_ty else {
        return Vec::new();
    };
    let type_name = last_segment(&self_type.path);
    let trait_name = block
        .trait_
        .as_ref()
        .and_then(|(path, _)| last_segment(path));

    let mut methods = Vec::new();
    for item in &block.items {
        if let ImplItem::Fn(method) = item
            && (trait_name.is_some() || is_public(&method.vis))
        {
            methods.push(Function::new(
                type_name.as_deref(),
                trait_name.as_deref(),
                &method.sig,
                &method.block,
            ));
        }
    }
    methods
}

/// Returns the methods of a trait that have a body.
fn provided_methods(definition: &ItemTrait) -> Vec<Function> {
    let owner = definition.ident.to_string();
    let mut methods = Vec::new();
    for item in &definition.items {
        if let TraitItem::Fn(method) = item
            && let Some(body) = &method.default
        {
            methods.push(Function::new(Some(&owner), None, &method.sig, body));
        }
    }
    methods
}

/// Returns the last name in `path`: `Display` for `fmt::Display`, and `Log` for `Log<T>`.
fn last_segment(path: &syn::Path) -> Option<String> {
    Some(path.segments.last()?.ident.to_string())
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

        let stubbed = stub_others(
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
