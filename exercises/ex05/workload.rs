//! The workload of the cost budget: acquiring and releasing among many locks.

use ex05::{AcquireResult, LockService, LockServiceConfig};
use runner::Work;
use std::collections::HashMap;
use std::time::Duration;

runner::workloads! { acquire_release }

/// Acquisitions in one operation, and as many releases.
const BATCH: usize = 8;

fn names(size: usize) -> Vec<String> {
    (0..size.max(1)).map(|number| format!("lock-{number:08}")).collect()
}

fn service() -> LockService {
    LockService::new(LockServiceConfig::default())
}

/// Acquires and releases a lock beside `size` others that are held, again and again.
fn acquire_release(size: usize) -> Work {
    let (names, client) = (names(size), "client".to_owned());
    let mut service = service();
    let lease = Some(Duration::from_secs(240));
    for name in &names {
        let _ = service.try_acquire(name.clone(), "holder".to_owned(), lease, HashMap::new());
    }
    let mut at = 0;
    runner::work(move || {
        let mut granted = 0;
        for _ in 0..BATCH {
            at = (at + 7919) % names.len();
            let name = format!("{}-free", names[at]);
            let answer = service.try_acquire(name.clone(), client.clone(), lease, HashMap::new());
            if let Ok(AcquireResult::Acquired { fencing_token, .. }) = answer {
                granted += u64::from(service.release(&name, &client, fencing_token).is_ok());
            }
        }
        granted
    })
}
