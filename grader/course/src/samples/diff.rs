//! Writes a [patch](super::patch) with no more context than it needs, so that few edits of the base
//! affect it.

use similar::{Algorithm, DiffTag};

use super::patch::{Files, Line, matches};

/// The number of lines that are quoted at each end of a long removal.
const QUOTED: usize = 2;

/// Returns the patch that turns `base`, which is called `base_name`, into `edited`.
pub fn diff(base_name: &str, base: &Files, edited: &Files) -> String {
    let mut patch = format!("Base: {base_name}\n");
    for path in base.keys().filter(|path| !edited.contains_key(*path)) {
        patch += &format!("Delete: {path}\n");
    }
    patch.push('\n');
    for (path, text) in edited
        .iter()
        .filter(|(path, text)| base.get(*path) != Some(text))
    {
        let original = base.get(path);
        let name = original.map_or("/dev/null".to_owned(), |_| format!("a/{path}"));
        patch += &format!("--- {name}\n+++ b/{path}\n");
        patch += &hunks(original.map_or("", String::as_str), text);
    }
    patch
}

fn hunks(original: &str, edited: &str) -> String {
    let [old, new] = [original, edited].map(|text| text.split_inclusive('\n').collect::<Vec<_>>());
    let operations = similar::capture_diff_slices(Algorithm::RawMyers, &old, &new);
    let changes = operations
        .iter()
        .filter(|change| change.tag() != DiffTag::Equal);
    let mut changes = changes
        .map(|change| (change.old_range(), change.new_range()))
        .peekable();
    // `done` is the end of the previous hunk in `old`, and `start` that of the first change in `body`.
    let (mut text, mut done, mut start, mut body) = (String::new(), 0, 0, Vec::new());
    while let Some((removed, added)) = changes.next() {
        if body.is_empty() {
            start = removed.start;
        }
        body.extend(removal(&old[removed.clone()]));
        body.extend(new[added].iter().copied().map(Line::Added));
        let after = &old[removed.end..changes.peek().map_or(old.len(), |(next, _)| next.start)];
        let Some((hunk, end)) = add_context(&old[done..], start - done, &body, after) else {
            // The hunk goes on to the next change. There is one, since the rest of a file matches once.
            body.extend(after.iter().copied().map(Line::Context));
            continue;
        };
        let leading = hunk
            .iter()
            .take_while(|line| matches!(line, Line::Context(_)))
            .count();
        text += format!("@@ {}", enclosing_function(&old, start - leading).trim()).trim_end();
        text.push('\n');
        text.extend(hunk.iter().map(Line::to_string));
        done += end;
        body.clear();
    }
    text
}

fn removal<'a>(lines: &[&'a str]) -> Vec<Line<'a>> {
    let mut removal: Vec<_> = lines.iter().copied().map(Line::Removed).collect();
    if lines.len() > 3 * QUOTED {
        removal.splice(
            QUOTED..lines.len() - QUOTED,
            [Line::Omitted(lines.len() - 2 * QUOTED)],
        );
    }
    removal
}

/// Returns the shortest hunk around `body` that matches `rest` once, and the end of that match.
/// `body` begins at `rest[start]`, and the unchanged lines `after` follow it.
fn add_context<'a>(
    rest: &[&'a str],
    start: usize,
    body: &[Line<'a>],
    after: &[&'a str],
) -> Option<(Vec<Line<'a>>, usize)> {
    let locate = |leading: usize, trailing: usize| {
        let mut hunk: Vec<_> = rest[start - leading..start]
            .iter()
            .copied()
            .map(Line::Context)
            .collect();
        hunk.extend(body);
        hunk.extend(after[..trailing].iter().copied().map(Line::Context));
        match matches(rest, &hunk).collect::<Vec<_>>()[..] {
            [(_, end)] => Some((hunk, end)),
            _ => None,
        }
    };
    // Braces and blank lines alone could match by accident after an edit of the base.
    let quotes_a_word = |line: &Line<'_>| match line {
        Line::Context(text) | Line::Removed(text) => text.contains(char::is_alphanumeric),
        Line::Omitted(_) | Line::Added(_) => false,
    };
    let longest = locate(start, after.len())?;
    let sizes = (0..=start + after.len()).flat_map(|total| {
        (total.saturating_sub(start)..=total.min(after.len()))
            .map(move |trailing| (total - trailing, trailing))
    });
    let mut unique = sizes.filter_map(|(leading, trailing)| locate(leading, trailing));
    unique
        .find(|(hunk, _)| hunk.iter().any(quotes_a_word))
        .or(Some(longest))
}

/// Returns the first line of the function around `lines[at]`, judging by indentation, or else "".
fn enclosing_function<'a>(lines: &[&'a str], at: usize) -> &'a str {
    let indent = |line: &str| line.len() - line.trim_start_matches(' ').len();
    let mut depth = usize::MAX;
    for line in lines[..at]
        .iter()
        .rev()
        .filter(|line| !line.trim().is_empty())
    {
        let is_function = line.split_whitespace().any(|word| word == "fn") && !line.contains("//");
        if is_function && indent(line) < depth && !line.trim_end().ends_with(['}', ';']) {
            return line;
        }
        if line.trim() == "}" {
            depth = depth.min(indent(line));
        }
    }
    ""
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
