//! Requests and messages as the protocol has them.

use ex24::PbftMessage;
use ex24_protocol::{EMPTY, Log, NO_WORD, Said, Voice, Word, request, word};
use std::collections::BTreeMap;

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
pub(super) struct Words {
    digests: BTreeMap<Word, [u8; 32]>,
}

impl Words {
    pub(super) fn digest(&mut self, word: Word) -> [u8; 32] {
        *self.digests.entry(word).or_insert_with(|| digest(&request(word)))
    }

    fn word(&self, digest: &[u8; 32]) -> Word {
        let mut known = self.digests.iter();
        known
            .find(|(_, known)| *known == digest)
            .map_or(NO_WORD, |(word, _)| *word)
    }

    pub(super) fn prepare(&mut self, voice: Voice) -> PbftMessage {
        PbftMessage::Prepare {
            view: voice.view,
            seq: voice.seq,
            digest: self.digest(voice.word),
            replica_id: voice.from,
        }
    }

    pub(super) fn commit(&mut self, voice: Voice) -> PbftMessage {
        PbftMessage::Commit {
            view: voice.view,
            seq: voice.seq,
            digest: self.digest(voice.word),
            replica_id: voice.from,
        }
    }

    pub(super) fn said(&self, message: &PbftMessage) -> Said {
        let voice = |view: u64, seq: u64, digest: &[u8; 32], from: u64| Voice {
            view,
            seq,
            word: self.word(digest),
            from,
        };
        match message {
            PbftMessage::Prepare {
                view,
                seq,
                digest,
                replica_id,
            } => Said::Prepare(voice(*view, *seq, digest, *replica_id)),
            PbftMessage::Commit {
                view,
                seq,
                digest,
                replica_id,
            } => Said::Commit(voice(*view, *seq, digest, *replica_id)),
            _ => Said::Other,
        }
    }
}

/// What was executed, without empty requests.
pub(super) fn log(executed: Vec<(u64, Vec<u8>)>) -> Log {
    let requests = executed.iter().map(|(seq, request)| (*seq, word(request)));
    requests.filter(|(_, word)| *word != EMPTY).collect()
}
