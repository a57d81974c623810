//! The public tests of EX13.
//!
//! Time is paused: it advances to the next timer when all tasks are idle, so sleeps take no real
//! time.

use ex13::{
    Entry, EntryPayload, KvStateMachine, LogId, MemStorage, RaftError, RaftNode, RaftState, Request, Response, Router,
    TypeConfig,
};
use openraft::storage::{RaftLogReader, RaftLogStorage, RaftLogStorageExt, RaftSnapshotBuilder, RaftStateMachine};
use openraft::{CommittedLeaderId, Config, Vote};
use std::time::Duration;
use tokio::time::{sleep, timeout};

const MINUTE: Duration = Duration::from_secs(60);

fn set(key: &str, value: &[u8]) -> Request {
    Request::Set {
        key: key.to_owned(),
        value: value.to_vec(),
    }
}

/// A log id of the library's type.
fn log_id(index: u64) -> openraft::LogId<u64> {
    openraft::LogId::new(CommittedLeaderId::new(1, 0), index)
}

/// An entry of the library's type.
#[allow(unused_qualifications, reason = "a submission may have its own `EntryPayload`")]
fn committed(index: u64, request: Request) -> openraft::Entry<TypeConfig> {
    openraft::Entry {
        log_id: log_id(index),
        payload: openraft::EntryPayload::Normal(request),
    }
}

async fn append(storage: &mut MemStorage, entries: Vec<openraft::Entry<TypeConfig>>) {
    let answer = timeout(MINUTE, storage.blocking_append(entries)).await;
    answer.expect("append does not end").expect("append fails");
}

/// Returns a state machine that has applied `entries`, which are also in its log.
async fn machine_after(entries: Vec<openraft::Entry<TypeConfig>>) -> KvStateMachine {
    let mut storage = MemStorage::new();
    let mut machine = KvStateMachine::open(&storage).await.expect("open fails");
    append(&mut storage, entries.clone()).await;
    RaftStateMachine::apply(&mut machine, entries)
        .await
        .expect("apply fails");
    machine
}

/// Three nodes in a cluster, and their storages.
async fn three(router: &Router) -> (Vec<RaftNode>, Vec<MemStorage>) {
    let storages = vec![MemStorage::new(), MemStorage::new(), MemStorage::new()];
    let mut nodes = Vec::new();
    for (id, storage) in (1..).zip(&storages) {
        nodes.push(start(id, router, storage).await);
    }
    initialize(&nodes[0], vec![1, 2, 3]).await;
    sleep(Duration::from_secs(5)).await;
    (nodes, storages)
}

/// Creates a single-node cluster. The timeouts here and below turn a hang into a failure.
async fn lone(id: u64) -> RaftNode {
    let node = timeout(MINUTE, RaftNode::new(id, Config::default())).await;
    node.expect("new does not end").expect("new fails")
}

async fn initialize(node: &RaftNode, members: Vec<u64>) {
    let answer = timeout(MINUTE, node.initialize(members)).await;
    answer.expect("initialize does not end").expect("initialize fails");
}

async fn change(node: &RaftNode, members: Vec<u64>) {
    let answer = timeout(MINUTE, node.change_membership(members)).await;
    answer
        .expect("change_membership does not end")
        .expect("change_membership fails");
}

async fn write(node: &RaftNode, request: Request) -> Response {
    let answer = timeout(MINUTE, node.client_write(request)).await;
    answer.expect("client_write does not end").expect("client_write fails")
}

async fn read(node: &RaftNode, key: &str) -> Option<Vec<u8>> {
    let answer = timeout(MINUTE, node.client_read(key)).await;
    answer.expect("client_read does not end").expect("client_read fails")
}

async fn start(id: u64, router: &Router, storage: &MemStorage) -> RaftNode {
    let started = RaftNode::start(id, Config::default(), router, storage.clone()).await;
    started.expect("start fails")
}

/// Returns the position of the node that the vote in `storage` names. IDs start at 1.
async fn leader_of(storage: &MemStorage) -> usize {
    let vote = RaftLogStorage::read_vote(&mut storage.clone()).await.unwrap();
    vote.expect("no vote is stored").leader_id.node_id as usize - 1
}

