//! The manager's members, notifications and shards, compared with `model.rs`.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use ex15_protocol::{Algorithm, Response, Script, State, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, shrink};
use proptest::{collection::vec, prelude::*, sample::select, sample::subsequence};

use crate::judge::fixed;
use crate::judge::model::Model;
use crate::judge::vacuity::{Progress, require_change};
use crate::judge::{BEATS, LOCAL, LONG_SILENCE, SHARDS};

/// Thresholds, in tenths, that are far enough apart to give different detection times.
const LOW: RangeInclusive<u16> = 10..=20;
const HIGH: RangeInclusive<u16> = 60..=120;

pub(super) fn others(least: usize) -> impl Strategy<Value = Vec<u64>> {
    subsequence(vec![1, 2, 3, 4, 6, 7, 8, 9], least..5).prop_shuffle()
}

pub(super) fn bully_manager() -> Step {
    manager(LOCAL, SHARDS, Algorithm::Bully)
}

/// An error describes the response that was expected.
pub(super) type Expectation = Result<(), String>;

/// Runs the model while the outcome is determined. `accepts` gets each step and, for a check, the
/// expected suspects. Its error describes the expected response.
pub(super) fn with_model(
    accepts: impl Fn(&mut Model, &Step, &Response, Option<Vec<u64>>) -> Expectation,
) -> impl Fn(&Case<'_, Script>) -> Result<(), Violation> {
    move |case| {
        let mut model = Model::new(LOCAL, SHARDS, Algorithm::Bully);
        // Makes shrinking keep the step that creates the manager.
        model.is_undetermined = true;
        for (at, step, seen) in case.steps() {
            let silent = model.follow(step);
            if model.is_undetermined {
                return Ok(());
            }
            accepts(&mut model, step, seen, silent).map_err(|text| Violation::new(at, text, format!("{seen:?}")))?;
        }
        Ok(())
    }
}

pub(super) fn require(is_fine: bool, text: impl FnOnce() -> String) -> Expectation {
    if is_fine { Ok(()) } else { Err(text()) }
}

/// Checks the results of `members`, `check_members` and `join`.
fn check_states(model: &mut Model, _: &Step, seen: &Response, silent: Option<Vec<u64>>) -> Expectation {
    match (seen, silent) {
        (Response::check(found) | Response::check_now(found), Some(silent)) => {
            require(*found == silent, || format!("{silent:?}"))
        }
        (Response::members(members), _) => {
            let (own, others): (Vec<_>, Vec<_>) = members.iter().partition(|(id, _)| *id == model.id);
            let expected: Vec<(u64, State)> = model.others.iter().map(|(id, heard)| (*id, heard.state)).collect();
            require(others == expected, || {
                format!("the members besides {} are {expected:?}", model.id)
            })?;
            let own: Vec<State> = own.into_iter().map(|(_, state)| state).collect();
            match model.has_joined {
                Some(true) => require(own == [State::Healthy], || {
                    format!("{} has joined, and is Healthy", model.id)
                }),
                Some(false) => {
                    let is_gone = own.is_empty() || own == [State::Left];
                    require(is_gone, || format!("{} has left: it is Left, or no member", model.id))
                }
                None => Ok(()),
            }
        }
        (Response::join(false), _) => Err("true, because the seed accepts connections".to_owned()),
        _ => Ok(()),
    }
}

/// R9, R15: a heartbeat makes its sender a `Healthy` member and sets its `last_heartbeat`.
pub fn heartbeat_adds_a_healthy_member(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        3 => (6..10_u64).prop_map(beat),
        1 => (1..5_u64).prop_map(beat),
        2 => (1..5000_u32).prop_map(pass),
        2 => (6..10_u64).prop_map(heard),
        1 => Just(members()),
    ];
    let scripts = vec(step, 2..10).prop_map(|mut script| {
        script.insert(0, bully_manager());
        script.push(members());
        script
    });
    let predicate = with_model(|model, step, seen, silent| match (step, seen) {
        (Step::heard { id }, Response::heard(last)) => {
            let expected = model.others.get(id).map(|heard| heard.last);
            require(last.map(u64::from) == expected, || match expected {
                Some(millis) => format!("Some({millis}), in ms since the start"),
                None => format!("None, because {id} sent no heartbeat"),
            })
        }
        _ => check_states(model, step, seen, silent),
    });
    let repeated = vec![bully_manager(), beat(6), pass(1000), beat(6), heard(6)];
    property
        .cases(64)
        .forall(scripts, &predicate)
        .and_then(|| property.every(shrink::by_steps([repeated]), &predicate))
}

