//! Reads the compiler's account of a crate: its items, the items that each uses, and its loops.
//!
//! The *HIR* (`-Zunpretty=hir-tree`) is the crate after `cfg`, macros and the resolution of paths.
//! The *THIR* (`-Zunpretty=thir-flat`) adds the methods that are called. Both dumps have a section
//! for each item, and one value on each line. Their format is not stable, so
//! [`validate`](super::validate) first tries this reader on a known crate.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, BufRead};
use std::mem;
use std::ops::Range;

use super::builds::Place;

/// The start of a line with a field of the item itself, and not of one of its parts.
const ITEM_INDENT: &str = "                ";

/// The functions in `core::fmt` that a panic with a constant message calls.
const CONSTANT_MESSAGES: [&str; 3] = ["from_str", "from_str_nonconst", "new_const"];

/// The words with which an item can start.
const ITEM_KEYWORDS: [&str; 15] = [
    "async",
    "const",
    "enum",
    "extern",
    "fn",
    "impl",
    "macro_rules",
    "mod",
    "pub",
    "static",
    "struct",
    "trait",
    "type",
    "union",
    "unsafe",
];

/// Returns the student's code between two positions of a file, or `None` for any other file. A
/// position is a line and a column.
pub(super) type Locate<'f, 'a> = &'f dyn Fn(&str, Range<(usize, usize)>) -> Option<Place<'a>>;

/// The kinds of item that lints tell apart.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Kind {
    /// A function, a constant, a static or a macro.
    Code,
    /// A struct, an enum or a union.
    Type,
    /// A type alias or an associated type.
    Alias,
    Trait,
    Impl,
    Import,
    #[default]
    Other,
}

/// An item of a crate. Other items are named by their `path`.
#[derive(Debug, Default)]
pub(super) struct Item<'a> {
    /// The compiler's name for the item, such as `lists[c6f5]::{impl#0}::push`.
    pub(super) path: String,
    /// The name that the item defines or imports.
    pub(super) name: String,
    pub(super) kind: Kind,
    /// The item's code, if it is the student's.
    pub(super) place: Option<Place<'a>>,
    /// Whether the item is written in a file that is not the student's.
    pub(super) is_foreign: bool,
    /// The file and the offset at which each expression and other part starts. A macro can put code
    /// from outside `place` into the item.
    pub(super) starts: BTreeSet<(&'a str, usize)>,
    /// The items that are used outside the body: in a signature, a field or the header of an
    /// `impl`.
    pub(super) signature: BTreeSet<String>,
    /// The items that are used in the body.
    pub(super) body: BTreeSet<String>,
    /// The item of a trait that this item implements.
    pub(super) implements: Option<String>,
    /// Whether the body formats a value.
    pub(super) formats: bool,
    /// The keyword and the place of each loop that the student wrote.
    pub(super) loops: Vec<(&'static str, Place<'a>)>,
}

/// The state of reading the section of one item in the HIR.
#[derive(Default)]
struct Section<'a> {
    item: Item<'a>,
    is_in_body: bool,
    /// The keyword of the loop whose span comes next.
    pending_loop: Option<&'static str>,
    /// Whether the next item that is named is the item that this one implements.
    expects_trait_item: bool,
    /// Whether the next line has the name that an import defines.
    expects_name: bool,
    /// The name of each import of a `use` item, and the items that its path names.
    imports: Vec<(String, BTreeSet<String>)>,
}

/// Returns the items in a dump of the HIR.
pub(super) fn read_hir<'a>(
    dump: impl BufRead,
    locate: Locate<'_, 'a>,
) -> io::Result<Vec<Item<'a>>> {
    let mut sections: Vec<Section<'a>> = Vec::new();
    for line in dump.lines() {
        let line = line?;
        if let Some(path) = heading(&line) {
            let item = Item {
                path: path.to_owned(),
                name: last_segment(path).to_owned(),
                ..Item::default()
            };
            sections.push(Section {
                item,
                ..Section::default()
            });
        } else if let Some(section) = sections.last_mut() {
            section.read(&line, locate);
        }
    }
    Ok(sections.into_iter().flat_map(Section::into_items).collect())
}

