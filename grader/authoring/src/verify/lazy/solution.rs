//! A lazy solution: the reference, with lazy bodies in some of the student's functions.

use std::collections::BTreeMap;

use super::functions::Function;
use moulinette_course::rust::source_edit::patch;
use moulinette_submission::load::Sources;

/// The index of the lazy body of each replaced function, by the function's index.
pub(super) type Solution = BTreeMap<usize, usize>;

/// Returns the `reference` with the bodies of `solution` written into its `functions`.
pub(super) fn paste(reference: &Sources, functions: &[Function], solution: &Solution) -> Sources {
    let mut sources = reference.clone();
    for (file, text) in &mut sources.files {
        let mut patches = Vec::new();
        for (&index, &body) in solution {
            let function = &functions[index];
            if function.file == *file {
                patches.push((function.bytes.clone(), function.bodies[body].clone()));
            }
        }
        *text = patch(text, patches);
    }
    sources
}

/// Returns the bodies of `solution` for a message, such as "`len` as `{ 0 }`".
pub(super) fn describe(functions: &[Function], solution: &Solution) -> String {
    const MAX_SHOWN: usize = 3;

    // An empty constructor tells the reader least.
    let mut bodies: Vec<(&usize, &usize)> = solution.iter().collect();
    bodies.sort_by_key(|(index, body)| functions[**index].is_solved_by(**body));

    let mut parts = Vec::new();
    for (&index, &body) in bodies.into_iter().take(MAX_SHOWN) {
        let function = &functions[index];
        let shown = shorten(&function.bodies[body]);
        parts.push(format!("`{}` as `{shown}`", function.name));
    }

    let mut text = parts.join(", ");
    if solution.len() > MAX_SHOWN {
        text += &format!(" and {} more", solution.len() - MAX_SHOWN);
    }
    text
}

/// Cuts off a long `body`, such as the literal of a nested struct.
pub(super) fn shorten(body: &str) -> String {
    const MAX_CHARS: usize = 50;

    match body.char_indices().nth(MAX_CHARS) {
        Some((end, _)) => format!("{} ..", &body[..end]),
        None => body.to_owned(),
    }
}
