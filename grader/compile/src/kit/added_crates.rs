//! Extends a copy of a kit with the path crates that a student has added.
//!
//! Such a crate is then compiled like an earlier lab: with each submission, and without cargo.

use std::mem;

use super::{ExerciseKit, Library, Rebuilt};
use moulinette_submission::policy::Admitted;

impl ExerciseKit {
    /// Returns a copy of this kit that also compiles the added crates of `admitted`.
    /// `exercise_crate` is the name under which the exercise's library is compiled.
    #[must_use]
    pub fn with_added_crates(&self, admitted: &Admitted, exercise_crate: &str) -> Self {
        let mut supplied = self.allowed.clone();
        supplied.extend(self.rebuilt.iter().map(|it| it.library.clone()));

        let mut kit = self.clone();
        for (package, code) in admitted.added_crates() {
            // The libraries share a folder, so each needs a name of its own.
            let mut name = code.manifest().library_name().unwrap_or_default();
            while name == exercise_crate || kit.rebuilt.iter().any(|it| it.library.name == name) {
                name.push('_');
            }

            let library = describe_library(package, name);
            kit.general.push(library.clone());
            kit.rebuilt.push(Rebuilt {
                name: package.clone(),
                given: None,
                library,
                dependencies: supplied.clone(),
                cfgs: Vec::new(),
                script_env: Vec::new(),
                generated: None,
            });
        }

        kit.rebuilt = sort_by_dependencies(mem::take(&mut kit.rebuilt), admitted);
        kit
    }
}

fn describe_library(package: &str, name: String) -> Library {
    Library {
        path: format!("lib{name}.rlib").into(),
        name,
        package: package.replace('-', "_"),
        has_own_source: true,
        is_rebuilt: true,
        version: semver::Version::new(0, 0, 0),
        disabled_features: Vec::new(),
    }
}

/// Returns the `pending` crates of the submission `admitted`, each after its dependencies.
fn sort_by_dependencies(mut pending: Vec<Rebuilt>, admitted: &Admitted) -> Vec<Rebuilt> {
    let mut sorted = Vec::new();
    while !pending.is_empty() {
        let is_ready = |user| !pending.iter().any(|used| needs(user, used, admitted));

        // Cargo refuses a cycle. Here, the compiler reports the import that closes the cycle.
        let next = pending.iter().position(is_ready).unwrap_or(0);
        sorted.push(pending.remove(next));
    }
    sorted
}

/// Returns whether `user` depends directly on `used`.
fn needs(user: &Rebuilt, used: &Rebuilt, admitted: &Admitted) -> bool {
    let is_added = admitted.added_crates().any(|(name, _)| *name == user.name);
    let mut given_by_course = user.dependencies.iter();
    if !is_added && given_by_course.any(|it| it.path == used.library.path) {
        return true;
    }

    let code = user.find_in(admitted);
    code.is_some_and(|it| it.find_path_dependency(&used.library.package).is_some())
}
