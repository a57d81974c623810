//! Extracts the code of `checks.rs` that runs on a submission, so that its calls can be listed.

use proc_macro2::TokenStream;
use quote::quote;

use super::check::Check;
use super::declarations::Declarations;
use super::{parse, path};
use crate::Course;
use moulinette_model::ids::ExerciseId;

/// Returns the name of each hidden check in the exercise's `checks.rs`, with the code of its steps.
/// Generators and acceptance functions are left out, because they run in the judge. A file that is
/// missing or has a mistake counts as empty.
pub(crate) fn step_code(course: &Course, id: &ExerciseId) -> Vec<(String, TokenStream)> {
    let text = course.text(&path(id)).unwrap_or_default();
    let items = parse::items(&text).unwrap_or_default();
    if items.is_empty() {
        return Vec::new();
    }

    let declarations = Declarations::read(course.tree(), id, &items);
    let Ok(file) = parse::File::new(&text, &items, &declarations) else {
        return Vec::new();
    };
    let checks = file.checks.iter();
    checks
        .map(|check| (check.first.name.to_string(), code_of(check)))
        .collect()
}

fn code_of(check: &Check) -> TokenStream {
    let mut code = TokenStream::new();
    for step in check.steps() {
        for argument in &step.arguments {
            let (name, ty) = (&argument.name, &argument.ty);
            code.extend(quote!(let #name: #ty;));
        }

        let (name, output) = (&step.name, &step.output);
        code.extend(match &step.body {
            Some(body) => quote!(#output #body),
            None => quote!(#output; self.#name();),
        });
    }
    code
}
