//! The first `RaftBased` election of a cluster. The messages are opaque, so a submission may add
//! its own messages and terms. Without a timer, only a later term can settle a split vote, so
//! one leader may succeed another.

use std::collections::BTreeSet;

use ex15_protocol::{Algorithm, Crash, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, shrink};
use proptest::{prelude::*, sample::subsequence};

use crate::judge::distinct_ids;
use crate::judge::elections::{Election, elections};
use crate::judge::progress::elects_a_leader;

/// Requires that the nodes end up naming at most one of the winners. The winner of a later term
/// replaces the earlier winner everywhere, whereas two winners of one term divide the nodes.
pub fn leaves_at_most_one_leader(election: &Election) -> Result<(), Violation> {
    let leaders = &election.outcome.leaders;
    let followed_winners: BTreeSet<u64> = leaders
        .iter()
        .filter_map(|(_, leader)| *leader)
        .filter(|leader| election.outcome.winners.contains(leader))
        .collect();

    let actual = format!("{:?}", election.outcome);
    ensure!(
        followed_winners.len() <= 1,
        Violation::new(election.at, "at most one leader in the end", actual)
    );
    Ok(())
}

/// R5: a node has one vote per term, and a candidate needs the votes of more than half of all
/// nodes.
pub fn majority_elects_at_most_one_leader(property: &mut PropertyRunner<Script>) -> Verdict {
    let parts =
        distinct_ids(0..40, 3..8).prop_flat_map(|ids| (subsequence(ids.clone(), 2..=3), Just(ids), any::<u16>()));
    let scripts =
        parts.prop_map(|(starters, ids, order)| vec![cluster(Algorithm::RaftBased, ids), elect(starters, order)]);

    let minorities = (4..8).map(|size| sole_candidacy(size, size / 2, 2));

    let verdict = property.cases(512).forall(scripts, |case| {
        elections(case).iter().try_for_each(leaves_at_most_one_leader)
    });
    let verdict = verdict.and_then(|| property.every(shrink::never(minorities), wins_with_a_majority));
    property.require_progress(verdict, elects_a_leader(Algorithm::RaftBased))
}

/// Returns a script in which `live` of `size` nodes run, and the highest stands `attempts` times.
pub fn sole_candidacy(size: u64, live: u64, attempts: usize) -> Vec<Step> {
    let mut script = vec![cluster(Algorithm::RaftBased, (1..=size).collect())];
    script.extend((1..=size - live).map(|id| crash(id, Crash::Silent)));
    script.push(elect(vec![size; attempts], 0));
    script
}

/// The property that the sole candidate leads exactly if more than half of the nodes run.
pub fn wins_with_a_majority(case: &Case<'_, Script>) -> Result<(), Violation> {
    let Some((_, Step::cluster { ids, .. }, _)) = case.steps().next() else {
        return Ok(());
    };

    for election in elections(case) {
        let has_majority = 2 * election.live.len() > ids.len();
        election.require_leader_everywhere(has_majority.then_some(election.starters[0]))?;
    }
    Ok(())
}

/// R5: all nodes follow a sole candidate exactly if it reaches more than half of the nodes, itself
/// included.
pub fn candidate_wins_exactly_with_a_majority(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = Vec::new();
    for size in 2..8 {
        scripts.extend((2..=size).map(|live| sole_candidacy(size, live, 1)));
    }
    property.every(shrink::never(scripts), wins_with_a_majority)
}