/// R1: `Router`, `start`, `initialize` and the storage have the signatures of the API.
#[test]
fn test_completion_is_declared() {
    let _: fn() -> Router = Router::new;
    let _: [fn(&Router, u64); 2] = [Router::isolate, Router::reconnect];
    let _: fn(&MemStorage) -> MemStorage = Clone::clone;
    let _ = <MemStorage as RaftLogStorage<TypeConfig>>::purge;
    let _ = <KvStateMachine as RaftStateMachine<TypeConfig>>::applied_state;

    let _never_called = async |mut storage: MemStorage, router: Router, node: RaftNode, machine: KvStateMachine| {
        let log_id = LogId { term: 1, index: 1 };
        let payload = EntryPayload::Normal(set("k", b"v"));
        let _: Result<(), _> = storage.append_to_log(vec![Entry { log_id, payload }]).await;
        let _: Result<KvStateMachine, _> = KvStateMachine::open(&storage).await;
        let _: Option<Vec<u8>> = machine.get("k").await;
        let _: Result<RaftNode, RaftError> = RaftNode::start(1, Config::default(), &router, storage).await;
        let _: Result<(), RaftError> = node.initialize(vec![1]).await;
    };
}

/// R1: `is_leader` is true 500 ms after `RaftNode::new`.
#[tokio::test(start_paused = true)]
async fn test_single_node_becomes_leader() {
    let node = lone(0).await;
    sleep(Duration::from_millis(500)).await;
    assert!(node.is_leader());
}

/// R2: on the leader, `client_write` of a new key returns `Response::Ok`.
#[tokio::test(start_paused = true)]
async fn test_client_write() {
    let node = lone(0).await;
    sleep(Duration::from_millis(500)).await;
    let response = write(&node, set("k1", b"v1")).await;
    assert!(matches!(response, Response::Ok));
}

/// R3: `client_read` returns the value that `client_write` has written.
#[tokio::test(start_paused = true)]
async fn test_client_read() {
    let node = lone(0).await;
    sleep(Duration::from_millis(500)).await;
    write(&node, set("key", b"value")).await;
    let value = read(&node, "key").await;
    assert_eq!(value, Some(b"value".to_vec()));
}

/// R10: `metrics` reports the node's ID.
#[tokio::test(start_paused = true)]
async fn test_metrics() {
    let node = lone(42).await;
    assert_eq!(node.metrics().id, 42);
}

/// R10: `RaftState` has three roles.
#[test]
fn test_raft_states() {
    let states = [RaftState::Follower, RaftState::Candidate, RaftState::Leader];
    assert_eq!(states.len(), 3);
}

/// R4: after `append_to_log`, `get_log_state` reports the new entry as the last.
#[tokio::test(start_paused = true)]
async fn test_storage_append() {
    let mut storage = MemStorage::new();
    let entry = Entry {
        log_id: LogId { term: 1, index: 1 },
        payload: EntryPayload::Normal(Request::Set {
            key: "k".into(),
            value: vec![1],
        }),
    };
    storage.append_to_log(vec![entry]).await.expect("append_to_log fails");
    let state = storage.get_log_state().await.expect("get_log_state fails");
    assert_eq!(state.last_log_id.expect("the log is empty").index, 1);
}

/// R4, R5: `truncate` keeps exactly the earlier entries, and `read_vote` returns the saved vote.
#[tokio::test(start_paused = true)]
async fn test_storage_truncates_and_reads() {
    let mut storage = MemStorage::new();
    let entries: Vec<_> = (1..=5).map(|index| committed(index, set("k", b"v"))).collect();
    append(&mut storage, entries).await;
    RaftLogStorage::truncate(&mut storage, log_id(4)).await.unwrap();

    let state = RaftLogStorage::get_log_state(&mut storage).await.unwrap();
    assert_eq!(state.last_log_id, Some(log_id(3)));

    let mut reader = RaftLogStorage::get_log_reader(&mut storage).await;
    let read = RaftLogReader::try_get_log_entries(&mut reader, 2..4).await.unwrap();
    let indices: Vec<u64> = read.iter().map(|entry| entry.log_id.index).collect();
    assert_eq!(indices, [2, 3]);

    let vote = Vote::new_committed(3, 7);
    RaftLogStorage::save_vote(&mut storage, &vote).await.unwrap();
    assert_eq!(RaftLogStorage::read_vote(&mut storage).await.unwrap(), Some(vote));
}

/// R4: after `purge`, `get_log_state` still reports the last entry.
#[tokio::test(start_paused = true)]
async fn test_storage_purges() {
    let mut storage = MemStorage::new();
    append(&mut storage, vec![committed(1, set("k", b"v"))]).await;
    RaftLogStorage::purge(&mut storage, log_id(1)).await.unwrap();

    let state = RaftLogStorage::get_log_state(&mut storage).await.unwrap();
    assert_eq!(state.last_purged_log_id, Some(log_id(1)));
    assert_eq!(state.last_log_id, Some(log_id(1)));
}

