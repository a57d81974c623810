//! Checks of `MVReg`, which keeps the causally maximal writes.

use std::collections::{BTreeMap, BTreeSet};

use ex17_protocol::{Response, SIMILAR, Script, Slot, Step, actor, counts_of, steps::*, written};
use judge::replicas::histories::illustrated;
use judge::replicas::traffic::{MESSAGES, REPLICAS, pairs};
use judge::replicas::{self, Replicas};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*, sample::Index};

use crate::judge::{READER, WRITER};

/// More concurrent writes than a `u8` counts. A register compares every pair of them.
const MANY_AUTHORS: u64 = 260;

const REGISTER: Replicas<Script> = Replicas {
    copy: mvreg_copy,
    merge: mvreg_merge,
    look: |c| vec![mvreg_read(c)],
};

/// The clock of a write.
type Counts = BTreeMap<u64, u64>;

/// Generates the clocks of successive writes by three authors. Each write has observed its author's
/// earlier writes and a random subset of the others.
fn history() -> impl Strategy<Value = Vec<Vec<(u64, u64)>>> {
    vec((0..3_u8, any::<u8>()), 2..9).prop_map(|authors| {
        let mut writes = Vec::<Counts>::new();
        let mut own = BTreeMap::<u64, Counts>::new();
        for (author, mask) in authors {
            let clock = own.entry(actor(author, 0)).or_default();
            for (at, write) in writes.iter().enumerate() {
                // Observe only some recent writes, so that others stay concurrent.
                let distance = writes.len() - at;
                if distance <= 3 && (mask >> (2 * distance)) & 1 == 1 {
                    raise(clock, write);
                }
            }
            *clock.entry(actor(author, 0)).or_default() += 1;
            writes.push(clock.clone());
        }
        writes.into_iter().map(|clock| clock.into_iter().collect()).collect()
    })
}

fn raise(clock: &mut Counts, other: &Counts) {
    for (actor, count) in other {
        let mine = clock.entry(*actor).or_default();
        *mine = (*mine).max(*count);
    }
}

/// Returns whether no count of `one` exceeds that of `other`.
fn is_seen_by(one: &Counts, other: &Counts) -> bool {
    one.iter()
        .all(|(actor, count)| other.get(actor).is_some_and(|theirs| count <= theirs))
}

/// Returns whether a real history can produce these clocks: observing a write implies observing its
/// whole past.
fn is_history(writes: &BTreeSet<Counts>) -> bool {
    let implies_its_past = |write: &Counts, actor: &u64, count: &u64| {
        let mut later = writes
            .iter()
            .filter(|other| other.get(actor).is_some_and(|theirs| theirs >= count));
        later.all(|other| is_seen_by(write, other))
    };
    writes
        .iter()
        .all(|write| write.iter().any(|(actor, count)| implies_its_past(write, actor, count)))
}

/// Checks that each read returns the causally maximal writes that the register has received.
fn latest(case: &Case<'_, Script>) -> Result<(), Violation> {
    let writes = case.steps().filter_map(|(_, step, _)| match step {
        Step::mvreg_set { counts, .. } => Some(counts_of(counts)),
        _ => None,
    });
    if !is_history(&writes.collect()) {
        return Ok(());
    }
    let mut received = BTreeMap::<Slot, BTreeSet<Counts>>::new();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::mvreg_set { c, counts }, _) => {
                received.entry(*c).or_default().insert(counts_of(counts));
            }
            (Step::mvreg_merge { c, other }, _) => {
                let incoming = received.get(other).cloned().unwrap_or_default();
                received.entry(*c).or_default().extend(incoming);
            }
            (Step::mvreg_copy { c, copy }, _) => {
                let state = received.get(c).cloned().unwrap_or_default();
                received.insert(*copy, state);
            }
            (Step::mvreg_read { c }, Response::mvreg_read(shown)) => {
                shows_the_latest(at, received.get(c).unwrap_or(&BTreeSet::new()), shown)?;
            }
            _ => {}
        }
    }
    Ok(())
}

fn shows_the_latest(at: usize, received: &BTreeSet<Counts>, shown: &[String]) -> Result<(), Violation> {
    let is_latest = |write: &&Counts| !received.iter().any(|other| other != *write && is_seen_by(write, other));
    let latest = received.iter().filter(is_latest);
    let mut values: Vec<String> = latest
        .map(|clock| written(&clock.iter().map(|(actor, count)| (*actor, *count)).collect::<Vec<_>>()))
        .collect();
    values.sort();
    if values == shown {
        return Ok(());
    }
    Err(Violation::wrong_value(at, values, shown))
}

