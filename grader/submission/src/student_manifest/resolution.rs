//! Applies a student's Cargo.lock and `[patch]`, which tell cargo what a dependency stands for.

use std::path::Path;

use semver::{Version, VersionReq};

use moulinette_course::lockfile::Lockfile;
use moulinette_course::manifest::CargoManifest;

/// The most dependencies whose releases are read.
const MAX_LOCKED: usize = 200;

/// Returns the name and the release of each direct dependency that `lockfile` has for the package
/// with this `manifest`. Returns `None` if the manifest is invalid, or the package is not locked.
pub(crate) fn read_locked(lockfile: &Lockfile, manifest: &str) -> Option<Vec<(String, String)>> {
    let manifest = CargoManifest::parse(manifest).ok()?;
    let own_name = &manifest.package.as_ref()?.name;
    let own = lockfile
        .package
        .iter()
        .find(|it| it.source.is_none() && it.name == *own_name)?;

    let mut releases = Vec::new();
    for dependency in own.dependencies.iter().take(MAX_LOCKED) {
        if let Some(locked) = lockfile.resolve(dependency).next()
            && locked.source.is_some()
        {
            releases.push((locked.name.clone(), locked.version.clone()));
        }
    }
    Some(releases)
}

/// Raises each requirement of `manifest` to its `locked` release. As under cargo, a release that no
/// longer fits the requirement is ignored.
pub(super) fn apply_lock(manifest: &mut CargoManifest, locked: &[(String, String)]) {
    for (key, entry) in manifest.dependencies_mut() {
        let package = entry.package().unwrap_or(key);
        let of_package = locked.iter().filter(|(name, _)| name == package);
        let mut releases = of_package.filter_map(|(_, it)| it.parse::<Version>().ok());
        let fitting = releases.find(|it| entry.try_req().is_ok_and(|wanted| wanted.matches(it)));

        if let Some(release) = fitting
            && let Ok(detail) = entry.try_detail_mut()
        {
            detail.version = VersionReq::parse(&release.to_string()).ok();
        }
    }
}

/// Gives the dependencies of `manifest` the sources in the `[patch.crates-io]` of `root`, the
/// manifest in `folder`.
pub(super) fn apply_patches(manifest: &mut CargoManifest, root: &CargoManifest, folder: &Path) {
    let Some(patches) = root.patch.get("crates-io") else {
        return;
    };

    for (key, entry) in manifest.dependencies_mut() {
        let patch = patches.get(entry.package().unwrap_or(key));
        if let Some(patch) = patch.and_then(|it| it.detail())
            && let Ok(detail) = entry.try_detail_mut()
            && detail.path.is_none()
        {
            detail.git.clone_from(&patch.git);
            detail.path = patch
                .path
                .as_ref()
                .map(|it| folder.join(it).display().to_string());
        }
    }
}