/// Adds to `items` the uses that a dump of the THIR shows.
pub(super) fn read_thir(dump: impl BufRead, items: &mut [Item<'_>]) -> io::Result<()> {
    let mut indices = BTreeMap::new();
    for (index, item) in items.iter().enumerate() {
        if item.kind == Kind::Code && item.path.contains("::") {
            let same_path: &mut Vec<usize> = indices.entry(item.path.clone()).or_default();
            same_path.push(index);
        }
    }

    let mut owners: &[usize] = &[];
    for line in dump.lines() {
        let line = line?;
        // A closure has a section of its own, with a path below that of its function.
        if let Some(path) = heading(&line) {
            let found = ancestors(path).find_map(|path| indices.get(path));
            owners = found.map_or(&[], Vec::as_slice);
            continue;
        }

        for path in paths_in(line.trim_ascii_start()) {
            for owner in owners {
                items[*owner].formats |= is_formatting(path);
                items[*owner].body.insert(path.to_owned());
            }
        }
    }
    Ok(())
}

impl<'a> Section<'a> {
    fn read(&mut self, line: &str, locate: Locate<'_, 'a>) {
        let value = line.trim_ascii_start();
        let is_own_field = !self.is_in_body && line.strip_prefix(ITEM_INDENT) == Some(value);

        if self.expects_name {
            self.expects_name = false;
            let name = last_segment(value.trim_end_matches(',')).to_owned();
            self.imports
                .push((name, mem::take(&mut self.item.signature)));
        }
        match value {
            "bodies: {" => self.is_in_body = true,
            "ForLoop," => self.pending_loop = Some("for"),
            "While," => self.pending_loop = Some("while"),
            "Loop," => self.pending_loop = Some("loop"),
            "trait_item_def_id: Ok(" => self.expects_trait_item = true,
            "Single(" | "kind: Single(" => self.expects_name = self.item.kind == Kind::Import,
            // The paths before this one belong to a glob, or to the prefix of a list.
            "prefix: Path {" if self.item.kind == Kind::Import => self.item.signature.clear(),
            _ => {}
        }
        if is_own_field && let Some(kind) = value.strip_prefix("kind: ") {
            self.item.kind = parse_kind(kind);
        }

        // A span is the field `span`, or an element of a tuple.
        let field = value.strip_prefix("span: ");
        if let Some((file, positions)) = parse_span(field.unwrap_or(value)) {
            let place = locate(file, positions);
            self.add_span(place, field.is_some(), is_own_field);
        }

        // The field `owner_id` lists the items inside this item, which need not be used.
        if !value.starts_with("owner_id: ") {
            paths_in(value).for_each(|path| self.add_use(path));
        }
    }

    /// Returns the section's item, or one item for each name that a `use` imports. Since Rust 1.100,
    /// `use a::{b, c}` is one section.
    fn into_items(self) -> Vec<Item<'a>> {
        if self.imports.is_empty() {
            return vec![self.item];
        }

        let mut items = Vec::new();
        for (index, (name, signature)) in self.imports.into_iter().enumerate() {
            items.push(Item {
                path: format!("{}#{index}", self.item.path),
                name,
                kind: Kind::Import,
                place: self.item.place.clone(),
                is_foreign: self.item.is_foreign,
                starts: self.item.starts.clone(),
                signature,
                ..Item::default()
            });
        }
        items
    }

    /// Records a span, whose `place` is `None` outside the student's files. `is_field` says whether
    /// the span is that of a whole node, and `is_own_field` whether that node is the item.
    fn add_span(&mut self, place: Option<Place<'a>>, is_field: bool, is_own_field: bool) {
        let keyword = self.pending_loop.take_if(|_| is_field);
        if is_field && is_own_field {
            self.item.is_foreign = place.is_none();
            self.item.place.clone_from(&place);
        }
        let Some(place) = place else {
            return;
        };

        if place.is_exact {
            self.item.starts.insert((place.path, place.bytes.start));
        }
        if let Some(keyword) = keyword
            && (place.text == keyword || !is_generated(&place))
        {
            self.item.loops.push((keyword, place));
        }
    }

    fn add_use(&mut self, path: &str) {
        if self.expects_trait_item {
            self.expects_trait_item = false;
            self.item.implements = Some(path.to_owned());
        } else if self.is_in_body {
            self.item.body.insert(path.to_owned());
        } else {
            self.item.signature.insert(path.to_owned());
        }
    }
}

