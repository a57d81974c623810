//! Compiles a submission into a library, with the settings of its manifest.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::path::{Path, PathBuf};

use sandbox::{Job, Outcome, Termination};

use super::{BuildError, BuildProfile, Builder, causes, errors, flag, write};
use crate::build::diagnostics::{self, Message};
use crate::build::shims;
use crate::model::run_results::CompileError;
use crate::model::verdict::Finding;
use crate::submission::cfg::Cfg;
use crate::submission::manifest::{self, Manifest};
use crate::submission::policy::{Admitted, rules};
use crate::submission::rewrite;
use crate::submission::sources::{Sources, normalize, words};

/// The forbidden lints. The second one covers `extern` blocks in editions before 2024.
const UNSAFE_LINTS: [&str; 2] = ["unsafe_code", "missing_unsafe_on_extern"];

/// Maximum number of uses of unsafe code that are reported.
const MAX_REFUSALS: usize = 20;

/// Maximum number of rebuilds with lints lowered to warnings. rustc lints in several passes.
const MAX_RETRIES: usize = 3;

/// The result of compiling a submission.
#[derive(Debug)]
pub enum Compiled {
    /// The submission compiles.
    Library {
        /// The compiled file.
        path: PathBuf,
        /// Policy violations, warnings and missing documentation.
        findings: Vec<Finding>,
    },
    /// The submission does not compile.
    Rejected(Vec<CompileError>),
    /// The policy forbids running the submission.
    Refused(Vec<Finding>),
}

