//! Extracts the code of `checks.rs` that runs on a submission, so that its calls can be listed.

use proc_macro2::TokenStream;
use quote::quote;

use super::check::{Check, Step};
use super::declarations::Declarations;
use super::shape::Shape;
use super::{parse, path};
use crate::Course;
use moulinette_model::ids::ExerciseId;

/// The code of one hidden check.
pub(crate) struct CheckCode {
    pub(crate) name: String,
    /// The check's own function, which is the constructor if there are operations.
    pub(crate) first_step: TokenStream,
    pub(crate) operations: Vec<OperationCode>,
}

/// The code of one operation of a hidden check.
pub(crate) struct OperationCode {
    pub(crate) name: String,
    pub(crate) code: TokenStream,
    pub(crate) shows: Shows,
}

/// The most that the result of an operation can show about its object.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Shows {
    /// The result is `()` or `Result<(), E>`.
    Nothing,
    /// The operation is like `len` or `is_empty`, which a stub can answer by counting.
    Count,
    /// Any other result.
    Contents,
}

/// Returns the code of each hidden check in the exercise's `checks.rs`. Generators and acceptance
/// functions are left out, because they run in the judge. A file that is missing or has a mistake
/// counts as empty.
pub(crate) fn step_code(course: &Course, id: &ExerciseId) -> Vec<CheckCode> {
    let text = course.text(&path(id)).unwrap_or_default();
    let items = parse::items(&text).unwrap_or_default();
    if items.is_empty() {
        return Vec::new();
    }

    let declarations = Declarations::read(course.tree(), id, &items);
    let Ok(file) = parse::File::new(&text, &items, &declarations) else {
        return Vec::new();
    };
    file.checks.iter().map(read_check).collect()
}

fn read_check(check: &Check) -> CheckCode {
    let mut operations = Vec::new();
    for step in &check.operations {
        operations.push(OperationCode {
            name: step.name.to_string(),
            code: code_of(step),
            shows: classify_result(step),
        });
    }

    CheckCode {
        name: check.first_step.name.to_string(),
        first_step: code_of(&check.first_step),
        operations,
    }
}

fn code_of(step: &Step) -> TokenStream {
    let mut code = TokenStream::new();
    for argument in &step.arguments {
        let (name, ty) = (&argument.name, &argument.ty);
        code.extend(quote!(let #name: #ty;));
    }

    let (name, output) = (&step.name, &step.output);
    code.extend(match &step.body {
        Some(body) => quote!(#output #body),
        None => quote!(#output; self.#name();),
    });
    code
}

fn classify_result(step: &Step) -> Shows {
    if !step.changed.is_empty() {
        return Shows::Contents;
    }

    let value = match &step.result {
        Shape::Result(value, _) => &**value,
        other => other,
    };
    let has_arguments = !step.arguments.is_empty();
    match value {
        Shape::Object => Shows::Nothing,
        Shape::Tuple(elements) if elements.is_empty() => Shows::Nothing,
        Shape::Bool if !has_arguments => Shows::Count,
        Shape::Integer(name) if name == "usize" && !has_arguments => Shows::Count,
        _ => Shows::Contents,
    }
}
