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

/// The field in which a suite stores a piece of test code.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Store {
    /// The code is one of [`Suite::files`].
    File,
    /// The code is one Rust item of a test program's unit tests. Holds the item's index in the
    /// field `items` of those unit tests.
    UnitItem(usize),
    /// The code is one of the `modules` of the program's unit tests.
    UnitModule,
}

/// A piece of test code: a whole file, or one Rust item that was copied out of the reference.
#[derive(Debug)]
pub(super) struct Source {
    pub(super) store: Store,
    /// The file of the reference that holds the code.
    pub(super) file: String,
    /// The path of the module or function that the code defines. `None` for a macro call or an
    /// import.
    path: Option<String>,
}

/// A module of a test program, or a function that has an attribute and so may be a test.
#[derive(Debug)]
pub(super) struct Declaration {
    /// The path of the module or function in the test program.
    pub(super) path: String,
    /// The index in [`Outline::sources`] of the code that holds the declaration.
    pub(super) source: usize,
    /// The byte range of the declaration, including its attributes, in the code that holds it.
    pub(super) bytes: Range<usize>,
    pub(super) is_module: bool,
    /// Whether the declaration is a module that offers functions, types or macros to other modules.
    pub(super) has_exports: bool,
}

/// The files, modules and functions of one test program. The outline is empty for a program of
/// doctests.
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
    /// Adds to the outline the test-only item at `index` of the program's unit tests, such as a
    /// `mod tests` that was copied out of the reference.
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

    /// Adds to the outline the submodules of `module`, and its functions that have an attribute and
    /// so may be tests. `source` is the index in the outline's `sources` of the code that holds the
    /// module.
    ///
    /// Returns whether the module offers other modules any item besides tests. Such a module must
    /// stay when its tests are removed.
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

            // A helper is code that other tests may use. A test, or a module of only tests, is no
            // helper even if it is `pub`.
            let mut tests = self.listed.tests.iter();
            let has_tests = tests.any(|test| is_below(test, &declaration.path));
            let is_helper = declaration.has_exports || !has_tests;
            has_exports |= is_helper && is_exported(item);

            self.outline.declarations.push(declaration);
        }
        has_exports
    }

    /// Adds the contents of the submodule that `item` declares to the outline, and returns the
    /// submodule's declaration. `item` belongs to the module `parent`, whose code is at the index
    /// `source` of the outline's `sources`.
    fn read_submodule(&mut self, parent: &Module, item: &ItemMod, source: usize) -> Declaration {
        // With `#[macro_use]`, other modules can use the submodule's macros.
        let mut has_exports = item
            .attrs
            .iter()
            .any(|attribute| attribute.path().is_ident("macro_use"));

        // `open` returns one variant of the submodule for each `#[path]` that a `cfg_attr` may
        // select.
        for submodule in parent.open(item, &|file| self.parse_file(file)) {
            if submodule.is_inline {
                has_exports |= self.read_items(&submodule, source);
                // Further variants of an inline module would repeat the same declarations.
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

/// Returns the Rust items of `text`, or an empty list if `text` is not valid Rust.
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
