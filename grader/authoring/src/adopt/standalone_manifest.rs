//! Rewrites a manifest so that its crate builds the same way outside its workspace.
//!
//! While a crate is being adopted, the paths of its dependencies are absolute. [`render`] replaces
//! them with paths in the course.

use std::collections::BTreeMap;
use std::path::Path;

use fs_err as fs;

use super::AdoptError;
use super::crates::Crate;
use super::error::CrateError;
use moulinette_course::manifest::{self, DependencyKind, Manifest};

/// Reads the manifest of the crate `source`, and adds all settings that its workspace gives it. The
/// result inherits nothing, and the paths of its dependencies are absolute.
pub(super) fn read(source: &Crate) -> Result<Manifest, AdoptError> {
    let mut manifest = parse(&source.dir)?;
    let workspace_root = parse(&source.workspace)?;

    // Cargo reads patches and profiles only at the root of a workspace, so the crate's own are
    // replaced with those of the root.
    manifest.remove_root_tables();

    // A path is relative to the manifest that declares it.
    let from_crate = |path: &str| absolute(&source.dir, path);
    let from_workspace = |path: &str| absolute(&source.workspace, path);
    manifest.inherit(&workspace_root, from_crate, from_workspace);
    manifest.inherit_patches(&workspace_root, from_workspace);
    manifest.inherit_profiles(&workspace_root);
    Ok(manifest)
}

/// Removes from `manifest` each path dependency and path dev-dependency for whose folder
/// `is_unwanted` returns `true`. Build dependencies and dependencies for one platform stay. Returns
/// the names of the removed crates, without repetitions.
pub(super) fn remove_dependencies(
    manifest: &mut Manifest,
    is_unwanted: impl Fn(&Path) -> bool,
) -> Vec<String> {
    let mut removed = Vec::new();
    manifest.retain_dependencies(|dependency| {
        let is_removable = matches!(
            dependency.kind,
            DependencyKind::Normal | DependencyKind::Dev
        ) && dependency.platform().is_none();
        let folder = dependency.path().map(Path::new);
        let is_removed = is_removable && folder.is_some_and(&is_unwanted);

        if is_removed && !removed.iter().any(|name| name == dependency.name) {
            removed.push(dependency.name.to_owned());
        }
        !is_removed
    });
    removed
}

/// Adds to `manifest` the dev-dependencies of `source` that it lacks, so that the tests of `source`
/// compile there. Dev-dependencies for one platform are not copied.
pub(super) fn add_dev_dependencies(manifest: &mut Manifest, source: &Manifest) {
    for dependency in source.dependencies_of(DependencyKind::Dev) {
        if dependency.platform().is_none() {
            let own = manifest.section("dev-dependencies").entry(dependency.name);
            own.or_insert(dependency.entry.clone());
        }
    }
}

/// Returns the text of `manifest`, with the path of each dependency replaced by the result of
/// `relocate`. A manifest that needs no change keeps its comments.
pub(super) fn render(
    mut manifest: Manifest,
    mut relocate: impl FnMut(&Path) -> Result<String, AdoptError>,
) -> Result<Vec<u8>, AdoptError> {
    let mut new_paths = BTreeMap::new();
    for dependency in manifest.dependencies() {
        if let Some(path) = dependency.path() {
            new_paths.insert(path.to_owned(), relocate(Path::new(path))?);
        }
    }

    manifest.move_dependencies(|path| new_paths[path].clone());
    Ok(manifest.into_text().into_bytes())
}

fn absolute(base: &Path, path: &str) -> String {
    base.join(path).to_string_lossy().into_owned()
}

/// Reads the manifest in `dir`.
fn parse(dir: &Path) -> Result<Manifest, AdoptError> {
    let path = dir.join(manifest::FILE);
    let text = fs::read_to_string(&path)?;
    let manifest = Manifest::parse(&text).map_err(|error| CrateError::InvalidManifest {
        path,
        error: Box::new(error),
    })?;
    Ok(manifest)
}
