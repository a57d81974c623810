//! Lock guards.

use super::{Driver, trace_call};
use ex05::LockClient;
use ex05_protocol::{At, Slot, Term, Timed};

pub(super) fn acquire(driver: &mut Driver, g: Slot, lock: String, client: String, term: Term) -> Timed<bool> {
    driver.guards.remove(&g);
    let term = if term == Term::Default { Term::Hours(1) } else { term };
    let (owner, time) = (LockClient::new(client.clone()), term.duration().unwrap_or_default());
    let service = &mut driver.service;
    let mut guard = None;
    let answer = driver.epoch.timed(|| {
        guard = owner.acquire_with_auto_renew(service, lock.clone(), time).ok();
        guard.is_some()
    });
    driver.guards.extend(guard.map(|guard| (g, guard)));
    driver.record_lease(&lock, term);
    trace_call(&client, "guard", &lock, &answer);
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
