//! The tables `[budget_limits]` and `[budget_needs]` of a rubric.

use std::collections::BTreeMap;

use serde::Deserialize;
use toml::Spanned;

use super::selectors::{Known, selects, validate_selectors};
use crate::config::source::{Source, suggest};
use moulinette_model::exercise::Budget;
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::rubric::BudgetNeeds;

/// The places of the limits in the text of a rubric.
#[derive(Deserialize)]
struct Places {
    budget_limits: BTreeMap<CheckId, Spanned<f64>>,
}

/// Reports each of the `keys` of `table` that is not the ID of a budget.
pub(super) fn validate_keys<'a>(
    table: &str,
    keys: impl Iterator<Item = &'a CheckId>,
    known: Known<'_>,
    source: &mut Source<'_>,
) {
    let mut budgets = Vec::from_iter(known.checks.iter().map(|check| &check.id));
    budgets.retain(|id| id.kind() == CheckKind::Budget);

    for id in keys.filter(|id| !budgets.contains(id)) {
        let remedy = suggest(&id.to_string(), &budgets, "remove this line");
        let message = format!("the exercise has no budget `{id}`");
        source.report(&format!("{table}.{id}"), message, &remedy);
    }
}

/// Validates the `table` `[budget_needs]`, and returns the functional checks that the selectors of
/// each budget match.
pub(super) fn select_needs(
    table: &BTreeMap<CheckId, Vec<String>>,
    known: Known<'_>,
    source: &mut Source<'_>,
) -> BudgetNeeds {
    validate_keys("budget_needs", table.keys(), known, source);

    let mut needs = BudgetNeeds::new();
    for (budget, selectors) in table {
        let path = format!("budget_needs.{budget}");
        validate_selectors(&path, selectors, known, source);

        let needed = needs.entry(budget.clone()).or_default();
        for selector in selectors {
            let selected = known.checks.iter().filter(|check| selects(selector, check));
            let (functional, others): (Vec<_>, Vec<_>) = selected
                .map(|check| check.id.clone())
                .partition(|id| id.kind().is_functional());

            if functional.is_empty() && !others.is_empty() {
                let message = format!("`{selector}` matches only budgets or lints");
                let remedy = "select the tests or hidden checks of the measured code";
                source.report(&path, message, remedy);
            }
            needed.extend(functional);
        }
    }
    needs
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
