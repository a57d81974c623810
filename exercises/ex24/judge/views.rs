//! Checks of valid view changes in a group: the new view keeps old requests and executes new ones.

use ex24_protocol::{ReplicaId, RequestId, Response, Script, Step, TraitorMessage, Traitors, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, shrink, with_suffix};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::group::{agree, all_execute};
use crate::judge::messages::FIRST;
use crate::judge::progress;
use crate::judge::reproposals::{AFTERWARDS, all_conflicts};
use crate::judge::traitors::{
    ALL, HONEST, change_view, request_view_with_the_traitor, set_of, traitor_proposes, traitor_sends,
};

/// R16: when the primary is silent, the next honest one gets requests executed.
pub fn a_new_primary_takes_over(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = replace_silent_primaries(property, 1);
    verdict.and_then(|| replace_silent_primaries(property, 2))
}

/// Checks a group whose first `faults` primaries are silent. The view with that number must begin,
/// and execute a request.
fn replace_silent_primaries(property: &mut PropertyRunner<Script>, faults: u8) -> Verdict {
    let first_honest = faults;
    let last_honest = 3 * faults;
    let honest: Vec<ReplicaId> = (first_honest..=last_honest).collect();

    let mut script = vec![group(faults, Traitors::First)];
    for _ in 0..faults {
        script.extend(change_view(&honest));
    }
    script.extend([
        propose(first_honest, AFTERWARDS),
        deliver_all(),
        view(first_honest),
        view(last_honest),
    ]);

    property.every(shrink::never([script]), |case| {
        all_execute(case, &[AFTERWARDS])?;
        all_are_in_view(case, faults.into())
    })
}

fn all_are_in_view(case: &Case<'_, Script>, expected: u64) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        if let Response::view(actual) = *response {
            ensure!(actual == expected, Violation::wrong_value(at, expected, actual));
        }
    }
    Ok(())
}

/// Generates deliveries and duplicates on single links, and votes of the traitor for some replicas.
fn traffic() -> impl Strategy<Value = Vec<Step>> {
    let link = (select(&HONEST), select(&HONEST));
    let delivery = link.clone().prop_map(|(from, to)| deliver(from, to));
    let duplicates = link.prop_map(|(from, to)| replay(from, to));
    let help = (1..=set_of(&HONEST)).prop_map(|recipients| traitor_sends(recipients, TraitorMessage::Agree));

    vec(prop_oneof![8 => delivery, 1 => duplicates, 2 => help], 4..15)
}

/// Checks `predicate` after a view change that interrupts two requests, on three times `cases`
/// scripts.
fn interrupt_requests(
    property: &mut PropertyRunner<Script>,
    cases: u32,
    predicate: fn(&Case<'_, Script>) -> Result<(), Violation>,
) -> Verdict {
    let mut verdict = Verdict::Passed;

    // The dossiers of the traitor and of the first two replicas in each order are a quorum.
    for order in [[0, 1, 2], [1, 2, 0], [2, 0, 1]] {
        let requests = vec![propose(0, 1), propose(0, 2), deliver(0, 1), deliver(0, 2)];
        let scripts = traffic().prop_map(move |traffic| [requests.clone(), traffic].concat());

        let mut ending = request_view_with_the_traitor(&order, 1);
        ending.extend([deliver_all(), propose(1, AFTERWARDS), deliver_all()]);

        verdict = verdict.and_then(|| property.cases(cases).forall(with_suffix(scripts, &ending), predicate));
    }
    verdict
}

/// R17: a request that an honest replica has executed keeps its sequence number in the new view.
pub fn executed_requests_survive_a_view_change(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = interrupt_requests(property, 32, agree);
    property.require_progress(verdict, progress::group_executes())
}

/// Checks that all honest replicas execute the `requests` in `script`.
fn require_execution(property: &mut PropertyRunner<Script>, script: &[Step], requests: &[RequestId]) -> Verdict {
    property.every(shrink::never([script]), |case| all_execute(case, requests))
}

/// R17: after a view change, all honest replicas execute the requests carried over and new ones.
pub fn requests_complete_after_a_view_change(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut verdict = interrupt_requests(property, 24, |case| all_execute(case, &[AFTERWARDS]));
    verdict = verdict.and_then(|| require_execution(property, &repeated_new_view_erases_votes(), &[AFTERWARDS]));

    for conflict in all_conflicts() {
        verdict = verdict.and_then(|| require_execution(property, &conflict.script, &[conflict.winner, AFTERWARDS]));
    }
    verdict
}

/// Returns a script in which replica 2 is in the middle of the three phases when the messages of
/// the new primary arrive again. The messages of replica 3 are not repeated.
fn repeated_new_view_erases_votes() -> Vec<Step> {
    let mut script = vec![group(1, Traitors::First)];
    script.extend(change_view(&[1, 2, 3]));
    script.extend([propose(1, AFTERWARDS), deliver(1, 2), deliver(1, 3), deliver(3, 2)]);
    script.extend([replay(1, 2), deliver_all()]);
    script
}

/// R17: a new view fills unused sequence numbers with the empty request, so later requests are
/// executed.
pub fn new_view_fills_gaps_with_empty_requests(property: &mut PropertyRunner<Script>) -> Verdict {
    let after_gap = FIRST.with_seq(2);

    let mut script = vec![
        group(1, Traitors::First),
        traitor_proposes(ALL, after_gap),
        deliver_all(),
    ];
    script.extend(change_view(&[1, 2, 3]));
    script.extend([propose(1, AFTERWARDS), deliver_all()]);

    require_execution(property, &script, &[after_gap.request_id, AFTERWARDS])
}

/// R17, R14: honest replicas never execute different requests for one sequence number, across
/// several views.
pub fn replicas_agree_across_several_view_changes(property: &mut PropertyRunner<Script>) -> Verdict {
    let views = (one_view(0), one_view(1), one_view(2));
    let scripts = views.prop_map(|(first, second, third)| [first, second, third].concat());

    let verdict = property
        .cases(128)
        .forall(with_suffix(scripts, &[deliver_all()]), agree);
    property.require_progress(verdict, progress::group_executes())
}

/// Generates the first view of the honest replica `primary`: the requests for the view, and one
/// proposal. Only some of the messages are delivered.
fn one_view(primary: ReplicaId) -> impl Strategy<Value = Vec<Step>> {
    let view = u64::from(primary);
    let request_id = primary + 1;

    (traffic(), traffic()).prop_map(move |(before_the_proposal, after_the_proposal)| {
        let mut steps = Vec::new();
        if view > 0 {
            steps.extend(request_view_with_the_traitor(&HONEST, view));
            steps.extend(before_the_proposal);
        }
        steps.push(propose(primary, request_id));
        steps.extend(after_the_proposal);
        steps
    })
}
