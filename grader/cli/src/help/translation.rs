//! Translates the descriptions of the students' commands and options.
//!
//! The English is in doc comments, and the French in `help.fr.ftl`. clap's own words, such as
//! `[default: 0]`, cannot be translated, so they are hidden and become part of each description.

use clap::builder::PossibleValue;
use clap::{Arg, ArgAction, Command};

use super::is_for_students;
use moulinette_model::locale::{self, tr};

/// The place of `--help` and `--version` in a list of options, which is the end.
const LAST: usize = usize::MAX;

/// Returns the message `id` of `help.fr.ftl`. `variables` has the name and the value of each variable.
pub(super) fn format(id: &str, variables: &[(&str, &str)]) -> String {
    let owned = variables.iter().map(|(name, it)| (*name, (*it).to_owned()));
    locale::format(id, &Vec::from_iter(owned))
}

/// Returns the translated description of the command `name`, if the current language has one.
pub(super) fn find_about(name: &str) -> Option<String> {
    locale::find(&format!("about-{name}"), None)
}

/// Returns the translated `part` of the help of the command `name`, such as an option.
pub(super) fn find_part(name: &str, part: &str) -> Option<String> {
    locale::find(&format!("about-{name}"), Some(part))
}

/// Returns `program` with the descriptions of the current language. A text without a translation
/// stays in English.
pub(super) fn translate(program: Command) -> Command {
    let name = program.get_name();
    let (Some(about), Some(more)) = (find_about(name), find_part(name, "more")) else {
        return program;
    };

    let help = Arg::new("help").short('h').action(ArgAction::Help);
    let version = Arg::new("version").short('V').action(ArgAction::Version);
    translate_command(program)
        .long_about(bind_punctuation(&format!("{about}.\n\n{more}")))
        .subcommand_value_name(translate_placeholder("COMMAND"))
        .disable_help_flag(true)
        .disable_version_flag(true)
        .arg(describe_flag(help, "help").global(true))
        .arg(describe_flag(version, "version"))
        .mut_subcommands(|command| {
            if is_for_students(command.get_name()) {
                translate_command(command)
            } else {
                command
            }
        })
}

/// Completes a `flag` that replaces clap's own flag with this long `name`.
fn describe_flag(flag: Arg, name: &'static str) -> Arg {
    let description = format(&format!("clap-{name}"), &[]);
    flag.long(name).help(description).display_order(LAST)
}

fn translate_command(mut command: Command) -> Command {
    let name = command.get_name().to_owned();
    if let Some(about) = find_about(&name) {
        command = command.about(bind_punctuation(&about));
    }
    command.mut_args(|option| translate_option(&name, option))
}

/// Returns the name by which `help.fr.ftl` knows `option`.
pub(super) fn key_of(option: &Arg) -> &str {
    option.get_long().unwrap_or(option.get_id().as_str())
}

fn translate_option(command: &str, option: Arg) -> Arg {
    let Some(mut text) = find_part(command, key_of(&option)) else {
        return option;
    };
    if !option.get_action().takes_values() {
        return option.help(bind_punctuation(&text));
    }

    for value in option.get_default_values() {
        let value = value.to_string_lossy();
        text += &format!(" {}", format("clap-default", &[("value", &value)]));
    }
    if let Some(name) = option.get_env() {
        let name = name.to_string_lossy();
        text += &format!(" {}", format("clap-variable", &[("name", &name)]));
    }

    let values = list_shown_values(&option);
    let long_text = describe_values(&option, &values).map(|it| format!("{text}\n\n{it}"));
    if !values.is_empty() {
        let names = Vec::from_iter(values.iter().map(PossibleValue::get_name)).join(", ");
        text += &format!(" {}", format("clap-values", &[("values", &names)]));
    }

    let placeholders = option.get_value_names().unwrap_or_default().iter();
    let placeholders = Vec::from_iter(placeholders.map(|name| translate_placeholder(name)));
    let option = option
        .help(bind_punctuation(&text))
        .value_names(placeholders)
        .hide_default_value(true)
        .hide_possible_values(true)
        .hide_env(true);
    match long_text {
        Some(text) => option.long_help(bind_punctuation(&text)),
        None => option,
    }
}

/// Returns the values that the English help lists for `option`.
pub(super) fn list_shown_values(option: &Arg) -> Vec<PossibleValue> {
    let mut values = option.get_possible_values();
    values.retain(|value| !value.is_hide_set() && !option.is_hide_possible_values_set());
    values
}

/// Returns the translated description of one `value` of `option`.
pub(super) fn find_value(option: &Arg, value: &PossibleValue) -> Option<String> {
    let id = format!("values-{}", key_of(option));
    locale::find(&id, Some(value.get_name()))
}

/// Lists the `values` of `option` with their descriptions, if the English help does so.
fn describe_values(option: &Arg, values: &[PossibleValue]) -> Option<String> {
    values.iter().find_map(PossibleValue::get_help)?;

    let mut text = format("clap-described-values", &[]);
    for value in values {
        let description = find_value(option, value)?;
        let line = tr!("labelled", label = value.get_name(), text = description);
        text += &format!("\n- {line}");
    }
    Some(text)
}

/// Splits a placeholder such as `FORMAT=FILE` into words in capitals, and the text between these.
pub(super) fn split_placeholder(placeholder: &str) -> impl Iterator<Item = &str> {
    let has_same_case = |a: &u8, b: &u8| a.is_ascii_uppercase() == b.is_ascii_uppercase();
    let pieces = placeholder.as_bytes().chunk_by(has_same_case);
    pieces.flat_map(str::from_utf8)
}

/// Translates each word of a placeholder. The result is leaked, because clap takes only static names.
fn translate_placeholder(placeholder: &str) -> &'static str {
    let mut translated = String::new();
    for piece in split_placeholder(placeholder) {
        let word = locale::find("placeholders", Some(piece));
        translated += word.as_deref().unwrap_or(piece);
    }
    translated.leak()
}

/// Makes the space before French punctuation unbreakable, so that no line starts with a colon.
pub(super) fn bind_punctuation(text: &str) -> String {
    text.replace(" :", "\u{a0}:").replace(" ;", "\u{a0};")
}
