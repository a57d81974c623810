//! Tests of matching an exercise's phrases.

use super::*;

fn phrases() -> Phrases {
    let entries = r#"
        "`Set { a }` is sorted." = "`Set { a }` est trié."
        "nobody" = "personne"
        "the key exists" = "la clé existe"
        "{} or {}" = "{} ou {}"
        "{} nodes" = "{} nœuds"
        "at most {} nodes" = "{} nœuds au plus"
        "{} slow peers of {}" = "{} pair(s) lent(s) sur {} nœud(s)"
        "{owner} holds {key:?}" = "{key:?} est à {owner}"
        "only {{{}}}" = "seulement {{{}}}"
        'key "{}"' = 'clé "{}"'
        "x {} {} {} {} {} {} y" = "{} {} {} {} {} {}"
    "#;
    [(Language::French, toml::from_str(entries).unwrap())].into()
}

fn translate(text: &str) -> String {
    Translator::new(&phrases(), Language::French).translate(text)
}

#[test]
fn phrases_are_found_in_rules_values_comments_and_lists() {
    for (english, french) in [
        ("R4: `Set { a }` is sorted.", "R4: `Set { a }` est trié."),
        ("at most 3 nodes", "3 nœuds au plus"),
        ("nobody holds \"é\"", "\"é\" est à personne"),
        (
            "this file was not loaded: it is larger than 9 KiB",
            "ce fichier n'a pas été chargé : il dépasse 9 Kio",
        ),
        ("only {1}", "seulement {1}"),
        (
            "Ok(/* nobody */) // 3 nodes",
            "Ok(/* personne */) // 3 nœuds",
        ),
        (
            "nobody /* 8 times */; 2 nodes; ...; 7",
            "personne /* 8 fois */; 2 nœuds; ...; 7",
        ),
        ("[(1, ...9] or []", "[(1, ...9] ou []"),
        ("the key exists: NotFound", "la clé existe: NotFound"),
        (
            "panicked: not yet implemented: tick A",
            "panique : un `todo!()` reste à remplacer : tick A",
        ),
        ("panicked: the key exists", "panique : la clé existe"),
        (
            "assertion `left == right` failed: 2 nodes",
            "les deux valeurs diffèrent : 2 nœuds",
        ),
    ] {
        assert_eq!(translate(english), french);
    }
}

#[test]
fn a_word_agrees_with_the_number_before_it() {
    for (english, french) in [
        ("0 slow peers of 2", "0 pair lent sur 2 nœuds"),
        ("1 slow peers of 1", "1 pair lent sur 1 nœud"),
        ("1.50 slow peers of 3", "1.50 pair lent sur 3 nœuds"),
        ("21 slow peers of 30", "21 pairs lents sur 30 nœuds"),
        ("[1] slow peers of 1", "[1] pair(s) lent(s) sur 1 nœud"),
    ] {
        assert_eq!(translate(english), french);
    }
}

#[test]
fn data_and_unknown_prose_stay_as_they_are() {
    for text in [
        r#"Some("a or b")"#,
        r#""a\" or b""#,
        r#"get("// nobody")"#,
        "no function or associated item named `new`",
        "expected 3 characters",
        "the key exi…",
    ] {
        assert_eq!(translate(text), text);
    }

    assert_eq!(translate(r#""a or b" or "c""#), r#""a or b" ou "c""#);
    assert_eq!(translate(r#"key "nobody""#), r#"clé "nobody""#);
    assert_eq!(
        translate("panicked: 2 nodes\nnobody"),
        "panique : 2 nodes\nnobody"
    );
}

#[test]
fn code_changes_only_in_its_comments() {
    let code = Translator::new(&phrases(), Language::French).translate_code("a or b // 1 or 2");
    assert_eq!(code, "a or b // 1 ou 2");
}

#[test]
fn backtracking_is_bounded() {
    let text = format!("x{} y!", " 1".repeat(500));
    assert_eq!(translate(&text), text);
}

#[test]
fn every_runtime_phrase_keeps_its_variables() {
    let [english, french] = Language::ALL.map(|it| attributes("runtime-phrases", it));
    for (original, translation) in english.iter().zip(&french) {
        assert!(have_same_variables(original, translation), "{original}");
    }
}
