//! The examples with which the help of each command starts.

/// The example command lines, without the program's name. The help of a command shows the examples
/// that start with the command's name.
const EXAMPLES: &[&str] = &[
    "init work",
    "list --course my-course",
    "show ex00",
    "show --policy --lang fr",
    "grade work",
    "grade . ex00 ex01",
    "grade upload.zip --course my-course --assignment week-1 --report html=report.html",
    "watch work",
    "explain ex00",
    "explain --scorecard card.json ex00 spec/test_merge",
    "replay --check spec/test_merge",
    "report card.json --format html > report.html",
    "doctor",
    "completions bash > ~/.local/share/bash-completion/completions/moulinette",
    "handout handout --course my-course --archive handout.tar.gz",
    "cohort download.zip --course my-course --assignment week-1 --output class",
    "cohort --term term --course my-course --roster students.csv",
    "cohort late.zip --output class --roster roster.csv",
    "sync classes --course my-course --moodle https://moodle.example.org",
    "sync classes --every 30s",
    "sync classes --grades --apply",
    "mark class",
    "rescore class",
    "rescore class --apply",
    "rescore term --return-reports --apply",
    "history class",
    "history class --restore 2",
    "similarity class",
    "rubric export rubrics --course my-course",
    "rubric check --course my-course",
    "rubric show stack --course my-course",
    "kit build --course my-course",
    "kit status --course my-course",
    "kit prune --course my-course",
    "kit clean",
    "new course my-course --starters starters --solutions solutions",
    "new exercise stack --course my-course",
    "verify --course my-course",
    "sample export samples ex00/perfect --course .",
    "sample diff ex00/perfect samples/ex00/perfect --course . > sample.patch",
    "schema rubric > rubric.schema.json",
];

/// Returns the examples of the command at `path`, such as `kit build`, without the program's name.
pub(super) fn of(path: &str) -> impl Iterator<Item = &'static str> {
    EXAMPLES.iter().copied().filter(move |example| {
        let rest = example.strip_prefix(path);
        rest.is_some_and(|rest| rest.is_empty() || rest.starts_with(' '))
    })
}
