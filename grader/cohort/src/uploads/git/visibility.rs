//! Finds out whether anybody can read a repository, by asking its server without credentials.

use std::path::Path;
use std::time::Duration;

use super::command::GitError;
use super::{Address, Git};

/// The time in which a server must answer a stranger.
const LIMIT: Duration = Duration::from_secs(15);

/// The outcome of listing a repository without credentials.
enum Answer {
    Readable,
    Refused,
    /// A web server has answered that it is overloaded or broken.
    Busy(GitError),
    Unreachable(GitError),
}

/// Returns an address at which anybody can read the repository of `address`, if there is one. `git_dir`
/// is an empty repository, and a relative address starts in `folder`.
///
/// # Errors
///
/// Fails if the server does not tell.
pub(super) fn find_public_address(
    git_dir: &Path,
    folder: &Path,
    address: &Address,
) -> Result<Option<String>, GitError> {
    // The user's `insteadOf` may lead to another server, and may add a password.
    let remote = || Git::remote(git_dir, folder, address);
    let rewritten = remote().read(&["ls-remote", "--get-url", "--", &address.public], LIMIT)?;
    let url = Address::parse(rewritten.trim_end()).map_or(address.public.clone(), |it| it.public);

    let ask = |url: &str| {
        // This fails if the setting is missing.
        let proxy = remote().read(&["config", "--get-urlmatch", "http.proxy", url], LIMIT);
        let git = Git::anonymous(git_dir, proxy.ok().as_deref().map(str::trim_end));
        classify(git.read(&["ls-remote", "--", url, "HEAD"], LIMIT))
    };

    let schemes = ["http://", "https://", "git://"];
    if schemes.iter().any(|scheme| url.starts_with(scheme)) {
        return match ask(&url) {
            Answer::Readable => Ok(Some(url)),
            Answer::Refused => Ok(None),
            Answer::Busy(error) | Answer::Unreachable(error) => Err(error),
        };
    }

    // A hosting service has each repository under the same path for ssh and for the web. Other hosts
    // may have no web server.
    let Some(place) = locate_on_web(&url) else {
        return Ok(None);
    };
    let [secure, plain] = ["https", "http"].map(|scheme| format!("{scheme}://{place}"));
    match ask(&secure) {
        Answer::Readable => Ok(Some(secure)),
        Answer::Refused | Answer::Unreachable(GitError::TimedOut(_)) => Ok(None),
        Answer::Busy(error) | Answer::Unreachable(error @ GitError::Host(_)) => Err(error),
        Answer::Unreachable(_) => Ok(matches!(ask(&plain), Answer::Readable).then_some(plain)),
    }
}

fn classify(listing: Result<String, GitError>) -> Answer {
    let Err(error) = listing else {
        return Answer::Readable;
    };
    let GitError::Failed(text) = &error else {
        return Answer::Unreachable(error);
    };

    // Servers answer a stranger with a demand for a password, with "not found", or with a page for
    // logging in. The server's certificate is not checked, so an error about one is about ours.
    let busy = ["error: 5", "error: 408", "error: 429"];
    let refusals = [
        "could not read Username",
        "' not found",
        "returned error: 4",
        "from redirection",
        "is this a git repository?",
        "certificate",
    ];
    if busy
        .iter()
        .any(|it| text.contains(&format!("returned {it}")))
    {
        Answer::Busy(error)
    } else if refusals.iter().any(|it| text.contains(it)) {
        Answer::Refused
    } else {
        Answer::Unreachable(error)
    }
}

/// Returns the host and the path of `url`, as in `host/ada/a.git`, if it is an address of ssh.
fn locate_on_web(url: &str) -> Option<String> {
    let (server, path) = match url.split_once("://") {
        Some((scheme, rest)) if scheme.contains("ssh") => rest.split_once('/')?,
        Some(_) => return None,
        None if url.contains("]:") => url.split_once("]:")?,
        None => url.split_once(':').filter(|it| !it.0.contains('/'))?,
    };

    let host_and_port = server.rsplit('@').next()?;
    let host = match host_and_port.strip_prefix('[') {
        Some(numeric) => format!("[{}]", numeric.split(']').next()?),
        None => host_and_port.split(':').next()?.to_owned(),
    };
    Some(format!("{host}/{}", path.trim_start_matches('/')))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_address_of_ssh_has_a_place_on_the_web() {
        for (url, place) in [
            ("git@host:ada/a.git", Some("host/ada/a.git")),
            ("host:/srv/a", Some("host/srv/a")),
            ("ssh://git@host:2222/ada/a.git", Some("host/ada/a.git")),
            ("ssh://git@[::1]:2222/a", Some("[::1]/a")),
            ("git@[::1]:a", Some("[::1]/a")),
            ("file:///srv/a", None),
            ("../work/a:b", None),
            ("ada", None),
        ] {
            assert_eq!(locate_on_web(url).as_deref(), place, "{url}");
        }
    }
}
