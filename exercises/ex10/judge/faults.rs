//! Checks of the effects of injected faults. Each pair of nodes has at most one fault at a time,
//! whose ID is the pair's number.

use std::collections::BTreeMap;
use std::time::Duration;

use ex10_protocol::{
    AffectedPair, Fault, Injection, Kind, PAIRS, Pair, Plan, Response, Script, Step, Symptom, Target, WATCH, steps::*,
};
use judge::{PropertyRunner, Verdict, Violation, ensure, shrink};
use proptest::{collection::vec, option, prelude::*, sample::select};
use runner::Protocol;

use crate::judge::comparison::is_subsequence;
use crate::judge::plans::{check_invariant, inject_by_chance, injections, loss};
use crate::judge::statistics::{Tally, probability};
use crate::judge::{CERTAIN, Case};

/// Generated waits are multiples of this time, and faults end halfway between two multiples.
const TICK: Duration = Duration::from_mins(10);

const LOSSES: &[Fault] = &[Fault::NetworkDrop(CERTAIN)];
const PARTITIONS: &[Fault] = &[
    Fault::NetworkPartition(Kind::Bidirectional),
    Fault::NetworkPartition(Kind::AsymmetricAtoB),
];

/// Returns the faults that must cause `symptom`.
fn causes(symptom: Symptom) -> &'static [Fault] {
    match symptom {
        Symptom::LostMessages => &[
            Fault::NetworkDrop(CERTAIN),
            Fault::NetworkPartition(Kind::Bidirectional),
            Fault::NetworkPartition(Kind::AsymmetricAtoB),
        ],
        Symptom::LongLatency => &[Fault::NetworkLatency],
        Symptom::SkewedClock => &[Fault::ClockSkew(1)],
        Symptom::FailpointError => &[
            Fault::ProcessCrash,
            Fault::ProcessPause,
            Fault::DiskFull,
            Fault::MemoryPressure,
        ],
    }
}

/// A model of the faults that are in force.
#[derive(Default)]
struct ActiveFaults {
    time_left: BTreeMap<Pair, Duration>,
}

impl ActiveFaults {
    /// Follows `step`. Returns false, and changes nothing, if its effect on `symptom` is unspecified.
    fn apply(&mut self, step: &Plan, symptom: Symptom) -> bool {
        match step {
            Plan::InjectFault(injection) => causes(symptom).contains(&injection.fault) && self.inject(injection),
            Plan::RemoveFault(id) => self.time_left.remove(&(*id as Pair)).is_some(),
            Plan::Wait(time) => {
                self.time_left.retain(|_, left| *left > *time);
                self.time_left.values_mut().for_each(|left| *left -= *time);
                true
            }
            _ => false,
        }
    }

    fn inject(&mut self, injection: &Injection) -> bool {
        let is_partition = matches!(injection.fault, Fault::NetworkPartition(_));
        let pair = match injection.target {
            Target::BothOfPair(pair) => pair,
            Target::FirstOfPair(pair) if !is_partition => pair,
            _ => return false,
        };

        let is_free = injection.id == u32::from(pair) && !self.time_left.contains_key(&pair);
        let is_specified = is_free && injection.percent == CERTAIN;

        if is_specified {
            self.time_left.insert(pair, injection.duration.unwrap_or(Duration::MAX));
        }
        is_specified
    }
}

/// Generates a run that injects and removes `faults`, and looks for `symptom` after each step.
fn watched_run(
    symptom: Symptom,
    faults: &'static [Fault],
    duration: impl Strategy<Value = Option<Duration>>,
) -> impl Strategy<Value = Vec<Step>> {
    let injection = (0..PAIRS, select(faults), any::<bool>(), duration);
    let injection = injection.prop_map(|(pair, fault, strikes_both, duration)| {
        let target = if strikes_both {
            Target::BothOfPair(pair)
        } else {
            Target::FirstOfPair(pair)
        };
        Plan::InjectFault(Injection {
            id: pair.into(),
            fault,
            target,
            duration,
            percent: CERTAIN,
        })
    });
    let step = prop_oneof![
        3 => injection,
        2 => (0..u32::from(PAIRS)).prop_map(Plan::RemoveFault),
        1 => (1..3_u32).prop_map(|ticks| Plan::Wait(ticks * TICK)),
    ];

    vec(step, 8..20).prop_map(move |steps| {
        let mut model = ActiveFaults::default();
        let mut plan = vec![check_invariant(WATCH)];
        for step in steps {
            if model.apply(&step, symptom) {
                plan.extend([step, check_invariant(WATCH)]);
            }
        }
        vec![run_watched(symptom, plan)]
    })
}

/// Requires that each check sees the symptom on exactly the pairs with a fault. A runner may check
/// its invariants at other times too.
fn symptoms_follow_the_faults(case: &Case<'_>) -> Result<(), Violation> {
    let Some((at, Step::run_watched { symptom, plan }, Response::run_watched(observed))) = case.steps().next() else {
        return Ok(());
    };

    let mut model = ActiveFaults::default();
    let mut expected = Vec::new();
    for step in plan {
        if *step == check_invariant(WATCH) {
            expected.push(Vec::from_iter(model.time_left.keys().copied().map(AffectedPair)));
        } else if !model.apply(step, *symptom) {
            return Ok(());
        }
    }

    let Ok(observed) = observed else {
        return Err(Violation::new(at, "Ok(ChaosReport { .. })", format!("{observed:?}")));
    };
    ensure!(
        is_subsequence(&expected, observed),
        wrong_symptoms(at, plan, &expected, observed)
    );
    Ok(())
}

