//! Loads and cross-checks the exercises and rules of a course, before anything is graded.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use crate::config;
use crate::diagnostic::{Diagnostic, Location};
use crate::discovery::{self, Problem};
use crate::suite::Suite;
use crate::{Course, hash_file, skeleton};
use moulinette_host::scheduler;
use moulinette_model::check::CheckInfo;
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::{CheckId, CheckKind, ExerciseId};
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_model::rubric::Rubric;
use moulinette_model::rules::CourseRules;

/// An exercise with everything needed to grade it.
#[derive(Debug, Clone)]
pub struct Package {
    /// The contents of exercise.toml.
    pub exercise: Exercise,
    /// Its checks: public ones, hidden ones, budgets, each in the order of its file.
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
}

impl Package {
    /// Returns whether every check names a requirement. `verify` holds such an exercise to the
    /// rules for new exercises. An adopted one keeps its starter and its reference as they are.
    pub fn is_specified(&self) -> bool {
        self.checks
            .iter()
            .all(|check| !check.requirements.is_empty())
    }

    /// Reads as much of an exercise as it takes to list its tests. The package has no checks, and
    /// a placeholder for a rubric.
    pub fn unlisted(course: &Course, id: &ExerciseId) -> Result<Self, Invalid> {
        let mut exercise =
            settings(course, id, &crates(course).map_err(Invalid)?).map_err(Invalid)?;
        let suite = Suite::unlisted(course, &exercise).map_err(|problem| Invalid(vec![problem]))?;
        exercise.programs = suite
            .programs()
            .map(|program| program.path.clone())
            .collect();
        let check = CheckInfo::new(
            CheckId::new(CheckKind::Spec, "any"),
            Vec::new(),
            String::new(),
        );
        let rubric = skeleton::fill(include_str!("skeleton/rubric.toml.in"), id);
        Ok(Self {
            rubric: config::rubric("", &rubric, id, &[check], &CourseRules::default())
                .map_err(Invalid)?,
            rubric_digest: String::new(),
            key: exercise_key(course, id),
            checks: Vec::new(),
            driver: Vec::new(),
            workload: None,
            exercise,
            suite,
        })
    }
}

/// All exercises, and the rules of the course.
#[derive(Debug, Clone)]
pub struct Catalog {
    /// The exercises by ID.
    pub packages: BTreeMap<ExerciseId, Package>,
    /// Pass mark, letters, late policy.
    pub rules: CourseRules,
}

/// Everything that is wrong with a course's files.
#[derive(Debug, thiserror::Error)]
#[error("{}", .0.iter().map(ToString::to_string).collect::<Vec<_>>().join("\n\n"))]
pub struct Invalid(pub Vec<Diagnostic>);

/// Every exercise has a release date in the future.
#[derive(Debug, thiserror::Error)]
#[error("no exercise is released yet; select some with `--assignment`")]
pub struct NothingReleased;

impl Catalog {
    /// Removes the exercises that are not released at `time`. Returns a note that names them.
    pub fn retain_released(
        &mut self,
        time: jiff::Timestamp,
    ) -> Result<Option<Message>, NothingReleased> {
        let unreleased = self
            .packages
            .extract_if(.., |id, _| !self.rules.is_released(id, time));
        let skipped: Vec<String> = unreleased.map(|(id, _)| id.into()).collect();
        if skipped.is_empty() {
            Ok(None)
        } else if self.packages.is_empty() {
            Err(NothingReleased)
        } else {
            Ok(Some(msg!(
                "note-unreleased",
                exercises = skipped.join(", ")
            )))
        }
    }

    /// Reads the `wanted` exercises (all, if empty), without extensions if those are switched off.
    ///
    /// # Errors
    ///
    /// Returns the problems of all invalid files.
    pub fn read(course: &Course, wanted: &[ExerciseId]) -> Result<Self, Invalid> {
        let mut catalog = Self::read_with_extensions(course, wanted)?;
        if !catalog.rules.extensions {
            for package in catalog.packages.values_mut() {
                drop_extensions(course, package)?;
            }
        }
        Ok(catalog)
    }

