//! Computes the total of a term from the marks of its assignments.

use moulinette_model::exact::Exact;
use moulinette_model::term::{Statement, TermEntry};

/// Drops the `drop_lowest` lowest marks, and takes the weighted mean of the others.
///
/// Excused work uses no drop, and one mark always stays. Of equal marks the heavier goes first,
/// which is never worse for the student, and then the earlier. Nothing is dropped while a mark is
/// pending.
pub fn total(entries: Vec<TermEntry>, drop_lowest: u32) -> Statement {
    let mut statement = Statement {
        entries,
        total: None,
    };
    let has_marks = statement.counted().next().is_some();
    if statement.is_pending() || !has_marks {
        return statement;
    }

    drop_lowest_marks(&mut statement.entries, drop_lowest);

    let marks = statement
        .counted()
        .map(|(mark, weight)| (Exact::from(mark), weight));
    statement.total = Some(Exact::mean(marks).round());
    statement
}

/// Sets `is_dropped` on up to `count` of the entries that have a mark, from the lowest.
fn drop_lowest_marks(entries: &mut [TermEntry], count: u32) {
    let mut candidates: Vec<_> = entries
        .iter_mut()
        .filter(|entry| entry.work.mark().is_some())
        .collect();
    candidates.sort_by(|a, b| {
        let lower_first = a.work.mark().cmp(&b.work.mark());
        let heavier_first = b.weight.number().total_cmp(&a.weight.number());
        lower_first.then(heavier_first)
    });

    // The best mark always stays.
    candidates.pop();
    for entry in candidates.into_iter().take(count as usize) {
        entry.is_dropped = true;
    }
}
