//! Finds the functions of the reference that are the student's work.
//!
//! A function is the student's work unless the starter has it with the same signature and body. So
//! a placeholder, a wrong body and a missing function all count.

use std::collections::BTreeSet;
use std::ops::Range;

use proc_macro2::TokenStream;
use syn::{FnArg, ItemFn, ItemImpl, Signature};

use super::bodies::Proposer;
use super::types::Types;
use crate::verify::function_bodies::{Body, source_text};
use moulinette_course::rust::cfg::Cfg;
use moulinette_course::rust::item_path::join;
use moulinette_course::rust::items::{self, Item};
use moulinette_course::rust::modules::{self, Module};
use moulinette_submission::load::Sources;
use moulinette_submission::sources::words;

/// A function of the reference that the starter leaves to the student.
#[derive(Debug, Clone)]
pub(super) struct Function {
    /// A name that is unique in the exercise, such as `Stack::len` or `<Id as Display>::fmt`.
    pub(super) name: String,
    pub(super) file: String,
    /// The byte range of the body in the file, braces included.
    pub(super) bytes: Range<usize>,
    /// The body's position, if other bodies can be selected at run time.
    pub(super) location: Option<Body>,
    /// The lazy bodies to try, the emptiest first.
    pub(super) bodies: Vec<String>,
    /// The index in `bodies` from which the bodies repeat answers of the reference.
    first_answer: usize,
    pub(super) is_async: bool,
    /// Whether the function has no input, so that a constant may be right.
    is_constant: bool,
    /// The reference's body, without comments and white space.
    solution: String,
    /// Whether the starter has the function too, so that it is no helper of the reference.
    pub(super) is_in_starter: bool,
    /// The names of the arguments, if the function is a `new` or a `default`.
    constructor_arguments: Option<Vec<String>>,
}

impl Function {
    /// Returns whether the body with this `index` repeats an answer of the reference.
    pub(super) fn is_answer(&self, index: usize) -> bool {
        index >= self.first_answer
    }

    /// Returns whether the function is a `new` or a `default`.
    pub(super) fn is_constructor(&self) -> bool {
        self.constructor_arguments.is_some()
    }

    /// Returns whether the body with this `index` is right, although it looks lazy. The body may be
    /// the reference's own, the reference may return an empty value itself, or a constructor may
    /// store all its arguments in an empty value.
    pub(super) fn is_solved_by(&self, index: usize) -> bool {
        let body = &self.bodies[index];
        if squeeze(body) == self.solution || (self.is_constant && self.is_answer(index)) {
            return true;
        }

        let panics = words(body).any(|word| word == "panic");
        if is_empty_value(&self.solution) {
            return !panics;
        }
        let Some(arguments) = &self.constructor_arguments else {
            return false;
        };

        // A constructor that starts with three lives does not make an empty value.
        let is_nonzero = |word: &str| word.starts_with(|it| matches!(it, '1'..='9'));
        let sets_a_value = words(&self.solution).any(|word| is_nonzero(word) || word == "true");

        let is_stored = |argument: &String| {
            let without_labels = body.replace(&format!(" {argument}: "), " ");
            words(&without_labels).any(|word| word == argument)
        };
        !sets_a_value && !panics && arguments.iter().all(is_stored)
    }
}

/// Returns whether `body`, a block without white space, only makes an empty collection or a default
/// value.
fn is_empty_value(body: &str) -> bool {
    let is_default = words(body).count() == 2 && body.ends_with("::default()}");
    is_default || matches!(body, "{vec![]}" | "{Vec::new()}" | "{String::new()}")
}

/// Returns the student's functions in the crates of `reference` whose root files are `roots`.
/// `has_cases` says whether a `main` may call `std::process::exit`.
pub(super) fn find(
    reference: &Sources,
    starter: &Sources,
    roots: &[&str],
    has_cases: bool,
) -> Vec<Function> {
    let modules = read_modules(reference, roots);
    let types = Types::read(reference, &modules);

    // A starter may lack the `mod` lines, so all its files count.
    let given = read_definitions(starter, starter.files.keys().collect());

    // A file has no items if its brackets are for the student to correct.
    let is_unbalanced = |text: &&String| text.parse::<TokenStream>().is_err();
    let unbalanced = starter.files.values().filter(is_unbalanced);
    let unread_code = String::from_iter(unbalanced.map(|text| squeeze(text)));

    let mut functions = Vec::new();
    for definition in read_definitions(reference, modules.iter().map(|it| &it.file).collect()) {
        let Some(signature) = &definition.signature else {
            continue;
        };
        if definition.is_among(&given) || unread_code.contains(&definition.code) {
            continue;
        }

        let proposer = Proposer {
            types: &types,
            signature,
            block: definition.scope.block.as_ref(),
            may_exit: has_cases && definition.name == "main",
        };
        let bodies = proposer.bodies();
        let Scope { file, depth, .. } = definition.scope;
        let text = &reference.files[file];

        functions.push(Function {
            file: file.to_owned(),
            location: Body::new(signature, definition.body.clone(), depth),
            first_answer: bodies.len(),
            bodies,
            is_async: signature.asyncness.is_some(),
            is_constant: signature.inputs.is_empty() && signature.ident != "main",
            solution: squeeze(&text[definition.body.clone()]),
            is_in_starter: given.iter().any(|other| other.name == definition.name),
            constructor_arguments: constructor_arguments(signature),
            bytes: definition.body,
            name: definition.name,
        });
    }

    make_names_unique(&mut functions);
    functions
}

