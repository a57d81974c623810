//! Matches crates by their names: a starter with its solution, or with its crate of tests.
//!
//! Crates are matched in passes, each with a weaker [`Key`] than the one before. The starter
//! `week1/stack` thus gets the solution `week1/stack` or `week1/stack_ref` if there is one, and
//! otherwise the only remaining solution with its package name, or with the name of its folder.

use std::collections::BTreeMap;

/// The role of a crate in an exercise. A word in the crate's name may state the role, as in
/// `lab_ref`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Role {
    Starter,
    Solution,
    Tests,
}

/// The folder and the Cargo package name of a crate, by which crates are matched.
#[derive(Debug, Clone, Copy)]
pub(super) struct Names<'c> {
    /// The crate's path below the folder that was searched.
    pub(super) folder: &'c str,
    pub(super) package: &'c str,
}

/// The result of the search for one starter's solution, or for its crate of tests.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Partner {
    /// The matching solution or crate of tests has this index.
    Found(usize),
    /// The match may be any of the crates with these indices.
    Ambiguous(Vec<usize>),
    Missing,
}

/// A name by which two crates are matched.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Key {
    /// The crate's path, relative to the folder in which crates were searched for.
    Path,
    /// The name of the Cargo package.
    Package,
    /// The name of the crate's own folder.
    FolderName,
}

/// The form in which the names of two crates are compared.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Form {
    /// The whole name.
    Exact,
    /// The name without the word for its role: `lab` for `lab_ref`.
    Stem,
}

/// The comparisons by which crates are matched, one after the other, from the strongest evidence to
/// the weakest.
const PASSES: [(Key, Form); 6] = [
    (Key::Path, Form::Exact),
    (Key::Path, Form::Stem),
    (Key::Package, Form::Exact),
    (Key::FolderName, Form::Exact),
    (Key::Package, Form::Stem),
    (Key::FolderName, Form::Stem),
];

/// The indices of the unmatched starters, and of the unmatched solutions or crates of tests, that
/// share one name.
#[derive(Default)]
struct Group {
    starters: Vec<usize>,
    others: Vec<usize>,
}

impl Role {
    /// Returns the words that state this role in a crate's name.
    fn words(self) -> &'static [&'static str] {
        match self {
            Self::Starter => &[
                "starter",
                "start",
                "template",
                "skeleton",
                "stub",
                "handout",
                "exercise",
                "problem",
                "starters",
                "templates",
                "skeletons",
                "stubs",
                "handouts",
                "exercises",
                "problems",
            ],
            Self::Solution => &[
                "ref",
                "reference",
                "sol",
                "soln",
                "solution",
                "solutions",
                "solved",
                "answer",
                "answers",
            ],
            Self::Tests => &["test", "tests"],
        }
    }

    /// Removes the word for this role from the last component of `path`. The word may be the
    /// component's start, its end or all of it. Returns `None` if the component has no such word.
    ///
    /// For a solution, `1/lab_ref` and `1/solution-lab` become `1/lab`, and `1/solution` becomes
    /// `1/`.
    pub(super) fn stem(self, path: &str) -> Option<String> {
        let name_start = path.rfind('/').map_or(0, |slash| slash + 1);
        let (parent, name) = path.split_at(name_start);
        let is_role = |word: &str| self.words().contains(&word.to_lowercase().as_str());

        if is_role(name) {
            return Some(parent.to_owned());
        }
        if let Some((stem, last)) = name.rsplit_once(['_', '-'])
            && is_role(last)
        {
            return Some(format!("{parent}{stem}"));
        }
        let (first, stem) = name.split_once(['_', '-'])?;
        is_role(first).then(|| format!("{parent}{stem}"))
    }
}

impl Names<'_> {
    /// Returns whether this crate is named like the crate `exercise` plus a word for `role`, as
    /// `lab_test` is named after `lab`, `lab_starter` and `lab_ref`.
    pub(super) fn is_named_after(self, exercise: Names<'_>, role: Role) -> bool {
        for key in [Key::Path, Key::Package, Key::FolderName] {
            let Some(own_stem) = role.stem(&key.value(self)) else {
                continue;
            };

            // The exercise's name may have a word for a role too.
            let exercise_name = key.value(exercise);
            let mut exercise_stems = vec![Role::Starter.stem(&exercise_name)];
            if role == Role::Tests {
                exercise_stems.push(Role::Solution.stem(&exercise_name));
            }

            if exercise_name == own_stem || exercise_stems.contains(&Some(own_stem)) {
                return true;
            }
        }
        false
    }
}

impl Key {
    /// Returns the crate's path, package name or folder name, with each `-` replaced by `_`.
    fn value(self, names: Names<'_>) -> String {
        let name = match self {
            Self::Path => names.folder,
            Self::Package => names.package,
            Self::FolderName => names.folder.rsplit('/').next().unwrap_or_default(),
        };
        name.replace('-', "_")
    }
}

