//! The workload of the budget: single-key calls on a large in-memory store.
//!
//! The store is Consul's, because the text's etcd client prints a line in each call.

use ex29::ConsulClient;
use runner::Work;
use runner::aio::{Flavor, Runtime};

runner::workloads! { put_and_get }

/// Writes and reads 16 of `size` keys. Returns the number of reads that give the written value.
fn put_and_get(size: usize) -> Work {
    let runtime = Runtime::new(Flavor::Paused);
    let keys: Vec<_> = (0..size).map(|key| format!("key-{key:05}")).collect();
    let client = runtime.block_on(async {
        let client = ConsulClient::new("localhost:8500");
        for key in &keys {
            assert!(client.kv_put(key, b"value").await.is_ok(), "`kv_put` failed");
        }
        client
    });
    runner::work(move || {
        runtime.block_on(async {
            let mut found = 0;
            for key in keys.iter().step_by(size / 16) {
                let written = key.as_bytes();
                assert!(client.kv_put(key, written).await.is_ok(), "`kv_put` failed");
                found += u64::from(matches!(client.kv_get(key).await, Ok(Some(read)) if read == written));
            }
            found
        })
    })
}
