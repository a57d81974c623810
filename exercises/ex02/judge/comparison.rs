//! Compares the responses of a single node with the responses of the reference.

use std::collections::BTreeSet;

use ex02_protocol::{AppendSent, Response, Role, Script, Step};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, shrink};

/// A property of a script and its responses.
pub type Property = fn(&Case<'_, Script>) -> Result<(), Violation>;

/// Checks `holds` on fixed `scripts`. They are never shrunk, because a shorter script could have
/// messages that no execution of Raft produces.
pub fn check_fixed(property: &mut PropertyRunner<Script>, scripts: Vec<Vec<Step>>, holds: Property) -> Verdict {
    property.every(shrink::never(scripts), unless_leader_steps_down(holds))
}

/// Returns `holds` as a property that judges a script only until a leader steps down on a heartbeat
/// timeout. With etcd's CheckQuorum, a leader does so if no majority answers.
pub fn unless_leader_steps_down(holds: Property) -> impl Fn(&Case<'_, Script>) -> Result<(), Violation> {
    move |case| {
        let Err(violation) = holds(case) else {
            return Ok(());
        };

        for (at, _, response) in case.steps().take(violation.step + 1) {
            if let Response::heartbeat_timeout(Role::Follower) | Response::acknowledged(Role::Follower) = response
                && *response != case.expected()[at]
            {
                return Ok(());
            }
        }
        Err(violation)
    }
}

/// Requires the reference's responses.
pub fn matches_reference(case: &Case<'_, Script>) -> Result<(), Violation> {
    judge::matches_reference(case).map_err(|violation| name_rule(case, violation))
}

/// Gives the wrong result of a request or a proposal the rule of that call. Many checks make these
/// calls only to set up a node.
pub fn name_rule(case: &Case<'_, Script>, violation: Violation) -> Violation {
    let Some((at, _, actual)) = case.steps().nth(violation.step) else {
        return violation;
    };

    let has_wrong_term = !equal_except_refusals(actual, &case.expected()[at]);
    let rule = match actual {
        Response::request_vote(_) | Response::append(_) | Response::deliver(_) if has_wrong_term => {
            "a response carries the node's current term, after the node has adopted any higher term."
        }
        Response::append(_) | Response::deliver(_) => {
            "`handle_append_entries` succeeds exactly if the term is not stale and the previous entry matches."
        }
        Response::submit(_) => {
            "`propose` appends a command in the current term and returns its index on a leader, and `None` elsewhere."
        }
        _ => return violation,
    };
    violation.rule(rule)
}

/// Requires the reference's responses, but ignores whether a vote or an `AppendEntries` is refused.
pub fn matches_except_refusals(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        let is_equal = equal_except_refusals(response, &case.expected()[at]);
        ensure!(is_equal, name_rule(case, case.wrong_response(at)));
    }
    Ok(())
}

/// Compares two responses. Of the response to a request, compares only the term.
pub fn equal_except_refusals(actual: &Response, expected: &Response) -> bool {
    match (actual, expected) {
        (Response::request_vote(actual), Response::request_vote(expected)) => actual.term == expected.term,
        (Response::append(actual), Response::append(expected))
        | (Response::deliver(actual), Response::deliver(expected)) => actual.term == expected.term,
        _ => actual == expected,
    }
}

/// Requires that the `actual` requests of step `at` go to the same nodes as the `expected`
/// requests, and name the same leader.
pub fn require_same_leader_and_targets(
    at: usize,
    actual: &[AppendSent],
    expected: &[AppendSent],
) -> Result<(), Violation> {
    for (actual, expected) in actual.iter().zip(expected) {
        if actual.request.leader != expected.request.leader {
            let show = |append: &AppendSent| format!("leader_id: {}", append.request.leader);
            return Err(Violation::new(at, show(expected), show(actual)));
        }
    }

    let actual: BTreeSet<u64> = actual.iter().map(|append| append.target).collect();
    let expected: BTreeSet<u64> = expected.iter().map(|append| append.target).collect();

    if actual != expected {
        let expected = format!("target: {expected:?}");
        return Err(Violation::new(at, expected, format!("target: {actual:?}")));
    }
    Ok(())
}

/// Returns whether `step` delivers an `AppendEntries` whose term, by the `response`, is not stale.
pub fn is_current_append(step: &Step, response: &Response) -> bool {
    match (step, response) {
        (Step::append { part, .. }, Response::append(response)) => response.term == part.clamped_term(),
        (Step::deliver { request, .. }, Response::deliver(response)) => response.term == request.term,
        _ => false,
    }
}
