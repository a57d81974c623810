//! Ring positions, computed as SHA-256 truncated to 64 bits.
//!
//! SHA-256 is stable across languages and releases, so all cluster members compute the same ring.
//! Its output is uniform, so positions stay evenly spread after truncation.

use sha2::{Digest, Sha256};

/// Returns a key's ring position: the first eight bytes of its SHA-256 digest, big-endian.
///
/// ```
/// // FIPS 180-2, appendix B.1: the digest of "abc" begins with ba7816bf 8f01cfea.
/// assert_eq!(ex01::hash_key("abc"), 0xba78_16bf_8f01_cfea);
/// ```
pub fn hash_key(key: &str) -> u64 {
    truncate(Sha256::digest(key))
}

/// Returns the ring position of virtual node `vnode_index` of `node_id`.
///
/// Hashes a fixed-width index followed by the ID, so distinct pairs always give distinct hash
/// inputs.
///
/// ```
/// use ex01::hash_vnode;
///
/// assert_eq!(hash_vnode("n1", 11), hash_vnode("n1", 11));
/// assert_ne!(hash_vnode("n1", 11), hash_vnode("n11", 1));
/// ```
pub fn hash_vnode(node_id: &str, vnode_index: usize) -> u64 {
    let mut hasher = Sha256::new();
    hasher.update((vnode_index as u64).to_be_bytes());
    hasher.update(node_id);
    truncate(hasher.finalize())
}

/// The first eight bytes of a digest as a number.
fn truncate(digest: impl Into<[u8; 32]>) -> u64 {
    let [a, b, c, d, e, f, g, h, ..] = digest.into();
    u64::from_be_bytes([a, b, c, d, e, f, g, h])
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    #[test]
    fn keys_hash_to_the_published_digests() {
        assert_eq!(hash_key(""), 0xe3b0_c442_98fc_1c14);
        assert_eq!(
            hash_key("abcdbcdecdefdefgefghfghighijhijkijkljklmklmnlmnomnopnopq"),
            0x248d_6a61_d206_38b8
        );
    }

    #[test]
    fn virtual_nodes_have_positions_of_their_own() {
        let mut positions = BTreeSet::new();
        for node in ["n1", "n11", "n111", "", "1"] {
            for index in 0..200 {
                assert!(positions.insert(hash_vnode(node, index)), "{node:?} {index}");
            }
        }
    }
}
