//! The paths that make up a course.

use std::path::Path;

use moulinette_model::clutter;

/// The folders and files of a course, relative to its root. Sample submissions are test data, and
/// are not listed.
pub(crate) const COURSE_PARTS: &[&str] = &[
    "Cargo.toml",
    "Cargo.lock",
    "exercises",
    "reference",
    "rubrics",
    "templates",
    "grader/runner",
    "grader/judge",
];

/// Returns whether the file or folder at `path`, which starts with `root`, is left out of a course.
/// That is so for [`clutter`], except in the folders `NAME.in` and `NAME.out` of a case, where a
/// program may need files of any name.
pub fn is_ignored(root: &Path, path: &Path) -> bool {
    if !clutter::is_clutter(root, path) {
        return false;
    }

    let relative = path.strip_prefix(root).unwrap_or(path);
    let mut extensions = relative.ancestors().skip(1).filter_map(|it| it.extension());
    let is_in_case = extensions.any(|extension| extension == "in" || extension == "out");
    // macOS leaves this file in every folder that was looked at.
    !is_in_case || path.ends_with(".DS_Store")
}

#[cfg(test)]
mod tests {
    use moulinette_host::permissions::write;

    #[test]
    fn a_course_has_its_sources_and_data_and_no_clutter() {
        let kept = [
            "cases/1.in/notes~",
            "cases/1.in/target/file",
            "code/target/mod.rs",
            "src/inner/Cargo.toml",
            "src/target/arm.rs",
            "tests/data/store.bak",
            "tests/data/target/file",
        ];
        let ignored = [
            "#lab.toml#",
            "__MACOSX/file",
            "lab/.verified.lock",
            "lab.toml~",
            "node_modules/file",
            "src/.lib.rs.swp",
            "src/inner/target/debug/file",
            "src/lib.rs.orig",
            "target/debug/file",
            "tests/target/CACHEDIR.TAG",
        ];
        let folder = tempfile::tempdir().unwrap();
        // The names of the root and of the folders above the root do not matter.
        let root = folder.path().join("src/course.in/target");
        for file in kept.iter().chain(&ignored) {
            write(&root.join(file), "").unwrap();
        }
        std::os::unix::fs::symlink("ada@host.1", root.join(".#lab.toml")).unwrap();

        let files = crate::read_tree(&root, &root).unwrap();
        assert_eq!(Vec::from_iter(files.keys()), kept);
    }
}
