//! The spread of news in a whole cluster.

use ex04_protocol::{Config, LONGEST_WAIT, Outdated, Peer, Response, Script, State, Step, Wait, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, assuming};
use proptest::sample::{Index, select};
use proptest::{collection::vec, prelude::*};

use crate::judge::bounds::gossip_bound;
use crate::judge::progress::{some_listed_peer, some_probe};
use crate::judge::timers::with_optional_timers;

/// The trials of a history. Correct gossip may miss a member by chance, so one success is enough.
const TRIALS: u16 = 4;

const SIZES: [u16; 5] = [4, 5, 9, 17, 33];

/// Generates one of the `sizes`, and a member of a cluster of that size.
fn size_and_member(sizes: &'static [u16]) -> impl Strategy<Value = (u16, Peer)> {
    (select(sizes), any::<Index>()).prop_map(|(size, index)| (size, index.index(usize::from(size)) as Peer))
}

/// Returns the initial size of the script's cluster, or `None` if shrinking has left a cluster for
/// which the statement promises nothing.
fn initial_size(case: &Case<'_, Script>) -> Option<u16> {
    let mut steps = case.steps().map(|(_, step, _)| step);
    let size = match steps.find(|step| **step != enable_timers())? {
        Step::cluster { members, .. } => *members,
        _ => return None,
    };

    let mut members_so_far = size;
    for (_, step, _) in case.steps() {
        match step {
            Step::cluster { members, .. } => members_so_far = *members,
            Step::join { seed } if *seed >= members_so_far => return None,
            Step::join { .. } => members_so_far += 1,
            Step::spread { member } | Step::kill { member } | Step::depart { member } | Step::until { member, .. }
                if *member >= members_so_far =>
            {
                return None;
            }
            _ => {}
        }
    }
    (size > 1).then_some(size)
}

/// Describes the outcome for which `step` waits. Returns `None` if the step does not wait, or if
/// shrinking has removed the cause of the outcome from the trial. `at` is the index of `step`.
fn awaited_outcome(case: &Case<'_, Script>, at: usize, step: &Step) -> Option<String> {
    match *step {
        Step::spread { member } => Some(format!("all have the metadata of p{member}")),
        Step::until_met {} => Some("all list each other as Alive, with their metadata".to_owned()),
        Step::until { member, state } => {
            let cause = match state {
                State::Dead => kill(member),
                State::Left => depart(member),
                State::Alive | State::Suspect => return None,
            };
            let earlier_steps = case.steps().rev().filter(|(index, ..)| *index < at);
            let mut trial = earlier_steps.take_while(|(_, other, _)| !matches!(other, Step::cluster { .. }));
            let has_cause = trial.any(|(_, other, _)| *other == cause);
            has_cause.then(|| format!("all list p{member} as {state:?}"))
        }
        _ => None,
    }
}

/// Describes how long a wait took, or the record that kept the wait from ending.
fn describe_wait(step: &Step, wait: Wait) -> String {
    let Wait::GaveUp(Outdated {
        observer,
        subject,
        state,
    }) = wait
    else {
        return format!("{wait:?}");
    };

    let awaits_metadata = !matches!(step, Step::until { .. });
    match state {
        Some(State::Alive) if awaits_metadata => format!("p{observer} still lacks metadata of p{subject}"),
        Some(state) => format!("p{observer} still lists p{subject} as {state:?}"),
        None => format!("p{observer} still does not list p{subject}"),
    }
}

/// Checks that, in some trial, each wait ends within the rounds that `bound_for` gives for the
/// cluster's size. Each `cluster` step begins a trial.
pub fn waits_end_within(case: &Case<'_, Script>, bound_for: fn(u16) -> u16) -> Result<(), Violation> {
    let Some(size) = initial_size(case) else {
        return Ok(());
    };
    let bound = bound_for(size);

    let mut result = Ok(());
    let steps = case.steps().filter(|(_, step, _)| **step != enable_timers());
    for (at, step, response) in steps.skip(1) {
        if matches!(step, Step::cluster { .. }) {
            if result.is_ok() {
                break;
            }
            result = Ok(());
        }
        let (Response::spread(wait) | Response::until(wait) | Response::until_met(wait)) = response else {
            continue;
        };

        let is_in_time = matches!(wait, Wait::Rounds(rounds) if *rounds <= bound);
        if !is_in_time && let Some(outcome) = awaited_outcome(case, at, step) {
            let expected = format!("within {bound} ticks at the latest, {outcome}");
            result = result.and(Err(Violation::new(at, expected, describe_wait(step, *wait))));
        }
    }
    result
}

/// Checks that each wait ends within 4 log2 n + 4 rounds.
fn news_spreads_in_time(case: &Case<'_, Script>) -> Result<(), Violation> {
    waits_end_within(case, gossip_bound)
}

/// Checks that each wait ends, however late.
pub fn every_wait_ends(case: &Case<'_, Script>) -> Result<(), Violation> {
    waits_end_within(case, |_| LONGEST_WAIT)
}

/// Returns whether shrinking has kept all trials, each with its own delay. Fewer failed trials
/// could be bad luck, and equal trials repeat the bad luck of members with fixed seeds.
fn has_all_trials(steps: &[&Step]) -> bool {
    let starts = steps.windows(2).filter(|pair| matches!(pair[0], Step::cluster { .. }));
    let delays = starts.map(|pair| pair[1].clone());
    delays.eq((0..TRIALS).map(run))
}

