//! Concurrent clients, while nodes are isolated and reconnected.
//!
//! A client asks one node for the leader, and sends its request there once. Only a success has a
//! known outcome: an error or silence may hide a write that was carried out, or will be.

use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use ex13::{RaftNode, Request};
use ex13_protocol::{Action, Completed, LEADER, NO_SNAPSHOTS, Reply, TimedAction};
use runner::aio::{Call, Operation};
use tokio::time::{sleep, timeout};

use super::cluster::Cluster;
use super::replies::{from_response, set_request};
use super::{DEFAULT_SIZE, Driver};

/// The time that a client waits for a reply. It is shorter than a failover, so that the client is
/// back in time to see the new leader's first moments.
const CLIENT_TIMEOUT: Duration = Duration::from_millis(400);

/// A cluster that several tasks use.
struct SharedCluster {
    cluster: Cluster,
    isolated: Mutex<Option<u64>>,
}

impl SharedCluster {
    /// Locks the ID of the isolated node.
    fn isolated_id(&self) -> MutexGuard<'_, Option<u64>> {
        self.isolated.lock().expect("an earlier task has panicked")
    }

    /// Returns the node that `asked_node` takes for the leader, or else `asked_node` itself.
    async fn presumed_leader(&self, asked_node: u64) -> Option<&RaftNode> {
        let leader = self.cluster.leader_known_to(asked_node).await;
        let target = leader.unwrap_or(asked_node);
        self.cluster.nodes.get(&target).map(Arc::as_ref)
    }

    /// Reconnects the isolated node, if any.
    fn end_isolation(&self) {
        let isolated = self.isolated_id().take();
        if let Some(id) = isolated {
            self.cluster.router.reconnect(id);
        }
    }

    /// Ends the previous isolation, and isolates `node`. If `node` is [`LEADER`] and no leader is
    /// known, all nodes stay connected.
    async fn move_isolation(&self, node: u8) {
        let target = if node == LEADER {
            let connected_node = if *self.isolated_id() == Some(1) { 2 } else { 1 };
            self.cluster.leader_known_to(connected_node).await
        } else {
            Some(node.into())
        };

        self.end_isolation();
        if let Some(id) = target {
            *self.isolated_id() = Some(id);
            self.cluster.router.isolate(id);
        }
    }

    /// Waits for the action's delay, and then performs the action once.
    async fn perform(&self, timed: TimedAction) -> Completed {
        sleep(Duration::from_millis(timed.delay_ms.into())).await;

        let action = timed.action;
        match action {
            Action::Isolate(node) => self.move_isolation(node).await,
            Action::Reconnect => self.end_isolation(),
            _ => {}
        }

        let mut reply = None;
        if let Some(node) = self.presumed_leader(timed.asked_node.into()).await {
            let request = send_request(node, action.clone());
            reply = timeout(CLIENT_TIMEOUT, request).await.unwrap_or(None);
        }
        Completed { action, reply }
    }
}

/// Sends the request of `action` to `node`. Returns `None` after an error. A network fault has no
/// request, and always succeeds.
async fn send_request(node: &RaftNode, action: Action) -> Option<Reply> {
    let write = match action {
        Action::Set(key, value) => set_request(&key, vec![value]),
        Action::Delete(key) => Request::Delete { key },
        Action::Get(key) => return node.client_read(&key).await.ok().map(Reply::Value),
        Action::Isolate(_) | Action::Reconnect => return Some(Reply::Ok),
    };
    node.client_write(write).await.ok().map(from_response)
}

/// Wraps `action` so that the runtime can start the action later, in another task.
fn to_operation(cluster: Arc<SharedCluster>, action: TimedAction) -> Operation<Completed> {
    let performing = async move { cluster.perform(action).await };
    Box::new(move || Box::pin(performing))
}

/// Starts a new cluster, and runs each of the `programs` in a task of its own. Returns the history.
pub(super) fn together(driver: &mut Driver, programs: Vec<Vec<TimedAction>>) -> Vec<Call<Completed>> {
    let starting = Cluster::start_cluster(DEFAULT_SIZE, NO_SNAPSHOTS);
    let cluster = Arc::new(SharedCluster {
        cluster: driver.runtime.block_on(starting),
        isolated: Mutex::new(None),
    });

    let mut tasks = Vec::new();
    for program in programs {
        let mut operations = Vec::new();
        for action in program {
            operations.push(to_operation(Arc::clone(&cluster), action));
        }
        tasks.push(operations);
    }
    driver.runtime.together(tasks)
}
