//! Gives checks access to fields that the course text declares private.
//!
//! The course's own tests are unit tests and read private fields. Our checks are a separate crate,
//! so statements ask for a public field or an accessor instead. When a submission has neither, the
//! missing items from the exercise's `shims.rs` are added to a copy of its sources, on existing
//! lines. Nothing else becomes visible, so a forgotten `pub` is still an error.
//!
//! With shims for the field `Node::data` and the method `Node::len`:
//!
//! ```text
//! struct Node { data: u8 }    =>    struct Node { pub data: u8 } impl Node { pub fn len(..) {..} }
//! ```
//!
//! In a method, `field!(peers: Peer)` stands for `self.peers`, or if the struct has no such field, for
//! its only field whose type mentions `Peer`.

use std::collections::BTreeMap;

use moulinette_course::rust::cfg::Cfg;
use moulinette_course::rust::items::{self, Item};
use moulinette_course::rust::source_edit::{Patch, instead, patch};
use moulinette_model::shim::Shim;

/// Source texts by path.
pub type Files = BTreeMap<String, String>;

/// The path of a file, with a byte range in that file and the range's replacement.
type Edit<'a> = (&'a str, Patch);

/// Adds the `shims` that a submission's source `files` lack, and compiles the edited files with
/// `compile`. Returns the output of the last call of `compile`.
///
/// `compile` returns `None` for sources that do not compile. A shim that does not compile, for
/// example because its field has another type, is left out. Returns `None` if no shim was added.
///
/// # Errors
///
/// Returns the first error of `compile`.
pub(crate) fn apply<T, E>(
    shims: &[Shim],
    files: &Files,
    mut compile: impl FnMut(Files) -> Result<Option<T>, E>,
) -> Result<Option<T>, E> {
    if shims.is_empty() {
        return Ok(None);
    }
    let edits_by_shim = plan(shims, files);
    let mut compile_with = |edits: &[Edit<'_>]| {
        if edits.is_empty() {
            return Ok(None);
        }
        compile(apply_edits(files, edits))
    };

    if let Some(output) = compile_with(&edits_by_shim.concat())? {
        return Ok(Some(output));
    }

    // Some shim does not compile. Try each shim alone, and keep the shims that compile.
    let mut accepted = Vec::new();
    for edits in edits_by_shim {
        if compile_with(&edits)?.is_some() {
            accepted.extend(edits);
        }
    }
    compile_with(&accepted)
}

/// Returns for each of the `shims` the edits that add it to the submission's `files`. The list is
/// empty for a shim that is not needed.
fn plan<'a>(shims: &[Shim], files: &'a Files) -> Vec<Vec<Edit<'a>>> {
    let read = Vec::from_iter(files.values().map(|text| items::read(text, Cfg::host())));
    let mut all = Vec::new();
    for (path, items) in files.keys().zip(&read) {
        all.extend(items::walk(items).map(|(item, _)| (path.as_str(), item)));
    }
    shims
        .iter()
        .map(|shim| plan_one(shim, &all, files))
        .collect()
}

/// Returns the edits that add `shim` to each struct with the name of its owner. `items` are all
/// items of `files`, each with the path of its file.
fn plan_one<'a>(shim: &Shim, items: &[(&'a str, &Item)], files: &Files) -> Vec<Edit<'a>> {
    let (Shim::Field { owner, name } | Shim::Method { owner, name, .. }) = shim;
    let blocks = items
        .iter()
        .filter(|(_, it)| it.type_name.as_ref() == Some(owner));
    let has_method = blocks
        .flat_map(|(_, it)| &it.children)
        .any(|it| it.name == *name);

    let mut edits = Vec::new();
    for &(file, item) in items {
        if item.keyword != "struct" || item.name != *owner {
            continue;
        }

        match shim {
            Shim::Field { .. } => {
                if let Some(field) = item
                    .fields
                    .iter()
                    .find(|it| it.name == *name && !it.is_public)
                {
                    let public = instead(&files[file][field.visibility.clone()], "pub ", "");
                    edits.push((file, (field.visibility.clone(), public)));
                }
            }
            Shim::Method { .. } if has_method => {}
            // Placed next to the struct, the method sees its private fields in any module layout.
            Shim::Method { code, .. } => {
                let code = find_field(code, item, &files[file]);
                let end = item.bytes.end;
                edits.push((file, (end..end, format!(" impl {owner} {{ {code} }}"))));
            }
        }
    }
    edits
}

/// Replaces `field!(NAME: TYPE)` in the `code` of a method by a field of its `owner`, a struct in
/// `text`. If no field fits, the result does not compile.
fn find_field(code: &str, owner: &Item, text: &str) -> String {
    // The code has a space between any two tokens.
    let Some((before, rest)) = code.split_once("field ! (") else {
        return code.to_owned();
    };
    let (arguments, after) = rest.split_once(')').unwrap_or_default();
    let (usual_name, type_name) = arguments.split_once(" : ").unwrap_or_default();

    let mut fitting = Vec::new();
    for field in &owner.fields {
        let written_type = &text[field.type_start..field.bytes.end];
        let mut words = written_type.split(|it: char| !it.is_alphanumeric() && it != '_');
        if words.any(|word| word == type_name) {
            fitting.push(field.name.as_str());
        }
    }

    let has_usual_name = owner.fields.iter().any(|field| field.name == usual_name);
    let name = match fitting[..] {
        [only] if !has_usual_name => only,
        _ => usual_name,
    };
    format!("{before}self.{name}{after}")
}

/// Returns a copy of `files` with the `edits` made.
fn apply_edits(files: &Files, edits: &[Edit<'_>]) -> Files {
    let mut edited = Files::new();
    for (path, text) in files {
        let patches = edits
            .iter()
            .filter(|(file, _)| file == path)
            .map(|(_, patch)| patch.clone())
            .collect();
        edited.insert(path.clone(), patch(text, patches));
    }
    edited
}

#[cfg(test)]
mod tests;
