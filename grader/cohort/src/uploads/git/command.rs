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

use super::address::{Address, Login};
use moulinette_host::signals;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_report::escape;

/// The most that one call may print, or add to a repository, in MiB.
const MAX_MIB: u64 = 512;
/// The most characters of git's message that are quoted. A server can send any number.
const MAX_MESSAGE_CHARS: usize = 4000;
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

/// A credential helper that answers with the login in its environment, which other users of the host
/// cannot read. `printf` is part of the shell, so it has no command line either.
///
/// For a user without a password, the helpers of the account are asked. If they know none, the
/// user is a token.
const LOGIN_HELPER: &str = r#"!answer() {
    test "$1" = get || return 0
    if test -z "$MOULINETTE_GIT_PASSWORD"; then
        { cat; printf 'username=%s\n' "$MOULINETTE_GIT_USER"; } |
            GIT_CONFIG_PARAMETERS= git credential fill 2>/dev/null && return
    fi
    printf 'username=%s\npassword=%s\n' "$MOULINETTE_GIT_USER" "$MOULINETTE_GIT_PASSWORD"
}; answer"#;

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
    #[error("git took more than the limit of {0:?}")]
    TimedOut(Duration),
    #[error("git wrote more than the limit of {MAX_MIB} MiB")]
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
            Self::Failed(output) => Ok(quote(&clean(&output))),
            Self::TimedOut(limit) => {
                let seconds = limit.as_secs().to_string();
                Ok(msg!("remark-git-time", count = seconds))
            }
            Self::TooLarge => Ok(msg!("remark-git-size", mib = MAX_MIB.to_string())),
            Self::Host(error) => Err(error),
        }
    }
}

/// Returns all that git has said in `output`, on one line.
fn quote(output: &str) -> Message {
    // The refusal to ask for a password is ours, and git's next line names the cause.
    let is_telling = |line: &&str| !line.is_empty() && !line.contains("askpass");
    let lines = output.lines().map(str::trim).filter(is_telling);
    let text = escape::line(&Vec::from_iter(lines).join(" "));

    // Git's own reason comes after whatever the server has sent.
    let excess = text.chars().count().saturating_sub(MAX_MESSAGE_CHARS);
    if excess == 0 {
        return Message::from(text);
    }
    let end = String::from_iter(text.chars().skip(excess));
    let count = MAX_MESSAGE_CHARS.to_string();
    msg!("remark-git-long-message", count = count, text = end)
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

    /// Prepares a call that talks to the server of `address`, with the password in that address, or
    /// else with the user's keys and credentials. The call's arguments name [`Address::public`].
    /// Relative addresses start in `folder`.
    pub(super) fn remote(git_dir: &Path, folder: &Path, address: &Address) -> Self {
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
        if let Some(login) = &address.login {
            offer_login(&mut command, login);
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

        let status = waited?;
        if !status.success() {
            errors.rewind()?;
            let mut reason = read_text(errors)?;

            // A limit of the host, such as one on memory, ends git without a word.
            if status.code().is_none() || reason.trim().is_empty() {
                reason += &status.to_string();
            }
            return Err(GitError::Failed(reason));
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

/// Makes the git of `command` answer with `login` when its server asks for a password.
fn offer_login(command: &mut Command, login: &Login) {
    // The empty value turns off the user's helpers, which would answer first, and store the password.
    let setting = format!("credential.{}.helper", login.server);
    command
        .args(["-c", &format!("{setting}=")])
        .args(["-c", &format!("{setting}={LOGIN_HELPER}")])
        .env("MOULINETTE_GIT_USER", &login.user)
        .env("MOULINETTE_GIT_PASSWORD", &login.password);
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
        let address = Address::parse(&address).unwrap();
        let folder = tempfile::tempdir().unwrap();

        let git = Git::remote(folder.path(), folder.path(), &address);
        let result = git.read(&["ls-remote", &address.public], Duration::from_millis(100));

        assert!(matches!(result, Err(GitError::TimedOut(_))), "{result:?}");
    }

    /// Returns what git would send to `server` in a call for `address`, if the user's own helper
    /// knows only a password of `bob`.
    fn fill_credentials(address: &str, server: &str) -> Option<String> {
        let folder = tempfile::tempdir().unwrap();
        let [settings, known, request] =
            ["settings", "known", "request"].map(|name| folder.path().join(name));
        let helper = format!("[credential]\nhelper = store --file {}", known.display());
        fs_err::write(&settings, helper).unwrap();
        fs_err::write(known, "https://bob:stored@host\n").unwrap();
        fs_err::write(&request, format!("url={server}\n")).unwrap();

        let address = Address::parse(address).unwrap();
        let mut git = Git::remote(folder.path(), folder.path(), &address);
        git.command.env("GIT_CONFIG_GLOBAL", settings);
        git.command.env("GIT_CONFIG_NOSYSTEM", "1");
        git.command.env_remove("GIT_ASKPASS");
        let git = git.with_input(File::open(request).unwrap());
        let answer = git.read(&["credential", "fill"], Duration::from_secs(30));
        Some(Vec::from_iter(answer.ok()?.lines().skip(2)).join(" "))
    }

    #[test]
    fn only_the_server_of_an_address_gets_its_login() {
        for (address, login) in [
            (
                "https://bob:$a'%20\\n@host/a",
                "username=bob password=$a' \\n",
            ),
            ("https://bob@host/a", "username=bob password=stored"),
            ("https://token@host/a", "username=token password="),
        ] {
            assert_eq!(fill_credentials(address, "https://host/a").unwrap(), login);
            assert_eq!(fill_credentials(address, "https://other/a"), None);
        }
    }

    #[test]
    fn the_whole_reason_is_quoted_and_a_flood_keeps_its_end() {
        let reason = "fatal: dubious ownership\nTo add an exception, call:\n\n\tgit config a b\n";
        let whole = "fatal: dubious ownership To add an exception, call: git config a b";
        assert_eq!(quote(reason).text, whole);

        let flood = quote(&("remote: é\n".repeat(1000) + reason)).text;
        assert!(flood.ends_with(whole) && flood.contains("4000"), "{flood}");
    }
}
