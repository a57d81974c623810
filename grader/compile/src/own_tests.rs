//! Finds and builds the tests that a student has written, for the command `watch`.
//!
//! A student's crate also has copies of the course's tests. A test is the student's *own* if the
//! course has no test of that name in the same target.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::context::{Context, PrepareError};
use super::programs::{Programs, own_files};
use super::rustc::{BuildError, Emit};
use super::suite::{Tests, offer_programs};
use moulinette_course::catalog::Package;
use moulinette_course::rust::{items, modules};
use moulinette_course::suite::Test;
use moulinette_course::suite::listing::{Listed, TargetKind};
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::run_results::{CompileError, RunResults};
use moulinette_model::timeouts::{CheckTimeouts, DEFAULT_KEY, TimeoutTable};
use moulinette_model::verdict::Finding;
use moulinette_submission::policy::Admitted;

// The least limits of a student's test, which leave room for a stress test.
/// The CPU time, and also the time spent waiting, in milliseconds.
const MIN_TIME_MS: u64 = 60_000;
const MIN_THREADS: u64 = 128;
const MIN_MEMORY_MIB: u64 = 1024;
const MIN_OUTPUT_KIB: u64 = 4096;

/// A cargo target of a student's crate.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OwnTarget {
    pub(crate) kind: TargetKind,
    pub(crate) name: String,
    /// The path of the root file in the crate.
    pub(crate) entry: String,
}

impl OwnTarget {
    /// Returns the ID of this target's test `name`. Several targets may have a test of that name.
    fn id_of(&self, name: &str) -> CheckId {
        match self.kind {
            TargetKind::Lib => CheckId::new(CheckKind::Spec, name),
            _ => CheckId::new(CheckKind::Spec, format!("{name} ({})", self.entry)),
        }
    }
}

/// The student's own tests, in the form in which public checks are run.
pub struct OwnTests {
    /// A context whose suite has only the student's tests.
    pub context: Context,
    /// The test programs that compile.
    pub programs: Programs,
    /// The errors of the other test programs.
    pub errors: Vec<CompileError>,
}

/// Returns the targets of `admitted` that may have tests of the student's. This compiles nothing.
pub fn find(package: &Package, admitted: &Admitted) -> Vec<OwnTarget> {
    let mut targets = list_targets(package, admitted);
    targets.retain(|target| may_have_own_tests(package, admitted, target));
    targets
}

/// Returns the library, the programs, and the integration tests that cargo discovers.
fn list_targets(package: &Package, admitted: &Admitted) -> Vec<OwnTarget> {
    let mut targets = Vec::new();
    let mut add = |kind, name: &str, entry: &str| {
        targets.push(OwnTarget {
            kind,
            name: name.to_owned(),
            entry: entry.to_owned(),
        });
    };

    if let Some(entry) = &admitted.targets().library {
        add(TargetKind::Lib, &package.suite.crate_name, entry);
    }
    for program in &admitted.targets().programs {
        add(TargetKind::Bin, &program.name, &program.path);
    }

    let sources = admitted.sources();
    for path in sources.files.keys().chain(sources.skipped.keys()) {
        let Some(file) = path.strip_prefix("tests/") else {
            continue;
        };
        let stem = file.strip_suffix("/main.rs").or(file.strip_suffix(".rs"));
        if let Some(name) = stem.filter(|name| !name.contains('/')) {
            add(TargetKind::Test, name, path);
        }
    }
    targets
}

fn may_have_own_tests(package: &Package, admitted: &Admitted, target: &OwnTarget) -> bool {
    let suite = &package.suite;
    let is_given = suite.files.contains_key(&target.entry) || suite.cut.contains(&target.entry);
    if target.kind == TargetKind::Test && !is_given {
        return true;
    }

    // A macro may generate tests, so any test code counts where the course has none.
    let has_course_tests = is_given || course_programs(package, target).next().is_some();
    let files = &admitted.sources().files;
    for module in modules::read(files, &target.entry, &suite.cfg()) {
        for (item, _) in items::walk(&module.items) {
            if item.is_test && !has_course_tests {
                return true;
            }
        }
        for function in module.items.iter().filter(|it| it.is_test_function) {
            let path = format!("{}::{}", module.path, function.name);
            if !is_course_test(package, target, path.trim_start_matches("::")) {
                return true;
            }
        }
    }
    false
}

