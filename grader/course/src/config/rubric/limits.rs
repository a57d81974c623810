//! The table `[budget_limits]` of a rubric.

use std::collections::BTreeMap;

use serde::Deserialize;
use toml::Spanned;

use super::selectors::Known;
use crate::config::source::{Source, suggest};
use moulinette_model::budget::Limit;
use moulinette_model::exercise::Budget;
use moulinette_model::ids::{CheckId, CheckKind};

/// The places of the limits in the text of a rubric.
#[derive(Deserialize)]
struct Places {
    budget_limits: BTreeMap<CheckId, Spanned<f64>>,
}

/// Reports each of the `limits` that belongs to no budget.
pub(super) fn validate(
    limits: &BTreeMap<CheckId, Limit>,
    known: Known<'_>,
    source: &mut Source<'_>,
) {
    let mut budgets = Vec::from_iter(known.checks.iter().map(|check| &check.id));
    budgets.retain(|id| id.kind() == CheckKind::Budget);

    for id in limits.keys().filter(|id| !budgets.contains(id)) {
        let remedy = suggest(&id.to_string(), &budgets, "remove this limit");
        let message = format!("the exercise has no budget `{id}`");
        source.report(&format!("budget_limits.{id}"), message, &remedy);
    }
}

/// Returns the `text` of a rubric with a comment above the limit of each of the `budgets`, which
/// gives the meaning of the number. The comment has no figure that an edit could make wrong.
pub fn explain_limits(text: &str, budgets: &[Budget]) -> String {
    let mut explained = text.to_owned();
    for budget in budgets {
        // Each comment moves the later limits.
        let Ok(places) = toml::from_str::<Places>(&explained) else {
            break;
        };
        let Some(limit) = places.budget_limits.get(&budget.check_id()) else {
            continue;
        };

        let line_break = explained[..limit.span().start].rfind('\n');
        let line_start = line_break.map_or(0, |at| at + 1);
        let comment = format!("# The {}.\n", budget.explain_limit());
        if !explained[..line_start].ends_with(&comment) {
            explained.insert_str(line_start, &comment);
        }
    }
    explained
}
