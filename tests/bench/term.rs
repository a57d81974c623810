//! Compares `term` on a large course with grading one submission of five exercises.

use std::fs;
use std::path::Path;

use clap::Args;
use toml::{Table, Value};

use crate::ours::Ours;
use crate::program::Measured;
use crate::stage::Stage;
use crate::{Result, clock, print_table, rescore};

#[derive(Args)]
pub struct Term {
    /// The size of each class
    #[arg(long, default_value_t = 1000)]
    students: usize,
    /// The number of assignments
    #[arg(long, default_value_t = 10, value_parser = clap::value_parser!(u32).range(2..=12))]
    assignments: u32,
    /// The number of rounds
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u32).range(1..))]
    runs: u32,
    /// The exercises of each assignment
    #[arg(long = "exercise", value_name = "exNN", default_values = ["ex00", "ex01", "ex02", "ex03", "ex09"])]
    exercises: Vec<String>,
    #[command(flatten)]
    measured: Measured,
}

impl Term {
    /// Measures and prints.
    pub fn run(&self) -> Result<()> {
        let stage = Stage::write(&crate::work()?, &self.exercises)?;
        let ours = Ours::prepare(&stage, &self.measured)?;
        let scratch = tempfile::tempdir_in(&stage.work)?;
        let path = |name: &str| scratch.path().join(name);
        rescore::grade_originals(&ours, &path("input"), &path("original"))?;
        rescore::replicate(&path("original"), self.students)?;
        self.write_rules(&stage, &path("rubrics"))?;
        let mut classes = Vec::new();
        for month in 1..=self.assignments {
            eprintln!("scoring assignment {month}");
            let name = format!("month-{month}");
            link(&path("original"), &path(&name))?;
            fs::write(path("roster.csv"), self.roster(month))?;
            let mut cohort = ours
                .program
                .command(&["cohort", "--quiet", "--assignment", &name]);
            cohort.arg("--output").arg(path(&name));
            clock::run(
                cohort
                    .arg("--roster")
                    .arg(path("roster.csv"))
                    .arg("--rubrics")
                    .arg(path("rubrics")),
            )?;
            for unused in ["reports", "scorecards", "sources"] {
                fs::remove_dir_all(path(&name).join(unused))?;
            }
            classes.push(path(&name));
        }

        let mut graded = Vec::new();
        let mut combined = Vec::new();
        for round in 0..self.runs {
            eprintln!(
                "round {} of {}, load {}",
                round + 1,
                self.runs,
                crate::busy()
            );
            graded.push(ours.graded(None)?.wall);
            let output = path(&format!("term-{round}"));
            combined.push(
                clock::run(
                    ours.program
                        .command(&["term"])
                        .args(&classes)
                        .arg("--output")
                        .arg(&output),
                )?
                .0
                .wall,
            );
            let statement = fs::read_to_string(output.join("statements/example-00001.html"))?;
            if !statement.contains("without free days")
                || fs::read_dir(output.join("statements"))?.count() != self.students
            {
                return Err("a statement is missing, or no free late day was spent".into());
            }
        }
        graded.sort_by(f64::total_cmp);
        combined.sort_by(f64::total_cmp);
        let graded = graded[graded.len() / 2];
        let combined = combined[combined.len() / 2];
        Ok(print_table(&format!(
            "grading one submission of {} exercises  {graded:.2} s\n\
             term on {} students and {} assignments  {combined:.2} s, ratio {:.2} (< 1)  {}\n",
            stage.exercises.len(),
            self.students,
            self.assignments,
            combined / graded,
            if combined < graded { "met" } else { "NOT MET" }
        ))?)
    }

    /// Writes a `course.toml` with one assignment per month, three free late days and one drop.
    fn write_rules(&self, stage: &Stage, dir: &Path) -> Result<()> {
        let mut rules = stage.manifest("rubrics/course.toml")?;
        let assignments = (1..=self.assignments).map(|month| {
            let exercises = &stage.exercises;
            let weight = 1 + month % 3;
            format!("name = 'month-{month}'\nexercises = {exercises:?}\nweight = {weight}\ndue = 2027-{month:02}-10")
                .parse::<Table>()
        });
        rules.insert(
            "assignment".to_owned(),
            Value::from(assignments.collect::<Result<Vec<_>, _>>()?),
        );
        rules.extend("term = { drop_lowest = 1, free_late_days = 3 }".parse::<Table>()?);
        fs::create_dir(dir)?;
        Ok(fs::write(dir.join("course.toml"), rules.to_string())?)
    }

    /// Makes another fifth of the students late in each assignment, by one day or two.
    fn roster(&self, month: u32) -> String {
        let lines = (0..self.students).map(|index| {
            let days = if index % 5 == month as usize % 5 {
                1 + index % 2
            } else {
                0
            };
            format!(
                "example-{index:05},Example {index},2027-{month:02}-{} 12:00\n",
                10 + days
            )
        });
        "id,name,submitted_at\n".to_owned() + &String::from_iter(lines)
    }
}

/// Copies a class with hard links, which is safe because moulinette only ever replaces files.
fn link(from: &Path, to: &Path) -> Result<()> {
    fs::create_dir(to)?;
    for entry in fs::read_dir(from)? {
        let (source, target) = entry.map(|entry| (entry.path(), to.join(entry.file_name())))?;
        if source.is_dir() {
            link(&source, &target)?;
        } else {
            fs::hard_link(source, target)?;
        }
    }
    Ok(())
}
