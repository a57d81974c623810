//! Writes a [patch](super::patch) with no more context than it needs, so that few edits of the base
//! affect it.

use std::ops::Range;

use similar::{Algorithm, DiffTag};

use super::patch::{Files, Line, find_matches};

/// The number of lines that are quoted at each end of a long removal.
const QUOTED: usize = 2;

/// The replacement of some lines. Either range may be empty.
struct Change {
    /// The indices of the lines in the original.
    removed: Range<usize>,
    /// The indices of the lines in the edited text.
    added: Range<usize>,
}

/// A hunk of a patch: changed lines with enough context to match in only one place.
struct Hunk<'a> {
    lines: Vec<Line<'a>>,
    /// The number of lines of the original file from the end of the previous hunk to the end of
    /// this hunk.
    end: usize,
}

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

/// Returns the text of the patch hunks that turn the text `original` into `edited`. A hunk has no
/// line numbers, so its lines must match in only one place after the previous hunk.
///
/// Each change gets a hunk of its own. If the lines around a change match in several places, the
/// change shares a hunk with the next change.
fn hunks(original: &str, edited: &str) -> String {
    let old: Vec<&str> = original.split_inclusive('\n').collect();
    let new: Vec<&str> = edited.split_inclusive('\n').collect();
    let changes = list_changes(&old, &new);

    let mut text = String::new();
    // The index in `old` after the previous hunk.
    let mut previous_end = 0;
    // The lines of the hunk that is being built, and the index in `old` of its first change.
    let mut body = Vec::new();
    let mut body_start = 0;
    for (index, change) in changes.iter().enumerate() {
        if body.is_empty() {
            body_start = change.removed.start;
        }

        body.extend(abridge_removed_lines(&old[change.removed.clone()]));
        body.extend(new[change.added.clone()].iter().copied().map(Line::Added));

        let next_change_start = changes
            .get(index + 1)
            .map_or(old.len(), |next| next.removed.start);

        // The unchanged lines on both sides of the body can serve as its context.
        let before = &old[previous_end..body_start];
        let after = &old[change.removed.end..next_change_start];
        let Some(hunk) = add_context(&old[previous_end..], before, &body, after) else {
            // No context makes this hunk unique, so extend it to the next change. This cannot
            // happen at the last change: a hunk that covers the whole rest of the file matches only
            // once.
            body.extend(context(after));
            continue;
        };

        text += &render(&hunk, &old, body_start);

        previous_end += hunk.end;
        body.clear();
    }
    text
}

fn list_changes(old: &[&str], new: &[&str]) -> Vec<Change> {
    let mut changes = Vec::new();
    for operation in similar::capture_diff_slices(Algorithm::RawMyers, old, new) {
        if operation.tag() != DiffTag::Equal {
            changes.push(Change {
                removed: operation.old_range(),
                added: operation.new_range(),
            });
        }
    }
    changes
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

fn context<'a>(lines: &[&'a str]) -> impl Iterator<Item = Line<'a>> {
    lines.iter().copied().map(Line::Context)
}

/// Returns a patch hunk made of `body`, the changed lines, and as few lines of context as the hunk
/// needs to match `rest` exactly once. `rest` is the original file after the previous hunk.
///
/// The context is taken from the unchanged lines `before` and `after` the body. Returns `None` if
/// even all of them do not make the match unique.
fn add_context<'a>(
    rest: &[&'a str],
    before: &[&'a str],
    body: &[Line<'a>],
    after: &[&'a str],
) -> Option<Hunk<'a>> {
    // If all of the context does not give a unique match, no smaller context does.
    let with_full_context = unique_hunk(rest, before, body, after)?;

    for total in 0..=before.len() + after.len() {
        // Try each way to share `total` lines between the two sides.
        for trailing in total.saturating_sub(before.len())..=total.min(after.len()) {
            let leading = total - trailing;
            let candidate = unique_hunk(
                rest,
                &before[before.len() - leading..],
                body,
                &after[..trailing],
            );

            // Require a letter or a digit in the matched lines. Braces and blank lines alone could
            // match in the wrong place once the original file is edited.
            if let Some(hunk) = candidate
                && hunk.lines.iter().any(matches_letter_or_digit)
            {
                return Some(hunk);
            }
        }
    }

    // No unique hunk has a letter or a digit to match, so use all of the context.
    Some(with_full_context)
}

/// Returns the hunk that consists of the changed lines `body` between the context lines `before`
/// and `after`. Returns `None` unless that hunk matches in exactly one place of `rest`, the
/// remaining lines of the original file.
fn unique_hunk<'a>(
    rest: &[&str],
    before: &[&'a str],
    body: &[Line<'a>],
    after: &[&'a str],
) -> Option<Hunk<'a>> {
    let mut lines: Vec<Line<'a>> = context(before).collect();
    lines.extend(body);
    lines.extend(context(after));

    match find_matches(rest, &lines).as_slice() {
        [only] => Some(Hunk {
            lines,
            end: only.end,
        }),
        _ => None,
    }
}

fn matches_letter_or_digit(line: &Line<'_>) -> bool {
    match line {
        Line::Context(text) | Line::Removed(text) => text.contains(char::is_alphanumeric),
        Line::Omitted(_) | Line::Added(_) => false,
    }
}

/// Returns the text of a hunk whose first change is at `old[first_change]`. Its `@@` line names the
/// function that contains the change.
fn render(hunk: &Hunk<'_>, old: &[&str], first_change: usize) -> String {
    let leading_context = hunk
        .lines
        .iter()
        .take_while(|line| matches!(line, Line::Context(_)))
        .count();

    let mut text = match enclosing_function(old, first_change - leading_context) {
        Some(function) => format!("@@ {}\n", function.trim()),
        None => "@@\n".to_owned(),
    };
    text.extend(hunk.lines.iter().map(Line::to_string));
    text
}

/// Returns the first line of the function around `lines[at]`, judging by indentation.
fn enclosing_function<'a>(lines: &[&'a str], at: usize) -> Option<&'a str> {
    // The least indentation of a `}` on the way up. A function that is indented as much has ended.
    let mut closed_indent = usize::MAX;
    for line in lines[..at].iter().rev() {
        let indent = line.len() - line.trim_start_matches(' ').len();
        let is_function = line.split_whitespace().any(|word| word == "fn") && !line.contains("//");
        let ends_on_same_line = line.trim_end().ends_with(['}', ';']);
        if is_function && !ends_on_same_line && indent < closed_indent {
            return Some(line);
        }

        if line.trim() == "}" {
            closed_indent = closed_indent.min(indent);
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::super::patch::apply;
    use super::*;

    #[test]
    fn hunks_have_the_least_context_and_omit_long_removals() {
        let original =
            "fn a() {\n    todo\n}\nfn b() {\n    todo\n}\nfn c() {\n1\n2\n3\n4\n5\n6\n} // c\n";
        assert_eq!(
            hunks(original, "fn a() {\n    done\n}\nfn b() {\n    todo\n}\n"),
            "@@\n fn a() {\n-    todo\n+    done\n@@\n-fn c() {\n-1\n~ 4 lines\n-6\n-} // c\n"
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
