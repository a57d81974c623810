//! The module tree of a crate, read from tokens and without recursion. Macros are not expanded.
//!
//! The rules that lead from a `mod` item to its file are those of [`ModuleFolders`].

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::rc::Rc;

use super::cfg::Cfg;
use super::item_path::join;
use super::items::{ItemSyntax, TEST_NAMES};
use super::module_files::{ModuleFile, ModuleFolders};
use super::tokens::{AttributeStyle, Attributes, Tokens, with_lexer};

#[cfg(test)]
mod layouts;
#[cfg(test)]
mod tests;

pub use super::items::Item;

/// Maximum length of a module's path or folder, in bytes. Deeper modules are not read.
const MAX_PATH_BYTES: usize = 1000;

/// The most modules that [`read_with_disabled`] reads from one file. The limit ends cycles.
const MAX_MODULES_PER_FILE: usize = 16;

/// One module of a crate. All ranges are bytes of the module's `file`.
#[derive(Debug)]
pub struct Module {
    /// The path from the crate root, such as `list::iter`. Empty for the root.
    pub path: String,
    /// The start of the path by which other crates reach the items, such as `list::`. A private
    /// module has its parent's prefix, since nearly always the parent re-exports its items.
    pub public_prefix: String,
    /// The file that holds the module's items.
    pub file: String,
    /// The byte range of the module after its inner attributes, up to its closing brace or the end
    /// of the file.
    pub body: Range<usize>,
    /// Whether the module exists only for tests, or is inside such a module.
    pub is_test: bool,
    /// The items that the module has in a build with `--test`.
    pub items: Vec<Item>,
}

/// A module whose items are not read yet.
struct Pending {
    path: String,
    public_prefix: String,
    file: String,
    tokens: Rc<Tokens>,
    /// The token index of the opening brace, for an inline module.
    opening_brace: Option<usize>,
    folders: ModuleFolders,
    is_test: bool,
}

impl Pending {
    /// Reads the inner attributes at the start of the module.
    fn inner_attributes(&self) -> Attributes {
        let start = match self.opening_brace {
            Some(brace) => brace + 1,
            None => 0,
        };
        self.tokens.attributes(start, AttributeStyle::Inner)
    }
}

/// Returns the modules of the crate whose root file is `entry`, when the crate is built with the
/// options `cfg` and `--test`. `files` has the text of each file by path.
///
/// A module whose file is missing, or was already read as another module, is left out.
pub fn read(files: &BTreeMap<String, String>, entry: &str, cfg: &Cfg) -> Vec<Module> {
    with_lexer(|| {
        let mut reader = Reader::new(files, cfg, TEST_NAMES.into());
        let modules = reader.read_tree(entry);
        if reader.used_names.is_empty() {
            return modules;
        }

        // Library code uses a module named `test` or `tests`, so read the crate again without
        // treating that name as a sign of test code.
        let unused_names = &reader.test_names - &reader.used_names;
        Reader::new(files, cfg, unused_names).read_tree(entry)
    })
}

/// Returns the top level and the inline modules of the single file `text`.
pub fn of_file(text: &str, cfg: &Cfg) -> Vec<Module> {
    const ROOT: &str = "lib.rs";
    read(&[(ROOT.to_owned(), text.to_owned())].into(), ROOT, cfg)
}

/// Returns the modules of a crate like [`read`], but decides only by attributes whether an item is
/// test code. The name of a module does not matter.
pub fn read_by_attributes(files: &BTreeMap<String, String>, entry: &str, cfg: &Cfg) -> Vec<Module> {
    with_lexer(|| Reader::new(files, cfg, BTreeSet::new()).read_tree(entry))
}

/// Like [`read_by_attributes`] for this host, but keeps the items and modules that `cfg` turns off.
/// A file may be read as several modules.
pub fn read_with_disabled(files: &BTreeMap<String, String>, entry: &str) -> Vec<Module> {
    with_lexer(|| {
        let mut reader = Reader::new(files, Cfg::host(), BTreeSet::new());
        reader.keeps_disabled = true;
        reader.read_tree(entry)
    })
}

/// Turns each test module with a path in `shared` into an ordinary module whose items are all test
/// code. The items of such a module can then be replaced one by one.
pub fn open_shared(modules: &mut [Module], shared: &BTreeSet<String>) {
    for module in modules {
        let is_opened = module.is_test && shared.contains(&module.path);
        module.is_test &= !is_opened;

        for item in &mut module.items {
            let is_shared =
                item.keyword == "mod" && shared.contains(&join(&module.path, &item.name));
            item.is_test = (item.is_test || is_opened) && !is_shared;
        }
    }
}

