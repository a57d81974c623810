//! Tells the instructor which files in a solution's folder students get, and why.

use std::collections::BTreeMap;

use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_course::file_path::is_in_secret_folder;
use moulinette_course::suite::Suite;

/// The summary of published files names at most this many of the files that no test uses. All other
/// files are always named.
const MAX_UNUSED: usize = 8;

/// The reason why students get a file of the solution's folder, or do not get it. The summary lists
/// the files in the order of these variants.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Decision {
    /// Published, as the root file of a test program.
    Test,
    /// Published, because a test is compiled from the file.
    Included,
    /// Published, because a test opens the file while it runs.
    Read,
    /// Published, because `data` in exercise.toml lists the file.
    Listed,
    /// The file is private, but its code blocks are published as doctests.
    Examples,
    /// Private, because exercise.toml declares the file secret.
    Secret,
    /// Private, because the file is in a folder such as `secret`.
    InSecretFolder,
    /// Private, because the solution's work in a test file includes the file.
    OfWork,
    /// Private, because students write their own version of the file.
    Work,
    /// Private although a test uses it, because the solution is compiled from the file.
    Withheld,
    /// Private, because only the solution opens the file.
    OfSolution,
    /// Private, because nothing uses the file.
    Unused,
}

impl Decision {
    /// Returns why students get the reference's file at `path`, or why they do not. `bytes` are the
    /// file's contents. Returns `None` for the solution's source code and for files such as the
    /// manifest, which need no explanation.
    fn about(path: &str, bytes: &[u8], suite: &Suite) -> Option<Self> {
        let is_provided = suite.files.get(path).is_some_and(|given| given == bytes);
        let used = &suite.listing.files;
        let mut including = Vec::from_iter(&suite.listing.programs);
        including.retain(|listed| listed.unit_tests.included.contains_key(path));
        let is_in_unit_test = including.iter().any(|listed| !suite.is_secret(listed));
        let is_in_secret_unit_test = !including.is_empty() && !is_in_unit_test;
        let is_root = suite.targets.iter().any(|target| target.path == path);

        // A provided file that is not the root of a test program must come from `data` in
        // exercise.toml.
        if suite.secret.contains(path) && is_in_secret_folder(path) {
            Some(Self::InSecretFolder)
        } else if suite.secret.contains(path) || is_in_secret_unit_test {
            Some(Self::Secret)
        } else if suite.test_work.files.contains_key(path) {
            // `describe_work` lists the items of such a file.
            None
        } else if suite.test_work.contains(path) {
            Some(Self::OfWork)
        } else if suite.work.contains(path) {
            Some(Self::Work)
        } else if suite.withheld.contains(path) {
            Some(Self::Withheld)
        } else if is_in_unit_test || used.included.contains(path) {
            Some(Self::Included)
        } else if used.read.contains(path) {
            Some(Self::Read)
        } else if is_provided {
            Some(if is_root { Self::Test } else { Self::Listed })
        } else if used.solution.contains(path) {
            // A data file that only the solution opens while it runs.
            Some(Self::OfSolution)
        } else if !suite.undecided.contains(path) {
            None
        } else if has_public_example(bytes, suite) {
            // A Markdown file, such as a README, with a code block that is a graded doctest.
            // Students get that block, but not the file.
            Some(Self::Examples)
        } else {
            Some(Self::Unused)
        }
    }

    fn is_published(self) -> bool {
        matches!(
            self,
            Self::Test | Self::Included | Self::Read | Self::Listed
        )
    }

    fn heading(self) -> &'static str {
        match self {
            Self::Test => "published, as a test",
            Self::Included => "published, since a test includes it",
            Self::Read => "published, since a test reads it or passes its path",
            Self::Listed => "published, since `data` names it",
            Self::Examples => "published in part, since its examples are doctests",
            Self::Secret => "secret",
            Self::InSecretFolder => {
                "secret, because of its folder's name (to publish it, add it to `data` under `[tests]`)"
            }
            Self::OfWork => "private, since only the solution's code includes it",
            Self::Work => {
                "private, and tests see each student's own copy, since the starter's differs (if it is not their work but data of the tests, add it to `data` under `[tests]`)"
            }
            Self::Withheld => {
                "private, since the solution is compiled from it, so the tests that use it cannot be graded (skip them, or give the starter a file of that name)"
            }
            Self::OfSolution => {
                "private, since only the solution opens it (if students need it, add it to `data` under `[tests]`)"
            }
            Self::Unused => "private, since no test uses it",
        }
    }
}

