//! The cluster with one leader.

use super::{BUSY_KEY, BusyKeys, REFUSAL_TIMEOUT, SETTLING_TIME, Spelling, run, wait_for_next_timestamp};
use ex21::{ReplicaNode, ReplicationMode, SingleLeaderCluster, VersionedValue};
use ex21_protocol::{Bulk, Copies, LeaderCall, Mode, NodeId, Returned, Timing, Value, Written, variable};
use runner::aio::{Boxed, Runtime};
use runner::errors::*;
use runner::trace;
use std::collections::HashMap;
use std::sync::Arc;
use std::task::{Context, Poll, Waker};
use std::time::Duration;
use tokio::runtime::Handle;
use tokio::sync::{RwLock, RwLockReadGuard};
use tokio::time::{Instant, sleep, timeout};

type Data = HashMap<String, VersionedValue>;

/// The time from locking the followers to the first of two equal writes, and from that to the second.
const REPEAT_DELAY: Duration = Duration::from_millis(1);

/// The ID of a follower, and the lock that keeps writes from reaching that follower.
type HeldLock<'a> = (&'a str, RwLockReadGuard<'a, Data>);

/// A cluster, the data of its nodes, and the result of its last election.
pub(super) struct SingleLeader {
    cluster: SingleLeaderCluster,
    nodes: Vec<(String, Arc<RwLock<Data>>)>,
    leader: Option<String>,
    spelling: Spelling,
}

impl SingleLeader {
    pub(super) fn new(mode: Mode, spelling: Spelling) -> Self {
        let cluster = SingleLeaderCluster::new(match mode {
            Mode::Synchronous => ReplicationMode::Synchronous,
            Mode::Asynchronous => ReplicationMode::Asynchronous,
            Mode::SemiSynchronous(min_acks) => ReplicationMode::SemiSynchronous { min_acks },
        });
        Self {
            cluster,
            nodes: Vec::new(),
            leader: None,
            spelling,
        }
    }

    pub(super) async fn add_node(&mut self, id: String, replication_lag: u64) {
        if self.nodes.iter().any(|(known, _)| *known == id) {
            return;
        }

        let data = Arc::default();
        self.nodes.push((id.clone(), Arc::clone(&data)));
        let node = ReplicaNode {
            id: self.spelling.text(&id),
            data,
            is_leader: false,
            replication_lag,
        };
        self.cluster.add_node(node).await;
    }

    pub(super) async fn elect(&mut self) -> Option<String> {
        self.leader = self.cluster.elect_leader().await.map(|id| self.spelling.number(&id));
        trace::local(variable('n', self.leader.as_deref()?), "elected");
        self.leader.clone()
    }

    pub(super) async fn remove_leader(&mut self) {
        if let Some(leader) = self.leader.take() {
            self.cluster.remove_node(&self.spelling.text(&leader)).await;
            self.nodes.retain(|(id, _)| *id != leader);
            trace::crash(variable('n', &leader));
        }
    }

    pub(super) async fn get(&self, key: &str) -> Option<String> {
        let value = self.cluster.read_from_leader(&self.spelling.text(key)).await?;
        Some(self.spelling.number(&value))
    }

    /// Counts the nodes that hold `value` under `key`.
    pub(super) async fn count_copies(&self, key: &str, value: &str) -> usize {
        let mut copies = 0;
        for (_, data) in &self.nodes {
            copies += usize::from(data.read().await.get(key).is_some_and(|held| held.value == value));
        }
        copies
    }

    pub(super) async fn put_many(&self, count: u16, keys: u16, is_slow: bool, busy_keys: &mut BusyKeys) -> Bulk {
        const PATIENCE: Duration = Duration::from_secs(1);

        let mut locks = self.lock_followers(|rank| is_slow && rank == 0).await;
        let mut bulk = Bulk::default();
        for value in 0..count {
            let key = format!("{BUSY_KEY}{}", value % keys);
            wait_for_next_timestamp();

            let mut write: Boxed<'_, Result<(), ErrorVariant>> = Box::pin(self.write(&key, value));
            let mut result = timeout(PATIENCE, &mut write).await;
            if result.is_err() {
                bulk.has_waited |= !locks.is_empty();
                locks.clear();
                result = timeout(REFUSAL_TIMEOUT, &mut write).await;
            }
            drop(write);

            let is_confirmed = matches!(result, Ok(Ok(())));
            busy_keys.record(key, value, is_confirmed);
            bulk.confirmed += u16::from(is_confirmed);
        }
        bulk
    }

    /// Makes one call of a race, and returns the result of a write.
    pub(super) async fn perform(&self, call: LeaderCall) -> Returned {
        match call {
            LeaderCall::Write(value) => Returned::Write(self.write("0", value).await),
            LeaderCall::Elect => {
                self.cluster.elect_leader().await;
                Returned::Nothing
            }
        }
    }

