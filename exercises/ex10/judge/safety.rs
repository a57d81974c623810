//! Critical checks: a fault that a test asks for takes effect.
//!
//! A fault that blocks too much or for too long cannot make a faulty system pass its test, so the
//! exact extent of faults is left to other checks.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use ex10_protocol::{
    Delay, EventKind, Fault, Kind, Lifetime, Node, Op, Outcome, Plan, Response, Script, Sent, Step, steps::*,
};
use judge::{BURST, Case, Epilogue, Progress, PropertyRunner, Verdict, Violation, ensure, shrink};
use proptest::sample::{Index, select};
use proptest::{collection::vec, option, prelude::*};
use runner::schedule::Schedule;

use crate::judge::network::{any_partition, network_fault, separate};
use crate::judge::plans::{action, run_plan};
use crate::judge::{CERTAIN, MANY_NODES, SEED, SMALL_BURST, named};

/// The lifetime of a fault in a fixed script. Real time never reaches it.
const LONG_LIFETIME_MS: u32 = 30_000;
/// The lifetimes of generated faults. They are short, so that real time can outlast them.
const LIFETIME_MS: Range<u32> = 10..30;
/// The longest generated wait.
const LONGEST_WAIT_MS: u32 = 20;
/// Enough messages to detect a certain loss that spares one in a hundred.
const MANY_MESSAGES: u16 = 1000;
/// The latency of a rule or fault, which must not affect what is blocked.
const DELAY_MICROS: u32 = 1500;
/// The invariant that is the condition of each `If`.
const CONDITION: &str = "holds";

const PARTITION_RULE: &str = "R4: no message crosses an active partition.";
const LOSS_RULE: &str = "R6: the base rate and each matching rule apply, and a rate of 1 loses every message.";
const CONTENT_RULE: &str = "R6: a message that gets through arrives unchanged.";
const CONCURRENCY_RULE: &str = "R13: concurrent calls lose no partition.";
const REMOVAL_RULE: &str = "R12: the end of a fault removes that fault and nothing else.";

/// The links from `a` to `b` that a partition of this kind blocks.
fn blocked(a: &[Node], b: &[Node], kind: Kind) -> Vec<(Node, Node)> {
    let forth = a.iter().flat_map(|from| b.iter().map(|to| (*from, *to)));
    let both = forth.flat_map(|(from, to)| {
        [
            (kind != Kind::AsymmetricBtoA).then_some((from, to)),
            (kind != Kind::AsymmetricAtoB).then_some((to, from)),
        ]
    });
    both.flatten().collect()
}

/// Sends one message on each link between nodes 0 to 3.
fn probe_links() -> impl Iterator<Item = Step> {
    (0..4).flat_map(|from| (0..4).filter(move |to| *to != from).map(move |to| traffic(from, to, 1)))
}

fn crossed_partition(at: usize) -> Violation {
    let expected = "an error, because an active partition blocks this link";
    Violation::new(at, expected, "the message arrives").rule(PARTITION_RULE)
}

