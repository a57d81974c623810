//! Checks of the timestamps of `LWWRegister`. Times may come from the wall clock, so messages do
//! not quote times.

use std::collections::BTreeMap;

use ex03_protocol::{Response, Script, Slot, Stamp, Step, replica_id, steps::*};
use judge::replicas::Replicas;
use judge::replicas::histories::illustrated;
use judge::replicas::traffic::{REPLICAS, some};
use judge::{PropertyRunner, Verdict, Violation};
use proptest::prelude::*;

use crate::judge::causality::keeps_replicas_and_messages_apart;
use crate::judge::register::{REGISTER, history_write, updates, write};
use crate::judge::{Case, HISTORIES, UNMERGED};

/// Registers whose timestamp is read together with their value.
const STAMPED_REGISTER: Replicas<Script> = Replicas {
    look: |slot| vec![register_timestamp(slot), register_get(slot)],
    ..REGISTER
};

/// R5: each `set` has a larger timestamp than the previous one, with the register's own replica ID.
pub fn timestamps_grow_with_each_set(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![2 => write(UNMERGED), 1 => UNMERGED.prop_map(register_timestamp)];
    property.cases(128).forall(some(step), timestamps_follow_writes)
}

/// R6: a merge keeps the write with the larger timestamp, and a later `set` has a still larger one
/// with its own replica ID.
pub fn register_merge_keeps_the_larger_timestamp(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = updates(REPLICAS).prop_map(with_timestamp_reads);

    let verdict = property
        .cases(128)
        .forall(scripts, illustrated(REGISTER, timestamps_follow_writes));
    verdict.and_then(|| {
        HISTORIES.check(property, STAMPED_REGISTER, [history_write, history_write], |case| {
            timestamps_follow_writes(case)?;
            values_follow_timestamps(case)
        })
    })
}

/// Reads the timestamp after every change, so that the timestamp of each write is known.
fn with_timestamp_reads(updates: Vec<Step>) -> Vec<Step> {
    let mut script = Vec::new();
    for step in updates {
        script.push(step.clone());
        if let Step::register_set { slot, .. } | Step::register_merge { slot, .. } = step {
            script.push(register_timestamp(slot));
        }
    }
    script
}

/// Checks that a timestamp always comes with the same value. Only a `get` that directly follows a
/// read of the same register's timestamp counts.
fn values_follow_timestamps(case: &Case<'_>) -> Result<(), Violation> {
    let mut values = BTreeMap::new();

    let next_steps = case.steps().skip(1);
    for ((_, step, response), (next_at, next_step, next_response)) in case.steps().zip(next_steps) {
        if let (Step::register_timestamp { slot }, Response::register_timestamp(stamp)) = (step, response)
            && *next_step == register_get(*slot)
            && let Response::register_get(Some(value)) = next_response
        {
            let first_value = *values.entry(stamp).or_insert(value);
            if value != first_value {
                let expected = format!("{first_value}, which was read with the same timestamp");
                return Err(Violation::new(next_at, expected, value));
            }
        }
    }
    Ok(())
}

/// The constraints on a register's timestamp.
#[derive(Clone, Default)]
struct Constraints {
    /// The largest timestamp read so far among the writes that the register has observed.
    largest: Option<Stamp>,
    /// Whether the register has observed a write whose timestamp nobody has read. Otherwise the
    /// register's timestamp must equal `largest`.
    has_unread_write: bool,
    /// Whether the register has written since the last merge or read.
    has_just_written: bool,
}

impl Constraints {
    /// Records that the register has merged a state with the constraints `other`.
    fn merge(&mut self, other: Self) {
        self.largest = self.largest.take().max(other.largest);
        self.has_unread_write |= other.has_unread_write;
        self.has_just_written = false;
    }

    /// Checks and records the timestamp that the register in `slot` has returned in the step `at`.
    /// The timestamp of a register that has observed no write is unspecified.
    fn read(&mut self, at: usize, slot: Slot, stamp: &Stamp) -> Result<(), Violation> {
        let has_observed_a_write = self.largest.is_some() || self.has_unread_write;
        if !has_observed_a_write {
            return Ok(());
        }

        if self.has_just_written && stamp.replica != replica_id(slot) {
            let expected = format!("replica ID {:?}", replica_id(slot));
            return Err(Violation::new(at, expected, format!("{:?}", stamp.replica)));
        }

        if let Some(largest) = &self.largest {
            if self.has_just_written && stamp <= largest {
                let expected = format!("a larger timestamp than the observed write of {:?}", largest.replica);
                return Err(Violation::new(at, expected, "an equal or smaller timestamp"));
            }
            if !self.has_unread_write && stamp != largest {
                let expected = format!("the largest observed timestamp, written by {:?}", largest.replica);
                let actual = format!("another timestamp, with replica ID {:?}", stamp.replica);
                return Err(Violation::new(at, expected, actual));
            }
        }

        self.largest = Some(stamp.clone());
        self.has_unread_write = false;
        self.has_just_written = false;
        Ok(())
    }
}

/// Compares each timestamp read with the timestamps of the writes that the register has observed.
fn timestamps_follow_writes(case: &Case<'_>) -> Result<(), Violation> {
    if !keeps_replicas_and_messages_apart(case) {
        return Ok(());
    }

    let mut registers = BTreeMap::<Slot, Constraints>::new();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (&Step::register_set { slot, .. }, _) => {
                let register = registers.entry(slot).or_default();
                register.has_just_written = true;
                register.has_unread_write = true;
            }
            (&Step::register_merge { slot, other }, _) => {
                let other = registers.entry(other).or_default().clone();
                registers.entry(slot).or_default().merge(other);
            }
            (&Step::register_copy { slot, copy }, _) => {
                let mut message = registers.entry(slot).or_default().clone();
                message.has_just_written = false;
                registers.insert(copy, message);
            }
            (&Step::register_timestamp { slot }, Response::register_timestamp(stamp)) => {
                registers.entry(slot).or_default().read(at, slot, stamp)?;
            }
            _ => {}
        }
    }
    Ok(())
}
