//! The module tree of a crate, read from tokens and without recursion. Macros are not expanded.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::rc::Rc;

use super::cfg::{Cfg, is_test_attribute};
use super::sources::normalize;
use super::tokens::{AttributeStyle, Attributes, Tokens, with_lexer};
use moulinette_course::item_path::join;

mod syntax;

use syntax::ItemSyntax;

/// Maximum length of a module's path or folder, in bytes. Deeper modules are not read.
const MAX_PATH_BYTES: usize = 1000;
/// Names that make a private module a test item, unless the library uses it.
const TEST_NAMES: [&str; 2] = ["test", "tests"];

/// One module. Ranges and offsets are bytes of `file`.
#[derive(Debug)]
pub struct Module {
    /// The path from the crate root, such as `list::iter`. Empty for the root.
    pub path: String,
    /// The file that holds its items.
    pub file: String,
    /// The text after its inner attributes, up to its closing brace or the end of the file.
    pub body: Range<usize>,
    /// Whether it is a test item, or inside one.
    pub is_test: bool,
    /// The items that a build with `--test` has.
    pub items: Vec<Item>,
}

/// One item of a module.
#[derive(Debug)]
pub struct Item {
    /// Its text, with attributes.
    pub bytes: Range<usize>,
    /// Its first word after any qualifiers: `fn`, `mod`, `crate`, or the start of a macro's path.
    pub keyword: String,
    /// The name that it defines. Empty for `use` and `impl`, and `*` for a macro call.
    pub name: String,
    /// Whether it exists only for tests.
    pub is_test: bool,
    /// Whether it is a function with a test attribute.
    pub is_test_function: bool,
    /// Whether it defines macros for the items after it.
    pub defines_macros: bool,
    /// The file of a `mod name;`.
    pub file: Option<String>,
}

