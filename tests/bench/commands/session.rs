//! One program at one size, in a folder of its own.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::Command;

use clap::ValueEnum;
use moulinette_authoring::samples;
use moulinette_cohort::random_seed;
use moulinette_course::Course;
use tempfile::TempDir;

use crate::clock::{self, Usage};
use crate::program::Program;
use crate::{Result, class, stage};

/// The exercises of a usual submission.
pub const EXERCISES: [&str; 5] = ["ex00", "ex01", "ex02", "ex03", "ex09"];

/// The size of the input.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, ValueEnum)]
pub enum Size {
    Usual,
    /// Ten times the usual size
    Large,
}

/// The folder in which a part runs its commands, and the measurements so far.
pub struct Session<'a> {
    pub course: &'a Course,
    pub size: Size,
    pub program: &'a Program,
    home: TempDir,
    rows: Vec<(String, Usage)>,
}

impl<'a> Session<'a> {
    pub fn new(program: &'a Program, course: &'a Course, size: Size) -> Result<Self> {
        let home = tempfile::tempdir_in(crate::work()?)?;
        // The users of the sandbox must be able to enter.
        fs::set_permissions(&home, Permissions::from_mode(0o755))?;
        Ok(Self {
            course,
            size,
            program,
            home,
            rows: Vec::new(),
        })
    }

    /// Returns the count for this size, given the `usual` count.
    pub fn scale(&self, usual: usize) -> usize {
        match self.size {
            Size::Usual => usual,
            Size::Large => 10 * usual,
        }
    }

    pub fn path(&self, path: impl AsRef<Path>) -> PathBuf {
        self.home.path().join(path)
    }

    pub fn write(&self, path: &str, text: &str) -> Result<()> {
        stage::write(&self.path(path), text.as_bytes())
    }

    pub fn append(&self, path: &str, text: &str) -> Result<()> {
        self.write(path, &(fs::read_to_string(self.path(path))? + text))
    }

    /// Writes the `sample` of the exercise `id` into the submission `folder`.
    pub fn write_sample(&self, folder: &str, id: &str, sample: &str) -> Result<()> {
        let files = samples::files(self.course, &format!("{id}/{sample}"))?;
        class::write(&self.path(folder).join(id), &files)
    }

    /// Edits the exercise `id` in the submission `folder`, so that no cache has its results.
    pub fn edit(&self, folder: &str, id: &str) -> Result<()> {
        let number = random_seed()?;
        let item =
            format!("\n/// Returns a number.\npub fn number_{number}() -> u64 {{ {number} }}\n");
        self.append(&format!("{folder}/{id}/src/lib.rs"), &item)
    }

    /// Returns the command with these `arguments`, which are separated by spaces.
    pub fn command(&self, arguments: &str) -> Command {
        let mut command = self.program.command(&Vec::from_iter(arguments.split(' ')));
        command.current_dir(&self.home);
        command.env("LC_ALL", "C.UTF-8");
        command
    }

    /// Runs a command that must succeed, and gives it no row.
    pub fn run(&self, arguments: &str) -> Result<Usage> {
        Ok(clock::run(&mut self.command(arguments))?.0)
    }

    /// Runs a command that must succeed, as the row `name`.
    pub fn time(&mut self, name: &str, arguments: &str) -> Result<()> {
        let usage = self.run(arguments)?;
        self.record(name, usage);
        Ok(())
    }

    /// Adds the row `name`, whose first word is the command.
    pub fn record(&mut self, name: &str, usage: Usage) {
        eprintln!("{:>8.2} s {:>8.2} CPU s  {name}", usage.wall, usage.cpu);
        self.rows.push((name.to_owned(), usage));
    }

    pub fn into_rows(self) -> Vec<(String, Usage)> {
        self.rows
    }
}

/// Returns the options that select these exercises.
pub fn select(exercises: &[impl AsRef<str>]) -> String {
    let options = exercises.iter().map(|id| format!("-e {}", id.as_ref()));
    Vec::from_iter(options).join(" ")
}
