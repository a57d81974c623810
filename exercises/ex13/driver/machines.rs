//! State machines, each with its own storage, and the transfer of snapshots between them.

use super::{Driver, answered, log};
use ex13::{KvStateMachine, MemStorage, NodeInfo, TypeConfig};
use ex13_protocol::{AppliedState, Contents, Op, Reply, Slot, applied_id};
use openraft::storage::{RaftSnapshotBuilder, RaftStateMachine, Snapshot, SnapshotMeta};
use openraft::{Entry, LogId, StoredMembership};
use runner::collections::VecMap;
use runner::schedule::{Raced, Schedule};
use runner::trace;
use tokio::io::{AsyncReadExt, AsyncSeekExt, AsyncWriteExt};

/// The machines of a script, and its snapshots.
#[derive(Default)]
pub(super) struct Machines {
    machines: VecMap<Slot, Machine>,
    snapshots: VecMap<Slot, Sent>,
}

struct Machine {
    machine: KvStateMachine,
    storage: MemStorage,
    /// All entries it was given, by index.
    log: VecMap<u64, Op>,
    /// The index of the last entry it was given, or had in a snapshot.
    at: u64,
    /// The index of the last entry in its latest snapshot.
    kept: u64,
}

/// A snapshot on its way.
struct Sent {
    meta: SnapshotMeta<u64, NodeInfo>,
    data: Vec<u8>,
    /// The machine that it comes from.
    from: Slot,
    /// The index of its last entry.
    at: u64,
}

fn entry(index: u64, op: Op) -> Entry<TypeConfig> {
    log::entry(applied_id(index), op)
}

fn progress(last: Option<LogId<u64>>, stored: &StoredMembership<u64, NodeInfo>) -> AppliedState {
    AppliedState {
        last: last.map(log::place),
        voters: log::voter_sets(stored.membership()),
        learners: stored.membership().learner_ids().collect(),
        membership_index: stored.log_id().map(|id| id.index),
    }
}

fn of_meta(meta: &SnapshotMeta<u64, NodeInfo>) -> AppliedState {
    progress(meta.last_log_id, &meta.last_membership)
}

/// A new machine on this storage.
async fn open(storage: &MemStorage) -> KvStateMachine {
    KvStateMachine::open(storage).await.expect("`open` fails")
}

/// The bytes of a snapshot, from its beginning, whatever it was built on.
async fn bytes(snapshot: &mut Snapshot<TypeConfig>) -> Vec<u8> {
    let mut data = Vec::new();
    let from_start = snapshot.snapshot.seek(std::io::SeekFrom::Start(0)).await;
    from_start.expect("a snapshot can be read from its start");
    let read = snapshot.snapshot.read_to_end(&mut data).await;
    read.expect("a snapshot can be read");
    data
}

async fn install(machine: &mut KvStateMachine, meta: &SnapshotMeta<u64, NodeInfo>, bytes: &[u8]) {
    let receiving = machine.begin_receiving_snapshot().await;
    let mut data = receiving.expect("`begin_receiving_snapshot` fails");
    data.write_all(bytes).await.expect("a snapshot can be written");
    data.shutdown().await.expect("a snapshot can be written");
    let installed = machine.install_snapshot(meta, data).await;
    installed.expect("`install_snapshot` fails");
}

impl Machines {
    async fn at(&mut self, m: Slot) -> &mut Machine {
        if !self.machines.contains_key(&m) {
            let storage = MemStorage::new();
            let machine = Machine {
                machine: open(&storage).await,
                storage,
                log: VecMap::new(),
                at: 0,
                kept: 0,
            };
            self.machines.insert(m, machine);
        }
        self.machines.get_mut(&m).expect("inserted above")
    }
}

impl Machine {
    async fn progress(&mut self) -> AppliedState {
        let (last, membership) = self.machine.applied_state().await.expect("`applied_state` fails");
        progress(last, &membership)
    }

