//! Describes one item of a test program, and compares it with the starter.

use std::collections::BTreeSet;
use std::ops::Range;

use quote::{ToTokens, quote};
use syn::{ImplItem, ImplItemFn, Item, ItemImpl, ItemMacro, ReturnType, Type};

use super::imports::{self, Import};
use super::starter_file::StarterFile;
use super::tokens::{flatten, has_test_attribute, words_and_strings};
use super::uses::{self, Path};
use crate::source_edit::bytes;

/// The party whose version of an item is compiled when a submission is graded.
///
/// If test programs that share a file disagree about an item, the later variant wins.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Owner {
    /// The student's version counts, although the item is no part of the task.
    Student,
    /// The item is a test, or serves only the tests.
    Course,
    /// The student's version counts, and writing it is the task: the solution adds or changes the
    /// item.
    Task,
}

/// The kinds of items that are treated differently.
#[derive(Debug)]
pub(super) enum Kind {
    /// A test function, a test module, or a macro or macro call that generates tests.
    Test,
    /// A function, type, trait, constant or macro.
    Definition,
    /// An `impl` block. The entry has the name of the type. `header` has the identifiers of the
    /// type and the trait.
    Impl { header: BTreeSet<String> },
    /// A method that the starter has too, and that can only assert: it has an assertion, returns
    /// nothing and changes nothing. For a trait's method, the entry covers the whole `impl`.
    AssertingMethod,
    /// A macro call that generates no tests.
    MacroCall,
    /// A `use` or `extern crate` item. `added` has those of the `imports` that the starter lacks.
    Import {
        imports: Vec<Import>,
        added: Vec<Import>,
    },
    /// A `mod name { .. }` that is no test module. `header` is the text before the brace.
    InlineModule { header: String },
    /// A `mod name;` that is no test module.
    FileModule { file: String },
}

/// One item of a test program.
#[derive(Debug)]
pub(super) struct Entry {
    pub(super) file: String,
    /// The byte range in the file, with attributes.
    pub(super) bytes: Range<usize>,
    /// The index of the entry of the enclosing module. `None` in the crate's root.
    pub(super) parent: Option<usize>,
    pub(super) kind: Kind,
    pub(super) name: String,
    /// A short description for the instructor, such as `fn double`.
    pub(super) label: String,
    /// The identifiers in the item. Empty for a module whose items have entries.
    pub(super) words: BTreeSet<String>,
    /// The paths by which the item refers to other items. Empty like `words`.
    pub(super) uses: BTreeSet<Path>,
    /// Those of the `uses` that are in code which the starter has too. Of a test module, the
    /// starter may have only some functions.
    pub(super) unchanged_uses: BTreeSet<Path>,
    /// The contents of the string literals in the item.
    pub(super) strings: BTreeSet<String>,
    /// Whether students may be meant to write in the item's file.
    pub(super) is_editable: bool,
    /// Whether the solution adds or changes the item in such a file.
    pub(super) is_changed: bool,
    /// Whether later items may need the macros that this item defines or imports.
    pub(super) has_macros: bool,
    pub(super) owner: Owner,
    /// The text that stands for the item in the course's code, if that is not its own text.
    pub(super) replacement: Option<String>,
}

impl Entry {
    /// Describes an `item` of `file`. `in_starter` is the starter's version of that file, or `None`
    /// if students do not write in the file.
    pub(super) fn new(
        item: &Item,
        file: &str,
        parent: Option<usize>,
        in_starter: Option<&StarterFile>,
    ) -> Self {
        let (mut kind, name, label) = describe(item);
        let code = flatten(item.to_token_stream());
        let (words, strings) = words_and_strings(item.to_token_stream());

        // `#[cfg(test)]` says nothing about an item, since courses also write that attribute on the
        // student's code, to silence warnings.
        let changed_from = in_starter.filter(|starter| !starter.has_item(item));
        if let Kind::Import { imports, added } = &mut kind
            && let Some(starter) = changed_from
        {
            added.extend(imports.iter().filter(|it| !starter.has_import(it)).cloned());
        }

        Self {
            file: file.to_owned(),
            bytes: bytes(item),
            parent,
            uses: uses::find(item),
            unchanged_uses: in_starter.map_or_else(BTreeSet::new, |it| unchanged_uses(item, it)),
            is_editable: in_starter.is_some(),
            is_changed: changed_from.is_some(),
            has_macros: label.starts_with("macro ") || code.contains("#[macro_use"),
            owner: Owner::Student,
            replacement: None,
            kind,
            name,
            label,
            words,
            strings,
        }
    }

