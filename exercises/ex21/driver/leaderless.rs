//! The cluster without a leader.

use super::{SETTLING_TIME, wait_for_next_timestamp};
use chrono::{DateTime, TimeDelta};
use ex21::{LeaderlessCluster, QuorumNode, VersionedValue};
use ex21_protocol::{Observed, QuorumCall, Quorums, Returned, Table, Value, variable};
use runner::errors::*;
use runner::trace;
use std::any::Any;
use std::collections::HashMap;
use std::future::poll_fn;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::pin::pin;
use std::sync::Arc;
use std::task::Poll;
use tokio::sync::RwLock;

type Data = HashMap<String, VersionedValue>;

/// A cluster and the data of its nodes.
pub(super) struct Leaderless {
    cluster: LeaderlessCluster,
    nodes: Vec<Arc<RwLock<Data>>>,
}

/// Returns data with the given version of each key. Timestamps have the same order as versions.
fn initial_data(versions: &[u8]) -> Data {
    let mut data = Data::new();
    for (key, &version) in versions.iter().enumerate() {
        let value = VersionedValue {
            value: version.to_string(),
            version: version.into(),
            timestamp: DateTime::UNIX_EPOCH + TimeDelta::seconds(version.into()),
        };
        if version > 0 {
            data.insert(key.to_string(), value);
        }
    }
    data
}

/// Returns whether a panic with this `payload` comes from `todo!()` or `unimplemented!()`.
fn is_placeholder(payload: &(dyn Any + Send)) -> bool {
    let literal = payload.downcast_ref::<&str>().copied();
    let formatted = payload.downcast_ref::<String>().map(String::as_str);
    let message = literal.or(formatted).unwrap_or_default();
    message.starts_with("not yet implemented") || message.starts_with("not implemented")
}

impl Leaderless {
    pub(super) async fn new(quorums: Quorums, versions: &[Vec<u8>]) -> Self {
        let cluster = LeaderlessCluster::new(quorums.n, quorums.r, quorums.w);

        let mut nodes = Vec::new();
        for index in 0..quorums.n {
            let data = versions.get(index).map(|held| initial_data(held)).unwrap_or_default();
            let node = QuorumNode {
                id: index.to_string(),
                data: Arc::new(RwLock::new(data)),
                available: true,
                hints: Arc::default(),
            };
            nodes.push(Arc::clone(&node.data));
            cluster.add_node(node).await;
        }
        Self { cluster, nodes }
    }

    pub(super) async fn write(&self, key: &str, value: u16) -> Result<(), ErrorVariant> {
        self.cluster
            .write(key.to_owned(), value.to_string())
            .await
            .map(|_| ())
            .map_err(|error| AnyError(&error).variant())
    }

    async fn read(&self, key: u8) -> Option<String> {
        self.cluster.read(&key.to_string()).await
    }

    /// Reads `key`. Unless the nodes are known to agree, a placeholder may stand for read repair,
    /// and is returned as a result.
    async fn try_read(&self, key: u8, nodes_agree: bool) -> Returned {
        let mut read = pin!(self.read(key));
        poll_fn(
            |context| match catch_unwind(AssertUnwindSafe(|| read.as_mut().poll(context))) {
                Ok(polled) => polled.map(|value| Returned::Read(value.map(Value))),
                Err(payload) if !nodes_agree && is_placeholder(&*payload) => Poll::Ready(Returned::Placeholder),
                Err(payload) => resume_unwind(payload),
            },
        )
        .await
    }

    async fn set_available(&self, node: usize, available: bool) {
        if node < self.nodes.len() {
            trace::local(format!("n{node}"), if available { "available" } else { "unavailable" });
            self.cluster.set_available(&node.to_string(), available).await;
        }
    }

    async fn anti_entropy(&self) {
        self.cluster.anti_entropy().await;
    }

    /// Makes a call, and returns its result. `nodes_agree` says whether all nodes are known to have
    /// the same data.
    pub(super) async fn perform(&self, call: QuorumCall, nodes_agree: bool) -> Returned {
        match call {
            QuorumCall::Write(key, value) => Returned::Write(self.write(&key.to_string(), value).await),
            QuorumCall::Read(key) => self.try_read(key, nodes_agree).await,
            QuorumCall::SetAvailable(node, available) => {
                self.set_available(node, available).await;
                Returned::Nothing
            }
            QuorumCall::AntiEntropy => {
                self.anti_entropy().await;
                Returned::Nothing
            }
        }
    }

    pub(super) async fn observe(&self, call: QuorumCall, last_tables: &[Table]) -> Observed {
        let nodes_agree = last_tables.windows(2).all(|pair| pair[0] == pair[1]);

        wait_for_next_timestamp();
        let returned = self.perform(call, nodes_agree).await;
        let at_return = self.tables().await;

        tokio::time::sleep(SETTLING_TIME).await;
        let settled = self.tables().await;
        Observed {
            returned,
            has_changed: at_return != last_tables,
            at_return,
            settled,
        }
    }

    pub(super) async fn tables(&self) -> Vec<Table> {
        let mut tables = Vec::new();
        for (node, data) in self.nodes.iter().enumerate() {
            let mut table = Table::new();
            for (key, held) in data.read().await.iter() {
                table.insert(key.clone(), (held.version, Value(held.value.clone())));
            }

            if trace::is_on() {
                let entries: Vec<_> = table
                    .iter()
                    .map(|(key, (_, value))| format!("{}={value:?}", variable('k', key)))
                    .collect();
                trace::state(format!("n{node}"), entries.join(" "));
            }
            tables.push(table);
        }
        tables
    }
}

pub(super) async fn synchronize_keys(count: u16, rounds: usize) -> Vec<usize> {
    let pair = Leaderless::new(Quorums { n: 2, r: 2, w: 1 }, &[vec![1; count.into()]]).await;
    for _ in 0..rounds {
        pair.cluster.anti_entropy().await;
        tokio::time::sleep(SETTLING_TIME).await;
    }

    let mut sizes = Vec::new();
    for data in &pair.nodes {
        sizes.push(data.read().await.len());
    }
    sizes
}
