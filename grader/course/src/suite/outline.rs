//! Finds the modules and test functions in the sources of a test program.
//!
//! The compiler has listed the tests already. This only tells where they are written.

use std::ops::Range;

use syn::{Expr, Item, ItemMod, Lit, Meta, Visibility};

use super::Suite;
use crate::item_path::join;
use crate::listing::{Listed, TargetKind};
use crate::source_edit::bytes;

/// The start of the `#[path]` of a module of unit tests; see [`crate::extracted::UnitTests`].
const CRATE_PREFIX: &str = "$crate/";

/// The place in which a suite keeps a piece of test code.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Store {
    /// [`Suite::files`].
    File,
    /// The `items` of the program's unit tests, at this index.
    UnitItem(usize),
    /// The `modules` of the program's unit tests.
    UnitModule,
}

/// A file or an item with test code.
#[derive(Debug)]
pub(super) struct Source {
    pub store: Store,
    /// The file of the reference that it is, or was copied from.
    pub file: String,
    /// The path of the module or function that it defines. `None` for a macro call or an import.
    pub path: Option<String>,
}

/// A module, or a function with an attribute.
#[derive(Debug)]
pub(super) struct Declaration {
    /// Its path in the test program.
    pub path: String,
    /// The index of its source.
    pub source: usize,
    /// Its text in that source, with attributes.
    pub bytes: Range<usize>,
    pub is_module: bool,
    /// Whether it offers helpers or macros to other modules.
    pub has_exports: bool,
}

/// The structure of one test program. Doctests have none.
#[derive(Debug, Default)]
pub(super) struct Outline {
    pub sources: Vec<Source>,
    pub declarations: Vec<Declaration>,
}

/// The module in which items are being read.
struct Parent {
    path: String,
    /// The index of its source.
    source: usize,
    /// The folder of its submodules' files.
    folder: String,
    /// The folder to which a `#[path]` in it is relative.
    attribute_folder: String,
}

impl Outline {
    /// Reads the code of `listed`. A file that is missing or invalid counts as empty.
    pub fn read(suite: &Suite, listed: &Listed) -> Self {
        let mut reader = Reader {
            suite,
            listed,
            outline: Self::default(),
        };

        if listed.kind == TargetKind::Test
            && let Some(target) = suite.target(listed)
        {
            reader.read_file(&target.path, "", folder_of(&target.path));
        }
        for index in 0..listed.unit_tests.items.len() {
            reader.read_unit_item(index);
        }
        reader.outline
    }

    /// Returns the files that hold `test`, or a test module around it.
    pub fn files_of(&self, test: &str) -> Vec<&str> {
        let mut files = Vec::new();
        for source in &self.sources {
            if source
                .path
                .as_ref()
                .is_some_and(|path| is_below(test, path))
            {
                files.push(source.file.as_str());
            }
        }
        files
    }
}

struct Reader<'a> {
    suite: &'a Suite,
    listed: &'a Listed,
    outline: Outline,
}

impl<'a> Reader<'a> {
    fn read_unit_item(&mut self, index: usize) {
        let item = &self.listed.unit_tests.items[index];
        let has_name = !matches!(item.name.as_str(), "" | "_" | "*");
        let parent = Parent {
            path: item.module.clone(),
            source: self.outline.sources.len(),
            folder: String::new(),
            attribute_folder: String::new(),
        };

        self.outline.sources.push(Source {
            store: Store::UnitItem(index),
            file: item.file.clone(),
            path: has_name.then(|| join(&item.module, &item.name)),
        });
        self.read_items(&parse(&item.text), &parent);
    }

    /// Reads `file` as the module `path`, whose submodules are in `folder`. Returns whether it has
    /// exports.
    fn read_file(&mut self, file: &str, path: &str, folder: &str) -> bool {
        let Some((store, text)) = self.open(file) else {
            return false;
        };
        let is_cycle = self.outline.sources.iter().any(|source| {
            let is_around = source.path.as_ref().is_some_and(|it| is_below(path, it));
            source.store == store && source.file == file && is_around
        });
        if is_cycle {
            return false;
        }

        let parent = Parent {
            path: path.to_owned(),
            source: self.outline.sources.len(),
            folder: folder.to_owned(),
            attribute_folder: folder_of(file).to_owned(),
        };
        self.outline.sources.push(Source {
            store,
            file: file.to_owned(),
            path: Some(path.to_owned()),
        });
        self.read_items(&parse(text), &parent)
    }

