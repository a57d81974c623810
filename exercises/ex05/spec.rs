//! The public checks: examples of the requirements that you can read and run.
//!
//! Leases either outlast a test or are waited out, so no check depends on the machine's speed.

use ex05::{AcquireResult, FencingToken, LockError, LockInfo, LockService, LockServiceConfig, LockServiceEvent};
use std::collections::HashMap;
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::{Duration, Instant};

const MINUTES: Duration = Duration::from_secs(240);

fn service() -> LockService {
    LockService::new(LockServiceConfig::default())
}

fn name(text: &str) -> String {
    text.to_owned()
}

fn ask(service: &mut LockService, lock: &str, client: &str, lease: Option<Duration>) -> AcquireResult {
    let answer = service.try_acquire(name(lock), name(client), lease, HashMap::new());
    answer.expect("the lease is not too long")
}

/// Acquires a free lock. Returns its token and the end of its lease.
fn acquire(service: &mut LockService, lock: &str, client: &str, lease: Option<Duration>) -> (FencingToken, Instant) {
    match ask(service, lock, client, lease) {
        AcquireResult::Acquired {
            fencing_token,
            expires_at,
        } => (fencing_token, expires_at),
        other => panic!("the lock is free, but the answer is {other:?}"),
    }
}

/// Sleeps until an instant has passed.
fn wait_for(moment: Instant) {
    // Two milliseconds for clocks that count milliseconds.
    let end = moment + Duration::from_millis(2);
    while Instant::now() <= end {
        thread::sleep(end.saturating_duration_since(Instant::now()));
    }
}

/// R1, R2, R3: a free lock is granted, with token 1 for the first, and can be released.
#[test]
fn test_basic_acquire_release() {
    let mut service = service();
    let (token, _) = acquire(&mut service, "backup", "alice", None);
    assert_eq!(token, FencingToken(1));
    service
        .release(&name("backup"), &name("alice"), token)
        .expect("the holder should be able to release");
}

/// R1: another client gets `AlreadyHeld`, with the holder.
#[test]
fn test_lock_contention() {
    let mut service = service();
    acquire(&mut service, "backup", "alice", None);
    match ask(&mut service, "backup", "bob", None) {
        AcquireResult::AlreadyHeld { holder, .. } => assert_eq!(holder, "alice"),
        other => panic!("alice holds the lock, but the answer is {other:?}"),
    }
}

/// R2: tokens increase across all locks.
#[test]
fn test_fencing_token_monotonic() {
    let mut service = service();
    let mut tokens = Vec::new();
    for number in 0..5 {
        let lock = format!("lock-{number}");
        if let AcquireResult::Acquired { fencing_token, .. } = ask(&mut service, &lock, "alice", None) {
            tokens.push(fencing_token);
        }
    }
    assert!(tokens.windows(2).all(|pair| pair[0] < pair[1]), "{tokens:?}");
}

/// R3: `release` returns `NotHolder` to another client, even with the right token.
#[test]
fn test_release_wrong_client() {
    let mut service = service();
    let (token, _) = acquire(&mut service, "backup", "alice", None);
    let refused = service.release(&name("backup"), &name("bob"), token);
    assert!(matches!(refused, Err(LockError::NotHolder(_))), "{refused:?}");
}

/// R3: `release` returns `InvalidFencingToken` if the holder gives another token.
#[test]
fn test_release_wrong_token() {
    let mut service = service();
    let (token, _) = acquire(&mut service, "backup", "alice", None);
    let refused = service.release(&name("backup"), &name("alice"), FencingToken(token.0 + 1));
    assert!(
        matches!(refused, Err(LockError::InvalidFencingToken { .. })),
        "{refused:?}"
    );
}

/// R3: in the error of `release`, `expected` is the lease's token and `actual` the given token.
#[test]
fn test_wrong_token_error_has_both_tokens() {
    let mut service = service();
    let (token, _) = acquire(&mut service, "backup", "alice", None);
    let refused = service.release(&name("backup"), &name("alice"), FencingToken(token.0 + 1));
    let Err(LockError::InvalidFencingToken { expected, actual }) = refused else {
        panic!("the token is wrong, but the answer is {refused:?}");
    };
    assert_eq!((expected, actual), (token.0, token.0 + 1));
}

/// R3: a repeated release succeeds, and never frees the next holder's lock.
#[test]
fn test_release_is_idempotent() {
    let mut service = service();
    let (lock, alice) = (name("backup"), name("alice"));
    let (token, _) = acquire(&mut service, "backup", "alice", None);
    service
        .release(&lock, &alice, token)
        .expect("alice should hold the lock");
    service
        .release(&lock, &alice, token)
        .expect("a repeated release should succeed");

    acquire(&mut service, "backup", "bob", Some(MINUTES));
    let _ = service.release(&lock, &alice, token);
    let answer = ask(&mut service, "backup", "carol", None);
    assert!(
        !matches!(answer, AcquireResult::Acquired { .. }),
        "bob should keep the lock"
    );
}

/// R4: `renew` prolongs the lease.
#[test]
fn test_renew_extends_lease() {
    let mut service = service();
    let (lock, alice) = (name("backup"), name("alice"));
    let (token, until) = acquire(&mut service, "backup", "alice", Some(MINUTES / 4));
    let renewed = service.renew(&lock, &alice, token, Some(MINUTES / 2));
    let renewed = renewed.expect("the holder should be able to renew");
    assert!(renewed > until);
}

