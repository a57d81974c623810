//! The builds of moulinette that a benchmark runs, each with its cache.

use std::env;
use std::path::{self, Path, PathBuf};
use std::process::Command;

use clap::Args;

use crate::{Result, clock};

/// A build of moulinette and its cache directory.
pub struct Program {
    pub path: PathBuf,
    pub cache: PathBuf,
}

impl Program {
    pub fn new(path: &Path, cache: &Path) -> Result<Self> {
        let found = path.canonicalize();
        Ok(Self {
            path: found.map_err(|error| format!("cannot find `{}`: {error}", path.display()))?,
            cache: cache.canonicalize().or_else(|_| path::absolute(cache))?,
        })
    }

    pub fn command(&self, arguments: &[&str]) -> Command {
        let mut command = Command::new(&self.path);
        command.args(arguments).arg("--cache-dir").arg(&self.cache);
        // Inside this checkout, a build with another version of the course would refuse to grade.
        command.current_dir(env::temp_dir());
        command
    }
}

/// The options that choose the program to measure.
#[derive(Args)]
pub struct Measured {
    /// The program to measure [default: a release build of this checkout]
    #[arg(long)]
    program: Option<PathBuf>,
    /// Its cache directory [default: a folder in TMPDIR, which is kept]
    #[arg(long)]
    cache: Option<PathBuf>,
}

impl Measured {
    /// Returns the program, after building it unless one was given.
    pub fn prepare(&self) -> Result<Program> {
        let cache = self.cache.clone().unwrap_or(crate::work()?.join("cache"));
        Program::new(&self.program.clone().map_or_else(build, Ok)?, &cache)
    }
}

/// The options that choose the program to measure, and the builds to compare it with.
#[derive(Args)]
pub struct Compared {
    #[command(flatten)]
    measured: Measured,
    /// Another build and its cache directory; can be repeated
    #[arg(long, num_args = 2, value_names = ["PROGRAM", "CACHE"])]
    against: Vec<PathBuf>,
}

impl Compared {
    /// Returns the measured program, followed by the others.
    pub fn list(&self) -> Result<Vec<Program>> {
        let mut programs = vec![self.measured.prepare()?];
        for pair in self.against.chunks(2) {
            let other = Program::new(&pair[0], &pair[1])?;
            // It could otherwise reuse the results of an earlier program.
            if programs.iter().any(|program| program.cache == other.cache) {
                return Err(format!("give `{}` a cache of its own", other.path.display()).into());
            }
            programs.push(other);
        }
        Ok(programs)
    }

    /// Like [`Self::list`], and builds each program's kits, with optimised judges.
    pub fn prepare(&self, exercises: &[String]) -> Result<Vec<Program>> {
        let programs = self.list()?;
        for program in &programs {
            eprintln!("building the kits of {}", program.path.display());

            // Writing a handout optimises the judges in every version, as a large class does.
            let handout = tempfile::tempdir()?;
            let mut command = program.command(&["handout"]);
            command.arg(handout.path());
            command.args(exercises.iter().map(|id| format!("--exercise={id}")));
            clock::run(&mut command)?;
        }
        Ok(programs)
    }
}

/// Builds the grader in release mode, in the benchmark's target directory, and returns its path.
fn build() -> Result<PathBuf> {
    let own = env::current_exe()?;
    let target = own
        .parent()
        .and_then(Path::parent)
        .ok_or("this program is in a target directory")?;
    let mut cargo = Command::new(env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    cargo
        .args(["build", "--release", "-p", "moulinette", "--target-dir"])
        .arg(target);
    cargo.current_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/.."));
    if !cargo.status()?.success() {
        return Err("the program could not be built".into());
    }
    Ok(target.join("release/moulinette"))
}
