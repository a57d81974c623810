//! The safety property of histories. It accepts every refusal, and every read that is recent
//! enough.
//!
//! The model follows the writes that the submission has acknowledged. Its versions count the writes
//! of one key, from 1. Version 0 is the absence of a value.

mod cluster;
mod reads;

use std::collections::BTreeMap;

use ex11_protocol::{Guarantees, Kind, Level, Response, Step};
use judge::Violation;

use crate::judge::{Case, STRONG_LEVELS};
pub use cluster::Cluster;
use reads::{Floor, matching_versions};

pub const HEALING_RULE: &str = "R7: after healing, all nodes have the last write of each key.";

type Version = usize;

/// The property that only a quorum accepts a write, that reads return acknowledged values that are
/// recent enough, and that sessions keep their guarantees.
pub fn is_safe(case: &Case<'_>) -> Result<(), Violation> {
    let mut steps = case.steps();
    let Some(cluster) = steps.find_map(|(_, step, _)| Cluster::created_by(step)) else {
        return Ok(());
    };

    let mut model = Model {
        cluster,
        sessions: BTreeMap::new(),
        shown: BTreeMap::new(),
    };
    for (at, step, response) in steps {
        model.check(at, step, response)?;
        model.cluster.apply(step, response);
    }
    Ok(())
}

#[derive(Default)]
struct Session<'s> {
    guarantees: Guarantees,
    /// The version of each key that the session last wrote.
    written: BTreeMap<&'s str, Version>,
    /// The earliest version of each key that the session's last read can have shown.
    read: BTreeMap<&'s str, Version>,
}

struct Model<'s> {
    cluster: Cluster,
    sessions: BTreeMap<u8, Session<'s>>,
    /// The latest version of each key that a read can have shown since the client last moved.
    shown: BTreeMap<&'s str, Version>,
}

impl<'s> Model<'s> {
    /// Checks the `response` to the step at the index `at`, and records what clients have seen.
    fn check(&mut self, at: usize, step: &'s Step, response: &Response) -> Result<(), Violation> {
        match (step, response) {
            (Step::partition { .. } | Step::connect { .. } | Step::heal {}, _) => self.shown.clear(),
            (Step::new_session { slot, guarantees }, _) => {
                let session = Session {
                    guarantees: *guarantees,
                    ..Session::default()
                };
                self.sessions.insert(*slot, session);
            }
            (Step::write { .. }, Response::write(Ok(_))) => self.check_quorum(at)?,
            (Step::read { key, level }, Response::read(Ok(value))) => {
                self.check_read(at, key, *level, value.as_deref())?
            }
            (Step::session_write { slot, key, .. }, Response::session_write(Ok(_))) => {
                self.check_quorum(at)?;
                self.check_session_write(at, *slot, key)?;
            }
            (Step::session_read { slot, key, level }, Response::session_read(Ok(value))) => {
                self.check_session_read(at, *slot, key, *level, value.as_deref())?;
            }
            _ => {}
        }
        Ok(())
    }

    /// Requires that the client reaches enough nodes for the write that was just acknowledged.
    fn check_quorum(&self, at: usize) -> Result<(), Violation> {
        let reachable = self.cluster.reachable().len();
        if reachable >= self.cluster.write_quorum as usize {
            return Ok(());
        }

        let Cluster { kind, size, .. } = &self.cluster;
        let expected =
            format!("an error, because the client reaches {reachable} of the {size} nodes of this {kind:?} system");
        let violation = Violation::new(at, expected, "the write is acknowledged");
        match kind {
            Kind::CP => Err(violation.rule("R4: a CP system acknowledges a write only with its quorum.")),
            Kind::AP | Kind::CA => Err(violation),
        }
    }

    /// Requires that a read without a session has returned a `value` that is recent enough.
    fn check_read(&mut self, at: usize, key: &'s str, level: Level, value: Option<&[u8]>) -> Result<(), Violation> {
        let floor = self.floor_of_level(key, level);
        match matching_versions(at, self.cluster.values(key), floor, value) {
            Ok(versions) => {
                self.shown.insert(key, *versions.end());
                Ok(())
            }
            Err(violation) => Err(violation.rule(self.rule_of_stale_read(key, floor))),
        }
    }

    /// Returns the oldest version of `key` that any read at this `level` may return.
    fn floor_of_level(&self, key: &str, level: Level) -> Floor {
        if self.cluster.is_consistent && STRONG_LEVELS.contains(&level) {
            Floor {
                version: self.cluster.values(key).len(),
                reason: "is the latest acknowledged write",
            }
        } else {
            Floor {
                version: self.cluster.settled_version(key),
                reason: "was written on this side, or before healing",
            }
        }
    }

    /// Returns the requirement that a read of `key` below `floor` breaks.
    fn rule_of_stale_read(&self, key: &str, floor: Floor) -> &'static str {
        let is_from_healing = floor.version > 0 && floor.version == self.cluster.healed_version(key);
        match self.cluster.kind {
            _ if is_from_healing => HEALING_RULE,
            Kind::AP => "R6: an AP system answers from the reachable nodes.",
            Kind::CP | Kind::CA => "R5: a read returns the most recent version among the reachable nodes.",
        }
    }

    /// Requires that `monotonic_writes` allows the session's acknowledged write, and records it.
    ///
    /// An earlier write counts as missing only if a read on this side has shown an older version,
    /// and no write-back can have brought the write here since.
    fn check_session_write(&mut self, at: usize, slot: u8, key: &'s str) -> Result<(), Violation> {
        let session = self.sessions.entry(slot).or_default();

        if session.guarantees.monotonic_writes {
            for (earlier_key, &version) in &session.written {
                let was_shown_older = self.shown.get(earlier_key).is_some_and(|shown| *shown < version);
                if was_shown_older && self.cluster.latest_reachable(earlier_key).with_write_back < version {
                    let expected = format!("an error, because this side lacks the session's write of {earlier_key:?}");
                    return Err(Violation::new(at, expected, "the write is acknowledged"));
                }
            }
        }

        let new_version = self.cluster.values(key).len() + 1;
        session.written.insert(key, new_version);
        Ok(())
    }

    /// Requires that a session's read has returned a `value` that is recent enough for the `level`
    /// and for the session's guarantees, and records the read.
    fn check_session_read(
        &mut self,
        at: usize,
        slot: u8,
        key: &'s str,
        level: Level,
        value: Option<&[u8]>,
    ) -> Result<(), Violation> {
        let mut floor = self.floor_of_level(key, level);

        let session = self.sessions.entry(slot).or_default();
        if session.guarantees.read_your_writes
            && let Some(&version) = session.written.get(key)
        {
            floor.raise_to(version, "the session has written");
        }
        if session.guarantees.monotonic_reads
            && let Some(&version) = session.read.get(key)
        {
            floor.raise_to(version, "the session has read");
        }

        let versions = matching_versions(at, self.cluster.values(key), floor, value)?;
        session.read.insert(key, *versions.start());
        Ok(())
    }
}
