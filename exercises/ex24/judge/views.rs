//! Checks of view changes in a group.

use ex24_protocol::{
    ForgedView, Name, ReplicaId, RequestId, Response, Script, Step, TraitorMessage, Traitors, steps::*,
};
use judge::{Case, PropertyRunner, Verdict, Violation, shrink, with_suffix};
use proptest::{collection::vec, prelude::*};

use crate::judge::group::{ALL, agree, all_have, change_view, change_view_with_a_traitor, final_logs};
use crate::judge::progress::About;
use crate::judge::refusals::tolerating_invalid_messages;
use crate::judge::replica::check_safety;
use crate::judge::reproposals::{AFTERWARDS, all_conflicts};
use crate::judge::votes::{after_pre_prepare, ballot};
use crate::judge::{attacks, scenarios};

/// R12: when the primary is silent, the next honest one gets requests executed.
pub fn a_new_primary_takes_over(property: &mut PropertyRunner<Script>) -> Verdict {
    let one = [
        vec![group(1, Traitors::First)],
        change_view(&[1, 2, 3]),
        vec![propose(1, AFTERWARDS), deliver_all(), view(1), view(3)],
    ];
    // The primary of view 1 is a traitor too.
    let honest: Vec<ReplicaId> = (2..7).collect();
    let two = [
        vec![group(2, Traitors::First)],
        change_view(&honest),
        change_view(&honest),
        vec![propose(2, AFTERWARDS), deliver_all(), view(2), view(6)],
    ];
    for (reached, script) in [(1, one.concat()), (2, two.concat())] {
        let verdict = property.every(shrink::never([&script]), |case| {
            all_have(case, &[AFTERWARDS])?;
            let mut steps = case.steps();
            match steps.find(|(_, _, seen)| matches!(seen, Response::view(view) if *view != reached)) {
                Some((at, _, Response::view(view))) => Err(Violation::wrong_value(at, reached, view)),
                _ => Ok(()),
            }
        });
        if verdict != Verdict::Passed {
            return verdict;
        }
    }
    Verdict::Passed
}

/// R13: a request that an honest replica has executed keeps its sequence number in the new view.
pub fn executed_requests_survive_a_view_change(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = interrupt_requests(property, 32, agree);
    property.require_progress(verdict, About::Agreement.progress())
}

