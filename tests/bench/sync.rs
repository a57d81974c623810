//! Measures what one new upload costs `sync` in a large class, relative to grading it alone.
//!
//! Now and then an upload also rewrites the class page, or adds a whole copy of the state to the
//! history. So the figures are means over enough uploads to include both.
//!
//! With `--weeks`, measures the memory and the requests of a whole term instead.

use std::fs::{self, Permissions};
use std::io::{BufRead, BufReader, Lines};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdout, Command, Stdio};
use std::time::SystemTime;

use clap::Args;
use walkdir::WalkDir;

use crate::program::Measured;
use crate::{Result, clock};
use moulinette_moodle::testing::{Site, StandIn, TOKEN};

mod term;

/// The greatest ratio between the CPU times of `sync` and of `grade`: the known limit of 1.61,
/// and a margin for noise. See `docs/speed.md`.
const MAX_RATIO: f64 = 1.8;

/// The most bytes by which the class may grow, beyond the upload and its results.
const MAX_GROWTH: u64 = 100_000;

/// The unit of the times in `/proc`.
const TICKS_PER_SECOND: f64 = 100.0;

/// The number of tests of the exercise.
const TESTS: u32 = 20;

const MANIFEST: &str = "[package]\nname = \"alpha\"\nversion = \"0.1.0\"\nedition = \"2024\"\n";

#[derive(Args)]
pub struct Sync {
    /// Number of students, who have all uploaded before the clock starts
    #[arg(long, default_value_t = 1000)]
    students: u64,
    /// Number of new uploads, which are measured one at a time
    #[arg(long, default_value_t = 101)]
    runs: u64,
    /// Measure the memory for a term of this many weeks, relative to a single class
    #[arg(long, conflicts_with = "runs", value_parser = clap::value_parser!(u16).range(1..))]
    weeks: Option<u16>,
    /// Another build and its cache directory, for that single class
    #[arg(long, num_args = 2, value_names = ["PROGRAM", "CACHE"], requires = "weeks")]
    against: Vec<PathBuf>,
    #[command(flatten)]
    measured: Measured,
}

impl Sync {
    pub fn run(&self) -> Result<()> {
        let program = self.measured.prepare()?;
        if let Some(weeks) = self.weeks {
            return self.measure_term(&program, weeks);
        }

        let home = tempfile::tempdir_in(crate::work()?)?;
        fs::set_permissions(&home, Permissions::from_mode(0o755))?;
        let command = |arguments: &str| {
            let mut command = program.command(&Vec::from_iter(arguments.split(' ')));
            command.current_dir(&home);
            command.env("MOULINETTE_MOODLE_TOKEN", TOKEN);
            command
        };
        let run =
            |arguments: &str| -> Result<f64> { Ok(clock::run(&mut command(arguments))?.0.cpu) };

        write_crates(home.path(), "alpha")?;
        run("new course course --starters starters --solutions solutions")?;

        let mut site = Site::new(self.students);
        for user in 11..11 + self.students {
            upload(&mut site, user, "alpha", &source(&(user % 3).to_string()));
        }
        let moodle = StandIn::start(site);
        eprintln!("syncing {} students, once", self.students);
        let address = moodle.address();
        run(&format!(
            "sync class --course course --sandbox auto --moodle {address}"
        ))?;
        run("sync class --sandbox auto --grades")?;

        // No work may be in the result cache, not even from an earlier benchmark.
        let start = SystemTime::UNIX_EPOCH.elapsed()?.as_secs();

        // A single run starts the program and reads everything, so it costs more than a poll.
        upload(
            &mut moodle.site(),
            11,
            "alpha",
            &source(&format!("{start} single")),
        );
        let single = run("sync class --sandbox auto")?;

        let mut service = Service::start(command("sync class --sandbox auto --every 1s"))?;
        upload(
            &mut moodle.site(),
            11,
            "alpha",
            &source(&format!("{start} first")),
        );
        service.wait_for_report()?;

        let class = home.path().join("class");
        let first_size = overhead(&class);
        let first_cpu = service.read_cpu()?;
        let mut alone = 0.0;
        for number in 0..self.runs {
            let version = format!("{start} {number}");
            let work = source(&format!("{version} alone"));
            write(home.path(), "work/alpha", &work)?;
            alone += run("grade work --course course --quiet")?;

            let user = 11 + number % self.students;
            upload(&mut moodle.site(), user, "alpha", &source(&version));
            service.wait_for_report()?;
        }

        let alone = alone / self.runs as f64;
        let synced = (service.read_cpu()? - first_cpu) / self.runs as f64;
        let ratio = synced / alone;
        let growth = overhead(&class).saturating_sub(first_size) / self.runs;
        println!(
            "grade: {alone:.3} s of CPU; sync --every: {synced:.3} s, or {ratio:.2} times as much"
        );
        println!("one single run of sync: {single:.3} s");
        println!("growth beyond the upload and its results: {growth} bytes");
        if ratio > MAX_RATIO || growth > MAX_GROWTH {
            return Err(format!("the limits are {MAX_RATIO} times and {MAX_GROWTH} bytes").into());
        }
        Ok(())
    }
}

