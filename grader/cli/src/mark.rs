//! The command `mark`, which serves a graded class to a marker's browser.

use std::error::Error;
use std::path::{Path, PathBuf};

use clap::Args;
use nix::unistd::{Uid, User};

use super::{CliError, Common, Exit, class_course, output, update};
use moulinette_cohort::marking::{MarkerName, Marking};
use moulinette_cohort::{Class, Update};
use moulinette_host::{scheduler, signals};
use moulinette_mark::{Options, Server, Session};
use moulinette_model::advise;

#[derive(Debug, Args)]
pub(super) struct MarkArgs {
    /// The class directory that `cohort` wrote
    dir: PathBuf,
    /// The port on 127.0.0.1 to listen on [default: a free one]
    #[arg(long, value_name = "N")]
    port: Option<u16>,
    /// Your name as a marker; each marker needs a different name [default: your login]
    #[arg(long, value_name = "NAME")]
    marker: Option<MarkerName>,
    /// Never send the students' names to the page
    #[arg(long)]
    hide_names: bool,
}

/// Runs the command `mark`: prints the address of the page for marking a class by hand, and serves
/// the page until a signal arrives.
pub(super) fn run(args: &MarkArgs, common: &Common) -> Result<Exit, CliError> {
    let class = Class::open(&args.dir)?;

    // Without `--course`, use the course that the class was graded with. Then load the course and
    // the rubrics.
    let common = class_course::recall(&[&args.dir], common)?;
    let marking = open(class, &common)?;

    let marker = match &args.marker {
        Some(name) => name.clone(),
        None => login()?,
    };
    let options = Options {
        hides_names: args.hide_names,
    };
    let dir = args.dir.clone();

    // The session calls the closure to read the class again when another command has changed it.
    let session = Session::new(marking, move || reopen(&dir, &common), options)?;

    // With port 0, the system chooses a free port.
    let server = Server::bind(args.port.unwrap_or(0), marker.clone()).map_err(|error| {
        CliError::Usage(format!(
            "cannot listen on 127.0.0.1: {error}; give another `--port`"
        ))
    })?;
    let url = server.url();
    let port = server.port();
    output::print(&format!(
        "Marking as {marker}. Open this address, and keep it to yourself:\n\n  {url}\n\n\
        From another machine, first run: ssh -N -L {port}:127.0.0.1:{port} THIS-HOST\n\
        Press Ctrl-C to stop."
    ))?;

    let stop = signals::token();
    let served = scheduler::block_on(stop.run_until_cancelled(session.serve(server)));
    served.transpose().map_err(CliError::failed)?;

    let command = advise!("rescore {}", args.dir.display());
    output::print(&format!(
        "\nStopped. To bring the marks into the grades, run `{command}`"
    ))?;
    Ok(Exit::Done)
}

/// Loads the course and the rubrics of `class`, and opens the class for marking. The class is not
/// locked, so other commands can change it meanwhile.
fn open(class: Class, common: &Common) -> Result<Marking, CliError> {
    let assignment = class.state.assignment.clone();
    let preview = Update::begin_preview(class);
    let (course, catalog) = update::catalog(&preview, &[], assignment, common)?;
    Ok(Marking::open(preview.into_class(), &course, catalog)?)
}

/// Reads the class in `dir` again. The server calls this when another command has changed the
/// class.
fn reopen(dir: &Path, common: &Common) -> Result<Marking, Box<dyn Error + Send + Sync>> {
    let marking = open(Class::open(dir)?, common);
    marking.map_err(|error| error.message().into())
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
