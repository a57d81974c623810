//! Keeps drafts apart from the checks that count.
//!
//! A *draft* is a `#[check]` in `checks.rs` that names no requirement. Drafts are taken out when a
//! course is read, so no mark, report or handout can depend on one, even if it does not compile.
//! [`Course::with_drafts`] returns a second course, whose hidden checks are the drafts.

use std::collections::{BTreeMap, BTreeSet};

use proc_macro2::TokenStream;

use super::checks::path;
use super::discovery::starts_with_requirement;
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

/// The drafts of one exercise.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Drafts {
    /// The names of their functions. Empty if the file cannot be split into tokens.
    pub names: Vec<String>,
    /// The text of `checks.rs` without its other checks. Each line keeps its number.
    text: String,
}

/// Removes the drafts from `files`, and returns them. A file with only drafts is removed entirely.
pub(super) fn take(files: &mut Tree) -> BTreeMap<ExerciseId, Drafts> {
    let ids: Vec<ExerciseId> = files.keys().filter_map(|path| exercise_of(path)).collect();

    let mut taken = BTreeMap::new();
    for id in ids {
        let path = path(&id);
        let Some((accepted, drafts)) = split(&String::from_utf8_lossy(&files[&path])) else {
            continue;
        };

        match accepted {
            Some(text) => files.insert(path, text.into_bytes().into()),
            None => files.remove(&path),
        };
        taken.insert(id, drafts);
    }
    taken
}

/// Makes `drafts` the only checks of their exercises. Those of other exercises are expanded already,
/// so their `checks.rs` is removed.
pub(super) fn put_back(files: &mut Tree, drafts: &BTreeMap<ExerciseId, Drafts>) {
    files.retain(|path, _| {
        let components: Vec<&str> = path.splitn(4, '/').collect();
        let ["exercises", exercise, entry, ..] = components[..] else {
            return true;
        };

        let has_drafts = drafts.keys().any(|id| id.as_str() == exercise);
        let is_replaced = has_drafts && JUDGE_SOURCES.contains(&entry);
        !is_replaced && entry != "checks.rs"
    });

    for (id, drafts) in drafts {
        files.insert(path(id), drafts.text.clone().into_bytes().into());
    }
}

impl Course {
    /// Returns the names of an exercise's drafts, or `None` if it has none. The list is empty if a
    /// syntax error hides the names.
    pub fn draft_names(&self, id: &ExerciseId) -> Option<&[String]> {
        Some(&self.drafts.get(id)?.names)
    }
}

fn exercise_of(path: &str) -> Option<ExerciseId> {
    let name = path
        .strip_prefix("exercises/")?
        .strip_suffix("/checks.rs")?;
    let id: ExerciseId = name.parse().ok()?;
    (id.as_str() == name).then_some(id)
}

/// Splits the `text` of a `checks.rs` into the text with the checks that count, if there are any,
/// and the drafts. Returns `None` if there is no draft.
fn split(text: &str) -> Option<(Option<String>, Drafts)> {
    let Ok(tokens) = text.parse::<TokenStream>() else {
        return split_unbalanced(text);
    };

    let items = items::read(tokens);
    let drafts: Vec<&Item> = items.iter().filter(|it| it.role == Role::Draft).collect();
    if drafts.is_empty() {
        return None;
    }

    let of_drafts = needed_by(&items, Role::Draft);
    let of_accepted = needed_by(&items, Role::Accepted);
    let accepted = (!of_accepted.is_empty()).then(|| {
        let patches = remove(text, &items, &(&of_drafts - &of_accepted));
        source_edit::patch(text, patches).trim_end().to_owned() + "\n"
    });

    // A judge only runs checks that name a requirement.
    let mut patches = remove(text, &items, &(&of_accepted - &of_drafts));
    for draft in &drafts {
        let start = draft.bytes.start;
        patches.push((start..start, "#[doc = \"R1: a draft.\"] ".to_owned()));
    }

    let drafts = Drafts {
        names: drafts.iter().map(|draft| draft.name.clone()).collect(),
        text: source_edit::patch(text, patches),
    };
    Some((accepted, drafts))
}

