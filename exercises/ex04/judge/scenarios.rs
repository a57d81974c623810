//! Fixed scenarios for cases that generated scripts rarely reach.

pub mod gossip;
pub mod membership;
pub mod precedence;
pub mod probes;

use ex04_protocol::{Action, Peer, Record, State, Step, Update, steps};

use crate::judge::{P1, news};

/// Returns the step in which p1 gossips one update.
fn report(peer: Peer, state: State, incarnation: u64) -> Step {
    steps::gossip(P1, vec![news(peer, state, incarnation)])
}

/// Builds a full record. `metadata` must be sorted.
fn record(update: Update, address: Peer, metadata: &[(&str, &str)]) -> Record {
    Record {
        update,
        address: Some(address),
        metadata: Some(
            metadata
                .iter()
                .map(|&(key, value)| (key.to_owned(), value.to_owned()))
                .collect(),
        ),
    }
}

fn is_change(output: &Action) -> bool {
    matches!(output, Action::Changed(..))
}
