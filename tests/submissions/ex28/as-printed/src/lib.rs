//! What the course sketches: points that are on or off, a database that keeps nothing.

/// Hard things.
pub struct TestingChallenges;

impl TestingChallenges {
    /// Why.
    pub fn challenges() -> Vec<&'static str> {
        vec![
            "Non-determinism of messages",
            "Race conditions between nodes",
            "Partial failures",
            "Time sensitivity",
        ]
    }

    /// How.
    pub fn strategies() -> Vec<&'static str> {
        vec![
            "Deterministic simulation",
            "Property-based testing with proptest",
            "Fault injection with fail",
            "Integration tests with testcontainers",
        ]
    }
}

/// Counts by node.
#[derive(Debug, Clone, PartialEq)]
pub struct CRDTCounter {
    increments: std::collections::HashMap<u64, u64>,
}

impl CRDTCounter {
    /// Empty.
    pub fn new() -> Self {
        Self { increments: std::collections::HashMap::new() }
    }

    /// One more.
    pub fn increment(&mut self, node_id: u64) {
        *self.increments.entry(node_id).or_insert(0) += 1;
    }

    /// All.
    pub fn value(&self) -> u64 {
        self.increments.values().copied().sum()
    }

    /// The larger of each.
    pub fn merge(&mut self, other: &CRDTCounter) {
        for (node, count) in &other.increments {
            let entry = self.increments.entry(*node).or_insert(0);
            *entry = std::cmp::max(*entry, *count);
        }
    }
}

/// Points.
pub mod fault_injection {
    use std::collections::HashMap;
    use std::sync::Arc;
    use std::sync::atomic::{AtomicBool, Ordering};

    /// See the statement.
    #[derive(Debug)]
    pub enum FailPointError {
        /// See the statement.
        Triggered(String),
    }

    /// A switch.
    #[derive(Clone)]
    pub struct FailPoint {
        enabled: Arc<AtomicBool>,
    }

    impl FailPoint {
        /// Whether it is on.
        pub fn is_enabled(&self) -> bool {
            self.enabled.load(Ordering::SeqCst)
        }
    }

    /// Switches.
    pub struct FailPointRegistry {
        points: HashMap<String, FailPoint>,
    }

    impl FailPointRegistry {
        /// None.
        pub fn new() -> Self {
            Self { points: HashMap::new() }
        }

        /// Makes one if there is none.
        pub fn cfg(&mut self, name: &str, enabled: bool) {
            let point = self
                .points
                .entry(name.to_string())
                .or_insert_with(|| FailPoint { enabled: Arc::new(AtomicBool::new(false)) });
            point.enabled.store(enabled, Ordering::SeqCst);
        }

        /// One of them.
        pub fn get(&self, name: &str) -> Option<FailPoint> {
            self.points.get(name).cloned()
        }
    }

    /// A point.
    #[macro_export]
    macro_rules! fail_point {
        ($registry:expr, $name:expr) => {{
            if let Some(fp) = $registry.get($name) {
                if fp.is_enabled() {
                    return Err(FailPointError::Triggered($name.to_string()));
                }
            }
        }};
        ($registry:expr, $name:expr, $action:expr) => {{
            if let Some(fp) = $registry.get($name) {
                if fp.is_enabled() {
                    $action;
                }
            }
        }};
    }

    /// A database without data.
    pub struct DatabaseService {
        registry: FailPointRegistry,
    }

    impl DatabaseService {
        /// Turns its points off.
        pub fn new(mut registry: FailPointRegistry) -> Self {
            registry.cfg("db_write_fail", false);
            registry.cfg("db_read_timeout", false);
            Self { registry }
        }

        fn check(&self, name: &str) -> Result<(), FailPointError> {
            match self.registry.get(name) {
                Some(point) if point.is_enabled() => Err(FailPointError::Triggered(name.into())),
                _ => Ok(()),
            }
        }

        /// Says that it did.
        pub fn write(&self, _key: &str, _value: &str) -> Result<(), FailPointError> {
            self.check("db_write_fail")
        }

        /// One value for all keys.
        pub fn read(&self, _key: &str) -> Result<String, FailPointError> {
            self.check("db_read_timeout").map(|()| "value".to_string())
        }

        /// On.
        pub fn enable_fail(&mut self, name: &str) {
            self.registry.cfg(name, true);
        }

        /// Off.
        pub fn disable_fail(&mut self, name: &str) {
            self.registry.cfg(name, false);
        }
    }
}

/// Containers.
pub mod integration_tests {
    use std::collections::HashMap;

    /// See the statement.
    pub struct TestContainerConfig {
        /// See the statement.
        pub image: String,
        /// See the statement.
        pub exposed_ports: Vec<u16>,
        /// See the statement.
        pub env_vars: HashMap<String, String>,
    }

    /// See the statement.
    pub struct MultiNodeSetup {
        /// See the statement.
        pub nodes: Vec<TestContainerConfig>,
        /// See the statement.
        pub network: String,
    }

    impl MultiNodeSetup {
        /// Three of a kind.
        pub fn three_node_raft() -> Self {
            let node = |id: &str| TestContainerConfig {
                image: "raft-node:latest".into(),
                exposed_ports: vec![8080, 8081],
                env_vars: [("NODE_ID".into(), id.into())].into(),
            };
            Self { nodes: vec![node("1"), node("2"), node("3")], network: "raft-network".into() }
        }

        /// Two that do not know each other.
        pub fn kafka_cluster() -> Self {
            let node = |image: &str, port: u16, env_vars: HashMap<String, String>| TestContainerConfig {
                image: image.into(),
                exposed_ports: vec![port],
                env_vars,
            };
            Self {
                nodes: vec![
                    node("confluentinc/cp-zookeeper:latest", 2181, HashMap::new()),
                    node("confluentinc/cp-kafka:latest", 9092, [("KAFKA_BROKER_ID".into(), "1".into())].into()),
                ],
                network: "kafka-network".into(),
            }
        }
    }
}
