//! Lists the items of one test program of the reference, and compares each with the starter.

use std::collections::BTreeSet;

use quote::{ToTokens, quote};
use syn::{AttrStyle, Attribute, Item, ItemMod};

use super::CrateFiles;
use super::entry::{Entry, Kind, describe};
use super::starter_file::StarterFile;
use super::test_macros::TestMacros;
use super::tokens::{flatten, has_test_attribute, to_text, words_and_strings};
use crate::file_path::is_in_secret_folder;
use crate::module_tree::Module;

/// The items and the files of one test program.
#[derive(Default)]
pub(super) struct Program {
    /// The items. A module comes before its items.
    pub(super) entries: Vec<Entry>,
    /// The root file and the module files.
    pub(super) files: BTreeSet<String>,
}

/// Reads the modules of one test program.
struct Reader<'a> {
    reference: &'a CrateFiles<'a>,
    starter: &'a CrateFiles<'a>,
    is_published: &'a dyn Fn(&str) -> bool,
    macros: &'a TestMacros,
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
    macros: &TestMacros,
) -> Program {
    let top_folder = root.split('/').next().unwrap_or_default();
    let mut reader = Reader {
        reference,
        starter,
        is_published,
        macros,
        folder: format!("{top_folder}/"),
        program: Program::default(),
    };

    if top_folder != "src"
        && let Some(module) = Module::root(root, &|file| reader.parse(file))
    {
        let in_starter = reader.read_starter(root);
        reader.add_module(&module, None, in_starter.as_ref());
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
    fn read_starter(&self, file: &str) -> Option<StarterFile> {
        if (self.is_published)(file) {
            return None;
        }
        self.starter.get(file).map(|bytes| StarterFile::read(bytes))
    }

    /// Adds the items of `module`, whose own entry has the index `parent`. `in_starter` is `None` if
    /// students do not write in the module's file.
    fn add_module(
        &mut self,
        module: &Module,
        parent: Option<usize>,
        in_starter: Option<&StarterFile>,
    ) {
        self.program.files.insert(module.file.clone());

        for item in &module.items {
            let mut entry = Entry::new(item, &module.file, parent, in_starter);
            match item {
                Item::Mod(declaration) => {
                    self.add_submodule(module, declaration, entry, in_starter)
                }
                Item::Macro(call) if self.macros.generates_tests(call, !entry.is_changed) => {
                    entry.kind = Kind::Test;
                    self.program.entries.push(entry);
                }
                Item::Impl(block) => {
                    let text = to_text(self.reference[module.file.as_str()]);
                    let methods = in_starter.map(|it| entry.asserting_methods(block, &text, it));
                    self.program.entries.push(entry);
                    self.program.entries.extend(methods.unwrap_or_default());
                }
                _ => self.program.entries.push(entry),
            }
        }
    }

    /// Adds the `entry` of a `declaration` in the module `outer`, and the submodule's items.
    fn add_submodule(
        &mut self,
        outer: &Module,
        declaration: &ItemMod,
        mut entry: Entry,
        in_starter: Option<&StarterFile>,
    ) {
        let versions = outer.open(declaration, &|file| self.parse(file));
        let Some(module) = versions.into_iter().next() else {
            self.program.entries.push(entry);
            return;
        };

        let is_named_tests = matches!(entry.name.as_str(), "test" | "tests");
        let is_asked_for = in_starter.is_some_and(|it| asks_for(it, &entry.name, &module));
        let is_test_module = if module.is_inline {
            let is_marked = is_named_tests || has_cfg_test(&declaration.attrs);
            let is_added = in_starter.is_some_and(|it| !it.mentions(&entry.name));
            let has_tests = has_test_attribute(declaration.to_token_stream());
            let is_only_for_tests = is_added && !is_asked_for && !is_used_in(outer, &entry.name);
            is_named_tests || (has_tests && (is_marked || is_only_for_tests))
        } else {
            // Dividing such a file would publish its tests.
            let is_added = !self.starter.contains_key(module.file.as_str());
            let is_secret = is_added && is_in_secret_folder(&module.file);
            is_named_tests || (is_secret && module.items.iter().any(has_test))
        };

        let inner_in_starter = if is_test_module {
            None
        } else if module.is_inline {
            in_starter.cloned()
        } else if self.starter.contains_key(module.file.as_str()) {
            self.read_starter(&module.file)
        } else if is_asked_for && !(self.is_published)(&module.file) {
            // Students create this file, so the starter gives none of its code.
            in_starter.map(StarterFile::without_code)
        } else {
            None
        };

        entry.kind = if is_test_module {
            Kind::Test
        } else if module.is_inline {
            entry.words.clear();
            entry.uses.clear();
            entry.unchanged_uses.clear();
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
            self.add_module(&module, Some(index), inner_in_starter.as_ref());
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

/// Returns whether the `starter` asks students for the reference's `module`, called `name`. It does
/// if it mentions an item of the module other than a test, or the name of a module without tests.
fn asks_for(starter: &StarterFile, name: &str, module: &Module) -> bool {
    let mentions_item = module.items.iter().filter(|it| !has_test(it)).any(|item| {
        let (kind, name, _) = describe(item);
        matches!(kind, Kind::Definition) && starter.mentions(&name)
    });
    let has_tests = module.items.iter().any(has_test);
    mentions_item || (!has_tests && starter.mentions(name))
}

fn has_test(item: &Item) -> bool {
    has_test_attribute(item.to_token_stream())
}

/// Returns whether code of `outer` other than tests names its submodule `name`.
fn is_used_in(outer: &Module, name: &str) -> bool {
    outer.items.iter().any(|item| {
        let tokens = item.to_token_stream();
        let (words, _) = words_and_strings(tokens.clone());
        words.contains(name) && !has_test_attribute(tokens)
    })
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
