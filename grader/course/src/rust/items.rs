//! Lists the items of Rust code, with their names, their positions and whether they are tests.

use std::ops::Range;

use super::cfg::{Cfg, is_test_attribute};
use super::fields::{self, Field};
use super::imports::{self, Import};
use super::source_edit::patch;
use super::tokens::{AttributeStyle, Tokens, with_lexer};

mod syntax;
#[cfg(test)]
mod tests;

pub(super) use syntax::ItemSyntax;

/// A private module with one of these names counts as test code, unless library code uses the
/// module.
pub(super) const TEST_NAMES: [&str; 2] = ["test", "tests"];

/// The deepest nesting at which items are read. The limit bounds the recursion.
const MAX_DEPTH: usize = 128;

/// One item of a module, an `impl`, a trait or a macro call. All positions are bytes of its file.
#[derive(Debug, Clone, Default)]
pub struct Item {
    /// The range of the item, including its attributes.
    pub bytes: Range<usize>,
    /// The item's first word after any qualifiers: `fn`, `mod`, `crate`, or the start of a macro's
    /// path.
    pub keyword: String,
    /// The offset of the keyword.
    pub keyword_start: usize,
    /// The name that the item defines. It is empty for `use` and `impl`, and `*` for a macro call.
    pub name: String,
    /// The range of the name, if the item [has one](Self::has_name).
    pub name_bytes: Range<usize>,
    /// A text that two versions of the item share, such as `fn double`, `impl Stack`,
    /// `impl From<u8> for Id` or `proptest!`.
    pub label: String,
    /// The visibility, such as `pub(crate)`. Empty for a private item.
    pub visibility: String,
    /// The first word of each attribute.
    pub attributes: Vec<String>,
    /// The range of the item's braces, or of the brackets of a macro call or a tuple struct.
    pub body: Option<Range<usize>>,
    /// The items in the body of an `impl`, a trait or a macro call. [`read`] also lists the items
    /// of an inline module here.
    pub children: Vec<Item>,
    /// The name of the type of an `impl`, unless the type has no name, like a slice.
    pub type_name: Option<String>,
    /// The name of the trait that the item declares or implements.
    pub trait_name: Option<String>,
    /// The fields of a struct or a union, or the variants of an enum.
    pub fields: Vec<Field>,
    /// The imports of a `use` item.
    pub imports: Vec<Import>,
    /// Whether the item exists only for tests, whatever is around it.
    pub is_test: bool,
    /// Whether the item is a function with a test attribute.
    pub is_test_function: bool,
    /// Whether the item defines macros for the items after it.
    pub defines_macros: bool,
    /// For a `mod name;` in a [crate](super::modules), the file that holds the module.
    pub file: Option<String>,
    /// For such a module whose file does not exist, the paths at which the compiler looks for it.
    pub missing_files: Vec<String>,
}

/// Returns the items of the file `text`, including those that `cfg` turns off. A text that cannot
/// be split into tokens has none.
pub fn read(text: &str, cfg: &Cfg) -> Vec<Item> {
    with_lexer(|| of_tokens(&Tokens::read(text), cfg))
}

/// Like [`read`], for the `tokens` of a file.
pub fn of_tokens(tokens: &Tokens, cfg: &Cfg) -> Vec<Item> {
    read_list(tokens, 0, cfg, 0)
}

/// Returns `items` and their children at any depth, in source order, each with the item around it.
pub fn walk(items: &[Item]) -> impl Iterator<Item = (&Item, Option<&Item>)> {
    let mut pending = Vec::from_iter(items.iter().rev().map(|item| (item, None)));
    std::iter::from_fn(move || {
        let (item, parent) = pending.pop()?;
        pending.extend(item.children.iter().rev().map(|child| (child, Some(item))));
        Some((item, parent))
    })
}

/// Reads the items from the token `start` to the end of its group, which is inside `depth` items.
fn read_list(tokens: &Tokens, start: usize, cfg: &Cfg, depth: usize) -> Vec<Item> {
    let mut items = Vec::new();
    let mut at = tokens.attributes(start, AttributeStyle::Inner).end;
    while depth < MAX_DEPTH && !tokens.is_end(at) {
        let syntax = ItemSyntax::read(tokens, at);
        at = syntax.end;

        let mut item = Item::new(&syntax, cfg, depth);
        if item.keyword == "mod" {
            item.is_test |= item.visibility.is_empty() && TEST_NAMES.contains(&syntax.name());
            if let Some(brace) = syntax.body() {
                let inner_attributes = tokens.attributes(brace + 1, AttributeStyle::Inner);
                item.is_test |= cfg.limits_to_tests(tokens, &inner_attributes);
                item.children = read_list(tokens, brace + 1, cfg, depth + 1);
            }
        }
        items.push(item);
    }
    items
}

