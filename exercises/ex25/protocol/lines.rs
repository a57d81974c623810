//! Renders steps and responses for reports, in the terms of the student's API.

use std::fmt;
use std::ops::Range;

use crate::{
    Ack, Answer, Behavior, Call, Event, EventKind, Message, PlannedRun, PlannedStep, Request, SagaRun, Scenario, Step,
    Vote,
};

const NEW_STORE: &str = "let mut store = SagaEventStore { events: Vec::new() };";

/// Returns the lines that create the coordinator, the saga or the store of `script`, which has one
/// step.
pub fn setup(script: &[Step]) -> Vec<String> {
    match script.first() {
        Some(Step::two_phases { scenario } | Step::recover { scenario, .. }) => new_coordinator(scenario, false),
        Some(Step::three_phases { scenario }) => new_coordinator(scenario, true),
        Some(Step::saga { plan }) => new_saga(plan),
        Some(Step::saga_again { runs }) => new_saga(&plan_without_failures(runs.first().map_or(0, |run| run.steps))),
        Some(Step::append_many { .. }) => new_store(&[]),
        Some(Step::append_all { events } | Step::rebuild { events, .. }) => new_store(events),
        _ => Vec::new(),
    }
}

/// Renders the transactions of `scenario`.
pub fn execute(scenario: &Scenario) -> String {
    let code = for_each_transaction(scenario, "coordinator.execute(txn).await;");
    format!("{code} // calls and replies, per transaction")
}

/// Renders transactions that are interrupted after `crash_ms`.
pub fn recover(scenario: &Scenario, crash_ms: u64) -> String {
    let execute = format!("coordinator.execute(txn).await /* dropped after {crash_ms} ms */;");
    for_each_transaction(scenario, &format!("{execute} coordinator.recover().await;"))
}

/// Renders the executions of one saga, and the steps that are added between them.
pub fn execute_again(planned_runs: &[PlannedRun]) -> String {
    let mut steps = planned_runs.first().map_or(0, |run| run.steps);

    let mut statements = Vec::new();
    for (indices, run) in runs(planned_runs) {
        for index in steps..run.steps {
            statements.push(format!(
                "saga.add_step(\"step-{index}\", action({index}), compensation({index}));"
            ));
        }
        steps = steps.max(run.steps);

        let execute = match run.failing {
            Some(index) => format!("saga.execute().await /* action({index}) fails */;"),
            None => "saga.execute().await;".to_owned(),
        };
        statements.push(match indices.len() {
            1 => execute,
            count => format!("for _ in 0..{count} {{ {execute} }}"),
        });
    }
    statements.join(" ")
}

fn for_each_transaction(scenario: &Scenario, calls: &str) -> String {
    match scenario.transactions.len() {
        1 => calls.to_owned(),
        count => format!("for _ in 0..{count} {{ {calls} }}"),
    }
}

/// Describes the participants of each transaction, and then creates their coordinator.
fn new_coordinator(scenario: &Scenario, has_three_phases: bool) -> Vec<String> {
    let mut lines = Vec::new();
    for (indices, behaviors) in runs(&scenario.transactions) {
        if indices.len() > 1 {
            lines.push(format!("// in transactions {} to {}:", indices.start + 1, indices.end));
        } else if scenario.transactions.len() > 1 {
            lines.push(format!("// in transaction {}:", indices.end));
        }

        for (participants, behavior) in runs(behaviors) {
            lines.extend(describe_behavior(&list_names(participants), behavior, has_three_phases));
        }
    }

    let coordinator = if has_three_phases {
        "ThreePhaseCoordinator"
    } else {
        "TwoPhaseCoordinator"
    };
    let names = list_names(0..scenario.transactions.first().map_or(0, Vec::len));
    lines.push(format!("let timeout = Duration::from_millis({});", scenario.timeout_ms));
    lines.push(format!(
        "let mut coordinator = {coordinator}::new(vec![{names}], timeout);"
    ));
    lines
}

/// Returns the indices and the value of each run of equal `items`.
fn runs<T: PartialEq>(items: &[T]) -> Vec<(Range<usize>, &T)> {
    let mut runs = Vec::new();
    let mut start = 0;
    for run in items.chunk_by(|left, right| left == right) {
        runs.push((start..start + run.len(), &run[0]));
        start += run.len();
    }
    runs
}

