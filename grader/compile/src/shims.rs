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

use std::collections::BTreeMap;

use moulinette_course::source_edit::{Patch, instead, patch};
use moulinette_model::shim::Shim;
use moulinette_submission::tokens::with_lexer;

mod index;

use index::Index;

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
    let edits_by_shim = with_lexer(|| plan(shims, files));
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
    let index = Index::of(files);

    let mut edits_by_shim = Vec::new();
    for shim in shims {
        edits_by_shim.push(match shim {
            Shim::Field { owner, name } => publish_field(&index, files, owner, name),
            Shim::Method { owner, name, .. } if index.has_method(owner, name) => Vec::new(),
            Shim::Method { owner, code, .. } => add_method(&index, owner, code),
        });
    }
    edits_by_shim
}

/// Returns the edits that make `field` public in each struct called `owner` in which the field is
/// not yet `pub`.
fn publish_field<'a>(index: &Index<'a>, files: &Files, owner: &str, field: &str) -> Vec<Edit<'a>> {
    let mut edits = Vec::new();
    for declaration in index.structs(owner) {
        if let Some(visibility) = declaration.private_fields.get(field)
            && let Some(old_text) = files[declaration.file].get(visibility.clone())
        {
            let public = instead(old_text, "pub ", "");
            edits.push((declaration.file, (visibility.clone(), public)));
        }
    }
    edits
}

/// Returns the edits that add a method with this `code` to each struct called `owner`.
fn add_method<'a>(index: &Index<'a>, owner: &str, code: &str) -> Vec<Edit<'a>> {
    let mut edits = Vec::new();
    // Placed next to the struct, the method sees its private fields in any module layout.
    for declaration in index.structs(owner) {
        let after_struct = declaration.end..declaration.end;
        let impl_block = format!(" impl {owner} {{ {code} }}");
        edits.push((declaration.file, (after_struct, impl_block)));
    }
    edits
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
