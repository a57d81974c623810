//! Trace and span IDs, which are random so that services need no coordination.
//!
//! Each ID is a hash of a counter under a random per-process key. A timestamp would collide across
//! threads, and a plain counter across processes.

use std::collections::hash_map::RandomState;
use std::hash::BuildHasher;
use std::sync::LazyLock;
use std::sync::atomic::{AtomicU64, Ordering};

/// A trace ID: 32 lowercase hexadecimal digits, not all zero.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct TraceId(pub String);

/// A span ID: 16 lowercase hexadecimal digits, not all zero.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct SpanId(pub String);

impl TraceId {
    /// Generates a random trace ID.
    #[must_use]
    pub fn generate() -> Self {
        Self(format!("{:016x}{:016x}", random(), random()))
    }
}

impl SpanId {
    /// Generates a random span ID.
    #[must_use]
    pub fn generate() -> Self {
        Self(format!("{:016x}", random()))
    }
}

/// Returns a random nonzero number. W3C Trace Context treats a zero ID as invalid.
fn random() -> u64 {
    static KEY: LazyLock<RandomState> = LazyLock::new(RandomState::new);
    static NEXT: AtomicU64 = AtomicU64::new(0);
    loop {
        // `Relaxed` is enough: callers only need distinct values.
        let number = KEY.hash_one(NEXT.fetch_add(1, Ordering::Relaxed));
        if number != 0 {
            return number;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::HashSet;
    use std::thread;

    #[test]
    fn threads_never_draw_the_same() {
        let draw = || (0..10_000).map(|_| SpanId::generate()).collect::<Vec<_>>();
        let threads: Vec<_> = (0..4).map(|_| thread::spawn(draw)).collect();
        let ids: HashSet<SpanId> = threads.into_iter().flat_map(|thread| thread.join().unwrap()).collect();
        assert_eq!(ids.len(), 40_000);
        assert!(ids.iter().all(|id| id.0.len() == 16));
        assert_eq!(TraceId::generate().0.len(), 32);
    }
}
