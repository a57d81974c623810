//! Compiles the library and the programs of a submission, with the settings of its manifest.

use std::collections::BTreeSet;
use std::ffi::OsString;
use std::path::{Path, PathBuf};

use sandbox::{Job, Outcome, Termination};

use super::{BuildError, Builder, Crates, causes, errors, flag, flags, write};
use crate::diagnostics::{self, Message};
use crate::kit::Library;
use crate::shims;
use moulinette_model::exercise::{Exercise, Module};
use moulinette_model::locale::msg;
use moulinette_model::run_results::{CompileError, RunResults};
use moulinette_model::verdict::Finding;
use moulinette_submission::cfg::Cfg;
use moulinette_submission::policy::{Admitted, rules};
use moulinette_submission::rewrite;
use moulinette_submission::sources::{Sources, normalize, words};
use moulinette_submission::student_manifest::{self as manifest, Manifest};

/// The forbidden lints. The second one covers `extern` blocks in editions before 2024.
pub(super) const UNSAFE_LINTS: [&str; 2] = ["unsafe_code", "missing_unsafe_on_extern"];

/// Maximum number of uses of unsafe code that are reported.
const MAX_REFUSALS: usize = 20;

/// Maximum number of rebuilds with lints lowered to warnings. rustc lints in several passes.
const MAX_RETRIES: usize = 3;

/// The result of compiling a submission.
#[derive(Debug)]
pub enum Compiled {
    /// The submission compiles.
    Built {
        /// The compiled files.
        crates: Crates,
        /// Policy violations, warnings and missing documentation.
        findings: Vec<Finding>,
    },
    /// The submission does not compile.
    Rejected(Vec<CompileError>),
    /// The policy forbids running the submission.
    Refused(Vec<Finding>),
}

/// The output of compiling a submission.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Emit {
    /// Libraries and programs.
    Code,
    /// Only diagnostics and metadata, like `cargo check`.
    Metadata,
}

/// One crate of a submission.
#[derive(Clone, Copy)]
struct Unit<'a> {
    /// The name of the program, or `None` for the library.
    program: Option<&'a str>,
    /// The root file, relative to `root`.
    entry: &'a str,
    root: &'a Path,
    emit: Emit,
}

