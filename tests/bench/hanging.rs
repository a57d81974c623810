//! Measures the grading of work that hangs, lacks functions or does not compile, with one job.
//!
//! Each piece of work is the exercise's sample `from-the-text` with one fault.

use std::fs;
use std::path::Path;

use clap::{Args, ValueEnum};
use moulinette_authoring::samples::{self, Files};
use moulinette_course::Course;
use moulinette_course::catalog::Catalog;
use moulinette_course::rust::cfg::Cfg;
use moulinette_course::rust::item_path::join;
use moulinette_course::rust::items::{self, Item};
use serde_json::Value;

use crate::clock::{self, Usage};
use crate::program::{Compared, Program};
use crate::{Result, busy, class, cohort, print_table};

/// Half of the deadline of the Gradescope bundle, in seconds.
const MAX_SECONDS: f64 = 270.0;
/// Another build is stopped after this many times the elapsed time of the measured program.
const STOP_FACTOR: f64 = 15.0;

/// The function of each exercise that hangs.
const MAIN_FUNCTIONS: [(&str, &str); 30] = [
    ("ex00", "VectorClock::tick"),
    ("ex01", "ConsistentHashRing::add_node"),
    ("ex02", "RaftCore::on_election_timeout"),
    ("ex03", "GCounter::increment"),
    ("ex04", "GossipProtocol::handle_message"),
    ("ex05", "LockService::try_acquire"),
    ("ex06", "MessageBroker::publish"),
    ("ex07", "SpanBuilder::start"),
    ("ex08", "GrpcServer::serve"),
    ("ex09", "ServiceRegistry::put"),
    ("ex10", "NetworkSimulator::send"),
    ("ex11", "CapSimulator::write"),
    ("ex12", "Acceptor::receive_prepare"),
    ("ex13", "KvStateMachine::apply"),
    ("ex14", "RoutingTable::add"),
    ("ex15", "PhiAccrualDetector::heartbeat_at"),
    ("ex16", "UserServiceServer::create_user"),
    ("ex17", "VectorClock::inc"),
    ("ex18", "FutureProducer::send"),
    ("ex19", "Span::new"),
    ("ex20", "NetworkSimulator::send_message"),
    ("ex21", "SingleLeaderCluster::write"),
    ("ex22", "GossipProtocol::handle_data"),
    ("ex23", "Partitioner::partition_for_key"),
    ("ex24", "PbftReplica::on_pre_prepare"),
    ("ex25", "TwoPhaseCoordinator::execute"),
    ("ex26", "LamportClock::tick"),
    ("ex27", "RaftElection::start_election"),
    ("ex28", "CRDTCounter::increment"),
    ("ex29", "EtcdClient::put"),
];

const LOOP: &str = "while std::hint::black_box(true) {}";

const TYPE_ERROR: &str = "let _: u8 = true;";

const TODO: &str = "todo!()";

const ALLOCATION: &str = "
    let mut all = Vec::new();
    while std::hint::black_box(true) { all.push(Box::new([1_u64; 8])); }";

/// The timer keeps the grader from proving the deadlock.
const DEADLOCK: &str = "
    std::thread::spawn(|| loop { std::thread::sleep(std::time::Duration::from_millis(500)) });
    let lock = std::sync::Mutex::new(());
    let _guards = (lock.lock(), lock.lock());";

const ASYNC_DEADLOCK: &str = "
    tokio::spawn(async { loop { tokio::time::sleep(std::time::Duration::from_millis(500)).await } });
    let lock = tokio::sync::Mutex::new(());
    let _guards = (lock.lock().await, lock.lock().await);";

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Fault {
    /// The main function loops for ever
    Loop,
    /// The main function takes a lock twice, beside a timer
    Deadlock,
    /// The main function allocates for ever
    Allocation,
    /// The side functions are absent
    Absent,
    /// The main function has a type error
    TypeError,
    /// The main function is `todo!()`, for comparison with a type error
    Todo,
    /// The work is correct
    None,
}

#[derive(Args)]
pub struct Hanging {
    /// The fault to add
    fault: Fault,
    /// The exercises to grade [default: all]
    exercises: Vec<String>,
    #[command(flatten)]
    programs: Compared,
}

impl Hanging {
    /// Prints the times of each grading, and the ratios of the totals. Fails if the measured program
    /// gives no mark within [`MAX_SECONDS`].
    pub fn run(&self) -> Result<()> {
        let checkout = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
        let course = cohort::read_course(&checkout)?;
        let programs = self.programs.list()?;

        let mut exercises = self.exercises.clone();
        if exercises.is_empty() {
            exercises.extend(MAIN_FUNCTIONS.map(|(id, _)| id.to_owned()));
        }

        let mut totals = vec![Usage::default(); programs.len()];
        for id in &exercises {
            let usages = self.measure(&course, id, &programs)?;
            for (total, used) in totals.iter_mut().zip(&usages) {
                total.add(used);
            }
        }

        for (program, other) in programs.iter().zip(&totals).skip(1) {
            let wall = totals[0].wall / other.wall;
            let cpu = totals[0].cpu / other.cpu;
            let name = program.path.display();
            let memory = totals[0].memory / other.memory;
            print_table(&format!(
                "ratio to {name}: {wall:.3}, CPU {cpu:.3}, peak memory {memory:.3}\n"
            ))?;
        }
        Ok(())
    }

