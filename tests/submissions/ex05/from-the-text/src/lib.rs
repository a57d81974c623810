//! Lease-based locks with fencing tokens.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, mpsc};
use std::time::{Duration, Instant};
use thiserror::Error;

pub type LockId = String;

pub type ClientId = String;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct FencingToken(pub u64);

#[derive(Debug, Clone)]
pub struct LockServiceConfig {
    pub default_lease_duration: u64,
    pub max_lease_duration: u64,
    pub cleanup_interval: u64,
    pub renewal_margin: f64,
}

impl Default for LockServiceConfig {
    fn default() -> Self {
        Self {
            default_lease_duration: 30000,
            max_lease_duration: 300000,
            cleanup_interval: 5000,
            renewal_margin: 0.5,
        }
    }
}

#[derive(Debug, Clone)]
pub struct LockInfo {
    pub lock_id: LockId,
    pub holder: ClientId,
    pub fencing_token: FencingToken,
    pub acquired_at: Instant,
    pub expires_at: Instant,
    pub metadata: HashMap<String, String>,
}

#[derive(Debug, Clone)]
pub enum AcquireResult {
    Acquired {
        fencing_token: FencingToken,
        expires_at: Instant,
    },
    AlreadyHeld {
        holder: ClientId,
        expires_at: Instant,
    },
    Waiting {
        position_in_queue: usize,
    },
}

#[derive(Debug, Error)]
pub enum LockError {
    #[error("Lock not found: {0}")]
    NotFound(LockId),
    #[error("Lock not held by client: {0}")]
    NotHolder(ClientId),
    #[error("Lock expired")]
    Expired,
    #[error("Invalid fencing token: expected >= {expected}, got {actual}")]
    InvalidFencingToken { expected: u64, actual: u64 },
    #[error("Lease duration exceeds maximum: {requested}ms > {max}ms")]
    LeaseTooLong { requested: u64, max: u64 },
    #[error("Operation timeout")]
    Timeout,
}

struct Lease {
    info: LockInfo,
    ttl: Duration,
    warned: bool,
}

impl Lease {
    fn is_live(&self) -> bool {
        Instant::now() < self.info.expires_at
    }
}

#[derive(Default)]
struct State {
    leases: HashMap<LockId, Lease>,
    last_token: u64,
    /// Past releases, so that retries are recognised.
    released: HashMap<FencingToken, (LockId, ClientId)>,
    /// Expired leases that were taken over before a tick could report them.
    unreported: Vec<LockInfo>,
}

impl State {
    fn owned_lease(
        &mut self,
        lock_id: &LockId,
        client_id: &ClientId,
        token: FencingToken,
    ) -> Result<&mut Lease, LockError> {
        let lease = self
            .leases
            .get_mut(lock_id)
            .ok_or_else(|| LockError::NotFound(lock_id.clone()))?;
        if lease.info.holder != *client_id {
            return Err(LockError::NotHolder(client_id.clone()));
        }
        if lease.info.fencing_token != token {
            return Err(LockError::InvalidFencingToken {
                expected: lease.info.fencing_token.0,
                actual: token.0,
            });
        }
        if !lease.is_live() {
            return Err(LockError::Expired);
        }
        Ok(lease)
    }

    fn take_expired(&mut self) -> Vec<LockInfo> {
        self.leases
            .extract_if(|_, l| !l.is_live())
            .map(|(_, l)| l.info)
            .collect()
    }
}

/// Single-node lease table, shared with the guards that it hands out.
pub struct LockService {
    config: LockServiceConfig,
    state: Arc<Mutex<State>>,
}

pub struct LockHandle {
    pub lock_id: LockId,
    pub fencing_token: FencingToken,
    pub expires_at: Instant,
}

impl LockService {
    pub fn new(config: LockServiceConfig) -> Self {
        Self {
            config,
            state: Arc::default(),
        }
    }

    pub fn try_acquire(
        &mut self,
        lock_id: LockId,
        client_id: ClientId,
        lease_duration: Option<Duration>,
        metadata: HashMap<String, String>,
    ) -> Result<AcquireResult, LockError> {
        let ttl = self.checked_ttl(lease_duration)?;
        let mut state = self.state();
        if let Some(held) = state.leases.get(&lock_id).filter(|l| l.is_live()) {
            return Ok(AcquireResult::AlreadyHeld {
                holder: held.info.holder.clone(),
                expires_at: held.info.expires_at,
            });
        }
        state.last_token += 1;
        let fencing_token = FencingToken(state.last_token);
        let acquired_at = Instant::now();
        let expires_at = acquired_at + ttl;
        let info = LockInfo {
            lock_id: lock_id.clone(),
            holder: client_id,
            fencing_token,
            acquired_at,
            expires_at,
            metadata,
        };
        let lease = Lease {
            info,
            ttl,
            warned: false,
        };
        if let Some(old) = state.leases.insert(lock_id, lease) {
            state.unreported.push(old.info);
        }
        Ok(AcquireResult::Acquired {
            fencing_token,
            expires_at,
        })
    }

    pub fn release(
        &mut self,
        lock_id: &LockId,
        client_id: &ClientId,
        fencing_token: FencingToken,
    ) -> Result<(), LockError> {
        let mut state = self.state();
        let owner = (lock_id.clone(), client_id.clone());
        if state.released.get(&fencing_token) == Some(&owner) {
            return Ok(());
        }
        state.owned_lease(lock_id, client_id, fencing_token)?;
        state.leases.remove(lock_id);
        state.released.insert(fencing_token, owner);
        Ok(())
    }

