//! Reads one exercise: its settings, its checks, its rubric and the sources of its runner.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::Invalid;
use super::assignments::{Parts, read_parts};
use super::inputs::{required_text, to_diagnostics, workspace_crates};
use super::key::{exercise_key, lint_key, package_key, subset_key};
use crate::diagnostic::Diagnostic;
use crate::listing::Listing;
use crate::suite::{Suite, Test};
use crate::{Course, checks, config, discovery, lints, skeleton};
use moulinette_model::check::CheckInfo;
use moulinette_model::exercise::{Exercise, Program};
use moulinette_model::ids::{CheckId, CheckKind, ExerciseId};
use moulinette_model::lint::Lint;
use moulinette_model::rubric::Rubric;
use moulinette_model::rules::CourseRules;
use moulinette_model::starter::Starter;

/// The length of [`Package::rubric_digest`], in hexadecimal digits.
const RUBRIC_DIGEST_DIGITS: usize = 32;

/// An exercise with everything needed to grade it.
#[derive(Debug, Clone)]
pub struct Package {
    /// The contents of exercise.toml.
    pub exercise: Exercise,
    /// Its checks: public ones, hidden ones, budgets, lints, each in the order of its file.
    pub checks: Vec<CheckInfo>,
    /// The public checks.
    pub suite: Suite,
    /// driver.rs and the modules in `driver/`, by path. Empty if the exercise has no judge.
    pub driver: Vec<(String, String)>,
    /// The text of workload.rs, if the exercise has budgets.
    pub workload: Option<String>,
    /// A digest of everything that its verdicts depend on.
    pub key: String,
    /// Its rubric.
    pub rubric: Rubric,
    /// A digest of the rubric's text.
    pub rubric_digest: String,
    /// The share of each assignment whose checks it has. Empty if all count the whole exercise.
    pub parts: Parts,
    /// Whether it was read from a handout.
    pub(super) is_published: bool,
}

impl Package {
    /// Returns whether every check but the lints names a requirement. `verify` holds such an exercise to the
    /// rules for new exercises. An adopted one keeps its starter and its reference as they are.
    pub fn is_specified(&self) -> bool {
        let mut checks = self.checks.iter();
        checks.all(|check| !check.requirements.is_empty() || check.id.kind() == CheckKind::Lint)
    }

    /// Returns the lints that are among its checks.
    pub fn lints(&self) -> impl Iterator<Item = &Lint> {
        self.exercise.lints.iter().filter(|lint| {
            let id = lint.check_id();
            self.checks.iter().any(|check| check.id == id)
        })
    }

    /// Reads as much of an exercise as it takes to list its tests. The package has no checks, and
    /// a placeholder for a rubric.
    pub fn unlisted(course: &Course, id: &ExerciseId) -> Result<Self, Invalid> {
        let crates = workspace_crates(course).map_err(Invalid)?;
        let mut exercise = read_settings(course, id, &crates).map_err(Invalid)?;
        let suite = Suite::unlisted(course, &exercise).map_err(|problem| Invalid(vec![problem]))?;
        exercise.programs = list_programs(&suite);
        exercise.tests.has_cases = suite.has_cases;
        exercise.tests.data.extend(suite.undecided.iter().cloned());

        Ok(Self {
            rubric: placeholder_rubric(id).map_err(Invalid)?,
            rubric_digest: String::new(),
            key: exercise_key(course, id),
            checks: Vec::new(),
            driver: Vec::new(),
            workload: None,
            parts: Parts::new(),
            is_published: false,
            exercise,
            suite,
        })
    }

    /// Returns a copy of an [unlisted](Self::unlisted) package with a check for each test of
    /// `listing`, graded or not.
    #[must_use]
    pub fn for_observation(&self, course: &Course, listing: &Listing) -> Self {
        let mut package = self.clone();
        package.checks = package
            .suite
            .add_every_test(course, &self.exercise, listing);
        package
    }

    /// Returns a copy whose only checks are the exercise's drafts. `course` comes from
    /// [`Course::with_drafts`]. The rubric does not apply to the copy.
    pub fn drafts(&self, course: &Course) -> Result<Self, Invalid> {
        let id = &self.exercise.id;
        let mut package = Self {
            checks: read_hidden_checks(course, id).map_err(Invalid)?,
            driver: read_driver(course, id).map_err(Invalid)?,
            workload: None,
            key: exercise_key(course, id),
            ..self.clone()
        };
        package.exercise.budgets.clear();
        Ok(package)
    }

