//! Tells how the points of each exercise are divided among the kinds of checks.

use moulinette_course::catalog::{Catalog, Package};
use moulinette_course::{Course, config};
use moulinette_model::exact::Exact;
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::points::Points;
use moulinette_model::rubric::{Criterion, Rubric};

/// The most points, out of 100, that `*` may give to lints without a warning.
const MAX_LINT_POINTS: u32 = 20;

/// The columns of the table that count checks, each with the kinds of its checks.
const CHECK_COLUMNS: [(&str, &[CheckKind]); 4] = [
    ("tests", &[CheckKind::Spec, CheckKind::Case]),
    ("hidden", &[CheckKind::Hidden]),
    ("budgets", &[CheckKind::Budget]),
    ("lints", &[CheckKind::Lint]),
];

/// Returns the lines of a table with the shares of each exercise, in percent.
pub(super) fn table(catalog: &Catalog) -> Vec<String> {
    let ids = catalog.packages.keys();
    let width = ids.map(|id| id.as_str().len()).max().unwrap_or_default();
    let row = |label: &str, cells: Vec<String>| {
        let cells: String = cells.iter().map(|cell| format!("{cell:>9}")).collect();
        format!("  {label:width$}{cells}")
    };

    let mut headings = Vec::from(CHECK_COLUMNS.map(|(heading, _)| heading.to_owned()));
    headings.push("by hand".to_owned());

    let mut lines = vec![
        "Shares of the points in percent, without bonuses:".to_owned(),
        row("", headings),
    ];
    for (id, package) in &catalog.packages {
        let rubric = &package.rubric;
        let mut shares = Vec::new();
        for (_, kinds) in CHECK_COLUMNS {
            shares.push(points_of(rubric, |check| kinds.contains(&check.kind())));
        }

        let manual = counted_criteria(rubric).filter(|criterion| criterion.manual);
        shares.push(manual.map(Criterion::max_points).sum());
        lines.push(row(id.as_str(), shares.iter().map(show_share).collect()));
    }
    lines
}

/// Returns a warning if the selector `*` gives lints more than a fifth of the exercise's points.
/// Wrong code can pass every lint, and nobody chose that share.
pub(super) fn lint_warning(course: &Course, package: &Package) -> Option<String> {
    let id = &package.exercise.id;
    let path = format!("rubrics/{id}.toml");
    let left_over = config::left_to_star(&course.text(&path)?, &package.checks);

    // A lint that a criterion names has the share that the author chose, so it does not count.
    let is_left_over_lint =
        |check: &CheckId| check.kind() == CheckKind::Lint && left_over.contains(check);
    let points = points_of(&package.rubric, is_left_over_lint);
    if points <= Exact::from(MAX_LINT_POINTS) {
        return None;
    }

    Some(format!(
        "`*` gives lints {} % of the points of {id}, which wrong code can earn; add a criterion \
         with `checks = [\"lint/*\"]` to `{}`",
        show_share(&points),
        course.label(&path)
    ))
}

/// Returns the points of the `selected` checks, out of the exercise's 100.
fn points_of(rubric: &Rubric, selected: impl Fn(&CheckId) -> bool) -> Exact {
    let mut total = Exact::ZERO;
    for criterion in counted_criteria(rubric).filter(|criterion| !criterion.manual) {
        // A criterion divides its points among its checks by their weights.
        let selected_weight = criterion.weight(&selected);
        let whole_weight = criterion.weight(|_| true);
        let share = selected_weight.over(&whole_weight);
        total = total.plus(&criterion.max_points().times(&share));
    }
    total
}

/// Returns the criteria whose points add up to 100.
fn counted_criteria(rubric: &Rubric) -> impl Iterator<Item = &Criterion> {
    rubric
        .criteria()
        .iter()
        .filter(|criterion| !criterion.bonus)
}

fn show_share(points: &Exact) -> String {
    if points.round() == Points::ZERO {
        return "-".to_owned();
    }
    format!("{:.1}", points.number())
}
