//! Converts the messages of HotStuff, and the phases of Tendermint, between the protocol and the
//! API.

use ex24::{HotStuffMessage, HotStuffPhase, QuorumCertificate, TendermintPhase};
use ex24_protocol::{Certificate, HotStuffVote, Phase, RequestId, Stage, UNKNOWN};

fn api_phase(phase: Phase) -> HotStuffPhase {
    match phase {
        Phase::Prepare => HotStuffPhase::Prepare,
        Phase::PreCommit => HotStuffPhase::PreCommit,
        Phase::Commit => HotStuffPhase::Commit,
        Phase::Decide => HotStuffPhase::Decide,
    }
}

/// Converts a certificate. Each signature has different bytes, even if its signer is repeated.
fn api_certificate(certificate: &Certificate) -> QuorumCertificate {
    let mut signatures = Vec::new();
    for (position, &signer) in (1_u32..).zip(&certificate.signers) {
        signatures.push((signer, position.to_le_bytes().to_vec()));
    }

    QuorumCertificate {
        phase: api_phase(certificate.phase),
        view: certificate.view,
        node: hash(certificate.node),
        signatures,
    }
}

/// Returns the message with which a leader opens `phase`.
pub(super) fn message(phase: Phase, view: u64, node: RequestId, justify: Option<&Certificate>) -> HotStuffMessage {
    HotStuffMessage {
        phase: api_phase(phase),
        view,
        node: hash(node),
        justify: justify.map(api_certificate),
    }
}

/// Returns the phase, the view and the node of a vote, or `None` for a message of another phase.
pub(super) fn vote_fields(vote: &HotStuffMessage) -> Option<HotStuffVote> {
    let phase = match vote.phase {
        HotStuffPhase::Prepare => Phase::Prepare,
        HotStuffPhase::PreCommit => Phase::PreCommit,
        HotStuffPhase::Commit => Phase::Commit,
        HotStuffPhase::Decide => Phase::Decide,
        #[allow(unreachable_patterns, reason = "a submission may add phases")]
        _ => return None,
    };
    Some(HotStuffVote(phase, vote.view, node_id(vote.node)))
}

pub(super) fn stage(phase: &TendermintPhase) -> Stage {
    match phase {
        TendermintPhase::Propose => Stage::Propose,
        TendermintPhase::Prevote => Stage::Prevote,
        TendermintPhase::Precommit => Stage::Precommit,
        TendermintPhase::Commit => Stage::Commit,
    }
}

/// Returns the hash of a node. Hashes differ only in their last byte, so a comparison must read all
/// bytes.
fn hash(node: RequestId) -> [u8; 32] {
    let mut bytes = [0; 32];
    bytes[31] = node;
    bytes
}

/// The inverse of [`hash`]. Returns [`UNKNOWN`] for bytes that are no node's hash.
fn node_id(bytes: [u8; 32]) -> RequestId {
    let [.., node] = bytes;
    if bytes == hash(node) { node } else { UNKNOWN }
}
