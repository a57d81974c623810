//! Turns a starter and a solution into the files of an exercise.
//!
//! The files stay in memory until the exercise has passed its trial. The copy of the starter is
//! called the *template*, and the copy of the solution the *reference*, like their folders in a
//! course.

use std::collections::BTreeSet;
use std::path::Path;

use toml::Value;

use super::crate_copy::CrateCopy;
use super::crates::Pair;
use super::decisions::Decisions;
use super::differences;
use super::error::TrialError;
use super::failures::Failures;
use super::file_tree::read_files;
use super::helper_crates::Helpers;
use super::ids::Name;
use super::settings::Settings;
use super::starter_tests::StarterTests;
use super::upload_trial::Upload;
use super::{
    AdoptError, Files, Inputs, cargo_config, cases, empty_starter, lint_settings, rename,
    standalone_manifest, work_in_tests, workspace_data,
};
use moulinette_compile::kit::Original;
use moulinette_course::loading::skeleton;
use moulinette_model::ids::ExerciseId;

mod copier;
mod description;
mod graded_tests;
mod notes;

use copier::Copier;
use description::Description;
pub(super) use notes::Notes;

/// The number of lines of an error that the summary quotes.
const MAX_QUOTED_LINES: usize = 8;

/// An exercise that joins the course if it passes its trial.
pub(super) struct NewExercise {
    pub(super) name: Name,
    /// The name by which the instructor knows the exercise: the starter's folder or Cargo package
    /// name.
    pub(super) label: String,
    /// The permissions and limits for exercise.toml. A trial adds permissions and raises limits as
    /// the solution requires.
    pub(super) settings: Settings,
    /// The tests that the solution has failed in the trials so far.
    pub(super) failures: Failures,
    /// The decisions that let the exercise pass `verify`.
    pub(super) decisions: Decisions,
    /// The files that are copied from the instructor's crates, by path in the course.
    pub(super) copies: Files,
    /// The names of the exercise's path crates in the course's `crates/` folder.
    pub(super) helpers: BTreeSet<String>,
    /// The other exercises whose crates this exercise builds on.
    pub(super) earlier: BTreeSet<ExerciseId>,
    /// The starter as the instructor wrote it.
    pub(super) starter: Original,
    /// The solution as a student would hand it in.
    pub(super) upload: Upload,
    /// The files that were taken out of the template's `tests/`. A trial may put some back.
    pub(super) starter_tests: StarterTests,
    /// The facts about the crates that the summary may have to warn about.
    pub(super) notes: Notes,
    /// The names of the items that students learn only from the starter's test files. The course
    /// keeps those files in the reference, so the statement lists the names.
    pub(super) names_in_tests: BTreeSet<String>,
    description: Description,
}

