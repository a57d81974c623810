//! Executes protocol steps on the API of the exercise.

mod detectors;
mod messages;
mod retries;
mod systems;
mod vocabulary;

use ex20::{DistributedSystem, FailureDetector, NetworkSimulator, PartialFailureHandler};
use ex20_protocol::{Attempt, CONTENT, Delivery, Failure, Fundamentals, Node, RetryLog, State, Tally, Timed};
use runner::aio::{Flavor, Runtime};
use std::rc::Rc;

/// The values of the network's public fields.
#[derive(Clone, Copy, Default)]
struct Settings {
    loss: f64,
    partition: f64,
    min_ms: u64,
    max_ms: u64,
}

/// The objects under test. Each is created on first use and kept for the whole script.
pub struct Driver {
    /// Runs in virtual time.
    runtime: Runtime,
    settings: Settings,
    network: Option<Rc<NetworkSimulator>>,
    handler: Option<PartialFailureHandler>,
    system: Option<DistributedSystem>,
}

impl Default for Driver {
    fn default() -> Self {
        Self {
            runtime: Runtime::new(Flavor::Paused),
            settings: Settings::default(),
            network: None,
            handler: None,
            system: None,
        }
    }
}

impl Fundamentals for Driver {
    fn fallacies(&mut self) -> Vec<String> {
        vocabulary::fallacies()
    }

    fn reasons(&mut self) -> Vec<String> {
        vocabulary::reasons()
    }

    fn network(&mut self, loss: f64, partition: f64, min_ms: u64, max_ms: u64) {
        self.settings = Settings {
            loss,
            partition,
            min_ms,
            // Shrinking may put the bounds out of order.
            max_ms: max_ms.max(min_ms),
        };
    }

    fn traffic(&mut self, times: u16) -> Tally {
        messages::traffic(self, times)
    }

    fn latencies(&mut self, times: u16) -> Vec<u64> {
        messages::latencies(self, times)
    }

    fn send_opaque(&mut self, text: String) -> Option<String> {
        messages::send_opaque(self, text)
    }

    fn four_together(&mut self) -> Timed<Vec<Delivery>> {
        messages::four_together(self)
    }

    fn send_within(&mut self, limit_ms: u64) -> Timed<Delivery> {
        messages::send_within(self, limit_ms)
    }

    fn traffic_with_timeout(&mut self, times: u16) -> Tally {
        messages::traffic_with_timeout(self, times)
    }

    fn ask_new(&mut self, timeout: u8, node: Node, silence: u8) -> bool {
        let timeout_ms = detectors::hours(timeout).as_millis() as u64;
        detectors::ask(&FailureDetector::new(timeout_ms), node, silence)
    }

    fn ask_new_ms(&mut self, timeout_ms: u64, silence_ms: u64) -> Option<bool> {
        detectors::ask_near_limit(&FailureDetector::new(timeout_ms), timeout_ms, silence_ms)
    }

    fn retry(&mut self, count: u32, base_ms: u64, attempts: Vec<Attempt>) -> RetryLog {
        retries::retry(self, count, base_ms, attempts)
    }

    fn retry_together(&mut self, count: u32, base_ms: u64, attempts: Vec<Attempt>) -> Vec<RetryLog> {
        retries::retry_together(self, count, base_ms, attempts)
    }

    fn system(&mut self, states: Vec<State>) {
        self.system = Some(systems::new_system(self.settings, states));
        if runner::trace::is_on() {
            systems::trace_states(self);
        }
    }

    fn inject(&mut self, failure: Failure) {
        systems::inject(self, failure);
    }

    fn system_traffic(&mut self, times: u16) -> Tally {
        systems::traffic(self, times)
    }

    fn nodes(&mut self) -> Vec<State> {
        systems::nodes(self)
    }

    fn message(&mut self, from: Node, to: Node, content: u32) -> Delivery {
        systems::send(self, from, to, content).outcome
    }

    fn timed_message(&mut self, from: Node, to: Node) -> Timed<Delivery> {
        systems::send(self, from, to, CONTENT)
    }
}
