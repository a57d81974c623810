//! The address of a repository, with and without its secrets.

/// The text that replaces a secret in a message of git.
const HIDDEN: &str = "***";

/// The address of a repository, as a roster has it. There is no `Debug`, which would show a password.
#[derive(Clone)]
pub(crate) struct Address {
    written: String,
    /// The address without a password or a token. Only this is stored and shown.
    pub(crate) public: String,
    secrets: Vec<String>,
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

        // Over HTTP, a token may stand in place of the user, or in the query.
        let (public, mut secrets) = if scheme.to_lowercase().starts_with("http") {
            let (place, query) = place.split_once('?').unwrap_or((place, ""));
            let token = if password.is_empty() { user } else { password };
            (format!("{scheme}{place}"), vec![login, token, query])
        } else if password.is_empty() {
            (text.to_owned(), Vec::new())
        } else {
            (format!("{scheme}{user}@{place}"), vec![password])
        };

        // Git ends the host at a slash in the password, and then quotes only what came before it.
        secrets.extend(password.split(['/', '@']));
        secrets.retain(|secret| !secret.is_empty());
        Some(Self {
            written: text.to_owned(),
            public,
            secrets: secrets.into_iter().map(str::to_owned).collect(),
        })
    }

    /// Returns the whole address, which is only for git.
    pub(super) fn with_secrets(&self) -> &str {
        &self.written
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
    fn an_option_or_a_helper_is_no_address() {
        for text in ["--help", "helper::place", "a\nb"] {
            assert!(Address::parse(text).is_none(), "{text}");
        }
    }
}