    /// Like [`Catalog::read`], but ignores `extensions = false`.
    pub fn read_with_extensions(course: &Course, wanted: &[ExerciseId]) -> Result<Self, Invalid> {
        let (rules, mut problems) = match read_rules(course) {
            Ok(rules) => (rules, Vec::new()),
            Err(Invalid(problems)) => (CourseRules::default(), problems),
        };
        let mut ids = Vec::new();
        for name in course.entries("exercises") {
            let Some(id) = name
                .parse::<ExerciseId>()
                .ok()
                .filter(|id| id.as_str() == name)
            else {
                let message = name.parse::<ExerciseId>().map_or_else(
                    |error| error.to_string(),
                    |id| format!("the folder must be named `{id}`"),
                );
                problems.push(Diagnostic::about(
                    course.label(&format!("exercises/{name}")),
                    message,
                    "rename it, or move it elsewhere",
                ));
                continue;
            };
            if wanted.is_empty() || wanted.contains(&id) {
                ids.push(id);
            }
        }
        let crates = crates(course).map_err(Invalid)?;
        let mut packages = BTreeMap::new();
        for (id, package) in ids.iter().zip(packages_of(course, &ids, &crates, &rules)) {
            match package {
                Ok(package) => drop(packages.insert(id.clone(), package)),
                Err(mut found) => problems.append(&mut found),
            }
        }
        problems.extend(shared_folders(course, &packages));
        if problems.is_empty() {
            Ok(Self { packages, rules })
        } else {
            Err(Invalid(problems))
        }
    }

    /// Returns the settings of each exercise.
    pub fn exercises(&self) -> BTreeMap<ExerciseId, Exercise> {
        self.packages
            .iter()
            .map(|(id, package)| (id.clone(), package.exercise.clone()))
            .collect()
    }
}

/// Reports exercises with the `folder` of another one, since work there could belong to either.
fn shared_folders(course: &Course, packages: &BTreeMap<ExerciseId, Package>) -> Vec<Diagnostic> {
    let mut owners = BTreeMap::new();
    let problems = packages.iter().filter_map(|(id, package)| {
        let folder = package.exercise.folder.as_deref()?;
        let other = owners.insert(std::path::Path::new(folder), id)?;
        Some(Diagnostic::about(
            course.label(&format!("exercises/{id}/exercise.toml")),
            format!("`{other}` also has the folder `{folder}`"),
            "give each its own `folder`, such as `week-1/lab` and `week-2/lab`",
        ))
    });
    problems.collect()
}

/// Reads `course.toml` and the optional `concepts.toml`.
pub fn read_rules(course: &Course) -> Result<CourseRules, Invalid> {
    let known = course.handout().map_or_else(
        || course.entries("exercises"),
        |handout| handout.manifest.course_exercises.clone(),
    );
    let (rules, concepts) = ("rubrics/course.toml", "rubrics/concepts.toml");
    let rules =
        text(course, rules).and_then(|text| config::course(&course.label(rules), &text, &known));
    let concepts = config::concepts(
        &course.label(concepts),
        &course.text(concepts).unwrap_or_default(),
    );
    match (rules, concepts) {
        (Ok(rules), Ok(concepts)) => {
            let mut unpublished = rules.exercises.clone();
            unpublished.retain(|id| {
                course
                    .handout()
                    .is_some_and(|it| !it.manifest.exercises.contains_key(id))
            });
            Ok(CourseRules {
                concepts,
                unpublished,
                ..rules
            })
        }
        (rules, concepts) => Err(Invalid(
            rules
                .err()
                .into_iter()
                .chain(concepts.err())
                .flatten()
                .collect(),
        )),
    }
}

/// Removes every check that names an extension requirement, and rescales the rubric.
fn drop_extensions(course: &Course, package: &mut Package) -> Result<(), Invalid> {
    let Exercise {
        id,
        requirements,
        budgets,
        ..
    } = &mut package.exercise;
    let is_extension = |id: &String| {
        requirements
            .iter()
            .any(|requirement| requirement.extension && requirement.id == *id)
    };
    let dropped = package
        .checks
        .extract_if(.., |check| check.requirements.iter().any(is_extension));
    let dropped: Vec<CheckId> = dropped.map(|check| check.id).collect();
    if dropped.is_empty() {
        return Ok(());
    }
    budgets.retain(|budget| !is_extension(&budget.requirement));
    package.workload.take_if(|_| budgets.is_empty());
    package.rubric = package.rubric.without(&dropped).ok_or_else(|| {
        Invalid(vec![Diagnostic::about(
            course.label(&format!("exercises/{id}/exercise.toml")),
            "no points remain with `extensions = false`",
            "remove `extension = true` from a requirement, or leave the exercise out",
        )])
    })?;
    // Cached results of this subset must not be reused for the full exercise.
    package.key = format!(
        "{:.16}",
        blake3::hash(format!("{} {dropped:?}", package.key).as_bytes()).to_hex()
    );
    Ok(())
}

