//! Measures the error rate of time budgets. Repeatedly grades workloads that take 1 and 3 times the
//! reference's time against a limit of 2.
//!
//! ```sh
//! cargo run --release -p moulinette-judge --example timing_experiment -- --runs 200 --load
//! ```
//!
//! `--load` keeps the other cores busy and `--load-all` every core; `--wipe` makes the load evict
//! CPU caches. `--batch-us N`, `--calibrations N`, `--warm-up-percent N`, `--warmings N` and
//! `--two-cores` weaken individual precautions. The program also acts as its own runner.

use std::collections::BTreeMap;
use std::hint::black_box;
use std::process::ExitCode;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::{Duration, Instant};

use judge::timing::{Bench, Settings};
use judge::wire::{Bound, Budget, Status};
use judge::{BenchError, Timeouts};

/// How many times slower than the reference this process is.
fn factor() -> usize {
    std::env::var("FACTOR")
        .ok()
        .and_then(|text| text.parse().ok())
        .unwrap_or(1)
}

/// Compares two maps of `size` names.
fn compare(size: usize) -> runner::Work {
    let left = numbered_names(size);
    let right = numbered_names(size);
    let factor = factor();

    runner::work(move || {
        let mut differences = 0;
        for _ in 0..factor {
            differences = count_differences(black_box(&left), black_box(&right));
        }
        differences
    })
}

fn numbered_names(size: usize) -> BTreeMap<String, u64> {
    (0..size as u64)
        .map(|number| (format!("node-{number}"), number))
        .collect()
}

fn count_differences(left: &BTreeMap<String, u64>, right: &BTreeMap<String, u64>) -> u64 {
    left.iter()
        .filter(|(node, count)| right.get(*node) != Some(count))
        .count() as u64
}

/// Looks up points on a ring of `size` points. Sensitive to cache misses.
fn lookup(size: usize) -> runner::Work {
    // Multiplying by a large odd number scatters consecutive numbers over the ring.
    let ring: BTreeMap<u64, u64> = (0..size as u64)
        .map(|number| (number.wrapping_mul(0x9E37_79B9_7F4A_7C15), number))
        .collect();
    let factor = factor() as u64;
    let mut calls = 0_u64;

    runner::work(move || {
        calls += 1;
        for lookup in 0..factor {
            let wanted = (calls * factor + lookup).wrapping_mul(0xD134_2543_DE82_EF95);
            let successor = black_box(&ring).range(wanted..).next();
            black_box(successor.or_else(|| ring.iter().next()));
        }
        calls
    })
}

runner::workloads! { compare, lookup }

/// The command-line arguments.
struct Arguments(Vec<String>);

impl Arguments {
    fn has(&self, flag: &str) -> bool {
        self.0.iter().any(|argument| argument == flag)
    }

    /// Returns the number that follows `flag`.
    fn number(&self, flag: &str) -> Option<u32> {
        let position = self.0.iter().position(|argument| argument == flag)?;
        self.0.get(position + 1)?.parse().ok()
    }

    /// Returns the default settings, with the precautions weakened as the flags ask.
    fn settings(&self) -> Settings {
        let mut settings = Settings {
            one_core: !self.has("--two-cores"),
            ..Settings::default()
        };
        if let Some(micros) = self.number("--batch-us") {
            settings.batch = Duration::from_micros(micros.into());
        }
        if let Some(runs) = self.number("--calibrations") {
            settings.calibration_runs = runs as usize;
        }
        if let Some(percent) = self.number("--warm-up-percent") {
            settings.warm_up = f64::from(percent) / 100.0;
        }
        if let Some(retries) = self.number("--warmings") {
            settings.cold_retries = retries;
        }
        settings
    }

    /// Returns how many of the host's `cores` to keep busy.
    fn busy_cores(&self, cores: usize) -> usize {
        if self.has("--load-all") {
            cores
        } else if self.has("--load") {
            cores.saturating_sub(1)
        } else {
            0
        }
    }
}

/// The results of the runs of one workload and factor.
#[derive(Default)]
struct Tally {
    passed: u32,
    failed: u32,
    open: u32,
    ratios: Vec<f64>,
    walls: Vec<Duration>,
}

fn main() -> ExitCode {
    let arguments = Arguments(std::env::args().skip(1).collect());
    // The bench starts this program again as its runner.
    if arguments.0 == ["work"] {
        return runner::run(&runner::Runner {
            scripts: None,
            works: WORKLOADS,
        });
    }

    match run_experiment(&arguments) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("{error:?}");
            ExitCode::FAILURE
        }
    }
}

