//! The hidden checks of EX05 that have one right answer, whatever the time. `judge.rs` has the others.

use std::collections::HashMap;
use std::time::{Duration, Instant};

use ex05::{AcquireResult, FencingToken, LockError, LockService, LockServiceConfig};

const HOUR_MS: u64 = 3_600_000;

/// R1: `try_acquire` allows up to `max_lease_duration`; a longer lease gives `LeaseTooLong` and no
/// lock.
#[check(cases = 96, (max_ms, requested_ms) = around(vec![60_000, 90_500, 300_000]))]
fn a_lease_beyond_the_maximum_is_refused(max_ms: u64, requested_ms: u64) -> String {
    try_acquire_for_ms(service_with_maximum_ms(max_ms), requested_ms)
}

/// R4: `renew` refuses or shortens a duration above `max_lease_duration`.
#[check(cases = 96, hours = 3..100_u64)]
fn an_extension_beyond_the_maximum_is_refused(hours: u64) -> String {
    renew_for_hours(service_with_maximum_ms(3_600_000), hours)
}

// Reports quote the body of a check, so the two functions below hold all other statements.

/// Requests a free lock, and describes the answer.
fn try_acquire_for_ms(mut service: LockService, requested_ms: u64) -> String {
    let lease = Some(Duration::from_millis(requested_ms));

    let Err(error) = service.try_acquire("orders".into(), "A".into(), lease, HashMap::new()) else {
        return "Ok(..)".to_owned();
    };
    let is_free = acquire(&mut service, "B").is_some();
    format!("Err({}) /* the lock is still free: {is_free} */", describe(&error))
}

/// Takes a free lock and renews its lease, in a `service` whose maximum is one hour.
fn renew_for_hours(mut service: LockService, hours: u64) -> String {
    let Some(token) = acquire(&mut service, "A") else {
        return "try_acquire(..) /* the free lock is refused */".to_owned();
    };

    let extension = Some(Duration::from_millis(hours * HOUR_MS));
    let renewed = service.renew(&"orders".to_owned(), &"A".to_owned(), token, extension);

    // A shortened extension may count from the old end.
    let latest_end = Instant::now() + Duration::from_millis(2 * HOUR_MS);
    let is_too_long = renewed.is_ok_and(|end| end > latest_end);
    format!("renew(..) /* the lease exceeds the maximum of 1 h: {is_too_long} */")
}

/// Generates one of the `maxima`, and a duration just below it, equal to it or above it.
fn around(maxima: Vec<u64>) -> impl Strategy<Value = (u64, u64)> {
    select(maxima).prop_flat_map(|max_ms| {
        let durations = vec![max_ms - 1, max_ms, max_ms + 1, 2 * max_ms];
        (Just(max_ms), select(durations))
    })
}

fn service_with_maximum_ms(max_ms: u64) -> LockService {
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
        _ => "/* another error */".to_owned(),
    }
}
