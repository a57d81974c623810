//! Tells the instructor what becomes of each file in the folder of a solution.

use std::collections::BTreeMap;

use super::passages::normalize;
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_course::extracted::Example;
use moulinette_course::suite::Suite;

/// The number of unused files that are named. All other files are.
const MAX_UNUSED: usize = 8;

/// The decision about a file, and its reason.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Decision {
    Test,
    Included,
    Read,
    Listed,
    Examples,
    Secret,
    Work,
    Withheld,
    OfSolution,
    Unused,
}

impl Decision {
    /// Returns the decision about the reference's file at `path`, unless it is the solution's code
    /// or describes the package.
    fn about(path: &str, bytes: &[u8], suite: &Suite) -> Option<Self> {
        let is_provided = suite.files.get(path).is_some_and(|given| given == bytes);
        let used = &suite.listing.files;
        let mut programs = suite.listing.programs.iter();
        let is_copied = programs.any(|listed| listed.unit_tests.included.contains_key(path));
        let is_root = suite.targets.iter().any(|target| target.path == path);

        if suite.secret.contains(path) {
            Some(Self::Secret)
        } else if suite.work.contains(path) {
            Some(Self::Work)
        } else if suite.withheld.contains(path) {
            Some(Self::Withheld)
        } else if is_copied || used.included.contains(path) {
            Some(Self::Included)
        } else if used.read.contains(path) {
            Some(Self::Read)
        } else if is_provided {
            Some(if is_root { Self::Test } else { Self::Listed })
        } else if used.solution.contains(path) {
            Some(Self::OfSolution)
        } else if !suite.undecided.contains(path) {
            None
        } else if has_graded_example(bytes, suite) {
            Some(Self::Examples)
        } else {
            Some(Self::Unused)
        }
    }

    fn is_published(self) -> bool {
        self < Self::Examples
    }

    fn heading(self) -> &'static str {
        match self {
            Self::Test => "published, as a test",
            Self::Included => "published, since a test includes it",
            Self::Read => "published, since a test reads it or passes its path",
            Self::Listed => "published, since `data` names it",
            Self::Examples => "published in part, since its examples are doctests",
            Self::Secret => "secret",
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

/// Returns whether a fenced block of a Markdown file is the code of a graded doctest. rustdoc does
/// not say which included file an example is from.
fn has_graded_example(markdown: &[u8], suite: &Suite) -> bool {
    let text = str::from_utf8(markdown).unwrap_or_default();
    for block in text.split("```").skip(1).step_by(2) {
        // The first line names the language, and `#` hides a line.
        let lines = block.lines().skip(1);
        let code: String = lines
            .map(|line| line.trim().trim_start_matches("# "))
            .collect();
        let code = normalize(code.as_bytes());

        let is_block = |example: &Example| {
            let program = normalize(example.code.as_bytes());
            program.windows(code.len()).any(|window| window == code)
        };
        if !code.is_empty() && suite.graded_examples().any(is_block) {
            return true;
        }
    }
    false
}

/// Returns a line for each decision about the reference's files, with the files that it concerns.
/// Files that the starter has too, unchanged, are left out.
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

    let mut lines = Vec::new();
    for (decision, mut names) in names_by_decision {
        if decision == Decision::Unused && names.len() > MAX_UNUSED {
            let others = names.split_off(MAX_UNUSED).len();
            names.push(format!("and {others} more"));
        }
        lines.push(format!("{}: {}", decision.heading(), names.join(", ")));
    }
    lines.extend(describe_script(package));
    lines
}

/// Returns the line about the outputs of the build script, if there are any.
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
