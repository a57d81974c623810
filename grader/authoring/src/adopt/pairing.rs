//! Gives each exercise its crates: a solution, and a starter and a crate of tests if they exist.
//!
//! The crates of one exercise are *partners*. A *helper* is a crate that another crate depends on
//! by path. A helper needs no partner.

use std::collections::BTreeSet;
use std::path::PathBuf;

use super::candidates::Candidates;
use super::crates::{Cargo, Crate, Pair};
use super::helper_crates::Helpers;
use super::partners::{self, Names, Partner, Role};
use super::{AdoptError, Inputs, Summary, differences, private_crates, tests_folder};

/// The canonical folders of all path crates, which are the crates that other crates depend on by
/// path.
struct HelperFolders(BTreeSet<PathBuf>);

/// Finds the crates of `inputs`, and groups them into exercises. Returns a `Pair` for each
/// exercise, with its starter, solution and tests. Also returns the `Helpers`, which know the path
/// crates that students may get and the solutions that they must not get.
///
/// A *helper* is a path crate: a crate that another crate depends on by path. A crate that belongs
/// to no exercise and is no helper is skipped, and noted in `summary`.
pub(super) fn find(
    inputs: &Inputs<'_>,
    summary: &mut Summary,
) -> Result<(Vec<Pair>, Helpers), AdoptError> {
    // 1. Find the crates.
    let mut cargo = Cargo::default();
    let candidates = Candidates::find(inputs, &mut cargo, summary)?;
    summary.starter_crates = candidates.starters.len();
    summary.solution_crates = candidates.solutions.len();

    // So far, only the crates that cargo cannot read have been left out.
    let unreadable_folders = summary.left_out_labels();

    // 2. Give each starter its solution and its tests.
    let helper_folders = HelperFolders::of(&candidates);
    let mut helpers = Helpers::new(cargo);
    let mut pairs = if inputs.starters.is_some() {
        pair_starters(&candidates, &helper_folders, &mut helpers, summary)
    } else {
        let solutions = candidates.solutions.iter();
        solutions.map(Pair::without_starter).collect()
    };
    let starters_with_ambiguous_tests =
        add_tests(&mut pairs, &candidates.tests, &helper_folders, summary);

    // 3. An unpaired crate that may be a solution must not reach students as a helper, so withhold
    //    each such crate.
    for private in private_crates::find(inputs, &candidates, &pairs, &unreadable_folders) {
        // Step 2 has already noted two kinds of unpaired crates in `summary`. The first is a crate
        // that nothing depends on. The second is one of several possible solutions of a starter,
        // and is already withheld.
        let is_reported = !helper_folders.contains(private) || helpers.is_withheld(&private.dir);
        if !is_reported {
            let reason = "it has no starter and may be a solution, so students do not get it";
            summary.leave_out(private.label(), reason);
        }
        helpers.withhold(&private.dir);
    }

    // 4. Keep the pairs that are exercises, and not just helpers. A crate that depends on a
    //    solution gets the starter instead, or loses the dependency.
    let mut exercises = Vec::new();
    for pair in pairs {
        let is_exercise = is_exercise(&pair, inputs, &helper_folders);
        protect_solution(&pair, is_exercise, &mut helpers);

        if is_exercise && !starters_with_ambiguous_tests.contains(&pair.starter.dir) {
            exercises.push(pair);
        }
    }
    Ok((exercises, helpers))
}

/// Pairs each starter among the `candidates` with its solution, by name, and returns the pairs.
///
/// A starter or a solution that has no counterpart is skipped and noted in `summary`. A path crate,
/// which `helper_folders` lists, needs no counterpart.
///
/// `helpers` decides which path crates students get. If a starter has several possible solutions,
/// all these solutions are recorded there as private.
fn pair_starters(
    candidates: &Candidates,
    helper_folders: &HelperFolders,
    helpers: &mut Helpers,
    summary: &mut Summary,
) -> Vec<Pair> {
    let Candidates {
        starters,
        solutions,
        ..
    } = candidates;
    let starter_refs: Vec<&Crate> = starters.iter().collect();

    let partners = find_partners(&starter_refs, solutions, Role::Solution, helper_folders);

    let mut pairs = Vec::new();
    // Links may lead to one folder several times, so solutions are compared by canonical path.
    let mut claimed_solutions = BTreeSet::new();
    for (starter, partner) in starters.iter().zip(partners) {
        match partner {
            Partner::Found(index) => {
                claimed_solutions.insert(&solutions[index].dir);
                pairs.push(Pair {
                    starter: starter.clone(),
                    has_starter: true,
                    solution: solutions[index].clone(),
                    tests: None,
                });
            }
            Partner::Ambiguous(indices) => {
                for &index in &indices {
                    claimed_solutions.insert(&solutions[index].dir);
                    helpers.withhold(&solutions[index].dir);
                }
                let reason = describe_ambiguity("solution", &indices, solutions);
                summary.leave_out(starter.label(), reason);
            }
            Partner::Missing if helper_folders.contains(starter) => {}
            Partner::Missing => {
                let reason = "no solution has the same folder or package name, \
                              with or without an ending such as `_ref`";
                summary.leave_out(starter.label(), reason);
            }
        }
    }

    for solution in solutions {
        if !claimed_solutions.contains(&solution.dir) && !helper_folders.contains(solution) {
            let reason = "no starter has the same folder or package name";
            summary.leave_out(solution.label(), reason);
        }
    }
    pairs
}

