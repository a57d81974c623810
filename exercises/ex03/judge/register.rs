//! Checks of `LWWRegister`.

use std::collections::BTreeMap;
use std::ops::Range;

use ex03_protocol::{Response, Script, Slot, Step, replica, steps::*};
use judge::replicas::histories::{OLD, illustrated};
use judge::replicas::traffic::{MESSAGES, REPLICAS, plays_by_the_rules, some, some_meetings};
use judge::replicas::{self, Replicas, Writes};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference};
use proptest::prelude::*;

use crate::judge::progress::non_empty_after;
use crate::judge::{A, B, C, HISTORIES, PAST_8_BITS, PAST_16_BITS, critical_histories};

const REGISTER: Replicas<Script> = Replicas {
    copy: register_copy,
    merge: register_merge,
    look: |c| vec![register_get(c)],
};

fn write(registers: Range<Slot>) -> impl Strategy<Value = Step> {
    registers.prop_map(|c| register_set(c, 0))
}

/// Gives each write a distinct value.
fn numbered(mut script: Vec<Step>) -> Vec<Step> {
    for (step, number) in script.iter_mut().zip(1..) {
        if let Step::register_set { value, .. } = step {
            *value = number;
        }
    }
    script
}

fn updates(registers: Range<Slot>) -> impl Strategy<Value = Vec<Step>> {
    some(REGISTER.among(registers.clone(), write(registers))).prop_map(numbered)
}

/// R5: `get` returns the last value set, or `None` for a new register.
pub fn register_get_returns_the_last_value_set(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = some(prop_oneof![write(0..2), (0..2_u8).prop_map(register_get)]).prop_map(numbered);
    property.cases(128).forall(script, matches_reference)
}

/// R5: each `set` has a larger timestamp than the previous one, with the register's own replica ID.
pub fn timestamps_grow_with_each_set(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = some(prop_oneof![2 => write(0..2), 1 => (0..2_u8).prop_map(register_timestamp)]);
    property.cases(128).forall(script, timestamps)
}

/// R6: a merge keeps the write with the larger timestamp, and a later `set` has a still larger one
/// with its own replica ID.
pub fn register_merge_keeps_the_larger_timestamp(property: &mut PropertyRunner<Script>) -> Verdict {
    // Read after every change, so that the timestamp of each write is known.
    let script = some(REGISTER.among(REPLICAS, write(REPLICAS))).prop_map(|script| {
        let observed = script.into_iter().flat_map(|step| {
            let look = match step {
                Step::register_set { c, .. } | Step::register_merge { c, .. } => Some(register_timestamp(c)),
                _ => None,
            };
            [step].into_iter().chain(look)
        });
        observed.collect::<Vec<Step>>()
    });
    property
        .cases(128)
        .forall(script, illustrated(REGISTER, timestamps))
        .and_then(|| {
            HISTORIES.check(
                property,
                Replicas {
                    look: |c| vec![register_timestamp(c), register_get(c)],
                    ..REGISTER
                },
                [
                    |c, _, value| register_set(c, value),
                    |c, _, value| register_set(c, value),
                ],
                |case| timestamps(case).and_then(|()| values_follow_timestamps(case)),
            )
        })
}

/// Checks that a timestamp always comes with the same value.
fn values_follow_timestamps(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut values = BTreeMap::new();
    for ((_, first, stamp), (at, second, value)) in case.steps().zip(case.steps().skip(1)) {
        if let (Step::register_timestamp { c }, Response::register_timestamp(stamp)) = (first, stamp)
            && *second == register_get(*c)
            && let Response::register_get(Some(value)) = value
        {
            let expected = *values.entry(stamp).or_insert(value);
            ensure!(
                expected == value,
                Violation::new(at, format!("{expected}, which was read with the same timestamp"), value)
            );
        }
    }
    Ok(())
}

type Stamp = (u64, String);

