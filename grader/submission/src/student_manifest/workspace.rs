//! Decides whether the manifest of a workspace affects the build of an exercise inside it.

use std::path::Path;

use wildmatch::WildMatch;

use moulinette_course::manifest::CargoManifest;
use moulinette_course::manifest::types::Profiles;

/// Returns whether a manifest inherits from a workspace in a parent folder.
pub(crate) fn inherits(text: &str) -> bool {
    CargoManifest::parse(text)
        .is_ok_and(|parsed| parsed.workspace.is_none() && parsed.needs_workspace_inheritance())
}

/// Returns whether a manifest has a `[workspace]` table.
pub(crate) fn is_workspace(text: &str) -> bool {
    CargoManifest::parse(text).is_ok_and(|parsed| parsed.workspace.is_some())
}

/// Returns whether the text of a `workspace` manifest sets profiles or patches for its members.
pub(crate) fn configures_members(workspace: &str) -> bool {
    CargoManifest::parse(workspace)
        .is_ok_and(|root| root.profile != Profiles::default() || !root.patch.is_empty())
}

/// Returns whether the text of a `workspace` manifest lists the crate in the folder `member`, which
/// is relative to the workspace.
pub(crate) fn has_member(workspace: &str, member: &Path) -> bool {
    let Ok(root) = CargoManifest::parse(workspace) else {
        return false;
    };
    let Some(settings) = &root.workspace else {
        return false;
    };

    let is_listed = settings
        .members
        .iter()
        .any(|pattern| matches_glob(pattern, member));
    let is_excluded = settings.exclude.iter().any(|path| member.starts_with(path));
    is_listed && !is_excluded
}

/// Returns whether a pattern of `members`, such as `./labs/*`, matches `path` folder by folder.
fn matches_glob(pattern: &str, path: &Path) -> bool {
    let parts: Vec<&str> = pattern
        .split('/')
        .filter(|part| !matches!(*part, "" | "."))
        .collect();
    if parts.len() != path.iter().count() {
        return false;
    }

    parts
        .iter()
        .zip(path)
        .all(|(part, name)| WildMatch::new(part).matches(&name.to_string_lossy()))
}
