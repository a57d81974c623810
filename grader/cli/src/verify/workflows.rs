//! Compares the release of Rust that `verify` uses with the release that a course's workflows name.

use moulinette_course::Origin;
use moulinette_engine::grade::Grader;
use moulinette_host::toolchain::pinned;

/// The path of each workflow that `new course` writes, and the text before its release of Rust.
const WORKFLOWS: [(&str, &str); 2] = [
    (".github/workflows/course.yml", "RUST_RELEASE:"),
    (".gitlab-ci.yml", "image: rust:"),
];

/// Returns a line for the author if a workflow names another release than `grader` uses.
pub(super) fn compare_rust(grader: &Grader) -> Option<String> {
    let Origin::Directory(root) = grader.env.course.origin() else {
        return None;
    };
    let own = pinned::release(grader.env.toolchain.version());

    for (path, key) in WORKFLOWS {
        let text = fs_err::read_to_string(root.join(path)).unwrap_or_default();
        if let Some(named) = find_other_release(&text, key, own) {
            return Some(format!(
                "note: this is Rust {own}, but the workflow {path} names {named}; records hold for both"
            ));
        }
    }
    None
}

/// Returns a release that follows `key` in a line of `workflow`, and that does not cover `own`.
fn find_other_release<'w>(workflow: &'w str, key: &str, own: &str) -> Option<&'w str> {
    for line in workflow.lines() {
        let Some(value) = line.trim_start().strip_prefix(key) else {
            continue;
        };

        // A name such as `stable` has no digits, and `1.95` stands for each of its patches.
        let value = value.trim_start_matches([' ', '"', '\'']);
        let named = value
            .split(|c: char| !c.is_ascii_digit() && c != '.')
            .next()?;
        let covers_own = format!("{own}.").starts_with(&format!("{named}."));
        if !named.is_empty() && !covers_own {
            return Some(named);
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_number_that_does_not_cover_the_own_release_differs() {
        for (line, other) in [
            ("  rust: \"1.96.1\"", None),
            ("  rust:1.96-slim", None),
            ("  rust: stable", None),
            ("# rust: 1.95.0", None),
            ("  rust: '1.95.0'", Some("1.95.0")),
            ("  rust:1.9", Some("1.9")),
        ] {
            assert_eq!(find_other_release(line, "rust:", "1.96.1"), other, "{line}");
        }
    }
}
