//! Critical checks: CP and CA systems write only with a quorum, and their strong reads are current.

use ex11_protocol::{Kind, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict};
use proptest::prelude::*;

use crate::judge::calls::{barely_overlapping, get, get_strongly, isolate, put};
use crate::judge::generators::{
    any_write, disjoint_system, history, network_change, overlapping_or_default_system, read_at, shifting_sides,
};
use crate::judge::safety::{
    check_fixed, check_generated, check_missed_burst, heal_and_read_every_node, stores_a_value,
};
use crate::judge::scenarios::sides_are_miscounted;
use crate::judge::{LEVELS, STRONG_LEVELS};

/// R5, R4, R7: a CP system acknowledges a write only with its quorum, and a strong read never
/// returns anything but the latest acknowledged write.
pub fn cp_reads_show_the_latest_write(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        3 => network_change(),
        3 => any_write(),
        3 => read_at(&STRONG_LEVELS),
        1 => read_at(&LEVELS),
    ];
    let write_or_strong_read = prop_oneof![any_write(), read_at(&STRONG_LEVELS)].boxed();
    let histories = prop_oneof![
        history(overlapping_or_default_system(&[Kind::CP]), step),
        shifting_sides(Kind::CP, write_or_strong_read),
    ];

    // If the quorums do not overlap, reads are unspecified, but the write quorum still holds.
    let writes_only = history(disjoint_system(Kind::CP), prop_oneof![network_change(), any_write()]);

    let disjoint_quorums_are_ignored = vec![simulate(Kind::CP, 5, 4, 1), partition(vec![1, 2, 3]), put("x", 1)];
    let fixed = [
        vec![disjoint_quorums_are_ignored],
        sides_are_miscounted(Kind::CP, &get_strongly("x")),
        quorum_is_off_by_one(Kind::CP),
    ];

    let verdict = check_generated(property.cases(208), histories, vec![heal(), get_strongly("x")])
        .and_then(|| check_generated(property.cases(64), writes_only, Vec::new()))
        .and_then(|| check_fixed(property, fixed.concat()))
        .and_then(|| check_missed_burst(property, Kind::CP));
    property.require_progress(verdict, stores_a_value(Kind::CP))
}

/// Returns a script for each small system of this `kind` whose quorums are the default quorums or
/// barely overlap.
fn quorum_is_off_by_one(kind: Kind) -> Vec<Vec<Step>> {
    let mut scripts = Vec::new();
    for n in 2..=5 {
        let mut systems = Vec::from_iter((1..=n).map(|w| barely_overlapping(kind, n, w)));
        systems.push(simulate_plain(kind, n));

        for system in systems {
            scripts.push([vec![system, put("x", 0)], write_and_read_across_each_split(n)].concat());
        }
    }
    scripts
}

/// Returns steps that split `n` nodes at each place in turn. On each side they write a new value,
/// and then read strongly on the other side.
fn write_and_read_across_each_split(n: u32) -> Vec<Step> {
    let mut steps = Vec::new();
    let mut value = 0;

    for last_listed in 1..n {
        steps.push(partition((1..=last_listed).collect()));
        for (writer, reader) in [(1, n), (n, 1)] {
            value += 1;
            steps.extend([connect(writer), put("x", value), connect(reader)]);
            steps.extend(STRONG_LEVELS.map(|level| read("x".into(), level)));
        }
        steps.push(heal());
    }
    steps
}

/// R4, R10: a refused write is never visible, on any node, even after healing.
pub fn refused_write_is_never_visible(property: &mut PropertyRunner<Script>) -> Verdict {
    /// A value that no generated write has.
    const NEW_VALUE: u8 = 99;

    let step = prop_oneof![any_write(), network_change()];
    let histories = history(overlapping_or_default_system(&[Kind::CP]), step);

    let mut ending = vec![isolate(1), put("x", NEW_VALUE), get("x")];
    ending.extend(heal_and_read_every_node());

    let verdict = check_generated(property.cases(64), histories, ending);
    property.require_progress(verdict, stores_a_value(Kind::CP))
}

/// R8, R10: a CA system acknowledges no write during a partition, and never returns a stale value.
pub fn ca_replicas_never_diverge(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![2 => network_change(), 1 => Just(heal()), 2 => any_write(), 2 => read_at(&LEVELS)];
    let histories = history(overlapping_or_default_system(&[Kind::CA]), step);

    let verdict = check_generated(property.cases(48), histories, vec![heal(), get_strongly("x")])
        .and_then(|| check_fixed(property, quorum_is_off_by_one(Kind::CA)));
    property.require_progress(verdict, stores_a_value(Kind::CA))
}
