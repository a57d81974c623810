//! Checks that an exercise exists in every language of the course, with the same requirements and
//! the same API.

use std::collections::BTreeSet;

use proc_macro2::{Delimiter, TokenStream, TokenTree};

use super::Problem;
use moulinette_course::catalog::Package;
use moulinette_course::translation::{self, Translation, comments};
use moulinette_course::{Course, statement};
use moulinette_model::exercise::Requirement;
use moulinette_model::language::{Language, Text};
use moulinette_model::rules::CourseRules;

/// Returns the missing and inconsistent translations of an exercise.
pub(super) fn problems(course: &Course, package: &Package, rules: &CourseRules) -> Vec<Problem> {
    let id = &package.exercise.id;
    let mut found = check_settings(package, rules);
    let original = course
        .text(&format!("exercises/{id}/statement.md"))
        .unwrap_or_default();
    for language in Language::ALL {
        let path = statement::translation_path(id, language);
        let is_required = rules
            .languages
            .iter()
            .skip(1)
            .any(|other| *other == language);
        let messages = match course.text(&path) {
            Some(text) if is_required => {
                compare_statements(&original, &text, &package.exercise.requirements)
            }
            Some(_) => vec![format!(
                "is not expected; list `{language}` after the first of `languages` in course.toml"
            )],
            None if is_required => vec!["is missing; translate statement.md".to_owned()],
            None => Vec::new(),
        };
        found.extend(messages.into_iter().map(|message| (path.clone(), message)));
        if is_required
            || course
                .bytes(&translation::path(id.as_str(), language))
                .is_some()
        {
            found.extend(check_starter(course, id.as_str(), language));
        }
    }
    found
        .into_iter()
        .map(|(location, message)| Problem {
            exercise: id.clone(),
            location,
            message,
        })
        .collect()
}

/// Returns the file and a message for each string of the TOML files that lacks a language.
fn check_settings(package: &Package, rules: &CourseRules) -> Vec<(String, String)> {
    let Package {
        exercise, rubric, ..
    } = package;
    let mut found = Vec::new();
    let mut check = |file: &str, owner: &str, key: &str, text: &Text| {
        // A title such as "Raft" may be the same in all languages, but a sentence never is.
        let is_sentence = ["summary", "text", "hint"].contains(&key);
        for (index, language) in rules.languages.iter().enumerate() {
            if !text.has(*language) || (is_sentence && index > 0 && matches!(text, Text::Plain(_)))
            {
                found.push((
                    file.to_owned(),
                    format!("the {key} of `{owner}` has no `{language}` version; translate it"),
                ));
            }
        }
    };
    let file = format!("exercises/{}/exercise.toml", exercise.id);
    check(&file, exercise.id.as_str(), "title", &exercise.title);
    check(&file, exercise.id.as_str(), "summary", &exercise.summary);
    for Requirement {
        id,
        title,
        text,
        hint,
        ..
    } in &exercise.requirements
    {
        title
            .iter()
            .for_each(|title| check(&file, id, "title", title));
        check(&file, id, "text", text);
        hint.iter().for_each(|hint| check(&file, id, "hint", hint));
    }
    for invariant in &exercise.invariants {
        check(&file, &invariant.id, "text", &invariant.text);
    }
    let file = format!("rubrics/{}.toml", exercise.id);
    for criterion in rubric.criteria() {
        check(&file, &criterion.id.to_string(), "title", &criterion.title);
    }
    for (id, reason) in rubric.voided() {
        check(&file, &id.to_string(), "reason", reason);
    }
    let codes: BTreeSet<_> = exercise
        .requirements
        .iter()
        .flat_map(|requirement| &requirement.concepts)
        .collect();
    for (code, concept) in codes
        .into_iter()
        .filter_map(|code| rules.concepts.get_key_value(code))
    {
        check("rubrics/concepts.toml", code, "name", &concept.title);
        check("rubrics/concepts.toml", code, "topic", &concept.topic);
    }
    found
}

