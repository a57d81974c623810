//! Checks that the students' help and usage errors are complete in French.

use clap::Command;

use super::tests::command_line;
use super::translation::{self, find_about, find_part, key_of};
use super::{ROLES, is_for_students, language, lay_out_program, usage_error};
use moulinette_model::locale::{self, Language};

/// Returns the program's French answer to `arguments`, which ask for help or are invalid.
fn answer(arguments: &str) -> String {
    locale::with(Language::French, || {
        let program = lay_out_program(command_line(), true, 100);
        let words = ["moulinette"]
            .into_iter()
            .chain(arguments.split_whitespace());
        let error = program.try_get_matches_from(words).unwrap_err();
        usage_error::translate(&error).unwrap_or_else(|| error.to_string())
    })
}

/// Returns the parts of the help of `command` that `help.fr.ftl` lacks.
fn list_untranslated(command: &Command) -> Vec<String> {
    let name = command.get_name();
    let mut missing = Vec::new();
    for option in command.get_arguments().filter(|it| !it.is_hide_set()) {
        let key = key_of(option);
        if find_part(name, key).is_none() {
            missing.push(format!("about-{name}.{key}"));
        }
        if !option.get_action().takes_values() {
            continue;
        }

        for value in translation::list_shown_values(option) {
            if value.get_help().is_some() && translation::find_value(option, &value).is_none() {
                missing.push(format!("values-{key}.{}", value.get_name()));
            }
        }

        let placeholders = option.get_value_names().unwrap_or_default().iter();
        for word in placeholders.flat_map(|it| translation::split_placeholder(it)) {
            let is_word = word.starts_with(char::is_uppercase);
            if is_word && locale::find("placeholders", Some(word)).is_none() {
                missing.push(format!("placeholders.{word}"));
            }
        }
    }
    missing
}

#[test]
fn every_command_and_option_of_students_has_its_french() {
    let program = command_line();
    let commands = program.get_subcommands().filter(|it| !it.is_hide_set());

    let mut missing = Vec::new();
    locale::with(Language::French, || {
        for command in commands.chain([&program]) {
            let name = command.get_name();
            if find_about(name).is_none() {
                missing.push(format!("about-{name}"));
            }
            if is_for_students(name) || name == program.get_name() {
                missing.extend(list_untranslated(command));
            }
        }
    });
    assert_eq!(missing, [""; 0], "add these to help.fr.ftl");
}

#[test]
fn the_french_describes_no_option_that_is_gone() {
    let program = command_line();
    let commands = program.get_subcommands();
    for command in commands.filter(|it| is_for_students(it.get_name())) {
        let name = command.get_name();
        let parts = locale::attributes(&format!("about-{name}"), Language::French);
        let options = command.get_arguments().filter(|it| !it.is_hide_set());

        // One part has the examples.
        assert_eq!(parts.len(), options.count() + 1, "{name}");
    }
}

#[test]
fn the_french_help_has_no_word_of_clap_and_valid_examples() {
    let (_, commands) = ROLES[0];
    for name in commands.iter().chain(&[""]) {
        for request in ["{} -h", "{} --help", "help {}"] {
            let help = answer(&request.replace("{}", name));
            assert!(help.contains("\nUtilisation : moulinette"), "{help}");
            for english in ["Usage", "default", "values", "Print", "env:", "s:", "<DIR>"] {
                assert!(!help.contains(english), "{english}: {help}");
            }

            let examples = help.lines().filter(|it| it.starts_with("  moulinette "));
            assert_eq!(examples.clone().next().is_none(), name.is_empty(), "{help}");
            for example in examples {
                let words = example.split_whitespace().take_while(|word| *word != ">");
                let parsed = command_line().try_get_matches_from(words).unwrap();
                assert_eq!(parsed.subcommand_name(), Some(*name));
            }
        }
    }
}

#[test]
fn common_usage_errors_are_french() {
    for (arguments, expected) in [
        (
            "gade",
            "`gade` n'existe pas\n\nVouliez-vous écrire `grade` ?",
        ),
        ("--quiet", "il manque une commande"),
        ("grade --sed 1", "Vouliez-vous écrire `--seed` ?"),
        ("doctor now", "l'argument `now` est inconnu ou de trop"),
        (
            "init",
            "il manque <DOSSIER>\n\nUtilisation : moulinette init",
        ),
        ("grade -e", "il manque la valeur de `--exercise <ID>`"),
        ("grade --seed x", "`--seed <N>` : donnez un nombre entier"),
        ("list -f xml", "[valeurs possibles : terminal, json]"),
        ("watch --poll --poll", "`--poll` ne peut pas être répété"),
        ("show --policy --checks", "est incompatible avec"),
    ] {
        let message = answer(arguments);
        assert!(message.contains(expected), "{arguments}: {message}");
    }
}

#[test]
fn the_last_option_chooses_the_language_except_for_a_command_of_instructors() {
    for (line, expected) in [
        ("--lang fr", Language::French),
        ("--lang en grade -h --lang=fr", Language::French),
        ("--lang fr help watch", Language::French),
        ("grade --lang en -- --lang fr", Language::English),
        ("cohort --lang fr --help", Language::English),
    ] {
        let words = ["moulinette"].into_iter().chain(line.split(' '));
        let arguments = Vec::from_iter(words.map(Into::into));
        assert_eq!(
            language::choose(&command_line(), &arguments),
            expected,
            "{line}"
        );
    }
}
