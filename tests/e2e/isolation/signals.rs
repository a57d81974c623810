//! On a signal, the grader stops promptly, cleans up and gives no mark for incomplete work.

use std::os::unix::process::{CommandExt, ExitStatusExt};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};
use std::{fs, thread};

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use serde_json::Value;
use tempfile::TempDir;

use crate::support::{Site, command, moulinette, names, repository, scratch};

/// Delays before the signal, in milliseconds, spread over the phases of a grading.
const DELAYS_MS: [u64; 8] = [0, 10, 60, 200, 500, 900, 1500, 3000];
/// The time allowed for shutting down, even on a busy host.
const TIMEOUT: Duration = Duration::from_secs(60);

/// A grading of everything, with its own temporary directory.
struct Grading {
    child: Child,
    place: TempDir,
}

impl Grading {
    fn start() -> Self {
        let place = scratch();
        let card = place.path().join("card.json");
        let temporary = place.path().join("tmp");
        fs::create_dir(&temporary).expect("a folder can be made");
        let mut command = command();
        command
            .args(["grade", "--no-cache", "--quiet", "--output"])
            .arg(card)
            .arg(repository().join("tests/submissions/student"))
            .env("TMPDIR", temporary)
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .process_group(0);
        open_to_jobs(place.path());
        Self {
            child: command.spawn().expect("the program starts"),
            place,
        }
    }

    fn ignores(&self, signal: Signal) -> bool {
        let status = fs::read_to_string(format!("/proc/{}/status", self.child.id()))
            .expect("it is not waited for yet");
        let field = status.lines().find_map(|it| it.strip_prefix("SigIgn:"));
        let digits = field.expect("Linux has it").trim();
        let mask = u64::from_str_radix(digits, 16).expect("it is hexadecimal");
        mask & (1 << (signal as i32 - 1)) != 0
    }

    fn signal(&self, signal: Signal) {
        // In a background job of a shell, SIGINT is lost until the grader has installed its handler.
        let started = Instant::now();
        while self.ignores(signal) {
            assert!(started.elapsed() < TIMEOUT, "the grader ignores {signal}");
            thread::sleep(Duration::from_millis(1));
        }

        let process = Pid::from_raw(i32::try_from(self.child.id()).expect("process ids are small"));
        kill(process, signal).expect("it is not waited for yet");
    }

    /// The exit status, and the card if there is one.
    fn end(mut self) -> (Option<i32>, Option<i32>, Option<Value>, TempDir) {
        let started = Instant::now();
        let status = loop {
            if let Some(status) = self.child.try_wait().expect("it can be waited for") {
                break status;
            }
            assert!(
                started.elapsed() < TIMEOUT,
                "the grader did not stop after the signal"
            );
            thread::sleep(Duration::from_millis(5));
        };
        let card = fs::read_to_string(self.place.path().join("card.json"));
        let card = card
            .ok()
            .map(|text| serde_json::from_str(&text).expect("a card is JSON"));
        (status.code(), status.signal(), card, self.place)
    }
}

/// Builds the kits of the example student, so that signals arrive during grading.
fn build_kits() {
    moulinette([
        "kit", "build", "--quiet", "ex00", "ex01", "ex02", "ex03", "ex09",
    ])
    .expect(0);
}

/// Jobs run as other users, and must get to their working directories.
fn open_to_jobs(place: &std::path::Path) {
    use std::os::unix::fs::PermissionsExt;
    fs::set_permissions(place, fs::Permissions::from_mode(0o755)).expect("it is ours");
}

/// The processes that work below a directory.
fn processes_in(place: &TempDir) -> Vec<String> {
    let place = place.path().to_string_lossy().into_owned();
    let entries = fs::read_dir("/proc").expect("Linux has it");
    let command = |path: std::path::PathBuf| {
        let line = fs::read(path.join("cmdline")).ok()?;
        let line = String::from_utf8_lossy(&line).replace('\0', " ");
        line.contains(&place).then_some(line)
    };
    entries
        .flatten()
        .filter_map(|entry| command(entry.path()))
        .collect()
}

#[track_caller]
fn nothing_is_left(place: &TempDir) {
    let started = Instant::now();
    while !processes_in(place).is_empty() {
        assert!(started.elapsed() < TIMEOUT, "{:#?}", processes_in(place));
        thread::sleep(Duration::from_millis(5));
    }
}

