//! Checks of cleanup and ticks.

use ex05_protocol::{Script, Settings, Slot, Step, Term, Token, WHOLE_MARGIN, steps::*};
use judge::{PropertyRunner, Verdict};
use proptest::{collection::vec, prelude::*};

use crate::judge::generators::{after, client, mostly_short, script, some_expired};
use crate::judge::scenarios::{
    AGAIN, FIRST, LONG, NEXT, OTHER, SELDOM, SHORT, SHORT_MS, TICK_MS, configure_ticks, expired, with_ticks,
};
use crate::judge::{Rule, SLEEPING_CASES, check};

/// A cleanup interval, in milliseconds.
const EVERY_FOURTH_TICK: u64 = 4 * TICK_MS as u64;

/// The first slot for the locks of [`more_locks`].
const MORE_SLOTS: Slot = 10;
/// The first slot for the locks of [`released_locks`].
const RELEASED_SLOTS: Slot = 20;

/// Generates acquisitions of further locks, to make the table larger.
fn more_locks() -> impl Strategy<Value = Vec<Step>> {
    vec((client(), mostly_short()), 0..8).prop_map(|requests| {
        let mut script = Vec::new();
        for (t, (client, term)) in (MORE_SLOTS..).zip(requests) {
            script.push(try_acquire(t, format!("lock-{t}"), client, term));
        }
        script
    })
}

/// Generates short leases that are released before they expire.
fn released_locks() -> impl Strategy<Value = Vec<Step>> {
    vec(client(), 0..3).prop_map(|clients| {
        let mut script = Vec::new();
        for (t, client) in (RELEASED_SLOTS..).zip(clients) {
            script.push(try_acquire(t, format!("lock-{t}"), client.clone(), SHORT));
            script.push(release(format!("lock-{t}"), client, Token::Of(t)));
        }
        script
    })
}

/// Acquires many locks, releases some, lets some expire, then appends `steps`.
fn many_expired(steps: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    let other_locks = after(released_locks(), more_locks());
    after(other_locks, after(some_expired(), script(steps, 5)))
}

/// R8: `cleanup_expired` returns each expired lock once, and no other lock.
pub fn a_cleanup_reports_each_expired_lock_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let cleanup_waits_for_the_interval = [vec![configure_ticks(SELDOM)], expired(&[cleanup()])].concat();

    let fixed = [lost_expiries(cleanup), vec![cleanup_waits_for_the_interval]];
    check(
        property.cases(SLEEPING_CASES),
        &[Rule::Cleanup],
        many_expired(Just(cleanup())),
        &fixed,
    )
}

/// R9: `tick` reports each expiry once, with its holder, within `cleanup_interval`, and no other
/// expiry.
pub fn tick_reports_each_expiry_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![3 => Just(tick_expired()), 1 => Just(pause(TICK_MS))];
    let generated = after(many_expired(steps), Just(vec![pause(TICK_MS), tick_expired()]));

    let start = [
        configure_ticks(EVERY_FOURTH_TICK),
        FIRST.acquire(SHORT),
        OTHER.acquire(Term::Millis(3 * SHORT_MS)),
    ];
    let each_tick_postpones_the_sweep = with_ticks(&start, tick_expired, 5 * SHORT_MS, &[]);

    let fixed = [lost_expiries(tick_expired), vec![each_tick_postpones_the_sweep]];
    check(property.cases(SLEEPING_CASES), &[Rule::Expiry], generated, &fixed)
}

/// Returns scripts after which `sweep` may miss or invent an expiry.
fn lost_expiries(sweep: fn() -> Step) -> Vec<Vec<Step>> {
    let lock_is_reported_only_once = expired(&[sweep(), AGAIN.acquire(SHORT), wait(), sweep(), NEXT.acquire(SHORT)]);
    let successor_gets_no_deadline = expired(&[NEXT.acquire(SHORT)]);
    let refused_call_cancels_the_deadline = vec![
        FIRST.acquire(SHORT),
        FIRST.by(NEXT).release(),
        AGAIN.release(),
        FIRST.contend(),
    ];
    let old_token_cancels_the_deadline = vec![
        FIRST.acquire(LONG),
        FIRST.release(),
        NEXT.acquire(SHORT),
        FIRST.release(),
    ];

    let mut scripts = vec![
        lock_is_reported_only_once,
        successor_gets_no_deadline,
        refused_call_cancels_the_deadline,
        old_token_cancels_the_deadline,
        released_deadline_stays(sweep),
    ];

    for script in &mut scripts {
        script.extend([wait(), sweep(), sweep()]);
    }
    scripts
}

/// Releases two short leases, reacquires one lock, and sweeps until after their old deadlines.
fn released_deadline_stays(sweep: fn() -> Step) -> Vec<Step> {
    let start = [
        FIRST.acquire(SHORT),
        OTHER.acquire(SHORT),
        FIRST.release(),
        OTHER.release(),
        AGAIN.acquire(LONG),
    ];
    with_ticks(&start, sweep, SHORT_MS + TICK_MS, &[])
}

/// R9: `tick` reports `LockExpiringSoon`, with holder and time left, within the renewal margin and
/// only then.
pub fn tick_reports_expiring_soon_within_the_renewal_margin(property: &mut PropertyRunner<Script>) -> Verdict {
    const LEASE_MS: u8 = 16 * TICK_MS;
    const QUARTER: u32 = WHOLE_MARGIN / 4;

    let generated = (LEASE_MS / 2..LEASE_MS).prop_map(|lease_ms| ticks_through_a_lease(lease_ms, 2 * QUARTER));
    let configured_margin_is_ignored = [QUARTER, 3 * QUARTER].map(|margin| ticks_through_a_lease(LEASE_MS, margin));

    let fixed = [configured_margin_is_ignored.into()];
    check(property.cases(SLEEPING_CASES), &[Rule::Warning], generated, &fixed)
}

/// Returns a script that ticks through a lease. The lease has the default duration, so that a
/// margin which is taken from that default fails only the corner check.
fn ticks_through_a_lease(lease_ms: u8, margin_ppm: u32) -> Vec<Step> {
    let settings = Settings {
        default_ms: lease_ms.into(),
        margin_ppm,
        ..Settings::default()
    };
    let start = [configure(settings), OTHER.acquire(LONG), FIRST.acquire(Term::Default)];
    with_ticks(&start, tick_soon, lease_ms + TICK_MS, &[])
}
