//! Renders `statement.md` with the requirements of `exercise.toml` and the points of the rubric.
//!
//! A placeholder takes a whole line:
//! - `{{requirements}}`: all requirements, as a list.
//! - `{{requirements R3-R7}}` or `{{requirements R3}}`: some of them.
//! - `{{points}}`: one table row per public criterion. The statement supplies the header row, so
//!   that it is in the language of the course. The last rows state the cap and the penalties;
//!   `{{points TITLE}}` replaces the default title of the cap's row.
//! - `{{invariants}}`: the invariants and the core operations. Without this placeholder, they follow
//!   the table of points.
//! - `{{stages}}`: the order of work. Without this placeholder, it follows the statement.
//! - `{{completion}}`: the declarations that the course text lacks, with their explanation.
//!
//! A statement without a placeholder for requirements gets them all at its end. Each requirement
//! is followed by the limits of its budgets. A limit or a cap that no placeholder shows is added at
//! the end.

use std::collections::BTreeSet;

use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_model::exercise::{Budget, Requirement};
use moulinette_model::ids::{CheckId, ExerciseId};
use moulinette_model::language::unwrap_lines;
use moulinette_model::locale::{self, Language, tr};
use moulinette_model::points::Points;

mod notes;
mod placeholder;
mod validate;

use notes::{crates_note, hidden_checks_note, lints_note, test_notes};
use placeholder::{Line, places_requirements};
pub use validate::validate;

/// Returns the path of a translation of an exercise's `statement.md`.
pub(crate) fn translation_path(id: &ExerciseId, language: Language) -> String {
    format!("exercises/{id}/statement.{language}.md")
}

/// Returns an exercise's statement as students read it, in Markdown, with its placeholders expanded
/// and with notes on crates, tests and lints. Without a translation into `language`, the original
/// is used. Invalid placeholders stay as written.
pub fn render(course: &Course, package: &Package, language: Language) -> String {
    let id = &package.exercise.id;
    let source = course
        .text(&translation_path(id, language))
        .or_else(|| course.text(&format!("exercises/{id}/statement.md")))
        .unwrap_or_default();

    locale::with(language, || {
        let mut lines = expand_placeholders(&source, package);
        // A handout's statements are rendered already.
        if course.handout().is_none() {
            lines.extend(unplaced_stages(&source, package));
            lines.extend(unplaced_requirements(&source, package));
            add_extensions_note(&mut lines, package);

            let mut notes = Vec::from_iter(unplaced_budgets(&lines, package));
            notes.extend(unplaced_cap(&source, package));
            notes.extend(crates_note(course, package));
            notes.extend(test_notes(package));
            notes.extend(hidden_checks_note(package));
            notes.extend(lints_note(package));
            for note in notes {
                lines.extend([String::new(), note]);
            }
        }
        lines.join("\n") + "\n"
    })
}

/// Returns the lines of `source`, with each placeholder replaced by the lines that it stands for.
fn expand_placeholders(source: &str, package: &Package) -> Vec<String> {
    let places_invariants = source
        .lines()
        .any(|line| matches!(Line::parse(line, &[]), Line::Invariants));

    let mut lines = Vec::new();
    for line in source.lines() {
        match Line::parse(line, &package.exercise.requirements) {
            Line::Text | Line::Invalid => lines.push(line.to_owned()),
            Line::Requirements(selected) => {
                for requirement in selected {
                    lines.push(list_item(requirement, package));
                }
            }
            Line::Points(cap_title) => {
                lines.extend(point_rows(package, &cap_title));
                lines.extend(penalty_rows(package));
                if !places_invariants && !package.exercise.invariants.is_empty() {
                    lines.push(String::new());
                    lines.push(describe_invariants(package));
                }
            }
            Line::Invariants => lines.push(describe_invariants(package)),
            Line::Stages => lines.extend(list_stages(package)),
            Line::Completion => {
                if let Some(completion) = &package.exercise.completion {
                    let text = completion.text.get(locale::current()).trim();
                    lines.push(format!("{text}\n\n{}", completion.declarations.trim()));
                }
            }
        }
    }
    lines
}

