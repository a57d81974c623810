//! Compares a run of `cohort --term` that finds no new commit with a loop of `git fetch`.

use std::fs;
use std::path::Path;
use std::process::Command;
use std::time::Instant;

use clap::Args;

use crate::program::Measured;
use crate::{Result, clock, git_server};

/// The number of pairs of measurements, of which the median counts.
const RUNS: usize = 5;

const ASSIGNMENT: &str = "
[late]
percent_per_day = 10

[[assignment]]
name = 'week-1'
exercises = ['example']
due = 2020-01-01T00:00:00Z
";

#[derive(Args)]
pub struct Collect {
    /// Number of repositories
    #[arg(long, default_value_t = 100)]
    students: usize,
    /// Fetch by path, and not from `git daemon` on the loopback interface
    #[arg(long)]
    by_path: bool,
    #[command(flatten)]
    measured: Measured,
}

impl Collect {
    pub fn run(&self) -> Result<()> {
        let program = self.measured.prepare()?;
        let scratch = tempfile::tempdir_in(crate::work()?)?;
        let root = scratch.path();
        let moulinette =
            |arguments: &[&str]| clock::run(program.command(arguments).current_dir(root));

        moulinette(&["new", "course", "course"])?;
        let rules = root.join("course/rubrics/course.toml");
        fs::write(&rules, fs::read_to_string(&rules)? + ASSIGNMENT)?;
        self.create_repositories(root)?;
        let first = [
            "cohort",
            "--term",
            "term",
            "--course",
            "course",
            "--roster",
            "list.csv",
            "--confirm",
        ];
        moulinette(&first)?;

        let mut pairs = Vec::new();
        for _ in 0..RUNS {
            let start = Instant::now();
            for student in 0..self.students {
                git(
                    &root.join(format!("clones/{student}")),
                    &["fetch", "--quiet"],
                )?;
            }
            let loop_seconds = start.elapsed().as_secs_f64();

            let (usage, _) = moulinette(&["cohort", "--term", "term"])?;
            pairs.push((usage.wall, loop_seconds));
        }

        pairs.sort_by(|a, b| (a.0 / a.1).total_cmp(&(b.0 / b.1)));
        let (ours, theirs) = pairs[RUNS / 2];
        println!(
            "cohort --term: {ours:.2} s; git fetch: {theirs:.2} s; ratio {:.2}",
            ours / theirs
        );
        if ours > theirs {
            return Err("collecting is slower than the loop".into());
        }
        Ok(())
    }

    /// Creates a repository with a solution for each student, a clone of each, and the list.
    fn create_repositories(&self, root: &Path) -> Result<()> {
        let server = root.join("server");
        let prefix = if self.by_path {
            server.display().to_string()
        } else {
            git_server::serve(&server)?
        };

        let mut list = "id,repository\n".to_owned();
        for student in 0..self.students {
            let repository = server.join(student.to_string());
            fs::create_dir_all(repository.join("example/src"))?;
            fs::write(
                repository.join("README.md"),
                format!("Example student {student}"),
            )?;
            let solution = root.join("course/reference/example/src/lib.rs");
            fs::copy(solution, repository.join("example/src/lib.rs"))?;

            git(&repository, &["init", "--quiet"])?;
            git(&repository, &["add", "--all"])?;
            git(&repository, &["commit", "--quiet", "--message=Example"])?;

            let address = format!("{prefix}/{student}");
            git(
                root,
                &["clone", "--quiet", &address, &format!("clones/{student}")],
            )?;
            list += &format!("example-{student},{address}\n");
        }
        Ok(fs::write(root.join("list.csv"), list)?)
    }
}

pub fn git(folder: &Path, arguments: &[&str]) -> Result<()> {
    let mut command = Command::new("git");
    command.args([
        "-c",
        "user.name=Example",
        "-c",
        "user.email=student@example.org",
    ]);
    let output = command.args(arguments).current_dir(folder).output()?;
    if !output.status.success() {
        return Err(clock::describe_failure(&command, &output).into());
    }
    Ok(())
}
