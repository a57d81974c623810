//! Loads the student's crates that an exercise uses by path, such as a shared crate or an earlier
//! lab.
//!
//! No path may leave the upload, where it could lead to a solution or to another student's work.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use super::{LoadError, LoadLimits, LoadOutcome, partial, read};
use crate::locate::{Folder, Layout, is_spare_copy, package_name};
use crate::sources::{Sources, note};
use crate::student_manifest::{StudentManifest, is_crate_name};
use moulinette_course::manifest::{self, Manifest};
use moulinette_model::crates::CrateRequest;
use moulinette_model::exercise::Exercise;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_model::verdict::MISPLACED_ENTRY;

/// The most path crates of one exercise, besides earlier labs.
const MAX_ADDED_CRATES: usize = 20;

/// Adds the path crates of `exercise` to its `outcome`, which was read from `folder`, and returns
/// their folders. The policy and the build report a crate that is left out here.
pub(super) fn add(
    outcome: &mut LoadOutcome,
    layout: &Layout,
    folder: &Folder,
    exercise: &Exercise,
    limits: &LoadLimits,
) -> Result<BTreeSet<PathBuf>, LoadError> {
    let LoadOutcome::Received(sources) = outcome else {
        return Ok(BTreeSet::new());
    };

    let mut loader = Loader {
        layout,
        exercise,
        limits,
        crates: BTreeMap::new(),
        visited: BTreeSet::from([folder.path.clone()]),
        outside: Vec::new(),
        repeated: BTreeSet::new(),
        lfs_pointers: BTreeMap::new(),
    };
    loader.follow_paths(&folder.path, sources)?;

    for lab in &exercise.earlier {
        if loader.crates.contains_key(lab.id.as_str()) {
            continue;
        }

        if let Some(nearest) = find_nearest(layout, folder, |path| holds_lab(path, lab)) {
            loader.load_nearest(nearest, lab)?;
        } else if loader.is_beside_upload(folder, lab) {
            let request = CrateRequest::new(lab.id.as_str(), CrateRequest::FOLDER);
            sources.findings.push(request.to_finding(0));
        }
    }

    // The build knows a crate only by its name, and would link the wrong code for some users.
    for name in &loader.repeated {
        loader.crates.remove(name);

        let message = msg!("files-repeated-crate", name = name.as_str());
        let request = CrateRequest::new(name, CrateRequest::FOLDER);
        sources.findings.push(note(MISPLACED_ENTRY, "", message));
        sources.findings.push(request.to_finding(0));
    }

    sources.skipped.extend(loader.lfs_pointers);
    sources.path_crates = loader.crates;
    loader.visited.remove(&folder.path);
    Ok(loader.visited)
}

/// The state of loading the path crates of one exercise.
struct Loader<'a> {
    layout: &'a Layout,
    exercise: &'a Exercise,
    limits: &'a LoadLimits,
    /// The value of [`Sources::path_crates`] so far.
    crates: BTreeMap<String, Sources>,
    /// The folders of the exercise and of the crates that were read.
    visited: BTreeSet<PathBuf>,
    /// The folders outside the upload that manifests refer to.
    outside: Vec<PathBuf>,
    /// The keys of `crates` that several folders have.
    repeated: BTreeSet<String>,
    /// The files of the crates that are only pointers of Git LFS, as in [`Sources::skipped`].
    lfs_pointers: BTreeMap<String, Message>,
}

