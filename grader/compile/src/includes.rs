//! Builds the reference with its tests, and records the files that the compiler reads for each.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::{OsStr, OsString};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

use sandbox::{Job, Launcher, Layer, Outcome, Profile, Sandbox, SandboxError};

use super::context::{Context, PrepareError};
use super::programs::{self, Programs};
use super::reference;
use super::rustc::{Builder, Emit};
use moulinette_model::scope::Scope;
use moulinette_submission::sources::relative_to;

/// The files and variables that some compiler calls have read, according to their dep-info output.
#[derive(Debug, Clone, Default)]
pub struct Includes {
    /// The paths in the crate of the root files, the modules, and the files that macros such as
    /// `include_str!` read.
    pub files: BTreeSet<String>,
    /// The outputs of the build script, by path in `OUT_DIR`.
    pub generated: BTreeSet<String>,
    /// The names of the build scripts' variables that `env!` and `option_env!` ask for.
    pub variables: BTreeSet<String>,
    /// For a single call, the name of the program that it writes.
    output: Option<OsString>,
}

/// The test programs of the reference, with the files and variables that the compiler read for the
/// solution, the public tests and the secret tests.
pub struct Built {
    /// The programs for all public checks.
    pub programs: Programs,
    /// The files and variables that the compiler read for the library and the programs.
    pub solution: Includes,
    /// The files and variables that the compiler read for the public tests. Unit tests are compiled
    /// together with the solution, so they add the solution's inputs too.
    pub public: Includes,
    /// The files and variables that the compiler read for the secret tests.
    pub secret: Includes,
    /// The files that the compiler read for each test program, by its index in the listing.
    pub files_by_program: BTreeMap<usize, BTreeSet<String>>,
}

/// Builds all tests of the exercise with the reference, and records which files and environment
/// variables the compiler reads for the solution, the public tests and the secret tests. The result
/// helps to decide which files students get.
///
/// # Errors
///
/// Fails if the policy refuses the reference, or if the reference does not compile.
pub fn of_reference(context: &Context) -> Result<Built, PrepareError> {
    let package = &context.package;
    let sources = reference::sources(&context.env.course, package);
    let solution = reference::admit(&package.exercise, sources)?;

    // Build as in grading, but through a sandbox that records the inputs of each compiler call.
    let workdir = Arc::new(context.build_dir()?);
    let recorder = Recorder::new(context, workdir.path());
    let builder = Builder {
        sandbox: &recorder,
        ..context.builder(&workdir)
    };
    let programs = programs::build_checks(context, &builder, &workdir, &solution, &Scope::All)?
        .map_err(|rejected| reference::rejection(&package.exercise, &rejected))?;

    // The solution, the public tests and the secret tests are compiled in different copies of the
    // Cargo package, so the folder of the copy tells what a compiler call has compiled.
    let suite = &package.suite;
    let mut is_secret_by_copy = BTreeMap::new();
    let mut index_by_name = BTreeMap::new();
    for (index, program) in programs.tests.iter().flat_map(|tests| &tests.programs) {
        if let Ok(program) = program {
            let is_secret = suite.is_secret(&suite.listing.programs[*index]);
            is_secret_by_copy.insert(program.root.clone(), is_secret);
            index_by_name.insert(program.path.file_name().map(OsStr::to_owned), *index);
        }
    }

    let mut built = Built {
        programs,
        solution: Includes::default(),
        public: Includes::default(),
        secret: Includes::default(),
        files_by_program: BTreeMap::new(),
    };
    for (copy, includes) in recorder.into_calls() {
        if let Some(index) = index_by_name.get(&includes.output) {
            let files = built.files_by_program.entry(*index).or_default();
            files.extend(includes.files.iter().cloned());
        }

        match is_secret_by_copy.get(&copy) {
            Some(false) => built.public.extend(includes),
            Some(true) => built.secret.extend(includes),
            None => built.solution.extend(includes),
        }
    }
    Ok(built)
}

/// Returns the files and environment variables that the compiler reads for the starter's library
/// and programs. The starter need not compile. If the starter is missing, or the policy refuses it,
/// the result is empty.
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
    fn extend(&mut self, other: Self) {
        self.files.extend(other.files);
        self.generated.extend(other.generated);
        self.variables.extend(other.variables);
    }
}

/// A wrapper around the context's sandbox that records the inputs of each compiler call.
struct Recorder<'a> {
    context: &'a Context,
    /// The working directory. Each copy of the Cargo package that is compiled is a direct
    /// subfolder.
    directory: &'a Path,
    /// For each compiler call, the folder with the copy of the Cargo package that was compiled, and
    /// the files and variables that the call read.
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

    /// Records the files and environment variables that one compiler call read. `dep_info` is the
    /// compiler's list of them: a Makefile with a rule `PATH:` for each file, and a comment `#
    /// env-dep:NAME=VALUE` for each variable.
    fn record(&self, job: &Job, dep_info: &str) {
        let kit = &self.context.kit;
        let mut scripts = kit.script_outputs().into_iter();
        let script = scripts.find(|it| job.env.contains(&("OUT_DIR".into(), it.folder.into())));

        // Each subfolder of `self.directory` is a copy of the Cargo package.
        let mut copy = None;
        let mut includes = Includes {
            output: output_name(job),
            ..Includes::default()
        };
        for line in dep_info.lines() {
            if let Some(variable) = line.strip_prefix("# env-dep:") {
                let name = variable.split('=').next().unwrap_or(variable);
                if let Some(script) = &script
                    && script.variables.iter().any(|(set, _)| set == name)
                {
                    includes
                        .variables
                        .insert(format!("{}{name}", script.prefix));
                }
                continue;
            }
            let Some(escaped) = line.strip_suffix(':') else {
                continue;
            };

            // A file is either an output of a build script, or in a copy of the Cargo package.
            // Files elsewhere, such as libraries, are ignored.
            let path = escaped.replace("\\ ", " ");
            if let Some(name) = kit.generated_name(Path::new(&path)) {
                includes.generated.insert(name);
            } else if let Some(inside) = relative_to(self.directory, &path)
                && let Some((folder, in_crate)) = inside.split_once('/')
            {
                copy.get_or_insert_with(|| self.directory.join(folder));
                includes.files.insert(in_crate.to_owned());
            }
        }

        if let Some(copy) = copy {
            let mut calls = self.calls.lock().unwrap_or_else(PoisonError::into_inner);
            calls.push((copy, includes));
        }
    }
}

impl Sandbox for Recorder<'_> {
    fn run(&self, job: &Job) -> Result<Outcome, SandboxError> {
        if job.profile != Profile::Compile {
            return self.context.sandbox().run(job);
        }

        let outcome = self.context.sandbox().run(&with_dep_info(job))?;
        self.record(job, &String::from_utf8_lossy(&outcome.stdout));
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

/// Returns a copy of a compiler `job` that also prints its dep-info, the list of its inputs, to
/// standard output.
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

/// Returns the name of the program that a compiler `job` links, if the job links one.
fn output_name(job: &Job) -> Option<OsString> {
    job.args.iter().find_map(|argument| {
        let argument = argument.to_str()?;
        let linked = argument.split_once("link=").map(|(_, path)| path);
        let path = argument.strip_prefix("-o").or(linked)?;
        Path::new(path).file_name().map(OsStr::to_owned)
    })
}
