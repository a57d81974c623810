//! The address of a repository, with and without its secrets.

use std::ffi::OsString;
use std::os::unix::ffi::OsStringExt;

/// The text that replaces a secret in a message of git.
const HIDDEN: &str = "***";

/// The address of a repository, as a roster has it. There is no `Debug`, which would show a password.
#[derive(Clone)]
pub(crate) struct Address {
    /// The address without a password or a token. Only this is stored, shown, and given to git as an
    /// argument.
    pub(crate) public: String,
    pub(super) login: Option<Login>,
    secrets: Vec<String>,
}

/// The credentials in an address of HTTP.
#[derive(Clone)]
pub(super) struct Login {
    /// The scheme, the host and the port of the only server that may get these credentials.
    pub(super) server: String,
    /// The name of a user, or a token.
    pub(super) user: OsString,
    /// Empty if the address has no password.
    pub(super) password: OsString,
}

impl Login {
    /// Decodes the `user` and the `password` of an address. Returns `None` for a text that would
    /// break a setting of git, or a line of its protocol for credentials.
    fn new(server: String, user: &str, password: &str) -> Option<Self> {
        let user = decode_percent(user);
        let password = decode_percent(password);
        let has_control = user.iter().chain(&password).any(u8::is_ascii_control);
        if has_control || server.contains('=') {
            return None;
        }

        Some(Self {
            server,
            user: OsString::from_vec(user),
            password: OsString::from_vec(password),
        })
    }
}

impl Address {
    /// Reads a URL, an address such as `git@host:path`, or a path. Returns `None` for a text that git
    /// could take for an option or for a command.
    pub(crate) fn parse(text: &str) -> Option<Self> {
        let (transport, _) = text.split_once("::").unwrap_or(("/", ""));
        let names_helper = !transport.contains(['/', '[', ':']);
        if text.starts_with('-') || text.contains(char::is_control) || names_helper {
            return None;
        }

        let (scheme, rest) = text.split_at(text.find("://").map_or(0, |end| end + "://".len()));
        let (login, place) = split_login(rest);
        let (user, password) = login.split_once(':').unwrap_or((login, ""));

        // Over HTTP, a token may stand in place of the user. One in the query is left out, since git
        // would append its own paths to it.
        let mut credentials = None;
        let (public, mut secrets) = if scheme.to_lowercase().starts_with("http") {
            let (place, query) = place.split_once('?').unwrap_or((place, ""));
            if !login.is_empty() {
                let host = place.split('/').next().unwrap_or_default();
                credentials = Some(Login::new(format!("{scheme}{host}"), user, password)?);
            }

            let token = if password.is_empty() { user } else { password };
            (format!("{scheme}{place}"), vec![login, token, query])
        } else if password.is_empty() {
            (text.to_owned(), Vec::new())
        } else {
            (format!("{scheme}{user}@{place}"), vec![password])
        };

        // A server that quotes a password has it decoded.
        let decoded = String::from_utf8_lossy(&decode_percent(password)).into_owned();
        secrets.push(&decoded);
        secrets.retain(|secret| !secret.is_empty());
        Some(Self {
            public,
            login: credentials,
            secrets: secrets.into_iter().map(str::to_owned).collect(),
        })
    }

    /// Returns `text`, a message of git, without the secrets of this address.
    pub(super) fn hide_secrets(&self, text: &str) -> String {
        let secrets = self.secrets.iter();
        secrets.fold(text.to_owned(), |text, secret| text.replace(secret, HIDDEN))
    }
}

/// Splits `user:password@host/path` at its `@`. The first part is empty if there is no user.
fn split_login(address: &str) -> (&str, &str) {
    // People paste passwords as they are, with `/` and `@` in them.
    let before_path = address.split('/').next().unwrap_or_default();
    let has_password = before_path
        .split_once(':')
        .is_some_and(|(_, port)| port.parse::<u16>().is_err());

    match address.rsplit_once('@') {
        Some(parts) if before_path.contains('@') || has_password => parts,
        _ => ("", address),
    }
}

/// Returns the bytes of `text`, in which `%40` stands for `@`. Any other `%` stands for itself.
fn decode_percent(text: &str) -> Vec<u8> {
    let mut parts = text.split('%');
    let mut bytes = Vec::from(parts.next().unwrap_or_default());
    for part in parts {
        let is_hexadecimal = |digits: &&str| digits.bytes().all(|it| it.is_ascii_hexdigit());
        let digits = part.get(..2).filter(is_hexadecimal);
        let (byte, rest) = match digits.map(|digits| u8::from_str_radix(digits, 16)) {
            Some(Ok(byte)) => (byte, &part[2..]),
            _ => (b'%', part),
        };
        bytes.push(byte);
        bytes.extend(rest.bytes());
    }
    bytes
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_secrets_are_left_out() {
        for (written, public) in [
            ("https://ada:SECRET@host/a.git", "https://host/a.git"),
            ("https://SECRET@host:8443/a.git", "https://host:8443/a.git"),
            ("HTTP://ada:SECRET/a@b@host/a", "HTTP://host/a"),
            ("https://host/a.git?token=SECRET", "https://host/a.git"),
            ("ssh://git:SECRET@host/a.git", "ssh://git@host/a.git"),
            ("https://host:8443/@ada/a", "https://host:8443/@ada/a"),
            ("git@host:ada/a.git", "git@host:ada/a.git"),
            ("git://[::1]/a.git", "git://[::1]/a.git"),
            ("../work/a::b@c", "../work/a::b@c"),
        ] {
            let address = Address::parse(written).unwrap();
            assert_eq!(address.public, public);
            assert!(!address.hide_secrets(written).contains("SECRET"));
        }
    }

    #[test]
    fn a_login_is_decoded_and_belongs_to_one_server() {
        let address = Address::parse("https://ada%40x:a%2Fb/100%+5@host:8443/a.git").unwrap();
        assert_eq!(address.hide_secrets("not a/b/100%+5"), "not ***");

        let login = address.login.unwrap();
        assert_eq!(login.server, "https://host:8443");
        assert_eq!(login.user, "ada@x");
        assert_eq!(login.password, "a/b/100%+5");
    }

    #[test]
    fn an_option_a_helper_or_a_line_break_is_no_address() {
        let logins = ["http://ada:a%0Ab@host/a", "http://ada:b@a=b/a"];
        for text in ["--help", "helper::place", "a\nb"].iter().chain(&logins) {
            assert!(Address::parse(text).is_none(), "{text}");
        }
    }
}
