//! The address of a Moodle site, or of an assignment there.

use std::net::IpAddr;
use std::str::FromStr;

use serde::{Deserialize, Serialize};
use ureq::http::Uri;

/// The path of an assignment's page, below the site.
const PAGE: &str = "/mod/assign/view.php";

/// The address of a site, or of an assignment's page such as
/// `https://moodle.example.org/mod/assign/view.php?id=42`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Address {
    /// The site, without a final slash.
    pub(crate) site: String,
    /// The host's name, followed by the port if the address has one.
    pub(crate) authority: String,
    /// The ID of the course module, which is the page's `id`. `None` for a whole site.
    pub(crate) module: Option<u64>,
    pub(crate) is_loopback: bool,
}

/// The reason why a text is no [`Address`]. The message does not repeat the text, which may hold a
/// password.
#[derive(Debug, thiserror::Error)]
pub enum InvalidAddress {
    #[error(
        "expected the address of the assignment's page, as in \
         `https://moodle.example.org/mod/assign/view.php?id=42`"
    )]
    NoAssignment,
    #[error("plain HTTP would show the token to the network; use `https://`")]
    PlainHttp,
}

impl FromStr for Address {
    type Err = InvalidAddress;

    /// Accepts only the page of an assignment.
    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let address = Self::parse_site_or_page(text)?;
        if address.is_site() {
            return Err(InvalidAddress::NoAssignment);
        }
        Ok(address)
    }
}

impl Address {
    /// Returns whether this is the address of a whole site.
    pub fn is_site(&self) -> bool {
        self.module.is_none()
    }

    /// Returns the address of the whole site.
    #[must_use]
    pub fn to_site(&self) -> Self {
        Self {
            module: None,
            ..self.clone()
        }
    }

    /// Parses the address of a site, or of an assignment's page.
    pub fn parse_site_or_page(text: &str) -> Result<Self, InvalidAddress> {
        let uri: Uri = text.parse().map_err(|_| InvalidAddress::NoAssignment)?;
        let (Some(scheme @ ("http" | "https")), Some(authority), Some(host)) =
            (uri.scheme_str(), uri.authority(), uri.host())
        else {
            return Err(InvalidAddress::NoAssignment);
        };

        let mut arguments = uri.query().unwrap_or_default().split('&');
        let module = arguments.find_map(|argument| argument.strip_prefix("id=")?.parse().ok());
        let is_page = uri.query().is_some() || uri.path().contains(".php");
        let folder = match uri.path().strip_suffix(PAGE) {
            Some(folder) if module.is_some() => folder,
            None if !is_page => uri.path().trim_end_matches('/'),
            _ => return Err(InvalidAddress::NoAssignment),
        };
        let has_login = authority.as_str().contains('@');
        if has_login {
            return Err(InvalidAddress::NoAssignment);
        }

        let ip = host.trim_matches(['[', ']']).parse::<IpAddr>();
        let is_loopback = host == "localhost" || ip.is_ok_and(|ip| ip.is_loopback());
        if scheme == "http" && !is_loopback {
            return Err(InvalidAddress::PlainHttp);
        }

        let authority = authority.as_str().to_ascii_lowercase();
        Ok(Self {
            site: format!("{scheme}://{authority}{folder}"),
            authority,
            module,
            is_loopback,
        })
    }
}

impl std::fmt::Display for Address {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self.module {
            Some(module) => write!(out, "{}{PAGE}?id={module}", self.site),
            None => out.write_str(&self.site),
        }
    }
}

impl TryFrom<String> for Address {
    type Error = InvalidAddress;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        Self::parse_site_or_page(&text)
    }
}

impl From<Address> for String {
    fn from(address: Address) -> Self {
        address.to_string()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_assignments_on_https_or_loopback_are_accepted() {
        for (start, query, site) in [
            (
                "https://Example.org/lms",
                "action=grading&id=42#top",
                Some("https://example.org/lms"),
            ),
            (
                "http://127.0.0.1:8080",
                "id=42",
                Some("http://127.0.0.1:8080"),
            ),
            ("http://[::1]", "id=42", Some("http://[::1]")),
            ("http://localhost", "id=42", Some("http://localhost")),
            ("http://example.org", "id=42", None),
            ("http://localhost.example.org", "id=42", None),
            ("https://ada:secret@example.org", "id=42", None),
            ("ftp://example.org", "id=42", None),
            ("https://example.org", "userid=42", None),
        ] {
            let address = format!("{start}{PAGE}?{query}").parse::<Address>().ok();
            let parts = address.as_ref().map(|it| (it.site.as_str(), it.module));
            assert_eq!(parts, site.map(|site| (site, Some(42))), "{start}");
        }
    }
}
