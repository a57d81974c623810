//! Public tests: examples of the requirements that you can read and run.

use ex24::{
    BftApplication, ByzantineFailure, GeneralDecision, HotStuffReplica, PbftMessage, PbftReplica, TendermintReplica,
    ViewChangeManager, max_faults_for_nodes, minimum_nodes_for_faults, rust_bft,
};

/// R2: `3f + 1` replicas tolerate `f` faulty ones.
#[test]
fn test_bft_requirement() {
    for (faults, nodes) in [(1, 4), (2, 7), (3, 10)] {
        assert_eq!(minimum_nodes_for_faults(faults), nodes);
    }
    assert_eq!(max_faults_for_nodes(4), 1);
    assert_eq!(max_faults_for_nodes(7), 2);
}

/// R3: a quorum is `2f + 1` votes.
#[test]
fn test_pbft_quorum() {
    assert_eq!(PbftReplica::new(0, 4).quorum_size(), 3);
    assert_eq!(PbftReplica::new(0, 7).quorum_size(), 5);
}

/// R3: replica 0 leads view 0.
#[test]
fn test_pbft_primary() {
    assert!(PbftReplica::new(0, 4).is_primary());
    assert!(!PbftReplica::new(1, 4).is_primary());
}

/// Hashes a request with the submission's `digest`. The API does not require it, so a
/// submission without one gets SHA-256.
fn digest(request: &[u8]) -> [u8; 32] {
    #[allow(dead_code, reason = "the glob import below shadows it")]
    fn digest(request: &[u8]) -> [u8; 32] {
        <sha2::Sha256 as sha2::Digest>::digest(request).into()
    }
    {
        use ex24::*;
        digest(request)
    }
}

/// Runs the three phases of number `seq` on backup 1 of four, with the votes of the `voters`.
/// Returns whether the backup sends a `Commit`, and how often `on_commit` returns `true`.
fn run_phases(seq: u64, voters: &[u64]) -> (bool, usize) {
    let view = 0;
    let request = b"transfer 10".to_vec();
    let digest = digest(&request);

    let mut replica = PbftReplica::new(1, 4);
    replica.on_pre_prepare(&PbftMessage::PrePrepare {
        view,
        seq,
        digest,
        request,
    });

    let mut has_committed = false;
    for &replica_id in voters {
        let answer = replica.on_prepare(&PbftMessage::Prepare {
            view,
            seq,
            digest,
            replica_id,
        });
        has_committed |= matches!(answer, Some(PbftMessage::Commit { .. }));
    }

    let mut executions = 0;
    for &replica_id in voters {
        executions += usize::from(replica.on_commit(&PbftMessage::Commit {
            view,
            seq,
            digest,
            replica_id,
        }));
    }
    (has_committed, executions)
}

/// R6, R5, R4: a backup commits and executes with the votes of all replicas, but not alone.
#[test]
fn test_pbft_phases() {
    assert_eq!(run_phases(1, &[1]), (false, 0));

    // Sequence numbers may start at 1 or at 0.
    let completes = |seq| run_phases(seq, &[1, 0, 2, 3]) == (true, 1);
    assert!(
        completes(1) || completes(0),
        "expected a Commit and one execution (if you verify digests, use SHA-256 or export your hash \
         as `pub fn digest(request: &[u8]) -> [u8; 32]`)"
    );
}

/// R7: `message_complexity` says that PBFT is quadratic.
#[test]
fn test_pbft_complexity() {
    let text = PbftReplica::new(0, 4).message_complexity();
    assert!(text.contains("O(n^2)") || text.contains("O(n²)"), "{text}");
}

/// R8: a view changes when a quorum wants it.
#[test]
fn test_view_change() {
    let mut votes = ViewChangeManager::new(3);
    votes.request_view_change(1, 0);
    votes.request_view_change(1, 1);
    assert!(!votes.is_view_change_complete(1));

    votes.request_view_change(1, 2);
    assert!(votes.is_view_change_complete(1));
    assert!(votes.complete_view_change(1));
}

