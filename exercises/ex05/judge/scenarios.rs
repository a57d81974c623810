//! Building blocks of fixed scripts: related names, large tables and successive leases.

use ex05_protocol::{HOUR_MS, Script, Settings, Slot, Step, Term, Token, steps::*};
use judge::generators::{long_lengths, related_names};
use judge::{PropertyRunner, Verdict};

use crate::judge::model::{Aspect, predicate};

/// A lease that outlasts any script.
pub const LONG: Term = Term::Hours(1);
/// A lease that survives a few calls and expires during `wait`.
pub const SHORT: Term = Term::Millis(12);

/// A duration far above the maximum.
const TOO_LONG_MS: u64 = 1 << 40;

/// A client's request for a lock, and the slot of its token.
#[derive(Clone, Copy)]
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
/// Tokens that differ from that of [`FIRST`].
pub const WRONG_TOKENS: [Token; 5] = [
    Token::Above(FIRST.slot),
    Token::Below(FIRST.slot),
    Token::Wrapped(FIRST.slot),
    Token::Literal(0),
    Token::Literal(u64::MAX),
];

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

    pub fn acquire_too_long(self) -> Step {
        try_acquire_for(self.lock.into(), self.client.into(), TOO_LONG_MS)
    }

    pub fn renew_too_long(self) -> Step {
        renew_for(self.lock.into(), self.client.into(), Token::Of(self.slot), TOO_LONG_MS)
    }

    pub fn validate(self) -> Step {
        is_valid(self.lock.into(), Token::Of(self.slot))
    }

    pub fn info(self) -> Step {
        info(self.lock.into())
    }

    /// Requests the same lock as an unrelated client.
    pub fn contend(self) -> Step {
        Self {
            slot: 9,
            client: "Z",
            ..self
        }
        .acquire(LONG)
    }

    /// Uses this lock and token with the client of `other`.
    pub fn by(self, other: Self) -> Self {
        Self {
            client: other.client,
            ..self
        }
    }
}

/// Returns a script with each kind of call that must be refused or ignored.
pub fn refused_calls() -> Vec<Step> {
    let on_free_lock = [FIRST.validate(), FIRST.renew(LONG), FIRST.release()];
    let mut script = on_free_lock.to_vec();

    script.extend([
        FIRST.acquire(LONG),
        FIRST.acquire_too_long(),
        FIRST.renew_too_long(),
        NEXT.guard(LONG),
    ]);
    for caller in [FIRST.by(NEXT), AGAIN] {
        script.extend([caller.validate(), caller.renew(LONG), caller.release()]);
    }

    // The holder's second guard may be refused.
    let second = Lease {
        slot: AGAIN.slot,
        ..OTHER
    };
    script.extend([OTHER.guard(LONG), second.guard(LONG)]);

    // The release comes last, because a panic on a grant after it must not be tolerated.
    script.push(FIRST.release());
    script.extend(on_free_lock);
    script
}

/// Configures a default lease that is shorter than [`SHORT`], and a cleanup interval that is longer
/// than [`LONG`]. Neither may change when a lease ends.
pub fn configure_rare_cleanups() -> Step {
    configure(Settings {
        default_ms: 8,
        cleanup_ms: 2 * HOUR_MS,
        ..Settings::default()
    })
}

/// Enforces the `wanted` aspects on each script.
pub fn each(
    property: &mut PropertyRunner<Script>,
    scripts: impl Into<Vec<Vec<Step>>>,
    wanted: &'static [Aspect],
) -> Verdict {
    property.every(scripts.into(), predicate(wanted))
}

/// For pairs of leases with easily confused names, acquires the first and appends `rest`.
pub fn related(rest: for<'a> fn(Lease<'a>, Lease<'a>) -> Vec<Step>) -> Vec<Vec<Step>> {
    let others = related_names("job")
        .into_iter()
        .skip(1)
        .chain(["", "jobé", "job/", "job/1", "job:1"].map(String::from));
    let pairs = others.flat_map(|other| [["job".into(), other.clone()], [other, "job".into()]]);
    let long = ["a", "b"].map(|end| "j".repeat(256) + end);
    pairs
        .chain([long])
        .map(|names| {
            let [a, b] = [0, 1].map(|slot| {
                let name = &names[usize::from(slot)];
                Lease {
                    slot,
                    lock: name,
                    client: name,
                }
            });
            [vec![a.acquire(LONG)], rest(a, b)].concat()
        })
        .collect()
}

/// Runs `each_lock` on 17, 65, ... and up to `max` other locks, between `start` and `end`.
pub fn many(max: usize, start: &[Step], each_lock: fn(Lease<'_>) -> Vec<Step>, end: &[Step]) -> Vec<Vec<Step>> {
    long_lengths(max)
        .map(|length| {
            let middle = (0..length).flat_map(|number| {
                each_lock(Lease {
                    lock: &format!("lock-{number}"),
                    ..OTHER
                })
            });
            start.iter().cloned().chain(middle).chain(end.iter().cloned()).collect()
        })
        .collect()
}

/// Lets [`FIRST`] expire, then appends `rest`.
pub fn expired(rest: &[Step]) -> Vec<Step> {
    [&[FIRST.acquire(Term::Millis(2)), wait()], rest].concat()
}

/// Repeats `tick` every 4 ms for at least `millis`, between `start` and `end`.
pub fn with_ticks(start: &[Step], tick: fn() -> Step, millis: u8, end: &[Step]) -> Vec<Step> {
    let ticks: Vec<_> = (0..millis.div_ceil(4)).flat_map(|_| [pause(4), tick()]).collect();
    [start, &ticks, end].concat()
}

/// Tries `call` with each of [`WRONG_TOKENS`] while [`FIRST`] is held, then runs `query`.
pub fn wrong_tokens(call: fn(String, String, Token) -> Step, query: &Step) -> Vec<Vec<Step>> {
    WRONG_TOKENS
        .map(|token| {
            vec![
                OTHER.acquire(LONG),
                FIRST.acquire(LONG),
                call(FIRST.lock.into(), FIRST.client.into(), token),
                query.clone(),
            ]
        })
        .into()
}
