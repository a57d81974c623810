//! Assembles, compiles and runs the integration tests that are written for counterexamples.
//!
//! A judge writes the body of a test as calls to the exercise's driver. The driver, its protocol
//! and the runner modules that they use are public, and are copied into a support module.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::sync::Arc;
use std::time::Duration;

use sandbox::{Job, Profile};

use super::manifest;
use super::rewrite::{Origin, Rewriter, SUPPORT};
use crate::run::RunError;
use moulinette_compile::context::{Context, PrepareError};
use moulinette_compile::rustc::Executable;
use moulinette_host::scheduler::Stage;
use moulinette_model::run_results::CheckRecord;
use moulinette_model::text::plain;
use moulinette_model::verdict::Verdict;

/// The timeout for confirming a hang that the judge has already found, in seconds.
const KNOWN_HANG_SECONDS: u32 = 2;
/// The timeout of all other runs, in seconds. It is long so that load cannot fail a test.
const GENEROUS_SECONDS: u32 = 120;

/// The sources of one integration test.
#[derive(Debug, Clone)]
pub struct TestCrate {
    /// The text of the crate root.
    pub root: String,
    /// The support module, by path relative to `tests/`.
    pub support: BTreeMap<String, String>,
}

impl TestCrate {
    /// Creates a crate with one test function per name and failure, for the library of `runner`.
    pub fn new(context: &Context, runner: &Executable, tests: &[(&str, &CheckRecord)]) -> Self {
        let mut root = format!(
            "#![allow(unused_imports, unused_must_use)]\n\n\
             mod {SUPPORT};\n\n\
             use {SUPPORT}::protocol::*;\n\
             use {SUPPORT}::{{assert_returns, shows}};\n"
        );
        for (name, record) in tests {
            let Some(body) = record
                .counterexample
                .as_ref()
                .and_then(|example| example.test.as_ref())
            else {
                continue;
            };
            let check = context
                .package
                .checks
                .iter()
                .find(|check| check.id == record.id);
            let rule = check
                .map(|check| check.summary.as_str())
                .unwrap_or_default();
            let body = textwrap::indent(body, "        ");
            root += &format!(
                "\n#[test]\nfn {name}() {{\n    let rule = {rule:?};\n    {SUPPORT}::run(rule, |driver| {{\n{body}\n    }});\n}}\n"
            );
        }
        Self {
            root,
            support: support(context, runner),
        }
    }

    /// Compiles the crate against the library of `runner` and the starter's dependencies only.
    /// The inner error is the compiler's.
    pub async fn compile(
        self,
        context: &Context,
        runner: &Arc<Executable>,
        edition: String,
    ) -> Result<Result<TestProgram, String>, RunError> {
        let runner = Arc::clone(runner);
        let job = move |context: &Context| {
            let workdir = context.build_dir()?;
            let library = context.builder(&runner.workdir).library();
            let starter = manifest::starter_dependencies(context);
            let crates: Vec<String> = starter.keys().map(|name| name.replace('-', "_")).collect();
            let program = context
                .builder(&workdir)
                .integration_test(&self.root, &self.support, &library, &crates, &edition)
                .map_err(PrepareError::from)?;
            Ok(program.map(|program| {
                TestProgram(Arc::new(Executable {
                    program,
                    workdir: Arc::new(workdir),
                }))
            }))
        };
        context.job(Stage::Build, job).await
    }
}

