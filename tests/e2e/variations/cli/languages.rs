//! Choosing a language with `--lang` or the locale.

use std::fs;

use moulinette_authoring::samples;

use crate::support::{checkout, command, finish, run, scratch};

#[test]
fn the_option_wins_over_the_locale_variables_in_their_order() {
    let english = "Checks by requirement";
    let french = "Vérifications par exigence";
    for (values, option, expected) in [
        (["", "", ""], "", english),
        (["", "", "fr_CA.UTF-8"], "", french),
        (["", "de_DE", "fr_FR"], "", english),
        (["fr", "en_GB", "en_GB"], "", french),
        (["C", "fr_FR", "fr_FR"], "", english),
        (["fr_FR", "", ""], "--lang en", english),
        (["C", "", ""], "--lang en --lang fr", french),
    ] {
        let mut show = command();
        show.args(["show", "ex00", "--checks"])
            .args(option.split_whitespace());
        show.envs(["LC_ALL", "LC_MESSAGES", "LANG"].into_iter().zip(values));
        let text = finish(show).expect(0).stdout;
        assert!(text.contains(expected), "{values:?} {option}");
        assert_eq!(text.contains("## Exigences"), expected == french);
    }
}

#[test]
fn the_help_and_doctor_have_the_language_of_reports() {
    for (locale, arguments, expected) in [
        ("C", "--help --lang fr", "Commandes pour les étudiants :"),
        ("C", "help grade --lang=fr", "Noter un rendu"),
        ("fr_FR", "watch -h", "Utilisation : moulinette watch"),
        ("fr_FR", "watch -h --lang en", "Usage: moulinette watch"),
        ("fr_FR", "cohort --help", "Usage: moulinette cohort"),
        ("fr_FR", "--version", "instructor build"),
        ("fr_FR", "doctor", "autotest         un programme a été"),
    ] {
        let mut program = command();
        program.args(arguments.split(' ')).env("LC_ALL", locale);
        let text = finish(program).expect(0).stdout;
        assert!(text.contains(expected), "{locale} {arguments}: {text}");
    }
}

#[test]
fn a_slip_in_the_arguments_is_explained_in_french() {
    let work = scratch();
    fs::write(work.path().join("lib.rs"), "").unwrap();
    fs::create_dir(work.path().join("ex01")).unwrap();
    fs::create_dir(work.path().join("empty")).unwrap();

    for (arguments, expected) in [
        ("gade", "erreur : la commande `gade` n'existe pas"),
        ("explain --scorecard lib.rs", "n'est pas un relevé valide"),
        ("explain a b c d", "l'argument `c` est de trop"),
        ("report absent.json", "`absent.json` n'existe pas"),
        ("report empty", "`empty` est un dossier"),
        ("grade --baseline absent", "pas ; donnez un relevé"),
        ("grade --fail-under abc", "donnez un seuil"),
        ("grade --deadline x", "donnez une durée"),
        ("grade --submitted-at x", "donnez une date"),
        ("grade --report foo", "donnez un format et un fichier"),
        ("grade --report foo=x", "le format `foo` n'existe pas"),
        ("grade --max-score x", "au plus deux décimales"),
        ("init new --handout-url file:///x", "donnez une adresse"),
        ("init new ex00 --ci github", "`--ci` demande"),
        ("show", "nommez l'un des exercices"),
        ("show 99", "n'a pas d'exercice 99 ; il contient ex00"),
        ("show --assignment x", "le devoir `x` n'existe pas"),
        ("grade absent.rs ex00", "`absent.rs` n'existe pas"),
        ("grade ex00", "le dossier `ex00` n'existe pas"),
        ("grade empty ex00", "noter `empty` : aucun exercice"),
        ("grade ex01 ex00", "le dossier de ex01, et non de ex00"),
        ("grade ex00 lib.rs", "`moulinette grade lib.rs ex00`"),
        ("grade ex01 lib.rs", "`moulinette grade lib.rs ex01`"),
        (
            "grade ex00 ex01 empty",
            "`moulinette grade empty ex00 ex01`",
        ),
        ("grade lib.rs ex00 ex01", "donc un seul exercice"),
        ("watch lib.rs ex00", "`lib.rs` n'est pas un dossier"),
    ] {
        let outcome = run(work.path(), &format!("{arguments} --lang fr")).expect(2);
        assert!(outcome.stderr.contains(expected), "{}", outcome.stderr);
    }
}

#[test]
fn a_french_starter_gets_one_scorecard_that_renders_in_both_languages() {
    let work = scratch();
    let run = |arguments: &str| run(work.path(), arguments).expect(0);
    let read = |path| fs::read_to_string(work.path().join(path)).unwrap();
    run("init . ex00 --lang fr");
    let starter = read("ex00/src/lib.rs");
    assert_eq!(
        starter,
        samples::base_files(checkout(), "ex00/starter.fr").unwrap()["src/lib.rs"]
    );
    assert!(
        starter.contains("\n//! Remplacez chaque `todo!()`"),
        "{starter}"
    );
    assert!(read("README.md").starts_with("# Dépôt du cours"));
    assert!(read(".moulinette/settings.sh").contains("--lang fr"));

    let mut french = run("grade . -e ex00 -f json -o card.json --lang fr").json();
    let mut english = run("grade . -e ex00 -f json --lang en").json();
    french["timing"].take();
    assert_eq!(
        english["timing"].take()["exercises"]["ex00"]["cached"],
        true
    );
    assert_eq!(french, english);

    for command in ["explain card.json", "replay card.json --check"] {
        let arguments = format!("{command} zzz --lang fr");
        let error = crate::support::run(work.path(), &arguments)
            .expect(2)
            .stderr;
        assert!(error.contains("vérification `zzz` ; omettez"), "{error}");
    }

    let english = run("explain card.json test_merge --lang en").stdout;
    let french = run("explain card.json test_merge --lang fr").stdout;
    for (original, translation) in [
        ("Hint: ", "Indice. "),
        ("Lamport clock rules", "Règles de Lamport"),
    ] {
        assert!(
            english.contains(original) && !english.contains(translation),
            "{english}"
        );
        assert!(
            french.contains(translation) && !french.contains(original),
            "{french}"
        );
    }
}
