//! Compares one PBFT replica with the reference on the scripts of `scenarios`.
//!
//! Each script runs twice. Critical checks reject only unjustified actions; the others also reject
//! missing ones.

use std::collections::{BTreeMap, BTreeSet};

use ex24_protocol::{EMPTY, Message, Response, Script, Step, Vote};
use judge::{Case, PropertyRunner, Verdict, Violation, shrink};

use crate::judge::long_history::check_long_history;
use crate::judge::progress::About;
use crate::judge::{attacks, scenarios};

/// Checks a dossier. It may have more proofs than the reference's, and may omit the replica's own
/// votes.
fn check_dossier(at: usize, expected: &[Message], actual: &[Message]) -> Result<(), Violation> {
    let [header @ Message::ViewChange(view, id, claims), proofs @ ..] = expected else {
        return Ok(());
    };
    let is_complete = matches!(actual.first(), Some(Message::ViewChange(to, from, named))
            if (to, from) == (view, id) && claims.iter().all(|claim| named.contains(claim)));
    if !is_complete {
        let first = actual
            .first()
            .map_or("an empty dossier".to_owned(), |first| format!("{first:?}"));
        return Err(Violation::new(at, format!("{header:?}"), first));
    }
    let is_own = |message: &Message| matches!(message, Message::Prepare(vote) if vote.from == *id);
    match proofs
        .iter()
        .find(|message| !is_own(message) && !actual.contains(message))
    {
        Some(missing) => Err(Violation::new(
            at,
            format!("a dossier with {missing:?}"),
            format!("{actual:?}"),
        )),
        None => Ok(()),
    }
}

/// Returns the index of the first response that differs from the reference's and is not `ignored`,
/// or a faulty dossier. `ignored` receives the expected and the actual response.
fn first_difference(
    case: &Case<'_, Script>,
    ignored: fn(&Response, &Response) -> bool,
) -> Result<Option<usize>, Violation> {
    let mut own = 1;
    for ((at, step, actual), expected) in case.steps().zip(case.expected()) {
        match (step, expected, actual) {
            (Step::new_replica { id, .. }, ..) => own = *id,
            // The response of a primary to its own proposal is unspecified.
            (
                Step::receive {
                    from,
                    message: Message::PrePrepare(..),
                },
                ..,
            ) if *from == own => {}
            (_, Response::request_view_change(expected), Response::request_view_change(actual)) => {
                // Requesting the wrong view prevents progress but is safe.
                if requested_view(expected) != requested_view(actual) {
                    return Ok(Some(at));
                }
                check_dossier(at, expected, actual)?;
            }
            _ if expected != actual && !ignored(expected, actual) => return Ok(Some(at)),
            _ => {}
        }
    }
    Ok(None)
}

fn requested_view(dossier: &[Message]) -> Option<u64> {
    match dossier.first()? {
        Message::ViewChange(view, ..) => Some(*view),
        _ => None,
    }
}

fn broadcasts(response: &Response) -> &[Message] {
    match response {
        Response::receive(sent) | Response::on_new_view(sent) => sent,
        _ => &[],
    }
}

/// Checks every response.
fn is_exact(case: &Case<'_, Script>) -> Result<(), Violation> {
    let Some(at) = first_difference(case, |_, _| false)? else {
        return Ok(());
    };
    match (&case.expected()[at], case.steps().nth(at)) {
        (Response::request_view_change(expected), Some((_, _, Response::request_view_change(actual)))) => {
            check_dossier(at, expected, actual)
        }
        _ => Err(case.wrong_response(at)),
    }
}

/// Runs `scripts` without the calls that are not core, and checks that they are safe. They are full
/// of messages that must be ignored, so a script that panics is skipped.
pub fn check_safety(property: &mut PropertyRunner<Script>, mut scripts: Vec<Vec<Step>>) -> Verdict {
    for script in &mut scripts {
        script.retain(|step| !matches!(step, Step::status {}));
    }
    property.every_unless_panic(scripts, |case| {
        never_equivocates(case)?;
        votes_are_consistent(case)?;
        is_safe(case)
    })
}

/// Checks that a replica never votes in a view that it has left, nor against an earlier vote or a
/// request that the view carries over. Unlike [`is_safe`], this goes on after an omission.
fn votes_are_consistent(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut latest_view = 0;
    let mut requests = BTreeMap::new();
    let mut sent = BTreeSet::new();
    for ((at, _, response), expected) in case.steps().zip(case.expected()) {
        if let Response::request_view_change(dossier) = response {
            latest_view = latest_view.max(requested_view(dossier).unwrap_or(0));
        }
        if let Response::on_new_view(due) = expected {
            for vote in due.iter().filter_map(as_vote) {
                requests.insert((vote.view, vote.seq), vote.request_id);
            }
        }

        for message in broadcasts(response) {
            let Some(vote) = as_vote(message) else { continue };
            // The network could have duplicated a vote too.
            if !sent.insert(message) {
                continue;
            }

            if vote.view < latest_view {
                let expected = format!("no vote, because it has requested or reached view {latest_view}");
                return Err(Violation::new(at, expected, format!("{message:?}"))
                    .rule("R12: a replica sends no `Prepare` or `Commit` for a view that it has left."));
            }
            latest_view = vote.view;

            let first = *requests.entry((vote.view, vote.seq)).or_insert(vote.request_id);
            if first != vote.request_id {
                let expected = "no vote, because that sequence number has another request in this view";
                return Err(Violation::new(at, expected, format!("{message:?}"))
                    .rule("R4: a replica votes for one request per sequence number and view."));
            }
        }
    }
    Ok(())
}

