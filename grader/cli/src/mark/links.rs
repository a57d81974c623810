//! The options of `mark` that create and revoke the personal links of assistants.

use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::path::Path;

use clap::Args;

use crate::{CliError, output};
use moulinette_cohort::decisions::marking::{Links, MarkerName};
use moulinette_mark::PublicUrl;
use moulinette_model::advise;

#[derive(Debug, Args)]
pub(super) struct LinkArgs {
    /// Print a personal link for this assistant, in place of any earlier link, and exit; can be
    /// repeated
    #[arg(long, value_name = "NAME", conflicts_with_all = ["marker", "hide_names"])]
    invite: Vec<MarkerName>,
    /// Make this assistant's link stop working, and exit; can be repeated
    #[arg(long, value_name = "NAME", conflicts_with_all = ["marker", "hide_names"])]
    revoke: Vec<MarkerName>,
    /// The HTTPS address at which a reverse proxy shows the page; the class remembers it
    #[arg(long, value_name = "URL")]
    url: Option<PublicUrl>,
}

/// The options of a server that has been started.
pub(super) struct Started<'a> {
    pub(super) marker: &'a MarkerName,
    /// The port that the server listens on.
    pub(super) port: u16,
    /// Whether `--port` chose that port.
    pub(super) is_port_given: bool,
    /// The value of `--hide-names`.
    pub(super) hides_names: Option<bool>,
}

impl LinkArgs {
    /// Returns whether the command is to change links, and not to start a server.
    pub(super) fn changes_links(&self) -> bool {
        !self.invite.is_empty() || !self.revoke.is_empty()
    }

    /// Applies `--revoke`, `--invite` and `--url` to the class in `dir`, and prints the new links.
    /// `port` is the value of `--port`, and `login` is the user's default name as a marker.
    pub(super) fn change_links(
        &self,
        dir: &Path,
        port: Option<u16>,
        login: Option<&MarkerName>,
    ) -> Result<(), CliError> {
        let _lock = Links::lock(dir)?;
        let mut links = Links::read(dir)?;

        let instructor = links.instructor.as_ref().or(login);
        if let Some(name) = instructor.filter(|name| self.invite.contains(name)) {
            return Err(CliError::Usage(format!(
                "`{name}` is the instructor's name as a marker, and two markers cannot share a \
                 name; nothing was changed, so invite the assistant under another name"
            )));
        }

        let port = match port.or(links.port) {
            None | Some(0) => find_free_port()?,
            Some(port) => port,
        };
        let mut paragraphs = Vec::from_iter(self.set_address(&mut links, port));

        for name in &self.revoke {
            paragraphs.push(revoke(&mut links, name)?);
        }
        for name in &self.invite {
            paragraphs.push(invite(&mut links, name, port)?);
        }
        links.write(dir)?;

        let is_listening = TcpStream::connect((Ipv4Addr::LOCALHOST, port)).is_ok();
        if !self.invite.is_empty() && !is_listening {
            let command = advise!("mark {}", dir.display());
            paragraphs.push(format!(
                "No server listens on port {port} yet. To start it, run `{command}`"
            ));
        }
        output::print(&paragraphs.join("\n\n"))
    }

    /// Makes the class in `dir` remember the options with which `server` was started, and returns
    /// the links of the class.
    ///
    /// # Errors
    ///
    /// Fails if an assistant has the name of the server's marker.
    pub(super) fn remember(&self, dir: &Path, server: &Started<'_>) -> Result<Links, CliError> {
        // A class is locked and written only if there is something to remember.
        let stored = Links::read(dir)?;
        let mut links = stored.clone();
        self.apply_start(&mut links, server)?;
        if links == stored {
            return Ok(links);
        }

        let _lock = Links::lock(dir)?;
        let mut links = Links::read(dir)?;
        let notice = self.apply_start(&mut links, server)?;
        links.write(dir)?;

        if let Some(notice) = notice {
            output::print(&notice)?;
        }
        Ok(links)
    }

    /// Stores the options of `server` in `links`. Returns a notice if that moves existing links.
    fn apply_start(
        &self,
        links: &mut Links,
        server: &Started<'_>,
    ) -> Result<Option<String>, CliError> {
        let marker = server.marker;
        if links.digests.contains_key(marker) {
            return Err(CliError::Usage(format!(
                "an assistant has a link for the name `{marker}`, and two markers cannot share a \
                 name; give another `--marker`, or revoke that link with `--revoke {marker}`"
            )));
        }

        // Only `--port` moves the links. A server that found their port busy must not.
        let port = match links.port {
            Some(port_of_links) if !server.is_port_given => port_of_links,
            _ => server.port,
        };
        let mut notice = None;
        if self.url.is_some() {
            notice = self.set_address(links, port);
        }

        if links.port == Some(server.port) {
            links.instructor = Some(marker.clone());
        }
        if let Some(hides_names) = server.hides_names {
            links.hides_names = hides_names;
        }
        Ok(notice)
    }

    /// Stores `port` and `--url` in `links`. Returns a notice if that moves existing links.
    fn set_address(&self, links: &mut Links, port: u16) -> Option<String> {
        let old = links.clone();
        links.port = Some(port);
        if let Some(url) = &self.url {
            links.url = Some(url.to_string());
        }

        let has_moved = *links != old && !links.digests.is_empty();
        has_moved.then(|| {
            format!(
                "The address has changed, also for the earlier links of {}. {}",
                list_names(links),
                describe_address(links, port)
            )
        })
    }
}

/// Adds a link for the assistant `name`, and returns the text that shows the link.
fn invite(links: &mut Links, name: &MarkerName, port: u16) -> Result<String, CliError> {
    let remark = if links.digests.contains_key(name) {
        " The earlier link no longer works."
    } else {
        ""
    };
    let link = moulinette_mark::invite(links, name.clone(), port).map_err(CliError::failed)?;
    Ok(format!(
        "Send this link to {name} alone; it cannot be shown again.{remark}\n\n  {link}"
    ))
}

/// Removes the link of the assistant `name`, and returns the text that says so.
fn revoke(links: &mut Links, name: &MarkerName) -> Result<String, CliError> {
    if links.digests.remove(name).is_none() {
        return Err(CliError::Usage(format!(
            "`{name}` has no link, so nothing was changed; the class has links for {}",
            list_names(links)
        )));
    }
    Ok(format!(
        "The link of {name} no longer works. The points and comments of {name} are kept."
    ))
}

/// Returns the lines that tell the instructor whose links a server on `port` answers.
pub(super) fn describe_served(links: &Links, port: u16) -> String {
    let names = list_names(links);
    let address = describe_address(links, port);
    format!("Personal links: {names}. {address}")
}

fn describe_address(links: &Links, port: u16) -> String {
    match &links.url {
        Some(url) => format!("The proxy must pass {url} on to 127.0.0.1:{port}."),
        None => format!("They lead to 127.0.0.1:{port}."),
    }
}

fn list_names(links: &Links) -> String {
    if links.digests.is_empty() {
        return "nobody".to_owned();
    }
    Vec::from_iter(links.digests.keys().map(ToString::to_string)).join(", ")
}

fn find_free_port() -> Result<u16, CliError> {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).map_err(CliError::failed)?;
    let address = listener.local_addr().map_err(CliError::failed)?;
    Ok(address.port())
}