impl NewExercise {
    /// Reads the starter and the solution in `pair`, and edits them in memory into an exercise
    /// called `name`. The copy of the starter is the `template`, and the copy of the solution the
    /// `reference`. `helpers` keeps track of the path crates of the whole course, and of the
    /// solutions that must not become path crates.
    pub(super) fn new(
        pair: &Pair,
        name: Name,
        inputs: &Inputs<'_>,
        helpers: &mut Helpers,
    ) -> Result<Self, AdoptError> {
        // 1. Read both crates.
        let mut reference = CrateCopy::read(&pair.solution)?;
        let mut template = if pair.has_starter {
            CrateCopy::read(&pair.starter)?
        } else {
            empty_starter::of(&reference)
        };
        description::add_missing_library(&mut template, &mut reference);
        let solution_files = reference.files.clone();
        let work = work_in_tests::find(&pair.solution, &template.files, &solution_files);

        // 2. Give the reference the tests to grade. Those tests may import the solution by its own
        //    name, so the reference takes the starter's crate names only afterwards.
        let tests = graded_tests::install(pair, inputs, &mut template, &mut reference)?;
        work_in_tests::restore(&work, &solution_files, &mut reference.files);
        rename::to_starter(&mut reference, pair);
        rename::use_own_target(&mut reference, pair);
        rename::use_own_target(&mut template, pair);

        let original = pair.solution.original(inputs.solutions);
        let place = workspace_data::Place {
            folder: &pair.solution.dir,
            root: &original.root.canonicalize()?,
        };
        workspace_data::move_into_crates(&place, &mut template, &mut reference)?;

        // 3. Remove the dependencies on solutions that students must not get. Give the template the
        //    dev-dependencies of the graded tests, and give the reference a lockfile.
        remove_private_dependencies(&mut template, pair, helpers);
        let withheld_dependencies = remove_private_dependencies(&mut reference, pair, helpers);
        standalone_manifest::add_dev_dependencies(&mut template.manifest, &reference.manifest);
        let replaced_helpers = use_path_crates_of_starter(&mut reference, &template, helpers);
        reference.add_lockfile_of(&pair.solution)?;
        if let Some(tests_crate) = tests.separate_crate {
            reference.add_lockfile_of(tests_crate)?;
        }

        // 4. Compare the tests of both crates, and then take out the files that the course keeps
        // elsewhere: the cases, and the template's copies of the graded tests.
        let changed_tests = differences::changed_tests(&template.files, &reference.files);
        let cases = cases::take_if_program(&pair.solution, &mut template, &mut reference);
        let starter_tests = StarterTests::take(
            &mut template.files,
            &reference.files,
            &solution_files,
            &work,
        );

        let mut ungraded_test_files = template.test_files();
        ungraded_test_files.retain(|path| !reference.files.contains_key(path));

        // 5. Choose the settings for the first trial.
        let test_code = differences::test_code(&pair.solution, &reference.files);
        let cargo = cargo_config::read(pair, &test_code)?;
        let mut settings = Settings::new(&pair.solution, inputs.include_ignored);
        settings.kinds = tests.kinds;
        settings.cargo = cargo.config;
        let mut description = Description::of(pair)?;
        description.name_work_files(&work, &template.files, &solution_files);

        // 6. Put every file at its path in the course. The copier also copies the path crates that
        //    the template and the reference depend on.
        let id = &name.id;
        let lint_files = lint_settings::read(pair, &template.files)?;
        let mut copier = Copier::new(helpers);
        copier.add_files(&moulinette_course::cases::folder(id), cases.files);
        copier.add_files(&format!("exercises/{id}"), lint_files);
        copier.add_crate(&format!("templates/{id}"), template)?;
        copier.add_crate(&format!("reference/{id}"), reference)?;

        // Keep the facts that the summary of the adoption may have to warn about.
        let notes = Notes {
            changed_tests,
            ungraded_test_files,
            case_remarks: cases.remarks,
            config_warnings: cargo.warnings,
            other_target: cargo.other_target,
            unsolved_helpers: replaced_helpers,
            withheld_dependencies,
        };
        copier.earlier.remove(id);

        let mut failures = Failures::new(original);
        failures.has_original_tests = inputs.tests.is_none() && pair.tests.is_none();
        for (_, test) in inputs.skip.iter().filter(|(exercise, _)| exercise == id) {
            failures.leave_out(test.clone());
        }
        Ok(Self {
            name,
            label: pair.starter.label().to_owned(),
            settings,
            failures,
            decisions: Decisions::default(),
            names_in_tests: BTreeSet::new(),
            copies: copier.files,
            starter: pair
                .starter
                .original(inputs.starters.unwrap_or(inputs.solutions)),
            upload: Upload::of(pair, inputs),
            earlier: copier.earlier,
            helpers: copier.helper_names,
            starter_tests,
            notes,
            description,
        })
    }

    /// Returns all files of the exercise, by path in the course: the copied files, and the
    /// generated settings, statement and rubric.
    pub(super) fn files(&self) -> Files {
        let id = &self.name.id;
        let mut files = self.copies.clone();

        let settings = self.exercise_toml();
        files.insert(format!("exercises/{id}/exercise.toml"), settings.into());

        let mut statement = self.description.statement(self.starter_readme());
        if !self.names_in_tests.is_empty() {
            let names = Vec::from_iter(self.names_in_tests.iter().cloned()).join("`, `");
            statement +=
                &format!("\nThe tests show what else your code must provide: `{names}`.\n");
        }
        files.insert(format!("exercises/{id}/statement.md"), statement.into());

        files.insert(format!("rubrics/{id}.toml"), self.rubric().into());
        files
    }

