//! Tests of the checks of translations.

use super::*;
use moulinette_course::catalog::Catalog;

#[test]
fn the_shipped_course_is_fully_translated() {
    let course = moulinette_course::testing::built_in_course();
    let Catalog { packages, rules } = moulinette_course::testing::built_in_catalog();
    assert_eq!(rules.languages, Language::ALL);

    let found: Vec<String> = packages
        .values()
        .flat_map(|package| {
            [
                problems(&course, &package.exercise),
                find_missing(&course, package, &rules),
            ]
        })
        .flatten()
        .map(|problem| problem.to_string())
        .collect();

    assert!(found.is_empty(), "{}", found.join("\n"));
}

#[test]
fn missing_translations_are_reported_only_for_the_languages_of_the_course() {
    let mut course = moulinette_course::testing::built_in_course();
    let Catalog {
        mut packages,
        mut rules,
    } = Catalog::read(&course, &["ex00".parse().unwrap()]).unwrap();
    let (_, mut package) = packages.pop_first().unwrap();
    package.exercise.id = "untranslated".parse().unwrap();
    package.exercise.notation = Some("`t2` is term 2.".into());
    package.exercise.requirements[0].text = "Counters start at 0.".into();
    package.exercise.requirements[1].title = Some(Text::Translated(
        [(Language::English, "Merge".into())].into(),
    ));

    package.checks.truncate(1);
    package.checks[0].summary = "ticks count.".to_owned();
    let entries = [("old words", "anciens mots"), ("{n} ticks", "{m} tics")];
    let entries = entries.map(|(english, french)| (english.to_owned(), french.to_owned()));
    package.exercise.phrases = [(Language::French, entries.into())].into();

    let found = find_missing(&course, &package, &rules);
    assert!(matches!(&found[..], [only] if only.message.contains("has one language")));

    for (file, text) in [
        ("statement.fr.md", ""),
        ("judge.rs", r#"f("{n} ticks", "no tick")"#),
    ] {
        course.insert(format!("exercises/untranslated/{file}"), text.to_owned());
    }
    let found = find_missing(&course, &package, &rules);
    assert_eq!(
        found
            .iter()
            .map(|problem| &problem.message)
            .collect::<Vec<_>>(),
        [
            "the notation of `untranslated` has no `fr` version; translate it",
            "the text of `R1` has no `fr` version; translate it",
            "the title of `R2` has no `fr` version; translate it",
            "translate or correct these entries:\n\
             \"no tick\" = \"\"\n\
             \"ticks count.\" = \"\"\n\
             # No check says \"old words\"; update or remove that entry.\n\
             # Give the translation of \"{n} ticks\" the same variables."
        ]
    );

    rules.languages = vec![Language::French, Language::English];
    course.insert(
        "exercises/untranslated/statement.en.md".to_owned(),
        String::new(),
    );
    let found = find_missing(&course, &package, &rules);
    assert!(found.iter().all(|it| !it.location.contains("phrases")));

    rules.languages = vec![Language::English];
    assert!(find_missing(&course, &package, &rules).is_empty());
}

#[test]
fn statements_may_differ_only_in_prose() {
    let requirements = ["R1", "R2"].map(|id| Requirement {
        id: id.to_owned(),
        ..Requirement::default()
    });
    let original = "prose R1\n```rust\n/// prose\nfn f(/* prose */) -> u8;\n```\n\
        ```rust\nfn g(… /* prose */); // prose\n```\n{{requirements}}\n{{points prose}}";
    let compare = |from, to| {
        compare_statements(original, &original.replace(from, to), &requirements).join("\n")
    };

    assert_eq!(compare("prose", "l'énoncé"), "");
    assert!(compare("u8", "u16").contains("code blocks differ"));
    assert!(compare("fn g", "fn h").contains("code blocks differ"));
    assert!(compare("R1", "R2").contains("requirement IDs differ"));
    assert!(compare("{{requirements}}", "{{requirements R1}}").contains("placeholders differ"));
}

/// Checks the French version of a starter with one file, and returns `location: message` lines.
fn check(source: &str, translated: Option<&str>) -> Vec<String> {
    let mut course = moulinette_course::testing::built_in_course();
    course.insert("templates/lists/lib.rs".to_owned(), source.to_owned());
    if let Some(text) = translated {
        course.insert("templates/fr/lists.toml".to_owned(), text.to_owned());
    }

    let problems = starter::check(&course, "lists", Language::French);
    problems.iter().map(Problem::to_string).collect()
}

/// Returns the text that `verify` proposes for a missing translation.
fn proposed_file(source: &str) -> String {
    let found = check(source, None).concat();
    assert!(
        found.starts_with("templates/fr/lists.toml: is missing"),
        "{found}"
    );
    found.split_once("\n\n").unwrap().1.to_owned()
}

#[test]
fn missing_and_stale_comments_are_reported_with_their_lines() {
    let source = "//! \"One\"\n//! line\n\n/// Two\npub fn f() {}\n";
    let translated = proposed_file(source).replace("Two", "Deux");
    assert_eq!(check(source, Some(&translated)), [""; 0]);

    let found = check(&source.replace("Two", "Three"), Some(&translated));
    let [missing, stale] = &found[..] else {
        panic!("{found:?}")
    };
    assert!(
        missing.starts_with("templates/lists/lib.rs:4: has no `fr`"),
        "{missing}"
    );
    assert!(missing.ends_with("= \"Three\""), "{missing}");
    let location = format!(
        "templates/fr/lists.toml:{}: `f-",
        translated.lines().count()
    );
    assert!(stale.starts_with(&location), "{stale}");

    assert_eq!(
        check(source, Some(&translated.replace("Deux", ""))).len(),
        1
    );
    assert!(check(source, Some("[")).concat().contains("is invalid"));
}

#[test]
fn a_translation_may_not_change_a_string() {
    let source = "const TEXT: &str = \"\n// One\n\";\n";
    let found = check(source, Some(&proposed_file(source).replace("One", "Un"))).concat();
    assert!(found.contains("changes the code of `lib.rs`"), "{found}");
}