/// R9: HotStuff needs a number of messages that is linear in the number of replicas.
#[test]
fn test_hotstuff_complexity() {
    assert!(HotStuffReplica::new(0).message_complexity().contains("O(n)"));
}

/// R11: rounds are counted, and a decision begins the next height.
#[test]
fn test_tendermint_rounds() {
    let mut replica = TendermintReplica::new(0);
    assert_eq!(replica.round(), 0);
    replica.advance_round();
    assert_eq!(replica.round(), 1);
    replica.commit(vec![1, 2, 3]);
    assert_eq!((replica.height(), replica.round()), (1, 0));
}

/// R1: `rust_bft` provides `Themis` and `Narwhal`.
#[test]
fn test_rust_bft_crates() {
    let themis = rust_bft::Themis::new(0, vec![0, 1, 2, 3]);
    assert_eq!(themis.validators.len(), 4);
    let _narwhal = rust_bft::Narwhal::new(0, 0);
    assert!(rust_bft::Narwhal::description().contains("DAG"));
}

/// R1: the types have the required variants and fields.
#[test]
fn test_names() {
    let faults = [
        ByzantineFailure::Crash,
        ByzantineFailure::Equivocation,
        ByzantineFailure::InvalidData,
        ByzantineFailure::Delay,
        ByzantineFailure::Collusion,
    ];
    assert_eq!(
        format!("{:?}", faults.clone()),
        "[Crash, Equivocation, InvalidData, Delay, Collusion]"
    );
    assert_ne!(GeneralDecision::Attack, GeneralDecision::Retreat.clone());
    let uses = [
        BftApplication::Blockchain,
        BftApplication::DistributedDatabase,
        BftApplication::FinancialSystem,
        BftApplication::CriticalInfrastructure,
    ];
    assert!(format!("{:?}", uses.clone()).starts_with("[Blockchain, DistributedDatabase"));

    let request = PbftMessage::Request {
        client_id: 3,
        operation: b"read".to_vec(),
        timestamp: 1,
    };
    let reply = PbftMessage::Reply {
        view: 0,
        timestamp: 1,
        client_id: 3,
        replica_id: 2,
        result: b"42".to_vec(),
    };
    assert!(format!("{:?}", [request.clone(), reply]).contains("client_id: 3"));
}

/// R1: `Themis::new` stores its arguments in the fields.
#[test]
fn test_themis_keeps_its_arguments() {
    let themis = rust_bft::Themis::new(8, vec![7, 8]);
    assert_eq!((themis.replica_id, themis.validators), (8, vec![7, 8]));
}

/// R1: `Narwhal::new` stores its arguments in the fields.
#[test]
fn test_narwhal_keeps_its_arguments() {
    for (worker_id, primary_id) in [(5, 6), (2, 1)] {
        let narwhal = rust_bft::Narwhal::new(worker_id, primary_id);
        assert_eq!((narwhal.worker_id, narwhal.primary_id), (worker_id, primary_id));
    }
}

/// R13, R15: four honest replicas execute their primary's proposals, even if they receive their own
/// messages.
#[test]
fn test_pbft_agreement() {
    let mut replicas: Vec<PbftReplica> = (0..4).map(|id| PbftReplica::new(id, 4)).collect();
    assert!(
        replicas[1].propose(b"mine".to_vec()).is_none(),
        "a backup must not propose"
    );
    for (seq, request) in (1..).zip([b"first".to_vec(), b"second".to_vec()]) {
        let proposal = replicas[0].propose(request.clone()).expect("the primary must propose");
        let mut network = std::collections::VecDeque::from([(0, proposal)]);
        while let Some((from, message)) = network.pop_front() {
            for (to, replica) in (0..).zip(&mut replicas) {
                network.extend(replica.receive(from, &message).into_iter().map(|answer| (to, answer)));
            }
        }
        for replica in &replicas {
            assert_eq!(replica.executed().last(), Some(&(seq, request.clone())));
        }
    }
}