    /// Reads an exercise, and stops at the first file with problems. `crates` are the dependencies
    /// of the course's workspace, from which the exercise may pick those that submissions can use.
    pub(super) fn read(
        course: &Course,
        id: &ExerciseId,
        crates: &BTreeSet<String>,
        rules: &CourseRules,
    ) -> Result<Self, Vec<Diagnostic>> {
        let mut exercise = read_settings(course, id, crates)?;
        let (suite, public_checks) =
            Suite::read(course, &exercise).map_err(|problem| vec![problem])?;
        exercise.programs = list_programs(&suite);
        exercise.tests.has_cases = suite.has_cases;
        let used = &suite.listing.files;
        exercise.tests.data.extend(used.of_tests());
        exercise.tests.own_files = used.solution.union(&suite.work).cloned().collect();

        exercise.lints = lints::combine(&rules.lints, &exercise.lints);
        lints::validate_settings(course, id, &exercise.lints).map_err(|problem| vec![problem])?;

        // A handout, the course as packaged for students, lacks the sources of hidden checks. Its
        // manifest stores what is otherwise computed from them: the list of checks, and the key (a
        // digest) under which results are cached.
        let published = course
            .handout()
            .and_then(|handout| handout.index.exercises.get(id));
        let checks = match published {
            Some(published) => {
                // A handout may leave out budgets (performance checks). Drop their settings too.
                retain_listed_budgets(&mut exercise, &published.checks);
                published.checks.clone()
            }
            None => list_checks(course, &exercise, public_checks)?,
        };
        let key = match published {
            Some(published) => published.key.clone(),
            None => lint_key(package_key(course, id, &suite), course, &exercise),
        };

        let rubric_path = format!("rubrics/{id}.toml");
        let rubric_text = required_text(course, &rubric_path)?;
        let rubric = config::rubric(
            &course.label(&rubric_path),
            &rubric_text,
            id,
            &checks,
            rules,
        )
        .map_err(|problems| explain_skipped(problems, &exercise))?;
        let rubric_digest =
            blake3::hash(rubric_text.as_bytes()).to_hex()[..RUBRIC_DIGEST_DIGITS].to_owned();

        // The driver calls the submission for hidden checks, and the workload does so for budgets.
        let driver = read_driver(course, id)?;
        let workload = if exercise.budgets.is_empty() {
            None
        } else {
            Some(required_text(
                course,
                &format!("exercises/{id}/workload.rs"),
            )?)
        };

        let mut package = Self {
            exercise,
            checks,
            suite,
            driver,
            workload,
            key,
            rubric,
            rubric_digest,
            parts: Parts::new(),
            is_published: published.is_some(),
        };
        package.parts = match published {
            Some(published) => published.parts.clone(),
            None => read_parts(course, &package, rules)?,
        };
        Ok(package)
    }

    /// Removes every check that names an extension requirement, and rescales the rubric.
    ///
    /// An extension is a requirement that needs API which the course text lacks. Fails if no points
    /// would remain.
    pub(super) fn drop_extensions(&mut self, course: &Course) -> Result<(), Invalid> {
        let mut extensions = BTreeSet::new();
        for requirement in &self.exercise.requirements {
            if requirement.extension {
                extensions.insert(requirement.id.clone());
            }
        }

        let mut dropped = Vec::new();
        for check in &self.checks {
            if check.requirements.iter().any(|id| extensions.contains(id)) {
                dropped.push(check.id.clone());
            }
        }
        if dropped.is_empty() {
            return Ok(());
        }

        let Some(rescaled) = self.rubric.without(&dropped) else {
            return Err(Invalid(vec![Diagnostic::about(
                course.label(&format!("exercises/{}/exercise.toml", self.exercise.id)),
                "no points remain with `extensions = false`",
                "remove `extension = true` from a requirement, or leave the exercise out",
            )]));
        };
        self.rubric = rescaled;
        self.drop_checks(&dropped);
        Ok(())
    }

