//! Reads one exercise: its settings, its checks, its rubric and the sources of its runner.

use std::collections::BTreeSet;

use super::Invalid;
use super::inputs::{required_text, workspace_crates};
use super::key::{lint_key, needs_key, package_key, subset_key};
use crate::config::{RubricFile, lint_tools};
use crate::diagnostic::Diagnostic;
use crate::exercise_key::exercise_key;
use crate::files::assignment_part::Parts;
use crate::loading::skeleton;
use crate::rust::tokens::has_any_word;
use crate::starters::published_starters;
use crate::suite::listing::Listing;
use crate::suite::{COMPILES, Suite, Test};
use crate::{Course, checks, config};
use moulinette_model::check::CheckInfo;
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::{CheckId, CheckKind, ExerciseId};
use moulinette_model::lint::Lint;
use moulinette_model::points::Points;
use moulinette_model::rubric::Rubric;
use moulinette_model::rules::CourseRules;
use moulinette_model::scale::Scale;
use moulinette_model::scope::Scope;

mod check_list;
mod parts;
mod settings;

use check_list::list_checks;
pub(super) use parts::is_divided;
use settings::{add_facts_of_suite, list_programs, read_settings};

/// The length of [`Package::rubric_digest`], in hexadecimal digits.
const RUBRIC_DIGEST_DIGITS: usize = 32;

/// An exercise with everything needed to grade it.
#[derive(Debug, Clone)]
pub struct Package {
    /// The contents of exercise.toml.
    pub exercise: Exercise,
    /// All checks of the exercise: public checks, hidden checks, budgets and then lints.
    pub checks: Vec<CheckInfo>,
    /// The public checks.
    pub suite: Suite,
    /// The path and the text of driver.rs and of each module in `driver/`. Empty if the exercise
    /// has no judge.
    pub driver: Vec<(String, String)>,
    /// The text of workload.rs, if the exercise has budgets.
    pub workload: Option<String>,
    /// A digest of everything that the exercise's verdicts depend on, apart from
    /// [`Rubric::verdict_rules`]. Results are cached under both.
    pub key: String,
    /// The exercise's rubric.
    pub rubric: Rubric,
    /// A digest of the rubric's text.
    pub rubric_digest: String,
    /// The course's scale, on which the rubric's points are shown.
    pub scale: Scale,
    /// The checks that each assignment counts of this exercise. An assignment has no entry if some
    /// of its checks were removed from this package. The map is empty if all assignments count the
    /// whole exercise.
    pub parts: Parts,
    /// The checks of extensions that do not count, which students can run for no points.
    pub practice_checks: Vec<CheckInfo>,
    /// The checks that the rubric's text covers, but that were removed from `checks`.
    pub(super) dropped_checks: Vec<CheckInfo>,
    /// Whether the package was read from a handout.
    pub(super) is_from_handout: bool,
}

impl Package {
    /// Returns the checks that the exercise's invariants list, sorted by ID.
    pub fn invariant_checks(&self) -> Vec<CheckId> {
        let mut checks = Vec::new();
        for check in &self.checks {
            if !check.invariants.is_empty() {
                checks.push(check.id.clone());
            }
        }
        checks.sort();
        checks
    }

    /// Returns the scope of the checks with a kind that `is_selected`.
    pub fn select(&self, is_selected: impl Fn(CheckKind) -> bool) -> Scope {
        let ids = self.checks.iter().map(|check| check.id.clone());
        Scope::Only(ids.filter(|id| is_selected(id.kind())).collect())
    }

    /// Returns whether the exercise has a second protocol and driver, which come from a `checks.rs`
    /// beside a hand-written judge. A handout has that driver, but no `checks.rs`.
    pub fn has_checks_beside_judge(&self) -> bool {
        let mut paths = self.driver.iter().map(|(path, _)| path);
        paths.any(|path| path == checks::DRIVER_MODULE_FILE)
    }

    /// Returns whether scripts have deadlines on the real clock, for which a driver must use the
    /// module `runner::real_time`.
    pub fn has_real_deadlines(&self) -> bool {
        let mut texts = self.driver.iter().map(|(_, text)| text);
        texts.any(|text| has_any_word(text, &["real_time"]))
    }

