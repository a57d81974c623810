//! The protocol of EX05: operations on a lock service.
//!
//! Each response carries the time before and after the call. Times are printed in whole minutes, so
//! that reports are the same in every run.
//!
//! An acquisition stores its token in a numbered slot, to which later steps refer. An empty slot
//! holds 0, which is never a valid token.

use runner::errors::ErrorVariant;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt;
use std::time::{Duration, Instant};

/// The number of a token, or of a guard.
pub type Slot = u8;

/// The slot of a client that only tests whether a lock is free.
pub const CONTENDER_SLOT: Slot = 200;

/// An hour in milliseconds.
pub const HOUR_MS: u64 = 3_600_000;

/// The renewal margin that covers a whole lease, in millionths.
pub const WHOLE_MARGIN: u32 = 1_000_000;

/// A duration, or an instant counted from the start of the script, in nanoseconds.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default, Serialize, Deserialize)]
pub struct At(pub u64);

impl At {
    /// A millisecond.
    pub const MS: Self = Self(1_000_000);
    /// The tolerance of comparisons, which allows for clocks that count whole milliseconds.
    pub const SLACK: Self = Self(2 * Self::MS.0);

    /// Converts a duration, saturating.
    #[must_use]
    pub fn of(time: Duration) -> Self {
        Self(u64::try_from(time.as_nanos()).unwrap_or(u64::MAX))
    }

    /// Converts milliseconds, saturating.
    #[must_use]
    pub fn from_millis(millis: u64) -> Self {
        Self(millis.saturating_mul(Self::MS.0))
    }

    /// Returns the whole milliseconds.
    #[must_use]
    pub fn millis(self) -> u64 {
        self.0 / Self::MS.0
    }

    fn rounded_minutes(self) -> u64 {
        const MINUTE: u64 = 60_000 * At::MS.0;
        self.0.saturating_add(MINUTE / 2) / MINUTE
    }

    /// Adds a duration, saturating.
    #[must_use]
    pub fn plus(self, time: Self) -> Self {
        Self(self.0.saturating_add(time.0))
    }

    /// Subtracts a duration, saturating.
    #[must_use]
    pub fn minus(self, time: Self) -> Self {
        Self(self.0.saturating_sub(time.0))
    }

    /// Returns whether `self` precedes `other` by more than the slack.
    #[must_use]
    pub fn is_well_before(self, other: Self) -> bool {
        self.plus(Self::SLACK) < other
    }

    /// Returns whether `self` is between `earliest` and `latest`, give or take the slack.
    #[must_use]
    pub fn is_about_between(self, earliest: Self, latest: Self) -> bool {
        !self.is_well_before(earliest) && !latest.is_well_before(self)
    }
}

/// Shows a time in a response. A short time is left out, because its milliseconds vary between runs.
impl fmt::Debug for At {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.rounded_minutes() {
            0 => f.write_str(".."),
            minutes => write!(f, "~{minutes} min"),
        }
    }
}

/// Shows a duration in a sentence.
impl fmt::Display for At {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.rounded_minutes() {
            0 => f.write_str("< 1 min"),
            _ => write!(f, "{self:?}"),
        }
    }
}

/// The times before and after a call.
#[derive(Debug, Clone, Copy, Default)]
pub struct Window {
    /// Before it was called.
    pub from: At,
    /// After it returned.
    pub to: At,
}

/// A return value with the times of the call.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct Timed<T> {
    /// Before it was called.
    pub from: At,
    /// The return value.
    pub value: T,
    /// After it returned.
    pub to: At,
}

impl<T> Timed<T> {
    /// Returns the times of the call.
    pub fn window(&self) -> Window {
        Window {
            from: self.from,
            to: self.to,
        }
    }
}

impl<T: fmt::Debug> fmt::Debug for Timed<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.value.fmt(f)
    }
}

/// A requested lease duration.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Term {
    /// `None`: the service's default.
    Default,
    /// Hours, at least one.
    Hours(u8),
    /// Milliseconds, at least one. The `wait` step outlasts such leases.
    Millis(u8),
    /// Milliseconds. The `wait` step ignores such leases.
    Exact(u64),
}

impl Term {
    /// The argument of a call.
    #[must_use]
    pub fn duration(self) -> Option<Duration> {
        match self {
            Self::Default => None,
            Self::Exact(millis) => Some(Duration::from_millis(millis)),
            Self::Hours(hours) => Some(Duration::from_millis(HOUR_MS * u64::from(hours.max(1)))),
            Self::Millis(millis) => Some(Duration::from_millis(u64::from(millis.max(1)))),
        }
    }

