//! Runs git within limits on time and size.

use std::fs::File;
use std::io::{self, Read, Seek};
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::time::{Duration, Instant};
use std::{env, thread};

use nix::sys::signal::{Signal, killpg};
use nix::unistd::Pid;

use moulinette_host::signals;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_report::escape;

/// The most that one call may print, or add to a repository, in MiB.
const MAX_MIB: u64 = 512;
/// The most characters of git's message that are quoted.
const MAX_MESSAGE_CHARS: usize = 300;
/// The transports that run no program which an address names.
const PROTOCOLS: &str = "file:git:http:https:ssh";
/// The variables with which a hook that calls moulinette would redirect git to its own repository.
const LOCAL_VARIABLES: [&str; 5] = [
    "GIT_ALTERNATE_OBJECT_DIRECTORIES",
    "GIT_COMMON_DIR",
    "GIT_OBJECT_DIRECTORY",
    "GIT_QUARANTINE_PATH",
    "GIT_WORK_TREE",
];

/// A call of git on a bare repository that moulinette has created.
pub(crate) struct Git {
    command: Command,
    git_dir: PathBuf,
}

/// The reason why a call of git gave no result.
#[derive(Debug, thiserror::Error)]
pub(crate) enum GitError {
    /// Git has failed with this output.
    #[error("git: {0}")]
    Failed(String),
    #[error("git took more than {0:?}")]
    TimedOut(Duration),
    #[error("git wrote more than {MAX_MIB} MiB")]
    TooLarge,
    /// Git is missing, the disk has failed, or the user has interrupted the run.
    #[error(transparent)]
    Host(#[from] io::Error),
}

impl GitError {
    /// Says what is wrong with the repository. `clean` removes what git's output must not show.
    ///
    /// # Errors
    ///
    /// Fails if the host is at fault.
    pub(crate) fn describe(self, clean: impl Fn(&str) -> String) -> io::Result<Message> {
        match self {
            Self::Failed(output) => {
                let output = clean(&output);

                // The refusal to ask for a password is ours, and git's next line names the cause.
                let is_telling = |line: &&str| !line.trim().is_empty() && !line.contains("askpass");
                let lines = output.lines().filter(is_telling);
                let start = Vec::from_iter(lines.take(2)).join(" ");
                let text = escape::truncate(&escape::line(&start), MAX_MESSAGE_CHARS);
                Ok(Message::from(text))
            }
            Self::TimedOut(limit) => {
                let seconds = limit.as_secs().to_string();
                Ok(msg!("remark-git-time", count = seconds))
            }
            Self::TooLarge => Ok(msg!("remark-git-size", mib = MAX_MIB.to_string())),
            Self::Host(error) => Err(error),
        }
    }
}

impl Git {
    /// Prepares a call that only reads or creates the repository at the absolute path `git_dir`, and
    /// so needs none of the user's settings.
    pub(crate) fn local(git_dir: &Path) -> Self {
        let mut command = Command::new("git");
        command
            .env_clear()
            .envs(env::var_os("PATH").map(|path| ("PATH", path)))
            .env("GIT_CONFIG_NOSYSTEM", "1")
            .current_dir(git_dir);
        Self::new(command, git_dir)
    }

    /// Prepares a call that talks to a server, with the user's keys and credentials. Relative
    /// addresses start in `folder`.
    pub(super) fn remote(git_dir: &Path, folder: &Path) -> Self {
        let mut command = Command::new("git");
        command
            .args(["-c", "core.hooksPath=/dev/null"])
            .args(["-c", "gc.auto=0", "-c", "maintenance.auto=false"])
            // A single pack can be measured while it arrives.
            .args(["-c", "fetch.unpackLimit=1"])
            .env("GIT_ALLOW_PROTOCOL", PROTOCOLS)
            .env("GIT_NO_LAZY_FETCH", "1")
            .env("LC_ALL", "C")
            .current_dir(folder);
        for name in LOCAL_VARIABLES {
            command.env_remove(name);
        }

        // Several calls run at once, so none may ask at the terminal.
        command.env("GIT_TERMINAL_PROMPT", "0");
        command.env("SSH_ASKPASS_REQUIRE", "force");
        if env::var_os("SSH_ASKPASS").is_none() {
            command.env("SSH_ASKPASS", "false");
        }
        Self::new(command, git_dir)
    }