    pub(super) fn put(&self, runtime: &Runtime, key: &str, value: u16, timing: Timing) -> Written {
        wait_for_next_timestamp();
        let mut write: Boxed<'_, Written> = Box::pin(self.observe_write(key, value, timing));

        if let Timing::OverlapsWrite(ms) = timing {
            let earlier = self.observe_write(BUSY_KEY, value, Timing::Normal);
            let later = async {
                sleep(Duration::from_millis(ms)).await;
                wait_for_next_timestamp();
                write.await
            };
            let (_, written) = run(runtime, async { tokio::join!(earlier, later) });
            return written;
        }

        if let Timing::RepeatsWrite(_) = timing {
            let earlier = async {
                sleep(REPEAT_DELAY).await;
                timeout(REFUSAL_TIMEOUT, self.write(key, value)).await
            };
            let (written, _) = run(runtime, async { tokio::join!(write, earlier) });
            return written;
        }

        if timing == Timing::TasksStartLate {
            // Tasks that are spawned outside `block_on` wait in tokio's global queue, which has a
            // lower priority than the local queue. Worker threads reorder tasks in the same way.
            let handle = runtime.block_on(async { Handle::current() });
            let _context = handle.enter();
            if let Poll::Ready(written) = write.as_mut().poll(&mut Context::from_waker(Waker::noop())) {
                return written;
            }
        }
        run(runtime, write)
    }

    pub(super) async fn settled_copies(&self, key: &str) -> Copies {
        sleep(SETTLING_TIME).await;
        self.copies(key, &[]).await
    }

    pub(super) async fn write(&self, key: &str, value: u16) -> Result<(), ErrorVariant> {
        self.cluster
            .write(self.spelling.text(key), self.spelling.text(&value.to_string()))
            .await
            .map(|_| ())
            .map_err(|error| AnyError(&error).variant())
    }

    async fn observe_write(&self, key: &str, value: u16, timing: Timing) -> Written {
        let followers = self.nodes.len().saturating_sub(1);
        let (mut locks, ms) = match timing {
            Timing::SlowFollowers { mask, ms } => {
                let is_slow = |rank| rank < u8::BITS as usize && mask & (1_u8 << rank) != 0;
                (self.lock_followers(is_slow).await, ms)
            }
            Timing::SlowLastFollowers { count, ms } => {
                (self.lock_followers(|rank| rank + count >= followers).await, ms)
            }
            Timing::RepeatsWrite(ms) => {
                let locks = self.lock_followers(|_| true).await;
                sleep(2 * REPEAT_DELAY).await;
                wait_for_next_timestamp();
                (locks, ms)
            }
            Timing::Normal | Timing::TasksStartLate | Timing::OverlapsWrite(_) => (Vec::new(), 0),
        };

        let start = Instant::now();
        let mut write: Boxed<'_, Result<(), ErrorVariant>> = Box::pin(self.write(key, value));
        let mut result = timeout(Duration::from_millis(ms), &mut write).await;
        if result.is_err() {
            locks.clear();
            // A write with too few followers may wait for ever, which counts as a refusal.
            result = timeout(REFUSAL_TIMEOUT, &mut write).await;
        }
        drop(write);

        Written {
            is_ok: matches!(result, Ok(Ok(()))),
            is_pending: result.is_err(),
            error: result.ok().and_then(Result::err).unwrap_or_default(),
            took_ms: start.elapsed().as_millis() as u64,
            copies: self.copies(key, &locks).await,
        }
    }

    /// Locks each follower whose rank, in the order of addition, `is_slow`.
    async fn lock_followers(&self, is_slow: impl Fn(usize) -> bool) -> Vec<HeldLock<'_>> {
        let followers = self.nodes.iter().filter(|(id, _)| self.leader.as_ref() != Some(id));

        let mut locks = Vec::new();
        for (rank, (id, data)) in followers.enumerate() {
            if is_slow(rank) {
                locks.push((id.as_str(), data.read().await));
            }
        }
        locks
    }

    async fn copies(&self, key: &str, locks: &[HeldLock<'_>]) -> Copies {
        let text = self.spelling.text(key);
        let mut copies = Copies::new();
        for (id, data) in &self.nodes {
            // A second read lock would wait behind the writer that the first lock blocks.
            let held = match locks.iter().find(|(locked, _)| locked == id) {
                Some((_, lock)) => lock.get(&text).cloned(),
                None => data.read().await.get(&text).cloned(),
            };
            if let Some(held) = held {
                let value = Value(self.spelling.number(&held.value));
                trace::state(variable('n', id), format!("{}={value:?}", variable('k', key)));
                copies.insert(NodeId(id.clone()), value);
            } else if trace::is_on() {
                trace::state(variable('n', id), format!("{}=None", variable('k', key)));
            }
        }
        copies
    }
}
