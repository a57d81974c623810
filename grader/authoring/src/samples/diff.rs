//! Writes a [patch](super::patch) with little context, so that few edits of the base affect it.

use similar::{Algorithm, DiffOp, DiffTag, TextDiff};

use super::patch::{Files, Line, find_matches};

/// The number of lines that are quoted at each end of a long removal.
const QUOTED: usize = 2;

/// Returns the text of a `sample.patch` that turns the files `base` into the files `edited`.
/// `base_name` is the name by which the patch refers to `base`, such as `reference`.
pub fn diff(base_name: &str, base: &Files, edited: &Files) -> String {
    let mut patch = format!("Base: {base_name}\n");
    for path in base.keys() {
        if !edited.contains_key(path) {
            patch += &format!("Delete: {path}\n");
        }
    }
    patch.push('\n');

    for (path, text) in edited {
        match base.get(path) {
            Some(original) if original == text => {}
            Some(original) => {
                patch += &format!("--- a/{path}\n+++ b/{path}\n");
                patch += &hunks(original, text);
            }
            None => {
                patch += &format!("--- /dev/null\n+++ b/{path}\n");
                patch += &hunks("", text);
            }
        }
    }
    patch
}

/// Returns the text of the patch hunks that turn the text `original` into `edited`.
fn hunks(original: &str, edited: &str) -> String {
    let old: Vec<&str> = original.split_inclusive('\n').collect();
    let new: Vec<&str> = edited.split_inclusive('\n').collect();
    let diff = TextDiff::configure()
        .algorithm(Algorithm::RawMyers)
        .diff_slices(&old, &new);

    // The loop ends, because a hunk that covers the whole file matches only once.
    let mut context_lines = 1;
    loop {
        let groups = diff.grouped_ops(context_lines);
        if let Some(text) = render_if_unambiguous(&groups, &old, &new) {
            return text;
        }
        context_lines += 1;
    }
}

/// Returns the text of a hunk for each of the `groups`. A hunk has no line numbers, so the result
/// is `None` unless each hunk matches in only one place after the previous hunk.
fn render_if_unambiguous(groups: &[Vec<DiffOp>], old: &[&str], new: &[&str]) -> Option<String> {
    let mut text = String::new();
    let mut rest = old;
    for group in groups {
        let mut hunk = Vec::new();
        for operation in group {
            let old_lines = &old[operation.old_range()];
            if operation.tag() == DiffTag::Equal {
                hunk.extend(old_lines.iter().copied().map(Line::Context));
            } else {
                hunk.extend(abridge_removed_lines(old_lines));
                hunk.extend(new[operation.new_range()].iter().copied().map(Line::Added));
            }
        }

        let [only_match] = &find_matches(rest, &hunk)[..] else {
            return None;
        };
        rest = &rest[only_match.end..];

        text += "@@\n";
        text.extend(hunk.iter().map(Line::to_string));
    }
    Some(text)
}

/// Returns the lines of a hunk that remove `lines`. The middle of a long removal is only counted.
fn abridge_removed_lines<'a>(lines: &[&'a str]) -> Vec<Line<'a>> {
    let mut removal: Vec<_> = lines.iter().copied().map(Line::Removed).collect();
    if lines.len() > 3 * QUOTED {
        let middle = QUOTED..lines.len() - QUOTED;
        let omitted = Line::Omitted(middle.len());
        removal.splice(middle, [omitted]);
    }
    removal
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::super::patch::apply;
    use super::*;

    #[test]
    fn hunks_have_little_context_and_omit_long_removals() {
        let original =
            "fn a() {\n    todo\n}\nfn b() {\n    todo\n}\nfn c() {\n1\n2\n3\n4\n5\n6\n} // c\n";
        assert_eq!(
            hunks(original, "fn a() {\n    done\n}\nfn b() {\n    todo\n}\n"),
            "@@\n fn a() {\n-    todo\n+    done\n }\n@@\n }\n-fn c() {\n-1\n~ 4 lines\n-6\n-} // c\n"
        );
    }

    proptest! {
        #[test]
        fn a_patch_turns_the_base_into_the_edited_files(
            [base, edited] in prop::array::uniform2(
                prop::collection::btree_map("[ab]", "((a|b|\\}|@@|-- a|~ 2 lines|)\n){0,24}a?", 0..3)
            )
        ) {
            let patch = diff("perfect", &base, &edited);
            prop_assert_eq!(apply(base, &patch), Ok(edited), "{}", patch);
        }
    }
}
