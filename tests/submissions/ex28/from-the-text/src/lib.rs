//! Tools for testing distributed systems.

use std::collections::HashMap;

pub struct TestingChallenges;

impl TestingChallenges {
    pub fn challenges() -> Vec<&'static str> {
        vec![
            "Non-determinism: Network delays, message ordering",
            "Partial failures: Some nodes fail while others continue",
            "Race conditions: Concurrent operations cause unexpected states",
            "Time sensitivity: Timeouts and clock skew",
            "State explosion: Exponential number of possible states",
            "Debugging difficulty: Logs across multiple nodes",
        ]
    }

    pub fn strategies() -> Vec<&'static str> {
        vec![
            "Deterministic simulation (like FoundationDB)",
            "Property-based testing with proptest",
            "Fault injection with fail crate",
            "Integration tests with testcontainers",
            "Chaos engineering (Netflix Chaos Monkey)",
        ]
    }
}

/// A grow-only counter.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct CRDTCounter {
    increments: HashMap<u64, u64>,
}

impl CRDTCounter {
    pub fn new() -> Self {
        Self::default()
    }

    pub fn increment(&mut self, node_id: u64) {
        *self.increments.entry(node_id).or_default() += 1;
    }

    pub fn value(&self) -> u64 {
        self.increments.values().sum()
    }

    pub fn merge(&mut self, other: &CRDTCounter) {
        for (&node, &theirs) in &other.increments {
            let ours = self.increments.entry(node).or_default();
            *ours = theirs.max(*ours);
        }
    }
}

pub mod fault_injection {
    use std::collections::HashMap;
    use std::sync::atomic::{AtomicBool, Ordering};
    use std::sync::{Arc, Mutex};

    const WRITE_FAIL: &str = "db_write_fail";
    const READ_TIMEOUT: &str = "db_read_timeout";

    /// A live handle on a switch of the registry.
    #[derive(Debug, Clone)]
    pub struct FailPoint {
        enabled: Arc<AtomicBool>,
        name: String,
    }

    impl FailPoint {
        pub fn is_enabled(&self) -> bool {
            self.enabled.load(Ordering::SeqCst)
        }

        pub fn name(&self) -> &str {
            &self.name
        }
    }

    #[derive(Debug, Default)]
    pub struct FailPointRegistry {
        points: HashMap<String, FailPoint>,
    }

    impl FailPointRegistry {
        pub fn new() -> Self {
            Self::default()
        }

        pub fn cfg(&mut self, name: &str, enabled: bool) {
            self.register(name).enabled.store(enabled, Ordering::SeqCst);
        }

        pub fn get(&self, name: &str) -> Option<FailPoint> {
            self.points.get(name).cloned()
        }

        fn register(&mut self, name: &str) -> &FailPoint {
            self.points
                .entry(name.to_owned())
                .or_insert_with(|| FailPoint {
                    enabled: Arc::default(),
                    name: name.to_owned(),
                })
        }
    }

    #[derive(Debug)]
    pub enum FailPointError {
        Triggered(String),
    }

    /// If the point is on, runs the action, which by default returns an error.
    #[macro_export]
    macro_rules! fail_point {
        ($registry:expr, $name:expr) => {{
            let name = $name;
            $crate::fail_point!($registry, name, {
                let error = $crate::fault_injection::FailPointError::Triggered(name.to_string());
                return Err(error);
            })
        }};
        ($registry:expr, $name:expr, $action:expr) => {{
            if $registry.get($name).is_some_and(|point| point.is_enabled()) {
                $action;
            }
        }};
    }

    pub struct DatabaseService {
        registry: FailPointRegistry,
        rows: Mutex<HashMap<String, String>>,
    }

    impl DatabaseService {
        /// Points that the caller already configured keep their setting.
        pub fn new(mut registry: FailPointRegistry) -> Self {
            registry.register(WRITE_FAIL);
            registry.register(READ_TIMEOUT);
            Self {
                registry,
                rows: Mutex::default(),
            }
        }

        pub fn write(&self, key: &str, value: &str) -> Result<(), FailPointError> {
            fail_point!(self.registry, WRITE_FAIL);
            self.rows.lock().unwrap().insert(key.into(), value.into());
            Ok(())
        }

        /// A missing key reads as the empty string.
        pub fn read(&self, key: &str) -> Result<String, FailPointError> {
            fail_point!(self.registry, READ_TIMEOUT);
            let rows = self.rows.lock().unwrap();
            Ok(rows.get(key).cloned().unwrap_or_default())
        }

        pub fn enable_fail(&mut self, name: &str) {
            self.registry.cfg(name, true);
        }

        pub fn disable_fail(&mut self, name: &str) {
            self.registry.cfg(name, false);
        }
    }
}

pub mod integration_tests {
    pub struct TestContainerConfig {
        pub image: String,
        pub exposed_ports: Vec<u16>,
        pub env_vars: std::collections::HashMap<String, String>,
    }

    pub struct MultiNodeSetup {
        pub nodes: Vec<TestContainerConfig>,
        pub network: String,
    }

    fn container(image: &str, ports: &[u16], env: &[(&str, &str)]) -> TestContainerConfig {
        TestContainerConfig {
            image: image.into(),
            exposed_ports: ports.to_vec(),
            env_vars: env.iter().map(|&(k, v)| (k.into(), v.into())).collect(),
        }
    }

    impl MultiNodeSetup {
        pub fn three_node_raft() -> Self {
            Self {
                nodes: ["1", "2", "3"]
                    .map(|id| container("raft-node:latest", &[8080, 8081], &[("NODE_ID", id)]))
                    .into(),
                network: "raft-network".into(),
            }
        }

        pub fn kafka_cluster() -> Self {
            Self {
                nodes: vec![
                    container("confluentinc/cp-zookeeper:latest", &[2181], &[]),
                    container(
                        "confluentinc/cp-kafka:latest",
                        &[9092],
                        &[("KAFKA_BROKER_ID", "1")],
                    ),
                ],
                network: "kafka-network".into(),
            }
        }
    }
}
