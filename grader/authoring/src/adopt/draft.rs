//! The files of one adopted exercise, held in memory until it has passed its trial.

use std::collections::BTreeSet;
use std::path::Path;

use cargo_metadata::Target;
use fs_err as fs;
use toml::Value;

use super::crates::{Crate, Pair};
use super::differences::{self, Differences, rust_texts};
use super::failures::Failures;
use super::helper_crates::Helpers;
use super::ids::Name;
use super::settings::Settings;
use super::standalone_manifest;
use super::starter_tests::StarterTests;
use super::trial::NOT_BUILT;
use super::{
    AdoptError, Files, Inputs, cargo_config, cases, empty_starter, lint_settings, rename,
    tests_crate, tests_folder,
};
use moulinette_course::manifest::{Manifest, TargetList};
use moulinette_course::skeleton;

/// An exercise that may become part of the course.
pub(super) struct Draft {
    pub name: Name,
    /// The starter's folder, or its package name.
    pub label: String,
    pub settings: Settings,
    /// The tests that the solution fails, and those of them that are skipped.
    pub failures: Failures,
    /// The files that are copied, by path in the course.
    pub copies: Files,
    /// The folders in `crates/` that it uses.
    pub helpers: BTreeSet<String>,
    /// Test files of the starter that are not graded.
    pub unused_tests: Vec<String>,
    pub starter_tests: StarterTests,
    /// The tests of the solution that others replace: files, `unit tests` and `doctests`.
    pub replaced_tests: Vec<String>,
    /// Whether its crate of tests has doctests, which are not graded.
    pub drops_doctests: bool,
    pub differences: Differences,
    /// Remarks on cargo's configuration, such as the settings that are not applied.
    pub config_warnings: BTreeSet<String>,
    /// The helpers that are exercises themselves.
    unsolved: Vec<String>,
    /// The dependencies that were removed, because they are solutions without a starter.
    withheld: Vec<String>,
    title: String,
    summary: String,
    /// The root file of the solution, such as `src/lib.rs`.
    entry: String,
}

/// The contents of a crate on its way into the course.
pub(super) struct CrateCopy<'c> {
    pub source: &'c Crate,
    pub files: Files,
    /// Replaces the `Cargo.toml` among `files`.
    pub manifest: Manifest,
}

impl<'c> CrateCopy<'c> {
    fn read(source: &'c Crate) -> Result<Self, AdoptError> {
        Ok(Self {
            source,
            files: source.files()?,
            manifest: standalone_manifest::read(source)?,
        })
    }
}

