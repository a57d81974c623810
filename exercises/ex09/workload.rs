//! The timed workload: reads and writes of single keys.

use ex09::{GetOptions, PutOptions, RegistryConfig, ServiceRegistry};
use ex09_protocol::InRuntime;
use runner::Work;
use runner::aio::{Flavor, Runtime};

runner::workloads! { put_get }

/// Operations per `block_on`, to amortise its cost.
const BATCH: usize = 64;

/// Returns a registry that holds these keys.
fn registry_with(runtime: &Runtime, keys: &[String]) -> InRuntime<ServiceRegistry> {
    let registry = runtime.block_on(async {
        let registry = ServiceRegistry::new(RegistryConfig::default());
        for key in keys {
            let _ = registry.put(key, b"initial".to_vec(), PutOptions::default()).await;
        }
        registry
    });
    InRuntime::new(runtime, registry)
}

/// Writes and reads keys all over a registry of `size` keys.
fn put_get(size: usize) -> Work {
    /// A prime stride visits every key before it comes back, and no two neighbours in a row.
    const WRITE_STRIDE: usize = 7919;
    /// These scatter the reads, so that a read rarely finds the key just written in a cache.
    const READ_FACTOR: usize = 31;
    const READ_OFFSET: usize = 17;

    let runtime = Runtime::new(Flavor::CurrentThread);
    let keys: Vec<String> = (0..size.max(1))
        .map(|number| format!("/services/{number:08}"))
        .collect();
    let registry = registry_with(&runtime, &keys);

    let mut written = 0;
    runner::work(move || {
        runtime.block_on(async {
            let mut checksum = 0;
            for _ in 0..BATCH {
                written = (written + WRITE_STRIDE) % keys.len();
                let _ = registry
                    .put(&keys[written], vec![written as u8], PutOptions::default())
                    .await;

                let read = (written * READ_FACTOR + READ_OFFSET) % keys.len();
                if let Ok(found) = registry.get(&keys[read], GetOptions::default()).await {
                    for kv in &found.kvs {
                        checksum += kv.value.len() as u64;
                    }
                }
            }
            checksum
        })
    })
}
