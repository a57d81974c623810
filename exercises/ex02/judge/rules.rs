//! The unsafe direction of each rule of figure 2, checked on a single node after every call.

use ex02_protocol::{AppendRequest, Call, Entries, Entry, Reply, Response, Role, Script, Step, steps::committed};
use judge::{BURST, Case, Progress, PropertyRunner, Verdict, Violation, ensure, shrink};

use crate::judge::model::{Event, Model, Rule, check, contains, term_at};
use crate::judge::node_histories::{backlog, backlogs, elections, fixed, inspected, lifetime};
use crate::judge::{NODE, scenarios};

/// The highest index for which `is_committed` is asked. It lies beyond the logs of short scenarios.
const LAST_QUERIED: u64 = 8;
const APPLY_RULE: &str = "R6: committed entries stay committed, and are applied once and in order.";

/// Checks `rule` on generated lifetimes and on `scripts`, and fails a node that cannot be elected.
fn always(property: &mut PropertyRunner<Script>, scripts: Vec<Vec<Step>>, rule: Rule) -> Verdict {
    let holds = |case: &Case<'_, Script>| check(case, rule);
    let verdict = property
        .cases(96)
        .forall(lifetime(), holds)
        .and_then(|| property.every(shrink::never(scripts), holds));
    let progress = Progress::new(
        &inspected(scenarios::election_among(5)),
        "the node does not lead, although every node has voted for it",
        |response| matches!(response, Response::inspect(node) if node.role == Role::Leader),
    );
    property.require_progress(verdict, progress)
}

/// Checks `rule` on a leader and on a follower that handle a burst of entries in one call.
fn in_bursts(property: &mut PropertyRunner<Script>, rule: Rule) -> Verdict {
    let holds = |case: &Case<'_, Script>| check(case, rule);
    let leading = backlog(2, BURST.into());
    let following = inspected(scenarios::catching_up(BURST.into()));
    property
        .burst(&leading, holds)
        .and_then(|| property.burst(&following, holds))
}

/// R3, R4: a node votes once per term and only for an up-to-date log, and leads only with the votes
/// of a majority, until it hears from a later term.
pub fn node_votes_and_leads_only_when_allowed(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = fixed(&[
        scenarios::rivals,
        scenarios::late_rivals,
        scenarios::log_comparisons,
        scenarios::candidacies,
        scenarios::depositions,
    ]);
    always(property, [scripts, elections()].concat(), |model, event| {
        let voting = "R3: a node votes once per term, and only for an up-to-date log.";
        check_vote(model, event).map_err(|violation| violation.rule(voting))?;

        let leading = "R4: a node leads only with the votes of a majority, until it hears from a later term.";
        check_leadership(model, event).map_err(|violation| violation.rule(leading))
    })
}

/// Returns the term and index of the last entry, which order logs by how up to date they are.
fn log_end(log: &[Entry]) -> (u64, u64) {
    (log.last().map_or(0, |entry| entry.term), log.len() as u64)
}

fn check_vote(model: &Model, event: &Event<'_>) -> Result<(), Violation> {
    let Event { at, before, after, .. } = *event;
    ensure!(
        after.term >= before.term,
        Violation::new(at, format!("a term of at least {}", before.term), after.term)
    );
    let (candidate, term) = match *event.call {
        Call::ElectionTimeout if after.role != Role::Follower => (model.id, after.term),
        Call::RequestVote {
            from,
            term,
            last_index,
            last_term,
        } if after.reply == Reply::Vote(true) => {
            if (last_term, last_index) < log_end(&before.log) {
                let expected = "a refusal, because the candidate's log is less up to date";
                return Err(Violation::new(at, expected, "the vote is granted"));
            }
            (from, term)
        }
        _ => return Ok(()),
    };
    if term != after.term {
        let actual = format!("a vote for term {term} by a node in term {}", after.term);
        return Err(Violation::new(at, "votes only in the current term", actual));
    }
    match model.votes.get(&term) {
        Some(first) if *first != candidate => {
            let actual = format!("votes for nodes {first} and {candidate} in term {term}");
            Err(Violation::new(at, "at most one vote per term", actual))
        }
        _ => Ok(()),
    }
}

