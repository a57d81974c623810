//! The French of the course and of the reports keeps to the terms of reference/docs/french.md.

use std::fs;

use crate::support::{checkout, repository};

/// The page with the tables of terms.
const TERMS: &str = "reference/docs/french.md";

/// The folder of the grader's messages.
const MESSAGES: &str = "grader/model/src/locale";

/// The beginnings of the names of the message files that only the staff reads.
const STAFF_PREFIXES: [&str; 2] = ["class.", "mark."];

/// The French pages that students get besides the statements.
const PAGES: [&str; 4] = [
    "docs/policy.fr.md",
    "docs/students.fr.md",
    "grader/authoring/src/handout/README.fr.md.in",
    "grader/authoring/src/repository/templates/README.fr.md.in",
];

/// A paragraph, a string of a TOML file or a message.
struct Passage {
    path: String,
    text: String,
}

fn read(path: &str) -> String {
    fs::read_to_string(repository().join(path)).unwrap_or_else(|error| panic!("{path}: {error}"))
}

/// Returns the terms in the last column of the tables of [`TERMS`].
fn rejected_terms() -> Vec<String> {
    let page = read(TERMS);
    let mut terms = Vec::new();
    for row in page.lines().filter(|line| line.starts_with("| ")) {
        let cell = row.split('|').nth(3).expect("three columns").trim();
        if !cell.is_empty() && cell != "Never" {
            terms.extend(cell.split(", ").map(str::to_owned));
        }
    }
    terms
}

/// Returns the paragraphs of a Markdown page, without its fenced code.
fn paragraphs(page: &str) -> Vec<String> {
    let outside_code = page.split("```").step_by(2);
    let paragraphs = outside_code.flat_map(|part| part.split("\n\n"));
    paragraphs.map(str::to_owned).collect()
}

/// Adds to `found` the strings of `value` that are French. Those are all strings if `is_french`,
/// and otherwise the strings under a key `fr`.
fn collect_strings(value: &toml::Value, is_french: bool, found: &mut Vec<String>) {
    match value {
        toml::Value::String(text) if is_french => found.push(text.clone()),
        toml::Value::Array(items) => {
            for item in items {
                collect_strings(item, is_french, found);
            }
        }
        toml::Value::Table(table) => {
            for (key, item) in table {
                // A phrase that repeats its key is data.
                if item.as_str() != Some(key) {
                    collect_strings(item, is_french || key == "fr", found);
                }
            }
        }
        _ => {}
    }
}

/// Returns the ID and the text of each message and attribute of a Fluent file, in order.
fn messages(path: &str) -> Vec<(String, String)> {
    let mut messages: Vec<(String, String)> = Vec::new();
    for line in read(path).lines().filter(|line| !line.starts_with('#')) {
        if let Some((id, text)) = line.split_once(" =") {
            messages.push((id.trim().to_owned(), text.to_owned()));
        } else if let Some((_, text)) = messages.last_mut() {
            text.push_str(line);
        }
    }

    // A selector's braces enclose prose, unlike those of a variable.
    for (_, text) in &mut messages {
        *text = text.replace(" ->", "}").replace("*[", "[");
    }
    messages
}

/// Returns the paths of the French message files.
fn message_files() -> Vec<String> {
    let entries = fs::read_dir(repository().join(MESSAGES)).expect("the folder exists");
    let entries = entries.map(|entry| entry.expect("the folder is readable"));
    let names = entries.map(|entry| entry.file_name().display().to_string());
    let french = names.filter(|name| name.ends_with("fr.ftl"));
    french.map(|name| format!("{MESSAGES}/{name}")).collect()
}

/// Returns all French texts of the course, the guides and the grader.
fn passages() -> Vec<Passage> {
    let mut files = Vec::new();
    for folder in ["exercises", "rubrics", "templates/fr"] {
        for (name, content) in checkout().texts(folder) {
            let mut texts = Vec::new();
            if name.ends_with(".fr.md") {
                texts = paragraphs(&content);
            } else if name.ends_with(".toml") {
                let is_french = folder == "templates/fr" || name.ends_with(".fr.toml");
                let value = toml::Value::Table(toml::from_str(&content).expect("valid TOML"));
                collect_strings(&value, is_french, &mut texts);
            }
            files.push((format!("{folder}/{name}"), texts));
        }
    }

    for path in PAGES {
        files.push((path.to_owned(), paragraphs(&read(path))));
    }
    for path in message_files() {
        let texts = messages(&path).into_iter().map(|(_, text)| text);
        files.push((path, texts.collect()));
    }

    let mut passages = Vec::new();
    for (path, texts) in files {
        for text in texts {
            let path = path.clone();
            passages.push(Passage { path, text });
        }
    }
    passages
}