impl Form {
    /// Returns a crate's `name` in the form in which it is compared: unchanged, or without the word
    /// for the crate's `role`, as `lab` for the solution `lab_ref`.
    fn apply(self, name: String, role: Role) -> String {
        match self {
            Self::Exact => name,
            Self::Stem => role.stem(&name).unwrap_or(name),
        }
    }
}

/// Finds the *partner* of each starter: the crate among `others` that belongs to the same exercise.
/// `role` says whether `others` are solutions or crates of tests. Returns the results in the order
/// of the `starters`.
///
/// Names are compared in several passes, from the strongest evidence to the weakest. A pass matches
/// two crates only if no other unmatched crate has the same name.
pub(super) fn find(starters: &[Names<'_>], others: &[Names<'_>], role: Role) -> Vec<Partner> {
    let mut partners = vec![Partner::Missing; starters.len()];

    // A starter is settled once its result is final. One of the `others` is taken once it is a
    // starter's partner.
    let mut is_settled = vec![false; starters.len()];
    let mut is_taken = vec![false; others.len()];

    for (compared_name, name_form) in PASSES {
        // Group the unmatched crates by the name that this pass compares.
        let mut groups: BTreeMap<String, Group> = BTreeMap::new();
        for (index, starter) in starters.iter().enumerate() {
            if !is_settled[index] {
                let name = name_form.apply(compared_name.value(*starter), Role::Starter);
                groups.entry(name).or_default().starters.push(index);
            }
        }
        for (index, other) in others.iter().enumerate() {
            if !is_taken[index] {
                let name = name_form.apply(compared_name.value(*other), role);
                groups.entry(name).or_default().others.push(index);
            }
        }

        for group in groups.values().filter(|group| !group.others.is_empty()) {
            // One starter and one other crate with the same name are partners.
            if let ([starter], [other]) = (&group.starters[..], &group.others[..]) {
                partners[*starter] = Partner::Found(*other);
                is_settled[*starter] = true;
                is_taken[*other] = true;
                continue;
            }

            // A larger group is ambiguous. Packages and folders often share a name by chance, so a
            // later pass may still tell them apart. If whole paths are alike, as `lab_ref` and
            // `lab_solution` are, a later pass could only guess, so the ambiguity is final.
            for &starter in &group.starters {
                partners[starter] = Partner::Ambiguous(group.others.clone());
                is_settled[starter] = compared_name == Key::Path;
            }
        }
    }

    remove_taken_candidates(&mut partners, &is_taken);
    partners
}

/// Removes from each ambiguous result in `partners` the crates that were matched with another
/// starter, as `is_taken` says. A result with no crate left becomes [`Partner::Missing`].
fn remove_taken_candidates(partners: &mut [Partner], is_taken: &[bool]) {
    for partner in partners {
        if let Partner::Ambiguous(candidates) = partner {
            candidates.retain(|index| !is_taken[*index]);
            if candidates.is_empty() {
                *partner = Partner::Missing;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Reads crates that are written as `FOLDER:PACKAGE`, with spaces between.
    fn names(crates: &str) -> Vec<Names<'_>> {
        let pairs = crates.split(' ').filter_map(|text| text.split_once(':'));
        pairs
            .map(|(folder, package)| Names { folder, package })
            .collect()
    }

    fn solutions(starters: &str, others: &str) -> Vec<Partner> {
        find(&names(starters), &names(others), Role::Solution)
    }

    #[test]
    fn a_word_for_the_role_is_ignored() {
        for other in [
            "1/lab_ref:x",
            "1/lab-solution:x",
            "1/solution_lab:x",
            "2/x:lab_ref",
            "2/lab_REF:x",
        ] {
            assert_eq!(
                solutions("1/lab:lab", other),
                [Partner::Found(0)],
                "{other}"
            );
        }
        assert_eq!(
            solutions("1/starter:a", "2/solution:b 1/solution:c"),
            [Partner::Found(1)]
        );
        assert_eq!(solutions("lab:lab", "lab_old:lab_old"), [Partner::Missing]);
    }

    #[test]
    fn an_exact_name_wins_over_a_stem() {
        let partners = solutions(
            "cell:cell cell_ref:cell_ref",
            "cell_ref:cell_ref cell_sol:x",
        );

        assert_eq!(partners, [Partner::Found(1), Partner::Found(0)]);
    }

    #[test]
    fn several_candidates_are_ambiguous() {
        let ambiguous = [Partner::Ambiguous(vec![0, 1])];

        assert_eq!(
            solutions("lab:lab", "lab_ref:lab lab_solution:x"),
            ambiguous
        );
        assert_eq!(solutions("lab:lab", "ann:lab bob:lab"), ambiguous);
    }

    #[test]
    fn a_candidate_that_another_starter_takes_is_no_longer_one() {
        let partners = solutions("1/a:lab 1/b:lab", "2/a:lab");

        assert_eq!(partners, [Partner::Found(0), Partner::Missing]);
    }
}
