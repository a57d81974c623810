//! Models of the log, the state machine and the store, for critical checks. They fail only if data
//! is lost, stale or wrong, or if an operation makes no progress.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use ex13_protocol::{AppliedState, EntryId, LogPositions, Op, Record, Reply, Response, Script, Slot, Step, applied_id};
use judge::{Case, Violation, ensure};
use runner::Protocol;

use crate::judge::{LONG_KEY, LONG_VALUE};

/// Returns whether a validation that is too strict might refuse `key`.
fn is_unusual_key(key: &str) -> bool {
    key.is_empty() || key.len() >= LONG_KEY
}

/// Returns whether a validation that is too strict might refuse to set `key` to `value`.
fn is_unusual_write(key: &str, value: &[u8]) -> bool {
    is_unusual_key(key) || value.is_empty() || value.len() >= LONG_VALUE
}

/// Compares IDs. The course's view of the log gives no node, which the model writes as 0.
fn is_same(expected: EntryId, actual: EntryId) -> bool {
    expected == actual || expected == EntryId { node: 0, ..actual }
}

/// The entries that a storage must hold.
#[derive(Default)]
struct Log {
    positions: LogPositions,
    entries: Vec<Record>,
    purged: Option<EntryId>,
}

impl Log {
    fn append(&mut self, term: u64, node: u64, ops: &[Op]) {
        let ids = self.positions.append(term, node, ops.len());
        self.entries.extend(ids.into_iter().zip(ops.iter().cloned()));
    }

    /// Purged entries may still be returned, since openraft never asks for them.
    fn is_live(&self, id: EntryId) -> bool {
        self.purged.is_none_or(|purged| id.index > purged.index)
    }

    fn check_range(&self, at: usize, range: RangeInclusive<u64>, found: &[Record]) -> Result<(), Violation> {
        let is_wanted = |(id, _): &&Record| self.is_live(*id) && range.contains(&id.index);
        let expected: Vec<_> = self.entries.iter().filter(is_wanted).collect();
        let found: Vec<_> = found.iter().filter(|(id, _)| self.is_live(*id)).collect();
        let differs = |n: &usize| match (expected.get(*n), found.get(*n)) {
            (Some(expected), Some(found)) => !is_same(expected.0, found.0) || expected.1 != found.1,
            _ => true,
        };
        let Some(n) = (0..expected.len().max(found.len())).find(differs) else {
            return Ok(());
        };
        let [expected, found] = [&expected, &found].map(|entries| match entries.get(n) {
            Some(entry) => format!("the entry {entry:?}"),
            None => format!("the range ends after {n} entries"),
        });
        Err(Violation::new(at, expected, found))
    }
}

/// Requires that openraft finds the entries that were appended and neither truncated nor purged.
pub(super) fn keeps_entries(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut log = Log::default();
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (Step::start_at_zero {}, _) => log.positions.starts_at_zero = true,
            (Step::append { term, node, ops }, Response::append(true)) => log.append(*term, *node, ops),
            (Step::append_to_log { term, ops }, Response::append_to_log(true)) => log.append(*term, 0, ops),
            (Step::truncate { count }, Response::truncate(true))
            | (Step::delete_conflict_logs { count }, Response::delete_conflict_logs(true)) => {
                if let Some(first) = log.positions.truncate(*count) {
                    log.entries.retain(|(id, _)| id.index < first.index);
                }
            }
            (Step::purge { count }, Response::purge(true)) => log.purged = log.positions.purge(*count).or(log.purged),
            (Step::purge_beyond { gap }, Response::purge_beyond(true)) => log.purged = Some(log.positions.skip(*gap)),
            (Step::read { from, to }, Response::read(found)) => log.check_range(at, *from..=*to.max(from), found)?,
            (Step::read_with_reader { from }, Response::read_with_reader(found)) => {
                log.check_range(at, *from..=u64::MAX, found)?;
            }
            (_, Response::ends(ends)) => {
                let last = log.entries.last().map(|(id, _)| *id);
                let last = last.filter(|id| log.is_live(*id)).or(log.purged);
                for (name, expected, actual) in [
                    ("last_log_id", last, ends.last),
                    ("last_purged_log_id", log.purged, ends.purged),
                ] {
                    ensure!(
                        expected.zip(actual).map_or(expected == actual, |(a, b)| is_same(a, b)),
                        Violation::new(at, format!("`{name}` is {expected:?}"), format!("{actual:?}"))
                    );
                }
            }
            _ => return Err(Violation::new(at, "the call succeeds", "an error, or no answer")),
        }
    }
    Ok(())
}

