//! Executes protocol steps on the API of the exercise.

mod detectors;
mod messages;
mod retries;
mod systems;
mod vocabulary;

use ex20::{DistributedSystem, FailureDetector, NetworkSimulator, PartialFailureHandler};
use ex20_protocol::{
    Attempt, CONTENT, DEFAULT_TIMEOUT_MS, Delivery, Failure, Fundamentals, Node, RetryLog, State, Tally, Timed,
};
use runner::aio::{Flavor, Runtime};
use std::rc::Rc;
use std::time::Duration;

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
    detector: Option<FailureDetector>,
    /// The timeout that the script has given to the detector.
    detector_timeout: Duration,
    handler: Option<PartialFailureHandler>,
    system: Option<DistributedSystem>,
}

impl Default for Driver {
    fn default() -> Self {
        Self {
            runtime: Runtime::new(Flavor::Paused),
            settings: Settings::default(),
            network: None,
            detector: None,
            detector_timeout: Duration::from_millis(DEFAULT_TIMEOUT_MS),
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

    fn latencies_together(&mut self, times: u16) -> Vec<u64> {
        messages::latencies_together(self, times)
    }

    fn send_three_sizes(&mut self) -> u32 {
        messages::send_three_sizes(self)
    }

    fn send_borrowed(&mut self, text: String) -> Option<String> {
        messages::send_borrowed(self, &text)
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

    fn ask_new_fields(&mut self, timeout_ms: u64) -> (u64, u64, u32) {
        let detector = FailureDetector::new(timeout_ms);
        (
            detector.timeout.as_millis() as u64,
            detector.heartbeat_interval.as_millis() as u64,
            detector.suspicion_threshold,
        )
    }

    fn new_detector(&mut self, timeout_ms: u64) {
        self.detector = Some(FailureDetector::new(timeout_ms));
        self.detector_timeout = Duration::from_millis(timeout_ms);
    }

    fn set_detector(&mut self, timeout_us: u64, interval_us: u64) {
        let timeout = Duration::from_micros(timeout_us);
        self.detector_timeout = timeout;

        let detector = detectors::current(self);
        detector.timeout = timeout;
        detector.heartbeat_interval = Duration::from_micros(interval_us);
    }

    fn ask(&mut self, node: String, silence_us: i64) -> Option<bool> {
        let limit = self.detector_timeout;
        detectors::ask_near_limit(detectors::current(self), limit, &node, silence_us)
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
