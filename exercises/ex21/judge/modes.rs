//! How many followers a write waits for, and how far behind they are.

use std::collections::{BTreeMap, BTreeSet};

use ex21_protocol::{Answer, Mode, Response, Script, Step, name, steps::*};
use judge::{PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{collection::vec, prelude::*};

use crate::judge::{Case, LONG};

/// Lags that are never as long as some waits of fifty.
pub fn some_lags(followers: std::ops::Range<usize>) -> impl Strategy<Value = Vec<u16>> {
    vec((0..6_u16).prop_map(|lag| 25 + 50 * lag), followers)
}

/// One of the three modes; enough followers are there if they are two.
pub fn any_mode() -> impl Strategy<Value = Mode> {
    prop_oneof![
        Just(Mode::Synchronous),
        Just(Mode::Asynchronous),
        (0..3_u8).prop_map(Mode::SemiSynchronous),
    ]
}

/// A cluster, then steps.
fn within(
    mode: impl Strategy<Value = Mode>,
    lags: impl Strategy<Value = Vec<u16>>,
    steps: impl Strategy<Value = Step>,
    longest: usize,
) -> impl Strategy<Value = Vec<Step>> {
    (mode, lags, vec(steps, 1..longest)).prop_map(|(mode, lags, steps)| [vec![lead(mode, lags)], steps].concat())
}

/// R4: when a synchronous write returns, every node has it.
pub fn synchronous_writes_are_everywhere(property: &mut PropertyRunner<Script>) -> Verdict {
    let key = || 0..2_u8;
    let steps = prop_oneof![1 => key().prop_map(put), 2 => key().prop_map(copies)];
    let script = within(Just(Mode::Synchronous), some_lags(0..4), steps, 10);
    property.cases(64).forall(script, matches_reference)
}

/// R5: an asynchronous write returns before any follower has it.
pub fn asynchronous_writes_do_not_wait(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = within(Just(Mode::Asynchronous), some_lags(1..4), Just(put_timed(0)), 4);
    property.cases(16).forall(script, waits_for_no_more)
}

/// R6, R22: a semi-synchronous write returns when `min_acks` followers have it, not when all have.
pub fn semi_synchronous_writes_wait_for_no_more(property: &mut PropertyRunner<Script>) -> Verdict {
    // Far apart: when exactly a write arrives after a lag is open, so a follower may be some hundred milliseconds late.
    let lags = Just(vec![25, 525, 1525, 4525]).prop_shuffle();
    let mode = (0..4_u8).prop_map(Mode::SemiSynchronous);
    let script = within(mode, lags, Just(put_timed(0)), 3);
    property.cases(32).forall(script, waits_for_no_more)
}

/// How many of so many followers have a write when it is confirmed.
pub fn acks(mode: Mode, followers: usize) -> usize {
    match mode {
        Mode::Synchronous => followers,
        Mode::Asynchronous => 0,
        Mode::SemiSynchronous(acks) => usize::from(acks),
    }
}

/// Whether every write of a script finds enough followers. What becomes of a write that was refused is open.
pub fn are_enough(case: &Case<'_>) -> bool {
    let (mut nodes, mut needed) = (BTreeSet::new(), 0);
    for (_, step, _) in case.steps() {
        match step {
            Step::lead { mode, lags } => {
                nodes = (0..=lags.len() as u8).collect();
                needed = if let Mode::SemiSynchronous(acks) = mode {
                    *acks
                } else {
                    0
                };
            }
            Step::join { node, .. } => {
                nodes.insert(*node);
            }
            Step::lose { node } | Step::retire { node } => {
                nodes.remove(node);
            }
            Step::put { .. } | Step::put_together { .. } if nodes.len() <= usize::from(needed) => return false,
            _ => {}
        }
    }
    true
}

/// Where every write finds enough followers all is determined, but who is elected.
pub fn matches_if_enough_followers(case: &Case<'_>) -> Result<(), Violation> {
    if !are_enough(case) {
        return Ok(());
    }
    let expected = case.expected();
    // Where several nodes have all writes any of them may lead.
    let mut steps = case.steps().filter(|(_, step, _)| !matches!(step, Step::elect {}));
    match steps.find(|(at, _, seen)| **seen != expected[*at]) {
        Some((at, _, _)) => Err(Violation::at(at, "the call returned a different value than expected")),
        None => Ok(()),
    }
}

/// A write is over before the next follower has it that it need not wait for; also if it waits for one after another.
fn waits_for_no_more(case: &Case<'_>) -> Result<(), Violation> {
    let mut limit = None;
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (Step::lead { mode, lags }, _) => {
                let mut lags: Vec<u64> = lags.iter().copied().map(u64::from).collect();
                lags.sort_unstable();
                let (waited, next) = lags.split_at(acks(*mode, lags.len()).min(lags.len()));
                limit = next.first().copied().filter(|next| *next > waited.iter().sum());
            }
            (Step::put_timed { .. }, Response::put_timed(Some(written))) => {
                let Some(limit) = limit else { continue };
                if written.answer != Answer::Accepted {
                    return Err(Violation::at(at, "there are enough followers"));
                }
                if written.milliseconds >= limit {
                    let text =
                        format!("it must not wait for a follower with a lag of {limit} ms, when others are enough");
                    return Err(Violation::at(at, text));
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// R6, R22: when a semi-synchronous write returns, at least `min_acks` followers have it.
pub fn semi_synchronous_writes_reach_enough(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..4_u8, some_lags(3..5), 1..4_usize).prop_map(|(acks, lags, writes)| {
        let writes = vec![[put(0), copies(0)]; writes].concat();
        [vec![lead(Mode::SemiSynchronous(acks), lags)], writes].concat()
    });
    property.cases(48).forall(script, |case| {
        let (mut needed, mut written, mut fresh) = (0, 0_u8, false);
        for (at, step, seen) in case.steps() {
            match (step, seen) {
                (
                    Step::lead {
                        mode: Mode::SemiSynchronous(acks),
                        ..
                    },
                    _,
                ) => needed = usize::from(*acks),
                (Step::put { .. }, Response::put(answer)) => {
                    written += 1;
                    fresh = *answer == Some(Answer::Accepted);
                }
                (Step::copies { .. }, Response::copies(copies)) if fresh => {
                    let value = name('v', written);
                    let have = copies.values().filter(|copy| **copy == value).count();
                    if have < needed + 1 {
                        let least = needed + 1;
                        let text = format!(
                            "the leader and `min_acks` followers must have `{value}`: {least} nodes, not {have}"
                        );
                        return Err(Violation::at(at, text));
                    }
                }
                _ => {}
            }
        }
        Ok(())
    })
}

/// R6, R22: a semi-synchronous write is refused if there are fewer than `min_acks` followers.
pub fn too_few_followers_refuse_a_write(property: &mut PropertyRunner<Script>) -> Verdict {
    let follower = || 1..4_u8;
    let steps = prop_oneof![
        3 => Just(put(0)),
        2 => follower().prop_map(lose),
        1 => follower().prop_map(|node| join(node, 25)),
    ];
    let mode = (1..4_u8).prop_map(Mode::SemiSynchronous);
    property
        .cases(64)
        .forall(within(mode, some_lags(0..4), steps, 10), matches_reference)
}

/// R7: a follower has no write before its lag is over.
pub fn nobody_is_ahead_of_its_lag(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        2 => Just(put(0)),
        2 => (1..4_u32).prop_map(|some| wait(50 * some)),
        3 => Just(copies(0)),
    ];
    let script = within(Just(Mode::Asynchronous), some_lags(1..4), steps, 14);
    property.cases(96).forall(script, |case| {
        let mut now = 0_u64;
        let mut delays: BTreeMap<String, u64> = BTreeMap::new();
        let mut written: BTreeMap<String, u64> = BTreeMap::new();
        for (at, step, seen) in case.steps() {
            match (step, seen) {
                (Step::lead { lags, .. }, _) => {
                    let followers = (1..).zip(lags).map(|(node, lag)| (name('n', node), u64::from(*lag)));
                    delays = followers.collect();
                }
                (Step::wait { milliseconds }, _) => now += u64::from(*milliseconds),
                (Step::put { .. }, _) => {
                    let value = format!("v{}", written.len() + 1);
                    written.insert(value, now);
                }
                (Step::copies { .. }, Response::copies(copies)) => {
                    let early = copies.iter().find(|(node, value)| {
                        let (delay, then) = (delays.get(*node), written.get(*value));
                        // The timer counts whole milliseconds: some are nothing.
                        delay.is_some_and(|delay| then.is_some_and(|then| then + delay > now + 10))
                    });
                    if let Some((node, value)) = early {
                        let text = format!("`{node}` has `{value}` before its lag of {} ms is over", delays[node]);
                        return Err(Violation::at(at, text));
                    }
                }
                _ => {}
            }
        }
        Ok(())
    })
}

/// R7: every follower gets every write in the end, also one that the write did not wait for.
pub fn followers_catch_up(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        3 => (0..2_u8).prop_map(put),
        1 => (1..4_u32).prop_map(|some| wait(50 * some)),
    ];
    let ending = [wait(LONG), copies(0), copies(1)];
    let script = within(any_mode(), some_lags(2..4), steps, 8);
    property
        .cases(64)
        .forall_then(script, &ending, matches_if_enough_followers)
}