/// The history of a state machine.
#[derive(Default)]
struct Machine {
    applied: Vec<Op>,
    /// The number of entries in its last snapshot.
    in_snapshot: usize,
    /// Whether it must have a snapshot. After a restart, openraft builds one if there is none.
    has_snapshot: bool,
}

impl Machine {
    fn note_snapshot(&mut self) {
        (self.in_snapshot, self.has_snapshot) = (self.applied.len(), true);
    }

    fn value(&self, wanted: &str) -> Option<&Vec<u8>> {
        let last_write = self.applied.iter().rev().find_map(|op| match op {
            Op::Set(key, value) if key == wanted => Some(Some(value)),
            Op::Delete(key) if key == wanted => Some(None),
            _ => None,
        });
        last_write.flatten()
    }
}

/// Returns the effect of an entry. An unusual write that was refused has none.
fn effect_of(op: &Op, reply: Option<&Reply>) -> Op {
    match (op, reply) {
        (Op::Set(key, value), Some(Reply::Error)) if is_unusual_write(key, value) => Op::Blank,
        _ => op.clone(),
    }
}

/// Checks the last entry and the voters that are reported for `applied`. Blank entries at the end
/// may be left out, because applying them again changes nothing.
fn check_applied(at: usize, applied: &[Op], state: &AppliedState) -> Result<(), Violation> {
    let id_of = |count: usize| (count > 0).then(|| applied_id(count as u64));
    let least = applied.iter().rposition(|op| *op != Op::Blank).map_or(0, |n| n + 1);
    if !(least..=applied.len()).any(|count| id_of(count) == state.last) {
        let expected = format!("the last entry is {:?}", id_of(applied.len()));
        return Err(Violation::new(at, expected, format!("{:?}", state.last)));
    }
    let membership = applied.iter().enumerate().rev().find_map(|(n, op)| match op {
        Op::Voters(voters) => Some((vec![voters.clone()], Some(n as u64 + 1))),
        Op::Joint(old, new, _) => Some((vec![old.clone(), new.clone()], Some(n as u64 + 1))),
        _ => None,
    });
    let (voters, index) = membership.unwrap_or_default();
    if voters != state.voters || index != state.membership_index {
        return Err(Violation::new(
            at,
            format!("the voters {voters:?}, set at index {index:?}"),
            format!("{:?}, set at index {:?}", state.voters, state.membership_index),
        ));
    }
    Ok(())
}

/// Requires that each machine and snapshot holds the effect of exactly the entries that it covers.
pub(super) fn keeps_state(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut machines: BTreeMap<Slot, Machine> = BTreeMap::new();
    let mut snapshots: BTreeMap<Slot, Vec<Op>> = BTreeMap::new();
    for (at, step, seen) in case.steps() {
        let (Step::apply { m, .. }
        | Step::value { m, .. }
        | Step::applied_state { m }
        | Step::reopen { m }
        | Step::build_snapshot { m, .. }
        | Step::install_snapshot { m, .. }
        | Step::install_during_build { m, .. }
        | Step::fetch_snapshot { m, .. }) = step
        else {
            continue;
        };
        let machine = machines.entry(*m).or_default();
        match (step, seen) {
            (Step::apply { ops, .. }, Response::apply(replies)) => {
                let effects = ops.iter().enumerate().map(|(n, op)| effect_of(op, replies.get(n)));
                machine.applied.extend(effects);
            }
            (Step::value { key, .. }, Response::value(found)) if found.as_ref() != machine.value(key) => {
                return Err(Violation::wrong_value(at, machine.value(key), found));
            }
            (_, Response::applied_state(state)) => check_applied(at, &machine.applied, state)?,
            (_, Response::reopen(state)) => {
                check_applied(at, &machine.applied, state)?;
                machine.has_snapshot = false;
            }
            (Step::build_snapshot { s, .. }, Response::build_snapshot(state)) if !machine.applied.is_empty() => {
                check_applied(at, &machine.applied, state)?;
                machine.note_snapshot();
                snapshots.insert(*s, machine.applied.clone());
            }
            (Step::install_snapshot { s, .. }, Response::install_snapshot(true))
            | (Step::install_during_build { s, .. }, Response::install_during_build(true)) => {
                machine.applied = snapshots.get(s).cloned().unwrap_or_default();
                machine.note_snapshot();
            }
            (Step::fetch_snapshot { s, .. }, Response::fetch_snapshot(Some(state))) => {
                // A snapshot that is newer than the last one still covers the purged log.
                let claimed = state.last.map_or(0, |id| id.index as usize);
                let covered = &machine.applied[..claimed.max(machine.in_snapshot).min(machine.applied.len())];
                check_applied(at, covered, state)?;
                snapshots.insert(*s, covered.to_vec());
            }
            (_, Response::fetch_snapshot(None)) if machine.has_snapshot => {
                let expected = format!("a snapshot of at least {} entries", machine.in_snapshot);
                return Err(Violation::new(at, expected, "None"));
            }
            _ => {}
        }
    }
    Ok(())
}

