//! Keeps drafts apart from the checks that count.
//!
//! A *draft* is a `#[check]` in `checks.rs` that names no requirement. The other checks are
//! *accepted*. Drafts are taken out when a course is read, so no mark, report or handout can depend
//! on a draft, even if the draft does not compile. [`Course::with_drafts`] returns a second course,
//! whose hidden checks are the drafts.

use std::collections::{BTreeMap, BTreeSet};

use proc_macro2::TokenStream;

use super::checks::path;
use super::discovery::starts_with_requirement;
use super::files::Drafts;
use super::source_edit::{self, Patch};
use super::{Course, Tree};
use items::{Item, Role};
use moulinette_model::ids::ExerciseId;

mod items;

/// The files and folders of `exercises/ID/` that a judge is built from.
const JUDGE_SOURCES: [&str; 9] = [
    "Cargo.toml",
    "driver",
    "driver.rs",
    "judge",
    "judge.rs",
    "main.rs",
    "protocol",
    "protocol.rs",
    "workload.rs",
];

/// The doc comment that drafts get in their own course, because a judge only runs checks that name
/// a requirement.
const PLACEHOLDER_HEADER: &str = "#[doc = \"R1: a draft.\"] ";

/// A `checks.rs` that was separated into its drafts and its accepted checks, which are the checks
/// that count.
#[derive(Debug, PartialEq, Eq)]
struct Split {
    /// The text of the file without the drafts. `None` if no check or budget remains.
    accepted: Option<String>,
    drafts: Drafts,
}

/// Removes the drafts from every `checks.rs` in `files`, and returns the drafts by exercise. A file
/// with only drafts is removed entirely.
pub(super) fn take(files: &mut Tree) -> BTreeMap<ExerciseId, Drafts> {
    let ids: Vec<ExerciseId> = files.keys().filter_map(|path| exercise_of(path)).collect();

    let mut drafts_by_exercise = BTreeMap::new();
    for id in ids {
        let path = path(&id);
        let Some(Split { accepted, drafts }) = split(&String::from_utf8_lossy(&files[&path]))
        else {
            continue;
        };

        match accepted {
            Some(text) => files.insert(path, text.into_bytes().into()),
            None => files.remove(&path),
        };
        drafts_by_exercise.insert(id, drafts);
    }
    drafts_by_exercise
}

/// Changes `files` so that each exercise in `drafts` has its drafts as its only hidden checks. The
/// caller must then generate the judges of these exercises again.
pub(super) fn put_back(files: &mut Tree, drafts: &BTreeMap<ExerciseId, Drafts>) {
    files.retain(|path, _| {
        let components: Vec<&str> = path.splitn(4, '/').collect();
        let ["exercises", exercise, entry, ..] = components[..] else {
            return true;
        };

        // An exercise with drafts loses its judge. Any other exercise keeps the files that were
        // generated from its `checks.rs`, so that file need not be expanded again.
        let has_drafts = drafts.keys().any(|id| id.as_str() == exercise);
        let is_replaced = has_drafts && JUDGE_SOURCES.contains(&entry);
        !is_replaced && entry != "checks.rs"
    });

    for (id, drafts) in drafts {
        files.insert(path(id), drafts.text.clone().into_bytes().into());
    }
}

impl Course {
    /// Returns the names of an exercise's drafts, or `None` if the exercise has no drafts. The list
    /// is empty if a syntax error hides the names.
    pub fn draft_names(&self, id: &ExerciseId) -> Option<&[String]> {
        Some(&self.drafts.get(id)?.names)
    }
}

/// Returns the ID in a path `exercises/ID/checks.rs`, if the ID is valid exactly as written.
fn exercise_of(path: &str) -> Option<ExerciseId> {
    let name = path
        .strip_prefix("exercises/")?
        .strip_suffix("/checks.rs")?;
    let id: ExerciseId = name.parse().ok()?;
    (id.as_str() == name).then_some(id)
}

