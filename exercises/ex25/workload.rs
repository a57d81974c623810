//! Workloads that count the cost of a two-phase commit among participants that reply at once.

use ex25::{ParticipantHandle, ParticipantRequest, ParticipantVote, Transaction, TwoPhaseCoordinator};
use runner::Work;
use runner::aio::{Flavor, Runtime};
use std::sync::mpsc::{Sender, channel};
use std::time::Duration;
use tokio::sync::mpsc::UnboundedReceiver;
use tokio::time::{Instant, sleep};

runner::workloads! { requests, duration }

const TIMEOUT: Duration = Duration::from_secs(10);

struct Transfer;

impl Transaction for Transfer {
    fn id(&self) -> String {
        "transfer".to_owned()
    }
}

/// The cost of one commit.
struct Cost {
    requests: u64,
    virtual_ms: u64,
}

/// Runs a participant that votes to commit and acknowledges at once. Reports each request to
/// `counter`.
async fn agree_to_everything(mut requests: UnboundedReceiver<ParticipantRequest>, counter: Sender<()>) {
    while let Some(request) = requests.recv().await {
        let _ = counter.send(());
        match request {
            ParticipantRequest::Prepare { reply, .. } => drop(reply.send(ParticipantVote::VoteCommit)),
            ParticipantRequest::Commit { reply, .. } => drop(reply.send(())),
            _ => {}
        }
    }
}

/// Commits one transaction among `size` participants, and returns its cost.
fn commit(size: usize) -> Cost {
    Runtime::new(Flavor::Paused).block_on(async {
        let (counter, counted) = channel();
        let mut handles = Vec::new();
        for index in 0..size {
            let (handle, requests) = ParticipantHandle::new(&format!("p{index}"));
            handles.push(handle);
            runner::task::spawn(agree_to_everything(requests, counter.clone()));
        }

        let mut coordinator = TwoPhaseCoordinator::new(handles, TIMEOUT);
        let start = Instant::now();
        let result = coordinator.execute(Transfer).await;
        let duration = start.elapsed();

        // Requests may arrive after `execute` has returned.
        sleep(TIMEOUT).await;
        let requests = counted.try_iter().count();
        let is_committed_everywhere = result.is_ok() && requests >= 2 * size;
        assert!(
            is_committed_everywhere,
            "the transaction must commit at every participant"
        );

        Cost {
            requests: requests as u64,
            virtual_ms: duration.as_millis() as u64,
        }
    })
}

fn requests(size: usize) -> Work {
    runner::work(move || commit(size).requests)
}

fn duration(size: usize) -> Work {
    runner::work(move || commit(size).virtual_ms)
}
