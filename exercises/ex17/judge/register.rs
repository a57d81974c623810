//! Checks of `MVReg`, which keeps the causally latest writes.

use std::collections::BTreeMap;
use std::ops::Range;

use ex17_protocol::{MAIN_ACTOR, SIMILAR, Script, Slot, Step, actor, steps::*};
use judge::replicas::histories::illustrated;
use judge::replicas::traffic::{MESSAGES, REPLICAS, pairs};
use judge::replicas::{self, Replicas};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::collection::{btree_map, vec};
use proptest::prelude::*;

use crate::judge::register_model::{Clock, shows_the_latest_writes};
use crate::judge::{READER, WRITER};

/// The most writes in a generated history.
const MAX_WRITES: usize = 8;
/// The number of earlier writes that an author may learn of before writing. Older writes reach the
/// author only indirectly, so that some stay concurrent.
const RECENT_WRITES: usize = 3;

const REGISTER: Replicas<Script> = Replicas {
    copy: mvreg_copy,
    merge: mvreg_merge,
    look: |slot| vec![mvreg_read(slot)],
};

/// Returns the step that gives the register in `slot` the write with this `clock`.
fn set(slot: Slot, clock: &Clock) -> Step {
    mvreg_set(slot, Vec::from_iter(clock.clone()))
}

/// A write of a generated history, before its clock is known.
#[derive(Debug, Clone)]
struct PlannedWrite {
    author: Slot,
    /// Whether the author has observed each recent write of the history, the latest first.
    observes: [bool; RECENT_WRITES],
}

/// Generates the clocks of successive writes by three authors.
fn history() -> impl Strategy<Value = Vec<Clock>> {
    let write = (REPLICAS, any::<[bool; RECENT_WRITES]>());
    let write = write.prop_map(|(author, observes)| PlannedWrite { author, observes });
    vec(write, 2..=MAX_WRITES).prop_map(assign_clocks)
}

/// Returns the clock of each write of `plan`: the maximum of the author's previous clock and the
/// observed clocks, plus one event of the author.
fn assign_clocks(plan: Vec<PlannedWrite>) -> Vec<Clock> {
    let mut writes = Vec::<Clock>::new();
    let mut clock_by_author = BTreeMap::<Slot, Clock>::new();

    for planned in plan {
        let clock = clock_by_author.entry(planned.author).or_default();
        for (recent, is_observed) in writes.iter().rev().zip(planned.observes) {
            if is_observed {
                merge_clock(clock, recent);
            }
        }

        *clock.entry(actor(planned.author, MAIN_ACTOR)).or_default() += 1;
        writes.push(clock.clone());
    }
    writes
}

/// Raises each count of `clock` to at least the count in `other`.
fn merge_clock(clock: &mut Clock, other: &Clock) {
    for (&actor, &other_count) in other {
        let count = clock.entry(actor).or_default();
        *count = other_count.max(*count);
    }
}

/// Returns a script that gives one register each of the `writes`, and reads after each.
fn set_and_read(writes: Vec<Clock>) -> Vec<Step> {
    let mut script = Vec::new();
    for write in &writes {
        script.extend([set(WRITER, write), mvreg_read(WRITER)]);
    }
    script
}

/// R9: `MVReg::set` replaces exactly the writes whose clocks are before its own.
pub fn a_register_shows_the_latest_writes(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = history().prop_map(set_and_read);
    let fixed = fixed_histories().into_iter().map(set_and_read);

    let verdict = property.cases(96).forall(scripts, shows_the_latest_writes);
    verdict.and_then(|| property.corners(|property| property.every(fixed, shows_the_latest_writes)))
}

/// Generates writes to the registers in `slots`, each followed by merges and messages. Each
/// register writes as its own actor, and a write has observed all that its register had.
fn changes(slots: Range<Slot>) -> impl Strategy<Value = Vec<Step>> {
    let exchange = prop_oneof![REGISTER.merging(slots.clone()), REGISTER.messages(slots.clone())];

    vec((slots, vec(exchange, 0..4)), 2..=MAX_WRITES).prop_map(|writes| {
        let mut observed = BTreeMap::<Slot, Clock>::new();
        let mut script = Vec::new();
        for (author, exchanges) in writes {
            let clock = observed.entry(author).or_default();
            *clock.entry(actor(author, MAIN_ACTOR)).or_default() += 1;
            script.push(set(author, clock));

            for exchange in exchanges {
                record_exchange(&mut observed, &exchange);
                script.push(exchange);
            }
        }
        script
    })
}