/// Returns the course's test programs for the student's `target`.
fn course_programs<'p>(
    package: &'p Package,
    target: &OwnTarget,
) -> impl Iterator<Item = &'p Listed> {
    let programs = package.suite.listing.programs.iter();
    programs.filter(move |listed| {
        let has_same_name = listed.target == target.name || target.kind == TargetKind::Lib;
        listed.kind == target.kind && has_same_name
    })
}

/// Returns whether the course has the test `path` of `target`, or cases of a function of that name.
fn is_course_test(package: &Package, target: &OwnTarget, path: &str) -> bool {
    let path = path.replace("r#", "");
    let cases = format!("{path}::");

    let listed = course_programs(package, target).flat_map(|listed| &listed.tests);
    let mut names = listed.chain(&package.suite.cut_names);
    names.any(|name| {
        let name = name.replace("r#", "");
        name == path || name.starts_with(&cases)
    })
}

/// Builds the test programs of `targets` from the sources `admitted`, as they were written.
///
/// # Errors
///
/// Fails only on a fault of the host.
pub fn compile(
    context: &Context,
    admitted: &Admitted,
    targets: &[OwnTarget],
) -> Result<OwnTests, PrepareError> {
    let workdir = Arc::new(context.build_dir()?);
    let builder = context.builder(&workdir);
    let mut own = OwnTests {
        context: without_course_tests(context, admitted),
        programs: Programs::default(),
        errors: Vec::new(),
    };

    // The unit tests of the library compile the library again.
    let links_library = targets.iter().any(|it| it.kind != TargetKind::Lib);
    let emit = if links_library || admitted.exercise().starts_programs() {
        Emit::Code
    } else {
        Emit::Metadata
    };
    let crates = match builder.crates(admitted, emit)? {
        Ok((crates, _)) => crates,
        Err(RunResults::BuildFailed { errors, .. }) => return Ok(OwnTests { errors, ..own }),
        Err(RunResults::Refused { findings }) => {
            own.errors.extend(findings.into_iter().map(to_error));
            return Ok(own);
        }
        Err(other) => unreachable!("a build cannot give {other:?}"),
    };

    let suite = &mut Arc::make_mut(&mut own.context.package).suite;
    let mut programs = BTreeMap::new();
    for target in targets {
        let (program, mut names) = match builder.own_test_program(admitted, &crates, target) {
            Ok(built) => built,
            Err(BuildError::Checks { text, errors, .. }) => {
                own.errors.extend(errors_or_text(errors, text, target));
                continue;
            }
            Err(BuildError::Refused(findings)) => {
                own.errors.extend(findings.into_iter().map(to_error));
                continue;
            }
            Err(error) => return Err(error.into()),
        };
        offer_programs(&builder, admitted, &crates, &program)?;
        names.retain(|name| !is_course_test(&context.package, target, name));

        let index = programs.len();
        programs.insert(index, Ok(program));
        suite.tests.extend(names.iter().map(|name| Test {
            id: target.id_of(name),
            program: Some(index),
            name: name.clone(),
            line: 0,
            is_secret: false,
        }));
        suite.listing.programs.push(Listed {
            kind: target.kind,
            target: target.name.clone(),
            tests: names,
            ..Listed::default()
        });
    }

    own.programs.own_files = own_files(admitted);
    own.programs.tests = Some(Arc::new(Tests {
        programs,
        crates,
        admitted: admitted.clone(),
        workdir: Arc::clone(&workdir),
    }));
    Ok(own)
}

/// Returns a copy of `context` whose suite has no test. Its files are the course's public files,
/// overlaid with the files of `admitted`. A report quotes the line of a panic in such a file.
fn without_course_tests(context: &Context, admitted: &Admitted) -> Context {
    let mut package = Package::clone(&context.package);
    relax_limits(&mut package.exercise);

    let suite = &mut package.suite;
    suite.remove_secrets();
    suite.secret.clear();
    suite.tests.clear();
    suite.listing.programs.clear();

    let sources = admitted.sources();
    for (path, text) in &sources.files {
        suite.files.insert(path.clone(), text.clone().into_bytes());
    }
    suite.files.extend(sources.assets.clone());

    Context {
        package: Arc::new(package),
        ..context.clone()
    }
}

