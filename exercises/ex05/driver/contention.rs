//! Threads that contend for one lock.

use super::start;
use ex05::{AcquireResult, FencingToken, LockService};
use ex05_protocol::{Contest, Settings};
use std::collections::HashMap;
use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Arc, Barrier, Mutex, MutexGuard, PoisonError};
use std::thread;

const LOCK: &str = "lock";
/// The number of requests after which a thread gives up.
const MAX_REQUESTS: u32 = 5_000;

/// Observations shared by the threads.
#[derive(Default)]
struct Observations {
    tokens: Mutex<Vec<u64>>,
    inside: AtomicU32,
    holders: AtomicU32,
    refused: AtomicU32,
}

pub(super) fn contest(threads: u8, times: u8) -> Contest {
    let service = Arc::new(Mutex::new(start(&Settings::default())));
    let notes = &Observations::default();
    let barrier = &Barrier::new(usize::from(threads));

    thread::scope(|scope| {
        for number in 0..threads {
            let service = Arc::clone(&service);
            scope.spawn(move || {
                barrier.wait();
                compete(&service, &format!("client-{number}"), times, notes);
            });
        }
    });
    Contest {
        tokens: lock(&notes.tokens).clone(),
        holders: notes.holders.load(Ordering::SeqCst),
        refused: notes.refused.load(Ordering::SeqCst),
    }
}

/// Acquires and releases the lock `times` times, or gives up if it stays unavailable.
fn compete(service: &Mutex<LockService>, client: &str, times: u8, notes: &Observations) {
    let mut grants = 0;
    for _ in 0..MAX_REQUESTS {
        if grants == times {
            return;
        }
        let Some(token) = request(service, client, notes) else {
            thread::yield_now();
            continue;
        };
        grants += 1;

        let inside = notes.inside.fetch_add(1, Ordering::SeqCst) + 1;
        notes.holders.fetch_max(inside, Ordering::SeqCst);
        thread::yield_now();
        notes.inside.fetch_sub(1, Ordering::SeqCst);

        let released = lock(service).release(&LOCK.to_owned(), &client.to_owned(), token);
        if released.is_err() {
            notes.refused.fetch_add(1, Ordering::SeqCst);
        }
    }
}

/// Requests the lock. Records and returns the token, if the lock is granted.
fn request(service: &Mutex<LockService>, client: &str, notes: &Observations) -> Option<FencingToken> {
    let mut service = lock(service);
    let answer = service.try_acquire(LOCK.to_owned(), client.to_owned(), None, HashMap::new());
    let Ok(AcquireResult::Acquired { fencing_token, .. }) = answer else {
        return None;
    };

    // The service is still locked, so the tokens are in the order of the grants.
    lock(&notes.tokens).push(fencing_token.0);
    Some(fencing_token)
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
