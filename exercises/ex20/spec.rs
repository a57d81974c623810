//! The public tests: examples of the statement's requirements.

use ex20::{
    ByzantineBehavior, DistributedChallenge, DistributedSystem, FailureDetector, FailureMode, Fallacies, NetworkError,
    NetworkSimulator, Node, NodeState, PartialFailureHandler,
};
use std::future::Future;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::{Duration, Instant};

/// R2: each fallacy has a text.
#[test]
fn test_fallacies() {
    assert!(!Fallacies::network_is_reliable().is_empty());
    assert!(!Fallacies::latency_is_zero().is_empty());
    assert!(!Fallacies::bandwidth_is_infinite().is_empty());
    assert!(!Fallacies::network_is_secure().is_empty());
    assert!(!Fallacies::topology_doesnt_change().is_empty());
    assert!(!Fallacies::one_administrator().is_empty());
    assert!(!Fallacies::transport_cost_is_zero().is_empty());
    assert!(!Fallacies::network_is_homogeneous().is_empty());
}

/// R3: `FailureMode` has the three kinds of failure.
#[test]
fn test_failure_modes() {
    let partial = FailureMode::Partial(vec!["node1".to_string()]);
    let byzantine = FailureMode::Byzantine {
        node_id: "node2".to_string(),
        behavior: ByzantineBehavior::SendWrongData,
    };
    let fail_stop = FailureMode::FailStop {
        node_id: "node3".to_string(),
    };

    assert!(matches!(partial, FailureMode::Partial(_)));
    assert!(matches!(byzantine, FailureMode::Byzantine { .. }));
    assert!(matches!(fail_stop, FailureMode::FailStop { .. }));
}

/// R4: on a reliable network, `send_message` succeeds.
#[tokio::test]
async fn test_reliable_network() {
    let network = NetworkSimulator::reliable();
    let result = network.send_message("test").await;
    assert!(result.is_ok());
}

/// R6: `is_node_alive` is true right after a heartbeat.
#[tokio::test]
async fn test_failure_detector() {
    // A timeout of an hour keeps the test independent of load.
    let detector = FailureDetector::new(3_600_000);
    let now = Instant::now();
    assert!(detector.is_node_alive("node1", now).await);
}

/// R1, R3: the enumerations have all their variants.
#[test]
fn test_variants() {
    let _ = [
        DistributedChallenge::NetworkPartition,
        DistributedChallenge::ClockSkew,
        DistributedChallenge::ProcessCrash,
        DistributedChallenge::MessageLoss,
        DistributedChallenge::MessageDelay,
        DistributedChallenge::MessageReorder,
        DistributedChallenge::MessageDuplication,
    ];
    let _ = [
        ByzantineBehavior::SendWrongData,
        ByzantineBehavior::SendConflictingMessages,
        ByzantineBehavior::SelectivelyRespond,
        ByzantineBehavior::Impersonate,
    ];
    let _ = [
        NetworkError::PacketLost,
        NetworkError::Timeout,
        NetworkError::Partitioned,
        NetworkError::ConnectionRefused,
    ];
}

/// R1: a system is made of nodes and a network, and the states of a node are distinct.
#[test]
fn test_system() {
    let _: fn(&DistributedSystem) -> (&[Node], &NetworkSimulator) = |system| (&system.nodes, &system.network);
    let _: fn(&Node) -> (&str, &NodeState) = |node| (&node.id, &node.state);

    assert_ne!(NodeState::Healthy, NodeState::Degraded);
    assert_ne!(NodeState::Failed, NodeState::Partitioned);
}

/// R4, R5: `reliable()` and `unreliable()` have the rates and latencies of the statement.
#[test]
fn test_network_presets() {
    let network = NetworkSimulator::reliable();
    assert_eq!((network.packet_loss_rate, network.partition_probability), (0.0, 0.0));
    assert_eq!((network.min_latency_ms, network.max_latency_ms), (0, 0));

    let network = NetworkSimulator::unreliable();
    assert!((network.packet_loss_rate - 0.1).abs() < 1e-9);
    assert!((network.partition_probability - 0.05).abs() < 1e-9);
    assert_eq!((network.min_latency_ms, network.max_latency_ms), (10, 500));
}

