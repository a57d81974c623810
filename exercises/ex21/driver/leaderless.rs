//! The cluster without a leader.

use super::{BUSY_KEY, SETTLING_TIME, Spelling, wait_for_next_timestamp};
use chrono::{DateTime, TimeDelta};
use ex21::{HintedWrite, LeaderlessCluster, QuorumNode, VersionedValue};
use ex21_protocol::{Hint, NodeId, Observed, QuorumCall, Quorums, Returned, Start, Table, Value, variable};
use runner::errors::*;
use runner::trace;
use std::any::Any;
use std::collections::{BTreeSet, HashMap};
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
    hints: Vec<Arc<RwLock<Vec<HintedWrite>>>>,
    spelling: Spelling,
}

/// Returns the data with which the node at `index` starts. All timestamps are in the past.
fn initial_data(start: &Start, index: usize) -> Data {
    let distinct = BTreeSet::from_iter(start.versions.iter().flatten().copied());

    let mut data = Data::new();
    for (key, &version) in start.versions.get(index).into_iter().flatten().enumerate() {
        let earlier = if start.has_skewed_clocks {
            distinct.range(version..).count()
        } else {
            distinct.range(..=version).count()
        };
        let value = VersionedValue {
            value: version.to_string(),
            version,
            timestamp: DateTime::UNIX_EPOCH + TimeDelta::seconds(earlier as i64),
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
    pub(super) async fn new(quorums: Quorums, start: &Start, spelling: Spelling) -> Self {
        let cluster = LeaderlessCluster::new(quorums.n, quorums.r, quorums.w);

        let mut nodes = Vec::new();
        let mut hints = Vec::new();
        for index in 0..quorums.n {
            let node = QuorumNode {
                id: spelling.text(&index.to_string()),
                data: Arc::new(RwLock::new(initial_data(start, index))),
                available: !start.unavailable.contains(&index),
                hints: Arc::default(),
            };
            nodes.push(Arc::clone(&node.data));
            hints.push(Arc::clone(&node.hints));
            cluster.add_node(node).await;
        }
        Self {
            cluster,
            nodes,
            hints,
            spelling,
        }
    }

    /// Counts the nodes that hold `value` under `key`.
    pub(super) async fn count_copies(&self, key: &str, value: &str) -> usize {
        let mut copies = 0;
        for data in &self.nodes {
            copies += usize::from(data.read().await.get(key).is_some_and(|held| held.value == value));
        }
        copies
    }

    pub(super) async fn hints(&self) -> Vec<Hint> {
        let mut all = Vec::new();
        for (holder, hints) in self.hints.iter().enumerate() {
            for hint in hints.read().await.iter() {
                all.push(Hint {
                    holder: NodeId(holder.to_string()),
                    target: NodeId(self.spelling.number(&hint.target_node)),
                    key: self.spelling.number(&hint.key),
                    value: Value(self.spelling.number(&hint.value.value)),
                });
            }
        }
        all.sort();
        all
    }

    pub(super) async fn write(&self, key: &str, value: u16) -> Result<(), ErrorVariant> {
        self.cluster
            .write(self.spelling.text(key), self.spelling.text(&value.to_string()))
            .await
            .map(|_| ())
            .map_err(|error| AnyError(&error).variant())
    }

    pub(super) async fn read(&self, key: &str) -> Option<String> {
        let value = self.cluster.read(&self.spelling.text(key)).await?;
        Some(self.spelling.number(&value))
    }

    /// Reads `key`. Unless the nodes are known to agree, a placeholder may stand for read repair,
    /// and is returned as a result.
    async fn try_read(&self, key: u8, nodes_agree: bool) -> Returned {
        let key = key.to_string();
        let mut read = pin!(self.read(&key));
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
            self.cluster
                .set_available(&self.spelling.text(&node.to_string()), available)
                .await;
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
                if !key.starts_with(BUSY_KEY) {
                    let value = Value(self.spelling.number(&held.value));
                    table.insert(self.spelling.number(key), (held.version, value));
                }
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
    let start = Start {
        versions: vec![vec![1; count.into()]],
        ..Start::default()
    };
    let pair = Leaderless::new(Quorums { n: 2, r: 2, w: 1 }, &start, Spelling::default()).await;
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