    fn open(&self, file: &str) -> Option<(Store, &'a str)> {
        if let Some(text) = self.listed.unit_tests.modules.get(file) {
            return Some((Store::UnitModule, text));
        }
        let text = str::from_utf8(self.suite.files.get(file)?).ok()?;
        Some((Store::File, text))
    }

    /// Records the declarations among `items`. Returns whether any item is exported.
    fn read_items(&mut self, items: &[Item], parent: &Parent) -> bool {
        let mut has_exports = false;
        for item in items {
            let declaration = match item {
                Item::Mod(module) => self.read_module(module, parent),
                Item::Fn(function) if !function.attrs.is_empty() => Declaration {
                    path: join(&parent.path, &function.sig.ident.to_string()),
                    source: parent.source,
                    bytes: bytes(function),
                    is_module: false,
                    has_exports: false,
                },
                _ => {
                    has_exports |= is_exported(item);
                    continue;
                }
            };

            // A test may be `pub` without being a helper.
            let mut tests = self.listed.tests.iter();
            let has_tests = tests.any(|test| is_below(test, &declaration.path));
            has_exports |= is_exported(item) && (declaration.has_exports || !has_tests);
            self.outline.declarations.push(declaration);
        }
        has_exports
    }

    fn read_module(&mut self, module: &ItemMod, parent: &Parent) -> Declaration {
        let name = module.ident.to_string();
        let path = join(&parent.path, &name);
        let folder = resolve(&parent.folder, name.trim_start_matches("r#"));

        let has_exports = if let Some((_, items)) = &module.content {
            let inline = Parent {
                path: path.clone(),
                source: parent.source,
                attribute_folder: folder.clone(),
                folder,
            };
            self.read_items(items, &inline)
        } else if let Some(explicit) = path_attribute(module) {
            let file = match explicit.strip_prefix(CRATE_PREFIX) {
                Some(file) => file.to_owned(),
                None => resolve(&parent.attribute_folder, &explicit),
            };
            self.read_file(&file, &path, folder_of(&file))
        } else {
            self.read_file(&format!("{folder}.rs"), &path, &folder)
                || self.read_file(&format!("{folder}/mod.rs"), &path, &folder)
        };

        let mut attributes = module.attrs.iter();
        let exports_macros = attributes.any(|attribute| attribute.path().is_ident("macro_use"));
        Declaration {
            path,
            source: parent.source,
            bytes: bytes(module),
            is_module: true,
            has_exports: has_exports || exports_macros,
        }
    }
}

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

/// Returns the text in the first `#[path = ".."]` of `module`.
fn path_attribute(module: &ItemMod) -> Option<String> {
    for attribute in &module.attrs {
        if let Meta::NameValue(pair) = &attribute.meta
            && pair.path.is_ident("path")
            && let Expr::Lit(value) = &pair.value
            && let Lit::Str(text) = &value.lit
        {
            return Some(text.value());
        }
    }
    None
}

/// Returns the folder of `file`, without a final slash.
pub(super) fn folder_of(file: &str) -> &str {
    file.rsplit_once('/').map_or("", |(folder, _)| folder)
}

/// Returns the path in the crate that `relative` leads to from `folder`.
fn resolve(folder: &str, relative: &str) -> String {
    let mut parts = Vec::new();
    for part in folder.split('/').chain(relative.split('/')) {
        match part {
            "" | "." => {}
            ".." => parts.truncate(parts.len().saturating_sub(1)),
            name => parts.push(name),
        }
    }
    parts.join("/")
}

/// Returns whether `path` is the item `outer`, or is inside it. An empty `outer` is the crate.
pub(super) fn is_below(path: &str, outer: &str) -> bool {
    match path.strip_prefix(outer) {
        Some(rest) => outer.is_empty() || rest.is_empty() || rest.starts_with("::"),
        None => false,
    }
}