fn check_leadership(model: &Model, event: &Event<'_>) -> Result<(), Violation> {
    let Event { at, after, .. } = *event;
    if after.role != Role::Leader {
        return Ok(());
    }
    let voters = model.voters.get(&after.term).map_or(0, |voters| voters.len());
    if 2 * voters <= model.cluster.len() {
        let actual = format!(
            "it leads term {} with {voters} of {} votes",
            after.term,
            model.cluster.len()
        );
        return Err(Violation::new(at, "a leader has the votes of a majority", actual));
    }
    // A leader that ignores a candidate or a late vote still steps down at its next heartbeat.
    let heard = match *event.call {
        Call::AppendResponse { term, .. } => term,
        _ => event.request.as_ref().map_or(0, |request| request.term),
    };
    if heard > after.term {
        let expected = format!("the leader steps down for term {heard}");
        return Err(Violation::new(
            at,
            expected,
            format!("it still leads term {}", after.term),
        ));
    }
    Ok(())
}

/// R5, R7: a log gains only proposals to a leader and entries that follow a match, loses only
/// entries that conflict with the current leader's, and holds all that it acknowledges.
pub fn log_changes_only_as_requested(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = fixed(&[
        scenarios::following,
        scenarios::log_comparisons,
        scenarios::leading_twice,
    ]);
    always(property, [scripts, backlogs()].concat(), check_log).and_then(|| in_bursts(property, check_log))
}

fn check_log(_: &Model, event: &Event<'_>) -> Result<(), Violation> {
    let appending = "R5: a follower changes its log only as a matching request of the current leader asks.";
    let proposing = "R7: without a request, a log gains only the commands proposed to a leader.";
    match &event.request {
        Some(request) => check_append(event, request).map_err(|violation| violation.rule(appending)),
        None => check_proposals(event).map_err(|violation| violation.rule(proposing)),
    }
}

fn check_append(event: &Event<'_>, request: &AppendRequest) -> Result<(), Violation> {
    let Event { at, before, after, .. } = *event;
    let is_success = after.reply == Reply::Append(true);
    let actual = || {
        format!(
            "success: {is_success}, and log {} becomes {}",
            Entries(&before.log),
            Entries(&after.log)
        )
    };
    if request.term != after.term && (is_success || after.log != before.log) {
        let expected = format!(
            "a node in term {} refuses a request of term {}",
            after.term, request.term
        );
        return Err(Violation::new(at, expected, actual()));
    }
    if is_success && !contains(&after.log, request.prev, &request.entries) {
        let expected = "after a success, the log has the request's previous entry and all its entries";
        return Err(Violation::new(at, expected, actual()));
    }
    let kept = before
        .log
        .iter()
        .zip(&after.log)
        .take_while(|(old, new)| old == new)
        .count();
    let sent = request.entries.iter().map(|entry| (entry.index, entry.term));
    let conflicts = |(index, term): (u64, u64)| {
        index <= kept as u64 + 1 && term_at(&before.log, index).is_some_and(|own| own != term)
    };
    if kept < before.log.len() && !sent.chain([request.prev]).any(conflicts) {
        let expected = format!(
            "entry {:?} stays, because the request has no conflict up to there",
            before.log[kept]
        );
        return Err(Violation::new(at, expected, actual()));
    }
    let follows_match = request.prev.0 <= kept as u64
        && term_at(&after.log, request.prev.0) == Some(request.prev.1)
        && request.entries.starts_with(&after.log[request.prev.0 as usize..]);
    if kept < after.log.len() && !follows_match {
        let expected = "from its first change on, the log has only entries of a matching request";
        return Err(Violation::new(at, expected, actual()));
    }
    Ok(())
}

fn check_proposals(event: &Event<'_>) -> Result<(), Violation> {
    let Event { at, before, after, .. } = *event;
    let mut expected = before.log.clone();
    if let (&Call::Propose { value, .. }, Reply::Proposals(accepted @ 1..)) = (event.call, after.reply) {
        if before.role != Role::Leader {
            return Err(Violation::new(
                at,
                "only a leader accepts a command",
                format!("a {:?} accepts it", before.role),
            ));
        }
        let (term, indices) = (before.term, before.log.len() as u64 + 1..);
        expected.extend(
            indices
                .take(accepted as usize)
                .map(|index| Entry { index, term, value }),
        );
    }
    if after.log != expected {
        return Err(Violation::new(
            at,
            format!("log {}", Entries(&expected)),
            format!("log {}", Entries(&after.log)),
        ));
    }
    Ok(())
}