/// Requires that every value that is read is the last acknowledged write, and that the leader
/// serves requests. Other nodes may refuse, and so may a change of voters. The leader may refuse
/// unusual writes, and answer with an error if a key is absent.
pub(super) fn keeps_data(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut store: BTreeMap<String, Vec<u8>> = BTreeMap::new();
    // A write that ends in an error may still have taken effect.
    let mut refused: BTreeSet<(&String, &Vec<u8>)> = BTreeSet::new();
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (Step::start_cluster { .. }, _) => store.clear(),
            (Step::set { key, value }, Response::set(Reply::Error | Reply::Failed)) if is_unusual_write(key, value) => {
                refused.insert((key, value));
            }
            (Step::get { key }, Response::get(Reply::Failed))
            | (Step::delete { key }, Response::delete(Reply::Error | Reply::Failed))
                if !store.contains_key(key) || is_unusual_key(key) => {}
            (Step::set { key, value }, Response::set(reply))
            | (Step::set_at_follower { key, value }, Response::set_at_follower(reply))
                if reply.is_acknowledged() =>
            {
                store.insert(key.clone(), value.clone());
            }
            (Step::delete { key }, Response::delete(reply)) if reply.is_acknowledged() => {
                store.remove(key);
            }
            (Step::fill { count }, Response::fill(written)) if written == count => {
                store.extend((0..*count).map(|n| (format!("k{}", n % 10), vec![n])));
            }
            (Step::get { key }, Response::get(Reply::Value(found)))
            | (Step::get_at_follower { key }, Response::get_at_follower(Reply::Value(found)))
            | (Step::get_isolated { key }, Response::get_isolated(Reply::Value(found)))
            | (Step::get_stopped { key }, Response::get_stopped(Reply::Value(found)))
            | (Step::get_after_restart { key }, Response::get_after_restart(Reply::Value(found)))
                if found.as_ref() != store.get(key) =>
            {
                let is_refused_write = found.as_ref().is_some_and(|value| refused.contains(&(key, value)));
                let expected = format!("the last acknowledged write, {:?}", store.get(key));
                ensure!(is_refused_write, Violation::new(at, expected, format!("{found:?}")));
            }
            (_, Response::get(Reply::Value(_))) => {}
            (_, Response::set_isolated(reply) | Response::delete_isolated(reply)) if reply.is_acknowledged() => {
                let expected = "an error or no answer, because the node has no majority";
                let violation = Violation::new(at, expected, Script::show(seen));
                return Err(violation.rule("R2: a leader without a majority acknowledges nothing."));
            }
            (_, Response::set(reply) | Response::delete(reply) | Response::get(reply))
            | (_, Response::change(reply @ Reply::TimedOut)) => {
                let actual = match reply {
                    Reply::NoSuchNode => "the nodes agree on no leader".to_owned(),
                    reply => format!("{reply:?}"),
                };
                return Err(Violation::new(at, "success, because a majority is reachable", actual));
            }
            (Step::fill { count }, Response::fill(written)) => {
                return Err(Violation::new(at, format!("{count} acknowledged writes"), written));
            }
            _ => {}
        }
    }
    Ok(())
}
