//! A handout states what it needs from a machine, and checks it.

use std::fs;
use std::process::Command;

use moulinette_host::glibc::{self, Version};
use moulinette_host::permissions;

use super::{Student, set_mode};
use crate::support::finish;

/// Writes a shell script as `bin/NAME` in the student's home, and returns its path.
fn script(student: &Student, name: &str, body: &str) -> std::path::PathBuf {
    let path = student.home.path().join("bin").join(name);
    permissions::write(&path, format!("#!/bin/sh\n{body}\n")).expect("it can be written");
    set_mode(&path, 0o755);
    path
}

#[test]
fn the_required_glibc_is_stated_and_checked() {
    let student = Student::new(&[]);
    let mut symbols = Command::new("sh");
    symbols.current_dir(&student.handout).arg("-c");
    symbols.arg("find . -type f '(' -perm -u+x -o -name '*.so' ')' -exec objdump -T {} +");
    let symbols = finish(symbols).expect(0).stdout;
    let minor = |rest: &str| {
        rest.split(|c: char| !c.is_ascii_digit())
            .next()?
            .parse()
            .ok()
    };
    let used = Version(
        2,
        symbols.split("GLIBC_2.").filter_map(minor).max().unwrap(),
    );
    let index = fs::read(student.handout.join("handout.json")).unwrap();
    let mut index: serde_json::Value = serde_json::from_slice(&index).unwrap();
    let stated: Version = serde_json::from_value(index["glibc"].take()).unwrap();
    let installed = glibc::installed().unwrap();
    assert!(used <= stated && stated <= installed, "{used}, {stated}");
    assert!(stated <= Version(2, 34), "{stated}");
    let readme = fs::read_to_string(student.handout.join("README.md")).unwrap();
    assert!(
        readme.contains(&format!("glibc {stated} or newer")),
        "{readme}"
    );

    let getconf = script(&student, "getconf", "echo glibc 2.17");
    let path = format!(
        "{}:{}",
        getconf.parent().unwrap().display(),
        std::env::var("PATH").unwrap()
    );
    let mut doctor = student.command(&["doctor"]);
    doctor.env("PATH", path);
    let report = finish(doctor).expect(70).stdout;
    assert!(
        report.contains(&format!(
            "2.17 is too old: this handout needs glibc {stated}"
        )),
        "{report}"
    );
}

#[test]
fn a_compiler_of_the_same_release_is_accepted_if_it_reads_the_libraries() {
    let student = Student::new(&["--public-only"]);
    let mut sysroot = Command::new("rustc");
    sysroot.args(["--print", "sysroot"]);
    let real = format!("'{}/bin/rustc'", finish(sysroot).expect(0).stdout.trim());
    // `doctor` names the compiler that it accepted. Its later steps cannot run this script in the
    // sandbox.
    let doctor = |compile: &str| {
        let home = student.home.path().display();
        let body = format!(
            "case $1 in\n--print) echo '{home}' ;;\n-vV) {real} -vV | sed '1s/$/ (repackaged)/' ;;\n*) {compile} ;;\nesac"
        );
        let mut doctor = student.command(&["doctor"]);
        doctor.env("RUSTC", script(&student, "rustc", &body));
        finish(doctor)
    };
    let refused = doctor("echo 'error: another std' >&2; exit 1")
        .expect(70)
        .stderr;
    assert!(
        refused.contains("cannot read its libraries (error: another std)"),
        "{refused}"
    );
    let accepted = doctor(&format!("exec {real} \"$@\""));
    assert!(accepted.stdout.contains("(repackaged) at "), "{accepted:?}");
}
