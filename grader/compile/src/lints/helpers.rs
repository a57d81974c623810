//! Finds the *helpers* of the functions that a lint is limited to: the code that the student has
//! added, and that those functions may use. The functions and their helpers are the *covered* code.
//!
//! The compiler reports the [calls](super::calls) of plain functions. It does not report the calls
//! of a trait's methods, and macros are not expanded. Such code counts as a helper unless the
//! covered code clearly cannot reach it.

use std::collections::BTreeSet;
use std::ops::Range;

use super::calls::Call;
use super::code::File;

use super::starter::Starter;
use moulinette_submission::outline::{Definition, Invocation, TypeDeclaration};

/// The length of the longest chain of uses that is followed from the functions that a lint applies
/// to. In such a chain, a function uses code or a type that the student added, which uses further
/// code, and so on.
const MAX_DEPTH: usize = 64;

/// The words that show that code formats values. Code without these words calls an `impl` of
/// `Display` or `Debug` only when it panics.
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

/// The code that a lint with the setting `functions` applies to: the named functions, and the code
/// that the student has added and that these functions may use.
#[derive(Default)]
pub(super) struct Covered {
    /// The paths of the definitions that the lint applies to, such as `Stack::push`.
    paths: BTreeSet<String>,
    /// Whether a covered definition has an `include!`. Included code lies outside all definitions,
    /// so the lint then applies to all code outside definitions.
    has_included_code: bool,
}

/// The names that a submission declares, and the names that can be reached from the code which a
/// lint applies to (the *covered* code).
#[derive(Default)]
struct Reach<'a> {
    /// The words in the code that the lint applies to, and in the declarations of the types that
    /// this code names. A method's name has no leading dot here.
    words: BTreeSet<&'a str>,
    /// The traits that the student has added.
    own_traits: BTreeSet<&'a str>,
    /// The names of structs, enums and unions.
    types: BTreeSet<&'a str>,
    /// The names of aliases and macros, which may stand for any type.
    aliases: BTreeSet<&'a str>,
}