/// Returns the trials of `history` in a cluster of `size` members. Each trial starts later than the
/// last, so that members with fixed seeds make other choices.
pub fn trials(size: u16, history: &[Step]) -> Vec<Vec<Step>> {
    /// Whether `Left` overrides `Dead` is unspecified, so suspicions must outlast the gossip of a
    /// departure.
    const LONG_SUSPICION: u32 = 200;

    let mut config = Config {
        piggyback: size,
        ..Config::default()
    };
    if history.iter().any(|step| matches!(step, Step::depart { .. })) {
        config.suspicion = LONG_SUSPICION;
    }

    (0..TRIALS)
        .map(|trial| with_optional_timers([&[cluster(size, config), run(trial)], history].concat()))
        .collect()
}

/// R14: gossip brings the change of `update_metadata` to all n members within 4 log2 n + 4 ticks.
pub fn metadata_change_reaches_all_members_in_time(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (size_and_member(&[4, 5, 9, 17]), 0..12_u16)
        .prop_map(|((size, member), pause)| trials(size, &[run(pause), spread(member)]).concat());
    let gossip_takes_linear_time = trials(64, &[spread(17)]);
    let late_accusation_lowers_the_incarnation = trials(4, &[spread(1), spread(1), accuse_late(1), spread(1)]);
    let histories = cluster_histories(prop_oneof![3 => (0..=1_u16).prop_map(spread), 1 => Just(accuse(1))]);

    property
        .cases(6)
        .forall(scripts, assuming(has_all_trials, news_spreads_in_time))
        .and_then(|| property.retry(gossip_takes_linear_time, news_spreads_in_time))
        .and_then(|| property.retry(late_accusation_lowers_the_incarnation, every_wait_ends))
        .and_then(|| {
            property
                .cases(16)
                .forall(histories, assuming(has_all_trials, every_wait_ends))
        })
}

/// R9: all members end up seeing a stopped member as `Dead`.
pub fn all_members_detect_a_failure(property: &mut PropertyRunner<Script>) -> Verdict {
    let config = Config::default().with_short_interval();
    let scripts = (size_and_member(&[3, 4, 5, 8]), 0..6_u16).prop_map(move |((size, member), pause)| {
        vec![
            cluster(size, config),
            run(pause),
            kill(member),
            until(member, State::Dead),
        ]
    });
    property.cases(8).forall(scripts, every_wait_ends)
}

/// R13: after `leave`, all members end up seeing the member as `Left`.
pub fn all_members_learn_of_a_leave(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (size_and_member(&[4, 5, 9]), 0..6_u16).prop_map(|((size, member), pause)| {
        let history = [accuse(member), run(pause), depart(member), until(member, State::Left)];
        trials(size, &history).concat()
    });
    property
        .cases(8)
        .forall(scripts, assuming(has_all_trials, every_wait_ends))
}

/// R14: without message loss, all members eventually learn of every arrival and refutation.
pub fn cluster_views_converge(property: &mut PropertyRunner<Script>) -> Verdict {
    let arrivals_are_not_gossiped = trials(9, &[join(0), until_met()]);
    // The source of an update reaches too few of these members by itself.
    let updates_are_not_passed_on = trials(33, &[join(17), until_met()]);

    property
        .cases(16)
        .forall(
            cluster_histories(Just(accuse(1))),
            assuming(has_all_trials, every_wait_ends),
        )
        .and_then(|| property.retry(arrivals_are_not_gossiped, every_wait_ends))
        .and_then(|| property.retry(updates_are_not_passed_on, every_wait_ends))
}

/// Generates the trials of a history in which a fourth member joins a cluster between other events.
/// An event is a `cause` of gossip, and then a pause.
fn cluster_histories(cause: impl Strategy<Value = Step> + Clone) -> impl Strategy<Value = Vec<Step>> {
    const FOUNDERS: u16 = 3;

    let event = (cause, 0..16_u16).prop_map(|(cause, pause)| [cause, run(pause)]);
    (vec(event.clone(), 0..4), 0..=1_u16, vec(event, 2..6)).prop_map(|(earlier_events, seed, later_events)| {
        let mut history = earlier_events.concat();
        history.extend([join(seed), until_met()]);
        history.extend(later_events.concat());
        history.push(until_met());
        trials(FOUNDERS, &history).concat()
    })
}

/// R7: no member is suspected in a cluster without message loss.
pub fn no_member_is_suspected_without_message_loss(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts =
        (select(&SIZES), 10..40_u16).prop_map(|(size, rounds)| vec![cluster(size, Config::default()), run(rounds)]);
    let verdict = property.cases(4).forall(scripts, all_stay_alive);

    let verdict = property.require_progress(verdict, some_listed_peer());
    property.require_progress(verdict, some_probe())
}

/// Checks that no `run` step has seen a record other than `Alive`.
fn all_stay_alive(case: &Case<'_, Script>) -> Result<(), Violation> {
    if initial_size(case).is_none() {
        return Ok(());
    }

    for (at, _, response) in case.steps() {
        if let Response::run(Some(record)) = response
            && let Some(state) = record.state
        {
            let actual = format!("p{} lists p{} as {state:?}", record.observer, record.subject);
            return Err(Violation::new(at, "every member stays Alive", actual));
        }
    }
    Ok(())
}
