//! Systems under partitions: what is refused, what is read, and what is left after healing.

use ex11_protocol::{Kind, Level, Response, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::{Case, KINDS, LEVELS, fitted, history, key, network, system, writes};

const STRONG: [Level; 2] = [Level::Sequential, Level::Linearizable];
const WEAK: [Level; 3] = [Level::Eventual, Level::Session, Level::Causal];

fn reads(levels: &'static [Level]) -> BoxedStrategy<Step> {
    (key(), select(levels))
        .prop_map(|(key, level)| read(key, level))
        .boxed()
}

/// R3, R4: a CP write is acknowledged by all nodes in reach, or refused with the quorum and the nodes in reach.
pub fn a_cp_write_needs_its_quorum(property: &mut PropertyRunner<Script>) -> Verdict {
    property.forall(
        history(Kind::CP, prop_oneof![network(), writes()].boxed()),
        matches_reference,
    )
}

/// R4, R5, R7: whatever the partitions, a strong read of a CP system shows the latest acknowledged write, or is refused.
pub fn cp_reads_show_the_latest_write(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![network(), writes(), reads(&STRONG)].boxed();
    let script = history(Kind::CP, step).prop_map(|steps| {
        // Whichever side the client was on when the partition ended, nothing is lost.
        let queries = ["x", "y"].map(|key| read(key.to_owned(), Level::Linearizable));
        [steps, vec![heal()], queries.to_vec()].concat()
    });
    property.forall(script, matches_reference)
}

/// R5, R10: without a quorum of reads, a CP system answers weak reads with what is in reach, and refuses strong ones.
pub fn cp_minorities_serve_weak_reads_only(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![network(), writes(), reads(&WEAK), reads(&LEVELS)].boxed();
    property.forall(history(Kind::CP, step), matches_reference)
}

/// R4, R10: nobody ever reads a write that was refused.
pub fn a_refused_write_leaves_nothing(property: &mut PropertyRunner<Script>) -> Verdict {
    let x = || "x".to_owned();
    let middle = vec(prop_oneof![writes(), network()], 1..6);
    let script = (system(Kind::CP), middle).prop_map(move |(first, middle)| {
        let minority = vec![partition(1), write(x(), 7000), read(x(), Level::Eventual)];
        let ending = vec![heal(), read(x(), Level::Linearizable)];
        fitted([vec![first], middle, minority, ending].concat())
    });
    property.cases(128).forall(script, matches_reference)
}

/// R6, R10: an AP system answers everything, from the nodes in reach, whatever its quorums and the level.
pub fn ap_always_answers(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![network(), writes(), reads(&LEVELS)].boxed();
    property.forall(history(Kind::AP, step), matches_reference)
}

/// R6, R7: after healing all replicas hold the latest write of each key, from whichever side it came.
pub fn ap_converges_after_healing(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![2 => network(), 3 => writes()].boxed();
    let script = (history(Kind::AP, step), 0..5_u8, 1..31_u8).prop_map(|(steps, node, side)| {
        // Another partition shows what a few replicas hold.
        let queries = ["x", "y"].map(|key| read(key.to_owned(), Level::Eventual));
        fitted([steps, vec![heal(), partition(side), connect(node)], queries.to_vec()].concat())
    });
    property.forall(script, matches_reference)
}

/// R8, R10: a CA system refuses reads and writes while there is a partition, and works otherwise.
pub fn ca_refuses_under_a_partition(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![1 => network(), 1 => Just(heal()), 2 => writes(), 2 => reads(&LEVELS)].boxed();
    property.forall(history(Kind::CA, step), matches_reference)
}

/// R3: without quorums of their own, CP refuses in a minority, AP answers there, and CA answers nowhere.
pub fn plain_systems_keep_their_letters(property: &mut PropertyRunner<Script>) -> Verdict {
    let x = || "x".to_owned();
    let systems = KINDS.iter().flat_map(|kind| [3, 5].map(|n| simulate_plain(*kind, n)));
    let scripts = systems.map(|first| {
        let calm = vec![first, write(x(), 1), read(x(), Level::Linearizable)];
        let split = vec![partition(1), write(x(), 2), heal(), read(x(), Level::Linearizable)];
        [calm, split].concat()
    });
    property.every(scripts.collect(), writes_are_refused_alike)
}

/// What a refused write tells of its quorum depends on the `w` of `strong`, which is free.
fn writes_are_refused_alike(case: &Case<'_>) -> Result<(), Violation> {
    for ((at, _, seen), right) in case.steps().zip(case.expected()) {
        let agrees = match (seen, right) {
            (Response::write(seen), Response::write(right)) => seen.is_ok() == right.is_ok(),
            (seen, right) => seen == right,
        };
        if !agrees {
            return Err(Violation::at(
                at,
                "the answer differs, and not only in how a write is refused",
            ));
        }
    }
    Ok(())
}

/// R5, R10: the version of a write is above all earlier ones, of whichever key and side, and is read with its value.
pub fn versions_rise_with_every_write(property: &mut PropertyRunner<Script>) -> Verdict {
    let writing = (key(), 0..1000_u64).prop_map(|(key, value)| write_version(key, value));
    let step = prop_oneof![2 => network(), 3 => writing, 2 => key().prop_map(read_version)].boxed();
    property.forall(history(Kind::AP, step), matches_reference)
}

/// R7: replicas agree if those of both sides do.
pub fn replicas_are_compared_on_both_sides(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![network(), writes(), key().prop_map(check)].boxed();
    property.forall(history(Kind::AP, step), matches_reference)
}

/// R7: every replica is listed by its name, with the version that it holds, or with 0.
pub fn each_replica_is_listed_with_its_version(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![network(), writes(), key().prop_map(versions)].boxed();
    property.forall(history(Kind::AP, step), matches_reference)
}