/// Returns whether an inner attribute of the crate root `text` removes the whole crate from a build
/// with `cfg` and `--test`.
pub fn is_configured_out(text: &str, cfg: &Cfg) -> bool {
    with_lexer(|| {
        let tokens = Tokens::read(text);
        let attributes = tokens.attributes(0, AttributeStyle::Inner);
        cfg.with_test().disables(&tokens, &attributes)
    })
}

/// Returns the folder of a file with its final `/`, such as `src/` for `src/lib.rs`. The result is
/// empty for a file in the top folder.
pub fn parent(path: &str) -> &str {
    path.rfind('/').map_or("", |slash| &path[..=slash])
}

/// The state of reading one module tree.
struct Reader<'a> {
    files: &'a BTreeMap<String, String>,
    cfg: &'a Cfg,
    /// The options of `cfg`, with `test` added.
    test_cfg: Cfg,
    keeps_disabled: bool,
    /// The names, such as `tests`, by which a private module counts as test code.
    test_names: BTreeSet<&'static str>,
    /// The `test_names` that library code uses in a path, as in `test::helper()`.
    used_names: BTreeSet<&'static str>,
    /// The number of times that each file was opened.
    openings: BTreeMap<String, usize>,
    /// The modules that were found, and whose items are still to be read.
    pending: Vec<Pending>,
}

impl<'a> Reader<'a> {
    fn new(
        files: &'a BTreeMap<String, String>,
        cfg: &'a Cfg,
        test_names: BTreeSet<&'static str>,
    ) -> Self {
        Self {
            files,
            cfg,
            test_cfg: cfg.with_test(),
            keeps_disabled: false,
            test_names,
            used_names: BTreeSet::new(),
            openings: BTreeMap::new(),
            pending: Vec::new(),
        }
    }

    /// Reads the crate root `entry`, and its submodules at any depth.
    fn read_tree(&mut self, entry: &str) -> Vec<Module> {
        let root_file = ModuleFile {
            path: entry.to_owned(),
            folders: ModuleFolders::beside(entry),
        };
        let root = self.open(String::new(), root_file);
        self.pending.extend(root);

        let mut modules = Vec::new();
        while let Some(module) = self.pending.pop() {
            modules.push(self.read_module(&module));
        }
        modules
    }

    /// Opens `file` as the module `path`, unless it is missing or was opened too often.
    fn open(&mut self, path: String, file: ModuleFile) -> Option<Pending> {
        let text = self.files.get(&file.path)?;
        let openings = self.openings.entry(file.path.clone()).or_default();
        *openings += 1;
        let may_reopen = self.keeps_disabled && *openings <= MAX_MODULES_PER_FILE;
        if *openings > 1 && !may_reopen {
            return None;
        }

        Some(Pending {
            path,
            file: file.path,
            tokens: Rc::new(Tokens::read(text)),
            opening_brace: None,
            folders: file.folders,
            public_prefix: String::new(),
            is_test: false,
        })
    }

    /// Reads the items that `module` has in a build with `--test`, and queues its submodules to be
    /// read later. A `Pending` module has been split into tokens, but not into items yet.
    fn read_module(&mut self, module: &Pending) -> Module {
        let tokens = &*module.tokens;
        let first_item = module.inner_attributes().end;

        let mut items = Vec::new();
        let mut at = first_item;
        while !tokens.is_end(at) {
            let syntax = ItemSyntax::read(tokens, at);
            at = syntax.end;

            if !self.keeps_disabled && self.test_cfg.disables(tokens, &syntax.attributes) {
                continue;
            }

            let mut item = Item::new(&syntax, self.cfg, 0);
            if item.keyword == "mod" {
                self.queue_submodule(module, &syntax, &mut item);
            }

            let is_library_code = !module.is_test && !item.is_test;
            // A module named `test` or `tests` counts as test code, unless library code refers to
            // it. Record such references. A submodule is skipped here, because its items are read
            // later.
            if is_library_code && item.keyword != "mod" {
                self.record_used_names(tokens, syntax.keyword_at..syntax.end);
            }
            items.push(item);
        }

        Module {
            path: module.path.clone(),
            public_prefix: module.public_prefix.clone(),
            file: module.file.clone(),
            body: self.body(module, first_item),
            is_test: module.is_test,
            items,
        }
    }

    /// Returns the byte range of the items of `module`, for [`Module::body`]. `first_item` is the
    /// index of the token after the inner attributes.
    fn body(&self, module: &Pending, first_item: usize) -> Range<usize> {
        let tokens = &*module.tokens;
        let end = match module.opening_brace.and_then(|open| tokens.group(open)) {
            Some((_, close)) => tokens.bytes(close).start,
            None => self.files[&module.file].len(),
        };

        if tokens.is_end(first_item) {
            end..end
        } else {
            tokens.bytes(first_item).start..end
        }
    }

