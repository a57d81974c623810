//! Matches crates by their names: a starter with its solution, or with its crate of tests.
//!
//! Crates are matched in passes, each with a weaker [`Key`] than the one before. The starter
//! `week1/stack` thus gets the solution `week1/stack` or `week1/stack_ref` if there is one, and
//! otherwise the only remaining solution with its package name, or with the name of its folder.

use std::collections::BTreeMap;

use super::crates::Crate;

/// The part that a crate plays in an exercise, which its name may state.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Role {
    Starter,
    Solution,
    Tests,
}

/// The names of a crate.
#[derive(Debug, Clone, Copy)]
pub(super) struct Names<'c> {
    /// Its path below the folder that was searched.
    pub folder: &'c str,
    pub package: &'c str,
}

/// The result of the search for one starter.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Partner {
    /// Holds its index.
    Found(usize),
    /// Holds the indices of the crates that may be the partner.
    Ambiguous(Vec<usize>),
    Missing,
}

/// A name by which two crates are matched.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Key {
    /// The path below the given folder.
    Path,
    /// The package's name.
    Package,
    /// The name of the crate's own folder.
    FolderName,
}

/// Whether a pass takes the names as they are, or without the word for a role.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Form {
    Exact,
    Stem,
}

/// The passes, in order.
const PASSES: [(Key, Form); 6] = [
    (Key::Path, Form::Exact),
    (Key::Path, Form::Stem),
    (Key::Package, Form::Exact),
    (Key::FolderName, Form::Exact),
    (Key::Package, Form::Stem),
    (Key::FolderName, Form::Stem),
];

/// The indices of the unmatched crates that have the same name.
#[derive(Default)]
struct Group {
    starters: Vec<usize>,
    others: Vec<usize>,
}

impl Role {
    fn words(self) -> &'static [&'static str] {
        match self {
            Self::Starter => &[
                "starter", "start", "template", "skeleton", "stub", "handout",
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

    /// Returns `path` without the word for this role that is, ends or starts its last name: `1/lab`
    /// for `1/lab_ref` and `1/solution-lab`, and `1/` for `1/solution`.
    pub fn stem(self, path: &str) -> Option<String> {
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

impl<'c> Names<'c> {
    pub fn of(named: &'c Crate) -> Self {
        Self {
            folder: &named.folder,
            package: &named.package.name,
        }
    }

    /// Returns whether one of these names is that of `exercise` with a word for `role`. The
    /// exercise may be a starter or a solution.
    pub fn is_named_after(self, exercise: Self, role: Role) -> bool {
        for key in [Key::Path, Key::Package, Key::FolderName] {
            let Some(stem) = role.stem(&key.value(self)) else {
                continue;
            };

            let name = key.value(exercise);
            let mut stems = vec![Role::Starter.stem(&name)];
            if role == Role::Tests {
                stems.push(Role::Solution.stem(&name));
            }
            if name == stem || stems.contains(&Some(stem)) {
                return true;
            }
        }
        false
    }
}

impl Key {
    /// Returns this name of a crate, with `_` for each `-`.
    fn value(self, names: Names<'_>) -> String {
        let name = match self {
            Self::Path => names.folder,
            Self::Package => names.package,
            Self::FolderName => names.folder.rsplit('/').next().unwrap_or_default(),
        };
        name.replace('-', "_")
    }
}

/// Returns, for each of the `starters`, its partner among the `others`, which have the `role`.
///
/// A pass matches two crates only if they are the only unmatched ones with that name.
pub(super) fn find(starters: &[Names<'_>], others: &[Names<'_>], role: Role) -> Vec<Partner> {
    let mut partners = vec![Partner::Missing; starters.len()];
    let mut is_settled = vec![false; starters.len()];
    let mut is_taken = vec![false; others.len()];

    for (key, form) in PASSES {
        let name_of = |names: Names<'_>, role: Role| {
            let name = key.value(names);
            match form {
                Form::Exact => name,
                Form::Stem => role.stem(&name).unwrap_or(name),
            }
        };

        let mut groups: BTreeMap<String, Group> = BTreeMap::new();
        for (index, starter) in starters.iter().enumerate() {
            if !is_settled[index] {
                let name = name_of(*starter, Role::Starter);
                groups.entry(name).or_default().starters.push(index);
            }
        }
        for (index, other) in others.iter().enumerate() {
            if !is_taken[index] {
                groups
                    .entry(name_of(*other, role))
                    .or_default()
                    .others
                    .push(index);
            }
        }

        for group in groups.values().filter(|group| !group.others.is_empty()) {
            if let ([starter], [other]) = (&group.starters[..], &group.others[..]) {
                partners[*starter] = Partner::Found(*other);
                is_settled[*starter] = true;
                is_taken[*other] = true;
                continue;
            }

            // Packages and folders often share a name by chance, so a later pass may tell them
            // apart. Between `lab_ref` and `lab_solution`, it could only guess.
            for &starter in &group.starters {
                partners[starter] = Partner::Ambiguous(group.others.clone());
                is_settled[starter] = key == Key::Path;
            }
        }
    }

    for partner in &mut partners {
        if let Partner::Ambiguous(candidates) = partner {
            candidates.retain(|index| !is_taken[*index]);
            if candidates.is_empty() {
                *partner = Partner::Missing;
            }
        }
    }
    partners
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
