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
    if statement.is_pending() || statement.counted().next().is_none() {
        return statement;
    }
    let entries = statement.entries.iter_mut();
    let mut marked = Vec::from_iter(entries.filter(|entry| entry.work.mark().is_some()));
    marked.sort_by(|a, b| {
        let heavier_first = b.weight.number().total_cmp(&a.weight.number());
        a.work.mark().cmp(&b.work.mark()).then(heavier_first)
    });
    marked.pop();
    for entry in marked.into_iter().take(drop_lowest as usize) {
        entry.is_dropped = true;
    }
    let marks = statement
        .counted()
        .map(|(mark, weight)| (Exact::from(mark), weight));
    statement.total = Some(Exact::mean(marks).round());
    statement
}
