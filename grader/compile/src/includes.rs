//! Builds the reference with its tests, and records the files that the compiler reads for each.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

use sandbox::{Job, Launcher, Layer, Outcome, Profile, Sandbox, SandboxError};

use super::context::{Context, PrepareError};
use super::programs::{self, Programs};
use super::reference;
use super::rustc::{Builder, Emit};
use moulinette_model::scope::Scope;
use moulinette_submission::sources::normalize;

/// The inputs of some calls of the compiler, from its dep-info output.
#[derive(Debug, Clone, Default)]
pub struct Includes {
    /// The root files, the modules and the arguments of `include!` and its like, by path in the
    /// crate.
    pub files: BTreeSet<String>,
    /// The outputs of the build script, by path in `OUT_DIR`.
    pub generated: BTreeSet<String>,
    /// The names of the variables that `env!` and `option_env!` ask for.
    pub variables: BTreeSet<String>,
}

/// The test programs of the reference, and the inputs of each kind of crate.
pub struct Built {
    /// The programs for all public checks.
    pub programs: Programs,
    /// The inputs of the library and the programs.
    pub solution: Includes,
    /// Those of the public tests. Unit tests are compiled with the solution, so they have its
    /// inputs too.
    pub public: Includes,
    /// Those of the secret tests.
    pub secret: Includes,
}

/// Builds all tests of the context's package with the reference.
///
/// # Errors
///
/// Fails if the reference is refused or does not compile.
pub fn of_reference(context: &Context) -> Result<Built, PrepareError> {
    let package = &context.package;
    let sources = reference::sources(&context.env.course, package);
    let solution = reference::admit(&package.exercise, sources)?;

    let workdir = Arc::new(context.build_dir()?);
    let recorder = Recorder::new(context, workdir.path());
    let builder = Builder {
        sandbox: &recorder,
        ..context.builder(&workdir)
    };
    let programs = programs::build_checks(context, &builder, &workdir, &solution, &Scope::All)?
        .map_err(|rejected| reference::rejection(&package.exercise, &rejected))?;

    // Public and secret tests are compiled in different copies of the package.
    let suite = &package.suite;
    let mut is_secret_by_copy = BTreeMap::new();
    for (index, program) in programs.tests.iter().flat_map(|tests| &tests.programs) {
        if let Ok(program) = program {
            let is_secret = suite.is_secret(&suite.listing.programs[*index]);
            is_secret_by_copy.insert(program.root.clone(), is_secret);
        }
    }

    let mut built = Built {
        programs,
        solution: Includes::default(),
        public: Includes::default(),
        secret: Includes::default(),
    };
    for (copy, includes) in recorder.into_calls() {
        match is_secret_by_copy.get(&copy) {
            Some(false) => built.public.extend(includes),
            Some(true) => built.secret.extend(includes),
            None => built.solution.extend(includes),
        }
    }
    Ok(built)
}

/// Returns the inputs of the starter's library and programs, which need not compile.
pub fn of_starter(context: &Context) -> Result<Includes, PrepareError> {
    let package = &context.package;
    let mut all = Includes::default();
    let sources = reference::starter(&context.env.course, package);
    if sources.files.is_empty() {
        return Ok(all);
    }
    let Ok(starter) = reference::admit(&package.exercise, sources) else {
        return Ok(all);
    };

    let workdir = context.build_dir()?;
    let recorder = Recorder::new(context, workdir.path());
    let builder = Builder {
        sandbox: &recorder,
        ..context.builder(&workdir)
    };
    builder.submission(&starter, Emit::Metadata)?;

    for (_, includes) in recorder.into_calls() {
        all.extend(includes);
    }
    Ok(all)
}

impl Includes {
    /// Adds the inputs of `other`.
    pub fn extend(&mut self, other: Self) {
        self.files.extend(other.files);
        self.generated.extend(other.generated);
        self.variables.extend(other.variables);
    }
}

/// Runs jobs in the context's sandbox, and asks each call of the compiler for its inputs.
struct Recorder<'a> {
    context: &'a Context,
    /// The working directory. Each copy of the package is a folder directly in it.
    directory: &'a Path,
    /// The inputs of each call, after the copy that it compiled.
    calls: Mutex<Vec<(PathBuf, Includes)>>,
}

impl<'a> Recorder<'a> {
    fn new(context: &'a Context, directory: &'a Path) -> Self {
        Self {
            context,
            directory,
            calls: Mutex::default(),
        }
    }

    fn into_calls(self) -> Vec<(PathBuf, Includes)> {
        let calls = self.calls.into_inner();
        calls.unwrap_or_else(PoisonError::into_inner)
    }

    /// Records the `dep_info` of one call. It is a Makefile with a rule `PATH:` for each file, and a
    /// comment `# env-dep:NAME=VALUE` for each variable.
    fn record(&self, dep_info: &str) {
        let out_dir = self.context.kit.generated.as_deref();
        let mut copy = None;
        let mut includes = Includes::default();
        for line in dep_info.lines() {
            if let Some(variable) = line.strip_prefix("# env-dep:") {
                let name = variable.split('=').next().unwrap_or(variable);
                includes.variables.insert(name.to_owned());
                continue;
            }
            let Some(escaped) = line.strip_suffix(':') else {
                continue;
            };

            let path = escaped.replace("\\ ", " ");
            if let Some(inside) = out_dir.and_then(|folder| relative_to(folder, &path)) {
                includes.generated.insert(inside);
            } else if let Some(inside) = relative_to(self.directory, &path)
                && let Some((folder, in_crate)) = inside.split_once('/')
            {
                copy.get_or_insert_with(|| self.directory.join(folder));
                includes.files.insert(in_crate.to_owned());
            }
        }

        let mut calls = self.calls.lock().unwrap_or_else(PoisonError::into_inner);
        calls.extend(copy.map(|copy| (copy, includes)));
    }
}

impl Sandbox for Recorder<'_> {
    fn run(&self, job: &Job) -> Result<Outcome, SandboxError> {
        if job.profile != Profile::Compile {
            return self.context.sandbox().run(job);
        }

        let outcome = self.context.sandbox().run(&with_dep_info(job))?;
        self.record(&String::from_utf8_lossy(&outcome.stdout));
        Ok(outcome)
    }

    fn launcher(&self, job: &Job) -> Result<Launcher, SandboxError> {
        self.context.sandbox().launcher(job)
    }

    fn layers(&self) -> &[Layer] {
        self.context.sandbox().layers()
    }

    fn has_loopback(&self) -> bool {
        self.context.sandbox().has_loopback()
    }
}

/// Returns a compiler job that also prints dep-info.
fn with_dep_info(job: &Job) -> Job {
    let has_flag = |start: &str| {
        let mut arguments = job.args.iter();
        arguments.any(|argument| argument.to_string_lossy().starts_with(start))
    };

    let mut printing = job.clone();
    if !has_flag("--emit") {
        printing.args.push("--emit=dep-info=-,link".into());
    } else if !has_flag("--emit=dep-info") {
        printing.args.push("--emit=dep-info=-".into());
    }
    printing
}

/// Returns `path` relative to `folder`, or `None` if it leads outside.
fn relative_to(folder: &Path, path: &str) -> Option<String> {
    let relative = Path::new(path).strip_prefix(folder).ok()?;
    normalize(relative.to_str()?)
}
