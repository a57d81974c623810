//! Grades a class as Slurm job arrays.
//!
//! Slurm is only asked whether tasks are still queued. Its exit statuses are unreliable (an array
//! cancelled while pending succeeds), so the stored results decide what is done.

use std::ffi::OsString;
use std::io;
use std::path::Path;
use std::process::Command;
use std::time::{Duration, Instant};

use fs_err as fs;

use super::{Class, Completion, Upload};
use moulinette_host::signals;

/// The keys of the uploads that each task of the current array grades.
const TASKS: &str = "slurm/tasks.json";
const SCRIPT: &str = "slurm/task.sh";
/// The command arrives as arguments, so nothing needs quoting.
const SCRIPT_TEXT: &str =
    "#!/bin/sh\nexec \"$@\" --task \"$SLURM_ARRAY_TASK_ID\" --jobs \"${SLURM_CPUS_PER_TASK:-1}\"\n";

/// Resubmission stops after this many arrays in a row without a new mark.
const MAX_FRUITLESS_ARRAYS: u32 = 2;
/// The time for which the controller may be unreachable, as during a restart.
const MAX_OUTAGE: Duration = Duration::from_secs(300);

/// The way in which arrays are submitted.
pub struct Slurm<'a> {
    /// The program and arguments of a task, to which `--task` and `--jobs` are appended.
    pub command: Vec<OsString>,
    /// The maximum number of tasks in an array.
    pub tasks: usize,
    /// The CPUs of each task.
    pub cpus: u16,
    /// Further options for `sbatch`.
    pub options: &'a [String],
    /// Receives the number of finished uploads.
    pub progress: &'a dyn Fn(usize),
    /// Receives messages for the user.
    pub notify: &'a dyn Fn(&str),
}

impl Slurm<'_> {
    /// Submits arrays until all `uploads` have a mark. SIGINT and SIGTERM cancel the tasks.
    ///
    /// # Errors
    ///
    /// Fails if Slurm cannot be used, or if resubmitting no longer helps.
    pub fn grade(&self, class: &Class, uploads: &[&Upload]) -> io::Result<()> {
        let dir = fs::canonicalize(&class.dir)?;
        // The name lets a later run find the tasks of one that was killed.
        let name = format!(
            "moulinette-{:.12}",
            blake3::hash(dir.as_os_str().as_encoded_bytes()).to_hex()
        );
        let result = self.resubmit(class, uploads, &dir, &name);
        if signals::received().is_some()
            && let Err(error) = run(Command::new("scancel").args(selection(&name)))
        {
            (self.notify)(&format!(
                "the tasks named {name} may still be running: {error}"
            ));
        }
        result
    }

    fn resubmit(
        &self,
        class: &Class,
        uploads: &[&Upload],
        dir: &Path,
        name: &str,
    ) -> io::Result<()> {
        let mut missing = uploads.to_vec();
        if is_queued(name)? {
            (self.notify)("waiting for the Slurm tasks of an earlier run");
            self.follow(class, uploads, name)?;
            missing.retain(|upload| class.completion(upload) < Completion::Final);
        }
        let mut fruitless = 0;
        while !missing.is_empty() {
            let count = missing.len();
            if fruitless == MAX_FRUITLESS_ARRAYS {
                return Err(io::Error::other(format!(
                    "Slurm tasks keep failing for {count} uploads (logs: `{}/slurm`)",
                    dir.display()
                )));
            }
            let job = self.submit(class, &missing, dir, name)?;
            (self.notify)(&format!(
                "submitted Slurm job {} for {count} of {} uploads",
                job.trim(),
                uploads.len()
            ));
            self.follow(class, uploads, name)?;
            missing.retain(|upload| class.completion(upload) < Completion::Provisional);
            fruitless = if missing.len() < count {
                0
            } else {
                fruitless + 1
            };
        }
        Ok(())
    }

    fn submit(
        &self,
        class: &Class,
        uploads: &[&Upload],
        dir: &Path,
        name: &str,
    ) -> io::Result<String> {
        let count = self.tasks.min(uploads.len());
        let share = |task| {
            uploads
                .iter()
                .skip(task)
                .step_by(count)
                .map(|upload| &upload.key)
                .collect()
        };
        let tasks: Vec<Vec<&String>> = (0..count).map(share).collect();
        class.write(TASKS, &serde_json::to_vec(&tasks)?)?;
        class.write(SCRIPT, SCRIPT_TEXT.as_bytes())?;
        let mut sbatch = Command::new("sbatch");
        // A requeued task would wait two minutes and lose its log. Login nodes have low limits.
        sbatch.args([
            "--no-requeue",
            "--propagate=NONE",
            "--export=ALL",
            "--output=%A_%a.log",
        ]);
        sbatch
            .arg(format!("--cpus-per-task={}", self.cpus))
            .args(self.options);
        sbatch.args([
            "--parsable",
            "--job-name",
            name,
            &format!("--array=0-{}", count - 1),
        ]);
        run(sbatch
            .arg("--chdir")
            .arg(dir.join("slurm"))
            .arg(dir.join(SCRIPT))
            .args(&self.command))
    }

    /// Waits until no task is pending or running.
    fn follow(&self, class: &Class, uploads: &[&Upload], name: &str) -> io::Result<()> {
        let (started, mut answered) = (Instant::now(), Instant::now());
        loop {
            // Long jobs are polled less often, to spare a shared controller.
            signals::sleep(
                (started.elapsed() / 20).clamp(Duration::from_secs(1), Duration::from_secs(30)),
            )?;
            let queued = is_queued(name);
            let stored = uploads
                .iter()
                .filter(|upload| class.dir.join(class.results_path(upload)).exists());
            (self.progress)(stored.count());
            match queued {
                Ok(false) => return Ok(()),
                Ok(true) => answered = Instant::now(),
                Err(error) if answered.elapsed() > MAX_OUTAGE => return Err(error),
                Err(error) => tracing::debug!("{error}"),
            }
        }
    }
}

