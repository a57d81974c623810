//! Checks of cleanup and ticks.

use ex05_protocol::{Script, Settings, Slot, Step, Term, Token, WHOLE_MARGIN, steps::*};
use judge::{PropertyRunner, Verdict};
use proptest::{collection::vec, prelude::*};

use crate::judge::generators::{
    OWN_LEASES, acquiring, after, client, mostly_short, own_lease, releasing, script, some_expired,
};
use crate::judge::scenarios::{
    AGAIN, FIRST, LONG, Lease, NEXT, OTHER, SHORT, SHORT_MS, TICK_MS, expired, many, with_ticks,
};
use crate::judge::{MANY, PAST_U8, Rule, SLEEPING_CASES, check};

// Cleanup intervals, in milliseconds.
const EVERY_TICK: u64 = 0;
const OFTEN: u64 = 1;
const EVERY_FOURTH_TICK: u64 = 4 * TICK_MS as u64;
const SELDOM: u64 = 5000;

// Renewal margins, in millionths of the lease.
const NO_MARGIN: u32 = 0;
const QUARTER: u32 = WHOLE_MARGIN / 4;
const HALF: u32 = WHOLE_MARGIN / 2;
/// A margin that begins 3.6 ms into a lease of one hour, and 11 ms into one of three hours.
const ALMOST_WHOLE: u32 = WHOLE_MARGIN - 1;

/// A lease that lasts for a dozen ticks.
const TICKED: Term = Term::Exact(TICKED_MS as u64);
const TICKED_MS: u8 = 12 * TICK_MS;
/// The time after which that lease has certainly expired, in milliseconds.
const PAST_TICKED_MS: u8 = TICKED_MS + TICK_MS;

/// The first slot for the locks of [`more_locks`].
const MORE_SLOTS: Slot = 10;
/// The first slot for the locks of [`released_locks`].
const RELEASED_SLOTS: Slot = 20;

fn configure_ticks(cleanup_ms: u64, margin_ppm: u32) -> Step {
    configure(Settings {
        cleanup_ms,
        margin_ppm,
        ..Settings::default()
    })
}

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

/// Acquires many locks, lets some expire, then appends `steps`.
fn many_expired(steps: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    after(more_locks(), after(some_expired(), script(steps, 5)))
}

/// R8: a cleanup reports each lock that has expired, once.
pub fn a_cleanup_reports_each_expired_lock_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let cleanup_waits_for_the_interval = [vec![configure_ticks(SELDOM, HALF)], expired(&[cleanup()])].concat();

    let fixed = [lost_expiries(cleanup), vec![cleanup_waits_for_the_interval]];
    check(
        property.cases(SLEEPING_CASES),
        &[Rule::Cleanup],
        many_expired(Just(cleanup())),
        &fixed,
    )
}

/// R9: `tick` reports each expiry once, with its holder, within `cleanup_interval`.
pub fn tick_reports_each_expiry_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![3 => Just(tick_expired()), 1 => Just(pause(TICK_MS))];
    let generated = after(many_expired(steps), Just(vec![pause(TICK_MS), tick_expired()]));

    let start = [
        configure_ticks(EVERY_FOURTH_TICK, HALF),
        FIRST.acquire(SHORT),
        OTHER.acquire(Term::Millis(3 * SHORT_MS)),
    ];
    let each_tick_postpones_the_sweep = with_ticks(&start, tick_expired, 5 * SHORT_MS, &[]);

    let fixed = [lost_expiries(tick_expired), vec![each_tick_postpones_the_sweep]];
    check(property.cases(SLEEPING_CASES), &[Rule::Expiry], generated, &fixed)
}

/// Returns scripts after which `sweep` may miss an expiry.
fn lost_expiries(sweep: fn() -> Step) -> Vec<Vec<Step>> {
    /// A lease that outlasts the acquisition of many locks.
    const CROWDED: Term = Term::Millis(30);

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
    let warning_or_zero_interval_stops_the_sweep = vec![
        configure_ticks(EVERY_TICK, WHOLE_MARGIN),
        OTHER.acquire(LONG),
        FIRST.acquire(SHORT),
        sweep(),
    ];
    let release_cancels_equal_deadlines = many(
        MANY,
        &[],
        |lease| vec![lease.acquire(CROWDED)],
        &[FIRST.acquire(CROWDED), FIRST.release()],
    );

    let mut scripts = vec![
        lock_is_reported_only_once,
        successor_gets_no_deadline,
        refused_call_cancels_the_deadline,
        old_token_cancels_the_deadline,
        warning_or_zero_interval_stops_the_sweep,
    ];
    scripts.extend(release_cancels_equal_deadlines);

    for script in &mut scripts {
        script.extend([wait(), sweep(), sweep()]);
    }
    scripts
}

/// R8: a cleanup neither reports nor frees locks that are held or were released.
pub fn cleanup_ignores_held_and_released_locks(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![2 => Just(cleanup()), 3 => own_lease().prop_map(Lease::validate)];
    let generated = after(released_locks(), many_expired(steps));

    let fixed = [vec![released_deadline_stays(cleanup)]];
    check(
        property.cases(SLEEPING_CASES),
        &[Rule::CleanupOther, Rule::Valid],
        generated,
        &fixed,
    )
}

