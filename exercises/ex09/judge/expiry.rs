//! Checks of leases that expire in real time.
//!
//! A registry may take two seconds to notice an expiry. So a check has few histories, each with
//! many keys, which share one wait. A critical check has one, because its leases last a second.

use ex09_protocol::{Event, Response, Script, Slot, Step, Wanted, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, shrink};
use proptest::{bool::weighted, collection::vec, prelude::*, sample::select};
use runner::Protocol;

use crate::judge::generators::key;
use crate::judge::safety::{is_refusal, read_all, read_all_at, require_progress, safe};
use crate::judge::{FEW, L0, L1, L2, L3, ONE_HOUR, ONE_SECOND_MS, PAUSE_MS, SHORT_MS, W0, W1, W2, W3};

/// A short lease that is neither renewed nor revoked.
const EARLY: Slot = L0;
/// The lease that is granted just after [`EARLY`], so that both are due at once in every history.
const LATE: Slot = L1;
/// The lease that outlasts the script.
const LASTING: Slot = L2;
/// The short lease that a history may renew.
const RENEWED: Slot = L3;
/// The short lease that a history may revoke.
const REVOKED: Slot = L3 + 1;

/// The short leases of a history, in the order of their grants.
const SHORT_LEASES: [Slot; 4] = [REVOKED, EARLY, LATE, RENEWED];

/// The number of keys in a generated history.
const KEYS: usize = 16;

const KEYS_RULE: &str = "R10: a key lives as long as its current lease, and an ended lease cannot be used again.";

/// Returns the steps that let the short leases expire, read the keys, and use each lease.
fn read_after_expiry() -> Vec<Step> {
    vec![
        await_expiry(),
        read_all(),
        get("/a".into()),
        keep_alive(LATE),
        keep_alive(RENEWED),
        put_leased("/late".into(), 0, LATE),
        revoke(LASTING),
        read_all(),
    ]
}

/// Returns the steps that let the short leases expire. They then read the revisions before and after
/// the expiry, and a replay of the whole history.
fn replay_after_expiry() -> Vec<Step> {
    vec![
        await_expiry(),
        write("/after".into(), 0),
        read_all_at(2),
        read_all_at(3),
        watch_with(W1, "/".into(), 1, Wanted::All),
        drain(W1),
    ]
}

/// A change to a key that is attached to a lease.
#[derive(Debug, Clone, Copy)]
enum Change {
    Attach(Slot),
    Overwrite,
    Recreate,
    RecreateAfterPrefixDeletion,
}

impl Change {
    /// Returns the steps that make this change to `key`.
    fn steps(self, key: &str) -> Vec<Step> {
        let key = key.to_owned();
        let make_permanent = put(key.clone(), 2);
        match self {
            Self::Attach(slot) => vec![put_leased(key, 1, slot)],
            Self::Overwrite => vec![make_permanent],
            Self::Recreate => vec![delete(key), make_permanent],
            Self::RecreateAfterPrefixDeletion => vec![delete_prefix(key), make_permanent],
        }
    }
}

/// Generates the changes of one key: an attachment to a lease, and often a second change.
fn changes_of_a_key() -> impl Strategy<Value = Vec<Change>> {
    let attachment = || select(vec![EARLY, LATE, RENEWED, REVOKED, LASTING]).prop_map(Change::Attach);
    let detachment = select(vec![
        Change::Overwrite,
        Change::Recreate,
        Change::RecreateAfterPrefixDeletion,
    ]);
    let later_changes = prop_oneof![
        3 => Just(Vec::new()),
        2 => attachment().prop_map(|change| vec![change]),
        1 => Just(vec![Change::Attach(LASTING)]),
        4 => detachment.prop_map(|change| vec![change]),
    ];
    (attachment(), later_changes).prop_map(|(first, later)| [vec![first], later].concat())
}

/// Returns the steps that grant five leases, of which four last `millis`, and then change the `keys`.
fn move_keys(millis: u16, keys: Vec<Vec<Change>>) -> Vec<Step> {
    let mut steps = vec![grant(LASTING, ONE_HOUR)];
    for slot in SHORT_LEASES {
        steps.push(grant_short(slot, millis));
    }

    for (letter, changes) in ('a'..).zip(keys) {
        for change in changes {
            steps.extend(change.steps(&format!("/{letter}")));
        }
    }
    steps
}

