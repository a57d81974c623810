//! The command `mark`, which serves a graded class to the markers' browsers.

use std::path::{Path, PathBuf};

use clap::Args;
use nix::unistd::{Uid, User};

use super::{CliError, Common, Exit, class_folder, output, rescore};
use moulinette_cohort::decisions::marking::{Links, MarkerName, Marking};
use moulinette_cohort::{Class, Prospect};
use moulinette_host::{scheduler, signals};
use moulinette_mark::{Classes, CommandError, Commands, Options, Request, Server};
use moulinette_model::advise;

mod links;
mod open;

use links::{LinkArgs, Started};
use open::{Opened, open};

#[derive(Debug, Args)]
pub(super) struct MarkArgs {
    /// The class directory that `cohort` or `sync` wrote, or a folder of classes
    dir: PathBuf,
    /// The port on 127.0.0.1 to listen on [default: that of the links, or else a free one]
    #[arg(long, value_name = "N")]
    port: Option<u16>,
    /// Your name as a marker; each marker needs a different name [default: your login]
    #[arg(long, value_name = "NAME")]
    marker: Option<MarkerName>,
    /// Never send the students' names to the marking page; the class remembers this until
    /// `--hide-names=false`
    #[arg(long, value_name = "BOOL", num_args = 0..=1, require_equals = true)]
    #[arg(default_missing_value = "true", hide_possible_values = true)]
    hide_names: Option<bool>,
    #[command(flatten)]
    links: LinkArgs,
}

/// The commands that the pages run, with their global options.
struct PageCommands(Common);

impl Commands for PageCommands {
    fn open(&self, dir: &Path) -> Result<Marking, CommandError> {
        let opened = open(dir, &self.0).map_err(|error| error.message().to_owned())?;
        Ok(opened.marking)
    }

    fn rescore(&self, dir: &Path, request: &Request) -> Result<Option<Prospect>, CommandError> {
        rescore::page::answer(dir, request, &self.0).map_err(|error| error.message().into())
    }
}

/// Runs the command `mark`: prints the address of the page for marking a class by hand, and serves
/// the page until a signal arrives.
pub(super) fn run(args: &MarkArgs, common: &Common) -> Result<Exit, CliError> {
    let classes = class_folder::list_classes(&args.dir).unwrap_or_default();
    let is_folder = !classes.is_empty();
    if args.links.changes_links() {
        if !is_folder {
            // This fails unless the directory is a class.
            Class::open(&args.dir)?;
        }
        let login = login().ok();
        args.links
            .change_links(&args.dir, args.port, login.as_ref())?;
        return Ok(Exit::Done);
    }

    // A single class that cannot be opened is an error. In a folder, the first page lists it.
    let mut single_class = None;
    if !is_folder {
        let Opened { marking, warning } = open(&args.dir, common)?;
        if let Some(warning) = warning {
            output::warn(&warning, common);
        }
        single_class = Some(marking);
    }

    let marker = match &args.marker {
        Some(name) => name.clone(),
        None => login()?,
    };

    let server = bind(args, &marker)?;
    let started = Started {
        marker: &marker,
        port: server.port(),
        is_port_given: args.port.is_some(),
        hides_names: args.hide_names,
    };
    let links = args.links.remember(&args.dir, &started)?;
    let options = Options {
        hides_names: links.hides_names,
    };

    let global_options = Common {
        quiet: true,
        ..common.clone()
    };
    let commands = PageCommands(global_options);
    let classes = Classes::new(&args.dir, single_class, commands, options)?;
    announce(&server, &marker, &links, common)?;

    let stop = signals::token();
    let served = scheduler::block_on(stop.run_until_cancelled(classes.serve(server)));
    served.transpose().map_err(CliError::failed)?;

    let command = advise!("rescore {}", args.dir.display());
    output::print(&format!(
        "\nStopped. `{command}` shows the marks and decisions that are not applied yet."
    ))?;
    Ok(Exit::Done)
}

/// Listens on `--port`, or else on the port of the class's links, or else on a free port.
fn bind(args: &MarkArgs, marker: &MarkerName) -> Result<Server, CliError> {
    let port_of_links = Links::read(&args.dir)?.port;

    // On a shared disk, another marker's server may have the port of the links already.
    if args.port.is_none()
        && let Some(port) = port_of_links
        && let Ok(server) = Server::bind(port, marker.clone())
    {
        return Ok(server);
    }

    // With port 0, the system chooses a free port.
    Server::bind(args.port.unwrap_or(0), marker.clone()).map_err(|error| {
        CliError::Usage(format!(
            "cannot listen on 127.0.0.1: {error}; give another `--port`"
        ))
    })
}

/// Prints the address that `marker` opens, and says whether the `links` reach this `server`.
fn announce(
    server: &Server,
    marker: &MarkerName,
    links: &Links,
    common: &Common,
) -> Result<(), CliError> {
    let port = server.port();
    let url = server.url(None);
    let mut text =
        format!("Marking as {marker}. Open this address, and keep it to yourself:\n\n  {url}\n\n");

    let serves_links = links.port == Some(port);
    if let Some(public_url) = links.url.as_deref().filter(|_| serves_links) {
        let url = server.url(Some(public_url));
        text += &format!("From another machine, open this one:\n\n  {url}\n\n");
    } else {
        text += &format!(
            "From another machine, first run: ssh -N -L {port}:127.0.0.1:{port} THIS-HOST\n"
        );
    }

    if links.hides_names {
        text +=
            "The students' names are hidden. To show them, restart with `--hide-names=false`.\n";
    }

    let has_address = links.url.is_some() || !links.digests.is_empty();
    if serves_links {
        text += &format!("{}\n", links::describe_served(links, port));
    } else if let Some(other) = links.port.filter(|_| has_address) {
        let warning = format!(
            "the personal links lead to port {other}, so they do not reach this server; unless \
             another server of this class has that port, free it and give `--port {other}`"
        );
        output::warn(&warning, common);
    }
    output::print(&format!("{text}Press Ctrl-C to stop."))
}

/// Returns the user's login as the name of the marker. Fails if the login is unknown, or is no
/// valid name for a marker.
fn login() -> Result<MarkerName, CliError> {
    let login = std::env::var("USER").ok().or_else(account_name);
    match login.map(|login| login.parse()) {
        Some(Ok(name)) => Ok(name),
        _ => Err(CliError::usage(
            "cannot tell who is marking; give `--marker NAME`",
        )),
    }
}

/// Looks up the name of the current user in the system's list of accounts.
fn account_name() -> Option<String> {
    let account = User::from_uid(Uid::current()).ok()??;
    Some(account.name)
}