/// A running `sync --every`, which is killed when it is dropped.
struct Service {
    process: Child,
    log: Lines<BufReader<ChildStdout>>,
}

impl Service {
    fn start(mut command: Command) -> Result<Self> {
        let mut process = command.stdout(Stdio::piped()).spawn()?;
        let stdout = process.stdout.take().expect("the output is piped");
        let log = BufReader::new(stdout).lines();
        Ok(Self { process, log })
    }

    fn wait_for_report(&mut self) -> Result<()> {
        for line in &mut self.log {
            if line?.ends_with("sent the interim report") {
                return Ok(());
            }
        }
        Err("`sync` has ended".into())
    }

    /// Returns the CPU time so far of the process and of its finished children, in seconds.
    fn read_cpu(&self) -> Result<f64> {
        let stat = fs::read_to_string(format!("/proc/{}/stat", self.process.id()))?;
        let after_name = stat.rsplit(") ").next().unwrap_or_default();

        // These are the fields `utime`, `stime`, `cutime` and `cstime` of proc_pid_stat(5).
        let mut ticks = 0.0;
        for field in after_name.split(' ').skip(11).take(4) {
            ticks += field.parse::<f64>()?;
        }
        Ok(ticks / TICKS_PER_SECOND)
    }
}

impl Drop for Service {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

pub fn source(version: &str) -> String {
    format!("// Version {version}.\npub fn double(x: u32) -> u32 {{\n    2 * x\n}}\n")
}

pub fn upload(site: &mut Site, user: u64, name: &str, source: &str) {
    let manifest = MANIFEST.replace("alpha", name);
    site.upload(
        user,
        &[
            (&format!("{name}/Cargo.toml"), &manifest),
            (&format!("{name}/src/lib.rs"), source),
        ],
    );
    site.now += 1;
}

fn write(home: &Path, folder: &str, source: &str) -> Result<()> {
    let name = folder.rsplit('/').next().unwrap_or_default();
    let folder = home.join(folder);
    fs::create_dir_all(folder.join("src"))?;
    fs::write(folder.join("Cargo.toml"), MANIFEST.replace("alpha", name))?;
    Ok(fs::write(folder.join("src/lib.rs"), source)?)
}

/// Writes the starter and the solution of the exercise `name`.
pub fn write_crates(home: &Path, name: &str) -> Result<()> {
    write(
        home,
        &format!("starters/{name}"),
        "pub fn double(_x: u32) -> u32 {\n    1\n}\n",
    )?;
    write(
        home,
        &format!("solutions/{name}"),
        &source("of the teacher"),
    )?;

    let mut tests = String::new();
    for x in 0..TESTS {
        tests += &format!(
            "#[test]\nfn doubles_{x}() {{\n    assert_eq!({name}::double({x}), {x} + {x});\n}}\n"
        );
    }
    fs::create_dir_all(home.join(format!("solutions/{name}/tests")))?;
    Ok(fs::write(
        home.join(format!("solutions/{name}/tests/spec.rs")),
        tests,
    )?)
}

/// Returns the size of the class in `dir` without its uploads and their results, in bytes.
fn overhead(dir: &Path) -> u64 {
    let is_overhead = |entry: &walkdir::DirEntry| {
        !matches!(entry.file_name().to_str(), Some("submissions" | "results"))
    };
    let entries = WalkDir::new(dir).into_iter().filter_entry(is_overhead);
    let metadata = entries.flatten().filter_map(|entry| entry.metadata().ok());
    metadata.map(|it| it.len()).sum()
}
