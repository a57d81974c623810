//! Compares the records that a member shows with the model's candidates, and explains a mismatch.

use std::collections::BTreeMap;

use ex04_protocol::State::{Dead, Suspect};
use ex04_protocol::{Peer, Record, Update, name};
use judge::Violation;

use super::candidate::{Candidate, Entry, VERY_OLD, left_as_dead};
use super::{Model, PeerModel};

impl Model {
    /// Checks the list of `members` that the step `at` has returned.
    ///
    /// For each peer, the listed state and incarnation must be those of a candidate. If the peer is
    /// not listed, its absence must be a candidate. The other candidates are then ruled out.
    pub(super) fn check_member_list(&mut self, at: usize, members: &[Update]) -> Result<(), Violation> {
        let mut members_by_peer = BTreeMap::new();
        for &member in members {
            members_by_peer.insert(member.peer, member);
        }

        for (&peer, model) in &mut self.peers {
            let listed = members_by_peer.get(&peer).copied();
            let is_safe = model.narrow_to(listed, |candidate| has_state_and_incarnation(candidate, listed));
            if is_safe {
                continue;
            }

            let allowed = model.candidates.as_deref().unwrap_or_default();
            let expected = describe_candidates(peer, allowed, describe_state);
            let actual = match listed {
                Some(member) => format!("{member:?}"),
                None => format!("{} absent", name(peer)),
            };
            let rule = broken_rule(listed, allowed, self.has_aged);
            return Err(Violation::new(at, expected, actual).rule(rule));
        }
        Ok(())
    }

    /// Checks the full `record` of `peer` that the step `at` has returned.
    ///
    /// The record, or its absence, must be a candidate, and becomes the only candidate.
    pub(super) fn check_record(&mut self, at: usize, peer: Peer, record: Option<&Record>) -> Result<(), Violation> {
        let has_aged = self.has_aged;
        let entry = record.and_then(Entry::from_record);
        let model = self.peer(peer);

        let is_open = model.candidates.is_none();
        if is_open {
            let is_conclusive = record.is_some() || !model.may_be_hidden;
            model.candidates = is_conclusive.then(|| vec![Candidate { entry, age: VERY_OLD }]);
            return Ok(());
        }

        let listed = record.map(|record| record.update);
        let is_safe = model.narrow_to(listed, |candidate| candidate.entry == entry);
        if is_safe {
            return Ok(());
        }

        let allowed = model.candidates.as_deref().unwrap_or_default();
        let expected = describe_candidates(peer, allowed, describe_fully);
        let actual = match record {
            Some(record) => format!("{record:?}"),
            None => format!("{} absent", name(peer)),
        };
        let rule = broken_rule(listed, allowed, has_aged);
        Err(Violation::new(at, expected, actual).rule(rule))
    }
}

impl PeerModel {
    /// Keeps only the candidates that match a read, and returns whether the read is safe.
    ///
    /// If no candidate matches, all are kept for the report. Any read of an open record is safe.
    fn narrow_to(&mut self, listed: Option<Update>, is_shown: impl Fn(&Candidate) -> bool) -> bool {
        let stands_for_death = |death: &Entry| match listed {
            Some(member) => {
                self.may_lag && left_as_dead(member.state) == Dead && member.incarnation < death.incarnation
            }
            None => self.may_be_hidden,
        };
        let matches_read = |candidate: &Candidate| {
            let death = candidate.entry.as_ref().filter(|entry| entry.state == Dead);
            is_shown(candidate) || death.is_some_and(stands_for_death)
        };

        let Some(candidates) = &mut self.candidates else {
            return true;
        };

        let is_safe = candidates.iter().any(matches_read);
        if is_safe {
            candidates.retain(matches_read);
        }
        is_safe
    }
}

/// Returns whether `candidate` has the state and incarnation of `listed`, or both are absent.
fn has_state_and_incarnation(candidate: &Candidate, listed: Option<Update>) -> bool {
    match (&candidate.entry, listed) {
        (Some(entry), Some(listed)) => {
            entry.state == left_as_dead(listed.state) && entry.incarnation == listed.incarnation
        }
        (None, None) => true,
        _ => false,
    }
}

/// Returns the requirement that is broken if a member shows the record `listed`, although only the
/// candidates in `allowed` are safe. `has_aged` tells whether any time has passed.
fn broken_rule(listed: Option<Update>, allowed: &[Candidate], has_aged: bool) -> &'static str {
    const PRECEDENCE: &str = "R4: only a higher incarnation, or a worse state at an equal one, wins, and is then kept.";

    let is_only_content_wrong = allowed
        .iter()
        .any(|candidate| has_state_and_incarnation(candidate, listed));
    if is_only_content_wrong {
        return "R6: a record has the address and metadata of the updates that won.";
    }
    if !has_aged {
        return PRECEDENCE;
    }

    let mut allowed_entries = allowed.iter().filter_map(|candidate| candidate.entry.as_ref());
    let must_be_dead = allowed_entries.all(|entry| entry.state == Dead);

    match listed.map(|member| left_as_dead(member.state)) {
        None => "R12: a member is forgotten only after it has been dead for `dead_retention`.",
        Some(Dead) => "R9: a member is declared `Dead` only after a full suspicion that it has not refuted.",
        Some(_) if must_be_dead => "R4: a dead member returns only with a higher incarnation.",
        Some(Suspect) => "R7: a member that acknowledges its probes is not suspected.",
        Some(_) => PRECEDENCE,
    }
}

/// Lists the `allowed` records of `peer`, as in `p2 absent | Suspect (incarnation: 1)`.
fn describe_candidates(peer: Peer, allowed: &[Candidate], describe: fn(&Entry) -> String) -> String {
    let mut texts = Vec::new();
    for candidate in allowed {
        match &candidate.entry {
            Some(entry) => texts.push(describe(entry)),
            None => texts.push("absent".to_owned()),
        }
    }

    texts.dedup();
    format!("{} {}", name(peer), texts.join(" | "))
}

/// Describes the state and incarnation of `entry`.
fn describe_state(entry: &Entry) -> String {
    match entry.state {
        Dead => format!("Dead/Left (incarnation: {})", entry.incarnation),
        state => format!("{state:?} (incarnation: {})", entry.incarnation),
    }
}

/// Describes `entry` with its address and metadata.
fn describe_fully(entry: &Entry) -> String {
    format!(
        "{}, addr(p{}), metadata: {:?}",
        describe_state(entry),
        entry.address,
        entry.metadata
    )
}