impl Draft {
    /// Reads the crates of `pair` and their helpers, which are the local crates that they depend
    /// on. The starter becomes the exercise's template, and the solution its reference.
    pub fn new(
        pair: &Pair,
        name: Name,
        inputs: &Inputs<'_>,
        helpers: &mut Helpers,
    ) -> Result<Self, AdoptError> {
        let Pair {
            starter, solution, ..
        } = pair;
        let mut reference = CrateCopy::read(solution)?;
        let mut template = if pair.has_starter {
            CrateCopy::read(starter)?
        } else {
            empty_starter::of(&reference)
        };

        // Other tests may replace those of the solution. If not, the list of kinds is empty, and
        // exercise.toml keeps its default.
        let separate_tests = pair
            .tests
            .as_ref()
            .filter(|tests| tests_crate::is_separate(tests, pair));
        let own_files = reference.files.clone();
        let mut drops_doctests = false;
        let mut test_kinds = Vec::new();
        if let Some(tests) = separate_tests {
            tests_crate::merge(tests, pair, &mut template, &mut reference)?;
            test_kinds.push("integration");
            drops_doctests = tests.library().is_some()
                && tests_folder::has_examples(&rust_texts(&tests.files()?));
        } else if inputs.tests.is_some() || pair.tests.is_some() {
            let tests_root = inputs.tests.unwrap_or(inputs.solutions);
            test_kinds = replace_tests(&mut reference, tests_root, pair)?;
        }
        let replaced_tests = describe_replaced(&own_files, &reference.files, &test_kinds);
        rename::to_starter(&mut reference, pair);

        // The trial shows whether the exercise can do without the solutions of others.
        let is_withheld = |path: &Path| {
            let is_itself = path.canonicalize().is_ok_and(|dir| dir == solution.dir);
            helpers.is_withheld(path) && !is_itself
        };
        standalone_manifest::remove_dependencies(&mut template.manifest, is_withheld);
        let withheld =
            standalone_manifest::remove_dependencies(&mut reference.manifest, is_withheld);

        standalone_manifest::add_dev_dependencies(&mut template.manifest, &reference.manifest);
        let differences = Differences::find(solution, &template.files, &reference.files);

        let mut case_files = Files::new();
        if solution.package.targets.iter().any(Target::is_bin) {
            case_files = cases::take(&mut template.files, &mut reference.files);
        }
        let starter_tests = StarterTests::take(&mut template.files, &reference.files, &own_files);
        add_lockfile(&mut reference, solution)?;
        if let Some(tests) = separate_tests {
            add_lockfile(&mut reference, tests)?;
        }

        let mut settings = Settings::new(solution, inputs.include_ignored);
        settings.kinds = test_kinds;
        let test_code = differences::test_code(solution, &reference.files);
        let cargo = cargo_config::read(pair, &test_code)?;
        settings.cargo = cargo.config;

        let id = name.id.clone();
        let mut draft = Self {
            name,
            label: starter.label().to_owned(),
            settings,
            failures: Failures::default(),
            copies: Files::new(),
            helpers: BTreeSet::new(),
            unused_tests: test_files(&template.files),
            starter_tests,
            replaced_tests,
            drops_doctests,
            differences,
            config_warnings: cargo.warnings,
            unsolved: Vec::new(),
            withheld,
            title: title(starter).to_owned(),
            summary: summary(pair).to_owned(),
            entry: entry(solution)?,
        };
        let cases_folder = moulinette_course::cases::folder(&id);
        for (path, bytes) in case_files {
            draft.copies.insert(format!("{cases_folder}/{path}"), bytes);
        }
        for (name, bytes) in lint_settings::read(pair, &template.files)? {
            draft.copies.insert(format!("exercises/{id}/{name}"), bytes);
        }
        draft.add_crate(&format!("templates/{id}"), template, helpers)?;
        draft.add_crate(&format!("reference/{id}"), reference, helpers)?;
        Ok(draft)
    }

    /// Adds a crate as `folder` of the course, with the helpers that it depends on.
    fn add_crate(
        &mut self,
        folder: &str,
        copy: CrateCopy<'_>,
        helpers: &mut Helpers,
    ) -> Result<(), AdoptError> {
        let CrateCopy {
            source,
            mut files,
            manifest,
        } = copy;
        let manifest_text = standalone_manifest::render(manifest, |path| {
            self.add_dependency(path, source, helpers)
        })?;
        files.insert("Cargo.toml".to_owned(), manifest_text);

        for (path, bytes) in files {
            self.copies.insert(format!("{folder}/{path}"), bytes);
        }
        Ok(())
    }

    /// Copies the crate at `path`, which the crate `user` depends on, into the course's `crates/`
    /// folder, unless it is there already. Returns the path to write in the manifest of the copy of
    /// `user`, such as `../../crates/utils`.
    fn add_dependency(
        &mut self,
        path: &Path,
        user: &Crate,
        helpers: &mut Helpers,
    ) -> Result<String, AdoptError> {
        let Ok(dir) = path.canonicalize() else {
            let problem = format!("its dependency `{}` does not exist", path.display());
            return Err(AdoptError::Input(problem));
        };
        // A crate that depends on itself needs no second copy.
        if dir == user.dir {
            return Ok(".".to_owned());
        }

        // `helper` is the crate to copy. If `dir` holds the solution of an exercise, it is the
        // starter of that exercise instead, so that students never get the solution. Such a starter
        // is recorded as "unsolved" if its sources differ from the solution's.
        let (helper, name) = helpers.resolve(&dir)?;
        if helpers.is_unsolved(&dir) {
            self.unsolved.push(name.clone());
        }

        let is_new = self.helpers.insert(name.clone());
        if is_new {
            // The tests of a helper are never built.
            let mut copy = CrateCopy::read(&helper)?;
            copy.manifest.remove("dev-dependencies");
            self.add_crate(&format!("crates/{name}"), copy, helpers)?;
        }
        Ok(format!("../../crates/{name}"))
    }