/// Returns a digest of the files that an exercise's judge and verdicts depend on.
///
/// Prose and mutants are left out, so editing or translating them rebuilds nothing.
pub fn exercise_key(course: &Course, exercise: &ExerciseId) -> String {
    let [checks, reference, starter] =
        ["exercises", "reference", "templates"].map(|part| format!("{part}/{exercise}"));
    let is_unused = |path: &str| {
        [".md", "/mutants.toml", "/tests.lock"]
            .iter()
            .any(|end| path.ends_with(end))
    };
    let files = course.below(&checks).filter(|(path, _)| !is_unused(path));
    let files = files.chain(course.below(&reference));
    // Tests can read the starter's data, and its manifest adds to the allowed crates.
    let files = files.chain(
        course
            .below(&starter)
            .filter(|(path, _)| !path.ends_with(".rs")),
    );
    let mut hasher = blake3::Hasher::new();
    for (path, bytes) in files.chain(course.path_crates().flat_map(|folder| course.below(folder))) {
        if path.ends_with("/exercise.toml")
            && let Ok(mut settings) = toml::from_slice::<toml::Table>(bytes)
        {
            for prose in ["title", "summary", "requirement", "core", "invariant"] {
                settings.remove(prose);
            }
            hash_file(&mut hasher, path, settings.to_string().as_bytes());
        } else {
            hash_file(&mut hasher, path, bytes);
        }
    }
    hasher.finalize().to_hex()[..16].to_owned()
}

/// Returns [`exercise_key`] combined with the list of tests. The kit does not depend on that list,
/// but results do.
fn package_key(course: &Course, exercise: &ExerciseId, suite: &Suite) -> String {
    let parts = format!(
        "{} {}",
        exercise_key(course, exercise),
        suite.listing.to_toml()
    );
    blake3::hash(parts.as_bytes()).to_hex()[..16].to_owned()
}

fn text(course: &Course, path: &str) -> Result<String, Vec<Diagnostic>> {
    let missing = || {
        vec![Diagnostic::about(
            course.label(path),
            "the file is missing",
            "see \"The files of an exercise\" in the manual",
        )]
    };
    course.text(path).map(Cow::into_owned).ok_or_else(missing)
}

fn unparsed(course: &Course, problem: Problem) -> Diagnostic {
    let message = if problem.line == 0 {
        problem.message
    } else {
        format!("line {}: {}", problem.line, problem.message)
    };
    Diagnostic::about(
        course.label(&problem.file),
        message,
        "the grader finds checks by reading this file; see \"Declaring a check\" in the manual",
    )
}

/// Reads exercises in parallel, because parsing the checks of a whole course takes half a second.
fn packages_of(
    course: &Course,
    ids: &[ExerciseId],
    crates: &BTreeSet<String>,
    rules: &CourseRules,
) -> Vec<Result<Package, Vec<Diagnostic>>> {
    let parts = ids.chunks(ids.len().div_ceil(scheduler::available_cpus()).max(1));
    let (course, crates, rules) = (course.clone(), crates.clone(), rules.clone());
    let read = move |ids: Vec<ExerciseId>| {
        ids.iter()
            .map(|id| package(&course, id, &crates, &rules))
            .collect::<Vec<_>>()
    };
    scheduler::parallel_map(parts.map(<[_]>::to_vec).collect(), read)
        .into_iter()
        .flatten()
        .collect()
}

/// Reads exercise.toml and shims.rs.
fn settings(
    course: &Course,
    id: &ExerciseId,
    crates: &BTreeSet<String>,
) -> Result<Exercise, Vec<Diagnostic>> {
    let [file, shims] = ["exercise.toml", "shims.rs"].map(|name| format!("exercises/{id}/{name}"));
    let mut exercise = config::exercise(&course.label(&file), &text(course, &file)?, id, crates)?;
    if let Some(text) = course.text(&shims) {
        exercise.shims =
            discovery::shims(&shims, &text).map_err(|problem| vec![unparsed(course, problem)])?;
    }
    Ok(exercise)
}

