//! The hidden checks of EX11. What a system answers is settled by the statement but for versions,
//! so that most checks compare histories with those of the reference; presets of quorums are judged
//! by their properties.
//!
//! Steps that write and read say nothing of versions, which have checks of their own: a mistake in their numbers costs once.
//! `notes.md` says which other designs must pass, and what is left open.

mod sessions;
mod systems;
mod words;

use ex11_protocol::{Kind, Level, Script, Step, steps::*};
use proptest::{collection::vec, prelude::*};

judge::checks! {
    crate::driver::Driver;
    words::quorums_meet_exactly_above_n,
    words::strong_quorums_meet,
    words::available_quorums_are_single,
    words::properties_are_those_of_the_name,
    words::pacelc_follows_from_name_and_quorums,
    words::levels_are_ordered_by_strength,
    systems::a_cp_write_needs_its_quorum,
    systems::cp_reads_show_the_latest_write,
    systems::cp_minorities_serve_weak_reads_only,
    systems::a_refused_write_leaves_nothing,
    systems::ap_always_answers,
    systems::ap_converges_after_healing,
    systems::ca_refuses_under_a_partition,
    systems::plain_systems_keep_their_letters,
    systems::versions_rise_with_every_write,
    systems::replicas_are_compared_on_both_sides,
    systems::each_replica_is_listed_with_its_version,
    sessions::sessions_read_their_own_writes,
    sessions::session_reads_are_monotonic,
    sessions::session_writes_are_monotonic,
    sessions::guarantees_are_independent,
    sessions::sessions_refuse_no_more_than_a_cp_system,
}

const KINDS: [Kind; 3] = [Kind::CP, Kind::AP, Kind::CA];
const LEVELS: [Level; 5] = [
    Level::Eventual,
    Level::Session,
    Level::Causal,
    Level::Sequential,
    Level::Linearizable,
];

fn key() -> impl Strategy<Value = String> {
    prop_oneof![3 => Just("x".to_owned()), 1 => Just("y".to_owned())]
}

fn network() -> BoxedStrategy<Step> {
    prop_oneof![
        3 => (1..31_u8).prop_map(partition),
        2 => (0..5_u8).prop_map(connect),
        1 => Just(heal()),
    ]
    .boxed()
}

fn writes() -> BoxedStrategy<Step> {
    (key(), 0..1000_u64).prop_map(|(key, value)| write(key, value)).boxed()
}

/// A system whose write quorums are majorities that all read quorums meet.
fn system(kind: Kind) -> BoxedStrategy<Step> {
    (3..=5_u8)
        .prop_flat_map(move |n| (Just(n), n / 2 + 1..=n))
        .prop_flat_map(move |(n, w)| (n - w + 1..=n).prop_map(move |r| simulate(kind, n, w, r)))
        .boxed()
}

fn history(kind: Kind, step: BoxedStrategy<Step>) -> impl Strategy<Value = Vec<Step>> {
    (system(kind), vec(step, 2..20)).prop_map(|(first, steps)| fitted([vec![first], steps].concat()))
}

/// The same on nodes that the system has, with some on each side of a partition.
fn fitted(mut steps: Vec<Step>) -> Vec<Step> {
    let mut size = 3;
    for step in &mut steps {
        match step {
            Step::simulate { n, .. } => size = *n,
            Step::partition { nodes } => *nodes = (*nodes - 1) % ((1 << size) - 2) + 1,
            Step::connect { node } => *node %= size,
            _ => {}
        }
    }
    steps
}

/// A test case of this exercise's protocol.
type Case<'a> = judge::Case<'a, Script>;
