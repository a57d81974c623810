//! Lays out the text of `--help`.
//!
//! The program's help groups the commands by the user's role, which clap cannot do by itself. A
//! command's help starts with examples, and names the global options without describing them.
//! The help of the students' commands is in the current language.

use clap::{Arg, Command};

use moulinette_model::locale::{self, Language, tr};

mod examples;
pub(super) mod language;
mod translation;
#[cfg(test)]
mod translation_tests;
pub(super) mod usage_error;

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

/// Returns whether the command `name` is one of the students' commands.
fn is_for_students(name: &str) -> bool {
    let (_, names) = ROLES[0];
    names.contains(&name)
}

/// Returns the command-line definition `program` with its help in the current language, in lines of
/// `width` columns. If `is_handout`, only the students' commands are listed.
pub(super) fn lay_out_program(program: Command, is_handout: bool, width: usize) -> Command {
    let program = lay_out_commands(translation::translate(program));
    group_commands(program, is_handout, width)
}

/// Returns the command-line definition `program` with a help text that lists the commands by the
/// user's role, in lines of `width` columns. If `is_handout`, only the students' commands are
/// listed. The other commands are hidden, but can still be run.
fn group_commands(mut program: Command, is_handout: bool, width: usize) -> Command {
    // The first role is that of students, who get the handout.
    let (shown, hidden) = ROLES.split_at(if is_handout { 1 } else { ROLES.len() });

    let mut template = format!("{{about-with-newline}}\n{}\n", describe_usage(&program));
    for (role, names) in shown {
        let title = match *role {
            _ if is_handout => tr!("help-commands"),
            "students" => tr!("help-commands-for-students"),
            "instructors" => tr!("help-commands-for-instructors"),
            _ => tr!("help-commands-for-authors"),
        };
        template += &format!("\n{}", heading(&program, &title));
        for name in *names {
            template += &describe_command(&program, name, width);
        }
    }
    template += &format!("\n{}\n\n", tr!("help-see-examples"));
    template += &heading(&program, &tr!("help-options"));
    template += "{options}";

    for (_, names) in hidden {
        for name in *names {
            program = program.mut_subcommand(name, |command| command.hide(true));
        }
    }
    program.help_template(template)
}

/// Returns a line with `title` in the style of the headings of `command`.
fn heading(command: &Command, title: &str) -> String {
    // In a format string, `{style}` turns this text style on, and `{style:#}` turns it off.
    let style = command.get_styles().get_header();
    format!("{style}{title}{style:#}\n")
}

/// Returns the part of a template that shows how `command` is called.
fn describe_usage(command: &Command) -> String {
    let style = command.get_styles().get_usage();
    format!("{style}{}{style:#} {{usage}}", tr!("help-usage"))
}

/// Returns the part of a template that lists the arguments and the options of `command`.
fn describe_arguments(command: &Command) -> String {
    if locale::current() == Language::English || command.has_subcommands() {
        return "{all-args}".to_owned();
    }

    // The headings of `{all-args}` cannot be translated.
    let mut template = String::new();
    if command.get_positionals().next().is_some() {
        template += &heading(command, &translation::format("clap-arguments", &[]));
        template += "{positionals}\n\n";
    }
    template + &heading(command, &tr!("help-options")) + "{options}"
}

/// Returns the lines for the command `name` in the list of commands: the name on the left, and the
/// description, wrapped at `width` columns, on the right.
fn describe_command(program: &Command, name: &str, width: usize) -> String {
    let styled_about = program.find_subcommand(name).and_then(Command::get_about);
    let english = styled_about.map(ToString::to_string).unwrap_or_default();
    let about = translation::bind_punctuation(&translation::find_about(name).unwrap_or(english));
    let lines = textwrap::wrap(&about, width.saturating_sub(INDENT).max(20));
    let description = lines.join(&format!("\n{:INDENT$}", ""));

    let literal = program.get_styles().get_literal();
    let name_width = INDENT - 2;
    format!("  {literal}{name:name_width$}{literal:#}{description}\n")
}

/// Starts the help of each command with its examples, and shortens its list of global options.
fn lay_out_commands(program: Command) -> Command {
    let globals: Vec<Arg> = program
        .get_arguments()
        .filter(|option| option.is_global_set() && !option.is_hide_set())
        .filter(|option| option.get_id() != "help")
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

    // clap does not wrap the text of a template, so an example can always be pasted.
    let translated_examples = translation::find_part(path, "examples");
    let examples: Vec<&str> = match &translated_examples {
        Some(lines) => lines.lines().collect(),
        None => examples::of(path).collect(),
    };
    let mut template = "{about-with-newline}\n".to_owned();
    template += &heading(&command, &tr!("help-examples", count = examples.len()));
    for arguments in examples {
        template += &format!("  moulinette {arguments}\n");
    }
    template += &format!("\n{}\n\n", describe_usage(&command));
    template += &describe_arguments(&command);
    template += "{after-help}";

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
        "{}  {}\n  {}",
        heading(&command, &tr!("help-global-options")),
        names.join(", "),
        tr!("help-see-global-options")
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
    pub(super) fn command_line() -> Command {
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
