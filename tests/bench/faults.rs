//! The fault campaign: disturbs gradings of right and wrong solutions, and checks that each ends
//! with the undisturbed mark or with none, and that the next run gives the undisturbed mark.

use std::collections::BTreeMap;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::sync::Mutex;
use std::{env, thread};

use clap::Args;
use rand::SeedableRng;
use rand::rngs::StdRng;

use crate::students::{self, LOOPS, MISBEHAVING, WAITS};
use crate::{Result, print_table};

mod fault;
mod grading;
mod processes;
mod shortage;

use fault::Fault;
use grading::{Ending, Subject};

/// The solutions: a sample, and code to put at the start of one of its functions.
const SUBJECTS: [(&str, Option<(&str, &str)>); 10] = [
    ("ex00/perfect", None),
    ("ex00/merge-forgets-local-tick", None),
    ("ex00/half-finished", None),
    ("ex00/does-not-compile", None),
    (
        "ex00/perfect",
        Some(("pub fn merge(", "std::process::abort();")),
    ),
    (
        "ex00/perfect",
        Some((
            "pub fn merge(",
            "let m = std::sync::Mutex::new(0); let _a = m.lock(); let _b = m.lock();",
        )),
    ),
    ("ex26/perfect", None),
    ("ex26/hollow", None),
    // These start threads and read the clock.
    ("ex07/perfect", None),
    ("ex07/trusts-the-header", None),
];

/// The number of tries to inject a fault. A try misses if the chosen process has already ended.
const MAX_MISSES: usize = 30;

#[derive(Args)]
pub struct Campaign {
    /// The number of disturbed gradings
    #[arg(long, default_value_t = 500)]
    gradings: u64,
    /// The number of the first grading, which decides its fault and its solution
    #[arg(long, default_value_t = 0)]
    first: u64,
    /// Gradings at a time
    #[arg(long, default_value_t = 2)]
    jobs: usize,
    /// The moulinette program [default: the one beside this program]
    #[arg(long)]
    program: Option<PathBuf>,
}

/// The number of gradings that ended with the same mark, with none, and in any other way.
type Counts = [u32; 3];

impl Campaign {
    pub fn run(&self) -> Result<()> {
        let program = match &self.program {
            Some(program) => program.canonicalize()?,
            None => env::current_exe()?.with_file_name("moulinette-under-test"),
        };
        let plan = Plan {
            samples: prepare_samples(&program)?,
            students: prepare_students(&program)?,
            faults: Fault::all()?,
        };

        let numbers = Mutex::new(self.first..self.first + self.gradings);
        let table = Mutex::new(BTreeMap::new());
        thread::scope(|scope| -> Result<()> {
            let mut workers = Vec::new();
            for _ in 0..self.jobs {
                workers.push(scope.spawn(|| plan.run_gradings(&numbers, &table)));
            }
            for worker in workers {
                worker.join().expect("no worker panics")?;
            }
            Ok(())
        })?;

        report(&table.into_inner()?)
    }
}

/// The faults of a campaign, and the solutions whose gradings they disturb.
struct Plan {
    samples: Vec<Subject>,
    students: Vec<Subject>,
    faults: Vec<Fault>,
}

impl Plan {
    /// Runs gradings until no number is left in `numbers`, and counts their endings in `table`.
    fn run_gradings(
        &self,
        numbers: &Mutex<Range<u64>>,
        table: &Mutex<BTreeMap<Fault, Counts>>,
    ) -> Result<(), String> {
        loop {
            let next = numbers.lock().expect("no worker panics").next();
            let Some(number) = next else {
                return Ok(());
            };

            let (fault, subjects) = self.choose(number);
            let column = disturb_grading(number, fault, subjects)
                .map_err(|error| format!("grading {number}: {error}"))?;

            let mut table = table.lock().expect("no worker panics");
            table.entry(fault).or_default()[column] += 1;
        }
    }

    /// Returns the fault of the grading with this number, and the solutions to choose from.
    fn choose(&self, number: u64) -> (Fault, &[Subject]) {
        // The stride is prime, so a short campaign meets different faults and a long one meets all.
        let fault = self.faults[(number * 17) as usize % self.faults.len()];

        // Two gradings in three are of a sample, because only samples can lose points. The
        // students' gradings lack some processes, such as a bench.
        let suits_students = self.students.iter().any(|it| fault.can_disturb(it));
        if number % 3 == 2 && suits_students {
            (fault, &self.students)
        } else {
            (fault, &self.samples)
        }
    }
}

fn prepare_samples(program: &Path) -> Result<Vec<Subject>> {
    SUBJECTS
        .iter()
        .map(|(sample, edit)| Subject::of_sample(program, sample, *edit))
        .collect()
}

/// Prepares the misbehaving students whose undisturbed results are always the same.
fn prepare_students(program: &Path) -> Result<Vec<Subject>> {
    let course = students::course::create(&crate::work()?)?;
    MISBEHAVING
        .iter()
        .chain([&LOOPS, &WAITS])
        .filter(|student| student.is_repeatable())
        .map(|student| Subject::of_student(program, &course, student))
        .collect()
}

/// Runs one disturbed grading and the next run. Returns the column of [`Counts`] for it.
fn disturb_grading(number: u64, fault: Fault, subjects: &[Subject]) -> Result<usize> {
    let mut random = StdRng::seed_from_u64(number);
    for _ in 0..MAX_MISSES {
        let subject = fault.choose(subjects, &mut random)?;
        let upload = subject.upload()?;
        let Some((detail, disturbed)) = fault.inject(&upload, &mut random)? else {
            continue;
        };
        let next = upload.grade()?;
        let column = match (&disturbed, &next) {
            (Ending::Same, Ending::Same) => 0,
            (Ending::NoMark(_), Ending::Same) => 1,
            _ => 2,
        };
        eprintln!(
            "{number}: {}: {fault}, {detail}: {disturbed}; next run: {next}",
            subject.name
        );
        return Ok(column);
    }
    Err(format!("could not {fault} in {MAX_MISSES} tries").into())
}

fn report(table: &BTreeMap<Fault, Counts>) -> Result<()> {
    let mut text = "| Fault | Same mark | No mark | Wrong |\n|---|--:|--:|--:|\n".to_owned();
    let total: Counts =
        std::array::from_fn(|column| table.values().map(|counts| counts[column]).sum());
    let rows = table
        .iter()
        .map(|(fault, counts)| (fault.to_string(), counts));
    for (name, [same, none, wrong]) in rows.chain([("total".to_owned(), &total)]) {
        text += &format!("| {name} | {same} | {none} | {wrong} |\n");
    }
    print_table(&text)?;
    match total {
        [_, _, 0] => Ok(()),
        [_, _, wrong] => Err(format!(
            "{wrong} gradings went wrong; repeat one with `--first N --gradings 1`"
        )
        .into()),
    }
}
