//! Runs copydetect through `compare.py`. Its own command line has no machine-readable output.

use std::ffi::OsStr;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::{env, io};

use serde::Deserialize;
use tokio::process::Command;

use super::SimilarityError;
use super::corpus::Corpus;
use moulinette_host::{scheduler, signals};

/// The results for one corpus.
#[derive(Debug, Deserialize)]
pub(super) struct Comparison {
    /// The most similar pairs, in descending order.
    pub pairs: Vec<[Side; 2]>,
    /// Documents with almost nothing besides the starter code.
    pub trivial: Vec<usize>,
    /// Documents that exceeded a resource limit.
    pub skipped: Vec<usize>,
}

/// One document of a pair.
#[derive(Debug, Deserialize)]
pub(super) struct Side {
    pub document: usize,
    /// The share of its code, from 0 to 1, that the other document has too.
    pub share: f64,
    /// The matching lines, counted from 0 through all its files.
    pub passages: Vec<Range<usize>>,
}

pub(super) struct Copydetect {
    python: PathBuf,
    script: PathBuf,
}

impl Copydetect {
    /// Writes the script into `scratch`, and checks that it can import copydetect.
    pub fn locate(python: Option<&Path>, scratch: &Path) -> Result<Self, SimilarityError> {
        let tool = Self {
            python: python.map_or_else(default_python, Path::to_owned),
            // With `python -c`, modules would be imported from the working directory.
            script: scratch.join("compare.py"),
        };
        fs_err::write(&tool.script, include_str!("compare.py"))?;
        match tool.run(&[]) {
            Ok(_) => Ok(tool),
            Err(error) => Err(SimilarityError::Missing(format!(
                "cannot run copydetect with `{}`: {error}",
                tool.python.display()
            ))),
        }
    }

    pub fn compare(&self, corpus: &Corpus, pairs: u16) -> io::Result<Comparison> {
        let (count, pairs) = (corpus.authors.len().to_string(), pairs.to_string());
        let output = self
            .run(&[corpus.folder.as_ref(), count.as_ref(), pairs.as_ref()])
            .map_err(|error| {
                io::Error::other(format!("copydetect failed on {}: {error}", corpus.exercise))
            })?;
        Ok(serde_json::from_slice(&output)?)
    }

    fn run(&self, args: &[&OsStr]) -> io::Result<Vec<u8>> {
        let mut command = Command::new(&self.python);
        // Fingerprints use Python's `hash`, which is random by default.
        command
            .arg(&self.script)
            .args(args)
            .env("PYTHONHASHSEED", "0");
        let finished = async { command.kill_on_drop(true).output().await };
        let output = scheduler::block_on(signals::token().run_until_cancelled(finished));
        let output = output.ok_or(io::ErrorKind::Interrupted)??;
        if output.status.success() {
            return Ok(output.stdout);
        }
        let reason = String::from_utf8_lossy(&output.stderr)
            .lines()
            .last()
            .map(str::to_owned);
        Err(io::Error::other(
            reason.unwrap_or_else(|| output.status.to_string()),
        ))
    }
}

/// Returns the interpreter next to the `copydetect` program, where pipx and virtual environments
/// put it, or else `python3`.
fn default_python() -> PathBuf {
    env::split_paths(&env::var_os("PATH").unwrap_or_default())
        .filter_map(|folder| folder.join("copydetect").canonicalize().ok())
        .map(|program| program.with_file_name("python3"))
        .find(|python| python.is_file())
        .unwrap_or_else(|| "python3".into())
}