    /// Returns all its files, by path in the course.
    pub fn files(&self) -> Files {
        let id = &self.name.id;
        let generated = [
            (
                format!("exercises/{id}/exercise.toml"),
                self.exercise_toml(),
            ),
            (format!("exercises/{id}/statement.md"), self.statement()),
            (format!("rubrics/{id}.toml"), self.rubric()),
        ];

        let mut files = self.copies.clone();
        for (path, text) in generated {
            files.insert(path, text.into_bytes());
        }
        files
    }

    fn exercise_toml(&self) -> String {
        let mut keys = vec![
            ("id", self.name.id.as_str()),
            ("title", &self.title),
            ("summary", &self.summary),
            ("entry", &self.entry),
        ];
        if let Some(folder) = &self.name.folder {
            keys.push(("folder", folder));
        }

        let mut text = "# `moulinette schema exercise` describes every key.\n".to_owned();
        for (key, value) in keys {
            text += &format!("{key} = {}\n", Value::from(value));
        }
        text + &self.settings.to_toml() + &self.failures.to_toml()
    }

    fn rubric(&self) -> String {
        let mut rubric = skeleton::rubric(&self.name.id);
        if self.settings.waives_policy {
            rubric += "\n# The solution itself would lose these points.\n[penalties]\npolicy = { each = 0, cap = 0 }\n";
        }
        rubric
    }

    /// Returns the starter's README, or a short text, followed by the table of points.
    fn statement(&self) -> String {
        let readme_path = format!("templates/{}/README.md", self.name.id);
        let readme = self
            .copies
            .iter()
            .find(|(path, _)| path.eq_ignore_ascii_case(&readme_path));

        let text = match readme {
            // The space keeps such a line from being read as a placeholder.
            Some((_, bytes)) => String::from_utf8_lossy(bytes).replace("\n{{", "\n {{"),
            None => format!(
                "# {}\n\nComplete `{}` so that it compiles and its tests pass.",
                self.title, self.entry
            ),
        };
        let table = "| Criterion | Points | Requirements |\n|---|---:|---|\n{{points}}\n";
        format!("{}\n\n## Marking\n\n{table}", text.trim_end())
    }

    /// Adds a likely cause to the `reason` for leaving the exercise out.
    pub fn explain(&self, mut reason: String) -> String {
        if reason.starts_with(NOT_BUILT)
            && let Some(path) = self.find_test_file_in(&reason)
        {
            reason += &format!(
                "\nonly single tests can be skipped; correct `{path}`, or remove it to keep the others"
            );
        }
        if let Some(name) = self.unsolved.first() {
            reason += &format!(
                "\nit was built with the starter of `{name}`, since students get the sources of path crates"
            );
        }
        if !self.withheld.is_empty() {
            let names = self.withheld.join("`, `");
            reason = format!(
                "it depends on `{names}`, which only the solutions have and students must not get; \
                 copy the code that it needs into it, or let a starter depend on a crate that is \
                 no solution\nwithout that crate, {reason}"
            );
        }
        for warning in &self.config_warnings {
            reason += &format!("\n{warning}");
        }
        if let Some(path) = self.unused_tests.first() {
            reason += &format!(
                "\nonly the starter has `{path}`; to grade its tests, give the starters to `--tests`"
            );
        }
        reason
    }

    /// Returns the first Rust file in the reference's `tests/` that the compiler's `errors` name.
    fn find_test_file_in(&self, errors: &str) -> Option<&str> {
        let folder = format!("reference/{}/", self.name.id);
        let mut paths = self
            .copies
            .keys()
            .filter_map(|path| path.strip_prefix(&folder));
        paths.find(|path| is_test_file(path) && errors.contains(path))
    }
}