/// A module whose items are not read yet.
struct Pending {
    path: String,
    file: String,
    tokens: Rc<Tokens>,
    /// The index of the opening brace, for an inline module.
    opening_brace: Option<usize>,
    /// The folder of its submodules' files.
    folder: String,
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

/// Returns the modules of the crate whose root is `entry`, when it is built with `cfg` and
/// `--test`.
///
/// A module whose file is missing, or was already read as another module, is left out.
pub fn read(files: &BTreeMap<String, String>, entry: &str, cfg: &Cfg) -> Vec<Module> {
    with_lexer(|| {
        let mut reader = Reader::new(files, cfg, TEST_NAMES.into());
        let modules = reader.read_tree(entry);
        if reader.used_names.is_empty() {
            return modules;
        }

        // The library uses a module with such a name, so that name does not mark tests here.
        let unused_names = &reader.test_names - &reader.used_names;
        Reader::new(files, cfg, unused_names).read_tree(entry)
    })
}

/// Like [`read`], but only attributes make a test item, and never the name of a module.
pub fn read_by_attributes(files: &BTreeMap<String, String>, entry: &str, cfg: &Cfg) -> Vec<Module> {
    with_lexer(|| Reader::new(files, cfg, BTreeSet::new()).read_tree(entry))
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

/// Returns the folder of a relative path, with its final `/`, or an empty string.
pub fn parent(path: &str) -> &str {
    path.rfind('/').map_or("", |slash| &path[..=slash])
}

/// The state of reading one module tree.
struct Reader<'a> {
    files: &'a BTreeMap<String, String>,
    cfg: &'a Cfg,
    /// `cfg` with `--test`.
    test_cfg: Cfg,
    /// The names that make a private module a test item.
    test_names: BTreeSet<&'static str>,
    /// Those of them that begin or continue a path outside test items.
    used_names: BTreeSet<&'static str>,
    /// The files that were opened.
    seen: BTreeSet<String>,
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
            test_names,
            used_names: BTreeSet::new(),
            seen: BTreeSet::new(),
            pending: Vec::new(),
        }
    }

    /// Reads the crate root `entry`, and every module that it leads to.
    fn read_tree(&mut self, entry: &str) -> Vec<Module> {
        if let Some(root) = self.open(String::new(), entry.to_owned(), parent(entry).to_owned()) {
            self.pending.push(root);
        }

        let mut modules = Vec::new();
        while let Some(module) = self.pending.pop() {
            modules.push(self.read_module(&module));
        }
        modules
    }

    /// Opens `file` as the module `path`, unless it is missing or was opened before.
    fn open(&mut self, path: String, file: String, folder: String) -> Option<Pending> {
        let text = self.files.get(&file)?;
        let is_new = self.seen.insert(file.clone());
        if !is_new {
            return None;
        }

        Some(Pending {
            path,
            file,
            tokens: Rc::new(Tokens::read(text)),
            opening_brace: None,
            folder,
            is_test: false,
        })
    }

    /// Reads the items of a module that a build with `--test` has, and queues its submodules.
    fn read_module(&mut self, module: &Pending) -> Module {
        let tokens = &*module.tokens;
        let first_item = module.inner_attributes().end;

        let mut items = Vec::new();
        let mut at = first_item;
        while !tokens.is_end(at) {
            let syntax = ItemSyntax::read(tokens, at);
            at = syntax.end;
            if self.test_cfg.disables(tokens, &syntax.attributes) {
                continue;
            }

            let item = self.read_item(module, &syntax);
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
            file: module.file.clone(),
            body: self.body(module, first_item),
            is_test: module.is_test,
            items,
        }
    }

    /// Returns the bytes for [`Module::body`]. `first_item` is the token after the inner
    /// attributes.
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

    /// Records the test names that `::` follows in `code`, as in `test::helper()`.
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

    /// Describes an item of `module`. If it is a submodule, also queues that to be read.
    fn read_item(&mut self, module: &Pending, syntax: &ItemSyntax<'_>) -> Item {
        let tokens = &*module.tokens;
        let attributes = &syntax.attributes;
        let mut item = Item {
            bytes: tokens.bytes(syntax.start).start..tokens.bytes(syntax.end - 1).end,
            keyword: syntax.keyword().to_owned(),
            name: syntax.name().to_owned(),
            // The caller passes only items that exist with `--test`. If an ordinary build disables
            // this one, it exists only for tests.
            is_test: self.cfg.disables(tokens, attributes),
            is_test_function: attributes
                .list
                .iter()
                .any(|attribute| is_test_attribute(tokens, attribute.name)),
            defines_macros: syntax.keyword() == "macro_rules" || syntax.has_attribute("macro_use"),
            file: None,
        };

        if item.keyword == "mod"
            && let Some(mut child) = self.find_submodule(module, syntax)
        {
            // A module can also limit itself to tests with an inner `#![cfg(test)]`.
            let disables_itself = self.cfg.disables(&child.tokens, &child.inner_attributes());
            // A private module named `test` or `tests` is test code. One with a qualifier such as
            // `pub` may have that name for another reason.
            let is_private_test_module =
                !syntax.has_qualifiers() && self.test_names.contains(syntax.name());
            item.is_test |= disables_itself || is_private_test_module;

            let has_own_file = child.opening_brace.is_none();
            if has_own_file {
                item.file = Some(child.file.clone());
            }

            child.is_test = module.is_test || item.is_test;
            self.pending.push(child);
        }
        item
    }

    /// Finds the submodule that a `mod` item of `module` declares, by the rules of the Rust
    /// Reference, "Module source filenames".
    ///
    /// Returns `None` if its file is missing or was already read, or if its path is too long.
    fn find_submodule(
        &mut self,
        module: &Pending,
        declaration: &ItemSyntax<'_>,
    ) -> Option<Pending> {
        let name = declaration.name();
        let module_path = join(&module.path, name);

        // `folder` is the submodule's place on disk, followed by `/`. For `mod clock;` in
        // `src/lib.rs`, it is `src/clock/`. With `#[path = "time.rs"]`, it is `src/time.rs/`.
        // Outside inline modules, `#[path]` is relative to the file that has the attribute.
        let is_parent_inline = module.opening_brace.is_some();
        let explicit_path = declaration.path_attribute();
        let folder = match explicit_path {
            Some(explicit) if !is_parent_inline => {
                format!("{}{explicit}/", parent(&module.file))
            }
            Some(explicit) => format!("{}{explicit}/", module.folder),
            None => format!("{}{name}/", module.folder),
        };
        if module_path.len() > MAX_PATH_BYTES || folder.len() > MAX_PATH_BYTES {
            return None;
        }

        // An inline module, `mod name { .. }`, has braces two tokens after its keyword.
        let after_name = declaration.keyword_at + 2;
        let is_inline = module.tokens.group(after_name).is_some();
        if is_inline {
            return Some(Pending {
                path: module_path,
                file: module.file.clone(),
                tokens: Rc::clone(&module.tokens),
                opening_brace: Some(after_name),
                folder,
                is_test: false,
            });
        }

        // Normalizing also removes the final `/`.
        let location = normalize(&folder)?;
        if explicit_path.is_some() {
            // The attribute names the file itself, and its submodules are next to it.
            let own_folder = parent(&location).to_owned();
            return self.open(module_path, location, own_folder);
        }

        let candidates = [format!("{location}.rs"), format!("{location}/mod.rs")];
        let file = candidates
            .into_iter()
            .find(|file| self.files.contains_key(file))?;
        self.open(module_path, file, folder)
    }
}
