//! The source policy: reports code that a submission should not use.
//!
//! The policy exists to teach. The sandbox limits what code can do, and the compiler rejects unsafe
//! code, so the scan does not try to find deliberately hidden uses.
//!
//! [`scan`] checks the manifest before the build. [`Admitted::scan_code`] runs after the compiler
//! has listed the files that are part of the library.

use super::cfg::Cfg;
use super::sources::{Sources, note};
use super::student_manifest::{self, Manifest};
use super::tokens::{Tokens, with_lexer};
use moulinette_model::exercise::{Exercise, Module};
use moulinette_model::locale::msg;
use moulinette_model::verdict::Finding;

mod paths;
pub mod rules;
mod scanner;

/// Whether sources may be built.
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
    manifest: Box<Manifest>,
    exercise: Box<Exercise>,
}

impl Admitted {
    /// Returns the sources.
    pub fn sources(&self) -> &Sources {
        &self.sources
    }

    /// Returns the parsed manifest.
    pub fn manifest(&self) -> &Manifest {
        &self.manifest
    }

    /// Returns the exercise that the sources were submitted for.
    pub fn exercise(&self) -> &Exercise {
        &self.exercise
    }

    /// Returns the notes collected before the build.
    pub fn findings(&self) -> &[Finding] {
        &self.sources.findings
    }

    /// Returns the policy violations in the `compiled` files, ignoring code that `cfg` disables.
    pub fn scan_code(&self, compiled: &[String], cfg: &Cfg) -> Vec<Finding> {
        with_lexer(|| {
            let files = self
                .sources
                .files
                .iter()
                .filter(|(path, _)| compiled.contains(path));
            let (mut stripped, mut findings) = (Vec::new(), Vec::new());
            for (path, text) in files {
                let all = Tokens::read(text);
                let enabled = cfg.strip(all.clone());
                if !self.exercise.may_use(Module::Unsafe) {
                    findings.extend(scanner::scan_exported_macros(path, &enabled, &all));
                }
                stripped.push((path.as_str(), enabled));
            }
            findings.extend(scanner::scan(&stripped, &self.exercise));
            findings
        })
    }
}

/// Reads the manifest of `sources` and checks that they form an ordinary library.
pub fn scan(mut sources: Sources, exercise: &Exercise) -> Admission {
    let manifest = Manifest::read(&sources);
    sources.findings.extend(manifest.error.clone());
    if manifest.is_proc_macro() {
        let line = manifest.line(&["lib", "proc-macro"]);
        sources.findings.push(rules::PROC_MACRO.finding(
            student_manifest::FILE,
            (line, 0),
            "`proc-macro = true`".into(),
        ));
        return Admission::Refused(sources.findings);
    }
    if let Some(entry) = manifest
        .entry(&sources, &exercise.entry)
        .filter(|entry| *entry != exercise.entry)
    {
        let message = msg!("files-renamed-entry", entry = exercise.entry.as_str());
        sources
            .findings
            .push(note("entry-renamed", &entry, message));
    }
    Admission::Admitted(Admitted {
        sources: Box::new(sources),
        manifest: Box::new(manifest),
        exercise: Box::new(exercise.clone()),
    })
}

#[cfg(test)]
mod tests;
