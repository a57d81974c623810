//! The leases of the in-memory etcd. No script reads within 10 ms of the end of a lease.

use ex29_protocol::{Script, Slot, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::comparison::reads_match;
use crate::judge::etcd_keys::{put_one_of, value};
use crate::judge::scenarios::{Scripts, leases};
use crate::judge::shorthand::{PAST_THREE_SECONDS_MS, all_entries, attach, get_a};
use crate::judge::{CASES, one_of};

const KEYS: &[&str] = &["a", "a/b", "b"];

/// A wait that ends within a lease of ten seconds. Two such waits outlast the lease.
pub const SEVEN_SECONDS_MS: u32 = 7_030;
/// A wait that outlasts a lease of ten seconds.
pub const THIRTEEN_SECONDS_MS: u32 = 13_070;

/// Generates waits whose sums avoid whole seconds, at which leases end.
pub fn uneven_wait() -> impl Strategy<Value = Step> {
    select(&[PAST_THREE_SECONDS_MS, SEVEN_SECONDS_MS, THIRTEEN_SECONDS_MS]).prop_map(wait)
}

/// Generates one of the two leases with which each generated script starts.
fn lease() -> impl Strategy<Value = Slot> {
    0..2_u16
}

/// Checks the reads of generated scripts, and then of the `fixed` scripts. A generated script
/// attaches keys to two leases, waits, and makes the `extra` calls.
fn check(property: &mut PropertyRunner<Script>, extra: BoxedStrategy<Step>, fixed: Scripts) -> Verdict {
    let step = prop_oneof![
        (one_of(KEYS), value(), lease()).prop_map(|(key, value, lease)| lease_put(key, value, lease)),
        uneven_wait(),
        one_of(KEYS).prop_map(get),
        Just(all_entries()),
        extra,
    ];
    let scripts = vec(step, 1..14).prop_map(|steps| [vec![grant(10), grant(30)], steps].concat());

    let verdict = property.cases(CASES).forall(scripts, reads_match);
    verdict.and_then(|| property.every(fixed, reads_match))
}

/// R3: a key written with a lease exists until the lease expires or is revoked.
pub fn keys_are_deleted_when_their_lease_ends(property: &mut PropertyRunner<Script>) -> Verdict {
    let revocation = lease().prop_map(revoke).boxed();
    check(property, revocation, leases::expiries())
}

/// R3: `keep_alive` restarts the full lifetime of the lease.
pub fn keep_alive_restarts_the_lease_ttl(property: &mut PropertyRunner<Script>) -> Verdict {
    let renewal = lease().prop_map(keep_alive).boxed();
    check(property, renewal, leases::renewals())
}

/// R3: the last successful write of a key determines its lease, if any.
pub fn the_last_write_sets_the_lease(property: &mut PropertyRunner<Script>) -> Verdict {
    let write_without_lease = put_one_of(KEYS).boxed();
    check(property, write_without_lease, leases::key_keeps_an_earlier_lease())
}

/// R3: only an unknown or ended lease gives `LeaseNotFound`, and nothing is then written.
pub fn unknown_leases_are_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    let expired = vec![grant(10), wait(THIRTEEN_SECONDS_MS)];
    let revoked = vec![grant(10), revoke(0)];
    let never_granted = vec![];

    let mut scripts = Scripts::new();
    for history in [expired, revoked, never_granted] {
        // Lease 1 is unknown after each history.
        for lease in [0, 1] {
            let mut script = history.clone();
            script.extend([attach("a", lease), get_a(), keep_alive(lease), revoke(lease)]);
            scripts.push(script);
        }
    }

    let verdict = property.every(scripts, matches_reference);
    verdict.and_then(|| property.every(leases::ended_lease_is_accepted(), matches_reference))
}
