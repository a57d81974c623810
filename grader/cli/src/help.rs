//! Lays out the text of `--help`.
//!
//! The program's help groups the commands by the user's role, which clap cannot do by itself. A
//! command's help starts with examples, and names the global options without describing them.

use clap::{Arg, Command};

mod examples;

/// The roles of users, each with its commands in the order in which such a user first needs them.
/// The help of a handout lists only the commands of the first role, the students.
pub const ROLES: [(&str, &[&str]); 3] = [
    (
        "students",
        &[
            "init",
            "list",
            "show",
            "grade",
            "watch",
            "explain",
            "replay",
            "report",
            "doctor",
            "completions",
        ],
    ),
    (
        "instructors",
        &[
            "handout",
            "cohort",
            "sync",
            "mark",
            "rescore",
            "history",
            "similarity",
            "rubric",
            "kit",
        ],
    ),
    ("course authors", &["new", "verify", "schema"]),
];

/// The number of columns before the description of a command in the list of commands.
const INDENT: usize = 15;

/// Returns the command-line definition `program` with a help text that lists the commands by the
/// user's role, in lines of `width` columns. If `is_handout`, only the students' commands are
/// listed. The other commands are hidden, but can still be run.
pub(super) fn group_commands(mut program: Command, is_handout: bool, width: usize) -> Command {
    // The first role is that of students, who get the handout.
    let (shown, hidden) = ROLES.split_at(if is_handout { 1 } else { ROLES.len() });

    // In a format string, `{header}` turns this text style on, and `{header:#}` turns it off.
    let header = *program.get_styles().get_header();

    let mut template = "{about-with-newline}\n{usage-heading} {usage}\n".to_owned();
    for (role, names) in shown {
        let title = if is_handout {
            "Commands".to_owned()
        } else {
            format!("Commands for {role}")
        };
        template += &format!("\n{header}{title}:{header:#}\n");
        for name in *names {
            template += &describe_command(&program, name, width);
        }
    }
    template += "\nAdd `--help` to a command to see examples of it.\n";
    template += &format!("\n{header}Options:{header:#}\n{{options}}");

    for (_, names) in hidden {
        for name in *names {
            program = program.mut_subcommand(name, |command| command.hide(true));
        }
    }
    program.help_template(template)
}

/// Returns the lines for the command `name` in the list of commands: the name on the left, and the
/// description, wrapped at `width` columns, on the right.
fn describe_command(program: &Command, name: &str, width: usize) -> String {
    let styled_about = program.find_subcommand(name).and_then(Command::get_about);
    let about = styled_about.map(ToString::to_string).unwrap_or_default();
    let lines = textwrap::wrap(&about, width.saturating_sub(INDENT).max(20));
    let description = lines.join(&format!("\n{:INDENT$}", ""));

    let literal = program.get_styles().get_literal();
    let name_width = INDENT - 2;
    format!("  {literal}{name:name_width$}{literal:#}{description}\n")
}

/// Starts the help of each command with its examples, and shortens its list of global options.
pub(super) fn lay_out_commands(program: Command) -> Command {
    let globals: Vec<Arg> = program
        .get_arguments()
        .filter(|option| option.is_global_set() && !option.is_hide_set())
        .cloned()
        .collect();
    program.mut_subcommands(|command| lay_out(command, "", &globals))
}

/// Returns `command` with a `--help` text that starts with examples, and names the global options
/// without describing them. Does the same for its subcommands.
///
/// `parent` is the name of the enclosing command, such as `kit` for `kit build`. It is empty for a
/// top-level command. `globals` are the program's global options.
fn lay_out(mut command: Command, parent: &str, globals: &[Arg]) -> Command {
    let path = format!("{parent} {}", command.get_name());
    let path = path.trim_start();
    let header = *command.get_styles().get_header();

    // clap does not wrap the text of a template, so an example can always be pasted.
    let examples: Vec<&str> = examples::of(path).collect();
    let plural = if examples.len() > 1 { "s" } else { "" };
    let mut template = format!("{{about-with-newline}}\n{header}Example{plural}:{header:#}\n");
    for arguments in examples {
        template += &format!("  moulinette {arguments}\n");
    }
    template += "\n{usage-heading} {usage}\n\n{all-args}{after-help}";

    // clap would describe each global option here. To prevent that, give the command a hidden copy
    // of the option, which clap then uses instead. The footer names the hidden options.
    let mut names = Vec::new();
    for option in globals {
        // `handout`, for example, has its own `--assignment`, which must stay visible.
        let has_own_option = command
            .get_arguments()
            .any(|own| own.get_id() == option.get_id());
        if !has_own_option {
            names.extend(option.get_long().map(|name| format!("--{name}")));
            command = command.arg(option.clone().hide(true));
        }
    }
    let footer = format!(
        "{header}Global options:{header:#}\n  {}\n  See `moulinette --help` for their meaning.",
        names.join(", ")
    );

    command
        .help_template(template)
        .after_help(footer)
        .mut_subcommands(|subcommand| lay_out(subcommand, path, globals))
}