fn list_names(participants: Range<usize>) -> String {
    if participants.len() > 3 {
        return format!("p{}, .., p{}", participants.start, participants.end - 1);
    }
    let names: Vec<String> = participants.map(|index| format!("p{index}")).collect();
    names.join(", ")
}

fn describe_behavior(names: &str, behavior: &Behavior, has_three_phases: bool) -> Vec<String> {
    let vote = match (behavior.vote, behavior.after_ms) {
        (Vote::Silent, _) => format!("// the vote of {names} never comes"),
        (vote, after_ms) => format!("// vote of {names}: {vote:?} after {after_ms} ms"),
    };

    let mut lines = vec![vote];
    if has_three_phases {
        lines.extend(describe_fault(names, "pre_commit()", behavior.pre_commit));
    }
    lines.extend(describe_fault(names, "commit()/abort()", behavior.decision));
    lines
}

fn describe_fault(names: &str, request: &str, ack: Ack) -> Option<String> {
    match ack {
        Ack::Instant | Ack::Prompt => None,
        Ack::Slow => Some(format!("// on {names}: {request} takes timeout / 3")),
        Ack::TimesOut(times) => Some(format!("// on {names}: {request} gives Err(Timeout) {times} time(s)")),
        Ack::Fails(times) => Some(format!("// on {names}: {request} fails {times} time(s)")),
        Ack::Late(times) => Some(format!("// on {names}: {request} takes 3 * timeout, {times} time(s)")),
    }
}

fn plan_without_failures(steps: usize) -> Vec<PlannedStep> {
    let planned = |index| PlannedStep {
        name: format!("step-{index}"),
        action_fails: false,
        compensation_fails: false,
    };
    (0..steps).map(planned).collect()
}

fn new_saga(plan: &[PlannedStep]) -> Vec<String> {
    let comment = |fails: bool| if fails { " /* fails */" } else { "" };

    let mut lines = vec!["let mut saga = SagaOrchestrator::new();".to_owned()];
    for (index, step) in plan.iter().enumerate() {
        let action = format!("{:?}{}", Call::Action(index), comment(step.action_fails));
        let compensation = format!("{:?}{}", Call::Compensation(index), comment(step.compensation_fails));
        lines.push(format!("saga.add_step({:?}, {action}, {compensation});", step.name));
    }
    lines
}

fn new_store(events: &[Event]) -> Vec<String> {
    let mut lines = vec![NEW_STORE.to_owned()];
    for (kind, saga_id, step) in events {
        let error = if *kind == EventKind::StepFailed {
            format!(", error: {step:?}")
        } else {
            String::new()
        };
        lines.push(format!(
            "store.append({kind:?} {{ saga_id: {saga_id:?}, step: {step:?}{error} }});"
        ));
    }
    lines
}

impl fmt::Debug for Vote {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Yes => "VoteCommit",
            Self::No => "VoteAbort",
            Self::VotesTimeout => "Ok(Timeout)",
            Self::Fails => "Err(ParticipantFailed)",
            Self::TimesOut => "Err(Timeout)",
            Self::Silent => "pending()",
        })
    }
}

impl fmt::Debug for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Prepare => "prepare()",
            Self::CanCommit => "can_commit()",
            Self::PreCommit => "pre_commit()",
            Self::Commit => "commit()",
            Self::Abort => "abort()",
        })
    }
}

impl fmt::Debug for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Vote(vote) => write!(f, "{vote:?}"),
            Self::Ack => f.write_str("Ok(())"),
            Self::TimeoutError => f.write_str("Err(Timeout)"),
            Self::Error => f.write_str("Err(ParticipantFailed)"),
        }
    }
}

impl fmt::Debug for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::To(index, request) => write!(f, "p{index}.{request:?}"),
            Self::From(index, _, answer) => write!(f, "{answer:?} /* from p{index} */"),
            Self::Crash => f.write_str("recover()"),
            Self::ReturnsError => f.write_str("/* `execute` returns an error */"),
            Self::NoReturn => f.write_str("/* the call never returns */"),
        }
    }
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Action(index) => write!(f, "action({index})"),
            Self::Compensation(index) => write!(f, "compensation({index})"),
        }
    }
}

impl fmt::Debug for SagaRun {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let result = format!("{:?}", self.result);
        write!(f, "{result} after the calls {:?}", self.calls)
    }
}
