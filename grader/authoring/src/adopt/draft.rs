//! The files of one adopted exercise, held in memory until it has passed its trial.

use std::collections::BTreeSet;

use fs_err as fs;
use toml::Value;

use super::crates::{Crate, Helpers, Pair};
use super::differences::Differences;
use super::ids::Name;
use super::manifest::Manifest;
use super::settings::Settings;
use super::{AdoptError, Files, Inputs, tests_folder};
use moulinette_course::skeleton;

/// An exercise that may become part of the course.
pub(super) struct Draft {
    pub name: Name,
    /// The starter's folder, or its package name.
    pub label: String,
    pub settings: Settings,
    /// The files that are copied, by path in the course.
    pub copies: Files,
    /// The folders in `crates/` that it uses.
    pub helpers: BTreeSet<String>,
    /// Test files of the starter that are not graded.
    pub unused_tests: Vec<String>,
    /// Whether the starter shows students any unit test.
    pub shows_unit_tests: bool,
    pub differences: Differences,
    /// The helpers that are exercises themselves.
    unsolved: Vec<String>,
    title: String,
    summary: String,
    entry: String,
}

impl Draft {
    /// Reads the crates of `pair` and the helpers that they need.
    pub fn new(
        pair: &Pair,
        name: Name,
        inputs: &Inputs<'_>,
        helpers: &mut Helpers,
    ) -> Result<Self, AdoptError> {
        let Pair {
            starter, solution, ..
        } = pair;
        let (mut template, mut reference) = (starter.files()?, solution.files()?);
        let (mut template_manifest, mut reference_manifest) =
            (Manifest::read(starter)?, Manifest::read(solution)?);
        let mut kinds = Vec::new();
        if let Some(root) = inputs.tests {
            kinds.push("integration");
            reference.retain(|path, _| !path.starts_with("tests/"));
            reference.extend(tests_folder::read(root, pair)?);
            reference_manifest.table.remove("test");
            // Tests that were written for the starter import it by that name.
            let own_name = format!("{}::", solution.package.name.replace('-', "_"));
            if !reference
                .values()
                .any(|bytes| String::from_utf8_lossy(bytes).contains(&own_name))
            {
                reference_manifest.rename(&starter.package.name);
            }
        }
        if let Some(tests) = &pair.tests {
            kinds.extend(tests_folder::take_unit_tests(tests, &mut reference)?);
            let manifest = Manifest::read(tests)?;
            reference_manifest.add_dev_dependencies(&manifest);
            let targets = manifest
                .table
                .get("test")
                .map(|targets| ("test".to_owned(), targets.clone()));
            reference_manifest.table.extend(targets);
        }
        template_manifest.add_dev_dependencies(&reference_manifest);
        let differences = Differences::find(solution, &template, &reference);
        // `init` gives students the reference's tests, unless they are made secret.
        template.retain(|path, _| !(path.starts_with("tests/") && reference.contains_key(path)));
        let lockfile = solution.workspace.join("Cargo.lock");
        if lockfile.exists() && !solution.package.dependencies.is_empty() {
            reference.insert("Cargo.lock".to_owned(), fs::read(lockfile)?);
        }
        let description = starter
            .package
            .description
            .as_deref()
            .and_then(|text| text.trim().lines().next());
        let mut draft = Self {
            label: starter.label().to_owned(),
            settings: Settings::guess(solution, &reference, &template, inputs.include_ignored),
            copies: Files::new(),
            helpers: BTreeSet::new(),
            unused_tests: Vec::from_iter(
                template.keys().filter(|path| is_test_file(path)).cloned(),
            ),
            shows_unit_tests: template
                .iter()
                .any(|(path, bytes)| has_unit_tests(path, bytes)),
            differences,
            unsolved: Vec::new(),
            title: starter
                .label()
                .rsplit('/')
                .next()
                .unwrap_or_default()
                .to_owned(),
            summary: description.unwrap_or("Make the tests pass").to_owned(),
            entry: entry(solution)?,
            name,
        };
        draft.settings.kinds = kinds;
        let id = draft.name.id.clone();
        draft.copy(
            &format!("templates/{id}"),
            starter,
            template,
            template_manifest,
            helpers,
        )?;
        draft.copy(
            &format!("reference/{id}"),
            solution,
            reference,
            reference_manifest,
            helpers,
        )?;
        Ok(draft)
    }