    async fn apply(&mut self, first: u64, ops: Vec<Op>) -> Vec<Reply> {
        let entries = (first..).zip(ops).map(|(index, op)| entry(index, op));
        let entries: Vec<Entry<TypeConfig>> = entries.collect();
        let responses = self.machine.apply(entries).await.expect("`apply` fails");
        responses.into_iter().map(answered).collect()
    }
}

pub(super) fn apply(driver: &mut Driver, m: Slot, ops: Vec<Op>) -> Vec<Reply> {
    // openraft never applies an empty batch.
    if ops.is_empty() {
        return Vec::new();
    }
    driver.runtime.block_on(async {
        let machine = driver.machines.at(m).await;
        let first = machine.at + 1;
        machine.log.extend((first..).zip(ops.clone()));
        machine.at += ops.len() as u64;
        trace::local(format_args!("m{m}"), format_args!("apply {first}..={}", machine.at));
        machine.apply(first, ops).await
    })
}

pub(super) fn value(driver: &mut Driver, m: Slot, key: &str) -> Option<Vec<u8>> {
    driver
        .runtime
        .block_on(async { driver.machines.at(m).await.machine.get(key).await })
}

pub(super) fn applied_state(driver: &mut Driver, m: Slot) -> AppliedState {
    driver
        .runtime
        .block_on(async { driver.machines.at(m).await.progress().await })
}

pub(super) fn build_snapshot(driver: &mut Driver, m: Slot, s: Slot) -> AppliedState {
    driver.runtime.block_on(async {
        let machine = driver.machines.at(m).await;
        let at = machine.at;
        // openraft never takes a snapshot before an entry is applied.
        if at == 0 {
            return AppliedState::default();
        }
        let mut builder = machine.machine.get_snapshot_builder().await;
        let mut snapshot = builder.build_snapshot().await.expect("`build_snapshot` fails");
        machine.kept = at;
        let data = bytes(&mut snapshot).await;
        let reported = of_meta(&snapshot.meta);
        let meta = snapshot.meta;
        driver.machines.snapshots.insert(
            s,
            Sent {
                meta,
                data,
                from: m,
                at,
            },
        );
        reported
    })
}

/// Installs snapshot `s` on machine `m` if it is newer than the machine. Returns whether it is.
async fn install_if_newer(machines: &mut Machines, m: Slot, s: Slot) -> bool {
    let Some(sent) = machines.snapshots.remove(&s) else {
        return false;
    };
    let machine = machines.at(m).await;
    let newer = sent.at > machine.at;
    if newer {
        trace::message(
            format_args!("m{}", sent.from),
            format_args!("m{m}"),
            format_args!("Snapshot at {}", sent.at),
        );
        install(&mut machine.machine, &sent.meta, &sent.data).await;
        (machine.at, machine.kept) = (sent.at, sent.at);
    }
    machines.snapshots.insert(s, sent);
    newer
}

pub(super) fn install_snapshot(driver: &mut Driver, m: Slot, s: Slot) -> bool {
    driver.runtime.block_on(install_if_newer(&mut driver.machines, m, s))
}

pub(super) fn install_during_build(driver: &mut Driver, m: Slot, s: Slot) -> bool {
    driver.runtime.block_on(async {
        let sent_at = driver.machines.snapshots.get(&s).map_or(0, |sent| sent.at);
        let machine = driver.machines.at(m).await;
        if machine.at == 0 || machine.at >= sent_at {
            return install_if_newer(&mut driver.machines, m, s).await;
        }

        // The two run side by side, because a builder may hold a lock that the installation needs.
        let mut builder = machine.machine.get_snapshot_builder().await;
        let late_build = async move {
            tokio::time::sleep(super::TIMEOUT).await;
            let _ = builder.build_snapshot().await;
            drop(builder);
        };
        let (is_installed, ()) = tokio::join!(install_if_newer(&mut driver.machines, m, s), late_build);
        is_installed
    })
}

