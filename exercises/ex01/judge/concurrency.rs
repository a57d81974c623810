//! Checks of a ring that two threads share, under controlled schedules.
//!
//! Only `&self` methods can overlap, so a race needs shared state such as a cache or a lazy index.

use ex01_protocol::{NodeNumber, Script, Step, key, steps::*};
use judge::{PropertyRunner, Verdict};
use runner::schedule::Schedule;

use crate::judge::progress::require_spread;
use crate::judge::{RING, TWO_COPIES, ring};

const VIRTUAL_NODES: u16 = 2;
const MEMBERS: [NodeNumber; 5] = [0, 1, 2, 3, 4];
/// Nodes that are not among the [`MEMBERS`].
const NEWCOMERS: [NodeNumber; 2] = [5, 6];

/// Returns the step that looks up the key with this index.
fn look_up(index: u16) -> Step {
    holders(RING, key(index))
}

/// Returns the step in which two threads look up the keys with these indices.
fn race(first_index: u16, second_index: u16) -> Step {
    race_lookups(RING, key(first_index), key(second_index), Schedule::default())
}

/// Returns a script that runs `steps` on a ring of the [`MEMBERS`].
fn on_ring(steps: &[Step]) -> Vec<Step> {
    let mut script = ring(RING, VIRTUAL_NODES, TWO_COPIES, &MEMBERS);
    script.extend_from_slice(steps);
    script
}

/// R11: `lookup` returns the same nodes from two threads as from one.
pub fn concurrent_lookups_match_sequential_lookups(property: &mut PropertyRunner<Script>) -> Verdict {
    let index_is_read_half_built = on_ring(&[race(0, 1), look_up(0), look_up(1)]);
    let cache_hit_meets_a_miss = on_ring(&[look_up(2), race(2, 3), look_up(3), look_up(2)]);
    let entry_is_read_half_written = on_ring(&[look_up(4), race(5, 5), look_up(5), look_up(4)]);
    let index_is_read_before_its_refresh = on_ring(&[
        look_up(6),
        remove_node(RING, MEMBERS[2]),
        add_node(RING, NEWCOMERS[0]),
        race(6, 7),
        look_up(6),
        look_up(7),
    ]);

    let verdict = property.atomic(vec![
        index_is_read_half_built,
        cache_hit_meets_a_miss,
        entry_is_read_half_written,
        index_is_read_before_its_refresh,
        stale_index_is_read_after_all_members_change(),
    ]);
    require_spread(property, verdict)
}

/// Returns a script that replaces all members before a race, so that a stale answer is wrong under
/// every labelling.
fn stale_index_is_read_after_all_members_change() -> Vec<Step> {
    let mut script = on_ring(&[look_up(0)]);
    script.extend(NEWCOMERS.map(|newcomer| add_node(RING, newcomer)));
    script.extend(MEMBERS.map(|member| remove_node(RING, member)));
    script.extend([race(0, 1), look_up(0), look_up(1)]);
    script
}
