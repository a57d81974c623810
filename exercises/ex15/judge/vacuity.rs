//! Guards against vacuous passes by submissions that suspect no node, assign no shard or probe no
//! server.

use std::mem::discriminant;

use ex15_protocol::{Algorithm, Response, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation, shrink};

use crate::judge::{LONG_SILENCE, SHARDS, THRESHOLD};

/// The kind of progress without which a property holds vacuously.
#[derive(Clone, Copy)]
pub enum Progress {
    /// Phi changes with the silence.
    Phi,
    /// Shards get owners.
    Owners,
    /// Shards move.
    Moves,
    /// Subscribers are notified.
    Notifications,
}

impl Progress {
    /// Returns a script in which some response must change, and a description of that change.
    fn script(self) -> (Vec<Step>, &'static str) {
        match self {
            Self::Phi => {
                // Irregular intervals and a wide range of silences suit any formula.
                let heard = [detector(0, THRESHOLD, 3), beats(0, [800, 1000, 1300].repeat(4))];
                let silences = [0, 500, 1000, 1500, 2000, 3000, 10_000, LONG_SILENCE].map(|silence| phi(0, silence));
                (
                    [heard.as_slice(), &silences].concat(),
                    "phi changes with the length of the silence",
                )
            }
            Self::Owners => (
                vec![shards(0, 8), owners(0), assign(0, vec![1, 2]), owners(0)],
                "assign gives the shards owners",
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
                "shards move when node 3 replaces node 1",
            ),
            Self::Notifications => (
                vec![
                    manager(5, SHARDS, Algorithm::Bully),
                    subscribe(0),
                    look(0),
                    join(),
                    beat(1),
                    look(0),
                ],
                "the subscriber sees the new members",
            ),
        }
    }
}

/// Returns `verdict`, or a failure if the property passed vacuously.
pub fn require_change(property: &mut PropertyRunner<Script>, progress: Progress, verdict: Verdict) -> Verdict {
    if verdict != Verdict::Passed {
        return verdict;
    }
    let (script, text) = progress.script();
    property.every(shrink::never([&script]), |case| {
        let seen: Vec<_> = case.steps().map(|(_, _, seen)| seen).collect();
        let differ = |one, other| discriminant::<Response>(one) == discriminant(other) && one != other;
        let happens = seen.iter().any(|one| seen.iter().any(|other| differ(*one, *other)));
        happens.then_some(()).ok_or_else(|| {
            Violation::new(script.len() - 1, text, "no change")
                .rule("An implementation that makes no progress fails this property.")
        })
    })
}
