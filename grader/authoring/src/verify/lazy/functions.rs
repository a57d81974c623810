//! Finds the functions of the reference that are the student's work.
//!
//! A function is the student's work unless the starter has it with the same signature and body. So
//! a placeholder, a wrong body and a missing function all count.

use std::ops::Range;

use proc_macro2::TokenStream;
use syn::{Block, FnArg, ImplItem, Item, ItemImpl, Signature, Stmt, TraitItem};

use super::bodies::Proposer;
use super::types::{self, Types};
use crate::verify::function_bodies::{self, Body, source_text};
use moulinette_course::rust::cfg::is_for_tests;
use moulinette_course::rust::module_tree::{Module, ParseFile};
use moulinette_submission::load::Sources;
use moulinette_submission::sources::words;

/// A function of the reference that the starter leaves to the student.
#[derive(Debug, Clone)]
pub(super) struct Function {
    /// A name that is unique in the exercise, such as `Stack::len` or `<Id as Display>::fmt`.
    pub(super) name: String,
    pub(super) file: String,
    /// The line of the function's name, from 1.
    pub(super) line: usize,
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
    let mut types = Types::default();
    for (module, _) in &modules {
        types.add(&module.items);
    }

    let given = Given::read(starter, roots);
    let mut functions: Vec<Function> = Vec::new();
    for (module, depth) in &modules {
        for definition in definitions(&module.items) {
            let bytes = function_bodies::byte_range(definition.block);
            // A file may be a module of several crates.
            let is_known = |known: &Function| known.file == module.file && known.bytes == bytes;
            if given.has(&definition, &module.file) || functions.iter().any(is_known) {
                continue;
            }

            let signature = definition.signature;
            let proposer = Proposer {
                types: &types,
                signature,
                block: definition.owner,
                may_exit: has_cases && definition.name == "main",
            };

            let bodies = proposer.bodies();
            functions.push(Function {
                file: module.file.clone(),
                line: signature.ident.span().start().line,
                bytes,
                location: Body::new(signature, definition.block, *depth),
                first_answer: bodies.len(),
                bodies,
                is_async: signature.asyncness.is_some(),
                is_constant: signature.inputs.is_empty() && signature.ident != "main",
                solution: squeeze(&source_text(definition.block)),
                is_in_starter: given.has_name(&definition.name),
                constructor_arguments: constructor_arguments(signature),
                name: definition.name,
            });
        }
    }

    functions.sort_by(|one, other| (&one.file, one.line).cmp(&(&other.file, other.line)));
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

/// The code that the starter gives to the student.
struct Given {
    /// The name, the file and the squeezed code of each function.
    functions: Vec<(String, String, String)>,
    /// The squeezed text of each file that has a syntax error for the student to correct.
    unparsed: Vec<String>,
}

impl Given {
    fn read(starter: &Sources, roots: &[&str]) -> Self {
        // A starter may lack the `mod` lines, so every file counts as a root. The roots come first,
        // since their modules are found in other folders.
        let mut all_roots = roots.to_vec();
        all_roots.extend(starter.files.keys().map(String::as_str));

        let mut functions = Vec::new();
        for (module, _) in read_modules(starter, &all_roots) {
            for definition in definitions(&module.items) {
                let code = definition.code();
                functions.push((definition.name, module.file.clone(), code));
            }
        }

        let mut unparsed = Vec::new();
        for text in starter.files.values() {
            if syn::parse_file(text).is_err() {
                unparsed.push(squeeze(text));
            }
        }
        Self {
            functions,
            unparsed,
        }
    }

    fn has_name(&self, wanted: &str) -> bool {
        self.functions.iter().any(|(name, _, _)| name == wanted)
    }