    /// Returns whether every check other than the lints names a requirement.
    ///
    /// `verify` applies stricter rules to such an exercise. An adopted exercise has tests without
    /// requirements, and may keep its starter and its reference as they are.
    pub fn is_specified(&self) -> bool {
        let mut checks = self.checks.iter();
        checks.all(|check| {
            let needs_no_requirement =
                check.id.kind() == CheckKind::Lint || self.exercise.is_completion_check(&check.id);
            needs_no_requirement || !check.requirements.is_empty()
        })
    }

    /// Returns the points that work with compile errors loses after its broken functions were
    /// replaced, or `None` if work must compile. Statements and marks both follow this rule.
    pub fn penalty_for_compile_errors(&self) -> Option<Points> {
        let mut tests = self.suite.tests.iter();
        let has_no_test = tests.any(|it| it.program.is_none() && it.name == COMPILES);
        let penalty = self.rubric.penalties().for_deferred_errors();
        penalty.filter(|_| !has_no_test)
    }

    /// Returns the exercise's lints, without those whose check was removed from the package.
    pub fn lints(&self) -> impl Iterator<Item = &Lint> {
        self.exercise.lints.iter().filter(|lint| {
            let id = lint.check_id();
            self.checks.iter().any(|check| check.id == id)
        })
    }

    /// Reads only the files that are needed to compile an exercise's tests and list them. The
    /// returned package has no checks, and its rubric is a placeholder.
    pub fn unlisted(course: &Course, id: &ExerciseId) -> Result<Self, Invalid> {
        let crates = workspace_crates(course).map_err(Invalid)?;
        let mut exercise = read_settings(course, id, &crates).map_err(Invalid)?;
        let suite = Suite::unlisted(course, &exercise).map_err(|problem| Invalid(vec![problem]))?;
        exercise.programs = list_programs(&suite);
        exercise.tests.has_cases = suite.has_cases;
        exercise.tests.work_files = suite.work_files.iter().cloned().collect();

        // Until it is known which of the reference's files the tests use, the tests may read them
        // all.
        exercise.tests.data.extend(suite.undecided.iter().cloned());

        Ok(Self {
            rubric: placeholder_rubric(id).map_err(Invalid)?,
            rubric_digest: String::new(),
            scale: Scale::default(),
            key: exercise_key(course, id),
            checks: Vec::new(),
            driver: Vec::new(),
            workload: None,
            parts: Parts::new(),
            practice_checks: Vec::new(),
            dropped_checks: Vec::new(),
            is_from_handout: false,
            exercise,
            suite,
        })
    }

    /// Returns a copy of this package with a check for each test of `listing`, even a test with
    /// `#[ignore]`. The copy serves to run the reference's tests, to observe which files they use.
    ///
    /// This package must come from [`Self::unlisted`]: it was read before its tests were listed, so
    /// it has no checks yet.
    #[must_use]
    pub fn for_observation(&self, course: &Course, listing: &Listing) -> Self {
        let mut package = self.clone();
        package.checks = package
            .suite
            .add_every_test(course, &self.exercise, listing);
        package
    }

    /// Reads the exercise `id` with its checks and its rubric. `crates` has the names of the
    /// dependencies of the course's workspace, from which the exercise picks the crates that
    /// submissions can use.
    pub(super) fn read(
        course: &Course,
        id: &ExerciseId,
        crates: &BTreeSet<String>,
        rules: &CourseRules,
    ) -> Result<Self, Vec<Diagnostic>> {
        let mut exercise = read_settings(course, id, crates)
            .map_err(|problems| add_independent_problems(course, id, problems))?;
        let (suite, public_checks) = Suite::read(course, &exercise)
            .map_err(|problem| add_independent_problems(course, id, vec![problem]))?;

        // Copy into the settings what follows from the tests: the programs, whether there are
        // cases, and the files that the tests use.
        add_facts_of_suite(&mut exercise, &suite);

        exercise.lints = lint_tools::combine(&rules.lints, &exercise.lints);
        lint_tools::validate_settings(course, id, &exercise.lints)
            .map_err(|problem| vec![problem])?;
        exercise.phrases =
            config::phrases::read(course, &exercise).map_err(|problem| vec![problem])?;
        published_starters::read(course, id).map_err(|problem| vec![problem])?;

        // A handout lacks the sources of hidden checks. Its index stores what is otherwise computed
        // from those sources: the list of checks, the key of cached results, and the parts.
        let published = course
            .handout()
            .and_then(|handout| handout.index.exercises.get(id));
        let checks = match published {
            Some(published) => {
                // A handout may leave out budgets. Drop their settings too.
                retain_listed_budgets(&mut exercise, &published.checks);
                published.checks.clone()
            }
            None => list_checks(course, &exercise, public_checks)?,
        };
        let key = match published {
            Some(published) => published.key.clone(),
            None => {
                let key = lint_key(package_key(course, id, &suite), course, &exercise);
                needs_key(key, &exercise, &checks)
            }
        };

        let (rubric, rubric_digest) = read_rubric(course, &exercise, &checks, rules)?;
        require_limits(course, &exercise, &rubric)?;

        let mut package = Self {
            driver: read_driver(course, id)?,
            workload: read_workload(course, &exercise)?,
            exercise,
            checks,
            suite,
            key,
            rubric,
            rubric_digest,
            scale: rules.scale,
            parts: Parts::new(),
            practice_checks: published.map_or_else(Vec::new, |it| it.practice_checks.clone()),
            dropped_checks: Vec::new(),
            is_from_handout: published.is_some(),
        };
        // The parts come last, because they are selected from the package's checks.
        package.parts = match published {
            Some(published) => published.parts.clone(),
            None => parts::read(course, &package, rules)?,
        };
        Ok(package)
    }

