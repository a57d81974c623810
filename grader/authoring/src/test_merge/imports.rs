//! Compares `use` items by the names that they bind, because importing a name twice is an error.

use std::collections::BTreeSet;

use syn::{ItemUse, UseTree};

use moulinette_course::source_edit::bytes;

/// One path of a `use` item.
struct Import {
    /// The path as it is written after `use`, such as `std::io::Write as _`.
    path: String,
    /// The name that the import binds. For a glob or `as _`, this is the whole path.
    name: String,
}

/// Returns the names that the `use` item `code` binds.
pub(super) fn bound_names(code: &str) -> Vec<String> {
    let imports = read(code).into_iter();
    imports.map(|import| import.name).collect()
}

/// Returns the names that the `use` item `code` binds, and that the `use` items in `others` import
/// only from another path.
pub(super) fn conflicting_names(code: &str, others: &[&str]) -> BTreeSet<String> {
    let others: Vec<Import> = others.iter().flat_map(|other| read(other)).collect();

    let mut names = BTreeSet::new();
    for import in read(code) {
        let has_same_name = others.iter().any(|other| other.name == import.name);
        let has_same_path = others.iter().any(|other| other.path == import.path);
        if has_same_name && !has_same_path {
            names.insert(import.name);
        }
    }
    names
}

/// Returns `use` items for the imports in the `use` item `code` whose names are not `taken`.
pub(super) fn missing(code: &str, taken: &BTreeSet<String>) -> Vec<String> {
    let Ok(item) = syn::parse_str::<ItemUse>(code) else {
        return vec![code.to_owned()];
    };

    let mut imports = flatten("", &item.tree);
    let count = imports.len();
    imports.retain(|import| !taken.contains(&import.name));
    if imports.len() == count {
        return vec![code.to_owned()];
    }

    // Each item keeps the attributes and the visibility.
    let start = &code[..bytes(&item.tree).start];
    let write = |import: Import| format!("{start}{};", import.path);
    imports.into_iter().map(write).collect()
}

/// Lists the imports of the `use` item `code`. Invalid code has none.
fn read(code: &str) -> Vec<Import> {
    match syn::parse_str::<ItemUse>(code) {
        Ok(item) => flatten("", &item.tree),
        Err(_) => Vec::new(),
    }
}

/// Lists the imports of `tree`. `prefix` is the path before `tree`, which is empty or ends with
/// `::`.
fn flatten(prefix: &str, tree: &UseTree) -> Vec<Import> {
    let path_of = |last: &syn::Ident| match prefix.strip_suffix("::") {
        Some(parent) if last == "self" => parent.to_owned(),
        _ => format!("{prefix}{last}"),
    };

    let path = match tree {
        UseTree::Path(step) => return flatten(&format!("{prefix}{}::", step.ident), &step.tree),
        UseTree::Group(group) => {
            let trees = group.items.iter();
            return trees.flat_map(|tree| flatten(prefix, tree)).collect();
        }
        UseTree::Name(name) => path_of(&name.ident),
        UseTree::Rename(rename) => format!("{} as {}", path_of(&rename.ident), rename.rename),
        UseTree::Glob(_) => format!("{prefix}*"),
    };

    let name = match path.rsplit([':', ' ']).next() {
        Some("*" | "_") | None => path.clone(),
        Some(last) => last.to_owned(),
    };
    vec![Import { path, name }]
}
