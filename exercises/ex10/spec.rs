//! The public checks: examples of the statement that you can read and run.

use ex10::{
    ChaosConfig, ChaosError, ChaosEventType, ChaosRunner, ChaosScenario, ChaosStep, ClockSimulator, Failpoint,
    FailpointAction, FailpointRegistry, FaultSpec, FaultTarget, FaultType, Invariant, InvariantViolation,
    LatencyConfig, LatencyRule, NetworkConfig, NetworkError, NetworkPartition, NetworkSimulator, PartitionType,
    ScenarioBuilder, SimulationMode,
};
use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::sync::RwLock;

/// R1: `maybe_fail` gives the error of a registered `Return`, and `Ok` after `disable`.
#[tokio::test]
async fn test_failpoint_basic() {
    let registry = FailpointRegistry::new();

    registry
        .register(Failpoint {
            name: "test::fail".to_string(),
            action: FailpointAction::Return("error".to_string()),
            condition: None,
            count: None,
        })
        .await;

    let result = registry.maybe_fail("test::fail").await;
    assert!(result.is_err());

    registry.disable("test::fail").await;
    let result = registry.maybe_fail("test::fail").await;
    assert!(result.is_ok());
}

/// R2: a `Probability` of 50 percent runs its action at about half of the hits.
#[tokio::test]
async fn test_failpoint_probability() {
    let registry = FailpointRegistry::new();

    registry
        .register(Failpoint {
            name: "maybe::fail".to_string(),
            action: FailpointAction::Probability {
                percent: 50,
                action: Box::new(FailpointAction::Return("error".to_string())),
            },
            condition: None,
            count: None,
        })
        .await;

    let mut failures = 0;
    for _ in 0..100 {
        if registry.maybe_fail("maybe::fail").await.is_err() {
            failures += 1;
        }
    }

    // About 50.
    assert!(failures > 20 && failures < 80);
}

/// R4: until `heal_all`, `Bidirectional` blocks both directions between its groups, and nothing
/// else.
#[tokio::test]
async fn test_network_partition() {
    let sim = NetworkSimulator::new(NetworkConfig::default(), Some(42));

    let partition = NetworkPartition {
        group_a: ["node1".to_string()].into_iter().collect(),
        group_b: ["node2".to_string()].into_iter().collect(),
        partition_type: PartitionType::Bidirectional,
        duration: None,
        created_at: Instant::now(),
    };

    sim.partition(partition).await;

    assert!(!sim.can_communicate(&"node1".to_string(), &"node2".to_string()).await);
    assert!(!sim.can_communicate(&"node2".to_string(), &"node1".to_string()).await);

    // A node in neither group is unaffected.
    assert!(sim.can_communicate(&"node1".to_string(), &"node3".to_string()).await);

    sim.heal_all().await;
    assert!(sim.can_communicate(&"node1".to_string(), &"node2".to_string()).await);
}

/// R4: `AsymmetricAtoB` blocks only the direction from `group_a` to `group_b`.
#[tokio::test]
async fn test_asymmetric_partition() {
    let sim = NetworkSimulator::new(NetworkConfig::default(), Some(42));

    let partition = NetworkPartition {
        group_a: ["leader".to_string()].into_iter().collect(),
        group_b: ["follower".to_string()].into_iter().collect(),
        partition_type: PartitionType::AsymmetricAtoB,
        duration: None,
        created_at: Instant::now(),
    };

    sim.partition(partition).await;

    // This direction is cut,
    assert!(
        !sim.can_communicate(&"leader".to_string(), &"follower".to_string())
            .await
    );
    // the other is not.
    assert!(
        sim.can_communicate(&"follower".to_string(), &"leader".to_string())
            .await
    );
}