    /// Returns a package that can only score results. `course` needs only the exercise's rubric,
    /// which is scaled so that the `dropped_checks` do not count. The `later_checks` did not exist when
    /// the results were graded, so they leave their points to their criteria.
    pub(super) fn for_scoring(
        course: &Course,
        exercise: &Exercise,
        checks: &[CheckInfo],
        dropped_checks: &[CheckInfo],
        later_checks: &[CheckInfo],
        rules: &CourseRules,
    ) -> Result<Self, Invalid> {
        let all_checks = [checks, dropped_checks, later_checks].concat();
        let (rubric, rubric_digest) =
            read_rubric(course, exercise, &all_checks, rules).map_err(Invalid)?;

        let list_ids = |checks: &[CheckInfo]| Vec::from_iter(checks.iter().map(|it| it.id.clone()));
        let as_graded = match later_checks {
            [] => Some(rubric),
            _ => rubric.redistribute(&list_ids(later_checks)),
        };
        let Some(rubric) = as_graded.and_then(|it| it.without(&list_ids(dropped_checks))) else {
            return Err(Invalid(vec![Diagnostic::about(
                course.label(&format!("rubrics/{}.toml", exercise.id)),
                "the graded checks carry no points",
                "give points to a check that is neither voided nor a bonus",
            )]));
        };

        Ok(Self {
            exercise: exercise.clone(),
            checks: checks.to_vec(),
            suite: Suite::default(),
            driver: Vec::new(),
            workload: None,
            key: String::new(),
            rubric,
            rubric_digest,
            scale: rules.scale,
            parts: Parts::new(),
            practice_checks: Vec::new(),
            dropped_checks: dropped_checks.to_vec(),
            is_from_handout: false,
        })
    }

    /// Removes every check that names an extension requirement, and rescales the rubric.
    ///
    /// An extension is a requirement that goes beyond the course text. Fails if no points would
    /// remain.
    pub fn drop_extensions(&mut self, course: &Course) -> Result<(), Invalid> {
        let mut dropped = Vec::new();
        for check in &self.checks {
            if self.exercise.has_extension_among(&check.requirements) {
                dropped.push(check.id.clone());
                if self.can_practise(check) {
                    self.practice_checks.push(check.clone());
                }
            }
        }
        if dropped.is_empty() {
            return Ok(());
        }

        let Some(rescaled) = self.rubric.without(&dropped) else {
            return Err(Invalid(vec![Diagnostic::about(
                course.label(&format!("exercises/{}/exercise.toml", self.exercise.id)),
                "no points remain without the extensions",
                "remove `extension = true` from a requirement, or set `extensions = true`",
            )]));
        };
        self.rubric = rescaled;
        self.drop_checks(&dropped);
        Ok(())
    }

    /// Removes the `dropped` checks, and the settings of any budget among them. The caller must
    /// scale the rubric.
    pub(super) fn drop_checks(&mut self, dropped: &[CheckId]) {
        let removed = self
            .checks
            .extract_if(.., |check| dropped.contains(&check.id));
        self.dropped_checks.extend(removed);

        retain_listed_budgets(&mut self.exercise, &self.checks);
        if self.exercise.budgets.is_empty() {
            self.workload = None;
        }

        // Cached results of this subset must not be reused for the full exercise.
        self.key = subset_key(&self.key, dropped);
    }

