//! Systematic search over successive proposals to three acceptors.

use std::collections::{BTreeMap, BTreeSet};

use ex12_protocol::{Event, Number, PROPOSERS, Proposal, Reply, RoleIndex, Script, Step, Vote, steps::*};
use judge::{Case, PropertyRunner, Search, State, Verdict};

use crate::judge::histories::cluster::set_of;
use crate::judge::model::cluster::{Rule, events, obeys};

/// The number of acceptors.
const TOTAL: usize = 3;

/// Enforces `rule` on the proposals that can follow a first proposal, which a minority or a
/// majority has accepted.
pub fn explore(property: &mut PropertyRunner<Script>, rule: Rule) -> Verdict {
    let majority = set_of(&[0, 1]);

    let mut prefixes = Vec::new();
    for accepting in [set_of(&[0]), majority] {
        prefixes.push(vec![
            cluster(TOTAL),
            campaign(0, majority, majority),
            offer(0, accepting),
        ]);
    }

    let search = Search {
        prefixes,
        depth: 3,
        scripts: 400,
    };
    property.explore(search, state_after, obeys(rule))
}

/// The part of a cluster's state by which the search tells states apart.
#[derive(Default, Hash)]
struct Observed {
    last_proposer: RoleIndex,
    /// The last promise of each acceptor.
    promised: BTreeMap<RoleIndex, Number>,
    /// All acceptances of each acceptor.
    accepted: BTreeMap<RoleIndex, BTreeSet<Proposal>>,
}

/// Returns the state that the script of `case` has reached, with the moves that can follow.
fn state_after(case: &Case<'_, Script>) -> State<Step> {
    let mut observed = Observed::default();
    for event in case.steps().flat_map(|(_, _, response)| events(response)) {
        match *event {
            Event::Began { proposer, .. } => observed.last_proposer = proposer,
            Event::Asked {
                acceptor,
                number,
                reply: Reply::Promise { .. },
            } => {
                observed.promised.insert(acceptor, number);
            }
            Event::Voted {
                acceptor,
                proposal,
                vote: Vote::Accepted(_),
            } => {
                observed.accepted.entry(acceptor).or_default().insert(proposal);
            }
            _ => {}
        }
    }

    let moves = moves_after(observed.last_proposer);
    State::new(observed, moves)
}

/// Returns the moves after a proposal of `last_proposer`. Proposers take turns. Either the late
/// offers of the previous proposer arrive, or the next proposer prepares with two acceptors and
/// offers to one or both of them.
fn moves_after(last_proposer: RoleIndex) -> Vec<Vec<Step>> {
    let previous = (last_proposer + PROPOSERS - 1) % PROPOSERS;
    let late_offers = (0..TOTAL).map(|acceptor| offers_arrive(previous, acceptor));
    let mut moves = vec![late_offers.collect()];

    let next = (last_proposer + 1) % PROPOSERS;
    for [one, other] in [[0, 1], [0, 2], [1, 2]] {
        let both = set_of(&[one, other]);
        for accepting in [set_of(&[one]), set_of(&[other]), both] {
            moves.push(vec![campaign(next, both, both), offer(next, accepting)]);
        }
    }
    moves
}
