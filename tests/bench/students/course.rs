//! A course of one function, with four public tests in two programs and one hidden check.

use std::path::{Path, PathBuf};

use crate::Result;
use crate::stage::write;

/// The ID of the exercise.
pub const EXERCISE: &str = "calc";

/// The manifest of the reference and of every submission.
pub const MANIFEST: &str = "[package]\nname = 'calc'\nversion = '0.1.0'\nedition = '2024'\n";

/// A correct `src/lib.rs`.
pub const SOLUTION: &str = "pub fn double(x: u32) -> u32 { 2 * x }\n";

/// The exercise.toml. Its time limits are a tenth of the limits of an adopted exercise, and its
/// other limits are a quarter.
const SETTINGS: &str = "
id = 'calc'
title = 'Calculator'
summary = 'An example'
entry = 'src/lib.rs'
allows = ['std::fs']
limits = { cpu_ms = 1000, compile_cpu_ms = 2000, memory_mib = 128, disk_mib = 16, threads = 16 }
requirement = [{ id = 'R1', text = '`double` doubles.' }]
";

const RULES: &str = "
pass_mark = 50
languages = ['en']
letter = [{ letter = 'A', from = 0 }]
penalties = { warning = { each = 0, cap = 0 }, missing_docs = { each = 0, cap = 0 } }
";

const RUBRIC: &str = "
exercise = 'calc'
criterion = [{ id = 'all', title = 'All', points = 100, checks = ['*'] }]
";

const TESTS: &str = "
use calc::double;
#[test] fn one() { assert_eq!(double(1), 2); }
#[test] fn two() { assert_eq!(double(2), 4); }
";

const MORE_TESTS: &str = "
#[test] fn three() { assert_eq!(calc::double(3), 6); }
#[test] fn four() { assert_eq!(calc::double(4), 8); }
";

const PROTOCOL: &str = r#"
runner::protocol! {
    pub trait Calc {
        fn double(x: u32) -> u32 => "double({x})";
    }
}
"#;

const DRIVER: &str = "
#[derive(Default)]
pub struct Driver;

impl calc_protocol::Calc for Driver {
    fn double(&mut self, x: u32) -> u32 {
        calc::double(x)
    }
}
";

const JUDGE: &str = "
use calc_protocol::{Script, steps};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*};

judge::main!(crate::driver::Driver);

/// R1: any number is doubled.
fn doubles(property: &mut PropertyRunner<Script>) -> Verdict {
    property.forall(vec((100..1000_u32).prop_map(steps::double), 1..2), matches_reference)
}
";

/// Writes the course below `work`, and returns its folder.
pub fn create(work: &Path) -> Result<PathBuf> {
    let files = [
        ("rubrics/course.toml", RULES),
        ("rubrics/calc.toml", RUBRIC),
        ("exercises/calc/exercise.toml", SETTINGS),
        (
            "exercises/calc/statement.md",
            "{{requirements}}\n{{points}}\n",
        ),
        ("exercises/calc/protocol.rs", PROTOCOL),
        ("exercises/calc/driver.rs", DRIVER),
        ("exercises/calc/judge.rs", JUDGE),
        ("reference/calc/Cargo.toml", MANIFEST),
        ("reference/calc/src/lib.rs", SOLUTION),
        ("reference/calc/tests/first.rs", TESTS),
        ("reference/calc/tests/second.rs", MORE_TESTS),
        ("templates/calc/Cargo.toml", MANIFEST),
        ("templates/calc/src/lib.rs", ""),
    ];

    let course = work.join("small-course");
    for (path, text) in files {
        write(&course.join(path), text.as_bytes())?;
    }
    Ok(course)
}
