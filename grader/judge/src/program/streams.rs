//! The standard streams of a judge, which carry the grader's request and the events.
//!
//! Nothing here is generic, so that it is compiled once for all judges.

use std::fs::File;
use std::io::{self, Write};
use std::os::fd::AsFd;

use super::error::JudgeError;
use crate::wire::{Event, Request};

pub(super) fn read_request() -> Result<Request, JudgeError> {
    Ok(serde_json::from_reader(io::stdin().lock())?)
}

/// The judge's standard output, on which it sends its results to the grader as events.
pub(super) struct Events(File);

impl Events {
    /// Reserves standard output for events. The reference runs in this process and may print, so
    /// its output is redirected to `/dev/null`.
    pub(super) fn take_standard_output() -> io::Result<Self> {
        let original = io::stdout().as_fd().try_clone_to_owned()?;
        let null = File::options().write(true).open("/dev/null")?;
        nix::unistd::dup2_stdout(null)?;
        Ok(Self(File::from(original)))
    }

    /// Writes `event` as one line of JSON.
    pub(super) fn emit(&mut self, event: &Event) -> Result<(), JudgeError> {
        let mut line = serde_json::to_vec(event)?;
        line.push(b'\n');
        Ok(self.0.write_all(&line)?)
    }
}
