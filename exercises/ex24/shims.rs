//! Access to fields that the course text declares private, for submissions that follow the text.
//!
//! This file is not a module. The grader adds each item to a submission that lacks it.

impl PbftReplica {
    pub fn view(&self) -> u64 {
        self.view
    }
}

impl HotStuffReplica {
    pub fn locked_qc(&self) -> Option<&crate::QuorumCertificate> {
        self.locked_qc.as_ref()
    }

    pub fn prepare_qc(&self) -> Option<&crate::QuorumCertificate> {
        self.prepare_qc.as_ref()
    }
}

impl TendermintReplica {
    pub fn height(&self) -> u64 {
        self.height
    }

    pub fn round(&self) -> u32 {
        self.round
    }

    pub fn phase(&self) -> crate::TendermintPhase {
        self.phase.clone()
    }

    pub fn locked(&self) -> Option<(&[u8], u32)> {
        self.locked_value.as_deref().zip(self.locked_round)
    }
}