fn compare_statements(
    original: &str,
    translation: &str,
    requirements: &[Requirement],
) -> Vec<String> {
    let mut found = statement::validate(translation, requirements);
    let texts = [original, translation];
    for (part, [expected, actual]) in [
        ("placeholders", texts.map(placeholders)),
        ("requirement IDs", texts.map(requirement_ids)),
        ("code blocks", texts.map(code_blocks)),
    ] {
        found.extend(
            difference(&expected, &actual)
                .map(|detail| format!("the {part} differ from those of statement.md: {detail}")),
        );
    }
    found
}

fn placeholders(statement: &str) -> Vec<String> {
    let lines = statement
        .lines()
        .map(str::trim_end)
        .filter(|line| line.starts_with("{{"));
    // The argument of `points` is prose.
    lines
        .map(|line| {
            if line.starts_with("{{points") {
                "{{points}}"
            } else {
                line
            }
        })
        .map(str::to_owned)
        .collect()
}

fn requirement_ids(statement: &str) -> Vec<String> {
    let words = statement.split(|c: char| !c.is_alphanumeric());
    let ids: BTreeSet<_> = words.filter(|word| Requirement::is_id(word)).collect();
    ids.into_iter().map(str::to_owned).collect()
}

/// Returns the tokens of the Rust and Protocol Buffers blocks. Other blocks may hold prose.
fn code_blocks(statement: &str) -> Vec<String> {
    let blocks = statement.split("\n```").skip(1).step_by(2);
    blocks
        .filter(|block| block.starts_with("rust") || block.starts_with("proto"))
        .flat_map(tokens)
        .collect()
}

/// Returns a file, usually with a line, and a message for each comment of the starter that lacks a
/// translation, and for each translation that lacks a comment.
fn check_starter(course: &Course, id: &str, language: Language) -> Vec<(String, String)> {
    let (file, folder) = (translation::path(id, language), format!("templates/{id}"));
    let translation = match Translation::read(course, id, language) {
        Ok(translation) => translation,
        Err(error) => return vec![(file, error.to_string())],
    };
    let (mut found, mut used, mut draft) = (Vec::new(), BTreeSet::new(), String::new());
    for (path, original) in course.texts(&folder) {
        let mut missing = String::new();
        for comment in comments::find(&path, &original) {
            let is_first = used.insert((path.clone(), comment.key.clone()));
            if is_first
                && !comment.text.trim().is_empty()
                && translation.get(&path, &comment.key).is_none()
            {
                let entry = format!("{} = {}", comment.key, toml::Value::from(comment.text));
                let message = format!(
                    "has no `{language}` version; translate this in [{path:?}] of {file}: {entry}"
                );
                found.push((
                    format!("{folder}/{path}:{}", comment.lines.start + 1),
                    message,
                ));
                missing += &format!("{entry}\n");
            }
        }
        if !missing.is_empty() {
            draft += &format!("\n[{path:?}]\n{missing}");
        }
        // A line inside a string can look like a comment.
        let [expected, actual] =
            [&original, &translation.apply(&path, &original)].map(|text| code(&path, text));
        if let Some(detail) = difference(&expected, &actual) {
            found.push((
                file.clone(),
                format!("changes the code of `{path}`: {detail}"),
            ));
        }
    }
    if course.bytes(&file).is_none() && !draft.is_empty() {
        let message =
            format!("is missing; create it from this text, and translate the strings:\n{draft}");
        return vec![(file, message)];
    }
    for (path, key, line) in translation.entries() {
        if !used.contains(&(path.to_owned(), key.to_owned())) {
            let message = format!(
                "`{key}` is stale: `{path}` no longer has that comment; update or remove it"
            );
            found.push((format!("{file}:{line}"), message));
        }
    }
    found
}

/// Returns the words of a starter's file that a translation must not change.
fn code(path: &str, text: &str) -> Vec<String> {
    match path.rsplit('.').next() {
        Some("rs" | "proto") => tokens(text),
        Some("toml") => {
            let table: toml::Table = text.parse().unwrap_or_default();
            table
                .to_string()
                .split_whitespace()
                .map(str::to_owned)
                .collect()
        }
        _ => Vec::new(),
    }
}

