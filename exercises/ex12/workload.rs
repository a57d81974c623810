//! The workload of the budget: a long series of proposals to one acceptor.

use ex12::{Acceptor, Phase2Message, ProposalNumber, Value};
use runner::Work;

runner::workloads! { proposals }

/// Runs both phases of `size` proposals, and returns the number that the acceptor accepts.
fn proposals(size: usize) -> Work {
    runner::work(move || {
        let mut acceptor = Acceptor::new(0);
        let mut accepted = 0;
        for round in 1..=size as u64 {
            let proposal = ProposalNumber { round, proposer_id: 0 };
            acceptor.receive_prepare(proposal);
            let vote = acceptor.receive_accept(proposal, Value(vec![1]));
            accepted += u64::from(matches!(vote, Phase2Message::Accepted { .. }));
        }
        accepted
    })
}
