//! Concurrent clients, while nodes are isolated and reconnected.
//!
//! A client asks one node for the leader, and sends its request there once. Only a success has a
//! known outcome: an error or silence may hide a write that was carried out, or will be.

use std::cell::Cell;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use ex13::{RaftNode, Request};
use ex13_protocol::{Action, Completed, LEADER, NO_SNAPSHOTS, Reply, TimedAction};
use runner::aio::{Call, yield_now};
use tokio::task::LocalSet;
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
    isolated: Cell<Option<u64>>,
    /// The logical time: the number of calls and returns so far.
    clock: Cell<u64>,
}

impl SharedCluster {
    /// Returns the logical time, and advances it.
    fn tick(&self) -> u64 {
        self.clock.replace(self.clock.get() + 1)
    }

    /// Returns the node that `asked_node` takes for the leader, or else `asked_node` itself.
    async fn presumed_leader(&self, asked_node: u64) -> Option<&RaftNode> {
        let leader = self.cluster.leader_known_to(asked_node).await;
        let target = leader.unwrap_or(asked_node);
        self.cluster.nodes.get(&target).map(Arc::as_ref)
    }

    /// Reconnects the isolated node, if any.
    fn end_isolation(&self) {
        if let Some(id) = self.isolated.take() {
            self.cluster.router.reconnect(id);
        }
    }

    /// Ends the previous isolation, and isolates `node`. If `node` is [`LEADER`] and no leader is
    /// known, all nodes stay connected.
    async fn move_isolation(&self, node: u8) {
        let target = if node == LEADER {
            let connected_node = if self.isolated.get() == Some(1) { 2 } else { 1 };
            self.cluster.leader_known_to(connected_node).await
        } else {
            Some(node.into())
        };

        self.end_isolation();
        if let Some(id) = target {
            self.isolated.set(Some(id));
            self.cluster.router.isolate(id);
        }
    }

    /// Performs the action once.
    async fn perform(&self, timed: TimedAction) -> Completed {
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
        Action::Get(key) => return node.client_read(&key).await.ok().map(Reply::Read),
        Action::Isolate(_) | Action::Reconnect => return Some(Reply::Ok),
    };
    node.client_write(write).await.ok().map(from_response)
}

/// Performs each of the `actions` of one program after its delay, and records the logical times.
async fn run_program(cluster: Rc<SharedCluster>, program: usize, actions: Vec<TimedAction>) -> Vec<Call<Completed>> {
    let mut calls = Vec::new();
    for action in actions {
        sleep(Duration::from_millis(action.delay_ms.into())).await;

        let called = cluster.tick();
        let value = cluster.perform(action).await;
        let returned = cluster.tick();
        calls.push(Call {
            program,
            value,
            called,
            returned,
        });
        yield_now().await;
    }
    calls
}

/// Starts a new cluster, and runs each of the `programs` in a task of its own. Returns the history.
pub(super) fn together(driver: &mut Driver, programs: Vec<Vec<TimedAction>>) -> Vec<Call<Completed>> {
    let starting = Cluster::start_cluster(DEFAULT_SIZE, NO_SNAPSHOTS, Vec::new());
    let cluster = Rc::new(SharedCluster {
        cluster: driver.runtime.block_on(starting),
        isolated: Cell::new(None),
        clock: Cell::new(0),
    });

    // The tasks are local, because the futures of a node need not be `Send`.
    let local_set = LocalSet::new();
    let mut tasks = Vec::new();
    for (program, actions) in programs.into_iter().enumerate() {
        tasks.push(local_set.spawn_local(run_program(Rc::clone(&cluster), program, actions)));
    }

    driver.runtime.block_on(local_set.run_until(async {
        let mut history = Vec::new();
        for task in tasks {
            history.extend(task.await.expect("a request panics"));
        }
        history
    }))
}