/// Splits code into tokens, without comments and doc comments.
fn tokens(code: &str) -> Vec<String> {
    let mut tokens = Vec::new();
    match code.parse() {
        Ok(stream) => flatten(stream, &mut tokens),
        // A statement may abbreviate its code, for example with an ellipsis.
        Err(_) => {
            let lines: Vec<_> = code
                .lines()
                .filter_map(|line| line.split("//").next())
                .collect();
            let code = lines.join("\n");
            let parts = code.split("/*").filter_map(|part| part.rsplit("*/").next());
            tokens.extend(parts.flat_map(str::split_whitespace).map(str::to_owned));
        }
    }
    tokens
}

fn flatten(stream: TokenStream, tokens: &mut Vec<String>) {
    for token in stream {
        let TokenTree::Group(group) = token else {
            tokens.push(token.to_string());
            continue;
        };
        let (open, close) = match group.delimiter() {
            Delimiter::Bracket if group.stream().to_string().starts_with("doc =") => {
                tokens.pop_if(|last| last == "!");
                tokens.pop_if(|last| last == "#");
                continue;
            }
            Delimiter::Bracket => ("[", "]"),
            Delimiter::Brace => ("{", "}"),
            Delimiter::Parenthesis | Delimiter::None => ("(", ")"),
        };
        tokens.push(open.to_owned());
        flatten(group.stream(), tokens);
        // rustfmt adds a trailing comma when a longer comment makes it wrap a list.
        tokens.pop_if(|last| last == "," && close == "}");
        tokens.push(close.to_owned());
    }
}

/// Quotes both sequences around their first difference.
fn difference(expected: &[String], actual: &[String]) -> Option<String> {
    const CONTEXT: usize = 5;
    let at =
        (0..expected.len().max(actual.len())).find(|at| expected.get(*at) != actual.get(*at))?;
    let quote = |words: &[String]| {
        words[at.saturating_sub(CONTEXT)..words.len().min(at + CONTEXT)].join(" ")
    };
    Some(format!(
        "expected `{}`, found `{}`",
        quote(expected),
        quote(actual)
    ))
}

#[cfg(test)]
mod tests {
    use super::*;
    use moulinette_course::catalog::Catalog;

    #[test]
    fn the_shipped_course_is_fully_translated() {
        let course = moulinette_course::testing::built_in_course();
        let Catalog { packages, rules } = Catalog::read(&course, &[]).unwrap();
        assert_eq!(rules.languages, Language::ALL);
        let found = packages
            .values()
            .flat_map(|package| problems(&course, package, &rules));
        let found: Vec<_> = found
            .map(|problem| format!("{}: {}", problem.location, problem.message))
            .collect();
        assert!(found.is_empty(), "{}", found.join("\n"));
    }

    #[test]
    fn missing_translations_are_reported_only_for_the_languages_of_the_course() {
        let course = moulinette_course::testing::built_in_course();
        let Catalog {
            mut packages,
            mut rules,
        } = Catalog::read(&course, &["ex00".parse().unwrap()]).unwrap();
        let (_, mut package) = packages.pop_first().unwrap();
        package.exercise.id = "untranslated".parse().unwrap();
        package.exercise.requirements[0].text = "Counters start at 0.".into();
        package.exercise.requirements[1].title = Some(Text::Translated(
            [(Language::English, "Merge".into())].into(),
        ));
        let found = problems(&course, &package, &rules);
        assert_eq!(
            found
                .iter()
                .map(|problem| &problem.message)
                .collect::<Vec<_>>(),
            [
                "the text of `R1` has no `fr` version; translate it",
                "the title of `R2` has no `fr` version; translate it",
                "is missing; translate statement.md"
            ]
        );
        rules.languages = vec![Language::English];
        assert!(problems(&course, &package, &rules).is_empty());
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
        let found = check_starter(&course, "lists", Language::French).into_iter();
        found
            .map(|(location, message)| format!("{location}: {message}"))
            .collect()
    }

    /// Returns the text that `verify` proposes for a missing translation.
    fn draft(source: &str) -> String {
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
        let translated = draft(source).replace("Two", "Deux");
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
        let found = check(source, Some(&draft(source).replace("One", "Un"))).concat();
        assert!(found.contains("changes the code of `lib.rs`"), "{found}");
    }
}