    /// Returns an entry for each [asserting method](Kind::AssertingMethod) of `block`, which is the
    /// item of this entry. `text` is the text of the file.
    pub(super) fn asserting_methods(
        &self,
        block: &ItemImpl,
        text: &str,
        in_starter: &StarterFile,
    ) -> Vec<Self> {
        // The `impl` of a trait cannot be divided.
        let is_divisible = block.trait_.is_none();
        if !is_divisible && self.is_changed {
            return Vec::new();
        }

        let mut entries = Vec::new();
        for member in &block.items {
            let ImplItem::Fn(method) = member else {
                continue;
            };
            if !only_asserts(method) || !in_starter.has_item(method) {
                continue;
            }

            let mut part = block.clone();
            if is_divisible {
                part.items = vec![member.clone()];
            }
            let mut entry = Self::new(&Item::Impl(part), &self.file, self.parent, None);
            entry.kind = Kind::AssertingMethod;
            entry.name = method.sig.ident.to_string();
            entry.is_editable = true;
            entry.bytes = self.bytes.clone();

            if is_divisible {
                let mut header = block.clone();
                header.attrs.retain(|it| it.path().is_ident("cfg"));
                header.items.clear();
                let header = header.to_token_stream().to_string();
                let opening = header.trim_end_matches(['}', ' ']);

                entry.bytes = bytes(method);
                entry.replacement = Some(format!("{opening} {} }}", &text[bytes(method)]));
            }
            entries.push(entry);
        }
        entries
    }

    /// Returns whether the item is a module whose items have entries of their own.
    pub(super) fn is_module(&self) -> bool {
        matches!(
            self.kind,
            Kind::InlineModule { .. } | Kind::FileModule { .. }
        )
    }

    /// Returns whether the course's code has the item, or a part of a `use` item.
    pub(super) fn is_in_course(&self) -> bool {
        let is_kept_in_part =
            matches!(self.kind, Kind::Import { .. }) && self.replacement.is_some();
        self.owner == Owner::Course || is_kept_in_part
    }

    /// Returns the imports of a `use` item, and none for any other item.
    pub(super) fn imports(&self) -> &[Import] {
        match &self.kind {
            Kind::Import { imports, .. } => imports,
            _ => &[],
        }
    }
}

/// Returns whether code with these identifiers can fail a test on purpose.
pub(super) fn has_assertion(words: &BTreeSet<String>) -> bool {
    let can_fail = |word: &String| word.starts_with("assert") || word == "panic";
    words.iter().any(can_fail)
}

/// Returns whether `method` has no effect other than an assertion. A constructor that checks its
/// arguments is no such method, since a student who adds a field must change it.
fn only_asserts(method: &ImplItemFn) -> bool {
    let (of_signature, _) = words_and_strings(method.sig.to_token_stream());
    let (of_body, _) = words_and_strings(method.block.to_token_stream());

    let returns_nothing = matches!(method.sig.output, ReturnType::Default);
    returns_nothing && !of_signature.contains("mut") && has_assertion(&of_body)
}

/// Returns the paths that `item` uses in those of its parts that the `starter` has too.
fn unchanged_uses(item: &Item, starter: &StarterFile) -> BTreeSet<Path> {
    if starter.has_item(item) {
        return uses::find(item);
    }

    let mut paths = BTreeSet::new();
    if let Item::Mod(module) = item {
        for inner in module.content.iter().flat_map(|(_, items)| items) {
            paths.extend(unchanged_uses(inner, starter));
        }
    }
    paths
}

/// Returns the kind, the name and the label of `item`. A module counts as one definition.
pub(super) fn describe(item: &Item) -> (Kind, String, String) {
    let (keyword, name) = match item {
        Item::Const(item) => ("const", &item.ident),
        Item::Enum(item) => ("enum", &item.ident),
        Item::Fn(item) => {
            let attributes = &item.attrs;
            if has_test_attribute(quote!(#(#attributes)*)) {
                return (Kind::Test, item.sig.ident.to_string(), String::new());
            }
            ("fn", &item.sig.ident)
        }
        Item::Macro(ItemMacro {
            ident: Some(name), ..
        }) => ("macro", name),
        Item::Macro(call) => {
            let label = format!("{}!", flatten(call.mac.path.to_token_stream()));
            return (Kind::MacroCall, String::new(), label);
        }
        Item::Mod(item) => ("mod", &item.ident),
        Item::Static(item) => ("static", &item.ident),
        Item::Struct(item) => ("struct", &item.ident),
        Item::Trait(item) => ("trait", &item.ident),
        Item::Type(item) => ("type", &item.ident),
        Item::Union(item) => ("union", &item.ident),
        Item::Impl(block) => return describe_impl(block),
        Item::Use(item) => {
            return describe_imports(imports::split(item));
        }
        Item::ExternCrate(_) => return describe_imports(Vec::new()),
        _ => return (Kind::MacroCall, String::new(), "extern".to_owned()),
    };
    (
        Kind::Definition,
        name.to_string(),
        format!("{keyword} {name}"),
    )
}

fn describe_impl(block: &ItemImpl) -> (Kind, String, String) {
    let last_segment = |path: &syn::Path| path.segments.last().map(|last| last.ident.to_string());

    let name = match &*block.self_ty {
        Type::Path(path) => last_segment(&path.path).unwrap_or_default(),
        other => flatten(other.to_token_stream()),
    };
    let label = match block.trait_.as_ref().and_then(|it| last_segment(&it.0)) {
        Some(implemented) => format!("impl {implemented} for {name}"),
        None => format!("impl {name}"),
    };

    let implemented = block.trait_.as_ref().map(|it| &it.0);
    let self_type = &block.self_ty;
    let (header, _) = words_and_strings(quote!(#implemented for #self_type));
    (Kind::Impl { header }, name, label)
}

fn describe_imports(imports: Vec<Import>) -> (Kind, String, String) {
    let added = Vec::new();
    (
        Kind::Import { imports, added },
        String::new(),
        String::new(),
    )
}
