//! Validates the keys with which an assignment says where its work is in git.

use super::AssignmentTable;
use crate::config::source::Source;
use moulinette_model::rules::Reference;

/// Returns the branch or the tag that counts for the assignment `table`. Problems are reported to
/// `source` under `path`, the table's dotted key.
pub(super) fn resolve_reference(
    table: &AssignmentTable,
    path: &str,
    source: &mut Source<'_>,
) -> Reference {
    let (key, name, reference) = match (&table.branch, &table.tag) {
        (None, None) => return Reference::DefaultBranch,
        (Some(name), None) => ("branch", name, Reference::Branch(name.clone())),
        (None, Some(name)) => ("tag", name, Reference::Tag(name.clone())),
        (Some(_), Some(_)) => {
            let message = "the assignment has both a `branch` and a `tag`";
            source.report(&format!("{path}.tag"), message, "keep the one that counts");
            return Reference::DefaultBranch;
        }
    };

    let is_forbidden = |it: char| it.is_whitespace() || it.is_control() || r"~^:?*[\".contains(it);
    if name.is_empty() || name.contains(is_forbidden) || name.starts_with("refs/") {
        let message = format!("this is no name of a {key}");
        let remedy = "write the name as the students see it, such as `week-1`";
        source.report(&format!("{path}.{key}"), &message, remedy);
    }
    reference
}

/// Requires the `repository` of the assignment `table` to name a column, and to have no password.
pub(super) fn validate_pattern(table: &AssignmentTable, path: &str, source: &mut Source<'_>) {
    let Some(pattern) = &table.repository else {
        return;
    };
    let path = format!("{path}.repository");

    let mut columns = pattern.split('{').skip(1).peekable();
    let has_column = columns.peek().is_some();
    if !has_column || !columns.all(|rest| rest.contains('}')) {
        let message = "the address names no column of the roster";
        let remedy = "write a heading in braces, as in `git@example.org:course/week-1-{id}.git`";
        source.report(&path, message, remedy);
    }

    // Handouts and classes have copies of this file.
    let after_scheme = pattern
        .strip_prefix("https://")
        .or(pattern.strip_prefix("http://"));
    let host = after_scheme.and_then(|rest| rest.split('/').next());
    if host.is_some_and(|host| host.contains('@')) {
        let message = "the address has a password or a token, which students could read";
        source.report(
            &path,
            message,
            "leave it out, and use a credential helper of git",
        );
    }
}