    /// Returns the term with which a guard is requested. A guard has no default.
    #[must_use]
    pub fn for_guard(self) -> Self {
        if self == Self::Default { Self::Hours(1) } else { self }
    }

    fn option_code(self) -> String {
        match self {
            Self::Default => "None".to_owned(),
            _ => format!("Some({})", self.duration_code()),
        }
    }

    fn duration_code(self) -> String {
        match self {
            Self::Default => "1 h".to_owned(),
            Self::Exact(millis) => format!("{millis} ms"),
            Self::Hours(hours) => format!("{} h", hours.max(1)),
            Self::Millis(millis) => format!("{} ms", millis.max(1)),
        }
    }
}

/// Returns the variable of the token in `slot`. The name has letters, because a number would look
/// like the token's value.
fn token_variable(slot: Slot) -> String {
    const LETTERS: u8 = 26;

    let letter = |index: u8| char::from(b'a' + index);
    match slot / LETTERS {
        0 => format!("token_{}", letter(slot)),
        high => format!("token_{}{}", letter(high - 1), letter(slot % LETTERS)),
    }
}

/// The token to pass to a call.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Token {
    /// The token in a slot.
    Of(Slot),
    /// The next greater one.
    Above(Slot),
    /// The next smaller one.
    Below(Slot),
    /// A token that is greater by this much.
    Plus(Slot, u64),
}

impl Token {
    /// Returns the token's value.
    #[must_use]
    pub fn number(self, slots: &BTreeMap<Slot, u64>) -> u64 {
        let of = |slot| slots.get(&slot).copied().unwrap_or(0);
        match self {
            Self::Of(slot) => of(slot),
            Self::Above(slot) => of(slot).saturating_add(1),
            Self::Below(slot) => of(slot).saturating_sub(1),
            Self::Plus(slot, distance) => of(slot).saturating_add(distance),
        }
    }

    fn code(self) -> String {
        match self {
            Self::Of(slot) => token_variable(slot),
            Self::Above(slot) => format!("FencingToken({}.0 + 1)", token_variable(slot)),
            Self::Below(slot) => format!("FencingToken({}.0 - 1)", token_variable(slot)),
            Self::Plus(slot, distance) => format!("FencingToken({}.0 + {distance})", token_variable(slot)),
        }
    }
}

/// Mirrors `LockServiceConfig`.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Settings {
    /// The default lease, in milliseconds.
    pub default_ms: u64,
    /// The maximum lease, in milliseconds.
    pub max_ms: u64,
    /// The cleanup interval, in milliseconds.
    pub cleanup_ms: u64,
    /// The margin of renewal, in millionths of a lease.
    pub margin_ppm: u32,
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            default_ms: HOUR_MS,
            max_ms: 5000 * HOUR_MS,
            cleanup_ms: 1,
            margin_ppm: WHOLE_MARGIN / 2,
        }
    }
}

/// The answer to an acquisition.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Answer {
    /// `Acquired`.
    Acquired {
        /// The token.
        token: u64,
        /// `expires_at`.
        expires_at: At,
    },
    /// `AlreadyHeld`.
    AlreadyHeld {
        /// The holder.
        holder: String,
        /// `expires_at`.
        expires_at: At,
    },
    /// `Waiting`, or another variant.
    Other,
    /// An error.
    Error(ErrorVariant),
}

/// A `LockError`, with the fields that the statement fixes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Refusal {
    /// `NotHolder`.
    NotHolder,
    /// `InvalidFencingToken`.
    InvalidFencingToken {
        /// The token of the current lease.
        expected: u64,
        /// The given token.
        actual: u64,
    },
    /// `LeaseTooLong`.
    LeaseTooLong {
        /// The requested duration, in milliseconds.
        requested: u64,
        /// The maximum, in milliseconds.
        max: u64,
    },
    /// Any other error.
    AnotherError,
}

/// The token of a guard, or `None` if the guard was not granted.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct GuardToken(pub Option<u64>);

/// Mirrors `LockInfo`.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Info {
    /// The lock's ID.
    pub lock: String,
    /// The holder.
    pub holder: String,
    /// The fencing token.
    pub token: u64,
    /// `acquired_at`.
    pub acquired_at: At,
    /// `expires_at`.
    pub expires_at: At,
    /// The metadata.
    pub metadata: BTreeMap<String, String>,
}

/// The start of a script, from which times are counted.
#[derive(Debug, Clone, Copy)]
pub struct Epoch(Instant);

impl Default for Epoch {
    fn default() -> Self {
        Self(Instant::now())
    }
}

