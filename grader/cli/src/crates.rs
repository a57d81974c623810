//! The options of `grade` and `cohort` that allow or refuse the crates which students have added.

use std::path::PathBuf;

use clap::Args;
use sandbox::SandboxMode;

use crate::session::{self, Machine};
use crate::{CliError, Common, kit, output, selection};
use moulinette_cohort::Class;
use moulinette_cohort::grading::extra_crates::{self, Requests};
use moulinette_compile::kit::KitError;
use moulinette_course::Course;
use moulinette_course::catalog::Catalog;
use moulinette_course::config::crates::extra_folder;
use moulinette_host::cache;
use moulinette_model::crates::CrateRequest;
use moulinette_model::ids::ExerciseId;
use moulinette_score::scorecard::Scorecard;

#[derive(Debug, Args)]
pub(super) struct CrateArgs {
    /// Add a crate that a submission lacks to the course, and grade with it; can be repeated
    #[arg(long, value_name = "NAME[@VERSION]")]
    pub(super) allow_crate: Vec<String>,
    /// Make the marks that wait for a crate final without the crate; can be repeated
    #[arg(long, value_name = "NAME[@VERSION]")]
    pub(super) refuse_crate: Vec<String>,
}

impl CrateArgs {
    /// Records the refused crates in `class`. Adds the allowed crates to `course`, which grades the
    /// class, and to the course's folder.
    pub(super) fn decide(
        &self,
        class: &mut Class,
        course: &mut Course,
        common: &Common,
    ) -> Result<(), CliError> {
        if self.allow_crate.is_empty() && self.refuse_crate.is_empty() {
            return Ok(());
        }

        let mut requests = class.crate_requests();
        for name in &self.refuse_crate {
            let is_new = class.state.refused_crates.insert(name.clone());
            if is_new && !requests.iter().any(|(_, it)| it.is_named_by(name)) {
                return Err(describe_unknown(name));
            }
        }

        // Allowing the very name that was refused takes the refusal back.
        let refused = &mut class.state.refused_crates;
        refused.retain(|name| !self.allow_crate.contains(name) || self.refuse_crate.contains(name));
        requests.retain(|(_, it)| !refused.iter().any(|name| it.is_named_by(name)));

        if self.allow_crate.is_empty() {
            return Ok(());
        }

        // An applied course lacks the crates that other classes have allowed, which must stay.
        let root = locate_root(course, common)?;
        *course = course
            .clone()
            .with_extra_crates(&root)
            .map_err(CliError::failed)?;

        let catalog = selection::catalog(course, &class.exercises(), common)?;
        let mut allowed = Requests::new();
        for name in &self.allow_crate {
            let selected = select(&requests, name)?;

            // The same command may be run twice.
            if selected.is_empty() && !is_offered(name, &catalog) {
                return Err(describe_unknown(name));
            }
            allowed.extend(selected);
        }

        if !allowed.is_empty() {
            let locked = LockedCrates::lock(course.clone(), &allowed, common)?;
            locked.build(common)?;
            locked.save()?;
            *course = locked.course;
        }

        // `sync` grades later uploads with the crates too.
        if class.state.is_synced() {
            let cache = session::cache_root(common)?;
            class
                .store_applied_course(course, &cache)
                .map_err(CliError::failed)?;
        }
        Ok(())
    }

    /// Locks the allowed crates that `card` requests. Returns `None` if there are no such crates.
    ///
    /// A name that nothing requests is no error, so that a script can give the same list for every
    /// submission.
    pub(super) fn lock_requested(
        &self,
        card: &Scorecard,
        course: &Course,
        common: &Common,
    ) -> Result<Option<LockedCrates>, CliError> {
        let mut requests = Requests::new();
        for exercise in &card.exercises {
            requests.extend(
                exercise
                    .crate_requests()
                    .map(|it| (exercise.id.clone(), it)),
            );
        }

        let mut allowed = Requests::new();
        for name in &self.allow_crate {
            let selected = select(&requests, name)?;
            if selected.is_empty() && card.exercises.iter().any(|it| !it.errors.is_empty()) {
                output::warn(
                    &format!(
                        "`--allow-crate {name}` has no effect: no open request for a crate from crates.io has that name"
                    ),
                    common,
                );
            }
            allowed.extend(selected);
        }

        if allowed.is_empty() {
            return Ok(None);
        }
        LockedCrates::lock(course.clone(), &allowed, common).map(Some)
    }
}

fn is_offered(name: &str, catalog: &Catalog) -> bool {
    let named = CrateRequest::parse(name);
    let mut packages = catalog.packages.values();
    packages.any(|it| named.is_served_by(&it.exercise.general_crates))
}

