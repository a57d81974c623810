//! Messages of HotStuff, and the stages of Tendermint, as the protocol has them.

use ex24::{HotStuffMessage, HotStuffPhase, QuorumCertificate, TendermintPhase};
use ex24_protocol::{Certificate, Phase, Stage, Word};

fn phase(phase: Phase) -> HotStuffPhase {
    match phase {
        Phase::Prepare => HotStuffPhase::Prepare,
        Phase::PreCommit => HotStuffPhase::PreCommit,
        Phase::Commit => HotStuffPhase::Commit,
        Phase::Decide => HotStuffPhase::Decide,
    }
}

fn certificate(of: &Certificate) -> QuorumCertificate {
    QuorumCertificate {
        phase: phase(of.phase),
        view: of.view,
        node: [of.node; 32],
        signatures: of
            .signers
            .iter()
            .zip(0..)
            .map(|(signer, position)| (u64::from(*signer), vec![*signer, position, 0, 1]))
            .collect(),
    }
}

pub(super) fn message(opens: Phase, view: u64, node: Word, justify: Option<&Certificate>) -> HotStuffMessage {
    HotStuffMessage {
        phase: phase(opens),
        view,
        node: [node; 32],
        justify: justify.map(certificate),
    }
}

pub(super) fn vote(vote: &HotStuffMessage) -> Option<(Phase, u64, Word)> {
    let phase = match vote.phase {
        HotStuffPhase::Prepare => Phase::Prepare,
        HotStuffPhase::PreCommit => Phase::PreCommit,
        HotStuffPhase::Commit => Phase::Commit,
        HotStuffPhase::Decide => Phase::Decide,
    };
    Some((phase, vote.view, vote.node[0]))
}

pub(super) fn certified(certificate: &QuorumCertificate) -> (u64, Word) {
    (certificate.view, certificate.node[0])
}

pub(super) fn stage(phase: &TendermintPhase) -> Stage {
    match phase {
        TendermintPhase::Propose => Stage::Propose,
        TendermintPhase::Prevote => Stage::Prevote,
        TendermintPhase::Precommit => Stage::Precommit,
        TendermintPhase::Commit => Stage::Commit,
    }
}