/// R9: `tick` reports no expiry for a lock that is held or was released.
pub fn tick_reports_no_expiry_for_held_or_released_locks(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = after(released_locks(), many_expired(Just(tick_expired())));

    let fixed = [vec![released_deadline_stays(tick_expired)]];
    check(
        property.cases(SLEEPING_CASES),
        &[Rule::ExpiryOther, Rule::ReleaseAgain],
        generated,
        &fixed,
    )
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
    with_ticks(&start, sweep, SHORT_MS + TICK_MS, &[OTHER.release()])
}

/// R9: the first tick within a lease's renewal margin reports its holder and the time left.
pub fn tick_reports_expiring_soon_within_the_renewal_margin(property: &mut PropertyRunner<Script>) -> Verdict {
    let tick_in_margin = [pause(2 * TICK_MS), tick_soon()];
    let successor_is_not_warned = [AGAIN, NEXT].map(|next| {
        let first = [configure_ticks(SELDOM, ALMOST_WHOLE), FIRST.acquire(LONG)];
        let second = [FIRST.release(), next.acquire(LONG)];
        [first, tick_in_margin.clone(), second, tick_in_margin.clone()].concat()
    });

    let always_in_margin = configure_ticks(OFTEN, WHOLE_MARGIN);
    let expiry_hides_the_warning = [
        vec![always_in_margin.clone(), OTHER.acquire(LONG)],
        expired(&[tick_soon()]),
    ]
    .concat();
    let warnings_are_limited = many(
        PAST_U8,
        &[always_in_margin],
        |lease| vec![lease.acquire(LONG)],
        &tick_in_margin,
    );

    let start = [
        FIRST.acquire(TICKED),
        pause(TICKED_MS / 2 + TICK_MS),
        tick_soon(),
        FIRST.renew(TICKED),
    ];
    let renewed_lease_is_not_warned = with_ticks(&start, tick_soon, TICKED_MS + 3 * TICK_MS, &[]);

    let fixed = [
        configured_margin_is_ignored(),
        successor_is_not_warned.into(),
        warnings_are_limited,
        vec![expiry_hides_the_warning, renewed_lease_is_not_warned],
    ];
    check(
        property.cases(SLEEPING_CASES),
        &[Rule::Warning],
        leases_within_their_margins(),
        &fixed,
    )
}

/// Generates leases of hours, some of them renewed, and two ticks within their margins.
fn leases_within_their_margins() -> impl Strategy<Value = Vec<Step>> {
    /// The time after which a lease of three hours is within an [`ALMOST_WHOLE`] margin.
    const MARGINS_BEGIN_MS: u8 = 14;

    let requests = (client(), (1..=3_u8).prop_map(Term::Hours), any::<bool>());
    vec(requests, OWN_LEASES.len()).prop_map(|requests| {
        let mut script = vec![configure_ticks(OFTEN, ALMOST_WHOLE)];
        for (own, (client, term, is_renewed)) in OWN_LEASES.into_iter().zip(requests) {
            let lease = Lease { client: &client, ..own };
            script.push(lease.acquire(term));
            script.extend(is_renewed.then(|| lease.renew(term)));
        }
        script.extend([pause(MARGINS_BEGIN_MS), tick_soon(), pause(TICK_MS), tick_soon()]);
        script
    })
}

/// R9: `tick` reports `LockExpiringSoon` only for held locks within their renewal margin.
pub fn tick_reports_no_expiring_soon_outside_the_renewal_margin(property: &mut PropertyRunner<Script>) -> Verdict {
    /// These scripts sleep only briefly.
    const CASES: u32 = 24;
    const TENTH: u32 = WHOLE_MARGIN / 10;

    let configuring = (TENTH..WHOLE_MARGIN - TENTH).prop_map(|margin| vec![configure_ticks(OFTEN, margin)]);
    let steps = prop_oneof![4 => acquiring(), 2 => releasing(), 1 => Just(tick_soon()), 1 => Just(pause(1))];
    let generated = after(configuring, script(steps, 14));

    let start = [
        configure_ticks(SELDOM, NO_MARGIN),
        FIRST.acquire(Term::Millis(2 * SHORT_MS)),
    ];
    let expired_lease_is_warned = with_ticks(&start, tick_soon, 2 * SHORT_MS + TICK_MS, &[]);

    let fixed = [
        configured_margin_is_ignored(),
        vec![released_deadline_stays(tick_soon), expired_lease_is_warned],
    ];
    check(property.cases(CASES), &[Rule::WarningOther], generated, &fixed)
}

/// Ticks through whole leases, with margins on both sides of the default.
fn configured_margin_is_ignored() -> Vec<Vec<Step>> {
    let script = |margin| {
        let start = [
            configure_ticks(SELDOM, margin),
            OTHER.acquire(LONG),
            FIRST.acquire(TICKED),
        ];
        with_ticks(&start, tick_soon, PAST_TICKED_MS, &[])
    };
    vec![script(QUARTER), script(3 * QUARTER)]
}