    fn new(mut command: Command, git_dir: &Path) -> Self {
        // A group of its own lets a limit end git's helpers too.
        command
            .env("GIT_DIR", git_dir)
            .stdin(Stdio::null())
            .process_group(0);
        let git_dir = git_dir.to_owned();
        Self { command, git_dir }
    }

    /// Gives git `file` as its standard input.
    pub(super) fn with_input(mut self, file: File) -> Self {
        self.command.stdin(file);
        self
    }

    /// Like [`Self::run`], but returns the output as text.
    pub(crate) fn read(self, arguments: &[&str], limit: Duration) -> Result<String, GitError> {
        Ok(read_text(self.run(arguments, limit)?)?)
    }

    /// Runs git with `arguments` for at most the time `limit`, and returns a file with its output.
    pub(super) fn run(mut self, arguments: &[&str], limit: Duration) -> Result<File, GitError> {
        let mut output = tempfile::tempfile()?;
        let mut errors = tempfile::tempfile()?;
        let initial_bytes = self.measure_packs();
        let spawned = self
            .command
            .args(arguments)
            .stdout(output.try_clone()?)
            .stderr(errors.try_clone()?)
            .spawn();
        let mut child = spawned
            .map_err(|error| io::Error::new(error.kind(), format!("cannot run git: {error}")))?;

        let measure = || -> io::Result<u64> {
            let fetched = self.measure_packs().saturating_sub(initial_bytes);
            Ok(fetched + output.metadata()?.len() + errors.metadata()?.len())
        };
        let waited = wait(&mut child, limit, measure);
        if waited.is_err() {
            // This fails only if the group has just ended.
            let _ = killpg(Pid::from_raw(child.id().cast_signed()), Signal::SIGKILL);
            child.wait()?;
        }

        if !waited?.success() {
            errors.rewind()?;
            return Err(GitError::Failed(read_text(errors)?));
        }
        output.rewind()?;
        Ok(output)
    }

    /// Returns the size of the repository's packs, in bytes.
    fn measure_packs(&self) -> u64 {
        let entries = self.git_dir.join("objects/pack").read_dir();
        let files = entries.into_iter().flatten().flatten();
        files
            .flat_map(|file| file.metadata())
            .map(|it| it.len())
            .sum()
    }
}

/// Waits until `child` ends, or exceeds a limit. `measure` returns the bytes that it has written.
fn wait(
    child: &mut Child,
    limit: Duration,
    measure: impl Fn() -> io::Result<u64>,
) -> Result<ExitStatus, GitError> {
    let start = Instant::now();
    loop {
        if let Some(status) = child.try_wait()? {
            return Ok(status);
        }
        if signals::received().is_some() {
            return Err(GitError::Host(io::ErrorKind::Interrupted.into()));
        }
        if start.elapsed() > limit {
            return Err(GitError::TimedOut(limit));
        }
        if measure()? > MAX_MIB << 20 {
            return Err(GitError::TooLarge);
        }

        // Most calls take milliseconds, and a few take minutes.
        let pause = start.elapsed() / 8;
        thread::sleep(pause.clamp(Duration::from_millis(1), Duration::from_millis(50)));
    }
}

fn read_text(mut file: File) -> io::Result<String> {
    let mut bytes = Vec::new();
    file.read_to_end(&mut bytes)?;
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}

#[cfg(test)]
mod tests {
    use std::net::TcpListener;

    use super::*;

    #[test]
    fn a_silent_server_ends_at_the_time_limit() {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = format!("git://{}/example", listener.local_addr().unwrap());
        let folder = tempfile::tempdir().unwrap();

        let git = Git::remote(folder.path(), folder.path());
        let result = git.read(&["ls-remote", &address], Duration::from_millis(100));

        assert!(matches!(result, Err(GitError::TimedOut(_))), "{result:?}");
    }
}
