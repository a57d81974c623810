//! Building blocks of fixed scripts: leases, settings and ticks.

use ex05_protocol::{CONTENDER_SLOT, HOUR_MS, Settings, Slot, Step, Term, Token, steps::*};

/// A lease that outlasts any script.
pub const LONG: Term = Term::Hours(1);
/// A lease that survives a few calls and expires during `wait`.
pub const SHORT: Term = Term::Millis(SHORT_MS);
pub const SHORT_MS: u8 = 12;
/// A lease far above the maximum.
pub const TOO_LONG: Term = Term::Exact(10_000 * HOUR_MS);

/// The time between two [`ticks`], in milliseconds.
pub const TICK_MS: u8 = 4;
/// A cleanup interval that outlasts any script, in milliseconds.
pub const SELDOM: u64 = 5000;

/// A client's request for a lock, and the slot of its token.
#[derive(Debug, Clone, Copy)]
pub struct Lease<'a> {
    pub slot: Slot,
    pub lock: &'a str,
    pub client: &'a str,
}

/// The first lease of a script.
pub const FIRST: Lease<'_> = Lease {
    slot: 0,
    lock: "orders",
    client: "A",
};
/// A later lease of the same lock and client.
pub const AGAIN: Lease<'_> = Lease { slot: 1, ..FIRST };
/// A later lease of the same lock by another client.
pub const NEXT: Lease<'_> = Lease {
    slot: 2,
    client: "B",
    ..FIRST
};
/// A lease of another lock by the same client.
pub const OTHER: Lease<'_> = Lease {
    slot: 3,
    lock: "users",
    ..FIRST
};

impl Lease<'_> {
    pub fn acquire(self, term: Term) -> Step {
        try_acquire(self.slot, self.lock.into(), self.client.into(), term)
    }

    /// Acquires the lock with one metadata entry.
    pub fn acquire_with(self, key: &str) -> Step {
        try_acquire_with(
            self.slot,
            self.lock.into(),
            self.client.into(),
            [(key.into(), "1".into())].into(),
        )
    }

    pub fn guard(self, term: Term) -> Step {
        guard(self.slot, self.lock.into(), self.client.into(), term)
    }

    pub fn release(self) -> Step {
        release(self.lock.into(), self.client.into(), Token::Of(self.slot))
    }

    pub fn renew(self, term: Term) -> Step {
        renew(self.lock.into(), self.client.into(), Token::Of(self.slot), term)
    }

    pub fn validate(self) -> Step {
        is_valid(self.lock.into(), Token::Of(self.slot))
    }

    pub fn info(self) -> Step {
        info(self.lock.into())
    }

    /// Requests the same lock as an unrelated client.
    pub fn contend(self) -> Step {
        self.contender().acquire(LONG)
    }

    /// Requests the same lock as an unrelated client, who releases it if it is granted.
    pub fn probe(self) -> [Step; 2] {
        [self.contend(), self.contender().release()]
    }

    fn contender(self) -> Self {
        Self {
            slot: CONTENDER_SLOT,
            client: "Z",
            ..self
        }
    }

    /// Uses this slot for a lock and a client that both have this `name`.
    pub fn named(self, name: &str) -> Lease<'_> {
        Lease {
            slot: self.slot,
            lock: name,
            client: name,
        }
    }

    /// Uses this lock and token with the client of `other`.
    pub fn by(self, other: Self) -> Self {
        Self {
            client: other.client,
            ..self
        }
    }
}

pub fn configure_ticks(cleanup_ms: u64) -> Step {
    configure(Settings {
        cleanup_ms,
        ..Settings::default()
    })
}

/// Configures a default lease that is shorter than [`SHORT`], and a cleanup interval that is longer
/// than [`LONG`]. Neither may change when a lease ends.
pub fn configure_rare_cleanups() -> Step {
    configure(Settings {
        default_ms: u64::from(SHORT_MS - TICK_MS),
        cleanup_ms: 2 * HOUR_MS,
        ..Settings::default()
    })
}

/// Lets [`FIRST`] expire, then appends `rest`.
pub fn expired(rest: &[Step]) -> Vec<Step> {
    [&[FIRST.acquire(Term::Millis(2)), wait()], rest].concat()
}

/// Repeats `tick` for at least `millis`.
pub fn ticks(tick: fn() -> Step, millis: u8) -> Vec<Step> {
    let count = millis.div_ceil(TICK_MS);
    (0..count).flat_map(|_| [pause(TICK_MS), tick()]).collect()
}

/// Repeats `tick` for at least `millis`, between `start` and `end`.
pub fn with_ticks(start: &[Step], tick: fn() -> Step, millis: u8, end: &[Step]) -> Vec<Step> {
    [start, &ticks(tick, millis), end].concat()
}