impl Loader<'_> {
    /// Loads the crates that `user`, the crate in `folder`, reaches through path dependencies.
    fn follow_paths(&mut self, folder: &Path, user: &Sources) -> Result<(), LoadError> {
        let workspace = user
            .workspace
            .as_ref()
            .and_then(|_| read::find_workspace(folder, self.limits));
        let root = workspace.map_or(folder, |(root, _)| root);

        for (package, path) in StudentManifest::read_in_workspace(user, root).into_paths() {
            // This also resolves links.
            let Ok(target) = folder.join(path).canonicalize() else {
                continue;
            };

            if !self.layout.contains(&target) {
                self.outside.push(target);
            } else if !self.visited.contains(&target) {
                self.load_dependency(&target, &package)?;
            }
        }
        Ok(())
    }

    /// Loads the Cargo package `package` from `folder`, unless the course supplies that package.
    fn load_dependency(&mut self, folder: &Path, package: &str) -> Result<(), LoadError> {
        let exercise = self.exercise;
        if !is_crate_name(package) || !folder.join(manifest::FILE).is_file() {
            return Ok(());
        }

        if let Some(lab) = exercise.earlier.iter().find(|it| holds_lab(folder, it)) {
            let outcome = read::exercise(folder, lab, self.limits)?;
            return self.insert(lab.id.as_str(), folder, outcome);
        }

        let has_room = self.visited.len() <= MAX_ADDED_CRATES + exercise.earlier.len();
        if !has_room || exercise.supplies_crate(package) {
            return Ok(());
        }

        let outcome = read::exercise(folder, &exercise.for_added_crate(), self.limits)?;
        self.insert(package, folder, outcome)
    }

    /// Loads an earlier `lab` from a `folder` that may have only some of its files.
    fn load_nearest(&mut self, folder: &Folder, lab: &Exercise) -> Result<(), LoadError> {
        let as_crate = read::exercise(&folder.path, lab, self.limits)?;
        let upload = partial::Upload {
            name: "",
            folders: &[folder],
        };
        let as_partial = partial::read(&upload, &as_crate, lab, self.limits)?;
        self.insert(
            lab.id.as_str(),
            &folder.path,
            as_partial.unwrap_or(as_crate),
        )
    }

    /// Records the `outcome` of reading the crate `name` from `folder`, and loads its dependencies.
    fn insert(&mut self, name: &str, folder: &Path, outcome: LoadOutcome) -> Result<(), LoadError> {
        self.visited.insert(folder.to_owned());
        for (path, reason) in outcome.list_lfs_pointers() {
            self.lfs_pointers
                .insert(format!("{name}/{path}"), reason.clone());
        }

        let is_same = |other: &&String| other.replace('-', "_") == name.replace('-', "_");
        if let Some(first) = self.crates.keys().find(is_same) {
            self.repeated.insert(first.clone());
        } else if let LoadOutcome::Received(sources) = outcome {
            self.crates.insert(name.to_owned(), sources.clone());
            self.follow_paths(folder, &sources)?;
        }
        Ok(())
    }

    /// Returns whether the exercise's `folder` is graded alone, while `lab` lies beside that folder.
    fn is_beside_upload(&self, folder: &Folder, lab: &Exercise) -> bool {
        let sibling = folder.path.with_file_name(lab.id.as_str());
        let mut candidates = self.outside.iter().chain([&sibling]);
        let is_lab_outside = |path: &PathBuf| {
            let is_lab = path.ends_with(lab.id.as_str()) || holds_lab(path, lab);
            is_lab && path.is_dir() && !self.layout.contains(path)
        };
        !folder.archived && candidates.any(is_lab_outside)
    }
}

/// Returns whether `folder` has the Cargo package of the earlier `lab`, or else the lab's name.
fn holds_lab(folder: &Path, lab: &Exercise) -> bool {
    let bytes = lab.starter.files.get(manifest::FILE);
    let starter = Manifest::parse_or_empty(bytes.map_or(&[], Vec::as_slice));
    match package_name(folder) {
        Some(name) => starter.package_name() == Some(&name),
        None => folder.ends_with(lab.id.as_str()),
    }
}

/// Returns the wanted folder of the upload that is nearest to `folder`, unless there is a tie. This
/// serves an upload that lacks a manifest on the way.
fn find_nearest<'l>(
    layout: &'l Layout,
    folder: &Folder,
    is_wanted: impl Fn(&Path) -> bool,
) -> Option<&'l Folder> {
    let rank = |other: &Folder| {
        let pairs = other.name.split('/').zip(folder.name.split('/'));
        let shared_folders = pairs.take_while(|(one, other)| one == other).count();
        (shared_folders, !is_spare_copy(&other.name))
    };

    let mut candidates = Vec::from_iter(&layout.with_code);
    candidates.retain(|it| it.path != folder.path && !it.is_set_aside && is_wanted(&it.path));
    let best = candidates.iter().map(|it| rank(it)).max()?;
    candidates.retain(|it| rank(it) == best);
    candidates.pop().filter(|_| candidates.is_empty())
}
