//! Computes for each check a digest of all that its result depends on in the course.
//!
//! A stored result holds as long as that digest, the checked code and the host stay the same.

use std::collections::BTreeMap;

use blake3::{Hash, Hasher};

use super::Package;
use super::key::lint_key;
use crate::exercise_key::{Role, hash_without_prose, list_files};
use crate::rust::essence::{self, Parts};
use crate::rust::tokens::words;
use crate::suite::file_use::FileUse;
use crate::suite::{Suite, Test};
use crate::{Course, hash_file};
use moulinette_model::check::CheckInfo;
use moulinette_model::ids::{CheckId, CheckKind};

/// The part of a result that must be the same as in a new run.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Precision {
    /// The verdict. It outlasts an edit of a comment, or of another test.
    Verdict,
    /// All that a report shows, including line numbers.
    Report,
}

/// The digests of the inputs of an exercise's checks.
#[derive(Debug)]
pub struct CheckInputs {
    /// Whether the digests leave out comments, so that a digest of the checked code may do so too.
    pub ignores_comments: bool,
    /// The digest of the inputs that all checks share.
    pub shared: Hash,
    /// The digest of the further inputs of each check.
    pub of_check: BTreeMap<CheckId, Hash>,
}

impl CheckInputs {
    /// Computes the digests for the checks of `package`, which was read from `course`.
    pub fn new(course: &Course, package: &Package, precision: Precision) -> Self {
        let ignores_comments =
            precision == Precision::Verdict && !can_read_comments(course, package);
        let reader = Reader::new(course, package, ignores_comments);

        let tests = reader.read_tests();
        let kinds = package.checks.iter().map(|check| check.id.kind());
        let mut by_kind = BTreeMap::new();
        for kind in kinds {
            by_kind
                .entry(kind)
                .or_insert_with(|| reader.digest_kind(kind, &tests));
        }

        let mut of_check = BTreeMap::new();
        for check in &package.checks {
            let mut hasher = Hasher::new();
            hasher.update(by_kind[&check.id.kind()].as_bytes());
            hasher.update(reader.describe_settings(check).as_bytes());
            if let Some(test) = package.suite.test(&check.id) {
                hash_test(&mut hasher, &package.suite, test, &tests);
            }
            of_check.insert(check.id.clone(), hasher.finalize());
        }

        Self {
            ignores_comments,
            shared: reader.digest_shared(),
            of_check,
        }
    }
}

/// Returns whether the reference or a public test of `package` may notice a comment.
pub fn can_read_comments(course: &Course, package: &Package) -> bool {
    let reference = course.texts(&format!("reference/{}", package.exercise.id));
    let tests = package.suite.rust_texts();

    let mut files = reference.iter().chain(&tests);
    files.any(|(path, text)| path.ends_with(".rs") && essence::reads_source(text))
}

/// Reads the files of one exercise, with or without their comments.
struct Reader<'a> {
    course: &'a Course,
    package: &'a Package,
    ignores_comments: bool,
    /// The role, the path and the contents of each file.
    files: Vec<(Role, &'a str, &'a [u8])>,
    /// How often each word occurs in the code of the tests. Empty if comments count.
    word_counts: BTreeMap<String, usize>,
}

impl<'a> Reader<'a> {
    fn new(course: &'a Course, package: &'a Package, ignores_comments: bool) -> Self {
        let id = &package.exercise.id;
        let mut files = Vec::new();
        for (path, bytes) in list_files(course, id) {
            files.push((Role::of(course, id, path), path, bytes));
        }

        let mut word_counts = BTreeMap::new();
        if ignores_comments {
            let with_secrets = true;
            for word in words(&essence::of(&package.suite.test_code(with_secrets))) {
                *word_counts.entry(word.to_owned()).or_default() += 1;
            }
        }

        Self {
            course,
            package,
            ignores_comments,
            files,
            word_counts,
        }
    }

    /// Returns the Rust code `text` as far as results depend on it.
    fn split(&self, text: &str) -> Parts {
        if self.ignores_comments {
            essence::split(text, &|name| self.word_counts.get(name) == Some(&1))
        } else {
            Parts {
                shared: text.to_owned(),
                tests: Vec::new(),
            }
        }
    }

    /// Adds the files with a role that `is_selected` to `hasher`. The suite has its own copy of the
    /// reference's unit tests, so those may be left out.
    fn hash_files(&self, hasher: &mut Hasher, is_selected: impl Fn(Role) -> bool) {
        for (_, path, bytes) in self.files.iter().filter(|(role, ..)| is_selected(*role)) {
            match str::from_utf8(bytes) {
                Ok(text) if path.ends_with(".rs") => {
                    hash_file(hasher, path, self.split(text).shared.as_bytes());
                }
                _ => hash_without_prose(hasher, path, bytes),
            }
        }
    }

