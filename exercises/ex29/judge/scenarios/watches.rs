//! Fixed scripts for watches. Watches are numbered from 0, in the order in which they start.

use ex29_protocol::{Slot, Step, steps::*};

use super::Scripts;
use super::keys::{for_each_key, put_related_keys};
use crate::judge::PAST_A_PAGE;
use crate::judge::shorthand::*;

/// More events than a channel of 16 holds.
const PAST_A_SMALL_CHANNEL: u16 = 17;

/// Returns scripts that watch repeated values, related keys and a long backlog.
pub fn lost_or_extra_events() -> Scripts {
    let equal_values_are_merged = vec![
        put_a("x"),
        watch_a(),
        put_a("x"),
        put_a("x"),
        watch_a(),
        put_a(""),
        delete_a(),
        delete_a(),
        events(0),
        put_a("x"),
        events(0),
        events(1),
    ];
    let related_keys_are_reported = [
        vec![watch_a()],
        put_related_keys(),
        for_each_key(delete),
        vec![events(0)],
    ]
    .concat();
    let abandoned_watch_stops_the_delivery = vec![
        abandon_watch("a".into()),
        watch_a(),
        abandon_watch("a".into()),
        put_a("x"),
        delete_a(),
        events(0),
    ];

    vec![
        equal_values_are_merged,
        related_keys_are_reported,
        abandoned_watch_stops_the_delivery,
        lagging_reader_loses_events(PAST_A_SMALL_CHANNEL),
        lagging_reader_loses_events(PAST_A_PAGE),
    ]
}

/// Writes a watched key `count` times, and once more after a second watch has started. Only then
/// reads both watches.
fn lagging_reader_loses_events(count: u16) -> Vec<Step> {
    let mut script = vec![watch_a()];
    for number in 0..count {
        script.push(put_a(&number.to_string()));
    }
    script.extend([watch_a(), put_a("x"), events(0), events(1)]);
    script
}

/// Returns a script for each of three watches of a key. The script drops that watch while events
/// are pending, starts a fourth watch, and drops another of the first three.
pub fn drop_affects_another_watch() -> Scripts {
    const FIRST_WATCHES: Slot = 3;

    let mut scripts = Scripts::new();
    for first_dropped in 0..FIRST_WATCHES {
        let second_dropped = (first_dropped + 1) % FIRST_WATCHES;

        let mut script = vec![watch_a(); FIRST_WATCHES.into()];
        script.extend([put_a("x"), drop_watch(first_dropped), put_a("y")]);
        script.extend([watch_a(), put_a("z"), drop_watch(second_dropped), delete_a()]);
        script.extend((0..=FIRST_WATCHES).map(events));
        scripts.push(script);
    }
    scripts
}

/// Returns scripts that watch a leased key which is deleted, rewritten or first watched around the
/// end of its lease.
pub fn wrong_events_around_an_expiry() -> Scripts {
    let deleted_key_expires = vec![delete_a(), outlast_one_second()];
    let recreated_key_expires = vec![delete_a(), put_a("y"), outlast_one_second()];
    let key_expires_once_per_write = vec![delete_a(), attach("a", 0), attach("a", 0), outlast_one_second()];
    let write_hides_the_expiry = vec![outlast_one_second(), put_a("y")];
    let expired_key_is_deleted_again = vec![outlast_one_second(), delete_a()];
    let new_watch_sees_an_old_expiry = vec![outlast_one_second(), watch_a(), events(1)];
    let refused_write_is_reported = vec![revoke(0), attach("a", 0), outlast_one_second()];
    let second_expiry_is_missed = vec![outlast_one_second(), grant(1), attach("a", 1), outlast_one_second()];
    let only_one_key_is_reported = vec![attach("b", 0), watch("b".into()), revoke(0), events(1)];
    let histories = [
        deleted_key_expires,
        recreated_key_expires,
        key_expires_once_per_write,
        write_hides_the_expiry,
        expired_key_is_deleted_again,
        new_watch_sees_an_old_expiry,
        refused_write_is_reported,
        second_expiry_is_missed,
        only_one_key_is_reported,
    ];

    let mut scripts = Scripts::new();
    for history in histories {
        let mut script = vec![grant(1), attach("a", 0), watch_a()];
        script.extend(history);
        script.push(events(0));
        scripts.push(script);
    }
    scripts
}

/// Returns scripts that change a key while tasks are waiting in `next`, and look at the tasks after
/// each step.
pub fn missed_wakeups() -> Scripts {
    let write_wakes_too_few = vec![put_a("x"), delete_a(), put_a("y")];
    let revocation_wakes_too_few = vec![grant(30), attach("a", 0), revoke(0)];
    let timer_misses_a_shorter_lease = vec![
        grant(30),
        grant(2),
        attach("a", 1),
        wait(2_000),
        grant(1),
        attach("a", 2),
        wait(1_000),
    ];
    let timer_misses_a_renewed_lease = vec![
        grant(1),
        grant(2),
        attach("a", 1),
        wait(1_500),
        keep_alive(1),
        wait(1_500),
        wait(500),
    ];
    let histories = [
        write_wakes_too_few,
        revocation_wakes_too_few,
        timer_misses_a_shorter_lease,
        timer_misses_a_renewed_lease,
    ];

    let mut scripts = Scripts::new();
    for history in histories {
        let mut script = vec![listen("b".into()), listen("a".into()), listen("a".into())];
        for step in history {
            script.extend([step, received()]);
        }
        scripts.push(script);
    }
    scripts
}
