//! Chooses the language of the help and of usage errors, before the arguments are parsed.

use std::ffi::OsString;

use clap::Command;

use super::is_for_students;
use crate::{options, session};
use moulinette_model::locale::Language;

/// Returns the language in which `program` answers these `arguments`, the first of which is the
/// program's name. That is the language of reports, or English for a command of instructors.
pub(crate) fn choose(program: &Command, arguments: &[OsString]) -> Language {
    let words = split_words(arguments);
    let command = words.iter().find_map(|word| program.find_subcommand(word));
    if command.is_some_and(|command| !is_for_students(command.get_name())) {
        return Language::English;
    }

    let lang_option = words.windows(2).rfind(|pair| pair[0] == "--lang");
    let lang = lang_option.and_then(|pair| Language::from_code(&pair[1]));
    let has_course_option = words.iter().any(|word| word == "--course");
    options::choose_language(lang, session::default_language(has_course_option))
}

/// Returns the `arguments` between the program's name and `--`. `--lang=fr` gives two words.
fn split_words(arguments: &[OsString]) -> Vec<String> {
    let mut words = Vec::new();
    for argument in arguments.iter().skip(1).take_while(|it| *it != "--") {
        let argument = argument.to_string_lossy();
        match argument.split_once('=') {
            Some((name, value)) if name.starts_with("--") => {
                words.extend([name.to_owned(), value.to_owned()]);
            }
            _ => words.push(argument.into_owned()),
        }
    }
    words
}

/// Turns `help grade --lang fr` into `grade --lang fr --help`, since clap's command `help` takes no
/// options.
pub(crate) fn allow_option_after_help(arguments: &mut Vec<OsString>) {
    let is_help = arguments.get(1).is_some_and(|it| it == "help");
    if is_help && split_words(arguments).iter().any(|word| word == "--lang") {
        arguments.remove(1);
        arguments.push("--help".into());
    }
}
