//! Random ID generation using only the standard library.
//!
//! IDs are keyed hashes of a counter, with a random key chosen once per process. This makes them
//! hard to predict, and different even in processes that start at the same time.

use std::collections::hash_map::RandomState;
use std::hash::BuildHasher;
use std::num::NonZero;
use std::sync::LazyLock;
use std::sync::atomic::{AtomicU64, Ordering};

static KEY: LazyLock<RandomState> = LazyLock::new(RandomState::new);
static NEXT: AtomicU64 = AtomicU64::new(0);

fn bits() -> u64 {
    // `Relaxed` is enough: the values must be unique, but do not synchronize other memory.
    KEY.hash_one(NEXT.fetch_add(1, Ordering::Relaxed))
}

/// Generates a random span ID.
pub(crate) fn id64() -> NonZero<u64> {
    loop {
        if let Some(id) = NonZero::new(bits()) {
            return id;
        }
    }
}

/// Generates a random trace ID.
pub(crate) fn id128() -> NonZero<u128> {
    loop {
        if let Some(id) = NonZero::new((u128::from(bits()) << u64::BITS) | u128::from(bits())) {
            return id;
        }
    }
}
