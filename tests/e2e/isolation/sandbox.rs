//! Sandbox options and warnings on the command line, and cleanup after the grader is killed.

use std::fs;
use std::path::Path;
use std::process::Stdio;
use std::time::{Duration, Instant};

use crate::support::{Sample, cache, command, copy, finish, grade, moulinette, names, scratch};

fn sample() -> Sample {
    Sample::named("ex00", "half-finished")
}

#[test]
fn strict_mode_names_the_missing_layers() {
    let refused = grade(
        &sample(),
        "--sandbox strict --sandbox-without landlock,namespaces",
    )
    .run()
    .expect(70);
    assert_eq!(refused.stdout, "");
    for part in [
        "files would not be isolated",
        "landlock is off",
        "remedy",
        "--sandbox auto",
    ] {
        assert!(refused.stderr.contains(part), "{part}: {}", refused.stderr);
    }
}

#[test]
fn a_layer_can_be_left_out_by_the_environment_and_doctor_shows_it() {
    let mut doctor = command();
    doctor
        .arg("doctor")
        .env("MOULINETTE_SANDBOX_WITHOUT", "seccomp,cgroup");
    let text = finish(doctor).stdout;
    for layer in ["seccomp", "cgroup"] {
        let line = text.lines().find(|line| line.trim().starts_with(layer));
        assert!(line.is_some_and(|line| line.ends_with(" off")), "{text}");
    }
    let unknown = moulinette(["doctor", "--sandbox-without", "rlimits"]).expect(2);
    assert!(unknown.stderr.contains("rlimits"), "{}", unknown.stderr);
}

#[test]
fn every_report_of_a_grading_without_sandbox_warns_of_it() {
    for format in [
        "terminal",
        "json",
        "markdown",
        "junit",
        "github",
        "html",
        "gradescope",
        "classroom50",
    ] {
        let text = grade(&sample(), "--sandbox off")
            .option("--format", format)
            .run()
            .expect(0)
            .stdout;
        assert!(
            text.contains("graded without a sandbox"),
            "{format}: {text}"
        );
    }
}

#[test]
fn a_card_says_which_layers_were_inactive_and_why() {
    let card = grade(&sample(), "--sandbox-without landlock").card();
    let inactive = card["sandbox"]["inactive"].as_array().expect("a list");
    let landlock = inactive.iter().find(|layer| layer["name"] == "landlock");
    assert_eq!(landlock.expect("it is listed")["reason"], "off");
    let warning = card["sandbox"]["warning"]["text"]
        .as_str()
        .expect("a warning");
    assert!(warning.contains("landlock (off)"), "{warning}");
}

#[test]
#[ignore = "builds the kit of ex09"]
fn without_namespaces_a_network_exercise_is_left_out_unless_the_host_loopback_is_allowed() {
    let submission = scratch();
    for exercise in ["ex00", "ex09"] {
        copy(
            &Sample::named(exercise, "perfect").directory(),
            &submission.path().join(exercise),
        );
    }
    let grade = |options: &[&str]| {
        let mut grade =
            grade(&submission, "-e ex00 -e ex09 --sandbox-without namespaces").command();
        grade.args(options);
        finish(grade)
    };
    let card = grade(&["--format", "json", "--allow-host-loopback"])
        .expect(0)
        .json();
    assert_eq!(card["sandbox"]["host_loopback"], true);
    assert_eq!(card["exercises"][1]["state"], "graded");
    for format in [
        "terminal",
        "json",
        "markdown",
        "junit",
        "github",
        "html",
        "gradescope",
        "classroom50",
    ] {
        let text = grade(&["--format", format]).expect(70).stdout;
        for part in ["ex00", "ex09", "--allow-host-loopback"] {
            assert!(text.contains(part), "{format} lacks {part}: {text}");
        }
    }
    let refused = grade(&["--allow-host-loopback", "--sandbox", "strict"]).expect(70);
    assert!(
        refused.stdout.is_empty() && refused.stderr.contains("--sandbox strict"),
        "{}",
        refused.stderr
    );
}

#[test]
fn doctor_fails_if_no_job_can_run() {
    let mut doctor = command();
    doctor.arg("doctor").env("TMPDIR", "/dev/null");
    let text = finish(doctor).expect(70).stdout;
    assert!(
        text.contains("cannot run jobs") && !text.contains(" active"),
        "{text}"
    );
}

