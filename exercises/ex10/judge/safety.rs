//! Critical checks: a fault that a test asks for takes effect, and a failpoint keeps to its limits.
//!
//! A fault that blocks too much or for too long cannot make a faulty system pass its test, so the
//! exact extent of faults is left to other checks.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use ex10_protocol::{
    Action, Condition, EventKind, Fault, Kind, Lifetime, Node, Op, Outcome, Plan, Response, Script, Sent, Step,
    steps::*,
};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, ensure, shrink};
use proptest::{collection::vec, option, prelude::*, sample::select};
use runner::schedule::Schedule;

use crate::judge::network::{any_partition, network_fault, separate};
use crate::judge::scenarios::run_plan;
use crate::judge::{CERTAIN, MANY_NODES, SEED, check_each, named};

/// The lifetimes of generated faults. They are long, so that real time never reaches one.
const LIFETIME_MS: Range<u32> = 30_000..90_000;
/// The longest generated wait.
const LONGEST_WAIT_MS: u32 = 60_000;

const OFF_RULE: &str = "R1: a failpoint that is unknown or disabled never fires.";
const ACTION_RULE: &str = "R2: a `CountedAction` runs at most `remaining` times.";
const COUNT_RULE: &str = "R3: a failpoint fires at most `count` times.";

fn error() -> Action {
    Action::Return("e".into())
}

/// The number of errors that a failpoint may still give, and whether each hit must give one.
#[derive(Default)]
struct Point {
    left: u32,
    must_fire: bool,
    /// The rule that sets `left`. `None` if the failpoint is unknown or disabled.
    limit_rule: Option<&'static str>,
}

fn limit(action: &Action) -> u32 {
    match action {
        Action::CountedAction(times, inner) => limit(inner).min(*times),
        Action::Probability(_, inner) => limit(inner),
        // Only the first action of a generated sequence can fail.
        Action::Sequence(actions) => actions.first().map_or(0, limit),
        _ => u32::MAX,
    }
}

fn respects_limits(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut points: BTreeMap<&str, Point> = BTreeMap::new();
    for (at, step, seen) in case.steps() {
        let (name, hits, errors) = match (step, seen) {
            (
                Step::register {
                    name,
                    action,
                    condition,
                    count,
                },
                _,
            ) => {
                let left = limit(action).min(count.unwrap_or(u32::MAX));
                let limit_rule = if left < limit(action) { COUNT_RULE } else { ACTION_RULE };
                points.insert(
                    name,
                    Point {
                        left,
                        must_fire: left == u32::MAX && condition.is_none(),
                        limit_rule: Some(limit_rule),
                    },
                );
                continue;
            }
            (Step::set { name, action }, _) => {
                // An earlier count may or may not still apply.
                let must_fire =
                    limit(action) == u32::MAX && points.get(name.as_str()).is_none_or(|point| point.must_fire);
                points.insert(
                    name,
                    Point {
                        left: limit(action),
                        must_fire,
                        limit_rule: Some(ACTION_RULE),
                    },
                );
                continue;
            }
            (Step::disable { name }, _) => {
                points.insert(name, Point::default());
                continue;
            }
            (Step::check { name }, Response::check(outcome)) => {
                (name.as_str(), 1, u32::from(*outcome != Outcome::Passed))
            }
            (Step::check_together { name, tasks }, Response::check_together((errors, _))) => {
                (name.as_str(), u32::from(*tasks), *errors)
            }
            (_, Response::race(raced)) => ("disk", 2, raced.results.into_iter().map(u32::from).sum()),
            _ => continue,
        };
        let mut unknown = Point::default();
        let point = points.get_mut(name).unwrap_or(&mut unknown);
        let Some(left) = point.left.checked_sub(errors) else {
            let expected = format!(
                "at most {} errors, because the failpoint is off or its count runs out",
                point.left
            );
            let violation = Violation::new(at, expected, errors);
            return Err(match step {
                Step::check { .. } => violation.rule(point.limit_rule.unwrap_or(OFF_RULE)),
                // Concurrent hits have a requirement of their own.
                _ => violation,
            });
        };
        if point.must_fire && errors < hits {
            let violation = Violation::new(at, "an error, because the failpoint has no limit", "Ok");
            return Err(violation.rule("R1: a failpoint without a limit fires at every hit."));
        }
        point.left = left;
    }
    Ok(())
}

/// R1, R2, R3: a failpoint without a limit fires at every hit. One that is unknown or disabled, or
/// whose count has run out, never does.
pub fn failpoint_fires_only_while_armed(property: &mut PropertyRunner<Script>) -> Verdict {
    let point = || named(&["disk", "disk", "disk::write"]);
    let counted = |times, action| Action::CountedAction(times, Box::new(action));
    let action = || {
        prop_oneof![
                    4 => Just(error()),
                    1 => Just(Action::Callback(u8::MAX)),
                    1 => Just(Action::Sequence(vec![error(), Action::Off])),
                    3 => (0..3_u32).prop_map(move |times| counted(times, error())),
                    1 => (0..3_u32).prop_map(move |times| counted(times + 1, counted(times, error()))),
                    1 => (0..3_u32).prop_map(move |times| Action::Sequence(vec![counted(times, error())])),
                    1 => (0..3_u32).prop_map(move |times| Action::Probability(CERTAIN, Box::new(counted(times, error())))),
        ]
    };
    let condition = option::weighted(0.25, select(vec![Condition::Always, Condition::AfterCount(1)]));
    let step = prop_oneof![
        3 => (point(), action(), condition, option::of(0..3_u32))
            .prop_map(|(name, action, condition, count)| register(name, action, condition, count)),
        1 => (point(), action()).prop_map(|(name, action)| set(name, action)),
        1 => point().prop_map(disable),
        10 => point().prop_map(check),
    ];
    property.cases(192).forall(vec(step, 2..20), respects_limits)
}

