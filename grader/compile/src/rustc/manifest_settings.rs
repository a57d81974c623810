//! Turns a submission's Cargo.toml into the flags and variables that cargo would give the compiler.

use std::path::Path;

use sandbox::Job;

use super::{Builder, Crates};
use crate::kit::Library;
use moulinette_submission::student_manifest::{self, Manifest};

impl Builder<'_> {
    /// Adds the edition, features, profile and dependencies of a submission's manifest to a job.
    pub(super) fn add_manifest_settings(
        &self,
        job: &mut Job,
        manifest: &Manifest,
        crates: &Crates,
    ) {
        job.args
            .push(format!("--edition={}", manifest.edition()).into());
        for name in manifest.features() {
            job.args.push(format!("--cfg=feature=\"{name}\"").into());
        }

        // A build for performance checks (budgets) never has debug assertions, whatever the
        // manifest says.
        if !self.is_measured
            && let Some(is_on) = manifest.test_setting(|profile| profile.debug_assertions)
        {
            job.args.push(format!("-Cdebug-assertions={is_on}").into());
        }
        // The setting for overflow checks applies to every build, since code that relies on
        // wrapping would otherwise panic.
        let checks_overflow = manifest
            .test_setting(|profile| profile.overflow_checks)
            .unwrap_or(true);
        job.args
            .push(format!("-Coverflow-checks={checks_overflow}").into());

        // Let the job import the submission's own library, from `crates`, and its dependencies.
        self.link_crates(job, crates, &[&self.importable_libraries(manifest)]);
    }

    /// Returns the prebuilt crates that a submission with this `manifest` can import, under the
    /// names that it gives them.
    fn importable_libraries(&self, manifest: &Manifest) -> Vec<Library> {
        let allowed = &self.kit.allowed;
        let mut libraries = Vec::new();

        // An allowed crate is available even if the manifest does not list it. The exceptions are
        // those in `must_declare`: adding them to the manifest is part of the exercise. They are
        // still available to a submission that has no valid manifest.
        for library in allowed {
            let must_declare =
                manifest.has_package() && self.suite.must_declare.contains(&library.name);
            if !must_declare {
                libraries.push(library.clone());
            }
        }

        // Add the allowed crates that the manifest lists, each under the name that it has there.
        let find = |name: &str| allowed.iter().find(|library| library.name == name);
        for dependency in manifest.dependencies(self.toolchain.host(), &self.suite.cargo.cfg) {
            if let Some(library) = find(&dependency.package).or(find(&dependency.name)) {
                libraries.push(Library {
                    name: dependency.name,
                    ..library.clone()
                });
            }
        }
        libraries
    }

    /// Lets a job read the package in `root`, and sets the variables that cargo would for `env!`.
    pub(super) fn add_cargo_variables(&self, job: &mut Job, manifest: &Manifest, root: &Path) {
        for (name, value) in manifest.environment(&self.suite.package) {
            job.env.push((name.into(), value.into()));
        }
        let manifest_path = root.join(student_manifest::FILE);
        job.env.push(("CARGO_MANIFEST_DIR".into(), root.into()));
        job.env
            .push(("CARGO_MANIFEST_PATH".into(), manifest_path.into()));

        job.reads.push(root.to_owned());
    }
}

/// Returns whether `cargo test` would compile the package with debug assertions.
pub(super) fn has_debug_assertions(manifest: &Manifest) -> bool {
    manifest
        .test_setting(|profile| profile.debug_assertions)
        .unwrap_or(true)
}