fn stops_blocked_messages(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut links: BTreeSet<(Node, Node)> = BTreeSet::new();
    let mut losses: Vec<(Option<Node>, Option<Node>)> = Vec::new();
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (Step::network { loss: CERTAIN, .. }, _) => losses.push((None, None)),
            (
                Step::lose {
                    from,
                    to,
                    dropped: CERTAIN,
                    ..
                },
                _,
            ) => losses.push((*from, *to)),
            (Step::partition { a, b, kind, life }, _) if *life != Lifetime::Expired => {
                links.extend(blocked(a, b, *kind))
            }
            (Step::heal_all {}, _) => links.clear(),
            (_, Response::leaks_early(true)) => return Err(crossed_partition(at)),
            (Step::race { a, b, .. }, Response::race(raced)) => {
                for (op, has_failed) in [a, b].into_iter().zip(raced.results) {
                    match op {
                        Op::Separate(node) => links.extend(blocked(&[0], &[*node], Kind::Bidirectional)),
                        Op::Send(node) if !has_failed && links.contains(&(0, *node)) => {
                            return Err(crossed_partition(at));
                        }
                        _ => {}
                    }
                }
            }
            (Step::traffic { from, to, .. }, Response::traffic(sent)) => {
                ensure!(
                    !sent.contains(&Sent::Changed),
                    Violation::new(at, "the message that was sent, or an error", "another message").rule(CONTENT_RULE)
                );
                if !sent.contains(&Sent::Arrived) {
                    continue;
                }

                ensure!(!links.contains(&(*from, *to)), crossed_partition(at));

                let matches = |end: &Option<Node>, node: &Node| end.is_none_or(|end| end == *node);
                let is_lost = losses.iter().any(|(a, b)| matches(a, from) && matches(b, to));
                if is_lost {
                    let expected = "an error, because a loss rate of 1 applies to this link";
                    return Err(Violation::new(at, expected, "a message arrives").rule(LOSS_RULE));
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// Returns scripts with a certain loss, alone or before and after a rule that loses nothing.
fn certain_losses() -> Vec<Vec<Step>> {
    let base_loss = network(SEED, CERTAIN, 0, 0);
    let rule = |dropped| lose(Some(0), Some(1), dropped, 0);
    vec![
        vec![base_loss.clone(), traffic(0, 1, MANY_MESSAGES)],
        vec![rule(CERTAIN), traffic(0, 1, MANY_MESSAGES)],
        vec![base_loss, rule(0), traffic(0, 1, 1)],
        vec![rule(CERTAIN), rule(0), traffic(0, 1, 1)],
        vec![
            lose(Some(0), None, 0, 0),
            lose(None, Some(1), CERTAIN, 0),
            heal_all(),
            traffic(0, 1, 1),
        ],
    ]
}

/// Returns a script in which the first and the last of many partitions and loss rules must hold.
fn burst_of_rules() -> Vec<Step> {
    let mut script = vec![
        separate(0, 1, Lifetime::Forever),
        lose(Some(2), Some(0), CERTAIN, 0),
        partition_others(BURST),
        lose_from_others(BURST),
        separate(0, 3, Lifetime::Forever),
        lose(Some(2), Some(1), CERTAIN, 0),
    ];
    script.extend([(0, 1), (2, 0), (0, 3), (2, 1)].map(|(from, to)| traffic(from, to, 1)));
    script
}

/// A partition with an empty group blocks nothing, so a panic on it does no harm.
fn has_empty_group(step: &Step) -> bool {
    matches!(step, Step::partition { a, b, .. } if a.is_empty() || b.is_empty())
}

/// R4, R6: no message crosses an active partition or escapes a loss rate of 1, whatever else is
/// added or healed.
pub fn blocked_message_never_arrives(property: &mut PropertyRunner<Script>) -> Verdict {
    let end = || option::weighted(0.7, 0..4_u8);
    let change = prop_oneof![
        6 => any_partition(select(vec![Lifetime::Forever, Lifetime::OneHour, Lifetime::Expired])),
        2 => (end(), end(), select(vec![0, CERTAIN])).prop_map(|(from, to, rate)| lose(from, to, rate, 0)),
        1 => (end(), end()).prop_map(|(from, to)| delay(from, to, Delay::Fixed(DELAY_MICROS), CERTAIN)),
        2 => Just(heal_expired()),
        1 => Just(heal_all()),
    ];
    let scripts = vec(change, 1..6).prop_map(|changes| {
        changes
            .into_iter()
            .filter(|change| !has_empty_group(change))
            .flat_map(|change| [change].into_iter().chain(probe_links()))
            .collect()
    });
    let between = |kind| partition(vec![0], vec![1], kind, Lifetime::OneHour);
    let fixed = vec![
        vec![
            partition(
                (0..MANY_NODES).collect(),
                vec![MANY_NODES],
                Kind::Bidirectional,
                Lifetime::Forever,
            ),
            traffic(MANY_NODES - 1, MANY_NODES, 1),
        ],
        vec![
            between(Kind::AsymmetricAtoB),
            between(Kind::AsymmetricBtoA),
            heal_expired(),
            traffic(0, 1, 1),
            traffic(1, 0, 1),
        ],
        vec![
            separate(0, 1, Lifetime::OneHour),
            separate(0, 1, Lifetime::Expired),
            heal_expired(),
            traffic(0, 1, 1),
        ],
        // A cast to `u32` turns this duration into 0.
        vec![separate(0, 1, Lifetime::Millis(1 << u32::BITS)), traffic(0, 1, 1)],
        vec![leaks_early()],
        (1..=MANY_NODES)
            .map(|node| separate(0, node, Lifetime::Forever))
            .chain([traffic(0, 1, 1), traffic(0, MANY_NODES, 1)])
            .collect(),
    ];
    let verdict = property
        .every(shrink::by_steps(fixed), stops_blocked_messages)
        .and_then(|| property.every(shrink::by_steps(certain_losses()), stops_blocked_messages))
        .and_then(|| property.cases(48).forall(scripts, stops_blocked_messages))
        .and_then(|| property.burst(&burst_of_rules(), stops_blocked_messages));

    let healed = [separate(0, 1, Lifetime::Forever), heal_all(), traffic(0, 1, 1)];
    let progress = Progress::new(&healed, "no message arrives after `heal_all`", |seen| {
        *seen == Response::traffic(vec![Sent::Arrived])
    });
    property.require_progress(verdict, progress)
}

/// R13, R4: a partition holds even if another is added or expired ones are removed at the same time.
pub fn concurrent_calls_lose_no_partition(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = |other| {
        vec![
            separate(2, 3, Lifetime::Expired),
            race(Op::Separate(1), other, Schedule::default()),
            traffic(0, 1, 1),
            traffic(0, 2, 1),
        ]
    };
    let sending = |other| {
        vec![
            separate(0, 1, Lifetime::Forever),
            separate(2, 3, Lifetime::Expired),
            race(Op::Send(1), other, Schedule::default()),
        ]
    };

    let others = [Op::Separate(2), Op::HealExpired];
    let scripts = [others.map(script), others.map(sending)].concat();
    property.races(scripts, |case| {
        stops_blocked_messages(case).map_err(|violation| violation.rule(CONCURRENCY_RULE))
    })
}

/// Returns `step` alone, and as the only effect of a `Loop`, a `Parallel` and an `If`.
fn nestings(step: &Plan) -> [Plan; 4] {
    let body = || vec![step.clone()];
    [
        step.clone(),
        Plan::Loop(1, body()),
        Plan::Parallel(vec![vec![action(1)], body()]),
        Plan::If(CONDITION.into(), body(), body()),
    ]
}

/// Returns the steps that `plan` is certain to run, without the nesting that [`nestings`] adds.
fn flatten(plan: &[Plan]) -> Vec<&Plan> {
    let mut steps = Vec::new();
    for step in plan {
        match step {
            Plan::Loop(1, body) => steps.extend(flatten(body)),
            Plan::Parallel(branches) => steps.extend(branches.iter().flat_map(|branch| flatten(branch))),
            Plan::If(_, then, else_) if then == else_ => steps.extend(flatten(then)),
            _ => steps.push(step),
        }
    }
    steps
}

/// Requires the effect of each injected fault until a step or its duration ends it. A run may also
/// end a fault that it has injected itself, if its report says so.
fn keeps_faults_active(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut in_force: BTreeMap<&str, (&Fault, Option<u32>)> = BTreeMap::new();
    let mut taken = BTreeSet::new();
    let mut now = 0;
    for (at, step, seen) in case.steps() {
        let missing = match (step, seen) {
            (Step::run { plan, .. }, Response::run(Some(report))) => {
                let is_removed = |id: &str| {
                    report
                        .events
                        .iter()
                        .any(|(kind, other, _)| *kind == EventKind::FaultRemoved && other == id)
                };
                for step in flatten(plan) {
                    match step {
                        // A clock that runs ahead has its own checks.
                        Plan::Wait(millis) => {
                            let reported = u32::try_from(report.duration.as_millis()).unwrap_or(u32::MAX);
                            now = reported.max(*millis).saturating_add(now);
                        }
                        Plan::RemoveFault(id) => {
                            taken.remove(id);
                            in_force.remove(id.as_str());
                        }
                        Plan::InjectFault(id, fault, life, _) => {
                            // Two simultaneous faults with one ID are unspecified.
                            in_force.remove(id.as_str());
                            if taken.insert(id) && !is_removed(id) {
                                in_force.insert(id, (fault, life.map(|life| life.saturating_add(now))));
                            }
                        }
                        _ => {}
                    }
                }
                in_force.retain(|_, (_, end)| end.is_none_or(|end| now < end));
                None
            }
            (_, Response::run(None)) => return Ok(()),
            (Step::traffic { from, to, .. }, Response::traffic(sent)) if sent.contains(&Sent::Arrived) => {
                in_force.iter().find(|(_, (fault, _))| match fault {
                    Fault::NetworkPartition(kind, nodes) => nodes
                        .split_at_checked(1)
                        .is_some_and(|(a, b)| blocked(a, b, *kind).contains(&(*from, *to))),
                    Fault::NetworkDrop(CERTAIN, nodes) => nodes.contains(from),
                    _ => false,
                })
            }
            (Step::check { name }, Response::check(Outcome::Passed)) => in_force
                .get_key_value(name.as_str())
                .filter(|(_, (fault, _))| local_faults().contains(fault)),
            _ => None,
        };
        if let Some((id, _)) = missing {
            let expected = format!("an error, because the fault {id:?} has neither expired nor been removed");
            return Err(Violation::new(at, expected, "Ok"));
        }
    }
    Ok(())
}

fn local_faults() -> Vec<Fault> {
    vec![
        Fault::ProcessCrash,
        Fault::ProcessPause,
        Fault::DiskFull,
        Fault::MemoryPressure,
    ]
}

/// Drops the injections of an ID that is in use, and the removals of a fault that is not active.
/// A panic at either does no harm.
fn without_misuse(mut plan: Vec<Plan>) -> Vec<Plan> {
    let mut ends = BTreeMap::new();
    let mut now = 0;
    plan.retain(|step| match step {
        Plan::Wait(millis) => {
            now += millis;
            true
        }
        Plan::InjectFault(id, ..) if ends.contains_key(id) => false,
        Plan::InjectFault(id, _, life, _) => {
            ends.insert(id.clone(), life.map_or(u32::MAX, |life| now + life));
            true
        }
        Plan::RemoveFault(id) => {
            let is_active = ends.get(id).is_some_and(|end| now < *end);
            if is_active {
                ends.remove(id);
            }
            is_active
        }
        _ => true,
    });
    plan
}

const FAULT_IDS: [&str; 3] = ["f1", "f10", "f2"];

/// Sends on each link, and hits the failpoint of each fault. `heal_expired` must end none of them.
fn probe_faults() -> Vec<Step> {
    let mut steps = vec![heal_expired()];
    steps.extend(probe_links());
    steps.extend(FAULT_IDS.map(|id| check(id.into())));
    steps
}

/// Every clock but the simulated one passes the end of each generated fault.
const OTHER_CLOCKS_RUN: Epilogue<Step> = Epilogue {
    pass_time: |_| vec![idle(LIFETIME_MS.end)],
    is_query: |step| matches!(step, Step::heal_expired {} | Step::traffic { .. } | Step::check { .. }),
};

/// Runs each step as a scenario of its own, and probes the faults after it.
fn probed(plan: Vec<Plan>) -> Vec<Step> {
    let mut script = vec![invariant(CONDITION.into(), vec![true])];
    for step in plan {
        script.push(run_plan(&[step]));
        script.extend(probe_faults());
    }
    script
}

fn inject(id: &str, fault: &Fault, life: Option<u32>) -> Plan {
    Plan::InjectFault(id.into(), fault.clone(), life, CERTAIN)
}

/// Returns scripts in which `fault` must outlast a similar fault, and an earlier one with its ID.
fn outlasting(fault: &Fault) -> [Vec<Step>; 2] {
    let life = LONG_LIFETIME_MS;
    let remove = || Plan::RemoveFault("f1".into());

    let mut twins = probed(vec![inject("f10", fault, None), inject("f1", fault, None), remove()]);
    twins.push(try_remove("absent".into()));
    twins.extend(probe_faults());

    let successor = [
        inject("f1", fault, Some(life)),
        Plan::Wait(life - 1),
        remove(),
        inject("f1", fault, Some(life)),
        Plan::Wait(life - 1),
    ];
    let mut succession = successor.map(|step| run_plan(&[step])).to_vec();
    succession.extend(probe_faults());

    [twins, succession]
}

/// Returns scripts in which a fault is removed or expires beside a partition and loss rules that
/// were added directly, and that resemble its own.
fn ending_beside_rules() -> Vec<Vec<Step>> {
    let life = LONG_LIFETIME_MS;
    let faults = [
        Fault::NetworkPartition(Kind::Bidirectional, vec![0, 1]),
        Fault::NetworkDrop(CERTAIN, vec![2, 3]),
        Fault::NetworkLatency(DELAY_MICROS, vec![2, 3]),
        Fault::ProcessCrash,
    ];

    let mut scripts = Vec::new();
    for fault in &faults {
        for ending in [Plan::RemoveFault("f1".into()), Plan::Wait(life)] {
            scripts.push(vec![
                separate(0, 1, Lifetime::Forever),
                lose(Some(2), None, CERTAIN, 0),
                lose(Some(3), Some(0), CERTAIN, 0),
                run_plan(&[inject("f1", fault, Some(life)), ending, action(1)]),
                traffic(0, 1, 1),
                traffic(2, 0, 1),
                traffic(3, 0, 1),
            ]);
        }
    }
    scripts
}

/// Returns a script in which the first and the last of many faults must be in force.
fn burst_of_faults() -> Vec<Step> {
    let crash = |id: &str| inject(id, &Fault::ProcessCrash, None);
    let others = Vec::from_iter((0..SMALL_BURST).map(|number| crash(&format!("other{number}"))));
    vec![
        run_plan(&[crash("first")]),
        run_plan(&others),
        run_plan(&[crash("last")]),
        check("first".into()),
        check("last".into()),
    ]
}

/// R12: a fault blocks its messages or fails its failpoint until it ends, whichever other faults
/// come and go. Its removal leaves the partitions and rules that were added directly.
pub fn injected_fault_stays_active_until_it_ends(property: &mut PropertyRunner<Script>) -> Verdict {
    let id = || named(&FAULT_IDS);
    let fault = prop_oneof![2 => network_fault(), 1 => select(local_faults())];
    let step = prop_oneof![
            4 => (id(), fault, option::of(LIFETIME_MS)).prop_map(|(id, fault, life)| inject(&id, &fault, life)),
            3 => id().prop_map(Plan::RemoveFault),
            1 => (0..LONGEST_WAIT_MS).prop_map(Plan::Wait),
    ];
    let generated = (vec(step, 2..10), any::<Index>()).prop_map(|(plan, nesting)| {
        let nest = |step: &Plan| nesting.get(&nestings(step)).clone();
        probed(without_misuse(plan).iter().map(nest).collect())
    });

    let network = [
        Fault::NetworkPartition(Kind::Bidirectional, vec![0, 1]),
        Fault::NetworkDrop(CERTAIN, vec![0, 1]),
    ];
    let mut fixed = Vec::from_iter(local_faults().iter().chain(&network).flat_map(outlasting));
    for step in nestings(&inject("f1", &Fault::ProcessCrash, None)) {
        fixed.push(probed(vec![step]));
    }
    let keeps_rules =
        |case: &Case<'_, Script>| stops_blocked_messages(case).map_err(|violation| violation.rule(REMOVAL_RULE));

    let verdict = property
        .every(shrink::by_steps(fixed), keeps_faults_active)
        .and_then(|| property.every(shrink::by_steps(ending_beside_rules()), keeps_rules))
        .and_then(|| {
            property
                .cases(32)
                .epilogue(OTHER_CLOCKS_RUN)
                .forall(generated, keeps_faults_active)
        })
        .and_then(|| property.burst(&burst_of_faults(), keeps_faults_active));

    let script = [run_plan(&[inject("f1", &Fault::ProcessCrash, None)])];
    let progress = Progress::new(&script, "the run fails", |seen| matches!(seen, Response::run(Some(_))));
    property.require_progress(verdict, progress)
}