/// The constraints on a register's timestamp.
#[derive(Debug, Clone, Default)]
struct Stamped {
    /// The largest timestamp read so far among the writes that the register has observed.
    largest: Option<Stamp>,
    /// Whether the timestamp must equal `largest`.
    is_known: bool,
    /// Whether the register has written since the last merge or read.
    is_fresh: bool,
    /// Whether the register has observed a write. Until then its timestamp is unspecified.
    is_written: bool,
}

/// Compares each timestamp read with those of the writes that the register has observed.
fn timestamps(case: &Case<'_, Script>) -> Result<(), Violation> {
    if !follows_the_rules(case) {
        return Ok(());
    }
    let mut registers = BTreeMap::<Slot, Stamped>::new();
    let of = |registers: &BTreeMap<Slot, Stamped>, c: &Slot| {
        let new = Stamped {
            is_known: true,
            ..Stamped::default()
        };
        registers.get(c).cloned().unwrap_or(new)
    };
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::register_set { c, .. }, _) => {
                let mut register = of(&registers, c);
                (register.is_fresh, register.is_written, register.is_known) = (true, true, false);
                registers.insert(*c, register);
            }
            (Step::register_merge { c, other }, _) => {
                let (mut mine, theirs) = (of(&registers, c), of(&registers, other));
                mine.largest = mine.largest.max(theirs.largest);
                mine.is_known &= theirs.is_known;
                mine.is_written |= theirs.is_written;
                mine.is_fresh = false;
                registers.insert(*c, mine);
            }
            (Step::register_copy { c, copy }, _) => {
                let mut register = of(&registers, c);
                register.is_fresh = false;
                registers.insert(*copy, register);
            }
            (Step::register_timestamp { c }, Response::register_timestamp(stamp)) => {
                let mut register = of(&registers, c);
                if !register.is_written {
                    continue;
                }
                check_timestamp(at, *c, &register, stamp)?;
                register.largest = Some(stamp.clone());
                (register.is_known, register.is_fresh) = (true, false);
                registers.insert(*c, register);
            }
            _ => {}
        }
    }
    Ok(())
}

fn check_timestamp(at: usize, c: Slot, register: &Stamped, stamp: &Stamp) -> Result<(), Violation> {
    let largest = register.largest.as_ref();
    if register.is_fresh && stamp.1 != replica(c) {
        return Err(Violation::new(
            at,
            format!("replica ID {:?}", replica(c)),
            format!("{:?}", stamp.1),
        ));
    }
    if register.is_fresh
        && let Some(largest) = largest
        && stamp <= largest
    {
        // Times may come from the wall clock, so messages do not quote them.
        let expected = format!("a larger timestamp than the observed write of {:?}", largest.1);
        return Err(Violation::new(at, expected, "an equal or smaller timestamp"));
    }
    if register.is_known
        && let Some(largest) = largest
        && stamp != largest
    {
        let expected = format!("the largest observed timestamp, written by {:?}", largest.1);
        return Err(Violation::new(
            at,
            expected,
            format!("another timestamp, with replica ID {:?}", stamp.1),
        ));
    }
    Ok(())
}

/// Returns whether the script never writes to a copy.
fn follows_the_rules(case: &Case<'_, Script>) -> bool {
    plays_by_the_rules(
        |step| match step {
            Step::register_set { c, .. } => Some((*c, false)),
            Step::register_copy { copy, .. } => Some((*copy, true)),
            _ => None,
        },
        case.steps().map(|(_, step, _)| step),
    )
}

/// R6: a write overrides the writes that its register has observed, and all replicas pick the same
/// winner.
pub fn register_replicas_agree_on_the_last_writer(property: &mut PropertyRunner<Script>) -> Verdict {
    let histories = critical_histories(property, |c| register_set(c, 1));
    let register = prop_oneof![3 => REPLICAS, 1 => MESSAGES];
    let step = prop_oneof![
        3 => REGISTER.among(REPLICAS, write(REPLICAS)),
        1 => register.prop_map(register_get),
    ];
    let script = some_meetings(step, REGISTER.meeting(REPLICAS, register_get));
    property
        .cases(256)
        .forall(script.prop_map(numbered), illustrated(REGISTER, explained_by_one_order))
        .and_then(|| {
            histories.check(
                property,
                REGISTER,
                [
                    |c, _, value| register_set(c, value),
                    |c, _, value| register_set(c, value),
                ],
                explained_by_one_order,
            )
        })
}

