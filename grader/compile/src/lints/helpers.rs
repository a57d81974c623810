//! Finds the code that the student has added and that some functions may use.
//!
//! The compiler reports the [calls](super::calls) of plain functions. It does not report those of a
//! trait's methods, and macros are not expanded. Such code counts unless it is clearly out of reach.

use std::collections::BTreeSet;
use std::ops::Range;

use super::calls::Call;
use super::code::File;
use super::scope::is_named;
use super::starter::Starter;
use moulinette_submission::outline::{Definition, Invocation, TypeDeclaration};

/// The longest chain of helpers and types that is followed.
const MAX_DEPTH: usize = 64;

/// Code that has none of these words formats a value only when it panics.
const FORMATTING: [&str; 12] = [
    "fmt",
    "to_string",
    "format",
    "format_args",
    "write",
    "writeln",
    "print",
    "println",
    "eprint",
    "eprintln",
    "dbg",
    "catch_unwind",
];

/// Some functions and their helpers.
#[derive(Default)]
pub(super) struct Covered {
    /// The paths of their definitions.
    paths: BTreeSet<String>,
    /// Whether one of them has an `include!`, whose code is outside all definitions.
    has_included_code: bool,
}

/// The names that a submission declares, and those that the covered code can reach.
#[derive(Default)]
struct Reach<'a> {
    /// The words of the covered code, without dots, and those of the types that it names.
    words: BTreeSet<&'a str>,
    /// The traits that the student has added.
    own_traits: BTreeSet<&'a str>,
    /// The names of structs, enums and unions.
    types: BTreeSet<&'a str>,
    /// The names of aliases and macros, which may stand for any type.
    aliases: BTreeSet<&'a str>,
}

impl Covered {
    /// Returns the `functions`, and the definitions that they may use and that the student has
    /// added. Otherwise, moving a call into a helper would get around the lint.
    pub fn find(
        functions: &[String],
        files: &[&File],
        starter: &Starter,
        calls: &[Call<'_>],
    ) -> Self {
        let mut added = Vec::new();
        let mut helpers = Vec::new();
        for definition in files.iter().flat_map(|file| &file.outline.definitions) {
            if functions.iter().any(|name| is_named(definition, name)) {
                added.push(definition);
            } else if !starter.declares(&definition.path()) {
                helpers.push(definition);
            }
        }

        // A macro may define any function, even one of `functions`.
        let mut reach = Reach::new(files, starter);
        let mut has_invocations = false;
        for invocation in files.iter().flat_map(|file| own_invocations(file, starter)) {
            reach.add(&invocation.mentions);
            has_invocations = true;
        }

        let mut types = Vec::from_iter(files.iter().flat_map(|file| &file.outline.types));
        let mut covered = Self::default();
        for _ in 0..MAX_DEPTH {
            for definition in &added {
                covered.paths.insert(definition.path());
                covered.has_included_code |= definition.mentions.contains("include");
                reach.add(&definition.mentions);
                reach.words.extend(definition.owner.as_deref());
            }
            let has_new_types = reach.add_named_types(&mut types);

            let is_covered = |call: &&Call<'_>| {
                covered.has_definition(call.caller) || (call.caller.is_none() && has_invocations)
            };
            let covered_calls = calls.iter().filter(is_covered);
            let called = BTreeSet::from_iter(covered_calls.map(|call| call.callee.path()));
            let is_used = |helper: &mut &Definition| match helper.body {
                // An `impl` applies everywhere, even if nothing uses the item around it.
                _ if helper.has_impl => true,
                Some(_) => called.contains(&helper.path()),
                None => reach.may_use(helper, starter),
            };

            added = helpers.extract_if(.., is_used).collect();
            if added.is_empty() && !has_new_types {
                break;
            }
        }
        covered
    }

    /// Returns whether it has these `bytes` of `file`.
    pub fn contains(&self, file: &File, bytes: &Range<usize>, starter: &Starter) -> bool {
        let definition = file.outline.definition_at(bytes);
        if self.has_definition(definition) {
            return true;
        }

        let invocation = file.outline.invocation_at(bytes);
        definition.is_none() && invocation.is_some_and(|it| is_own(it, file, starter))
    }

    /// Returns whether it has the code of `definition`, or all code outside definitions.
    fn has_definition(&self, definition: Option<&Definition>) -> bool {
        match definition {
            Some(definition) => self.paths.contains(&definition.path()),
            None => self.has_included_code,
        }
    }
}

impl<'a> Reach<'a> {
    fn new(files: &[&'a File], starter: &Starter) -> Self {
        let mut reach = Self::default();
        for outline in files.iter().map(|file| &file.outline) {
            let traits = outline.traits.iter().filter(|name| !starter.declares(name));
            reach.own_traits.extend(traits.map(String::as_str));
            reach.types.extend(outline.types.iter().map(|it| &*it.name));

            for definition in &outline.definitions {
                if definition.owner.is_none() && definition.body.is_none() {
                    reach.aliases.insert(&definition.name);
                }
            }
        }
        reach
    }

    fn add(&mut self, mentions: &'a BTreeSet<String>) {
        let words = mentions.iter().map(|word| word.trim_start_matches('.'));
        self.words.extend(words);
    }

    /// Takes the `types` that are named, and adds the words of their fields. Returns whether there
    /// were any.
    fn add_named_types(&mut self, types: &mut Vec<&'a TypeDeclaration>) -> bool {
        let is_named = |declared: &mut &TypeDeclaration| {
            let mut names = declared.variants.iter().chain([&declared.name]);
            names.any(|name| self.words.contains(name.as_str()))
        };
        let named: Vec<_> = types.extract_if(.., is_named).collect();

        for declared in &named {
            self.add(&declared.mentions);
        }
        !named.is_empty()
    }

    /// Returns whether the covered code may use `helper`, whose uses the compiler cannot report.
    fn may_use(&self, helper: &Definition, starter: &Starter) -> bool {
        let has_name = self.words.contains(helper.name.as_str());
        match (helper.trait_name.as_deref(), &helper.owner) {
            (None, _) => has_name,
            (Some(name), _) if self.own_traits.contains(name) => has_name,
            // Every method of a list would count its `drop`, which often needs a loop.
            (Some("Drop"), Some(owner)) if starter.has_type(owner) => false,
            (Some("Display" | "Debug"), _) if !self.may_format() => false,
            // Operators and the standard library call methods without their names.
            _ => self.may_have_type_of(helper),
        }
    }

    fn may_format(&self) -> bool {
        FORMATTING.iter().any(|word| self.words.contains(word))
    }

    /// Returns `false` if the `impl` of `method` is for types that the covered code cannot have.
    fn may_have_type_of(&self, method: &Definition) -> bool {
        let mut has_other_type = false;
        for word in method.header.iter().map(String::as_str) {
            let is_type = self.types.contains(word);
            if self.aliases.contains(word) || (is_type && self.words.contains(word)) {
                return true;
            }
            has_other_type |= is_type;
        }
        !has_other_type
    }
}

fn own_invocations<'f>(
    file: &'f File,
    starter: &'f Starter,
) -> impl Iterator<Item = &'f Invocation> {
    let invocations = file.outline.invocations.iter();
    invocations.filter(move |invocation| is_own(invocation, file, starter))
}

fn is_own(invocation: &Invocation, file: &File, starter: &Starter) -> bool {
    !starter.has_text(&file.text[invocation.bytes.clone()])
}
