//! Sorted lists, one atomic number a point, laws by runs of proptest that shrink.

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

/// A list of nodes and counts, sorted.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct CRDTCounter {
    counts: Vec<(u64, u64)>,
}

impl CRDTCounter {
    /// Empty.
    pub fn new() -> Self {
        Self { counts: Vec::new() }
    }

    fn place(&mut self, node: u64) -> &mut u64 {
        let at = match self.counts.binary_search_by_key(&node, |count| count.0) {
            Ok(at) => at,
            Err(at) => {
                self.counts.insert(at, (node, 0));
                at
            }
        };
        &mut self.counts[at].1
    }

    /// One more.
    pub fn increment(&mut self, node_id: u64) {
        *self.place(node_id) += 1;
    }

    /// All.
    pub fn value(&self) -> u64 {
        self.counts.iter().map(|count| count.1).sum()
    }

    /// The larger of each.
    pub fn merge(&mut self, other: &CRDTCounter) {
        for (node, count) in &other.counts {
            let own = self.place(*node);
            *own = u64::max(*own, *count);
        }
    }
}

/// Laws, each with a run of its own that stops and shrinks at the first case that breaks it.
pub mod properties {
    use proptest::prelude::*;
    use proptest::test_runner::{Config, TestError, TestRunner};
    use std::fmt::Debug;

    /// See the statement.
    pub trait Mergeable: Clone + PartialEq + Debug {
        /// See the statement.
        fn merge(&mut self, other: &Self);
    }

    /// See the statement.
    #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
    pub enum Law {
        /// See the statement.
        Commutativity,
        /// See the statement.
        Associativity,
        /// See the statement.
        Idempotence,
        /// See the statement.
        Inflation,
    }

    fn plus<T: Mergeable>(a: &T, b: &T) -> T {
        let mut sum = a.clone();
        sum.merge(b);
        sum
    }

    /// One run a law.
    pub fn broken_laws<S>(states: S, cases: u32) -> Vec<Law>
    where
        S: Strategy,
        S::Value: Mergeable,
    {
        let all = (&states, &states, &states);
        let mut broken = Vec::new();
        for law in [Law::Inflation, Law::Idempotence, Law::Associativity, Law::Commutativity] {
            let mut runner = TestRunner::new(Config { cases, failure_persistence: None, ..Config::default() });
            let found = runner.run(&all, |(a, b, c)| {
                let (left, right) = match law {
                    Law::Commutativity => (plus(&a, &b), plus(&b, &a)),
                    Law::Associativity => (plus(&plus(&a, &b), &c), plus(&a, &plus(&b, &c))),
                    Law::Idempotence => (plus(&a, &a), a),
                    Law::Inflation => {
                        let both = plus(&a, &b);
                        prop_assert_eq!(&plus(&both, &a), &both);
                        (plus(&both, &b), both)
                    }
                };
                prop_assert_eq!(left, right);
                Ok(())
            });
            if let Err(TestError::Fail(..)) = found {
                broken.push(law);
            }
        }
        broken
    }
}

/// Points as one atomic number each: 0 is off, the largest is on.
pub mod fault_injection {
    use std::collections::BTreeMap;
    use std::sync::atomic::{AtomicU64, Ordering};
    use std::sync::{Arc, Mutex};

    const ON: u64 = u64::MAX;

    /// See the statement.
    #[derive(Debug, Clone, PartialEq, Eq)]
    pub enum FailPointError {
        /// See the statement.
        Triggered(String),
    }

    /// A shared number.
    #[derive(Clone, Default)]
    pub struct FailPoint(Arc<AtomicU64>);

    impl FailPoint {
        /// Not off.
        pub fn is_enabled(&self) -> bool {
            self.0.load(Ordering::SeqCst) != 0
        }
    }

    /// Shared numbers.
    #[derive(Default)]
    pub struct FailPointRegistry {
        points: BTreeMap<String, FailPoint>,
    }

    impl FailPointRegistry {
        /// None.
        pub fn new() -> Self {
            Self { points: BTreeMap::new() }
        }

        fn store(&mut self, name: &str, state: u64) {
            self.points.entry(name.to_owned()).or_default().0.store(state, Ordering::SeqCst);
        }

        /// All or nothing.
        pub fn cfg(&mut self, name: &str, enabled: bool) {
            self.store(name, if enabled { ON } else { 0 });
        }

