//! Tests of reports in French.

use insta::assert_snapshot;

use super::{FORMATS, Format, Options, card, render, student};
use crate::explain;
use moulinette_model::locale::{self, Language};

#[test]
fn the_summary_in_french() {
    assert_snapshot!(locale::with(Language::French, || render(
        &card(),
        Format::Terminal
    )));
}

#[test]
fn the_french_summary_fits_a_narrow_terminal() {
    let options = Options {
        width: 40,
        ..Options::default()
    };
    let text = locale::with(Language::French, || {
        crate::render(&student(), Format::Terminal, &options)
    });

    assert!(
        text.lines()
            .all(|line| line.chars().count() <= 40 || line.contains("# #[")),
        "{text}"
    );
}

#[test]
fn every_format_but_json_is_translated() {
    let mut card = student();
    card.exercises[0].title_translations =
        [(Language::French, "Horloge traduite".to_owned())].into();

    for format in FORMATS {
        let english = locale::with(Language::English, || render(&card, format));
        let french = locale::with(Language::French, || render(&card, format));
        if format == Format::Json {
            assert_eq!(english, french);
            continue;
        }
        for text in ["Note 23,16 à 23,96", "Horloge traduite"] {
            assert!(
                french.contains(text) && !english.contains(text),
                "{text}: {french}"
            );
        }
        for text in [
            "Mark",
            "hecks passed",
            "Exercise",
            "expected:",
            "points lost",
            "to review",
            "ot submitted",
        ] {
            assert!(!french.contains(text), "{text}: {french}");
        }
    }
}

#[test]
fn explain_translates_hints_and_the_labels_of_a_violation() {
    let mut card = student();
    for requirement in &mut card.exercises[0].requirements {
        requirement.hint_translations = [(Language::French, "Relisez Lamport.".to_owned())].into();
    }
    let text = locale::with(Language::French, || {
        explain(&card, None, None, &Options::default())
    })
    .unwrap();

    assert!(
        text.contains("Indice. Relisez Lamport.\n  Notions du cours à revoir"),
        "{text}"
    );
    assert!(
        text.contains("> c0.known_nodes()\n    attendu : 12 nodes\n    obtenu :  a node"),
        "{text}"
    );
}

#[test]
fn the_rule_of_a_check_is_shown_in_its_translation() {
    let mut card = student();
    for check in &mut card.exercises[0].checks {
        let rule = crate::reason::sentence(check.reason.as_deref(), &check.summary).to_owned();
        if rule.is_empty() {
            continue;
        }
        let entries = [(rule, "Tout est listé".to_owned())].into();
        check.translations = [(Language::French, entries)].into();
    }

    for format in FORMATS.into_iter().filter(|it| *it != Format::Json) {
        let text = locale::with(Language::French, || render(&card, format));

        assert!(text.contains("Tout est listé"), "{format:?}: {text}");
        assert!(!text.contains("All nodes are listed"), "{format:?}: {text}");
    }
}