/// R6: after an expiry and a cleanup, another client acquires the lock with a greater token.
#[test]
fn test_expired_lock_becomes_available() {
    let mut service = LockService::new(LockServiceConfig {
        default_lease_duration: 10,
        cleanup_interval: 5,
        ..LockServiceConfig::default()
    });
    acquire(&mut service, "backup", "alice", Some(Duration::from_millis(1)));
    thread::sleep(Duration::from_millis(10));
    service.cleanup_expired();

    let (token, _) = acquire(&mut service, "backup", "bob", None);
    assert!(token > FencingToken(1));
}

/// R6: `is_valid` refuses an expired lease, even without a cleanup.
#[test]
fn test_expired_lock_is_not_valid() {
    let mut service = service();
    let lock = name("backup");
    let (token, until) = acquire(&mut service, "backup", "alice", Some(Duration::from_millis(1)));
    let (running_token, _) = acquire(&mut service, "restore", "alice", Some(MINUTES));
    wait_for(until);
    assert!(!service.is_valid(&lock, token).unwrap_or(false));
    assert!(service.is_valid(&name("restore"), running_token).unwrap_or(false));
}

/// R5: `is_valid` accepts the holder's token, and refuses an older token.
#[test]
fn test_is_valid_with_fencing_token() {
    let mut service = service();
    let (token, _) = acquire(&mut service, "backup", "alice", None);
    assert!(service.is_valid(&name("backup"), token).unwrap());

    let older = FencingToken(token.0 - 1);
    assert!(!service.is_valid(&name("backup"), older).unwrap_or(false));
}

/// R7: queries describe locks as they were granted.
#[test]
fn test_info_and_lists() {
    let mut service = service();
    let metadata = HashMap::from([(name("host"), name("db-1"))]);
    let answer = service.try_acquire(name("backup"), name("alice"), Some(MINUTES), metadata.clone());
    assert!(matches!(answer, Ok(AcquireResult::Acquired { .. })), "{answer:?}");
    acquire(&mut service, "restore", "bob", Some(MINUTES));

    let info: LockInfo = service
        .get_lock_info(&name("backup"))
        .expect("alice should hold the lock");
    assert_eq!((info.lock_id.as_str(), info.holder.as_str()), ("backup", "alice"));
    assert_eq!(info.metadata, metadata);
    assert!(info.acquired_at < info.expires_at);
    assert!(service.get_lock_info(&name("nothing")).is_none());

    let names = |infos: Vec<LockInfo>| {
        let mut names: Vec<String> = infos.into_iter().map(|info| info.lock_id).collect();
        names.sort();
        names
    };
    assert_eq!(names(service.list_locks()), ["backup", "restore"]);
    assert_eq!(names(service.list_client_locks(&name("bob"))), ["restore"]);
    assert!(service.list_client_locks(&name("carol")).is_empty());
}

/// R9: `tick` reports each expiry once.
#[test]
fn test_tick_events() {
    let mut service = LockService::new(LockServiceConfig {
        cleanup_interval: 1,
        ..LockServiceConfig::default()
    });
    acquire(&mut service, "restore", "bob", Some(MINUTES));
    let (_, until) = acquire(&mut service, "backup", "alice", Some(Duration::from_millis(10)));
    wait_for(until);
    let mut expired = Vec::new();
    for _ in 0..2 {
        for event in service.tick() {
            if let LockServiceEvent::LockExpired { lock_id, holder } = event {
                expired.push((lock_id, holder));
            }
        }
        thread::sleep(Duration::from_millis(4));
    }
    assert_eq!(expired, [(name("backup"), name("alice"))]);
}

/// R11: a service behind an `Arc<Mutex<_>>` is shared by threads, and one at a time holds the lock.
#[test]
fn test_shared_between_threads() {
    fn shared<T: Send + Sync>(value: T) -> Arc<Mutex<T>> {
        Arc::new(Mutex::new(value))
    }
    let service = shared(service());
    let ask = |number: u64| {
        let service = Arc::clone(&service);
        thread::spawn(move || {
            let mut service = service.lock().expect("no thread panics");
            let answer = service.try_acquire(name("backup"), format!("client-{number}"), None, HashMap::new());
            matches!(answer, Ok(AcquireResult::Acquired { .. }))
        })
    };
    let threads: Vec<_> = (0..8).map(ask).collect();
    let granted = threads.into_iter().filter_map(|thread| thread.join().ok());
    assert_eq!(granted.filter(|granted| *granted).count(), 1);
}

/// R1: the configuration has the defaults of the statement, and the enums have its variants.
#[test]
fn test_public_types() {
    let config = LockServiceConfig::default();
    assert_eq!(config.default_lease_duration, 30_000);
    assert_eq!(config.max_lease_duration, 300_000);
    assert_eq!(config.cleanup_interval, 5_000);
    assert!((config.renewal_margin - 0.5).abs() < 1e-9);

    let _ = |handle: ex05::LockHandle| (handle.lock_id, handle.fencing_token, handle.expires_at);
    let _ = AcquireResult::Waiting { position_in_queue: 3 };
    let _ = [
        LockError::NotFound(name("backup")),
        LockError::Expired,
        LockError::Timeout,
    ];
}

/// R10: a guard's lock is held in the name of its client.
#[test]
fn test_guard_belongs_to_its_client() {
    let mut service = LockService::new(LockServiceConfig::default());
    let client = ex05::LockClient::new(name("ada"));
    let guard = client.acquire_with_auto_renew(&mut service, name("backup"), Duration::from_secs(300));
    assert!(guard.is_ok(), "the lock is free");

    match ask(&mut service, "backup", "bob", None) {
        AcquireResult::AlreadyHeld { holder, .. } => assert_eq!(holder, "ada"),
        other => panic!("ada holds the lock, but the answer is {other:?}"),
    }
}
