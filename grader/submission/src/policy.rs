//! The source policy: reports code that a submission should not use.
//!
//! The policy exists to teach. The sandbox limits what code can do, and the compiler rejects unsafe
//! code, so the scan does not try to find deliberately hidden uses.
//!
//! [`scan`] checks the manifest before the build. [`Admitted::scan_code`] runs after the compiler
//! has listed the files that are part of the library.

use super::cfg::Cfg;
use super::rewrite;
use super::sources::{Sources, note};
use super::student_manifest::{self, StudentManifest};
use super::targets::Targets;
use super::tokens::{Tokens, has_any_word, with_lexer};
use moulinette_model::exercise::{Exercise, Module};
use moulinette_model::locale::msg;
use moulinette_model::verdict::{Finding, MISPLACED_ENTRY};

mod paths;
pub mod rules;
mod scanner;
mod unsafe_code;

/// The policy's decision on whether a submission's sources may be built.
#[derive(Debug, Clone)]
pub enum Admission {
    /// The sources may be built.
    Admitted(Admitted),
    /// The sources are refused, for these reasons.
    Refused(Vec<Finding>),
}

/// Sources that are ready to be compiled. Only [`scan`] creates this type.
#[derive(Debug, Clone)]
pub struct Admitted {
    sources: Box<Sources>,
    manifest: Box<StudentManifest>,
    targets: Box<Targets>,
    exercise: Box<Exercise>,
    earlier: Vec<Admitted>,
}

impl Admitted {
    /// Returns the sources.
    pub fn sources(&self) -> &Sources {
        &self.sources
    }

    /// Returns the parsed manifest.
    pub fn manifest(&self) -> &StudentManifest {
        &self.manifest
    }

    /// Returns the crates to build.
    pub fn targets(&self) -> &Targets {
        &self.targets
    }

    /// Removes from the crates to build each program for whose name `is_left_out` holds.
    #[must_use]
    pub fn without_programs(mut self, is_left_out: impl Fn(&str) -> bool) -> Self {
        self.targets
            .programs
            .retain(|program| !is_left_out(&program.name));
        self
    }

    /// Returns the exercise that the sources were submitted for.
    pub fn exercise(&self) -> &Exercise {
        &self.exercise
    }

    /// Returns the student's other crates that the exercise builds on.
    pub fn earlier(&self) -> &[Self] {
        &self.earlier
    }

    /// Returns the notes collected before the build.
    pub fn findings(&self) -> &[Finding] {
        &self.sources.findings
    }

    /// Returns whether any source file names a type of socket, or a crate that opens sockets.
    pub fn names_sockets(&self) -> bool {
        let mut texts = self.sources.with_earlier().flat_map(|it| it.files.values());
        texts.any(|text| {
            has_any_word(text, rules::SOCKETS) || has_any_word(text, rules::NETWORK_CRATES)
        })
    }

    /// Returns the policy violations in the files that the compiler has read, whose paths are
    /// `compiled`. Code that the build's `cfg` options disable is ignored.
    pub fn scan_code(&self, compiled: &[String], cfg: &Cfg) -> Vec<Finding> {
        with_lexer(|| {
            let mut findings = Vec::new();
            let mut enabled_code = Vec::new();
            for (path, text) in &self.sources.files {
                if !compiled.contains(path) {
                    continue;
                }

                let all = Tokens::read(text);
                let enabled = cfg.strip(all.clone());
                if !self.exercise.may_use(Module::Unsafe) {
                    findings.extend(unsafe_code::find_in_exported_macros(path, &enabled, &all));
                }
                enabled_code.push((path.as_str(), enabled));
            }

            findings.extend(scanner::scan(&enabled_code, &self.exercise));
            findings
        })
    }
}

/// Prepares a submission's `sources` for the build: completes a partial upload from the starter,
/// reads the manifest, and finds the crates to build.
///
/// Only a procedural macro crate is refused. If the crate root is at another path than the exercise
/// expects, the sources are admitted with a finding.
pub fn scan(mut sources: Sources, exercise: &Exercise) -> Admission {
    sources.complete(exercise);

    let mut manifest = StudentManifest::read(&sources);
    if manifest.is_proc_macro() {
        let line = manifest.line(&["lib", "proc-macro"]);
        let subject = "`proc-macro = true`".into();
        let finding = rules::PROC_MACRO.finding(student_manifest::FILE, (line, 0), subject);
        sources.findings.push(finding);
        return Admission::Refused(sources.findings);
    }

    let targets = Targets::find(&sources, &manifest, exercise);

    if let Some(entry) = &targets.graded_root
        && *entry != exercise.entry
        && exercise
            .programs
            .iter()
            .all(|program| program.path != *entry)
    {
        let finding = describe_other_root(&sources, entry, exercise);
        sources.findings.extend(finding);
    }

    let mut earlier = Vec::new();
    for other in &exercise.earlier {
        let own = sources.earlier.get(&other.id).cloned().unwrap_or_else(|| {
            let message = msg!("files-no-earlier-crate", name = other.id.as_str());
            sources.findings.push(note(MISPLACED_ENTRY, "", message));
            Sources::of_starter(other)
        });
        match scan(own, other) {
            Admission::Admitted(admitted) => earlier.push(admitted),
            refused @ Admission::Refused(_) => return refused,
        }
    }

    link_manifests(&mut manifest, &mut earlier, &exercise.cargo.cfg);

    Admission::Admitted(Admitted {
        earlier,
        sources: Box::new(sources),
        manifest: Box::new(manifest),
        targets: Box::new(targets),
        exercise: Box::new(exercise.clone()),
    })
}

/// Applies the dependencies between the student's crates: the crate with this `manifest`, and the
/// `earlier` crates. `options` are the `--cfg` options of the build.
fn link_manifests(manifest: &mut StudentManifest, earlier: &mut [Admitted], options: &[String]) {
    // Each round passes features on to one more level of dependencies.
    for _round in 0..earlier.len() {
        for used in 0..earlier.len() {
            manifest.link(&mut earlier[used].manifest, options);
            for user in 0..earlier.len() {
                if let Ok([user, used]) = earlier.get_disjoint_mut([user, used]) {
                    user.manifest.link(&mut used.manifest, options);
                }
            }
        }
    }
}

/// Returns a note on a crate `root` other than the exercise's entry file, unless that root declares
/// the entry file as a module.
fn describe_other_root(sources: &Sources, root: &str, exercise: &Exercise) -> Option<Finding> {
    let entry = exercise.entry.as_str();
    let module = exercise.entry_module();
    if rewrite::declares_module(&sources.files[root], module) {
        return None;
    }

    let is_entry_left_out = root == "src/lib.rs" && sources.files.contains_key(entry);
    if is_entry_left_out {
        let message = msg!("files-undeclared-entry", entry = entry, module = module);
        return Some(note(MISPLACED_ENTRY, root, message));
    }
    let message = msg!("files-renamed-entry", entry = entry);
    Some(note("entry-renamed", root, message))
}

#[cfg(test)]
mod tests;
