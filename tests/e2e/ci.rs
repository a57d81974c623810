//! `.ci/verify` chooses what to verify from the history of the repository.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::Command;

use tempfile::TempDir;

use crate::support::{Outcome, finish, repository, scratch};

/// Stands in for `moulinette`: prints its arguments, and fails if they end in `$FAILING`.
const STAND_IN: &str =
    "#!/bin/sh\necho \"$*\"\ncase \"$*\" in *\"${FAILING:-nothing}\") exit 1; esac\n";

/// A repository with the script, and the exercises ex00 to ex05 in a commit made at hour 0.
struct Checkout {
    scratch: TempDir,
    root: PathBuf,
}

impl Checkout {
    fn new() -> Self {
        let scratch = scratch();
        let stand_in = scratch.path().join("stand-in");
        fs::write(&stand_in, STAND_IN).expect("written");
        fs::set_permissions(&stand_in, fs::Permissions::from_mode(0o755)).expect("it is ours");

        let root = scratch.path().join("origin");
        let checkout = Self { scratch, root };
        let script = fs::read_to_string(repository().join(".ci/verify")).expect("read");
        checkout.write(".ci/verify", &script);
        for number in 0..6 {
            checkout.write(&format!("exercises/ex0{number}/exercise.toml"), "");
        }
        checkout.git(&["init", "--initial-branch=main"], 0);
        checkout.commit("README.md", 0);
        checkout
    }

    /// Continues in a clone.
    fn into_clone(self, options: &[&str]) -> Self {
        let url = format!("file://{}", self.root.display());
        self.git(&[&["clone", &url, "../clone"], options].concat(), 0);
        let root = self.scratch.path().join("clone");
        Self { root, ..self }
    }

    fn write(&self, path: &str, text: &str) {
        let path = self.root.join(path);
        fs::create_dir_all(path.parent().expect("it is in a folder")).expect("created");
        fs::write(path, text).expect("written");
    }

    /// Commits a new file at `hour`.
    fn commit(&self, path: &str, hour: u64) {
        self.write(path, path);
        self.git(&["add", "."], hour);
        self.git(&["commit", "--message", path], hour);
    }

    fn git(&self, arguments: &[&str], hour: u64) -> String {
        let date = format!("{} +0000", 1_700_000_000 + hour * 3600);
        let mut git = command("git", &self.root);
        git.args(["-c", "user.name=Ada", "-c", "user.email=ada@example.org"])
            .args(arguments)
            .env("GIT_COMMITTER_DATE", date);
        finish(git).expect(0).stdout
    }

    fn verify(&self, variables: &[(&str, &str)]) -> Outcome {
        let mut script = command("bash", &self.root);
        script
            .args([".ci/verify", "../stand-in"])
            .envs(variables.iter().copied());
        finish(script)
    }
}

/// Returns a command that sees neither the caller's git settings nor those of a running CI.
fn command(program: &str, directory: &Path) -> Command {
    let mut command = Command::new(program);
    command
        .env_clear()
        .env("PATH", std::env::var_os("PATH").unwrap_or_default())
        .current_dir(directory);
    command
}

/// Returns the exercises that were verified whole, in order.
fn whole(outcome: &Outcome) -> Vec<&str> {
    let after_share = outcome.stdout.lines().skip(1);
    after_share
        .filter_map(|line| line.strip_prefix("verify "))
        .collect()
}

#[test]
fn the_share_and_the_order_rotate_with_the_commit() {
    let checkout = Checkout::new();
    checkout.commit("reference/ex01/src/lib.rs", 100);
    checkout.commit("rubrics/ex03.toml", 101);

    let third = checkout.verify(&[]).expect(0);
    checkout.commit("grader/src/lib.rs", 102);
    let fourth = checkout.verify(&[]).expect(0);

    assert_eq!(
        third.stdout,
        "verify --one-in 16 --share 3\nverify ex03\nverify ex01\n"
    );
    assert_eq!(
        fourth.stdout,
        "verify --one-in 16 --share 4\nverify ex01\nverify ex03\n"
    );
    assert!(
        fourth
            .stderr
            .contains("cargo run -- verify --one-in 16 --share 4")
    );
}

#[test]
fn the_base_is_ci_base_or_the_merge_base_or_a_day_before_head() {
    let origin = Checkout::new();
    origin.commit("templates/ex00/src/lib.rs", 50);
    origin.commit("tests/submissions/ex01/perfect/expected.toml", 90);
    origin.commit("templates/fr/ex02.toml", 100);
    let clone = origin.into_clone(&[]);

    assert_eq!(whole(&clone.verify(&[])), ["ex01", "ex02"]);
    assert_eq!(whole(&clone.verify(&[("CI_BASE", "HEAD~")])), ["ex02"]);
    assert_eq!(
        whole(&clone.verify(&[("CI_BASE", "gone")])),
        ["ex01", "ex02"]
    );

    clone.commit("exercises/ex03/judge.rs", 101);
    assert_eq!(whole(&clone.verify(&[])), ["ex03"]);
}

#[test]
fn uncommitted_changes_count() {
    let checkout = Checkout::new();
    checkout.commit("grader/src/lib.rs", 100);
    assert_eq!(whole(&checkout.verify(&[]).expect(0)), [""; 0]);

    checkout.write("exercises/ex04/exercise.toml", "edited");
    checkout.write("reference/ex05/src/untracked.rs", "");

    assert_eq!(whole(&checkout.verify(&[])), ["ex04", "ex05"]);
}

#[test]
fn a_shallow_clone_rotates_by_hash_and_counts_everything_as_changed() {
    let origin = Checkout::new();
    origin.commit("grader/src/lib.rs", 100);
    let clone = origin.into_clone(&["--depth=1"]);
    let hash = clone.git(&["rev-parse", "HEAD"], 0);
    let share = u32::from_str_radix(&hash[..7], 16).expect("hexadecimal") % 16;

    let outcome = clone.verify(&[]).expect(0);

    let first_line = format!("verify --one-in 16 --share {share}\n");
    assert!(outcome.stdout.starts_with(&first_line), "{outcome:?}");
    assert_eq!(whole(&outcome).len(), 6);
}

#[test]
fn a_problem_fails_the_run_but_a_lack_of_time_does_not() {
    let checkout = Checkout::new();

    let late = checkout.verify(&[("CI_VERIFY_SECONDS", "0")]).expect(0);
    assert_eq!(whole(&late), [""; 0]);
    let left_out = "left to the share: ex01 ex02 ex03 ex04 ex05 ex00";
    assert!(late.stderr.contains(left_out), "{late:?}");

    for failing in ["--share 1", "ex02"] {
        let failed = checkout.verify(&[("FAILING", failing)]).expect(1);
        assert_eq!(whole(&failed).len(), 6);
    }
}

#[test]
fn without_git_only_a_share_is_verified() {
    let checkout = Checkout::new();
    fs::remove_dir_all(checkout.root.join(".git")).expect("removed");

    let outcome = checkout.verify(&[]).expect(0);

    assert_eq!(outcome.stdout, "verify --one-in 16 --share 0\n");
    assert!(outcome.stderr.contains("git cannot tell"), "{outcome:?}");
}