/// Separates the `text` of a `checks.rs` into two versions of the file: one with the drafts, and
/// one with the *accepted* checks and budgets, which count for points. Returns `None` if there is
/// no draft.
///
/// Each version has empty lines in place of the removed items, so line numbers stay the same.
fn split(text: &str) -> Option<Split> {
    let Ok(tokens) = text.parse::<TokenStream>() else {
        // The file has a stray bracket or quote, so it must be split by its layout.
        return split_unbalanced(text);
    };

    let items = items::read(tokens);
    let drafts: Vec<&Item> = items.iter().filter(|it| it.role == Role::Draft).collect();
    if drafts.is_empty() {
        return None;
    }

    // Each version loses the items that only the other version needs. The sets hold indices into
    // `items`: the checks themselves, and the other items that the checks use.
    let needed_by_drafts = needed_by(&items, Role::Draft);
    let needed_by_accepted = needed_by(&items, Role::Accepted);
    let only_for_drafts = &needed_by_drafts - &needed_by_accepted;
    let only_for_accepted = &needed_by_accepted - &needed_by_drafts;

    let mut accepted = None;
    if !needed_by_accepted.is_empty() {
        let patches = blank_out(text, &items, &only_for_drafts);
        accepted = Some(without_trailing_lines(&source_edit::patch(text, patches)));
    }

    // Build the version with the drafts. A judge only runs checks that name a requirement, so each
    // draft gets a placeholder doc comment with a requirement.
    let mut patches = blank_out(text, &items, &only_for_accepted);
    for draft in &drafts {
        let start = draft.bytes.start;
        patches.push((start..start, PLACEHOLDER_HEADER.to_owned()));
    }
    let drafts = Drafts {
        names: drafts.iter().map(|draft| draft.name.clone()).collect(),
        text: source_edit::patch(text, patches),
    };

    Some(Split { accepted, drafts })
}

/// Like [`split`], separates the `text` of a `checks.rs` into its drafts and its *accepted* checks,
/// which count for points. This variant handles a file that cannot be read as tokens because of a
/// stray bracket or quote.
///
/// The accepted checks are rescued if the mistake is in a draft. Otherwise this returns `None`, so
/// that the mistake stays in the course and is reported as an error.
fn split_unbalanced(text: &str) -> Option<Split> {
    // The drafts keep the mistake, which is reported when they are run.
    let drafts = Drafts {
        names: Vec::new(),
        text: text.to_owned(),
    };

    // An accepted check names a requirement in its doc comment, so a file without any requirement
    // has no accepted check.
    if !has_requirement(text) {
        return Some(Split {
            accepted: None,
            drafts,
        });
    }

    let repaired = without_unbalanced_drafts(text);
    let is_balanced = repaired.parse::<TokenStream>().is_ok();
    if !is_balanced {
        return None;
    }

    // The file may also have drafts without a mistake.
    let accepted = match split(&repaired) {
        Some(halves) => halves.accepted,
        None => Some(without_trailing_lines(&repaired)),
    };
    Some(Split { accepted, drafts })
}

/// Returns `text` with empty lines in place of each draft that cannot be split into tokens, as
/// happens with an unbalanced bracket or quote.
fn without_unbalanced_drafts(text: &str) -> String {
    // Without tokens, only the layout shows where an item ends. A new item starts after a blank
    // line, unless the next line is indented.
    let mut item_texts: Vec<String> = Vec::new();
    for paragraph in text.split_inclusive("\n\n") {
        match item_texts.last_mut() {
            Some(last) if paragraph.starts_with([' ', '\t']) => *last += paragraph,
            _ => item_texts.push(paragraph.to_owned()),
        }
    }

    for item_text in &mut item_texts {
        let is_draft = item_text.contains("#[check") && !has_requirement(item_text);
        if is_draft && item_text.parse::<TokenStream>().is_err() {
            *item_text = source_edit::instead(item_text, "", "");
        }
    }
    item_texts.concat()
}

/// Removes the empty lines at the end of `text`. Appending a draft to a file then leaves the
/// accepted text unchanged, so that cached results stay valid.
fn without_trailing_lines(text: &str) -> String {
    format!("{}\n", text.trim_end())
}

