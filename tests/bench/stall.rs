//! Checks that one student cannot stall a class, or change the results of the others.
//!
//! A small class is graded once with each of the [`students`]. It may take twice as long as with a
//! student who loops for ever, which is measured again after every few classes.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::UNIX_EPOCH;

use clap::Args;
use clap::builder::PossibleValuesParser;

use crate::clock::{self, Usage};
use crate::comparison::Results;
use crate::program::{Measured, Program};
use crate::students::course::{self, EXERCISE, MANIFEST, SOLUTION};
use crate::students::{LOOPS, MISBEHAVING, Student, WAITS};
use crate::{Result, print_table, stage};

/// The largest ratio to the time of the class whose student hangs.
const TARGET: f64 = 2.0;
/// The number of classes that are graded before the class with the hanging student is timed again.
const CLASSES_PER_BASELINE: usize = 7;

/// The misbehaving student. The name sorts first, so that the others are graded meanwhile.
const CULPRIT: &str = "a-culprit";
/// The names and sources of the students who behave.
const CLASSMATES: [(&str, &str); 2] = [
    ("b-right", SOLUTION),
    ("c-wrong", "pub fn double(x: u32) -> u32 { x + 2 }\n"),
];

#[derive(Args)]
pub struct Stall {
    /// The misbehaving students [default: all]
    #[arg(long = "student", value_name = "NAME", value_parser = names())]
    students: Vec<String>,
    /// Jobs at a time
    #[arg(long, default_value_t = 2)]
    jobs: usize,
    #[command(flatten)]
    measured: Measured,
}

fn names() -> PossibleValuesParser {
    PossibleValuesParser::new(MISBEHAVING.iter().map(|student| student.name))
}

/// The program and the settings with which every class is graded.
struct ClassGrader {
    program: Program,
    course: PathBuf,
    jobs: usize,
}

/// A graded class.
struct Class {
    used: Usage,
    /// The results of the [`CLASSMATES`].
    classmates: Vec<Results>,
    /// The results of the misbehaving student, if there was one.
    culprit: Option<Results>,
}

impl Stall {
    /// Grades one class per student and prints a row for each. Fails if a class is too slow or has
    /// unexpected results.
    pub fn run(&self) -> Result<()> {
        let grader = ClassGrader {
            program: self.measured.prepare()?,
            course: course::create(&crate::work()?)?,
            jobs: self.jobs,
        };
        let is_selected = |student: &&Student| {
            self.students.is_empty() || self.students.iter().any(|name| name == student.name)
        };
        let students: Vec<_> = MISBEHAVING.iter().filter(is_selected).collect();

        eprintln!("building the kit, and the reference's tests that a hang needs");
        let undisturbed = grader.grade(None)?;
        grader.grade(Some(&LOOPS))?;

        print_table(
            "| Student | Seconds | CPU seconds | Ratio | Problem |\n|---|--:|--:|--:|---|\n",
        )?;
        let mut table = Table {
            undisturbed,
            failures: 0,
        };

        for group in students.chunks(CLASSES_PER_BASELINE) {
            let baseline = grader.grade(Some(&LOOPS))?;
            table.add_row(&LOOPS, &baseline, &baseline)?;
            for student in group {
                table.add_row(student, &grader.grade(Some(student))?, &baseline)?;
            }
        }

        // The waiting student hangs too, so that class is its own baseline and cannot be too slow.
        if self.students.is_empty() {
            let waiting = grader.grade(Some(&WAITS))?;
            table.add_row(&WAITS, &waiting, &waiting)?;
        }

        if table.failures > 0 {
            return Err(format!("{} classes have a problem", table.failures).into());
        }
        Ok(())
    }
}

/// The printed table of results.
struct Table {
    /// The class without a misbehaving student.
    undisturbed: Class,
    /// The number of rows with a problem.
    failures: usize,
}

impl Table {
    /// Prints the row of the class with `student`, whose time is compared with that of `baseline`.
    fn add_row(&mut self, student: &Student, class: &Class, baseline: &Class) -> Result<()> {
        let ratio = class.used.wall / baseline.used.wall;
        let problem = find_problem(student, class, &self.undisturbed, ratio);
        if problem.is_some() {
            self.failures += 1;
        }

        let Usage { wall, cpu, .. } = class.used;
        let name = student.name;
        let problem = problem.unwrap_or_default();
        print_table(&format!(
            "| {name} | {wall:.1} | {cpu:.1} | {ratio:.2} | {problem} |\n"
        ))?;
        Ok(())
    }
}

/// Returns the first problem of the class with `student`, if there is one. `ratio` is the time of
/// that class divided by the time of the baseline.
fn find_problem(
    student: &Student,
    class: &Class,
    undisturbed: &Class,
    ratio: f64,
) -> Option<&'static str> {
    if class.classmates != undisturbed.classmates {
        return Some("a classmate has other results");
    }

    let has_misbehaved = class
        .culprit
        .as_ref()
        .is_some_and(|results| match student.verdict {
            Some(verdict) => results.has_verdict(verdict),
            None => !results.has_verdict("failed") && !results.has_verdict("passed"),
        });
    if student.is_repeatable() && !has_misbehaved {
        return Some("the student lacks the expected verdict");
    }

    (ratio > TARGET).then_some("too slow")
}

impl ClassGrader {
    /// Grades the classmates together with `culprit`. Fails unless all of them get a mark.
    fn grade(&self, culprit: Option<&Student>) -> Result<Class> {
        let folder = tempfile::tempdir()?;
        let input = folder.path().join("input");
        let output = folder.path().join("class");

        for (name, source) in CLASSMATES {
            write_upload(&input.join(name), source)?;
        }
        if let Some(student) = culprit {
            write_upload(&input.join(CULPRIT), &student.source())?;
        }

        let mut cohort = self.program.command(&["cohort", "--quiet", "--seed=1"]);
        cohort.arg(format!("--jobs={}", self.jobs));
        cohort.arg("--course").arg(&self.course);
        cohort.arg(&input).arg("--output").arg(&output);
        let (used, _) = clock::run(&mut cohort)?;

        let read =
            |name: &str| Results::parse(&fs::read(output.join(format!("scorecards/{name}.json")))?);
        let classmates = CLASSMATES.iter().map(|(name, _)| read(name));
        Ok(Class {
            used,
            classmates: classmates.collect::<Result<_>>()?,
            culprit: culprit.map(|_| read(CULPRIT)).transpose()?,
        })
    }
}

/// Writes a submission that is in no cache yet.
fn write_upload(folder: &Path, source: &str) -> Result<()> {
    let unique = format!("{source}// {}\n", UNIX_EPOCH.elapsed()?.as_nanos());
    let package = folder.join(EXERCISE);
    stage::write(&package.join("Cargo.toml"), MANIFEST.as_bytes())?;
    stage::write(&package.join("src/lib.rs"), unique.as_bytes())?;
    Ok(())
}