    /// Makes `spec/compiles`, which passes if the submission compiles, the only check, and gives
    /// that check all the points. The penalties stay.
    pub fn grade_only_compilation(&mut self) {
        let (test, check) = Test::compiles();
        self.suite.tests = vec![test];
        self.checks = vec![check];
        self.practice_checks.clear();
        self.rubric = self.default_rubric();
    }

    /// Returns a rubric that gives the checks their default points, and has the same penalties.
    pub(super) fn default_rubric(&self) -> Rubric {
        let id = &self.exercise.id;
        let text = skeleton::rubric(id);
        let default_rubric = config::rubric("", &text, id, &self.checks, &CourseRules::default())
            .expect("the rubric selects every check");
        let criteria = default_rubric.criteria().to_vec();
        let penalties = *self.rubric.penalties();
        Rubric::new(id.clone(), criteria, penalties).expect("the criteria are valid")
    }
}

/// Extends the `problems` of an exercise's settings or tests with the problems that need neither:
/// in the hidden checks, and in the syntax and the keys of the rubric.
fn add_independent_problems(
    course: &Course,
    id: &ExerciseId,
    mut problems: Vec<Diagnostic>,
) -> Vec<Diagnostic> {
    if let Err(problem) = checks::read(course, id) {
        if !problems.contains(&problem) {
            problems.push(problem);
        }
    } else if course.has_hidden_checks(id) && course.handout().is_none() {
        let hidden = check_list::read_hidden_checks(course, id);
        problems.extend(hidden.err().unwrap_or_default());
    }

    let path = format!("rubrics/{id}.toml");
    let rubric = required_text(course, &path).and_then(|text| {
        config::source::parse(&course.label(&path), &text, |_: RubricFile, _| Some(()))
    });
    problems.extend(rubric.err().unwrap_or_default());
    problems
}

/// Reads the rubric that distributes points over the `checks` of `exercise`. Also returns a digest
/// of the rubric's text.
fn read_rubric(
    course: &Course,
    exercise: &Exercise,
    checks: &[CheckInfo],
    rules: &CourseRules,
) -> Result<(Rubric, String), Vec<Diagnostic>> {
    let id = &exercise.id;
    let path = format!("rubrics/{id}.toml");
    let text = required_text(course, &path)?;

    let label = course.label(&path);
    let skipped = Vec::from_iter(exercise.tests.skip.keys().cloned());
    let is_recorded = course.has_recorded_rubrics;
    let rubric =
        config::rubric_with_skipped(&label, &text, id, checks, &skipped, rules, is_recorded)?;

    let digest = blake3::hash(text.as_bytes()).to_hex()[..RUBRIC_DIGEST_DIGITS].to_owned();
    Ok((rubric, digest))
}

/// Fails unless `rubric` has a limit for each budget of `exercise`.
fn require_limits(
    course: &Course,
    exercise: &Exercise,
    rubric: &Rubric,
) -> Result<(), Vec<Diagnostic>> {
    let mut problems = Vec::new();
    for budget in &exercise.budgets {
        let id = budget.check_id();
        if rubric.limit(&id).is_none() {
            let meaning = budget.explain_limit();
            problems.push(Diagnostic::about(
                course.label(&format!("rubrics/{}.toml", exercise.id)),
                format!("`{id}` has no limit"),
                format!(
                    "add `\"{id}\" = N` to the table `[budget_limits]`, where N is the {meaning}"
                ),
            ));
        }
    }

    if problems.is_empty() {
        Ok(())
    } else {
        Err(problems)
    }
}

/// Returns the text of workload.rs, or `None` if the exercise has no budgets.
fn read_workload(course: &Course, exercise: &Exercise) -> Result<Option<String>, Vec<Diagnostic>> {
    if exercise.budgets.is_empty() {
        return Ok(None);
    }
    let path = format!("exercises/{}/workload.rs", exercise.id);
    required_text(course, &path).map(Some)
}

/// Returns a valid rubric for a package that has no checks yet. The rubric has one invented check.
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
        let id = budget.check_id();
        checks.iter().any(|check| check.id == id)
    });
}

/// Returns the path and the text of driver.rs and of each file in the folder `driver/`.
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