/// Generates histories in which keys move between leases of less than a second. Each history has the
/// moments 1 and 2 as its first and last write, which the steps of `ending` follow.
fn histories(ending: fn() -> Vec<Step>) -> impl Strategy<Value = Vec<Step>> {
    let parts = (vec(changes_of_a_key(), KEYS), weighted(0.5), weighted(0.5));
    parts.prop_map(move |(keys, renews, revokes)| {
        let mut steps = vec![limit_leases(0), write("/0".into(), 0)];
        steps.extend(move_keys(SHORT_MS, keys));

        // A renewal or a revocation may leave an outdated timer behind.
        if renews {
            steps.push(keep_alive(RENEWED));
        }
        if revokes {
            steps.push(revoke(REVOKED));
        }
        steps.push(write("/1".into(), 0));
        steps.extend(ending());
        steps
    })
}

/// Returns a history with each kind of change, among leases of one second. It ends before any lease
/// expires.
fn every_change() -> Vec<Step> {
    use Change::{Attach, Overwrite, Recreate, RecreateAfterPrefixDeletion};

    let keys = vec![
        vec![Attach(EARLY)],
        vec![Attach(LATE)],
        vec![Attach(RENEWED)],
        vec![Attach(REVOKED)],
        vec![Attach(EARLY), Attach(LASTING)],
        vec![Attach(LASTING), Attach(LATE)],
        vec![Attach(REVOKED), Attach(LASTING)],
        vec![Attach(EARLY), Overwrite],
        vec![Attach(LATE), Recreate],
        vec![Attach(RENEWED), RecreateAfterPrefixDeletion],
    ];
    let mut steps = move_keys(ONE_SECOND_MS, keys);
    steps.extend([keep_alive(RENEWED), revoke(REVOKED)]);
    steps
}

/// Returns a script in which a key must be stored and a lease of one second granted.
fn grants_a_short_lease() -> Vec<Step> {
    vec![
        limit_leases(1),
        write("/a".into(), 0),
        get("/a".into()),
        grant_short(L0, ONE_SECOND_MS),
    ]
}

/// R10: the keys of an expired lease disappear, and keys that have left that lease stay.
pub fn lease_expiry_deletes_its_keys(property: &mut PropertyRunner<Script>) -> Verdict {
    /// If each renewal added its duration to the deadline, this many would outlast the wait.
    const RENEWALS: u8 = 20;

    let mut script = vec![limit_leases(1), write("/0".into(), 0)];
    script.extend(every_change());
    script.push(renew_repeatedly(RENEWED, RENEWALS));
    script.extend(read_after_expiry());

    require_progress(property, &grants_a_short_lease(), KEYS_RULE)
        .and_then(|| property.every(shrink::never([script]), safe(KEYS_RULE)))
}

/// Helper: checks the expiry of leases that last less than a second, one of which has many keys.
pub fn brief_leases_expire(property: &mut PropertyRunner<Script>) -> Verdict {
    let large_lease_leaves_keys = [
        limit_leases(0),
        grant_short(L0, 4 * SHORT_MS),
        fill_leased(FEW, L0),
        await_expiry(),
        read_all(),
    ];

    property
        .every(shrink::never([large_lease_leaves_keys]), safe(KEYS_RULE))
        .and_then(|| property.cases(2).forall(histories(read_after_expiry), safe(KEYS_RULE)))
}

/// R10: a watch delivers every event, including a `Delete` for each key of an expired lease.
pub fn lease_expiry_sends_delete_events(property: &mut PropertyRunner<Script>) -> Verdict {
    let rule = "R10: a watch delivers every event, including a `Delete` for each key of an expired lease.";
    let mut simple = vec![watch(W0, "/a".into()), drain(W0)];
    simple.extend(grants_a_short_lease());

    let mut script = vec![limit_leases(1), watch_prefix(W0, "/".into())];
    script.extend(every_change());
    script.extend([await_expiry(), drain(W0)]);

    require_progress(property, &simple, rule).and_then(|| property.every(shrink::never([script]), safe(rule)))
}

