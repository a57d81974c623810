//! Lists the doctests of the reference, and compiles them with a submission.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::path::Path;
use std::process::{Command, Stdio};

use sandbox::{Job, Outcome};

use super::{BuildError, Builder, Crates, TestProgram, describe, errors, flag, write};
use crate::diagnostics::{self, Message};
use crate::doctests::{self, TEST, file, is_unresolved, offset_in};
use crate::{harness, macros};
use moulinette_course::extracted::{Example, Expectation};
use moulinette_course::listing::Listed;
use moulinette_course::suite::Target;
use moulinette_submission::policy::Admitted;

/// The name that rustdoc gives the crate of an example.
const CRATE: &str = "rust_out";

impl Builder<'_> {
    /// Returns the programs for the examples of the `reference`, whose library is `target`.
    ///
    /// The inner error is a problem of the course. rustdoc runs outside the sandbox.
    pub fn list_doctests(
        &self,
        reference: &Admitted,
        crates: &Crates,
        target: &Target,
    ) -> Result<Result<Vec<Listed>, String>, BuildError> {
        let (sources, root) = (reference.sources(), self.directory.join("documented"));
        if !sources
            .files
            .values()
            .any(|text| doctests::may_have_examples(text))
        {
            return Ok(Ok(Vec::new()));
        }
        let files = sources
            .files
            .iter()
            .map(|(path, text)| (path, text.as_bytes()));
        for (path, bytes) in files.chain(
            sources
                .assets
                .iter()
                .map(|(path, bytes)| (path, &bytes[..])),
        ) {
            write(&root.join(path), bytes)?;
        }
        let job = self.example_job(reference, crates, &root);
        let is_shared = |argument: &&OsString| {
            let prefixes = ["--extern=", "--cfg=", "-L"];
            prefixes
                .iter()
                .any(|prefix| argument.as_encoded_bytes().starts_with(prefix.as_bytes()))
        };
        let rustdoc = self.toolchain.trusted_rustc().with_file_name("rustdoc");
        let output = Command::new(&rustdoc)
            .args([
                "-Zunstable-options",
                "--output-format=doctest",
                "--cap-lints=allow",
            ])
            .args([
                "--crate-name",
                &target.crate_name(),
                "--edition",
                &target.edition,
                &target.path,
            ])
            .args(job.args.iter().filter(is_shared))
            .envs(job.env)
            // The format is unstable, so its version is checked.
            .env("RUSTC_BOOTSTRAP", "1")
            .current_dir(&root)
            .stdin(Stdio::null())
            .output();
        let listed = match output {
            Ok(output) if output.status.success() => {
                doctests::parse(&output.stdout, target, self.toolchain.host())
                    .map_err(|error| error.to_string())
            }
            Ok(output) => Err(format!(
                "rustdoc failed:\n{}",
                String::from_utf8_lossy(&output.stderr).trim_end()
            )),
            Err(error) => Err(format!("cannot run `{}`: {error}", rustdoc.display())),
        };
        let mut programs = match listed {
            Ok(programs) => programs,
            Err(problem) => {
                return Ok(Err(format!(
                    "{problem}\nto grade no doctests, set `kinds` under `[tests]`"
                )));
            }
        };
        let root = self.write_test_root(reference, false)?;
        for listed in &mut programs {
            for example in &mut listed.examples {
                let (must_fail, path) =
                    (example.expects == Expectation::CompileFail, file(example));
                if !must_fail && !listed.ignored.contains(&example.test) {
                    continue;
                }
                let outcome = self.compile_alone(reference, crates, example, &root)?;
                if must_fail {
                    let unresolved = errors_of(&outcome).into_iter().filter(is_unresolved);
                    example.unresolved = unresolved
                        .filter_map(|error| offset_in(&error, &path))
                        .collect();
                } else if !outcome.termination.success() {
                    // `ignore` also marks fragments that were never meant to compile.
                    listed.tests.retain(|test| *test != example.test);
                }
            }
        }
        Ok(Ok(programs))
    }

    /// Compiles the graded examples of `listed`. Each that does not compile costs only its own test.
    ///
    /// # Errors
    ///
    /// Returns [`BuildError::Checks`] if an error belongs to no example.
    pub fn doctest_program(
        &self,
        admitted: &Admitted,
        crates: &Crates,
        listed: &Listed,
    ) -> Result<TestProgram, BuildError> {
        let (alias, root) = (
            harness::alias(admitted.sources()),
            self.write_test_root(admitted, false)?,
        );
        let stub = |body: &str| doctests::test_function("", body, &alias);
        let unavailable = |reason: &str| stub(&format!("::{alias}::unavailable({reason:?}) as ()"));
        let is_graded = |example: &&Example| {
            self.suite
                .tests
                .iter()
                .any(|test| test.id.name() == example.name)
        };
        let examples: Vec<_> = listed.examples.iter().filter(is_graded).collect();
        let (mut texts, mut modules) = (BTreeMap::new(), String::new());
        for example in &examples {
            let text = match example.expects {
                Expectation::CompileFail => {
                    let outcome = self.compile_alone(admitted, crates, example, &root)?;
                    match wrong_failure(example, &outcome) {
                        _ if outcome.termination.success() => {
                            stub(r#"assert!(false, "the example must not compile")"#)
                        }
                        Some(reason) => unavailable(&reason),
                        None => stub(""),
                    }
                }
                _ => doctests::runnable(example, &alias),
            };
            if let Some((module, _)) = example.test.split_once("::") {
                modules += &format!("#[path = {:?}] mod {module};\n", root.join(file(example)));
            }
            texts.insert(file(example), text);
        }
        let Some(first) = examples.first() else {
            return Err(self.checks_error("no example is graded", Vec::new()));
        };
        let entry = if first.test == TEST {
            file(first)
        } else {
            "doc/main.rs".to_owned()
        };
        texts.entry(entry.clone()).or_insert(modules);
        let output = self.out().join(file(first).replace('/', "-"));
        let mut job = self.test_job(admitted, crates, CRATE, &root);
        self.link_crates(&mut job, crates, &[&self.kit.allowed, &self.kit.dev]);
        job.args.extend([
            format!("--edition={}", first.edition).into(),
            "--cap-lints=allow".into(),
            flag("-o", &output),
            root.join(&entry).into(),
        ]);
        let imports = format!(
            "extern crate {alias};\n{}",
            macros::import_standard(&self.suite.listing.tested_macros, &alias)
        );
        let mut intact: Vec<_> = examples.iter().map(|example| file(example)).collect();
        loop {
            for (path, text) in &texts {
                write(
                    &root.join(path),
                    format!("{text}{}", if *path == entry { &imports } else { "" }),
                )?;
            }
            let outcome = self.run(&job, &output)?;
            if outcome.termination.success() {
                break;
            }
            let (found, before) = (errors_of(&outcome), intact.len());
            intact.retain(|path| {
                let error = found.iter().find(|error| offset_in(error, path).is_some());
                texts.extend(error.map(|error| (path.clone(), unavailable(&error.text))));
                error.is_none()
            });
            if intact.len() == before {
                return Err(
                    self.checks_error(&describe(&outcome), errors(&found, &outcome, &root, &entry))
                );
            }
        }
        Ok(TestProgram {
            path: self.keep(&output, "debug/deps")?,
            root,
            listed: examples
                .iter()
                .map(|example| example.test.clone())
                .collect(),
            ..TestProgram::default()
        })
    }

    /// Compiles an example as rustdoc does, but does not link it.
    fn compile_alone(
        &self,
        admitted: &Admitted,
        crates: &Crates,
        example: &Example,
        root: &Path,
    ) -> Result<Outcome, BuildError> {
        let (source, output) = (root.join(file(example)), self.out().join("example.o"));
        let imports = macros::import_standard(
            &self.suite.listing.tested_macros,
            &harness::alias(admitted.sources()),
        );
        write(&source, format!("{}\n{imports}", example.code))?;
        let mut job = self.example_job(admitted, crates, root);
        // Some errors are found only when code is generated.
        job.args
            .extend(["--emit=obj", "--edition", &example.edition].map(OsString::from));
        job.args.extend([flag("-o", &output), source.into()]);
        self.run(&job, &output)
    }

    /// Returns a job with the crates, features and variables of examples, without `--test`.
    fn example_job(&self, admitted: &Admitted, crates: &Crates, root: &Path) -> Job {
        let mut job = self.test_job(admitted, crates, CRATE, root);
        job.args.retain(|argument| argument != "--test");
        self.link_crates(&mut job, crates, &[&self.kit.allowed, &self.kit.dev]);
        job
    }
}

fn errors_of(outcome: &Outcome) -> Vec<Message> {
    let messages = diagnostics::read(&outcome.stderr);
    messages.into_iter().filter(Message::is_error).collect()
}

/// Returns why the failed compilation of a `compile_fail` example proves nothing, if so.
fn wrong_failure(example: &Example, outcome: &Outcome) -> Option<String> {
    let (errors, path) = (errors_of(outcome), file(example));
    if errors.iter().all(|error| error.spans.is_empty()) {
        return Some(format!(
            "the compiler did not finish: {}",
            describe(outcome)
        ));
    }
    let is_intended = |error: &Message| {
        offset_in(error, &path).is_some_and(|offset| example.unresolved.contains(&offset))
    };
    let missing = errors
        .iter()
        .find(|error| is_unresolved(error) && !is_intended(error));
    missing.map(|error| error.text.clone())
}
