//! The hidden checks of EX05 that have one right answer, whatever the time. `judge.rs` has the others.

use std::collections::HashMap;
use std::time::Duration;

use ex05::{AcquireResult, FencingToken, LockError, LockService, LockServiceConfig};

const HOUR_MS: u64 = 3_600_000;
/// A duration that becomes half a second in 32 bits.
const PAST_U32_MS: u64 = (1 << 32) + 500;
/// The first number of milliseconds that an `f64` cannot hold.
const PAST_F64_MS: u64 = (1 << 53) + 1;

/// R1: a lease longer than the maximum is refused and grants nothing; the maximum itself is
/// allowed.
#[check(cases = 96, (max_ms, requested_ms) = around(vec![900, 1500, 300_000, PAST_U32_MS]))]
fn a_lease_beyond_the_maximum_is_refused(max_ms: u64, requested_ms: u64) -> String {
    let mut service = service_with_maximum(max_ms);
    let lease = Some(Duration::from_millis(requested_ms));

    let Err(error) = service.try_acquire("orders".into(), "A".into(), lease, HashMap::new()) else {
        return "Ok".to_owned();
    };
    let is_free = acquire(&mut service, "B").is_some();
    format!("{}; the lock is free: {is_free}", describe(&error))
}

/// R2: the first token of each service is 1, even after a refused request.
#[check(cases = 16)]
fn the_first_token_is_one(is_after_refused_request: bool) -> Option<u64> {
    let mut service = service_with_maximum(HOUR_MS);
    if is_after_refused_request {
        let too_long = Some(Duration::from_millis(2 * HOUR_MS));
        let _ = service.try_acquire("users".into(), "A".into(), too_long, HashMap::new());
    }
    acquire(&mut service, "A").map(|token| token.0)
}

/// R4: an extension longer than the maximum is refused; the maximum itself is allowed.
#[check(cases = 96, (max_ms, requested_ms) = around(vec![HOUR_MS + 500, 9 * HOUR_MS, PAST_U32_MS]))]
fn an_extension_beyond_the_maximum_is_refused(max_ms: u64, requested_ms: u64) -> String {
    let mut service = service_with_maximum(max_ms);
    let lock = "orders".to_owned();
    let Some(token) = acquire(&mut service, "A") else {
        return "the free lock is refused".to_owned();
    };
    let old_end = service.get_lock_info(&lock).map(|info| info.expires_at);

    let extension = Some(Duration::from_millis(requested_ms));
    let Err(error) = service.renew(&lock, &"A".to_owned(), token, extension) else {
        return "Ok".to_owned();
    };
    let new_end = service.get_lock_info(&lock).map(|info| info.expires_at);
    let change = old_end.zip(new_end).map(|(old, new)| old.max(new) - old.min(new));
    let is_unchanged = change.is_some_and(|change| change < Duration::from_secs(1));
    format!("{}; the lease is unchanged: {is_unchanged}", describe(&error))
}

/// Generates one of the `maxima`, and a duration just below it, equal to it or above it.
fn around(maxima: Vec<u64>) -> impl Strategy<Value = (u64, u64)> {
    select(maxima).prop_flat_map(|max_ms| {
        let durations = vec![max_ms - 1, max_ms, max_ms + 1, 2 * max_ms, 2 * PAST_U32_MS, PAST_F64_MS];
        (Just(max_ms), select(durations))
    })
}

fn service_with_maximum(max_ms: u64) -> LockService {
    LockService::new(LockServiceConfig {
        default_lease_duration: max_ms / 2,
        max_lease_duration: max_ms,
        cleanup_interval: 1,
        renewal_margin: 0.5,
    })
}

/// Requests the lock `orders` for the default duration. Returns the token if the lock is granted.
fn acquire(service: &mut LockService, client: &str) -> Option<FencingToken> {
    match service.try_acquire("orders".into(), client.into(), None, HashMap::new()) {
        Ok(AcquireResult::Acquired { fencing_token, .. }) => Some(fencing_token),
        _ => None,
    }
}

fn describe(error: &LockError) -> String {
    match error {
        LockError::LeaseTooLong { requested, max } => format!("LeaseTooLong {{ requested: {requested}, max: {max} }}"),
        _ => "another error".to_owned(),
    }
}
