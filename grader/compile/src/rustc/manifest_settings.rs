//! Turns a submission's Cargo.toml into the flags and variables that cargo would give the compiler.

use std::path::Path;

use sandbox::Job;

use super::{Builder, Crates, extern_flag};
use crate::general_crates::find_library;
use crate::kit::Library;
use moulinette_submission::student_manifest::{self, ActiveDependency, StudentManifest};

/// The crates of the toolchain, which a submission's library must not replace.
const STANDARD_CRATES: [&str; 5] = ["alloc", "core", "proc_macro", "std", "test"];

impl Builder<'_> {
    /// Returns the edition of the submission's program whose root file is `program`, or of its
    /// library if `program` is `None`. Falls back on the course's edition if the manifest does not
    /// tell.
    pub(super) fn edition(&self, manifest: &StudentManifest, program: Option<&str>) -> String {
        match manifest.edition_of(program) {
            Some(edition) => edition.to_string(),
            None => self.course_edition().to_owned(),
        }
    }

    pub(super) fn course_edition(&self) -> &str {
        let first = self.suite.targets.first();
        first.map_or("2024", |target| &target.edition)
    }

    /// Returns the features that the submission is built with. A submission without a manifest gets
    /// the course's features.
    pub(super) fn features<'f>(&'f self, manifest: &'f StudentManifest) -> Vec<&'f str> {
        if manifest.has_package() {
            // The users of a path crate may have turned off its default features.
            let mut features = manifest.features();
            if let Some(rebuilt) = &self.kit.subject {
                let disabled = &rebuilt.library.disabled_features;
                let is_disabled = |name: &str| disabled.iter().any(|it| it == name);
                if is_disabled("default") {
                    features.retain(|name| !is_disabled(name));
                }
            }
            features
        } else {
            self.suite.features.iter().map(String::as_str).collect()
        }
    }

    /// Adds to the compiler `job` the features, profile settings and dependencies of a submission's
    /// `manifest`. `crates` has the submission's library if that is already compiled.
    pub(super) fn add_manifest_settings(
        &self,
        job: &mut Job,
        manifest: &StudentManifest,
        crates: &Crates,
    ) {
        for name in self.features(manifest) {
            job.args.push(format!("--cfg=feature=\"{name}\"").into());
        }

        // A build for performance checks (budgets) never has debug assertions, whatever the
        // manifest says.
        if !self.is_measured
            && let Some(is_on) = manifest.test_setting(|profile| profile.debug_assertions)
        {
            job.args.push(format!("-Cdebug-assertions={is_on}").into());
        }
        // The manifest's setting for overflow checks applies to every build, even for budgets. Code
        // that turns the checks off and relies on wrapping would otherwise panic.
        let checks_overflow = manifest
            .test_setting(|profile| profile.overflow_checks)
            .unwrap_or(true);
        job.args
            .push(format!("-Coverflow-checks={checks_overflow}").into());

        // Let the job import the submission's own library, from `crates`, and its dependencies.
        self.link_crates(job, crates, &[&self.importable_libraries(manifest)]);

        // The submission's programs know the library by the name in their own manifest.
        if let Some(library) = &crates.library
            && let Some(name) = self.own_library_name(manifest)
        {
            job.args.push(extern_flag(&name, library));
            job.reads.extend(library.parent().map(Path::to_owned));
        }
    }

    /// Returns the name that the submission gives its library. Returns `None` if a standard or
    /// prebuilt crate already has that name.
    pub(super) fn own_library_name(&self, manifest: &StudentManifest) -> Option<String> {
        let default_name = || self.suite.package.replace('-', "_");
        let name = manifest.library_name().unwrap_or_else(default_name);

        let imported = self.importable_libraries(manifest);
        let mut prebuilt = self
            .kit
            .allowed
            .iter()
            .chain(&self.kit.dev)
            .chain(&imported);
        let is_taken =
            STANDARD_CRATES.contains(&&*name) || prebuilt.any(|library| library.name == name);
        (!is_taken).then_some(name)
    }

    /// Returns the prebuilt crates that a submission with this `manifest` can import, under the
    /// names that the manifest gives them.
    pub(super) fn importable_libraries(&self, manifest: &StudentManifest) -> Vec<Library> {
        let allowed = &self.kit.allowed;
        let mut libraries = Vec::new();

        // An allowed crate is available even if the manifest does not list it, unless adding the
        // crate to the manifest is part of the exercise.
        for library in allowed {
            if !self.suite.must_declare.contains(&library.name) {
                libraries.push(library.clone());
            }
        }

        // Add the crates that the manifest lists, each under the name that it has there.
        let listed = manifest.dependencies(self.toolchain.host(), &self.suite.cargo.cfg);
        libraries.extend(self.find_libraries(listed));
        libraries
    }

    /// Returns the prebuilt crates for a submission's `dependencies`, under their import names.
    pub(super) fn find_libraries(&self, dependencies: Vec<ActiveDependency<'_>>) -> Vec<Library> {
        let mut libraries = Vec::new();
        for dependency in dependencies {
            if let Some(library) = find_library(&dependency, &self.kit.allowed, &self.kit.general) {
                // Unless the manifest renames a crate, the name of its library counts.
                let is_renamed = dependency.name != library.package;
                let own_name = library.crate_name().filter(|_| !is_renamed);
                libraries.push(Library {
                    name: own_name.map_or(dependency.name, str::to_owned),
                    ..library.clone()
                });
            }
        }
        libraries
    }

    /// Lets a compiler job read the Cargo package in `root`, and sets the environment variables
    /// that cargo would set for `env!`.
    pub(super) fn add_cargo_variables(
        &self,
        job: &mut Job,
        manifest: &StudentManifest,
        root: &Path,
    ) {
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

/// Sets on `job` the environment variables that cargo sets only when it compiles the program
/// `name`.
pub(super) fn add_program_variables(job: &mut Job, name: &str) {
    job.env
        .retain(|(variable, _)| variable != "CARGO_CRATE_NAME");
    job.env
        .push(("CARGO_CRATE_NAME".into(), name.replace('-', "_").into()));
    job.env.push(("CARGO_BIN_NAME".into(), name.into()));
}

/// Returns whether `cargo test` would compile the submission with debug assertions, according to
/// its `manifest`.
pub(super) fn has_debug_assertions(manifest: &StudentManifest) -> bool {
    manifest
        .test_setting(|profile| profile.debug_assertions)
        .unwrap_or(true)
}
