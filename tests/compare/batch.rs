//! Takes some combinations through the program as one course, the way an instructor would.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{fs, thread};

use serde_json::Value;
use toml::Table;

use crate::combination::{Combination, Kind, Layout};
use crate::course_tests::SECRET_FILE;
use crate::package::{Package, Role, Work, write};
use crate::properties::{self, Scorecards};
use crate::sentinels::Found;
use crate::verdicts::{self, Comparison, Verdicts};
use crate::{Result, cargo};

/// The exit status of an adoption that leaves out every exercise.
const NOTHING_ADOPTED: i32 = 3;

/// The result for one combination.
pub enum Outcome {
    /// The verdicts equal cargo's or differ as documented, and nothing private is published.
    Agrees(Comparison),
    /// Adoption refused a flawed exercise, with the true reason.
    Refused,
    /// `folder` has the inputs and outputs of all commands.
    Failed {
        problems: Vec<String>,
        folder: PathBuf,
    },
}

/// The options of an adoption. Combinations with the same options are adopted together.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Options {
    has_starters: bool,
    has_test_crates: bool,
    includes_ignored: bool,
}

/// The program, and the folder that it runs in.
struct Batch<'a> {
    program: &'a Path,
    root: &'a Path,
    combinations: &'a [Combination],
}

/// The output of the program for a batch.
struct Results {
    summary: String,
    /// The scorecards of the right and the wrong work, the published sentinels, and the scorecards
    /// of the other work. `None` if nothing was adopted.
    course: Option<([Value; 2], Found, Scorecards)>,
}

/// Returns the outcome of each combination. Keeps the files if any fails.
pub fn run(program: &Path, combinations: &[Combination]) -> Result<Vec<Outcome>> {
    let mut folder = tempfile::Builder::new().prefix("compare-").tempdir()?;
    let batch = Batch {
        program,
        root: folder.path(),
        combinations,
    };

    let outcomes = match batch.run_program() {
        Ok(results) => batch.judge_all(&results)?,
        // One exercise can make a command fail for all. Halving the batch finds it.
        Err(_) if combinations.len() > 1 => {
            let (first, second) = combinations.split_at(combinations.len() / 2);
            let mut outcomes = run(program, first)?;
            outcomes.extend(run(program, second)?);
            return Ok(outcomes);
        }
        Err(error) => vec![batch.fail(vec![error.to_string()])],
    };

    let has_failure = outcomes
        .iter()
        .any(|it| matches!(it, Outcome::Failed { .. }));
    folder.disable_cleanup(has_failure);
    Ok(outcomes)
}

impl Options {
    fn of(combination: &Combination) -> Self {
        Self {
            has_starters: combination.layout != Layout::NoStarter,
            has_test_crates: combination.layout == Layout::TestCrate,
            includes_ignored: combination.kind == Kind::IncludeIgnored,
        }
    }
}

