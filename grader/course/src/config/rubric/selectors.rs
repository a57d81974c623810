//! Matches the selectors of a rubric with checks, to find the criterion and the weight of each.
//!
//! A selector is a check's ID, a pattern such as `budget/*`, or the ID of a requirement or an
//! invariant. If several match one check, the most specific wins. `*` is the least specific, so it
//! takes the checks that are left, and any that are added later.

use std::collections::{BTreeMap, BTreeSet};

use wildmatch::WildMatch;

use super::{CriterionTable, RubricFile, SKIPPED_REMEDY};
use crate::config::source::{Source, parse, suggest};
use moulinette_model::check::CheckInfo;
use moulinette_model::exercise::Requirement;
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::language::Text;
use moulinette_model::points::{NumberError, Points, Weight};

/// The checks of an exercise, as far as its rubric needs to know them.
#[derive(Clone, Copy)]
pub(super) struct Known<'a> {
    /// The checks that the rubric must assign to criteria.
    pub(super) checks: &'a [CheckInfo],
    /// The tests that `[tests.skip]` leaves out. The rubric must not name them.
    pub(super) skipped: &'a [CheckId],
}

impl Known<'_> {
    fn is_skipped(self, selector: &str) -> bool {
        self.skipped.iter().any(|id| id.to_string() == selector)
    }

    /// Returns the advice to show for a `selector` that matches no check. The advice is `fallback`,
    /// unless the selector names a skipped test or resembles the ID of a check.
    pub(super) fn remedy_for(self, selector: &str, fallback: &str) -> String {
        if self.is_skipped(selector) {
            return SKIPPED_REMEDY.to_owned();
        }

        let ids = self.checks.iter().map(|check| &check.id);
        match ids.clone().find(|id| id.name() == selector) {
            Some(id) => format!("did you mean `{id}`?"),
            None => suggest(selector, ids, fallback),
        }
    }
}

/// The ways in which a selector matches a check, most specific first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Match {
    /// The selector is the check's ID.
    Id,
    /// The selector is a pattern that matches the check's ID.
    Pattern,
    /// The selector names a requirement or an invariant that the check tests. The number is the
    /// position of that name in a list of the check's requirements followed by the check's
    /// invariants.
    Requirement(usize),
    /// The selector is `*`.
    Any,
}

impl Match {
    fn of(selector: &str, check: &CheckInfo) -> Option<Self> {
        let id_parts = (check.id.kind().as_str(), check.id.name());
        if selector.split_once('/') == Some(id_parts) {
            return Some(Self::Id);
        }

        if selector == "*" {
            return Some(Self::Any);
        }

        if selector.contains(['*', '?']) {
            let matches = WildMatch::new(selector).matches(&check.id.to_string());
            return matches.then_some(Self::Pattern);
        }

        let mut named = check.requirements.iter().chain(&check.invariants);
        let position = named.position(|id| id == selector)?;
        Some(Self::Requirement(position))
    }
}

/// Returns whether `selector`, a pattern in a rubric such as `budget/*`, matches `check`.
pub(crate) fn selects(selector: &str, check: &CheckInfo) -> bool {
    Match::of(selector, check).is_some()
}

/// Returns those of the `checks` that only `*` selects in the rubric with the given `text`. An
/// invalid rubric selects nothing.
pub fn left_to_star(text: &str, checks: &[CheckInfo]) -> Vec<CheckId> {
    let Ok(file) = parse("", text, |file: RubricFile, _| Some(file)) else {
        return Vec::new();
    };

    let mut left_over = Vec::new();
    for check in checks {
        let selectors = file.criterion.iter().flat_map(|table| &table.checks);
        let best = selectors
            .filter_map(|selector| Match::of(selector, check))
            .min();
        if best == Some(Match::Any) {
            left_over.push(check.id.clone());
        }
    }
    left_over
}

/// Returns the `checks` that `critical` selects in the rubric with the given `text`, including the
/// checks that do not count. An invalid rubric selects nothing.
pub fn list_critical(text: &str, checks: &[CheckInfo]) -> Vec<CheckId> {
    let Ok(file) = parse("", text, |file: RubricFile, _| Some(file)) else {
        return Vec::new();
    };

    let is_critical = |check: &&CheckInfo| file.critical.iter().any(|it| selects(it, check));
    let critical = checks.iter().filter(is_critical);
    critical.map(|check| check.id.clone()).collect()
}