/// Returns the processes whose command line names a path below a directory.
fn processes_below(directory: &Path) -> Vec<String> {
    let wanted = directory.display().to_string();
    let entries = fs::read_dir("/proc").expect("it can be listed").flatten();
    entries
        .filter_map(|entry| fs::read(entry.path().join("cmdline")).ok())
        .map(|line| String::from_utf8_lossy(&line).replace('\0', " "))
        .filter(|line| line.contains(&wanted))
        .collect()
}

#[test]
#[ignore = "grades many times"]
fn a_killed_grader_leaves_no_processes_and_does_not_affect_the_next_run() {
    let before = sample().card();
    let temporary = scratch();
    fs::set_permissions(
        temporary.path(),
        std::os::unix::fs::PermissionsExt::from_mode(0o711),
    )
    .expect("it is ours");
    let grade = || {
        let mut grade =
            grade(&sample(), "--no-cache --format json --audience instructor").command();
        grade.env("TMPDIR", temporary.path());
        grade
    };
    for moment in [30, 80, 150, 300, 500, 800, 1200, 1800] {
        let mut grader = grade()
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .spawn()
            .expect("it starts");
        std::thread::sleep(Duration::from_millis(moment));
        grader.kill().expect("it is ours");
        grader.wait().expect("it is ours");
        let deadline = Instant::now() + Duration::from_secs(10);
        while !processes_below(temporary.path()).is_empty() {
            let left = processes_below(temporary.path());
            assert!(
                Instant::now() < deadline,
                "after {moment} ms these are left: {left:?}"
            );
            std::thread::sleep(Duration::from_millis(20));
        }
    }
    let after = finish(grade()).expect(0).json();
    assert_eq!(after["mark"], before["mark"]);
    let left: Vec<String> = names(temporary.path());
    assert!(left.is_empty(), "{left:?}");
}

#[test]
fn compilers_of_submissions_see_no_judge_and_no_reference() {
    let _built = sample().card();
    let kits = walkdir::WalkDir::new(cache().join("kit"))
        .min_depth(2)
        .max_depth(2);
    let folders = kits
        .into_iter()
        .flatten()
        .filter(|entry| entry.path().extension().is_some_and(|end| end == "lib"));
    let mut seen = 0;
    for folder in folders {
        let exercise = folder.file_name().to_string_lossy()[..4].to_owned();
        // Other tests may be building a kit, whose harness is compiled in a temporary folder.
        for name in names(folder.path())
            .iter()
            .filter(|name| !name.starts_with(".tmp"))
        {
            // A subfolder has the generated code of a crate that is compiled with each submission.
            if folder.path().join(name).is_dir() {
                continue;
            }

            seen += 1;
            let secret = name.contains("judge") || name.starts_with(&format!("lib{exercise}-"));
            let library = [".rlib", ".rmeta", ".so", ".o"]
                .iter()
                .any(|end| name.ends_with(end));
            assert!(library && !secret, "{name}");
        }
    }
    assert!(seen > 0, "the kit is somewhere else");
}

/// For root, a new job kills all processes of its user ID, so that ID must not be in use.
#[test]
fn concurrent_judges_do_not_kill_each_others_runners() {
    let directory = scratch();
    let perfect = Sample::named("ex00", "perfect").directory();
    copy(&perfect, &directory.path().join("ex00"));

    // A sleeping runner gives up its slot, so another judge starts meanwhile.
    let signature = "pub fn tick(&mut self, node_id: &NodeId) {";
    let sleep = "static ONCE: std::sync::Once = std::sync::Once::new();
        ONCE.call_once(|| std::thread::sleep(std::time::Duration::from_millis(100)));";
    let path = directory.path().join("ex00/src/vector.rs");
    let source = fs::read_to_string(&path).unwrap();
    assert!(source.contains(signature));
    fs::write(
        path,
        source.replace(signature, &[signature, sleep].concat()),
    )
    .unwrap();

    let card = grade(&directory, "--no-cache --jobs 4 --audience instructor").card();

    let timing = card["timing"].to_string();
    assert!(timing.contains("hidden/"), "{timing}");
    assert!(!timing.contains(r#""cause":"signal""#), "{timing}");
}
