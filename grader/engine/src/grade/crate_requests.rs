//! Finds the crates that a submission fails to compile without, and that the instructor may allow.

use moulinette_compile::context::Context;
use moulinette_compile::general_crates::used_dependencies;
use moulinette_model::crates::{CrateRequest, Series};
use moulinette_model::run_results::CompileError;
use moulinette_model::verdict::Finding;
use moulinette_submission::policy::Admitted;
use moulinette_submission::student_manifest::{ActiveDependency, FILE};

/// Returns a finding for each missing crate of `admitted`, whose build has these `errors`.
///
/// Only the first errors are known. If they show that any crate is missing, all missing crates
/// that the code names are returned, so that the instructor is asked once.
pub(super) fn find(
    context: &Context,
    admitted: &Admitted,
    errors: &[CompileError],
) -> Vec<Finding> {
    let exercise = admitted.exercise();
    let offered = &exercise.general_crates;

    let mut dependencies = Vec::new();
    for (code, own) in context.kit.students_crates(admitted) {
        let mut used = used_dependencies(code, context.env.toolchain.host(), errors);
        used.retain(|dependency| own.iter().all(|it| it.package != dependency.package));
        dependencies.extend(
            used.into_iter()
                .map(|it| (code.manifest().line(&it.keys), it)),
        );
    }

    let mut findings = Vec::new();
    let mut is_any_missed = false;
    for (line, dependency) in dependencies {
        let package = &dependency.package;
        let other_version = offered.iter().find(|it| it.is_version_of(package));
        let is_fixed_by_course =
            exercise.excludes_crate(package) || other_version.is_some_and(|it| !it.is_extra);

        let request = describe(&dependency);
        if is_fixed_by_course || request.is_served_by(offered) || !request.has_plain_names() {
            continue;
        }

        let is_blamed = errors
            .iter()
            .any(|it| it.file.ends_with(FILE) && it.line == line);
        if is_blamed || request.version != CrateRequest::OTHER_SOURCE {
            // Another version, or a missing feature, can cause errors that never name the crate.
            is_any_missed |= is_blamed || other_version.is_some();
            findings.push(request.to_finding(line));
        }
    }

    if is_any_missed { findings } else { Vec::new() }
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
