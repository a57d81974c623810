//! Checks of cleanup and ticks.

use ex05_protocol::{Script, Settings, Step, Term, Token, steps::*};
use judge::{PropertyRunner, Verdict};
use proptest::{collection::vec, prelude::*};

use crate::judge::scenarios::{AGAIN, FIRST, LONG, NEXT, OTHER, SHORT, each, expired, many, with_ticks};
use crate::judge::{
    Aspect, LOCKS, MANY, PAST_U8, after, check_aspects, client, lock, long, script, short, slot, some_expired, waiting,
};

// Cleanup intervals, in milliseconds.
const EVERY_TICK: u64 = 0;
const OFTEN: u64 = 1;
const SELDOM: u64 = 5000;

// Renewal margins, in millionths of the lease.
const NO_MARGIN: u32 = 0;
const HALF: u32 = 500_000;
const ALMOST_WHOLE: u32 = 999_999;
const WHOLE: u32 = 1_000_000;

/// Generates acquisitions of locks outside [`LOCKS`], to make the table larger.
fn more() -> impl Strategy<Value = Vec<Step>> {
    let term = prop_oneof![2 => short(), 1 => long()];
    vec((client(), term), 0..8).prop_map(|held| {
        let numbered = held.into_iter().zip(10..);
        numbered
            .map(|((client, term), t): (_, u8)| try_acquire(t, format!("lock-{t}"), client, term))
            .collect()
    })
}

/// Generates short leases that are released before they expire.
fn released() -> impl Strategy<Value = Vec<Step>> {
    vec((client(), 8..14_u8), 0..3).prop_map(|held| {
        let numbered = held.into_iter().zip(20..);
        let steps = numbered.map(|((client, millis), t): (_, u8)| {
            let lock = format!("lock-{t}");
            vec![
                try_acquire(t, lock.clone(), client.clone(), Term::Millis(millis)),
                release(lock, client, Token::Of(t)),
            ]
        });
        steps.flatten().collect()
    })
}

/// Acquires many locks, lets some expire, then appends `steps`.
fn many_expired(steps: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    after(more(), after(some_expired(), script(steps, 5)))
}

/// R8: a cleanup reports each lock that has expired, once.
pub fn a_cleanup_reports_each_expired_lock_once(property: &mut PropertyRunner<Script>) -> Verdict {
    waiting(property, many_expired(Just(cleanup())), &[Aspect::Cleanup]).and_then(|| {
        let mut scripts = expiries(cleanup);
        scripts.push([vec![configure_ticks(SELDOM, HALF)], expired(&[cleanup()])].concat());
        each(property, scripts, &[Aspect::Cleanup])
    })
}

/// R8: a cleanup neither reports nor frees locks that are held or were released.
pub fn cleanup_ignores_held_and_released_locks(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        2 => Just(cleanup()),
        3 => (0..3_u8).prop_map(|t| is_valid(LOCKS[usize::from(t)].to_owned(), Token::Of(t))),
    ];
    let scripts = after(released(), many_expired(steps));
    check_aspects(property.cases(3), scripts, &[Aspect::CleanupOther, Aspect::Valid])
        .and_then(|| each(property, [released_in_time(cleanup)], &[Aspect::CleanupOther]))
}

/// R9: `tick` reports each expiry once, with its holder, within `cleanup_interval`.
pub fn tick_reports_each_expiry_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![3 => Just(tick_expired()), 1 => Just(pause(3))];
    let scripts = many_expired(steps).prop_map(|script| [script, vec![pause(4), tick_expired()]].concat());
    waiting(property, scripts, &[Aspect::Expiry]).and_then(|| {
        let mut scripts = expiries(tick_expired);
        // Frequent calls must not postpone the sweep.
        let start = [
            configure_ticks(16, HALF),
            FIRST.acquire(SHORT),
            OTHER.acquire(Term::Millis(36)),
        ];
        scripts.push(with_ticks(&start, tick_expired, 60, &[]));
        each(property, scripts, &[Aspect::Expiry])
    })
}

/// R9: `tick` reports no expiry for a lock that is held or was released.
pub fn tick_reports_no_expiry_for_held_or_released_locks(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = after(released(), many_expired(Just(tick_expired())));
    check_aspects(property.cases(3), scripts, &[Aspect::ExpiryOther]).and_then(|| {
        each(
            property,
            [released_in_time(tick_expired)],
            &[Aspect::ExpiryOther, Aspect::ReleaseAgain],
        )
    })
}