/// Gives each of the `pairs` of starter and solution its crate of tests. The crate is chosen among
/// `tests` by name, or else because it depends on the pair's starter or solution. `helper_folders`
/// lists the path crates, which need not belong to an exercise.
///
/// A pair with several possible crates of tests is noted as left out in `summary`. Returns the
/// starter folders of those pairs.
fn add_tests(
    pairs: &mut [Pair],
    tests: &[Crate],
    helper_folders: &HelperFolders,
    summary: &mut Summary,
) -> BTreeSet<PathBuf> {
    let starters: Vec<&Crate> = pairs.iter().map(|pair| &pair.starter).collect();

    let partners = find_partners(&starters, tests, Role::Tests, helper_folders);

    // The crates of tests whose names match no starter.
    let mut unmatched: Vec<usize> = (0..tests.len()).collect();
    unmatched.retain(|index| !partners.contains(&Partner::Found(*index)));

    let mut ambiguous_starters = BTreeSet::new();
    let mut claimed_tests = BTreeSet::new();
    for (pair, partner) in pairs.iter_mut().zip(partners) {
        // If no name matches, look for an unmatched crate of tests that depends on the pair.
        let partner = match partner {
            Partner::Missing => find_dependent(pair, tests, &unmatched, helper_folders),
            named => named,
        };

        match partner {
            Partner::Found(index) => {
                claimed_tests.insert(index);
                pair.tests = Some(tests[index].clone());
            }
            Partner::Ambiguous(indices) => {
                let reason = describe_ambiguity("crate of tests", &indices, tests);
                summary.leave_out(pair.starter.label(), reason);
                ambiguous_starters.insert(pair.starter.dir.clone());
                claimed_tests.extend(indices);
            }
            Partner::Missing => {}
        }
    }

    // Report each crate that looks like a crate of tests, but that no exercise has claimed.
    for (index, candidate) in tests.iter().enumerate() {
        let looks_like_tests =
            candidate.is_named_like_tests() && !helper_folders.contains(candidate);
        if looks_like_tests && !claimed_tests.contains(&index) {
            summary.leave_out(candidate.label(), "its tests belong to no exercise");
        }
    }
    ambiguous_starters
}

/// Returns, for each of the `starters`, which of the `others` belongs to the same exercise. `role`
/// says whether `others` are solutions or crates of tests. `helper_folders` lists the path crates.
fn find_partners(
    starters: &[&Crate],
    others: &[Crate],
    role: Role,
    helper_folders: &HelperFolders,
) -> Vec<Partner> {
    let starter_names: Vec<Names<'_>> = starters.iter().map(|starter| starter.names()).collect();
    let other_names: Vec<Names<'_>> = others.iter().map(Crate::names).collect();
    let mut partners = partners::find(&starter_names, &other_names, role);

    // If each side has just one crate besides its path crates, those two belong together whatever
    // their names.
    if let Some(starter) = helper_folders.only_non_helper(starters.iter().copied())
        && let Some(other) = helper_folders.only_non_helper(others)
        && partners[starter] == Partner::Missing
        && !partners.contains(&Partner::Found(other))
    {
        partners[starter] = Partner::Found(other);
    }
    partners
}

