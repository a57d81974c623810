//! Gives checks access to fields that the course text declares private.
//!
//! The course's own tests are unit tests and read private fields. Our checks are a separate crate,
//! so statements ask for a public field or an accessor instead. When a submission has neither, the
//! missing items from the exercise's `shims.rs` are added to a copy of its sources, on existing
//! lines. Nothing else becomes visible, so a forgotten `pub` is still an error.

use std::collections::BTreeMap;

use moulinette_course::source_edit::{Patch, instead, patch};
use moulinette_model::shim::Shim;
use moulinette_submission::tokens::with_lexer;

mod index;

use index::Index;

/// Source texts by path.
pub type Files = BTreeMap<String, String>;

/// A change to the file with the given path.
type Edit<'a> = (&'a str, Patch);

/// Adds the shims that `files` lack, and returns the output of compiling the result.
///
/// `compile` returns `None` for sources that do not compile. A shim that does not compile, for
/// example because its field has another type, is left out. Returns `None` if no shim was added.
///
/// # Errors
///
/// Returns the first error of `compile`.
pub fn apply<T, E>(
    shims: &[Shim],
    files: &Files,
    mut compile: impl FnMut(Files) -> Result<Option<T>, E>,
) -> Result<Option<T>, E> {
    if shims.is_empty() {
        return Ok(None);
    }
    let edits = with_lexer(|| plan(shims, files));
    let mut attempt = |edits: &[Edit<'_>]| match edits {
        [] => Ok(None),
        _ => compile(edited(files, edits)),
    };
    if let Some(output) = attempt(&edits.concat())? {
        return Ok(Some(output));
    }
    let mut accepted = Vec::new();
    for shim in edits {
        if attempt(&shim)?.is_some() {
            accepted.extend(shim);
        }
    }
    attempt(&accepted)
}

/// Returns the edits for each shim. The list of a shim that is not needed is empty.
fn plan<'a>(shims: &[Shim], files: &'a Files) -> Vec<Vec<Edit<'a>>> {
    let index = Index::of(files);
    let edits = |shim: &Shim| match shim {
        Shim::Field { owner, name } => index
            .structs(owner)
            .filter_map(|found| {
                let visibility = found.private_fields.get(name)?.clone();
                let public = instead(files[found.file].get(visibility.clone())?, "pub ", "");
                Some((found.file, (visibility, public)))
            })
            .collect(),
        Shim::Method { owner, name, .. } if index.has_method(owner, name) => Vec::new(),
        // Placed next to the struct, the method sees its private fields in any module layout.
        Shim::Method { owner, code, .. } => index
            .structs(owner)
            .map(|found| {
                (
                    found.file,
                    (found.end..found.end, format!(" impl {owner} {{ {code} }}")),
                )
            })
            .collect(),
    };
    shims.iter().map(edits).collect()
}

fn edited(files: &Files, edits: &[Edit<'_>]) -> Files {
    let edit = |(path, text): (&String, &String)| {
        let patches = edits.iter().filter(|(file, _)| file == path);
        (
            path.clone(),
            patch(text, patches.map(|(_, patch)| patch.clone()).collect()),
        )
    };
    files.iter().map(edit).collect()
}

#[cfg(test)]
mod tests;