impl Epoch {
    /// Returns the time from the start of the script to `instant`.
    #[must_use]
    pub fn at(&self, instant: Instant) -> At {
        At::of(instant.saturating_duration_since(self.0))
    }

    /// Runs `call` between two readings of the clock.
    pub fn timed<T>(&self, call: impl FnOnce() -> T) -> Timed<T> {
        let from = self.at(Instant::now());
        let value = call();
        let to = self.at(Instant::now());
        Timed { from, value, to }
    }
}

runner::protocol! {
    /// Operations on one service, which starts with the default [`Settings`].
    pub trait Locks {
        /// Replaces the service, discarding all guards and tokens.
        fn configure(settings: Settings) => {
            let Settings { default_ms, max_ms, cleanup_ms, margin_ppm } = settings;
            let margin = f64::from(*margin_ppm) / f64::from(WHOLE_MARGIN);
            format!("let mut service = LockService::new(LockServiceConfig {{ default_lease_duration: {default_ms}, max_lease_duration: {max_ms}, cleanup_interval: {cleanup_ms}, renewal_margin: {margin:?} }});")
        };

        /// Asks for a lock; the token goes into a slot.
        fn try_acquire(t: Slot, lock: String, client: String, term: Term) -> Timed<Answer> => {
            let call = format!("service.try_acquire({lock:?}, {client:?}, {}, ..)", term.option_code());
            if *t == CONTENDER_SLOT { call } else { format!("let {} = {call}", token_variable(*t)) }
        };
        /// Asks for a lock, for an hour, with metadata.
        fn try_acquire_with(t: Slot, lock: String, client: String, metadata: BTreeMap<String, String>) -> Timed<Answer> => {
            format!("let {} = service.try_acquire({lock:?}, {client:?}, Some(1 h), {metadata:?})", token_variable(*t))
        };
        /// Releases a lock.
        fn release(lock: String, client: String, token: Token) -> Timed<Result<(), ErrorVariant>> => {
            format!("service.release({lock:?}, {client:?}, {})", token.code())
        };
        /// Asks for a lock, and returns only the error.
        fn acquire_error(lock: String, millis: u64) -> Option<Refusal> =>
            "service.try_acquire({lock:?}, \"A\", Some({millis} ms), ..).err()";
        /// Releases a lock, and returns only the error.
        fn release_error(lock: String, client: String, token: Token) -> Option<Refusal> => {
            format!("service.release({lock:?}, {client:?}, {}).err()", token.code())
        };
        /// Renews a lease.
        fn renew(lock: String, client: String, token: Token, term: Term) -> Timed<Result<At, ErrorVariant>> => {
            format!("service.renew({lock:?}, {client:?}, {}, {})", token.code(), term.option_code())
        };
        /// Returns whether a token is valid. An error counts as `false`.
        fn is_valid(lock: String, token: Token) -> Timed<bool> => {
            format!("service.is_valid({lock:?}, {}).unwrap_or(false)", token.code())
        };

        /// Describes a lock.
        fn info(lock: String) -> Timed<Option<Info>> => "service.get_lock_info({lock:?})";
        /// Lists the held locks, sorted.
        fn list() -> Timed<Vec<Info>> => "service.list_locks() /* sorted */";
        /// The locks of a client, sorted.
        fn list_client(client: String) -> Timed<Vec<Info>> => "service.list_client_locks({client:?}) /* sorted */";

        /// Sleeps until all [`Term::Millis`] leases and renewals have expired.
        fn wait() => "sleep(..); // until the leases in ms above have expired";
        /// Sleeps.
        fn pause(millis: u8) => "sleep({millis} ms);";
        /// Cleans up. Sorted.
        fn cleanup() -> Timed<Vec<String>> => "service.cleanup_expired() /* sorted */";
        /// Ticks and returns the lock and holder of each `LockExpired`, sorted.
        fn tick_expired() -> Timed<Vec<(String, String)>> => "service.tick() // each LockExpired: (lock_id, holder), sorted";
        /// Ticks and returns the fields of each `LockExpiringSoon`, sorted.
        fn tick_soon() -> Timed<Vec<(String, String, At)>> => "service.tick() // each LockExpiringSoon: (lock_id, holder, remaining), sorted";

        /// Drops the guard in slot `g`, requests a new one and returns whether it was granted.
        fn guard(g: Slot, lock: String, client: String, term: Term) -> Timed<Result<(), ErrorVariant>> => {
            format!("let guard{g} = LockClient::new({client:?}).acquire_with_auto_renew(&mut service, {lock:?}, {}) // .map(|_| ())", term.duration_code())
        };
        /// The token of a guard, which goes into the slot of the same number.
        fn guard_token(g: Slot) -> Timed<GuardToken> => {
            format!("let {} = guard{g}.fencing_token();", token_variable(*g))
        };
        /// The lock of a guard.
        fn guard_lock(g: Slot) -> Option<String> => "guard{g}.lock_id()";
        /// Returns the time left on a guard's lease.
        fn remaining(g: Slot) -> Timed<Option<At>> => "guard{g}.time_remaining()";
        /// Drops a guard.
        fn drop_guard(g: Slot) => "drop(guard{g});";
        /// Ticks for some time. Returns `false` as soon as the token that was read last from a guard
        /// is not valid for the lock.
        fn tick_while_valid(lock: String, millis: u64) -> bool =>
            "service.tick(); service.is_valid({lock:?}, /* the last guard token */) // both calls every 5 ms, for {millis} ms";
    }
    setup = implicit_setup;
    refusal = is_refusal;
}

