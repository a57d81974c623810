//! The public tests of EX11.

use ex11::SessionGuarantees;
use ex11::{CapClassification, CapError, CapSimulator, ClientSession, ConsistencyLevel, PacelcBehavior, QuorumConfig};

/// R1: `is_strongly_consistent` is true exactly when `w + r > n`.
#[test]
fn test_quorum_strong_consistency() {
    let strong = QuorumConfig { n: 3, w: 2, r: 2 };
    assert!(strong.is_strongly_consistent());
    let weak = QuorumConfig { n: 3, w: 1, r: 1 };
    assert!(!weak.is_strongly_consistent());
}

/// R3: just after `node-1` of three is cut off, `write` in a CP system gives `QuorumNotMet`.
#[tokio::test]
async fn test_cp_rejects_during_partition() {
    let mut sim = CapSimulator::new(3, CapClassification::CP).with_quorum(QuorumConfig::strong(3));
    sim.create_partition(vec!["node-1".to_string()]).await;
    let result = sim.write("key", b"value".to_vec()).await;
    assert!(matches!(result, Err(CapError::QuorumNotMet { .. })));
}

/// R4: a partitioned AP system accepts writes.
#[tokio::test]
async fn test_ap_accepts_during_partition() {
    let mut sim = CapSimulator::new(3, CapClassification::AP);
    sim.create_partition(vec!["node-1".to_string()]).await;
    let result = sim.write("key", b"value".to_vec()).await;
    assert!(result.is_ok());
}

/// R1: levels are ordered by strength.
#[test]
fn test_consistency_ordering() {
    assert!(ConsistencyLevel::Eventual < ConsistencyLevel::Linearizable);
}

/// R2: `connect`, `ReadResult::value` and `ConsistencyCheck::consistent` are declared.
#[test]
fn test_completion_is_declared() {
    let _: fn(&mut CapSimulator, &str) = |sim, node| sim.connect(node);
    let _: fn(ex11::ReadResult) -> Option<Vec<u8>> = |found| found.value;
    let _: fn(ex11::ConsistencyCheck) -> bool = |check| check.consistent;
}

/// R1: the enums have the variants of the API, the levels are ordered, and a simulator can be
/// created.
#[tokio::test]
async fn test_public_types() {
    use ConsistencyLevel::{Causal, Eventual, Linearizable, Sequential, Session};
    assert!([Eventual, Session, Causal, Sequential, Linearizable].is_sorted());

    use ex11::CapProperty::{Availability, Consistency, PartitionTolerance};
    let _ = [Consistency, Availability, PartitionTolerance];
    let _ = CapError::PartitionUnavailable;
    let _ = CapSimulator::new(3, CapClassification::CA);
}

/// R3: `QuorumNotMet` has the number of nodes needed and the number reached.
#[tokio::test]
async fn test_quorum_error_counts_the_nodes() {
    let mut sim = CapSimulator::new(3, CapClassification::CP).with_quorum(QuorumConfig { n: 3, w: 3, r: 1 });
    sim.create_partition(vec!["node-1".to_string()]).await;
    sim.connect("node-2");
    let result = sim.write("key", b"value".to_vec()).await;
    assert!(matches!(result, Err(CapError::QuorumNotMet { needed: 3, got: 2 })));
}

/// R5: a write reaches the other side after `heal_partition`, and not before.
#[tokio::test]
async fn test_ap_converges() {
    let mut sim = CapSimulator::new(2, CapClassification::AP);
    sim.create_partition(vec!["node-1".to_string()]).await;
    sim.connect("node-1");
    assert!(sim.write("key", b"value".to_vec()).await.is_ok());

    sim.connect("node-2");
    let found = sim.read("key", ConsistencyLevel::Eventual).await.expect("AP");
    assert_eq!(found.value, None::<Vec<u8>>);

    // Either the healing or a strong read may repair node 2.
    sim.heal_partition().await;
    let found = sim.read("key", ConsistencyLevel::Eventual).await.expect("AP");
    if found.value.is_none() {
        let _ = sim.read("key", ConsistencyLevel::Linearizable).await;
    }
    let found = sim.read("key", ConsistencyLevel::Eventual).await.expect("AP");
    assert_eq!(found.value, Some(b"value".to_vec()));
}

/// R11: a session never reads a value older than its own write.
#[tokio::test]
async fn test_session_reads_its_writes() {
    let mut sim = CapSimulator::new(3, CapClassification::AP);
    let mut session = ClientSession::new(SessionGuarantees {
        read_your_writes: true,
        monotonic_reads: false,
        monotonic_writes: false,
    });
    sim.create_partition(vec!["node-1".to_string()]).await;
    sim.connect("node-1");
    session.write(&mut sim, "key", b"mine".to_vec()).await.expect("AP");
    sim.connect("node-2");
    assert!(session.read(&mut sim, "key", ConsistencyLevel::Eventual).await.is_err());
    sim.heal_partition().await;
    let found = session
        .read(&mut sim, "key", ConsistencyLevel::Eventual)
        .await
        .expect("healed");
    assert_eq!(found.value, Some(b"mine".to_vec()));
}

/// R10: the PACELC class follows from the CAP classification and the quorums.
#[test]
fn test_pacelc_behavior() {
    let choices = |classification| {
        let with = |quorum| CapSimulator::new(3, classification).with_quorum(quorum).pacelc();
        [with(QuorumConfig::strong(3)), with(QuorumConfig::available(3))]
    };
    assert_eq!(
        choices(CapClassification::CP),
        [PacelcBehavior::PC_EC, PacelcBehavior::PC_EL]
    );
    assert_eq!(
        choices(CapClassification::AP),
        [PacelcBehavior::PA_EC, PacelcBehavior::PA_EL]
    );
}
