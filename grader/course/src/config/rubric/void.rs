//! The table `[void]` of a rubric, whose checks count for nobody.

use std::collections::BTreeMap;

use super::selectors::{Known, best_matches, selects};
use crate::config::source::Source;
use moulinette_model::ids::CheckId;
use moulinette_model::language::Text;
use moulinette_model::rubric::Rubric;

/// Validates the `table`, which has a reason for each selector. Returns the selected checks, each
/// with the reason of its most specific selector.
pub(super) fn select(
    table: BTreeMap<String, Text>,
    known: Known<'_>,
    source: &mut Source<'_>,
) -> BTreeMap<CheckId, Text> {
    for (selector, reason) in &table {
        let path = format!("void.{selector}");
        source.require_text(&path, reason);

        if !known.checks.iter().any(|check| selects(selector, check)) {
            let fallback = "write the ID that reports give the check, or that of a requirement";
            let remedy = known.remedy_for(selector, fallback);
            source.report(&path, format!("unknown check `{selector}`"), &remedy);
        }
    }

    let mut voided = BTreeMap::new();
    for check in known.checks {
        if let Some(reason) = best_matches(check, &table).pop() {
            voided.insert(check.id.clone(), reason.clone());
        }
    }
    voided
}

/// Returns the `rubric` in which the `voided` checks count for nobody. Returns `None`, after a report
/// to `source`, if no points would remain.
pub(super) fn apply(
    rubric: Rubric,
    voided: BTreeMap<CheckId, Text>,
    source: &mut Source<'_>,
) -> Option<Rubric> {
    let voided_rubric = rubric.void(voided);
    if voided_rubric.is_none() {
        let remedy = "void fewer checks, or leave the exercise out";
        source.report("void", "no points remain", remedy);
    }
    voided_rubric
}
