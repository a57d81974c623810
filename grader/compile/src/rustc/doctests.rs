//! Compiles the doctests of the reference with a submission.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::path::Path;

use sandbox::{Job, Outcome};

use super::failed_call::{describe, error_messages, errors};
use super::{BuildError, Builder, Crates, TestProgram, flag, write};
use crate::diagnostics::Message;
use crate::doctests::{self, TEST, file, is_unresolved, offset_in, unavailable_test};
use crate::{harness, macros};
use moulinette_course::suite::extracted::{Example, Expectation};
use moulinette_course::suite::listing::Listed;
use moulinette_submission::policy::Admitted;

mod listing;

/// The name that rustdoc gives the crate of an example.
const EXAMPLE_CRATE_NAME: &str = "rust_out";

/// The sources of a test program in which each example is a test.
struct ExampleCrate {
    /// The text of each file, by path relative to the package.
    files: BTreeMap<String, String>,
    /// The root file.
    entry: String,
    /// The name under which the harness is imported.
    alias: String,
}

impl Builder<'_> {
    /// Compiles the graded doctests of `listed` into one test program. An example that does not
    /// compile is replaced by a test that reports the error, so the others still run.
    ///
    /// # Errors
    ///
    /// Returns [`BuildError::Checks`] if an error belongs to no example.
    pub(crate) fn doctest_program(
        &self,
        admitted: &Admitted,
        crates: &Crates,
        listed: &Listed,
    ) -> Result<TestProgram, BuildError> {
        let is_secret = self.suite.is_secret(listed);
        let root = self.write_test_root(admitted, is_secret)?;
        let examples: Vec<_> = listed
            .examples
            .iter()
            .filter(|example| self.suite.grades_example(example))
            .collect();
        let Some(first) = examples.first() else {
            return Err(self.checks_error("no example is graded", Vec::new()));
        };
        let sources = self.example_crate(admitted, crates, &examples, &root)?;

        // Name the program after the source file of its first example, as in `doc-List.push.1.rs`.
        let output = self.out().join(file(first).replace('/', "-"));
        let mut job = self.test_job(admitted, crates, EXAMPLE_CRATE_NAME, &root);
        self.link_crates(&mut job, crates, &[&self.kit.allowed, &self.kit.dev]);
        job.args.extend([
            format!("--edition={}", first.edition).into(),
            "--cap-lints=allow".into(),
            flag("-o", &output),
            root.join(&sources.entry).into(),
        ]);
        let compiled =
            self.compile_replacing(sources, &examples, &root, || self.run(&job, &output));
        self.remove_secret_sources(&root, is_secret)?;
        compiled?;

        // Move the executable to a folder that no sandboxed job can write to.
        let path = self.keep(&output, "debug/deps")?;
        let test_names = examples.iter().map(|example| example.test.clone());
        Ok(TestProgram {
            path,
            root,
            listed: test_names.collect(),
            ..TestProgram::default()
        })
    }

    /// Returns a crate with one file for each of the `examples`, of which there is at least one.
    ///
    /// Each file has a test function `doctest`, the value of [`TEST`]. `example.test` is the path
    /// of that function: `MODULE::doctest` if examples share a crate, or else just `doctest`.
    fn example_crate(
        &self,
        admitted: &Admitted,
        crates: &Crates,
        examples: &[&Example],
        root: &Path,
    ) -> Result<ExampleCrate, BuildError> {
        // Tests import the grader's harness crate under this name.
        let alias = harness::alias(admitted.sources());
        let mut files = BTreeMap::new();
        let mut declarations = String::new();
        for example in examples {
            // A `compile_fail` example is compiled now, and its test only reports the result.
            let text = if example.expects == Expectation::CompileFail {
                let outcome = self.compile_alone(admitted, crates, example, root)?;
                compile_fail_test(example, &outcome, &alias)
            } else {
                doctests::runnable(example, &alias)
            };
            files.insert(file(example), text);

            if let Some((module, _)) = example.test.split_once("::") {
                let path = root.join(file(example));
                declarations += &format!("#[path = {path:?}] mod {module};\n");
            }
        }

        // The file of a standalone example is the crate's root, and is already in `files`.
        // Otherwise, a new root file declares the modules of the examples.
        let is_standalone = examples[0].test == TEST;
        let entry = if is_standalone {
            file(examples[0])
        } else {
            "doc/main.rs".to_owned()
        };
        files.entry(entry.clone()).or_insert(declarations);
        Ok(ExampleCrate {
            files,
            entry,
            alias,
        })
    }

    /// Writes `sources` below `root` and calls `compile` until it succeeds. Each example that has
    /// an error is replaced by a test that reports the error.
    fn compile_replacing(
        &self,
        mut sources: ExampleCrate,
        examples: &[&Example],
        root: &Path,
        compile: impl Fn() -> Result<Outcome, BuildError>,
    ) -> Result<(), BuildError> {
        let mut unreplaced_paths: Vec<String> =
            examples.iter().map(|example| file(example)).collect();
        loop {
            self.write_example_crate(&sources, root)?;
            let outcome = compile()?;
            if outcome.termination.success() {
                return Ok(());
            }

            let messages = error_messages(&outcome);
            let mut without_errors = Vec::new();
            for path in &unreplaced_paths {
                let error_in_file = messages
                    .iter()
                    .find(|error| offset_in(error, path).is_some());
                match error_in_file {
                    Some(error) => {
                        let replacement = unavailable_test(&error.text, &sources.alias);
                        sources.files.insert(path.clone(), replacement);
                    }
                    None => without_errors.push(path.clone()),
                }
            }

            // If no example was replaced, the next call would fail in the same way.
            if without_errors.len() == unreplaced_paths.len() {
                let errors = errors(&messages, &outcome, root, &sources.entry);
                return Err(self.checks_error(&describe(&outcome), errors));
            }
            unreplaced_paths = without_errors;
        }
    }

    /// Writes the files below `root`. The root file imports the harness and the standard macros.
    fn write_example_crate(&self, sources: &ExampleCrate, root: &Path) -> Result<(), BuildError> {
        let alias = &sources.alias;
        for (path, text) in &sources.files {
            if *path == sources.entry {
                let macros = macros::import_standard(&self.suite.listing.tested_macros, alias);
                write(
                    &root.join(path),
                    format!("{text}extern crate {alias};\n{macros}"),
                )?;
            } else {
                write(&root.join(path), text)?;
            }
        }
        Ok(())
    }

    /// Compiles an example as rustdoc does, but does not link it.
    fn compile_alone(
        &self,
        admitted: &Admitted,
        crates: &Crates,
        example: &Example,
        root: &Path,
    ) -> Result<Outcome, BuildError> {
        let source = root.join(file(example));
        let alias = harness::alias(admitted.sources());
        let imports = macros::import_standard(&self.suite.listing.tested_macros, &alias);
        write(&source, format!("{}\n{imports}", example.code))?;

        let output = self.out().join("example.o");
        let mut job = self.example_job(admitted, crates, root);
        // Some errors are found only when code is generated.
        job.args
            .extend(["--emit=obj", "--edition", &example.edition].map(OsString::from));
        job.args.extend([flag("-o", &output), source.into()]);
        self.run(&job, &output)
    }

    /// Returns a job with the crates, features and variables of examples, without `--test`.
    fn example_job(&self, admitted: &Admitted, crates: &Crates, root: &Path) -> Job {
        let mut job = self.test_job(admitted, crates, EXAMPLE_CRATE_NAME, root);
        job.args.retain(|argument| argument != "--test");
        self.link_crates(&mut job, crates, &[&self.kit.allowed, &self.kit.dev]);
        job
    }
}