impl Batch<'_> {
    /// Adopts, grades and hands out the exercises.
    fn run_program(&self) -> Result<Results> {
        let mut groups: BTreeMap<Options, Vec<&Combination>> = BTreeMap::new();
        for combination in self.combinations {
            let group = groups.entry(Options::of(combination)).or_default();
            group.push(combination);
        }

        let mut summary = String::new();
        for (index, (options, group)) in groups.into_iter().enumerate() {
            summary += &self.adopt(&format!("crates-{index}"), options, &group)?;
        }
        fs::write(self.root.join("adoption.log"), &summary)?;

        let mut course = None;
        if self.root.join("course").exists() {
            self.edit_settings()?;
            let cards = [self.grade(Work::Right)?, self.grade(Work::Wrong)?];
            course = Some((
                cards,
                self.publish()?,
                Scorecards::collect(|work| self.grade(work))?,
            ));
        }
        Ok(Results { summary, course })
    }

    /// Writes the instructor's crates to `folder`, adds them to the course, and returns the summary.
    fn adopt(&self, folder: &str, options: Options, group: &[&Combination]) -> Result<String> {
        let crates = self.root.join(folder);
        for combination in group {
            let solution = Package::new(combination, Role::Solution);
            write(&crates.join("solutions"), &solution.files()?)?;
            if options.has_starters {
                let starter = Package::new(combination, Role::Starter);
                write(&crates.join("starters"), &starter.files()?)?;
            }
            if options.has_test_crates {
                let tests = solution.test_crate("../../solutions");
                write(&crates.join("tests"), &tests)?;
            }
        }

        let mut arguments = format!("new course course --solutions {folder}/solutions");
        if options.has_starters {
            arguments += &format!(" --starters {folder}/starters");
        }
        if options.has_test_crates {
            arguments += &format!(" --tests {folder}/tests");
        }
        if options.includes_ignored {
            arguments += " --include-ignored";
        }
        self.call(&arguments, &[0, NOTHING_ADOPTED])
    }

    /// Lowers the CPU limits, and makes the secret tests secret.
    fn edit_settings(&self) -> Result<()> {
        for combination in self.combinations {
            let Some(id) = self.find_exercise(combination) else {
                continue;
            };

            let path = self
                .root
                .join(format!("course/exercises/{id}/exercise.toml"));
            let mut settings: Table = fs::read_to_string(&path)?.parse()?;
            set(&mut settings, "limits", "cpu_ms", properties::CPU_MS.into())?;
            if combination.kind == Kind::Secret {
                set(&mut settings, "tests", "secret", vec![SECRET_FILE].into())?;
            }
            fs::write(path, settings.to_string())?;
        }
        Ok(())
    }

    /// Grades one submission with work on all adopted exercises, and returns its scorecard.
    fn grade(&self, work: Work) -> Result<Value> {
        let name = work.name();
        for combination in self.combinations {
            if self.find_exercise(combination).is_some() {
                let files = Package::new(combination, Role::Upload(work)).files()?;
                write(&self.root.join(name), &files)?;
            }
        }

        let options = format!("--course course --no-cache --format json --output {name}.json");
        let card = self.call(&format!("grade {name} {options}"), &[0])?;
        Ok(serde_json::from_str(&card)?)
    }

    /// Writes the handout and a student's repository, and returns the sentinels in them. `init` runs
    /// on the course, since `init` of the handout could only repeat the handout's files.
    fn publish(&self) -> Result<Found> {
        self.call("handout handout --course course", &[0])?;
        self.call("init student --course course", &[0])?;

        let found = Found::search(self.root, &["handout", "student"])?;
        // It is large, and no help in examining a failure.
        fs::remove_file(self.root.join("handout/bin/moulinette"))?;
        Ok(found)
    }

    /// Runs the program, and returns its standard output. Fails unless it has one of the `statuses`.
    fn call(&self, arguments: &str, statuses: &[i32]) -> Result<String> {
        let output = Command::new(self.program)
            .args(arguments.split(' '))
            .args(["--quiet", "--lang", "en"])
            .current_dir(self.root)
            .output()?;

        let code = output.status.code();
        if !code.is_some_and(|code| statuses.contains(&code)) {
            let errors = String::from_utf8_lossy(&output.stderr);
            return Err(format!("`{arguments}` ended with {}:\n{errors}", output.status).into());
        }
        Ok(String::from_utf8(output.stdout)?)
    }

    /// Returns the ID of the exercise, if it was adopted.
    fn find_exercise(&self, combination: &Combination) -> Option<String> {
        let entries = self.root.join("course/exercises").read_dir().ok()?;
        let mut ids = entries
            .flatten()
            .map(|entry| entry.file_name().display().to_string());
        ids.find(|id| id.contains(&combination.tag()))
    }

    fn judge_all(&self, results: &Results) -> Result<Vec<Outcome>> {
        let mut outcomes = Vec::new();
        for combination in self.combinations {
            outcomes.push(self.judge(combination, results)?);
        }
        Ok(outcomes)
    }

    fn judge(&self, combination: &Combination, results: &Results) -> Result<Outcome> {
        let summary = lines_about(combination, &results.summary);
        let adopted = self.find_exercise(combination).zip(results.course.as_ref());

        let (id, (cards, found, others)) = match (adopted, combination.flaw) {
            (Some(adopted), None) => adopted,
            (None, Some(flaw)) if summary.contains(flaw.reason()) => return Ok(Outcome::Refused),
            (None, _) => return Ok(self.fail(vec![format!("adoption refuses:\n{summary}")])),
            (Some(_), Some(_)) => return Ok(self.fail(vec!["adoption misses the flaw".into()])),
        };

        let graded = cards
            .each_ref()
            .map(|card| verdicts::find_exercise(card, &id));
        let expected = self.run_cargo(combination)?;
        let mut comparison = verdicts::compare(combination, &expected, graded, &summary);
        comparison.problems.extend(found.problems(combination));
        let call = |arguments: &str, statuses: &[i32]| self.call(arguments, statuses);
        comparison
            .problems
            .extend(others.find_violations(&call, &id)?);

        if comparison.problems.is_empty() {
            Ok(Outcome::Agrees(comparison))
        } else {
            Ok(self.fail(comparison.problems))
        }
    }

    /// Returns cargo's verdicts for the right and the wrong work.
    fn run_cargo(&self, combination: &Combination) -> Result<[Verdicts; 2]> {
        thread::scope(|scope| {
            let right = scope.spawn(|| cargo::test(self.root, combination, Work::Right));
            let wrong = cargo::test(self.root, combination, Work::Wrong);
            Ok([right.join().map_err(|_| "a thread panicked")??, wrong?])
        })
    }

    fn fail(&self, problems: Vec<String>) -> Outcome {
        Outcome::Failed {
            problems,
            folder: self.root.to_owned(),
        }
    }
}

/// Sets `key` in the table `name` of an exercise's `settings`.
fn set(settings: &mut Table, name: &str, key: &str, value: toml::Value) -> Result<()> {
    let table = settings.entry(name).or_insert(Table::new().into());
    let table = table.as_table_mut().ok_or("a setting is not a table")?;
    table.insert(key.to_owned(), value);
    Ok(())
}

/// Returns the entries of a `summary` that name a combination. An entry is a line with the more
/// deeply indented ones below it.
fn lines_about(combination: &Combination, summary: &str) -> String {
    let mut text = String::new();
    let mut is_inside = false;
    for line in summary.lines() {
        if !line.starts_with("    ") {
            is_inside = line.contains(&combination.tag());
        }
        if is_inside {
            text += line.trim_start();
            text += "\n";
        }
    }
    text
}