/// R4: with a rate of 1, `send_message` returns that rate's error.
#[tokio::test]
async fn test_lost_and_cut_messages() {
    let mut network = NetworkSimulator::reliable();
    network.max_latency_ms = 1;
    network.packet_loss_rate = 1.0;
    assert!(matches!(network.send_message(1).await, Err(NetworkError::PacketLost)));

    let mut network = NetworkSimulator::reliable();
    network.max_latency_ms = 1;
    network.partition_probability = 1.0;
    assert!(matches!(network.send_message(1).await, Err(NetworkError::Partitioned)));
}

/// R5: the latency of `send_message` is within the bounds.
#[tokio::test(start_paused = true)]
async fn test_latency() {
    let mut network = NetworkSimulator::reliable();
    network.min_latency_ms = 100;
    network.max_latency_ms = 200;
    for _ in 0..20 {
        let before = tokio::time::Instant::now();
        assert!(network.send_message(1).await.is_ok());
        let took = before.elapsed();
        assert!(
            took >= Duration::from_millis(100),
            "expected at least 100 ms, took {took:?}"
        );
        assert!(
            took <= Duration::from_millis(202),
            "expected at most 202 ms, took {took:?}"
        );
    }
}

/// R6: `FailureDetector::new` sets the three fields, and `is_node_alive` is false after the
/// timeout.
#[tokio::test]
async fn test_dead_node() {
    let detector = FailureDetector::new(60);
    assert_eq!(detector.timeout, Duration::from_millis(60));
    assert_eq!(detector.heartbeat_interval, Duration::from_millis(20));
    assert_eq!(detector.suspicion_threshold, 3);
    let long_ago = Instant::now().checked_sub(Duration::from_secs(10)).unwrap();
    assert!(!detector.is_node_alive("node1", long_ago).await);
}

/// An operation under way.
type Operation = Pin<Box<dyn Future<Output = Result<u32, String>> + Send>>;

/// Returns an operation that fails `times` times, then returns the number of the call.
fn failing(times: u32, calls: &Arc<AtomicU32>) -> impl FnMut() -> Operation + use<> {
    let calls = Arc::clone(calls);
    move || {
        let call = calls.fetch_add(1, Ordering::SeqCst) + 1;
        Box::pin(async move {
            if call > times {
                Ok(call)
            } else {
                Err(format!("failure {call}"))
            }
        })
    }
}

/// R7: `new` gives 3 calls and 100 ms, and `with_retry` retries until a success.
#[tokio::test(start_paused = true)]
async fn test_retry_until_success() {
    let handler = PartialFailureHandler::new();
    assert_eq!((handler.retry_count, handler.backoff_base_ms), (3, 100));

    let calls = Arc::new(AtomicU32::new(0));
    let answer = handler.with_retry(failing(2, &calls)).await;
    assert_eq!(answer, Ok(3));
    assert_eq!(calls.load(Ordering::SeqCst), 3);
}

/// R7: after `retry_count` failed calls, `with_retry` returns the last error.
#[tokio::test(start_paused = true)]
async fn test_retry_gives_up() {
    let calls = Arc::new(AtomicU32::new(0));
    let answer = PartialFailureHandler::new().with_retry(failing(9, &calls)).await;
    assert_eq!(answer, Err("failure 3".to_string()));
    assert_eq!(calls.load(Ordering::SeqCst), 3);
}

/// R8: `with_retry` waits about 100 ms after the first failure and 200 ms after the second.
#[tokio::test(start_paused = true)]
async fn test_exponential_backoff() {
    let handler = PartialFailureHandler::new();

    // Jitter may shorten a wait to 0, so the longest of many runs counts.
    let mut took = Duration::ZERO;
    for _ in 0..40 {
        let calls = Arc::new(AtomicU32::new(0));
        let before = tokio::time::Instant::now();
        let answer = handler.with_retry(failing(2, &calls)).await;
        assert!(answer.is_ok());
        took = took.max(before.elapsed());
    }

    assert!(
        took >= Duration::from_millis(150),
        "expected at least 150 ms, took {took:?}"
    );
    assert!(
        took <= Duration::from_millis(610),
        "expected at most 610 ms, took {took:?}"
    );
}
