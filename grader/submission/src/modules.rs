//! The module tree of a crate, read from tokens and without recursion. Macros are not expanded.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::rc::Rc;

use proc_macro2::Delimiter;

use super::cfg::{Cfg, is_test_attribute};
use super::sources::normalize;
use super::tokens::{Kind, Tokens, with_lexer};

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
    open: Option<usize>,
    /// The folder of its submodules' files.
    folder: String,
    is_test: bool,
}

/// Returns the modules of the crate whose root is `entry`, when it is built with `cfg` and `--test`.
///
/// A module whose file is missing, or was already read as another module, is left out.
pub fn read(files: &BTreeMap<String, String>, entry: &str, cfg: &Cfg) -> Vec<Module> {
    let read_tree = |test_names| {
        let mut reader = Reader {
            files,
            cfg,
            test_cfg: cfg.with_test(),
            test_names,
            used_names: BTreeSet::new(),
            seen: BTreeSet::new(),
            pending: Vec::new(),
        };
        let root = reader.open(String::new(), entry.to_owned(), parent(entry).to_owned());
        reader.pending.extend(root);
        let modules =
            std::iter::from_fn(|| reader.pending.pop().map(|module| reader.module(&module)));
        (Vec::from_iter(modules), reader.used_names)
    };
    with_lexer(|| match read_tree(TEST_NAMES.into()) {
        (modules, used) if used.is_empty() => modules,
        (_, used) => read_tree(&BTreeSet::from(TEST_NAMES) - &used).0,
    })
}

/// Returns whether an inner attribute of the crate root `text` removes the whole crate from a build
/// with `cfg` and `--test`.
pub fn is_configured_out(text: &str, cfg: &Cfg) -> bool {
    with_lexer(|| {
        let (tokens, cfg) = (Tokens::read(text), cfg.with_test());
        let (names, _) = attributes(&tokens, 0, true);
        names.iter().any(|name| cfg.disables(&tokens, *name, 0))
    })
}

/// Returns the folder of a relative path, with its final `/`, or an empty string.
pub fn parent(path: &str) -> &str {
    path.rfind('/').map_or("", |slash| &path[..=slash])
}

struct Reader<'a> {
    files: &'a BTreeMap<String, String>,
    cfg: &'a Cfg,
    test_cfg: Cfg,
    /// The names that make a private module a test item.
    test_names: BTreeSet<&'static str>,
    /// Those of them that begin or continue a path outside test items.
    used_names: BTreeSet<&'static str>,
    seen: BTreeSet<String>,
    pending: Vec<Pending>,
}

