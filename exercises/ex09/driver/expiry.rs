//! Grants short leases, and waits in real time for them to expire.
//!
//! The judge can drop only a whole step, and a wait must not be dropped. So a wait does not depend on
//! a call that finds nothing, in which a panic would be harmless.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::time::{Duration, Instant};

use ex09::HealthCheckDef;
use ex09_protocol::{DEADLINE_SLACK, Expiry, Lifetime, Service, ShortLease, Slot, WITNESSES, pass_time, poll_until};
use runner::polling::INTERVAL;
use runner::real_time;

use super::{Driver, keys, leases, prefixes, services};

/// The `min_lease_ttl_secs` of the critical checks.
const MINIMUM_TTL: Duration = Duration::from_secs(1);
/// The longest lease of a service whose expiry a script waits for.
const MAX_SHORT_TTL: Duration = Duration::from_secs(3);
/// The shortest lease of a service that outlasts every script.
const MIN_LONG_TTL: Duration = Duration::from_secs(60);

/// Attaches the witness to `lease`, and remembers the lease. The `put` fails if the lease has
/// already expired, which leaves the witness absent as it should be.
fn track(driver: &mut Driver, lease: ShortLease) {
    let _ = leases::put_leased(driver, &lease.witness(), 1, lease.slot);

    // With this permanent key, a read of the witnesses always finds something.
    keys::put(driver, WITNESSES, 1);
    driver.handles.short_leases.push(lease);
}

/// Requests a lease of `ttl`, and returns its ID and duration. A registry that refuses the minimum
/// itself breaks no invariant, so it is then asked for twice as much.
fn request_short(driver: &Driver, ttl: Duration) -> Option<(u64, Duration)> {
    match leases::request(driver, ttl) {
        Some(id) => Some((id, ttl)),
        None if ttl == MINIMUM_TTL => Some((leases::request(driver, 2 * ttl)?, 2 * ttl)),
        None => None,
    }
}

/// Puts a lease of `millis` into `slot`. Returns whether the lease was granted.
pub(super) fn grant_short(driver: &mut Driver, slot: Slot, millis: u16) -> bool {
    if !driver.handles.allows_short_leases {
        return false;
    }

    let renewed = Instant::now();
    let Some((id, ttl)) = request_short(driver, Duration::from_millis(millis.into())) else {
        return false;
    };

    driver.handles.grant(slot, Some(id));
    track(
        driver,
        ShortLease {
            slot,
            id,
            ttl,
            requested: ttl,
            renewed,
            service: None,
        },
    );
    true
}

/// Registers a service with a `Ttl` check, and finds out how long a lease the registry has chosen.
pub(super) fn register_with_ttl(driver: &mut Driver, slot: Slot, service: Service, millis: u32) -> Lifetime {
    let timeout = Duration::from_millis(millis.into());
    services::register_with(driver, slot, service.clone(), vec![HealthCheckDef::Ttl { timeout }]);
    let Some(id) = driver.handles.granted(slot) else {
        return Lifetime::Unknown;
    };

    // A renewal reports the duration, and starts that duration at a known time.
    let renewed = Instant::now();
    let Ok(info) = driver.wait(driver.registry.lease_keepalive(id)) else {
        return Lifetime::Unknown;
    };

    let ttl = info.granted_ttl;
    if ttl >= MIN_LONG_TTL {
        Lifetime::Long
    } else if ttl <= MAX_SHORT_TTL {
        track(
            driver,
            ShortLease {
                slot,
                id,
                ttl,
                requested: timeout,
                renewed,
                service: Some(service),
            },
        );
        Lifetime::Short
    } else {
        Lifetime::Unknown
    }
}

/// Returns whether `key` exists, or `None` if the short lease in `slot` may have expired by the end
/// of the read.
pub(super) fn exists_before_deadline(driver: &mut Driver, key: &str, slot: Slot) -> Option<bool> {
    require_running(driver, slot)?;
    let exists = keys::exists(driver, key);
    require_running(driver, slot)?;
    Some(exists)
}

/// Returns `None` unless `slot` has a short lease whose deadline is still ahead.
fn require_running(driver: &mut Driver, slot: Slot) -> Option<()> {
    if driver.handles.short_lease(slot)?.may_have_expired() {
        real_time::report_stall();
        return None;
    }
    Some(())
}

/// Returns whether the key `witness` still exists.
fn has_witness(driver: &Driver, witness: &str) -> bool {
    let entries = prefixes::read_entries(driver, WITNESSES, prefixes::prefix_options());
    entries.iter().any(|entry| entry.key == witness)
}

/// Sleeps until `margin` after the last deadline of `leases`, and polls until each witness is gone.
fn await_witnesses(driver: &Driver, leases: &[ShortLease], margin: Duration) -> Expiry {
    let may_have_expired = leases.iter().any(ShortLease::may_have_expired);
    if leases.iter().any(ShortLease::has_stalled) {
        real_time::report_stall();
    }

    if let Some(time_left) = leases.iter().map(ShortLease::time_left).max() {
        pass_time(&driver.runtime, time_left + margin);
    }

    for lease in leases {
        let witness = lease.witness();
        if !poll_until(&driver.runtime, &mut || !has_witness(driver, &witness)) {
            return Expiry::Overdue;
        }
    }

    if may_have_expired {
        Expiry::ExpiredEarlier
    } else {
        Expiry::Expired
    }
}

/// Returns whether some key still reports one of `leases` as its lease.
fn has_attached_key(driver: &Driver, leases: &[ShortLease]) -> bool {
    for entry in prefixes::read_entries(driver, "/", prefixes::prefix_options()) {
        if leases.iter().any(|lease| entry.lease == Some(lease.id)) {
            return true;
        }
    }
    false
}

/// Waits until all short leases have expired.
pub(super) fn await_expiry(driver: &mut Driver) -> Expiry {
    /// The polls for which the other keys of a lease may outlast its witness.
    const GRACE_POLLS: u32 = 25;

    let leases = std::mem::take(&mut driver.handles.short_leases);
    let expiry = await_witnesses(driver, &leases, 2 * DEADLINE_SLACK);

    for _ in 0..GRACE_POLLS {
        if !has_attached_key(driver, &leases) {
            break;
        }
        pass_time(&driver.runtime, INTERVAL);
    }
    expiry
}

/// Returns whether `discover` finds `service` at its address. A panic counts as finding nothing. The
/// script repeats the call in a step of its own, where the judge can tell whether that is harmless.
fn is_discovered(driver: &Driver, service: &Service) -> bool {
    let discover = || services::discovered(driver, &service.name, &service.namespace);
    for found in catch_unwind(AssertUnwindSafe(discover)).unwrap_or_default() {
        if services::location_of(&found) == service.location() {
            return true;
        }
    }
    false
}

/// Waits until all short leases have expired, and gives their services time to disappear.
pub(super) fn await_service_expiry(driver: &mut Driver) -> Expiry {
    let leases = std::mem::take(&mut driver.handles.short_leases);
    if leases.iter().any(|lease| driver.handles.is_shared(lease.id)) {
        return Expiry::Reused;
    }

    // Each registration may have left a timer behind, whose harm no poll waits for.
    let margin = DEADLINE_SLACK * leases.len() as u32;
    let expiry = await_witnesses(driver, &leases, margin);

    for lease in &leases {
        if let Some(service) = &lease.service {
            poll_until(&driver.runtime, &mut || !is_discovered(driver, service));
        }
    }
    expiry
}
