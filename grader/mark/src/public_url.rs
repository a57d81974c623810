//! The URL at which a reverse proxy shows the page.

use std::fmt;
use std::str::FromStr;

use hyper::Uri;

const SCHEME: &str = "https://";
const DEFAULT_PORT_SUFFIX: &str = ":443";

/// An HTTPS URL such as `https://marks.example.edu/lab1/`, in the form that browsers use.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PublicUrl {
    /// The host in lower case, with the port unless that is 443.
    host: String,
    /// The path without its last `/`. It is empty for the root.
    prefix: String,
}

/// The error for a text that is not a [`PublicUrl`].
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum InvalidUrl {
    /// The connection would not be encrypted.
    #[error("the URL must start with `{SCHEME}`, or the links would be sent unencrypted")]
    NotHttps,
    /// The URL has no host, or has a part that the proxy would not pass on unchanged.
    #[error(
        "give a host and a path of letters, digits and `-_.~/`, as in https://marks.example.edu/lab1/"
    )]
    Malformed,
}

impl PublicUrl {
    /// Returns the `Host` header that a browser sends for this URL.
    pub(crate) fn host(&self) -> &str {
        &self.host
    }

    /// Returns the `Origin` header that a page at this URL sends.
    pub(crate) fn origin(&self) -> String {
        format!("{SCHEME}{}", self.host)
    }

    /// Returns the `path` of a request without the path of this URL. Some proxies remove that
    /// prefix themselves, and others leave it.
    pub(crate) fn strip_prefix<'a>(&self, path: &'a str) -> &'a str {
        match path.strip_prefix(&self.prefix) {
            Some(rest) if rest.starts_with('/') => rest,
            _ => path,
        }
    }
}

impl FromStr for PublicUrl {
    type Err = InvalidUrl;

    fn from_str(text: &str) -> Result<Self, InvalidUrl> {
        let rest = text.strip_prefix(SCHEME).ok_or(InvalidUrl::NotHttps)?;
        let (host, path) = rest.split_at(rest.find('/').unwrap_or(rest.len()));

        let prefix = path.trim_end_matches('/');
        let has_plain_path = prefix.split('/').skip(1).all(is_plain_segment);
        if !is_host(host) || !has_plain_path {
            return Err(InvalidUrl::Malformed);
        }

        let host = host.strip_suffix(DEFAULT_PORT_SUFFIX).unwrap_or(host);
        Ok(Self {
            host: host.to_ascii_lowercase(),
            prefix: prefix.to_owned(),
        })
    }
}

impl fmt::Display for PublicUrl {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}{}/", self.origin(), self.prefix)
    }
}

/// Returns whether `text` is a host with an optional port, and nothing else.
fn is_host(text: &str) -> bool {
    let Ok(uri) = format!("{SCHEME}{text}/").parse::<Uri>() else {
        return false;
    };
    match (uri.host(), uri.port_u16()) {
        (None | Some(""), _) => false,
        (Some(host), Some(port)) => text == format!("{host}:{port}"),
        (Some(host), None) => text == host,
    }
}

/// Returns whether browsers and proxies leave this `segment` of a path unchanged.
fn is_plain_segment(segment: &str) -> bool {
    let is_unreserved = |it: char| it.is_ascii_alphanumeric() || "-_.~".contains(it);
    !matches!(segment, "" | "." | "..") && segment.chars().all(is_unreserved)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn url_is_written_as_browsers_write_it() {
        for (text, written) in [
            ("https://Marks.example", "https://marks.example/"),
            ("https://a.example:443/Lab1", "https://a.example/Lab1/"),
            ("https://a.example:8443/a/b/", "https://a.example:8443/a/b/"),
            ("https://[::1]:8443/", "https://[::1]:8443/"),
        ] {
            assert_eq!(text.parse::<PublicUrl>().unwrap().to_string(), written);
        }
    }

    #[test]
    fn url_with_more_than_a_host_and_a_path_is_rejected() {
        let plain = "http://a.example/".parse::<PublicUrl>();
        assert_eq!(plain, Err(InvalidUrl::NotHttps));

        for rest in [
            "", "/lab", "kim@a", "a:port", "a?b", "a/#b", "a/b c", "a//b", "a/../b",
        ] {
            let parsed = format!("https://{rest}").parse::<PublicUrl>();
            assert_eq!(parsed, Err(InvalidUrl::Malformed), "{rest}");
        }
    }

    #[test]
    fn prefix_is_removed_only_as_whole_segments() {
        let url: PublicUrl = "https://a.example/api".parse().unwrap();
        let paths = ["/api/", "/api/api", "/api", "/api.js"];
        let stripped = paths.map(|path| url.strip_prefix(path));
        assert_eq!(stripped, ["/", "/api", "/api", "/api.js"]);
    }
}
