//! Finds the writes whose value a read can have returned. Several writes may have the same value.

use std::ops::RangeInclusive;

use judge::Violation;

use super::Version;

/// The oldest version that a read may return.
#[derive(Clone, Copy)]
pub struct Floor {
    pub version: Version,
    /// The end of a sentence about this version's value, after the word "which".
    pub reason: &'static str,
}

impl Floor {
    /// Replaces the floor if `version` is more recent.
    pub fn raise_to(&mut self, version: Version, reason: &'static str) {
        if version > self.version {
            *self = Self { version, reason };
        }
    }
}

/// Returns the earliest and the latest version, from `floor` on, whose value is `returned`.
/// `values` are the key's acknowledged values, oldest first.
///
/// # Errors
///
/// Returns a violation at the step `at` if there is no such version.
pub fn matching_versions(
    at: usize,
    values: &[Vec<u8>],
    floor: Floor,
    returned: Option<&[u8]>,
) -> Result<RangeInclusive<Version>, Violation> {
    let allowed = floor.version..=values.len();
    let is_match = |version: &Version| value_of(values, *version) == returned;

    let earliest = allowed.clone().find(is_match);
    let latest = allowed.rev().find(is_match);
    if let (Some(earliest), Some(latest)) = (earliest, latest) {
        return Ok(earliest..=latest);
    }

    let is_stale = (0..floor.version).any(|version| is_match(&version));
    let expected = match value_of(values, floor.version) {
        Some(oldest) if is_stale => format!("an error, or nothing older than {oldest:?}, which {}", floor.reason),
        _ => "no value that was not acknowledged for this key".to_owned(),
    };
    Err(Violation::new(at, expected, format!("{returned:?}")))
}

/// Returns the value that a `version` has among `values`. Version 0 has no value.
fn value_of(values: &[Vec<u8>], version: Version) -> Option<&[u8]> {
    let index = version.checked_sub(1)?;
    Some(&values[index])
}
