//! Reads and writes of one client, at nodes in each role. If no node has the role, the reply is
//! `NoSuchNode`.

use std::sync::Arc;
use std::time::Duration;

use ex13::Request;
use ex13_protocol::{Crowd, Reply, filled_key};
use openraft::storage::RaftLogStorage;
use tokio::task::LocalSet;
use tokio::time::{Instant, sleep};

use super::TIMEOUT;
use super::cluster::Cluster;
use super::replies::{read_once, set_request, write_once};

/// The time that a client waits before it repeats a refused request.
const RETRY_DELAY: Duration = Duration::from_millis(100);

/// Runs each of `calls` in a task of its own, and returns their replies in order.
async fn run_concurrently(calls: Vec<impl Future<Output = Reply> + 'static>) -> Vec<Reply> {
    let local = LocalSet::new();
    let tasks = Vec::from_iter(calls.into_iter().map(|call| local.spawn_local(call)));

    let mut replies = Vec::new();
    for task in tasks {
        match local.run_until(task).await {
            Ok(reply) => replies.push(reply),
            Err(error) => std::panic::resume_unwind(error.into_panic()),
        }
    }
    replies
}

impl Cluster {
    /// Calls `request` with the leader's ID until the request succeeds or time runs out. Returns
    /// the last reply.
    pub(super) async fn retry_at_leader(&self, request: impl AsyncFn(u64) -> Reply) -> Reply {
        let deadline = Instant::now() + TIMEOUT;
        loop {
            let Some(leader) = self.settle().await else {
                return Reply::NoSuchNode;
            };

            let reply = request(leader).await;
            if reply.is_success() || Instant::now() >= deadline {
                return reply;
            }
            sleep(RETRY_DELAY).await;
        }
    }

    pub(super) async fn write_at_leader(&self, request: Request) -> Reply {
        let attempt = async |leader| write_once(&self.nodes[&leader], request.clone(), Some(leader)).await;
        self.retry_at_leader(attempt).await
    }

    pub(super) async fn read_at_leader(&self, key: &str) -> Reply {
        let attempt = async |leader| read_once(&self.nodes[&leader], key, Some(leader)).await;
        self.retry_at_leader(attempt).await
    }

    /// Makes `count` writes without a pause, and stops at the first write that fails even when
    /// repeated. Returns the number of acknowledged writes.
    pub(super) async fn fill(&self, count: u8) -> u8 {
        let Some(leader) = self.settle().await else {
            return 0;
        };

        for number in 0..count {
            let request = set_request(&filled_key(number), vec![number]);
            let mut reply = write_once(&self.nodes[&leader], request.clone(), Some(leader)).await;
            if !reply.is_acknowledged() {
                reply = self.write_at_leader(request).await;
            }
            if !reply.is_acknowledged() {
                return number;
            }
        }
        count
    }

    /// Lets `clients` each write a key of their own at once, and then read it at once.
    pub(super) async fn crowd(&self, clients: u16) -> Crowd {
        let Some(leader) = self.settle().await else {
            return Crowd {
                refused: clients,
                lost: 0,
            };
        };
        let key = |client: u16| format!("c{client}");
        let value = |client: u16| client.to_be_bytes().to_vec();

        let mut writes = Vec::new();
        let mut reads = Vec::new();
        for client in 0..clients {
            let node = Arc::clone(&self.nodes[&leader]);
            writes.push(async move { write_once(&node, set_request(&key(client), value(client)), None).await });
            let node = Arc::clone(&self.nodes[&leader]);
            reads.push(async move { read_once(&node, &key(client), None).await });
        }
        let written = run_concurrently(writes).await;
        let read = run_concurrently(reads).await;

        let mut crowd = Crowd::default();
        for (client, (written, read)) in (0..clients).zip(written.into_iter().zip(read)) {
            match read {
                Reply::Read(found) if written.is_acknowledged() => {
                    crowd.lost += u16::from(found != Some(value(client)))
                }
                _ => crowd.refused += 1,
            }
        }
        crowd
    }

    /// Writes at the leader. Returns the IDs of the members whose logs then end as the leader's does.
    pub(super) async fn receivers(&self) -> Vec<u64> {
        /// Long enough for a leader to try an unreachable node again.
        const REPLICATION_TIME: Duration = Duration::from_millis(600);

        let reply = self.write_at_leader(set_request("probe", vec![1])).await;
        sleep(REPLICATION_TIME).await;
        let Some(leader) = self.settle().await.filter(|_| reply.is_acknowledged()) else {
            return Vec::new();
        };

        let last_entry = async |id: &u64| {
            let state = RaftLogStorage::get_log_state(&mut self.storages[id].clone()).await;
            state.expect("`get_log_state` fails").last_log_id
        };
        let mut receivers = Vec::new();
        for id in &self.members {
            if last_entry(id).await == last_entry(&leader).await {
                receivers.push(*id);
            }
        }
        receivers
    }

    pub(super) async fn write_at_follower(&self, request: Request) -> Reply {
        if let Some(leader) = self.settle().await
            && let Some(follower) = self.follower_of(leader)
        {
            return write_once(follower, request, Some(leader)).await;
        }
        Reply::NoSuchNode
    }

    pub(super) async fn read_at_follower(&self, key: &str) -> Reply {
        if let Some(leader) = self.settle().await
            && let Some(follower) = self.follower_of(leader)
        {
            return read_once(follower, key, Some(leader)).await;
        }
        Reply::NoSuchNode
    }

    pub(super) async fn write_at_isolated(&self, request: Request) -> Reply {
        match self.isolated_node() {
            Some(node) => write_once(node, request, None).await,
            None => Reply::NoSuchNode,
        }
    }

    pub(super) async fn read_at_isolated(&self, key: &str) -> Reply {
        match self.isolated_node() {
            Some(node) => read_once(node, key, None).await,
            None => Reply::NoSuchNode,
        }
    }

    pub(super) async fn read_at_stopped(&self, key: &str) -> Reply {
        match &self.stopped {
            Some(node) => read_once(node, key, None).await,
            None => Reply::NoSuchNode,
        }
    }
}
