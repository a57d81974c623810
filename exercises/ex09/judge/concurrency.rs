//! Checks of concurrent operations.

use std::cmp::Ordering;
use std::fmt;

use ex09_protocol::Action::{
    self, Compact, Create, Delete, DeleteAll, Deregister, Discover, Get, GetAll, GetBoth, GetPast, KeepAlive, Put,
    PutLeased, Register, Revoke, Swap, TxnLeased, Watch,
};
use ex09_protocol::{Response, Script, Service, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, assuming};
use proptest::prelude::*;
use runner::Protocol;
use runner::schedule::Schedule;

use crate::judge::safety::{read_all, read_all_at, require_progress};
use crate::judge::{L0, ONE_HOUR, W0, W1};

/// Returns a script that writes `/x` and `/y`, and then runs `before`, the race and `after`.
fn racing(before: &[Step], [first, second]: [Action; 2], after: &[Step]) -> Vec<Step> {
    let mut steps = vec![write("/x".into(), 0), write("/y".into(), 0)];
    steps.extend_from_slice(before);
    steps.push(race(first, second, Schedule::default()));
    steps.extend_from_slice(after);
    steps
}

/// The responses to a race and to the later steps.
#[derive(PartialEq)]
struct Outcome(Vec<Response>);

impl fmt::Debug for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let describe = |response: &Response| match response {
            Response::revisions(ranks) => describe_order(ranks),
            _ => Script::show(response),
        };
        let descriptions = Vec::from_iter(self.0.iter().map(describe));
        f.write_str(&descriptions.join("; "))
    }
}

/// Describes the order of consecutive `revisions`, as in `revs[0] < [1] = [2]`.
fn describe_order(revisions: &[u64]) -> String {
    let mut text = "revs[0]".to_owned();
    for (index, pair) in revisions.windows(2).enumerate() {
        let sign = match pair[0].cmp(&pair[1]) {
            Ordering::Less => '<',
            Ordering::Equal => '=',
            Ordering::Greater => '>',
        };
        text += &format!(" {sign} [{}]", index + 1);
    }
    text
}

/// Returns the responses from the race on. Revisions are reduced to their ranks, because their
/// values are unspecified.
fn outcome(case: &Case<'_, Script>) -> Outcome {
    let mut responses = Vec::new();
    let mut has_raced = false;

    for (_, step, response) in case.steps() {
        has_raced |= matches!(step, Step::race { .. });
        if !has_raced {
            continue;
        }

        if let Response::revisions(revisions) = response {
            let rank = |revision| revisions.iter().filter(|other| *other < revision).count() as u64;
            responses.push(Response::revisions(revisions.iter().map(rank).collect()));
        } else {
            responses.push(response.clone());
        }
    }
    Outcome(responses)
}

/// R12: two concurrent operations have the outcome of running one after the other.
pub fn concurrent_operations_are_linearizable(property: &mut PropertyRunner<Script>) -> Verdict {
    // A race may delete `/x`, so that key is written again before its version is read.
    let after = [read_all(), put("/x".into(), 3), version("/x".into()), revisions()];
    let conflicts = [
        [Put(1), Put(2)],
        [Put(1), Get],
        [Put(1), Delete],
        [Put(1), Swap(2)],
        [Delete, Swap(2)],
        [Swap(1), GetAll],
        [Swap(1), GetBoth],
        [Swap(1), DeleteAll],
        [DeleteAll, GetAll],
        [Delete, Delete],
        [Create(1), Create(2)],
        [Swap(1), Swap(2)],
    ];
    let mut scripts = Vec::from(conflicts.map(|pair| racing(&[], pair, &after)));

    scripts.push(racing(&[write("/x".into(), 1)], [Compact, Put(2)], &after));
    scripts.extend(lease_races(&after));

    let simple = [write("/x".into(), 0), get("/x".into())];
    let verdict = require_progress(property, &simple, "R12: a write takes effect before its response.");
    verdict.and_then(|| property.atomic_by(scripts, outcome))
}

/// Returns races that could leave a key with the wrong lease, or show half of a revocation.
fn lease_races(after: &[Step]) -> Vec<Vec<Step>> {
    let no_key = [grant(L0, ONE_HOUR)];
    let one_key = [grant(L0, ONE_HOUR), put_leased("/x".into(), 0, L0)];
    let two_keys = [&one_key[..], &[put_leased("/y".into(), 0, L0)]].concat();
    vec![
        racing(&one_key, [Put(1), Revoke], after),
        racing(&two_keys, [Revoke, GetAll], after),
        racing(&no_key, [PutLeased, Put(2)], &[revoke(L0), read_all()]),
        racing(&no_key, [PutLeased, Revoke], after),
        racing(&no_key, [TxnLeased, Revoke], after),
        racing(&no_key, [KeepAlive, Revoke], &[put_leased("/x".into(), 1, L0)]),
    ]
}

