//! Explains the commands and options that the program no longer has.

use clap::error::{ContextKind, ErrorKind};

use moulinette_model::removed;

/// Returns a sentence that says what to use, if a removed command or option has caused `error`.
/// `program` is the definition of the command line that returned the error.
pub(super) fn explain(error: &clap::Error, program: &mut clap::Command) -> Option<String> {
    let name = match error.kind() {
        ErrorKind::UnknownArgument => {
            let argument = error.get(ContextKind::InvalidArg)?.to_string();
            // clap also reports unexpected values here, such as a folder named `term`.
            argument.starts_with("--").then_some(argument)?
        }
        ErrorKind::InvalidSubcommand if is_at_top_level(error, program) => {
            let command = error.get(ContextKind::InvalidSubcommand)?;
            format!("moulinette {command}")
        }
        _ => return None,
    };

    let advice = removed::replacement(&name)?;
    Some(format!("`{name}` was removed in version 4.0; {advice}"))
}

/// Returns whether `error` is about a command of `program` itself, and not about a subcommand as in
/// `rubric diff`. An error of clap names the enclosing command only in its usage line.
fn is_at_top_level(error: &clap::Error, program: &mut clap::Command) -> bool {
    let usage = error.get(ContextKind::Usage).map(ToString::to_string);
    usage == Some(program.render_usage().to_string())
}