/// Returns the stages as the items of a numbered list.
fn list_stages(package: &Package) -> Vec<String> {
    let mut items = Vec::new();
    for (number, stage) in (1..).zip(&package.exercise.stages) {
        let mut item = format!(
            "{number}. {}",
            unwrap_lines(stage.text.get(locale::current()))
        );
        for (message, names) in [
            ("stage-functions", &stage.functions),
            ("stage-tests", &stage.tests),
        ] {
            if !names.is_empty() {
                let quoted = format!("`{}`", names.join("`, `"));
                item += &format!(" {}.", tr!(message, names = quoted));
            }
        }
        items.push(item);
    }
    items
}

/// Returns the lines of a section with the stages, unless the statement `source` places them.
fn unplaced_stages(source: &str, package: &Package) -> Vec<String> {
    let is_placed = source
        .lines()
        .any(|line| matches!(Line::parse(line, &[]), Line::Stages));
    if is_placed || package.exercise.stages.is_empty() {
        return Vec::new();
    }

    let mut lines = vec![format!("\n## {}\n", tr!("statement-stages"))];
    lines.extend(list_stages(package));
    lines
}

/// Returns the lines of a section that lists all requirements. Returns no lines if the statement
/// `source` has its own placeholder for requirements.
fn unplaced_requirements(source: &str, package: &Package) -> Vec<String> {
    let requirements = &package.exercise.requirements;
    if requirements.is_empty() || places_requirements(source, requirements) {
        return Vec::new();
    }

    let heading = format!("## {}", tr!("statement-requirements"));
    let mut lines = vec![String::new(), heading, String::new()];
    for requirement in requirements {
        lines.push(list_item(requirement, package));
    }
    lines
}

/// Adds the sentence that says whether the extensions count, if the exercise has extensions. The
/// sentence follows the heading `## Extensions`, or else comes last.
fn add_extensions_note(lines: &mut Vec<String>, package: &Package) {
    let exercise = &package.exercise;
    if !exercise.requirements.iter().any(|it| it.extension) {
        return;
    }

    let are_counted = package.checks.iter().any(|check| {
        let is_voided = package.rubric.voided().contains_key(&check.id);
        !is_voided && exercise.has_extension_among(&check.requirements)
    });
    let note = if are_counted {
        tr!("statement-extensions-counted")
    } else {
        tr!("statement-extensions-uncounted")
    };

    let heading = lines.iter().position(|it| it.trim_end() == "## Extensions");
    let position = heading.map_or(lines.len(), |index| index + 1);
    lines.insert(position, format!("\n{note}"));
}

/// Returns the list of the budgets that are not in `lines`, because the statement words their
/// requirement by hand.
fn unplaced_budgets(lines: &[String], package: &Package) -> Option<String> {
    let budgets = package.exercise.budgets.iter();
    let mut items = Vec::from_iter(budgets.filter_map(|budget| budget_item(budget, package)));
    items.retain(|item| !lines.iter().any(|line| line.contains(item)));
    (!items.is_empty()).then(|| items.join("\n"))
}

/// Returns a sentence on the cap, if there is a cap and the statement `source` has no table of
/// points.
fn unplaced_cap(source: &str, package: &Package) -> Option<String> {
    let critical = package.rubric.critical();
    let has_table = source
        .lines()
        .any(|line| matches!(Line::parse(line, &[]), Line::Points(_)));
    if has_table || critical.checks.is_empty() {
        return None;
    }

    let cap = package.scale.points(critical.cap);
    Some(tr!("statement-cap", cap = cap, scale = package.scale))
}

/// Returns the limit of `budget` as an item of a Markdown list, or `None` if the budget is left out.
fn budget_item(budget: &Budget, package: &Package) -> Option<String> {
    let translator = locale::Translator::new(&package.exercise.phrases, locale::current());
    let budget = Budget {
        unit: budget.unit.as_deref().map(|it| translator.translate(it)),
        ..budget.clone()
    };

    let id = budget.check_id();
    let mut text = budget.describe(package.rubric.limit(&id)?);
    if package.rubric.voided().contains_key(&id) {
        text += &format!(" *({})*", tr!("statement-uncounted"));
    }
    Some(format!(
        "- {}",
        tr!("labelled", label = format!("`{id}`"), text = text)
    ))
}

