//! Fixed scripts that move a session between current and stale replicas.

use ex11_protocol::{Guarantees, Kind, Step, steps::*};
use judge::BURST;
use judge::generators::long_lengths;

use crate::judge::PAST_A_BATCH;
use crate::judge::calls::{SESSION, get, isolate, put, session_get, session_put, three_nodes};
use crate::judge::scenarios::{numbered_keys, related_keys};

/// Returns a script that runs `history` with node 1 isolated, and then moves the session to the
/// stale side. There the session reads and writes, before and after healing.
fn end_on_the_stale_side(guarantees: Guarantees, history: Vec<Step>) -> Vec<Step> {
    let start = vec![
        three_nodes(Kind::AP),
        new_session(SESSION, guarantees),
        put("x", 0),
        isolate(1),
    ];
    let end = vec![
        connect(2),
        session_get("x"),
        session_get("x"),
        session_put("z", 3),
        session_put("x", 3),
        get("z"),
        heal(),
        session_get("x"),
        session_put("z", 4),
    ];
    [start, history, end].concat()
}

/// Returns scripts in which a session easily remembers the wrong version of a key.
pub fn wrong_version_is_remembered(guarantees: Guarantees) -> Vec<Vec<Step>> {
    let write_and_read = |key, byte| vec![session_put(key, byte), session_get(key)];
    let spread_to_all_nodes = || vec![heal(), isolate(1)];

    let refusals = vec![
        connect(2),
        session_get("x"),
        session_put("y", 1),
        connect(1),
        session_get("y"),
    ];
    let refusal_makes_it_forget = [write_and_read("x", 1), refusals].concat();

    let values_are_compared = write_and_read("x", 0);
    let first_version_is_kept = [write_and_read("x", 1), spread_to_all_nodes(), write_and_read("x", 2)].concat();
    let newer_version_is_refused = [write_and_read("x", 1), vec![connect(2), put("x", 2)]].concat();
    let only_the_last_key_counts = [
        write_and_read("x", 1),
        write_and_read("y", 1),
        vec![connect(2), put("y", 2)],
    ]
    .concat();

    let read_of_another_write = vec![put("x", 2), session_get("x")];
    let read_counts_as_a_write = [vec![session_put("x", 1)], spread_to_all_nodes(), read_of_another_write].concat();
    let write_counts_as_a_read = vec![session_get("x"), session_put("x", 1)];
    let write_erases_the_read = vec![put("x", 1), session_get("x"), session_put("x", 2)];
    let empty_value_is_forgotten = vec![session_write(SESSION, "x".into(), vec![]), session_get("x")];

    let histories = [
        refusal_makes_it_forget,
        values_are_compared,
        first_version_is_kept,
        newer_version_is_refused,
        only_the_last_key_counts,
        read_counts_as_a_write,
        write_counts_as_a_read,
        write_erases_the_read,
        empty_value_is_forgotten,
    ];
    Vec::from(histories.map(|history| end_on_the_stale_side(guarantees, history)))
}

/// Returns scripts in which the stale side has a newer write of a key that resembles the session's.
pub fn similar_keys_are_confused(guarantees: Guarantees) -> Vec<Vec<Step>> {
    let mut scripts = Vec::new();
    for [key, similar] in related_keys() {
        let history = vec![
            session_put(&key, 1),
            session_get(&key),
            connect(2),
            session_get(&similar),
            put(&similar, 2),
            session_get(&similar),
            session_get(&key),
        ];
        scripts.push(end_on_the_stale_side(guarantees, history));
    }
    scripts
}

/// Returns scripts in which the session uses `x` and then many other keys. The stale side catches
/// up on all keys but `x`.
pub fn old_keys_are_forgotten(guarantees: Guarantees) -> Vec<Vec<Step>> {
    // With monotonic writes, each write reads all earlier keys, so there must be few.
    let most_keys = if guarantees.monotonic_writes { 65 } else { 257 };

    let mut scripts = Vec::new();
    for count in long_lengths(most_keys) {
        let keys = numbered_keys(count);

        let mut history = vec![session_put("x", 1), session_get("x")];
        for key in &keys {
            history.extend([session_put(key, 1), session_get(key)]);
        }
        history.push(connect(2));
        for key in &keys {
            history.extend([session_get(key), put(key, 2)]);
        }
        scripts.push(end_on_the_stale_side(guarantees, history));
    }
    scripts
}

/// Returns a script in which a session uses a burst of keys between `x` and `y`. The session then
/// moves to a node that lacks only `x`, and to a node that lacks only `y`.
pub fn memory_is_bounded(guarantees: Guarantees) -> Vec<Step> {
    // With monotonic writes, each write reads all earlier keys, so there must be fewer.
    let key_count = if guarantees.monotonic_writes {
        PAST_A_BATCH as u32
    } else {
        BURST.into()
    };

    let mut script = vec![
        three_nodes(Kind::AP),
        new_session(SESSION, guarantees),
        isolate(1),
        session_put("x", 1),
        session_get("x"),
        session_use_keys(SESSION, key_count),
        session_put("y", 1),
        session_get("y"),
    ];
    for (node, known, missing) in [(2, "y", "x"), (3, "x", "y")] {
        script.push(isolate(node));
        if guarantees.monotonic_writes {
            script.push(write_many(key_count));
        }
        script.extend([put(known, 2), session_get(missing), session_put("z", 1)]);
    }
    script
}