#[cfg(test)]
mod tests {
    use clap::{CommandFactory, FromArgMatches};

    use super::*;
    use crate::{Cli, Program};
    use moulinette_course::files::embedded::{Blob, Embedded};

    /// Returns the command line of a program without a course. Its version needs a [`Program`].
    fn command_line() -> Command {
        let program = Program {
            embedded: Embedded {
                runtimes: Blob::default(),
                course: Blob::default(),
            },
            engine_digest: "",
            english_policy: "",
            french_policy: "",
            english_guide: "",
            french_guide: "",
        };
        program.install();
        Cli::command()
    }

    #[test]
    fn every_visible_command_has_one_role() {
        let program = command_line();
        let visible = program
            .get_subcommands()
            .filter(|command| !command.is_hide_set());
        let mut visible: Vec<&str> = visible.map(Command::get_name).collect();
        let mut grouped = ROLES.map(|(_, names)| names).concat();
        visible.sort_unstable();
        grouped.sort_unstable();
        assert_eq!(grouped, visible);
    }

    /// Returns the path of each command below `parent`, such as `["kit", "build"]`. Leaves out
    /// `cohort-task`, which no user types.
    fn paths(parent: &Command) -> Vec<Vec<&str>> {
        let mut all = Vec::new();
        for command in parent
            .get_subcommands()
            .filter(|it| it.get_name() != "cohort-task")
        {
            let name = vec![command.get_name()];
            for rest in paths(command) {
                all.push([name.clone(), rest].concat());
            }
            all.push(name);
        }
        all
    }

    #[test]
    fn the_help_of_every_command_starts_with_valid_examples() {
        let program = lay_out_commands(command_line());
        for path in paths(&program) {
            let asking = [&["moulinette"], &path[..], &["--help"]].concat();
            let answer = program.clone().try_get_matches_from(asking);
            let help = answer.unwrap_err().to_string();

            let (start, _) = help.split_once("\nUsage: ").unwrap();
            let examples: Vec<&str> = start.lines().filter(|it| it.starts_with("  ")).collect();
            assert!(!examples.is_empty(), "{help}");

            for example in examples {
                let words = example.split_whitespace().take_while(|word| *word != ">");
                let unquoted = words.map(|word| word.trim_matches('\''));
                let parsed = program.clone().try_get_matches_from(unquoted);
                assert!(parsed.is_ok(), "{example}: {parsed:?}");
            }
        }
    }

    #[test]
    fn a_global_option_is_read_before_within_and_after_a_command() {
        for line in [
            "moulinette --course c --quiet kit build",
            "moulinette kit --course c --quiet build",
            "moulinette kit build --course c --quiet",
        ] {
            let matches = lay_out_commands(command_line()).get_matches_from(line.split(' '));
            let common = Cli::from_arg_matches(&matches).unwrap().common;
            assert_eq!(common.course, Some("c".into()), "{line}");
            assert!(common.quiet, "{line}");
        }
    }

    #[test]
    fn a_handout_lists_only_the_commands_of_students() {
        let mut program = group_commands(command_line(), true, 100);
        let help = program.render_help().to_string();
        for (role, names) in ROLES {
            for name in names {
                assert_eq!(
                    help.contains(&format!("\n  {name} ")),
                    role == "students",
                    "{name}: {help}"
                );
            }
        }
        assert!(
            program
                .try_get_matches_from(["moulinette", "kit", "status"])
                .is_ok()
        );
    }
}