/// Grades each workload repeatedly at each factor, and prints a table of the results.
fn run_experiment(arguments: &Arguments) -> Result<(), BenchError> {
    let runs = arguments.number("--runs").unwrap_or(20);
    let settings = arguments.settings();

    let cores = thread::available_parallelism().map_or(1, usize::from);
    let busy = arguments.busy_cores(cores);
    let _load = Load::new(busy, arguments.has("--wipe"));

    println!("{runs} runs each, {busy} of {cores} cores busy, {settings:?}");
    println!(
        "workload  factor  passed failed open   ratio p1 / p50 / p99      wall ms p50 / p99 / most"
    );
    for (workload, size) in [("compare", 1000), ("lookup", 100_000)] {
        for factor in [1, 3] {
            let mut tally = Tally::default();
            for _ in 0..runs {
                grade(workload, size, factor, settings, &mut tally)?;
            }
            tally.print(workload, factor);
        }
    }
    Ok(())
}

/// Measures a workload that is `factor` times slower than the reference against a limit of 2, with
/// processes of its own, and adds the result to `tally`.
fn grade(
    workload: &str,
    size: u64,
    factor: u32,
    settings: Settings,
    tally: &mut Tally,
) -> Result<(), BenchError> {
    let started = Instant::now();
    let mut bench = Bench::new(
        &launcher(factor),
        &launcher(1),
        Timeouts::default(),
        settings,
    );
    let bound = Bound::Time { size, limit: 2.0 };
    let (verdict, _, figures) = bench.measure(&Budget {
        id: String::new(),
        workload: workload.to_owned(),
        bound,
    })?;

    tally.walls.push(started.elapsed());
    tally.ratios.extend(figures.map(|figures| figures.value));
    match verdict {
        Status::Passed => tally.passed += 1,
        Status::Failed => tally.failed += 1,
        _ => tally.open += 1,
    }
    Ok(())
}

/// Returns the command that starts this program as a runner that is `factor` times slower.
fn launcher(factor: u32) -> judge::Launcher {
    let myself = std::env::current_exe()
        .map(|path| path.display().to_string())
        .unwrap_or_default();
    let script = format!("FACTOR={factor} exec \"$0\" \"$@\" 3<&0 4>&1 </dev/null >/dev/null");
    let argv = vec!["sh".to_owned(), "-c".to_owned(), script, myself];
    judge::Launcher::new(argv, None)
}

impl Tally {
    /// Prints one row of the table.
    fn print(&mut self, workload: &str, factor: u32) {
        self.ratios.sort_by(f64::total_cmp);
        self.walls.sort();

        let ratio = |share| quantile(&self.ratios, share).unwrap_or(f64::NAN);
        let wall = |share| quantile(&self.walls, share).unwrap_or_default().as_millis();
        println!(
            "{workload:9} {factor:6}  {:6} {:6} {:4}   {:.2} / {:.2} / {:.2}      {} / {} / {}",
            self.passed,
            self.failed,
            self.open,
            ratio(0.01),
            ratio(0.5),
            ratio(0.99),
            wall(0.5),
            wall(0.99),
            self.walls.last().map_or(0, Duration::as_millis),
        );
    }
}

/// Returns the value below which `share` of the `sorted` values lie.
fn quantile<T: Copy>(sorted: &[T], share: f64) -> Option<T> {
    let index = (sorted.len() as f64 * share) as usize;
    sorted.get(index).copied()
}

/// Threads that keep cores busy. They are started before this process settles on one core.
struct Load {
    stop: Arc<AtomicBool>,
}

impl Load {
    fn new(threads: usize, wipes: bool) -> Self {
        let stop = Arc::new(AtomicBool::new(false));
        for _ in 0..threads {
            let stop = Arc::clone(&stop);
            thread::spawn(move || {
                let mut memory = vec![0_u64; if wipes { 16 << 20 } else { 0 }];
                while !stop.load(Ordering::Relaxed) {
                    black_box((0..1000_u64).sum::<u64>());
                    // Touch one word in each cache line.
                    for word in black_box(&mut memory).iter_mut().step_by(8) {
                        *word += 1;
                    }
                }
            });
        }
        Self { stop }
    }
}

impl Drop for Load {
    fn drop(&mut self) {
        self.stop.store(true, Ordering::Relaxed);
    }
}
