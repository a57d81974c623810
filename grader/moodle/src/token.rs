//! Finds the token with which Moodle's web services are called.

use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::{env, io};

use crate::{Address, SyncError};

/// The environment variable that has the token.
const VARIABLE: &str = "MOULINETTE_MOODLE_TOKEN";

/// A token of Moodle's web services. It has neither `Debug` nor `Display`, so no log can show it.
#[derive(Clone)]
pub struct Token {
    secret: String,
    /// The file that the token was read from, unless it is from the environment.
    file: Option<PathBuf>,
}

impl Token {
    /// Reads the token for the site of `address`, from the environment or else from the user's
    /// private file for that host. Fails with instructions if there is no token.
    pub fn find(address: &Address) -> Result<Self, SyncError> {
        if let Some(text) = env::var_os(VARIABLE).filter(|text| !text.is_empty()) {
            return Self::parse(&text.to_string_lossy(), VARIABLE, address);
        }
        Self::read(&file_for(address), address)
    }

    /// Like [`Self::find`], but for an `address` that a class gave, and not the user.
    ///
    /// Markers can edit a shared class, and the token in the environment names no host. So that
    /// token is used only if the class has its `signature` of the address.
    pub(crate) fn find_for_signed(address: &Address, signature: &str) -> Result<Self, SyncError> {
        let token = Self::find(address)?;
        let is_from_environment = env::var_os(VARIABLE).is_some_and(|text| !text.is_empty());
        if !is_from_environment || token.sign(address) == signature {
            return Ok(token);
        }
        Err(SyncError::Refused(format!(
            "the token in {VARIABLE} was not used with this class before. If {} is the right site, \
             add `--moodle '{address}'` this once",
            address.authority
        )))
    }

    /// Returns a digest of the site of `address` that only the holder of this token can compute.
    pub(crate) fn sign(&self, address: &Address) -> String {
        let key = blake3::derive_key(
            "moulinette: the site of a Moodle token",
            self.secret.as_bytes(),
        );
        blake3::keyed_hash(&key, address.site.as_bytes()).to_string()
    }

    /// Returns whether a running process can get a new token, as it can from a file.
    pub(crate) fn is_renewable(&self) -> bool {
        self.file.is_some()
    }

    /// Returns the token that this token's file has now, if that is another token.
    pub(crate) fn find_successor(&self, address: &Address) -> Result<Option<Self>, SyncError> {
        let Some(file) = &self.file else {
            return Ok(None);
        };
        let token = Self::read(file, address)?;
        Ok((token.secret != self.secret).then_some(token))
    }

    pub(crate) fn read(path: &Path, address: &Address) -> Result<Self, SyncError> {
        let metadata = match fs_err::metadata(path) {
            Ok(metadata) => metadata,
            Err(error) if error.kind() == io::ErrorKind::NotFound => {
                let instructions = instructions(address);
                let host = &address.authority;
                return Err(SyncError::Refused(format!(
                    "there is no token for {host} yet.\n{instructions}"
                )));
            }
            Err(error) => return Err(SyncError::Refused(error.to_string())),
        };

        let shown = path.display();
        if metadata.permissions().mode() & 0o077 != 0 {
            return Err(SyncError::Refused(format!(
                "other users have access to the token in `{shown}`; run `chmod 600 {shown}`"
            )));
        }

        let text = fs_err::read_to_string(path).map_err(|it| SyncError::Refused(it.to_string()))?;
        let mut token = Self::parse(&text, &format!("`{shown}`"), address)?;
        token.file = Some(path.to_owned());
        Ok(token)
    }

    /// Accepts a bare token, or Moodle's whole answer to a request for one. `source` names the
    /// origin of `text`.
    pub(crate) fn parse(text: &str, source: &str, address: &Address) -> Result<Self, SyncError> {
        let answer: serde_json::Value = serde_json::from_str(text).unwrap_or_default();
        let token = answer["token"].as_str().unwrap_or(text.trim());
        if !token.is_empty() && token.chars().all(|it| it.is_ascii_alphanumeric()) {
            return Ok(Self {
                secret: token.to_owned(),
                file: None,
            });
        }

        let cause = match answer["error"].as_str() {
            Some(error) => format!(", but Moodle's error \"{error}\""),
            None => String::new(),
        };
        let instructions = instructions(address);
        Err(SyncError::Refused(format!(
            "{source} holds no token{cause}.\n{instructions}"
        )))
    }

    /// Returns the token itself, for the body of a request.
    pub(crate) fn reveal(&self) -> &str {
        &self.secret
    }

    /// Returns `text`, which came from the network, without the token.
    pub(crate) fn remove_from(&self, text: &str) -> String {
        text.replace(&self.secret, "[token]")
    }
}

/// Returns the path of the user's token for the site of `address`. Each host has a file of its own,
/// so a class that names another host cannot get the token.
fn file_for(address: &Address) -> PathBuf {
    let folder = match env::var_os("XDG_CONFIG_HOME").filter(|it| !it.is_empty()) {
        Some(folder) => PathBuf::from(folder),
        None => env::home_dir().unwrap_or_default().join(".config"),
    };
    folder.join(format!("moulinette/{}.token", address.authority))
}

/// Returns the text that says how to get a token for the site of `address`.
pub(crate) fn instructions(address: &Address) -> String {
    let file = file_for(address);
    let folder = file.parent().unwrap_or(&file).display();
    let file = file.display();
    let site = &address.site;
    format!(
        "A token has all the rights of its owner, so ask for an account of its own, as non-editing \
         teacher of this one course. With that account's name for NAME, run this in bash:\n\n  \
         umask 077; mkdir -p '{folder}'; read -rsp 'Password: ' password\n  \
         printf %s \"$password\" | curl -sS '{site}/login/token.php' -d service=moodle_mobile_app \
         -d username=NAME --data-urlencode password@- > '{file}'\n\n\
         Or put the token in the environment variable {VARIABLE}."
    )
}

#[cfg(test)]
mod tests {
    use std::fs::{self, Permissions};

    use super::*;

    #[test]
    fn the_file_must_be_private_and_hold_a_token() {
        let address = "https://example.org/mod/assign/view.php?id=1"
            .parse()
            .unwrap();
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("token");
        let read = || match Token::read(&path, &address) {
            Ok(token) => format!("token {}", token.reveal()),
            Err(error) => error.to_string(),
        };
        assert!(read().contains("https://example.org/login/token.php"));

        for (text, mode, expected) in [
            ("abc123\n", 0o600, "token abc123"),
            (
                r#"{"token":"abc123","privatetoken":null}"#,
                0o400,
                "token abc123",
            ),
            (r#"{"error":"Invalid login"}"#, 0o600, "Invalid login"),
            ("abc123", 0o640, "chmod 600"),
        ] {
            drop(fs::remove_file(&path));
            fs::write(&path, text).unwrap();
            fs::set_permissions(&path, Permissions::from_mode(mode)).unwrap();
            assert!(read().contains(expected), "{}", read());
        }
    }
}
