//! Converts requests and PBFT messages between the protocol and the API.

use ex24::{Checkpoint, PbftMessage};
use ex24_protocol::{ALTERED, BackupResponse, EMPTY, Log, Message, RequestId, UNKNOWN, Vote, request, request_id};
use runner::collections::VecMap;
use runner::sorting::sort;

/// Hashes a request with the submission's `digest`. The course text has no such function, so a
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

/// The digests of the requests that were mentioned: each is computed once.
#[derive(Default)]
pub(super) struct Digests {
    digests: VecMap<RequestId, [u8; 32]>,
}

impl Digests {
    pub(super) fn digest(&mut self, request_id: RequestId) -> [u8; 32] {
        if request_id == ALTERED {
            let mut altered = self.digest(1);
            altered[31] ^= 1;
            return altered;
        }
        *self
            .digests
            .entry(request_id)
            .or_insert_with(|| digest(&request(request_id)))
    }

    fn request_id(&self, digest: &[u8; 32]) -> RequestId {
        let mut known = self.digests.iter();
        known
            .find(|(_, known)| *known == digest)
            .map_or(UNKNOWN, |(request_id, _)| *request_id)
    }

    pub(super) fn prepare(&mut self, ballot: Vote) -> PbftMessage {
        PbftMessage::Prepare {
            view: ballot.view,
            seq: ballot.seq,
            digest: self.digest(ballot.request_id),
            replica_id: ballot.from,
        }
    }

    pub(super) fn commit(&mut self, ballot: Vote) -> PbftMessage {
        PbftMessage::Commit {
            view: ballot.view,
            seq: ballot.seq,
            digest: self.digest(ballot.request_id),
            replica_id: ballot.from,
        }
    }

    pub(super) fn encode(&mut self, message: &Message) -> PbftMessage {
        match *message {
            Message::PrePrepare(view, seq, request_id, digest) => PbftMessage::PrePrepare {
                view,
                seq,
                digest: self.digest(digest),
                request: request(request_id),
            },
            Message::Prepare(ballot) => self.prepare(ballot),
            Message::Commit(ballot) => self.commit(ballot),
            Message::ViewChange(new_view, replica_id, ref claims) => {
                let checkpoints = claims
                    .iter()
                    .map(|&(seq, request_id)| Checkpoint {
                        seq,
                        digest: self.digest(request_id),
                    })
                    .collect();
                PbftMessage::ViewChange {
                    new_view,
                    replica_id,
                    checkpoints,
                }
            }
        }
    }

    pub(super) fn encode_all(&mut self, messages: &[Message]) -> Vec<PbftMessage> {
        messages.iter().map(|message| self.encode(message)).collect()
    }

    pub(super) fn decode(&mut self, message: &PbftMessage) -> Option<Message> {
        match (message, self.said(message)) {
            (_, BackupResponse::Prepare(ballot)) => Some(Message::Prepare(ballot)),
            (_, BackupResponse::Commit(ballot)) => Some(Message::Commit(ballot)),
            (
                PbftMessage::PrePrepare {
                    view,
                    seq,
                    digest,
                    request,
                },
                _,
            ) => {
                // The script may not have mentioned this request's digest yet.
                self.digest(request_id(request));
                Some(Message::PrePrepare(
                    *view,
                    *seq,
                    request_id(request),
                    self.request_id(digest),
                ))
            }
            (
                PbftMessage::ViewChange {
                    new_view,
                    replica_id,
                    checkpoints,
                },
                _,
            ) => {
                let mut claims: Vec<_> = checkpoints
                    .iter()
                    .map(|claim| (claim.seq, self.request_id(&claim.digest)))
                    .collect();
                sort(&mut claims);
                Some(Message::ViewChange(*new_view, *replica_id, claims))
            }
            _ => None,
        }
    }

    pub(super) fn decode_sorted(&mut self, messages: &[PbftMessage]) -> Vec<Message> {
        let mut decoded: Vec<_> = messages.iter().filter_map(|message| self.decode(message)).collect();
        sort(&mut decoded);
        decoded
    }

    pub(super) fn said(&self, message: &PbftMessage) -> BackupResponse {
        let ballot = |view: u64, seq: u64, digest: &[u8; 32], from: u64| Vote {
            view,
            seq,
            request_id: self.request_id(digest),
            from,
        };
        match message {
            PbftMessage::Prepare {
                view,
                seq,
                digest,
                replica_id,
            } => BackupResponse::Prepare(ballot(*view, *seq, digest, *replica_id)),
            PbftMessage::Commit {
                view,
                seq,
                digest,
                replica_id,
            } => BackupResponse::Commit(ballot(*view, *seq, digest, *replica_id)),
            _ => BackupResponse::Other,
        }
    }
}

/// Returns the messages with which a group of four executes a request as number `seq` of view 0,
/// each with its signer. The request is none that a script can name.
pub(super) fn unanimous_round(seq: u64) -> Vec<(u64, PbftMessage)> {
    let request = format!("operation {seq}").into_bytes();
    let digest = digest(&request);
    let view = 0;

    let mut messages = vec![(
        0,
        PbftMessage::PrePrepare {
            view,
            seq,
            digest,
            request,
        },
    )];
    for replica_id in 0..4 {
        messages.push((
            replica_id,
            PbftMessage::Prepare {
                view,
                seq,
                digest,
                replica_id,
            },
        ));
    }
    for replica_id in 0..4 {
        messages.push((
            replica_id,
            PbftMessage::Commit {
                view,
                seq,
                digest,
                replica_id,
            },
        ));
    }
    messages
}

/// Converts an executed log, omitting empty requests.
pub(super) fn log(executed: Vec<(u64, Vec<u8>)>) -> Log {
    let requests = executed.iter().map(|(seq, request)| (*seq, request_id(request)));
    requests.filter(|(_, request_id)| *request_id != EMPTY).collect()
}