        /// One of them.
        pub fn get(&self, name: &str) -> Option<FailPoint> {
            self.points.get(name).map(FailPoint::clone)
        }
    }

    /// A point.
    #[macro_export]
    macro_rules! fail_point {
        ($registry:expr, $name:expr) => {
            match $registry.get($name) {
                Some(point) if point.is_enabled() => {
                    return Err($crate::fault_injection::FailPointError::Triggered(String::from($name)));
                }
                _ => {}
            }
        };
        ($registry:expr, $name:expr, $action:expr) => {
            match $registry.get($name) {
                Some(point) if point.is_enabled() => {
                    $action;
                }
                _ => {}
            }
        };
    }

    /// A tree behind a lock.
    pub struct DatabaseService {
        registry: FailPointRegistry,
        tree: Mutex<BTreeMap<String, String>>,
    }

    impl DatabaseService {
        /// Empty.
        pub fn new(mut registry: FailPointRegistry) -> Self {
            for name in ["db_read_timeout", "db_write_fail"] {
                registry.points.entry(name.to_owned()).or_default();
            }
            Self { registry, tree: Mutex::default() }
        }

        /// Inserts.
        pub fn write(&self, key: &str, value: &str) -> Result<(), FailPointError> {
            crate::fail_point!(self.registry, "db_write_fail");
            self.tree.lock().unwrap().insert(key.to_owned(), value.to_owned());
            Ok(())
        }

        /// Finds.
        pub fn read(&self, key: &str) -> Result<String, FailPointError> {
            crate::fail_point!(self.registry, "db_read_timeout");
            let tree = self.tree.lock().unwrap();
            Ok(tree.get(key).map_or_else(|| format!("no {key}"), String::clone))
        }

        /// If it is there.
        pub fn enable_fail(&mut self, name: &str) {
            if self.registry.points.contains_key(name) {
                self.registry.cfg(name, true);
            }
        }

        /// If it is there.
        pub fn disable_fail(&mut self, name: &str) {
            if self.registry.points.contains_key(name) {
                self.registry.cfg(name, false);
            }
        }
    }
}

/// Containers.
pub mod integration_tests {
    use std::collections::HashMap;

    /// See the statement.
    #[derive(Debug, Clone, PartialEq, Eq)]
    pub struct TestContainerConfig {
        /// See the statement.
        pub image: String,
        /// See the statement.
        pub exposed_ports: Vec<u16>,
        /// See the statement.
        pub env_vars: HashMap<String, String>,
    }

    impl TestContainerConfig {
        fn new(image: &str, ports: &[u16], variables: &[(&str, String)]) -> Self {
            Self {
                image: image.to_owned(),
                exposed_ports: ports.to_vec(),
                env_vars: variables.iter().map(|(name, value)| ((*name).to_owned(), value.clone())).collect(),
            }
        }
    }

    /// See the statement.
    #[derive(Debug, Clone, PartialEq, Eq)]
    pub struct MultiNodeSetup {
        /// See the statement.
        pub nodes: Vec<TestContainerConfig>,
        /// See the statement.
        pub network: String,
    }

    impl MultiNodeSetup {
        /// Three.
        pub fn three_node_raft() -> Self {
            let node = |id: u8| {
                let peers = (1..=3).filter(|other| *other != id).map(|other| format!("node{other}:8080"));
                let variables = [("NODE_ID", format!("node{id}")), ("PEERS", peers.collect::<Vec<_>>().join(","))];
                TestContainerConfig::new("example/raft:1.0", &[8080], &variables)
            };
            Self { nodes: (1..=3).map(node).collect(), network: "raft".to_owned() }
        }

        /// Three brokers.
        pub fn kafka_cluster() -> Self {
            let mut nodes = vec![TestContainerConfig::new("zookeeper:3.9", &[2181, 8080], &[])];
            for id in 0..3_u16 {
                let variables = [
                    ("KAFKA_BROKER_ID", id.to_string()),
                    ("KAFKA_ZOOKEEPER_CONNECT", "zk:2181/kafka".to_owned()),
                ];
                nodes.push(TestContainerConfig::new("bitnami/kafka:3", &[9092 + id], &variables));
            }
            Self { nodes, network: "kafka".to_owned() }
        }
    }
}