    /// Has each of `programs` grade the faulty work for the exercise `id`.
    fn measure(&self, course: &Course, id: &str, programs: &[Program]) -> Result<Vec<Usage>> {
        let mut files = samples::files(course, &format!("{id}/from-the-text"))?;
        let work = tempfile::tempdir()?;
        let folder = work.path().join(id);

        // Grading the correct work builds all that is cached before the clock starts.
        class::write(&folder, &files)?;
        for program in programs {
            let mut command = program.command(&["grade", "--output=/dev/null"]);
            clock::run(command.arg(&folder).arg(id))?;
        }

        self.fault.add_to(&mut files, course, id)?;
        class::write(&folder, &files)?;

        let (used, has_mark) = grade(&programs[0], &folder, id, MAX_SECONDS)?;
        if !has_mark {
            return Err(format!("{id} has no mark after {MAX_SECONDS} s").into());
        }

        let seconds = used.wall * STOP_FACTOR;
        let mut usages = vec![used];
        for other in &programs[1..] {
            usages.push(grade(other, &folder, id, seconds)?.0);
        }
        Ok(usages)
    }
}

/// Grades `folder` within a deadline of `seconds`, and prints a line. Returns the usage, and whether
/// the grading has finished.
fn grade(program: &Program, folder: &Path, id: &str, seconds: f64) -> Result<(Usage, bool)> {
    let output = tempfile::tempdir()?;
    let scorecard = output.path().join("scorecard.json");

    let mut command = program.command(&["grade", "--jobs=1", "--no-cache"]);
    command.arg(folder).arg(id);
    command.arg(format!("--deadline={seconds:.0}"));
    command.arg("--output").arg(&scorecard);
    let (used, printed) = clock::measure(&mut command)?;

    let bytes = fs::read(scorecard).unwrap_or_default();
    let card: Value = serde_json::from_slice(&bytes).unwrap_or_default();
    let exercise = &card["exercises"][0];
    let result = match exercise["state"].as_str() {
        Some("graded") => format!("mark {}", exercise["percentage"]),
        Some("unfinished") => "stopped".to_owned(),
        _ => return Err(clock::describe_failure(&command, &printed).into()),
    };

    let Usage { wall, cpu, .. } = used;
    let name = program.path.display();
    let load = busy();
    print_table(&format!(
        "{id} {wall:7.1} s, CPU {cpu:6.1} s, load {load}, {result}: {name}\n"
    ))?;
    Ok((used, exercise["state"] == "graded"))
}

impl Fault {
    /// Adds the fault to the `files` of a solution of the exercise `id`.
    fn add_to(self, files: &mut Files, course: &Course, id: &str) -> Result<()> {
        let (plain_code, async_code) = match self {
            Self::Loop => (LOOP, LOOP),
            Self::Deadlock => (DEADLOCK, ASYNC_DEADLOCK),
            Self::Allocation => (ALLOCATION, ALLOCATION),
            Self::TypeError => (TYPE_ERROR, TYPE_ERROR),
            Self::Todo => (TODO, TODO),
            Self::Absent => return hide_side_functions(files, course, id),
            Self::None => return Ok(()),
        };

        let main = MAIN_FUNCTIONS.iter().find(|(exercise, _)| *exercise == id);
        let (_, name) = main.ok_or("the exercise has no main function")?;
        let (text, function) = find_function(files, name)?;
        let body = function.body.ok_or("the main function has no body")?;

        let is_async = text[..function.keyword_start].ends_with("async ");
        let code = if is_async { async_code } else { plain_code };
        let start = body.start + 1;
        let end = if self == Self::Todo {
            body.end - 1
        } else {
            start
        };
        text.replace_range(start..end, &format!("{{ {code} }}"));
        Ok(())
    }
}

/// Renames each side function of the exercise `id`, so that no check finds the function.
fn hide_side_functions(files: &mut Files, course: &Course, id: &str) -> Result<()> {
    let id = id.parse()?;
    let catalog = Catalog::read(course, std::slice::from_ref(&id))?;

    for name in catalog.packages[&id].exercise.side.keys() {
        let (text, function) = find_function(files, name)?;
        text.insert_str(function.name_bytes.end, "_renamed");

        let call = format!("self.{}(", function.name);
        *text = text.replace(&call, &call.replace('(', "_renamed("));
    }
    Ok(())
}

/// Returns the function `name`, such as `Type::method`, and the text of its file.
fn find_function<'f>(files: &'f mut Files, name: &str) -> Result<(&'f mut String, Item)> {
    for (_, text) in files.iter_mut().filter(|(path, _)| path.ends_with(".rs")) {
        for (item, parent) in items::walk(&items::read(text, Cfg::host())) {
            let owner = parent.and_then(Item::owner_name).unwrap_or_default();
            if item.keyword == "fn" && join(owner, &item.name) == name {
                return Ok((text, item.clone()));
            }
        }
    }
    Err(format!("the sample has no function `{name}`").into())
}
