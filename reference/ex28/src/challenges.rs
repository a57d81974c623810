//! Why distributed systems are hard to test.

/// A summary of testing challenges and strategies.
pub struct TestingChallenges;

impl TestingChallenges {
    /// Lists the difficulties of testing distributed systems.
    #[must_use]
    pub fn challenges() -> Vec<&'static str> {
        vec![
            "Non-determinism: two runs of one test see messages in different orders",
            "Partial failures: some nodes fail, the others must notice and go on",
            "Race conditions: a bug appears only when two operations overlap",
            "Time: clocks differ, and a timeout cannot tell slow from dead",
            "State explosion: there are more interleavings than anybody can run",
            "Observation: what happened is spread over the logs of all nodes",
        ]
    }

    /// Lists techniques for testing distributed systems.
    #[must_use]
    pub fn strategies() -> Vec<&'static str> {
        vec![
            "Deterministic simulation: one seed decides the order of everything",
            "Property-based testing (proptest): properties over random input, with minimal counterexamples",
            "Fault injection (fail): failures where and when a test wants them",
            "Integration tests (testcontainers): real services in containers",
            "Chaos engineering: failures in production, on purpose",
        ]
    }
}
