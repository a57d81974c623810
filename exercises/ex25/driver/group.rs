//! The group of participants of a coordinator, and the requests that the group has received.

use super::participants::{COORDINATOR, Shared, accept, serve, stop_watching_log};
use ex25::{ParticipantHandle, ParticipantRequest};
use ex25_protocol::{Behavior, CommitError, Received, Run, Scenario, TIMEOUT};
use runner::trace;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::oneshot;
use tokio::time::sleep;

/// The number of timeouts for which late requests are awaited.
const TIMEOUTS_FOR_LATE_REQUESTS: u64 = 20;

/// The return of one `execute`.
pub(super) struct Returned {
    pub(super) result: Result<(), CommitError>,
    /// The time since the group was spawned.
    pub(super) at_ms: u64,
}

/// The participants of a coordinator.
pub(super) struct Group {
    handles: Vec<ParticipantHandle>,
    shared: Arc<Shared>,
}

impl Group {
    /// Spawns participants for the usual timeout. `transactions` has the behaviour of each
    /// participant in each transaction.
    pub(super) fn new(transactions: Vec<Vec<Behavior>>) -> Self {
        Self::spawn(&Scenario {
            timeout: TIMEOUT,
            transactions,
            same_name: false,
        })
    }

    /// Spawns a task for each participant of `scenario`, unless that participant is gone from the
    /// start.
    pub(super) fn spawn(scenario: &Scenario) -> Self {
        // A missing part of the API must fail the step, rather than go unnoticed in a task.
        let (reply, _) = oneshot::channel();
        let txn = String::new();
        accept(ParticipantRequest::Prepare { txn, reply });

        let shared = Arc::new(Shared::new(scenario));
        trace::state(COORDINATOR, "running");

        let first_transaction = scenario.transactions.first().cloned().unwrap_or_default();
        let mut handles = Vec::new();
        for (participant, behavior) in first_transaction.into_iter().enumerate() {
            let name = format!("p{participant}");
            let (handle, requests) = ParticipantHandle::new(if scenario.same_name { "p" } else { &name });
            handles.push(handle);

            trace::state(&name, "initial");
            if behavior == Behavior::Gone {
                trace::crash(name);
            } else {
                runner::task::spawn(serve(participant, requests, Arc::clone(&shared)));
            }
        }
        Self { handles, shared }
    }

    pub(super) fn handles(&self) -> Vec<ParticipantHandle> {
        self.handles.clone()
    }

    /// Returns the time since the group was spawned.
    pub(super) fn elapsed_ms(&self) -> u64 {
        self.shared.elapsed_ms()
    }

    /// Waits until `count` requests have arrived.
    pub(super) async fn wait_for_requests(&self, count: u8) {
        self.shared.wait_for_requests(count.into()).await;
    }

    /// Lets many timeouts pass, during which background tasks of the coordinator may still act.
    pub(super) async fn wait_for_late_requests(&self) {
        let timeout = self.shared.scenario.timeout.max(TIMEOUT);
        sleep(Duration::from_millis(TIMEOUTS_FOR_LATE_REQUESTS * timeout)).await;
    }

    /// Removes and returns the requests received so far.
    pub(super) fn take_requests(&self) -> Vec<Received> {
        std::mem::take(&mut *self.shared.received())
    }

    /// Waits for late requests, and then removes and returns all requests.
    pub(super) async fn take_all_requests(&self) -> Vec<Received> {
        self.wait_for_late_requests().await;
        self.take_requests()
    }

    /// Combines the return of each transaction with the requests for that transaction. A
    /// transaction starts when the previous one returns, and the times of its run count from then.
    pub(super) async fn collect_runs(&self, returns: Vec<Returned>) -> Vec<Run> {
        let mut runs = Vec::new();
        let mut start_times = Vec::new();
        let mut start_ms = 0;
        for returned in returns {
            runs.push(Run {
                result: returned.result,
                received: Vec::new(),
                took_ms: returned.at_ms - start_ms,
            });
            start_times.push(start_ms);
            start_ms = returned.at_ms;
        }

        for mut request in self.take_all_requests().await {
            let index = self.shared.index_of(&request.txn);
            request.at_ms = request.at_ms.saturating_sub(start_times[index]);
            runs[index].received.push(request);
        }
        runs
    }
}

impl Drop for Group {
    fn drop(&mut self) {
        stop_watching_log();
    }
}
