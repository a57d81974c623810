//! Properties of the requests that the honest replicas of a group execute.

use std::collections::BTreeMap;

use ex24_protocol::{
    ChangedLogs, EMPTY, Executed, Log, ReplicaId, Request, RequestId, Response, Script, Step, Traitors, traitors_of,
};
use judge::{Case, Violation, ensure};

/// The first execution of a sequence number in a group.
struct Execution {
    replica: ReplicaId,
    request_id: RequestId,
}

/// Returns the logs that changed in a step.
pub fn changed_logs(response: &Response) -> &[(ReplicaId, Log)] {
    match response {
        Response::deliver(logs) | Response::replay(logs) | Response::deliver_all(logs) | Response::lie(logs) => &logs.0,
        _ => &[],
    }
}

/// Returns whether `log` has the request under any number.
pub fn has_request(log: &Log, request_id: RequestId) -> bool {
    log.iter().any(|(_, executed)| *executed == request_id)
}

/// Returns the violation that `replica` has this `log`.
fn wrong_log(at: usize, expected: String, replica: ReplicaId, log: &Log) -> Violation {
    Violation::new(at, expected, format!("{:?}", ChangedLogs(vec![(replica, log.clone())])))
}

/// The property that no two honest replicas execute different requests for one sequence number, and
/// that logs only grow.
pub fn agree(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut executions = BTreeMap::new();
    let mut previous_logs = BTreeMap::<ReplicaId, &Log>::new();

    for (at, step, response) in case.steps() {
        if let Step::group { .. } = step {
            executions.clear();
            previous_logs.clear();
        }

        for (replica, log) in changed_logs(response) {
            for &(seq, request_id) in log {
                executions.entry(seq).or_insert(Execution {
                    replica: *replica,
                    request_id,
                });
            }

            for (&seq, first) in &executions {
                if request_at(log, seq).is_some_and(|request_id| request_id != first.request_id) {
                    let expected = format!(
                        "{:?} as number {seq}, as r{} executed it",
                        Request(first.request_id),
                        first.replica
                    );
                    return Err(wrong_log(at, expected, *replica, log));
                }
            }

            if let Some(previous) = previous_logs.insert(*replica, log) {
                ensure!(
                    log.starts_with(previous),
                    wrong_log(
                        at,
                        format!("a log that extends {:?}", Executed(previous.clone())),
                        *replica,
                        log
                    )
                );
            }
        }
    }
    Ok(())
}

/// Returns the request that `log` has as number `seq`, or `None` if the log ends earlier. A gap in
/// a log stands for an empty request.
fn request_at(log: &Log, seq: u64) -> Option<RequestId> {
    if let Some((_, request_id)) = log.iter().rfind(|(number, _)| *number == seq) {
        return Some(*request_id);
    }

    let (last_seq, _) = log.last()?;
    (*last_seq > seq).then_some(EMPTY)
}

/// The property that replicas [`agree`], and that no honest replica executes `request_id`, for the
/// given `reason`.
pub fn never_execute(case: &Case<'_, Script>, request_id: RequestId, reason: &str) -> Result<(), Violation> {
    agree(case)?;

    for (at, _, response) in case.steps() {
        for (replica, log) in changed_logs(response) {
            ensure!(
                !has_request(log, request_id),
                wrong_log(
                    at,
                    format!("request{request_id} is ignored, because {reason}"),
                    *replica,
                    log
                )
            );
        }
    }
    Ok(())
}

/// Returns the final log of each honest replica in the last group of a script.
fn final_logs(case: &Case<'_, Script>) -> BTreeMap<ReplicaId, Log> {
    let mut logs = empty_logs(1, Traitors::Last);
    for (_, step, response) in case.steps() {
        if let Step::group { faults, traitors } = step {
            logs = empty_logs(traitors_of(*faults), *traitors);
        }
        logs.extend(changed_logs(response).iter().cloned());
    }
    logs
}

/// Returns an empty log for each honest replica of a group.
fn empty_logs(faults: u8, traitors: Traitors) -> BTreeMap<ReplicaId, Log> {
    let honest = (0..=3 * faults).filter(|replica| !traitors.contains(faults, *replica));
    honest.map(|replica| (replica, Log::new())).collect()
}

pub fn last_step(case: &Case<'_, Script>) -> usize {
    case.steps().count().saturating_sub(1)
}

/// Checks that each honest replica ends with the `expected` log.
fn all_end_with(case: &Case<'_, Script>, expected: &Log) -> Result<(), Violation> {
    for (replica, log) in final_logs(case) {
        ensure!(
            log == *expected,
            wrong_log(
                last_step(case),
                format!("every honest replica has executed {:?}", Executed(expected.clone())),
                replica,
                &log
            )
        );
    }
    Ok(())
}

/// The property that all honest replicas finally execute exactly the proposals of replica 0.
pub fn follow_the_primary(case: &Case<'_, Script>) -> Result<(), Violation> {
    agree(case)?;

    let mut proposals = Log::new();
    for (at, step, response) in case.steps() {
        let Step::propose { replica: 0, request_id } = *step else {
            continue;
        };
        ensure!(
            *response == Response::propose(true),
            Violation::new(at, true, false).rule("`propose` returns a `PrePrepare` on the primary.")
        );

        // Only shrinking repeats a request. The outcome is unspecified.
        if has_request(&proposals, request_id) {
            return Ok(());
        }
        proposals.push((proposals.len() as u64 + 1, request_id));
    }
    all_end_with(case, &proposals)
}

/// The property that all honest replicas end with the same log, which includes `requests`.
pub fn all_execute(case: &Case<'_, Script>, requests: &[RequestId]) -> Result<(), Violation> {
    agree(case)?;

    let logs = final_logs(case);
    for (replica, log) in &logs {
        for &request_id in requests {
            ensure!(
                has_request(log, request_id),
                wrong_log(
                    last_step(case),
                    format!("every honest replica has executed {:?}", Request(request_id)),
                    *replica,
                    log
                )
            );
        }
    }

    let longest = logs.into_values().max_by_key(Vec::len).unwrap_or_default();
    all_end_with(case, &longest)
}
