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

/// The maximum number of ranked pairs per exercise.
pub(super) const MAX_PAIRS: usize = 20;

/// The results of comparing all solutions of one exercise with each other.
#[derive(Debug, Deserialize)]
pub(super) struct Comparison {
    /// The most similar pairs of solutions, the most similar first.
    pub(super) pairs: Vec<[Side; 2]>,
    /// The numbers of the solutions that have almost nothing besides the starter code.
    pub(super) trivial: Vec<usize>,
    /// The numbers of the solutions that were not compared, because they exceeded a resource limit.
    pub(super) skipped: Vec<usize>,
}

/// One of the two solutions in a similar pair.
#[derive(Debug, Deserialize)]
pub(super) struct Side {
    pub(super) document: usize,
    /// The fraction of this solution's code, from 0 to 1, that the other solution has too.
    pub(super) share: f64,
    /// The ranges of matching lines. Lines are counted from 0, through all files of the solution.
    pub(super) passages: Vec<Range<usize>>,
}

pub(super) struct Copydetect {
    python: PathBuf,
    script: PathBuf,
}

impl Copydetect {
    /// Finds a Python interpreter, writes `compare.py` into the folder `scratch`, and checks that
    /// the script can import copydetect.
    pub(super) fn locate(scratch: &Path) -> Result<Self, SimilarityError> {
        let python = find_python();

        // With `python -c`, modules would be imported from the working directory.
        let script = scratch.join("compare.py");
        fs_err::write(&script, include_str!("compare.py"))?;

        let tool = Self { python, script };
        match tool.run(&[]) {
            Ok(_) => Ok(tool),
            Err(error) => Err(SimilarityError::Missing {
                python: tool.python,
                error,
            }),
        }
    }

    /// Finds the most similar pairs among the solutions of one exercise in `corpus`, up to
    /// [`MAX_PAIRS`] pairs.
    pub(super) fn compare(&self, corpus: &Corpus) -> Result<Comparison, SimilarityError> {
        let documents = corpus.authors.len().to_string();
        let pairs = MAX_PAIRS.to_string();
        let json = self
            .run(&[corpus.folder.as_ref(), documents.as_ref(), pairs.as_ref()])
            .map_err(|error| SimilarityError::Failed {
                exercise: corpus.exercise.clone(),
                error,
            })?;

        let comparison = serde_json::from_slice(&json).map_err(io::Error::from)?;
        Ok(comparison)
    }

    /// Runs `compare.py`, the script that calls copydetect, with `args`, and returns its standard
    /// output. The script is killed if this process is interrupted.
    fn run(&self, args: &[&OsStr]) -> io::Result<Vec<u8>> {
        let mut command = Command::new(&self.python);
        command.arg(&self.script).args(args).kill_on_drop(true);
        // Fingerprints use Python's `hash`, which is random by default.
        command.env("PYTHONHASHSEED", "0");

        // Tokio must start the process inside its runtime.
        let run = async { command.output().await };
        let Some(finished) = scheduler::block_on(signals::token().run_until_cancelled(run)) else {
            return Err(io::ErrorKind::Interrupted.into());
        };
        let output = finished?;
        if output.status.success() {
            return Ok(output.stdout);
        }

        // The last line names Python's exception.
        match String::from_utf8_lossy(&output.stderr).lines().last() {
            Some(line) => Err(io::Error::other(line)),
            None => Err(io::Error::other(output.status.to_string())),
        }
    }
}

/// Returns the interpreter next to the `copydetect` program, where pipx and virtual environments
/// put it, or else `python3`.
fn find_python() -> PathBuf {
    let search_path = env::var_os("PATH").unwrap_or_default();
    for folder in env::split_paths(&search_path) {
        let Ok(program) = folder.join("copydetect").canonicalize() else {
            continue;
        };
        let python = program.with_file_name("python3");
        if python.is_file() {
            return python;
        }
    }
    PathBuf::from("python3")
}
