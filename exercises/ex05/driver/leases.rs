//! Acquiring, releasing and renewing.

use super::{Driver, trace_call};
use ex05::{AcquireResult, LockError, LockService};
use ex05_protocol::{Answer, At, LimitResult, Refusal, Slot, Term, Timed, Token};
use std::collections::BTreeMap;
use std::collections::HashMap;
use std::time::Duration;

fn refusal(error: LockError) -> Refusal {
    match error {
        LockError::NotHolder(_) => Refusal::NotHolder,
        LockError::InvalidFencingToken { expected, actual } => Refusal::InvalidFencingToken { expected, actual },
        _ => Refusal::Other,
    }
}

fn too_long(error: LockError) -> LimitResult {
    match error {
        LockError::LeaseTooLong { requested, max } => LimitResult::LeaseTooLong { requested, max },
        _ => LimitResult::Error,
    }
}

pub(super) fn acquire(
    driver: &mut Driver,
    t: Slot,
    lock: String,
    client: String,
    term: Term,
    metadata: BTreeMap<String, String>,
) -> Timed<Answer> {
    let (epoch, metadata): (_, HashMap<String, String>) = (driver.epoch, metadata.into_iter().collect());
    let service = &mut driver.service;
    let answer = epoch.timed(
        || match service.try_acquire(lock.clone(), client.clone(), term.duration(), metadata) {
            Ok(AcquireResult::Acquired {
                fencing_token,
                expires_at,
            }) => Answer::Acquired {
                token: fencing_token.0,
                expires_at: epoch.at(expires_at),
            },
            Ok(AcquireResult::AlreadyHeld { holder, expires_at }) => Answer::AlreadyHeld {
                holder,
                expires_at: epoch.at(expires_at),
            },
            Ok(_) => Answer::Other,
            Err(_) => Answer::Error,
        },
    );
    if let Answer::Acquired { token, .. } = answer.value {
        driver.tokens.insert(t, token);
    }
    driver.record_lease(&lock, term);
    trace_call(&client, "acquire", &lock, &answer);
    answer
}

pub(super) fn try_acquire_for(driver: &mut Driver, lock: String, client: String, millis: u64) -> Timed<LimitResult> {
    let (epoch, service) = (driver.epoch, &mut driver.service);
    epoch.timed(|| {
        let answer = service.try_acquire(lock, client, Some(Duration::from_millis(millis)), HashMap::new());
        answer.map_or_else(too_long, |_| LimitResult::Allowed)
    })
}

pub(super) fn release(driver: &mut Driver, lock: &String, client: &String, token: Token) -> Timed<Result<(), Refusal>> {
    let (epoch, token) = (driver.epoch, driver.token(token));
    let answer = epoch.timed(|| driver.service.release(lock, client, token).map_err(refusal));
    trace_call(client, "release", lock, &answer);
    answer
}

pub(super) fn renew(
    driver: &mut Driver,
    lock: &String,
    client: &String,
    token: Token,
    term: Term,
) -> Timed<Result<At, Refusal>> {
    let (epoch, token) = (driver.epoch, driver.token(token));
    let service = &mut driver.service;
    let answer = epoch.timed(|| {
        let renewed = service.renew(lock, client, token, term.duration());
        renewed.map(|expires_at| epoch.at(expires_at)).map_err(refusal)
    });
    driver.record_lease(lock, term);
    trace_call(client, "renew", lock, &answer);
    answer
}

pub(super) fn renew_for(
    driver: &mut Driver,
    lock: &String,
    client: &String,
    token: Token,
    millis: u64,
) -> Timed<LimitResult> {
    let (epoch, token) = (driver.epoch, driver.token(token));
    let service = &mut driver.service;
    epoch.timed(|| {
        let answer = service.renew(lock, client, token, Some(Duration::from_millis(millis)));
        answer.map_or_else(too_long, |_| LimitResult::Allowed)
    })
}

pub(super) fn contend_for_many(driver: &mut Driver, locks: u32) -> u32 {
    let service = &mut driver.service;
    let is_granted = |service: &mut LockService, number: u32, client: &str| {
        let (lock, lease) = (format!("lock-{number}"), Term::Hours(1).duration());
        let answer = service.try_acquire(lock, client.to_owned(), lease, HashMap::new());
        matches!(answer, Ok(AcquireResult::Acquired { .. }))
    };

    let mut held = Vec::new();
    for number in 0..locks {
        if is_granted(service, number, "A") {
            held.push(number);
        }
    }

    service.tick();
    service.cleanup_expired();

    let mut shared = 0;
    for number in held {
        shared += u32::from(is_granted(service, number, "B"));
    }
    shared
}
