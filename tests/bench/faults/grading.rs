//! Starts gradings of the campaign, and compares their results with the undisturbed ones.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::fmt;
use std::fs::{File, Permissions};
use std::io::{Read, Seek};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command};
use std::thread::sleep;
use std::time::{Duration, Instant};

use nix::unistd::Pid;
use serde_json::{Value, json};
use tempfile::TempDir;

use super::processes::{self, Role};
use crate::Result;
use crate::class::hangs;
use crate::students::{Student, course};

/// A grading that takes longer than this is reported as hung.
const TIMEOUT: Duration = Duration::from_secs(600);
/// The interval at which the processes of a grading are listed.
const POLL_INTERVAL: Duration = Duration::from_millis(5);

/// A solution, and its grading on an undisturbed host.
pub struct Subject {
    pub name: String,
    /// The role and lifetime of each process that was seen.
    pub processes: Vec<(Role, Duration)>,
    pub duration: Duration,
    program: PathBuf,
    /// The options that select another course than the built-in one.
    course_options: Vec<OsString>,
    exercise: String,
    files: BTreeMap<PathBuf, String>,
    results: Value,
}

/// A copy of a subject that is in no cache yet.
pub struct Upload<'a> {
    pub subject: &'a Subject,
    directory: TempDir,
}

/// A grading in progress.
pub struct Running<'a> {
    subject: &'a Subject,
    child: Child,
    pub started: Instant,
    output: [File; 2],
}

/// The end of a grading, compared with the undisturbed one.
pub enum Ending {
    /// The same mark, and the same verdict for every check.
    Same,
    /// No final mark, for this reason.
    NoMark(String),
    /// Another mark or verdict, a missing explanation, or a hang.
    Wrong(String),
}

impl fmt::Display for Ending {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Same => f.write_str("same mark"),
            Self::NoMark(reason) => write!(f, "no mark ({reason})"),
            Self::Wrong(reason) => write!(f, "WRONG ({reason})"),
        }
    }
}

impl Subject {
    /// Grades `sample` without a fault. `edit` names a function, and code to put at its start.
    pub fn of_sample(program: &Path, sample: &str, edit: Option<(&str, &str)>) -> Result<Self> {
        let course = moulinette_course::Course::embedded(moulinette::embedded())
            .with_samples(Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/..")))?;
        let mut files = BTreeMap::new();
        for (path, text) in moulinette_authoring::samples::files(&course, sample)? {
            files.insert(PathBuf::from(path), text);
        }

        if let Some((function, code)) = edit {
            let text = files
                .values_mut()
                .find(|text| text.contains(function))
                .ok_or("no such function")?;
            *text = hangs::insert(text, function, code).ok_or("the function has no body")?;
        }

        let name = match edit {
            Some((_, code)) => format!("{sample} + `{code:.24}`"),
            None => sample.to_owned(),
        };
        let exercise = sample.split('/').next().unwrap_or(sample);
        Self::prepare(program, Vec::new(), exercise, name, files)
    }

    /// Grades the submission of `student` to their small course, which is in `folder`.
    pub fn of_student(program: &Path, folder: &Path, student: &Student) -> Result<Self> {
        let options = vec!["--course".into(), folder.into()];
        let files = BTreeMap::from([
            ("Cargo.toml".into(), course::MANIFEST.to_owned()),
            ("src/lib.rs".into(), student.source()),
        ]);
        Self::prepare(
            program,
            options,
            course::EXERCISE,
            student.name.to_owned(),
            files,
        )
    }

    /// Grades `files` without a fault, and records the processes and results.
    fn prepare(
        program: &Path,
        course_options: Vec<OsString>,
        exercise: &str,
        name: String,
        files: BTreeMap<PathBuf, String>,
    ) -> Result<Self> {
        let mut subject = Self {
            name,
            processes: Vec::new(),
            duration: Duration::ZERO,
            program: program.to_owned(),
            course_options,
            exercise: exercise.to_owned(),
            files,
            results: Value::Null,
        };
        if !Command::new(program)
            .args(["kit", "build", "-q", &subject.exercise])
            .args(&subject.course_options)
            .output()?
            .status
            .success()
        {
            return Err("cannot build the kit".into());
        }
        let upload = subject.upload()?;
        let mut running = upload.start(&[])?;
        let mut seen = BTreeMap::new();
        while let Some(processes) = running.poll()? {
            let now = running.started.elapsed();
            for process in processes {
                seen.entry(process).or_insert((now, now)).1 = now;
            }
        }
        let duration = running.started.elapsed();
        let [stdout, stderr] = running.output()?;
        let name = &subject.name;
        let card: Value = serde_json::from_str(&stdout).map_err(|_| format!("{name}: {stderr}"))?;
        if card["provisional"] == true {
            return Err(format!("the undisturbed mark of {name} is provisional").into());
        }
        eprintln!(
            "{}: mark {}, {} processes",
            subject.name,
            card["mark"],
            seen.len()
        );
        (subject.results, subject.duration) = (results(&card), duration);
        subject.processes = seen
            .into_iter()
            .map(|((_, role), (first, last))| (role, last - first))
            .collect();
        Ok(subject)
    }

    pub fn upload(&self) -> Result<Upload<'_>> {
        let directory = tempfile::Builder::new()
            .permissions(Permissions::from_mode(0o755))
            .tempdir()?;
        for (path, text) in &self.files {
            let comment = if path.starts_with("src") {
                format!("\n// {}\n", directory.path().display())
            } else {
                String::new()
            };
            let path = directory
                .path()
                .join("upload")
                .join(&self.exercise)
                .join(path);
            crate::stage::write(&path, format!("{text}{comment}").as_bytes())?;
        }
        Ok(Upload {
            subject: self,
            directory,
        })
    }
}