/// Updates the clock that each register has `observed`, after a merge or a copy.
fn record_exchange(observed: &mut BTreeMap<Slot, Clock>, exchange: &Step) {
    match *exchange {
        Step::mvreg_merge { slot, other } => {
            let incoming = observed.entry(other).or_default().clone();
            merge_clock(observed.entry(slot).or_default(), &incoming);
        }
        Step::mvreg_copy { slot, copy } => {
            let clock = observed.entry(slot).or_default().clone();
            observed.insert(copy, clock);
        }
        _ => {}
    }
}

/// Returns `changes` with a read after each write, since a later merge could hide a wrong `set`.
fn reading_each_write(changes: Vec<Step>) -> Vec<Step> {
    let mut script = Vec::new();
    for step in changes {
        let read = match step {
            Step::mvreg_set { slot, .. } => Some(mvreg_read(slot)),
            _ => None,
        };
        script.push(step);
        script.extend(read);
    }
    script
}

/// Generates a few reads: of both registers after a merge, or of a message.
fn final_reads() -> impl Strategy<Value = Vec<Step>> {
    let merge_and_read = pairs(REPLICAS)
        .prop_map(|(receiver, sender)| vec![mvreg_merge(receiver, sender), mvreg_read(receiver), mvreg_read(sender)]);
    let read_message = MESSAGES.prop_map(|message| vec![mvreg_read(message)]);

    let groups = vec(prop_oneof![4 => merge_and_read, 1 => read_message], 1..6);
    groups.prop_map(|groups| groups.concat())
}

/// R10, R17: after `set` and `merge`, `read` returns once each known write that no known write has
/// replaced.
pub fn merged_registers_show_the_latest_writes(property: &mut PropertyRunner<Script>) -> Verdict {
    let observed_changes = changes(REPLICAS).prop_map(reading_each_write);
    let scripts = (observed_changes, final_reads()).prop_map(|(changes, reads)| [changes, reads].concat());
    let predicate = illustrated(REGISTER, shows_the_latest_writes);

    let verdict = property.cases(128).forall(scripts, &predicate);
    verdict
        .and_then(|| replicas::laws(property.cases(40), &REGISTER, changes(REPLICAS)))
        .and_then(|| replicas::converges(property.cases(40), &REGISTER, |count| changes(0..count)))
        .and_then(|| register_corners(property))
}

/// R10: an `MVReg` shows the latest writes with many authors, with similar ones, and with high counts.
pub fn register_handles_many_authors(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = Vec::from_iter(fixed_histories().into_iter().map(set_and_read));
    scripts.extend(fixed_histories().into_iter().map(merge_and_read));
    for slot in SIMILAR.step_by(2) {
        let confuses_similar_authors = Clock::from([(actor(slot, MAIN_ACTOR), 1), (actor(slot + 1, MAIN_ACTOR), 1)]);
        let history = resolved_conflict(confuses_similar_authors);
        scripts.extend([set_and_read(history.clone()), merge_and_read(history)]);
    }

    property
        .corners(|property| property.every(scripts, shows_the_latest_writes))
        .and_then(|| register_corners(property))
}

/// Helper: checks registers that merge the writes of many authors, and writes with high counts.
fn register_corners(property: &mut PropertyRunner<Script>) -> Verdict {
    /// A register may compare every pair of writes in each call.
    const QUICK: Slot = 65;

    let fixed = unusual_counts().map(conflict_among_replicas);
    property
        .corners(|property| property.every(fixed, illustrated(REGISTER, shows_the_latest_writes)))
        .and_then(|| property.burst(QUICK, Slot::MAX, full_register_drops_writes, matches_reference))
}

/// Generates the clocks of concurrent writes, each by another author.
fn concurrent_writes() -> impl Strategy<Value = Vec<Clock>> {
    let counts = btree_map(1..6_u64, 1..4_u64, 2..5);
    let clocks = counts.prop_map(|counts| Vec::from_iter(counts.into_iter().map(|count| Clock::from([count]))));
    clocks.prop_shuffle()
}

/// R10: `MVReg::merge` keeps the concurrent writes of both registers.
pub fn register_merge_keeps_concurrent_writes(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = concurrent_writes().prop_map(merge_and_read);
    property
        .cases(16)
        .forall(scripts, illustrated(REGISTER, shows_the_latest_writes))
}

/// R10: `MVReg::merge` drops each write that a write of the other register has replaced.
pub fn register_merge_drops_replaced_writes(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = history().prop_shuffle().prop_map(merge_and_read);
    property
        .cases(64)
        .forall(scripts, illustrated(REGISTER, shows_the_latest_writes))
}