/// R6: `apply` executes the entries in order, each with its response.
#[tokio::test(start_paused = true)]
async fn test_state_machine_applies() {
    let mut machine = KvStateMachine::open(&MemStorage::new()).await.expect("open fails");
    let removal = Request::Delete { key: "a".to_owned() };
    let batch = vec![
        committed(1, set("a", b"1")),
        committed(2, set("b", b"2")),
        committed(3, removal),
    ];
    let responses = machine.apply(batch).await.expect("apply fails");
    assert_eq!(responses.len(), 3);
    assert_eq!(machine.get("a").await, None);
    assert_eq!(machine.get("b").await, Some(b"2".to_vec()));
    let (last, _) = machine.applied_state().await.expect("applied_state fails");
    assert_eq!(last, Some(log_id(3)));
}

/// R7: `build_snapshot` keeps its snapshot, and `install_snapshot` replaces the whole map.
#[tokio::test(start_paused = true)]
async fn test_snapshot_round_trip() {
    let first = committed(1, set("a", b"1"));
    let removal = committed(2, Request::Delete { key: "a".to_owned() });
    let mut source = machine_after(vec![first.clone(), removal, committed(3, set("b", b"2"))]).await;
    source.get_snapshot_builder().await.build_snapshot().await.unwrap();
    let current = source.get_current_snapshot().await.unwrap();
    let snapshot = current.expect("the snapshot is not kept");

    let mut target = machine_after(vec![first]).await;
    target.begin_receiving_snapshot().await.unwrap();
    assert_eq!(target.get("a").await, Some(b"1".to_vec()));

    target
        .install_snapshot(&snapshot.meta, snapshot.snapshot)
        .await
        .unwrap();
    assert_eq!(target.get("a").await, None);
    assert_eq!(target.get("b").await, Some(b"2".to_vec()));

    let current = target.get_current_snapshot().await.unwrap();
    assert!(current.is_some(), "the snapshot is not kept");
}

/// R2, R3: three nodes choose a leader, which serves writes and reads.
#[tokio::test(start_paused = true)]
async fn test_three_nodes_replicate() {
    let (nodes, storages) = three(&Router::new()).await;
    let leader = leader_of(&storages[0]).await;
    for n in 0..5 {
        write(&nodes[leader], set("k", &[n])).await;
    }
    assert_eq!(read(&nodes[leader], "k").await, Some(vec![4]));
}

/// R8, R3: the others go on without a leader that was cut off, and it answers no read.
#[tokio::test(start_paused = true)]
async fn test_failover_keeps_writes() {
    let router = Router::new();
    let (nodes, storages) = three(&router).await;
    let old = leader_of(&storages[0]).await;
    write(&nodes[old], set("k", b"before")).await;
    router.isolate(old as u64 + 1);
    sleep(Duration::from_secs(5)).await;
    let new = leader_of(&storages[(old + 1) % 3]).await;
    assert_eq!(read(&nodes[new], "k").await, Some(b"before".to_vec()));
    write(&nodes[new], set("k", b"after")).await;
    let stale = timeout(Duration::from_secs(5), nodes[old].client_read("k")).await;
    assert!(!matches!(stale, Ok(Ok(_))));
    router.reconnect(old as u64 + 1);
    sleep(Duration::from_secs(5)).await;
    let leader = leader_of(&storages[0]).await;
    assert_eq!(read(&nodes[leader], "k").await, Some(b"after".to_vec()));
}

/// R9: `change_membership` adds nodes, which receive all earlier writes, and removes others.
#[tokio::test(start_paused = true)]
async fn test_membership_grows_and_shrinks() {
    let router = Router::new();
    let first = start(1, &router, &MemStorage::new()).await;
    initialize(&first, vec![1]).await;
    sleep(Duration::from_secs(1)).await;
    write(&first, set("k", b"v")).await;
    let second = start(2, &router, &MemStorage::new()).await;
    change(&first, vec![1, 2]).await;
    change(&first, vec![2]).await;
    router.isolate(1);
    sleep(Duration::from_secs(5)).await;
    assert_eq!(read(&second, "k").await, Some(b"v".to_vec()));
}

/// R12: nodes that were all stopped go on from their storages.
#[tokio::test(start_paused = true)]
async fn test_restart_from_storage() {
    let router = Router::new();
    let (nodes, storages) = three(&router).await;
    let leader = leader_of(&storages[0]).await;
    write(&nodes[leader], set("k", b"v")).await;
    for node in &nodes {
        node.shutdown().await.expect("shutdown fails");
    }
    let mut again = Vec::new();
    for (id, storage) in (1..).zip(&storages) {
        again.push(start(id, &router, storage).await);
    }
    sleep(Duration::from_secs(5)).await;
    let leader = leader_of(&storages[0]).await;
    assert_eq!(read(&again[leader], "k").await, Some(b"v".to_vec()));
}