/// Raises the limits of `exercise`, which were measured on the course's tests and say nothing about
/// a student's. Long limits delay no work: a save cancels the run, and a deadlock is detected at once.
fn relax_limits(exercise: &mut Exercise) {
    let limits = &mut exercise.limits;
    limits.cpu_ms = limits.cpu_ms.max(MIN_TIME_MS);
    limits.threads = limits.threads.max(MIN_THREADS);
    limits.memory_mib = limits.memory_mib.max(MIN_MEMORY_MIB);
    limits.output_kib = limits.output_kib.max(MIN_OUTPUT_KIB);

    let timeouts = CheckTimeouts {
        wait_ms: Some(limits.cpu_ms),
        ..CheckTimeouts::default()
    };
    exercise.timeouts = TimeoutTable([(DEFAULT_KEY.to_owned(), timeouts)].into());
}

/// Returns the compiler's `errors` in `target`, or else one error with the `text`.
fn errors_or_text(
    errors: Vec<CompileError>,
    text: String,
    target: &OwnTarget,
) -> Vec<CompileError> {
    if !errors.is_empty() {
        return errors;
    }
    vec![CompileError {
        file: target.entry.clone(),
        message: text,
        ..CompileError::default()
    }]
}

fn to_error(refusal: Finding) -> CompileError {
    CompileError {
        file: refusal.file,
        line: refusal.line,
        message: refusal.message.text,
        ..CompileError::default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::reference;
    use moulinette_course::catalog::Catalog;
    use moulinette_course::testing::{built_in_catalog, built_in_course};

    /// Returns the root files of the targets with own tests, after `text` was appended to the file
    /// `path` of the starter of ex12. The starter has the course's tests, as after `init`.
    fn find_after(path: &str, text: &str) -> Vec<String> {
        let course = built_in_course();
        let mut catalog = Catalog::read(&course, &["ex12".parse().unwrap()]).unwrap();
        let (_, package) = catalog.packages.pop_first().unwrap();

        let mut sources = reference::starter(&course, &package);
        for (path, bytes) in package.suite.public_files() {
            let text = String::from_utf8_lossy(bytes).into_owned();
            sources.files.insert(path.to_owned(), text);
        }
        *sources.files.entry(path.to_owned()).or_default() += text;

        let admitted = reference::admit(&package.exercise, sources).unwrap();
        let targets = find(&package, &admitted);
        targets.into_iter().map(|target| target.entry).collect()
    }

    #[test]
    fn an_own_test_may_compute_and_wait_for_a_minute_in_every_exercise() {
        for (id, mut package) in built_in_catalog().packages {
            let exercise = &mut package.exercise;
            relax_limits(exercise);

            let entry = exercise.timeouts.of(&"spec/mine".parse().unwrap());
            let timeouts = entry.within(&exercise.limits.limits());
            assert!(timeouts.cpu_ms >= 60_000, "{id}");
            assert!(timeouts.idle_ms >= timeouts.cpu_ms + 60_000, "{id}");
        }
    }

    #[test]
    fn only_targets_with_tests_that_the_course_lacks_are_built() {
        for (path, text, is_own) in [
            ("src/lib.rs", "fn test() {}", false),
            ("src/lib.rs", "#[test] fn mine() {}", true),
            ("src/lib.rs", "#[cfg(test)] mod tests { cases! {} }", true),
            ("tests/spec.rs", "fn helper() {}", false),
            ("tests/spec.rs", "#[test] fn mine() {}", true),
            ("tests/mine.rs", "not Rust", true),
            ("tests/mine/main.rs", "", true),
            ("tests/common/mod.rs", "", false),
        ] {
            let expected = Vec::from_iter(is_own.then_some(path));
            assert_eq!(find_after(path, text), expected, "{text}");
        }
    }
}
