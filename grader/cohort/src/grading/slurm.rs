//! Grades a class as Slurm job arrays.
//!
//! Slurm is only asked whether tasks are still queued. Its exit statuses are unreliable (an array
//! cancelled while pending succeeds), so the stored results decide what is done.

use std::ffi::OsString;
use std::io;
use std::path::PathBuf;
use std::process::Command;
use std::time::{Duration, Instant};

use fs_err as fs;

use crate::{Class, Completion, Upload};
use moulinette_host::signals;

/// The file that lists, for each task of the current job array, the keys of the uploads to grade.
const TASKS_FILE: &str = "slurm/tasks.json";
const SCRIPT_FILE: &str = "slurm/task.sh";
/// The script that each task runs. The command arrives as arguments, so nothing needs quoting.
const SCRIPT_TEXT: &str =
    "#!/bin/sh\nexec \"$@\" --task \"$SLURM_ARRAY_TASK_ID\" --jobs \"${SLURM_CPUS_PER_TASK:-1}\"\n";

/// The number of job arrays in a row that may bring no new mark before grading gives up.
const MAX_FRUITLESS_ARRAYS: u32 = 2;
/// The time for which Slurm's controller may be unreachable, as during a restart.
const MAX_OUTAGE: Duration = Duration::from_secs(300);

/// The settings for grading with Slurm's job arrays.
pub struct Slurm<'a> {
    /// The program and arguments of a task, to which `--task` and `--jobs` are appended.
    pub command: Vec<OsString>,
    /// The maximum number of tasks in an array.
    pub tasks: usize,
    /// The CPUs of each task.
    pub cpus: u16,
    /// Further options for `sbatch`.
    pub options: &'a [String],
    /// A callback that receives the number of finished uploads.
    pub progress: &'a dyn Fn(usize),
    /// A callback that receives messages for the user.
    pub notify: &'a dyn Fn(&str),
}

/// A failure to grade with Slurm.
#[derive(Debug, thiserror::Error)]
enum SlurmError {
    #[error("cannot run `{program}`: {error}; `--tasks` needs a login node of a cluster")]
    CannotRun { program: String, error: io::Error },
    #[error("`{program}` failed: {stderr}")]
    Failed { program: String, stderr: String },
    #[error("Slurm tasks keep failing for {uploads} uploads (logs: `{}/slurm`)", dir.display())]
    KeepsFailing { uploads: usize, dir: PathBuf },
    #[error("{TASKS_FILE} has no task {0}")]
    NoSuchTask(usize),
}

/// Converts to an I/O error, so that callers treat a failure of Slurm like any other failure of the
/// host.
impl From<SlurmError> for io::Error {
    fn from(error: SlurmError) -> Self {
        Self::other(error)
    }
}

/// The grading of one class with Slurm, which may take several job arrays.
struct Job<'a> {
    class: &'a Class,
    uploads: &'a [&'a Upload],
    /// The class directory as an absolute path, for the compute nodes.
    dir: PathBuf,
    /// The job name that all arrays for this class share.
    name: String,
}