    pub fn renew(
        &mut self,
        lock_id: &LockId,
        client_id: &ClientId,
        fencing_token: FencingToken,
        extension: Option<Duration>,
    ) -> Result<Instant, LockError> {
        let ttl = self.checked_ttl(extension)?;
        let mut state = self.state();
        let lease = state.owned_lease(lock_id, client_id, fencing_token)?;
        // Time that was already promised is never taken back.
        let deadline = Instant::now() + ttl;
        if deadline > lease.info.expires_at {
            lease.info.expires_at = deadline;
            lease.ttl = ttl;
            lease.warned = false;
        }
        Ok(lease.info.expires_at)
    }

    pub fn is_valid(
        &self,
        lock_id: &LockId,
        fencing_token: FencingToken,
    ) -> Result<bool, LockError> {
        match self.state().leases.get(lock_id) {
            Some(lease) => Ok(lease.is_live() && lease.info.fencing_token == fencing_token),
            None => Err(LockError::NotFound(lock_id.clone())),
        }
    }

    pub fn get_lock_info(&self, lock_id: &LockId) -> Option<LockInfo> {
        self.state()
            .leases
            .get(lock_id)
            .filter(|l| l.is_live())
            .map(|l| l.info.clone())
    }

    pub fn list_locks(&self) -> Vec<LockInfo> {
        self.state()
            .leases
            .values()
            .filter(|l| l.is_live())
            .map(|l| l.info.clone())
            .collect()
    }

    pub fn list_client_locks(&self, client_id: &ClientId) -> Vec<LockInfo> {
        let mut locks = self.list_locks();
        locks.retain(|l| l.holder == *client_id);
        locks
    }

    pub fn cleanup_expired(&mut self) -> Vec<LockId> {
        self.state()
            .take_expired()
            .into_iter()
            .map(|l| l.lock_id)
            .collect()
    }

    pub fn tick(&mut self) -> Vec<LockServiceEvent> {
        let mut state = self.state();
        let mut expired = std::mem::take(&mut state.unreported);
        expired.extend(state.take_expired());
        let mut events: Vec<_> = expired
            .into_iter()
            .map(|l| LockServiceEvent::LockExpired {
                lock_id: l.lock_id,
                holder: l.holder,
            })
            .collect();
        let now = Instant::now();
        for lease in state.leases.values_mut().filter(|l| !l.warned) {
            let remaining = lease.info.expires_at.saturating_duration_since(now);
            if remaining.as_secs_f64() <= lease.ttl.as_secs_f64() * self.config.renewal_margin {
                lease.warned = true;
                events.push(LockServiceEvent::LockExpiringSoon {
                    lock_id: lease.info.lock_id.clone(),
                    holder: lease.info.holder.clone(),
                    remaining,
                });
            }
        }
        events
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn share(&self) -> Self {
        Self {
            config: self.config.clone(),
            state: self.state.clone(),
        }
    }

    fn checked_ttl(&self, requested: Option<Duration>) -> Result<Duration, LockError> {
        let ttl = requested.unwrap_or(Duration::from_millis(self.config.default_lease_duration));
        let max = self.config.max_lease_duration;
        if ttl > Duration::from_millis(max) {
            let requested = ttl.as_millis().try_into().unwrap_or(u64::MAX);
            return Err(LockError::LeaseTooLong { requested, max });
        }
        Ok(ttl)
    }
}

#[derive(Debug, Clone)]
pub enum LockServiceEvent {
    LockExpired {
        lock_id: LockId,
        holder: ClientId,
    },
    LockExpiringSoon {
        lock_id: LockId,
        holder: ClientId,
        remaining: Duration,
    },
}

pub struct LockClient {
    client_id: ClientId,
}

impl LockClient {
    pub fn new(client_id: ClientId) -> Self {
        Self { client_id }
    }

    pub fn acquire_with_auto_renew(
        &self,
        service: &mut LockService,
        lock_id: LockId,
        lease_duration: Duration,
    ) -> Result<LockGuard, LockError> {
        let client_id = self.client_id.clone();
        let ttl = Some(lease_duration);
        let outcome =
            service.try_acquire(lock_id.clone(), client_id.clone(), ttl, HashMap::new())?;
        let AcquireResult::Acquired {
            fencing_token: token,
            ..
        } = outcome
        else {
            return Err(LockError::NotHolder(client_id));
        };
        let (stop, stopped) = mpsc::channel();
        let guard = LockGuard {
            service: service.share(),
            lock_id: lock_id.clone(),
            client_id: client_id.clone(),
            token,
            _stop: stop,
        };
        let period = lease_duration.mul_f64((1.0 - service.config.renewal_margin).clamp(0.1, 0.9));
        let mut service = service.share();
        std::thread::spawn(move || {
            while stopped.recv_timeout(period) == Err(mpsc::RecvTimeoutError::Timeout) {
                if service.renew(&lock_id, &client_id, token, ttl).is_err() {
                    break;
                }
            }
        });
        Ok(guard)
    }
}

/// Keeps a lease alive until dropped.
pub struct LockGuard {
    service: LockService,
    lock_id: LockId,
    client_id: ClientId,
    token: FencingToken,
    /// Dropping this ends the renewal thread.
    _stop: mpsc::Sender<()>,
}

impl LockGuard {
    pub fn fencing_token(&self) -> FencingToken {
        self.token
    }
    pub fn lock_id(&self) -> &LockId {
        &self.lock_id
    }
    pub fn time_remaining(&self) -> Duration {
        self.service
            .get_lock_info(&self.lock_id)
            .filter(|l| l.fencing_token == self.token)
            .map_or(Duration::ZERO, |l| {
                l.expires_at.saturating_duration_since(Instant::now())
            })
    }
}

impl Drop for LockGuard {
    fn drop(&mut self) {
        // An error only means that the lease is already gone.
        let _ = self
            .service
            .release(&self.lock_id, &self.client_id, self.token);
    }
}
