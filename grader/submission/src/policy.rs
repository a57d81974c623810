//! The source policy: reports code that a submission should not use.
//!
//! The policy exists to teach. The sandbox limits what code can do, and the compiler rejects unsafe
//! code, so the scan does not try to find deliberately hidden uses.
//!
//! [`scan`] checks the manifest before the build. [`Admitted::scan_code`] runs after the compiler
//! has listed the files that are part of the library.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use super::cfg::{Cfg, host_triple};
use super::rewrite;
use super::sources::{Sources, note};
use super::student_manifest::{self, ActiveDependency, StudentManifest};
use super::targets::Targets;
use super::tokens::{Tokens, has_any_word, with_lexer};
use moulinette_course::manifest::BUILD_SCRIPT;
use moulinette_course::rust::lexical_errors;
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
    path_crates: Vec<(String, Admitted)>,
    /// The text that each edited file had before its first edit, by path.
    unedited: BTreeMap<String, String>,
    /// The code that was removed because of compile errors.
    pub removed: Vec<RemovedCode>,
}

/// Code that was removed from the grader's copy of a submission.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RemovedCode {
    /// The kind of code, with its name.
    pub part: RemovedPart,
    /// The path in [`Sources::all_files`].
    pub file: String,
    /// The lines of the whole item, from 1.
    pub lines: RangeInclusive<u32>,
}

/// The kind of [`RemovedCode`]. A function is named as `Type::method` or `function`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RemovedPart {
    /// The body of the function with this name, which has become a placeholder.
    Body(String),
    /// The whole function with this name.
    Function(String),
    /// The `mod` line of the module with this name.
    Module(String),
    /// A `use` item, or one of its names.
    Import,
}

impl RemovedCode {
    /// Returns whether this is a whole function, and `earlier` the body of that function.
    pub fn supersedes(&self, earlier: &Self) -> bool {
        let is_same_function = matches!(
            (&self.part, &earlier.part),
            (RemovedPart::Function(name), RemovedPart::Body(earlier_name)) if name == earlier_name
        );
        is_same_function && self.file == earlier.file && self.lines == earlier.lines
    }
}

impl Admitted {
    /// Returns the sources.
    pub fn sources(&self) -> &Sources {
        &self.sources
    }

    /// Replaces the text of the file at `path` in [`Sources::all_files`]. The policy still applies to
    /// the original text.
    pub fn edit(&mut self, path: &str, text: &str) {
        if let Some(current) = self.sources.files.get_mut(path) {
            let original = std::mem::replace(current, text.to_owned());
            self.unedited.entry(path.to_owned()).or_insert(original);
            return;
        }

        for (name, code) in &mut self.path_crates {
            if let Some(inner_path) = path.strip_prefix(&format!("{name}/")) {
                code.edit(inner_path, text);
                self.sources
                    .path_crates
                    .insert(name.clone(), code.sources().clone());
            }
        }
    }

    /// Returns whether [`Self::edit`] has changed a file of this crate.
    pub fn is_edited(&self) -> bool {
        !self.unedited.is_empty()
    }

    /// Returns the text of each file of this crate, as it was before any edit.
    pub fn submitted_texts(&self) -> impl Iterator<Item = &String> {
        let files = self.sources.files.iter();
        files.map(|(path, text)| self.unedited.get(path).unwrap_or(text))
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

    /// Returns the student's crates that the exercise uses by path, each with its key in
    /// [`Sources::path_crates`].
    pub fn path_crates(&self) -> &[(String, Self)] {
        &self.path_crates
    }

    /// Returns the [path crates](Self::path_crates) that are not earlier labs.
    pub fn added_crates(&self) -> impl Iterator<Item = &(String, Self)> {
        let crates = self.path_crates.iter();
        crates.filter(|(name, _)| !is_earlier_lab(name, &self.exercise))
    }

    /// Returns the dependency by path on the Cargo package `package`, if the manifest has one.
    pub fn find_path_dependency(&self, package: &str) -> Option<ActiveDependency<'_>> {
        let package = package.replace('-', "_");
        let listed = self
            .manifest
            .dependencies(&host_triple(), &self.exercise.cargo.cfg);
        listed
            .into_iter()
            .find(|it| it.has_path() && it.package == package)
    }

    /// Returns whether the code names its dependency by path on the Cargo package `package`.
    fn uses_path_crate(&self, package: &str) -> bool {
        let Some(dependency) = self.find_path_dependency(package) else {
            return false;
        };

        // A macro may take the name from a string, as in `#[serde(with = "common::hex")]`.
        let quoted = format!("\"{}", dependency.name);
        let mut texts = self.sources.files.values();
        texts.any(|text| text.contains(&quoted) || has_any_word(text, &[&dependency.name]))
    }

    /// Returns the notes collected before the build.
    pub fn findings(&self) -> &[Finding] {
        &self.sources.findings
    }

