//! Checks that the message files agree with each other and with the code.

use std::collections::BTreeSet;

use super::phrases::pattern::Template;
use super::*;
use crate::message::Message;

/// Returns the ID and the variables of each message and attribute, in file order.
fn outline(language: Language) -> Vec<(&'static str, BTreeSet<&'static str>)> {
    let mut messages = Vec::new();
    for line in source(language)
        .lines()
        .filter(|line| !line.starts_with('#'))
    {
        if let Some((id, _)) = line.split_once(" =") {
            messages.push((id.trim(), BTreeSet::new()));
        }
        for rest in line.split("{ $").skip(1) {
            messages
                .last_mut()
                .unwrap()
                .1
                .extend(rest.split(' ').next());
        }
    }
    messages
}

#[test]
fn all_languages_have_the_same_messages_and_variables() {
    let english = outline(Language::English);
    for language in Language::ALL {
        let translated = outline(language);
        for (expected, actual) in english.iter().zip(&translated) {
            assert_eq!(actual, expected, "{language}");
            assert!(actual.0.starts_with('.') || bundle(language).has_message(actual.0));
        }
        assert_eq!(translated.len(), english.len(), "{language}");
    }
}

/// Returns all Rust sources of the grader, and the sources of its web pages.
fn code() -> String {
    let files = walkdir::WalkDir::new(concat!(env!("CARGO_MANIFEST_DIR"), "/.."))
        .into_iter()
        .flatten();
    files
        .filter(|file| {
            file.path()
                .extension()
                .is_some_and(|extension| ["rs", "js", "html"].iter().any(|it| extension == *it))
        })
        .map(|file| fs_err::read_to_string(file.path()).unwrap())
        .collect()
}

#[test]
fn every_message_is_defined_and_used() {
    let code = code();
    // The last letters of `include_str!` look like a call.
    let calls = code.replace("_str!", "").replace("msg!", "tr!");
    for call in calls.split(concat!("tr!", "(")).skip(1) {
        if let Some((id, _)) = call
            .trim_start()
            .strip_prefix('"')
            .and_then(|rest| rest.split_once('"'))
        {
            assert!(
                bundle(Language::English).has_message(id),
                "`{id}` is not defined"
            );
        }
    }

    let between_quotes = BTreeSet::from_iter(code.split('"'));
    for (id, _) in outline(Language::English) {
        let is_computed = id.starts_with('.') || id.starts_with("phase-");
        assert!(
            is_computed || between_quotes.contains(id),
            "`{id}` is not used"
        );
    }
}

#[test]
fn plurals_and_decimal_marks_follow_the_language() {
    let points = |language| {
        with(language, || {
            [0.0, 1.0, 1.5, 2.0].map(|count| tr!("points", count = count))
        })
    };
    assert_eq!(
        points(Language::English),
        ["0 points", "1 point", "1.5 points", "2 points"]
    );
    assert_eq!(
        points(Language::French),
        ["0 point", "1 point", "1,5 point", "2 points"]
    );
    assert_eq!(with(Language::French, || decimal(60.0)), "60,00");
    assert_eq!(decimal(60.0), "60.00");
    assert_eq!(tr!("note", text = "007"), "Note: 007");
}

fn in_french(message: &Message) -> String {
    with(Language::French, || translate_stored(message))
}

#[test]
fn a_stored_message_is_the_same_in_every_locale_and_translates_its_parts() {
    let create = || {
        msg!(
            "files-unreadable-entry",
            reason = msg!("files-large-file", kib = "512")
        )
    };
    let json = serde_json::to_string(&with(Language::French, create)).unwrap();
    let message: Message = serde_json::from_str(&json).unwrap();
    assert_eq!(json, serde_json::to_string(&create()).unwrap());
    assert_eq!(
        message.text,
        "cannot read the entry file: it is larger than 512 KiB"
    );
    assert_eq!(translate_stored(&message), message.text);
    assert_eq!(
        in_french(&message),
        "impossible de lire le fichier d'entrée : il dépasse 512 Kio"
    );
}

#[test]
fn literal_text_is_never_translated() {
    for folder in ["1.5", "it is not a regular file", "{ $exercise }"] {
        let message = msg!("note-renamed-folder", exercise = "ex00", folder = folder);
        assert_eq!(
            in_french(&message),
            format!("ex00 : dossier noté : `{folder}`")
        );
    }
}

#[test]
fn a_message_of_another_version_is_shown_in_english() {
    let mut renamed = msg!("files-large-file", kib = "1");
    let mut changed = msg!("files-large-file", kib = "2");
    renamed.id = Some("no-such-message".to_owned());
    changed.args.clear();
    assert_eq!(in_french(&renamed), "it is larger than 1 KiB");
    assert_eq!(in_french(&changed), "it is larger than 2 KiB");
}

/// A phrase that is reworded in the code would otherwise lose its translation unnoticed.
#[test]
fn every_runtime_phrase_is_in_the_code() {
    let code = String::from_iter(code().split("\\\n").map(str::trim_start));
    let code = code.replace("\\\"", "\"");
    let starts_of_rust = [
        "called `",
        "panicked: ",
        "assertion ",
        "test did not panic",
        "panic did not",
    ];

    let mut missing = attributes("runtime-phrases", Language::English);
    missing.extend(attributes("left-out-phrases", Language::English));
    missing.extend(attributes("sandbox-phrases", Language::English));
    missing.retain(|phrase| !starts_of_rust.iter().any(|it| phrase.starts_with(it)));
    missing.retain(|phrase| {
        let Template { start, variables } = Template::parse(phrase);
        !code.contains(&start) || variables.iter().any(|it| !code.contains(&it.following))
    });
    assert_eq!(missing, [""; 0]);
}

#[test]
fn a_message_on_one_line_has_no_line_break_in_any_language() {
    let message = msg!(
        "labelled",
        label = "ex00",
        text = "failed:\n\n  disk full\n"
    )
    .on_one_line();
    assert_eq!(message.text, "ex00: failed: disk full");
    assert_eq!(in_french(&message), "ex00 : failed: disk full");
}

#[test]
fn a_phrase_is_translated_only_as_a_whole() {
    for (english, french) in [
        (
            "the test exited with status 3\nx",
            "le test s'est arrêté avec le code 3\nx",
        ),
        (
            "panicked: took too long {$text}",
            "panique : took too long {$text}",
        ),
        (
            "1 if thread 1 runs first, or 2 if thread 2 runs first",
            "1 si le thread 1 commence, ou 2 si le thread 2 commence",
        ),
        (
            "thread 1: runs until it has to wait at a.rs:3",
            "thread 1 : s'exécute, puis doit attendre à a.rs:3",
        ),
        ("the test of time", "the test of time"),
        ("\"took too long\"", "\"took too long\""),
    ] {
        assert_eq!(with(Language::French, || translate_phrase(english)), french);
        assert_eq!(translate_phrase(english), english);
    }
}