impl Class {
    /// Returns the uploads of one task of the current array.
    pub fn task_uploads(&self, task: usize) -> io::Result<Vec<&Upload>> {
        let tasks: Vec<Vec<String>> = serde_json::from_slice(&fs::read(self.dir.join(TASKS))?)?;
        let keys = tasks
            .get(task)
            .ok_or_else(|| io::Error::other(format!("{TASKS} has no task {task}")))?;
        Ok(self
            .uploads()
            .into_iter()
            .filter(|upload| keys.contains(&upload.key))
            .collect())
    }
}

/// Returns the options that select this user's jobs called `name`.
fn selection(name: &str) -> [String; 2] {
    [
        format!("--user={}", nix::unistd::getuid()),
        format!("--name={name}"),
    ]
}

fn is_queued(name: &str) -> io::Result<bool> {
    let mut squeue = Command::new("squeue");
    // A user's default filters would hide tasks or list finished ones.
    for (variable, _) in
        std::env::vars_os().filter(|(name, _)| name.as_encoded_bytes().starts_with(b"SQUEUE_"))
    {
        squeue.env_remove(variable);
    }
    Ok(!run(squeue
        .args(["--all", "--noheader", "--format=%i"])
        .args(selection(name)))?
    .trim()
    .is_empty())
}

fn run(command: &mut Command) -> io::Result<String> {
    tracing::debug!("running {command:?}");
    let program = command.get_program().display().to_string();
    let output = command.output().map_err(|error| {
        io::Error::other(format!(
            "cannot run `{program}`: {error}; `--engine slurm` needs a login node of a cluster"
        ))
    })?;
    if !output.status.success() {
        return Err(io::Error::other(format!(
            "`{program}` failed: {}",
            String::from_utf8_lossy(&output.stderr).trim()
        )));
    }
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}
