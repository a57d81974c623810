//! The keys, commands and options that version 4.0 has removed, each with its replacement.

/// Each row has names, and the advice for a user who still writes one of the names.
///
/// A key is named by its dotted path without array indices. A command starts with `moulinette`, and
/// an option starts with `--`.
const REMOVED: &[(&[&str], &str)] = &[
    (
        &[
            "moulinette term",
            "term",
            "assignment.weight",
            "assignment.category",
        ],
        "total the marks in your LMS or in a spreadsheet, without free late days (see docs/lms.md)",
    ),
    (
        &["assignment.max_free_late_days"],
        "give a student more days in the roster's column `extension_days`, or in Moodle",
    ),
    (
        &["criterion.visibility"],
        "let students see the criterion, and keep private advice for markers in its `note`",
    ),
    (
        &["criterion.cap"],
        "write the cap as `points`, and put spare checks into a criterion with `bonus = true`",
    ),
    (
        &["choice.rule"],
        "name the attempt with `attempt = N`, or set `attempts` for everybody in course.toml",
    ),
    (
        &["late.exercises"],
        "put the exercise into an `[[assignment]]` with its own `due`",
    ),
    (
        &["assignment.sections"],
        "set `due` to the earliest date, and put later dates into the roster's column `due`",
    ),
    (
        &["moulinette merge", "--partition"],
        "grade the class with one `cohort`, and add `--tasks` to use a Slurm cluster",
    ),
    (
        &["--engine"],
        "give `--tasks N` to grade on Slurm, or leave out both options to grade on this machine",
    ),
    (
        &["moulinette diff"],
        "give `grade` an earlier scorecard as `--baseline`, or see a class's changes with \
         `rescore` and `history`",
    ),
    (&["moulinette policy"], "use `moulinette show --policy`"),
    (
        &["--pairs"],
        "leave the option out, and `similarity` shows 20 pairs per exercise",
    ),
];

/// Returns what to use in place of `name`, or `None` if `name` was not removed.
///
/// `name` is a key such as `assignment.sections`, a command such as `moulinette term`, or an option
/// such as `--partition`.
pub fn replacement(name: &str) -> Option<&'static str> {
    let (_, advice) = REMOVED.iter().find(|(names, _)| names.contains(&name))?;
    Some(advice)
}