    /// Removes checks, and the settings of the budgets among them. The caller scales the rubric.
    pub(super) fn drop_checks(&mut self, dropped: &[CheckId]) {
        self.checks.retain(|check| !dropped.contains(&check.id));

        // The workload is the code that budgets measure, so it is not needed without them.
        retain_listed_budgets(&mut self.exercise, &self.checks);
        if self.exercise.budgets.is_empty() {
            self.workload = None;
        }

        // Cached results of this subset must not be reused for the full exercise.
        self.key = subset_key(&self.key, dropped);
    }

    /// Makes `spec/compiles` the only check, and gives it all the points. The penalties stay.
    pub fn grade_only_compilation(&mut self) {
        let (test, check) = Test::compiles();
        self.suite.tests = vec![test];
        self.checks = vec![check];

        let id = &self.exercise.id;
        let text = skeleton::rubric(id);
        let default_rubric = config::rubric("", &text, id, &self.checks, &CourseRules::default())
            .expect("the rubric selects every check");
        let criteria = default_rubric.criteria().to_vec();
        let penalties = *self.rubric.penalties();
        self.rubric = Rubric::new(id.clone(), criteria, penalties).expect("the criteria are valid");
    }
}

/// Reads exercise.toml, the budgets of checks.rs, shims.rs and the starter.
fn read_settings(
    course: &Course,
    id: &ExerciseId,
    crates: &BTreeSet<String>,
) -> Result<Exercise, Vec<Diagnostic>> {
    let settings_path = format!("exercises/{id}/exercise.toml");
    let settings = required_text(course, &settings_path)?;
    let mut exercise = config::exercise(&course.label(&settings_path), &settings, id, crates)?;

    checks::add_budgets(course, &mut exercise).map_err(|problem| vec![problem])?;

    let shims_path = format!("exercises/{id}/shims.rs");
    if let Some(text) = course.text(&shims_path) {
        exercise.shims = discovery::shims(&shims_path, &text)
            .map_err(|problem| to_diagnostics(course, vec![problem]))?;
    }

    exercise.starter = read_starter(course, id);
    Ok(exercise)
}

fn read_starter(course: &Course, id: &ExerciseId) -> Starter {
    let folder = format!("templates/{id}/");
    let mut files = BTreeMap::new();
    for (path, bytes) in course.below(&folder) {
        files.insert(path[folder.len()..].to_owned(), bytes.to_vec());
    }

    let manifest = course.text(&format!("{folder}Cargo.toml"));
    let may_inherit = manifest.is_some_and(|text| text.contains("workspace"));
    let workspace = course.text("Cargo.toml").filter(|_| may_inherit);
    Starter {
        files: Arc::new(files),
        workspace: workspace.map(String::from),
        assigned_folders: BTreeSet::new(),
    }
}

fn list_programs(suite: &Suite) -> Vec<Program> {
    let mut programs = Vec::new();
    for target in suite.programs() {
        programs.push(Program {
            name: target.name.clone(),
            path: target.path.clone(),
        });
    }
    programs
}

/// Returns the rubric of a new exercise, for one invented check.
fn placeholder_rubric(id: &ExerciseId) -> Result<Rubric, Vec<Diagnostic>> {
    let check_id = CheckId::new(CheckKind::Spec, "any");
    let check = CheckInfo::new(check_id, Vec::new(), String::new());
    config::rubric(
        "",
        &skeleton::rubric(id),
        id,
        &[check],
        &CourseRules::default(),
    )
}

/// Removes the budgets that are not among `checks`, as in a handout with only public checks.
fn retain_listed_budgets(exercise: &mut Exercise, checks: &[CheckInfo]) {
    exercise.budgets.retain(|budget| {
        let id = CheckId::new(CheckKind::Budget, &budget.id);
        checks.iter().any(|check| check.id == id)
    });
}

