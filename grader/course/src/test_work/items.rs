//! Lists the items of one test program of the reference, and compares each with the starter.

use std::collections::BTreeSet;
use std::ops::Range;

use quote::{ToTokens, quote};
use syn::{AttrStyle, Attribute, Item, ItemImpl, ItemMacro, ItemMod, Type};

use super::CrateFiles;
use super::imports::{self, Import};
use super::tokens::{flatten, has_test_attribute, squeeze, to_text, words_and_strings};
use crate::module_tree::Module;
use crate::source_edit::bytes;

/// A macro of another crate is taken to generate tests if its name contains one of these words.
const TEST_MACRO_WORDS: [&str; 4] = ["case", "check", "spec", "test"];

/// The party whose version of an item is compiled when a submission is graded.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Owner {
    /// The student's version counts, although the solution leaves the item as it is.
    Student,
    /// The item is a test, or serves only the tests.
    Course,
    /// The solution adds or changes the item, so it is the student's task.
    Work,
}

/// The kinds of items that are treated differently.
#[derive(Debug)]
pub(super) enum Kind {
    /// A test function, a test module, or a macro or macro call that generates tests.
    Test,
    /// A function, type, trait, constant or macro.
    Definition,
    /// An `impl` block. The entry has the name of the type.
    Impl,
    /// A macro call that generates no tests.
    MacroCall,
    /// A `use` or `extern crate` item.
    Import(Vec<Import>),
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
    /// The contents of the string literals in the item.
    pub(super) strings: BTreeSet<String>,
    /// Whether students may be meant to write in the item's file.
    pub(super) is_editable: bool,
    /// Whether the starter has the same code, or students do not write in the item's file.
    pub(super) is_given: bool,
    /// Whether later items may need the macros that this item defines or imports.
    pub(super) has_macros: bool,
    pub(super) owner: Owner,
    /// The text that stands for the item in the course's code, if that is not its own text.
    pub(super) replacement: Option<String>,
}

/// The items and the files of one test program.
#[derive(Default)]
pub(super) struct Program {
    /// The items. A module comes before its items.
    pub(super) entries: Vec<Entry>,
    /// The root file and the module files.
    pub(super) files: BTreeSet<String>,
}

/// The starter's version of a file.
#[derive(Clone, Default)]
struct Shown {
    /// The code, as [`flatten`] returns it. Empty if the file has a lexical error.
    code: String,
    /// The code and the comments, as [`squeeze`] returns them.
    text: String,
    /// The words of the code and the comments.
    words: BTreeSet<String>,
}

/// Reads the modules of one test program.
struct Reader<'a> {
    reference: &'a CrateFiles<'a>,
    starter: &'a CrateFiles<'a>,
    is_published: &'a dyn Fn(&str) -> bool,
    /// The top folder of the program with its `/`, such as `tests/`.
    folder: String,
    program: Program,
}

/// Returns the items of the reference's test program whose root file is `root`. Modules outside the
/// program's top folder, such as files of `src/`, are not opened.
pub(super) fn read(
    root: &str,
    reference: &CrateFiles<'_>,
    starter: &CrateFiles<'_>,
    is_published: &dyn Fn(&str) -> bool,
) -> Program {
    let top_folder = root.split('/').next().unwrap_or_default();
    let mut reader = Reader {
        reference,
        starter,
        is_published,
        folder: format!("{top_folder}/"),
        program: Program::default(),
    };

    if top_folder != "src"
        && let Some(module) = Module::root(root, &|file| reader.parse(file))
    {
        let shown = reader.shown(root);
        reader.add_module(&module, None, shown.as_ref());
    }
    reader.program
}

