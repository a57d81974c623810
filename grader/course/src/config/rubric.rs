//! Parses `rubrics/exNN.toml` and assigns each check to a criterion.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::Deserialize;
use wildmatch::WildMatch;

use super::source::{Source, parse, suggest};
use crate::diagnostic::Diagnostic;
use moulinette_model::check::CheckInfo;
use moulinette_model::exact::Exact;
use moulinette_model::ids::{CheckId, CriterionId, ExerciseId};
use moulinette_model::language::Text;
use moulinette_model::points::{Points, Weight};
use moulinette_model::rubric::{
    Criterion, Critical, Penalties, Penalty, Rubric, RubricError, Rule, Visibility,
};
use moulinette_model::rules::CourseRules;

/// The marking scheme of one exercise: `rubrics/exNN.toml`.
#[derive(Debug, Deserialize, JsonSchema)]
#[schemars(deny_unknown_fields)]
pub struct RubricFile {
    /// The exercise ID, which is also the file name.
    exercise: ExerciseId,
    /// Selectors of the critical checks, usually invariants such as `I1`. Unless they all pass, the exercise is capped.
    #[serde(default)]
    critical: Vec<String>,
    /// That cap, from 0 to 100, if it differs from the one in course.toml.
    #[schemars(extend("maximum" = 100))]
    critical_cap: Option<Points>,
    /// The criteria. Those without `bonus` add up to 100 points.
    criterion: Vec<CriterionTable>,
    /// Penalties that differ from the defaults in course.toml.
    #[serde(default)]
    penalties: PenaltyOverrides,
    /// Checks that count for nobody: the reason, which students see, by check ID.
    #[serde(default)]
    void: BTreeMap<CheckId, Text>,
}

#[derive(Debug, Default, Deserialize, JsonSchema)]
#[schemars(deny_unknown_fields)]
struct PenaltyOverrides {
    warning: Option<Penalty>,
    missing_docs: Option<Penalty>,
    policy: Option<Penalty>,
}

/// A group of checks that share points, or points that are given by hand.
#[derive(Debug, Deserialize, JsonSchema)]
#[schemars(deny_unknown_fields)]
struct CriterionTable {
    /// A name that is unique in the rubric.
    id: CriterionId,
    /// The heading in statements and reports.
    title: Text,
    /// The points of all its checks together, with at most two decimals.
    #[schemars(extend("minimum" = 0.01))]
    points: Points,
    /// Selectors: check IDs, patterns such as `budget/*`, or requirement IDs such as `R3`.
    #[serde(default)]
    checks: Vec<String>,
    /// Whether the criterion is marked by hand, in place of `checks`.
    #[serde(default)]
    manual: bool,
    /// The rule that turns passed checks into points.
    #[serde(default)]
    rule: Rule,
    /// Weights by selector. Other checks weigh 1.
    #[serde(default)]
    weights: BTreeMap<String, Weight>,
    /// The most that the criterion can earn, if less than `points`.
    #[schemars(extend("minimum" = 0.01))]
    cap: Option<Points>,
    /// Written by `handout`, because rescaled points may need more than two decimals.
    #[schemars(skip)]
    factor: Option<Exact>,
    /// Whether its points come on top of the 100.
    #[serde(default)]
    bonus: bool,
    /// Whether students see the criterion.
    #[serde(default)]
    visibility: Visibility,
}

/// The ways in which a selector matches a check, most specific first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Match {
    Id,
    Pattern,
    /// Holds the position among the check's requirements, which are followed by its invariants.
    Requirement(usize),
}

impl Match {
    fn of(selector: &str, check: &CheckInfo) -> Option<Self> {
        if selector.split_once('/') == Some((check.id.kind().as_str(), check.id.name())) {
            Some(Self::Id)
        } else if selector.contains(['*', '?']) {
            WildMatch::new(selector)
                .matches(&check.id.to_string())
                .then_some(Self::Pattern)
        } else {
            check
                .requirements
                .iter()
                .chain(&check.invariants)
                .position(|id| id == selector)
                .map(Self::Requirement)
        }
    }
}