/// Returns the names of the arguments of a `new` or a `default`, and `None` for other functions.
fn constructor_arguments(signature: &Signature) -> Option<Vec<String>> {
    if signature.ident != "new" && signature.ident != "default" {
        return None;
    }

    let mut names = Vec::new();
    for argument in &signature.inputs {
        match argument {
            FnArg::Typed(typed) => names.push(source_text(&typed.pat)),
            FnArg::Receiver(_) => return None,
        }
    }
    Some(names)
}

/// Puts the file before each name that several functions have, such as the `main` of each program.
/// Functions of one file that still share a name are numbered.
fn make_names_unique(functions: &mut [Function]) {
    let place = |function: &Function| (function.name.clone(), function.file.clone());
    let places: Vec<(String, String)> = functions.iter().map(place).collect();

    for (index, function) in functions.iter_mut().enumerate() {
        let (name, file) = &places[index];
        let is_in_other_file = places.iter().any(|it| it.0 == *name && it.1 != *file);
        if is_in_other_file {
            function.name = format!("{file}:{name}");
        }

        let earlier = places[..index].iter().filter(|it| **it == places[index]);
        match earlier.count() {
            0 => {}
            count => function.name += &format!("#{}", count + 1),
        }
    }
}

/// Returns `code` without comments and white space.
fn squeeze(code: &str) -> String {
    let mut squeezed = match code.parse::<TokenStream>() {
        Ok(tokens) => tokens.to_string(),
        Err(_) => code.to_owned(),
    };
    squeezed.retain(|character| !character.is_whitespace());
    squeezed
}

/// Returns the modules below the `roots`, except those for tests.
pub(super) fn read_modules(sources: &Sources, roots: &[&str]) -> Vec<Module> {
    let read = |root: &&str| modules::read_with_disabled(&sources.files, root);
    roots
        .iter()
        .flat_map(read)
        .filter(|it| !it.is_test)
        .collect()
}

/// A function with a body.
struct Definition<'s> {
    name: String,
    /// The byte range of the body in the file.
    body: Range<usize>,
    /// The signature, unless it has a syntax error.
    signature: Option<Signature>,
    /// The signature and the body, without comments and white space.
    code: String,
    scope: Scope<'s>,
}

/// The surroundings of some items.
#[derive(Clone, Default)]
struct Scope<'s> {
    file: &'s str,
    /// The offset in the file of the text from which the items were read.
    offset: usize,
    /// The number of inline modules around the items.
    depth: usize,
    /// The part of a function's name before its own, such as `Stack`.
    owner: String,
    block: Option<ItemImpl>,
}

impl Definition<'_> {
    /// Returns whether the starter's functions, `given`, have this function unchanged.
    fn is_among(&self, given: &[Self]) -> bool {
        let mut namesakes = Vec::from_iter(given.iter().filter(|it| it.name == self.name));

        // The reference may have moved the function, so other files count if this file lacks it.
        let is_in_same_file = |other: &&Self| other.scope.file == self.scope.file;
        if namesakes.iter().any(is_in_same_file) {
            namesakes.retain(is_in_same_file);
        }
        namesakes.iter().any(|other| other.code == self.code)
    }
}

/// Returns the functions outside test code in these `files` of `sources`, in source order.
fn read_definitions<'s>(sources: &Sources, files: BTreeSet<&'s String>) -> Vec<Definition<'s>> {
    let mut found = Vec::new();
    for file in files {
        let text = &sources.files[file];
        let scope = Scope {
            file,
            ..Scope::default()
        };
        found.extend(scope.definitions(&items::read(text, Cfg::host()), text));
    }
    found
}

impl<'s> Scope<'s> {
    /// Returns the functions among the `items` of `text`, with those inside other functions.
    fn definitions(&self, items: &[Item], text: &str) -> Vec<Definition<'s>> {
        let mut found = Vec::new();
        for item in items.iter().filter(|item| !item.is_test) {
            let mut inner = self.clone();
            match (item.keyword.as_str(), &item.body) {
                ("mod", _) => inner.depth += 1,
                ("impl" | "trait", _) => {
                    inner.block = item.parse(text);
                    inner.owner = join(&self.owner, &name_block(item, inner.block.as_ref()));
                }
                ("fn", Some(body)) => {
                    inner.owner = join(&self.owner, &text[item.name_bytes.clone()]);
                    inner.offset += body.start + 1;
                    found.push(Definition {
                        name: inner.owner.clone(),
                        body: self.offset + body.start..self.offset + body.end,
                        signature: item.parse(text).map(|function: ItemFn| function.sig),
                        code: squeeze(&text[item.keyword_start..body.end]),
                        scope: self.clone(),
                    });

                    let code = &text[body.start + 1..body.end - 1];
                    found.extend(inner.definitions(&items::read(code, Cfg::host()), code));
                }
                _ => continue,
            }
            found.extend(inner.definitions(&item.children, text));
        }
        found
    }
}

/// Returns the name of a trait or an `impl`, such as `Stack` or `<Id as From<u8>>`.
fn name_block(block: &Item, parsed: Option<&ItemImpl>) -> String {
    let written_type = parsed
        .map(|it| source_text(&it.self_ty))
        .unwrap_or_default();
    let owner = block.owner_name().unwrap_or(&written_type);

    let name = match parsed.and_then(|it| it.trait_.as_ref()?.0.segments.last()) {
        Some(implemented) => format!("<{owner} as {}>", source_text(implemented)),
        None => owner.to_owned(),
    };
    Vec::from_iter(name.split_whitespace()).join(" ")
}

#[cfg(test)]
mod tests;
