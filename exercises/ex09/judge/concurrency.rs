//! Checks of concurrent operations.
//!
//! There are many short programs, because races occur only while tasks overlap and short histories
//! are quick to check.

use ex09_protocol::{Action, Answered, Reply, Response, Script, Step, steps::*};
use judge::history::{self, Recorded, Sequential};
use judge::{PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*, sample::select};

/// The sequential model of the three keys.
#[derive(Debug, Clone, Default, PartialEq, Eq, Hash)]
struct Keys {
    x: u16,
    y: u16,
    z: Option<u16>,
}

impl Keys {
    fn value(&self, key: &str) -> Option<u16> {
        match key {
            "x" => Some(self.x),
            "y" => Some(self.y),
            _ => self.z,
        }
    }

    fn with(&self, key: &str, value: u16) -> Self {
        let mut keys = self.clone();
        match key {
            "x" => keys.x = value,
            "y" => keys.y = value,
            _ => keys.z = Some(value),
        }
        keys
    }
}

impl Sequential for Keys {
    type Operation = Action;
    type Returned = Reply;

    fn step(&self, act: &Action, reply: &Reply) -> Option<Self> {
        let (after, right) = match act {
            Action::Put(key, value) => (self.with(key, *value), Reply::Written),
            Action::Get(key) => (self.clone(), Reply::Values(vec![self.value(key)])),
            Action::GetBoth => (self.clone(), Reply::Values(vec![Some(self.x), Some(self.y)])),
            Action::Swap(key, from, to) if self.value(key) == Some(*from) => (self.with(key, *to), Reply::Held(true)),
            Action::SwapBoth(from, to) if self.x == *from => (self.with("x", *to).with("y", *to), Reply::Held(true)),
            Action::Create(to) if self.z.is_none() => (self.with("z", *to), Reply::Held(true)),
            Action::Swap(..) | Action::SwapBoth(..) | Action::Create(_) => (self.clone(), Reply::Held(false)),
            Action::Remove => (
                Self {
                    z: None,
                    ..self.clone()
                },
                Reply::Removed(self.z.is_some()),
            ),
        };
        (*reply == right).then_some(after)
    }
}

fn act() -> impl Strategy<Value = Action> {
    let key = || select(vec!["x", "y"]).prop_map(str::to_owned);
    let any_key = select(vec!["x", "y", "z"]).prop_map(str::to_owned);
    // Few values: most comparisons have a chance to hold.
    let value = || 0..3_u16;
    prop_oneof![
        1 => (key(), value()).prop_map(|(key, value)| Action::Put(key, value)),
        2 => any_key.prop_map(Action::Get),
        3 => (key(), value(), value()).prop_map(|(key, from, to)| Action::Swap(key, from, to)),
        3 => (value(), value()).prop_map(|(from, to)| Action::SwapBoth(from, to)),
        2 => Just(Action::GetBoth),
        2 => value().prop_map(Action::Create),
        2 => Just(Action::Remove),
    ]
}

/// R12: each concurrent operation takes effect at one instant between its call and its response.
pub fn concurrent_operations_are_linearizable(property: &mut PropertyRunner<Script>) -> Verdict {
    let programs = (2..5_usize).prop_flat_map(|tasks| vec(vec(act(), 4..11), tasks));
    property
        .cases(160)
        .forall(programs.prop_map(|programs| vec![together(programs)]), |case| {
            for (at, _, seen) in case.steps() {
                let Response::together(calls) = seen else { continue };
                let recorded = calls.iter().map(|call| {
                    let Answered { act, reply } = call.value.clone();
                    Recorded {
                        client: call.program,
                        operation: act,
                        returned: reply,
                        called_at: call.called,
                        returned_at: call.returned,
                    }
                });
                let history: Vec<Recorded<Action, Reply>> = recorded.collect();
                history::check(at, Keys::default(), &history)?;
            }
            Ok(())
        })
}

/// R12: concurrent compare-and-swap increments lose no update.
pub fn no_increment_is_lost(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (3..6_u8, 100..250_u8).prop_map(|(tasks, times)| vec![count_up(tasks, times)]);
    // A window of a few instructions is met once in some thousand increments.
    property.cases(70).forall(script, |case| {
        for (at, step, seen) in case.steps() {
            if let (Step::count_up { tasks, times }, Response::count_up(count)) = (step, seen) {
                let right = u64::from(*tasks) * u64::from(*times);
                if *count != right {
                    return Err(Violation::new(
                        at,
                        format!("a counter of {right}"),
                        if *count < right {
                            "a lower counter"
                        } else {
                            "a higher counter"
                        },
                    ));
                }
            }
        }
        Ok(())
    })
}

/// R8, R12: a watch delivers the commits of concurrent writers once each, in the order of
/// revisions.
pub fn concurrent_commits_are_delivered_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (3..6_u8, 100..250_u8).prop_map(|(tasks, times)| vec![concurrent_puts(tasks, times)]);
    property.cases(80).forall(script, |case| {
        for (at, _, seen) in case.steps() {
            let Response::concurrent_puts((written, delivered)) = seen else {
                continue;
            };
            if written.windows(2).any(|pair| pair[0] == pair[1]) {
                return Err(Violation::new(
                    at,
                    "a new revision for each write",
                    "two writes share a revision",
                ));
            }
            if delivered.windows(2).any(|pair| pair[0] >= pair[1]) {
                return Err(Violation::new(
                    at,
                    "strictly increasing revisions",
                    "a repeated or decreasing revision",
                ));
            }
            if written != delivered {
                return Err(Violation::new(
                    at,
                    format!("one event for each of the {} writes", written.len()),
                    "missing or extra events",
                ));
            }
        }
        Ok(())
    })
}