    /// Returns whether any source file names a type of socket, or a crate that opens sockets.
    pub fn names_sockets(&self) -> bool {
        let mut texts = self
            .sources
            .with_path_crates()
            .flat_map(|it| it.files.values());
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

                let all = match self.unedited.get(path) {
                    Some(original) => Tokens::read(&lexical_errors::mask(original).text),
                    None => Tokens::read(text),
                };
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
pub fn scan(sources: Sources, exercise: &Exercise) -> Admission {
    let mut admitted = prepare(sources, exercise);
    let mut path_crates = prepare_path_crates(&mut admitted.sources, exercise);
    link_manifests(
        &mut admitted.manifest,
        &mut path_crates,
        &exercise.cargo.cfg,
    );
    admitted.path_crates = select_used(&admitted, path_crates);

    let mut refusals = Vec::from_iter(refuse_macro(&admitted.manifest, student_manifest::FILE));
    for (name, code) in &admitted.path_crates {
        let file = format!("{name}/{}", student_manifest::FILE);
        refusals.extend(refuse_macro(&code.manifest, &file));
    }
    if refusals.is_empty() {
        return Admission::Admitted(admitted);
    }
    Admission::Refused([admitted.sources.findings, refusals].concat())
}

/// Returns a finding if `manifest`, whose path is `file`, declares a procedural macro.
fn refuse_macro(manifest: &StudentManifest, file: &str) -> Option<Finding> {
    if !manifest.is_proc_macro() {
        return None;
    }

    let line = manifest.line(&["lib", "proc-macro"]);
    Some(rules::PROC_MACRO.finding(file, (line, 0), "`proc-macro = true`".into()))
}

/// Prepares one crate, without its path crates.
fn prepare(mut sources: Sources, exercise: &Exercise) -> Admitted {
    sources.complete(exercise);

    let manifest = StudentManifest::read(&sources);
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

    Admitted {
        path_crates: Vec::new(),
        unedited: BTreeMap::new(),
        removed: Vec::new(),
        sources: Box::new(sources),
        manifest: Box::new(manifest),
        targets: Box::new(targets),
        exercise: Box::new(exercise.clone()),
    }
}

/// Prepares the path crates of `sources`. An earlier lab that is missing gets its starter, and
/// `sources` get a note.
fn prepare_path_crates(sources: &mut Sources, exercise: &Exercise) -> Vec<(String, Admitted)> {
    let mut remaining = sources.path_crates.clone();

    let mut prepared = Vec::new();
    for lab in &exercise.earlier {
        let own = remaining.remove(lab.id.as_str()).unwrap_or_else(|| {
            let message = msg!("files-no-earlier-crate", name = lab.id.as_str());
            sources.findings.push(note(MISPLACED_ENTRY, "", message));
            Sources::of_starter(lab)
        });
        prepared.push((lab.id.to_string(), prepare(own, lab)));
    }

    for (name, own) in remaining {
        // The missing output of a build script may show only in the crates that use this crate.
        if let Some(reason) = own.skipped.get(BUILD_SCRIPT) {
            let path = format!("{name}/{BUILD_SCRIPT}");
            sources
                .findings
                .push(note(MISPLACED_ENTRY, &path, reason.clone()));
        }

        let mut added = prepare(own, &exercise.for_added_crate());
        added.manifest.disable_defaults();
        prepared.push((name, added));
    }
    prepared
}

fn is_earlier_lab(name: &str, exercise: &Exercise) -> bool {
    exercise.earlier.iter().any(|lab| lab.id.as_str() == name)
}

/// Applies the dependencies between the student's crates: the crate with this `manifest`, and its
/// path `crates`. `options` are the `--cfg` options of the build.
fn link_manifests(
    manifest: &mut StudentManifest,
    crates: &mut [(String, Admitted)],
    options: &[String],
) {
    let mut others = Vec::from_iter(crates.iter_mut().map(|(_, it)| &mut *it.manifest));

    // Each round passes features on to one more level of dependencies.
    for _round in 0..others.len() {
        for used in 0..others.len() {
            manifest.link(others[used], options);
            for user in 0..others.len() {
                if let Ok([user, used]) = others.get_disjoint_mut([user, used]) {
                    user.link(used, options);
                }
            }
        }
    }
}

/// Returns the `candidates` that `main` needs. A path crate may be unused, optional, or for another
/// platform.
fn select_used(main: &Admitted, candidates: Vec<(String, Admitted)>) -> Vec<(String, Admitted)> {
    let (mut used, mut others): (Vec<_>, Vec<_>) = candidates
        .into_iter()
        .partition(|(name, _)| is_earlier_lab(name, &main.exercise) || main.uses_path_crate(name));

    let mut visited = 0;
    while let Some((_, user)) = used.get(visited) {
        let dependencies =
            Vec::from_iter(others.extract_if(.., |(name, _)| user.uses_path_crate(name)));
        used.extend(dependencies);
        visited += 1;
    }
    used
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
