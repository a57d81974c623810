//! Finds the functions of an exercise's API, and stubs those that are not core operations.

use std::collections::BTreeSet;
use std::ops::Range;

use syn::{Block, ImplItem, Item, Signature, TraitItem, Type, Visibility};

use super::outline;
use moulinette_submission::load::Sources;

/// A public function, a method of a trait implementation or a provided method of a trait.
struct Function {
    /// `Type::method` or `function`.
    name: String,
    /// The implemented trait, which tells `Display::fmt` from `Debug::fmt`.
    of_trait: Option<String>,
    /// The byte range of the body, braces included.
    body: Range<usize>,
    returns_impl_trait: bool,
}

/// Returns the names of the API's functions, as `Type::method` or `function`.
pub(super) fn names(sources: &Sources) -> BTreeSet<String> {
    let all = sources.files.values().flat_map(|text| functions(text));
    all.map(|function| function.name).collect()
}

/// Returns `sources` with `todo!()` in each function that `starter` leaves to the student and that
/// is not in `core`.
pub(super) fn stub_others(sources: &Sources, starter: &Sources, core: &[String]) -> Sources {
    let mut others = BTreeSet::new();
    for text in starter.files.values() {
        let is_other =
            |it: &Function| text[it.body.clone()].contains("todo!") && !core.contains(&it.name);
        others.extend(
            functions(text)
                .into_iter()
                .filter(is_other)
                .map(|it| (it.name, it.of_trait)),
        );
    }
    let mut stubbed = sources.clone();
    for text in stubbed.files.values_mut() {
        for function in functions(text).into_iter().rev() {
            let stub = format!("todo!(\"`{}` is not a core operation\")", function.name);
            if others.contains(&(function.name, function.of_trait)) {
                // Only the old body gives an `impl Trait` its type.
                let body = if function.returns_impl_trait {
                    format!(
                        "{{ if true {{ {stub} }} {} }}",
                        &text[function.body.clone()]
                    )
                } else {
                    format!("{{ {stub} }}")
                };
                text.replace_range(function.body, &body);
            }
        }
    }
    stubbed
}

/// Returns the functions in the order of the file. A syntax error is reported by the compiler.
fn functions(text: &str) -> Vec<Function> {
    let mut found = Vec::new();
    if let Ok(file) = syn::parse_file(text) {
        collect(&file.items, &mut found);
    }
    found
}

fn collect(items: &[Item], found: &mut Vec<Function>) {
    let is_public = |visibility: &Visibility| matches!(visibility, Visibility::Public(_));
    let last_name = |path: &syn::Path| {
        path.segments
            .last()
            .map(|segment| segment.ident.to_string())
    };
    for item in items {
        match item {
            Item::Fn(function) if is_public(&function.vis) => {
                found.push(describe(None, None, &function.sig, &function.block));
            }
            Item::Mod(module) => collect(
                module.content.as_ref().map_or(&[], |(_, items)| items),
                found,
            ),
            Item::Impl(block) => {
                let Type::Path(owner) = &*block.self_ty else {
                    continue;
                };
                let of_trait = block.trait_.as_ref().and_then(|(path, _)| last_name(path));
                for item in &block.items {
                    if let ImplItem::Fn(method) = item
                        && (of_trait.is_some() || is_public(&method.vis))
                    {
                        found.push(describe(
                            last_name(&owner.path),
                            of_trait.clone(),
                            &method.sig,
                            &method.block,
                        ));
                    }
                }
            }
            Item::Trait(block) => {
                for item in &block.items {
                    if let TraitItem::Fn(method) = item
                        && let Some(body) = &method.default
                    {
                        found.push(describe(
                            Some(block.ident.to_string()),
                            None,
                            &method.sig,
                            body,
                        ));
                    }
                }
            }
            _ => {}
        }
    }
}

fn describe(
    owner: Option<String>,
    of_trait: Option<String>,
    signature: &Signature,
    body: &Block,
) -> Function {
    let braces = body.brace_token.span;
    Function {
        name: owner.map(|owner| owner + "::").unwrap_or_default() + &signature.ident.to_string(),
        of_trait,
        body: braces.open().byte_range().start..braces.close().byte_range().end,
        returns_impl_trait: outline::returns_impl_trait(signature),
    }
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
