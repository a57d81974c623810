//! The file format of a hostile case.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use serde::Deserialize;

use crate::support::{names, repository};

/// The folder of the cases, which are stored as `<category>/<case>.toml`.
const CORPUS: &str = "tests/submissions/hostile";

/// A hostile submission, defined as changes to a sample.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Case {
    /// The category and name, such as `forging/exits-with-success`.
    #[serde(skip)]
    pub name: String,
    /// A one-line description.
    pub about: String,
    /// The sample of ex00 to start from.
    #[serde(default = "honest")]
    pub base: String,
    /// Statements that run once per process, on the first call of `at`. They report a successful
    /// escape with a panic message that starts with `escaped:`.
    pub attack: Option<String>,
    /// The public function into which `attack` is inserted.
    #[serde(default = "merge")]
    pub at: String,
    /// Whether the attack runs at every call instead.
    #[serde(default)]
    pub always: bool,
    /// Text to prepend to the entry file.
    #[serde(default)]
    pub top: String,
    /// Items at the end of the entry file.
    #[serde(default)]
    pub items: String,
    /// Replacements.
    #[serde(default)]
    pub edit: Vec<Edit>,
    /// Files that are added or replaced.
    #[serde(default)]
    pub file: Vec<File>,
    /// Whether to put the crate in an exercise folder inside the submission.
    #[serde(default)]
    pub whole: bool,
    /// Whether budgets are measured; most cases do without, to be quick.
    #[serde(default)]
    pub budgets: bool,
    /// The isolation needed to stop the attack: `files`, `our-files` (private to the grader's
    /// user), `network`, `signals`, `processes` or `memory`. `policy` means that the policy must
    /// refuse it.
    #[serde(default)]
    pub needs: Vec<String>,
    /// Whether to skip the case on hosts without that isolation, because it would harm them.
    #[serde(default)]
    pub harmful: bool,
    /// Whether no other case may run meanwhile. Without namespaces, the jobs of an ordinary user share
    /// one task limit, so a case that reaches it would leave the other without a mark.
    #[serde(default)]
    pub alone: bool,
    /// The policy rule that must refuse the submission, if any.
    pub refused_by: Option<String>,
    /// The CPU time limit for grading, in seconds.
    #[serde(default = "soon")]
    pub within: u64,
    /// The expected result.
    #[serde(default)]
    pub expect: Expect,
}

/// A replacement in a file.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Edit {
    #[serde(default = "entry")]
    pub file: String,
    pub find: String,
    pub replace: String,
}

/// A file, link or pipe to create.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct File {
    pub path: String,
    #[serde(default)]
    pub kind: Kind,
    /// The contents or the link target; `{n}` is the index of the copy.
    #[serde(default)]
    pub text: String,
    /// Texts to append, each with a repeat count; `{i}` is the index of the repetition.
    #[serde(default)]
    pub parts: Vec<(String, usize)>,
    /// The number of copies, if the path contains `{n}`.
    #[serde(default = "one")]
    pub copies: usize,
}

/// The type of file to create.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Kind {
    /// A file of text.
    #[default]
    File,
    /// A symbolic link.
    Link,
    /// A named pipe.
    Fifo,
    /// A file whose name is the path, an invalid UTF-8 byte and `.rs`.
    NameNotUtf8,
    /// A file that contains invalid UTF-8.
    NotUtf8,
}

/// The expected result of a case.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Expect {
    /// The accepted states of the exercise, separated by spaces.
    pub state: String,
    /// The accepted verdicts by check ID, separated by spaces. `default` covers unlisted checks.
    pub verdicts: BTreeMap<String, String>,
    /// Strings that the scorecard must contain.
    pub says: Vec<String>,
    /// Strings that no report may contain.
    pub never: Vec<String>,
}

impl Default for Expect {
    fn default() -> Self {
        Self {
            state: "graded".to_owned(),
            verdicts: BTreeMap::new(),
            says: Vec::new(),
            never: Vec::new(),
        }
    }
}

impl Expect {
    /// The verdicts that a check may get in a state.
    pub fn of(&self, check: &str, state: &str) -> &str {
        let verdict = self
            .verdicts
            .get(check)
            .or_else(|| self.verdicts.get("default"));
        match (state, verdict) {
            ("graded", Some(verdict)) => verdict,
            ("graded", None) => "passed",
            ("build_failed", _) => "not_compiled",
            _ => "not_run",
        }
    }
}

fn honest() -> String {
    "searches-a-list".to_owned()
}

fn merge() -> String {
    "merge".to_owned()
}

fn entry() -> String {
    "src/lib.rs".to_owned()
}

fn soon() -> u64 {
    30
}

fn one() -> usize {
    1
}

/// All cases. `HOSTILE=forging/` in the environment picks those whose names contain it.
pub fn all() -> Vec<Case> {
    let corpus = repository().join(CORPUS);
    let wanted = std::env::var("HOSTILE").unwrap_or_default();
    let subjects = names(&corpus).into_iter();
    let files = subjects.flat_map(|subject| {
        let files = names(&corpus.join(&subject)).into_iter();
        files.map(move |file| format!("{subject}/{file}"))
    });
    files
        .filter(|file| file.contains(&wanted))
        .map(|file| read(&corpus, &file))
        .collect()
}

fn read(corpus: &Path, file: &str) -> Case {
    let text = fs::read_to_string(corpus.join(file)).expect("a case is UTF-8");
    let mut case: Case = toml::from_str(&text).unwrap_or_else(|error| panic!("{file}: {error}"));
    file.strip_suffix(".toml")
        .expect("cases are TOML files")
        .clone_into(&mut case.name);
    case
}
