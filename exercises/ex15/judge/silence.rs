//! Guards against vacuous passes by submissions that suspect no node, assign no shard or probe no
//! server.

use std::mem::discriminant;

use ex15_protocol::{Algorithm, Response, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation};

/// The kind of progress without which a property holds vacuously.
#[derive(Clone, Copy)]
pub enum About {
    /// Levels of suspicion.
    Phi,
    /// Shards that are assigned.
    Owners,
    /// Shards that move.
    Moves,
    /// What subscribers see.
    Announcements,
}

impl About {
    /// A script in which some question has several answers, and what is to be said if it has only one.
    fn script(self) -> (Vec<Step>, &'static str) {
        match self {
            Self::Phi => {
                // Irregular, and of all lengths: so it shows in whoever has no answer without a deviation, or none beyond some level.
                let heard = [detector(0, 80, 3), beats(0, [800, 1000, 1300].repeat(4))];
                let silences = [0, 500, 1000, 1500, 2000, 3000, 10_000, 1_000_000].map(|silence| phi(0, silence));
                (
                    [heard.as_slice(), &silences].concat(),
                    "phi is the same after every silence: it says nothing yet that could be right",
                )
            }
            Self::Owners => (
                vec![shards(0, 8), owners(0), assign(0, vec![1, 2]), owners(0)],
                "shards were assigned, and no owner has changed: it is not for want of nodes that there is none",
            ),
            Self::Moves => (
                vec![
                    shards(0, 8),
                    assign(0, vec![1, 2]),
                    rebalance(0, vec![1, 2]),
                    owners(0),
                    rebalance(0, vec![2, 3]),
                    owners(0),
                ],
                "node 1 has gone and node 3 has come, and no shard moves: to leave all as it is does not balance",
            ),
            Self::Announcements => (
                vec![
                    manager(5, 16, Algorithm::Bully),
                    subscribe(0),
                    look(0),
                    join(),
                    beat(1),
                    look(0),
                ],
                "there are new members, and a subscriber sees nothing of them: nothing is announced at all",
            ),
        }
    }
}

/// Returns `verdict`, or a failure if the property passed vacuously.
pub fn unless_still(property: &mut PropertyRunner<Script>, about: About, verdict: Verdict) -> Verdict {
    if verdict != Verdict::Passed {
        return verdict;
    }
    let (script, text) = about.script();
    property.fixed_case(&script, |case| {
        let seen: Vec<_> = case.steps().map(|(_, _, seen)| seen).collect();
        let differ = |one, other| discriminant::<Response>(one) == discriminant(other) && one != other;
        let happens = seen.iter().any(|one| seen.iter().any(|other| differ(*one, *other)));
        happens
            .then_some(())
            .ok_or_else(|| Violation::at(script.len() - 1, text))
    })
}
