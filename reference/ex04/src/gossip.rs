//! The gossip queue. Each update is sent for O(log n) rounds, least-sent first (SWIM, section 4.1).

use std::collections::HashMap;

use crate::{MemberId, MemberUpdate};

/// Updates waiting to be gossiped. Keeps only the latest update per member.
#[derive(Debug, Default)]
pub(crate) struct Rumours {
    rumours: HashMap<MemberId, Rumour>,
    /// A sequence counter that records the arrival order of updates.
    arrivals: u64,
}

#[derive(Debug)]
struct Rumour {
    update: MemberUpdate,
    rounds: u32,
    arrivals: u64,
}

/// Returns the number of rounds to gossip an update in a cluster of `cluster` members.
fn rounds(cluster: usize) -> u32 {
    // ceil(log2(cluster + 1)), doubled to tolerate message loss.
    2 * (usize::BITS - cluster.leading_zeros())
}

impl Rumours {
    /// Queues an update, replacing any queued update for the same member.
    pub(crate) fn receive_update(&mut self, update: MemberUpdate) {
        self.arrivals += 1;
        let rumour = Rumour {
            rounds: 0,
            arrivals: self.arrivals,
            update,
        };
        self.rumours.insert(rumour.update.id.clone(), rumour);
    }

    /// Returns up to `most` updates for the next round. Drops updates that have reached the round
    /// limit for `cluster` members.
    pub(crate) fn next(&mut self, most: usize, cluster: usize) -> Vec<MemberUpdate> {
        let limit = rounds(cluster);
        self.rumours.retain(|_, rumour| rumour.rounds < limit);
        let mut fresh: Vec<&mut Rumour> = self.rumours.values_mut().collect();
        fresh.sort_by_key(|rumour| (rumour.rounds, rumour.arrivals));
        let told = fresh.into_iter().take(most).map(|rumour| {
            rumour.rounds += 1;
            rumour.update.clone()
        });
        told.collect()
    }
}
