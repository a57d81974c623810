//! Derives distinct exercise IDs from the names of packages and folders.

use std::collections::BTreeSet;

use super::crates::Pair;
use moulinette_model::ids::{ExerciseId, MAX_EXERCISE_CHARS};

/// The names by which an exercise is found in a submission.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Name {
    pub id: ExerciseId,
    /// The end of the starter's path that tells it from the others, unless that is the ID.
    pub folder: Option<String>,
}

/// Names each pair after its starter.
pub(super) fn assign(pairs: &[Pair]) -> Vec<Name> {
    let starters = pairs.iter().map(|pair| {
        (
            pair.starter.package.name.as_str(),
            pair.starter.folder.as_str(),
        )
    });
    names(&starters.collect::<Vec<_>>())
}

/// Uses the package name if it is unique and a valid ID, and otherwise the folder.
fn names(starters: &[(&str, &str)]) -> Vec<Name> {
    let mut taken = BTreeSet::new();
    let name = |&(package, folder): &(&str, &str)| {
        let tails = folder.rmatch_indices('/').map(|(at, _)| &folder[at + 1..]);
        let is_unique = |tail: &&str| {
            let ends_so =
                |(_, other): &&(&str, &str)| format!("/{other}").ends_with(&format!("/{tail}"));
            starters.iter().filter(ends_so).count() == 1
        };
        let tail = tails.into_iter().find(is_unique).unwrap_or(folder);
        let has_own_package = starters
            .iter()
            .filter(|(other, _)| *other == package)
            .count()
            == 1;
        let is_respelled = tail.replace('-', "_") == package.replace('-', "_");
        let stem = slug(if has_own_package && !is_respelled || tail.is_empty() {
            package
        } else {
            tail
        });
        let plain = [stem.clone(), slug(tail), format!("ex-{stem}")];
        // Only the end is kept, because paths differ there.
        let short = &stem[stem
            .len()
            .saturating_sub(MAX_EXERCISE_CHARS - "ex--9999".len())..];
        let numbered = (1..).map(|number| format!("ex-{short}-{number}"));
        let mut ids = plain
            .into_iter()
            .chain(numbered)
            .filter_map(|text| text.parse::<ExerciseId>().ok());
        let id = ids
            .find(|id| taken.insert(id.crate_name()))
            .expect("the numbers do not end");
        let folder = (!tail.is_empty() && tail != id.as_str()).then(|| tail.to_owned());
        Name { id, folder }
    };
    starters.iter().map(name).collect()
}

fn slug(text: &str) -> String {
    let ascii = deunicode::deunicode(text);
    let words = ascii.split(|c: char| !c.is_ascii_alphanumeric() && c != '_');
    words
        .filter(|word| !word.is_empty())
        .collect::<Vec<_>>()
        .join("-")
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
        let names = names(&cases.map(|(starter, ..)| starter));
        for (name, (_, id, folder)) in names.iter().zip(cases) {
            assert_eq!((name.id.as_str(), name.folder.as_deref()), (id, folder));
        }
    }
}
