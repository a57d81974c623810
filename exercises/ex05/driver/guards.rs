//! Guards: what they hold, for how long, and that they let go.

use super::{Driver, start};
use ex05::LockClient;
use ex05_protocol::{At, Outlived, Settings, Slot, Term, Timed};
use std::thread;
use std::time::{Duration, Instant};

pub(super) fn acquire(driver: &mut Driver, g: Slot, lock: String, client: String, term: Term) -> Timed<bool> {
    driver.guards.remove(&g);
    let term = if term == Term::Default { Term::Hours(1) } else { term };
    let (client, time) = (LockClient::new(client), term.duration().unwrap_or_default());
    let service = &mut driver.service;
    let mut guard = None;
    let answer = driver.epoch.timed(|| {
        guard = client.acquire_with_auto_renew(service, lock, time).ok();
        guard.is_some()
    });
    driver.guards.extend(guard.map(|guard| (g, guard)));
    driver.note(term);
    answer
}

pub(super) fn token(driver: &mut Driver, g: Slot) -> Timed<Option<u64>> {
    let guard = driver.guards.get(&g);
    let token = driver.epoch.timed(|| guard.map(|guard| guard.fencing_token().0));
    driver.tokens.extend(token.value.map(|token| (g, token)));
    token
}

pub(super) fn lock(driver: &Driver, g: Slot) -> Option<String> {
    driver.guards.get(&g).map(|guard| guard.lock_id().clone())
}

pub(super) fn remaining(driver: &Driver, g: Slot) -> Timed<Option<At>> {
    let guard = driver.guards.get(&g);
    driver.epoch.timed(|| guard.map(|guard| At::of(guard.time_remaining())))
}

/// The leases that guards are to outlive, one guard after the other, in milliseconds. A machine that stands still may cost one of them
/// its lock, but not all: each stall would have to be longer than the last.
const LEASES: [u64; 3] = [160, 320, 640];
/// The time between two ticks.
const TICK: Duration = Duration::from_millis(5);

pub(super) fn outlive() -> Outlived {
    if LEASES.into_iter().map(Duration::from_millis).any(is_kept) {
        Outlived::Kept
    } else {
        Outlived::Lost
    }
}

/// Whether a guard holds its lock for more than twice its lease, so that one renewal is not enough.
fn is_kept(lease: Duration) -> bool {
    let mut service = start(&Settings::default());
    let (client, lock) = (LockClient::new("client".to_owned()), "orders".to_owned());
    let Ok(guard) = client.acquire_with_auto_renew(&mut service, lock.clone(), lease) else {
        return false;
    };
    let end = Instant::now() + lease * 9 / 4;
    loop {
        thread::sleep(TICK);
        // Before the question: only an answer of after the end tells that the lock was held until then.
        let is_over = Instant::now() > end;
        service.tick();
        let is_held = service.is_valid(&lock, guard.fencing_token()).unwrap_or(false);
        if is_over || !is_held {
            return is_held;
        }
    }
}