impl Builder<'_> {
    /// Compiles the submission and applies the policy to the files that the compiler read.
    ///
    /// A program whose root file is missing is left out, so only the tests that start it fail.
    ///
    /// # Errors
    /// Fails only on a fault of the host or the sandbox.
    pub fn submission(&self, admitted: &Admitted, emit: Emit) -> Result<Compiled, BuildError> {
        let (sources, expected) = (admitted.sources(), &admitted.exercise().entry);
        let entry = admitted.manifest().entry(sources, expected);
        // A folder of its own, so that submitted paths cannot collide with the grader's.
        let root = self.directory.join("crate");
        write_sources(&root, sources, admitted.exercise())?;
        let mut programs = self.suite.programs();
        let first = self
            .suite
            .library()
            .is_none()
            .then(|| programs.next())
            .flatten();
        let first = Unit {
            program: first.map(|program| program.name.as_str()),
            entry: entry.as_deref().unwrap_or(expected),
            root: &root,
            emit,
        };
        let is_built = |path| sources.files.contains_key(path);
        let others = programs
            .filter(|program| is_built(&program.path))
            .map(|program| Unit {
                program: Some(&program.name),
                entry: &program.path,
                ..first
            });
        let (mut crates, mut findings) = (Crates::default(), Vec::new());
        for unit in [first].into_iter().chain(others) {
            match self.compile_unit(admitted, unit, &crates)? {
                Ok(more) => {
                    // A module may be part of several crates.
                    let new: Vec<_> = more
                        .into_iter()
                        .filter(|it| !findings.contains(it))
                        .collect();
                    findings.extend(new);
                }
                Err(failure) => return Ok(failure),
            }
            match unit.program {
                None => crates.library = Some(self.output(unit)),
                Some(_) if emit == Emit::Metadata => {}
                Some(name) => {
                    _ = crates
                        .programs
                        .insert(name.to_owned(), self.keep(&self.output(unit), "debug")?)
                }
            }
        }
        if crates.library.is_some() {
            self.rebuild_with_shims(admitted, first)?;
        }
        Ok(Compiled::Built { crates, findings })
    }

    /// Like [`Self::submission`], but adds the findings of the policy stage. The inner error is the
    /// final result of a submission that is refused or does not compile.
    pub fn crates(
        &self,
        admitted: &Admitted,
        emit: Emit,
    ) -> Result<Result<(Crates, Vec<Finding>), RunResults>, BuildError> {
        let findings = admitted.findings().to_vec();
        Ok(match self.submission(admitted, emit)? {
            Compiled::Refused(findings) => Err(RunResults::Refused { findings }),
            Compiled::Rejected(errors) => Err(RunResults::BuildFailed { errors, findings }),
            Compiled::Built {
                crates,
                findings: more,
            } => Ok((crates, [findings, more].concat())),
        })
    }

    /// Compiles one crate and returns its findings. The inner error is never [`Compiled::Built`].
    fn compile_unit(
        &self,
        admitted: &Admitted,
        unit: Unit<'_>,
        crates: &Crates,
    ) -> Result<Result<Vec<Finding>, Compiled>, BuildError> {
        let (sources, manifest, Unit { entry, root, .. }) =
            (admitted.sources(), admitted.manifest(), unit);
        let job = self.unit_job(admitted, unit, crates);
        let (outcome, mut messages) = self.run_lowering_lints(job, sources, &self.output(unit))?;
        messages.retain(|message| {
            message.is_error() || !admitted.exercise().allowed_lints.contains(&message.code)
        });

        let Some(compiled) = self.files_read(&outcome, root) else {
            // The compiler's messages are dropped, because they could quote the file.
            return Ok(Err(Compiled::Refused(vec![outside_file(entry)])));
        };
        let assertions = manifest
            .test_setting(|profile| profile.debug_assertions)
            .unwrap_or(true);
        let cfg = Cfg::new(self.toolchain.host(), &manifest.features(), assertions);
        let mut findings = unsafe_code(&messages, root);

        if findings.is_empty() {
            findings = admitted.scan_code(&compiled, &cfg);
        }
        if findings
            .iter()
            .any(|finding| finding.rule == rules::UNSAFE.id)
        {
            return Ok(Err(Compiled::Refused(findings)));
        }
        if outcome.termination == Termination::Exited(0) && self.output(unit).is_file() {
            findings.extend(diagnostics::findings(&messages, root));
            return Ok(Ok(findings));
        }
        let mut all = causes::find(
            admitted,
            &self.kit.allowed,
            self.toolchain.host(),
            &messages,
        );
        all.extend(errors(&messages, &outcome, root, entry));
        Ok(Err(Compiled::Rejected(all)))
    }

    /// Replaces the library with one that has the [`shims`] which the submission lacks, if any.
    ///
    /// A failed attempt writes no library, so the previous one stays in place.
    fn rebuild_with_shims(&self, admitted: &Admitted, unit: Unit<'_>) -> Result<(), BuildError> {
        // With shared state, the builds with and without shims would invalidate each other.
        let state = self.incremental.map(|state| state.join("shims"));
        let builder = Builder {
            incremental: state.as_deref(),
            ..*self
        };
        let compile = |files| {
            let sources = Sources {
                files,
                ..admitted.sources().clone()
            };
            write_sources(unit.root, &sources, admitted.exercise())?;
            let job = builder.unit_job(admitted, unit, &Crates::default());
            let (outcome, _) = self.run_lowering_lints(job, &sources, &self.output(unit))?;
            Ok(outcome.termination.success().then_some(()))
        };
        shims::apply(
            &admitted.exercise().shims,
            &admitted.sources().files,
            compile,
        )
        .map(drop)
    }

    /// Returns the path of the library that is compiled in this directory.
    pub fn library(&self) -> PathBuf {
        self.out()
            .join(format!("lib{}.rlib", self.suite.crate_name))
    }

    fn output(&self, Unit { program, emit, .. }: Unit<'_>) -> PathBuf {
        let path = program.map_or_else(|| self.library(), |name| self.out().join(name));
        match emit {
            Emit::Code => path,
            Emit::Metadata => path.with_extension("rmeta"),
        }
    }

    fn unit_job(&self, admitted: &Admitted, unit: Unit<'_>, crates: &Crates) -> Job {
        let Unit { root, emit, .. } = unit;
        let name = unit
            .program
            .map_or(self.suite.crate_name.clone(), |name| name.replace('-', "_"));
        let mut job = self.job(&name, root);
        self.instrument(&mut job);
        let kind = match emit {
            Emit::Code => "link",
            Emit::Metadata => "metadata",
        };
        if admitted.exercise().optimised && !self.has_debug_info {
            job.args.push(flags::OPTIMISED.into());
        } else if unit.program.is_none()
            && self.kit.judged.is_some()
            && is_async(admitted.sources())
        {
            job.args.push(flags::EAGER_CODEGEN.into());
        }
        job.args.extend([
            format!("--crate-type={}", unit.program.map_or("lib", |_| "bin")).into(),
            flag(&format!("--emit=dep-info=-,{kind}="), &self.output(unit)),
            "--force-warn=missing_docs".into(),
        ]);
        if !admitted.exercise().may_use(Module::Unsafe) {
            job.args
                .extend(UNSAFE_LINTS.map(|lint| format!("--forbid={lint}").into()));
        }
        self.add_manifest_settings(&mut job, admitted.manifest(), crates);
        self.add_cargo_variables(&mut job, admitted.manifest(), root);
        job.args.extend([
            flag("--out-dir=", &self.out()),
            root.join(unit.entry).into(),
        ]);
        job
    }

    /// Adds the edition, features, profile and dependencies of a submission's manifest to a job.
    pub(super) fn add_manifest_settings(
        &self,
        job: &mut Job,
        manifest: &Manifest,
        crates: &Crates,
    ) {
        let mut flags = vec![format!("--edition={}", manifest.edition())];
        let features = manifest.features();
        flags.extend(
            features
                .iter()
                .map(|name| format!("--cfg=feature=\"{name}\"")),
        );
        if !self.is_measured {
            let assertions = manifest.test_setting(|profile| profile.debug_assertions);
            flags.extend(assertions.map(|on| format!("-Cdebug-assertions={on}")));
        }
        // This applies to budgets too, since code that relies on wrapping would otherwise panic.
        let overflow = manifest
            .test_setting(|profile| profile.overflow_checks)
            .unwrap_or(true);
        flags.push(format!("-Coverflow-checks={overflow}"));
        job.args.extend(flags.into_iter().map(OsString::from));

        // The crates that the course gives out are available even if the manifest does not list them.
        let allowed = &self.kit.allowed;
        let is_given = |library: &&Library| {
            !manifest.has_package() || !self.suite.must_declare.contains(&library.name)
        };
        let mut linked: Vec<_> = allowed.iter().filter(is_given).cloned().collect();
        for dependency in manifest.dependencies(self.toolchain.host()) {
            let named = |name: &str| allowed.iter().find(|library| library.name == name);
            if let Some(library) = named(&dependency.package).or_else(|| named(&dependency.name)) {
                linked.push(Library {
                    name: dependency.name,
                    ..library.clone()
                });
            }
        }
        self.link_crates(job, crates, &[&linked]);
    }

    /// Lets a job read the package in `root`, and sets the variables that cargo would for `env!`.
    pub(super) fn add_cargo_variables(&self, job: &mut Job, manifest: &Manifest, root: &Path) {
        let variables = manifest.environment(&self.suite.package);
        job.env.extend(
            variables
                .into_iter()
                .map(|(name, value)| (name.into(), value.into())),
        );
        job.env.push(("CARGO_MANIFEST_DIR".into(), root.into()));
        job.env.push((
            "CARGO_MANIFEST_PATH".into(),
            root.join(manifest::FILE).into(),
        ));
        job.reads.push(root.to_owned());
    }

    /// Runs the compiler, and reruns it with a failing lint as a warning if the submission names
    /// it.
    ///
    /// Lint attributes and `[lints]` are disabled, so code that allows a deny-by-default lint would
    /// otherwise build with cargo but not here.
    pub(super) fn run_lowering_lints(
        &self,
        mut job: Job,
        sources: &Sources,
        output: &Path,
    ) -> Result<(Outcome, Vec<Message>), BuildError> {
        let mut retries = 0;
        loop {
            let outcome = self.run(&job, output)?;
            let messages = diagnostics::read(&outcome.stderr);
            let codes: BTreeSet<_> = messages
                .iter()
                .filter(|message| message.is_error())
                .map(|message| &*message.code)
                .collect();
            // An error of code generation may be in unused code, which cargo would not generate.
            if !outcome.termination.success()
                && codes
                    .iter()
                    .all(|code| ["", "E0080", "E0275"].contains(code))
                && let Some(at) = job
                    .args
                    .iter()
                    .position(|flag| flag == flags::EAGER_CODEGEN)
            {
                job.args.remove(at);
                continue;
            }
            let can_lower = |code: &&str| {
                let mut texts = sources
                    .files
                    .values()
                    .chain(&sources.manifest)
                    .chain(&sources.workspace);
                code.starts_with(char::is_lowercase)
                    && !UNSAFE_LINTS.contains(code)
                    && texts.any(|text| words(&text.replace('-', "_")).any(|word| word == *code))
            };
            if codes.is_empty() || retries == MAX_RETRIES || !codes.iter().all(can_lower) {
                return Ok((outcome, messages));
            }
            job.args.extend(
                codes
                    .iter()
                    .map(|lint| format!("--force-warn={lint}").into()),
            );
            retries += 1;
        }
    }

    /// Returns the submitted files in the compiler's dep-info output, relative to `root`.
    ///
    /// Returns `None` if the compiler read a file that is neither submitted nor generated.
    pub(super) fn files_read(&self, outcome: &Outcome, root: &Path) -> Option<Vec<String>> {
        let inside = |path: &str, folder: &Path| {
            normalize(Path::new(path).strip_prefix(folder).ok()?.to_str()?)
        };
        String::from_utf8_lossy(&outcome.stdout)
            .lines()
            .filter(|line| !line.starts_with('#'))
            .filter_map(|line| Some(line.strip_suffix(':')?.replace("\\ ", " ")))
            .filter(|path| {
                self.kit
                    .generated
                    .as_ref()
                    .is_none_or(|folder| inside(path, folder).is_none())
            })
            .map(|path| inside(&path, root))
            .collect()
    }
}