/// R10: an expiry is a commit, which reads and watches of the past show like any other.
pub fn lease_expiry_is_recorded_in_the_history(property: &mut PropertyRunner<Script>) -> Verdict {
    let rule = "R10: an expiry is a commit, which reads and watches of the past show like any other.";
    require_progress(property, &grants_a_short_lease(), rule)
        .and_then(|| property.cases(1).forall(histories(replay_after_expiry), safe(rule)))
}

/// R10: watchers learn of an expiry even if nothing else calls the registry.
pub fn lease_expiry_happens_without_further_calls(property: &mut PropertyRunner<Script>) -> Verdict {
    let rule = "R10: watchers learn of an expiry even if nothing else calls the registry.";
    let mut simple = grants_a_short_lease();
    simple.extend([grant(LASTING, ONE_HOUR), put_leased("/a".into(), 1, LASTING)]);

    // A task that looks for new leases each second sees the later deadline only in a long pause.
    let arguments = (key(), 0..150_u16, 1050..1300_u16);
    let scripts = arguments.prop_map(|(key, idle, pause)| two_idle_expiries(key, idle, pause));
    require_progress(property, &simple, rule).and_then(|| property.cases(1).forall(scripts.no_shrink(), safe(rule)))
}

/// Returns a script in which two watches wait for the expiry of `key`, twice. The second lease starts
/// after the registry had no lease for `idle_ms`, and only a long lease for `pause_ms`.
fn two_idle_expiries(key: String, idle_ms: u16, pause_ms: u16) -> Vec<Step> {
    let deletion = Event::Delete(key.clone());
    let first_expiry = vec![
        limit_leases(1),
        watch(W0, key.clone()),
        watch_prefix(W1, "/".into()),
        grant_short(EARLY, ONE_SECOND_MS),
        put_leased(key.clone(), 1, EARLY),
        await_event(vec![W0, W1], deletion.clone(), None),
    ];
    let idling = vec![sleep(idle_ms), grant(LASTING, ONE_HOUR), sleep(pause_ms)];
    let second_expiry = vec![
        watch(W2, key.clone()),
        watch(W3, key.clone()),
        grant_short(LATE, ONE_SECOND_MS),
        put_leased(key, 1, LATE),
        sleep(PAUSE_MS),
        keep_alive(LATE),
        await_event(vec![W2, W3], deletion, None),
    ];
    [first_expiry, idling, second_expiry].concat()
}

/// R10: a lease keeps its keys until its deadline, which each `lease_keepalive` postpones.
pub fn keepalive_prevents_lease_expiry(property: &mut PropertyRunner<Script>) -> Verdict {
    const PERIOD_MS: u16 = ONE_SECOND_MS / 4;
    /// Enough renewals to outlast two durations of the lease.
    const RENEWALS: usize = 9;

    let key_exists = exists_before_deadline("/a".into(), L0);
    let mut steps = vec![
        limit_leases(1),
        grant_short(L0, ONE_SECOND_MS),
        put_leased("/a".into(), 1, L0),
        key_exists.clone(),
    ];
    for _ in 0..RENEWALS {
        steps.extend([sleep(PERIOD_MS), keep_alive(L0), key_exists.clone()]);
    }
    property.every(shrink::never([steps]), lease_lasts_until_its_deadline)
}

/// The property that a lease is usable, and keeps its key, until its deadline. Judging stops once
/// the host has stalled past that deadline.
pub fn lease_lasts_until_its_deadline(case: &Case<'_, Script>) -> Result<(), Violation> {
    // A refusal is wrong only if the next read shows that the deadline had not passed.
    let mut refusal = None;

    for (at, _, response) in case.steps() {
        match response {
            Response::grant_short(false) => return Err(Violation::new(at, "a lease", "an error")),
            Response::exists_before_deadline(None) => return Ok(()),
            Response::exists_before_deadline(Some(exists)) => {
                if let Some(violation) = refusal {
                    return Err(violation);
                }
                if !exists {
                    return Err(Violation::new(
                        at,
                        "the key stays while its lease is renewed",
                        "the key is gone",
                    ));
                }
            }
            _ if is_refusal(response) => {
                let expected = "success, because the deadline of the lease has not passed";
                refusal = Some(Violation::new(at, expected, Script::show(response)));
            }
            _ => {}
        }
    }
    Ok(())
}