/// Describes the first wrong observation, with the step of `plan` before it. If the runner has made
/// another number of checks, all observations are shown.
fn wrong_symptoms(
    at: usize,
    plan: &[Plan],
    expected: &[Vec<AffectedPair>],
    observed: &[Vec<AffectedPair>],
) -> Violation {
    let parts = plan.split(|step| *step == check_invariant(WATCH));
    for ((part, wanted), seen) in parts.zip(expected).zip(observed) {
        if expected.len() == observed.len()
            && wanted != seen
            && let Some(step) = part.last()
        {
            return Violation::new(at, format!("{wanted:?} affected after {step:?}"), format!("{seen:?}"));
        }
    }
    Violation::new(at, format!("{expected:?}"), format!("{observed:?}"))
}

fn check_lasting_faults(property: &mut PropertyRunner<Script>, symptom: Symptom, cases: u32) -> Verdict {
    property.cases(cases).forall(
        watched_run(symptom, causes(symptom), Just(None)),
        symptoms_follow_the_faults,
    )
}

/// R12: in `run`, a `NetworkDrop` affects only its target, from `InjectFault` until its own
/// `RemoveFault`.
pub fn loss_faults_take_effect(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = watched_run(Symptom::LostMessages, LOSSES, Just(None));
    property.cases(16).forall(generated, symptoms_follow_the_faults)
}

/// R12: in `run`, a `NetworkPartition` affects only its target, from `InjectFault` until its own
/// `RemoveFault`.
pub fn partition_faults_take_effect(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = watched_run(Symptom::LostMessages, PARTITIONS, Just(None));
    property.cases(24).forall(generated, symptoms_follow_the_faults)
}

/// R12: in `run`, a `NetworkLatency` delays its target's messages until its own `RemoveFault`.
pub fn latency_faults_take_effect(property: &mut PropertyRunner<Script>) -> Verdict {
    check_lasting_faults(property, Symptom::LongLatency, 12)
}

/// R12: a fault outlasts its branch of a `Parallel`, and the removal of another fault.
pub fn fault_outlasts_its_branch(property: &mut PropertyRunner<Script>) -> Verdict {
    let faults = causes(Symptom::LostMessages).iter().copied();
    let scripts = shrink::never(faults.map(removal_heals_too_much));

    let verdict = property.every(scripts, affects_the_first_pair);
    verdict.and_then(|| check_lasting_faults(property, Symptom::LostMessages, 16))
}

/// Returns a script in which a `fault` of a finished branch must outlast the removal of another
/// such fault. It adds no rule directly, because a runner may heal all and reapply its own faults.
fn removal_heals_too_much(fault: Fault) -> Vec<Step> {
    let target = Target::BothOfPair(0);
    let inject = |id| {
        Plan::InjectFault(Injection {
            fault,
            target,
            ..loss(id)
        })
    };
    let in_branch = Plan::Parallel(vec![vec![inject(0)]]);
    let plan = vec![in_branch, inject(1), Plan::RemoveFault(1), check_invariant(WATCH)];

    vec![run_watched(Symptom::LostMessages, plan)]
}

fn affects_the_first_pair(case: &Case<'_>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        if let Response::run_watched(observed) = response {
            ensure!(
                observed.iter().flatten().any(|pairs| pairs.contains(&AffectedPair(0))),
                case.wrong_response(at)
            );
        }
    }
    Ok(())
}

/// R12: in `run`, a `ClockSkew` moves its target's clock from `InjectFault` until its own
/// `RemoveFault`.
pub fn clock_faults_take_effect(property: &mut PropertyRunner<Script>) -> Verdict {
    check_lasting_faults(property, Symptom::SkewedClock, 12)
}

/// R12: in `run`, a `NetworkDrop` acts until its `RemoveFault`, or until `Wait` steps have covered
/// its `duration`.
pub fn loss_faults_expire(property: &mut PropertyRunner<Script>) -> Verdict {
    check_expiry(property, LOSSES)
}

/// R12: in `run`, a `NetworkPartition` acts until its `RemoveFault`, or until `Wait` steps have
/// covered its `duration`.
pub fn partition_faults_expire(property: &mut PropertyRunner<Script>) -> Verdict {
    check_expiry(property, PARTITIONS)
}

fn check_expiry(property: &mut PropertyRunner<Script>, faults: &'static [Fault]) -> Verdict {
    let duration = option::weighted(0.8, (0..3_u32).prop_map(|ticks| ticks * TICK + TICK / 2));
    let generated = watched_run(Symptom::LostMessages, faults, duration);
    property.cases(20).forall(generated, symptoms_follow_the_faults)
}

/// R12: `run` injects and logs a fault with its `probability`.
pub fn injection_follows_its_probability(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut verdict = Verdict::Passed;
    for percent in [0, 25, 75, CERTAIN] {
        verdict = verdict.and_then(|| check_injection_rate(property, percent));
    }
    verdict
}

/// Requires that about `percent` of many attempts are logged as injections.
fn check_injection_rate(property: &mut PropertyRunner<Script>, percent: u8) -> Verdict {
    const ATTEMPTS: u32 = 200;

    let plan = (0..ATTEMPTS).map(|id| inject_by_chance(id, percent)).collect();
    property.every(shrink::never([[run(plan)]]), |case| {
        for (at, _, response) in case.steps() {
            let Response::run(Ok(report)) = response else {
                return Err(Violation::new(at, "Ok(ChaosReport { .. })", Script::show(response)));
            };

            let tally = Tally {
                count: injections(report).len(),
                draws: ATTEMPTS as usize,
            };
            tally.check(at, "`FaultInjected` events", probability(percent))?;
        }
        Ok(())
    })
}

/// R15: a process, disk or memory fault triggers the failpoint named by its ID until it is removed.
pub fn local_faults_take_effect(property: &mut PropertyRunner<Script>) -> Verdict {
    check_lasting_faults(property, Symptom::FailpointError, 32)
}
