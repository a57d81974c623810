//! Asks cargo about a crate that the grader cannot build, so that a refusal has its true reason.

use std::sync::Arc;

use super::AdoptError;
use super::error::TrialError;
use moulinette_compile::kit::{CargoBuild, Original};
use moulinette_course::catalog::Package;
use moulinette_engine::grade::Grader;
use moulinette_engine::run::RunError;
use moulinette_host::scheduler::Phase;
use moulinette_model::ids::ExerciseId;

/// The codes of the compiler's errors for a use of an unstable feature.
const UNSTABLE: [&str; 2] = ["[E0554]", "[E0658]"];

/// Builds an unchanged copy of `original`, a crate of the exercise `id`, with cargo.
pub(super) async fn build(
    grader: &Grader,
    id: &ExerciseId,
    original: &Original,
) -> Result<CargoBuild, AdoptError> {
    let env = Arc::clone(&grader.env);
    let package = Package::unlisted(&env.course, id).map_err(TrialError::InvalidExercise)?;
    let original = original.clone();

    let job = move || {
        env.kit
            .build_original(&env.course, &package, &env.toolchain, &original)
    };
    let built = grader.env.scheduler.queue().run_now(Phase::Kit, job).await;
    Ok(built.map_err(RunError::from)?)
}

/// Fails if a build script has written code beside the sources during the `build` of `original`.
pub(super) fn require_no_generated_sources(
    build: &CargoBuild,
    original: &Original,
) -> Result<(), TrialError> {
    match build.generated.first() {
        Some(file) => Err(TrialError::GeneratedSource {
            script: name_script(original),
            file: file.clone(),
        }),
        None => Ok(()),
    }
}

/// Returns a line that says whether the solution `original` or the grader is at fault for a failed
/// build. `build` is cargo's outcome.
pub(super) fn explain(build: &CargoBuild, original: &Original, has_original_tests: bool) -> String {
    let script = name_script(original);
    match &build.error {
        Some(error) if UNSTABLE.iter().any(|code| error.contains(code)) => {
            format!("it needs a nightly compiler, but only stable Rust can be graded ({error})")
        }
        Some(error) if error.contains("custom build command") => {
            // Cargo quotes the name, the version and the folder of the package.
            let package = error.split('`').nth(1).unwrap_or_default();
            let name = package.split(' ').next().unwrap_or_default();
            if package.ends_with(&format!("{})", original.folder.display())) {
                return format!("{script} fails under cargo too");
            }
            format!("the build script of `{name}` fails under cargo too")
        }
        Some(error) => format!("cargo cannot build it either ({error})"),
        None if !has_original_tests => {
            "cargo builds it with its own tests, but other tests are graded".to_owned()
        }
        None if original.build_script.is_some() => format!(
            "cargo builds it, so this is a limit of the grader, which takes only `OUT_DIR`, `cfg` \
             options and variables from {script}"
        ),
        None => "cargo builds it, so this is a limit of the grader".to_owned(),
    }
}

fn name_script(original: &Original) -> String {
    match &original.build_script {
        Some(path) => format!("the build script `{path}`"),
        None => "the build script of a path crate".to_owned(),
    }
}