/// Returns whether a code block of the `markdown` file is a graded doctest that students get.
fn has_public_example(markdown: &[u8], suite: &Suite) -> bool {
    let examples = suite.public_examples();
    examples.iter().any(|it| it.is_in_markdown(markdown))
}

/// Tells the instructor which files of an exercise's reference students get, and why. Returns a
/// line for each reason with its files, such as "published, as a test: `tests/all.rs`". Files that
/// the starter has with the same contents are left out.
pub fn describe_files(course: &Course, package: &Package) -> Vec<String> {
    let id = &package.exercise.id;
    let suite = &package.suite;
    let folder = format!("reference/{id}/");

    let mut names_by_decision: BTreeMap<Decision, Vec<String>> = BTreeMap::new();
    for (location, bytes) in course.below(&folder) {
        let path = &location[folder.len()..];
        let of_starter = course.bytes(&format!("templates/{id}/{path}"));
        if of_starter != Some(bytes)
            && let Some(decision) = Decision::about(path, bytes, suite)
        {
            let mut name = format!("`{path}`");
            if decision.is_published() && of_starter.is_some() {
                name += " (students get the solution's version, not the starter's)";
            }
            names_by_decision.entry(decision).or_default().push(name);
        }
    }

    let mut lines = describe_work(suite);
    for (decision, mut names) in names_by_decision {
        if decision == Decision::Unused && names.len() > MAX_UNUSED {
            let others = names.split_off(MAX_UNUSED).len();
            names.push(format!("and {others} more"));
        }
        lines.push(format!("{}: {}", decision.heading(), names.join(", ")));
    }

    lines.extend(describe_secret_tests(suite));

    // Add a line on the outputs of the reference's build script.
    lines.extend(describe_script(package));
    lines
}

/// Returns a heading and a line for each file in whose test code students write, with the items
/// that the solution adds or changes there. Returns no lines if there is no such file.
fn describe_work(suite: &Suite) -> Vec<String> {
    let mut lines = Vec::new();
    for (path, file) in suite.test_work.files.iter().chain(&suite.test_work.helpers) {
        lines.push(format!("  {path}: `{}`", file.items.join("`, `")));
    }

    if !lines.is_empty() {
        let heading = "private, since it is the students' work; they get these files with the \
                       starter's code and the graded tests:";
        lines.insert(0, heading.to_owned());

        let warning = "a student could empty the assertions of such an item; to keep a helper of \
                       the tests, give the starter the solution's version";
        lines.push(warning.to_owned());
    }
    lines
}

/// Returns a line that names the tests which are secret because they need a file in a secret
/// folder. Returns `None` if there is no such test.
fn describe_secret_tests(suite: &Suite) -> Option<String> {
    let mut names = Vec::new();
    for test in &suite.tests {
        let listed = test.program.map(|index| &suite.listing.programs[index]);
        if listed.is_some_and(|listed| listed.needs_secrets) {
            names.push(format!("`{}`", test.id));
        }
    }
    if names.is_empty() {
        return None;
    }

    Some(format!(
        "tests that are treated as secret, since they need a file in a secret folder: {}",
        names.join(", ")
    ))
}

/// Returns a line that says which outputs of the build script students get. Returns `None` if there
/// are no outputs.
fn describe_script(package: &Package) -> Option<String> {
    let used = &package.suite.listing.files;
    if !used.has_script_outputs {
        return None;
    }

    let files = used
        .generated
        .iter()
        .map(|path| format!("`OUT_DIR/{path}`"));
    let variables = used.variables.iter().map(|name| format!("`${name}`"));
    let published: Vec<String> = files.chain(variables).collect();

    let mut line =
        "private, since it may come from the solution: the output of `build.rs`".to_owned();
    if !published.is_empty() {
        line += &format!(
            ", except {}, for the starter or a test",
            published.join(", ")
        );
    }
    Some(line)
}