/// R9: the first tick within a lease's renewal margin reports its holder and the time left.
pub fn tick_reports_expiring_soon_within_the_renewal_margin(property: &mut PropertyRunner<Script>) -> Verdict {
    // The margin begins 3.6 ms into a lease of one hour, and 11 ms into one of three hours.
    let settings = Settings {
        margin_ppm: ALMOST_WHOLE,
        ..Settings::default()
    };
    let leases = vec((client(), 1..4_u8, any::<bool>()), LOCKS.len());
    let scripts = leases.prop_map(move |leases| {
        let mut script = vec![configure(settings.clone())];
        for ((client, hours, renews), t) in leases.into_iter().zip(0..) {
            let (lock, term) = (LOCKS[usize::from(t)].to_owned(), Term::Hours(hours));
            script.push(try_acquire(t, lock.clone(), client.clone(), term));
            script.extend(renews.then(|| renew(lock, client, Token::Of(t), term)));
        }
        script.extend([pause(14), tick_soon(), pause(4), tick_soon()]);
        script
    });
    waiting(property, scripts, &[Aspect::Warning]).and_then(|| {
        let mut scripts = margins();
        let start = [
            configure_ticks(SELDOM, ALMOST_WHOLE),
            FIRST.acquire(LONG),
            pause(8),
            tick_soon(),
        ];
        scripts.extend([AGAIN, NEXT].map(|next| {
            [
                &start[..],
                &[FIRST.release(), next.acquire(LONG), pause(8), tick_soon()],
            ]
            .concat()
        }));
        scripts.extend(many(
            PAST_U8,
            &[configure_ticks(OFTEN, WHOLE)],
            |lease| vec![lease.acquire(LONG)],
            &[pause(4), tick_soon()],
        ));
        // One tick has both an expiry and a warning to report.
        scripts.push(
            [
                vec![configure_ticks(OFTEN, WHOLE), OTHER.acquire(LONG)],
                expired(&[tick_soon()]),
            ]
            .concat(),
        );
        // A renewed lease enters its margin a second time.
        let term = Term::Exact(40);
        scripts.push(with_ticks(
            &[FIRST.acquire(term), pause(24), tick_soon(), FIRST.renew(term)],
            tick_soon,
            52,
            &[],
        ));
        each(property, scripts, &[Aspect::Warning])
    })
}

/// R9: `tick` reports `LockExpiringSoon` only for held locks within their renewal margin.
pub fn tick_reports_no_expiring_soon_outside_the_renewal_margin(property: &mut PropertyRunner<Script>) -> Verdict {
    let configuring = (100_000..900_000_u32).prop_map(|margin_ppm| {
        vec![configure(Settings {
            margin_ppm,
            ..Settings::default()
        })]
    });
    let acquiring =
        (slot(), lock(), client(), long()).prop_map(|(t, lock, client, term)| try_acquire(t, lock, client, term));
    let releasing = (lock(), client(), slot()).prop_map(|(lock, client, t)| release(lock, client, Token::Of(t)));
    let steps = prop_oneof![4 => acquiring, 2 => releasing, 1 => Just(tick_soon()), 1 => Just(pause(1))];
    let scripts = after(configuring, script(steps, 14));
    check_aspects(property.cases(24), scripts, &[Aspect::WarningOther]).and_then(|| {
        let mut scripts = margins();
        scripts.push(released_in_time(tick_soon));
        scripts.push(with_ticks(
            &[configure_ticks(SELDOM, NO_MARGIN), FIRST.acquire(Term::Exact(24))],
            tick_soon,
            28,
            &[],
        ));
        each(property, scripts, &[Aspect::WarningOther])
    })
}

fn configure_ticks(cleanup_ms: u64, margin_ppm: u32) -> Step {
    configure(Settings {
        cleanup_ms,
        margin_ppm,
        ..Settings::default()
    })
}

/// Returns scripts in which a lock expires repeatedly, or many locks share a deadline.
fn expiries(sweep: fn() -> Step) -> Vec<Vec<Step>> {
    let end = [wait(), sweep(), sweep()];
    let mut scripts = Vec::from(
        [
            expired(&[sweep(), AGAIN.acquire(SHORT), wait(), sweep(), NEXT.acquire(SHORT)]),
            expired(&[NEXT.acquire(SHORT)]),
            // Refused calls do not cancel the deadline.
            vec![
                FIRST.acquire(SHORT),
                FIRST.by(NEXT).release(),
                AGAIN.release(),
                FIRST.contend(),
            ],
            // An interval of 0 does not disable the sweep, and warnings do not replace expiries.
            vec![
                configure_ticks(EVERY_TICK, WHOLE),
                OTHER.acquire(LONG),
                FIRST.acquire(SHORT),
                sweep(),
            ],
            vec![
                FIRST.acquire(LONG),
                FIRST.release(),
                NEXT.acquire(SHORT),
                FIRST.release(),
            ],
        ]
        .map(|start| [&start[..], &end].concat()),
    );
    // Releasing a lock must not cancel the deadlines of its neighbours.
    let end = [&[FIRST.acquire(Term::Millis(30)), FIRST.release()], &end[..]].concat();
    scripts.extend(many(MANY, &[], |lease| vec![lease.acquire(Term::Millis(30))], &end));
    scripts
}

/// Releases two short leases, reacquires one lock, and sweeps until after their old deadlines.
fn released_in_time(sweep: fn() -> Step) -> Vec<Step> {
    with_ticks(
        &[
            FIRST.acquire(SHORT),
            OTHER.acquire(SHORT),
            FIRST.release(),
            OTHER.release(),
            AGAIN.acquire(LONG),
        ],
        sweep,
        16,
        &[OTHER.release()],
    )
}

/// Ticks through whole leases, with margins on both sides of the default.
fn margins() -> Vec<Vec<Step>> {
    [250_000, 750_000]
        .map(|margin| {
            with_ticks(
                &[
                    configure_ticks(SELDOM, margin),
                    OTHER.acquire(LONG),
                    FIRST.acquire(Term::Exact(48)),
                ],
                tick_soon,
                52,
                &[],
            )
        })
        .into()
}