/// R9, R15: the local node is `Healthy` after each `join`, and absent after each `leave`.
pub fn join_adds_and_leave_removes_the_local_node(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (others(0), 1..3_usize).prop_map(|(ids, times)| {
        let mut script = vec![bully_manager()];
        script.extend(ids.into_iter().map(beat));
        for _ in 0..times {
            script.extend([join(), members(), look(0), leave(), members(), look(0)]);
        }
        script.extend([join(), members(), look(0)]);
        script
    });
    property.cases(24).forall(
        scripts,
        with_model(|model, step, seen, silent| match (seen, model.has_joined) {
            (Response::look(look), Some(has_joined)) => {
                require(look.members.contains(&model.id) == has_joined, || match has_joined {
                    true => format!("{} has joined: subscribers see it", model.id),
                    false => format!("{} has left: subscribers do not see it", model.id),
                })
            }
            _ => check_states(model, step, seen, silent),
        }),
    )
}

/// Generates regular heartbeats, a long pause, and heartbeats from only some of the members.
fn silences() -> impl Strategy<Value = Vec<Step>> {
    let checks = prop_oneof![Just(vec![check()]), Just(vec![check(), members(), check()])];
    (others(1), any::<u8>(), checks, any::<bool>()).prop_map(|(ids, mask, checks, joins)| {
        let alive = ids.iter().filter(|id| (mask >> (**id % 8)) & 1 == 1).copied().collect();
        let mut script = vec![bully_manager()];
        script.extend(joins.then(join));
        script.extend([
            beat_regularly(ids, BEATS),
            check(),
            pass(LONG_SILENCE),
            beat_regularly(alive, 1),
        ]);
        script.extend(checks);
        script.push(members());
        script
    })
}

/// R10: a silent member is `Suspected` at the first check, and `Unreachable` from the next on.
pub fn silent_member_becomes_suspected_then_unreachable(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(48)
        .forall(silences(), with_model(check_states))
        .and_then(|| fixed::run(property, fixed::outages(), &with_model(check_states)))
}

/// R10: a heartbeat makes a `Suspected` or `Unreachable` member `Healthy`, until it is silent
/// again.
pub fn heartbeat_makes_a_suspected_member_healthy(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (silences(), 1..10_u64).prop_map(|(mut script, id)| {
        script.extend([beat(if id == LOCAL { 1 } else { id }), members(), check(), members()]);
        script
    });
    property
        .cases(48)
        .forall(scripts, with_model(check_states))
        .and_then(|| fixed::run(property, fixed::recoveries(), &with_model(check_states)))
}

/// R10: each member is judged on its own heartbeat intervals.
pub fn each_member_has_its_own_failure_detector(property: &mut PropertyRunner<Script>) -> Verdict {
    let slow = (10..25_u8, any::<bool>()).prop_map(|(pause, checks)| {
        let mut script = vec![bully_manager(), beat(1)];
        for _ in 0..6 {
            script.extend([beat_regularly(vec![2], pause), beat(1)]);
            script.extend(checks.then(members));
        }
        script.extend([beat_regularly(vec![2], pause - 1), check(), members()]);
        script
    });
    let silent = (60..120_u8).prop_map(|pause| {
        vec![
            bully_manager(),
            beat_regularly(vec![1, 2], BEATS),
            beat_regularly(vec![2], pause),
            check(),
            members(),
        ]
    });
    property
        .cases(24)
        .forall(prop_oneof![slow, silent], with_model(check_states))
}

/// R10: `phi_threshold` decides how long a member may be silent.
pub fn check_members_uses_the_configured_phi_threshold(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (LOW, HIGH).prop_map(|(low, high)| vec![detection_delay(low), detection_delay(high)]);
    property.cases(8).forall(scripts, |case| {
        let mut strict = None;
        for (at, step, seen) in case.steps() {
            let (Step::detection_delay { tenths }, Response::detection_delay(silence)) = (step, seen) else {
                continue;
            };
            // A node that is never suspected counts as the longest delay.
            let silence = silence.unwrap_or(u32::MAX);
            if LOW.contains(tenths) {
                strict = Some(silence);
            }
            if HIGH.contains(tenths) && strict.is_some_and(|strict| silence <= strict) {
                return Err(Violation::new(
                    at,
                    "a longer silence than with the lower threshold",
                    strict
                        .filter(|_| silence < u32::MAX)
                        .map_or("no suspicion within 20 s with either".to_owned(), |strict| {
                            format!("{silence} ms, against {strict} ms")
                        }),
                ));
            }
        }
        Ok(())
    })
}

/// R10: `check_members` checks the members at `Instant::now()`.
pub fn check_members_uses_the_current_time(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = others(1).prop_map(|ids| {
        vec![
            bully_manager(),
            beat_regularly(ids, BEATS),
            check_now(),
            members(),
            check_now(),
            members(),
        ]
    });
    property.cases(8).forall(scripts, with_model(check_states))
}

