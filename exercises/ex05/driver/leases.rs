//! Acquiring, releasing and renewing.

use super::{Driver, trace_call};
use ex05::{AcquireResult, LockError};
use ex05_protocol::{Answer, At, Epoch, Refusal, Slot, Term, Timed, Token};
use std::collections::BTreeMap;
use std::collections::HashMap;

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
        Err(_) => Answer::Error,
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

pub(super) fn release(driver: &mut Driver, lock: &String, client: &String, token: Token) -> Timed<Result<(), Refusal>> {
    let token = driver.token(token);
    let service = &mut driver.service;
    let answer = driver
        .epoch
        .timed(|| service.release(lock, client, token).map_err(|_| Refusal));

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
    let token = driver.token(token);
    let service = &mut driver.service;
    let answer = driver.epoch.timed(|| {
        let renewed = service.renew(lock, client, token, term.duration());
        renewed.map(|end| driver.epoch.at(end)).map_err(|_| Refusal)
    });

    driver.record_lease(lock, term);
    trace_call(client, "renew", lock, &answer);
    answer
}
