//! Reduces a rubric to the part that a student's scorecard shows.

use std::collections::BTreeMap;

use serde_json::json;

use moulinette_model::exact::Exact;
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::points::{Points, Weight};
use moulinette_model::rubric::{Criterion, Rubric, Rule, Visibility};

/// Returns a rubric's `criteria` in the form that a handout publishes, without their private
/// details. The value of each check that students can see stays the same.
///
/// In a public criterion, all hidden checks get their mean weight. The undisclosed criteria, which
/// only instructors see, are merged without their titles and weights. This gives at most four
/// criteria: one for each combination of `bonus` and `manual`.
pub(super) fn redact(criteria: &[Criterion]) -> Vec<Criterion> {
    let mut published = Vec::new();
    let mut undisclosed = Vec::new();
    for criterion in criteria {
        if criterion.visibility == Visibility::Public {
            let mut criterion = criterion.clone();
            average_hidden_weights(&mut criterion.checks);
            published.push(criterion);
        } else {
            undisclosed.push(criterion);
        }
    }

    for id in MERGED_IDS {
        let mut group = undisclosed.clone();
        group.retain(|criterion| merged_id(criterion) == id);
        if !group.is_empty() {
            published.push(merge(id, &group));
        }
    }
    published
}

/// The IDs of the criteria into which a handout merges the criteria that students must not see, in
/// the order in which they are published.
const MERGED_IDS: [&str; 4] = [
    "undisclosed",
    "undisclosed-bonus",
    "undisclosed-manual",
    "undisclosed-manual-bonus",
];

/// Returns the ID of the merged criterion that an undisclosed `criterion` becomes part of. The ID
/// is one of [`MERGED_IDS`].
fn merged_id(criterion: &Criterion) -> String {
    let manual = if criterion.manual { "-manual" } else { "" };
    let bonus = if criterion.bonus { "-bonus" } else { "" };
    format!("undisclosed{manual}{bonus}")
}

/// Merges the undisclosed criteria in `group` into one criterion called `id`, so that a handout
/// reveals neither their titles nor their weights. The result has all their checks, with equal
/// weights, and the sum of their points. `group` is not empty, and its members agree on `bonus` and
/// `manual`.
fn merge(id: &str, group: &[&Criterion]) -> Criterion {
    let mut checks = BTreeMap::new();
    for criterion in group {
        for (check, _) in &criterion.checks {
            checks.insert(check.clone(), Weight::default());
        }
    }
    let value: Exact = group.iter().map(|criterion| criterion.max_points()).sum();

    Criterion {
        id: id.to_owned().try_into().expect("the ID is valid"),
        title: "Other checks".into(),
        // A criterion is worth `points` times `factor`. Points are rounded, so the factor carries
        // the exact value.
        points: Points::FULL,
        factor: value.over(&Exact::hundred()),
        cap: None,
        bonus: group[0].bonus,
        manual: group[0].manual,
        visibility: Visibility::Undisclosed,
        rule: Rule::Proportional,
        per_finding: None,
        checks: checks.into_iter().collect(),
        note: None,
        deductions: Vec::new(),
    }
}

/// Gives each hidden check the mean weight of the hidden checks, which keeps their total.
fn average_hidden_weights(checks: &mut [(CheckId, Weight)]) {
    let mut hidden_weights = Vec::new();
    for (id, weight) in checks {
        if id.kind() == CheckKind::Hidden {
            hidden_weights.push(weight);
        }
    }

    let total: f64 = hidden_weights.iter().map(|weight| weight.number()).sum();
    let mean = total / hidden_weights.len() as f64;
    for weight in hidden_weights {
        *weight = Weight::try_from(mean).unwrap_or_default();
    }
}

/// Returns the text of the TOML file for `rubric`, with `criteria` in place of the rubric's own
/// criteria.
pub(super) fn to_toml(rubric: &Rubric, criteria: &[Criterion]) -> Result<String, toml::ser::Error> {
    let tables: Vec<_> = criteria.iter().map(to_table).collect();
    toml::to_string_pretty(&json!({
        "exercise": rubric.exercise(),
        "critical": rubric.critical().checks,
        "critical_cap": rubric.critical().cap,
        "criterion": tables,
        "penalties": rubric.penalties(),
        "void": rubric.voided(),
        "budget_limits": rubric.verdict_rules().limits,
        "weightless": rubric.verdict_rules().weightless,
    }))
}

