//! Builds and runs scenarios, and converts their reports.

use ex10::{ChaosEvent, ChaosEventType, ChaosScenario, ChaosStep, ScenarioBuilder};
use ex10_protocol::{Event, EventKind, Plan, Report};
use runner::errors::*;
use std::time::Duration;

use super::{Driver, faults};

const NAME: &str = "scenario";

fn convert_event(event: &ChaosEvent) -> Event {
    let kind = match event.event_type {
        ChaosEventType::FaultInjected => EventKind::FaultInjected,
        ChaosEventType::FaultRemoved => EventKind::FaultRemoved,
        ChaosEventType::InvariantChecked => EventKind::InvariantChecked,
        ChaosEventType::InvariantViolated => EventKind::InvariantViolated,
        ChaosEventType::ScenarioStarted => EventKind::ScenarioStarted,
        ChaosEventType::ScenarioCompleted => EventKind::ScenarioCompleted,
        _ => EventKind::Other,
    };

    let mut words = event.details.split(|character: char| !character.is_alphanumeric());
    let fault = words.find_map(|word| word.strip_prefix("fault")?.parse().ok());
    Event { kind, fault }
}

pub(super) fn run(driver: &Driver, plan: Vec<Plan>) -> Result<Report, ErrorVariant> {
    run_steps(driver, faults::steps(plan))
}

pub(super) fn wait(driver: &Driver, time: Duration) {
    let _ = run_steps(driver, vec![ChaosStep::Wait(time)]);
}

pub(super) fn run_steps(driver: &Driver, steps: Vec<ChaosStep>) -> Result<Report, ErrorVariant> {
    let name = NAME.to_owned();
    run_scenario(driver, ChaosScenario { name, steps })
}

pub(super) fn run_built(driver: &Driver, plan: Vec<Plan>) -> Result<Report, ErrorVariant> {
    let builder = add_steps(ScenarioBuilder::new(NAME), plan);
    run_scenario(driver, builder.build())
}

pub(super) fn run_scenario(driver: &Driver, scenario: ChaosScenario) -> Result<Report, ErrorVariant> {
    let result = driver.runtime.block_on(driver.runner().run(scenario));
    let report = result.map_err(|error| AnyError(&error).variant())?;

    Ok(Report {
        name: report.scenario_name,
        events: report.events.iter().map(convert_event).collect(),
        is_in_order: report.events.is_sorted_by_key(|event| event.timestamp),
        violations: report
            .invariant_violations
            .into_iter()
            .map(|violation| violation.invariant)
            .collect(),
        success: report.success,
        seed: report.seed,
    })
}

pub(super) fn event_log(driver: &Driver) -> Vec<Event> {
    let events = driver.runtime.block_on(driver.runner().event_log());
    events.iter().map(convert_event).collect()
}

/// Adds `plan` to the builder, skipping `If`, for which it has no method.
fn add_steps(mut builder: ScenarioBuilder, plan: Vec<Plan>) -> ScenarioBuilder {
    for step in plan {
        builder = match step {
            Plan::Wait(time) => builder.wait(time),
            Plan::InjectFault(injection) => builder.inject(faults::spec(injection)),
            Plan::RemoveFault(id) => builder.remove_fault(faults::name(id)),
            Plan::CheckInvariant(name) => builder.check_invariant(name),
            Plan::Action(name) => builder.action(name),
            Plan::If(..) => builder,
            Plan::Loop(count, body) => builder.repeat(count, |inner| add_steps(inner, body)),
            Plan::Parallel(branches) => builder.parallel(branches.into_iter().map(faults::steps).collect()),
        };
    }
    builder
}

/// Builds a scenario, and returns its name followed by an outline of its steps.
pub(super) fn build(plan: Vec<Plan>) -> Vec<String> {
    let scenario = add_steps(ScenarioBuilder::new(NAME), plan).build();

    let mut lines = vec![scenario.name];
    describe(&scenario.steps, &mut lines);
    lines
}

/// Appends a line for each step to `lines`. Loops are unrolled, since the builder may do so too.
fn describe(steps: &[ChaosStep], lines: &mut Vec<String>) {
    for step in steps {
        match step {
            ChaosStep::Wait(time) => lines.push(format!("Wait({time:?})")),
            ChaosStep::InjectFault(fault) => lines.push(format!("InjectFault({})", fault.id)),
            ChaosStep::RemoveFault(id) => lines.push(format!("RemoveFault({id})")),
            ChaosStep::CheckInvariant(name) => lines.push(format!("CheckInvariant({name})")),
            ChaosStep::Action(name) => lines.push(format!("Action({name})")),
            ChaosStep::Loop { count, steps } => (0..*count).for_each(|_| describe(steps, lines)),
            _ => lines.push("/* another step */".to_owned()),
        }
    }
}
