//! Reads and writes of one client, at nodes in each role. If no node has the role, the reply is
//! `NoSuchNode`.

use std::time::Duration;

use ex13::Request;
use ex13_protocol::{Reply, filled_key};
use tokio::time::{Instant, sleep};

use super::TIMEOUT;
use super::cluster::Cluster;
use super::replies::{read_once, set_request, write_once};

/// The time that a client waits before it repeats a refused request.
const RETRY_DELAY: Duration = Duration::from_millis(100);

impl Cluster {
    /// Calls `request` with the leader's ID until the request succeeds or time runs out. Returns
    /// the last reply.
    async fn retry_at_leader(&self, request: impl AsyncFn(u64) -> Reply) -> Reply {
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