/// Returns whether the last step is a core operation that may be refused, or that has nothing to free.
fn is_refusal(script: &[Step], responses: &[Response]) -> Option<bool> {
    match (script.last()?, responses.split_last()?) {
        // `new` can refuse unusual settings only by a panic. The script then keeps the default ones.
        (Step::configure { .. }, _) => Some(true),
        // A service may have a shortest lease.
        (Step::try_acquire { term, .. }, _) if is_below_a_second(*term, script) => Some(true),
        (_, (Response::try_acquire(answer), _)) => Some(!matches!(answer.value, Answer::Acquired { .. })),
        (_, (Response::is_valid(answer), _)) => Some(!answer.value),
        (Step::release { lock, .. }, (Response::release(answer), earlier)) => {
            let was_held = answer.to < end_of_last_grant(lock, script, earlier);
            Some(answer.value.is_err() || !was_held)
        }
        _ => None,
    }
}

/// Returns whether `term` asks for less than a second, under the last settings of `script`.
fn is_below_a_second(term: Term, script: &[Step]) -> bool {
    let mut default_ms = Settings::default().default_ms;
    for step in script {
        if let Step::configure { settings } = step {
            default_ms = settings.default_ms;
        }
    }

    let lease = term.duration().unwrap_or(Duration::from_millis(default_ms));
    lease < Duration::from_secs(1)
}

/// Returns the end of the last lease that `try_acquire` gave for the lock `name`, or the start of the
/// script if the lock was released since.
fn end_of_last_grant(name: &str, script: &[Step], responses: &[Response]) -> At {
    for call in script.iter().zip(responses).rev() {
        match call {
            (Step::try_acquire { lock, .. }, Response::try_acquire(answer)) if lock == name => {
                if let Answer::Acquired { expires_at, .. } = answer.value {
                    return expires_at;
                }
            }
            (Step::release { lock, .. }, Response::release(answer)) if lock == name && answer.value.is_ok() => break,
            _ => {}
        }
    }
    At::default()
}

/// Declares the default service, and the tokens that a script uses before any grant.
fn implicit_setup(script: &[Step]) -> Vec<String> {
    let service =
        "let mut service = LockService::new(..); // default lease 1 h, maximum 5000 h, cleanup 1 ms, margin 0.5";
    let mut lines = vec![service.to_owned()];
    for slot in 0..=Slot::MAX {
        lines.push(format!("let {} = FencingToken(0);", token_variable(slot)));
    }

    let lines: Vec<&str> = lines.iter().map(String::as_str).collect();
    runner::default_setup(script, &lines)
}

impl fmt::Debug for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Acquired { token, expires_at } => write!(
                f,
                "Ok(Acquired {{ fencing_token: {token}, expires_at: {expires_at:?} }})"
            ),
            Self::AlreadyHeld { holder, expires_at } => write!(
                f,
                "Ok(AlreadyHeld {{ holder: {holder:?}, expires_at: {expires_at:?} }})"
            ),
            Self::Other => f.write_str("Ok(/* Waiting, or another variant */)"),
            Self::Error(error) => write!(f, "Err({error:?})"),
        }
    }
}

impl fmt::Debug for GuardToken {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0 {
            Some(token) => write!(f, "{token}"),
            None => f.write_str("/* no guard */"),
        }
    }
}

impl fmt::Debug for Info {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("LockInfo")
            .field("lock_id", &self.lock)
            .field("holder", &self.holder)
            .field("fencing_token", &self.token)
            .field("acquired_at", &self.acquired_at)
            .field("expires_at", &self.expires_at)
            .field("metadata", &self.metadata)
            .finish()
    }
}