/// Returns a requirement as an item of a Markdown list in the statement: `- **R3. Title.**
/// *(extension)* Text *(concepts)*`.
fn list_item(requirement: &Requirement, package: &Package) -> String {
    let id = &requirement.id;
    let language = locale::current();
    let mut item = match &requirement.title {
        Some(title) => format!("- **{id}. {}.**", title.get(language)),
        None => format!("- **{id}.**"),
    };

    // An extension is worth no points if no check of the exercise tests it.
    if requirement.extension {
        let is_graded = package
            .checks
            .iter()
            .any(|check| check.requirements.contains(id));
        item += if is_graded {
            " *(extension)*"
        } else {
            " *(extension, 0 pt)*"
        };
    }

    item += &format!(" {}", requirement.paragraph(language));
    if !requirement.concepts.is_empty() {
        item += &format!(" *({})*", requirement.concepts.join(", "));
    }

    for budget in &package.exercise.budgets {
        if budget.requirement == *id
            && let Some(limit) = budget_item(budget, package)
        {
            item += &format!("\n  {limit}");
        }
    }
    item
}

/// Returns the Markdown rows of the table of points in an exercise's statement, one for each
/// criterion.
///
/// If the rubric has critical checks, a last row titled `cap_title` shows the cap: the most points
/// that the exercise can earn unless they all pass.
fn point_rows(package: &Package, cap_title: &str) -> Vec<String> {
    let show = |points| tr!("number", value = package.scale.points(points));

    let mut rows = Vec::new();
    for criterion in package.rubric.criteria() {
        let mut title = criterion.title.get(locale::current()).to_owned();
        if criterion.manual {
            title += &format!(" *({})*", tr!("statement-by-hand"));
        }

        // A criterion of lints may lose a fixed number of points for each finding.
        if let Some(each) = criterion.cost_per_finding() {
            let points = tr!("points", count = package.scale.points(each));
            title += &format!(" *({})*", tr!("lint-deduction", points = points));
        }
        let sign = if criterion.bonus { "+" } else { "" };
        let points = format!("{sign}{}", show(criterion.possible()));
        let checks: Vec<&CheckId> = criterion.checks.iter().map(|(id, _)| id).collect();
        rows.push(table_row(&title, &points, &checks, package));
    }

    let critical = package.rubric.critical();
    if !critical.checks.is_empty() {
        let title = format!("*{cap_title}*");
        let points = format!("× {}/{}", show(critical.cap), show(Points::FULL));
        let checks: Vec<&CheckId> = critical.checks.iter().collect();
        rows.push(table_row(&title, &points, &checks, package));
    }
    rows
}

/// Returns a row of the table of points for each kind of finding that costs points.
fn penalty_rows(package: &Package) -> Vec<String> {
    let penalties = package.rubric.penalties();
    let mut rows = Vec::new();
    for (message, penalty) in [
        ("warning-row", penalties.warning),
        ("missing-docs-row", penalties.missing_docs),
        ("policy-row", penalties.policy),
    ] {
        let each = penalty.each.min(penalty.cap);
        if each > Points::ZERO {
            let cap = tr!("points", count = package.scale.points(penalty.cap));
            let title = format!("*{}*", tr!(message, cap = cap));
            let cost = format!("−{}", tr!("number", value = package.scale.points(each)));
            rows.push(table_row(&title, &cost, &[], package));
        }
    }

    if let Some(points) = package.penalty_for_compile_errors() {
        let title = format!("*{}*", tr!("compile-error-row"));
        let cost = format!("−{}", tr!("number", value = package.scale.points(points)));
        rows.push(table_row(&title, &cost, &[], package));
    }
    rows
}

