//! Finds the way of merging the course's unit tests into a submission that loses the fewest tests.
//!
//! A test is *lost* if it does not compile or has no module to go into. For most submissions the
//! first merge loses nothing: it puts the tests where the reference has them, and removes all of
//! the student's test code. Otherwise, further merges keep the student's test helpers, and put the
//! tests where the student has moved their own copy.

use std::collections::BTreeSet;

use super::unit_tests::Subject;
use super::{BuildError, Builder, Crates, TestProgram};
use crate::harness;
use crate::units::{self, Merge, Merged, Placement};
use moulinette_course::suite::Target;
use moulinette_course::suite::listing::{Listed, TargetKind};
use moulinette_submission::modules;
use moulinette_submission::policy::Admitted;

/// The search for the way of inserting the course's unit tests into one crate of a submission with
/// which the most tests compile. Each such insertion is a *merge*.
struct MergeSearch<'a> {
    builder: &'a Builder<'a>,
    /// Each way of inserting the unit tests that has been compiled so far, as the path of the root
    /// file and the resulting sources.
    tried: Vec<(String, Merged)>,
    /// The best test program so far, which is the program that lacks the fewest tests. Holds the
    /// latest error as long as no way of inserting the unit tests has compiled.
    best: Result<TestProgram, BuildError>,
}

impl Builder<'_> {
    /// Builds the test program of the library or program `target`, with the course's unit tests in
    /// place of the submission's own tests. `listed` is the program's record in the listing, which
    /// holds the code of these tests.
    ///
    /// The student may have moved code to other modules, so several placements of the tests are
    /// tried. The result is the program in which the fewest tests are *lost*, because they do not
    /// compile or have no module to go into.
    ///
    /// # Errors
    ///
    /// Returns [`BuildError::Checks`] if no part of the program compiles, and
    /// [`BuildError::Refused`] if code of the submission that only this build compiles is against
    /// the policy.
    pub(crate) fn unit_test_program(
        &self,
        admitted: &Admitted,
        crates: &Crates,
        target: &Target,
        listed: &Listed,
    ) -> Result<TestProgram, BuildError> {
        let targets = admitted.targets();
        let library = targets.library.as_deref();
        // The code of a program, and its tests, may have moved to a library that the student added.
        let added_library = library.filter(|_| self.suite.library().is_none());

        let submitted_root = match target.kind {
            TargetKind::Lib => library,
            // Lints have not seen such a program, even if it compiles as a test.
            _ if crates.unavailable.contains_key(&target.name) => None,
            _ => targets.program(&target.name),
        };
        let subject = |entry| Subject {
            admitted,
            crates,
            target,
            entry,
            is_secret: self.suite.is_secret(listed),
        };

        let missing = match target.kind {
            TargetKind::Lib => format!("the file `{}` is missing", target.path),
            _ => crates.describe_unavailable(&target.name),
        };
        let mut search = MergeSearch {
            builder: self,
            tried: Vec::new(),
            best: Err(self.checks_error(&missing, Vec::new())),
        };

        // First put the tests into the modules that have them in the reference.
        let unchanged = Placement::unchanged(&listed.unit_tests, &listed.tests);
        if let Some(entry) = submitted_root {
            search.try_placement(subject(entry), &unchanged)?;
        }

        // If tests are lost, put the tests into the modules where the student keeps their own copy
        // of them.
        let cfg = self.unit_cfg(admitted);
        for entry in submitted_root.into_iter().chain(added_library) {
            if search.is_complete() {
                break;
            }
            let modules = modules::read(&admitted.sources().files, entry, &cfg);
            if let Some(moved) = unchanged.follow_submitted_tests(&modules) {
                search.try_placement(subject(entry), &moved)?;
            }
        }
        search.best
    }
}

