//! Names the inline scripts of our pages, for content security policies.

use base64::prelude::{BASE64_STANDARD, Engine};
use sha2::{Digest, Sha256};

/// Returns the source expression, such as `'sha256-…'`, that allows the inline `script`.
pub(crate) fn hash(script: &str) -> String {
    format!(
        "'sha256-{}'",
        BASE64_STANDARD.encode(Sha256::digest(script))
    )
}

/// Returns the source expressions for the scripts of a report, and of the pages for the course staff.
pub fn list_hashes() -> [String; 2] {
    [
        include_str!("html/report.js"),
        include_str!("class/tables.js"),
    ]
    .map(hash)
}