/// Returns the paragraphs of a statement that list the exercise's invariants.
///
/// The invariants that a critical check tests come first, with the cap and the core operations,
/// which are the functions that those checks cannot do without.
fn describe_invariants(package: &Package) -> String {
    let critical = package.rubric.critical();
    let mut capping = Vec::new();
    let mut others = Vec::new();
    for invariant in &package.exercise.invariants {
        let text = unwrap_lines(invariant.text.get(locale::current()));
        let item = format!("- **{}.** {text}", invariant.id);

        let mut checks = invariant.checks.iter();
        if checks.any(|id| critical.checks.contains(id)) {
            capping.push(item);
        } else {
            others.push(item);
        }
    }

    let mut paragraphs = Vec::new();
    if !capping.is_empty() {
        let operations = format!("`{}`", package.exercise.core.join("`, `"));
        let cap = package.scale.points(critical.cap);
        paragraphs.push(tr!("cap-invariants", cap = cap, scale = package.scale));
        paragraphs.push(capping.join("\n"));
        paragraphs.push(tr!("cap-core", operations = operations));
        if !package.exercise.side.is_empty() {
            paragraphs.push(tr!("cap-side"));
        }
    }
    if !others.is_empty() {
        paragraphs.push(tr!("uncapped-invariants"));
        paragraphs.push(others.join("\n"));
    }
    paragraphs.join("\n\n")
}

/// Returns a row such as `| Merging | 20 | R2, R3 |`. Its last cell lists the requirements that
/// `checks` name, in the order of the exercise.
fn table_row(title: &str, points: &str, checks: &[&CheckId], package: &Package) -> String {
    let mut covered = BTreeSet::new();
    for check in &package.checks {
        if checks.contains(&&check.id) {
            covered.extend(&check.requirements);
        }
    }

    let mut ids = Vec::new();
    for requirement in &package.exercise.requirements {
        if covered.contains(&requirement.id) {
            ids.push(requirement.id.as_str());
        }
    }

    let escaped_title = title.replace('|', "\\|");
    format!("| {escaped_title} | {points} | {} |", ids.join(", "))
}

#[cfg(test)]
mod tests {
    use super::*;
    use moulinette_course::catalog::Catalog;

    #[test]
    fn shipped_statements_show_every_requirement_and_criterion() {
        let course = moulinette_course::testing::built_in_course();
        for (id, mut package) in moulinette_course::testing::built_in_catalog().packages {
            package.drop_extensions(&course).unwrap();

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
                assert!(text.contains("* | × 80/100 | R"), "{id}");
                let corners = locale::with(language, || tr!("hidden-corners"));
                assert_eq!(text.matches(&corners).count(), 1, "{id}");
                assert_eq!(
                    text.contains("ne réussit pas* |"),
                    language == Language::French,
                    "{id}"
                );
                for criterion in package.rubric.criteria() {
                    assert!(text.contains(&format!(
                        "| {} | {} |",
                        criterion.title.get(language),
                        locale::with(language, || tr!("number", value = criterion.possible()))
                    )));
                }
            }
        }
    }

    #[test]
    fn points_and_the_cap_are_on_the_scale_of_the_course() {
        let mut course = moulinette_course::testing::built_in_course();
        let rules = format!(
            "scale = 20\n{}",
            course.text("rubrics/course.toml").unwrap()
        );
        course.insert("rubrics/course.toml".to_owned(), rules);
        let id: ExerciseId = "ex00".parse().unwrap();
        let catalog = Catalog::read(&course, std::slice::from_ref(&id)).unwrap();
        let package = &catalog.packages[&id];

        let text = render(&course, package, Language::English);
        assert!(text.contains("| × 16/20 |"), "{text}");
        assert!(text.contains("at most 4 points in all)* | −1 |"), "{text}");
        assert!(!text.contains("Each compiler warning"), "{text}");
        assert!(text.contains("from 20 to 16"), "{text}");

        let cells = text.split(" | ");
        let total: f64 = cells.filter_map(|cell| cell.parse::<f64>().ok()).sum();
        assert!((total - 20.0).abs() < 0.05, "{text}");
    }

    #[test]
    fn a_statement_says_whether_its_extensions_count() {
        let course = moulinette_course::testing::built_in_course();
        let mut catalog =
            Catalog::read_with_extensions(&course, &["ex21".parse().unwrap()]).unwrap();
        let (_, mut package) = catalog.packages.pop_first().unwrap();

        let text = render(&course, &package, Language::English);
        assert!(
            text.contains("## Extensions\n\nThe extensions count"),
            "{text}"
        );

        package.drop_extensions(&course).unwrap();
        let text = render(&course, &package, Language::English);
        assert!(
            text.contains("## Extensions\n\nThe extensions do not count"),
            "{text}"
        );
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
