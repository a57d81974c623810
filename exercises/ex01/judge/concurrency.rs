//! Checks of a ring that two threads share, under controlled schedules.
//!
//! Only `&self` methods can overlap, so a race needs shared state such as a cache or a lazy index.

use ex01_protocol::{Script, Step, key, steps::*};
use judge::{PropertyRunner, Verdict};
use runner::schedule::Schedule;

use crate::judge::progress::require_an_owner;
use crate::judge::{RING, TWO_COPIES, ring};

/// Returns a script that runs `steps` on a ring of five nodes, and then looks up `keys` again.
fn script(steps: &[Step], keys: [u16; 2]) -> Vec<Step> {
    [
        ring(RING, 2, TWO_COPIES, &[0, 1, 2, 3, 4]),
        steps.to_vec(),
        keys.map(|i| holders(RING, key(i))).into(),
    ]
    .concat()
}

/// R11: concurrent lookups return the same nodes as lookups from one thread.
pub fn concurrent_lookups_match_sequential_lookups(property: &mut PropertyRunner<Script>) -> Verdict {
    let race = |a, b| race_lookups(RING, key(a), key(b), Schedule::default());
    let warm = |i| holders(RING, key(i));
    let scripts = vec![
        script(&[race(0, 1)], [0, 1]),
        script(&[warm(2), race(2, 3)], [3, 2]),
        script(&[warm(4), race(5, 5)], [5, 4]),
        script(&[warm(6), remove_node(RING, 2), add_node(RING, 5), race(6, 7)], [6, 7]),
    ];
    let verdict = property.atomic(scripts);
    require_an_owner(property, verdict)
}

/// R11: while a node joins under a `RwLock`, a reader sees the old ring or the new one.
pub fn readers_see_the_ring_before_or_after_a_change(property: &mut PropertyRunner<Script>) -> Verdict {
    let joining = race_join(RING, 5, key(0), Schedule::default());
    let verdict = property.atomic(vec![script(&[holders(RING, key(0)), joining], [0, 1])]);
    require_an_owner(property, verdict)
}
