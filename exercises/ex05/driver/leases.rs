//! Acquiring, releasing and renewing.

use super::{Driver, trace_call};
use ex05::{AcquireResult, LockError};
use ex05_protocol::{Answer, At, Epoch, Refusal, Slot, Term, Timed, Token};
use runner::errors::*;
use std::collections::BTreeMap;
use std::collections::HashMap;
use std::time::Duration;

fn to_answer(epoch: Epoch, result: Result<AcquireResult, LockError>) -> Answer {
    match result {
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
        Err(error) => Answer::Error(AnyError(&error).variant()),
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
    let metadata: HashMap<String, String> = metadata.into_iter().collect();
    let service = &mut driver.service;
    let answer = driver.epoch.timed(|| {
        let result = service.try_acquire(lock.clone(), client.clone(), term.duration(), metadata);
        to_answer(driver.epoch, result)
    });

    if let Answer::Acquired { token, .. } = answer.value {
        driver.tokens.insert(t, token);
    }
    driver.record_lease(&lock, term);
    trace_call(&client, "try_acquire", &lock, &answer);
    answer
}

pub(super) fn release(
    driver: &mut Driver,
    lock: &String,
    client: &String,
    token: Token,
) -> Timed<Result<(), ErrorVariant>> {
    let token = driver.token(token);
    let service = &mut driver.service;
    let answer = driver.epoch.timed(|| {
        let released = service.release(lock, client, token);
        released.map_err(|error| AnyError(&error).variant())
    });

    trace_call(client, "release", lock, &answer);
    answer
}

pub(super) fn acquire_error(driver: &mut Driver, lock: String, millis: u64) -> Option<Refusal> {
    let lease = Some(Duration::from_millis(millis));
    let answer = driver.service.try_acquire(lock, "A".to_owned(), lease, HashMap::new());
    match answer.err()? {
        LockError::LeaseTooLong { requested, max } => Some(Refusal::LeaseTooLong { requested, max }),
        _ => Some(Refusal::AnotherError),
    }
}

pub(super) fn release_error(driver: &mut Driver, lock: &String, client: &String, token: Token) -> Option<Refusal> {
    let token = driver.token(token);
    match driver.service.release(lock, client, token).err()? {
        LockError::NotHolder(_) => Some(Refusal::NotHolder),
        LockError::InvalidFencingToken { expected, actual } => Some(Refusal::InvalidFencingToken { expected, actual }),
        _ => Some(Refusal::AnotherError),
    }
}

pub(super) fn renew(
    driver: &mut Driver,
    lock: &String,
    client: &String,
    token: Token,
    term: Term,
) -> Timed<Result<At, ErrorVariant>> {
    let token = driver.token(token);
    let service = &mut driver.service;
    let answer = driver.epoch.timed(|| {
        let renewed = service.renew(lock, client, token, term.duration());
        let end = renewed.map(|end| driver.epoch.at(end));
        end.map_err(|error| AnyError(&error).variant())
    });

    driver.record_lease(lock, term);
    trace_call(client, "renew", lock, &answer);
    answer
}