impl MergeSearch<'_> {
    /// Returns whether one of the programs built so far has all the course's unit tests.
    fn is_complete(&self) -> bool {
        let best = self.best.as_ref();
        best.is_ok_and(|program| count_losses(program) == 0)
    }

    /// Inserts the course's unit tests into the modules of the submission that `placement` gives,
    /// and compiles the result. `subject` names the submission and the root file of the crate. The
    /// program is stored in `self.best` if it lacks fewer tests than earlier programs.
    ///
    /// The first try removes all the student's own test code. If a test of the course is then
    /// missing or does not compile, a second try keeps the student's test helpers: the test-only
    /// code other than the tests themselves.
    fn try_placement(
        &mut self,
        subject: Subject<'_>,
        placement: &Placement,
    ) -> Result<(), BuildError> {
        let builder = self.builder;
        let Subject {
            admitted,
            target,
            entry,
            ..
        } = subject;

        let prefix = if subject.is_secret { "secret-" } else { "" };
        let name = format!("{prefix}unit-{:?}-{}", target.kind, target.name);
        let library_name = builder.own_library_name(admitted.manifest());

        let original = Merge {
            tests: &placement.tests,
            files: &admitted.sources().files,
            entry,
            cfg: &builder.unit_cfg(admitted),
            library_name: library_name.as_deref().unwrap_or_default(),
            // Tests import the grader's harness under this name, which no submission can shadow.
            alias: &harness::alias(admitted.sources()),
            root: &builder.directory.join(&name),
        };

        for keep_helpers in [false, true] {
            if self.is_complete() {
                break;
            }

            // Rename the course's test modules whose names the submission uses for other code.
            let placement =
                placement.avoid_clashes(&original.modules(keep_helpers), original.alias);
            let merge = Merge {
                tests: &placement.tests,
                ..original
            };
            let candidate = (entry.to_owned(), merge.apply(keep_helpers));
            // Different choices often give the same sources, which need only one build.
            if self.tried.contains(&candidate) {
                continue;
            }

            let output = builder.out().join(format!("{name}-{}", self.tried.len()));

            let built = match builder.compile_merged(subject, &merge, &candidate.1, &output) {
                Ok(program) => Ok(with_reference_paths(program, &placement, merge.alias)),
                Err(error) => Err(self.explain_disabled_crate(error, &merge)),
            };
            self.record(built)?;
            self.tried.push(candidate);
        }
        Ok(())
    }

    /// Replaces a compile `error` by its real cause if a `#![cfg]` removes the whole crate. The
    /// only message is then the linker's, about a missing `main`. Any other error is returned
    /// unchanged.
    fn explain_disabled_crate(&self, error: BuildError, merge: &Merge<'_>) -> BuildError {
        let entry = merge.entry;
        let is_compile_error = matches!(error, BuildError::Checks { .. });
        if !is_compile_error || !modules::is_configured_out(&merge.files[entry], merge.cfg) {
            return error;
        }

        let text = format!(
            "a `#![cfg]` attribute in `{entry}` removes the whole crate, with its tests; code for another target, or behind a feature that is off, cannot be graded"
        );
        self.builder.checks_error(&text, Vec::new())
    }

    /// Keeps the newly `built` program of unit tests if it lacks fewer tests than the best program
    /// so far.
    ///
    /// # Errors
    ///
    /// Returns a fault of the host. Also returns a refusal by the policy, unless an earlier try has
    /// produced a program without the refused code.
    fn record(&mut self, built: Result<TestProgram, BuildError>) -> Result<(), BuildError> {
        let is_better = match (&built, &self.best) {
            (Ok(program), Ok(best)) => count_losses(program) < count_losses(best),
            (Err(BuildError::Checks { .. } | BuildError::Refused(_)), Ok(_)) => false,
            (Ok(_) | Err(BuildError::Checks { .. }), Err(_)) => true,
            (Err(_), _) => return built.map(drop),
        };
        if is_better {
            self.best = built;
        }
        Ok(())
    }
}

/// Returns the number of tests and other items that a test program lacks. An item is lacking if it
/// did not compile, or if the submission does not have its module.
///
/// The count is one higher if there was any compile error. A program that has lost only an import
/// therefore does not count as complete.
fn count_losses(program: &TestProgram) -> usize {
    let has_error = program.lost.first.is_some();
    program.absent.len() + program.lost.parts.len() + usize::from(has_error)
}

/// Makes a `program` of unit tests list its tests by their paths in the reference, which the checks
/// use. `placement` says into which of the submission's modules the tests were put. A test whose
/// module the submission lacks is recorded as absent instead.
///
/// `alias` is the name of the sentinel tests, which the grader inserts with the course's tests to
/// learn whether a module was compiled.
fn with_reference_paths(
    mut program: TestProgram,
    placement: &Placement,
    alias: &str,
) -> TestProgram {
    let mut present = BTreeSet::new();
    for (reference_path, path) in &placement.paths {
        if let Some(module) = units::missing_module(&placement.tests, path, &program.listed, alias)
        {
            let reason = format!(
                "the test belongs in the module `{module}`, which is missing or made by a macro"
            );
            program.absent.insert(reference_path.clone(), reason);
        } else if program.listed.contains(path) {
            present.insert(reference_path.clone());
        }

        if path != reference_path {
            program.moved.insert(reference_path.clone(), path.clone());
        }
    }

    // List the course's tests under their paths in the reference, and drop the sentinel tests. Any
    // other test stays in the list, where it reveals that `tests.lock` is out of date.
    program.listed.retain(|path| {
        let is_course_test = placement.paths.contains_key(path);
        !is_course_test && !path.contains(alias)
    });
    for path in program.moved.values() {
        program.listed.remove(path);
    }
    program.listed.append(&mut present);
    program
}