/// R5: `get_latency` gives at least the latency of a matching `Fixed` rule.
#[tokio::test]
async fn test_latency_injection() {
    let sim = NetworkSimulator::new(NetworkConfig::default(), Some(42));

    sim.add_latency(LatencyRule {
        from: Some("slow_node".to_string()),
        to: None,
        latency: LatencyConfig::Fixed(Duration::from_millis(100)),
        probability: 1.0,
    })
    .await;

    let latency = sim.get_latency(&"slow_node".to_string(), &"any".to_string()).await;
    assert!(latency >= Duration::from_millis(100));
}

/// R8: `advance` adds its duration to `now`.
#[tokio::test]
async fn test_clock_simulation() {
    let clock = ClockSimulator::new(1.0);

    let t1 = clock.now().await;
    clock.advance(Duration::from_secs(10)).await;
    let t2 = clock.now().await;

    assert!(t2 - t1 >= Duration::from_secs(10));
}

/// R8: `now_for_node` is ahead with a positive skew, and behind with a negative skew.
#[tokio::test]
async fn test_clock_skew() {
    let clock = ClockSimulator::new(1.0);

    clock.set_clock_skew(&"fast_node".to_string(), 5000).await;
    clock.set_clock_skew(&"slow_node".to_string(), -5000).await;

    // A clock may start at zero, and no `Duration` is below zero.
    clock.advance(Duration::from_secs(10)).await;
    let slow = clock.now_for_node(&"slow_node".to_string()).await;
    let base = clock.now().await;
    let fast = clock.now_for_node(&"fast_node".to_string()).await;

    assert!(fast > base);
    assert!(slow < base);
}

/// R9: `ScenarioBuilder` keeps the name and the steps.
#[tokio::test]
async fn test_scenario_builder() {
    let scenario = ScenarioBuilder::new("test_scenario")
        .wait(Duration::from_secs(1))
        .inject(FaultSpec {
            id: "partition1".to_string(),
            fault_type: FaultType::NetworkPartition(PartitionType::Bidirectional),
            target: FaultTarget::Nodes(vec!["a".to_string(), "b".to_string()]),
            duration: Some(Duration::from_secs(5)),
            probability: 1.0,
        })
        .check_invariant("consistency")
        .remove_fault("partition1")
        .build();

    assert_eq!(scenario.name, "test_scenario");
    assert_eq!(scenario.steps.len(), 4);
}

/// R7: with the same seed, `send` gives the same losses.
#[tokio::test]
async fn test_deterministic_simulation() {
    // The same seed, the same results.
    let run_simulation = |seed: u64| async move {
        let sim = NetworkSimulator::new(
            NetworkConfig {
                base_drop_rate: 0.1,
                ..Default::default()
            },
            Some(seed),
        );

        let mut drops = 0;
        for i in 0..100 {
            let result = sim.send(&"a".to_string(), &"b".to_string(), i).await;
            if result.is_err() {
                drops += 1;
            }
        }
        drops
    };

    let drops1 = run_simulation(12345).await;
    let drops2 = run_simulation(12345).await;
    run_simulation(67890).await;

    assert_eq!(drops1, drops2, "Same seed should produce same results");
}

/// R11: `check_all_invariants` lets `check` block its thread, and returns its result.
#[tokio::test]
async fn test_chaos_runner_invariant() {
    struct ConsistencyInvariant {
        expected_sum: i64,
        actual: Arc<RwLock<i64>>,
    }

    impl Invariant for ConsistencyInvariant {
        fn check(&self) -> Result<(), InvariantViolation> {
            let actual = *self.actual.blocking_read();
            if actual == self.expected_sum {
                Ok(())
            } else {
                Err(InvariantViolation {
                    invariant: "consistency".to_string(),
                    message: format!("Expected {}, got {}", self.expected_sum, actual),
                    context: HashMap::new(),
                })
            }
        }

        fn name(&self) -> &str {
            "consistency"
        }
    }

    let network = Arc::new(NetworkSimulator::new(NetworkConfig::default(), Some(42)));
    let clock = Arc::new(ClockSimulator::new(1.0));
    let failpoints = Arc::new(FailpointRegistry::new());

    let runner = ChaosRunner::new(
        ChaosConfig {
            seed: Some(42),
            mode: SimulationMode::Simulated,
            enable_tracing: true,
            check_invariants: true,
        },
        network,
        clock,
        failpoints,
    );

    let value = Arc::new(RwLock::new(100i64));
    runner
        .register_invariant(
            "consistency",
            ConsistencyInvariant {
                expected_sum: 100,
                actual: value.clone(),
            },
        )
        .await;

    // It holds.
    let result = runner.check_all_invariants().await;
    assert!(result.is_ok());

    // It is broken.
    *value.write().await = 50;

    // It fails.
    let result = runner.check_all_invariants().await;
    assert!(result.is_err());
}

