//! Generates the crates that are compiled against a submission.
//!
//! The *runner* contains the driver and the public checks. It is not optimised, because compiling
//! takes longer than running it. The *bench* contains the workloads, is optimised, and counts
//! allocations.

use std::fmt::Write as _;

use crate::course::discovery::SpecFile;
use crate::model::ids::ExerciseId;

/// The sources of a generated crate.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Scaffold {
    /// The crate's name.
    pub name: &'static str,
    /// The text of `main.rs`.
    pub main: String,
    /// The check sources by file name. Partial compilation may edit these.
    pub checks: Vec<(String, String)>,
}

/// Generates the program that executes scripts and, if given, the public checks.
pub fn runner(exercise: &ExerciseId, driver: &[(String, String)], public: Option<&SpecFile>) -> Scaffold {
    let (mut table, mut checks) = (String::new(), driver.to_vec());
    if let Some(public) = public {
        for spec in &public.specs {
            writeln!(table, "    ({:?}, {}),", spec.name, spec.entry()).expect("writing to a String cannot fail");
        }
        checks.push(("spec.rs".to_owned(), public.text.clone()));
    }
    let name = exercise.crate_name();
    let module = if public.is_some() { "mod spec;\n" } else { "" };
    let main = format!(
        "//! Generated: serves the driver and the public checks of {exercise}.\n\
         mod driver;\n{module}\
         static SPECS: &[(&str, fn())] = &[\n{table}];\n\
         fn scripts() -> std::io::Result<()> {{ {name}_protocol::serve(|| Box::new(<driver::Driver as Default>::default())) }}\n\
         fn main() -> std::process::ExitCode {{\n    \
             runner::run(&runner::Runner {{ scripts: Some(scripts), specs: SPECS, works: &[] }})\n\
         }}\n"
    );
    Scaffold {
        name: "runner",
        main,
        checks,
    }
}

/// Generates the program that runs workloads.
pub fn bench(exercise: &ExerciseId, workload: &str) -> Scaffold {
    let main = format!(
        "//! Generated: serves the workloads of {exercise}.\n\
         mod workload;\n\
         #[global_allocator]\n\
         static ALLOCATOR: runner::Counting = runner::Counting;\n\
         fn main() -> std::process::ExitCode {{\n    \
             runner::run(&runner::Runner {{ scripts: None, specs: &[], works: workload::WORKLOADS }})\n\
         }}\n"
    );
    Scaffold {
        name: "bench",
        main,
        checks: vec![("workload.rs".to_owned(), workload.to_owned())],
    }
}
