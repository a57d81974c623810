//! The secret in the address of a marker.

use std::io::{self, Read};

use hyper::HeaderMap;
use hyper::header::AUTHORIZATION;

/// 256 random bits. The type has no `Debug` or `Display`, so that no message can contain a token.
pub(crate) struct Token([u8; blake3::OUT_LEN]);

impl Token {
    /// Draws a token from the kernel's random generator.
    pub(crate) fn generate() -> io::Result<Self> {
        let mut bytes = [0; blake3::OUT_LEN];
        fs_err::File::open("/dev/urandom")?.read_exact(&mut bytes)?;
        Ok(Self(bytes))
    }

    /// Returns the token in the header `Authorization: Bearer TOKEN`, if `headers` has one.
    pub(crate) fn from_headers(headers: &HeaderMap) -> Option<Self> {
        let header = headers.get(AUTHORIZATION)?;
        let digits = header.as_bytes().strip_prefix(b"Bearer ")?;
        let bytes = blake3::Hash::from_hex(digits).ok()?;
        Some(Self(bytes.into()))
    }

    /// Returns the digest under which the token is stored. Comparing digests takes constant time.
    ///
    /// A token is too long to be guessed, so unlike a password it needs no salt and no slow hash.
    pub(crate) fn digest(&self) -> blake3::Hash {
        blake3::hash(&self.0)
    }

    /// Returns the address that opens the page at the URL `page` with this token. The token follows
    /// the `#`, in the part of a URL that browsers send neither in a request nor as a referrer.
    pub(crate) fn append_to(&self, page: &str) -> String {
        format!("{page}#token={}", blake3::Hash::from(self.0))
    }
}
