//! Builds snapshots, and transfers them between state machines.

use std::io::SeekFrom;

use ex13::{KvStateMachine, MemStorage, NodeInfo, TypeConfig};
use ex13_protocol::{AppliedState, Contents, Op, Record, Slot, applied_id};
use openraft::storage::{RaftLogStorage, RaftSnapshotBuilder, RaftStateMachine, Snapshot, SnapshotMeta};
use runner::schedule::{Raced, Schedule};
use runner::trace;
use tokio::io::{AsyncReadExt, AsyncSeekExt, AsyncWriteExt};
use tokio::time::{sleep, timeout};

use super::entries::{to_openraft_entry, to_openraft_id};
use super::machines::{Machines, SentSnapshot, open_machine, store, to_applied_state};
use super::{Driver, TIMEOUT};

/// Returns the last entry and the membership that `snapshot` claims to hold.
fn claimed_state(snapshot: &Snapshot<TypeConfig>) -> AppliedState {
    to_applied_state(snapshot.meta.last_log_id, &snapshot.meta.last_membership)
}

/// Reads all data of `snapshot` through the I/O traits, which every `SnapshotData` has.
async fn read_bytes(snapshot: &mut Snapshot<TypeConfig>) -> Vec<u8> {
    let rewound = snapshot.snapshot.seek(SeekFrom::Start(0)).await;
    rewound.expect("a snapshot can be read from its start");

    let mut bytes = Vec::new();
    let read = snapshot.snapshot.read_to_end(&mut bytes).await;
    read.expect("a snapshot can be read");
    bytes
}

/// Writes `bytes` into a buffer of `machine`, and installs the buffer as a snapshot.
async fn receive_and_install(machine: &mut KvStateMachine, meta: &SnapshotMeta<u64, NodeInfo>, bytes: &[u8]) {
    let buffer = machine.begin_receiving_snapshot().await;
    let mut buffer = buffer.expect("`begin_receiving_snapshot` fails");
    buffer.write_all(bytes).await.expect("a snapshot can be written");
    buffer.shutdown().await.expect("a snapshot can be written");

    let installed = machine.install_snapshot(meta, buffer).await;
    installed.expect("`install_snapshot` fails");
}

impl Machines {
    /// Builds a snapshot of the machine `source`, and keeps a copy in `snapshot_slot`. Does nothing
    /// before the first entry, because openraft takes no snapshot then.
    pub(super) async fn build_snapshot(&mut self, source: Slot, snapshot_slot: Slot) -> AppliedState {
        let machine = self.get_or_open(source).await;
        if machine.last_index == 0 {
            return AppliedState::default();
        }

        let mut builder = machine.state_machine.get_snapshot_builder().await;
        let mut snapshot = builder.build_snapshot().await.expect("`build_snapshot` fails");
        machine.snapshot_index = machine.last_index;

        let claimed = claimed_state(&snapshot);
        let sent = SentSnapshot {
            bytes: read_bytes(&mut snapshot).await,
            meta: snapshot.meta,
            source,
            last_index: machine.last_index,
        };
        self.snapshots.insert(snapshot_slot, sent);
        claimed
    }

    /// Copies the current snapshot of the machine `source`, if there is one, to `snapshot_slot`.
    pub(super) async fn fetch_snapshot(&mut self, source: Slot, snapshot_slot: Slot) -> Option<AppliedState> {
        let machine = self.get_or_open(source).await;
        let current = machine.state_machine.get_current_snapshot().await;
        let mut snapshot = current.expect("`get_current_snapshot` fails")?;

        let claimed = claimed_state(&snapshot);
        let claimed_index = claimed.last.map_or(0, |id| id.index);
        let sent = SentSnapshot {
            bytes: read_bytes(&mut snapshot).await,
            meta: snapshot.meta,
            source,
            last_index: claimed_index.max(machine.snapshot_index),
        };
        self.snapshots.insert(snapshot_slot, sent);
        Some(claimed)
    }

    /// Installs a snapshot on the machine `target`, and returns whether it did. Like openraft,
    /// installs only a snapshot that is newer than the machine.
    pub(super) async fn install_snapshot(&mut self, target: Slot, snapshot_slot: Slot) -> bool {
        let Some(sent) = self.snapshots.remove(&snapshot_slot) else {
            return false;
        };

        let machine = self.get_or_open(target).await;
        let is_newer = sent.last_index > machine.last_index;
        if is_newer {
            trace::message(
                format_args!("m{}", sent.source),
                format_args!("m{target}"),
                format_args!("install_snapshot(..={})", sent.last_index),
            );

            // These entries keep the log free of gaps if `purge` is unwritten.
            let skipped_ids = (machine.last_index + 1..=sent.last_index).map(applied_id);
            let blank_entries = skipped_ids.map(|id| Record { id, op: Op::Blank });
            store(&mut machine.storage, blank_entries.collect()).await;

            receive_and_install(&mut machine.state_machine, &sent.meta, &sent.bytes).await;
            machine.pending_purge = Some(sent.last_index);
            machine.last_index = sent.last_index;
            machine.snapshot_index = sent.last_index;
        }

        self.snapshots.insert(snapshot_slot, sent);
        is_newer
    }

