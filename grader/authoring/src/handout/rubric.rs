//! Reduces a rubric to the part that a student's scorecard shows.

use std::collections::BTreeMap;

use serde_json::json;

use moulinette_model::exact::Exact;
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::points::{Points, Weight};
use moulinette_model::rubric::{Criterion, Rubric, Rule, Visibility};

/// Removes the private details of `criteria`, keeping the value of each visible check.
///
/// The hidden checks of a criterion all get their mean weight. Hidden criteria are merged into one
/// without title or weights, and hidden bonuses into another. So are those that are marked by hand.
pub(super) fn redact(criteria: &[Criterion]) -> Vec<Criterion> {
    let (mut published, hidden): (Vec<_>, Vec<_>) = criteria
        .iter()
        .cloned()
        .partition(|criterion| criterion.visibility == Visibility::Public);
    for criterion in &mut published {
        average_hidden_weights(&mut criterion.checks);
    }
    for (bonus, manual, id) in [
        (false, false, "undisclosed"),
        (true, false, "undisclosed-bonus"),
        (false, true, "undisclosed-manual"),
        (true, true, "undisclosed-manual-bonus"),
    ] {
        let group = || {
            hidden
                .iter()
                .filter(|it| (it.bonus, it.manual) == (bonus, manual))
        };
        let checks = group().flat_map(|criterion| &criterion.checks);
        let checks: BTreeMap<_, _> = checks
            .map(|(id, _)| (id.clone(), Weight::default()))
            .collect();
        if group().next().is_some() {
            published.push(Criterion {
                id: id.to_owned().try_into().expect("the ID is valid"),
                title: "Other checks".into(),
                points: Points::FULL,
                cap: None,
                factor: group()
                    .map(Criterion::value)
                    .sum::<Exact>()
                    .over(&Exact::full()),
                bonus,
                manual,
                visibility: Visibility::Hidden,
                rule: Rule::Proportional,
                checks: checks.into_iter().collect(),
            });
        }
    }
    published
}

fn average_hidden_weights(checks: &mut [(CheckId, Weight)]) {
    let hidden: Vec<_> = checks
        .iter_mut()
        .filter(|(id, _)| id.kind() == CheckKind::Hidden)
        .collect();
    let mean = hidden
        .iter()
        .map(|(_, weight)| weight.number())
        .sum::<f64>()
        / hidden.len() as f64;
    for (_, weight) in hidden {
        *weight = Weight::try_from(mean).unwrap_or_default();
    }
}

/// Returns the file of `rubric` with `criteria` in place of its own.
pub(super) fn to_toml(rubric: &Rubric, criteria: &[Criterion]) -> Result<String, toml::ser::Error> {
    let tables = criteria.iter().map(|criterion| {
        let weights = criterion
            .checks
            .iter()
            .filter(|(_, weight)| *weight != Weight::default());
        let mut table = json!({
            "id": criterion.id,
            "title": criterion.title,
            "points": criterion.points,
            "bonus": criterion.bonus,
            "visibility": criterion.visibility,
            "rule": criterion.rule,
            "checks": criterion.checks.iter().map(|(id, _)| id).collect::<Vec<_>>(),
            "weights": weights.cloned().collect::<BTreeMap<_, _>>(),
        });
        if criterion.manual {
            table["manual"] = json!(true);
        }
        if let Some(cap) = criterion.cap {
            table["cap"] = json!(cap);
        }
        if criterion.factor != Exact::ONE {
            table["factor"] = json!(criterion.factor);
        }
        table
    });
    let tables: Vec<_> = tables.collect();
    toml::to_string_pretty(&json!({
        "exercise": rubric.exercise(),
        "critical": rubric.critical().checks,
        "critical_cap": rubric.critical().cap,
        "criterion": tables,
        "penalties": rubric.penalties(),
        "void": rubric.voided(),
    }))
}

#[cfg(test)]
mod tests {
    use super::*;
    use moulinette_course::catalog::Catalog;
    use moulinette_course::config;
    use moulinette_model::rules::CourseRules;

    #[test]
    fn hidden_manual_criteria_stay_manual_without_their_titles() {
        let id = "ex00".parse().unwrap();
        let package = &Catalog::read(
            &moulinette_course::testing::built_in_course(),
            std::slice::from_ref(&id),
        )
        .unwrap()
        .packages[&id];
        let parse =
            |text: &str| config::rubric("", text, &id, &package.checks, &CourseRules::default());
        let text = "exercise = 'ex00'
            criterion = [{ id = 'all', title = 'All', points = 80, checks = ['*'] },
                { id = 'oral', title = 'Private', points = 20, manual = true, visibility = 'hidden' }]";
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
    fn every_rubric_round_trips_and_can_be_redacted() {
        for (id, package) in Catalog::read(&moulinette_course::testing::built_in_course(), &[])
            .unwrap()
            .packages
        {
            let parse = |text: &str| {
                config::rubric("", text, &id, &package.checks, &CourseRules::default()).unwrap()
            };
            let mut criteria = package.rubric.criteria().to_vec();
            assert_eq!(
                parse(&to_toml(&package.rubric, &criteria).unwrap()),
                package.rubric
            );

            let void = [(package.checks[0].id.clone(), "Unfair".into())];
            let voided = package.rubric.clone().void(void.into()).unwrap();
            assert_eq!(parse(&to_toml(&voided, voided.criteria()).unwrap()), voided);

            criteria[0].visibility = Visibility::Hidden;
            criteria[0].title = "Private title".into();
            let text = to_toml(&package.rubric, &redact(&criteria)).unwrap();
            assert!(!text.contains("Private title"));
            for (redacted, original) in parse(&text).criteria().iter().zip(&criteria[1..]) {
                let total = |criterion: &Criterion| {
                    criterion.checks.iter().map(|it| it.1.number()).sum::<f64>()
                };
                assert!((total(redacted) - total(original)).abs() < 1e-9, "{id}");
                let hidden: Vec<_> = redacted
                    .checks
                    .iter()
                    .filter(|it| it.0.kind() == CheckKind::Hidden)
                    .collect();
                assert!(hidden.iter().all(|it| it.1 == hidden[0].1), "{id}");
            }
        }
    }
}