/// R12: `FaultType` has the variants of the starter.
#[test]
fn test_fault_types() {
    let faults = vec![
        FaultType::NetworkPartition(PartitionType::Bidirectional),
        FaultType::NetworkLatency(LatencyConfig::Fixed(Duration::from_millis(100))),
        FaultType::NetworkDrop(0.5),
        FaultType::ProcessCrash,
        FaultType::ProcessPause,
        FaultType::DiskFull,
        FaultType::DiskSlow(Duration::from_millis(50)),
        FaultType::MemoryPressure(1024 * 1024 * 100),
        FaultType::CpuThrottle(0.5),
        FaultType::ClockSkew(5000),
    ];

    assert_eq!(faults.len(), 10);
}

/// R10: `ChaosEventType` has the variants of the starter.
#[test]
fn test_chaos_event_types() {
    let events = [
        ChaosEventType::FaultInjected,
        ChaosEventType::FaultRemoved,
        ChaosEventType::InvariantChecked,
        ChaosEventType::InvariantViolated,
        ChaosEventType::ScenarioStarted,
        ChaosEventType::ScenarioCompleted,
        ChaosEventType::StepExecuted,
    ];

    assert_eq!(events.len(), 7);
}

/// R10: `run` logs events, whose timestamps never decrease.
#[tokio::test(start_paused = true)]
async fn test_events_are_in_order() {
    let config = ChaosConfig {
        seed: Some(9),
        mode: SimulationMode::Simulated,
        enable_tracing: true,
        check_invariants: true,
    };
    let network = Arc::new(NetworkSimulator::new(NetworkConfig::default(), Some(9)));
    let clock = Arc::new(ClockSimulator::new(1.0));
    let runner = ChaosRunner::new(config, network, clock, Arc::new(FailpointRegistry::new()));

    let scenario = ChaosScenario {
        name: "pause".to_string(),
        steps: vec![ChaosStep::Wait(Duration::from_secs(1))],
    };
    let report = runner.run(scenario).await.expect("the run ends");

    assert!(!report.events.is_empty());
    assert!(report.events.is_sorted_by_key(|event| event.timestamp));
}

/// R12: errors have the starter's messages, and all targets and modes exist.
#[test]
fn test_errors_and_targets() {
    assert_eq!(
        ChaosError::ScenarioFailed("s".to_string()).to_string(),
        "Scenario failed: s"
    );
    assert_eq!(
        ChaosError::InvariantViolated("i".to_string()).to_string(),
        "Invariant violated: i"
    );
    assert_eq!(ChaosError::Timeout.to_string(), "Timeout during scenario");
    assert_eq!(ChaosError::Internal("x".to_string()).to_string(), "Internal error: x");
    assert_eq!(NetworkError::Timeout.to_string(), "Timeout");
    let targets = [FaultTarget::All, FaultTarget::Random { count: 2 }];
    assert!(matches!(targets[1], FaultTarget::Random { count: 2 }));
    assert_ne!(SimulationMode::RealTime, SimulationMode::Simulated);
}