/// Returns the `requests` that the option `--allow-crate` with this `name` adds, each with a version.
fn select(requests: &Requests, name: &str) -> Result<Requests, CliError> {
    let named = CrateRequest::parse(name);

    let mut selected = Requests::new();
    for (id, mut request) in requests
        .iter()
        .filter(|(_, it)| it.is_named_by(name))
        .cloned()
    {
        if request.version.is_empty() {
            request.version.clone_from(&named.version);
        }
        if request.version.is_empty() {
            return Err(CliError::Usage(format!(
                "an upload leaves the version of `{name}` open; choose one with `--allow-crate {}@VERSION`",
                named.package
            )));
        }
        if request.is_from_registry() {
            selected.insert((id, request));
        }
    }
    Ok(selected)
}

fn describe_unknown(name: &str) -> CliError {
    CliError::Usage(format!(
        "no upload waits for `{name}` from crates.io; write the name as under \"Needs attention\", \
         or as you have refused it"
    ))
}

/// Returns the folder below which the extra crates of the course that `common` selects are saved.
fn locate_root(course: &Course, common: &Common) -> Result<PathBuf, CliError> {
    if course.handout().is_some() {
        return Err(CliError::usage(
            "a handout cannot build further crates; ask your instructor to allow the crate",
        ));
    }

    match &common.course {
        Some(root) => Ok(root.clone()),
        None => Ok(cache::built_in_course(&session::cache_root(common)?)),
    }
}

/// Extra crates that are locked, but not saved yet. They are saved only once they have been built.
pub(super) struct LockedCrates {
    /// The course with the crates.
    pub(super) course: Course,
    exercises: Vec<ExerciseId>,
    /// The folder that the crates are saved below.
    root: PathBuf,
}

impl LockedCrates {
    /// Downloads the `allowed` crates, and adds their manifests and lockfiles to `course`.
    fn lock(mut course: Course, allowed: &Requests, common: &Common) -> Result<Self, CliError> {
        let machine = Machine::new(common, SandboxMode::Auto)?;
        let root = locate_root(&course, common)?;

        let mut exercises = Vec::new();
        for (id, request) in allowed {
            let path = format!("{}/Cargo.toml", extra_folder(id));
            let old = course.text(&path).unwrap_or_default();
            let new = extra_crates::add_to_manifest(&old, request).map_err(CliError::failed)?;
            course.insert(path, new);
            exercises.push(id.clone());
        }
        exercises.dedup();

        let kit = machine.kit(&course);
        for (id, package) in selection::catalog(&course, &exercises, common)?.packages {
            let lock = kit.lock_extra_crates(&course, &package.exercise, &machine.toolchain);
            let path = format!("{}/Cargo.lock", extra_folder(&id));
            course.insert(path, lock.map_err(describe_failure)?);
        }
        Ok(Self {
            course,
            exercises,
            root,
        })
    }

    /// Builds the extra crates of each exercise in the sandbox.
    fn build(&self, common: &Common) -> Result<(), CliError> {
        let catalog = selection::catalog(&self.course, &self.exercises, common)?;
        let (grader, contexts) = kit::build(self.course.clone(), &catalog, |_| 1, common)?;
        for context in contexts {
            let offered = context.package.exercise.general_crates.iter();
            let extra = offered.filter(|it| it.is_extra).cloned().collect();
            session::run_interruptible(&grader, context.with_crates(&extra))?
                .map_err(describe_failure)?;
        }
        Ok(())
    }

    /// Writes the manifests and the lockfiles, so that later commands have the crates too.
    pub(super) fn save(&self) -> Result<(), CliError> {
        for id in &self.exercises {
            let folder = extra_folder(id);
            let destination = self.root.join(&folder);
            fs_err::create_dir_all(&destination).map_err(CliError::failed)?;

            // The manifest comes last, so that no crate is ever allowed without its lockfile.
            for name in ["Cargo.lock", "Cargo.toml"] {
                let bytes = self
                    .course
                    .bytes(&format!("{folder}/{name}"))
                    .unwrap_or_default();
                cache::write_atomically(&destination.join(name), bytes)
                    .map_err(CliError::failed)?;
            }
            output::note(&format!(
                "locked the extra crates of {id} in `{}`",
                destination.display()
            ));
        }
        Ok(())
    }
}

/// Describes crates that cannot be locked or built, without the advice that suits only a kit.
pub(super) fn describe_failure(error: KitError) -> CliError {
    let cause = match error {
        KitError::General { source, .. } => return describe_failure(*source),
        KitError::Build { log, .. } => log,
        other => other.to_string(),
    };
    CliError::Failed(format!(
        "the crates were not allowed:\n{}\nif a crate itself is at fault, refuse it with `--refuse-crate`",
        moulinette_report::sanitize(&cause)
    ))
}