/// Returns `text` with `_` in place of each part from `open` to `close`.
fn mask(text: &str, open: &str, close: &str) -> String {
    let mut masked = String::new();
    let mut rest = text;
    while let Some((before, inside)) = rest.split_once(open)
        && let Some((_, after)) = inside.split_once(close)
    {
        masked.push_str(before);
        masked.push('_');
        rest = after;
    }
    masked + rest
}

/// Returns `text` without its code, variables, glosses and titles of works.
fn prose(text: &str) -> String {
    let mut text = text.replace("**", "");
    for (open, close) in [("`", "`"), ("{", "}"), ("(*", "*)")] {
        text = mask(&text, open, close);
    }

    let mut prose = String::new();
    for (index, part) in text.split('*').enumerate() {
        let is_title = index % 2 == 1 && part.starts_with(char::is_uppercase);
        prose.push_str(if is_title { "_" } else { part });
    }
    prose
}

/// Returns the words of `text` in lower case, with a space before and after each word.
fn spaced_words(text: &str) -> String {
    let mut spaced = " ".to_owned();
    for token in text.split(|it: char| it.is_whitespace() || it == '\'') {
        let word = token.trim_matches(|it: char| !it.is_alphanumeric() && it != '_');
        if !word.is_empty() {
            spaced.push_str(&word.to_lowercase());
            spaced.push(' ');
        }
    }
    spaced
}

/// Returns those of `terms` that the prose of `text` uses, in the singular or the plural.
fn find_terms<'t>(text: &str, terms: &'t [String]) -> Vec<&'t str> {
    let words = spaced_words(&prose(text));
    let is_used = |term: &&str| {
        let singular = spaced_words(term);
        let plural = format!("{}s ", singular.trim_end());
        words.contains(&singular) || words.contains(&plural)
    };
    terms.iter().map(String::as_str).filter(is_used).collect()
}

#[test]
fn a_rejected_term_is_found_in_prose_only() {
    let terms = rejected_terms();
    for (text, expected) in [
        ("Deux Graines.", &["graine"][..]),
        (
            "un **holder**, ou l'*estampille*",
            &["l'estampille", "holder"],
        ),
        ("vrai exactement\ns'il existe", &["exactement s'"]),
        ("`merge` de {holder}, ou merge(a, b)", &[]),
        ("le *bail* (*lease*) : voir *Leases* (1989)", &[]),
    ] {
        let found = find_terms(text, &terms);
        assert_eq!(found.len(), expected.len(), "{text}: {found:?}");
        assert!(expected.iter().all(|it| found.contains(it)), "{text}");
    }
}

#[test]
fn no_text_uses_a_rejected_term() {
    let terms = rejected_terms();
    let passages = passages();
    assert!(passages.len() > 5000, "{}", passages.len());

    let mut uses = Vec::new();
    for Passage { path, text } in passages {
        let name = path.rsplit('/').next().unwrap_or_default();
        let is_for_staff = STAFF_PREFIXES.iter().any(|it| name.starts_with(it));
        for term in find_terms(&text, &terms) {
            let names_a_marker = is_for_staff && term == "correcteur";
            if !names_a_marker {
                uses.push(format!("{path}: `{term}` in {text:?}"));
            }
        }
    }
    assert!(uses.is_empty(), "see {TERMS}:\n{}", uses.join("\n"));
}

#[test]
fn corriger_translates_only_to_fix() {
    let mut misuses = Vec::new();
    for path in message_files() {
        // The English of the help is in the doc comments of the arguments.
        if path.ends_with("help.fr.ftl") {
            continue;
        }

        let english = messages(&path.replace("fr.ftl", "en.ftl"));
        for ((_, original), (id, translation)) in english.iter().zip(messages(&path)) {
            let original = original.to_lowercase();
            let is_about_fixing = original.contains("fix") || original.contains("correct");
            if translation.to_lowercase().contains("corrig") && !is_about_fixing {
                misuses.push(format!("{path}: {id}"));
            }
        }
    }
    assert!(misuses.is_empty(), "write `noter`: {misuses:#?}");
}

#[test]
fn a_space_precedes_double_punctuation() {
    let mut slips = Vec::new();
    for Passage { path, text } in passages() {
        for token in prose(&text).split_whitespace() {
            // A colon may also follow the name of a field, as in `success: false`.
            let word = token.strip_suffix([';', '?', '!']);
            let accented_word = token.strip_suffix(':').filter(|it| !it.is_ascii());
            if word.or(accented_word).is_some_and(|it| !it.is_empty()) {
                slips.push(format!("{path}: `{token}` in {text:?}"));
            }
        }
    }
    assert!(slips.is_empty(), "{}", slips.join("\n"));
}
