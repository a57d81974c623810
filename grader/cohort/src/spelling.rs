//! Recognises misspelt names.

/// Returns whether `word` is `known` with a slip or two of the keyboard.
pub(crate) fn is_misspelling(word: &str, known: &str) -> bool {
    let allowed_slips = match known.len() {
        0..=3 => 0,
        // Another letter makes another short word, as with `term` and `team`.
        4 if strsim::hamming(word, known) == Ok(1) => 0,
        4..=7 => 1,
        _ => 2,
    };
    strsim::osa_distance(word, known) <= allowed_slips
}
