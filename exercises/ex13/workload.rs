//! The workload of the budget: a log that grows one entry at a time.

use ex13::{Entry, EntryPayload, LogId, MemStorage, Request};
use openraft::storage::RaftLogStorage;
use runner::Work;
use runner::aio::{Flavor, Runtime};

runner::workloads! { append }

/// Appends `size` entries to a new log, reading its state after each.
fn append(size: usize) -> Work {
    let runtime = Runtime::new(Flavor::CurrentThread);
    runner::work(move || {
        runtime.block_on(async {
            let (mut storage, mut sum) = (MemStorage::new(), 0);
            for index in 1..=size as u64 {
                let entry = Entry {
                    log_id: LogId { term: 1, index },
                    payload: EntryPayload::Normal(Request::Delete { key: String::new() }),
                };
                storage.append_to_log(vec![entry]).await.expect("`append_to_log` fails");
                let state = storage.get_log_state().await.expect("`get_log_state` fails");
                sum += state.last_log_id.map_or(0, |id| id.index);
            }
            sum
        })
    })
}
