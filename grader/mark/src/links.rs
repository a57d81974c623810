//! Creates the personal links of assistants, and recognises their tokens.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

use crate::public_url::PublicUrl;
use crate::token::Token;
use moulinette_cohort::decisions::marking::{Links, MarkerName};

/// The file that has the links of a class, with a copy of the links as they were last read.
pub(crate) struct LinksFile {
    dir: PathBuf,
    cached: Mutex<Arc<Links>>,
}

impl LinksFile {
    /// Opens the links of the class in `dir`. An unreadable file is left for [`Self::read`] to report.
    pub(crate) fn open(dir: &Path) -> Self {
        Self {
            dir: dir.to_owned(),
            cached: Mutex::new(Arc::new(Links::read(dir).unwrap_or_default())),
        }
    }

    /// Returns the links as they were last read, which may include a revoked link.
    pub(crate) fn cached(&self) -> Arc<Links> {
        Arc::clone(&self.cached.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// Reads the links, without blocking other requests. Returns `None` if the file is unreadable.
    pub(crate) async fn read(&self) -> Option<Arc<Links>> {
        let dir = self.dir.clone();
        let reading = tokio::task::spawn_blocking(move || Links::read(&dir).ok());
        let links = Arc::new(reading.await.ok()??);

        *self.cached.lock().unwrap_or_else(PoisonError::into_inner) = Arc::clone(&links);
        Some(links)
    }
}

/// Adds a link for `assistant` to `links`, in place of any earlier link for that name. `port` is
/// the port of the server. Returns the link, which cannot be recovered from `links`.
///
/// # Errors
///
/// Fails if the kernel's random generator cannot be read.
pub fn invite(links: &mut Links, assistant: MarkerName, port: u16) -> io::Result<String> {
    let token = Token::generate()?;
    links.digests.insert(assistant, token.digest().to_string());

    let page = match &links.url {
        Some(url) => url.clone(),
        None => local_url(port),
    };
    Ok(token.append_to(&page))
}

/// Returns the assistant whose link has `token`.
pub(crate) fn find_assistant<'a>(links: &'a Links, token: &Token) -> Option<&'a MarkerName> {
    let given = token.digest();
    for (name, stored) in &links.digests {
        if blake3::Hash::from_hex(stored).is_ok_and(|stored| stored == given) {
            return Some(name);
        }
    }
    None
}

/// Returns the URL at which a reverse proxy shows the page, if `links` have a valid one.
pub(crate) fn public_url(links: &Links) -> Option<PublicUrl> {
    links.url.as_ref()?.parse().ok()
}

/// Returns the URL of the page on the loopback interface.
pub(crate) fn local_url(port: u16) -> String {
    format!("http://127.0.0.1:{port}/")
}
