//! Gives each exercise its crates: a solution, and a starter and tests if there are any.
//!
//! A *helper* is a crate that another one depends on by path. It needs no partner.

use std::collections::BTreeSet;
use std::path::PathBuf;

use super::candidates::Candidates;
use super::crates::{Cargo, Crate, Pair};
use super::helper_crates::Helpers;
use super::partners::{self, Names, Partner, Role};
use super::{AdoptError, Inputs, Summary, differences, private_crates, tests_folder};

/// The folders of the helpers.
struct HelperFolders(BTreeSet<PathBuf>);

/// Returns the exercises, and the means to copy the crates that they depend on by path. Crates
/// without a partner are left out in `summary`.
pub(super) fn find(
    inputs: &Inputs<'_>,
    summary: &mut Summary,
) -> Result<(Vec<Pair>, Helpers), AdoptError> {
    let mut cargo = Cargo::default();
    let candidates = Candidates::find(inputs, &mut cargo, summary)?;
    summary.starter_crates = candidates.starters.len();
    summary.solution_crates = candidates.solutions.len();
    let unreadable = summary.left_out_labels();

    let helper_folders = HelperFolders::of(&candidates);
    let mut helpers = Helpers::new(cargo);
    let mut pairs = match inputs.starters {
        Some(_) => pair_starters(&candidates, &helper_folders, &mut helpers, summary),
        None => candidates
            .solutions
            .iter()
            .map(Pair::without_starter)
            .collect(),
    };
    let ambiguous = add_tests(&mut pairs, &candidates.tests, &helper_folders, summary);

    for private in private_crates::find(inputs, &candidates, &pairs, &unreadable) {
        // The others are in the summary already.
        if helper_folders.contains(private) && !helpers.is_withheld(&private.dir) {
            let reason = "it has no starter and may be a solution, so students do not get it";
            summary.leave_out(private.label(), reason.to_owned());
        }
        helpers.withhold(&private.dir);
    }

    pairs.retain(|pair| {
        let is_exercise = classify(pair, inputs, &helper_folders, &mut helpers);
        is_exercise && !ambiguous.contains(&pair.starter.dir)
    });
    Ok((pairs, helpers))
}

/// Returns each starter with its solution. Any other crate that is no helper is left out in
/// `summary`. The possible solutions of an ambiguous starter are withheld from `helpers`.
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
    let listed: Vec<&Crate> = starters.iter().collect();
    let partners = find_partners(&listed, solutions, Role::Solution, helper_folders);

    let mut pairs = Vec::new();
    // Links may lead to one folder several times, so solutions are compared by canonical path.
    let mut mentioned = BTreeSet::new();
    for (starter, partner) in starters.iter().zip(partners) {
        match partner {
            Partner::Found(index) => {
                mentioned.insert(&solutions[index].dir);
                pairs.push(Pair {
                    starter: starter.clone(),
                    has_starter: true,
                    solution: solutions[index].clone(),
                    tests: None,
                });
            }
            Partner::Ambiguous(indices) => {
                for &index in &indices {
                    mentioned.insert(&solutions[index].dir);
                    helpers.withhold(&solutions[index].dir);
                }
                let reason = describe_ambiguity("solution", &indices, solutions);
                summary.leave_out(starter.label(), reason);
            }
            Partner::Missing if helper_folders.contains(starter) => {}
            Partner::Missing => {
                let reason = "no solution has the same folder or package name, \
                              with or without an ending such as `_ref`";
                summary.leave_out(starter.label(), reason.to_owned());
            }
        }
    }

    for solution in solutions {
        if !mentioned.contains(&solution.dir) && !helper_folders.contains(solution) {
            let reason = "no starter has the same folder or package name";
            summary.leave_out(solution.label(), reason.to_owned());
        }
    }
    pairs
}

/// Gives each pair its crate among `tests`. Returns the folders of the starters that have several,
/// which are left out in `summary`.
fn add_tests(
    pairs: &mut [Pair],
    tests: &[Crate],
    helper_folders: &HelperFolders,
    summary: &mut Summary,
) -> BTreeSet<PathBuf> {
    let starters: Vec<&Crate> = pairs.iter().map(|pair| &pair.starter).collect();
    let partners = find_partners(&starters, tests, Role::Tests, helper_folders);

    let mut unmatched: Vec<usize> = (0..tests.len()).collect();
    unmatched.retain(|index| !partners.contains(&Partner::Found(*index)));

    let mut ambiguous = BTreeSet::new();
    let mut mentioned = BTreeSet::new();
    for (pair, partner) in pairs.iter_mut().zip(partners) {
        let partner = match partner {
            Partner::Missing => find_dependent(pair, tests, &unmatched, helper_folders),
            named => named,
        };

        match partner {
            Partner::Found(index) => {
                mentioned.insert(index);
                pair.tests = Some(tests[index].clone());
            }
            Partner::Ambiguous(indices) => {
                let reason = describe_ambiguity("crate of tests", &indices, tests);
                summary.leave_out(pair.starter.label(), reason);
                ambiguous.insert(pair.starter.dir.clone());
                mentioned.extend(indices);
            }
            Partner::Missing => {}
        }
    }

    for (index, unused) in tests.iter().enumerate() {
        let is_reported = unused.is_named_like_tests() && !helper_folders.contains(unused);
        if is_reported && !mentioned.contains(&index) {
            summary.leave_out(unused.label(), "its tests belong to no exercise".to_owned());
        }
    }
    ambiguous
}