/// R10, R17: after `MVReg::merge`, a write that both registers have shows once.
pub fn register_merge_shows_a_shared_write_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = concurrent_writes().prop_map(|writes| {
        vec![
            set(WRITER, &writes[0]),
            set(READER, &writes[1]),
            mvreg_merge(READER, WRITER),
            mvreg_merge(WRITER, READER),
            mvreg_merge(READER, WRITER),
            mvreg_read(WRITER),
            mvreg_read(READER),
        ]
    });
    property
        .cases(8)
        .forall(scripts, illustrated(REGISTER, shows_the_latest_writes))
}

/// Returns a script that gives each of the `writes` to a new register. The register in slot 0
/// merges each new register, and is read after each merge.
fn merge_and_read(writes: Vec<Clock>) -> Vec<Step> {
    const COLLECTOR: Slot = 0;

    let mut script = Vec::new();
    for (write, slot) in writes.iter().zip(COLLECTOR + 1..) {
        script.extend([set(slot, write), mvreg_merge(COLLECTOR, slot), mvreg_read(COLLECTOR)]);
    }
    script
}

/// Returns a script that merges the concurrent writes of `authors` registers. The first register
/// then replaces all writes but the last, which it has not observed.
fn full_register_drops_writes(authors: Slot) -> Vec<Step> {
    const FIRST: Slot = 0;
    let last = authors - 1;
    let first_event = |author: Slot| (u64::from(author), 1);

    let mut script = Vec::from_iter((FIRST..=last).map(|author| set(author, &Clock::from([first_event(author)]))));
    script.extend(gather(FIRST..last));
    script.extend([mvreg_merge(last, FIRST), mvreg_read(last)]);

    let mut replacing = Clock::from_iter((FIRST..last).map(first_event));
    replacing.insert(FIRST.into(), 2);
    script.extend([set(FIRST, &replacing), mvreg_merge(last, FIRST), mvreg_read(last)]);
    script
}

/// Returns the merges that bring the writes of all `slots` to the first. Halves are merged, because
/// merging the registers one by one takes cubic time in a naive design.
fn gather(slots: Range<Slot>) -> Vec<Step> {
    if slots.len() < 2 {
        return Vec::new();
    }
    let Range { start, end } = slots;
    let middle = start.midpoint(end);
    [
        gather(start..middle),
        gather(middle..end),
        vec![mvreg_merge(start, middle)],
    ]
    .concat()
}

/// Returns a script in which each author in `counts` writes that many times to a register of its own,
/// which the register in slot 0 merges. The second author then merges that register, and writes again.
/// Unlike in `merge_and_read`, each clock has only what its register has observed, and one more event.
fn conflict_among_replicas(counts: Clock) -> Vec<Step> {
    const COLLECTOR: Slot = 0;
    const RESOLVER: Slot = COLLECTOR + 2;
    let collect = |slot| [mvreg_merge(COLLECTOR, slot), mvreg_read(COLLECTOR)];

    let mut script = Vec::new();
    for ((&author, &count), slot) in counts.iter().zip(COLLECTOR + 1..) {
        script.extend((1..=count).map(|event| set(slot, &Clock::from([(author, event)]))));
        script.extend(collect(slot));
    }

    script.extend([
        mvreg_merge(RESOLVER, COLLECTOR),
        set(RESOLVER, &resolving_write(counts)),
    ]);
    script.extend(collect(RESOLVER));
    script
}

/// Returns histories with unusual clocks, in which one write replaces several concurrent writes.
fn fixed_histories() -> Vec<Vec<Clock>> {
    unusual_counts().map(resolved_conflict).into()
}

/// Returns the counts of some authors, with a high count, many authors, or the author 0.
fn unusual_counts() -> [Clock; 3] {
    const PAST_SIXTEEN: u64 = 18;

    let count_wraps = Clock::from([(1, 1), (2, u64::from(u8::MAX))]);
    let keeps_sixteen_authors = (1..=PAST_SIXTEEN).map(|author| (author, 1)).collect();
    let ignores_author_0 = Clock::from([(0, 1), (1, 1)]);

    [count_wraps, keeps_sixteen_authors, ignores_author_0]
}

/// Returns a history in which each author in `counts` makes a concurrent write with its count. The
/// second author then observes all these writes, and writes again.
fn resolved_conflict(counts: Clock) -> Vec<Clock> {
    let mut writes = Vec::new();
    for (&author, &count) in &counts {
        writes.push(Clock::from([(author, count)]));
    }

    writes.push(resolving_write(counts));
    writes
}

/// Returns the clock of a write by the second author in `counts`, who has observed all these events.
fn resolving_write(mut counts: Clock) -> Clock {
    if let Some(count_of_second_author) = counts.values_mut().nth(1) {
        *count_of_second_author += 1;
    }
    counts
}
