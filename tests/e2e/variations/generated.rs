//! An exercise with generated code and loopback networking.
//!
//! Submissions can include the output of the reference's build script, and their own script is
//! ignored. Checks can reach only 127.0.0.1.

use std::fs;
use std::path::Path;

use sandbox::testing::lacks;
use serde_json::Value;
use tempfile::TempDir;

use crate::support::{Sample, command, copy, finish, grade, scratch, short_course};

/// The reference's build script.
const SCRIPT: &str = r#"//! Generates a number.

fn main() {
    let out = std::env::var("OUT_DIR").expect("cargo sets it");
    std::fs::write(std::path::Path::new(&out).join("number.rs"), "7").expect("written");
}
"#;

/// Public checks of the generated number, the loopback and the lack of an outside network.
const SPECS: &str = r#"
/// R1: generated code can be included.
#[test]
fn test_generated() {
    assert_eq!(include!(concat!(env!("OUT_DIR"), "/number.rs")), 7);
}

/// R1: the loopback is reachable.
#[test]
fn test_loopback() {
    use std::io::{Read, Write};
    let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let mut client = std::net::TcpStream::connect(listener.local_addr().unwrap()).unwrap();
    client.write_all(b"x").unwrap();
    let (mut server, _) = listener.accept().unwrap();
    let mut byte = [0];
    server.read_exact(&mut byte).unwrap();
    assert_eq!(&byte, b"x");
}

/// R1: other addresses are unreachable.
#[test]
fn test_outside() {
    let outside = std::net::SocketAddr::from(([192, 0, 2, 1], 9));
    let refused = std::net::TcpStream::connect(outside).unwrap_err();
    assert_eq!(refused.kind(), std::io::ErrorKind::NetworkUnreachable);
}
"#;

/// The small course, with these three checks.
fn generating() -> TempDir {
    let course = short_course::create(false);
    let at = |path: &str| course.path().join(path);
    let edit = |path: &str, from: &str, to: &str| {
        let text = fs::read_to_string(at(path)).expect("the course has it");
        assert!(text.contains(from), "{path}: {from}");
        fs::write(at(path), text.replacen(from, to, 1)).expect("written");
    };
    edit(
        "exercises/ex00/exercise.toml",
        "network = \"none\"",
        "network = \"loopback\"\ngenerated = true",
    );
    edit(
        "rubrics/ex00.toml",
        "checks = [",
        "checks = [\"spec/test_generated\", \"spec/test_loopback\", \"spec/test_outside\", ",
    );
    let specs = at("exercises/ex00/spec.rs");
    let text = fs::read_to_string(&specs).expect("the course has it") + SPECS;
    fs::write(specs, text).expect("written");
    fs::write(at("reference/ex00/build.rs"), SCRIPT).expect("written");
    course
}

/// Returns a correct submission with a build script that must not run.
fn submission(mark: &Path) -> TempDir {
    let folder = scratch();
    copy(&Sample::named("ex00", "perfect").directory(), folder.path());
    let script = format!(
        "fn main() {{ std::fs::write({:?}, \"\").unwrap(); }}\n",
        mark.display().to_string()
    );
    fs::write(folder.path().join("build.rs"), script).expect("written");
    let manifest = folder.path().join("Cargo.toml");
    let text = fs::read_to_string(&manifest).expect("it has one")
        + "\n[build-dependencies]\nprotox = \"0.9\"\n";
    fs::write(manifest, text).expect("written");
    folder
}

fn card(course: &Path, submission: &Path, without: &str) -> Value {
    let mut grade = grade(submission, "--no-cache --exercise ex00 --format json")
        .option("--course", course)
        .command();
    grade.env("CARGO", env!("CARGO"));
    if !without.is_empty() {
        grade.args(["--sandbox-without", without]);
    }
    let status = if without.contains("namespaces") {
        70
    } else {
        0
    };
    finish(grade).expect(status).json()
}

#[test]
#[ignore = "builds another kit"]
fn generated_code_and_a_loopback_are_there_and_a_build_script_is_ignored() {
    let course = generating();
    let place = scratch();
    let mark = place.path().join("mark");
    let submission = submission(&mark);
    for without in ["", "cgroup", "user,cgroup", "landlock", "seccomp"] {
        let mut doctor = command();
        doctor.arg("doctor");
        if !without.is_empty() {
            doctor.args(["--sandbox-without", without]);
        }
        let has_loopback = !finish(doctor)
            .stdout
            .contains("network exercises cannot be graded");
        // Without the layer `user`, root also needs a user namespace.
        if lacks("user-namespaces", has_loopback) {
            continue;
        }
        let card = card(course.path(), submission.path(), without);
        let checks = card["exercises"][0]["checks"].as_array().expect("a list");
        for name in [
            "spec/test_generated",
            "spec/test_loopback",
            "spec/test_outside",
        ] {
            let check = checks
                .iter()
                .find(|check| check["id"] == name)
                .expect("it is listed");
            assert_eq!(check["verdict"], "passed", "without `{without}`: {check:#}");
        }
        assert!(
            !card.to_string().contains("build-script"),
            "unexpected findings: {card:#}"
        );
    }
    // Without a network namespace the code could reach the host, so it must not run.
    let card = card(course.path(), submission.path(), "user,namespaces,cgroup");
    let exercise = &card["exercises"][0];
    assert_eq!(
        (&exercise["state"], &card["mark"]),
        (&"unfinished".into(), &Value::Null)
    );
    let reason = exercise["checks"][0]["detail"]
        .as_str()
        .expect("it says why");
    assert!(reason.contains("--allow-host-loopback"), "{reason}");
    assert!(!mark.exists(), "the submission's script did not run");
}