impl Item {
    /// Describes an item that is inside `depth` other items. The contents of a module are not read.
    pub(super) fn new(syntax: &ItemSyntax<'_>, cfg: &Cfg, depth: usize) -> Self {
        let tokens = syntax.tokens;
        let keyword = syntax.keyword();
        let after_attributes = syntax.attributes.end;
        let mut item = Self {
            bytes: tokens.bytes_of(&(syntax.start..syntax.end)),
            keyword: keyword.to_owned(),
            keyword_start: tokens.bytes(syntax.keyword_at.min(syntax.end - 1)).start,
            name: syntax.name().to_owned(),
            label: syntax.label(),
            visibility: tokens.compact(after_attributes..tokens.after_visibility(after_attributes)),
            name_bytes: tokens.bytes(syntax.name_at().min(syntax.end - 1)),
            is_test: cfg.limits_to_tests(tokens, &syntax.attributes),
            defines_macros: keyword == "macro_rules",
            ..Self::default()
        };

        for attribute in &syntax.attributes.list {
            let name = tokens.word(attribute.name).unwrap_or_default();
            item.is_test_function |= is_test_attribute(tokens, attribute.name);
            item.defines_macros |= name == "macro_use";
            item.attributes.push(name.to_owned());
        }

        match keyword {
            "impl" => syntax.describe_impl(&mut item),
            "trait" => item.trait_name = Some(shorten(&item.name)),
            "use" => item.imports = imports::read(tokens, syntax.keyword_at + 1..syntax.end),
            _ => {}
        }

        if let Some(open) = syntax.body() {
            item.body = Some(tokens.bytes_of(&(open..tokens.after(open))));
            match keyword {
                "const" | "fn" | "macro_rules" | "mod" | "static" | "type" | "use" => {}
                "enum" | "struct" | "union" => {
                    item.fields = fields::read(tokens, open, keyword == "enum")
                }
                _ => item.children = read_list(tokens, open + 1, cfg, depth + 1),
            }
        }
        item
    }

    /// Parses the item without the bodies of its functions and modules, which may have errors.
    /// `text` is the item's file. Positions in the result count from the start of the item.
    ///
    /// The parser is recursive, so it must not get a student's code.
    pub fn parse<T: syn::parse::Parse>(&self, text: &str) -> Option<T> {
        let start = self.bytes.start;
        let mut patches = Vec::new();
        for item in self.children.iter().chain([self]) {
            if let ("fn" | "mod", Some(body)) = (item.keyword.as_str(), &item.body) {
                patches.push((body.start - start..body.end - start, "{}".to_owned()));
            }
        }
        syn::parse_str(&patch(&text[self.bytes.clone()], patches)).ok()
    }

    /// Returns whether other code can refer to the item by its name.
    pub fn has_name(&self) -> bool {
        !matches!(self.name.as_str(), "" | "_" | "*")
    }

    /// Returns whether the item is a call of a macro.
    pub fn is_macro_call(&self) -> bool {
        self.name == "*"
    }

    /// Returns whether the item is an `impl` without a trait.
    pub fn is_inherent_impl(&self) -> bool {
        self.keyword == "impl" && self.trait_name.is_none()
    }

    /// Returns whether the item is a test function, or has one among its children at any depth.
    pub fn has_tests(&self) -> bool {
        self.is_test_function || self.children.iter().any(Self::has_tests)
    }

    /// Returns the name that comes before the members of an `impl` or a trait, as in `Stack::push`.
    pub fn owner_name(&self) -> Option<&str> {
        self.type_name.as_deref().or(self.trait_name.as_deref())
    }

    /// Returns the parts by which two versions of a module are matched, each with its label. That
    /// is the item itself, or each member of an `impl` without a trait, since a type can have many
    /// such blocks.
    pub fn parts(&self) -> Vec<(String, &Self)> {
        // Calls such as `thread_local!` differ in what they define.
        if self.is_macro_call()
            && let Some(first) = self.children.iter().find(|it| it.keyword == "static")
        {
            return vec![(first.label.clone(), self)];
        }
        if !self.is_inherent_impl() {
            return vec![(self.label.clone(), self)];
        }

        let owner = self.owner_name().unwrap_or_default();
        let label = |member: &Self| format!("{} {owner}::{}", member.keyword, member.name);
        self.children.iter().map(|it| (label(it), it)).collect()
    }

    /// Returns `use` items for those imports of this item that `is_kept` accepts. `text` is the
    /// item's file. Each new item has the attributes and the visibility of this item.
    pub fn select_imports(&self, text: &str, is_kept: impl Fn(&Import) -> bool) -> Vec<String> {
        if self.imports.iter().all(&is_kept) {
            return vec![text[self.bytes.clone()].to_owned()];
        }

        let start = &text[self.bytes.start..self.keyword_start];
        let kept = self.imports.iter().filter(|import| is_kept(import));
        kept.map(|it| format!("{start}use {};", it.to_code()))
            .collect()
    }
}

/// Returns the start of a `name` that is about to be copied for each part of its item. Copies of a
/// long name could be much larger than the file.
pub fn shorten(name: &str) -> String {
    const MAX_BYTES: usize = 128;
    name[..name.floor_char_boundary(MAX_BYTES)].to_owned()
}