impl Reader<'_> {
    fn open(&mut self, path: String, file: String, folder: String) -> Option<Pending> {
        let text = self.files.get(&file)?;
        self.seen.insert(file.clone()).then(|| Pending {
            path,
            file,
            tokens: Rc::new(Tokens::read(text)),
            open: None,
            folder,
            is_test: false,
        })
    }

    fn module(&mut self, module: &Pending) -> Module {
        let tokens = &*module.tokens;
        let (_, mut at) = attributes(tokens, module.open.map_or(0, |open| open + 1), true);
        let end = match module.open.and_then(|open| tokens.group(open)) {
            Some((_, close)) => tokens.span(close).byte_range().start,
            None => self.files[&module.file].len(),
        };
        let has_item = |at| tokens.siblings(at).next().is_some();
        let start = if has_item(at) {
            tokens.span(at).byte_range().start
        } else {
            end
        };
        let mut items = Vec::new();
        while has_item(at) {
            let (names, first) = attributes(tokens, at, false);
            let keyword = skip_qualifiers(tokens, first);
            let next = item_end(tokens, keyword).max(tokens.after(at));
            if !names
                .iter()
                .any(|name| self.test_cfg.disables(tokens, *name, 0))
            {
                let bytes =
                    tokens.span(at).byte_range().start..tokens.span(next - 1).byte_range().end;
                let item = self.item(module, bytes, &names, first..keyword);
                if !(module.is_test || item.is_test || item.keyword == "mod") {
                    let paths = (keyword..next).filter(|at| tokens.separator(at + 1));
                    let used = paths.filter_map(|at| self.test_names.get(tokens.word(at)?));
                    self.used_names.extend(used);
                }
                items.push(item);
            }
            at = next;
        }
        Module {
            path: module.path.clone(),
            file: module.file.clone(),
            body: start..end,
            is_test: module.is_test,
            items,
        }
    }

    /// Reads an item, given the indices of its attributes' names and of its qualifiers.
    fn item(
        &mut self,
        module: &Pending,
        bytes: Range<usize>,
        names: &[usize],
        qualifiers: Range<usize>,
    ) -> Item {
        let (tokens, at) = (&*module.tokens, qualifiers.end);
        let keyword = tokens.word(at).unwrap_or_default();
        let name = match keyword {
            "macro_rules" => tokens.word(at + 2),
            "static" if tokens.keyword(at + 1) == Some("mut") => tokens.word(at + 2),
            "impl" | "use" => None,
            _ if tokens.punct(at + 1, '!') || tokens.punct(at + 1, ':') => Some("*"),
            _ => tokens.word(at + 1),
        };
        let mut item = Item {
            bytes,
            keyword: keyword.to_owned(),
            name: name.unwrap_or_default().to_owned(),
            is_test: names.iter().any(|name| self.cfg.disables(tokens, *name, 0)),
            is_test_function: names.iter().any(|name| is_test_attribute(tokens, *name)),
            defines_macros: keyword == "macro_rules"
                || names
                    .iter()
                    .any(|name| tokens.word(*name) == Some("macro_use")),
            file: None,
        };
        if keyword == "mod"
            && let Some(mut child) = self.submodule(module, &item.name, names, at + 2)
        {
            let (inner, _) = attributes(&child.tokens, child.open.map_or(0, |open| open + 1), true);
            let is_disabled = |cfg: &Cfg| {
                inner
                    .iter()
                    .any(|name| cfg.disables(&child.tokens, *name, 0))
            };
            // A public module may have this name for another reason.
            item.is_test |= is_disabled(self.cfg)
                || qualifiers.is_empty() && self.test_names.contains(&*item.name);
            item.file = child.open.is_none().then(|| child.file.clone());
            child.is_test = module.is_test || item.is_test;
            self.pending.push(child);
        }
        item
    }

    /// Finds a submodule by the rules of the Rust Reference, "Module source filenames". `body` is
    /// the index of the token after its name.
    fn submodule(
        &mut self,
        module: &Pending,
        name: &str,
        attributes: &[usize],
        body: usize,
    ) -> Option<Pending> {
        let tokens = &module.tokens;
        let path = match &*module.path {
            "" => name.to_owned(),
            outer => format!("{outer}::{name}"),
        };
        let explicit = attributes.iter().find_map(|at| match tokens.kind(at + 2)? {
            Kind::Literal(text) if tokens.word(*at) == Some("path") => Some(text.trim_matches('"')),
            _ => None,
        });
        let folder = match explicit {
            Some(explicit) if module.open.is_none() => {
                format!("{}{explicit}/", parent(&module.file))
            }
            _ => format!("{}{}/", module.folder, explicit.unwrap_or(name)),
        };
        if path.len().max(folder.len()) > MAX_PATH_BYTES {
            return None;
        }
        if tokens.group(body).is_some() {
            return Some(Pending {
                path,
                file: module.file.clone(),
                tokens: Rc::clone(tokens),
                open: Some(body),
                folder,
                is_test: false,
            });
        }
        let stem = normalize(&folder)?;
        if explicit.is_some() {
            return self.open(path, stem.clone(), parent(&stem).to_owned());
        }
        let mut candidates = [format!("{stem}.rs"), format!("{stem}/mod.rs")].into_iter();
        let file = candidates.find(|file| self.files.contains_key(file))?;
        self.open(path, file, folder)
    }
}

/// Returns the indices of the names of the inner or outer attributes at `at`, and the index after.
fn attributes(tokens: &Tokens, mut at: usize, inner: bool) -> (Vec<usize>, usize) {
    let mut names = Vec::new();
    while let Some((name, end)) = tokens
        .attribute(at)
        .filter(|_| tokens.punct(at + 1, '!') == inner)
    {
        names.push(name);
        at = end;
    }
    (names, at)
}

/// Returns the index of the first token that is not a visibility or a qualifier such as `async`.
fn skip_qualifiers(tokens: &Tokens, start: usize) -> usize {
    let is_qualifier = |at: &usize| match tokens.keyword(*at) {
        Some("const") => matches!(
            tokens.keyword(at + 1),
            Some("fn" | "unsafe" | "async" | "extern")
        ),
        Some(word) => matches!(word, "pub" | "async" | "unsafe" | "extern"),
        None => matches!(
            tokens.kind(*at),
            Some(Kind::Literal(_) | Kind::Open(Delimiter::Parenthesis, _))
        ),
    };
    let last = tokens.siblings(start).take_while(is_qualifier).last();
    last.map_or(start, |at| tokens.after(at))
}

/// Returns the index after the item whose keyword is at `start`.
fn item_end(tokens: &Tokens, start: usize) -> usize {
    let needs_semicolon = matches!(
        tokens.keyword(start),
        Some("use" | "const" | "static" | "type")
    );
    let mut end = start;
    for at in tokens.siblings(start) {
        end = tokens.after(at);
        // Braces before `>` or `,` are an argument of a generic type.
        let is_body = matches!(tokens.group(at), Some((Delimiter::Brace, _)))
            && !tokens.punct(end, '>')
            && !tokens.punct(end, ',');
        if tokens.punct(at, ';') || is_body && !needs_semicolon {
            break;
        }
    }
    end
}
