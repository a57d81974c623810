//! The checks of conflict resolution and multi-leader replication.

use ex21_protocol::Resolver::{self, LastWrite, Sum};
use ex21_protocol::steps::{race_replication, replicate, replicate_keys, replicated_copies, resolve};
use ex21_protocol::{Conflictable, Resolved, Response, Returned, Script, Step, Value};
use judge::{PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};
use runner::schedule::Schedule;

use crate::judge::{Case, LONG_BURST};

/// Judges the value and the version of a resolved conflict. Returns the unmet expectation, if any.
type Rule = fn(&Conflictable, &Conflictable, &Resolved) -> Option<String>;

/// R7: with `LastWriteWins`, `resolve_conflict` returns the value with the later `timestamp`.
pub fn last_write_wins_returns_the_later_value(property: &mut PropertyRunner<Script>) -> Verdict {
    check_conflicts(property, LastWrite, |left, right, resolved| {
        let later = if left.micros > right.micros { left } else { right };
        let is_wrong = left.micros != right.micros && resolved.value != Value::of(later.value);
        is_wrong.then(|| format!("ConflictableValue {{ value: v{}, .. }}", later.value))
    })
}

/// R7: for equal timestamps, `resolve_conflict` picks the same value in either order.
pub fn timestamp_tie_break_ignores_argument_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let [one, other] = [1, 2].map(|origin: u8| Conflictable {
        value: origin.into(),
        version: 1,
        micros: 1000,
        origin,
    });
    let script = [resolve(LastWrite, one, other), resolve(LastWrite, other, one)];

    property.every(shrink::never([script]), |case: &Case<'_>| {
        let winners: Vec<_> = case.steps().map(|(_, _, response)| response).collect();
        if let [Response::resolve(first), Response::resolve(second)] = winners[..] {
            let (first, second) = (&first.value, &second.value);
            let is_an_argument = [1, 2].map(Value::of).contains(first);
            ensure!(is_an_argument, Violation::new(0, "v1 | v2", format!("{first:?}")));

            let expected = format!("{first:?}, as in the other order");
            ensure!(first == second, Violation::new(1, expected, format!("{second:?}")));
        }
        Ok(())
    })
}

/// R8: with `Merge`, `resolve_conflict` returns the function's result for both values.
pub fn custom_merge_combines_both_values(property: &mut PropertyRunner<Script>) -> Verdict {
    check_conflicts(property, Sum, |left, right, resolved| {
        let sum = left.value + right.value;
        (resolved.value != Value::of(sum)).then(|| format!("ConflictableValue {{ value: v{sum}, .. }}"))
    })
}

/// R8: with `Merge`, `resolve_conflict` returns a version greater than both.
pub fn custom_merge_increases_the_version(property: &mut PropertyRunner<Script>) -> Verdict {
    check_conflicts(property, Sum, |left, right, resolved| {
        let newest = left.version.max(right.version);
        (resolved.version <= newest).then(|| format!("a version above {newest}"))
    })
}

/// R17: `write` changes only the named leader, and `replicate` gives all leaders the last write.
pub fn leaders_agree_on_the_last_write(property: &mut PropertyRunner<Script>) -> Verdict {
    let unknown_leader_writes = vec![replicate(LastWrite, vec![vec![(3, 0, 1)]])];
    let replication_erases_a_write = vec![race_replication(Schedule::default()), replicated_copies()];

    property
        .forall(replications(LastWrite), matches_reference)
        .and_then(|| property.every([unknown_leader_writes], matches_reference))
        .and_then(|| property.burst(&[replicate_keys(LONG_BURST)], matches_reference))
        .and_then(|| property.races(vec![replication_erases_a_write], keeps_the_racing_write))
}

/// R17: `replicate` merges exactly the values that were written since the last replication.
pub fn replicate_merges_only_concurrent_writes(property: &mut PropertyRunner<Script>) -> Verdict {
    property.forall(replications(Sum), matches_reference)
}

/// Checks that a write that succeeds during a replication is on all leaders after the next one.
fn keeps_the_racing_write(case: &Case<'_>) -> Result<(), Violation> {
    let responses: Vec<_> = case.steps().map(|(_, _, response)| response).collect();
    if let [Response::race_replication(raced), Response::replicated_copies(copies)] = responses[..] {
        let is_refused = raced
            .results
            .iter()
            .any(|result| matches!(result, Returned::Write(Err(_))));
        ensure!(
            is_refused || copies.values().eq([&Value::of(1); 3]),
            Violation::new(1, "{n0: v1, n1: v1, n2: v1}", format!("{copies:?}"))
        );
    }
    Ok(())
}

/// Checks `rule` on conflicts between different values.
fn check_conflicts(property: &mut PropertyRunner<Script>, tested: Resolver, rule: Rule) -> Verdict {
    property.forall(conflicts(tested), |case: &Case<'_>| {
        for (at, step, response) in case.steps() {
            if let (Step::resolve { resolver, left, right }, Response::resolve(resolved)) = (step, response)
                && *resolver == tested
                && left.value != right.value
                && let Some(expected) = rule(left, right, resolved)
            {
                return Err(Violation::new(at, expected, format!("{resolved:?}")));
            }
        }
        Ok(())
    })
}

/// Generates a conflict between two leaders.
fn conflicts(resolver: Resolver) -> impl Strategy<Value = Vec<Step>> {
    let written_at = |origin| {
        let times = prop_oneof![0..2000_u32, 0..4_000_000_u32];
        (0..100_u16, 1..5_u64, times).prop_map(move |(value, version, micros)| Conflictable {
            value,
            version,
            micros,
            origin,
        })
    };
    (written_at(1), written_at(2)).prop_map(move |(left, right)| vec![resolve(resolver, left, right)])
}

fn replications(resolver: Resolver) -> impl Strategy<Value = Vec<Step>> {
    let write = (0..3_u8, 0..2_u8, 1..10_u16);
    vec(vec(write, 0..6), 1..4).prop_map(move |rounds| vec![replicate(resolver, rounds)])
}