impl Covered {
    /// Finds the code that a lint applies to if the lint is limited to the named `functions`. This
    /// *covered* code consists of these functions and their *helpers*: each definition (function,
    /// macro, constant or alias) that the student has added and that the functions may use,
    /// directly or indirectly. `calls` are the uses of added functions that the compiler has
    /// reported.
    ///
    /// Without the helpers, a student could get around the lint by moving a call into a new
    /// function.
    pub(super) fn find(
        functions: &[String],
        files: &[&File],
        starter: &Starter,
        calls: &[Call<'_>],
    ) -> Self {
        // Start with the named functions. Every other definition that the student has added is a
        // candidate for being a helper.
        let mut newly_covered = Vec::new();
        let mut candidates = Vec::new();
        for definition in files.iter().flat_map(|file| &file.outline.definitions) {
            if functions.iter().any(|name| is_named(definition, name)) {
                newly_covered.push(definition);
            } else if !starter.declares(&definition.path()) {
                candidates.push(definition);
            }
        }

        // A macro call that the student wrote outside any definition (an *invocation*) is always
        // covered, since a macro may define any function, even one of `functions`.
        //
        // `reach` collects the words that occur in the covered code. These words show which other
        // definitions the code may use.
        let mut reach = Reach::new(files, starter);
        let mut has_invocations = false;
        for invocation in files.iter().flat_map(|file| own_invocations(file, starter)) {
            reach.add(&invocation.mentions);
            has_invocations = true;
        }

        // Each round covers the candidates that the code covered so far may use.
        let mut types = Vec::from_iter(files.iter().flat_map(|file| &file.outline.types));
        let mut covered = Self::default();
        for _ in 0..MAX_DEPTH {
            for definition in &newly_covered {
                covered.paths.insert(definition.path());
                covered.has_included_code |= definition.mentions.contains("include");
                reach.add(&definition.mentions);

                // A method can reach its `owner`, the type or trait that it belongs to, through
                // `self`.
                reach.words.extend(definition.owner.as_deref());
            }

            // A type that the covered code names adds the words of its declaration, such as the
            // types of its fields.
            let has_new_types = reach.add_named_types(&mut types);

            let called = covered.callees(calls, has_invocations);
            let is_used = |candidate: &mut &Definition| match candidate.body {
                // An `impl` applies everywhere, even if nothing uses the item around it.
                _ if candidate.has_impl => true,
                // Only a function outside traits has a `body` here. The compiler has reported every
                // use of such a function.
                Some(_) => called.contains(&candidate.path()),
                // For trait methods, macros, constants and aliases, guess from the words in
                // `reach`.
                None => reach.may_use(candidate, starter),
            };

            newly_covered = candidates.extract_if(.., is_used).collect();
            if newly_covered.is_empty() && !has_new_types {
                break;
            }
        }
        covered
    }

    /// Returns the paths of the functions that the covered code uses, according to `calls`. The
    /// covered code is the code that the lint is known to apply to so far.
    ///
    /// `has_invocations` says whether the student has added macro calls outside all definitions.
    /// Each use outside all definitions then counts too.
    fn callees(&self, calls: &[Call<'_>], has_invocations: bool) -> BTreeSet<String> {
        let mut paths = BTreeSet::new();
        for call in calls {
            let may_be_in_macro = call.caller.is_none() && has_invocations;
            if self.has_definition(call.caller) || may_be_in_macro {
                paths.insert(call.callee.path());
            }
        }
        paths
    }

    /// Returns whether the lint applies to these `bytes` of `file`. That is so if the bytes are in
    /// one of:
    ///
    /// - a function that the lint's setting `functions` names;
    /// - code that the student has added and that such a function uses;
    /// - a macro call that the student has added outside all definitions.
    pub(super) fn contains(&self, file: &File, bytes: &Range<usize>, starter: &Starter) -> bool {
        let definition = file.outline.definition_at(bytes);
        if self.has_definition(definition) {
            return true;
        }

        let invocation = file.outline.invocation_at(bytes);
        definition.is_none()
            && invocation.is_some_and(|invocation| is_own(invocation, file, starter))
    }

    /// Returns whether the lint applies to `definition`. `None` stands for the code outside all
    /// definitions.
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
            reach
                .types
                .extend(outline.types.iter().map(|declared| &*declared.name));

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

    /// Takes from `types` each type that the code reached so far mentions, by the type's name or by
    /// one of its variants. The words in the type's declaration then count as reached too. Returns
    /// whether any type was taken.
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

    /// Returns whether the code that a lint applies to may use `helper`. `helper` is a trait
    /// method, macro, constant or alias that the student has added, so the compiler does not report
    /// its uses.
    fn may_use(&self, helper: &Definition, starter: &Starter) -> bool {
        let has_name = self.words.contains(helper.name.as_str());
        match (helper.trait_name.as_deref(), &helper.owner) {
            // Macros, aliases and the methods of the student's own traits are used by name.
            (None, _) => has_name,
            (Some(name), _) if self.own_traits.contains(name) => has_name,
            // The `drop` of a starter's type is exempt. In a linked list it often needs a loop, which
            // would otherwise count against every method.
            (Some("Drop"), Some(owner)) if starter.has_type(owner) => false,
            (Some("Display" | "Debug"), _) if !self.may_format() => false,
            // Operators and the standard library call methods without their names.
            _ => self.may_have_type_of(helper),
        }
    }

    fn may_format(&self) -> bool {
        FORMATTING.iter().any(|word| self.words.contains(word))
    }

    /// Returns whether the code that a lint applies to may have a value of the type that `method`
    /// is implemented for.
    ///
    /// The answer is `false` only if the header of the `impl` names types of the submission, and
    /// that code reaches none of these types.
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

/// Returns whether `name`, an element of a lint's setting `functions`, names `definition`. A name
/// has the form `push`, `Stack::push` or `Iterator::next`.
pub(super) fn is_named(definition: &Definition, name: &str) -> bool {
    let of_trait = definition.trait_name.as_ref();
    definition.name == name
        || definition.path() == name
        || of_trait.is_some_and(|owner| format!("{owner}::{}", definition.name) == name)
}

/// Returns the macro calls outside definitions that the student has added to `file`.
fn own_invocations<'f>(
    file: &'f File,
    starter: &'f Starter,
) -> impl Iterator<Item = &'f Invocation> {
    let invocations = file.outline.invocations.iter();
    invocations.filter(move |invocation| is_own(invocation, file, starter))
}

/// Returns whether the student wrote the macro call `invocation`, which is assumed if the starter
/// lacks the call's text.
fn is_own(invocation: &Invocation, file: &File, starter: &Starter) -> bool {
    !starter.has_text(&file.text[invocation.bytes.clone()])
}
