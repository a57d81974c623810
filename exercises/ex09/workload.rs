//! The timed workloads: reads and writes, prefix reads, and delivery to many watchers.

use ex09::{GetOptions, PutOptions, RegistryConfig, ServiceRegistry, WatchEvent, WatchHandle, WatchOptions};
use ex09_protocol::InRuntime;
use runner::Work;
use runner::aio::{Flavor, Runtime};

runner::workloads! { put_get, prefix_read, fan_out }

/// Operations per `block_on`, to amortise its cost.
const BATCH: usize = 64;
/// Above every budget's size, but small enough for a semaphore.
const MAX_WATCHERS: usize = 4096;

/// Returns a registry that holds these keys.
fn registry_with(runtime: &Runtime, keys: &[String]) -> InRuntime<ServiceRegistry> {
    let registry = runtime.block_on(async {
        let registry = ServiceRegistry::new(RegistryConfig {
            max_watchers_per_key: MAX_WATCHERS,
            ..RegistryConfig::default()
        });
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
                        checksum += kv.version + u64::from(kv.value[0]);
                    }
                }
            }
            checksum
        })
    })
}

/// Reads the 16 keys of a prefix. Of the `size` other keys, half sort before it and half after it.
fn prefix_read(size: usize) -> Work {
    const PREFIX: &str = "/services/m/";
    const MATCHING_KEYS: usize = 16;

    let mut keys = Vec::new();
    for number in 0..size {
        let side = if number % 2 == 0 { "a" } else { "z" };
        keys.push(format!("/services/{side}/{number:08}"));
    }
    for number in 0..MATCHING_KEYS {
        keys.push(format!("{PREFIX}{number:08}"));
    }

    let runtime = Runtime::new(Flavor::CurrentThread);
    let registry = registry_with(&runtime, &keys);

    runner::work(move || {
        runtime.block_on(async {
            let mut bytes = 0;
            for _ in 0..BATCH {
                let options = GetOptions {
                    prefix: true,
                    ..GetOptions::default()
                };
                if let Ok(found) = registry.get(PREFIX, options).await {
                    for kv in &found.kvs {
                        bytes += kv.value.len() as u64;
                    }
                }
            }
            bytes
        })
    })
}

/// Starts `count` watches of `key`, and returns those that the registry accepts.
async fn start_watches(registry: &ServiceRegistry, key: &str, count: usize) -> Vec<WatchHandle> {
    let mut watches = Vec::new();
    for _ in 0..count {
        let options = WatchOptions {
            start_revision: None,
            prefix: false,
            prev_kv: false,
            filters: Vec::new(),
        };
        watches.extend(registry.watch(key, options).await);
    }
    watches
}

/// Writes a key that `size` watchers watch, and has each watcher read the event.
fn fan_out(size: usize) -> Work {
    const KEY: &str = "/services/watched";

    let runtime = Runtime::new(Flavor::CurrentThread);
    let registry = registry_with(&runtime, &[KEY.to_owned()]);
    let watches = runtime.block_on(start_watches(&registry, KEY, size));
    let mut watches = InRuntime::new(&runtime, watches);

    let mut value = 0_u8;
    runner::work(move || {
        value = value.wrapping_add(1);
        runtime.block_on(async {
            let _ = registry.put(KEY, vec![value], PutOptions::default()).await;

            let mut checksum = 0;
            for watch in watches.iter_mut() {
                let Some(response) = watch.next().await else { continue };
                for event in response.events {
                    if let WatchEvent::Put(kv) = event {
                        checksum += u64::from(kv.value[0]);
                    }
                }
            }
            checksum
        })
    })
}