fn explained_by_one_order(case: &Case<'_, Script>) -> Result<(), Violation> {
    if !follows_the_rules(case) {
        return Ok(());
    }
    let mut writes = Writes::default();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::register_set { c, value }, _) => {
                let is_unique = writes.value(at, *c, "", *value);
                if !is_unique {
                    return Ok(());
                }
            }
            (Step::register_merge { c, other }, _) => writes.merge(*c, *other),
            (Step::register_copy { c, copy }, _) => writes.copy(*c, *copy),
            (Step::register_get { c }, Response::register_get(shown)) => writes.read(at, *c, "", *shown)?,
            _ => {}
        }
    }
    Ok(())
}

/// R6: a register that was never written does not override a write.
pub fn merging_an_empty_register_keeps_the_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = |(written, into)| {
        vec![
            register_set(written, 1),
            pause(),
            register_merge(into, 1 - into),
            register_get(A),
            register_get(B),
        ]
    };
    property.every(
        [(A, A), (A, B), (B, A), (B, B)].map(script).to_vec(),
        explained_by_one_order,
    )
}

/// R5, R6: a later write wins even if writes come faster than the clock advances.
pub fn register_orders_writes_within_one_clock_tick(property: &mut PropertyRunner<Script>) -> Verdict {
    let rule = "R5: a write gets a greater timestamp than all that its register has seen, even within one clock tick.";
    let rounds = || 1..400_u16;
    let script = prop_oneof![rounds().prop_map(register_follow), rounds().prop_map(register_relay)];
    property
        .cases(24)
        .forall(script.prop_map(|step| vec![step]), |case| {
            for (at, step, response) in case.steps() {
                if let (Step::register_follow { rounds }, Response::register_follow(response))
                | (Step::register_relay { rounds }, Response::register_relay(response)) = (step, response)
                    && response < rounds
                {
                    let expected = format!("the latest write wins in all {rounds} rounds");
                    let violation = Violation::new(at, expected, "an earlier value remains in some rounds");
                    return Err(violation.rule(rule));
                }
            }
            Ok(())
        })
        .and_then(|| {
            // No two writes are concurrent, so the reads are determined. Shrinking would change
            // that.
            let round = |count| {
                [
                    register_set_many(B, count),
                    register_copy(B, OLD),
                    register_merge(C, B),
                    register_merge(A, C),
                    register_get(A),
                    register_set(A, 7),
                    register_merge(A, OLD),
                    register_merge(B, A),
                    register_get(B),
                ]
            };
            let script = [PAST_8_BITS, PAST_16_BITS].map(round).concat();
            property.burst(&script, illustrated(REGISTER, shows_the_latest_write))
        })
}

/// The property of scripts in which each write has observed all earlier ones.
fn shows_the_latest_write(case: &Case<'_, Script>) -> Result<(), Violation> {
    let rule = "R6: a write wins over every write that its register had observed.";
    matches_reference(case).map_err(|violation| violation.rule(rule))
}

/// R11: the merge of two `LWWRegister` is commutative, associative and idempotent.
pub fn register_merge_is_commutative_associative_idempotent(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = replicas::laws(property.cases(96), &REGISTER, updates(REPLICAS));
    property.require_progress(verdict, non_empty_after(&REGISTER, &[register_set(A, 1)]))
}

/// R11: `LWWRegister` replicas that have observed each other's writes hold the same value.
pub fn registers_converge(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = replicas::converges(property.cases(96), &REGISTER, |count| updates(0..count));
    property.require_progress(verdict, non_empty_after(&REGISTER, &[register_set(A, 1)]))
}
