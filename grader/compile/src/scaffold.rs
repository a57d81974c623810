//! Generates the crates that are compiled against a submission.
//!
//! The *runner* contains the driver, the workloads, or both. The *driver* executes the scripts of
//! hidden checks by calling the submission. The *workloads* are the operations whose cost budgets
//! measure. The runner is not optimised, because compiling takes longer than running it.

use crate::std_hooks;
use moulinette_course::catalog::Package;
use moulinette_course::checks;
use moulinette_model::exercise::BudgetUnit;

/// The first statements of a runner. A fixed seed gives each `HashMap` the same order in every run.
/// The last argument gives each process a stream of random numbers of its own.
const SEED_RANDOMNESS: &str = "randomness::seed_hash_keys(\"runner\"); \
    randomness::branch_stream(std::env::args().last().unwrap_or_default().as_bytes());";

/// The choice of what a runner program contains.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Parts {
    /// The runner has only the driver, for hidden checks.
    Driver,
    /// The runner has only the workloads, for budgets.
    Workloads,
    /// The runner has the driver and the workloads.
    Both,
}

/// The name of a runner's crate.
const RUNNER: &str = "runner";

/// The sources of a generated crate.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Scaffold {
    /// The crate's name.
    pub(crate) name: &'static str,
    /// The text of `main.rs`.
    pub(crate) main: String,
    /// The file name and the text of each module file of the crate, such as the driver and the
    /// workloads. Partial compilation may edit these files.
    pub(crate) checks: Vec<(String, String)>,
}

impl Scaffold {
    /// Returns whether the crate is a runner, and so has the module [`std_hooks::SOURCE`].
    pub(crate) fn is_runner(&self) -> bool {
        self.name == RUNNER
    }
}

/// Generates the sources of a runner for the exercise `package`: its `main.rs`, and the module
/// files (`checks`) that `main.rs` declares. `parts` says whether the runner has the driver, the
/// workloads or both.
pub(crate) fn runner(package: &Package, parts: Parts) -> Scaffold {
    let protocol = format!("{}_protocol", package.exercise.id.crate_name());
    // The protocol crate defines the steps of scripts. Load that crate even without a driver. rustc
    // reuses generic code from loaded crates, so the loaded crates affect the compiled code. A
    // runner must therefore load the same crates as the reference's runner, against which it is
    // timed.
    let mut main = format!("use {protocol} as _;\n");
    let mut checks = Vec::new();

    let has_driver = parts != Parts::Workloads;
    let has_workloads = parts != Parts::Driver;

    // Write the source text of each field of `runner::Runner`.
    let mut scripts = "None".to_owned();
    let mut checks_rs = "None".to_owned();
    if has_driver {
        main += "mod driver;\n";
        scripts = serve_function(&protocol, "driver");
        checks.clone_from(&package.driver);
    }
    if has_driver && package.has_checks_beside_judge() {
        let module = checks::MODULE;
        checks_rs = serve_function(
            &format!("{protocol}::{module}"),
            &format!("driver::{module}"),
        );
    }

    let mut works = "&[]";
    if has_workloads && let Some(workload) = &package.workload {
        main += "mod workload;\n";
        works = "workload::WORKLOADS";
        checks.push(("workload.rs".to_owned(), workload.clone()));
        if counts_allocations(package) {
            main += "#[global_allocator]\nstatic ALLOCATOR: runner::Counting = runner::Counting;\n";
        }
    }

    let fields = format!("scripts: {scripts}, checks_rs: {checks_rs}, works: {works}");
    let run = format!("runner::run(&runner::Runner {{ {fields} }})");
    main += &format!("fn main() -> std::process::ExitCode {{ {SEED_RANDOMNESS} {run} }}\n");
    main += include_str!("randomness.rs.in");
    main += std_hooks::SOURCE;

    Scaffold {
        name: RUNNER,
        main,
        checks,
    }
}

/// Returns the source of an optional function that serves the scripts of `protocol` with the driver
/// in the module `driver`.
fn serve_function(protocol: &str, driver: &str) -> String {
    format!("Some(|| {protocol}::serve(|| Box::new(<{driver}::Driver as Default>::default())))")
}

/// Returns whether the exercise has a budget on allocations, so that its workloads need an
/// allocator that counts.
pub(crate) fn counts_allocations(package: &Package) -> bool {
    let mut budgets = package.exercise.budgets.iter();
    budgets.any(|budget| budget.kind == BudgetUnit::Allocations)
}

/// Generates the sources of a control program, which shows that the host can build and run
/// programs. `main` is the program's code, and `crates` names the crates that the program must
/// link.
pub fn control(crates: &[&str], main: &str) -> Scaffold {
    // rustc only loads the crates that are named.
    let imports: Vec<_> = crates
        .iter()
        .map(|name| format!("use {name} as _;\n"))
        .collect();
    Scaffold {
        name: "control",
        main: format!("{main}\n{}", imports.concat()),
        checks: Vec::new(),
    }
}