    pub(super) async fn purge_installed(&mut self, slot: Slot) {
        let machine = self.get_or_open(slot).await;
        if let Some(index) = machine.pending_purge.take() {
            let _ = RaftLogStorage::purge(&mut machine.storage, to_openraft_id(applied_id(index))).await;
        }
    }

    /// Like `install_snapshot`, but `target` begins to build a snapshot before the installation,
    /// and finishes afterwards.
    pub(super) async fn install_during_build(&mut self, target: Slot, snapshot_slot: Slot) -> bool {
        let sent_index = self.snapshots.get(&snapshot_slot).map_or(0, |sent| sent.last_index);
        let machine = self.get_or_open(target).await;

        let can_build = machine.last_index > 0;
        let is_behind = machine.last_index < sent_index;
        if !can_build || !is_behind {
            return self.install_snapshot(target, snapshot_slot).await;
        }

        let mut builder = machine.state_machine.get_snapshot_builder().await;
        let late_build = async move {
            sleep(TIMEOUT).await;
            let _ = builder.build_snapshot().await;
            drop(builder);
        };

        // The two run side by side, because a builder may hold a lock that the installation needs.
        let (is_installed, ()) = tokio::join!(self.install_snapshot(target, snapshot_slot), late_build);
        is_installed
    }

    /// Begins to receive a snapshot that never arrives.
    pub(super) async fn abandon_transfer(&mut self, slot: Slot) {
        let machine = self.get_or_open(slot).await;
        let _ = machine.state_machine.begin_receiving_snapshot().await;
    }
}

/// Returns the entry at `index`, which sets `a` to `[index]`.
fn entry_of_a(index: u8) -> Record {
    Record {
        id: applied_id(index.into()),
        op: Op::Set("a".to_owned(), vec![index]),
    }
}

/// Returns a machine whose log holds the entries 1 and 2, and which has applied entry 1.
async fn machine_after_first_entry() -> KvStateMachine {
    let mut storage = MemStorage::new();
    let mut machine = open_machine(&storage).await;
    store(&mut storage, vec![entry_of_a(1), entry_of_a(2)]).await;
    write_a(&mut machine, 1).await;
    machine
}

/// Applies the entry at `index`. Gives up after a while, because a snapshot builder may hold a lock
/// that blocks the machine.
async fn write_a(machine: &mut KvStateMachine, index: u8) {
    let entry = to_openraft_entry(entry_of_a(index));
    let _ = timeout(TIMEOUT, machine.apply(vec![entry])).await;
}

/// Finds out what `snapshot` holds, by installing the snapshot on a new machine.
async fn inspect(mut snapshot: Snapshot<TypeConfig>) -> Contents {
    let mut target = open_machine(&MemStorage::new()).await;
    let bytes = read_bytes(&mut snapshot).await;
    receive_and_install(&mut target, &snapshot.meta, &bytes).await;

    Contents {
        last_index: snapshot.meta.last_log_id.map(|id| id.index),
        value_of_a: target.get("a").await,
    }
}

/// Applies entry 1, creates a builder, applies entry 2, and only then builds the snapshot.
pub(super) async fn build_after_apply() -> Contents {
    let mut machine = machine_after_first_entry().await;
    let mut builder = machine.get_snapshot_builder().await;

    write_a(&mut machine, 2).await;
    let snapshot = builder.build_snapshot().await.expect("`build_snapshot` fails");
    inspect(snapshot).await
}

/// Applies entry 1, and then builds a snapshot on one thread while another thread applies entry 2.
/// Only the building thread has a result.
pub(super) fn build_during_apply(driver: &mut Driver, schedule: Schedule) -> Raced<Option<Contents>> {
    let runtime = &driver.runtime;
    let machine = &mut runtime.block_on(machine_after_first_entry());
    let mut builder = runtime.block_on(machine.get_snapshot_builder());

    let build = move || async move {
        let snapshot = builder.build_snapshot().await;
        Some(snapshot.expect("`build_snapshot` fails"))
    };
    let apply = move || async move {
        write_a(machine, 2).await;
        None
    };

    let raced = runtime.race(schedule, build, apply);
    raced.map(|snapshot| Some(runtime.block_on(inspect(snapshot?))))
}
