//! Removes individual names from `use` items.
//!
//! An item is read as a tree, which branches at each pair of braces:
//!
//! ```text
//! use demo::{Stack, extra::{Deep, Flat as Level}};
//! ```
//!
//! has the leaves `Stack`, `Deep` and `Level`. An error marks the smallest subtrees that it touches
//! as lost: one at `Deep` marks that leaf, and one at `extra` marks both leaves below it.

use std::ops::Range;

use syn::{ItemUse, UseTree};

use super::Module;
use moulinette_course::rust::source_edit::{Patch, blank, bytes};

/// One `use` item.
#[derive(Debug)]
pub(super) struct Import {
    /// The module that contains the item.
    pub(super) module: Module,
    whole: Range<usize>,
    tree: Node,
}

/// A node of a `use` tree: a path that ends in a name, a glob or a group.
#[derive(Debug)]
struct Node {
    bytes: Range<usize>,
    /// The byte range of the comma that follows the node inside braces, if there is one.
    comma: Option<Range<usize>>,
    /// The imported name, if the node has no children.
    leaf: Leaf,
    /// The nodes inside the braces that this node ends with.
    children: Vec<Node>,
    /// Whether an error says that the node's path cannot be resolved.
    is_marked: bool,
}

/// A name that a `use` item brings into scope.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Leaf {
    /// The name that the import has in the importing file. Empty for a glob or `as _`.
    pub(super) name: String,
    /// The whole path of the imported item, such as `demo::extra::Flat` or `demo::*`.
    pub(super) path: String,
}

impl Leaf {
    /// Returns the first segment of the path.
    pub(super) fn root(&self) -> &str {
        self.path.split("::").next().unwrap_or_default()
    }

    /// Returns the last segment of the path, which is the name before any `as`.
    pub(super) fn original_name(&self) -> &str {
        self.path.rsplit("::").next().unwrap_or_default()
    }

    pub(crate) fn is_glob(&self) -> bool {
        self.path.ends_with('*')
    }
}

impl Import {
    /// Parses a `use` item.
    pub(super) fn of(item: &ItemUse, module: &Module) -> Self {
        Self {
            module: module.clone(),
            whole: bytes(item),
            tree: Node::of(&item.tree, None, &[]),
        }
    }

    /// Returns whether the item contains the start of `bytes`.
    pub(super) fn contains(&self, bytes: &Range<usize>) -> bool {
        self.whole.contains(&bytes.start)
    }

    /// Returns whether the item imports from the standard library, the runner or a protocol crate.
    /// The submission cannot break such an import.
    pub(super) fn is_ours(&self) -> bool {
        let root = self.tree.first_leaf().root();
        ["std", "core", "alloc", "runner"].contains(&root) || root.ends_with("_protocol")
    }

    /// Returns all imported names.
    pub(super) fn leaves(&self) -> Vec<&Leaf> {
        self.tree.leaves()
    }

    /// Marks the branches of this `use` item at `bytes` as unresolved, so that they will be
    /// removed. Returns the names that these branches import.
    pub(crate) fn mark_lost(&mut self, bytes: &Range<usize>) -> Vec<Leaf> {
        self.tree.mark_lost(bytes)
    }

    /// Returns the edits that erase the unresolved branches of this `use` item from `text`, the
    /// source of the item's file.
    pub(super) fn patches(&self, text: &str) -> Vec<Patch> {
        if self.tree.is_lost() {
            return vec![(self.whole.clone(), blank(&text[self.whole.clone()]))];
        }
        self.tree.patches(text)
    }
}

impl Node {
    /// Converts the `use` tree `tree` to a node, so that single imported names can be removed
    /// later. If the tree ends in braces, as in `demo::{A, B}`, the node has a child for each
    /// member.
    ///
    /// If `tree` is itself inside braces, `prefix` is the path in front of these braces, and
    /// `comma` is the byte range of the comma after `tree`, if there is one.
    fn of(tree: &UseTree, comma: Option<Range<usize>>, prefix: &[String]) -> Self {
        let mut path = prefix.to_vec();
        let mut end = tree;
        while let UseTree::Path(segment) = end {
            path.push(segment.ident.to_string());
            end = &segment.tree;
        }

        // Braces, a glob and `as _` import no name.
        let mut name = String::new();
        let mut children = Vec::new();
        match end {
            // `use std::fmt::{self}` imports `fmt`.
            UseTree::Name(leaf) if leaf.ident == "self" => {
                name = path.last().cloned().unwrap_or_default();
            }
            UseTree::Name(leaf) => {
                name = leaf.ident.to_string();
                path.push(name.clone());
            }
            UseTree::Rename(leaf) => {
                if leaf.rename != "_" {
                    name = leaf.rename.to_string();
                }
                path.push(leaf.ident.to_string());
            }
            UseTree::Group(group) => {
                for member in group.items.pairs() {
                    let member_comma = member.punct().map(|comma| bytes(*comma));
                    children.push(Self::of(member.value(), member_comma, &path));
                }
            }
            // Only a glob is left, since the loop above has skipped every `Path`.
            _ => path.push("*".to_owned()),
        }

        Self {
            bytes: bytes(tree),
            comma,
            leaf: Leaf {
                name,
                path: path.join("::"),
            },
            children,
            is_marked: false,
        }
    }

    fn leaves(&self) -> Vec<&Leaf> {
        if self.children.is_empty() {
            return vec![&self.leaf];
        }
        self.children.iter().flat_map(Self::leaves).collect()
    }

    fn first_leaf(&self) -> &Leaf {
        match self.children.first() {
            Some(child) => child.first_leaf(),
            None => &self.leaf,
        }
    }

    /// Marks as unresolved the innermost nodes that overlap `bytes`, or this node if no child
    /// overlaps. Returns the imported names of the nodes that were not unresolved before.
    fn mark_lost(&mut self, bytes: &Range<usize>) -> Vec<Leaf> {
        let mut lost = Vec::new();
        let mut is_in_child = false;
        for child in &mut self.children {
            let overlaps = child.bytes.start < bytes.end && bytes.start < child.bytes.end;
            if overlaps {
                is_in_child = true;
                lost.extend(child.mark_lost(bytes));
            }
        }

        if !is_in_child && !self.is_lost() {
            self.is_marked = true;
            lost.extend(self.leaves().into_iter().cloned());
        }
        lost
    }

    /// Returns whether this node is to be removed: the node is marked as unresolved, or all members
    /// of its braces are to be removed.
    fn is_lost(&self) -> bool {
        self.is_marked || (!self.children.is_empty() && self.children.iter().all(Self::is_lost))
    }

    /// Returns the edits of `text` that replace the unresolved nodes of this subtree, and their
    /// commas, with spaces.
    fn patches(&self, text: &str) -> Vec<Patch> {
        let mut patches = Vec::new();
        if self.is_lost() {
            patches.push((self.bytes.clone(), blank(&text[self.bytes.clone()])));
            if let Some(comma) = &self.comma {
                patches.push((comma.clone(), " ".to_owned()));
            }
        } else {
            for child in &self.children {
                patches.extend(child.patches(text));
            }
        }
        patches
    }
}