/// R13: concurrent hits never exceed a `count` or the `remaining` of a `CountedAction`.
pub fn concurrent_hits_never_exceed_a_count(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = |action: Action, hits: Step| {
        let limits = [
            (action.clone(), Some(1)),
            (Action::CountedAction(1, Box::new(action)), None),
        ];
        limits
            .map(|(action, count)| vec![register("disk".into(), action, None, count), hits.clone()])
            .to_vec()
    };
    // The sleep lets every task pass the limit's test before the first action finishes.
    let slow = Action::Sequence(vec![Action::Sleep(10), error()]);
    let racing = scripts(error(), race(Op::Check, Op::Check, Schedule::default()));
    check_each(
        property,
        &scripts(slow, check_together("disk".into(), 5)),
        respects_limits,
    )
    .and_then(|| property.races(racing, respects_limits))
}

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
            (_, Response::leaks_early(true)) => {
                return Err(Violation::new(
                    at,
                    "an error, because the partition has not expired",
                    "the message arrives",
                ));
            }
            (Step::race { a, b, .. }, _) => {
                for op in [a, b] {
                    if let Op::Separate(node) = op {
                        links.extend(blocked(&[0], &[*node], Kind::Bidirectional));
                    }
                }
            }
            (Step::traffic { from, to, .. }, Response::traffic(sent)) => {
                let matches = |end: &Option<Node>, node: &Node| end.is_none_or(|end| end == *node);
                let is_lost = losses.iter().any(|(a, b)| matches(a, from) && matches(b, to));
                ensure!(
                    !sent.contains(&Sent::Changed),
                    Violation::new(at, "the message that was sent, or an error", "another message")
                );
                if sent.contains(&Sent::Arrived) && (is_lost || links.contains(&(*from, *to))) {
                    let expected = "an error, because a partition or a certain loss blocks this link";
                    return Err(Violation::new(at, expected, "the message arrives"));
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// R4, R6: no message crosses an active partition or escapes a loss rate of 1, whatever else is
/// added or healed.
pub fn blocked_message_never_arrives(property: &mut PropertyRunner<Script>) -> Verdict {
    let end = || option::weighted(0.7, 0..4_u8);
    let change = prop_oneof![
        6 => any_partition(select(vec![Lifetime::Forever, Lifetime::OneHour, Lifetime::Expired])),
        1 => (end(), end(), select(vec![0, CERTAIN])).prop_map(|(from, to, rate)| lose(from, to, rate, 0)),
        2 => Just(heal_expired()),
        1 => Just(heal_all()),
    ];
    let scripts = vec(change, 1..6).prop_map(|changes| {
        changes
            .into_iter()
            .flat_map(|change| [change].into_iter().chain(probe_links()))
            .collect()
    });
    let between = |kind| partition(vec![0], vec![1], kind, Lifetime::OneHour);
    let fixed = vec![
        vec![network(SEED, CERTAIN, 0, 0), traffic(0, 1, 1)],
        vec![
            lose(Some(0), None, 0, 0),
            lose(None, Some(1), CERTAIN, 0),
            heal_all(),
            traffic(0, 1, 1),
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
        .and_then(|| property.cases(48).forall(scripts, stops_blocked_messages));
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
    property.races(
        vec![script(Op::Separate(2)), script(Op::HealExpired)],
        stops_blocked_messages,
    )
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
                for step in plan {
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

/// Sends on each link, and hits the failpoint of each fault.
fn probe_faults() -> Vec<Step> {
    probe_links().chain(FAULT_IDS.map(|id| check(id.into()))).collect()
}

/// Runs each step as a scenario of its own, and probes the faults after it.
fn probed(plan: Vec<Plan>) -> Vec<Step> {
    let mut script = Vec::new();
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
    let life = LIFETIME_MS.start;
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
    let generated = vec(step, 2..10).prop_map(|plan| probed(without_misuse(plan)));

    let network = [
        Fault::NetworkPartition(Kind::Bidirectional, vec![0, 1]),
        Fault::NetworkDrop(CERTAIN, vec![0, 1]),
    ];
    let fixed = local_faults()
        .iter()
        .chain(&network)
        .flat_map(outlasting)
        .collect::<Vec<_>>();
    let beside_rules = network.map(|fault| {
        vec![
            separate(0, 1, Lifetime::Forever),
            lose(Some(0), Some(2), CERTAIN, 0),
            run_plan(&[inject("f1", &fault, None), Plan::RemoveFault("f1".into())]),
            traffic(0, 1, 1),
            traffic(0, 2, 1),
        ]
    });

    let verdict = property
        .every(shrink::by_steps(fixed), keeps_faults_active)
        .and_then(|| property.every(shrink::by_steps(beside_rules), stops_blocked_messages))
        .and_then(|| property.cases(32).forall(generated, keeps_faults_active));

    let script = [run_plan(&[inject("f1", &Fault::ProcessCrash, None)])];
    let progress = Progress::new(&script, "the run fails", |seen| matches!(seen, Response::run(Some(_))));
    property.require_progress(verdict, progress)
}
