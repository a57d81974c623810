//! Checks the IDs, texts and points that the marking page sends.

use super::error::RequestError;
use crate::class::marker_files::entry::MAX_NAME_BYTES;
use moulinette_model::points::Points;

/// The maximum length of the text of a comment or a deduction, in bytes.
const MAX_TEXT_BYTES: usize = 20_000;

/// Fails unless `id` is short, and has only ASCII letters, digits, `-` and `_`.
pub(super) fn require_id(id: &str) -> Result<(), RequestError> {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "-_".contains(c);
    if !id.chars().all(is_plain) || !(1..=MAX_NAME_BYTES).contains(&id.len()) {
        let max_bytes = MAX_NAME_BYTES;
        return Err(RequestError::InvalidId { max_bytes });
    }
    Ok(())
}

/// Fails if `text` is blank or too long.
pub(super) fn require_text(text: &str) -> Result<(), RequestError> {
    if text.trim().is_empty() {
        return Err(RequestError::EmptyText);
    }
    if text.len() > MAX_TEXT_BYTES {
        let max_bytes = MAX_TEXT_BYTES;
        return Err(RequestError::LongText { max_bytes });
    }
    Ok(())
}

/// Fails if `points` exceed `maximum`.
pub(super) fn require_at_most(points: Points, maximum: Points) -> Result<(), RequestError> {
    if points > maximum {
        return Err(RequestError::TooManyPoints { maximum });
    }
    Ok(())
}
