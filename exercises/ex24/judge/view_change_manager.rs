//! Checks of `ViewChangeManager`.

use std::collections::{BTreeMap, BTreeSet};

use ex24_protocol::{Response, Script, Step, steps::*};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, shrink};
use proptest::{collection::vec, prelude::*};

/// R11: a view counts as requested when `quorum` distinct replicas have requested it.
pub fn view_change_quorum_counts_distinct_replicas(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        3 => (1..4_u64, 0..4_u64).prop_map(|(view, from)| vote(view, from)),
        2 => (1..4_u64).prop_map(is_complete),
    ];
    let script = (2..5_u32, vec(step, 3..16)).prop_map(|(quorum, steps)| [vec![votes(quorum)], steps].concat());
    property.cases(96).forall(script, matches_model).and_then(|| {
        let scripts = [
            (1, 1, 1),
            (3, 1 << 63, u64::MAX / 2),
            (3, 1 << 32, 1 << 32),
            (300, 2, 1),
        ]
        .map(|(quorum, view, gap)| {
            let steps = (0..quorum).flat_map(|id| [is_complete(view), vote(view, u64::from(id) * gap), vote(view, 0)]);
            [votes(quorum)]
                .into_iter()
                .chain(steps)
                .chain([is_complete(view), is_complete(view ^ 1 << 40)])
                .collect()
        });
        property.every(scripts.to_vec(), matches_model)
    })
}

/// R11: `complete_view_change` succeeds exactly for a higher view that a quorum has requested.
pub fn complete_view_change_enters_a_higher_view_with_a_quorum(property: &mut PropertyRunner<Script>) -> Verdict {
    complete_views(property, matches_model)
}

/// R11: `complete_view_change` never moves to a view that lacks a quorum of distinct replicas, or
/// that is not higher than the current one.
pub fn complete_view_change_rejects_old_or_unsupported_views(property: &mut PropertyRunner<Script>) -> Verdict {
    let unanimous = [votes(3), vote(1, 0), vote(1, 1), vote(1, 2), vote(1, 3), complete(1)];
    let progress = Progress::new(&unanimous, "view 1 never begins", |seen| {
        *seen == Response::complete(true)
    });
    let unrequested = [votes(3), complete(1), complete(0)];
    let verdict = property.tolerating_panics(&[unrequested], |property| {
        complete_views(property, |case| compare_with_model(case, true))
    });
    property.require_progress(verdict, progress)
}

/// Checks `predicate` on requests for several views, mixed with attempts to enter them.
fn complete_views(
    property: &mut PropertyRunner<Script>,
    predicate: fn(&Case<'_, Script>) -> Result<(), Violation>,
) -> Verdict {
    let step = prop_oneof![
        3 => (1..4_u64, 0..4_u64).prop_map(|(view, from)| vote(view, from)),
        2 => (0..4_u64).prop_map(complete),
    ];
    let script = (2..4_u32, vec(step, 6..36)).prop_map(|(quorum, steps)| [vec![votes(quorum)], steps].concat());
    property.cases(128).forall(script, predicate).and_then(|| {
        let views: Vec<u64> = (0..70).chain([1 << 32, 1 << 63]).collect();
        let requests = views
            .iter()
            .flat_map(|view| [vote(*view, 0), complete(*view), vote(*view, 1)]);
        let moves = [0, 2, 1, 2, 3, 69, 1 << 32, 5, 1 << 63, 6].map(complete);
        property.every(
            shrink::by_steps([[votes(2)].into_iter().chain(requests).chain(moves).collect()]),
            predicate,
        )
    })
}

fn matches_model(case: &Case<'_, Script>) -> Result<(), Violation> {
    compare_with_model(case, false)
}

fn compare_with_model(case: &Case<'_, Script>, may_refuse: bool) -> Result<(), Violation> {
    let (mut quorum, mut current) = (3, 0);
    let mut voters = BTreeMap::<u64, BTreeSet<u64>>::new();
    for (at, step, seen) in case.steps() {
        let enough = |view| voters.get(view).map_or(0, BTreeSet::len) >= quorum;
        match (step, seen) {
            (Step::votes { quorum: new }, _) => {
                (quorum, current) = (*new as usize, 0);
                voters.clear();
            }
            (Step::vote { view, from }, _) => drop(voters.entry(*view).or_default().insert(*from)),
            (Step::is_complete { view }, Response::is_complete(complete)) if *complete != enough(view) => {
                return Err(Violation::wrong_value(at, !complete, complete));
            }
            (Step::complete { view }, Response::complete(moves)) => {
                let right = enough(view) && *view > current;
                if *moves != right && (*moves || !may_refuse) {
                    return Err(Violation::wrong_value(at, right, moves));
                }
                current = if *moves { *view } else { current };
            }
            _ => {}
        }
    }
    Ok(())
}