/// R12: a read or a watch of the past is not disturbed by a concurrent write or compaction.
pub fn concurrent_reads_of_the_past_are_linearizable(property: &mut PropertyRunner<Script>) -> Verdict {
    let second_version = [write("/x".into(), 1)];
    let scripts = vec![
        racing(&second_version, [Compact, GetPast], &[]),
        racing(&second_version, [Watch, Compact], &[drain(W1)]),
        racing(&[], [Watch, Put(1)], &[drain(W1)]),
    ];

    let simple = [write("/x".into(), 0), write("/x".into(), 1), read_all_at(1)];
    let rule = "R4: `get` at a revision returns the state after that commit.";
    require_progress(property, &simple, rule).and_then(|| property.atomic_by(scripts, outcome))
}

/// R12: two concurrent calls on a service have the outcome of running one after the other.
pub fn concurrent_registrations_are_linearizable(property: &mut PropertyRunner<Script>) -> Verdict {
    let service = Service::raced(0);
    let after = [instances(service.name.clone(), service.namespace.clone())];
    let registered = [register(L0, service)];
    let scripts = vec![
        racing(&[], [Register(1), Register(2)], &after),
        racing(&registered, [Register(1), Discover], &after),
        racing(&registered, [Register(1), Deregister], &after),
    ];

    let simple = [registered, after].concat();
    let verdict = require_progress(property, &simple, "R11: a registered service is discovered.");
    verdict.and_then(|| property.atomic_by(scripts, outcome))
}

/// R12: a watch delivers concurrent commits once each, in revision order.
pub fn concurrent_commits_are_delivered_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let watching = [watch(W0, "/x".into())];
    let after = [revisions(), read_all(), drain(W0)];

    let mut scripts = Vec::new();
    for other in [Put(2), Delete, Swap(2)] {
        scripts.push(racing(&watching, [Put(1), other], &after));
    }

    // A schedule does not control the tasks that a submission spawns to deliver events.
    let stress = (3..6_u8, 100..250_u8).prop_map(|(tasks, times)| watch_concurrent_puts(tasks, times));

    // In a script that lacks a step, a read may return the events of other writes.
    let length = watch_concurrent_puts(0, 0).len();
    let delivers_in_order = assuming::<Script>(|steps| steps.len() == length, delivers_writes_in_order);

    let simple = [watch(W0, "/x".into()), write("/x".into(), 0), drain(W0)];
    require_progress(property, &simple, "R8: a watch delivers each event of its key.")
        .and_then(|| property.atomic_by(scripts, outcome))
        .and_then(|| property.cases(16).forall(stress, delivers_in_order))
}

/// Returns a script in which `tasks` write on several threads, and a watch of their keys is read.
fn watch_concurrent_puts(tasks: u8, times: u8) -> Vec<Step> {
    /// More events than the tasks cause.
    const BUFFER: u16 = 4096;

    vec![
        use_threads(BUFFER),
        watch_prefix(W0, "/".into()),
        // These writes show whether an event can be recognised by its `mod_revision`.
        rewrite("/x".into(), 2),
        revisions(),
        drain_mod_revisions(W0),
        concurrent_puts(tasks, times),
        drain_mod_revisions(W0),
    ]
}

/// The property that concurrent writes have distinct revisions, and that a watch delivers them in
/// that order without a gap. The watch lags, so it may end early.
fn delivers_writes_in_order(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut written: &[u64] = &[];
    let mut has_raced = false;

    for (at, _, response) in case.steps() {
        match response {
            Response::revisions(revisions) => written = revisions,
            Response::concurrent_puts(revisions) => {
                require_distinct_revisions(at, revisions)?;
                written = revisions;
                has_raced = true;
            }
            // Other checks report a `mod_revision` that is wrong even without concurrency.
            Response::drain_mod_revisions(delivered) if !has_raced && delivered != written => return Ok(()),
            Response::drain_mod_revisions(delivered) => require_events_in_order(at, written, delivered)?,
            _ => {}
        }
    }
    Ok(())
}

/// Requires that each of the concurrent writes of the step `at` has a revision of its own. The
/// `revisions` are sorted, and 0 stands for an error.
fn require_distinct_revisions(at: usize, revisions: &[u64]) -> Result<(), Violation> {
    let rule = "R12: each concurrent `put` gets a revision of its own.";

    for pair in revisions.windows(2) {
        let actual = match *pair {
            [0, 0] => "several writes fail, or have revision 0".to_owned(),
            [revision, next] if revision == next => format!("two writes have revision {revision}"),
            _ => continue,
        };
        return Err(Violation::new(at, "a new revision for each write", actual).rule(rule));
    }
    Ok(())
}

/// Requires that the revisions `delivered` in the step `at` are the first of those `written`.
fn require_events_in_order(at: usize, written: &[u64], delivered: &[u64]) -> Result<(), Violation> {
    let rule = "R12: a watch delivers concurrent commits once each, in revision order.";

    for (index, revision) in delivered.iter().enumerate() {
        let number = index + 1;
        let expected = match written.get(index) {
            Some(due) if due == revision => continue,
            Some(due) => format!("event number {number} has revision {due}"),
            None => format!("only {} events, one for each write", written.len()),
        };
        let actual = format!("event number {number} has revision {revision}");
        return Err(Violation::new(at, expected, actual).rule(rule));
    }
    Ok(())
}
