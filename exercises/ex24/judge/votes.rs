//! Builds the votes that scripts send to a backup.

use ex24_protocol::{Step, Voice, Word, steps::*};

pub fn voice(view: u64, seq: u64, word: Word, from: u64) -> Voice {
    Voice { view, seq, word, from }
}

/// A backup that was told that number 1 is request 1, and then hears these replicas.
pub fn after_pre_prepare(faults: u8, from: &[u64], word: Word) -> Vec<Step> {
    let voices = from.iter().map(|from| prepare(voice(0, 1, word, *from)));
    let first = [backup(faults), pre_prepare(0, 1, 1, 1)];
    first.into_iter().chain(voices).collect()
}