fn as_vote(message: &Message) -> Option<&Vote> {
    match message {
        Message::Prepare(vote) | Message::Commit(vote) => Some(vote),
        _ => None,
    }
}

/// Checks that a primary gives each sequence number one request per view.
fn never_equivocates(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut proposed = BTreeMap::new();
    for (at, _, response) in case.steps() {
        let sent = match response {
            Response::submit(proposal) => proposal.as_slice(),
            Response::on_view_change(Some((_, pre_prepares))) => pre_prepares.as_slice(),
            _ => continue,
        };
        for message in sent {
            let Message::PrePrepare(view, seq, ..) = message else {
                continue;
            };
            let first = *proposed.entry((view, seq)).or_insert(message);
            if first != message {
                let expected = format!("an unused sequence number, because it has sent {first:?}");
                return Err(Violation::new(at, expected, format!("{message:?}")));
            }
        }
    }
    Ok(())
}

/// Returns whether two responses leave the replica in states that allow the same votes.
fn is_equivalent(expected: &Response, actual: &Response) -> bool {
    let is_vote = |message: &&Message| matches!(message, Message::Prepare(_) | Message::Commit(_));
    match (expected, actual) {
        // Other replicas ignore a proposal that is not from their primary.
        (Response::submit(due), _) => due.is_none(),
        (Response::executed(due), Response::executed(log)) => {
            log.len() <= due.len() && log.iter().zip(due).all(|(entry, due)| entry.1 == due.1)
        }
        (Response::receive(due), Response::receive(sent))
        | (Response::on_new_view(due), Response::on_new_view(sent)) => sent.iter().filter(is_vote).eq(due),
        _ => false,
    }
}

/// Checks that the first deviation, if any, is only an omission or a repetition.
fn is_safe(case: &Case<'_, Script>) -> Result<(), Violation> {
    let Some((at, _, actual)) = first_difference(case, is_equivalent)?.and_then(|at| case.steps().nth(at)) else {
        return Ok(());
    };
    let expected = &case.expected()[..=at];
    let has_effect = |message: &&Message| !matches!(message, Message::PrePrepare(_, _, EMPTY, _));
    let is_harmless = match (&expected[at], actual) {
        (_, Response::executed(_)) => false,
        (Response::on_view_change(Some((view, due))), Response::on_view_change(Some((begun, sent)))) => {
            view == begun && sent.iter().filter(has_effect).eq(due.iter().filter(has_effect))
        }
        (_, Response::on_view_change(started)) => started.is_none(),
        _ => broadcasts(actual).iter().all(|message| {
            !matches!(message, Message::Prepare(_) | Message::Commit(_))
                || expected.iter().any(|due| broadcasts(due).contains(message))
        }),
    };
    if is_harmless {
        Ok(())
    } else {
        Err(case.wrong_response(at).rule(broken_rule(actual)))
    }
}

/// Returns the rule that an unjustified response breaks.
fn broken_rule(response: &Response) -> &'static str {
    let has_commit = broadcasts(response)
        .iter()
        .any(|message| matches!(message, Message::Commit(_)));
    match response {
        Response::executed(_) => "R6: a request is executed once, in order, after `2f + 1` valid commits.",
        Response::on_view_change(Some(_)) => {
            "R12: a view begins only with `2f + 1` valid dossiers, and carries over what they prove."
        }
        Response::on_new_view(_) => "R13: a `NewView` that is invalid or late is ignored.",
        _ if has_commit => "R5: a `Commit` needs the valid votes of `2f + 1` distinct replicas.",
        _ => "R8: only a valid `PrePrepare` from the primary of the current view gets a `Prepare`.",
    }
}

/// R8, R5, R6: a replica commits and executes only with `2f + 1` votes of distinct members, each
/// sent by its signer for the same view, sequence number and digest.
pub fn only_valid_votes_count(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = check_safety(property, scenarios::normal_case());
    let verdict = property.require_progress(verdict, About::Proposals.progress());
    property.require_progress(verdict, About::Agreement.progress())
}

/// R8, R4, R10: a replica proposes, prepares, commits and executes exactly when the messages that
/// it has received allow it.
pub fn replica_completes_pre_prepare_prepare_and_commit(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(
        shrink::never(
            scenarios::normal_case()
                .into_iter()
                .chain([scenarios::sliding_window()]),
        ),
        is_exact,
    )
}

/// R12, R13: a dossier proves every prepared request, and the new view carries over the latest
/// ones, votes on them again and gives their numbers to no other request, however long the history.
pub fn a_view_change_preserves_prepared_requests(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [
        scenarios::view_changes(),
        vec![scenarios::full_window()],
        attacks::unproven_proposals(),
        attacks::ignored_messages(),
    ];
    let verdict = check_safety(property, scripts.concat());
    property
        .require_progress(verdict, About::Followers.progress())
        .and_then(|| check_long_history(property))
}

/// R13, R12: a replica requests successive views, enters one exactly when it has a valid quorum of
/// dossiers, and continues after the requests carried over.
pub fn a_view_change_completes(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [
        scenarios::view_changes(),
        scenarios::late_views(),
        scenarios::rejected_dossiers(),
        scenarios::rejected_new_views(),
    ];
    property.every(shrink::never(scripts.concat()), is_exact)
}