/// Names the tests among the solution's `own` files that are not among the `graded` files, or not
/// of the graded `kinds`. An empty list of kinds stands for all.
fn describe_replaced(own: &Files, graded: &Files, kinds: &[&str]) -> Vec<String> {
    let mut replaced = Vec::new();
    for path in test_files(own) {
        let file = Files::from([(path.clone(), own[&path].clone())]);
        if graded.get(&path) != own.get(&path) && differences::has_test_functions(&file) {
            replaced.push(format!("`{path}`"));
        }
    }

    let mut sources = own.clone();
    sources.retain(|path, _| path.starts_with("src/"));
    let lacks = |kind: &str| !kinds.is_empty() && !kinds.contains(&kind);
    if lacks("unit") && differences::has_test_functions(&sources) {
        replaced.push("unit tests".to_owned());
    }
    if lacks("doc") && tests_folder::has_examples(&rust_texts(&sources)) {
        replaced.push("doctests".to_owned());
    }
    replaced
}

/// Replaces the tests of `reference` with those that `tests_root`, the folder given as `--tests`,
/// has for `pair`. Returns the kinds of tests to grade, for `tests.kinds` in exercise.toml:
/// `integration`, and possibly `unit` and `doc`.
fn replace_tests(
    reference: &mut CrateCopy<'_>,
    tests_root: &Path,
    pair: &Pair,
) -> Result<Vec<&'static str>, AdoptError> {
    let mut kinds = vec!["integration"];
    reference
        .files
        .retain(|path, _| !path.starts_with("tests/"));
    reference
        .files
        .extend(tests_folder::read(tests_root, pair)?);
    // The `[[test]]` targets of the manifest describe the files that were just replaced.
    reference.manifest.remove("test");

    // If the given tests are a whole crate, take its unit tests, dev-dependencies and `[[test]]`
    // targets too.
    if let Some(tests_crate) = &pair.tests {
        kinds.extend(tests_folder::take_unit_tests(
            tests_crate,
            &mut reference.files,
        )?);
        let tests_manifest = standalone_manifest::read(tests_crate)?;
        standalone_manifest::add_dev_dependencies(&mut reference.manifest, &tests_manifest);
        reference
            .manifest
            .copy_targets(TargetList::Tests, &tests_manifest);
    }
    Ok(kinds)
}

/// Gives `copy` the lockfile of the workspace of `source`, if that crate has dependencies and there
/// is one.
fn add_lockfile(copy: &mut CrateCopy<'_>, source: &Crate) -> Result<(), AdoptError> {
    let lockfile = source.workspace.join("Cargo.lock");
    if lockfile.exists() && !source.package.dependencies.is_empty() {
        copy.files
            .insert("Cargo.lock".to_owned(), fs::read(lockfile)?);
    }
    Ok(())
}

/// Returns the paths of the Rust files in `tests/`.
fn test_files(files: &Files) -> Vec<String> {
    files
        .keys()
        .filter(|path| is_test_file(path))
        .cloned()
        .collect()
}

fn is_test_file(path: &str) -> bool {
    path.starts_with("tests/") && path.ends_with(".rs")
}

/// Returns the name of the starter's folder, or else of its package.
fn title(starter: &Crate) -> &str {
    starter.label().rsplit('/').next().unwrap_or_default()
}

/// Returns the first line of the starter's description, or a general one. The description of a
/// solution may give away its method.
fn summary(pair: &Pair) -> &str {
    let description = match &pair.starter.package.description {
        Some(description) if pair.has_starter => description.trim(),
        _ => "",
    };
    description.lines().next().unwrap_or("Make the tests pass")
}

/// Returns the root file of the library, or else of the first program. Fails for a crate that
/// cannot be graded.
fn entry(solution: &Crate) -> Result<String, AdoptError> {
    if solution.package.targets.iter().any(Target::is_proc_macro) {
        let problem = "it is a procedural macro, which would run inside the compiler";
        return Err(AdoptError::Input(problem.to_owned()));
    }

    let Some(entry) = solution.roots().into_iter().next() else {
        let problem = "it has neither a Rust library nor a program";
        return Err(AdoptError::Input(problem.to_owned()));
    };
    if !entry.starts_with("src/") {
        let problem = format!("its root file `{entry}` is not below `src/`; move it there");
        return Err(AdoptError::Input(problem));
    }
    Ok(entry)
}