/// Finds the crate of tests that depends on the starter or the solution of `pair`. Only the crates
/// of `tests` with the `unmatched` indices are considered.
fn find_dependent(
    pair: &Pair,
    tests: &[Crate],
    unmatched: &[usize],
    helper_folders: &HelperFolders,
) -> Partner {
    // Any crate of tests may depend on a path crate without testing that crate.
    if helper_folders.contains(&pair.solution) {
        return Partner::Missing;
    }

    let mut dependents = unmatched.to_vec();
    dependents.retain(|index| {
        let dependencies = tests[*index].path_dependencies();
        dependencies.contains(&pair.solution.dir) || dependencies.contains(&pair.starter.dir)
    });
    match dependents[..] {
        [] => Partner::Missing,
        [only] => Partner::Found(only),
        _ => Partner::Ambiguous(dependents),
    }
}

/// Returns the reason for leaving out a starter whose solution or tests may be any of the `crates`
/// with these `indices`. `role` is "solution" or "crate of tests".
fn describe_ambiguity(role: &str, indices: &[usize], crates: &[Crate]) -> String {
    let labels: Vec<&str> = indices.iter().map(|index| crates[*index].label()).collect();
    let labels = labels.join("`, `");
    match indices {
        [_] => {
            format!("its {role} may be `{labels}`, which fits another crate as well; rename one")
        }
        _ => format!("its {role} may be any of `{labels}`; move or rename all but one"),
    }
}

/// Returns whether `pair` gives students something to do, and is not just a path crate that other
/// crates depend on.
fn is_exercise(pair: &Pair, inputs: &Inputs<'_>, helper_folders: &HelperFolders) -> bool {
    let is_helper =
        helper_folders.contains(&pair.starter) || helper_folders.contains(&pair.solution);
    if !is_helper {
        return true;
    }

    if pair.has_starter {
        let is_solved = pair.starter.has_sources_of(&pair.solution);
        !is_solved
    } else {
        // Without a starter, only tests show that a path crate is also the solution of an exercise.
        has_tests(pair, inputs)
    }
}

/// Keeps the solution and the tests of `pair` from students, even if another crate depends on them.
/// The other crate gets the starter instead.
///
/// If `pair` has no starter, the other crate loses the dependency, but only if `is_exercise` says
/// that `pair` becomes an exercise.
fn protect_solution(pair: &Pair, is_exercise: bool, helpers: &mut Helpers) {
    if !pair.has_starter {
        if is_exercise {
            helpers.withhold(&pair.solution.dir);
        }
        return;
    }

    helpers.substitute(&pair.solution.dir, &pair.starter.dir);
    if let Some(tests) = &pair.tests {
        helpers.substitute(&tests.dir, &pair.starter.dir);
    }
}

/// Returns whether tests were given for `pair`, or its solution has tests of its own.
fn has_tests(pair: &Pair, inputs: &Inputs<'_>) -> bool {
    let is_given = |root| tests_folder::find(root, pair).is_some();
    if pair.tests.is_some() || inputs.tests.is_some_and(is_given) {
        return true;
    }

    // A crate that cannot be read counts as an exercise, so that the error is reported later.
    match pair.solution.files() {
        Ok(files) => differences::has_test_functions(&files),
        Err(_) => true,
    }
}

impl HelperFolders {
    /// Collects the folders of the path crates: the crates that any of the `candidates` depends on
    /// by path. A crate of tests depends on the exercise that it tests, but that dependency does
    /// not count.
    fn of(candidates: &Candidates) -> Self {
        let mut exercises = Vec::from_iter(&candidates.starters);
        exercises.extend(&candidates.solutions);

        let mut folders = BTreeSet::new();
        for exercise in &exercises {
            folders.extend(exercise.path_dependencies());
        }

        for tests in &candidates.tests {
            let mut dependencies = tests.path_dependencies();

            // If the tests depend on several exercises, the names tell which ones they test.
            let mut tested = exercises.clone();
            tested.retain(|exercise| dependencies.contains(&exercise.dir));
            if tested.len() > 1 {
                tested.retain(|exercise| {
                    tests.names().is_named_after(exercise.names(), Role::Tests)
                        || exercise.folder_name() == tests.folder_name()
                });
            }

            for exercise in tested {
                dependencies.remove(&exercise.dir);
            }
            folders.extend(dependencies);
        }
        Self(folders)
    }

    fn contains(&self, candidate: &Crate) -> bool {
        self.0.contains(&candidate.dir)
    }

    /// Returns the index of the only one of `crates` that is no path crate, or `None` if there is
    /// not exactly one.
    fn only_non_helper<'c>(&self, crates: impl IntoIterator<Item = &'c Crate>) -> Option<usize> {
        let indexed = crates.into_iter().enumerate();
        let mut others = indexed.filter(|(_, candidate)| !self.contains(candidate));
        let (index, _) = others.next()?;
        others.next().is_none().then_some(index)
    }
}
