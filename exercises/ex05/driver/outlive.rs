//! Guards that must keep their locks for several leases.

use super::start;
use ex05::{AcquireResult, FencingToken, LockClient, LockGuard, LockService};
use ex05_protocol::{Outlived, Settings};
use std::collections::HashMap;
use std::thread;
use std::time::{Duration, Instant};

/// The leases of successive attempts, in milliseconds. A stalled host may lose one lease, but would
/// need ever longer stalls to lose them all.
const LEASES: [u64; 4] = [80, 160, 320, 640];
/// The time between two ticks.
const TICK: Duration = Duration::from_millis(5);

/// The client that holds the guards.
const HOLDER: &str = "A";
/// The client whose calls must be refused.
const RIVAL: &str = "B";

/// A lock, and the token of the guard that must keep it.
type Guarded = (String, FencingToken);

pub(super) fn outlive(is_contested: bool) -> Outlived {
    for millis in LEASES {
        if is_kept(millis, is_contested) {
            return Outlived::Kept;
        }
    }
    Outlived::Lost
}

/// Returns whether guards hold their locks for more than four leases, after another guard of the
/// same client was dropped.
fn is_kept(millis: u64, is_contested: bool) -> bool {
    // Neither the maximum lease nor a long cleanup interval may stop the renewals. The lease stays
    // below the maximum, because refusing the maximum itself does no harm.
    let mut service = start(&Settings {
        default_ms: millis,
        max_ms: millis + 1,
        cleanup_ms: 2 * millis,
        ..Settings::default()
    });
    let lease = Duration::from_millis(millis);
    let client = LockClient::new(HOLDER.to_owned());

    let mut guards = Vec::new();
    let mut guarded = Vec::new();
    for lock in ["orders", "stock"] {
        let Ok(guard) = client.acquire_with_auto_renew(&mut service, lock.to_owned(), lease) else {
            return false;
        };
        guarded.push((lock.to_owned(), guard.fencing_token()));
        guards.push(guard);
    }
    drop(client.acquire_with_auto_renew(&mut service, "users".to_owned(), lease));

    if is_contested {
        contest(&mut service, &guarded[1], lease);
        guarded.extend(replace_guard(&mut service, &client, lease, &mut guards));
        guarded.extend(repeat_request(&mut service, &client, lease, &mut guards));
    }

    stays_held(&mut service, &guarded, lease)
}

/// Makes calls on a guarded lock, none of which may stop its renewals.
fn contest(service: &mut LockService, (lock, token): &Guarded, lease: Duration) {
    let holder = HOLDER.to_owned();
    let rival = RIVAL.to_owned();
    let wrong_token = FencingToken(token.0.wrapping_add(1));

    let _ = LockClient::new(rival.clone()).acquire_with_auto_renew(service, lock.clone(), lease);
    let _ = service.release(lock, &rival, *token);
    let _ = service.release(lock, &holder, wrong_token);
    let _ = service.renew(lock, &rival, *token, Some(lease));
    let _ = service.renew(lock, &holder, *token, Some(lease));
}

/// Releases a guard's lock by hand, takes a new guard and drops the stale one. Adds the new guard
/// to `guards`, and returns `None` if there is none.
fn replace_guard(
    service: &mut LockService,
    client: &LockClient,
    lease: Duration,
    guards: &mut Vec<LockGuard>,
) -> Option<Guarded> {
    let lock = "jobs".to_owned();
    let stale = client.acquire_with_auto_renew(service, lock.clone(), lease).ok()?;
    service.release(&lock, &HOLDER.to_owned(), stale.fencing_token()).ok()?;
    let guard = client.acquire_with_auto_renew(service, lock.clone(), lease).ok()?;
    drop(stale);

    let token = guard.fencing_token();
    guards.push(guard);
    Some((lock, token))
}

/// Requests two guards for one lock, and adds those that are granted to `guards`. The last of them
/// must keep the lock.
fn repeat_request(
    service: &mut LockService,
    client: &LockClient,
    lease: Duration,
    guards: &mut Vec<LockGuard>,
) -> Option<Guarded> {
    let lock = "mail".to_owned();
    let mut token = None;
    for _ in 0..2 {
        if let Ok(guard) = client.acquire_with_auto_renew(service, lock.clone(), lease) {
            token = Some(guard.fencing_token());
            guards.push(guard);
        }
    }
    Some((lock, token?))
}

/// Ticks for 4.5 leases, and returns whether each token stays valid and each lock is refused.
fn stays_held(service: &mut LockService, guarded: &[Guarded], lease: Duration) -> bool {
    let started = Instant::now();
    loop {
        thread::sleep(TICK);
        // Read the clock first: only a later answer proves that the lock was held until then.
        let elapsed = started.elapsed();
        service.tick();

        // Other calls may renew leases too, so `tick` first has to do it alone.
        let is_late = elapsed > lease * 5 / 2;
        if is_late {
            service.cleanup_expired();
        }

        for (lock, token) in guarded {
            let is_taken = is_late && is_granted_to_rival(service, lock, lease);
            if is_taken || !service.is_valid(lock, *token).unwrap_or(false) {
                return false;
            }
        }

        if elapsed > lease * 9 / 2 {
            return true;
        }
    }
}

fn is_granted_to_rival(service: &mut LockService, lock: &str, lease: Duration) -> bool {
    let answer = service.try_acquire(lock.to_owned(), RIVAL.to_owned(), Some(lease), HashMap::new());
    matches!(answer, Ok(AcquireResult::Acquired { .. }))
}
