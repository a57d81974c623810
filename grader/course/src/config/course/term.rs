//! Validates the keys of `course.toml` that define the total of a term.

use super::AssignmentTable;
use crate::config::source::{Source, suggest};
use moulinette_model::term::TermRules;

const MAX_DROPS: u32 = 100;
const MAX_FREE_DAYS: u32 = 365;

/// Validates the table `[term]`, and the keys of the `assignments` that refer to it.
pub(super) fn validate(term: &TermRules, assignments: &[AssignmentTable], source: &mut Source<'_>) {
    source.require_range("term.drop_lowest", term.drop_lowest, 0..=MAX_DROPS);
    source.require_range(
        "term.free_late_days",
        term.free_late_days,
        0..=MAX_FREE_DAYS,
    );
    validate_limit("term", term.max_free_late_days, source);
    validate_categories(term, source);
    validate_external_marks(term, assignments, source);

    for (index, assignment) in assignments.iter().enumerate() {
        let path = format!("assignment.{index}");
        validate_limit(&path, assignment.max_free_late_days, source);
        if let Some(name) = &assignment.category {
            require_category(&path, name, term, source);
        }
    }
}

/// Validates the `max_free_late_days` of the table at the path `table`, if the key is set.
fn validate_limit(table: &str, limit: Option<u32>, source: &mut Source<'_>) {
    if let Some(days) = limit {
        let path = format!("{table}.max_free_late_days");
        source.require_range(&path, days, 0..=MAX_FREE_DAYS);
    }
}

/// Validates each `[[term.category]]`. If there are categories, rejects a `drop_lowest` (the number
/// of lowest marks to ignore) for the whole term.
fn validate_categories(term: &TermRules, source: &mut Source<'_>) {
    let names = term.categories.iter().map(|category| &category.name);
    source.require_unique("term.category.*.name", names);

    for (index, category) in term.categories.iter().enumerate() {
        let path = format!("term.category.{index}");
        source.require_line(&format!("{path}.name"), &category.name);
        source.require_range(
            &format!("{path}.drop_lowest"),
            category.drop_lowest,
            0..=MAX_DROPS,
        );
    }

    if term.drop_lowest > 0 && !term.categories.is_empty() {
        source.report(
            "term.drop_lowest",
            "a term with categories drops marks only within them",
            "move `drop_lowest` to a `[[term.category]]`",
        );
    }
}

/// Validates each `[[term.external]]` of `course.toml`, which is a mark from outside the grader,
/// such as that of an exam. The mark's name must differ from the names of the `assignments`. If the
/// term has categories, the mark must be in a category.
///
/// Problems are reported to `source`, each under the dotted path of its TOML key.
fn validate_external_marks(
    term: &TermRules,
    assignments: &[AssignmentTable],
    source: &mut Source<'_>,
) {
    let names = term.external.iter().map(|external| &external.name);
    source.require_unique("term.external.*.name", names);

    for (index, external) in term.external.iter().enumerate() {
        let table = format!("term.external.{index}");
        let name_path = format!("{table}.name");
        source.require_line(&name_path, &external.name);
        if assignments.iter().any(|it| it.name == external.name) {
            source.report(
                &name_path,
                "an assignment has the same name",
                "rename one of them",
            );
        }

        match &external.category {
            Some(name) => require_category(&table, name, term, source),
            None if term.categories.is_empty() => {}
            None => source.report(
                &table,
                "the mark is in none of the term's categories",
                "add `category`",
            ),
        }
    }
}

/// Requires `name`, the `category` of the table at the path `table`, to be a category of the
/// `term`.
fn require_category(table: &str, name: &str, term: &TermRules, source: &mut Source<'_>) {
    let known: Vec<&str> = term.categories.iter().map(|it| it.name.as_str()).collect();
    if !known.contains(&name) {
        let remedy = suggest(name, known, "add a `[[term.category]]` with this name");
        let message = format!("the term has no category `{name}`");
        source.report(&format!("{table}.category"), message, &remedy);
    }
}