fn package(
    course: &Course,
    id: &ExerciseId,
    crates: &BTreeSet<String>,
    rules: &CourseRules,
) -> Result<Package, Vec<Diagnostic>> {
    let path = |name: &str| format!("exercises/{id}/{name}");
    let file = |name: &str| text(course, &path(name));
    let unparsed = |problems: Vec<Problem>| {
        let problems = problems
            .into_iter()
            .map(|problem| unparsed(course, problem));
        problems.collect::<Vec<_>>()
    };
    let mut exercise = settings(course, id, crates)?;
    let (suite, mut checks) = Suite::read(course, &exercise).map_err(|problem| vec![problem])?;
    exercise.programs = suite
        .programs()
        .map(|program| program.path.clone())
        .collect();
    let published = course
        .handout()
        .and_then(|handout| handout.manifest.exercises.get(id));
    let hidden = if published.is_some() || !course.has_hidden_checks(id) {
        Vec::new()
    } else {
        let modules = course.texts(&path("judge"));
        discovery::hidden_checks(&path("judge.rs"), &file("judge.rs")?, &modules)
            .map_err(unparsed)?
    };
    checks.extend(hidden.into_iter().map(|check| {
        CheckInfo::new(
            CheckId::new(CheckKind::Hidden, check.name),
            check.header.requirements,
            check.header.summary,
        )
    }));
    checks.extend(exercise.budgets.iter().map(|budget| {
        CheckInfo::new(
            CheckId::new(CheckKind::Budget, budget.id.clone()),
            vec![budget.requirement.clone()],
            String::new(),
        )
    }));
    if published.is_none() {
        link_invariants(
            &course.label(&path("exercise.toml")),
            &exercise,
            &mut checks,
        )?;
    }
    // A handout has no judge sources, so its manifest lists the checks.
    if let Some(published) = published {
        checks.clone_from(&published.checks);
        let is_listed = |id: CheckId| checks.iter().any(|check| check.id == id);
        exercise
            .budgets
            .retain(|budget| is_listed(CheckId::new(CheckKind::Budget, &budget.id)));
    }
    let rubric_path = format!("rubrics/{id}.toml");
    let rubric_text = text(course, &rubric_path)?;
    let rubric = config::rubric(
        &course.label(&rubric_path),
        &rubric_text,
        id,
        &checks,
        rules,
    )?;
    let mut driver = Vec::new();
    if course.has_judge(id) {
        driver.push(("driver.rs".to_owned(), file("driver.rs")?));
    }
    let folder = format!("exercises/{id}/");
    let modules = course
        .below(&format!("{folder}driver"))
        .map(|(path, bytes)| {
            (
                path[folder.len()..].to_owned(),
                String::from_utf8_lossy(bytes).into_owned(),
            )
        })
        .collect::<Vec<_>>();
    driver.extend(modules);
    let workload = if exercise.budgets.is_empty() {
        None
    } else {
        Some(file("workload.rs")?)
    };
    Ok(Package {
        exercise,
        checks,
        key: published.map_or_else(
            || package_key(course, id, &suite),
            |published| published.key.clone(),
        ),
        suite,
        driver,
        workload,
        rubric,
        rubric_digest: blake3::hash(rubric_text.as_bytes()).to_hex()[..32].to_owned(),
    })
}

/// Records in each check the invariants that list it. Fails if one lists an unknown check.
fn link_invariants(
    file: &str,
    exercise: &Exercise,
    checks: &mut [CheckInfo],
) -> Result<(), Vec<Diagnostic>> {
    let mut problems = Vec::new();
    for invariant in &exercise.invariants {
        for id in &invariant.checks {
            match checks.iter_mut().find(|check| check.id == *id) {
                Some(check) => check.invariants.push(invariant.id.clone()),
                None => problems.push(Diagnostic::about(
                    file.to_owned(),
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
        Err(problems)
    }
}

/// Returns the names of the workspace dependencies, which exercises may allow.
fn crates(course: &Course) -> Result<BTreeSet<String>, Vec<Diagnostic>> {
    let text = text(course, "Cargo.toml")?;
    let broken = |error: toml::de::Error| Diagnostic {
        file: course.label("Cargo.toml"),
        location: error.span().map(|span| Location::of(&text, span)),
        message: error.message().to_owned(),
        remedy: "correct the TOML".to_owned(),
    };
    let table: toml::Table = text.parse().map_err(|error| vec![broken(error)])?;
    let versions = table
        .get("workspace")
        .and_then(|workspace| workspace.get("dependencies"))
        .and_then(toml::Value::as_table);
    Ok(versions
        .map(|versions| versions.keys().cloned().collect())
        .unwrap_or_default())
}
