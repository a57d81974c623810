//! Chaos testing with failpoints, a simulated network and clock, and scripted scenarios.
//!
//! # The idea
//!
//! A chaos test injects failures to check that a system tolerates them. A *failpoint* is a named
//! location in the code where an error can be injected. The *network* drops, delays and blocks
//! messages, and the *clock* can jump. A *scenario* schedules the faults, and *invariants* state
//! the conditions that must remain true. The network and the runner take a seed so that failures
//! can be reproduced.
//!
//! # The contract
//!
//! - A failpoint triggers if its condition is true and its count is not exhausted. Every call
//!   counts as a hit.
//! - An expired partition blocks no messages, even before it is healed.
//! - The delays of all matching latency rules add up. Each drop rule is sampled independently.
//! - Scenario steps run in order. An injected fault lasts until it is removed or expires.
//! - An invariant violation does not abort the run. The report lists it and has `success` set to
//!   `false`.
//!
//! # Invariants
//!
//! - The same seed and call sequence give the same random choices in the network and the runner.
//! - No lock is held across an `.await` or while user code runs.
//! - Timestamps in the event log never decrease.
//!
//! # Cost
//!
//! A disabled failpoint costs one map lookup. With no rules, sending a message takes one lock.
//!
//! # Common mistakes
//!
//! - Decrementing the count on a clone of an action, so the registered action never runs out.
//! - Blocking `B -> A` when only `A -> B` is partitioned.
//! - Holding the registry lock while a failpoint sleeps, which blocks all other failpoints.
//! - Checking invariants on a runtime thread, where a blocking check stalls the runtime or panics.
//!
//! # Example
//!
//! ```
//! use ex10::{NetworkConfig, NetworkSimulator, NetworkPartition, PartitionType};
//! use std::time::Instant;
//!
//! # tokio::runtime::Builder::new_current_thread().enable_time().build().unwrap().block_on(async {
//! let network = NetworkSimulator::new(NetworkConfig::default(), Some(42));
//! network.partition(NetworkPartition {
//!     group_a: ["leader".to_owned()].into(),
//!     group_b: ["follower".to_owned()].into(),
//!     partition_type: PartitionType::AsymmetricAtoB,
//!     duration: None,
//!     created_at: Instant::now(),
//! }).await;
//! assert!(!network.can_communicate(&"leader".to_owned(), &"follower".to_owned()).await);
//! assert!(network.can_communicate(&"follower".to_owned(), &"leader".to_owned()).await);
//! # });
//! ```

mod clock;
mod event;
mod failpoint;
mod fault;
mod invariant;
mod latency;
mod network;
mod node;
mod runner;
mod scenario;
mod sync;

pub use clock::ClockSimulator;
pub use event::{ChaosError, ChaosEvent, ChaosEventType, ChaosReport};
pub use failpoint::{Failpoint, FailpointAction, FailpointCondition, FailpointError, FailpointRegistry};
pub use fault::{FaultSpec, FaultTarget, FaultType};
pub use invariant::{Invariant, InvariantViolation};
pub use latency::{LatencyConfig, LatencyRule};
pub use network::{DropRule, NetworkConfig, NetworkError, NetworkPartition, NetworkSimulator, PartitionType};
pub use node::NodeId;
pub use runner::{ChaosConfig, ChaosRunner, SimulationMode};
pub use scenario::{ChaosScenario, ChaosStep, ScenarioBuilder};
