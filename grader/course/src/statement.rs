//! Renders `statement.md` with the requirements of `exercise.toml` and the points of the rubric.
//!
//! A placeholder takes a whole line:
//! - `{{requirements}}`: all requirements, as a list.
//! - `{{requirements R3-R7}}` or `{{requirements R3}}`: some of them.
//! - `{{points}}`: one table row per public criterion. The statement supplies the header row, so
//!   that it is in the language of the course. A last row states the cap for critical checks;
//!   `{{points TITLE}}` replaces its default title. The invariants that can cap the mark and the
//!   core operations follow the table.

use crate::Course;
use crate::catalog::Package;
use crate::suite::Test;
use moulinette_model::exercise::{Invariant, Requirement};
use moulinette_model::ids::{CheckId, ExerciseId};
use moulinette_model::language::unwrap_lines;
use moulinette_model::locale::{self, Language, tr};
use moulinette_model::rubric::{Critical, Visibility};

enum Line<'a> {
    Text,
    Requirements(&'a [Requirement]),
    /// Holds the title of the row that states the cap.
    Points(String),
    Invalid,
}

fn parse<'a>(line: &str, all: &'a [Requirement]) -> Line<'a> {
    let Some(placeholder) = line
        .trim_end()
        .strip_prefix("{{")
        .and_then(|rest| rest.strip_suffix("}}"))
    else {
        return Line::Text;
    };
    match placeholder.split_whitespace().collect::<Vec<_>>()[..] {
        ["points"] => Line::Points(tr!("cap-row")),
        ["points", ref title @ ..] => Line::Points(title.join(" ")),
        ["requirements"] => Line::Requirements(all),
        ["requirements", range] => {
            let (first, last) = range.split_once('-').unwrap_or((range, range));
            match [first, last].map(|id| all.iter().position(|requirement| requirement.id == id)) {
                [Some(first), Some(last)] if first <= last => {
                    Line::Requirements(&all[first..=last])
                }
                _ => Line::Invalid,
            }
        }
        _ => Line::Invalid,
    }
}

/// Returns the path of a translation of an exercise's `statement.md`.
pub fn translation_path(id: &ExerciseId, language: Language) -> String {
    format!("exercises/{id}/statement.{language}.md")
}

/// Returns the statement as students read it, in Markdown. Without a translation into `language`,
/// it is the original. Invalid placeholders stay as written.
pub fn render(course: &Course, package: &Package, language: Language) -> String {
    let id = &package.exercise.id;
    let source = course
        .text(&translation_path(id, language))
        .or_else(|| course.text(&format!("exercises/{id}/statement.md")));
    locale::with(language, || {
        expand(
            &source.unwrap_or_default(),
            package,
            course.handout().is_some(),
        )
    })
}

fn expand(source: &str, package: &Package, is_rendered: bool) -> String {
    let mut lines = Vec::new();
    for line in source.lines() {
        match parse(line, &package.exercise.requirements) {
            Line::Text | Line::Invalid => lines.push(line.to_owned()),
            Line::Requirements(selected) => lines.extend(
                selected
                    .iter()
                    .map(|requirement| list_item(requirement, package)),
            ),
            Line::Points(cap_title) => {
                lines.extend(point_rows(package, &cap_title));
                lines.extend(cap_lines(package));
            }
        }
    }
    // A handout's statements are rendered already.
    if !is_rendered {
        lines.extend(test_notes(package).flat_map(|note| [String::new(), note]));
    }
    lines.join("\n") + "\n"
}

/// Tells students about the graded tests that a plain `cargo test` does not run.
fn test_notes(package: &Package) -> impl Iterator<Item = String> {
    let suite = &package.suite;
    let graded = || {
        package
            .checks
            .iter()
            .filter_map(|check| suite.test(&check.id))
    };
    let is_ignored = |test: &Test| {
        test.program
            .is_some_and(|index| suite.listing.programs[index].ignored.contains(&test.name))
    };
    let ignored = graded()
        .any(|test| !test.is_secret && is_ignored(test))
        .then(|| tr!("ignored-tests"));
    let secret = graded().filter(|test| test.is_secret).count();
    ignored
        .into_iter()
        .chain((secret > 0).then(|| tr!("secret-tests", count = secret)))
}

fn list_item(requirement: &Requirement, package: &Package) -> String {
    let id = &requirement.id;
    let title = requirement
        .title
        .as_ref()
        .map(|title| format!(" {}.", title.get(locale::current())))
        .unwrap_or_default();
    let is_graded = package
        .checks
        .iter()
        .any(|check| check.requirements.contains(id));
    let tag = match (requirement.extension, is_graded) {
        (false, _) => "",
        (true, true) => " *(extension)*",
        (true, false) => " *(extension, 0 pt)*",
    };
    let item = format!(
        "- **{id}.{title}**{tag} {}",
        requirement.paragraph(locale::current())
    );
    match requirement.concepts.as_slice() {
        [] => item,
        concepts => format!("{item} *({})*", concepts.join(", ")),
    }
}

/// Returns the rows of the point table: the public criteria, then the cap.
fn point_rows(package: &Package, cap_title: &str) -> Vec<String> {
    let criteria = package.rubric.criteria().iter();
    let mut rows = Vec::new();
    for criterion in criteria.filter(|criterion| criterion.visibility == Visibility::Public) {
        let points = format!(
            "{}{}",
            if criterion.bonus { "+" } else { "" },
            criterion.possible()
        );
        let checks = criterion.checks.iter().map(|(id, _)| id).collect();
        let mut title = criterion.title.get(locale::current()).to_owned();
        if criterion.manual {
            title += &format!(" *({})*", tr!("statement-by-hand"));
        }
        rows.push(table_row(&title, &points, checks, package));
    }
    let Critical { checks, cap } = package.rubric.critical();
    if !checks.is_empty() {
        rows.push(table_row(
            &format!("*{cap_title}*"),
            &format!("≤ {cap}"),
            checks.iter().collect(),
            package,
        ));
    }
    rows
}

