//! Stream entry IDs, which compare numerically.

use std::fmt;

use crate::RedisError;

/// An ID of the form `ms-seq`, ordered by millisecond timestamp and then by sequence number.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct EntryId {
    ms: u64,
    seq: u64,
}

impl EntryId {
    /// An ID smaller than that of any entry.
    pub(super) const ZERO: Self = Self { ms: 0, seq: 0 };

    /// Parses `ms-seq`. A bare `ms` means `ms-0`.
    pub(super) fn parse(text: &str) -> Result<Self, RedisError> {
        let (ms, seq) = text.split_once('-').unwrap_or((text, "0"));
        match (number(ms), number(seq)) {
            (Some(ms), Some(seq)) => Ok(Self { ms, seq }),
            _ => Err(RedisError(format!("`{text}` is no id"))),
        }
    }

    /// Parses all IDs up front, so that a command with an invalid one changes nothing.
    pub(super) fn parse_all(texts: &[&str]) -> Result<Vec<Self>, RedisError> {
        texts.iter().map(|text| Self::parse(text)).collect()
    }

    /// Like `parse`, but returns `last` for `$`.
    pub(super) fn parse_or_last(text: &str, last: Self) -> Result<Self, RedisError> {
        if text == "$" { Ok(last) } else { Self::parse(text) }
    }

    /// Returns the ID for an entry added at `now`. It is greater than `self` even if the clock has
    /// not advanced or has gone back.
    pub(super) fn following(self, now: u64) -> Self {
        if now > self.ms {
            Self { ms: now, seq: 0 }
        } else {
            match self.seq.checked_add(1) {
                Some(seq) => Self { seq, ..self },
                None => Self {
                    ms: self.ms + 1,
                    seq: 0,
                },
            }
        }
    }
}

/// Parses a string of digits only. `str::parse` would also accept a leading `+`.
fn number(text: &str) -> Option<u64> {
    text.bytes()
        .all(|byte| byte.is_ascii_digit())
        .then(|| text.parse().ok())?
}

impl fmt::Display for EntryId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{}", self.ms, self.seq)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn id(text: &str) -> EntryId {
        EntryId::parse(text).unwrap()
    }

    #[test]
    fn ids_compare_as_numbers() {
        assert!(id("9") < id("10-0") && id("5-9") < id("5-10"));
        assert_eq!(id("7"), id("7-0"));
    }

    #[test]
    fn nonsense_is_refused() {
        for text in ["", "-", "1-", "-1", "a", "1-2-3", "+1", "1-+2", "99999999999999999999"] {
            assert!(EntryId::parse(text).is_err(), "{text}");
        }
    }

    #[test]
    fn ids_grow_whatever_the_clock_does() {
        assert_eq!(id("5-3").following(6), id("6"));
        assert_eq!(id("5-3").following(5), id("5-4"));
        assert_eq!(id("5-3").following(1), id("5-4"));
        assert_eq!(id("5-18446744073709551615").following(5), id("6"));
    }
}