/// Returns the values of the most specific selectors that match `check`.
fn best_matches<'a, T>(
    check: &CheckInfo,
    selectors: impl IntoIterator<Item = (&'a String, T)>,
) -> Vec<T> {
    let matches: Vec<_> = selectors
        .into_iter()
        .filter_map(|(selector, value)| Some((Match::of(selector, check)?, value)))
        .collect();
    let best = matches.iter().map(|(kind, _)| *kind).min();
    matches
        .into_iter()
        .filter(|(kind, _)| Some(*kind) == best)
        .map(|(_, value)| value)
        .collect()
}

/// Parses the rubric of `exercise`. Each of `checks` must end up in exactly one criterion.
/// `rules` supply the default penalties and cap.
pub fn rubric(
    path: &str,
    text: &str,
    exercise: &ExerciseId,
    checks: &[CheckInfo],
    rules: &CourseRules,
) -> Result<Rubric, Vec<Diagnostic>> {
    parse(path, text, |file: RubricFile, source| {
        if file.exercise != *exercise {
            source.report(
                "exercise",
                "the ID differs from the file name",
                &format!("write `{exercise}`, or rename the file"),
            );
        }
        for (index, table) in file
            .criterion
            .iter()
            .enumerate()
            .filter(|(_, table)| table.manual)
        {
            let keys = [
                ("checks", !table.checks.is_empty()),
                ("weights", !table.weights.is_empty()),
                ("rule", table.rule != Rule::default()),
                ("cap", table.cap.is_some()),
            ];
            for (key, _) in keys.into_iter().filter(|(_, is_given)| *is_given) {
                let message = format!("a criterion that is marked by hand has no `{key}`");
                source.report(
                    &format!("criterion.{index}.{key}"),
                    message,
                    "remove it, or `manual`",
                );
            }
        }
        let members = assign_checks(&file.criterion, checks, &file.void, source);
        let mut criteria = Vec::new();
        for (index, (table, members)) in file.criterion.into_iter().zip(members).enumerate() {
            source.require_text(&format!("criterion.{index}.title"), &table.title);
            criteria.push(Criterion {
                checks: assign_weights(index, &table, &members, source),
                id: table.id,
                title: table.title,
                points: table.points,
                cap: table.cap,
                factor: table.factor.unwrap_or(Exact::ONE),
                bonus: table.bonus,
                manual: table.manual,
                visibility: table.visibility,
                rule: table.rule,
            });
        }
        let penalties = Penalties {
            warning: file.penalties.warning.unwrap_or(rules.penalties.warning),
            missing_docs: file
                .penalties
                .missing_docs
                .unwrap_or(rules.penalties.missing_docs),
            policy: file.penalties.policy.unwrap_or(rules.penalties.policy),
        };
        validate_selectors("critical", &file.critical, checks, source);
        let is_critical = |check: &&CheckInfo| {
            file.critical
                .iter()
                .any(|selector| Match::of(selector, check).is_some())
        };
        let critical = Critical {
            checks: checks
                .iter()
                .filter(is_critical)
                .map(|check| check.id.clone())
                .collect(),
            cap: file.critical_cap.unwrap_or(rules.critical_cap),
        };
        source.require_range("critical_cap", critical.cap, Points::ZERO..=Points::FULL);
        let last = criteria
            .iter()
            .rposition(|criterion| !criterion.bonus)
            .unwrap_or(0);
        let rubric = Rubric::new(file.exercise, criteria, penalties);
        for error in rubric.as_ref().err().into_iter().flatten() {
            let (index, key, remedy) = match *error {
                RubricError::Sum(_) => (
                    last,
                    "points",
                    "adjust `points` (or `cap`) of the criteria without `bonus`",
                ),
                RubricError::DuplicateCriterion { criterion, .. } => {
                    (criterion, "id", "rename one of them")
                }
                RubricError::NoChecks { criterion } => (
                    criterion,
                    "checks",
                    "select checks, write `manual = true`, or remove the criterion",
                ),
                RubricError::NoAutomaticPoints => {
                    (last, "points", "leave some points to criteria with checks")
                }
                RubricError::NoPoints { criterion } => {
                    (criterion, "points", "give it points, or remove it")
                }
                RubricError::Cap { criterion, .. } => {
                    (criterion, "cap", "write a cap above 0 and at most `points`")
                }
                RubricError::OwnedTwice { criterion, .. } => {
                    (criterion, "checks", "list its ID in exactly one criterion")
                }
            };
            source.report(&format!("criterion.{index}.{key}"), error, remedy);
        }
        void_checks(
            rubric.ok()?.with_critical(critical),
            file.void,
            checks,
            source,
        )
    })
}

