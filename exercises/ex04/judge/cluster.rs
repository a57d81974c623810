//! The bounds on the time that news takes in a whole cluster.

use ex04_protocol::{Config, LONGEST_WAIT, Peer, Response, Script, State, Step, Wait, roomy_config, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, shrink};
use proptest::prelude::*;
use proptest::sample::{Index, select};

use crate::judge::bounds::{detection_bound, gossip_bound};
use crate::judge::progress::some_effect;

/// Sizes at which log2 n ticks of gossip are very unlikely to miss a member.
pub const SIZES: [u16; 5] = [4, 5, 9, 17, 33];

/// Generates one of the `sizes`, and a member of a cluster of that size.
fn size_and_member(sizes: &'static [u16]) -> impl Strategy<Value = (u16, Peer)> {
    (select(sizes), any::<Index>()).prop_map(|(size, index)| (size, index.index(usize::from(size)) as Peer))
}

/// Returns the initial size of the script's cluster, or `None` if shrinking has left a cluster for
/// which the statement promises nothing.
pub fn cluster_size(case: &Case<'_, Script>) -> Option<u16> {
    let (_, first_step, _) = case.steps().next()?;
    let size = match first_step {
        Step::cluster { members, config } if is_workable(*config) => *members,
        Step::seeded { members } => *members,
        _ => return None,
    };

    let mut members_so_far = size;
    for (_, step, _) in case.steps() {
        match step {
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

/// Returns whether `config` is the default, apart from a positive `piggyback` and `suspicion`.
fn is_workable(config: Config) -> bool {
    let allowed = Config {
        piggyback: config.piggyback,
        suspicion: config.suspicion,
        ..Config::default()
    };
    config == allowed && config.piggyback > 0 && config.suspicion > 0
}

/// Describes the outcome for which `step` waits. Returns `None` if the step does not wait, or if
/// shrinking has removed the cause of the outcome from `case`.
pub fn awaited_outcome(case: &Case<'_, Script>, step: &Step) -> Option<String> {
    match *step {
        Step::spread { member } => Some(format!("all running members have the metadata of p{member}")),
        Step::until_met {} => Some("all running members see each other as Alive, with their metadata".to_owned()),
        Step::until { member, state } => {
            let cause = match state {
                State::Dead => kill(member),
                State::Left => depart(member),
                State::Alive | State::Suspect => return None,
            };
            let has_cause = case.steps().any(|(_, other, _)| *other == cause);
            has_cause.then(|| format!("all running members see p{member} as {state:?}"))
        }
        _ => None,
    }
}

/// Describes how long a wait took, or the record that kept the wait from ending.
pub fn describe_wait(wait: Wait) -> String {
    let outdated = match wait {
        Wait::Rounds(rounds) => return format!("it takes {rounds} ticks"),
        Wait::GaveUp(outdated) => outdated,
    };

    let record = match outdated.state {
        Some(state) => format!(
            "has an outdated record of p{}, in the state {state:?}",
            outdated.subject
        ),
        None => format!("does not list p{}", outdated.subject),
    };
    format!("after {LONGEST_WAIT} ticks, p{} still {record}", outdated.observer)
}

/// Checks that each wait ends within the rounds that `bound_for` gives for the cluster's size.
fn waits_end_within(case: &Case<'_, Script>, bound_for: fn(u16) -> u16) -> Result<(), Violation> {
    let Some(size) = cluster_size(case) else {
        return Ok(());
    };
    let bound = bound_for(size);

    for (at, step, response) in case.steps() {
        let (Response::spread(wait) | Response::until(wait) | Response::until_met(wait)) = response else {
            continue;
        };

        let is_in_time = matches!(wait, Wait::Rounds(rounds) if *rounds <= bound);
        if !is_in_time && let Some(outcome) = awaited_outcome(case, step) {
            let expected = format!("{outcome} within {bound} ticks (n = {size})");
            return Err(Violation::new(at, expected, describe_wait(*wait)));
        }
    }
    Ok(())
}

/// Checks that each wait ends within 4 log2 n + 4 rounds.
fn news_spreads_in_time(case: &Case<'_, Script>) -> Result<(), Violation> {
    waits_end_within(case, gossip_bound)
}

/// R18: a metadata change reaches all members within 4 log2 n + 4 ticks.
pub fn metadata_change_reaches_all_members_in_time(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (size_and_member(&SIZES), 0..12_u16).prop_map(|((size, member), rounds_before)| {
        vec![cluster(size, roomy_config(size)), run(rounds_before), spread(member)]
    });

    let gossip_takes_linear_time = vec![cluster(64, roomy_config(64)), run(2), spread(17)];
    let second_change_is_not_gossiped = vec![cluster(4, roomy_config(4)), spread(1), run(14), spread(1), spread(2)];
    let fixed = [gossip_takes_linear_time, second_change_is_not_gossiped];

    property
        .cases(6)
        .forall(scripts, news_spreads_in_time)
        .and_then(|| property.every(shrink::by_steps(fixed), news_spreads_in_time))
}

/// R18: all members see a stopped member as `Dead` within the stated number of ticks.
pub fn all_members_detect_a_failure_in_time(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = size_and_member(&[4, 5, 8, 12]).prop_map(|(size, member)| {
        vec![
            cluster(size, Config::default()),
            run(3),
            kill(member),
            until(member, State::Dead),
        ]
    });
    property
        .cases(8)
        .forall(scripts, |case| waits_end_within(case, detection_bound))
}

/// R18, R17: all members see a departed member as `Left` within 4 log2 n + 4 ticks.
pub fn all_members_learn_of_a_leave_in_time(property: &mut PropertyRunner<Script>) -> Verdict {
    /// Whether `Left` overrides `Dead` is unspecified, so suspicions must outlast the gossip.
    const LONG_SUSPICION: u16 = 30;

    let scripts = size_and_member(&SIZES).prop_map(|(size, member)| {
        let config = Config {
            suspicion: LONG_SUSPICION,
            ..roomy_config(size)
        };
        vec![
            cluster(size, config),
            run(3),
            depart(member),
            until(member, State::Left),
        ]
    });
    property.cases(8).forall(scripts, news_spreads_in_time)
}

/// R18, R1, R2: members that join through one seed know each other within 4 log2 n + 4 ticks.
pub fn members_joining_through_a_seed_discover_each_other(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = SIZES.map(|size| [seeded(size), until_met()]);
    property.every(shrink::never(scripts), news_spreads_in_time)
}

/// R15: no member of a cluster sends the same update in more than 4 log2 n + 4 ticks.
pub fn retransmissions_in_a_cluster_are_bounded(property: &mut PropertyRunner<Script>) -> Verdict {
    const SOURCE: Peer = 1;
    /// More than twice the bound for the largest of these clusters.
    const WATCHED_ROUNDS: u16 = 50;

    let scripts = [4, 8, 16].map(|size| {
        [
            cluster(size, Config::default()),
            spread(SOURCE),
            count_repeats(SOURCE, WATCHED_ROUNDS),
        ]
    });
    let verdict = property.every(shrink::never(scripts), repeats_are_bounded);

    let gossips_something = [
        cluster(2, Config::default()),
        count_repeats(SOURCE, 2),
        spread(SOURCE),
        count_repeats(SOURCE, 2),
    ];
    property.require_progress(verdict, some_effect(&gossips_something))
}

/// Checks that no `count_repeats` step exceeds the bound of R15.
fn repeats_are_bounded(case: &Case<'_, Script>) -> Result<(), Violation> {
    let Some(size) = cluster_size(case) else {
        return Ok(());
    };
    let bound = gossip_bound(size);

    for (at, _, response) in case.steps() {
        if let Response::count_repeats(repeats) = response
            && *repeats > bound
        {
            let expected = format!("an update is sent in at most {bound} ticks");
            return Err(Violation::new(
                at,
                expected,
                format!("a member sends one in {repeats} ticks"),
            ));
        }
    }
    Ok(())
}
