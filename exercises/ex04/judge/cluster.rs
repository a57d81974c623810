//! Convergence bounds for whole clusters.

use ex04_protocol::{Config, Response, Script, State, Step, detection, rounds, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, shrink};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::bursts::{late_arrival, sync_names_every_member};
use crate::judge::progress::some_effect;

/// Returns the size and configuration of the script's cluster.
fn of(case: &Case<'_, Script>) -> Option<(u64, Config)> {
    let found = case.steps().find_map(|(_, step, _)| match step {
        Step::cluster { members, config } => Some((u64::from(*members), *config)),
        Step::seeded { members } => Some((u64::from(*members), Config::default())),
        _ => None,
    });
    // Shrinking may have changed the configuration or removed a member that a step names.
    let asked = case.steps().filter_map(|(_, step, _)| match step {
        Step::spread { member } | Step::kill { member } | Step::depart { member } | Step::until { member, .. } => {
            Some(u64::from(*member))
        }
        _ => None,
    });
    let last = asked.max().unwrap_or(0);
    let usual = Config::default();
    found.filter(|(members, config)| {
        *members > 1.max(last)
            && Config {
                piggyback: usual.piggyback,
                suspicion: usual.suspicion,
                ..*config
            } == usual
            && config.piggyback > 0
            && config.suspicion > 0
    })
}

/// Describes the result of a wait.
fn duration(took: Option<u64>) -> String {
    took.map_or_else(
        || "it has not happened after 400 ticks".to_owned(),
        |rounds| format!("it takes {rounds} ticks"),
    )
}

/// Returns a configuration in which no update has to wait for room in a `Gossip`.
fn unlimited(members: u16) -> Config {
    Config {
        piggyback: members,
        ..Config::default()
    }
}

/// Generates sizes at which log2 n ticks of gossip are very unlikely to miss a member.
fn sizes() -> impl Strategy<Value = u16> {
    select(vec![4, 5, 9, 17, 33])
}

/// R18: a metadata change reaches all members within 4 log2 n + 4 ticks.
pub fn metadata_change_reaches_all_members_in_time(property: &mut PropertyRunner<Script>) -> Verdict {
    let small = (sizes(), any::<prop::sample::Index>(), 0..12_u16);
    let script = small.prop_map(|(members, member, before)| {
        let member = member.index(usize::from(members)) as u16;
        vec![cluster(members, unlimited(members)), run(before), spread(member)]
    });
    match property.cases(6).forall(script, in_time) {
        Verdict::Passed => {}
        other => return other,
    }
    // Only a large cluster separates logarithmic from linear time.
    property
        .every(
            shrink::by_steps([vec![cluster(64, unlimited(64)), run(2), spread(17)]]),
            in_time,
        )
        .and_then(|| {
            property.every(
                shrink::by_steps([vec![cluster(4, unlimited(4)), spread(1), run(14), spread(1), spread(2)]]),
                in_time,
            )
        })
}

fn in_time(case: &Case<'_, Script>) -> Result<(), Violation> {
    let Some((members, _)) = of(case) else { return Ok(()) };
    for (at, _, seen) in case.steps() {
        let Response::spread(took) = seen else { continue };
        if took.is_none_or(|took| took > rounds(members)) {
            return Err(Violation::new(
                at,
                format!(
                    "all {members} members have the metadata within {} ticks",
                    rounds(members)
                ),
                duration(*took),
            ));
        }
    }
    Ok(())
}

/// R18: no member is suspected in a cluster without message loss.
pub fn no_member_is_suspected_without_message_loss(property: &mut PropertyRunner<Script>) -> Verdict {
    let script =
        (sizes(), 10..40_u16).prop_map(|(members, rounds)| vec![cluster(members, Config::default()), run(rounds)]);
    let verdict = property.cases(8).forall(script, |case| {
        if of(case).is_none() {
            return Ok(());
        }
        for (at, _, seen) in case.steps() {
            if let Response::run(alarms) = seen
                && *alarms > 0
            {
                return Err(Violation::new(
                    at,
                    "every member stays Alive",
                    format!("a member is listed in another state {alarms} times"),
                ));
            }
        }
        Ok(())
    });
    property.require_progress(
        verdict,
        some_effect(&[cluster(2, Config::default()), until(1, State::Alive)]),
    )
}

/// R18: all members see a stopped member as `Dead` within the stated number of ticks.
pub fn all_members_detect_a_failure_in_time(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (select(vec![4, 5, 8, 12]), any::<prop::sample::Index>()).prop_map(|(members, member): (u16, _)| {
        let member = member.index(usize::from(members)) as u16;
        vec![
            cluster(members, Config::default()),
            run(3),
            kill(member),
            until(member, State::Dead),
        ]
    });
    property.cases(8).forall(script, |case| {
        let Some((members, config)) = of(case) else {
            return Ok(());
        };
        let bound = detection(members, config);
        for (at, step, seen) in case.steps() {
            if let (Step::until { member, .. }, Response::until(took)) = (step, seen)
                && case.steps().any(|(_, step, _)| *step == kill(*member))
                && took.is_none_or(|took| took > bound)
            {
                return Err(Violation::new(
                    at,
                    format!("all see p{member} as Dead within {bound} ticks"),
                    duration(*took),
                ));
            }
        }
        Ok(())
    })
}

