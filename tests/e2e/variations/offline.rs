//! Once the kit is built, grading needs no cargo, network or home directory.

use std::path::PathBuf;
use std::process::Command;

use crate::support::{Sample, finish, grade, moulinette, scratch};

#[test]
fn grading_works_without_cargo_once_the_kit_is_built() {
    moulinette(["kit", "build", "ex00"]).expect(0);
    let home = scratch();
    let nothing = scratch();
    let sample = Sample::named("ex00", "half-finished");
    let mut grade = grade(&sample, "--no-cache --format json").command();
    grade
        .env("CARGO", "/nonexistent/cargo")
        .env("CARGO_HOME", home.path())
        .env("CARGO_NET_OFFLINE", "true")
        .env("HOME", home.path())
        .env("PATH", nothing.path())
        .env("RUSTC", compiler());
    let card = finish(grade).expect(0).json();
    assert_eq!(card["exercises"][0]["state"], "graded");
    assert_eq!(
        crate::support::names(home.path()),
        [""; 0],
        "nothing is left in the user's home"
    );
}

/// Returns the real rustc. The one on `PATH` may be rustup's proxy, which needs a home directory.
fn compiler() -> PathBuf {
    let output = Command::new("rustc")
        .args(["--print", "sysroot"])
        .current_dir("/")
        .output()
        .expect("there is a compiler");
    PathBuf::from(String::from_utf8(output.stdout).expect("a path").trim_end()).join("bin/rustc")
}
