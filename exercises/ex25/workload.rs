//! The workload that counts the requests of a two-phase commit.

use ex25::{Participant, ParticipantHandle, ParticipantVote, Reply, Transaction, TwoPhaseCoordinator};
use runner::Work;
use runner::aio::{Flavor, Runtime};
use std::sync::Arc;
use std::sync::mpsc::{Sender, channel};
use std::time::Duration;

runner::workloads! { requests }

const TIMEOUT: Duration = Duration::from_secs(10);

struct Transfer;

impl Transaction for Transfer {}

/// A participant that agrees at once, and reports each request.
struct Counter(Sender<()>);

impl Counter {
    fn answer<T: Send + 'static>(&self, answer: T) -> Reply<T> {
        let _ = self.0.send(());
        Box::pin(async { Ok(answer) })
    }
}

impl Participant for Counter {
    fn prepare(&self, _: &dyn Transaction) -> Reply<ParticipantVote> {
        self.answer(ParticipantVote::VoteCommit)
    }

    fn can_commit(&self, _: &dyn Transaction) -> Reply<ParticipantVote> {
        self.answer(ParticipantVote::VoteCommit)
    }

    fn pre_commit(&self) -> Reply<()> {
        self.answer(())
    }

    fn commit(&self) -> Reply<()> {
        self.answer(())
    }

    fn abort(&self) -> Reply<()> {
        self.answer(())
    }
}

/// Commits one transaction among `size` participants, and returns the number of requests.
fn requests(size: usize) -> Work {
    runner::work(move || {
        Runtime::new(Flavor::Paused).block_on(async {
            let (sender, requests) = channel();
            let handles = (0..size).map(|_| Arc::new(Counter(sender.clone())) as ParticipantHandle);
            let mut coordinator = TwoPhaseCoordinator::new(handles.collect(), TIMEOUT);
            let _ = coordinator.execute(Transfer).await;

            // Requests may arrive after `execute` has returned.
            tokio::time::sleep(TIMEOUT).await;
            let count = requests.try_iter().count();
            assert!(count >= 2 * size, "every participant must vote and commit");
            count as u64
        })
    })
}