impl<'a> Upload<'a> {
    /// Returns a directory that is removed with this upload.
    pub fn directory(&self) -> &Path {
        self.directory.path()
    }

    /// Starts a grading. `wrapper` is a command line that executes its remaining arguments.
    pub fn start(&self, wrapper: &[String]) -> Result<Running<'a>> {
        let output = [tempfile::tempfile()?, tempfile::tempfile()?];
        let child = Command::new("env")
            .args(wrapper)
            .arg(&self.subject.program)
            .args([
                "grade",
                "--quiet",
                "--format=json",
                "--audience=instructor",
                "--jobs=2",
                "--exercise",
            ])
            .arg(&self.subject.exercise)
            .args(&self.subject.course_options)
            .arg(self.directory().join("upload"))
            // With slots of its own, a stopped grader holds up no other.
            .env("MOULINETTE_SLOTS", self.directory().join("slots"))
            .stdout(output[0].try_clone()?)
            .stderr(output[1].try_clone()?)
            .spawn()?;
        Ok(Running {
            subject: self.subject,
            child,
            started: Instant::now(),
            output,
        })
    }

    /// Grades without a fault.
    pub fn grade(&self) -> Result<Ending> {
        self.start(&[])?.finish()
    }
}

impl Running<'_> {
    /// Waits briefly, and returns the processes of the grading unless it has ended.
    pub fn poll(&mut self) -> Result<Option<Vec<(Pid, Role)>>> {
        sleep(POLL_INTERVAL);
        let is_running = self.child.try_wait()?.is_none() && self.started.elapsed() < TIMEOUT;
        Ok(is_running.then(|| processes::below(Pid::from_raw(self.child.id().cast_signed()))))
    }

    /// Waits until `time` after the start, and returns false if the grading ends before that.
    pub fn wait_until(&mut self, time: Duration) -> Result<bool> {
        while self.child.try_wait()?.is_none() {
            if self.started.elapsed() >= time {
                return Ok(true);
            }
            sleep(POLL_INTERVAL * 3);
        }
        Ok(false)
    }

    pub fn finish(mut self) -> Result<Ending> {
        if self.wait_until(TIMEOUT)? {
            self.child.kill()?;
            self.child.wait()?;
            return Ok(Ending::Wrong("the grader hangs".to_owned()));
        }
        let status = self.child.wait()?;
        let [stdout, stderr] = self.output()?;
        let message = format!("{status}: {:.300}", stderr.trim().replace('\n', " "));
        let card: Value = serde_json::from_str(&stdout).unwrap_or_default();
        let found = results(&card);
        let wanted = &self.subject.results;
        Ok(match status.code() {
            _ if found == *wanted => Ending::Same,
            Some(0)
                if card["provisional"] == true
                    && differences(&found, wanted).all(|it| it.contains("inconclusive")) =>
            {
                Ending::NoMark("provisional".to_owned())
            }
            _ if !card["mark"].is_null() => {
                let differences: Vec<_> = differences(&found, wanted).take(3).collect();
                Ending::Wrong(format!("mark {}: {differences:?}", card["mark"]))
            }
            // A grader that is killed cannot explain.
            None => Ending::NoMark(message),
            Some(70) if !stderr.trim().is_empty() => Ending::NoMark(message),
            Some(_) => Ending::Wrong(message),
        })
    }

    fn output(&mut self) -> Result<[String; 2]> {
        let mut texts = [String::new(), String::new()];
        for (file, text) in self.output.iter_mut().zip(&mut texts) {
            file.rewind()?;
            file.read_to_string(text)?;
        }
        Ok(texts)
    }
}

/// Returns the mark, and the state and verdicts of the only exercise.
fn results(card: &Value) -> Value {
    let exercise = &card["exercises"][0];
    let checks = exercise["checks"].as_array().into_iter().flatten();
    let verdicts: Vec<_> = checks
        .map(|check| json!([check["id"], check["verdict"]]))
        .collect();
    json!({ "mark": card["mark"], "state": exercise["state"], "verdicts": verdicts })
}

/// Returns the verdicts in `found` that `wanted` lacks.
fn differences<'a>(found: &'a Value, wanted: &'a Value) -> impl Iterator<Item = String> {
    let verdicts = |results: &'a Value| results["verdicts"].as_array().into_iter().flatten();
    verdicts(found)
        .filter(move |verdict| verdicts(wanted).all(|other| other != *verdict))
        .map(Value::to_string)
}