    /// Records each use of a module name such as `test` or `tests` in a path, as in
    /// `test::helper()`. `code` is the range of tokens to search.
    fn record_used_names(&mut self, tokens: &Tokens, code: Range<usize>) {
        for at in code {
            if tokens.separator(at + 1)
                && let Some(word) = tokens.word(at)
                && let Some(name) = self.test_names.get(word)
            {
                self.used_names.insert(name);
            }
        }
    }

    /// Queues the submodule that `declaration`, a `mod` item of `parent`, declares, so that its
    /// items are read later. Also records in `item`, the description of that `mod` item, the
    /// submodule's file and whether the submodule is test code.
    fn queue_submodule(&mut self, parent: &Pending, declaration: &ItemSyntax<'_>, item: &mut Item) {
        if let Some(brace) = declaration.body() {
            let submodule = self.open_inline(parent, declaration, brace);
            return self.queue(submodule, parent, item);
        }

        let attributes = &declaration.attributes;
        let mut paths = BTreeSet::from([self.test_cfg.path_attribute(&parent.tokens, attributes)]);
        if self.keeps_disabled {
            let possible = Cfg::possible_paths(&parent.tokens, attributes);
            paths.extend(possible.into_iter().map(Some));
        }
        for path in paths {
            if let Some(submodule) = self.open_file(parent, declaration, path, item) {
                self.queue(submodule, parent, item);
            }
        }
    }

    /// Queues the `submodule` that the `item` of `parent` declares.
    fn queue(&mut self, mut submodule: Pending, parent: &Pending, item: &mut Item) {
        // The code is untrusted, so modules that are nested too deeply are not read.
        if submodule.path.len().max(submodule.folders.path_bytes()) > MAX_PATH_BYTES {
            return;
        }

        // A module can also limit itself to tests with an inner `#![cfg(test)]`.
        let inner_attributes = submodule.inner_attributes();
        let disables_itself = if self.keeps_disabled {
            self.cfg
                .limits_to_tests(&submodule.tokens, &inner_attributes)
        } else {
            self.cfg.disables(&submodule.tokens, &inner_attributes)
        };
        // A private module named `test` or `tests` is test code. A module with a qualifier such as
        // `pub` may have that name for another reason.
        let is_private_test_module =
            item.visibility.is_empty() && self.test_names.contains(item.name.as_str());
        item.is_test |= disables_itself || is_private_test_module;

        submodule.public_prefix.clone_from(&parent.public_prefix);
        if item.visibility == "pub" {
            let name = &self.files[&parent.file][item.name_bytes.clone()];
            submodule.public_prefix += &format!("{name}::");
        }

        submodule.is_test = parent.is_test || item.is_test;
        self.pending.push(submodule);
    }

    /// Returns the submodule `mod name { .. }` of `parent`, whose opening brace is at `brace`.
    fn open_inline(&self, parent: &Pending, declaration: &ItemSyntax<'_>, brace: usize) -> Pending {
        let tokens = &parent.tokens;
        let name = declaration.name();

        // The attribute may also be written inside the braces, as `#![path = ".."]`.
        let inner_attributes = tokens.attributes(brace + 1, AttributeStyle::Inner);
        let path_attribute = [&declaration.attributes, &inner_attributes]
            .into_iter()
            .find_map(|attributes| self.test_cfg.path_attribute(tokens, attributes));

        Pending {
            path: join(&parent.path, name),
            file: parent.file.clone(),
            tokens: Rc::clone(tokens),
            opening_brace: Some(brace),
            folders: parent
                .folders
                .of_inline_module(name, path_attribute.as_deref()),
            public_prefix: String::new(),
            is_test: false,
        }
    }

    /// Opens the file of the submodule that `declaration`, a `mod name;` in `parent`, declares.
    /// Returns `None` if the file was opened too often or does not exist. Records the file, or else
    /// its possible paths, in `item`.
    fn open_file(
        &mut self,
        parent: &Pending,
        declaration: &ItemSyntax<'_>,
        path_attribute: Option<String>,
        item: &mut Item,
    ) -> Option<Pending> {
        let name = declaration.name();

        let mut missing_files = Vec::new();
        for candidate in parent.folders.files_of(name, path_attribute.as_deref()) {
            if self.files.contains_key(&candidate.path) {
                item.file = Some(candidate.path.clone());
                return self.open(join(&parent.path, name), candidate);
            }
            // No uploaded file may go outside the Cargo package.
            if !candidate.path.starts_with("../") && !candidate.path.starts_with('/') {
                missing_files.push(candidate.path);
            }
        }

        item.missing_files = missing_files;
        None
    }
}