/// Each of `selectors` is a selector, such as `budget/*`, paired with a value. Returns the value of
/// the most specific selector that matches `check`, or several values if equally specific selectors
/// match.
pub(super) fn best_matches<'a, T>(
    check: &CheckInfo,
    selectors: impl IntoIterator<Item = (&'a String, T)>,
) -> Vec<T> {
    let mut values_by_match: BTreeMap<Match, Vec<T>> = BTreeMap::new();
    for (selector, value) in selectors {
        if let Some(kind) = Match::of(selector, check) {
            values_by_match.entry(kind).or_default().push(value);
        }
    }
    values_by_match.into_values().next().unwrap_or_default()
}

/// Reports the `selectors` that are repeated or match no check. `path` is the TOML key of their
/// list, such as `criterion.0.checks`.
pub(super) fn validate_selectors(
    path: &str,
    selectors: &[String],
    known: Known<'_>,
    source: &mut Source<'_>,
) {
    source.require_unique(&format!("{path}.*"), selectors);

    for (index, selector) in selectors.iter().enumerate() {
        if known.checks.iter().any(|check| selects(selector, check)) {
            continue;
        }

        let fallback = "write the ID of a check or a requirement, or a pattern such as `spec/*`";
        let remedy = known.remedy_for(selector, fallback);
        let message = format!("`{selector}` matches no check");
        source.report(&format!("{path}.{index}"), message, &remedy);
    }
}

/// Returns the checks of each criterion, in the order of `tables`. A criterion lists *selectors*,
/// such as a check's ID, `budget/*` or `R3`, and each check goes to the criterion with the most
/// specific selector that matches.
///
/// `known` lists the exercise's checks. A check that no criterion selects is reported to `source`,
/// the file being validated, unless the check is `voided` and so counts for nobody.
///
/// If several criteria select a check equally well, each gets the check. [`super::Rubric::new`]
/// rejects such a rubric later.
pub(super) fn assign_checks<'c>(
    tables: &[CriterionTable],
    known: Known<'c>,
    voided: &BTreeMap<CheckId, Text>,
    source: &mut Source<'_>,
) -> Vec<Vec<&'c CheckInfo>> {
    // Every selector, with the index of its criterion.
    let mut selectors = Vec::new();
    for (index, table) in tables.iter().enumerate() {
        let path = format!("criterion.{index}.checks");
        validate_selectors(&path, &table.checks, known, source);
        for selector in &table.checks {
            selectors.push((selector, index));
        }
    }

    // Report unselected checks only if there was no problem so far. After a mistyped selector, they
    // would only repeat that error.
    let reports_leftovers = source.is_valid();
    let mut checks_by_criterion = vec![Vec::new(); tables.len()];
    for check in known.checks {
        // Find the criteria with the most specific selectors for this check.
        let mut criterion_indices = best_matches(check, selectors.iter().copied());
        criterion_indices.dedup();

        let is_left_over = criterion_indices.is_empty() && !voided.contains_key(&check.id);
        if is_left_over && reports_leftovers {
            let message = format!("no criterion selects `{}`", check.id);
            let mut remedy = format!(
                "add `\"{}\"` to the `checks` of a criterion, or add `\"*\"` for all that are \
                 left; a criterion with `points = 0` takes checks that do not count",
                check.id
            );
            if check.id.kind() == CheckKind::Spec
                && check.requirements.is_empty()
                && let Some(requirement) = find_selected_requirement(tables)
            {
                remedy = format!(
                    "start the test's doc comment with its requirement, as in \
                     `/// {requirement}: what it checks`; or {remedy}"
                );
            }
            if check.id.kind() == CheckKind::Lint {
                remedy = format!(
                    "if the `[[lint]]` is in course.toml, give it its points for all exercises \
                     there, as in `points = 5`; or {remedy}"
                );
            }
            source.report("", message, &remedy);
        }
        for index in criterion_indices {
            checks_by_criterion[index].push(check);
        }
    }

    // A criterion that lists all its checks by ID also determines their order.
    for (table, selected) in tables.iter().zip(&mut checks_by_criterion) {
        sort_as_listed(selected, &table.checks);
    }
    checks_by_criterion
}

