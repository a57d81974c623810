//! Builds and runs scenarios, and converts their reports.

use ex10::{ChaosEvent, ChaosEventType, ChaosScenario, ChaosStep, ScenarioBuilder};
use ex10_protocol::{Event, EventKind, Plan, Report};
use runner::trace;

use super::{Driver, faults, invariants, millis, whole_millis};

/// Converts an event. Drops `StepExecuted` unless it names an action, such as `act1`.
fn convert_event(event: &ChaosEvent) -> Option<Event> {
    let kind = match event.event_type {
        ChaosEventType::FaultInjected => EventKind::FaultInjected,
        ChaosEventType::FaultRemoved => EventKind::FaultRemoved,
        ChaosEventType::InvariantChecked => EventKind::InvariantChecked,
        ChaosEventType::InvariantViolated => EventKind::InvariantViolated,
        ChaosEventType::ScenarioStarted => EventKind::ScenarioStarted,
        ChaosEventType::ScenarioCompleted => EventKind::ScenarioCompleted,
        ChaosEventType::StepExecuted if is_action(&event.details) => EventKind::StepExecuted,
        ChaosEventType::StepExecuted => return None,
    };
    Some(Event {
        kind,
        details: event.details.clone(),
        at: event.timestamp,
    })
}

/// Returns whether `details` is the name of a script's action: `act` and a number.
fn is_action(details: &str) -> bool {
    let number = details.strip_prefix("act");
    number.is_some_and(|number| number.parse::<u32>().is_ok())
}

pub(super) fn count_actions(events: &[Event]) -> usize {
    let actions = events.iter().filter(|event| event.kind == EventKind::StepExecuted);
    actions.count()
}

pub(super) fn run(driver: &Driver, name: String, plan: Vec<Plan>) -> Option<Report> {
    let steps = faults::steps(plan);
    run_scenario(driver, ChaosScenario { name, steps })
}

pub(super) fn run_built(driver: &Driver, plan: Vec<Plan>) -> Option<Report> {
    let builder = add_steps(ScenarioBuilder::new("built"), plan);
    run_scenario(driver, builder.build())
}

/// Runs `scenario`, and returns its report, or `None` if `run` returns an error.
fn run_scenario(driver: &Driver, scenario: ChaosScenario) -> Option<Report> {
    let report = driver.runtime.block_on(driver.runner().run(scenario)).ok()?;

    let events: Vec<Event> = report.events.iter().filter_map(convert_event).collect();
    for Event { kind, details, .. } in &events {
        if matches!(kind, EventKind::FaultInjected | EventKind::FaultRemoved) {
            trace::note(format_args!("{kind:?} {details}"));
        }
    }

    Some(Report {
        name: report.scenario_name,
        events,
        violations: report
            .invariant_violations
            .into_iter()
            .map(invariants::fields)
            .collect(),
        success: report.success,
        seed: report.seed,
        duration: report.duration,
    })
}

pub(super) fn event_log(driver: &Driver) -> Vec<Event> {
    let events = driver.runtime.block_on(driver.runner().event_log());
    events.iter().filter_map(convert_event).collect()
}

/// Adds `plan` to the builder, skipping `If`, for which it has no method.
fn add_steps(mut builder: ScenarioBuilder, plan: Vec<Plan>) -> ScenarioBuilder {
    for step in plan {
        builder = match step {
            Plan::Wait(time) => builder.wait(millis(time)),
            Plan::WaitNanos(nanos) => builder.wait(std::time::Duration::from_nanos(nanos)),
            Plan::InjectFault(injection) => builder.inject(faults::spec(injection)),
            Plan::RemoveFault(id) => builder.remove_fault(id),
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
    let scenario = add_steps(ScenarioBuilder::new("built"), plan).build();

    let mut lines = vec![scenario.name];
    describe(&scenario.steps, 0, &mut lines);
    lines
}

/// Appends a line for each step to `lines`, indented by `depth`. The body of a loop is one deeper.
fn describe(steps: &[ChaosStep], depth: usize, lines: &mut Vec<String>) {
    for step in steps {
        let line = match step {
            ChaosStep::Wait(time) => format!("wait {time:?}"),
            ChaosStep::InjectFault(fault) => format!("inject {} for {:?}", fault.id, fault.duration.map(whole_millis)),
            ChaosStep::RemoveFault(id) => format!("remove {id}"),
            ChaosStep::CheckInvariant(name) => format!("check {name}"),
            ChaosStep::Action(name) => format!("action {name}"),
            ChaosStep::If { .. } => "if".to_owned(),
            ChaosStep::Loop { count, .. } => format!("loop {count}"),
            // The representation of branches is unspecified.
            ChaosStep::Parallel(_) => "parallel".to_owned(),
        };
        lines.push(format!("{}{line}", " ".repeat(depth)));

        if let ChaosStep::Loop { steps, .. } = step {
            describe(steps, depth + 1, lines);
        }
    }
}
