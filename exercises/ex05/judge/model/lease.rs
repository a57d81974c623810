//! One client's uninterrupted possession of a lock, as far as the responses reveal it.

use std::collections::{BTreeMap, BTreeSet};

use ex05_protocol::{At, Slot, Window};

const ALREADY_INVALID: &str = "is_valid has already returned false for this token";

/// A call that asks for a lease, or for a longer one.
pub(super) struct Request<'s> {
    pub lock: &'s str,
    pub client: &'s str,
    /// The requested duration, or else the service's default.
    pub duration: At,
    pub has_duration: bool,
    /// Whether the duration exceeds the service's maximum.
    pub is_too_long: bool,
    pub window: Window,
}

impl Request<'_> {
    /// Returns the time until which the caller may rely on a lease whose end it is not told. An
    /// inexact duration is harmless, so only half of the duration counts.
    pub fn reliable_end(&self) -> At {
        self.window.from.plus(At(self.duration.0 / 2))
    }
}

/// Whether a lease is in force during a call.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Phase {
    Held,
    Over,
    /// Correct services may differ, or the lease ends during the call.
    Unknown,
}

/// An event after which a correct service treats the lock as free.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Ending {
    /// `release` has succeeded. `is_repeatable` unless the lease may have expired first.
    Released { is_repeatable: bool },
    /// A tick or a cleanup has reported the expiry.
    Reported,
    /// A tick has followed the drop of the guard, or the time to report the expiry has passed.
    Swept,
}

/// A lease. It has several grants if its holder asked for the lock while it may still have held it.
#[derive(Default)]
pub(super) struct Lease {
    pub holder: String,
    /// The call that made the first grant.
    pub acquired: Window,
    pub metadata: BTreeMap<String, String>,

    /// The token of the latest grant, unless that is the grant of an unread guard.
    pub latest_token: Option<u64>,
    /// The guard of the latest grant, if it has one.
    pub latest_guard: Option<Slot>,
    /// The known tokens of all grants.
    pub tokens: BTreeSet<u64>,
    /// The tokens for which `is_valid` has returned false, in a check that takes this as final.
    pub invalid_tokens: BTreeSet<u64>,
    /// The number of guards whose token the script has not read.
    pub unread_guards: usize,
    /// The greatest token that was known before the first grant.
    pub previous_token: Option<u64>,

    /// The end of the lease, or its earliest possible end unless `is_end_exact`.
    pub expires_at: At,
    pub is_end_exact: bool,
    /// The holder may rely on the lock until then.
    pub reliable_until: At,
    /// The bounds on the lease's duration, which is ambiguous after a renewal.
    pub min_duration: At,
    pub max_duration: At,

    pub is_guarded: bool,
    /// Whether a guard has asked for less than a second. A service that counts whole seconds ends
    /// such a lease at once, and no response shows that end.
    pub has_brief_guard: bool,
    /// Whether the holder has requested the lock again, which has an unspecified effect.
    pub is_repeated: bool,
    /// Whether the holder has called `release` or dropped a guard, whatever the result.
    pub is_given_up: bool,
    pub has_dropped_guard: bool,
    pub ending: Option<Ending>,

    /// Whether a tick has warned about the lease since its end last moved.
    pub was_warned: bool,
}

impl Lease {
    /// Returns whether a correct service holds the lease during a call.
    pub fn phase(&self, window: Window) -> Phase {
        if self.ending.is_some() || self.has_expired(window.from) {
            Phase::Over
        } else if self.is_relied_on(window) {
            Phase::Held
        } else {
            Phase::Unknown
        }
    }

    pub fn has_expired(&self, now: At) -> bool {
        self.is_end_exact && self.expires_at.is_well_before(now)
    }

    /// Returns whether the holder may rely on the lock during the whole of a call.
    pub fn is_relied_on(&self, window: Window) -> bool {
        !self.is_given_up && window.to.is_well_before(self.reliable_until)
    }

    /// Returns the reason why the service itself has declared the lease over by `now`, if it has.
    /// Unlike [`Self::phase`], this accepts a service that frees a lock late.
    pub fn why_over(&self, now: At) -> Option<&'static str> {
        let has_only_invalid_tokens = self.unread_guards == 0 && self.tokens.is_subset(&self.invalid_tokens);

        if matches!(self.ending, Some(Ending::Released { .. })) {
            Some("the lock was released")
        } else if self.has_expired(now) {
            Some("its lease has expired")
        } else if has_only_invalid_tokens {
            Some(ALREADY_INVALID)
        } else {
            None
        }
    }

    /// Returns the reason why `token`, which belongs to this lease, must be refused at `now`.
    pub fn why_token_is_stale(&self, token: u64, now: At) -> Option<&'static str> {
        let was_invalid = self.invalid_tokens.contains(&token);
        self.why_over(now).or(was_invalid.then_some(ALREADY_INVALID))
    }

    /// Returns whether `request` comes from the holder, while the lease may still run.
    pub fn is_repeated_by(&self, request: &Request<'_>) -> bool {
        self.holder == request.client && self.why_over(request.window.from).is_none()
    }

    /// Returns whether the latest grant went to `client`, with `token`.
    pub fn belongs_to(&self, client: &str, token: u64) -> bool {
        self.holder == client && self.latest_token == Some(token)
    }

    /// Returns whether the service may report `expires_at` as the end of the lease.
    pub fn may_end_at(&self, expires_at: At) -> bool {
        let is_too_early = expires_at.is_well_before(self.expires_at);
        let is_too_late = self.is_end_exact && self.expires_at.is_well_before(expires_at);
        !is_too_early && !is_too_late
    }

    /// Records the end of the lease that a call has returned.
    pub fn set_end(&mut self, expires_at: At) {
        if self.is_guarded {
            // The guard's next renewal may shorten the lease again.
            self.lose_track_of_end(expires_at, expires_at);
        } else {
            self.expires_at = expires_at;
            self.is_end_exact = true;
            self.reliable_until = expires_at;
        }
    }

    /// Records a call that may have moved the end of the lease to `earliest_end` or later.
    pub fn lose_track_of_end(&mut self, earliest_end: At, reliable_until: At) {
        self.expires_at = self.expires_at.min(earliest_end);
        self.is_end_exact = false;
        self.reliable_until = self.reliable_until.min(reliable_until);
    }
}