/// Returns all checks of an exercise: the `public` ones, the hidden ones, budgets and lints.
fn list_checks(
    course: &Course,
    exercise: &Exercise,
    public: Vec<CheckInfo>,
) -> Result<Vec<CheckInfo>, Vec<Diagnostic>> {
    let mut checks = public;
    if course.has_hidden_checks(&exercise.id) {
        checks.extend(read_hidden_checks(course, &exercise.id)?);
    }

    for budget in &exercise.budgets {
        let id = CheckId::new(CheckKind::Budget, budget.id.clone());
        let requirements = vec![budget.requirement.clone()];
        checks.push(CheckInfo::new(id, requirements, String::new()));
    }
    checks.extend(exercise.lints.iter().map(lints::to_check));

    mark_api_requirements(exercise, &mut checks);
    link_invariants(course, exercise, &mut checks)?;
    Ok(checks)
}

/// Records in each check the extensions that no check names first. Such a requirement only lists
/// items, and the checks that call them name it in order to be dropped along with it.
///
/// This needs all checks, which a handout or a scorecard may not have.
fn mark_api_requirements(exercise: &Exercise, checks: &mut [CheckInfo]) {
    for requirement in &exercise.requirements {
        let id = &requirement.id;
        let is_tested = checks.iter().any(|it| it.requirements.first() == Some(id));
        if is_tested || !requirement.extension {
            continue;
        }

        for check in checks.iter_mut().filter(|it| it.requirements.contains(id)) {
            check.api_requirements.push(id.clone());
        }
    }
}

/// Returns the hidden checks of checks.rs, or else those of judge.rs and its modules.
fn read_hidden_checks(course: &Course, id: &ExerciseId) -> Result<Vec<CheckInfo>, Vec<Diagnostic>> {
    let expansion = checks::read(course, id).map_err(|problem| vec![problem])?;
    let mut declared = expansion.map(|it| it.checks).unwrap_or_default();

    if declared.is_empty() {
        let path = format!("exercises/{id}/judge.rs");
        let text = required_text(course, &path)?;
        let modules = course.texts(&format!("exercises/{id}/judge"));
        let found = discovery::hidden_checks(&path, &text, &modules)
            .map_err(|problems| to_diagnostics(course, problems))?;
        declared.extend(found.into_iter().map(|check| (check.name, check.header)));
    }

    let mut checks = Vec::new();
    for (name, header) in declared {
        let id = CheckId::new(CheckKind::Hidden, name);
        checks.push(CheckInfo::new(id, header.requirements, header.summary));
    }
    Ok(checks)
}

/// Records in each check the IDs of the invariants that list it. Fails if an invariant lists an
/// unknown check.
///
/// An invariant is a safety condition that exercise.toml states, with the checks that test it.
fn link_invariants(
    course: &Course,
    exercise: &Exercise,
    checks: &mut [CheckInfo],
) -> Result<(), Vec<Diagnostic>> {
    let file = course.label(&format!("exercises/{}/exercise.toml", exercise.id));

    let mut problems = Vec::new();
    for invariant in &exercise.invariants {
        for id in &invariant.checks {
            match checks.iter_mut().find(|check| check.id == *id) {
                Some(check) => check.invariants.push(invariant.id.clone()),
                None => problems.push(Diagnostic::about(
                    &file,
                    format!(
                        "the invariant `{}` lists the unknown check `{id}`",
                        invariant.id
                    ),
                    "correct its name, or remove it from `checks`",
                )),
            }
        }
    }

    if problems.is_empty() {
        Ok(())
    } else {
        Err(explain_skipped(problems, exercise))
    }
}

/// Gives the right remedy to the `problems` about an unknown check that is a skipped test.
fn explain_skipped(mut problems: Vec<Diagnostic>, exercise: &Exercise) -> Vec<Diagnostic> {
    for problem in &mut problems {
        let mut skipped = exercise.tests.skip.keys();
        if skipped.any(|id| problem.message.contains(&format!("`{id}`"))) {
            problem.remedy = "`[tests.skip]` leaves that test out; remove it here".to_owned();
        }
    }
    problems
}

/// Returns the files for [`Package::driver`].
fn read_driver(course: &Course, id: &ExerciseId) -> Result<Vec<(String, String)>, Vec<Diagnostic>> {
    let mut files = Vec::new();
    if course.has_judge(id) {
        let text = required_text(course, &format!("exercises/{id}/driver.rs"))?;
        files.push(("driver.rs".to_owned(), text));
    }

    for (path, text) in course.texts(&format!("exercises/{id}/driver")) {
        files.push((format!("driver/{path}"), text));
    }
    Ok(files)
}