    /// Returns whether the starter has this `definition` from the reference's `file`.
    fn has(&self, definition: &Definition<'_>, file: &str) -> bool {
        let mut namesakes: Vec<_> = self.functions.iter().collect();
        namesakes.retain(|(name, _, _)| *name == definition.name);

        // The reference may have moved the function, so other files count if this file lacks it.
        if namesakes.iter().any(|(_, own_file, _)| own_file == file) {
            namesakes.retain(|(_, own_file, _)| own_file == file);
        }

        let code = definition.code();
        namesakes.iter().any(|(_, _, given)| *given == code)
            || self.unparsed.iter().any(|text| text.contains(&code))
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

/// Returns the modules below the `roots`, except those for tests. Each module comes with the number
/// of inline modules between its items and the top of their file.
pub(super) fn read_modules(sources: &Sources, roots: &[&str]) -> Vec<(Module, usize)> {
    let parse_file: ParseFile<'_> = &|path| {
        // syn drops a byte order mark, which would shift all positions.
        let text = sources.files.get(path)?;
        let text = match text.strip_prefix('\u{feff}') {
            Some(rest) => format!("   {rest}"),
            None => text.clone(),
        };

        let file = syn::parse_file(&text).ok()?;
        let is_usable = file.shebang.is_none() && !is_for_tests(&file.attrs);
        is_usable.then_some(file.items)
    };

    let mut pending = Vec::new();
    for root in roots {
        pending.extend(Module::root(root, parse_file).map(|module| (module, 0)));
    }

    let mut modules = Vec::new();
    while let Some((module, depth)) = pending.pop() {
        for item in &module.items {
            if let Item::Mod(declaration) = item
                && !is_for_tests(&declaration.attrs)
            {
                for inner in module.open(declaration, parse_file) {
                    let inner_depth = if inner.is_inline { depth + 1 } else { 0 };
                    pending.push((inner, inner_depth));
                }
            }
        }
        modules.push((module, depth));
    }
    modules
}

/// A function with a body, in the syntax tree of a file.
struct Definition<'s> {
    name: String,
    signature: &'s Signature,
    block: &'s Block,
    /// The `impl` block of a method.
    owner: Option<&'s ItemImpl>,
}

impl<'s> Definition<'s> {
    /// `prefix` is the part of the name before the function's own, such as `Stack::`.
    fn new(prefix: &str, signature: &'s Signature, block: &'s Block) -> Self {
        Self {
            name: format!("{prefix}{}", signature.ident),
            signature,
            block,
            owner: None,
        }
    }

    /// Returns the signature and the body, without comments and white space.
    fn code(&self) -> String {
        squeeze(&(source_text(self.signature) + &source_text(self.block)))
    }
}

/// Returns the functions among the `items` of one module, with those inside other functions.
fn definitions(items: &[Item]) -> Vec<Definition<'_>> {
    let mut found = Vec::new();
    for item in items {
        add_definitions(item, "", &mut found);
    }
    found
}

/// Adds the functions in `item` to `found`. `prefix` names the function around the item, if any.
fn add_definitions<'s>(item: &'s Item, prefix: &str, found: &mut Vec<Definition<'s>>) {
    let own = match item {
        Item::Fn(function) if !is_for_tests(&function.attrs) => {
            vec![Definition::new(prefix, &function.sig, &function.block)]
        }
        Item::Impl(block) if !is_for_tests(&block.attrs) => methods(block, prefix),
        Item::Trait(definition) if !is_for_tests(&definition.attrs) => {
            provided_methods(definition, prefix)
        }
        _ => Vec::new(),
    };

    for definition in own {
        for statement in &definition.block.stmts {
            if let Stmt::Item(inner) = statement {
                add_definitions(inner, &format!("{}::", definition.name), found);
            }
        }
        found.push(definition);
    }
}

fn methods<'s>(block: &'s ItemImpl, prefix: &str) -> Vec<Definition<'s>> {
    let owner = types::name_of(&block.self_ty).unwrap_or_else(|| one_line(&block.self_ty));
    let prefix = match block.trait_.as_ref().and_then(|it| it.0.segments.last()) {
        Some(implemented) => format!("{prefix}<{owner} as {}>::", one_line(implemented)),
        None => format!("{prefix}{owner}::"),
    };

    let mut methods = Vec::new();
    for item in &block.items {
        if let ImplItem::Fn(method) = item
            && !is_for_tests(&method.attrs)
        {
            methods.push(Definition {
                owner: Some(block),
                ..Definition::new(&prefix, &method.sig, &method.block)
            });
        }
    }
    methods
}

fn provided_methods<'s>(definition: &'s syn::ItemTrait, prefix: &str) -> Vec<Definition<'s>> {
    let prefix = format!("{prefix}{}::", definition.ident);

    let mut methods = Vec::new();
    for item in &definition.items {
        if let TraitItem::Fn(method) = item
            && let Some(block) = &method.default
        {
            methods.push(Definition::new(&prefix, &method.sig, block));
        }
    }
    methods
}

/// Returns the text of a syntax node, with a single space for each run of white space.
fn one_line(node: &impl syn::spanned::Spanned) -> String {
    let text = source_text(node);
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests;