/// Returns the partner of each of the `starters` among the `others`.
fn find_partners(
    starters: &[&Crate],
    others: &[Crate],
    role: Role,
    helper_folders: &HelperFolders,
) -> Vec<Partner> {
    let starter_names: Vec<Names<'_>> = starters.iter().map(|starter| Names::of(starter)).collect();
    let other_names: Vec<Names<'_>> = others.iter().map(Names::of).collect();
    let mut partners = partners::find(&starter_names, &other_names, role);

    // If each side has just one crate besides its helpers, those two are partners whatever their
    // names.
    if let Some(starter) = helper_folders.only_non_helper(starters.iter().copied())
        && let Some(other) = helper_folders.only_non_helper(others)
        && partners[starter] == Partner::Missing
        && !partners.contains(&Partner::Found(other))
    {
        partners[starter] = Partner::Found(other);
    }
    partners
}

/// Returns the one among the `unmatched` crates of `tests` that depends on the crates of `pair`.
fn find_dependent(
    pair: &Pair,
    tests: &[Crate],
    unmatched: &[usize],
    helper_folders: &HelperFolders,
) -> Partner {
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

/// Returns whether `pair` is an exercise, and not just a helper. Tells `helpers` what to do if a
/// crate depends on its solution or its tests, which students must not get.
fn classify(
    pair: &Pair,
    inputs: &Inputs<'_>,
    helper_folders: &HelperFolders,
    helpers: &mut Helpers,
) -> bool {
    let Pair {
        starter, solution, ..
    } = pair;
    let is_helper = helper_folders.contains(starter) || helper_folders.contains(solution);

    // Without a starter, only tests show that a helper is the solution of an exercise too.
    if !pair.has_starter {
        let is_exercise = !is_helper || has_tests(pair, inputs);
        if is_exercise {
            helpers.withhold(&solution.dir);
        }
        return is_exercise;
    }

    // A helper whose starter is already solved leaves students nothing to do.
    let is_solved = starter.has_sources_of(solution);
    helpers.substitute(&solution.dir, &starter.dir, is_solved);
    if let Some(tests) = &pair.tests {
        helpers.substitute(&tests.dir, &starter.dir, is_solved);
    }
    !is_helper || !is_solved
}

fn has_tests(pair: &Pair, inputs: &Inputs<'_>) -> bool {
    let is_given = |root| tests_folder::find(root, pair).is_some();
    if pair.tests.is_some() || inputs.tests.is_some_and(is_given) {
        return true;
    }

    // A crate that cannot be read gets its message as an exercise.
    match pair.solution.files() {
        Ok(files) => differences::has_test_functions(&files),
        Err(_) => true,
    }
}

impl HelperFolders {
    /// Collects the path dependencies of all `candidates`, except the crates that tests are about.
    fn of(candidates: &Candidates) -> Self {
        let exercises: Vec<&Crate> = candidates
            .starters
            .iter()
            .chain(&candidates.solutions)
            .collect();

        let mut folders = BTreeSet::new();
        for user in &exercises {
            folders.extend(user.path_dependencies());
        }

        for tests in &candidates.tests {
            let mut dependencies = tests.path_dependencies();
            let mut tested = exercises.clone();
            tested.retain(|exercise| dependencies.contains(&exercise.dir));
            if tested.len() > 1 {
                let names = Names::of(tests);
                tested.retain(|exercise| {
                    names.is_named_after(Names::of(exercise), Role::Tests)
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

    /// Returns the index of the crate that is no helper, if there is exactly one.
    fn only_non_helper<'c>(&self, crates: impl IntoIterator<Item = &'c Crate>) -> Option<usize> {
        let indexed = crates.into_iter().enumerate();
        let mut others = indexed.filter(|(_, candidate)| !self.contains(candidate));
        let (index, _) = others.next()?;
        others.next().is_none().then_some(index)
    }
}
