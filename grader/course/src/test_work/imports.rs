//! Splits a `use` item into the names that it imports.

use syn::{ItemUse, UseTree};

/// One name or glob that a `use` item imports.
#[derive(Debug, Clone)]
pub(super) struct Import {
    /// The imported name, or `*`.
    pub(super) name: String,
    /// The segments of the path before the name.
    pub(super) parents: Vec<String>,
    /// A `use` item that imports only this name.
    pub(super) text: String,
}

/// Returns the imports of `item`: `a::B` and `a::C` for `use a::{B, C};`.
pub(super) fn split(item: &ItemUse) -> Vec<Import> {
    let mut imports = Vec::new();
    collect(&item.tree, &[], &mut imports);
    imports
}

/// Adds the imports of `tree`, which follows the path `parents`, to `imports`.
fn collect(tree: &UseTree, parents: &[String], imports: &mut Vec<Import>) {
    let (name, end) = match tree {
        UseTree::Path(path) => {
            let longer = [parents, &[path.ident.to_string()]].concat();
            return collect(&path.tree, &longer, imports);
        }
        UseTree::Group(group) => {
            for member in &group.items {
                collect(member, parents, imports);
            }
            return;
        }
        UseTree::Name(last) if last.ident == "self" => {
            let name = parents.last().cloned().unwrap_or_default();
            (name, "{self}".to_owned())
        }
        UseTree::Name(last) => (last.ident.to_string(), last.ident.to_string()),
        UseTree::Rename(last) => {
            let end = format!("{{{} as {}}}", last.ident, last.rename);
            (last.rename.to_string(), end)
        }
        UseTree::Glob(_) => ("*".to_owned(), "*".to_owned()),
    };

    let path = [parents, &[end]].concat().join("::");
    imports.push(Import {
        name,
        parents: parents.to_vec(),
        text: format!("use {path};"),
    });
}