/// R18, R17: all members see a departed member as `Left` within 4 log2 n + 4 ticks.
pub fn all_members_learn_of_a_leave_in_time(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (sizes(), any::<prop::sample::Index>()).prop_map(|(members, member)| {
        let member = member.index(usize::from(members)) as u16;
        // Whether `Left` overrides `Dead` is unspecified, so suspicions must outlast the gossip.
        let patient = Config {
            suspicion: 30,
            ..unlimited(members)
        };
        vec![
            cluster(members, patient),
            run(3),
            depart(member),
            until(member, State::Left),
        ]
    });
    property.cases(8).forall(script, |case| {
        let Some((members, _)) = of(case) else { return Ok(()) };
        for (at, step, seen) in case.steps() {
            if let (Step::until { member, .. }, Response::until(took)) = (step, seen)
                && case.steps().any(|(_, step, _)| *step == depart(*member))
                && took.is_none_or(|took| took > rounds(members))
            {
                return Err(Violation::new(
                    at,
                    format!("all see p{member} as Left within {} ticks", rounds(members)),
                    duration(*took),
                ));
            }
        }
        Ok(())
    })
}

/// R18, R1, R2: members that join through one seed know each other within 4 log2 n + 4 ticks.
pub fn members_joining_through_a_seed_discover_each_other(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = sizes().prop_map(|members| vec![seeded(members), until_met()]);
    property.cases(8).forall(script, |case| {
        let Some((members, _)) = of(case) else { return Ok(()) };
        for (at, _, seen) in case.steps() {
            if let Response::until_met(took) = seen
                && took.is_none_or(|took| took > rounds(members))
            {
                return Err(Violation::new(
                    at,
                    format!("all {members} members know each other within {} ticks", rounds(members)),
                    duration(*took),
                ));
            }
        }
        Ok(())
    })
}

/// R15: no member of a cluster sends the same update in more than 4 log2 n + 4 ticks.
pub fn retransmissions_in_a_cluster_are_bounded(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = select(vec![4_u16, 8, 16])
        .prop_map(|members| vec![cluster(members, Config::default()), spread(1), count_repeats(1, 50)]);
    let verdict = property.cases(6).forall(script, |case| {
        let Some((members, _)) = of(case) else { return Ok(()) };
        for (at, _, seen) in case.steps() {
            if let Response::count_repeats(most) = seen
                && *most > rounds(members)
            {
                return Err(Violation::new(
                    at,
                    format!("an update is sent in at most {} ticks", rounds(members)),
                    format!("a member sends one in {most} ticks"),
                ));
            }
        }
        Ok(())
    });
    property.require_progress(
        verdict,
        some_effect(&[
            cluster(2, Config::default()),
            count_repeats(1, 2),
            spread(1),
            count_repeats(1, 2),
        ]),
    )
}

/// R18: without message loss, all members eventually learn of every arrival, metadata change and
/// failure.
pub fn cluster_views_converge(property: &mut PropertyRunner<Script>) -> Verdict {
    // Members 0 and 1 keep running, and the others may stop.
    let event = prop_oneof![
        3 => (0..2_u16).prop_map(|member| vec![run(1), spread(member)]),
        2 => (2..4_u16).prop_map(|member| vec![kill(member), until(member, State::Dead)]),
        1 => Just(vec![run(16)]),
    ];
    let script = (4..6_u16, vec(event, 2..6))
        .prop_map(|(members, events)| [vec![cluster(members, Config::default())], events.concat()].concat());
    property
        .cases(12)
        .forall(script, check_convergence)
        .and_then(|| property.every(shrink::never([[seeded(9), until_met()]]), check_convergence))
        // The source of an update reaches too few of these members by itself.
        .and_then(|| {
            property.every(
                shrink::never([[cluster(33, unlimited(33)), spread(17), run(1), spread(3)]]),
                check_convergence,
            )
        })
        .and_then(|| property.burst(&late_arrival(), sync_names_every_member))
}

/// Checks that each wait ended, however late.
fn check_convergence(case: &Case<'_, Script>) -> Result<(), Violation> {
    if of(case).is_none() {
        return Ok(());
    }
    let mut stopped = Vec::new();
    for (at, step, response) in case.steps() {
        let expected = match (step, response) {
            (Step::kill { member }, _) => {
                stopped.push(*member);
                continue;
            }
            (Step::spread { member }, Response::spread(None)) => {
                format!("all running members have the metadata of p{member}")
            }
            (Step::until { member, .. }, Response::until(None)) if stopped.contains(member) => {
                format!("all running members see p{member} as Dead")
            }
            (_, Response::until_met(None)) => "all members know each other".to_owned(),
            _ => continue,
        };
        return Err(Violation::new(at, expected, duration(None)));
    }
    Ok(())
}