/// Checks `predicate` after a view change that interrupts two requests.
fn interrupt_requests(
    property: &mut PropertyRunner<Script>,
    cases: u32,
    predicate: impl Fn(&Case<'_, Script>) -> Result<(), Violation>,
) -> Verdict {
    for order in [[0, 1, 2], [1, 2, 0], [2, 0, 1]] {
        // The view changes of the traitor and of the first two are a quorum.
        let ending = [
            change_view_with_a_traitor(&order, 1),
            vec![propose(1, AFTERWARDS), deliver_all()],
        ];
        let verdict = property
            .cases(cases)
            .forall(with_suffix(partly_delivered_requests(), &ending.concat()), &predicate);
        if verdict != Verdict::Passed {
            return verdict;
        }
    }
    Verdict::Passed
}

/// R13: after a view change, all honest replicas execute the requests carried over and new ones.
pub fn requests_complete_after_a_view_change(property: &mut PropertyRunner<Script>) -> Verdict {
    let again = [
        vec![group(1, Traitors::First)],
        change_view(&[1, 2, 3]),
        // Replica 2 is in the middle of the protocol when the primary's messages arrive again.
        // Those of replica 3 are not repeated.
        vec![
            propose(1, AFTERWARDS),
            deliver(1, 2),
            deliver(1, 3),
            deliver(3, 2),
            replay(1, 2),
        ],
        vec![deliver_all()],
    ];
    let completes = |case: &Case<'_, Script>| all_have(case, &[AFTERWARDS]);
    let mut verdict = interrupt_requests(property, 24, completes)
        .and_then(|| property.every(shrink::never([again.concat()]), completes));
    for (script, executed) in all_conflicts() {
        verdict = verdict
            .and_then(|| property.every(shrink::never([&script]), |case| all_have(case, &[executed, AFTERWARDS])));
    }
    // A long history that replica 2 misses entirely must be repeated in full.
    let requests: Vec<u8> = (10..27).collect();
    let script = [
        requests.iter().map(|request_id| propose(0, *request_id)).collect(),
        vec![deliver(0, 1), lie(0, 0b11, TraitorMessage::Agree), deliver(1, 0)],
        change_view_with_a_traitor(&[2, 1, 0], 1),
    ];
    verdict.and_then(|| property.every(shrink::never([script.concat()]), |case| all_have(case, &requests)))
}

/// Generates two requests in a group of four, whose messages are only partly delivered.
fn partly_delivered_requests() -> impl Strategy<Value = Vec<Step>> {
    deliveries().prop_map(|deliveries| {
        let requests = [propose(0, 1), propose(0, 2), deliver(0, 1), deliver(0, 2)];
        requests.into_iter().chain(deliveries).collect()
    })
}

/// R13: a new view fills unused sequence numbers with the empty request, so later requests are
/// executed.
pub fn new_view_fills_gaps_with_empty_requests(property: &mut PropertyRunner<Script>) -> Verdict {
    let second = TraitorMessage::PrePrepare {
        view: 0,
        seq: 2,
        request_id: 1,
        digest: 1,
    };
    let script = [
        vec![group(1, Traitors::First), lie(0, ALL, second), deliver_all()],
        change_view(&[1, 2, 3]),
        vec![propose(1, AFTERWARDS), deliver_all()],
    ];
    property.every(shrink::never([script.concat()]), |case| {
        all_have(case, &[1, AFTERWARDS])
    })
}

/// R12, R13: a dossier with an unproven claim does not count.
pub fn view_change_with_an_unproven_claim_is_ignored(property: &mut PropertyRunner<Script>) -> Verdict {
    let other = TraitorMessage::PrePrepare {
        view: 0,
        seq: 1,
        request_id: 1,
        digest: 1,
    };
    for before in [vec![], vec![lie(0, ALL, other)]] {
        let script = [
            vec![group(1, Traitors::First)],
            before,
            vec![lie(0, ALL, TraitorMessage::ViewChange(Name::Own, 1, Some(2)))],
            change_view(&[1, 2, 3]),
            vec![propose(1, AFTERWARDS), deliver_all()],
        ];
        let verdict = property.every_unless_panic([script.concat()], |case| {
            is_never_executed(case, 2, "it was never prepared")
        });
        if verdict != Verdict::Passed {
            return verdict;
        }
    }
    property.require_progress(Verdict::Passed, About::NewViews.progress())
}

/// R13, R9: honest replicas never execute different requests for one sequence number, across
/// several views.
pub fn replicas_agree_across_several_view_changes(property: &mut PropertyRunner<Script>) -> Verdict {
    let views = (deliveries(), deliveries(), deliveries(), deliveries(), deliveries());
    let script = views.prop_map(|(zero, first, one, second, two)| {
        let begins = |view: ReplicaId, deliveries: Vec<Step>| {
            let empty_dossier = lie(0, ALL, TraitorMessage::ViewChange(Name::Own, u64::from(view), None));
            [vec![suspect(0), suspect(1), suspect(2), empty_dossier], deliveries].concat()
        };
        let asks = |view: ReplicaId, deliveries: Vec<Step>| [vec![propose(view, view + 1)], deliveries].concat();
        [
            asks(0, zero),
            begins(1, first),
            asks(1, one),
            begins(2, second),
            asks(2, two),
        ]
        .concat()
    });
    let verdict = property.cases(128).forall(with_suffix(script, &[deliver_all()]), agree);
    property.require_progress(verdict, About::Agreement.progress())
}

/// Generates deliveries on single links, and votes of the traitor for some replicas.
fn deliveries() -> impl Strategy<Value = Vec<Step>> {
    let deliver = (0..3_u8, 0..3_u8).prop_map(|(from, to)| deliver(from, to));
    let help = (1..8_u16).prop_map(|some| lie(0, some, TraitorMessage::Agree));
    vec(prop_oneof![4 => deliver, 1 => help], 4..14)
}

/// R12: a view starts only with valid dossiers from `2f + 1` distinct replicas.
pub fn new_view_needs_a_quorum_of_view_changes(property: &mut PropertyRunner<Script>) -> Verdict {
    let names = vec((0..9_u8).prop_map(Name::Of), 0..6);
    let script = (0..3_u8, names).prop_map(|(alone, names)| {
        let lies = [Name::Own].into_iter().chain(names);
        let lies = lies.map(|name| lie(0, ALL, TraitorMessage::ViewChange(name, 1, None)));
        let steps = lies.chain([suspect(alone), deliver_all()]);
        let request = [
            propose(1, AFTERWARDS),
            deliver_all(),
            lie(0, ALL, TraitorMessage::Agree),
            deliver_all(),
        ];
        [group(1, Traitors::Last)]
            .into_iter()
            .chain(steps)
            .chain(request)
            .collect()
    });
    let verdict = tolerating_invalid_messages(property, |property| {
        property.cases(48).forall(script, |case| {
            is_never_executed(case, AFTERWARDS, "view 1 lacks a quorum")
        })
    });
    property
        .require_progress(verdict, About::NewViews.progress())
        .and_then(|| check_safety(property, scenarios::rejected_dossiers()))
        .and_then(|| check_safety(property, attacks::one_vote_short()))
}

/// Checks agreement, and that no honest replica executes `request_id`.
fn is_never_executed(case: &Case<'_, Script>, request_id: RequestId, reason: &str) -> Result<(), Violation> {
    agree(case)?;
    let mut logs = final_logs(case).into_iter();
    match logs.find(|(_, log)| log.iter().any(|entry| entry.1 == request_id)) {
        Some((place, _)) => Err(Violation::new(
            case.steps().count() - 1,
            format!("request {request_id} is ignored, because {reason}"),
            format!("r{place} has executed it"),
        )),
        None => Ok(()),
    }
}

/// R13: a `NewView` is ignored unless it has a quorum of valid dossiers and carries over exactly
/// the requests that they prove.
pub fn invalid_new_view_is_ignored(property: &mut PropertyRunner<Script>) -> Verdict {
    let all = [
        ForgedView::Forgets,
        ForgedView::Replaces(2),
        ForgedView::Alone,
        ForgedView::Repeats,
        ForgedView::Invents,
        ForgedView::Reuses,
    ];
    for how in all {
        // Replica 1 leads views 1 and 5.
        let led = if how == ForgedView::Reuses { 5 } else { 1 };
        let next = TraitorMessage::PrePrepare {
            view: led,
            seq: 2,
            request_id: 3,
            digest: 3,
        };
        let script = [
            vec![group(1, Traitors::Second), propose(0, 1), deliver_all()],
            change_view(&[0, 2, 3]),
            vec![forge_new_view(led, how), lie(0, ALL, next), deliver_all()],
        ];
        let verdict = property.every_unless_panic([script.concat()], |case| {
            is_never_executed(case, 3, "its view began with an invalid NewView")
        });
        if verdict != Verdict::Passed {
            return verdict;
        }
    }
    property
        .require_progress(Verdict::Passed, About::Followers.progress())
        .and_then(|| check_safety(property, scenarios::proposals_after_invalid_new_views()))
}

/// R12, R13: a replica does not enter a view twice, or after it has requested a higher one.
pub fn a_late_new_view_is_ignored(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = check_safety(property, scenarios::late_views());
    property.require_progress(verdict, About::Followers.progress())
}

/// R12: after `request_view_change`, a replica sends no `Prepare` or `Commit` for the old view.
pub fn replica_stops_voting_after_requesting_a_view_change(property: &mut PropertyRunner<Script>) -> Verdict {
    let ballots = vec(prop_oneof![Just(0_u64), Just(2), Just(3)], 1..6);
    let script = (any::<bool>(), ballots).prop_map(|(knows, ballots)| {
        let first = if knows {
            after_pre_prepare(1, &[], 1)
        } else {
            vec![backup(1)]
        };
        let ballots = ballots.iter().map(|from| prepare(ballot(0, 1, 1, *from)));
        let late = [leave(), pre_prepare(0, 1, 1, 1)];
        first.into_iter().chain(late).chain(ballots).collect()
    });
    let verdict = property.cases(48).forall(script, |case| {
        let mut has_left = false;
        for (at, step, seen) in case.steps() {
            has_left |= matches!(step, Step::leave {});
            let has_voted = matches!(seen, Response::pre_prepare(Some(_)) | Response::prepare(Some(_)));
            if has_left && has_voted {
                return Err(Violation::new(at, "None", "a vote in view 0"));
            }
        }
        Ok(())
    });
    property.require_progress(verdict, About::Answers.progress())
}