fn void_checks(
    rubric: Rubric,
    voided: BTreeMap<CheckId, Text>,
    checks: &[CheckInfo],
    source: &mut Source<'_>,
) -> Option<Rubric> {
    for (id, reason) in &voided {
        let path = format!("void.{id}");
        source.require_text(&path, reason);
        if checks.iter().all(|check| check.id != *id) {
            let known = checks.iter().map(|check| &check.id);
            let remedy = suggest(
                &id.to_string(),
                known,
                "`moulinette rubric show` lists the checks",
            );
            source.report(&path, format!("unknown check `{id}`"), &remedy);
        }
    }
    let rubric = rubric.void(voided);
    if rubric.is_none() {
        source.report(
            "void",
            "no points remain",
            "void fewer checks, or leave the exercise out",
        );
    }
    rubric
}

/// Reports the selectors of the list at `path` that are repeated or match nothing.
fn validate_selectors(
    path: &str,
    selectors: &[String],
    checks: &[CheckInfo],
    source: &mut Source<'_>,
) {
    source.require_unique(&format!("{path}.*"), selectors);
    for (at, selector) in selectors.iter().enumerate() {
        if checks
            .iter()
            .all(|check| Match::of(selector, check).is_none())
        {
            let remedy = suggest(
                selector,
                checks.iter().map(|check| &check.id),
                "`moulinette show` lists the checks",
            );
            source.report(
                &format!("{path}.{at}"),
                format!("`{selector}` matches no check"),
                &remedy,
            );
        }
    }
}

/// Returns the checks of each criterion. A tie puts a check into several, which [`Rubric::new`]
/// rejects.
fn assign_checks<'c>(
    tables: &[CriterionTable],
    checks: &'c [CheckInfo],
    voided: &BTreeMap<CheckId, Text>,
    source: &mut Source<'_>,
) -> Vec<Vec<&'c CheckInfo>> {
    let mut selectors = Vec::new();
    for (index, table) in tables.iter().enumerate() {
        validate_selectors(
            &format!("criterion.{index}.checks"),
            &table.checks,
            checks,
            source,
        );
        selectors.extend(table.checks.iter().map(|selector| (selector, index)));
    }
    // A mistyped selector already explains why its checks are left over.
    let report_leftovers = source.is_valid();
    let mut members = vec![Vec::new(); tables.len()];
    for check in checks {
        let mut owners = best_matches(check, selectors.iter().copied());
        owners.dedup();
        if owners.is_empty() && report_leftovers && !voided.contains_key(&check.id) {
            source.report(
                "",
                format!("no criterion selects `{}`", check.id),
                "add it to the `checks` of a criterion",
            );
        }
        for owner in owners {
            members[owner].push(check);
        }
    }
    // A list of plain IDs keeps its own order; any other selection follows the exercise.
    for (table, members) in tables.iter().zip(&mut members) {
        let position = |check: &CheckInfo| {
            table
                .checks
                .iter()
                .position(|id| Match::of(id, check) == Some(Match::Id))
        };
        if members.iter().all(|check| position(check).is_some()) {
            members.sort_by_key(|check| position(check));
        }
    }
    members
}

fn assign_weights(
    index: usize,
    table: &CriterionTable,
    members: &[&CheckInfo],
    source: &mut Source<'_>,
) -> Vec<(CheckId, Weight)> {
    let path = format!("criterion.{index}.weights");
    for selector in table.weights.keys() {
        if members
            .iter()
            .all(|check| Match::of(selector, check).is_none())
        {
            let message = format!("`{selector}` matches no check of this criterion");
            source.report(
                &format!("{path}.{selector}"),
                message,
                "add it to `checks`, or remove the weight",
            );
        }
    }
    let mut weighted = Vec::new();
    for check in members {
        let mut weights = best_matches(check, &table.weights);
        weights.dedup();
        if weights.len() > 1 {
            source.report(
                &path,
                format!("`{}` has conflicting weights", check.id),
                "give it a weight by its ID",
            );
        }
        weighted.push((check.id.clone(), weights.pop().copied().unwrap_or_default()));
    }
    weighted
}
