//! Builds the messages of HotStuff, with valid and with flawed certificates.

use ex24_protocol::{Certificate, Phase, RequestId, Step, steps::*};

use crate::judge::PAST_U32;
use crate::judge::messages::Group;

/// Signers in a group of four.
pub const QUORUM: &[u64] = &[0, 1, 2];
pub const OTHER_QUORUM: &[u64] = &[0, 2, 3];
pub const EVERYONE: &[u64] = &[0, 1, 2, 3];

/// The phases that need a certificate, in order.
pub const CERTIFIED_PHASES: [Phase; 3] = [Phase::PreCommit, Phase::Commit, Phase::Decide];

/// Returns the phase whose certificate a message of `phase` needs. A proposal needs none.
pub fn previous_phase(phase: Phase) -> Option<Phase> {
    match phase {
        Phase::Prepare => None,
        Phase::PreCommit => Some(Phase::Prepare),
        Phase::Commit => Some(Phase::PreCommit),
        Phase::Decide => Some(Phase::Commit),
    }
}

/// Returns a certificate with the signatures of `signers`.
pub fn certificate(phase: Phase, view: u64, node: RequestId, signers: &[u64]) -> Certificate {
    Certificate {
        phase,
        view,
        node,
        signers: signers.to_vec(),
    }
}

/// Returns a proposal without a certificate.
pub fn proposal(view: u64, node: RequestId) -> Step {
    process(Phase::Prepare, view, node, None)
}

/// Returns a proposal of the node that `justify` certifies.
pub fn justified_proposal(view: u64, justify: Certificate) -> Step {
    process(Phase::Prepare, view, justify.node, Some(justify))
}

/// Returns the message that opens `phase`, with the certificate that this phase needs.
pub fn open_phase(phase: Phase, view: u64, node: RequestId, signers: &[u64]) -> Step {
    let justify = previous_phase(phase).map(|previous| certificate(previous, view, node, signers));
    process(phase, view, node, justify)
}

/// Returns a proposal without a certificate, and the messages of the next phases up to `last`.
pub fn phases_until(last: Phase, view: u64, node: RequestId, signers: &[u64]) -> Vec<Step> {
    let mut steps = vec![proposal(view, node)];
    for phase in CERTIFIED_PHASES {
        if phase <= last {
            steps.push(open_phase(phase, view, node, signers));
        }
    }
    steps
}

/// Returns a script with all phases of one view in `group`, each certified by `signers`.
pub fn all_phases_in(group: Group, signers: &[u64]) -> Vec<Step> {
    let mut script = vec![voter(group.faults)];
    script.extend(phases_until(Phase::Decide, 1, 1, signers));
    script
}

/// Returns the first `2f` replicas of `group`.
pub fn one_too_few(group: Group) -> Vec<u64> {
    (0..group.quorum() as u64 - 1).collect()
}

/// A way in which a certificate is invalid.
#[derive(Debug, Clone, Copy)]
pub enum Flaw {
    Missing,
    NoSigners,
    TooFewSigners,
    OneSignerRepeated,
    /// A quorum of signatures, of which the first and the last have the same signer.
    LastSignerRepeated,
    /// The quorum is completed by the lowest ID outside the group.
    FirstNonMember,
    SeveralNonMembers,
    /// The quorum is completed by IDs that become a member in 6, 8 or 32 bits.
    TruncatedIds,
    EarlierView,
    LaterView,
    /// The view is right in its lower 32 bits.
    TruncatedView,
    OtherNode,
    /// The certificate is of the phase this many places later, where `Prepare` follows `Decide`.
    PhaseShiftedBy(usize),
}

impl Flaw {
    pub const ALL: [Self; 15] = [
        Self::Missing,
        Self::NoSigners,
        Self::TooFewSigners,
        Self::OneSignerRepeated,
        Self::LastSignerRepeated,
        Self::FirstNonMember,
        Self::SeveralNonMembers,
        Self::TruncatedIds,
        Self::EarlierView,
        Self::LaterView,
        Self::TruncatedView,
        Self::OtherNode,
        Self::PhaseShiftedBy(1),
        Self::PhaseShiftedBy(2),
        Self::PhaseShiftedBy(3),
    ];

    /// Returns `step` with this flaw in its certificate, if the step has a certificate.
    pub fn spoil_step(self, mut step: Step, group: Group) -> Step {
        if let Step::process { justify, .. } = &mut step {
            *justify = justify.take().and_then(|valid| self.spoil(valid, group));
        }
        step
    }

    /// Puts this flaw into a `certificate` that is valid in `group`.
    fn spoil(self, mut certificate: Certificate, group: Group) -> Option<Certificate> {
        const PHASES: [Phase; 4] = [Phase::Prepare, Phase::PreCommit, Phase::Commit, Phase::Decide];

        let too_few_and = |others: &[u64]| [&one_too_few(group), others].concat();
        let last_member = group.size() - 1;

        match self {
            Self::Missing => return None,
            Self::NoSigners => certificate.signers.clear(),
            Self::TooFewSigners => certificate.signers = one_too_few(group),
            Self::OneSignerRepeated => certificate.signers = vec![last_member; group.size() as usize],
            Self::LastSignerRepeated => certificate.signers = too_few_and(&[0]),
            Self::FirstNonMember => certificate.signers = too_few_and(&[group.size()]),
            Self::SeveralNonMembers => certificate.signers = too_few_and(&[group.size() + 3, group.size() + 4]),
            Self::TruncatedIds => {
                certificate.signers = too_few_and(&[64, 256, PAST_U32].map(|modulus| modulus + last_member));
            }
            Self::EarlierView => certificate.view -= 1,
            Self::LaterView => certificate.view += 1,
            Self::TruncatedView => certificate.view += PAST_U32,
            Self::OtherNode => certificate.node += 1,
            Self::PhaseShiftedBy(places) => {
                certificate.phase = PHASES[(certificate.phase as usize + places) % PHASES.len()]
            }
        }
        Some(certificate)
    }
}
