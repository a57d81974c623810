//! Measures what one new upload costs `sync` in a large class, relative to grading it alone.
//!
//! Now and then an upload also rewrites the class page, or adds a whole copy of the state to the
//! history. So the figures are means over enough uploads to include both.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::time::SystemTime;

use clap::Args;
use walkdir::WalkDir;

use crate::program::Measured;
use crate::{Result, clock};
use moulinette_moodle::testing::{Site, StandIn, TOKEN};

/// The greatest ratio between the CPU times of `sync` and of `grade`.
const MAX_RATIO: f64 = 1.3;

/// The most bytes by which the class may grow, beyond the upload and its results.
const MAX_GROWTH: u64 = 100_000;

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
    #[command(flatten)]
    measured: Measured,
}

impl Sync {
    pub fn run(&self) -> Result<()> {
        let program = self.measured.prepare()?;
        let home = tempfile::tempdir_in(crate::work()?)?;
        fs::set_permissions(&home, Permissions::from_mode(0o755))?;
        let run = |arguments: &str| -> Result<f64> {
            let mut command = program.command(&Vec::from_iter(arguments.split(' ')));
            command
                .current_dir(&home)
                .env("MOULINETTE_MOODLE_TOKEN", TOKEN);
            Ok(clock::run(&mut command)?.0.cpu)
        };

        write_crates(home.path())?;
        run("new course course --starters starters --solutions solutions")?;

        let mut site = Site::new(self.students);
        for user in 11..11 + self.students {
            upload(&mut site, user, &source(&(user % 3).to_string()));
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
        let class = home.path().join("class");
        let first_size = overhead(&class);
        let mut alone = 0.0;
        let mut synced = 0.0;
        for number in 0..self.runs {
            let version = format!("{start} {number}");
            let work = source(&format!("{version} alone"));
            write(home.path(), "work/alpha", &work)?;
            alone += run("grade work --course course --quiet")?;

            let user = 11 + number % self.students;
            upload(&mut moodle.site(), user, &source(&version));
            synced += run("sync class --sandbox auto")?;
        }

        let alone = alone / self.runs as f64;
        let synced = synced / self.runs as f64;
        let ratio = synced / alone;
        let growth = overhead(&class).saturating_sub(first_size) / self.runs;
        println!("grade: {alone:.3} s of CPU; sync: {synced:.3} s, or {ratio:.2} times as much");
        println!("growth beyond the upload and its results: {growth} bytes");
        if ratio > MAX_RATIO || growth > MAX_GROWTH {
            return Err(format!("the limits are {MAX_RATIO} times and {MAX_GROWTH} bytes").into());
        }
        Ok(())
    }
}

fn source(version: &str) -> String {
    format!("// Version {version}.\npub fn double(x: u32) -> u32 {{\n    2 * x\n}}\n")
}

fn upload(site: &mut Site, user: u64, source: &str) {
    let files = [("alpha/Cargo.toml", MANIFEST), ("alpha/src/lib.rs", source)];
    site.upload(user, &files);
    site.now += 1;
}

fn write(home: &Path, folder: &str, source: &str) -> Result<()> {
    let folder = home.join(folder);
    fs::create_dir_all(folder.join("src"))?;
    fs::write(folder.join("Cargo.toml"), MANIFEST)?;
    Ok(fs::write(folder.join("src/lib.rs"), source)?)
}

/// Writes the starter and the solution of a course with one exercise.
fn write_crates(home: &Path) -> Result<()> {
    write(
        home,
        "starters/alpha",
        "pub fn double(_x: u32) -> u32 {\n    1\n}\n",
    )?;
    write(home, "solutions/alpha", &source("of the teacher"))?;

    let mut tests = String::new();
    for x in 0..TESTS {
        tests += &format!(
            "#[test]\nfn doubles_{x}() {{\n    assert_eq!(alpha::double({x}), {x} + {x});\n}}\n"
        );
    }
    fs::create_dir_all(home.join("solutions/alpha/tests"))?;
    Ok(fs::write(
        home.join("solutions/alpha/tests/spec.rs"),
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
