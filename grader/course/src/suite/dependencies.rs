//! Finds out whether the tests of an exercise are built with a given crate.

use std::collections::BTreeSet;

use crate::Course;
use crate::file_path::join;
use crate::files::path_crates::is_grader_crate;

/// Returns whether one of the crates in `folders` depends on `package`, itself or through other
/// crates of the course. Dependencies of all kinds count, under any name.
pub(super) fn depends_on(course: &Course, mut folders: Vec<String>, package: &str) -> bool {
    let workspace = course.manifest().and_then(|root| root.workspace.as_ref());

    let mut seen = BTreeSet::new();
    while let Some(folder) = folders.pop() {
        if !seen.insert(folder.clone()) {
            continue;
        }

        for dependency in course.manifest_in(&folder).dependencies() {
            let mut renamed = dependency.entry.get("package").and_then(|it| it.as_str());
            let mut path = dependency.path().map(|path| join(&folder, path));

            if dependency.is_inherited()
                && let Some(shared) = workspace.and_then(|it| it.dependencies.get(dependency.name))
                && let Some(detail) = shared.detail()
            {
                renamed = detail.package.as_deref();
                path = detail.path.as_deref().map(|path| join("", path));
            }

            if renamed.unwrap_or(dependency.name) == package {
                return true;
            }
            folders.extend(path.filter(|path| !is_grader_crate(path)));
        }
    }
    false
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dependency_is_found_under_any_name_and_through_helpers() {
        let root = "[workspace.dependencies]
            alias = { package = 'proptest', version = '1' }
            helper.path = 'helper'";
        for (manifest, is_found) in [
            ("dev-dependencies.proptest = '1'", true),
            ("target.unix.dependencies.own.package = 'proptest'", true),
            ("dev-dependencies.alias.workspace = true", true),
            ("dev-dependencies.helper.workspace = true", true),
            ("dev-dependencies.helper.path = '../helper'", true),
            ("dev-dependencies.quickcheck = '1'", false),
        ] {
            let manifests = [
                ("Cargo.toml", root),
                ("helper/Cargo.toml", "dependencies.proptest = '1'"),
                ("ex/Cargo.toml", manifest),
            ];
            let files = manifests.map(|(path, text)| (path.to_owned(), text.as_bytes().into()));
            let course = Course::new(files.into(), crate::Origin::Embedded);

            let folders = vec!["ex".to_owned()];
            assert_eq!(depends_on(&course, folders, "proptest"), is_found);
        }
    }
}