impl Reader<'_> {
    fn parse(&self, file: &str) -> Option<Vec<Item>> {
        let bytes = self.reference.get(file)?;
        let parsed = syn::parse_str::<syn::File>(&to_text(bytes)).ok()?;
        file.starts_with(&self.folder).then_some(parsed.items)
    }

    /// Returns the starter's version of `file`, unless students get the reference's version.
    fn shown(&self, file: &str) -> Option<Shown> {
        if (self.is_published)(file) {
            return None;
        }

        // A starter need not be valid Rust.
        let text = to_text(self.starter.get(file)?);
        let tokens = text.parse().unwrap_or_default();
        let words = text.split(|it: char| !it.is_alphanumeric() && it != '_');
        Some(Shown {
            code: flatten(tokens),
            text: squeeze(&text),
            words: words.map(str::to_owned).collect(),
        })
    }

    /// Adds the items of `module`, whose own entry has the index `parent`. `shown` is `None` if
    /// students do not write in the module's file.
    fn add_module(&mut self, module: &Module, parent: Option<usize>, shown: Option<&Shown>) {
        self.program.files.insert(module.file.clone());

        for item in &module.items {
            let mut entry = Entry::new(item, &module.file, parent, shown);
            match item {
                Item::Mod(declaration) => self.add_submodule(module, declaration, entry, shown),
                Item::Macro(call) if self.generates_tests(call) => {
                    entry.kind = Kind::Test;
                    self.program.entries.push(entry);
                }
                _ => self.program.entries.push(entry),
            }
        }
    }

    /// Returns whether `item` defines or calls a macro that generates tests.
    fn generates_tests(&self, item: &ItemMacro) -> bool {
        if has_test_attribute(item.mac.tokens.clone()) {
            return true;
        }
        let Some(last) = item.mac.path.segments.last() else {
            return false;
        };

        let name = last.ident.to_string();
        let mut entries = self.program.entries.iter();
        match entries.rfind(|entry| entry.has_macros && entry.name == name) {
            Some(definition) => matches!(definition.kind, Kind::Test),
            None => TEST_MACRO_WORDS.iter().any(|word| name.contains(word)),
        }
    }

    /// Adds the `entry` of a `declaration` in the module `outer`, and the submodule's items.
    fn add_submodule(
        &mut self,
        outer: &Module,
        declaration: &ItemMod,
        mut entry: Entry,
        shown: Option<&Shown>,
    ) {
        let versions = outer.open(declaration, &|file| self.parse(file));
        let Some(module) = versions.into_iter().next() else {
            self.program.entries.push(entry);
            return;
        };

        let is_named_tests = matches!(entry.name.as_str(), "test" | "tests");
        let is_asked_for = shown.is_some_and(|shown| shown.asks_for(&entry.name, &module));
        let is_test_module = if module.is_inline {
            let is_marked = is_named_tests || has_cfg_test(&declaration.attrs);
            let is_added = shown.is_some_and(|shown| !shown.words.contains(&entry.name));
            let has_tests = has_test_attribute(declaration.to_token_stream());
            let is_only_for_tests = is_added && !is_asked_for && !is_used_in(outer, &entry.name);
            is_named_tests || (has_tests && (is_marked || is_only_for_tests))
        } else {
            is_named_tests
        };

        let inner_shown = if is_test_module {
            None
        } else if module.is_inline {
            shown.cloned()
        } else if self.starter.contains_key(module.file.as_str()) {
            self.shown(&module.file)
        } else if is_asked_for && !(self.is_published)(&module.file) {
            // Students create this file, so the starter gives none of its code.
            shown.map(|shown| Shown {
                words: shown.words.clone(),
                ..Shown::default()
            })
        } else {
            None
        };

        entry.kind = if is_test_module {
            Kind::Test
        } else if module.is_inline {
            entry.words.clear();
            entry.strings.clear();
            let header = header(declaration);
            Kind::InlineModule { header }
        } else {
            let file = module.file.clone();
            Kind::FileModule { file }
        };

        // The items of an inline test module are part of its own entry.
        let index = self.program.entries.len();
        self.program.entries.push(entry);
        if is_test_module && module.is_inline {
            self.add_files_below(&module);
        } else {
            self.add_module(&module, Some(index), inner_shown.as_ref());
        }
    }

    /// Records the files of the submodules of `module`, at any depth.
    fn add_files_below(&mut self, module: &Module) {
        for submodule in module.submodules(&|file| self.parse(file)) {
            self.program.files.insert(submodule.file.clone());
            self.add_files_below(&submodule);
        }
    }
}

impl Shown {
    /// Returns whether the starter has an item with this flattened `code`, even in a comment.
    fn has_item(&self, code: &str) -> bool {
        // Squeezing also hides a change inside a string, so it serves only to search the comments.
        let squeezed = squeeze(code);
        let is_commented_out =
            self.text.contains(&squeezed) && !squeeze(&self.code).contains(&squeezed);
        self.code.contains(code) || is_commented_out
    }

    /// Returns whether the starter asks students for the reference's `module`, called `name`. It
    /// does if it mentions an item of the module other than a test, or the name of a module without
    /// tests.
    fn asks_for(&self, name: &str, module: &Module) -> bool {
        let is_test = |item: &&Item| has_test_attribute(item.to_token_stream());
        let (tests, others): (Vec<&Item>, Vec<&Item>) = module.items.iter().partition(is_test);

        let mentions_item = others.into_iter().any(|item| {
            let (kind, name, _) = describe(item);
            matches!(kind, Kind::Definition) && self.words.contains(&name)
        });
        mentions_item || (tests.is_empty() && self.words.contains(name))
    }
}

impl Entry {
    /// Describes an `item` of `file`, whose version in the starter is `shown`.
    fn new(item: &Item, file: &str, parent: Option<usize>, shown: Option<&Shown>) -> Self {
        let (kind, name, label) = describe(item);
        let code = flatten(item.to_token_stream());
        let (words, strings) = words_and_strings(item.to_token_stream());

        // `#[cfg(test)]` says nothing about an item, since courses also write that attribute on the
        // student's code, to silence warnings.
        let is_given = shown.is_none_or(|shown| shown.has_item(&code));

        Self {
            file: file.to_owned(),
            bytes: bytes(item),
            parent,
            is_editable: shown.is_some(),
            is_given,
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
}

/// Returns whether code of `outer` other than tests names its submodule `name`.
fn is_used_in(outer: &Module, name: &str) -> bool {
    outer.items.iter().any(|item| {
        let tokens = item.to_token_stream();
        let (words, _) = words_and_strings(tokens.clone());
        words.contains(name) && !has_test_attribute(tokens)
    })
}

/// Returns the kind, the name and the label of `item`. A module counts as one definition.
fn describe(item: &Item) -> (Kind, String, String) {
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
            return (
                Kind::Import(imports::split(item)),
                String::new(),
                String::new(),
            );
        }
        Item::ExternCrate(_) => return (Kind::Import(Vec::new()), String::new(), String::new()),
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
    (Kind::Impl, name, label)
}

fn has_cfg_test(attributes: &[Attribute]) -> bool {
    let code = flatten(quote!(#(#attributes)*));
    code.contains("[cfg(test)]") || code.contains("[cfg(all(test")
}

/// Returns the text of an inline module before its brace, on one line and without documentation.
fn header(declaration: &ItemMod) -> String {
    let ItemMod { vis, ident, .. } = declaration;
    let attributes = declaration.attrs.iter().filter(|attribute| {
        matches!(attribute.style, AttrStyle::Outer) && !attribute.path().is_ident("doc")
    });
    quote!(#(#attributes)* #vis mod #ident).to_string()
}
