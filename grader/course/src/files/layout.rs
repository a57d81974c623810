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

/// Returns whether the file or folder at this relative `path` is left out of a course. That is so
/// for hidden files and for `target`, except in the folders `NAME.in` and `NAME.out` of a case,
/// where a program may need files of any name.
pub fn is_ignored(path: &std::path::Path) -> bool {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    if name != "target" && !name.starts_with('.') {
        return false;
    }

    let mut extensions = path.ancestors().skip(1).filter_map(|it| it.extension());
    let is_in_case = extensions.any(|extension| extension == "in" || extension == "out");
    // macOS leaves this file in every folder that was looked at.
    !is_in_case || name == ".DS_Store"
}