impl Slurm<'_> {
    /// Submits Slurm job arrays until all `uploads` have a mark. SIGINT and SIGTERM cancel the
    /// tasks.
    ///
    /// # Errors
    ///
    /// Fails if Slurm cannot be used, or if resubmitting no longer helps.
    pub fn grade(&self, class: &Class, uploads: &[&Upload]) -> io::Result<()> {
        let dir = fs::canonicalize(&class.dir)?;
        // The name lets a later run find the tasks of one that was killed.
        let digest = blake3::hash(dir.as_os_str().as_encoded_bytes());
        let name = format!("moulinette-{:.12}", digest.to_hex());
        let job = Job {
            class,
            uploads,
            dir,
            name,
        };

        signals::without_stop_limit(|| {
            let result = self.submit_until_graded(&job);
            if signals::received().is_some() {
                self.cancel(&job.name);
            }
            result
        })
    }

    fn cancel(&self, name: &str) {
        let mut scancel = Command::new("scancel");
        scancel.args(selection(name));
        if let Err(error) = run(&mut scancel) {
            (self.notify)(&format!(
                "the tasks named {name} may still be running: {error}"
            ));
        }
    }

    /// Grades the uploads of `job` with Slurm. Waits for the tasks of an earlier run, then submits
    /// one job array after another for the uploads that still have no mark. Gives up after
    /// [`MAX_FRUITLESS_ARRAYS`] arrays in a row that bring no new mark.
    fn submit_until_graded(&self, job: &Job<'_>) -> io::Result<()> {
        let mut remaining = job.uploads.to_vec();
        if is_queued(&job.name)? {
            (self.notify)("waiting for the Slurm tasks of an earlier run");
            self.wait_for_tasks(job)?;

            // Those tasks may have finished some uploads. Results that are not final get another
            // try.
            remaining.retain(|upload| job.class.completion(upload) < Completion::Final);
        }

        let mut fruitless_arrays = 0;
        while !remaining.is_empty() {
            let submitted = remaining.len();
            if fruitless_arrays == MAX_FRUITLESS_ARRAYS {
                return Err(SlurmError::KeepsFailing {
                    uploads: submitted,
                    dir: job.dir.clone(),
                }
                .into());
            }

            let id = self.submit_array(job, &remaining)?;
            let total = job.uploads.len();
            (self.notify)(&format!(
                "submitted Slurm job {id} for {submitted} of {total} uploads"
            ));
            self.wait_for_tasks(job)?;

            // Keep the uploads that have no mark at all. This run has now tried each upload, so it
            // accepts a provisional mark.
            remaining.retain(|upload| job.class.completion(upload) < Completion::Provisional);
            if remaining.len() < submitted {
                fruitless_arrays = 0;
            } else {
                fruitless_arrays += 1;
            }
        }
        Ok(())
    }

    /// Distributes `uploads` evenly among the tasks of a new Slurm job array, submits the array,
    /// and returns its job ID.
    fn submit_array(&self, job: &Job<'_>, uploads: &[&Upload]) -> io::Result<String> {
        let task_count = self.tasks.min(uploads.len());
        let mut keys_by_task = vec![Vec::new(); task_count];
        for (index, upload) in uploads.iter().enumerate() {
            keys_by_task[index % task_count].push(&upload.key);
        }

        // A task gets only its number, and looks up its uploads in this file.
        job.class
            .write(TASKS_FILE, &serde_json::to_vec(&keys_by_task)?)?;
        job.class.write(SCRIPT_FILE, SCRIPT_TEXT.as_bytes())?;

        let mut sbatch = Command::new("sbatch");

        // Disable requeueing, since a requeued task would wait two minutes and lose its log. Do not
        // pass on this process's resource limits, which are low on login nodes.
        sbatch.args(["--no-requeue", "--propagate=NONE"]);
        sbatch.args(["--export=ALL", "--output=%A_%a.log"]);
        sbatch.arg(format!("--cpus-per-task={}", self.cpus));

        // The user's options may override those above, but not those below.
        sbatch.args(self.options);
        sbatch.args(["--parsable", "--job-name", &job.name]);
        sbatch.arg(format!("--array=0-{}", task_count - 1));
        sbatch.arg("--chdir").arg(job.dir.join("slurm"));
        sbatch.arg(job.dir.join(SCRIPT_FILE)).args(&self.command);

        Ok(run(&mut sbatch)?.trim().to_owned())
    }

    /// Waits until no task is pending or running, and reports the progress meanwhile. Fails if the
    /// controller gives no answer for [`MAX_OUTAGE`].
    fn wait_for_tasks(&self, job: &Job<'_>) -> io::Result<()> {
        let started = Instant::now();
        let mut last_answer = started;
        loop {
            // Long jobs are polled less often, to spare a shared controller.
            let pause =
                (started.elapsed() / 20).clamp(Duration::from_secs(1), Duration::from_secs(30));
            signals::sleep(pause)?;

            let queued = is_queued(&job.name);
            (self.progress)(job.count_stored_results());
            match queued {
                Ok(false) => return Ok(()),
                Ok(true) => last_answer = Instant::now(),
                Err(error) if last_answer.elapsed() > MAX_OUTAGE => return Err(error.into()),
                Err(error) => tracing::debug!("{error}"),
            }
        }
    }
}

impl Job<'_> {
    fn count_stored_results(&self) -> usize {
        let class = self.class;
        self.uploads
            .iter()
            .filter(|upload| class.dir.join(class.results_path(upload)).exists())
            .count()
    }
}

impl Class {
    /// Returns the uploads that one task of the current job array has to grade.
    pub fn task_uploads(&self, task: usize) -> io::Result<Vec<&Upload>> {
        let json = fs::read(self.dir.join(TASKS_FILE))?;
        let keys_by_task: Vec<Vec<String>> = serde_json::from_slice(&json)?;
        let keys = keys_by_task.get(task).ok_or(SlurmError::NoSuchTask(task))?;

        let mut uploads = self.uploads();
        uploads.retain(|upload| keys.contains(&upload.key));
        Ok(uploads)
    }
}

/// Returns the options that select this user's jobs called `name`.
fn selection(name: &str) -> [String; 2] {
    [
        format!("--user={}", nix::unistd::getuid()),
        format!("--name={name}"),
    ]
}

/// Returns whether this user has a pending or running task called `name`.
fn is_queued(name: &str) -> Result<bool, SlurmError> {
    let mut squeue = Command::new("squeue");
    squeue.args(["--all", "--noheader", "--format=%i"]);
    squeue.args(selection(name));

    // A user's default filters would hide tasks or list finished ones.
    for (variable, _) in std::env::vars_os() {
        if variable.as_encoded_bytes().starts_with(b"SQUEUE_") {
            squeue.env_remove(variable);
        }
    }

    let task_ids = run(&mut squeue)?;
    Ok(!task_ids.trim().is_empty())
}

/// Runs one of Slurm's programs, and returns its standard output.
fn run(command: &mut Command) -> Result<String, SlurmError> {
    tracing::debug!("running {command:?}");
    let program = command.get_program().display().to_string();
    let output = match command.output() {
        Ok(output) => output,
        Err(error) => return Err(SlurmError::CannotRun { program, error }),
    };

    if !output.status.success() {
        let stderr = String::from_utf8_lossy(&output.stderr).trim().to_owned();
        return Err(SlurmError::Failed { program, stderr });
    }
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}