    fn exercise_toml(&self) -> String {
        let mut keys = vec![
            ("id", self.name.id.as_str()),
            ("title", &self.description.title),
            ("summary", &self.description.summary),
            ("entry", &self.description.entry),
        ];
        if let Some(folder) = &self.name.folder {
            keys.push(("folder", folder));
        }

        let mut text = "# `moulinette schema exercise` describes every key.\n".to_owned();
        for (key, value) in keys {
            text += &format!("{key} = {}\n", Value::from(value));
        }
        text + &self.settings.to_toml() + &self.failures.to_toml() + &self.decisions.to_toml()
    }

    /// Returns the text of the exercise's rubric.
    pub(super) fn rubric(&self) -> String {
        let mut rubric = skeleton::rubric(&self.name.id);
        if self.settings.waives_policy || self.decisions.must_compile {
            rubric += "\n[penalties]\n";
        }
        if self.settings.waives_policy {
            rubric += "# The solution itself would lose these points.\n";
            rubric += "policy = { each = 0, cap = 0 }\n";
        }
        if self.decisions.must_compile {
            rubric += "# Making the starter compile is the task, so work with errors gets 0.\n";
            rubric += "compile_error = 100\n";
        }
        rubric
    }

    /// Returns the contents of the starter's README.md, whose name may be in any letter case.
    fn starter_readme(&self) -> Option<&[u8]> {
        let readme_path = format!("templates/{}/README.md", self.name.id);
        for (path, bytes) in &self.copies {
            if path.eq_ignore_ascii_case(&readme_path) {
                return Some(bytes);
            }
        }
        None
    }

    /// Returns the summary's text about an exercise whose trial has failed with `error`: the first
    /// lines of the error, and the likely causes.
    pub(super) fn explain(&self, error: &AdoptError) -> String {
        let mut reason = match error {
            // The instructor needs the name of every test.
            AdoptError::Trial(TrialError::GraderLimit { .. }) => error.to_string(),
            _ => shorten(&error.to_string()),
        };
        if let Some(remark) = &self.failures.build_remark {
            reason = format!("{remark}\n{reason}");
        }

        if let Some(target) = &self.notes.other_target {
            reason = format!(
                "its cargo configuration builds it for `{target}`, but only code for this host can \
                 be graded\non this host, {reason}"
            );
        }
        self.notes.add_likely_causes(reason)
    }
}

/// Removes from `copy` the dependencies on solutions that students must not get, and returns the
/// names of those dependencies. The trial shows whether the exercise can do without them.
///
/// A dependency on the solution of `pair` stays: a crate may depend on itself.
fn remove_private_dependencies(
    copy: &mut CrateCopy<'_>,
    pair: &Pair,
    helpers: &Helpers,
) -> Vec<String> {
    standalone_manifest::remove_dependencies(&mut copy.manifest, |path: &Path| {
        let is_own_solution = path
            .canonicalize()
            .is_ok_and(|dir| dir == pair.solution.dir);
        helpers.is_withheld(path) && !is_own_solution
    })
}

/// Makes `reference` depend on the starter's copy of each path crate that both crates have, since
/// students get that copy. Returns the names of the copies that adoption was not given, and whose
/// sources differ from the solution's.
fn use_path_crates_of_starter(
    reference: &mut CrateCopy<'_>,
    template: &CrateCopy<'_>,
    helpers: &Helpers,
) -> Vec<String> {
    let before = reference.manifest.clone();
    let locate = |path: &str| {
        let is_starter = Path::new(path).canonicalize().ok()? == template.source.dir;
        (!is_starter).then(|| path.to_owned())
    };
    reference
        .manifest
        .use_path_crates_of(&template.manifest, locate);

    let sources = |folder: &str| read_files(&Path::new(folder).join("src")).ok();
    let after = reference.manifest.dependencies();
    let mut differing = Vec::new();
    for (old, new) in before.dependencies().iter().zip(after) {
        let name = new.name;
        if let (Some(old), Some(new)) = (old.path(), new.path())
            && old != new
            && sources(old) != sources(new)
            && !helpers.is_paired(Path::new(old))
        {
            differing.push(name.to_owned());
        }
    }
    differing
}

/// Returns the first [`MAX_QUOTED_LINES`] lines of `text` that are not blank, followed by `...` if
/// the text has more lines.
fn shorten(text: &str) -> String {
    let mut lines: Vec<&str> = text.lines().collect();
    lines.retain(|line| !line.trim().is_empty());

    if lines.len() > MAX_QUOTED_LINES {
        lines.truncate(MAX_QUOTED_LINES);
        lines.push("...");
    }
    lines.join("\n")
}