#[test]
#[ignore = "builds five kits"]
fn a_signal_stops_grading_cleanly() {
    build_kits();
    let mut interrupted = 0;
    for (signal, moment) in [Signal::SIGINT, Signal::SIGTERM]
        .into_iter()
        .flat_map(|signal| DELAYS_MS.map(|moment| (signal, moment)))
    {
        let grading = Grading::start();
        thread::sleep(Duration::from_millis(moment));
        grading.signal(signal);
        let (status, killed, card, place) = grading.end();
        nothing_is_left(&place);
        let temporary = fs::read_dir(place.path().join("tmp"))
            .expect("it is there")
            .count();
        let about = format!("{signal} after {moment} ms: status {status:?}, signal {killed:?}");
        match status {
            // The signal arrived before the handler was installed.
            None => assert!(killed.is_some() && card.is_none(), "{about}"),
            Some(0) => assert_eq!(
                card.expect("a card")["incomplete"],
                Value::Bool(false),
                "{about}"
            ),
            Some(70) => {
                interrupted += 1;
                assert_eq!(temporary, 0, "{about}");
                let Some(card) = card else { continue };
                assert_eq!(
                    (&card["incomplete"], &card["mark"]),
                    (&Value::Bool(true), &Value::Null),
                    "{about}"
                );
                let states = card["exercises"].as_array().expect("a list").iter();
                assert!(
                    states
                        .map(|exercise| &exercise["state"])
                        .any(|state| state == "unfinished"),
                    "{about}"
                );
            }
            Some(other) => panic!("{about}: {other}"),
        }
    }
    assert!(
        interrupted > 2,
        "only {interrupted} of the signals came in time"
    );
}

#[test]
#[ignore = "builds five kits"]
fn a_killed_grading_leaves_no_process_and_the_next_run_cleans_up() {
    build_kits();
    for moment in DELAYS_MS {
        let grading = Grading::start();
        thread::sleep(Duration::from_millis(moment));
        grading.signal(Signal::SIGKILL);
        let (status, killed, _, place) = grading.end();
        assert!(killed.is_some() || status == Some(0), "{status:?}");
        nothing_is_left(&place);
        // The next run removes the killed run's files.
        let mut next = Command::new(crate::support::PROGRAM);
        next.args(["grade", "--quiet", "--exercise", "ex00"])
            .arg(repository().join("tests/submissions/student"))
            .env("MOULINETTE_CACHE", crate::support::cache())
            .env("TMPDIR", place.path().join("tmp"))
            .args(["--no-cache", "--format", "json"]);
        let card: Value = crate::support::finish(next).expect(0).json();
        assert_eq!(card["incomplete"], Value::Bool(false));
        let left: Vec<_> = fs::read_dir(place.path().join("tmp"))
            .expect("it is there")
            .flatten()
            .collect();
        assert!(left.is_empty(), "{left:?}");
    }
}

#[test]
fn a_signal_ends_a_class_command_that_never_looks_for_signals() {
    for (arguments, signal) in [
        ("rescore class --apply", Signal::SIGINT),
        ("similarity class", Signal::SIGTERM),
        ("history class", Signal::SIGINT),
        ("cohort --output class", Signal::SIGTERM),
    ] {
        let site = Site::new();
        let state = site.path("class/class.json");
        fs::create_dir(site.path("class")).unwrap();
        nix::unistd::mkfifo(&state, nix::sys::stat::Mode::S_IRWXU).unwrap();

        let mut command = site.command(arguments);
        let child = command.stderr(Stdio::piped()).spawn().unwrap();

        // Opening waits for the command, which then waits for the contents forever.
        let _pipe = fs::File::options().write(true).open(&state).unwrap();
        kill(Pid::from_raw(child.id().try_into().unwrap()), signal).unwrap();

        let output = child.wait_with_output().unwrap();
        let stderr = String::from_utf8(output.stderr).unwrap();
        assert_eq!(output.status.code(), Some(70), "{stderr}");
        assert!(
            stderr.contains(&format!("interrupted by {signal}")),
            "{stderr}"
        );
    }
}

#[test]
#[ignore = "packs three handouts"]
fn a_stopped_handout_can_be_repeated() {
    const HANDOUT: &str = "handout out/handout --course course --archive out/handout.tar.gz";

    let site = Site::new();
    site.run("new course course").expect(0);
    site.write("out/notes.txt", "The instructor's notes");
    let is_packing = || {
        names(&site.path("out"))
            .iter()
            .any(|it| it.starts_with('.'))
    };

    for signal in [Signal::SIGINT, Signal::SIGKILL] {
        let mut handout = site.command(HANDOUT);
        let mut child = handout.stderr(Stdio::piped()).spawn().unwrap();
        while !is_packing() {
            assert_eq!(child.try_wait().unwrap(), None);
            thread::sleep(Duration::from_millis(1));
        }
        kill(Pid::from_raw(child.id().try_into().unwrap()), signal).unwrap();

        let stderr = String::from_utf8(child.wait_with_output().unwrap().stderr).unwrap();
        let is_reported = stderr.ends_with("interrupted by SIGINT\n");
        assert_eq!(is_reported, signal == Signal::SIGINT, "{stderr}");
    }

    site.run(HANDOUT).expect(0);
    let expected = [
        "handout",
        "handout.tar.gz",
        "handout.tar.gz.sha256",
        "notes.txt",
    ];
    assert_eq!(names(&site.path("out")), expected);
    let files = names(&site.path("out/handout"));
    assert!(files.contains(&"handout.json".to_owned()), "{files:?}");
    assert!(!files.iter().any(|it| it.starts_with('.')), "{files:?}");
}
