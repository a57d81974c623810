//! The files that the command `new` writes.

use moulinette_model::ids::ExerciseId;

/// The path and text of the settings of a new course.
pub const COURSE: (&str, &str) = (
    "rubrics/course.toml",
    include_str!("skeleton/course.toml.in"),
);

/// Returns the path and the text of each file of a small, valid exercise that has only public
/// tests. The command `new` writes these files for an author to edit.
pub fn exercise(id: &ExerciseId) -> [(String, String); 7] {
    [
        (
            "exercises/{id}/exercise.toml",
            include_str!("skeleton/exercise.toml.in"),
        ),
        (
            "exercises/{id}/statement.md",
            include_str!("skeleton/statement.md.in"),
        ),
        (
            "exercises/{id}/spec.rs",
            include_str!("skeleton/spec.rs.in"),
        ),
        (
            "reference/{id}/src/lib.rs",
            include_str!("skeleton/reference.rs.in"),
        ),
        (
            "templates/{id}/Cargo.toml",
            include_str!("skeleton/starter.toml.in"),
        ),
        (
            "templates/{id}/src/lib.rs",
            include_str!("skeleton/starter.rs.in"),
        ),
        ("rubrics/{id}.toml", include_str!("skeleton/rubric.toml.in")),
    ]
    // Replace the placeholders `{id}` and `{crate}` with the exercise's ID and crate name.
    .map(|(path, text)| (fill(path, id), fill(text, id)))
}

/// Returns a rubric with equal points for each check.
pub fn rubric(id: &ExerciseId) -> String {
    fill(include_str!("skeleton/rubric.toml.in"), id)
}

/// Replaces `{id}` and `{crate}` in `template`.
pub(crate) fn fill(template: &str, id: &ExerciseId) -> String {
    template
        .replace("{id}", id.as_str())
        .replace("{crate}", &id.crate_name())
}