/// Returns the paragraphs that list the critical invariants and the core operations.
fn cap_lines(package: &Package) -> Vec<String> {
    let Critical { checks, cap } = package.rubric.critical();
    let invariants = package.exercise.invariants.iter();
    let items: Vec<String> = invariants
        .filter(|invariant| invariant.checks.iter().any(|id| checks.contains(id)))
        .map(|Invariant { id, text, .. }| {
            format!("- **{id}.** {}", unwrap_lines(text.get(locale::current())))
        })
        .collect();
    if items.is_empty() {
        return items;
    }
    let core: Vec<String> = package
        .exercise
        .core
        .iter()
        .map(|name| format!("`{name}`"))
        .collect();
    let before = [
        String::new(),
        tr!("cap-invariants", cap = *cap),
        String::new(),
    ];
    let after = [String::new(), tr!("cap-core", operations = core.join(", "))];
    before.into_iter().chain(items).chain(after).collect()
}

fn table_row(title: &str, points: &str, checks: Vec<&CheckId>, package: &Package) -> String {
    let checks = package
        .checks
        .iter()
        .filter(|check| checks.contains(&&check.id));
    let covered: Vec<&str> = checks
        .flat_map(|check| &check.requirements)
        .map(String::as_str)
        .collect();
    let ids = package
        .exercise
        .requirements
        .iter()
        .map(|requirement| requirement.id.as_str());
    format!(
        "| {} | {points} | {} |",
        title.replace('|', "\\|"),
        ids.filter(|id| covered.contains(id))
            .collect::<Vec<_>>()
            .join(", ")
    )
}

/// Checks that a statement shows the points and each requirement exactly once, and mentions no
/// unknown requirement. Returns one message per problem.
pub fn validate(source: &str, requirements: &[Requirement]) -> Vec<String> {
    let mut problems = Vec::new();
    let mut shown = Vec::new();
    let mut in_code = false;
    for (number, line) in (1..).zip(source.lines()) {
        in_code ^= line.starts_with("```");
        match parse(line, requirements) {
            Line::Requirements(selected) => shown.extend(selected.iter().map(|requirement| format!("requirements {}", requirement.id))),
            Line::Points(_) => shown.push("points".to_owned()),
            Line::Invalid => problems.push(format!(
                "line {number}: invalid placeholder `{line}`; use `points`, `requirements` or `requirements R1-R3` with IDs from exercise.toml"
            )),
            // A course without requirements may use such words for something else.
            Line::Text if in_code || requirements.is_empty() => {}
            Line::Text => {
                let ids = line.split(|c: char| !c.is_alphanumeric()).filter(|word| Requirement::is_id(word));
                let unknown = ids.filter(|id| requirements.iter().all(|requirement| requirement.id != *id));
                problems.extend(unknown.map(|id| format!("line {number}: unknown requirement `{id}`; add it to exercise.toml")));
            }
        }
    }
    let expected = requirements
        .iter()
        .map(|requirement| format!("requirements {}", requirement.id));
    for part in expected.chain(["points".to_owned()]) {
        match shown.iter().filter(|other| **other == part).count() {
            0 => problems.push(format!(
                "`{{{{{part}}}}}` is missing; add it on a line of its own"
            )),
            1 => {}
            count => problems.push(format!("`{{{{{part}}}}}` is shown {count} times; keep one")),
        }
    }
    problems
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::catalog::Catalog;

    #[test]
    fn shipped_statements_show_every_requirement_and_criterion() {
        let course = crate::testing::built_in_course();
        for (id, package) in Catalog::read(&course, &[]).unwrap().packages {
            let source = course
                .text(&format!("exercises/{id}/statement.md"))
                .unwrap();
            assert_eq!(
                validate(&source, &package.exercise.requirements),
                [""; 0],
                "{id}"
            );
            for language in Language::ALL {
                let text = render(&course, &package, language);
                for requirement in &package.exercise.requirements {
                    assert!(
                        text.contains(&requirement.paragraph(language)),
                        "{id} {}",
                        requirement.id
                    );
                }
                assert!(text.contains("* | ≤ 60 | R"), "{id}");
                assert_eq!(
                    text.contains("ne passe pas* |"),
                    language == Language::French,
                    "{id}"
                );
                for criterion in package.rubric.criteria() {
                    assert!(text.contains(&format!(
                        "| {} | {} |",
                        criterion.title.get(language),
                        criterion.points
                    )));
                }
            }
        }
    }

    #[test]
    fn missing_repeated_and_unknown_parts_are_reported() {
        let requirements = ["R1", "R2"].map(|id| Requirement {
            id: id.to_owned(),
            ..Requirement::default()
        });
        for (source, expected) in [
            ("{{requirements}}", "`{{points}}` is missing"),
            ("{{points}}\n{{requirements R1}}", "R2}}` is missing"),
            (
                "{{points}}\n{{requirements R1-R2}}\n{{requirements R2}}",
                "2 times",
            ),
            (
                "{{points}}\n{{requirements}}\n{{requirements R2-R1}}",
                "line 3: invalid",
            ),
            (
                "{{points}}\n{{requirements}}\n- **R3.** Text",
                "unknown requirement `R3`",
            ),
        ] {
            let problems = validate(source, &requirements);
            assert!(
                problems.len() == 1 && problems[0].contains(expected),
                "{problems:?}"
            );
        }
    }
}