fn support(context: &Context, runner: &Executable) -> BTreeMap<String, String> {
    let (course, id) = (&context.env.course, &context.package.exercise.id);
    let mut rewriter = Rewriter {
        protocol: format!("{}_protocol", id.crate_name()),
        has_tokio: manifest::starter_dependencies(context).contains_key("tokio"),
        runner_items: BTreeSet::new(),
    };
    let mut files = BTreeMap::new();
    let mut add = |path: &str, text: String| files.insert(format!("{SUPPORT}/{path}"), text);
    add("mod.rs", include_str!("support.rs.in").to_owned());
    for (path, original) in &context.package.driver {
        // In the compiled copy, the steps that need items which the library lacks are removed.
        let compiled = fs_err::read_to_string(runner.workdir.path().join("runner").join(path));
        add(
            path,
            rewriter.rewrite(compiled.as_ref().unwrap_or(original), Origin::Driver),
        );
    }
    for (path, text) in course.texts(&format!("exercises/{id}")) {
        if module_of(&path) == "protocol" {
            let path = if path == "protocol.rs" {
                "mod.rs"
            } else {
                &path
            };
            add(
                &format!("protocol/{path}"),
                rewriter.rewrite(&text, Origin::Protocol),
            );
        }
    }

    let mut root = include_str!("runner.rs.in").to_owned();
    if rewriter.has_tokio {
        rewriter.runner_items.insert("aio".to_owned());
        root += "pub(crate) use aio::{block_on, enter_fallback};\n\n";
    } else {
        root += "pub fn enter_fallback() {}\n\n";
    }
    let mut unused = course.texts("grader/runner/src");
    unused.retain(|path, _| path != "protocol.rs" && !path.ends_with("/tests.rs"));
    // Other modules name `aio` even where the feature leaves it out.
    unused.retain(|path, _| rewriter.has_tokio || module_of(path) != "aio");
    // A copied module may name further ones.
    while let Some(path) = unused
        .keys()
        .find(|path| rewriter.runner_items.contains(module_of(path)))
        .cloned()
    {
        let text = unused.remove(&path).unwrap_or_default();
        add(
            &format!("runner/{path}"),
            rewriter.rewrite(&text, Origin::Runner),
        );
        if !path.contains('/') {
            root += &format!("pub mod {};\n", module_of(&path));
        }
    }
    add("runner/mod.rs", root.trim_end().to_owned() + "\n");
    files
}

/// Returns the top-level module that a relative path belongs to.
fn module_of(path: &str) -> &str {
    path.split(['/', '.']).next().unwrap_or(path)
}

/// A compiled [`TestCrate`].
#[derive(Debug)]
pub struct TestProgram(Arc<Executable>);

impl TestProgram {
    /// Runs one test in the sandbox. It must pass if the check's `verdict` on the same library is
    /// `passed`, and fail otherwise. The inner error is the output of a test that does not.
    pub async fn confirm(
        &self,
        context: &Context,
        name: &str,
        verdict: Verdict,
        mut env: Vec<(OsString, OsString)>,
    ) -> Result<Result<(), String>, RunError> {
        let seconds = if verdict == Verdict::TimedOut {
            KNOWN_HANG_SECONDS
        } else {
            GENEROUS_SECONDS
        };
        env.push(("REPLAY_TIMEOUT_SECONDS".into(), seconds.to_string().into()));
        if verdict == Verdict::Passed {
            env.push(("REPLAY_ROUNDS".into(), "3".into()));
        }
        let (tests, name) = (Arc::clone(&self.0), name.to_owned());
        let job = move |context: &Context| {
            let (exercise, workdir) = (&context.package.exercise, context.workdir()?);
            let mut limits = exercise.limits.limits();
            limits.wall = Duration::from_secs(GENEROUS_SECONDS.into());
            limits.cpu = limits.wall;
            let mut job = Job::new(
                &tests.program.path,
                workdir.scratch("run")?,
                limits,
                Profile::Run,
            );
            job.args = ["--exact", &name, "--test-threads=1", "--color=never"]
                .map(Into::into)
                .into();
            (job.env, job.network) = (env, exercise.network);
            job.children = exercise.starts_programs();
            let outcome = context.sandbox().run(&job)?;
            let output =
                String::from_utf8_lossy(&[outcome.stdout, outcome.stderr].concat()).into_owned();
            let agrees = output.contains("running 1 test")
                && outcome.termination.success() == (verdict == Verdict::Passed);
            Ok(if agrees {
                Ok(())
            } else {
                Err(plain(output.trim(), 600))
            })
        };
        context.job(Stage::Checks, job).await
    }
}
