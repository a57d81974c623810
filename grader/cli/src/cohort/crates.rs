//! The options of `cohort` that allow or refuse the crates which students have added.

use std::collections::BTreeSet;
use std::slice;

use clap::Args;
use sandbox::SandboxMode;

use crate::session::{self, Machine};
use crate::{CliError, Common, kit, output, selection};
use moulinette_cohort::Class;
use moulinette_cohort::grading::extra_crates::{self, Requests};
use moulinette_compile::kit::KitError;
use moulinette_course::catalog::Catalog;
use moulinette_course::config::crates::extra_folder;
use moulinette_course::{Course, Origin};
use moulinette_host::cache;
use moulinette_model::crates::CrateRequest;
use moulinette_model::ids::ExerciseId;

#[derive(Debug, Args)]
pub(super) struct CrateArgs {
    /// Add a crate that uploads wait for to the course, and grade those uploads again; can be
    /// repeated
    #[arg(long, value_name = "NAME[@VERSION]")]
    allow_crate: Vec<String>,
    /// Give the uploads that wait for a crate their marks without the crate; can be repeated
    #[arg(long, value_name = "NAME[@VERSION]")]
    refuse_crate: Vec<String>,
}

impl CrateArgs {
    /// Records the refused crates in `class`, and adds the allowed crates to the course's folder.
    pub(super) fn decide(&self, class: &mut Class, common: &Common) -> Result<(), CliError> {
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

        let course = session::course(common)?;
        let catalog = selection::catalog(&course, &class.exercises(), common)?;
        let mut allowed = Requests::new();
        for name in &self.allow_crate {
            allowed.extend(select(&requests, name, &catalog)?);
        }

        for id in BTreeSet::from_iter(allowed.iter().map(|(id, _)| id)) {
            add_to_course(course.clone(), id, &allowed, common)?;
        }
        Ok(())
    }
}

/// Returns the `requests` that the option `--allow-crate` with this `name` adds, each with a version.
fn select(requests: &Requests, name: &str, catalog: &Catalog) -> Result<Requests, CliError> {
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
        if request.version != CrateRequest::OTHER_SOURCE {
            selected.insert((id, request));
        }
    }

    // The same command may be run twice.
    let mut packages = catalog.packages.values();
    if selected.is_empty() && !packages.any(|it| named.is_served_by(&it.exercise.general_crates)) {
        return Err(describe_unknown(name));
    }
    Ok(selected)
}

fn describe_unknown(name: &str) -> CliError {
    CliError::Usage(format!(
        "no upload waits for `{name}` from crates.io; write the name as under \"Needs attention\", \
         or as you have refused it"
    ))
}

/// Locks and builds the `allowed` crates of the exercise `id`. Changes the course's folder only if
/// that succeeds.
fn add_to_course(
    mut course: Course,
    id: &ExerciseId,
    allowed: &Requests,
    common: &Common,
) -> Result<(), CliError> {
    let Origin::Directory(root) = course.origin().clone() else {
        return Err(CliError::usage(
            "an allowed crate is stored in the course; give `--course` the course's folder, which \
             for the built-in course is a checkout of moulinette",
        ));
    };
    let folder = extra_folder(id);
    let manifest_path = format!("{folder}/Cargo.toml");
    let lock_path = format!("{folder}/Cargo.lock");

    let mut manifest = course.text(&manifest_path).unwrap_or_default().into_owned();
    for (_, request) in allowed.iter().filter(|(of, _)| of == id) {
        manifest = extra_crates::add_to_manifest(&manifest, request).map_err(CliError::failed)?;
    }
    course.insert(manifest_path.clone(), manifest.clone());
    let catalog = selection::catalog(&course, slice::from_ref(id), common)?;
    let exercise = &catalog.packages[id].exercise;

    let machine = Machine::new(common, SandboxMode::Auto)?;
    let locked = machine
        .kit(&course)
        .lock_extra_crates(&course, exercise, &machine.toolchain);
    let lock = locked.map_err(describe_failure)?;
    course.insert(lock_path.clone(), lock.clone());

    let extra = exercise
        .general_crates
        .iter()
        .filter(|it| it.is_extra)
        .cloned()
        .collect();
    let (grader, contexts) = kit::build(course, &catalog, |_| 1, common)?;
    for context in contexts {
        session::run_interruptible(&grader, context.with_crates(&extra))?
            .map_err(describe_failure)?;
    }

    // The manifest comes last, so that no crate is ever allowed without its lockfile.
    let destination = root.join(folder);
    fs_err::create_dir_all(&destination).map_err(CliError::failed)?;
    for (path, text) in [(lock_path, lock), (manifest_path, manifest)] {
        cache::write_atomically(&root.join(path), text.as_bytes()).map_err(CliError::failed)?;
    }
    output::print(&format!(
        "locked the extra crates of {id} in `{}`",
        destination.display()
    ))
}

/// Describes crates that cannot be locked or built, without the advice that suits only a kit.
fn describe_failure(error: KitError) -> CliError {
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