impl Builder<'_> {
    /// Compiles the submission and applies the policy to the files that the compiler read.
    ///
    /// `entry` is the crate root that the exercise expects; the manifest may select another one.
    ///
    /// # Errors
    /// Fails only on a fault of the host or the sandbox.
    pub fn submission(&self, admitted: &Admitted, entry: &str, profile: BuildProfile) -> Result<Compiled, BuildError> {
        let (sources, manifest) = (admitted.sources(), admitted.manifest());
        let entry = manifest.entry(sources, entry).unwrap_or_else(|| entry.to_owned());
        // A folder of its own, so that submitted paths cannot collide with the grader's.
        let root = self.directory.join(format!("crate-{}", profile.directory()));
        write_sources(&root, sources)?;
        let job = self.library_job(manifest, &root, &entry, profile);
        let (outcome, mut messages) = self.run_lowering_lints(job, sources, profile)?;
        messages.retain(|message| message.is_error() || !admitted.exercise().allowed_lints.contains(&message.code));

        let Some(compiled) = self.files_read(&outcome, &root) else {
            // The compiler's messages are dropped, because they could quote the file.
            let finding = rules::INCLUSION.finding(&entry, (0, 0), "the crate includes a file from outside its folder");
            return Ok(Compiled::Refused(vec![finding]));
        };
        let assertions = manifest
            .test_setting(|profile| profile.debug_assertions)
            .unwrap_or(true);
        let cfg = Cfg::new(self.toolchain.host(), &manifest.features(), assertions);
        let mut findings = unsafe_code(&messages, &root);
        if findings.is_empty() {
            findings = admitted.scan_code(&compiled, &cfg);
        }
        if findings.iter().any(|finding| finding.rule == rules::UNSAFE.id) {
            return Ok(Compiled::Refused(findings));
        }
        let path = self.library(profile);
        if outcome.ending == Termination::Exited(0) && path.is_file() {
            findings.extend(diagnostics::findings(&messages, &root));
            self.rebuild_with_shims(admitted, &root, &entry, profile)?;
            return Ok(Compiled::Library { path, findings });
        }
        let mut all = causes::find(admitted, &self.kit.allowed, self.toolchain.host(), &messages);
        all.extend(errors(&messages, &outcome, &root, &entry));
        Ok(Compiled::Rejected(all))
    }

    /// Replaces the library with one that has the [`shims`] which the submission lacks, if any.
    ///
    /// A failed attempt writes no library, so the previous one stays in place.
    fn rebuild_with_shims(
        &self,
        admitted: &Admitted,
        root: &Path,
        entry: &str,
        profile: BuildProfile,
    ) -> Result<(), BuildError> {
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
            write_sources(root, &sources)?;
            let job = builder.library_job(admitted.manifest(), root, entry, profile);
            let (outcome, _) = self.run_lowering_lints(job, &sources, profile)?;
            Ok(outcome.ending.success().then_some(()))
        };
        shims::apply(&admitted.exercise().shims, &admitted.sources().files, compile).map(drop)
    }

    /// Returns the path of the library that is compiled with `profile` in this directory.
    pub fn library(&self, profile: BuildProfile) -> PathBuf {
        let extension = if profile == BuildProfile::CheckOnly {
            "rmeta"
        } else {
            "rlib"
        };
        self.out(profile)
            .join(format!("lib{}.{extension}", self.exercise.crate_name()))
    }

    fn library_job(&self, manifest: &Manifest, root: &Path, entry: &str, profile: BuildProfile) -> Job {
        let mut job = self.job(&self.exercise.crate_name(), root, profile);
        let output = if profile == BuildProfile::CheckOnly {
            "metadata"
        } else {
            "link"
        };
        let mut flags = vec![
            "--crate-type=lib".to_owned(),
            format!("--edition={}", manifest.edition()),
            format!("--emit=dep-info=-,{output}"),
            "--force-warn=missing_docs".to_owned(),
        ];
        flags.extend(UNSAFE_LINTS.map(|lint| format!("--forbid={lint}")));
        flags.extend(
            manifest
                .features()
                .iter()
                .map(|name| format!("--cfg=feature=\"{name}\"")),
        );
        // Budgets ignore the manifest's profile, so that the baseline has the same flags.
        if !matches!(profile, BuildProfile::Optimised | BuildProfile::Plain) {
            let assertions = manifest.test_setting(|profile| profile.debug_assertions);
            flags.extend(assertions.map(|on| format!("-Cdebug-assertions={on}")));
            let overflow = manifest.test_setting(|profile| profile.overflow_checks).unwrap_or(true);
            flags.push(format!("-Coverflow-checks={overflow}"));
        }
        job.args.extend(flags.into_iter().map(OsString::from));

        // Allowed crates are available even if the manifest does not list them.
        let allowed = &self.kit.allowed;
        let mut crates: BTreeMap<_, _> = allowed.iter().map(|library| (library.name.clone(), library)).collect();
        for dependency in manifest.dependencies(self.toolchain.host()) {
            if let Some(library) = allowed.iter().find(|library| library.name == dependency.package) {
                crates.insert(dependency.name, library);
            }
        }
        job.args.extend(
            crates
                .iter()
                .map(|(name, library)| flag(&format!("--extern={name}="), &library.path)),
        );
        job.args
            .extend([flag("--out-dir=", &self.out(profile)), root.join(entry).into()]);

        let variables = manifest.environment(self.exercise.as_str());
        job.env
            .extend(variables.into_iter().map(|(name, value)| (name.into(), value.into())));
        job.env.push(("CARGO_MANIFEST_DIR".into(), root.into()));
        job.env
            .push(("CARGO_MANIFEST_PATH".into(), root.join(manifest::FILE).into()));
        job.reads.push(root.to_owned());
        job
    }

    /// Runs the compiler, and reruns it with a failing lint as a warning if the submission names
    /// it.
    ///
    /// Lint attributes and `[lints]` are disabled, so code that allows a deny-by-default lint would
    /// otherwise build with cargo but not here.
    fn run_lowering_lints(
        &self,
        mut job: Job,
        sources: &Sources,
        profile: BuildProfile,
    ) -> Result<(Outcome, Vec<Message>), BuildError> {
        let mut retries = 0;
        loop {
            let outcome = self.run(&job, &self.library(profile), profile)?;
            let messages = diagnostics::read(&outcome.stderr);
            let codes: BTreeSet<_> = messages
                .iter()
                .filter(|message| message.is_error())
                .map(|message| &*message.code)
                .collect();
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
            job.args
                .extend(codes.iter().map(|lint| format!("--force-warn={lint}").into()));
            retries += 1;
        }
    }

    /// Returns the submitted files in the compiler's dep-info output, relative to `root`.
    ///
    /// Returns `None` if the compiler read a file that is neither submitted nor generated.
    fn files_read(&self, outcome: &Outcome, root: &Path) -> Option<Vec<String>> {
        let inside = |path: &str, folder: &Path| normalize(Path::new(path).strip_prefix(folder).ok()?.to_str()?);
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

fn write_sources(root: &Path, sources: &Sources) -> Result<(), BuildError> {
    for (path, text) in &sources.files {
        write(
            &root.join(path),
            rewrite::disable_assembly(&rewrite::neutralize_attributes(text)),
        )?;
    }
    for (path, bytes) in &sources.assets {
        // `include!` and `#[path]` can turn any text file into code.
        match str::from_utf8(bytes) {
            Ok(text) => write(&root.join(path), rewrite::disable_assembly(text))?,
            Err(_) => write(&root.join(path), bytes)?,
        }
    }
    Ok(())
}

fn unsafe_code(messages: &[Message], root: &Path) -> Vec<Finding> {
    let uses = messages.iter().filter(|message| UNSAFE_LINTS.contains(&&*message.code));
    uses.take(MAX_REFUSALS)
        .map(|message| {
            let (file, line, column) = diagnostics::own_location(message, root).unwrap_or_default();
            let subject = if message.code == "unsafe_code" {
                &message.text
            } else {
                "an `extern` block"
            };
            rules::UNSAFE.finding(&file, (line, column), subject)
        })
        .collect()
}