    /// Adds a crate as `folder` of the course, and then the helpers that it depends on.
    fn copy(
        &mut self,
        folder: &str,
        source: &Crate,
        mut files: Files,
        manifest: Manifest,
        helpers: &mut Helpers,
    ) -> Result<(), AdoptError> {
        let text = manifest.render(|path| {
            let missing = |_| {
                AdoptError::Input(format!(
                    "its dependency `{}` does not exist",
                    path.display()
                ))
            };
            let dir = path.canonicalize().map_err(missing)?;
            if dir == source.dir {
                return Ok(".".to_owned());
            }
            let (helper, name) = helpers.resolve(&dir)?;
            if helpers.is_unsolved(&dir) {
                self.unsolved.push(name.clone());
            }
            if self.helpers.insert(name.clone()) {
                // The tests of a helper are never built.
                let mut manifest = Manifest::read(&helper)?;
                manifest.table.remove("dev-dependencies");
                self.copy(
                    &format!("crates/{name}"),
                    &helper,
                    helper.files()?,
                    manifest,
                    helpers,
                )?;
            }
            Ok(format!("../../crates/{name}"))
        })?;
        files.insert("Cargo.toml".to_owned(), text);
        self.copies.extend(
            files
                .into_iter()
                .map(|(path, bytes)| (format!("{folder}/{path}"), bytes)),
        );
        Ok(())
    }

    /// Returns all its files, by path in the course.
    pub fn files(&self) -> Files {
        let id = &self.name.id;
        let folder = self.name.folder.as_deref().map(|folder| ("folder", folder));
        let keys = [
            ("id", id.as_str()),
            ("title", &self.title),
            ("summary", &self.summary),
            ("entry", &self.entry),
        ];
        let lines = keys
            .into_iter()
            .chain(folder)
            .map(|(key, text)| format!("{key} = {}\n", Value::from(text)));
        let exercise = format!(
            "# `moulinette schema exercise` describes every key.\n{}{}",
            lines.collect::<String>(),
            self.settings.to_toml()
        );
        let mut rubric = skeleton::rubric(id);
        if self.settings.waives_policy {
            rubric += "\n# The solution itself would lose these points.\n[penalties]\npolicy = { each = 0, cap = 0 }\n";
        }
        let written = [
            (format!("exercises/{id}/exercise.toml"), exercise),
            (format!("exercises/{id}/statement.md"), self.statement()),
            (format!("rubrics/{id}.toml"), rubric),
        ];
        let mut files = self.copies.clone();
        files.extend(written.map(|(path, text)| (path, text.into_bytes())));
        files
    }

    /// Returns the starter's README, or a short text, followed by the table of points.
    fn statement(&self) -> String {
        let readme = format!("templates/{}/README.md", self.name.id);
        let text = match self
            .copies
            .iter()
            .find(|(path, _)| path.eq_ignore_ascii_case(&readme))
        {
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
        if let Some(name) = self.unsolved.first() {
            reason += &format!(
                "\nit was built with the starter of `{name}`, since students get the sources of path crates"
            );
        }
        if let Some(path) = self.unused_tests.first() {
            reason += &format!(
                "\nonly the starter has `{path}`; to grade its tests, give the starters to `--tests`"
            );
        }
        reason
    }
}

fn is_test_file(path: &str) -> bool {
    path.starts_with("tests/") && path.ends_with(".rs")
}

fn has_unit_tests(path: &str, bytes: &[u8]) -> bool {
    let text = String::from_utf8_lossy(bytes);
    path.starts_with("src/") && (text.contains("test]") || text.contains("cfg(test)"))
}

/// Returns the root file of the library, or else of the first program.
fn entry(of: &Crate) -> Result<String, AdoptError> {
    if of
        .package
        .targets
        .iter()
        .any(|target| target.is_proc_macro())
    {
        return Err(AdoptError::Input(
            "it is a procedural macro, which would run inside the compiler".to_owned(),
        ));
    }
    let entry = of.roots().next();
    let entry = entry.ok_or_else(|| {
        AdoptError::Input("it has neither a Rust library nor a program".to_owned())
    })?;
    if entry.starts_with("src/") {
        Ok(entry)
    } else {
        Err(AdoptError::Input(format!(
            "its root file `{entry}` is not below `src/`; move it there"
        )))
    }
}
