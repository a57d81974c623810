//! Builds a judge with or without optimisation.
//!
//! Optimising takes most of a judge's build time, and only pays off over many gradings. The choice
//! must not change a verdict, so it affects only crates that never enter a student's process.
//!
//! The protocol does enter that process. Cargo chooses the optimisation per package, and an
//! exercise has its judge and its protocol in one package. The kit therefore moves the protocol
//! into a package of its own.

use std::collections::BTreeSet;

use cargo_metadata::{Metadata, PackageId};
use serde::{Deserialize, Serialize};

use super::PROFILE;
use moulinette_course::manifest::{DependencyKind, Manifest};
use moulinette_model::ids::ExerciseId;

/// The dependencies of an exercise's judge that the exercise's protocol must not use. The protocol
/// must not use the reference either.
const JUDGE_DEPENDENCIES: [&str; 2] = ["judge", "proptest"];

/// The number of gradings of one exercise that together save the time that optimising its judge
/// takes. See docs/speed.md.
const MIN_GRADINGS_TO_OPTIMISE: usize = 40;

/// Whether judges are compiled with optimisation. An optimised judge can also be used where an
/// unoptimised judge is asked for.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum JudgeBuild {
    /// The judge builds quickly, which suits a few gradings.
    #[default]
    Unoptimised,
    /// The judge runs quickly, which suits a large class or a handout.
    Optimised,
}

impl JudgeBuild {
    /// Returns the build with which this number of `gradings` of one exercise ends soonest.
    pub fn for_gradings(gradings: usize) -> Self {
        if gradings >= MIN_GRADINGS_TO_OPTIMISE {
            Self::Optimised
        } else {
            Self::Unoptimised
        }
    }
}

/// The manifests of the two Cargo packages into which an exercise's hidden checks are split: the
/// judge and the protocol.
pub(super) struct Manifests {
    pub(super) judge: Manifest,
    pub(super) protocol: Manifest,
}

/// Returns the folder of the protocol's Cargo package in the kit's workspace. The folder is as deep
/// as the folder of the checks, so that the relative paths of dependencies stay valid.
pub(super) fn protocol_folder(id: &ExerciseId) -> String {
    format!("protocols/{id}")
}

/// Returns the name of the Cargo package of the exercise's protocol.
pub(super) fn protocol_package(id: &ExerciseId) -> String {
    format!("{id}-protocol")
}

/// Splits `checks`, the manifest of the checks of exercise `id`, into one manifest for its program
/// (the judge) and one for its library (the protocol).
///
/// Cargo chooses the optimisation per Cargo package. After the split, the judge can be built
/// without optimisation while the protocol, which a student's process links, stays optimised.
pub(super) fn split(id: &ExerciseId, checks: Manifest) -> Manifests {
    let package = protocol_package(id);

    // The protocol's package has only the library, and depends on neither judge nor reference.
    let mut protocol = checks.clone();
    protocol.remove("bin");
    protocol
        .section("package")
        .insert("name".to_owned(), package.clone().into());
    protocol
        .section("package")
        .insert("autobins".to_owned(), false.into());

    let reference = format!("../../reference/{id}");
    protocol.retain_dependencies(|dependency| {
        let folder = dependency.path().map(|path| path.trim_end_matches('/'));
        let is_only_for_judge =
            folder == Some(&reference) || JUDGE_DEPENDENCIES.contains(&dependency.name);
        dependency.kind != DependencyKind::Normal || !is_only_for_judge
    });

    // The judge's package has only the program, and depends on the protocol's package.
    let mut judge = checks;
    judge.remove("lib");
    judge
        .section("package")
        .insert("autolib".to_owned(), false.into());

    let path = format!("../../{}", protocol_folder(id));
    let entry = toml::toml! { path = path };
    judge.section("dependencies").insert(package, entry.into());

    Manifests { judge, protocol }
}

/// Returns cargo's arguments that turn off optimisation for every Cargo package that is not in
/// `optimised`.
pub(super) fn unoptimised_args(
    metadata: &Metadata,
    optimised: &BTreeSet<&PackageId>,
) -> Vec<String> {
    let mut args = Vec::new();
    for package in &metadata.packages {
        if optimised.contains(&package.id) {
            continue;
        }

        args.push(override_profile(package, "opt-level=0"));
    }
    args
}

/// Returns cargo's arguments that turn off the debug assertions of proptest.
///
/// The judge steers generators to the ends of their ranges. There, the float sampler of proptest 1.12
/// fails a debug assertion for ranges such as `0.1..0.9`, although its result is right.
pub(super) fn proptest_args(metadata: &Metadata) -> Vec<String> {
    let turn_off = |package| override_profile(package, "debug-assertions=false");
    find_proptest(metadata).map(turn_off).collect()
}

/// Returns each version of proptest among the Cargo packages of a kit.
pub(super) fn find_proptest(metadata: &Metadata) -> impl Iterator<Item = &cargo_metadata::Package> {
    let packages = metadata.packages.iter();
    packages.filter(|package| package.name.as_str() == "proptest")
}

/// Returns cargo's argument that applies `setting`, a `KEY=VALUE` of a profile, to one `package`.
/// Cargo refuses two spellings of the same package, so all overrides must come from here.
fn override_profile(package: &cargo_metadata::Package, setting: &str) -> String {
    let spec = format!("{}@{}", package.name, package.version);
    format!("--config=profile.{PROFILE}.package.\"{spec}\".{setting}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_protocol_depends_on_neither_the_judge_nor_the_reference() {
        let id = "lab".parse().unwrap();
        let checks = toml::toml! {
            package = { name = "lab-checks" }
            lib = { name = "lab_protocol", path = "protocol.rs" }
            bin = [{ name = "lab-judge", path = "main.rs" }]

            [dependencies]
            solution = { path = "../../reference/lab" }
            judge = { workspace = true }
            proptest = { workspace = true }
            runner = { workspace = true }
        };

        let Manifests { judge, protocol } =
            split(&id, Manifest::parse(&checks.to_string()).unwrap());

        let expected = toml::toml! {
            package = { name = "lab-protocol", autobins = false }
            lib = { name = "lab_protocol", path = "protocol.rs" }
            dependencies = { runner = { workspace = true } }
        };
        assert_eq!(protocol.into_table(), expected);

        let judge = judge.into_table();
        assert!(!judge.contains_key("lib"));
        assert!(judge["dependencies"].get("lab-protocol").is_some());
    }
}
