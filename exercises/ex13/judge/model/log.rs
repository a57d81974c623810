//! The model of the log in a storage.

use std::ops::RangeInclusive;

use ex13_protocol::{EntryId, LogEnds, LogPositions, Op, Record, Response, Script, Step};
use judge::{Case, Violation, ensure};

/// Requires that openraft finds the entries that were appended and neither truncated nor purged.
pub fn keeps_entries(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut log = Log::default();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::start_at_zero {}, _) => log.positions.starts_at_zero = true,
            (Step::append { term, node, ops }, Response::append(true)) => log.append(*term, *node, ops),
            (Step::truncate { count }, Response::truncate(true)) => log.truncate(*count),
            (Step::purge { count }, Response::purge(true)) => {
                log.positions.purge(*count);
            }
            (Step::purge_beyond { gap }, Response::purge_beyond(true)) => {
                log.positions.purge_beyond(*gap);
            }

            (Step::read { from, to }, Response::read(found)) => log.check_range(at, *from..=*to.max(from), found)?,
            (Step::read_with_reader { from }, Response::read_with_reader(found)) => {
                log.check_range(at, *from..=u64::MAX, found)?;
            }
            (_, Response::ends(ends)) => log.check_ends(at, ends)?,

            _ => {
                return Err(Violation::new(at, "the call succeeds", "an error, or no answer")
                    .rule("R4: a change of the log succeeds, and `append` calls `log_io_completed`."));
            }
        }
    }
    Ok(())
}

/// The entries that a storage must hold.
#[derive(Default)]
struct Log {
    positions: LogPositions,
    /// The entries that were not truncated, including the purged entries.
    entries: Vec<Record>,
}

impl Log {
    fn append(&mut self, term: u64, node: u64, ops: &[Op]) {
        let records = self.positions.append(term, node, ops.to_vec());
        self.entries.extend(records);
    }

    /// Removes the last `count` entries.
    fn truncate(&mut self, count: u8) {
        if let Some(first_removed) = self.positions.truncate(count) {
            self.entries.retain(|entry| entry.id.index < first_removed.index);
        }
    }

    /// Returns those of `entries` that lie after the last purged entry.
    fn without_purged<'e>(&self, entries: &'e [Record]) -> Vec<&'e Record> {
        let first_kept = self.positions.last_purged().map_or(0, |purged| purged.index + 1);
        entries.iter().filter(|entry| entry.id.index >= first_kept).collect()
    }

    /// Checks the entries that step `at` has `found` in `range`. Purged entries may still be
    /// returned, since openraft never asks for them.
    fn check_range(&self, at: usize, range: RangeInclusive<u64>, found: &[Record]) -> Result<(), Violation> {
        let mut expected = self.without_purged(&self.entries);
        expected.retain(|entry| range.contains(&entry.id.index));
        let found = self.without_purged(found);

        for position in 0..expected.len().max(found.len()) {
            ensure!(
                expected.get(position) == found.get(position),
                Violation::new(
                    at,
                    describe_entry(&expected, position),
                    describe_entry(&found, position)
                )
            );
        }
        Ok(())
    }

    /// Checks the last entry and the last purged entry that step `at` has reported.
    fn check_ends(&self, at: usize, ends: &LogEnds) -> Result<(), Violation> {
        check_id(at, "last_log_id", self.positions.last(), ends.last)?;
        check_id(at, "last_purged_log_id", self.positions.last_purged(), ends.purged)
    }
}

/// Checks the ID that step `at` has reported in `field`.
fn check_id(at: usize, field: &str, expected: Option<EntryId>, actual: Option<EntryId>) -> Result<(), Violation> {
    ensure!(
        expected == actual,
        Violation::new(at, format!("{field}: {expected:?}"), format!("{field}: {actual:?}"))
            .rule("R4: `get_log_state` reports the last entry, even if purged, and the last purged entry.")
    );
    Ok(())
}

/// Describes the entry at `position` of a range, or its absence, for a report.
fn describe_entry(entries: &[&Record], position: usize) -> String {
    match entries.get(position) {
        Some(entry) => format!("{entry:?}"),
        None => format!("the range ends after {position} entries"),
    }
}