/// Returns the `[[criterion]]` table that describes `criterion` in a rubric file of a handout, with
/// each check listed by its ID. The note and the deductions are for markers, and are left out.
fn to_table(criterion: &Criterion) -> serde_json::Value {
    let mut checks = Vec::new();
    let mut weights = BTreeMap::new();
    for (id, weight) in &criterion.checks {
        checks.push(id);
        if *weight != Weight::default() {
            weights.insert(id, weight);
        }
    }

    let mut table = json!({
        "id": criterion.id,
        "title": criterion.title,
        "points": criterion.points,
        "bonus": criterion.bonus,
        "visibility": criterion.visibility,
        "rule": criterion.rule,
        "checks": checks,
        "weights": weights,
    });

    // These keys are written only if they differ from their defaults.
    if criterion.manual {
        table["manual"] = json!(true);
    }
    if let Some(cap) = criterion.cap {
        table["cap"] = json!(cap);
    }
    if let Some(each) = criterion.per_finding {
        table["per_finding"] = json!(each);
    }
    if criterion.factor != Exact::ONE {
        table["factor"] = json!(criterion.factor);
    }
    table
}

#[cfg(test)]
mod tests {
    use super::*;
    use moulinette_course::catalog::Catalog;
    use moulinette_course::config;
    use moulinette_model::rules::CourseRules;

    #[test]
    fn undisclosed_manual_criteria_stay_manual_without_their_titles() {
        let id = "ex00".parse().unwrap();
        let course = moulinette_course::testing::built_in_course();
        let catalog = Catalog::read(&course, std::slice::from_ref(&id)).unwrap();
        let package = &catalog.packages[&id];
        let parse =
            |text: &str| config::rubric("", text, &id, &package.checks, &CourseRules::default());
        let text = "exercise = 'ex00'
            criterion = [{ id = 'all', title = 'All', points = 80, checks = ['*'] },
                { id = 'oral', title = 'Private', points = 20, manual = true, visibility = 'undisclosed' }]";

        let rubric = parse(text).unwrap();
        assert_eq!(
            parse(&to_toml(&rubric, rubric.criteria()).unwrap()).unwrap(),
            rubric
        );

        let published = to_toml(&rubric, &redact(rubric.criteria())).unwrap();
        assert!(!published.contains("Private"));
        assert_eq!(
            parse(&published).unwrap().automatic_points(),
            Exact::from(80)
        );
        assert!(parse(&text.replace("80", "80, bonus = true").replace("20", "100")).is_err());
    }

    #[test]
    fn notes_and_deductions_are_never_published() {
        let id = "ex00".parse().unwrap();
        let course = moulinette_course::testing::built_in_course();
        let catalog = Catalog::read(&course, std::slice::from_ref(&id)).unwrap();
        let text = "exercise = 'ex00'
            [[criterion]]\nid = 'all'\ntitle = 'All'\npoints = 80\nchecks = ['*']
            [[criterion]]\nid = 'design'\ntitle = 'Design'\npoints = 20\nmanual = true\nnote = 'Secret'
            deduction = [{ id = 'names', points = 3, text = 'Secret', note = 'Secret' }]";
        let checks = &catalog.packages[&id].checks;
        let rubric = config::rubric("", text, &id, checks, &CourseRules::default()).unwrap();

        for criteria in [rubric.criteria(), &redact(rubric.criteria())] {
            let published = to_toml(&rubric, criteria).unwrap();
            assert!(published.contains("Design") && !published.contains("Secret"));
        }
    }

    #[test]
    fn every_rubric_round_trips_and_can_be_redacted() {
        let course = moulinette_course::testing::built_in_course();
        for (id, package) in Catalog::read(&course, &[]).unwrap().packages {
            let parse = |text: &str| {
                config::rubric("", text, &id, &package.checks, &CourseRules::default()).unwrap()
            };
            let mut criteria = package.rubric.criteria().to_vec();
            assert_eq!(
                parse(&to_toml(&package.rubric, &criteria).unwrap()),
                package.rubric
            );

            let mut void = package.rubric.voided().clone();
            void.insert(package.checks[0].id.clone(), "Unfair".into());
            let voided = package.rubric.clone().void(void).unwrap();
            assert_eq!(parse(&to_toml(&voided, voided.criteria()).unwrap()), voided);

            criteria[0].visibility = Visibility::Undisclosed;
            criteria[0].title = "Private title".into();
            let text = to_toml(&package.rubric, &redact(&criteria)).unwrap();
            assert!(!text.contains("Private title"));
            for (redacted, original) in parse(&text).criteria().iter().zip(&criteria[1..]) {
                let total = |criterion: &Criterion| {
                    criterion
                        .checks
                        .iter()
                        .map(|(_, weight)| weight.number())
                        .sum::<f64>()
                };
                assert!((total(redacted) - total(original)).abs() < 1e-9, "{id}");
                let hidden: Vec<_> = redacted
                    .checks
                    .iter()
                    .filter(|(id, _)| id.kind() == CheckKind::Hidden)
                    .collect();
                assert!(
                    hidden.iter().all(|(_, weight)| *weight == hidden[0].1),
                    "{id}"
                );
            }
        }
    }
}