/// Returns a test that stands for a `compile_fail` example. It only reports the result of compiling
/// the example alone, which had this `outcome`.
fn compile_fail_test(example: &Example, outcome: &Outcome, alias: &str) -> String {
    if outcome.termination.success() {
        let failing_body = r#"assert!(false, "the example must not compile")"#;
        return doctests::test_function("", failing_body, alias);
    }
    match wrong_failure(example, outcome) {
        Some(reason) => unavailable_test(&reason, alias),
        None => doctests::test_function("", "", alias),
    }
}

/// Returns why the failed compilation of a `compile_fail` example proves nothing, if so.
fn wrong_failure(example: &Example, outcome: &Outcome) -> Option<String> {
    let errors = error_messages(outcome);
    if errors.iter().all(|error| error.spans.is_empty()) {
        return Some(format!(
            "the compiler did not finish: {}",
            describe(outcome)
        ));
    }

    // An unresolved name means that the submission lacks an item, unless the reference has the
    // same error.
    let path = file(example);
    let is_intended = |error: &Message| {
        offset_in(error, &path).is_some_and(|offset| example.unresolved.contains(&offset))
    };
    let missing = errors
        .iter()
        .find(|error| is_unresolved(error) && !is_intended(error));
    missing.map(|error| error.text.clone())
}
