//! Computes the total of a term from the marks of its assignments.

use std::collections::BTreeMap;

use moulinette_model::exact::Exact;
use moulinette_model::term::{Category, Statement, TermEntry, TermRules};

/// Computes a student's total for the term from `entries`, which hold the student's mark in each
/// assignment. The lowest marks of each category are dropped. The total is the weighted mean of the
/// categories, each of which is the weighted mean of its remaining marks.
///
/// Excused work does not count as a dropped mark, and one mark of a category always stays. Of equal
/// marks, the mark with more weight is dropped first, which is never worse for the student, and
/// then the earlier mark. A category without a mark is left out. While a mark is pending, nothing
/// is dropped and there is no total.
pub fn total(entries: Vec<TermEntry>, rules: &TermRules) -> Statement {
    let mut statement = Statement {
        entries,
        means: BTreeMap::new(),
        total: None,
    };
    if statement.is_pending() {
        return statement;
    }

    let mut means = Vec::new();
    for category in rules.groups() {
        drop_lowest_marks(&mut statement.entries, &category);
        if let Some(mean) = mean_of(&statement.entries, &category) {
            statement.means.insert(category.name, mean.round());
            means.push((mean, category.weight));
        }
    }

    if !means.is_empty() {
        statement.total = Some(Exact::mean(means).round());
    }
    statement
}

/// Returns the weighted mean of the marks that count in `category`, unless there are none.
fn mean_of(entries: &[TermEntry], category: &Category) -> Option<Exact> {
    let mut marks = Vec::new();
    for entry in entries {
        if entry.category == category.name
            && let Some((mark, weight)) = entry.counted()
        {
            marks.push((Exact::from(mark), weight));
        }
    }
    (!marks.is_empty()).then(|| Exact::mean(marks))
}

/// Sets `is_dropped` on the lowest marks of `category` among `entries`. The category's
/// `drop_lowest` says how many marks are dropped.
fn drop_lowest_marks(entries: &mut [TermEntry], category: &Category) {
    let mut candidates: Vec<_> = entries
        .iter_mut()
        .filter(|entry| entry.category == category.name && entry.work.mark().is_some())
        .collect();
    candidates.sort_by(|a, b| {
        let lower_first = a.work.mark().cmp(&b.work.mark());
        let heavier_first = b.weight.number().total_cmp(&a.weight.number());
        lower_first.then(heavier_first)
    });

    // The best mark always stays.
    candidates.pop();
    for entry in candidates.into_iter().take(category.drop_lowest as usize) {
        entry.is_dropped = true;
    }
}
