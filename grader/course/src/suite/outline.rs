//! Finds the modules and test functions in the sources of a test program.
//!
//! The compiler has listed the tests already. An [`Outline`] only tells where each test is written.

use std::ops::Range;

use syn::{Item, ItemMod, Visibility};

use super::Suite;
use crate::item_path::join;
use crate::listing::{Listed, TargetKind};
use crate::module_tree::Module;
use crate::source_edit::bytes;

/// The place in which a suite keeps a piece of test code.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Store {
    /// The code is one of [`Suite::files`].
    File,
    /// The code is the entry with this index in the `items` of the program's unit tests.
    UnitItem(usize),
    /// The code is one of the `modules` of the program's unit tests.
    UnitModule,
}

/// A file or an item with test code.
#[derive(Debug)]
pub(super) struct Source {
    pub(super) store: Store,
    /// The file of the reference that holds the code.
    pub(super) file: String,
    /// The path of the module or function that the code defines. `None` for a macro call or an
    /// import.
    path: Option<String>,
}

/// A module, or a function with an attribute.
#[derive(Debug)]
pub(super) struct Declaration {
    /// The path of the module or function in the test program.
    pub(super) path: String,
    /// The index in [`Outline::sources`] of the code that holds the declaration.
    pub(super) source: usize,
    /// The bytes of the declaration in that code, including its attributes.
    pub(super) bytes: Range<usize>,
    pub(super) is_module: bool,
    /// Whether this is a module that offers helpers or macros to other modules.
    pub(super) has_exports: bool,
}

/// The files, modules and functions of one test program. The outline of doctests is empty.
#[derive(Debug, Default)]
pub(super) struct Outline {
    pub(super) sources: Vec<Source>,
    pub(super) declarations: Vec<Declaration>,
}

impl Outline {
    /// Reads the code of the test program `listed`. A file that is missing or invalid counts as
    /// empty.
    pub(super) fn read(suite: &Suite, listed: &Listed) -> Self {
        let mut reader = Reader {
            suite,
            listed,
            outline: Self::default(),
        };

        if listed.kind == TargetKind::Test
            && let Some(target) = suite.target(listed)
            && let Some(root) = Module::root(&target.path, &|file| reader.parse_file(file))
        {
            reader.read_file_module(&root);
        }
        for index in 0..listed.unit_tests.items.len() {
            reader.read_unit_item(index);
        }
        reader.outline
    }

    /// Returns the files that hold the test with the path `test`, or a test module around that
    /// test. The outermost file comes first.
    pub(super) fn files_of(&self, test: &str) -> Vec<&str> {
        let mut files = Vec::new();
        for source in &self.sources {
            if let Some(path) = &source.path
                && is_below(test, path)
            {
                files.push(source.file.as_str());
            }
        }
        files
    }
}

/// Builds the outline of one test program.
struct Reader<'a> {
    suite: &'a Suite,
    listed: &'a Listed,
    outline: Outline,
}

impl Reader<'_> {
    /// Records the item with this `index` among those that were copied out of the reference's
    /// modules as unit tests.
    fn read_unit_item(&mut self, index: usize) {
        let item = &self.listed.unit_tests.items[index];
        let has_name = !matches!(item.name.as_str(), "" | "_" | "*");
        let source = self.add_source(Source {
            store: Store::UnitItem(index),
            file: item.file.clone(),
            path: has_name.then(|| join(&item.module, &item.name)),
        });

        let module = Module::of_copied_items(&item.module, parse(&item.text));
        self.read_items(&module, source);
    }

    /// Records a module that has a file of its own. Returns whether the module exports an item.
    fn read_file_module(&mut self, module: &Module) -> bool {
        let store = if self.listed.unit_tests.modules.contains_key(&module.file) {
            Store::UnitModule
        } else {
            Store::File
        };
        let source = self.add_source(Source {
            store,
            file: module.file.clone(),
            path: Some(module.path.clone()),
        });

        self.read_items(module, source)
    }

    /// Adds `source` to the outline, and returns its index.
    fn add_source(&mut self, source: Source) -> usize {
        self.outline.sources.push(source);
        self.outline.sources.len() - 1
    }

    /// Returns the items of a file of unit tests or of the suite, or `None` if there is no such
    /// file.
    fn parse_file(&self, file: &str) -> Option<Vec<Item>> {
        if let Some(text) = self.listed.unit_tests.modules.get(file) {
            return Some(parse(text));
        }

        let text = str::from_utf8(self.suite.files.get(file)?).ok()?;
        Some(parse(text))
    }

    /// Records the submodules and the functions with attributes in `module`, whose code is the
    /// source with the index `source`. Returns whether the module exports an item.
    fn read_items(&mut self, module: &Module, source: usize) -> bool {
        let mut has_exports = false;
        for item in &module.items {
            let declaration = match item {
                Item::Mod(submodule) => self.read_submodule(module, submodule, source),
                Item::Fn(function) if !function.attrs.is_empty() => Declaration {
                    path: join(&module.path, &function.sig.ident.to_string()),
                    source,
                    bytes: bytes(function),
                    is_module: false,
                    has_exports: false,
                },
                _ => {
                    has_exports |= is_exported(item);
                    continue;
                }
            };

            // A test, or a module of tests, may be `pub` without being a helper.
            let mut tests = self.listed.tests.iter();
            let has_tests = tests.any(|test| is_below(test, &declaration.path));
            let is_helper = declaration.has_exports || !has_tests;
            has_exports |= is_helper && is_exported(item);

            self.outline.declarations.push(declaration);
        }
        has_exports
    }

    /// Records the contents of the submodule that `item` declares, and returns the declaration.
    /// `item` belongs to `parent`, whose code is the source with the index `source`.
    fn read_submodule(&mut self, parent: &Module, item: &ItemMod, source: usize) -> Declaration {
        let mut has_exports = item
            .attrs
            .iter()
            .any(|attribute| attribute.path().is_ident("macro_use"));

        for submodule in parent.open(item, &|file| self.parse_file(file)) {
            if submodule.is_inline {
                has_exports |= self.read_items(&submodule, source);
                // Further versions of an inline module would repeat the same declarations.
                break;
            }
            has_exports |= self.read_file_module(&submodule);
        }

        Declaration {
            path: join(&parent.path, &item.ident.to_string()),
            source,
            bytes: bytes(item),
            is_module: true,
            has_exports,
        }
    }
}

/// Returns the items of `text`. Invalid code has none.
fn parse(text: &str) -> Vec<Item> {
    syn::parse_str::<syn::File>(text).map_or(Vec::new(), |file| file.items)
}

/// Returns whether other modules can use `item`.
fn is_exported(item: &Item) -> bool {
    let visibility = match item {
        Item::Const(item) => &item.vis,
        Item::Enum(item) => &item.vis,
        Item::Fn(item) => &item.vis,
        Item::Mod(item) => &item.vis,
        Item::Static(item) => &item.vis,
        Item::Struct(item) => &item.vis,
        Item::Trait(item) => &item.vis,
        Item::Type(item) => &item.vis,
        Item::Use(item) => &item.vis,
        _ => return false,
    };
    !matches!(visibility, Visibility::Inherited)
}

/// Returns whether the item `path` is the item `outer` or is inside `outer`. An empty `outer`
/// stands for the whole crate.
pub(super) fn is_below(path: &str, outer: &str) -> bool {
    match path.strip_prefix(outer) {
        Some(rest) => outer.is_empty() || rest.is_empty() || rest.starts_with("::"),
        None => false,
    }
}
