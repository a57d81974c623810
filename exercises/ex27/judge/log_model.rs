//! A model of a log, built from the submission's responses. It rejects only changes that lose or
//! corrupt entries.
//!
//! A call is judged once `entries` and `commit_index` have been read after it. If shrinking removes
//! one of these reads, the rest of the script is not judged.

use std::collections::BTreeMap;

use ex27_protocol::{AppendRequest, AppendResponse, Entry, History, Response, Script, Slot, Step, TERMS};
use judge::{Case, Violation};

/// The expected and the actual outcome of a call.
type Mismatch = (String, String);

const COMPACTION: &str = "R12: a snapshot replaces the whole log, which then continues as if nothing had been removed.";
const RESTORATION: &str = "R13: `restore` replaces the covered entries, and keeps later ones only if the log matches.";

/// A call that may change a log.
enum Change<'a> {
    Request(AppendRequest, &'a AppendResponse),
    /// `append`. The entry's index is not set.
    Append(Entry),
    /// `restore`, with the snapshot's index and term.
    Restore(u64, u64),
    /// `create_snapshot`, with the index and term of the manager's snapshot afterwards.
    Compact(Option<(u64, u64)>),
}

#[derive(Default)]
struct Model<'a> {
    /// The last observed entries and commit index.
    entries: &'a [Entry],
    commit: u64,
    /// The `current_term` that the driver passes.
    term: u64,
    /// The highest index that may be missing, because a snapshot covers it.
    covered: u64,
    /// The highest index that the state machine has, by `apply_committed` or a snapshot.
    applied: u64,
    /// The highest index that may be committed.
    safe_commit: u64,
    /// The highest index known to match the log of the leader of `term`.
    verified: u64,
    /// The index and term of the manager's snapshot.
    snapshot: Option<(u64, u64)>,
    /// The rule of the last call to `create_snapshot` or `restore`.
    snapshot_rule: Option<&'static str>,
}

/// Returns the entry with `index` in a list of consecutive entries.
fn at(entries: &[Entry], index: u64) -> Option<&Entry> {
    entries.get(usize::try_from(index.checked_sub(entries.first()?.index)?).ok()?)
}

fn is_consecutive(after: u64, entries: &[Entry]) -> bool {
    (1..)
        .zip(entries)
        .all(|(offset, entry)| entry.index.checked_sub(after) == Some(offset))
}

/// Returns the slot of a step that may change a log.
pub fn changed_slot(step: &Step) -> Option<Slot> {
    match *step {
        Step::replicate { n, .. }
        | Step::forge { n, .. }
        | Step::deliver { n, .. }
        | Step::write { n, .. }
        | Step::append { n, .. }
        | Step::restore { n, .. }
        | Step::restore_snapshot { n, .. }
        | Step::compact { n }
        | Step::create_snapshot { n, .. } => Some(n),
        _ => None,
    }
}

/// The property that no call loses, corrupts or repeats an entry, or commits an unsafe one.
pub fn log_is_safe(case: &Case<'_, Script>) -> Result<(), Violation> {
    let steps: Vec<_> = case.steps().map(|(_, step, response)| (step, response)).collect();
    let mut models = BTreeMap::<Slot, Model<'_>>::new();
    for (index, (step, response)) in steps.iter().copied().enumerate() {
        if let (Step::apply { n }, Response::apply(entries)) = (step, response) {
            let model = models.entry(*n).or_default();
            let result = model.apply(entries);
            let rule = "R10: `apply_committed` returns each committed entry once, in order.";
            result.map_err(|mismatch| model.violation(index, mismatch, rule))?;
        } else if let Some(slot) = changed_slot(step) {
            let &[
                (Step::entries { n: first }, Response::entries(entries)),
                (Step::commit { n: second }, Response::commit(commit)),
                ref rest @ ..,
            ] = &steps[index + 1..]
            else {
                return Ok(());
            };
            if [*first, *second] != [slot; 2] {
                return Ok(());
            }
            let model = models.entry(slot).or_default();
            let change = match (step, rest.first()) {
                (&Step::create_snapshot { value, len, .. }, Some((_, Response::kept_snapshot(kept)))) => {
                    let last = kept.map(|kept| (kept.index, kept.term));
                    let data = (if len == 0 { 0 } else { value }, len);
                    if last != model.snapshot && kept.is_some_and(|kept| (kept.value, kept.len) != data) {
                        return Err(
                            Violation::new(index, "a snapshot of the given state", format!("{kept:?}"))
                                .rule(COMPACTION),
                        );
                    }
                    Some(Change::Compact(last))
                }
                (Step::create_snapshot { .. }, _) => return Ok(()),
                _ => model.interpret(step, response),
            };
            let Some(change) = change else { continue };

            let result = model.update(&change, entries);
            let rule = match change {
                Change::Append(_) => "R7: `append` adds one entry at the end of the log.",
                _ => "R8: a log accepts only a current, matching request, and removes only conflicting entries.",
            };
            result.map_err(|mismatch| model.violation(index, mismatch, rule))?;

            let result = model.update_commit(*commit);
            let rule = "R10: `commit_index` never decreases, and covers only entries known to match the leader's.";
            result.map_err(|mismatch| model.violation(index, mismatch, rule))?;
        }
    }
    Ok(())
}

