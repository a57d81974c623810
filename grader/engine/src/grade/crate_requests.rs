//! Finds the crates that a submission fails to compile without, and that the instructor may allow.

use moulinette_compile::context::Context;
use moulinette_compile::general_crates::{unresolved_crate, used_dependencies};
use moulinette_model::crates::{CrateRequest, Series};
use moulinette_model::exercise::Exercise;
use moulinette_model::run_results::CompileError;
use moulinette_model::verdict::Finding;
use moulinette_submission::policy::Admitted;
use moulinette_submission::student_manifest::{ActiveDependency, FILE};

/// Returns a finding for each missing crate of `admitted`, whose build in `context` has these
/// `errors`. A crate is also missing if the build had another version, or lacked a feature.
///
/// Only the first errors are known. If they show that any crate is missing, all missing crates
/// that the code names are returned, so that the instructor is asked once.
pub(super) fn find(
    context: &Context,
    admitted: &Admitted,
    errors: &[CompileError],
) -> Vec<Finding> {
    let exercise = admitted.exercise();
    let host = context.env.toolchain.host();

    let mut findings = Vec::new();
    let mut is_any_missed = errors.iter().any(|it| unresolved_crate(it).is_some());
    for (code, own) in context.kit.students_crates(admitted) {
        let linked = Vec::from_iter(own.iter().chain(&context.kit.general));

        for dependency in used_dependencies(code, host, errors) {
            let request = describe(&dependency);
            let line = code.manifest().line(&dependency.keys);
            let is_blamed = errors
                .iter()
                .any(|it| it.file.ends_with(FILE) && it.line == line);

            let is_missing = if request.version == CrateRequest::OTHER_SOURCE {
                is_blamed && !own.iter().any(|it| it.serves(&dependency))
            } else {
                !linked.iter().any(|it| it.serves(&dependency))
            };
            if is_missing && is_open_question(&request, exercise) {
                // Another version, or a missing feature, can cause errors that never name the crate.
                let has_other_build = linked.iter().any(|it| it.package == dependency.package);
                is_any_missed |= is_blamed || has_other_build;
                findings.push(request.to_finding(line));
            }
        }
    }

    if is_any_missed { findings } else { Vec::new() }
}

/// Returns whether `exercise` has neither granted nor forbidden the `request`.
fn is_open_question(request: &CrateRequest, exercise: &Exercise) -> bool {
    let package = &request.package;
    let mut of_completion = exercise.completion.iter().flat_map(|it| &it.crates);
    let is_forbidden = exercise.excludes_crate(package) || of_completion.any(|it| it == package);

    request.has_plain_names() && !is_forbidden && !request.is_served_by(&exercise.general_crates)
}

fn describe(dependency: &ActiveDependency<'_>) -> CrateRequest {
    let entry = dependency.entry;
    let series = entry.try_req().ok().and_then(Series::lowest);
    let version = if entry.detail().is_some() && !entry.is_crates_io() {
        Some(CrateRequest::OTHER_SOURCE.to_owned())
    } else {
        // Like `*`, the requirement `0` names no series.
        series.map(|it| it.to_string()).filter(|it| it != "0.0.0")
    };

    // The registry tells `-` from `_`, so the name is taken as it is written.
    let key = dependency.keys.last().copied().unwrap_or_default();
    CrateRequest {
        package: entry.package().unwrap_or(key).to_owned(),
        version: version.unwrap_or_default(),
        features: dependency
            .features
            .iter()
            .map(|it| (*it).to_owned())
            .collect(),
    }
}