/// Returns whether any doc comment in `text` starts with a requirement.
fn has_requirement(text: &str) -> bool {
    let mut comments = text.lines().filter_map(|line| line.split_once("///"));
    comments.any(|(_, comment)| starts_with_requirement(comment))
}

/// Returns the patches that replace the items at `indices` with empty lines.
fn blank_out(text: &str, items: &[Item], indices: &BTreeSet<usize>) -> Vec<Patch> {
    let mut patches = Vec::new();
    for index in indices {
        let bytes = items[*index].bytes.clone();
        let empty_lines = source_edit::instead(&text[bytes.clone()], "", "");
        patches.push((bytes, empty_lines));
    }
    patches
}

/// Returns the indices of the items that have `role`, and of the supporting items, such as
/// functions and types, that these items mention directly or indirectly.
fn needed_by(items: &[Item], role: Role) -> BTreeSet<usize> {
    let mut needed = BTreeSet::new();
    let mut pending: Vec<usize> = (0..items.len()).collect();
    pending.retain(|index| items[*index].role == role);

    while let Some(index) = pending.pop() {
        if !needed.insert(index) {
            continue;
        }

        let mentioned = &items[index].identifiers;
        for (other_index, other) in items.iter().enumerate() {
            if other.role == Role::Helper && mentioned.contains(&other.name) {
                pending.push(other_index);
            }
        }
    }
    needed
}

#[cfg(test)]
mod tests {
    use super::*;

    const ACCEPTED: &str = "//! Checks.
use lists::Stack;

/// R1: sorted.
#[check(n = small())]
fn sorts(n: u8) -> u8 { n }

fn small() -> Range<u8> { 0..5 }
";

    const DRAFT: &str = "
/// Draft: a stack.
#[check(n = large())]
fn stacks(n: u8) -> lists::Stack<u8> { let = ; }

#[operations]
impl<'a> lists::Stack<u8> { fn pop(&mut self) -> u8; }

pub(crate) fn large() -> Range<u8> { small() }
";

    #[test]
    fn appending_a_draft_leaves_the_accepted_text_unchanged() {
        assert_eq!(split(ACCEPTED), None);

        let Split { accepted, drafts } = split(&format!("{ACCEPTED}{DRAFT}")).unwrap();
        assert_eq!(accepted.as_deref(), Some(ACCEPTED));
        assert_eq!(drafts.names, ["stacks"]);
        assert!(!drafts.text.contains("sorts"));
        assert!(drafts.text.contains("fn small") && drafts.text.contains("fn pop"));
    }

    #[test]
    fn splitting_keeps_line_numbers() {
        let text = format!("{DRAFT}{}", ACCEPTED.trim_start_matches("//! Checks."));
        let line_of = |text: &str, word| text.lines().position(|line| line.contains(word));

        let Split { accepted, drafts } = split(&text).unwrap();
        let accepted = accepted.unwrap();
        assert_eq!(line_of(&accepted, "sorts"), line_of(&text, "sorts"));
        assert_eq!(
            line_of(&drafts.text, "fn small"),
            line_of(&text, "fn small")
        );
    }

    #[test]
    fn syntax_error_in_a_draft_spares_the_accepted_checks() {
        assert_eq!(split(&format!("{DRAFT}{{")).unwrap().accepted, None);

        for broken in ["fn f() {", "fn f(\") {}", "fn f() -> u8"] {
            let text = format!("#[check]\n{broken}\n\n/// R1: counts.\n#[check]\nfn g() {{}}\n");
            let accepted = split(&text).unwrap().accepted.unwrap();
            assert_eq!(accepted.trim(), "/// R1: counts.\n#[check]\nfn g() {}");
        }
    }

    #[test]
    fn syntax_error_in_an_accepted_check_is_not_hidden() {
        let text = ACCEPTED.replace("{ n }", "{ n") + DRAFT;
        assert_eq!(split(&text), None);
    }

    #[test]
    fn requirement_in_any_line_accepts_a_draft() {
        let text = "/// Draft: a sum.\n/// R1: it adds.\n#[check]\nfn sums() -> u8 { 1 }";
        assert_eq!(split(text), None);
    }
}
