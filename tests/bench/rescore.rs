//! Compares rescoring a large class with grading one submission.

use std::fs;
use std::path::Path;

use clap::Args;
use moulinette_cohort::{Author, Download, Update, Upload};

use crate::ours::Ours;
use crate::program::Measured;
use crate::stage::Stage;
use crate::{Result, clock, print_table};

const MAX_MEMORY_MIB: f64 = 300.0;

#[derive(Args)]
pub struct Rescore {
    /// The size of the class
    #[arg(long, default_value_t = 1000)]
    students: usize,
    /// The exercises to measure [default: all]
    #[arg(long = "exercise", value_name = "exNN")]
    exercises: Vec<String>,
    #[command(flatten)]
    measured: Measured,
}

impl Rescore {
    /// Measures and prints.
    pub fn run(&self) -> Result<()> {
        let stage = Stage::write(&crate::work()?, &self.exercises)?;
        let ours = Ours::prepare(&stage, &self.measured)?;
        let scratch = tempfile::tempdir_in(&stage.work)?;
        let input = scratch.path().join("input");
        let class = scratch.path().join("class");
        let rubrics = scratch.path().join("rubrics");

        grade_originals(&ours, &input, &class)?;
        let graded = ours.graded(None)?.wall;

        eprintln!("replicating their results");
        replicate(&class, self.students)?;
        clock::run(ours.program.command(&["rescore", "--apply"]).arg(&class))?;
        let mut rules = stage.manifest("rubrics/course.toml")?;
        rules.insert("pass_mark".to_owned(), 0.into());
        fs::create_dir(&rubrics)?;
        fs::write(rubrics.join("course.toml"), rules.to_string())?;

        let students = self.students;
        let exercises = stage.exercises.len();
        let mut text = format!(
            "{students} students, {exercises} exercises; grading one takes {graded:.2} s\n"
        );
        for command in [&["rescore"][..], &["rescore", "--apply"]] {
            let (used, output) = clock::run(
                ours.program
                    .command(command)
                    .arg(&class)
                    .arg("--rubrics")
                    .arg(&rubrics),
            )?;
            if !String::from_utf8(output)?
                .contains(&format!("Now passing: {}.", students.div_ceil(4)))
            {
                return Err("the new pass mark did not affect every starter".into());
            }
            let wall = used.wall;
            let ratio = used.wall / graded;
            let memory = used.own_memory;
            let verdict = if ratio < 1.0 && memory < MAX_MEMORY_MIB {
                "met"
            } else {
                "NOT MET"
            };
            text += &format!(
                "  {:<16}{wall:7.2} s, ratio {ratio:.2} (< 1), {memory:.0} MiB (< {MAX_MEMORY_MIB})  {verdict}\n",
                command.join(" ")
            );
        }
        Ok(print_table(&text)?)
    }
}

/// Grades a correct submission and the starter code, which it writes to `input`, into `class`.
pub fn grade_originals(ours: &Ours<'_>, input: &Path, class: &Path) -> Result<()> {
    eprintln!("grading a correct submission and the starter code");
    for id in &ours.stage.exercises {
        ours.stage.copy(
            &format!("tests/submissions/{id}/perfect"),
            &input.join("perfect").join(id),
        )?;
        ours.stage
            .copy(&format!("templates/{id}"), &input.join("starter").join(id))?;
    }
    let mut cohort = ours.program.command(&["cohort", "--quiet"]);
    ours.choose(cohort.arg(input).arg("--output").arg(class), None);
    clock::run(&mut cohort).map(drop)
}

/// Gives each of `count` students a file of results. One in four gets those of the starter code,
/// whose failures make for long reports.
pub fn replicate(dir: &Path, count: usize) -> Result<()> {
    let mut update = Update::begin(dir, || {})?;
    let class = &mut update.class;
    let mut originals = Vec::new();
    for upload in class.uploads() {
        originals.push((
            class.submission(&upload.key)?,
            class.record(upload)?.ok_or("a student has no results")?,
        ));
    }
    let [perfect, starter] = &originals[..] else {
        return Err("expected the results of two students".into());
    };
    let mut download = Download::default();
    for index in 0..count {
        let name = format!("example-{index:05}");
        let (submission, record) = if index % 4 == 0 { starter } else { perfect };
        // The name gives each upload a digest of its own.
        let mut submission = submission.clone();
        submission.ignored.push(name.clone());
        let mut upload = Upload {
            key: class.store_submission(&submission)?,
            name: name.clone(),
            ..Upload::default()
        };
        upload.found.name.clone_from(&name);
        upload.found.authors.push(Author {
            name,
            ..Author::default()
        });
        class.store(&upload, record)?;
        download.uploads.push(upload);
    }
    class.state.uploads.clear();
    class.state.marks.clear();
    class.state.take_in(Some(download), None);
    Ok(update.save()?)
}