    fn digest_shared(&self) -> Hash {
        let mut hasher = Hasher::new();
        self.hash_files(&mut hasher, |role| role == Role::Shared);

        // The files that tests use are not taken from a submission.
        let suite = &self.package.suite;
        let used = FileUse {
            failed_with: None,
            ..suite.listing.files.clone()
        };
        hasher.update(format!("{used:?} {:?} {:?}", suite.work, suite.secret).as_bytes());

        // A handout has only the compiled form of most files.
        if self.package.is_from_handout {
            hasher.update(self.package.key.as_bytes());
        }
        hasher.finalize()
    }

    /// Returns the code and the data of all public tests.
    fn read_tests(&self) -> TestInputs {
        let suite = &self.package.suite;
        let mut hasher = Hasher::new();
        let mut functions = Vec::new();
        let mut add = |path: &str, bytes: &[u8]| match str::from_utf8(bytes) {
            Ok(text) if path.ends_with(".rs") => {
                let parts = self.split(text);
                hash_file(&mut hasher, path, parts.shared.as_bytes());
                functions.extend(parts.tests);
            }
            _ => hash_file(&mut hasher, path, bytes),
        };

        for (path, bytes) in &suite.files {
            add(path, bytes);
        }
        for listed in &suite.listing.programs {
            let units = &listed.unit_tests;
            for item in &units.items {
                add(&item.file, item.text.as_bytes());
            }
            for (path, text) in units.modules.iter().chain(&units.included) {
                add(path, text.as_bytes());
            }
            for example in &listed.examples {
                let kind = format!("{} {:?}", example.name, example.expects);
                add(&kind, example.code.as_bytes());
            }
        }

        // Only the listing has the lines of unit tests.
        if !self.ignores_comments {
            hasher.update(suite.listing.to_toml().as_bytes());
        }
        TestInputs {
            shared: hasher.finalize(),
            functions,
        }
    }

    /// Returns a digest of the inputs that all checks of this `kind` have, beyond the shared files.
    fn digest_kind(&self, kind: CheckKind, tests: &TestInputs) -> Hash {
        let mut hasher = Hasher::new();
        let is_own = |role: Role| !matches!(role, Role::Shared | Role::Tests) && role.affects(kind);
        self.hash_files(&mut hasher, is_own);

        if Role::Tests.affects(kind) {
            hasher.update(tests.shared.as_bytes());
        }
        if kind == CheckKind::Lint {
            let settings = lint_key(String::new(), self.course, &self.package.exercise);
            hasher.update(format!("{settings} {:?}", tests.functions).as_bytes());
        }
        hasher.finalize()
    }

    /// Returns the settings of exercise.toml and of the rubric that concern only `check`.
    fn describe_settings(&self, check: &CheckInfo) -> String {
        let Package {
            exercise, rubric, ..
        } = self.package;
        let timeouts = exercise.timeouts.of(&check.id);
        let limit = rubric.limit(&check.id);
        let tests_invariant = !check.invariants.is_empty();
        let mut text = format!("{} {timeouts:?} {limit:?} {tests_invariant}", check.id);

        if exercise.omits_unwritten_in(check) {
            for (name, function) in exercise.listed_functions() {
                let is_needed = function.is_needed_by(check);
                text += &format!(" {name} {:?} {is_needed}", function.steps);
            }
        }

        // A report takes the functions that it blames from the summary.
        if !self.ignores_comments {
            text += &check.summary;
        }
        text
    }
}

/// The inputs of an exercise's public tests.
struct TestInputs {
    /// A digest of the code and the data that any test may use.
    shared: Hash,
    /// The name and the code of the test functions that `shared` leaves out.
    functions: Vec<(String, String)>,
}

/// Adds to `hasher` the inputs that only `test` has: its function, or its case.
fn hash_test(hasher: &mut Hasher, suite: &Suite, test: &Test, inputs: &TestInputs) {
    hasher.update(&[u8::from(test.is_secret)]);

    // A macro may put the function into a module of its name, or the function's name into its own.
    for (name, code) in &inputs.functions {
        if test.name.contains(name) {
            hash_file(hasher, name, code.as_bytes());
        }
    }

    if let Some(case) = suite.cases.get(&test.id) {
        let call = (&case.program, &case.args, case.status, &case.accept);
        let comparisons = (case.comparison, case.output_comparison());
        hasher.update(format!("{call:?} {comparisons:?}").as_bytes());
        for (path, bytes) in &case.files {
            hash_file(hasher, path, bytes);
        }
    }
}

#[cfg(test)]
mod tests;
