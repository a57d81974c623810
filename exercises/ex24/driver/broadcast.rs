//! The messages of a simulated group, and their labels in diagrams.

use ex24::PbftMessage;
use ex24_protocol::{Request, request_id};

/// The result of a call, which goes to the other replicas.
pub(super) enum Broadcast {
    Message(PbftMessage),
    Dossier(Vec<PbftMessage>),
}

impl Broadcast {
    /// Describes the message, or the first message of the dossier.
    pub(super) fn label(&self) -> String {
        let message = match self {
            Self::Message(message) => Some(message),
            Self::Dossier(dossier) => dossier.first(),
        };

        match message {
            Some(PbftMessage::PrePrepare {
                view,
                seq,
                digest,
                request,
            }) => {
                let label = phase_label("PrePrepare", *view, *seq, digest);
                format!("{label} {:?}", Request(request_id(request)))
            }
            Some(PbftMessage::Prepare { view, seq, digest, .. }) => phase_label("Prepare", *view, *seq, digest),
            Some(PbftMessage::Commit { view, seq, digest, .. }) => phase_label("Commit", *view, *seq, digest),
            Some(PbftMessage::ViewChange { new_view, .. }) => format!("ViewChange v{new_view}"),
            Some(PbftMessage::NewView { view, .. }) => format!("NewView v{view}"),
            _ => "some other message".to_owned(),
        }
    }
}

/// Describes a message of the three phases. The first two bytes of a digest tell requests apart.
fn phase_label(kind: &str, view: u64, seq: u64, digest: &[u8; 32]) -> String {
    format!("{kind} v{view} #{seq} {:02x}{:02x}", digest[0], digest[1])
}
