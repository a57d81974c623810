//! Times every command, at the usual size and at ten times that size.
//!
//! Each part prepares its input in a new folder, and then runs its commands as a user would. The
//! programs take turns part by part.

use clap::{Args, ValueEnum};
use moulinette_course::Course;

use crate::program::{Compared, Program};
use crate::{Result, cohort, print_table};

mod author;
mod beside_cargo;
mod class;
mod class_input;
mod session;
mod sheet;
mod slow_work;
mod stops;
mod student;
mod term;

use session::{Session, Size};
use sheet::Sheet;

#[derive(Args)]
pub struct Commands {
    /// The parts to run [default: all]
    parts: Vec<Part>,
    /// Run only this size
    #[arg(long)]
    size: Option<Size>,
    /// The exercises of `slow-work` [default: all]
    #[arg(long = "exercise", value_name = "exNN")]
    exercises: Vec<String>,
    #[command(flatten)]
    programs: Compared,
}

#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Part {
    /// One submission of 1,000 or 10,000 lines
    Submission,
    /// A student's commands on 5 or all 30 exercises
    Student,
    /// A class of 100 or 1,000 students, whose results are cached
    Class,
    /// `similarity` on one exercise of such a class; needs copydetect
    Similarity,
    /// A term of five weeks, from 100 or 1,000 git repositories
    Term,
    /// `sync` with 100 or 1,000 students
    Sync,
    /// An author's commands on 5 or 50 exercises, and `verify` on one exercise
    Author,
    /// The time from Ctrl-C or SIGTERM to the end of a command
    Stops,
    /// Naive work and work that panics at large sizes, beside the reference
    SlowWork,
    /// `grade` and `watch` beside `cargo test`
    Cargo,
}

impl Commands {
    /// Prints a table for each part.
    pub fn run(&self) -> Result<()> {
        let programs = self.programs.list()?;
        let course = cohort::read_course(concat!(env!("CARGO_MANIFEST_DIR"), "/..").as_ref())?;

        let parts = match &self.parts[..] {
            [] => Part::value_variants(),
            parts => parts,
        };
        let mut sheet = Sheet::default();
        for &part in parts {
            let first_row = sheet.count_rows();
            self.run_part(part, &programs, &course, &mut sheet)?;
            print_table(&sheet.render_from(first_row))?;
        }

        if self.parts.is_empty() {
            sheet.require_every_command()?;
        }
        Ok(())
    }

    fn run_part(
        &self,
        part: Part,
        programs: &[Program],
        course: &Course,
        sheet: &mut Sheet,
    ) -> Result<()> {
        let measure: fn(&mut Session<'_>) -> Result<()> = match part {
            Part::Submission => student::time_submission,
            Part::Student => student::time_exercises,
            Part::Class => class::time_class,
            Part::Similarity => class::time_similarity,
            Part::Term => term::time_term,
            Part::Sync => term::time_sync,
            Part::Author => author::time_authoring,
            Part::Stops => stops::time_stops,
            Part::SlowWork => return slow_work::compare(&programs[0], course, &self.exercises),
            Part::Cargo => return beside_cargo::compare(programs, course),
        };

        let sizes = match &self.size {
            Some(size) => std::slice::from_ref(size),
            None => Size::value_variants(),
        };
        for &size in sizes {
            for (index, program) in programs.iter().enumerate() {
                let mut session = Session::new(program, course, size)?;
                let result = measure(&mut session);
                sheet.add(index, size, session.into_rows());

                // Another build may lack a command or an option.
                match result {
                    Err(error) if index > 0 => eprintln!("another build stops here: {error}"),
                    result => result?,
                }
            }
        }
        Ok(())
    }
}