pub(super) fn abandon_transfer(driver: &mut Driver, m: Slot) {
    driver.runtime.block_on(async {
        let machine = &mut driver.machines.at(m).await.machine;
        let _ = machine.begin_receiving_snapshot().await;
    });
}

pub(super) fn current_snapshot(driver: &mut Driver, m: Slot) -> Option<AppliedState> {
    driver.runtime.block_on(async {
        let machine = &mut driver.machines.at(m).await.machine;
        let snapshot = machine.get_current_snapshot().await;
        let snapshot = snapshot.expect("`get_current_snapshot` fails");
        snapshot.map(|snapshot| of_meta(&snapshot.meta))
    })
}

pub(super) fn reopen(driver: &mut Driver, m: Slot) -> AppliedState {
    driver.runtime.block_on(async {
        let machine = driver.machines.at(m).await;
        trace::local(format_args!("m{m}"), "reopen");
        machine.machine = open(&machine.storage).await;
        let known = machine.progress().await.last.map_or(0, |id| id.index);
        // Entries that the snapshot covers count as purged.
        let first = known.max(machine.kept) + 1;
        let later: Vec<Op> = {
            let known = machine.log.iter().filter(|(index, _)| **index >= first);
            known.map(|(_, op)| op.clone()).collect()
        };
        if !later.is_empty() {
            machine.apply(first, later).await;
        }
        machine.progress().await
    })
}

pub(super) fn fetch_snapshot(driver: &mut Driver, m: Slot, s: Slot) -> Option<AppliedState> {
    driver.runtime.block_on(async {
        let machine = driver.machines.at(m).await;
        let current = machine.machine.get_current_snapshot().await;
        let mut snapshot = current.expect("`get_current_snapshot` fails")?;
        let reported = of_meta(&snapshot.meta);
        let sent = Sent {
            data: bytes(&mut snapshot).await,
            meta: snapshot.meta,
            from: m,
            at: machine.kept.max(reported.last.map_or(0, |id| id.index)),
        };
        driver.machines.snapshots.insert(s, sent);
        Some(reported)
    })
}

/// Applies entry `n`, which sets `a` to `[n]`. A snapshot builder may hold a lock that blocks this.
async fn write_a(machine: &mut KvStateMachine, n: u8) {
    let entries = vec![entry(n.into(), Op::Set("a".to_owned(), vec![n]))];
    let _ = tokio::time::timeout(super::TIMEOUT, machine.apply(entries)).await;
}

async fn contents(mut snapshot: Snapshot<TypeConfig>) -> Contents {
    let mut target = open(&MemStorage::new()).await;
    let data = bytes(&mut snapshot).await;
    install(&mut target, &snapshot.meta, &data).await;
    (snapshot.meta.last_log_id.map(|id| id.index), target.get("a").await)
}

pub(super) async fn build_after_apply() -> Contents {
    let mut source = open(&MemStorage::new()).await;
    write_a(&mut source, 1).await;
    let mut builder = source.get_snapshot_builder().await;
    write_a(&mut source, 2).await;
    let snapshot = builder.build_snapshot().await.expect("`build_snapshot` fails");
    contents(snapshot).await
}

pub(super) fn build_during_apply(driver: &mut Driver, schedule: Schedule) -> Raced<Option<Contents>> {
    let (mut source, mut builder) = driver.runtime.block_on(async {
        let mut source = open(&MemStorage::new()).await;
        write_a(&mut source, 1).await;
        let builder = source.get_snapshot_builder().await;
        (source, builder)
    });
    let source = &mut source;
    let raced = driver.runtime.race(
        schedule,
        move || async move { Some(builder.build_snapshot().await.expect("`build_snapshot` fails")) },
        move || async move {
            write_a(source, 2).await;
            None
        },
    );
    raced.map(|snapshot| snapshot.map(|snapshot| driver.runtime.block_on(contents(snapshot))))
}
