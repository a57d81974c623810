//! Checks of concurrent operations.

use ex09_protocol::Action::{
    self, Compact, Create, Delete, DeleteAll, Get, GetAll, GetBoth, GetPast, Put, PutLeased, Revoke, Swap, TxnLeased,
    Watch,
};
use ex09_protocol::{Reply, Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, shrink};
use proptest::prelude::*;
use runner::Protocol;
use runner::schedule::Schedule;

use crate::judge::safety::{makes_progress, refusals};
use crate::judge::{L0, ONE_HOUR, W0, W1};

/// Writes `/x` and `/y`, then runs `before`, the race and `after`.
fn racing(before: &[Step], (a, b): (Action, Action), after: &[Step]) -> Vec<Step> {
    let start = [write("/x".into(), 0), write("/y".into(), 0)];
    [&start, before, &[race(a, b, Schedule::default())], after].concat()
}

/// Returns the responses, with revisions reduced to their order, because their values are
/// unspecified.
fn outcome(case: &Case<'_, Script>) -> Vec<String> {
    let show = |response: &Response| match response {
        Response::revisions(revisions) => {
            let order = revisions.windows(2).map(|pair| pair[0].cmp(&pair[1]));
            format!("order of revisions: {:?}", order.collect::<Vec<_>>())
        }
        _ => Script::show(response),
    };
    let from_race = case
        .steps()
        .skip_while(|(_, step, _)| !matches!(step, Step::race { .. }));
    from_race.map(|(_, _, response)| show(response)).collect()
}

/// Returns whether calls that must be refused return. If they do not, a race that may make one is
/// left out, because a panic there does no harm.
fn refusals_return(property: &mut PropertyRunner<Script>) -> bool {
    refusals().iter().all(|script| property.returns(script))
}

/// R12: two concurrent operations have the outcome of running one after the other.
pub fn concurrent_operations_are_linearizable(property: &mut PropertyRunner<Script>) -> Verdict {
    let after = [list("/".into()), version("/x".into()), revisions()];
    let pairs = [
        (Put(1), Put(2)),
        (Put(1), Get),
        (Put(1), Delete),
        (Put(1), Swap(2)),
        (Delete, Swap(2)),
        (Swap(1), GetAll),
        (Swap(1), GetBoth),
        (Swap(1), DeleteAll),
        (DeleteAll, GetAll),
    ];
    let mut scripts = Vec::from(pairs.map(|pair| racing(&[], pair, &after)));
    scripts.push(racing(
        &[grant(L0, ONE_HOUR), put_leased("/x".into(), 0, L0)],
        (Put(1), Revoke),
        &after,
    ));
    scripts.push(racing(&[write("/x".into(), 1)], (Compact, Put(2)), &after));
    if refusals_return(property) {
        scripts.extend([PutLeased, TxnLeased].map(|put| racing(&[grant(L0, ONE_HOUR)], (put, Revoke), &after)));
        scripts.push(racing(&[write("/x".into(), 1)], (Compact, GetPast), &after));
    }
    property
        .every(shrink::never([[write("/x".into(), 0), get("/x".into())]]), |case| {
            makes_progress(case, "R12: a write takes effect before its response.")
        })
        .and_then(|| property.atomic_by(scripts, outcome))
}

/// R12: of two concurrent compare-and-swap transactions on the same state, exactly one succeeds.
pub fn one_of_two_concurrent_compare_and_swaps_succeeds(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [(Swap(1), Swap(2)), (Create(1), Create(2))].map(|pair| racing(&[], pair, &[]));
    property.races(scripts.into(), |case: &Case<'_, Script>| {
        for (at, _, response) in case.steps() {
            let Response::race(raced) = response else { continue };
            let winners = raced.results.iter().filter(|reply| **reply == Reply::Done).count();
            // Under contention, refusing both loses nothing.
            if winners > 1 || (winners == 0 && raced.is_sequential()) {
                return Err(Violation::new(
                    at,
                    "one transaction succeeds",
                    format!("{winners} succeed"),
                ));
            }
        }
        Ok(())
    })
}

/// R12, R8: a watch delivers the commits of concurrent writers once each, in the order of
/// revisions, even if it is created during a commit.
pub fn concurrent_commits_are_delivered_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let watching = [watch(W0, "/x".into())];
    let after = [revisions(), get("/x".into()), drain(W0)];
    let mut scripts = Vec::from([Put(2), Delete, Swap(2)].map(|other| racing(&watching, (Put(1), other), &after)));
    scripts.push(racing(&[], (Watch, Put(1)), &[drain(W1)]));
    if refusals_return(property) {
        scripts.push(racing(&[write("/x".into(), 1)], (Watch, Compact), &[drain(W1)]));
    }
    property
        .every(
            shrink::never([[watch(W0, "/x".into()), write("/x".into(), 0), drain(W0)]]),
            |case| makes_progress(case, "R8: a watch delivers each event of its key."),
        )
        .and_then(|| property.atomic_by(scripts, outcome))
        .and_then(|| deliveries_are_ordered_under_stress(property))
}

/// Helper: a schedule does not control the tasks that a submission spawns to deliver events.
fn deliveries_are_ordered_under_stress(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (3..6_u8, 100..250_u8).prop_map(|(tasks, times)| vec![concurrent_puts(tasks, times)]);
    let rule = "R12: watchers see concurrent commits once each, in revision order.";
    property.cases(16).forall(script, |case| {
        for (at, _, seen) in case.steps() {
            let Response::concurrent_puts((written, delivered)) = seen else {
                continue;
            };
            ensure!(
                written.windows(2).all(|pair| pair[0] != pair[1]),
                Violation::new(at, "a new revision for each write", "two writes share a revision").rule(rule)
            );
            ensure!(
                delivered.windows(2).all(|pair| pair[0] < pair[1]),
                Violation::new(at, "strictly increasing revisions", "a repeated or decreasing revision").rule(rule)
            );
            // The reader lags, so its watch may end.
            if !written.starts_with(delivered) {
                return Err(Violation::new(
                    at,
                    format!("one event for each of the {} writes", written.len()),
                    "missing or extra events",
                )
                .rule(rule));
            }
        }
        Ok(())
    })
}