/// R6, R8: a node commits only entries that it knows to be safe and never takes a commit back. It
/// applies only such entries, once and in order, and `is_committed` is true for no others.
pub fn commit_covers_only_safe_entries(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = fixed(&[scenarios::following, scenarios::inheriting, scenarios::leading_twice]);
    always(property, [scripts, backlogs()].concat(), check_commit)
        .and_then(|| in_bursts(property, check_commit))
        .and_then(|| {
            // `is_committed` is no core operation, and a panic beyond the log commits nothing.
            let asking = |index| {
                let scripts =
                    [scenarios::following, scenarios::leading_twice].map(|scenario| scenario(scenarios::SMALL));
                let scripts = scripts.concat().into_iter().map(inspected);
                scripts.map(move |script| scenarios::observe(script, &[committed(NODE, index)]))
            };
            property.every_unless_panic((1..=LAST_QUERIED).flat_map(asking), |case| check(case, check_commit))
        })
}

fn check_commit(model: &Model, event: &Event<'_>) -> Result<(), Violation> {
    let Event { at, before, after, .. } = *event;
    if after.commit < before.commit {
        return Err(Violation::new(
            at,
            format!("a commit index of at least {}", before.commit),
            after.commit,
        )
        .rule(APPLY_RULE));
    }
    let reached = after.commit.max((model.applied + after.applied.len()) as u64);
    let next = after.log.get(model.applied..).unwrap_or_default();
    if !next.starts_with(&after.applied) {
        let expected = format!("the entries of the log from index {} on", model.applied + 1);
        return Err(Violation::new(at, expected, format!("it applies {}", Entries(&after.applied))).rule(APPLY_RULE));
    }
    if reached > model.safe_commit {
        let rule = if after.role == Role::Leader {
            "R8: a leader commits only up to an entry of its term that a majority has acknowledged."
        } else {
            "R6: a follower commits only entries that a leader has committed and that are known to match its log."
        };
        let expected = format!("nothing committed after index {}", model.safe_commit);
        return Err(Violation::new(at, expected, format!("it commits or applies index {reached}")).rule(rule));
    }
    Ok(())
}

/// R7, R2: only a leader sends `AppendEntries`, with entries of its log and a safe `leader_commit`.
/// A candidate never overstates its log.
pub fn requests_match_the_state_of_their_sender(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = fixed(&[scenarios::rejections, scenarios::inheriting, scenarios::leading_twice]);
    always(property, [scripts, backlogs()].concat(), check_requests).and_then(|| in_bursts(property, check_requests))
}

fn check_requests(model: &Model, event: &Event<'_>) -> Result<(), Violation> {
    let Event { at, before, after, .. } = *event;
    let own = log_end(&after.log);
    for request in &after.vote_requests {
        if (request.last.1, request.last.0) > own || request.candidate != model.id || request.term > after.term {
            let expected = format!(
                "a request of node {} in term {}, whose log ends at index {} in term {}",
                model.id, after.term, own.1, own.0
            );
            let violation = Violation::new(at, expected, format!("{request:?}"));
            return Err(violation.rule("R2: a vote request describes the candidate and its last entry."));
        }
    }
    for append in &after.appends {
        // No follower accepts a previous entry of term 0, so such a request only costs a retry.
        let is_unacceptable = append.prev.0 > 0 && append.prev.1 == 0;
        let expected = if ![before, after]
            .iter()
            .any(|node| node.role == Role::Leader && node.term == append.term)
        {
            format!("no request, because the node does not lead term {}", append.term)
        } else if !is_unacceptable && !contains(&after.log, append.prev, &append.entries) {
            format!("consecutive entries of its log {}", Entries(&after.log))
        } else if append.commit > model.safe_commit {
            format!("leader_commit at most {}", model.safe_commit)
        } else {
            continue;
        };
        let actual = format!(
            "to node {}: term {}, prev_log_index {}, prev_log_term {}, entries {}, leader_commit {}",
            append.target,
            append.term,
            append.prev.0,
            append.prev.1,
            Entries(&append.entries),
            append.commit
        );
        let violation = Violation::new(at, expected, actual);
        return Err(violation.rule("R7: a leader sends entries of its log, and no more than its commit index."));
    }
    Ok(())
}

/// R11: a leader always has a heartbeat scheduled, and any other node an election timeout, also
/// after it steps down.
pub fn node_always_has_a_running_timer(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = fixed(&[scenarios::rivals, scenarios::candidacies, scenarios::depositions]);
    always(property, scripts, |model, event| {
        let (is_running, output) = match event.after.role {
            Role::Leader => (model.has_heartbeat_timer, "ScheduleHeartbeat"),
            Role::Follower | Role::Candidate => (model.has_election_timer, "ScheduleElectionTimeout"),
        };
        if is_running {
            return Ok(());
        }
        let actual = format!(
            "none, so this {:?} has no timer and will never act on its own",
            event.after.role
        );
        Err(Violation::new(event.at, format!("a {output}"), actual))
    })
}
