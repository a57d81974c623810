//! Generates histories in which faults come and go beside partitions and rules that were added
//! directly.

use std::collections::BTreeMap;
use std::ops::Range;

use ex10_protocol::{Fault, Lifetime, Plan, Step, steps::*};
use proptest::bool::weighted;
use proptest::sample::select;
use proptest::{collection::vec, option, prelude::*};

use crate::judge::NANOS_PER_MS;
use crate::judge::calls::drop_all;
use crate::judge::generators::{PROBED_NODES, effective_partition, named, network_fault, probe_links};
use crate::judge::plans::{HOLDS, LOCAL_FAULTS, action, holding, inject, run_plan};

/// The lifetimes of generated faults. They are short, so that real time can outlast them.
pub const LIFETIME_MS: Range<u32> = 10..30;
/// The lengths of generated waits and advances.
const WAIT_MS: Range<u32> = 0..20;

/// One ID is a prefix of another.
const FAULT_IDS: [&str; 3] = ["f1", "f10", "f2"];

/// The place of a step in its scenario.
#[derive(Debug, Clone, Copy)]
enum Nesting {
    None,
    Loop,
    Parallel,
    If,
}

impl Nesting {
    /// Returns a step whose only effect is to run `step` once.
    fn wrap(self, step: Plan) -> Plan {
        match self {
            Self::None => step,
            Self::Loop => Plan::Loop(1, vec![step]),
            Self::Parallel => Plan::Parallel(vec![vec![action(1)], vec![step]]),
            Self::If => Plan::If(HOLDS.into(), vec![step.clone()], vec![step]),
        }
    }
}

/// One change in a history.
#[derive(Debug, Clone)]
enum Change {
    /// A step of a scenario. The scenario goes on with the next change unless `ends_run` is set.
    InScenario {
        step: Plan,
        nesting: Nesting,
        ends_run: bool,
    },
    /// A call to the network or the clock, between two runs.
    Direct(Step),
}

/// Returns the steps that read the clock, send on each link, and hit the failpoint of each fault.
/// They call `heal_expired` too, which must end no fault.
pub fn probe_faults() -> Vec<Step> {
    let mut steps = vec![now(), heal_expired()];
    steps.extend(probe_links());
    steps.extend(FAULT_IDS.map(|id| check(id.into())));
    steps
}

/// Generates runs and direct calls, each followed by [`probe_faults`].
pub fn histories() -> impl Strategy<Value = Vec<Step>> {
    let nesting = select(&[
        Nesting::None,
        Nesting::None,
        Nesting::Loop,
        Nesting::Parallel,
        Nesting::If,
    ]);
    let in_scenario =
        (scenario_step(), nesting, weighted(0.7)).prop_map(|(step, nesting, ends_run)| Change::InScenario {
            step,
            nesting,
            ends_run,
        });

    let change = prop_oneof![4 => in_scenario, 1 => direct_call().prop_map(Change::Direct)];
    vec(change, 3..14).prop_map(to_script)
}

/// Generates an injection, a removal or a wait.
fn scenario_step() -> impl Strategy<Value = Plan> {
    // A slow disk is not probed, but its end must leave the other faults alone.
    let fault = prop_oneof![
        6 => network_fault(PROBED_NODES),
        3 => select(LOCAL_FAULTS.to_vec()),
        1 => Just(Fault::DiskSlow(1)),
    ];
    let injection = (named(&FAULT_IDS), fault, option::of(LIFETIME_MS))
        .prop_map(|(id, fault, duration_ms)| inject(&id, &fault, duration_ms));

    prop_oneof![
        4 => injection,
        3 => named(&FAULT_IDS).prop_map(Plan::RemoveFault),
        2 => WAIT_MS.prop_map(Plan::Wait),
    ]
}

/// Generates a change that the runner does not make itself.
fn direct_call() -> impl Strategy<Value = Step> {
    prop_oneof![
        3 => effective_partition(&[Lifetime::Forever, Lifetime::Expired]),
        2 => (0..PROBED_NODES).prop_map(|from| drop_all(Some(from), None)),
        1 => Just(heal_all()),
        1 => WAIT_MS.prop_map(|millis| advance(u64::from(millis) * NANOS_PER_MS)),
    ]
}

/// Groups `changes` into runs and direct calls, and probes the faults after each. Leaves out the
/// steps that misuse a fault's ID.
fn to_script(changes: Vec<Change>) -> Vec<Step> {
    let mut script = vec![holding(HOLDS)];
    let mut ids = UsedIds::default();
    let mut scenario = Vec::new();

    for change in changes {
        match change {
            Change::InScenario {
                step,
                nesting,
                ends_run,
            } => {
                if ids.admit(&step) {
                    scenario.push(nesting.wrap(step));
                }
                if ends_run {
                    script.extend(run_and_probe(&mut scenario));
                }
            }
            Change::Direct(call) => {
                script.extend(run_and_probe(&mut scenario));
                if let Step::advance { nanos } = call {
                    ids.now_ms += (nanos / NANOS_PER_MS) as u32;
                }
                script.push(call);
            }
        }
    }
    script.extend(run_and_probe(&mut scenario));

    // This may panic and poison the runner, so no run follows.
    script.push(try_remove("absent".into()));
    script.extend(probe_faults());
    script
}

/// Empties `scenario`, and returns the steps that run it and probe the faults. Returns no steps for
/// an empty scenario.
fn run_and_probe(scenario: &mut Vec<Plan>) -> Vec<Step> {
    if scenario.is_empty() {
        return Vec::new();
    }
    let run = run_plan(&std::mem::take(scenario));
    [vec![run], probe_faults()].concat()
}

/// The IDs that a history has injected and not removed.
#[derive(Default)]
struct UsedIds {
    /// The simulated time at which the fault of each ID ends.
    end_ms: BTreeMap<String, u32>,
    now_ms: u32,
}

impl UsedIds {
    /// Records `step` and returns true, unless the step injects a used ID or removes a fault that
    /// is not active. A panic at such a misuse does no harm.
    fn admit(&mut self, step: &Plan) -> bool {
        match step {
            Plan::Wait(millis) => self.now_ms += millis,
            Plan::InjectFault(injection) => {
                if self.end_ms.contains_key(&injection.id) {
                    return false;
                }
                let end_ms = injection.duration_ms.map_or(u32::MAX, |millis| self.now_ms + millis);
                self.end_ms.insert(injection.id.clone(), end_ms);
            }
            Plan::RemoveFault(id) => {
                let is_active = self.end_ms.get(id).is_some_and(|end_ms| self.now_ms < *end_ms);
                if !is_active {
                    return false;
                }
                self.end_ms.remove(id);
            }
            _ => {}
        }
        true
    }
}