/// Returns the first selector in `tables` that is the ID of a requirement.
fn find_selected_requirement(tables: &[CriterionTable]) -> Option<&String> {
    let mut selectors = tables.iter().flat_map(|table| &table.checks);
    selectors.find(|selector| Requirement::is_id(selector))
}

/// Puts `members`, the checks of a criterion, in the order of the criterion's `selectors`, provided
/// that the selectors name every member by its ID. Otherwise the order is left unchanged.
fn sort_as_listed(members: &mut [&CheckInfo], selectors: &[String]) {
    let position = |check: &CheckInfo| {
        selectors
            .iter()
            .position(|selector| Match::of(selector, check) == Some(Match::Id))
    };
    if members.iter().all(|check| position(check).is_some()) {
        members.sort_by_key(|check| position(check));
    }
}

/// The weight of a check in a rubric's file. `None` stands for 0.
#[derive(Debug, Clone, Copy, PartialEq, serde::Deserialize, schemars::JsonSchema)]
#[serde(try_from = "f64")]
#[schemars(with = "f64", inline, extend("minimum" = 0, "maximum" = 1000))]
pub(super) struct CheckWeight(Option<Weight>);

impl TryFrom<f64> for CheckWeight {
    type Error = NumberError;

    fn try_from(number: f64) -> Result<Self, NumberError> {
        if number == 0.0 {
            return Ok(Self(None));
        }
        Ok(Self(Some(Weight::new(number)?)))
    }
}

/// Returns the weight of each of the `members`, which are the checks of the criterion `table`.
/// `index` is the criterion's position in the file. `table.weights` maps selectors, such as a
/// check's ID or `budget/*`, to weights. A check that no selector matches weighs 1. A check of
/// weight 0, or of a criterion without points, is added to `weightless`, and the caller must take
/// it out of the criterion.
///
/// Reports to `source`, the file being validated, a selector that matches no member, and a member
/// whose most specific selectors have different weights.
pub(super) fn assign_weights(
    index: usize,
    table: &CriterionTable,
    members: &[&CheckInfo],
    known: Known<'_>,
    weightless: &mut BTreeSet<CheckId>,
    source: &mut Source<'_>,
) -> Vec<(CheckId, Weight)> {
    let path = format!("criterion.{index}.weights");
    for selector in table.weights.keys() {
        if !members.iter().any(|check| selects(selector, check)) {
            let message = format!("`{selector}` matches no check of this criterion");
            let remedy = if known.checks.iter().any(|check| selects(selector, check)) {
                "add it to `checks`, or move the weight to the check's criterion".to_owned()
            } else {
                known.remedy_for(selector, "write the ID of a check, or remove the weight")
            };
            source.report(&format!("{path}.{selector}"), message, &remedy);
        }
    }

    let mut weighted = Vec::new();
    for check in members {
        // Take the weights of the most specific selectors that match the check.
        let mut weights = best_matches(check, &table.weights);
        weights.dedup();
        if weights.len() > 1 {
            let message = format!("`{}` has conflicting weights", check.id);
            source.report(&path, message, "give it a weight by its ID");
        }

        let weight = weights.pop().map_or(Some(Weight::ONE), |weight| weight.0);
        if weight.is_none() || table.points == Points::ZERO {
            weightless.insert(check.id.clone());
        }
        weighted.push((check.id.clone(), weight.unwrap_or_default()));
    }
    weighted
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn star_selects_only_the_checks_that_are_left() {
        let selectors = ["*", "R2", "budget/*"].map(String::from);
        let best = |id: &str, requirement: &str| {
            let requirements = vec![requirement.to_owned()];
            let check = CheckInfo::new(id.parse().unwrap(), requirements, String::new());
            best_matches(&check, selectors.iter().map(|it| (it, it.as_str())))
        };

        assert_eq!(best("hidden/new", "R1"), ["*"]);
        assert_eq!(best("hidden/new", "R2"), ["R2"]);
        assert_eq!(best("budget/new", "R2"), ["budget/*"]);
    }
}
