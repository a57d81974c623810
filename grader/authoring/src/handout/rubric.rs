//! Reduces a rubric to the part that a student's scorecard shows.

use std::collections::BTreeMap;

use serde_json::json;

use moulinette_model::exact::Exact;
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::points::Weight;
use moulinette_model::rubric::{Criterion, Rubric};

/// Returns a rubric's `criteria` in the form that a handout publishes: the hidden checks of each
/// criterion get their mean weight. The value of every other check stays the same.
pub(super) fn redact(criteria: &[Criterion]) -> Vec<Criterion> {
    let mut published = criteria.to_vec();
    for criterion in &mut published {
        average_hidden_weights(&mut criterion.checks);
    }
    published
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
        "critical_cap": format!("{}%", rubric.critical().cap),
        "criterion": tables,
        "penalties": rubric.penalties(),
        "void": rubric.voided(),
        "budget_limits": rubric.verdict_rules().limits,
        "budget_needs": rubric.budget_needs(),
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
        "rule": criterion.rule,
        "checks": checks,
        "weights": weights,
    });

    // These keys are written only if they differ from their defaults.
    if criterion.manual {
        table["manual"] = json!(true);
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
    fn manual_criteria_stay_manual() {
        let id = "ex00".parse().unwrap();
        let course = moulinette_course::testing::built_in_course();
        let catalog = Catalog::read(&course, std::slice::from_ref(&id)).unwrap();
        let package = &catalog.packages[&id];
        let parse =
            |text: &str| config::rubric("", text, &id, &package.checks, &CourseRules::default());
        let text = "exercise = 'ex00'
            criterion = [{ id = 'all', title = 'All', points = 80, checks = ['*'] },
                { id = 'oral', title = 'Oral', points = 20, manual = true }]";

        let rubric = parse(text).unwrap();
        assert_eq!(
            parse(&to_toml(&rubric, rubric.criteria()).unwrap()).unwrap(),
            rubric
        );

        let published = to_toml(&rubric, &redact(rubric.criteria())).unwrap();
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
        for (id, mut package) in moulinette_course::testing::built_in_catalog().packages {
            package.drop_extensions(&course).unwrap();

            let parse = |text: &str| {
                config::rubric("", text, &id, &package.checks, &CourseRules::default()).unwrap()
            };
            let criteria = package.rubric.criteria().to_vec();
            assert_eq!(
                parse(&to_toml(&package.rubric, &criteria).unwrap()),
                package.rubric
            );

            let mut void = package.rubric.voided().clone();
            void.insert(package.checks[0].id.clone(), "Unfair".into());
            let voided = package.rubric.clone().void(void).unwrap();
            assert_eq!(parse(&to_toml(&voided, voided.criteria()).unwrap()), voided);

            let text = to_toml(&package.rubric, &redact(&criteria)).unwrap();
            for (redacted, original) in parse(&text).criteria().iter().zip(&criteria) {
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
