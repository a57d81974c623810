//! Finds the student's other crates that an exercise builds on, such as an earlier lab.

use std::path::{Path, PathBuf};

use super::{LoadError, LoadLimits, LoadOutcome, partial, read};
use crate::locate::{Folder, Layout, is_spare_copy, package_name};
use moulinette_course::manifest::{self, Manifest};
use moulinette_model::exercise::Exercise;

/// The most path dependencies that are followed for one exercise.
const MAX_CRATES: usize = 100;

/// Adds the earlier crates of `exercise` to its `outcome`, which was read from `folder`. The policy
/// reports a crate that is left out here.
pub(super) fn add(
    outcome: &mut LoadOutcome,
    layout: &Layout,
    folder: &Folder,
    exercise: &Exercise,
    limits: &LoadLimits,
) -> Result<(), LoadError> {
    let LoadOutcome::Received(sources) = outcome else {
        return Ok(());
    };

    for other in &exercise.earlier {
        let bytes = other.starter.files.get(manifest::FILE);
        let manifest = Manifest::parse_or_empty(bytes.map_or(&[], Vec::as_slice));
        let is_wanted = |path: &Path| match package_name(path) {
            Some(name) => manifest.package_name() == Some(&name),
            None => path.ends_with(other.id.as_str()),
        };

        let loaded = if let Some(path) = follow_paths(layout, folder, exercise, is_wanted) {
            read::exercise(&path, other, limits)?
        } else if let Some(nearest) = find_nearest(layout, folder, is_wanted) {
            let as_crate = read::exercise(&nearest.path, other, limits)?;
            let upload = partial::Upload {
                name: "",
                folders: &[nearest],
            };
            partial::read(&upload, &as_crate, other, limits)?.unwrap_or(as_crate)
        } else {
            continue;
        };
        if let LoadOutcome::Received(own) = loaded {
            sources.earlier.insert(other.id.clone(), own);
        }
    }
    Ok(())
}

/// Returns the wanted crate that cargo would reach from `folder` through path dependencies.
///
/// No path may leave the upload, where it could lead to a solution or to another student's work.
fn follow_paths(
    layout: &Layout,
    folder: &Folder,
    exercise: &Exercise,
    is_wanted: impl Fn(&Path) -> bool,
) -> Option<PathBuf> {
    let mut roots = Vec::from_iter(
        layout
            .unassigned
            .iter()
            .chain(&layout.with_code)
            .map(|it| &*it.path),
    );

    // A student may grade one folder of the repository that `init` wrote.
    if folder.depth == 0 && folder.path.ends_with(exercise.id.as_str()) {
        roots.extend(
            folder
                .path
                .parent()
                .filter(|it| it.join(".moulinette/files.lock").is_file()),
        );
    }

    let mut crates = vec![folder.path.clone()];
    for index in 0..MAX_CRATES {
        let current = crates.get(index)?.clone();
        // The name is read first, to refuse a manifest that is a link or is too large.
        let Some(manifest) = package_name(&current).and_then(|_| Manifest::read(&current)) else {
            continue;
        };
        if index > 0 && is_wanted(&current) {
            return Some(current);
        }

        for path in manifest
            .dependencies()
            .iter()
            .filter_map(|it| it.path())
            .take(MAX_CRATES)
        {
            if let Ok(next) = current.join(path).canonicalize()
                && roots.iter().any(|root| next.starts_with(root))
                && !crates.contains(&next)
            {
                crates.push(next);
            }
        }
    }
    None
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
    candidates.retain(|it| it.path != folder.path && is_wanted(&it.path));
    let best = candidates.iter().map(|it| rank(it)).max()?;
    candidates.retain(|it| rank(it) == best);
    candidates.pop().filter(|_| candidates.is_empty())
}
