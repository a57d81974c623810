//! The top-level help, which groups the commands by role. clap can only print a single list.

use clap::Command;

/// The commands of each role, in order of first use. A handout lists only those of the first role.
pub const ROLES: [(&str, &[&str]); 3] = [
    (
        "students",
        &[
            "init",
            "list",
            "show",
            "policy",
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
            "merge",
            "mark",
            "rescore",
            "history",
            "term",
            "diff",
            "similarity",
            "rubric",
            "kit",
        ],
    ),
    ("course authors", &["new", "verify", "sample", "schema"]),
];

/// The columns before the description of a command.
const INDENT: usize = 15;

/// Makes `program` list its commands by role, in lines of `width` columns. In a handout, the
/// commands of other roles are hidden, but can still be run.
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
    template += &format!("\n{header}Options:{header:#}\n{{options}}");

    for (_, names) in hidden {
        for name in *names {
            program = program.mut_subcommand(name, |command| command.hide(true));
        }
    }
    program.help_template(template)
}

/// Returns the entry of the command `name`: its name, and its wrapped description beside that.
fn describe_command(program: &Command, name: &str, width: usize) -> String {
    let styled_about = program.find_subcommand(name).and_then(Command::get_about);
    let about = styled_about.map(ToString::to_string).unwrap_or_default();
    let lines = textwrap::wrap(&about, width.saturating_sub(INDENT).max(20));
    let description = lines.join(&format!("\n{:INDENT$}", ""));

    let literal = program.get_styles().get_literal();
    let name_width = INDENT - 2;
    format!("  {literal}{name:name_width$}{literal:#}{description}\n")
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory;

    use super::*;
    use crate::{Cli, Program};
    use moulinette_course::embedded::{Blob, Embedded};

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
