//! Probe target selection and tracking of pending probes (SWIM, sections 3.1 and 4.3).

use std::collections::{BTreeMap, HashMap};
use std::net::SocketAddr;

use rand::rngs::StdRng;
use rand::seq::SliceRandom;

use crate::MemberId;

/// A probe that has not been acknowledged yet.
#[derive(Debug)]
pub(crate) enum PendingProbe {
    /// A probe started by the local member.
    Own(MemberId),
    /// A probe sent on behalf of another member.
    Relayed {
        /// The probed member.
        target: MemberId,
        /// The address to relay the `Ack` to.
        requester: SocketAddr,
        /// The requester's sequence number.
        seq: u64,
    },
}

/// Selects probe targets round-robin, reshuffling after each pass. Every active member is probed
/// within two passes.
#[derive(Debug, Default)]
pub(crate) struct Prober {
    turn: Vec<MemberId>,
    seq: u64,
    awaited: BTreeMap<u64, PendingProbe>,
    /// The sequence number of the pending local probe for each target.
    open: HashMap<MemberId, u64>,
}

/// The maximum number of pending probes. Beyond it, the oldest is assumed lost and dropped.
const MAX_PENDING: usize = 1024;

impl Prober {
    /// Returns the next probe target, skipping members for which `is_active` is false.
    pub(crate) fn next(
        &mut self,
        active: &[MemberId],
        is_active: impl Fn(&MemberId) -> bool,
        rng: &mut StdRng,
    ) -> Option<MemberId> {
        loop {
            if self.turn.is_empty() {
                if active.is_empty() {
                    return None;
                }
                self.turn = active.to_vec();
                self.turn.shuffle(rng);
            }
            match self.turn.pop() {
                Some(next) if is_active(&next) => return Some(next),
                _ => {}
            }
        }
    }

    /// Registers a pending probe and returns its sequence number.
    pub(crate) fn start_probe(&mut self, awaited: PendingProbe) -> u64 {
        self.seq += 1;
        if let PendingProbe::Own(target) = &awaited {
            // A new probe replaces any pending probe of the same target.
            if let Some(old) = self.open.insert(target.clone(), self.seq) {
                self.awaited.remove(&old);
            }
        }
        self.awaited.insert(self.seq, awaited);
        if self.awaited.len() > MAX_PENDING {
            self.awaited.pop_first();
        }
        self.seq
    }

    /// Removes and returns the pending probe that matches an `Ack`, if any.
    pub(crate) fn acknowledge(&mut self, seq: u64, from: &MemberId) -> Option<PendingProbe> {
        let (PendingProbe::Own(target) | PendingProbe::Relayed { target, .. }) = self.awaited.get(&seq)?;
        if target != from {
            return None;
        }
        self.open.remove(from);
        self.awaited.remove(&seq)
    }

    /// Returns the sequence number of the pending local probe of `target`, if any.
    pub(crate) fn pending_seq(&self, target: &MemberId) -> Option<u64> {
        self.open.get(target).copied()
    }

    /// Cancels the pending local probe of `target`.
    pub(crate) fn cancel(&mut self, target: &MemberId) {
        if let Some(seq) = self.open.remove(target) {
            self.awaited.remove(&seq);
        }
    }
}
