//! Measures a course that has only public tests and no dependencies: its first grading against an
//! older build, and later gradings against `cargo test`.

use std::collections::HashSet;
use std::fs::{self, Permissions};
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::path::{Path, PathBuf};
use std::process::Command;

use clap::Args;
use walkdir::WalkDir;

use crate::clock::{self, Usage};
use crate::table::median;
use crate::{Result, busy, print_table, program};

/// The ID of the exercise, in both courses.
const ID: &str = "example";

/// The number of tests in the adopted course.
const TESTS: u32 = 20;

#[derive(Args)]
pub struct NewCourse {
    /// The older moulinette program, in the same profile as --program
    other_program: PathBuf,
    /// The moulinette program [default: a release build of this checkout]
    #[arg(long)]
    program: Option<PathBuf>,
    /// Number of changed submissions per course
    #[arg(long, default_value_t = 9)]
    runs: usize,
}

/// A program with a folder of its own, for a course, a student's repository and a cache.
struct Subject {
    program: PathBuf,
    home: tempfile::TempDir,
}

impl Subject {
    fn new(program: &Path) -> Result<Self> {
        let home = tempfile::tempdir_in(crate::work()?)?;
        fs::set_permissions(&home, Permissions::from_mode(0o755))?;
        let program = program.canonicalize()?;
        Ok(Self { program, home })
    }

    fn path(&self, name: &str) -> PathBuf {
        self.home.path().join(name)
    }

    fn run(&self, arguments: &str) -> Result<Usage> {
        let mut command = Command::new(&self.program);
        command.args(arguments.split(' ')).current_dir(&self.home);
        Ok(clock::run(command.env("MOULINETTE_CACHE", self.path("cache")))?.0)
    }

    /// Writes a version of the solution that has never been graded or compiled.
    fn submit(&self, version: usize) -> Result<()> {
        let solution = fs::read_to_string(self.path(&format!("course/reference/{ID}/src/lib.rs")))?;
        let change =
            format!("\n/// The version.\npub fn version() -> usize {{\n    {version}\n}}\n");
        let path = self.path(&format!("work/{ID}/src/lib.rs"));
        Ok(fs::write(path, solution + &change)?)
    }

    fn grade(&self) -> Result<Usage> {
        self.run("grade work --course course --quiet --fail-under 100")
    }

    /// Returns the usage of a grading with an empty cache, and the cache's size afterwards in MB.
    fn grade_first(&self) -> Result<(Usage, f64)> {
        self.run("init work --course course")?;
        self.submit(0)?;
        let cache = self.path("cache");
        if cache.exists() {
            fs::remove_dir_all(&cache)?;
        }
        let used = self.grade()?;
        let mut inodes = HashSet::new();
        let mut bytes = 0;
        for entry in WalkDir::new(cache) {
            let file = entry?.metadata()?;
            if file.is_file() && inodes.insert(file.ino()) {
                bytes += file.len();
            }
        }
        Ok((used, bytes as f64 / 1e6))
    }

    /// Grades `runs` changed submissions, and runs `cargo test` on each with a warm target.
    fn compare_with_cargo(&self, label: &str, runs: usize) -> Result<String> {
        let cargo_test = || {
            let mut cargo = Command::new("cargo");
            cargo.args(["test", "--quiet", "--target-dir", "target"]);
            clock::run(
                cargo
                    .current_dir(self.path("work"))
                    .env_remove("CARGO_INCREMENTAL"),
            )
            .map(|(used, _)| used)
        };
        cargo_test()?;
        let mut cargo = Vec::new();
        let mut graded = Vec::new();
        for version in 1..=runs {
            self.submit(version)?;
            cargo.push(cargo_test()?);
            graded.push(self.grade()?);
        }
        let medians = |part: fn(&Usage) -> f64| {
            [&cargo, &graded].map(|all| median(all.iter().map(part).collect()))
        };
        Ok(
            format!("changed submission, {label}, against `cargo test`\n")
                + &row("wall s", medians(|used| used.wall), Some(1.0))
                + &row("cpu s", medians(|used| used.cpu), None),
        )
    }

    /// Adopts a crate whose tests are in one file of `tests/`.
    fn adopt(&self) -> Result<()> {
        let manifest = format!("[package]\nname = \"{ID}\"\nedition = \"2024\"\n\n[workspace]\n");
        let test = |n| {
            format!(
                "#[test]\nfn sum_to_{n}() {{\n    assert_eq!({ID}::sum({n}), {n} * ({n} + 1) / 2);\n}}\n"
            )
        };
        let tests: String = (1..=TESTS).map(test).collect();
        for (folder, body) in [("starter", "n - n"), ("solution", "(1..=n).sum()")] {
            let library = format!("pub fn sum(n: u32) -> u32 {{\n    {body}\n}}\n");
            for (name, text) in [
                ("Cargo.toml", &manifest),
                ("src/lib.rs", &library),
                ("tests/sum.rs", &tests),
            ] {
                let path = self.path(&format!("{folder}/{ID}/{name}"));
                fs::create_dir_all(path.parent().ok_or("a file is in a folder")?)?;
                fs::write(path, text)?;
            }
        }
        self.run("new course course --starters starter --solutions solution")?;
        Ok(())
    }
}

impl NewCourse {
    /// Measures and prints.
    pub fn run(&self) -> Result<()> {
        let program = self.program.clone().map_or_else(program::build, Ok)?;
        eprintln!("load {}", busy());
        let old = Subject::new(&self.other_program)?;
        let new = Subject::new(&program)?;
        old.run("new course course")?;
        // Both grade the very same files.
        std::os::unix::fs::symlink(old.path("course"), new.path("course"))?;
        let (before, old_size) = old.grade_first()?;
        let (after, new_size) = new.grade_first()?;
        print_table(&format!(
            "first grading, against the other program\n{}{}{}",
            row("wall s", [before.wall, after.wall], None),
            row("cpu s", [before.cpu, after.cpu], Some(0.1)),
            row("cache MB", [old_size, new_size], Some(0.1)),
        ))?;
        print_table(&new.compare_with_cargo("the example of `new course`", self.runs)?)?;
        let adopted = Subject::new(&program)?;
        adopted.adopt()?;
        adopted.grade_first()?;
        let label = format!("an adopted crate with {TESTS} tests");
        Ok(print_table(
            &adopted.compare_with_cargo(&label, self.runs)?,
        )?)
    }
}

/// Formats the other's figure, ours and their ratio, with the largest ratio that meets the target.
pub fn row(unit: &str, [other, ours]: [f64; 2], target: Option<f64>) -> String {
    let ratio = ours / other;
    let verdict = target.map_or_else(String::new, |most| {
        format!(
            "  <= {most} {}",
            if ratio <= most { "met" } else { "NOT MET" }
        )
    });
    format!("  {unit:<9} theirs {other:>8.3}  ours {ours:>8.3}  ratio {ratio:.3}{verdict}\n")
}