impl<'a> Model<'a> {
    /// Returns the call that the driver makes for a step, and tracks its `current_term`.
    fn interpret(&mut self, step: &Step, response: &'a Response) -> Option<Change<'a>> {
        let (term, change) = match (step, response) {
            (
                &Step::replicate {
                    n,
                    term,
                    prev,
                    count,
                    commit,
                },
                Response::replicate(response),
            ) => {
                let request = History::of(n).part(term, prev, count, commit);
                (request.term, Change::Request(request, response))
            }
            (Step::forge { prev, indices, .. }, Response::forge(response)) => {
                let request = AppendRequest::forged(*prev, indices);
                (request.term, Change::Request(request, response))
            }
            (Step::deliver { request, .. }, Response::deliver(response)) => {
                (request.term, Change::Request(request.clone(), response))
            }
            (&Step::write { value, .. }, _) => {
                let term = self.term.max(TERMS + 1);
                (
                    term,
                    Change::Append(Entry {
                        index: 0,
                        term,
                        value,
                        len: 1,
                    }),
                )
            }
            (&Step::append { term, value, len, .. }, _) => {
                let value = if len == 0 { 0 } else { value };
                (
                    term,
                    Change::Append(Entry {
                        index: 0,
                        term,
                        value,
                        len,
                    }),
                )
            }
            (&Step::restore { n, term, index }, _) => {
                let (index, last_term) = History::of(n).snapshot(term, index)?;
                (term.clamp(1, TERMS), Change::Restore(index, last_term))
            }
            (Step::restore_snapshot { last, .. }, _) => (0, Change::Restore(last.index, last.term)),
            (_, Response::compact(snapshot)) => (0, Change::Compact(*snapshot)),
            _ => return None,
        };
        if term > self.term {
            (self.term, self.verified) = (term, 0);
        }
        Some(change)
    }

    /// Reports a mismatch under `rule`, or under the rule of a snapshot that came before it.
    fn violation(&self, step: usize, (expected, actual): Mismatch, rule: &str) -> Violation {
        Violation::new(step, expected, actual).rule(self.snapshot_rule.unwrap_or(rule))
    }

    fn last_index(&self) -> u64 {
        self.entries.last().map_or(0, |entry| entry.index).max(self.covered)
    }

    fn apply(&mut self, applied: &[Entry]) -> Result<(), Mismatch> {
        for entry in applied {
            let next = at(self.entries, self.applied + 1).filter(|next| next.index <= self.safe_commit);
            if next != Some(entry) {
                let expected = next.map_or("no further entry".to_owned(), |next| format!("{next:?} next"));
                return Err((
                    format!("{expected}, after index {}", self.applied),
                    format!("{entry:?}"),
                ));
            }
            self.applied += 1;
        }
        Ok(())
    }

    /// Judges the `entries` that were observed after `change`.
    fn update(&mut self, change: &Change<'_>, entries: &'a [Entry]) -> Result<(), Mismatch> {
        // The index from which entries may be removed, and the entries that may be added.
        let (removable, new) = match *change {
            Change::Request(ref request, response) => self.receive(request, response, entries)?,
            Change::Append(entry) => {
                let entry = Entry {
                    index: self.last_index() + 1,
                    ..entry
                };
                if entries.last() != Some(&entry) {
                    return Err((
                        format!("a log that ends in {entry:?}"),
                        format!("it ends in {:?}", entries.last()),
                    ));
                }
                (None, vec![entry])
            }
            Change::Restore(index, term) => (self.restore(index, term, entries)?, Vec::new()),
            Change::Compact(snapshot) => {
                self.compact(snapshot)?;
                (None, Vec::new())
            }
        };
        if let Some(first) = entries.first()
            && !(first.index <= self.covered + 1 && is_consecutive(first.index, &entries[1..]))
        {
            let indices: Vec<u64> = entries.iter().map(|entry| entry.index).take(20).collect();
            return Err((
                format!("consecutive indices from {}", self.covered + 1),
                format!("indices {indices:?}"),
            ));
        }
        let is_needed = |entry: &&Entry| entry.index > self.covered && removable.is_none_or(|from| entry.index < from);
        if let Some(lost) = self
            .entries
            .iter()
            .filter(is_needed)
            .find(|entry| at(entries, entry.index) != Some(entry))
        {
            return Err((
                format!("{lost:?} stays, because nothing conflicts with it"),
                "it is removed".to_owned(),
            ));
        }
        let mut changed = entries
            .iter()
            .skip_while(|entry| at(self.entries, entry.index) == Some(entry));
        if let Some(foreign) = changed.find(|entry| at(&new, entry.index) != Some(entry)) {
            let expected = "from its first change on, the log has only entries of a valid, matching call";
            return Err((expected.to_owned(), format!("it has {foreign:?}")));
        }
        self.entries = entries;
        Ok(())
    }

    /// Judges the commit index that was observed after a change.
    fn update_commit(&mut self, commit: u64) -> Result<(), Mismatch> {
        if commit < self.commit || commit > self.safe_commit {
            return Err((
                format!("a commit index from {} to {}", self.commit, self.safe_commit),
                commit.to_string(),
            ));
        }
        self.commit = commit;
        Ok(())
    }

    /// Judges a response. Returns the index of the first conflict, and the entries to accept.
    fn receive(
        &mut self,
        request: &AppendRequest,
        response: &AppendResponse,
        after: &[Entry],
    ) -> Result<(Option<u64>, Vec<Entry>), Mismatch> {
        let (prev, prev_term) = request.prev;
        let sent = request.entries.iter().map(|entry| (entry.index, entry.term));
        let differs = |(index, term): &(u64, u64)| {
            *index > self.covered && at(self.entries, *index).is_some_and(|own| own.term != *term)
        };
        let conflict = [request.prev]
            .into_iter()
            .chain(sent)
            .find(differs)
            .map(|(index, _)| index);
        let (reason, conflict) = if request.term < self.term {
            ("its term is stale", None)
        } else if !is_consecutive(prev, &request.entries) {
            ("its indices are not consecutive", None)
        } else if conflict.is_some_and(|index| index <= self.commit.max(self.applied)) {
            ("it conflicts with a committed entry", None)
        } else if prev > self.covered && at(self.entries, prev).is_none_or(|own| own.term != prev_term) {
            (
                "the log lacks its previous entry",
                conflict.filter(|index| *index == prev),
            )
        } else {
            let is_stored = |entry: &&Entry| entry.index <= self.covered || at(after, entry.index) == Some(entry);
            let stored = prev + request.entries.iter().take_while(is_stored).count() as u64;
            // By log matching, a log that ends in the leader's term is a prefix of the leader's.
            let prefix = after
                .last()
                .filter(|last| last.term == request.term)
                .map_or(0, |last| last.index);
            self.verified = self.verified.max(stored).max(prefix).max(self.commit).max(self.covered);
            self.safe_commit = self.safe_commit.max(request.commit.min(self.verified));
            let claimed = response.match_index.unwrap_or(prev + request.entries.len() as u64);
            if response.success && claimed > self.verified {
                let expected = format!(
                    "a success up to index {} at most, the last that is known to match",
                    self.verified
                );
                return Err((expected, format!("a success up to index {claimed}")));
            }
            return Ok((conflict, request.entries.clone()));
        };
        if response.success {
            return Err((format!("a refusal, because {reason}"), "a success".to_owned()));
        }
        Ok((conflict, Vec::new()))
    }

    /// Records a received snapshot. Returns the index from which entries may be removed.
    fn restore(&mut self, index: u64, term: u64, after: &[Entry]) -> Result<Option<u64>, Mismatch> {
        self.snapshot_rule = Some(RESTORATION);
        if index <= self.commit.max(self.covered) {
            // The caller keeps its state machine, which still needs the unapplied entries.
            self.covered = self.covered.max(index.min(self.applied));
            return Ok(None);
        }
        (self.covered, self.applied) = (index, index);
        self.safe_commit = self.safe_commit.max(index);
        if at(self.entries, index).is_some_and(|own| own.term == term) {
            return Ok(None);
        }
        match after.last() {
            Some(kept) => Err((
                "no entries, because the log does not match the snapshot".to_owned(),
                format!("it keeps {kept:?}"),
            )),
            None => Ok(Some(0)),
        }
    }

    /// Records the manager's snapshot after `create_snapshot`, which may have done nothing.
    fn compact(&mut self, snapshot: Option<(u64, u64)>) -> Result<(), Mismatch> {
        self.snapshot_rule = Some(COMPACTION);
        if std::mem::replace(&mut self.snapshot, snapshot) == snapshot {
            return Ok(());
        }
        let last = self.entries.last().map(|entry| (entry.index, entry.term));
        let is_last = |(index, _): (u64, u64)| index == self.last_index() && (last.is_none() || last == snapshot);
        if !snapshot.is_some_and(is_last) {
            return Err((
                format!("a snapshot with the index and term of the last entry, {last:?}"),
                format!("{snapshot:?}"),
            ));
        }
        self.covered = self.last_index();
        self.applied = self.covered;
        self.safe_commit = self.safe_commit.max(self.covered);
        Ok(())
    }
}
