//! An incremental decoder for length-prefixed frames from an untrusted process.

use serde::de::DeserializeOwned;

/// The largest allowed size of a frame (one length-prefixed message), in bytes. Decoding multiplies
/// the size: an empty string takes 1 byte when encoded and 24 bytes in memory.
pub(crate) const MAX_FRAME_BYTES: u32 = 1 << 20;

/// The size of the length that precedes a frame's body.
const PREFIX_BYTES: usize = 4;

/// The reason why received bytes are not a frame.
#[derive(Debug, thiserror::Error)]
pub(crate) enum FrameError {
    #[error("a frame is too long")]
    TooLong,
    #[error("a frame cannot be decoded")]
    Undecodable,
    #[error("a frame has trailing bytes")]
    TrailingBytes,
}

/// A buffer of the bytes received from a runner, from which length-prefixed messages (frames) are
/// decoded.
#[derive(Debug, Default)]
pub(crate) struct Frames {
    bytes: Vec<u8>,
    /// Offset of the first undecoded frame.
    start: usize,
    /// Total size of the decoded frames.
    decoded_bytes: u64,
}

impl Frames {
    /// Appends received bytes.
    pub(crate) fn push(&mut self, bytes: &[u8]) {
        if self.start > 0 {
            self.bytes.drain(..self.start);
            self.start = 0;
        }
        self.bytes.extend_from_slice(bytes);
    }

    /// Decodes the next message, or returns `None` if it is incomplete. Fails on an invalid frame.
    pub(crate) fn next<T: DeserializeOwned>(&mut self) -> Result<Option<T>, FrameError> {
        let unread = &self.bytes[self.start..];
        let Some((prefix, after_prefix)) = unread.split_first_chunk::<PREFIX_BYTES>() else {
            return Ok(None);
        };
        let length = u32::from_le_bytes(*prefix);
        if length > MAX_FRAME_BYTES {
            return Err(FrameError::TooLong);
        }

        let Some(body) = after_prefix.get(..length as usize) else {
            return Ok(None);
        };
        let (message, surplus) =
            postcard::take_from_bytes(body).map_err(|_| FrameError::Undecodable)?;
        if !surplus.is_empty() {
            return Err(FrameError::TrailingBytes);
        }

        self.start += PREFIX_BYTES + body.len();
        self.decoded_bytes += u64::from(length);
        Ok(Some(message))
    }

    /// Returns the total size in bytes of the decoded messages.
    pub(crate) fn decoded_bytes(&self) -> u64 {
        self.decoded_bytes
    }
}

#[cfg(test)]
mod tests {
    use runner::wire;

    use super::*;

    #[test]
    fn frames_come_in_pieces() {
        let mut sent = Vec::new();
        wire::send(&mut sent, &7_u32).unwrap();
        wire::send(&mut sent, &"text").unwrap();
        let mut frames = Frames::default();
        let mut numbers = Vec::new();
        let mut texts = Vec::new();
        for byte in &sent {
            frames.push(&[*byte]);
            if numbers.is_empty() {
                numbers.extend(frames.next::<u32>().unwrap());
            } else {
                texts.extend(frames.next::<String>().unwrap());
            }
        }
        assert_eq!((numbers, texts), (vec![7], vec!["text".to_owned()]));
    }

    #[test]
    fn a_huge_length_is_an_error_at_once() {
        let mut frames = Frames::default();
        frames.push(&[0xff; 4]);
        assert!(frames.next::<u32>().is_err());
    }

    #[test]
    fn bytes_that_belong_to_no_message_are_an_error() {
        let mut frames = Frames::default();
        frames.push(&[2, 0, 0, 0, 7, 7]);
        assert!(frames.next::<u8>().is_err());
    }

    proptest::proptest! {
        #![proptest_config(proptest::prelude::ProptestConfig { failure_persistence: None, ..Default::default() })]

        /// Decoding never panics and does not depend on how the input is split.
        #[test]
        fn any_bytes_in_any_pieces_are_the_same_messages(
            bytes in proptest::collection::vec(0..8_u8, 0..200), pieces in proptest::collection::vec(1..9_usize, 1..60)
        ) {
            let drain = |frames: &mut Frames, got: &mut Vec<Vec<String>>| loop {
                match frames.next::<Vec<String>>() {
                    Ok(Some(message)) => got.push(message),
                    Ok(None) => return true,
                    Err(_) => return false,
                }
            };
            let mut whole = Frames::default();
            let mut once = Vec::new();
            whole.push(&bytes);
            let valid = drain(&mut whole, &mut once);

            let mut frames = Frames::default();
            let mut got = Vec::new();
            let mut rest = bytes.as_slice();
            let mut going = true;
            for piece in pieces.into_iter().cycle() {
                if rest.is_empty() || !going {
                    break;
                }
                let (now, later) = rest.split_at(piece.min(rest.len()));
                frames.push(now);
                rest = later;
                going = drain(&mut frames, &mut got);
            }
            proptest::prop_assert_eq!((&got, going), (&once, valid));
            proptest::prop_assert!(once.iter().map(|message| 4 + message.len()).sum::<usize>() <= bytes.len());
        }
    }
}
