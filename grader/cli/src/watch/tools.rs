//! The keys of `watch` that help to debug the failure on the screen.

use std::path::Path;
use std::process::{Command, Stdio};
use std::{env, io, thread};

use tempfile::NamedTempFile;

use crate::Common;
use moulinette_host::cache;
use moulinette_model::command_line::{self, CommandLine};
use moulinette_model::locale::tr;
use moulinette_report::watch::Log;
use moulinette_report::{Format, Options, render};

/// A replay of the failure on the screen.
pub(super) struct Replay {
    command: CommandLine,
    /// The scorecard that the command reads. The last grading may be that of another terminal.
    _card: NamedTempFile,
}

impl Replay {
    /// Prepares the replay of the failure that `log` shows, if there is such a failure.
    pub(super) fn prepare(log: &Log) -> io::Result<Option<Self>> {
        let Some(card) = log.shown_card() else {
            return Ok(None);
        };
        let file = NamedTempFile::with_suffix(".json")?;
        fs_err::write(&file, render(card, Format::Json, &Options::default()))?;

        let options = Options {
            card_file: Some(file.path().display().to_string()),
            ..Options::default()
        };
        Ok(log.replay_command(&options).map(|command| Self {
            command,
            _card: file,
        }))
    }

    /// Runs the replay, and returns all that it has printed.
    pub(super) fn run(self, common: &Common) -> io::Result<String> {
        let output = Command::new(env::current_exe()?)
            .args(self.command.arguments(&command_line::context()))
            .args(["--quiet", "--lang", common.language().code()])
            .stdin(Stdio::null())
            .output()?;
        Ok(String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned())
    }
}

/// Stores the HTML `page` in the watched `folder`, and asks a browser to show its `anchor`. A browser
/// outside a container can reach that folder, but not the cache.
///
/// Returns a line with the file, since there may be no browser. The line names the check, which may
/// not be the check on the screen.
pub(super) fn open_diagram(page: &str, anchor: &str, folder: &Path) -> io::Result<String> {
    // Git, the grader and `watch` itself ignore cargo's folder.
    let target = folder.join("target");
    fs_err::create_dir_all(&target)?;
    let path = target.join("diagram.html");
    cache::write_atomically(&path, page.as_bytes())?;

    let address = format!("file://{}#{anchor}", std::path::absolute(&path)?.display());

    // Without a desktop, `xdg-open` would start a text browser in this terminal.
    if env::var_os("DISPLAY")
        .or(env::var_os("WAYLAND_DISPLAY"))
        .is_some()
    {
        let mut browser = Command::new("xdg-open");
        browser
            .arg(&address)
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .stderr(Stdio::null());
        thread::spawn(move || browser.status());
    }
    Ok(tr!(
        "watch-diagram",
        check = anchor,
        address = path.display()
    ))
}