fn is_async(sources: &Sources) -> bool {
    sources.files.values().any(|text| text.contains("async fn"))
}

pub(super) fn write_sources(
    root: &Path,
    sources: &Sources,
    exercise: &Exercise,
) -> Result<(), BuildError> {
    let restrict = if exercise.may_use(Module::Unsafe) {
        str::to_owned
    } else {
        rewrite::disable_assembly
    };
    for (path, text) in &sources.files {
        write(
            &root.join(path),
            restrict(&rewrite::neutralize_attributes(text)),
        )?;
    }
    for (path, bytes) in &sources.assets {
        // `include!` and `#[path]` can turn any text file into code.
        match str::from_utf8(bytes) {
            Ok(text) => write(&root.join(path), restrict(text))?,
            Err(_) => write(&root.join(path), bytes)?,
        }
    }
    Ok(())
}

/// Returns the finding for a crate that reads a file outside its folder.
pub(super) fn outside_file(entry: &str) -> Finding {
    rules::INCLUSION.finding(entry, (0, 0), msg!("policy-outside-file"))
}

pub(super) fn unsafe_code(messages: &[Message], root: &Path) -> Vec<Finding> {
    let uses = messages
        .iter()
        .filter(|message| UNSAFE_LINTS.contains(&&*message.code));
    uses.take(MAX_REFUSALS)
        .map(|message| {
            let (file, line, column) = diagnostics::own_location(message, root).unwrap_or_default();
            let subject = if message.code == "unsafe_code" {
                message.text.as_str()
            } else {
                "an `extern` block"
            };
            rules::UNSAFE.finding(&file, (line, column), subject.into())
        })
        .collect()
}
