//! Runs a command that does not end by itself, such as `watch`, and reads its output.

use std::io::{self, BufRead, BufReader, Read};
use std::process::{Child, Command};
use std::sync::mpsc::{self, Receiver};
use std::thread;
use std::time::Duration;

/// The longest wait for a line, which may include building a kit.
const TIMEOUT: Duration = Duration::from_secs(600);

/// A running command, which is killed on drop.
pub struct Watcher {
    pub child: Child,
    lines: Receiver<String>,
}

impl Watcher {
    /// Starts `command`, whose output arrives in `output`.
    pub fn start(mut command: Command, output: impl Read + Send + 'static) -> Self {
        let (sender, lines) = mpsc::channel();
        thread::spawn(move || {
            BufReader::new(output)
                .lines()
                .map_while(Result::ok)
                .try_for_each(|line| sender.send(line))
        });
        super::weak_host::accept(&mut command);
        let child = command
            .args(["--lang", "en"])
            .spawn()
            .expect("the program starts");
        Self { child, lines }
    }

    /// Starts `command` with both outputs connected to a pipe.
    pub fn piped(mut command: Command) -> Self {
        let (reader, writer) = io::pipe().expect("a pipe can be created");
        command
            .stderr(writer.try_clone().expect("it can be cloned"))
            .stdout(writer);
        Self::start(command, reader)
    }

    /// Asserts that the current run prints `texts` in this order, and returns the lines read.
    #[track_caller]
    pub fn expect(&self, texts: &[&str]) -> String {
        let mut seen = String::new();
        let mut at = 0;
        for text in texts {
            while !seen[at..].contains(text) {
                assert!(
                    !seen.contains("Waiting"),
                    "the run ended without `{text}`:\n{seen}"
                );
                match self.lines.recv_timeout(TIMEOUT) {
                    Ok(line) => seen += &(line + "\n"),
                    Err(error) => panic!("no `{text}` ({error}):\n{seen}"),
                }
            }
            at += seen[at..].find(text).expect("it was just found") + text.len();
        }
        seen
    }
}

impl Drop for Watcher {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
