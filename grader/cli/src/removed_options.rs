//! Tells a user of version 1 what replaces an option or a subcommand that no longer exists.

use clap::error::{ContextKind, ErrorKind};

/// An option or a subcommand that version 2.0 removed.
struct RemovedOption {
    /// The command that had the option, or `None` for a global option.
    command: Option<&'static str>,
    /// The long name, followed by the short name if the option had one.
    names: &'static [&'static str],
    /// The advice on what to do instead of using the option.
    remedy: &'static str,
}

const REMOVED_OPTIONS: &[RemovedOption] = &[
    RemovedOption {
        command: None,
        names: &["--color"],
        remedy: "set NO_COLOR=1 to turn colours off, or CLICOLOR_FORCE=1 to turn them on",
    },
    RemovedOption {
        command: None,
        names: &["--export-anyway drafts"],
        remedy: "write `--export-anyway unsubmitted` instead",
    },
    RemovedOption {
        command: Some("grade"),
        names: &["--fail-under-each"],
        remedy: "grade one exercise at a time, with `--exercise ID --fail-under PCT`",
    },
    RemovedOption {
        command: Some("kit"),
        names: &["--dry-run"],
        remedy: "pruning has no preview now; it removes only files that grading can make again",
    },
    RemovedOption {
        command: Some("kit"),
        names: &["--keep-days"],
        remedy: "leave it out; the results of the last 30 days are kept",
    },
    RemovedOption {
        command: Some("new"),
        names: &["checks"],
        remedy: "write the check by hand in `exercises/ID/checks.rs`, as \"Running a check without \
                 points\" in the manual shows (docs/drafts.md)",
    },
    RemovedOption {
        command: Some("report"),
        names: &["--hide-seed"],
        remedy: "leave it out; a scorecard for a student never has a private seed",
    },
    RemovedOption {
        command: Some("report"),
        names: &["--submission"],
        remedy: "to get paths within the repository, write the report while grading, with \
                 `--report FORMAT=FILE`",
    },
    RemovedOption {
        command: Some("similarity"),
        names: &["--python"],
        remedy: "put the folder of that Python first on PATH",
    },
    RemovedOption {
        command: Some("watch"),
        names: &["--jobs", "-j"],
        remedy: "leave it out; to use fewer CPUs, start the program with `taskset`",
    },
];

/// Returns the message to print in place of clap's `error`, if the error is about a removed option.
/// `command` is the name of the command that was given, such as `grade`.
pub(crate) fn explain(error: &clap::Error, command: Option<&str>) -> Option<String> {
    let name = refused_words(error)?;

    for option in REMOVED_OPTIONS {
        if !option.names.contains(&name.as_str()) {
            continue;
        }

        let subject = match option.command {
            None => format!("`{name}`"),
            Some(owner) if command == Some(owner) => format!("`{name}` of the command `{owner}`"),
            Some(_) => continue,
        };
        let remedy = option.remedy;
        return Some(format!("{subject} was removed in version 2.0; {remedy}"));
    }
    None
}

/// Returns the words of the command line that clap refused: an option, a subcommand, or an option
/// with its value. Returns `None` for any other kind of `error`.
fn refused_words(error: &clap::Error) -> Option<String> {
    match error.kind() {
        ErrorKind::UnknownArgument => Some(error.get(ContextKind::InvalidArg)?.to_string()),
        ErrorKind::InvalidSubcommand => {
            Some(error.get(ContextKind::InvalidSubcommand)?.to_string())
        }
        ErrorKind::InvalidValue => {
            // Clap describes the option with a placeholder, as in `--format <FORMAT>`.
            let usage = error.get(ContextKind::InvalidArg)?.to_string();
            let option = usage.split(' ').next()?;
            let value = error.get(ContextKind::InvalidValue)?;
            Some(format!("{option} {value}"))
        }
        _ => None,
    }
}