/// Like [`split`], for a file with a stray bracket or quote. Returns `None` unless the paragraphs
/// that have the mistake are drafts, or nothing in the file names a requirement.
fn split_unbalanced(text: &str) -> Option<(Option<String>, Drafts)> {
    let drafts = Drafts {
        names: Vec::new(),
        text: text.to_owned(),
    };
    if !has_requirement(text) {
        return Some((None, drafts));
    }

    let mut paragraphs: Vec<String> = Vec::new();
    for part in text.split_inclusive("\n\n") {
        match paragraphs.last_mut() {
            Some(last) if part.starts_with([' ', '\t']) => *last += part,
            _ => paragraphs.push(part.to_owned()),
        }
    }
    for paragraph in &mut paragraphs {
        let is_draft = paragraph.contains("#[check") && !has_requirement(paragraph);
        if is_draft && paragraph.parse::<TokenStream>().is_err() {
            *paragraph = source_edit::instead(paragraph, "", "");
        }
    }

    let rest = paragraphs.concat();
    rest.parse::<TokenStream>().ok()?;
    match split(&rest) {
        Some((accepted, _)) => Some((accepted, drafts)),
        None => Some((Some(rest.trim_end().to_owned() + "\n"), drafts)),
    }
}

fn has_requirement(text: &str) -> bool {
    let mut comments = text.lines().filter_map(|line| line.split_once("///"));
    comments.any(|(_, comment)| starts_with_requirement(comment))
}

/// Returns the patches that replace the items at `indices` with empty lines.
fn remove(text: &str, items: &[Item], indices: &BTreeSet<usize>) -> Vec<Patch> {
    let mut patches = Vec::new();
    for index in indices {
        let bytes = items[*index].bytes.clone();
        let empty_lines = source_edit::instead(&text[bytes.clone()], "", "");
        patches.push((bytes, empty_lines));
    }
    patches
}

/// Returns the indices of the items that have `role`, and of the helpers that they mention,
/// directly or not.
fn needed_by(items: &[Item], role: Role) -> BTreeSet<usize> {
    let mut needed = BTreeSet::new();
    let mut pending: Vec<usize> = (0..items.len()).collect();
    pending.retain(|index| items[*index].role == role);

    while let Some(index) = pending.pop() {
        if !needed.insert(index) {
            continue;
        }
        for (other, item) in items.iter().enumerate() {
            if item.role == Role::Helper && items[index].words.contains(&item.name) {
                pending.push(other);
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

        let (accepted, drafts) = split(&format!("{ACCEPTED}{DRAFT}")).unwrap();
        assert_eq!(accepted.as_deref(), Some(ACCEPTED));
        assert_eq!(drafts.names, ["stacks"]);
        assert!(!drafts.text.contains("sorts"));
        assert!(drafts.text.contains("fn small") && drafts.text.contains("fn pop"));
    }

    #[test]
    fn splitting_keeps_line_numbers() {
        let text = format!("{DRAFT}{}", ACCEPTED.trim_start_matches("//! Checks."));
        let line_of = |text: &str, word| text.lines().position(|line| line.contains(word));

        let (accepted, drafts) = split(&text).unwrap();
        let accepted = accepted.unwrap();
        assert_eq!(line_of(&accepted, "sorts"), line_of(&text, "sorts"));
        assert_eq!(
            line_of(&drafts.text, "fn small"),
            line_of(&text, "fn small")
        );
    }

    #[test]
    fn syntax_error_in_a_draft_spares_the_accepted_checks() {
        assert_eq!(split(&format!("{DRAFT}{{")).unwrap().0, None);

        for broken in ["fn f() {", "fn f(\") {}", "fn f() -> u8"] {
            let text = format!("#[check]\n{broken}\n\n/// R1: counts.\n#[check]\nfn g() {{}}\n");
            let accepted = split(&text).unwrap().0.unwrap();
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