/// Returns whether the loop or the item at `place` was generated by an attribute, a derive or an
/// `await`. The place of such code is the attribute, or a single word.
pub(super) fn is_generated(place: &Place<'_>) -> bool {
    // If the student's macros put an item together, its place may be only its first word.
    if ITEM_KEYWORDS.contains(&place.text) {
        return false;
    }

    let is_in_path = |c: char| c.is_alphanumeric() || c == '_' || c == ':';
    let is_path = !place.text.is_empty() && place.text.chars().all(is_in_path);
    is_path || (place.text.starts_with("#[") && place.text.ends_with(']'))
}

/// Returns `path`, then the path of the item around it, and so on.
pub(super) fn ancestors(path: &str) -> impl Iterator<Item = &str> {
    std::iter::successors(Some(path), |path| Some(path.rsplit_once("::")?.0))
}

/// Returns the name at the end of `path`, without the number that tells equal names apart.
pub(super) fn last_segment(path: &str) -> &str {
    let segment = path.rsplit("::").next().unwrap_or(path);
    let segment = segment.trim_start_matches("r#");
    segment.split('#').next().unwrap_or(segment)
}

/// Returns the path of the item whose section starts with `line`.
fn heading(line: &str) -> Option<&str> {
    line.starts_with("DefId(").then(|| paths_in(line).next())?
}

/// Returns the path in each `DefId(0:4 ~ PATH)` of a line.
fn paths_in(value: &str) -> impl Iterator<Item = &str> {
    // The ID of a node names the item around the node.
    let has_uses = value.contains('~') && !value.contains("HirId(");
    let searched = if has_uses { value } else { "" };

    let ids = searched.split("DefId(").skip(1);
    ids.filter_map(|id| Some(id.split_once(')')?.0.split_once(" ~ ")?.1))
}

fn parse_kind(value: &str) -> Kind {
    match value.trim_end_matches(['(', '{', ' ', ',']) {
        "Fn" | "Const" | "Static" | "Macro" => Kind::Code,
        "Struct" | "Enum" | "Union" => Kind::Type,
        "TyAlias" | "Type" => Kind::Alias,
        "Trait" => Kind::Trait,
        "Impl" => Kind::Impl,
        "Use" => Kind::Import,
        _ => Kind::Other,
    }
}

/// Parses a value such as `src/lib.rs:3:1: 4:2 (#0),` into a file and two positions.
fn parse_span(value: &str) -> Option<(&str, Range<(usize, usize)>)> {
    let (span, _context) = value.strip_suffix("),")?.rsplit_once(" (#")?;
    let mut parts = span.rsplitn(5, ':');
    let mut number = || parts.next()?.trim_start().parse::<usize>().ok();

    let end_column = number()?;
    let end_line = number()?;
    let column = number()?;
    let line = number()?;
    Some((parts.next()?, (line, column)..(end_line, end_column)))
}

/// Returns whether a use of the item `path` can run an `impl` of `Display` or `Debug`, other than
/// for the message of a failed `unwrap` or assertion that ends the program.
fn is_formatting(path: &str) -> bool {
    let name = last_segment(path);
    let is_in_fmt = path.contains("]::fmt::") && !CONSTANT_MESSAGES.contains(&name);
    is_in_fmt || matches!(name, "to_string" | "catch_unwind")
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The lines of `use a::{b as x, glob::*, c}` that the reader looks at, as one section.
    const MERGED_IMPORTS: &str = "DefId(0:8 ~ k[1]::{use#1}) => OwnerNodes {
                kind: Use(
                    UseTree {
                        prefix: Path {
                            DefId(0:3 ~ k[1]::a),
                        kind: Nested {
                            prefix: Path {
                                DefId(0:4 ~ k[1]::a::b),
                            kind: Single(
                                x#0,
                            DefId(0:9 ~ k[1]::{use#2}),
                            prefix: Path {
                                DefId(0:6 ~ k[1]::a::glob),
                            kind: Glob,
                            prefix: Path {
                                DefId(0:5 ~ k[1]::a::c),
                            kind: Single(
                                c#0,";

    #[test]
    fn each_name_of_a_merged_import_has_only_its_own_target() {
        let items = read_hir(MERGED_IMPORTS.as_bytes(), &|_, _| None).unwrap();

        let describe = |item: &Item<'_>| format!("{} {:?}", item.name, item.signature);
        assert_eq!(
            Vec::from_iter(items.iter().map(describe)),
            [r#"x {"k[1]::a::b"}"#, r#"c {"k[1]::a::c"}"#]
        );
    }
}