/// Generates membership changes, each followed by a subscriber's read.
fn changes_with_reads() -> impl Strategy<Value = Vec<Step>> {
    let subscriber = || 0..2_u8;
    let event = prop_oneof![
        1 => select(vec![1_u64, 2, 3, 4, 6, 7]).prop_map(|id| vec![beat(id)]),
        1 => select(vec![1_u64, 2, 3, 4, 6, 7]).prop_map(|id| vec![beat_regularly(vec![id], BEATS)]),
        1 => Just(vec![join()]),
        1 => Just(vec![leave()]),
        2 => others(1).prop_map(|ids| vec![beat_regularly(ids, BEATS), pass(LONG_SILENCE), check()]),
        1 => Just(vec![check()]),
        1 => subscriber().prop_map(|w| vec![subscribe(w)]),
        3 => subscriber().prop_map(|w| vec![look(w)]),
    ];
    (vec(event, 2..8), subscriber()).prop_map(|(events, w)| {
        let mut script = vec![bully_manager(), join(), subscribe(w)];
        script.extend(events.into_iter().flat_map(|mut event| {
            event.push(look(w));
            event
        }));
        script
    })
}

/// Checks a subscriber's read: for spurious notifications if `only_spurious`, else for missed ones.
fn check_subscriber(model: &mut Model, step: &Step, seen: &Response, only_spurious: bool) -> Expectation {
    let (w, look) = match (step, seen) {
        (Step::subscribe { w }, _) => (*w, None),
        (Step::look { w }, Response::look(look)) => (*w, Some(look)),
        _ => return Ok(()),
    };
    let (present, changes) = ((model.has_joined, model.present()), model.changes);
    let before = (
        model.seen.insert(w, present.clone()),
        model.observed_changes.insert(w, changes),
    );
    let Some(look) = look else { return Ok(()) };
    if let ((Some(_), Some(before)), true) = (&before, only_spurious) {
        let is_fine = *before != changes || !look.has_changed;
        return require(is_fine, || "has_changed: false".to_owned());
    }
    if only_spurious {
        return Ok(());
    }
    let others: Vec<u64> = look.members.iter().copied().filter(|id| *id != model.id).collect();
    require(others == present.1, || {
        format!("the members besides {} are {:?}", model.id, present.1)
    })?;
    if let Some(has_joined) = model.has_joined {
        let own = look.members.contains(&model.id);
        require(own == has_joined, || {
            format!(
                "{} {}",
                model.id,
                if has_joined { "is listed" } else { "is not listed" }
            )
        })?;
    }
    match before.0 {
        Some((own, others)) if others != present.1 || (own != present.0 && own.is_some()) => {
            require(look.has_changed, || "has_changed: true".to_owned())
        }
        _ => Ok(()),
    }
}

/// R11, R15: every subscriber sees the present members and is notified of each change.
pub fn subscribers_see_each_change(property: &mut PropertyRunner<Script>) -> Verdict {
    let predicate = with_model(|model, step, seen, _| check_subscriber(model, step, seen, false));
    property
        .cases(48)
        .forall(changes_with_reads(), &predicate)
        .and_then(|| fixed::run(property, fixed::notifications(), &predicate))
}

/// R11, R15: a heartbeat or a check that changes nothing does not notify subscribers.
pub fn subscribers_are_not_notified_without_a_change(property: &mut PropertyRunner<Script>) -> Verdict {
    let predicate = with_model(|model, step, seen, _| check_subscriber(model, step, seen, true));
    let verdict = property.cases(48).forall(changes_with_reads(), &predicate);
    require_change(property, Progress::Notifications, verdict)
        .and_then(|| fixed::run(property, fixed::notifications(), &predicate))
}

/// Generates membership changes, each followed by the step `query`.
fn changes_with_query(query: Step) -> impl Strategy<Value = Vec<Step>> {
    let event = prop_oneof![
        1 => select(vec![1_u64, 2, 3, 4, 6, 7]).prop_map(|id| vec![beat(id)]),
        1 => select(vec![1_u64, 2, 3, 4, 6, 7]).prop_map(|id| vec![beat_regularly(vec![id], BEATS)]),
        1 => Just(vec![leave()]),
        1 => Just(vec![join()]),
        2 => others(1).prop_map(|ids| vec![beat_regularly(ids, BEATS), pass(LONG_SILENCE), check(), check()]),
    ];
    (1..40_u16, vec(event, 1..7)).prop_map(move |(count, events)| {
        let mut script = vec![manager(LOCAL, count, Algorithm::Bully), join(), query.clone()];
        script.extend(events.into_iter().flat_map(|mut event| {
            event.push(query.clone());
            event
        }));
        script
    })
}

