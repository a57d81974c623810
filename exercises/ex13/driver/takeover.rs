//! A read at a new leader that has not yet applied the writes of its predecessor.
//!
//! Node 3 has replicated some writes to node 1, which makes a majority, and has then failed. Node 2
//! catches up one entry at a time, so node 1 leads for a while before it can commit.

use std::time::Duration;

use ex13::{KvStateMachine, MemStorage, RaftNode, Router, TypeConfig};
use ex13_protocol::{EntryId, Op, Record, Reply};
use openraft::storage::{RaftLogStorage, RaftLogStorageExt, RaftStateMachine};
use openraft::{Config, Entry, Vote};
use runner::trace;
use tokio::time::{Instant, sleep, timeout};

use super::TIMEOUT;
use super::cluster::with_fixed_timeout;
use super::entries::to_openraft_entry;
use super::leader::stored_leader;
use super::replies::{read_once, set_up};

const NEW_LEADER: u64 = 1;
const LAGGING_NODE: u64 = 2;
const OLD_LEADER: u64 = 3;
const OLD_TERM: u64 = 1;

/// The number of times that the vote is read within one instant of virtual time.
const POLLS_PER_INSTANT: u32 = 3;

/// Returns the first entry of the log, which makes the three nodes voters.
fn membership_entry() -> Entry<TypeConfig> {
    to_openraft_entry(Record {
        id: EntryId::default(),
        op: Op::Voters(vec![NEW_LEADER, LAGGING_NODE, OLD_LEADER]),
    })
}

/// Returns the storage of a follower that holds the old leader's writes of `a = [1]` to
/// `a = [writes]`, but has applied only the membership.
async fn storage_with_unapplied_writes(writes: u8) -> MemStorage {
    let mut entries = vec![membership_entry()];
    for number in 1..=writes {
        let id = EntryId {
            term: OLD_TERM,
            node: OLD_LEADER,
            index: number.into(),
        };
        let op = Op::Set("a".to_owned(), vec![number]);
        entries.push(to_openraft_entry(Record { id, op }));
    }

    let mut storage = MemStorage::new();
    let vote = Vote::new_committed(OLD_TERM, OLD_LEADER);
    let saved = RaftLogStorage::save_vote(&mut storage, &vote).await;
    saved.expect("`save_vote` fails");

    let appended = timeout(TIMEOUT, storage.blocking_append(entries)).await;
    appended.expect("`append` does not end").expect("`append` fails");

    // With no entry applied, even a read that waits for index 0 would wait long enough.
    let mut machine = KvStateMachine::open(&storage).await.expect("`open` fails");
    machine.apply(vec![membership_entry()]).await.expect("`apply` fails");
    storage
}

/// Waits until the vote in `storage` shows that node 1 leads. Returns false after a timeout.
///
/// The election and the replication happen within one instant of virtual time. To return between
/// the two, this function yields to the nodes' tasks and reads the vote several times per instant.
async fn wait_for_election(storage: &MemStorage) -> bool {
    let deadline = Instant::now() + TIMEOUT;
    while Instant::now() < deadline {
        sleep(Duration::from_millis(1)).await;

        for _ in 0..POLLS_PER_INSTANT {
            runner::aio::yield_now().await;
            if stored_leader(storage).await == Some(NEW_LEADER) {
                return true;
            }
        }
    }
    false
}

/// Reads `a` at node 1 as soon as node 1 leads, while its `writes` entries are not yet applied.
pub(super) async fn get_at_new_leader(writes: u8) -> Reply {
    let storage = storage_with_unapplied_writes(writes).await;
    trace::message("n3", "n1", format_args!("append_entries(.., Set(\"a\", [{writes}]))"));
    trace::crash("n3");

    let router = Router::new();
    let config = Config {
        max_payload_entries: 1,
        ..Config::default()
    };
    let lagging_config = with_fixed_timeout(&config, LAGGING_NODE);
    let starting = RaftNode::start(LAGGING_NODE, lagging_config, &router, MemStorage::new());
    let _lagging_node = set_up("start", starting).await;

    let leader_config = with_fixed_timeout(&config, NEW_LEADER);
    let starting = RaftNode::start(NEW_LEADER, leader_config, &router, storage.clone());
    let new_leader = set_up("start", starting).await;

    if !wait_for_election(&storage).await {
        return Reply::NoSuchNode;
    }
    trace::message("n2", "n1", "vote granted");
    trace::state("n1", "leader");
    read_once(&new_leader, "a", Some(NEW_LEADER)).await
}