/// R9: a write replaces exactly the writes whose clocks are before its own.
pub fn a_register_shows_the_latest_writes(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = history().prop_map(|writes| {
        let queries = writes.into_iter().map(|counts| [mvreg_set(0, counts), mvreg_read(0)]);
        queries.flatten().collect::<Vec<Step>>()
    });
    property.cases(128).forall(script, latest).and_then(|| {
        property.every(
            fixed_scripts(|_, write| vec![mvreg_set(0, write), mvreg_read(0)]),
            latest,
        )
    })
}

/// R9: an `MVReg` ignores a write that it already has or that a known write has replaced.
pub fn register_ignores_duplicate_and_stale_writes(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (history(), vec(any::<Index>(), 2..12)).prop_map(|(writes, deliveries)| {
        let queries = deliveries
            .iter()
            .map(|at| [mvreg_set(0, at.get(&writes).clone()), mvreg_read(0)]);
        queries.flatten().collect::<Vec<Step>>()
    });
    property.cases(128).forall(script, latest).and_then(|| {
        let scripts = fixed_scripts(|_, write| vec![mvreg_set(0, write), mvreg_read(0)]);
        let twice = scripts.into_iter().map(|script| [script.clone(), script].concat());
        property.every(twice, latest)
    })
}

/// Generates the merges and messages between two writes.
fn traffic(replicas: Slot) -> impl Strategy<Value = Vec<Step>> {
    vec(
        prop_oneof![REGISTER.merging(0..replicas), REGISTER.messages(0..replicas)],
        0..4,
    )
}

/// Generates scripts in which each write is applied to one replica, in causal order.
fn updates(replicas: Slot) -> impl Strategy<Value = Vec<Step>> {
    (history(), vec((0..replicas, traffic(replicas)), 8)).prop_map(|(writes, deliveries)| {
        let mut script = Vec::new();
        for (counts, (c, traffic)) in writes.into_iter().zip(deliveries) {
            script.push(mvreg_set(c, counts));
            script.extend(traffic);
        }
        script
    })
}

/// R10: a merged register shows, once each, the writes that no other known write has replaced.
pub fn merged_registers_show_the_latest_writes(property: &mut PropertyRunner<Script>) -> Verdict {
    let meeting = pairs(REPLICAS).prop_map(|(c, other)| vec![mvreg_merge(c, other), mvreg_read(c), mvreg_read(other)]);
    let message = MESSAGES.prop_map(|c| vec![mvreg_read(c)]);
    let script = (
        updates(REPLICAS.end),
        vec(prop_oneof![4 => meeting, 1 => message], 1..6),
    )
        .prop_map(|(updates, meetings)| [updates, meetings.concat()].concat());
    property
        .cases(160)
        .forall(script, illustrated(REGISTER, latest))
        .and_then(|| {
            let scripts = fixed_scripts(|c, write| vec![mvreg_set(c, write), mvreg_merge(0, c), mvreg_read(0)]);
            property.every(scripts, illustrated(REGISTER, latest))
        })
        .and_then(|| {
            let mut script = Vec::new();
            for author in 0..MANY_AUTHORS {
                let replica = if author < MANY_AUTHORS / 2 { WRITER } else { READER };
                script.push(mvreg_set(replica, vec![(author, 1)]));
            }
            script.extend([mvreg_merge(READER, WRITER), mvreg_read(READER)]);
            property.burst(&script, latest)
        })
}

/// R18: the merge of two `MVReg` is commutative, associative and idempotent.
pub fn register_merge_obeys_the_laws(property: &mut PropertyRunner<Script>) -> Verdict {
    replicas::laws(property.cases(40), &REGISTER, updates(REPLICAS.end))
}

/// R18: `MVReg` replicas that have observed the same writes show the same values.
pub fn registers_converge(property: &mut PropertyRunner<Script>) -> Verdict {
    replicas::converges(property.cases(40), &REGISTER, updates)
}

/// Returns scripts of concurrent writes followed by one that replaces them all. `deliver` receives
/// a slot other than 0 and the clock of a write.
fn fixed_scripts(deliver: fn(Slot, Vec<(u64, u64)>) -> Vec<Step>) -> Vec<Vec<Step>> {
    // Each write of a group is an author and its count.
    let count_near_a_byte = vec![(1, 1), (2, u64::from(u8::MAX))];
    let over_sixteen_authors = (1..19).map(|author| (author, 1)).collect();
    let mut groups = vec![count_near_a_byte, over_sixteen_authors];
    groups.extend(SIMILAR.step_by(2).map(|c| vec![(actor(c, 0), 1), (actor(c + 1, 0), 1)]));
    let script = |group: Vec<(u64, u64)>| {
        let mut last = group.clone();
        last[1].1 += 1;
        let writes = group.into_iter().map(|entry| vec![entry]).chain([last]);
        writes.zip(1..).flat_map(|(write, c)| deliver(c, write)).collect()
    };
    groups.into_iter().map(script).collect()
}
