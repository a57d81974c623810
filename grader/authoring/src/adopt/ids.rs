//! Derives distinct exercise IDs from the names of packages and folders.
//!
//! | Package | Folder | ID | Reason |
//! |---|---|---|---|
//! | `queue` | `part1/03_queue` | `queue` | No other starter has this package |
//! | `store` | `week 1/lab` | `week-1-lab` | Others have this package, and a folder `lab` too |
//! | `store` | `2/lab` | `ex-2-lab` | `2-lab` is not a valid ID |

use std::collections::BTreeSet;
use std::path::Path;

use super::crates::Pair;
use moulinette_model::ids::{ExerciseId, MAX_EXERCISE_CHARS};

/// The names by which an exercise is found in a submission.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Name {
    pub(super) id: ExerciseId,
    /// The folder in which students submit the exercise. This is the fewest last components of the
    /// starter's path that tell it from all other starters. `None` if that folder has the name of
    /// the ID.
    pub(super) folder: Option<String>,
}

/// The Cargo package name and the folder of a starter, from which the exercise's ID is derived.
#[derive(Clone, Copy)]
struct Starter<'a> {
    package: &'a str,
    /// The starter's path below the folder that `--starters` names. It is empty if that folder is
    /// the starter.
    folder: &'a str,
}

/// Returns a distinct exercise ID, with the folder for submissions, for each of the `pairs` of
/// starter and solution, in order. Both are derived from the starter.
pub(super) fn assign(pairs: &[Pair]) -> Vec<Name> {
    let mut starters = Vec::new();
    for Pair { starter, .. } in pairs {
        starters.push(Starter {
            package: &starter.package.name,
            folder: &starter.folder,
        });
    }
    names(&starters)
}

/// Returns an exercise ID for each of the `starters`: its Cargo package name, if that is unique and
/// a valid ID, and otherwise a name made from its folder.
fn names(starters: &[Starter<'_>]) -> Vec<Name> {
    let mut taken = BTreeSet::new();
    let mut names = Vec::new();
    for starter in starters {
        let tail = unique_tail(starter.folder, starters);
        let id = free_id(
            preferred_name(starter.package, tail, starters),
            tail,
            &taken,
        );
        taken.insert(id.crate_name());

        let needs_folder = !tail.is_empty() && tail != id.as_str();
        let folder = needs_folder.then(|| tail.to_owned());
        names.push(Name { id, folder });
    }
    names
}

/// Returns the shortest end of the path `folder` that the folder of no other starter ends with:
/// `week1/lab` for `2024/week1/lab` if there is also a `2024/week2/lab`.
fn unique_tail<'f>(folder: &'f str, starters: &[Starter<'_>]) -> &'f str {
    for (slash, _) in folder.rmatch_indices('/') {
        let tail = &folder[slash + 1..];
        let owners = starters
            .iter()
            .filter(|starter| Path::new(starter.folder).ends_with(tail))
            .count();
        if owners == 1 {
            return tail;
        }
    }
    folder
}

/// Chooses the name from which to make a starter's ID: its Cargo `package` name, or `tail`, the
/// shortest end of its path that is unique. The path wins if several `starters` have that package
/// name, or if the two names differ only in `-` and `_`.
fn preferred_name<'n>(package: &'n str, tail: &'n str, starters: &[Starter<'_>]) -> &'n str {
    if tail.is_empty() {
        return package;
    }

    let owners = starters
        .iter()
        .filter(|starter| starter.package == package)
        .count();
    let is_same_name = tail.replace('-', "_") == package.replace('-', "_");
    if owners > 1 || is_same_name {
        tail
    } else {
        package
    }
}

/// Returns the first candidate that is a valid exercise ID, and whose crate name is not in `taken`.
/// For the `preferred` name `lab`, the candidates are `lab`, the fallback name `tail`, `ex-lab`,
/// `ex-lab-1`, `ex-lab-2` and so on.
fn free_id(preferred: &str, tail: &str, taken: &BTreeSet<String>) -> ExerciseId {
    let stem = slug(preferred);
    let plain = [stem.clone(), slug(tail), format!("ex-{stem}")];

    // Only the end of a long stem is kept, because paths differ there.
    let max_stem_length = MAX_EXERCISE_CHARS - "ex--9999".len();
    let short_stem = &stem[stem.len().saturating_sub(max_stem_length)..];
    let numbered = (1..).map(|number| format!("ex-{short_stem}-{number}"));

    for candidate in plain.into_iter().chain(numbered) {
        if let Ok(id) = candidate.parse::<ExerciseId>()
            && !taken.contains(&id.crate_name())
        {
            return id;
        }
    }
    unreachable!("the numbers do not end")
}

/// Joins the words of `text` with hyphens, in ASCII: `Zurich-lab_1` for `Zürich/lab_1`.
fn slug(text: &str) -> String {
    let ascii = deunicode::deunicode(text);
    let words: Vec<&str> = ascii
        .split(|c: char| !c.is_ascii_alphanumeric() && c != '_')
        .filter(|word| !word.is_empty())
        .collect();
    words.join("-")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ids_are_valid_and_distinct() {
        let long = "a".repeat(50);
        let cases = [
            (("stack", "stack"), "stack", None),
            (("queue", "part1/03_queue"), "queue", Some("03_queue")),
            (("store", "project-1"), "project-1", None),
            (("store", "week 1/lab"), "week-1-lab", Some("week 1/lab")),
            (("store", "2/lab"), "ex-2-lab", Some("2/lab")),
            (("driver", "cars"), "cars", None),
            (("runner", "runner"), "ex-runner", Some("runner")),
            (("two_sum", "two-sum"), "two-sum", None),
            (("a-b", "a-b"), "a-b", None),
            (("a_b", "a_b"), "ex-a_b", Some("a_b")),
            ((&long, ""), &format!("ex-{}-1", &long[..32]), None),
        ];
        let starters = cases.map(|((package, folder), ..)| Starter { package, folder });

        let names = names(&starters);

        for (name, (_, id, folder)) in names.iter().zip(cases) {
            assert_eq!((name.id.as_str(), name.folder.as_deref()), (id, folder));
        }
    }
}