/// Returns whether `held` is a possible load in a balanced assignment.
fn is_fair(held: usize, shards: u16, holders: usize) -> bool {
    let (least, more) = (usize::from(shards) / holders, usize::from(shards) % holders);
    held == least || (held == least + 1 && more > 0)
}

/// R12: each shard belongs to exactly one present member, and loads differ by at most one.
pub fn shards_are_balanced_over_the_present_members(property: &mut PropertyRunner<Script>) -> Verdict {
    let predicate = with_model(|model, _, seen, _| {
        let (Response::spread(spread), Some(has_joined)) = (seen, model.has_joined) else {
            return Ok(());
        };
        let mut present_ids: BTreeSet<u64> = model.present().into_iter().collect();
        present_ids.extend(has_joined.then_some(model.id));
        let mut all: Vec<u32> = spread.iter().flat_map(|(_, shards)| shards).copied().collect();
        all.sort_unstable();
        if present_ids.is_empty() {
            return require(all.is_empty(), || "no shards, because no member is present".to_owned());
        }
        let holders = spread.iter().filter(|(_, shards)| !shards.is_empty());
        let absent = holders.map(|(id, _)| id).find(|id| !present_ids.contains(id));
        require(absent.is_none(), || {
            format!("only the present members {present_ids:?} hold shards")
        })?;
        let expected: Vec<u32> = (0..u32::from(model.shards)).collect();
        require(all == expected, || {
            format!("each of the {} shards is held by one member", model.shards)
        })?;
        let unfair = spread
            .iter()
            .find(|(id, shards)| present_ids.contains(id) && !is_fair(shards.len(), model.shards, present_ids.len()));
        require(unfair.is_none(), || {
            format!(
                "{} shards spread evenly over {} members",
                model.shards,
                present_ids.len()
            )
        })
    });
    property
        .cases(48)
        .forall(changes_with_query(spread()), &predicate)
        .and_then(|| fixed::run(property, fixed::member_shards(), &predicate))
}

/// R12: `my_shards` returns the local node's balanced share, or nothing after `leave`.
pub fn my_shards_returns_the_local_share(property: &mut PropertyRunner<Script>) -> Verdict {
    let predicate = with_model(|model, _, seen, _| {
        let (Response::my_shards(own), Some(has_joined)) = (seen, model.has_joined) else {
            return Ok(());
        };
        let holders = model.present().len() + 1;
        match has_joined {
            true => require(is_fair(own.len(), model.shards, holders), || {
                format!("an even share of {} shards among {holders} members", model.shards)
            }),
            false => require(own.is_empty(), || format!("[], because {} has left", model.id)),
        }
    });
    property
        .cases(48)
        .forall(changes_with_query(my_shards()), &predicate)
        .and_then(|| fixed::run(property, fixed::own_shards(), &predicate))
}

/// R13, R15: after `trigger_election`, the local node is leader if it is alone or, with bully, the
/// highest; it is not while a higher node is present.
pub fn trigger_election_wins_only_on_the_highest_node(property: &mut PropertyRunner<Script>) -> Verdict {
    let algorithm = select(vec![Algorithm::Bully, Algorithm::Ring, Algorithm::RaftBased]);
    let alone =
        algorithm.prop_map(|algorithm| vec![manager(LOCAL, SHARDS, algorithm), join(), trigger(), manager_leader()]);
    let many = (others(1), any::<bool>()).prop_map(|(ids, others_fail)| {
        let mut script = vec![bully_manager(), join(), beat_regularly(ids, BEATS)];
        if others_fail {
            script.extend([pass(LONG_SILENCE), beat_regularly(vec![1, 2], 1), check(), check()]);
        }
        script.extend([trigger(), manager_leader()]);
        script
    });
    let predicate = with_model(|model, _, seen, _| {
        let (Response::manager_leader(manager_leader), Some(true)) = (seen, model.has_joined) else {
            return Ok(());
        };
        let present_ids = model.present();
        let is_leader = *manager_leader == Some(model.id);
        match (present_ids.iter().max(), model.algorithm) {
            (None, _) => require(is_leader, || format!("Some({}), the only member", model.id)),
            (Some(other), Algorithm::Bully) if *other < model.id => {
                require(is_leader, || format!("Some({}), the highest member", model.id))
            }
            (Some(other), _) if *other > model.id => require(!is_leader, || {
                format!("not Some({}), because {other} is present", model.id)
            }),
            _ => Ok(()),
        }
    });
    // Shrinking may remove the election.
    let scripts = prop_oneof![1 => alone, 3 => many];
    let predicate = move |case: &Case<'_, Script>| match case.steps().any(|(_, step, _)| *step == trigger()) {
        true => predicate(case),
        false => Ok(()),
    };
    property
        .cases(48)
        .forall(scripts, &predicate)
        .and_then(|| fixed::run(property, fixed::manager_elections(), &predicate))
}
