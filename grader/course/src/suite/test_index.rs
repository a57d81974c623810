//! Finds the modules and test functions in the sources of a test program.
//!
//! The compiler has listed the tests already. A [`TestIndex`] only tells where each test is written.

use std::ops::Range;

use super::Suite;
use super::listing::{Listed, TargetKind};
use crate::rust::item_path::join;
use crate::rust::items::{self, Item};
use crate::rust::modules::{self, Module};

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
    /// The index in [`TestIndex::sources`] of the code that holds the declaration.
    pub(super) source: usize,
    /// The byte range of the declaration, including its attributes, in the code that holds it.
    pub(super) bytes: Range<usize>,
    pub(super) is_module: bool,
    /// Whether the declaration is a module that offers functions, types or macros to other modules.
    pub(super) has_exports: bool,
}

/// The files, modules and functions of one test program. The index is empty for a program of
/// doctests.
#[derive(Debug, Default)]
pub(super) struct TestIndex {
    pub(super) sources: Vec<Source>,
    pub(super) declarations: Vec<Declaration>,
}

impl TestIndex {
    /// Reads the code of the test program `listed`. A file that is missing or invalid counts as
    /// empty.
    pub(super) fn read(suite: &Suite, listed: &Listed) -> Self {
        let mut reader = Reader {
            suite,
            listed,
            modules: Vec::new(),
            index: Self::default(),
        };

        if listed.kind == TargetKind::Test
            && let Some(target) = suite.target(listed)
        {
            reader.modules = modules::read(&suite.rust_texts(), &target.path, &suite.cfg());
            reader.add_file(&target.path, "");
        }

        for (index, item) in listed.unit_tests.items.iter().enumerate() {
            let has_name = !matches!(item.name.as_str(), "" | "_" | "*");
            let source = Source {
                store: Store::UnitItem(index),
                file: item.file.clone(),
                path: has_name.then(|| join(&item.module, &item.name)),
            };
            reader.add_source(source, &item.text, &item.module);
        }
        reader.index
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

/// Builds the index of one test program. Each method that adds code returns whether that code
/// offers other modules any item besides tests.
struct Reader<'a> {
    suite: &'a Suite,
    listed: &'a Listed,
    /// The modules of an integration test.
    modules: Vec<Module>,
    index: TestIndex,
}

impl Reader<'_> {
    /// Adds the `file` that holds the module with the path `module`.
    fn add_file(&mut self, file: &str, module: &str) -> bool {
        let (store, text) = match (
            self.listed.unit_tests.modules.get(file),
            self.suite.files.get(file),
        ) {
            (Some(text), _) => (Store::UnitModule, text.into()),
            (None, Some(bytes)) => (Store::File, String::from_utf8_lossy(bytes)),
            (None, None) => return false,
        };

        let source = Source {
            store,
            file: file.to_owned(),
            path: Some(module.to_owned()),
        };
        self.add_source(source, &text, module)
    }

    fn add_source(&mut self, source: Source, text: &str, module: &str) -> bool {
        self.index.sources.push(source);
        let items = items::read(text, &self.suite.cfg());
        self.add_items(&items, text, module, self.index.sources.len() - 1)
    }

    /// Adds the `items` of `module`, which are in `text`, the source with the index `source`.
    fn add_items(&mut self, items: &[Item], text: &str, module: &str, source: usize) -> bool {
        let mut exports_any = false;
        for item in items {
            // The compiler lists a raw identifier with its prefix.
            let path = join(module, &text[item.name_bytes.clone()]);

            let is_module = item.keyword == "mod";
            let mut has_exports = item.defines_macros;
            if is_module && item.body.is_some() {
                has_exports |= self.add_items(&item.children, text, &path, source);
            } else if is_module && let Some(file) = self.find_file(&text[item.bytes.clone()], &path)
            {
                has_exports |= self.add_file(&file, &path);
            }

            // A test, or a module of only tests, is no helper even if it is `pub`.
            let has_tests = self.listed.tests.iter().any(|test| is_below(test, &path));
            exports_any |= (has_exports || !has_tests) && !item.visibility.is_empty();

            if is_module || (item.keyword == "fn" && !item.attributes.is_empty()) {
                self.index.declarations.push(Declaration {
                    path,
                    source,
                    bytes: item.bytes.clone(),
                    is_module,
                    has_exports,
                });
            }
        }
        exports_any
    }

    /// Returns the file of the module at `path`, which has this `declaration`.
    fn find_file(&self, declaration: &str, path: &str) -> Option<String> {
        if let Some(rest) = declaration.strip_prefix("#[path = \"$crate/") {
            return rest.split('"').next().map(str::to_owned);
        }

        let path = path.replace("r#", "");
        let module = self.modules.iter().find(|module| module.path == path)?;
        Some(module.file.clone())
    }
}

/// Returns whether the item `path` is the item `outer` or is inside `outer`. An empty `outer`
/// stands for the whole crate.
pub(super) fn is_below(path: &str, outer: &str) -> bool {
    match path.strip_prefix(outer) {
        Some(rest) => outer.is_empty() || rest.is_empty() || rest.starts_with("::"),
        None => false,
    }
}
