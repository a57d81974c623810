//! Decides whether a request comes from the marker's own page.
//!
//! Every user of the machine can connect to the loopback interface, and every web page can make the
//! marker's browser do so. The token is therefore required in a header. It is never in a cookie,
//! which browsers send to all ports of a host, and never on a command line, which others can read.

use std::io::{self, Read};

use hyper::header::{AUTHORIZATION, HOST, ORIGIN};
use hyper::{HeaderMap, Method};

/// The names under which a browser may reach the server.
const LOOPBACK_HOSTS: [&str; 3] = ["127.0.0.1", "localhost", "[::1]"];

/// The secret of one run of the server: 256 random bits.
///
/// It is held as a [`blake3::Hash`], whose comparison takes constant time.
pub(crate) struct Token(blake3::Hash);

/// The reason why a request is refused.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub(crate) enum Refusal {
    #[error("this server answers only as 127.0.0.1 or localhost")]
    Host,
    #[error("this server answers only its own page")]
    Origin,
    #[error("the token is missing or out of date; open the address that the server printed")]
    Token,
}

impl Token {
    /// Draws a token from the kernel's random generator.
    pub(crate) fn generate() -> io::Result<Self> {
        let mut bytes = [0; blake3::OUT_LEN];
        fs_err::File::open("/dev/urandom")?.read_exact(&mut bytes)?;
        Ok(Self(bytes.into()))
    }

    /// Returns the token as 64 hexadecimal digits.
    pub(crate) fn to_hex(&self) -> String {
        self.0.to_string()
    }

    /// Fails unless `headers` has this token as `Authorization: Bearer TOKEN`.
    pub(crate) fn require(&self, headers: &HeaderMap) -> Result<(), Refusal> {
        let header = headers.get(AUTHORIZATION).ok_or(Refusal::Token)?;
        let digits = header.as_bytes().strip_prefix(b"Bearer ");

        match blake3::Hash::from_hex(digits.unwrap_or_default()) {
            Ok(given) if given == self.0 => Ok(()),
            _ => Err(Refusal::Token),
        }
    }
}

/// Fails if the request names another host, or was made by a page of another origin.
pub(crate) fn require_same_origin(method: &Method, headers: &HeaderMap) -> Result<(), Refusal> {
    // Refuse DNS rebinding: a site can point its own name at 127.0.0.1, and its requests would then
    // have the same origin.
    let host = headers.get(HOST).and_then(|host| host.to_str().ok());
    let host = host.filter(|host| is_loopback(host)).ok_or(Refusal::Host)?;

    // Browsers leave out the `Origin` header only from requests that read.
    let is_allowed = match headers.get(ORIGIN) {
        Some(origin) => *origin == format!("http://{host}"),
        None => method == Method::GET,
    };
    if is_allowed {
        Ok(())
    } else {
        Err(Refusal::Origin)
    }
}

/// Returns whether the `Host` header `host` names the loopback interface. Any port is accepted,
/// because an SSH tunnel may listen on a different port than the server.
fn is_loopback(host: &str) -> bool {
    let name = match host.rsplit_once(':') {
        Some((name, port)) if port.parse::<u16>().is_ok() => name,
        _ => host,
    };
    LOOPBACK_HOSTS.contains(&name)
}
