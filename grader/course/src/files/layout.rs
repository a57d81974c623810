//! The paths that make up a course.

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

#[cfg(test)]
mod tests {
    use moulinette_host::permissions::write;

    #[test]
    fn a_course_has_its_sources_and_data_and_no_clutter() {
        let kept = [
            "cases/1.in/.hidden",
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
