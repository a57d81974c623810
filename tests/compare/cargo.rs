//! Runs `cargo test` on a student's work with the course's tests.

use std::fs;
use std::path::Path;
use std::process::Command;

use crate::Result;
use crate::combination::{Combination, Kind, Layout};
use crate::package::{Package, Role, Work, write};
use crate::verdicts::{self, Verdicts};

/// Returns the verdicts of the course's tests that ran. There are none if the work does not compile.
///
/// Writes the work to `cargo-right/` or `cargo-wrong/` in `root`, with cargo's output beside it.
pub fn test(root: &Path, combination: &Combination, work: Work) -> Result<Verdicts> {
    let root = root.join(format!("cargo-{}", work.name()));
    let package = Package::new(combination, Role::Oracle(work));
    write(&root, &package.files()?)?;

    let mut folder = root.join(package.folder());
    if combination.layout == Layout::TestCrate {
        write(&root.join("tests"), &package.test_crate("../.."))?;
        folder = root.join("tests").join(package.test_crate_folder());
    }

    // Cargo would take the two submissions for one package if they shared a target directory.
    let target = tempfile::tempdir()?;
    let mut cargo = Command::new("cargo");
    cargo
        .args(["test", "--offline", "--no-fail-fast", "--", "--color=never"])
        .current_dir(folder)
        .env("CARGO_TARGET_DIR", target.path())
        .env("CARGO_INCREMENTAL", "0")
        .env("CARGO_PROFILE_DEV_DEBUG", "false")
        .env("RUST_BACKTRACE", "0")
        // These would replace the course's flags, or mix the tests' output with the verdicts.
        .env_remove("RUSTFLAGS")
        .env_remove("CARGO_ENCODED_RUSTFLAGS")
        .env_remove("RUST_TEST_NOCAPTURE");
    if combination.kind == Kind::IncludeIgnored {
        cargo.arg("--include-ignored");
    }

    let output = cargo.output()?;
    let log = root.join(format!("{}.log", combination.tag()));
    fs::write(log, [&output.stderr[..], &output.stdout].concat())?;
    Ok(parse(&String::from_utf8_lossy(&output.stdout)))
}

/// Reads lines such as `test tests::name - should panic ... ok` and
/// `test src/lib.rs - logic::double (line 3) ... FAILED`.
fn parse(output: &str) -> Verdicts {
    let mut verdicts = Verdicts::new();
    for line in output.lines() {
        let Some((test, result)) = line.split_once(" ... ") else {
            continue;
        };
        let verdict = match result {
            "ok" => verdicts::PASSED,
            "FAILED" => verdicts::FAILED,
            _ => continue,
        };

        let name = match test.split(' ').collect::<Vec<_>>()[..] {
            ["test", _, "-", item, "(line", _] => verdicts::doctest_name(item),
            ["test", path, ..] => verdicts::test_name(path),
            _ => continue,
        };
        if !name.starts_with("own_") {
            verdicts.insert(name, verdict.to_owned());
        }
    }
    verdicts
}
