//! Lock guards.

use super::{Driver, trace_call};
use ex05::{FencingToken, LockClient};
use ex05_protocol::{At, GuardToken, Slot, Term, Timed};
use runner::errors::*;
use std::thread::sleep;
use std::time::{Duration, Instant};

/// The time between two ticks of [`tick_while_valid`].
const TICK_PERIOD: Duration = Duration::from_millis(5);

pub(super) fn acquire(
    driver: &mut Driver,
    g: Slot,
    lock: String,
    client: String,
    term: Term,
) -> Timed<Result<(), ErrorVariant>> {
    driver.guards.0.remove(&g);

    let owner = LockClient::new(client.clone());
    let duration = term.for_guard().duration().unwrap_or_default();
    let mut guard = None;
    let answer = driver.epoch.timed(|| {
        let result = owner.acquire_with_auto_renew(&mut driver.service, lock.clone(), duration);
        guard = Some(result.map_err(|error| AnyError(&error).variant())?);
        Ok(())
    });

    driver.guards.0.extend(guard.map(|guard| (g, guard)));
    driver.record_lease(&lock, term);
    trace_call(&client, "acquire_with_auto_renew", &lock, &answer);
    answer
}

pub(super) fn token(driver: &mut Driver, g: Slot) -> Timed<GuardToken> {
    let guard = driver.guards.0.get(&g);
    let read = || GuardToken(guard.map(|guard| guard.fencing_token().0));
    let answer = driver.epoch.timed(read);

    if let Some(token) = answer.value.0 {
        driver.tokens.insert(g, token);
        driver.last_guard_token = token;
    }
    answer
}

pub(super) fn lock(driver: &Driver, g: Slot) -> Option<String> {
    driver.guards.0.get(&g).map(|guard| guard.lock_id().clone())
}

pub(super) fn remaining(driver: &Driver, g: Slot) -> Timed<Option<At>> {
    let guard = driver.guards.0.get(&g);
    driver.epoch.timed(|| guard.map(|guard| At::of(guard.time_remaining())))
}

pub(super) fn tick_while_valid(driver: &mut Driver, lock: &String, duration: Duration) -> bool {
    let token = FencingToken(driver.last_guard_token);
    let end = Instant::now() + duration;

    loop {
        let is_last_tick = Instant::now() >= end;
        driver.service.tick();

        if !matches!(driver.service.is_valid(lock, token), Ok(true)) {
            return false;
        }
        if is_last_tick {
            return true;
        }
        runner::polling::keep_alive();
        sleep(TICK_PERIOD);
    }
}
