//! Executes protocol steps on the submission.

mod cleanup;
mod guards;
mod leases;
mod queries;

use ex05::{FencingToken, LockGuard, LockService, LockServiceConfig};
use ex05_protocol::{
    Answer, At, Epoch, GuardToken, Info, Locks, Refusal, Settings, Slot, Term, Timed, Token, WHOLE_MARGIN,
};
use runner::collections::VecMap;
use runner::errors::ErrorVariant;
use runner::{real_time, trace};
use std::collections::BTreeMap;
use std::mem;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::time::{Duration, Instant};

/// The service, guards and tokens of one script.
pub struct Driver {
    epoch: Epoch,
    guards: Guards<LockGuard>,
    service: LockService,
    tokens: BTreeMap<Slot, u64>,
    /// For each lock, the latest possible end of its [`Term::Millis`] leases and renewals.
    short_lease_ends: VecMap<String, Instant>,
    /// The token that was read last from a guard.
    last_guard_token: u64,
}

impl Default for Driver {
    fn default() -> Self {
        Self {
            epoch: Epoch::default(),
            guards: Default::default(),
            service: start(&Settings::default()),
            tokens: BTreeMap::new(),
            short_lease_ends: VecMap::new(),
            last_guard_token: 0,
        }
    }
}

/// The guards by slot. The type is generic, so that it compiles if the submission lacks `LockGuard`.
struct Guards<G>(VecMap<Slot, G>);

impl<G> Default for Guards<G> {
    fn default() -> Self {
        Self(VecMap::new())
    }
}

impl<G> Drop for Guards<G> {
    /// Ends the threads of the remaining guards. A panic here would count against the script's last
    /// step, which may be a core operation. The step `drop_guard` reports such a panic.
    fn drop(&mut self) {
        for guard in mem::take(&mut self.0) {
            let _ = catch_unwind(AssertUnwindSafe(|| drop(guard)));
        }
    }
}

impl Driver {
    fn token(&self, token: Token) -> FencingToken {
        FencingToken(token.number(&self.tokens))
    }

    /// Records a requested lease, for `wait`.
    fn record_lease(&mut self, lock: &str, term: Term) {
        if let (Term::Millis(_), Some(time)) = (term, term.duration()) {
            let end = self
                .short_lease_ends
                .entry(lock.to_owned())
                .or_insert_with(Instant::now);
            *end = Instant::now().max(*end) + time;
        }
    }
}

/// Draws a client's request and the service's reply.
fn trace_call(client: &str, call: &str, lock: &str, reply: &dyn std::fmt::Debug) {
    trace::message(format_args!("{client:?}"), "service", format_args!("{call}({lock:?})"));
    trace::message("service", format_args!("{client:?}"), format_args!("{reply:?}"));
}

fn start(settings: &Settings) -> LockService {
    LockService::new(LockServiceConfig {
        default_lease_duration: settings.default_ms,
        max_lease_duration: settings.max_ms,
        cleanup_interval: settings.cleanup_ms,
        renewal_margin: f64::from(settings.margin_ppm) / f64::from(WHOLE_MARGIN),
    })
}

impl Locks for Driver {
    fn configure(&mut self, settings: Settings) {
        // Avoids naming `LockGuard`, which the submission may lack.
        drop(mem::take(&mut self.guards));
        self.tokens.clear();
        self.service = start(&settings);
    }

    fn try_acquire(&mut self, t: Slot, lock: String, client: String, term: Term) -> Timed<Answer> {
        leases::acquire(self, t, lock, client, term, BTreeMap::new())
    }

    fn try_acquire_with(
        &mut self,
        t: Slot,
        lock: String,
        client: String,
        metadata: BTreeMap<String, String>,
    ) -> Timed<Answer> {
        leases::acquire(self, t, lock, client, Term::Hours(1), metadata)
    }

    fn release(&mut self, lock: String, client: String, token: Token) -> Timed<Result<(), ErrorVariant>> {
        leases::release(self, &lock, &client, token)
    }

    fn acquire_error(&mut self, lock: String, millis: u64) -> Option<Refusal> {
        leases::acquire_error(self, lock, millis)
    }

    fn release_error(&mut self, lock: String, client: String, token: Token) -> Option<Refusal> {
        leases::release_error(self, &lock, &client, token)
    }

    fn renew(&mut self, lock: String, client: String, token: Token, term: Term) -> Timed<Result<At, ErrorVariant>> {
        leases::renew(self, &lock, &client, token, term)
    }

    fn is_valid(&mut self, lock: String, token: Token) -> Timed<bool> {
        let token = self.token(token);
        self.epoch
            .timed(|| matches!(self.service.is_valid(&lock, token), Ok(true)))
    }

    fn info(&mut self, lock: String) -> Timed<Option<Info>> {
        queries::info(self, &lock)
    }

    fn list(&mut self) -> Timed<Vec<Info>> {
        queries::list(self)
    }

    fn list_client(&mut self, client: String) -> Timed<Vec<Info>> {
        queries::list_client(self, &client)
    }

    fn wait(&mut self) {
        let last_end = self.short_lease_ends.values().copied().max();

        // The slack allows for clocks that count whole milliseconds.
        let slack = Duration::from_nanos(2 * At::SLACK.0);
        let end = last_end.unwrap_or_else(Instant::now) + slack;
        std::thread::sleep(end.saturating_duration_since(Instant::now()));
        trace::note("short leases expire");
    }

    fn pause(&mut self, millis: u8) {
        real_time::sleep(Duration::from_millis(u64::from(millis)));
    }

    fn cleanup(&mut self) -> Timed<Vec<String>> {
        trace::local("service", "cleanup_expired");
        cleanup::cleanup(self)
    }

    fn tick_expired(&mut self) -> Timed<Vec<(String, String)>> {
        trace::local("service", "tick");
        cleanup::expired(self)
    }

    fn tick_soon(&mut self) -> Timed<Vec<(String, String, At)>> {
        trace::local("service", "tick");
        cleanup::soon(self)
    }

    fn guard(&mut self, g: Slot, lock: String, client: String, term: Term) -> Timed<Result<(), ErrorVariant>> {
        guards::acquire(self, g, lock, client, term)
    }

    fn guard_token(&mut self, g: Slot) -> Timed<GuardToken> {
        guards::token(self, g)
    }

    fn guard_lock(&mut self, g: Slot) -> Option<String> {
        guards::lock(self, g)
    }

    fn remaining(&mut self, g: Slot) -> Timed<Option<At>> {
        guards::remaining(self, g)
    }

    fn drop_guard(&mut self, g: Slot) {
        trace::note(format_args!("drop(guard{g})"));
        self.guards.0.remove(&g);
    }

    fn tick_while_valid(&mut self, lock: String, millis: u64) -> bool {
        trace::local("service", format_args!("tick for {millis} ms"));
        guards::tick_while_valid(self, &lock, Duration::from_millis(millis))
    }
}
