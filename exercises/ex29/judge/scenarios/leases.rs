//! Fixed scripts for leases. Leases are numbered from 0, in the order of their grants.

use ex29_protocol::{Step, steps::*};

use super::Scripts;
use crate::judge::PAST_A_BYTE;
use crate::judge::shorthand::*;

/// More leases or renewals than a batch of 16 holds.
const PAST_A_BATCH: u16 = 17;

/// Returns scripts that read just before and after an expiry, and end many leases or keys at once.
pub fn expiries() -> Scripts {
    /// Lifetimes in seconds that wrap to at most a second: in 16 bits, and in 32 bits of
    /// milliseconds.
    const WRAPPING_TTLS: [u32; 2] = [65_537, 4_294_968];

    let mut scripts = Scripts::new();
    for ttl in [1, 10, 301] {
        scripts.push(lifetime_counts_from_the_wrong_time(ttl));
    }
    for ttl in WRAPPING_TTLS {
        let lifetime_wraps = vec![grant(ttl), attach("a", 0), wait(PAST_THREE_SECONDS_MS), get_a()];
        scripts.push(lifetime_wraps);
    }
    for ending in [revoke(0), outlast_one_second()] {
        scripts.push(new_lease_takes_a_live_id(ending.clone()));
        scripts.push(some_keys_outlive_their_lease(ending));
    }
    for count in [PAST_A_BATCH, PAST_A_BYTE] {
        scripts.push(some_leases_do_not_expire(count));
    }
    scripts
}

/// Writes a key some time after the grant of its lease of `ttl` seconds, beside an older lease that
/// lasts longer. Reads the key just before and after its lease ends.
fn lifetime_counts_from_the_wrong_time(ttl: u32) -> Vec<Step> {
    const OLDER_TTL: u32 = 400;
    const GRANT_DELAY_MS: u32 = 600;
    const WRITE_DELAY_MS: u32 = 300;

    vec![
        grant(OLDER_TTL),
        wait(GRANT_DELAY_MS),
        grant(ttl),
        wait(WRITE_DELAY_MS),
        attach("a", 1),
        wait(ttl * MS_PER_SECOND - WRITE_DELAY_MS - MARGIN_MS),
        get_a(),
        cross_the_end(),
        get_a(),
    ]
}

/// Grants a short lease after `ending` has ended lease 0. The key of lease 1 must survive the
/// expiry of that new lease.
fn new_lease_takes_a_live_id(ending: Step) -> Vec<Step> {
    vec![
        grant(1),
        grant(10),
        attach("a", 1),
        ending,
        grant(1),
        outlast_one_second(),
        get_a(),
        revoke(1),
        get_a(),
    ]
}

/// Attaches many keys to lease 0, beside a key without a lease, and takes the step `ending`.
fn some_keys_outlive_their_lease(ending: Step) -> Vec<Step> {
    let mut script = vec![grant(1), put("k1/a".into(), "x".into())];
    for number in 0..PAST_A_BYTE {
        script.push(attach(&format!("k{number}"), 0));
    }
    script.extend([ending, all_keys()]);
    script
}

/// Grants `count` leases with one key each. The first is revoked, and the others expire together.
fn some_leases_do_not_expire(count: u16) -> Vec<Step> {
    let mut script = Vec::new();
    for lease in 0..count {
        script.extend([grant(1), attach(&format!("k{lease}"), lease)]);
    }
    script.extend([revoke(0), all_keys(), outlast_one_second(), all_keys()]);
    script
}

/// The lifetime of the lease that [`renewals`] renews, in seconds.
const RENEWED_TTL: u32 = 2;

/// Returns scripts that renew a lease early, late, often and after its end.
pub fn renewals() -> Scripts {
    let lifetime_ms = RENEWED_TTL * MS_PER_SECOND;

    let early_renewal_is_ignored = renew_periodically(1, 100);
    let late_renewal_is_ignored = renew_periodically(1, lifetime_ms - MARGIN_MS);
    let lifetimes_add_up = renew_periodically(3, 700);
    let age_is_limited = renew_periodically(PAST_A_BATCH, 1_500);
    let renewal_counter_wraps = renew_periodically(PAST_A_BYTE, 30);
    let ended_lease_is_revived = renew_periodically(1, lifetime_ms + MARGIN_MS);
    vec![
        early_renewal_is_ignored,
        late_renewal_is_ignored,
        lifetimes_add_up,
        age_is_limited,
        renewal_counter_wraps,
        ended_lease_is_revived,
    ]
}

/// Renews lease 0 `count` times, once every `period_ms`, beside a lease that is not renewed. Reads
/// all keys just before and after the last renewal runs out.
fn renew_periodically(count: u16, period_ms: u32) -> Vec<Step> {
    let mut script = vec![
        grant(RENEWED_TTL),
        grant(RENEWED_TTL + 1),
        attach("a", 0),
        attach("b", 1),
    ];
    for _ in 0..count {
        script.extend([wait(period_ms), keep_alive(0)]);
    }
    script.extend([wait_almost(RENEWED_TTL), all_keys(), cross_the_end(), all_keys()]);
    script
}

/// Returns scripts that write the same value three times, each time with lease 0, lease 1 or no
/// lease. Then lease 0 expires and lease 1 is revoked.
pub fn key_keeps_an_earlier_lease() -> Scripts {
    let writes = [attach("a", 0), attach("a", 1), put_a("x")];

    let mut scripts = Scripts::new();
    for first in &writes {
        for second in &writes {
            for third in &writes {
                let mut script = vec![grant(1), grant(2), first.clone(), second.clone(), third.clone()];
                script.extend([outlast_one_second(), get_a(), revoke(1), get_a()]);
                scripts.push(script);
            }
        }
    }
    scripts
}

/// Returns scripts that use an ended lease, before and after the next grant, on a key that exists.
/// The next lease must then work, even once it has no key.
pub fn ended_lease_is_accepted() -> Scripts {
    let use_of_next_lease = [keep_alive(1), attach("a", 1), put_a("y"), keep_alive(1), revoke(1)];

    let mut scripts = Scripts::new();
    for ending in [revoke(0), wait_just_over(1)] {
        for stale_call in [attach("a", 0), keep_alive(0), revoke(0)] {
            let mut script = vec![grant(1), put_a("y"), ending.clone()];
            script.extend([stale_call.clone(), get_a(), grant(5), stale_call, get_a()]);
            script.extend(use_of_next_lease.clone());
            scripts.push(script);
        }
    }
    scripts
}
